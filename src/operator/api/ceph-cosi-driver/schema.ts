import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { placement, resources } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, oneOf, text } from "../shared/fields.ts";

/** The spec of a CephCOSIDriver, with Rook's field names. */
export const cosiDriverSpec = z
  .object({
    deploymentStrategy: oneOf(
      ["Never", "Auto", "Always"],
      "When the driver runs. With `Auto`, it runs while a CephObjectStore exists. Defaults to `Never`.",
    ).meta(acts("reset")),
    image: text("Image of the driver.").meta(acts("reset")),
    objectProvisionerImage: text("Image of COSI's sidecar.").meta(acts("reset")),
    placement: placement
      .describe("Scheduling constraints of the Pod.")
      .optional()
      .meta(acts("reset")),
    resources: resources
      .describe("Requests and limits of the driver's container.")
      .optional()
      .meta(acts("reset")),
  })
  .describe("Desired state of the driver.");

/** The status of a CephCOSIDriver; only the operator writes it. */
export const cosiDriverStatus = z
  .object(childStatusFields)
  .describe("Observed state of the driver. Only the operator writes it.");

/** The CustomResourceDefinition of CephCOSIDriver. */
export const cosiDriverCrd: Readonly<CrdDefinition> = {
  kind: "CephCOSIDriver",
  plural: "cephcosidrivers",
  shortNames: ["cephcosi"],
  description: "Ceph's driver for the Container Object Storage Interface of Kubernetes.",
  spec: cosiDriverSpec,
  status: cosiDriverStatus,
};
