import { PodDisruptionBudget, Secret } from "../../../library/kube/index.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { filesystemProblems } from "../../api/ceph-filesystem/problems.ts";
import { CephFilesystemSubVolumeGroup } from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { mdsType } from "./daemon-type.ts";
import { keepMdssServing } from "./mds-keys.ts";
import { poolsInUse } from "./pools.ts";
import { type FilesystemReason, filesystemReasons } from "./reasons.ts";
import { reconcileFilesystem } from "./reconcile.ts";
import { filesystemDependents, removeFilesystemOf } from "./remove.ts";
import { filesystemTriggers } from "./triggers.ts";

/** CephFilesystem: a CephFS file system with its pools and MDSs. */
export const filesystemKind = defineChildKind<CephFilesystem, FilesystemReason>({
  kind: CephFilesystem,
  about:
    'A CephFilesystem creates a CephFS file system with its pools, its MDSs and the subvolume group `csi`. The pools are named `<name>-metadata`, `<name>-data0` and so on. The MDSs run in the Deployments `rook-ceph-mds-<name>-a` and so on. There are `activeCount` MDSs, or twice as many if `activeStandby` is set. If you delete the CephFilesystem, the operator removes the file system, its pools and its MDSs, except what the `preserve…OnDelete` fields keep. A CephFilesystem without `dataPools` adopts an existing file system. Deleting such a CephFilesystem keeps the file system. The deletion is blocked while the file system has CephFilesystemSubVolumeGroups, subvolumes or files. If you set the annotation `rook.io/force-deletion: "true"`, subvolumes and files do not block the deletion.',
  crd: async () => (await import("../../api/ceph-filesystem/schema.ts")).filesystemCrd,
  reasons: filesystemReasons,
  isDependent: true,
  blockers: [CephFilesystemSubVolumeGroup],
  daemonTypes: [mdsType],
  reads: [
    ...daemonReads,
    { kind: Secret, where: "homes" },
    { kind: PodDisruptionBudget, where: "homes" },
  ],
  moreTriggers: filesystemTriggers,
  problems: filesystemProblems,
  reconcile: reconcileFilesystem,
  keepServing: keepMdssServing,
  pools: poolsInUse,
  dependents: filesystemDependents,
  remove: removeFilesystemOf,
});
