import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { probeSettings } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, port, rules } from "../shared/fields.ts";
import { fixed } from "../shared/fixed.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { podSettingsFields } from "../shared/pod-settings-schema.ts";

const portField = (description: string) => port(description, 1).meta({ format: "int32" });

/** The spec of a CephNVMeOFGateway, with Rook's field names. */
export const nvmeofSpec = z
  .object({
    instances: z
      .int()
      .meta({ minimum: 1 })
      .describe("Number of gateways. Each has its own Service.")
      .meta(acts("fixed")),
    group: fixed("group", { minLength: 1 })
      .describe("Name of the gateway group. All gateways of a group serve the same subsystems.")
      .meta(acts("fixed")),
    pool: z
      .string()
      .min(1)
      .describe("Pool for the state of the gateways. Defaults to `.nvmeof`.")
      .optional()
      .meta(acts("fixed")),
    image: z
      .string()
      .min(1)
      .max(1024)
      .describe(
        "Image of the gateways. Defaults to Ceph's option `mgr/cephadm/container_image_nvmeof`.",
      )
      .optional()
      .meta(acts("reset")),
    configMapRef: z
      .string()
      .min(1)
      .describe(
        "Name of a ConfigMap whose key `config` replaces the default configuration of the gateways.",
      )
      .optional()
      .meta(acts("reset")),
    nvmeofConfig: z
      .record(z.string(), z.record(z.string(), z.string()))
      .describe(
        "Options of the gateways by section. They take precedence over the defaults and the ConfigMap.",
      )
      .optional()
      .meta(acts("reset")),
    ...podSettingsFields("gateways"),
    hostNetwork: flag(
      "Run the gateways on the host network. Defaults to the CephCluster's network.",
    ).meta(acts("reset")),
    interruptMode: flag(
      "Let SPDK wait for interrupts. No effect: the gateways poll, unless their configuration says otherwise.",
    ),
    ports: z
      .object({
        ioPort: portField("Port for the data of NVMe hosts. Defaults to 4420."),
        gatewayPort: portField("Port of the gateway's API. Defaults to 5500."),
        monitorPort: portField("Port of the gateway's client of the mons. Defaults to 5499."),
        discoveryPort: portField("Port of the discovery service. Defaults to 8009."),
      })
      .describe("Ports of the gateways and their Services.")
      .optional()
      .meta(acts("reset")),
    livenessProbe: probeSettings
      .describe("Liveness probe of the gateways.")
      .optional()
      .meta(acts("reset")),
  })
  .meta(
    rules({
      rule: "(has(self.pool) ? self.pool : '') == (has(oldSelf.pool) ? oldSelf.pool : '')",
      message: "pool cannot be changed, because it contains the subsystems",
    }),
  )
  .describe("Desired state of the gateways.");

/** The status of a CephNVMeOFGateway; only the operator writes it. */
export const nvmeofStatus = z
  .object({ ...childStatusFields, cephx: keptStatusFields.cephx })
  .describe("Observed state of the gateways. Only the operator writes it.");

/** The CustomResourceDefinition of CephNVMeOFGateway. */
export const nvmeofCrd: Readonly<CrdDefinition> = {
  kind: "CephNVMeOFGateway",
  plural: "cephnvmeofgateways",
  shortNames: ["nvmeof"],
  description: "A group of gateways that serve RBD images over NVMe/TCP.",
  spec: nvmeofSpec,
  status: nvmeofStatus,
};
