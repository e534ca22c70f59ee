import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, text } from "../shared/fields.ts";
import { fixed, neverRemoved } from "../shared/fixed.ts";
import { mirrorStatusFields } from "../shared/mirror-status-schema.ts";
import { mirrorSchedules } from "../shared/pool-schema.ts";

const mirroring = z
  .object({
    mode: z
      .enum(["", "pool", "image"])
      .describe(
        "What to mirror. `pool` mirrors every image, and `image` mirrors only selected images.",
      ),
    remoteNamespace: text(
      "Name of the RADOS namespace in the other cluster. Defaults to the same name; `<implicit>` is the default namespace. Needs Ceph 20.",
    ),
    snapshotSchedules: mirrorSchedules,
  })
  .describe("Mirroring to the peers of the pool, which must be mirrored too.")
  .optional()
  .meta(acts("reset"));

/** The spec of a CephBlockPoolRadosNamespace, with Rook's field names. */
export const namespaceSpec = z
  .object({
    blockPoolName: fixed("blockPoolName")
      .describe("Name of the CephBlockPool that contains the RADOS namespace.")
      .meta(acts("fixed")),
    name: fixed("name")
      .describe(
        "Name of the RADOS namespace in the pool. Defaults to the name of the CephBlockPoolRadosNamespace. `<implicit>` is the default namespace, which every pool has.",
      )
      .optional()
      .meta(acts("fixed")),
    clusterID: fixed("clusterID", { minLength: 1, maxLength: 36, pattern: "^[a-zA-Z0-9_-]+$" })
      .describe(
        "ID by which StorageClasses refer to the RADOS namespace, in their parameter `clusterID`. Defaults to a hash of the Kubernetes namespace, the name of the pool, and the name of the RADOS namespace.",
      )
      .optional()
      .meta(acts("fixed")),
    mirroring,
  })
  .meta(neverRemoved("name", "clusterID"))
  .describe("Desired state of the RADOS namespace.");

/** The status of a CephBlockPoolRadosNamespace; only the operator writes it. */
export const namespaceStatus = z
  .object({
    ...childStatusFields,
    ...mirrorStatusFields,
    info: z
      .object({
        clusterID: text(
          "ID by which StorageClasses refer to the RADOS namespace, in their parameter `clusterID`.",
        ),
      })
      .describe("Information about the RADOS namespace.")
      .nullable()
      .optional(),
  })
  .describe("Observed state of the RADOS namespace. Only the operator writes it.");

/** The CustomResourceDefinition of CephBlockPoolRadosNamespace. */
export const namespaceCrd: Readonly<CrdDefinition> = {
  kind: "CephBlockPoolRadosNamespace",
  plural: "cephblockpoolradosnamespaces",
  shortNames: ["cephbprns", "cephrns"],
  description: "A RADOS namespace in a pool, which separates RBD images of several tenants.",
  columns: [
    column("Phase", "string", ".status.phase"),
    column("BlockPool", "string", ".spec.blockPoolName"),
    column("Age", "date", ".metadata.creationTimestamp"),
    readyColumn,
    messageColumn,
  ],
  spec: namespaceSpec,
  status: namespaceStatus,
};
