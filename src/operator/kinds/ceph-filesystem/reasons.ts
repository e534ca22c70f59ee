import { mirroringReasons } from "../../pools/mirroring/reasons.ts";
import { poolReasons } from "../../pools/reasons.ts";
import { handOutReasons } from "../../reconciler/hand-out.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephFilesystem's conditions, in addition to those of every kind. */
export const filesystemReasons = {
  WaitingForDaemons: {
    meaning:
      "the Ceph version of the CephCluster's mons is not known yet, so the operator cannot create MDSs",
    helps: "run `kubectl describe cephcluster` to see what the cluster is waiting for",
  },
  StartingMDSs: {
    meaning:
      "MDSs are starting, or one of them has not come back. The message says which one, and why",
    helps: "fix the problem in the message",
  },
  UpdatingMDSs: {
    meaning:
      "the operator is updating the MDSs one at a time, standbys first; the message says what the next restart is waiting for",
    helps: "if the message describes a problem, fix it",
  },
  ScalingMDSs: {
    meaning:
      "Ceph is changing the number of ranks. A rank hands over all its work before it stops. The operator adds a rank only while all ranks are active",
    helps:
      "if Ceph refuses the change because an MDS has a health warning, fix the cause of the warning. Alternatively, force the change with the command in the message, such as `ceph fs set <name> max_mds 1 --yes-i-really-mean-it`",
  },
  SpareMDSs: {
    meaning:
      "the operator has [added MDSs](../troubleshoot/dead-nodes.md#a-node-is-ready-but-cannot-reach-the-other-nodes), because a node had lost contact with Ceph. All MDSs of the spec run again, and the operator is about to remove the spare MDSs",
    helps: "–",
  },
  MDSServesOtherFilesystem: {
    meaning:
      "the file system is missing an MDS, because Ceph has given that MDS to another file system. The message shows which MDS and which file system",
    helps:
      "get the other file system's own MDSs running. If the other file system has no CephFilesystem and no clients, take it offline with `ceph fs fail <name>`",
  },
  MakingCsiGroup: {
    meaning: "the mgr has not yet created the subvolume group for the volumes of the CSI driver",
    helps: "–",
  },
  FilesystemRefused: {
    meaning:
      "Ceph refuses to create the file system or to add a pool to it; the message contains Ceph's error, or says that the pools belonged to an earlier file system",
    helps:
      "to get an earlier file system back, run the commands in the message. To start with empty pools instead, give the pools other names in the spec",
  },
  PoolTaken: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "a pool in the spec exists and belongs to another service or file system; the operator does not touch it",
    helps: "choose another pool name",
  },
  FilesystemConflict: {
    meaning:
      "a file system with this name already exists, but it uses none of the pools in the spec. Ceph cannot replace the pools of a file system",
    helps:
      "list the pools of the existing file system in the spec, or create a file system with another name and move the files",
  },
  FilesystemFailed: {
    severity: "outage",
    meaning:
      "a user has taken the file system offline (`ceph fs fail`, `ceph fs set <name> down true`); the operator leaves the file system offline",
    helps:
      "bring the file system back with `ceph fs set <name> joinable true`, or `ceph fs set <name> down false`",
  },
  FilesystemRefusesClients: {
    severity: "outage",
    meaning:
      "a user has set the flag `refuse_client_session`, so no client can mount the file system; the operator does not clear the flag",
    helps: "when your repair is done, run `ceph fs set <name> refuse_client_session false`",
  },
  FilesystemDamaged: {
    severity: "outage",
    meaning: "Ceph has marked a rank as damaged, because its metadata cannot be read",
    helps:
      "see Ceph's page on disaster recovery of CephFS. `ceph health detail` shows what is damaged",
  },
  SubvolumesUnknown: {
    meaning:
      "the file system is being deleted, but the operator cannot check whether it contains subvolumes. One of these is the cause: no MDS serves the file system, a user has taken it offline, or the mgr module `volumes` does not respond",
    helps:
      'fix the problem in the message. To delete the file system with all its data instead, set the annotation `rook.io/force-deletion: "true"`',
  },
  ...poolReasons,
  ...mirroringReasons,
  ...handOutReasons,
} as const satisfies Meanings;

export type FilesystemReason = ChildReason<keyof typeof filesystemReasons>;
