import { Secret } from "../../../library/kube/index.ts";
import { CephFilesystemMirror } from "../../api/ceph-filesystem-mirror/ceph-filesystem-mirror.ts";
import { podSettingsProblems } from "../../api/shared/daemon-problems.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import {
  type MirrorDaemonReason,
  mirrorDaemonReasons,
  removeMirrors,
} from "../../reconciler/child-daemons/mirror-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { filesystemMirrors } from "./build.ts";
import { reconcileFilesystemMirror } from "./reconcile.ts";

/** CephFilesystemMirror: the cephfs-mirror daemon of a cluster. */
export const filesystemMirrorKind = defineChildKind<CephFilesystemMirror, MirrorDaemonReason>({
  kind: CephFilesystemMirror,
  about:
    "A CephFilesystemMirror runs the daemon that copies the snapshots of all mirrored file systems to their peers. Its Deployment is `rook-ceph-fs-mirror`. If you delete the CephFilesystemMirror, the operator removes the daemon and its key. The copies and the peers are kept.",
  crd: async () => (await import("../../api/ceph-filesystem-mirror/schema.ts")).filesystemMirrorCrd,
  reasons: mirrorDaemonReasons,
  isDependent: true,
  daemonTypes: [filesystemMirrors.type],
  reads: [...daemonReads, { kind: Secret, where: "homes" }],
  problems: ({ spec }) => podSettingsProblems("", spec),
  reconcile: reconcileFilesystemMirror,
  remove: (world, act) => removeMirrors(world, act, filesystemMirrors),
});
