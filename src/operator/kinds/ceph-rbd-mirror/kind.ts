import { Secret } from "../../../library/kube/index.ts";
import { CephRBDMirror } from "../../api/ceph-rbd-mirror/ceph-rbd-mirror.ts";
import { countProblems, podSettingsProblems } from "../../api/shared/daemon-problems.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import { removeMirrors } from "../../reconciler/child-daemons/mirror-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { rbdMirrors } from "./build.ts";
import { type RbdMirrorReason, rbdMirrorReasons } from "./reasons.ts";
import { reconcileRbdMirror } from "./reconcile.ts";

/** CephRBDMirror: the rbd-mirror daemons of a cluster. */
export const rbdMirrorKind = defineChildKind<CephRBDMirror, RbdMirrorReason>({
  kind: CephRBDMirror,
  about:
    "A CephRBDMirror runs the daemons that copy the images of all mirrored pools from their peers. `count` sets the number of daemons. Their Deployments are named `rook-ceph-rbd-mirror-a` and so on. If you delete the CephRBDMirror, the operator removes the daemons and their keys. The images and the peers are kept.",
  crd: async () => (await import("../../api/ceph-rbd-mirror/schema.ts")).rbdMirrorCrd,
  reasons: rbdMirrorReasons,
  isDependent: true,
  daemonTypes: [rbdMirrors.type],
  reads: [...daemonReads, { kind: Secret, where: "homes" }],
  problems: ({ spec }) => [...countProblems("count", spec.count), ...podSettingsProblems("", spec)],
  reconcile: reconcileRbdMirror,
  remove: (world, act) => removeMirrors(world, act, rbdMirrors),
});
