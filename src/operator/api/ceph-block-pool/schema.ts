import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag } from "../shared/fields.ts";
import { neverChanged, neverRemoved } from "../shared/fixed.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { mirrorStatusFields } from "../shared/mirror-status-schema.ts";
import { mirroring, poolFields, statusCheck } from "../shared/pool-schema.ts";

/** The spec of a CephBlockPool, with Rook's field names. */
export const blockPoolSpec = z
  .object({
    name: z
      .enum([".rgw.root", ".nfs", ".mgr", ".nvmeof"])
      .meta(neverChanged("name"))
      .describe("Name of a built-in Ceph pool. Defaults to the name of the CephBlockPool.")
      .optional()
      .meta(acts("fixed")),
    ...poolFields,
    enableRBDStats: flag("Export per-image metrics of this pool to Prometheus.").meta(
      acts("reset"),
    ),
    mirroring: mirroring.meta(acts("reset")),
    statusCheck: statusCheck.meta(acts("reset")),
  })
  .meta(neverRemoved("name"))
  .describe("Desired state of the pool.");

/** The status of a CephBlockPool; only the operator writes it. */
export const blockPoolStatus = z
  .object({
    ...childStatusFields,
    cephx: keptStatusFields.cephx,
    ...mirrorStatusFields,
    poolID: z.int().describe("ID of the pool in Ceph.").optional(),
    info: z
      .record(z.string(), z.string())
      .describe(
        "type: Replicated or Erasure Coded; failureDomain: the pool's actual failure domain; rbdMirrorBootstrapPeerSecretName: the Secret with its token.",
      )
      .nullable()
      .optional(),
  })
  .describe("Observed state of the pool. Only the operator writes it.");

/** The CustomResourceDefinition of CephBlockPool. */
export const blockPoolCrd: Readonly<CrdDefinition> = {
  kind: "CephBlockPool",
  plural: "cephblockpools",
  shortNames: ["cephbp"],
  description: "A Ceph pool. It stores RBD images, unless you set another application.",
  columns: [
    column("Phase", "string", ".status.phase"),
    column("Type", "string", ".status.info.type"),
    column("FailureDomain", "string", ".status.info.failureDomain"),
    column("Replication", "integer", ".spec.replicated.size", "wide"),
    column("EC-CodingChunks", "integer", ".spec.erasureCoded.codingChunks", "wide"),
    column("EC-DataChunks", "integer", ".spec.erasureCoded.dataChunks", "wide"),
    column("Age", "date", ".metadata.creationTimestamp"),
    readyColumn,
    messageColumn,
  ],
  spec: blockPoolSpec,
  status: blockPoolStatus,
};
