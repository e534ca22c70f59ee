import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { quantity } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, rules, text } from "../shared/fields.ts";
import { fixed, neverRemoved } from "../shared/fixed.ts";

const onePin = {
  rule: "(has(self.export) ? 1 : 0) + (has(self.distributed) ? 1 : 0) + (has(self.random) ? 1 : 0) <= 1",
  message: "set only one of export, distributed and random",
} as const;

const pinning = z
  .object({
    export: z
      .int()
      .meta({ minimum: -1, maximum: 256 })
      .describe("MDS rank that serves the whole group; -1 removes the pin.")
      .nullable()
      .optional(),
    distributed: z
      .int()
      .meta({ minimum: 0, maximum: 1 })
      .describe(
        "1 spreads the directories directly below the group over all ranks. This is the default pinning.",
      )
      .nullable()
      .optional(),
    random: z
      .number()
      .min(0)
      .max(1)
      .describe("Probability with which Ceph pins a directory below the group to a random rank.")
      .nullable()
      .optional(),
  })
  .meta(rules(onePin))
  .describe("How the group is distributed over the active MDSs.")
  .optional()
  .meta(acts("reset"));

/** The spec of a CephFilesystemSubVolumeGroup, with Rook's field names. */
export const groupSpec = z
  .object({
    filesystemName: fixed("filesystemName")
      .describe("Name of the CephFilesystem that contains the group.")
      .meta(acts("fixed")),
    name: fixed("name")
      .describe(
        "Name of the group in the file system. Defaults to the name of the CephFilesystemSubVolumeGroup.",
      )
      .optional()
      .meta(acts("fixed")),
    clusterID: fixed("clusterID", { minLength: 1, maxLength: 36, pattern: "^[a-zA-Z0-9_-]+$" })
      .describe(
        "ID by which StorageClasses refer to the group, in their parameter `clusterID`. Defaults to a hash of the Kubernetes namespace, the name of the file system, and the name of the group.",
      )
      .optional()
      .meta(acts("fixed")),
    csiMetadataRadosNamespace: fixed("csiMetadataRadosNamespace", { minLength: 1, maxLength: 1024 })
      .describe("RADOS namespace in which the CSI driver stores the metadata of its volumes.")
      .optional()
      .meta(acts("fixed")),
    quota: quantity
      .describe("Maximum size of the group, such as `10Gi`. Defaults to no limit.")
      .optional()
      .meta(acts("reset")),
    dataPoolName: text(
      "Ceph name of the data pool for the group's files. Defaults to the first data pool of the file system.",
    ).meta(acts("fixed")),
    pinning,
  })
  .meta(neverRemoved("name", "clusterID", "csiMetadataRadosNamespace"))
  .describe("Desired state of the group.");

/** The status of a CephFilesystemSubVolumeGroup; only the operator writes it. */
export const groupStatus = z
  .object({
    ...childStatusFields,
    info: z
      .object({
        clusterID: text(
          "ID by which StorageClasses refer to the group, in their parameter `clusterID`.",
        ),
        pinning: text("MDS pinning of the group, such as `distributed=1`."),
      })
      .describe("Information about the group.")
      .nullable()
      .optional(),
  })
  .describe("Observed state of the group. Only the operator writes it.");

/** The CustomResourceDefinition of CephFilesystemSubVolumeGroup. */
export const groupCrd: Readonly<CrdDefinition> = {
  kind: "CephFilesystemSubVolumeGroup",
  plural: "cephfilesystemsubvolumegroups",
  shortNames: ["cephfssvg", "cephsvg"],
  description: "A group of CephFS subvolumes, with a quota and MDS pinning.",
  columns: [
    column("Phase", "string", ".status.phase"),
    column("Filesystem", "string", ".spec.filesystemName"),
    column("Quota", "string", ".spec.quota"),
    column("Pinning", "string", ".status.info.pinning", "wide"),
    column("Age", "date", ".metadata.creationTimestamp"),
    readyColumn,
    messageColumn,
  ],
  spec: groupSpec,
  status: groupStatus,
};
