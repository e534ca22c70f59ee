import { Secret, Service } from "../../../library/kube/index.ts";
import { CephNFS, nfsPool } from "../../api/ceph-nfs/ceph-nfs.ts";
import { nfsProblems } from "../../api/ceph-nfs/problems.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import { removeDaemons } from "../../reconciler/child-daemons/remove-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { nfsServers } from "./build.ts";
import { nfsType } from "./daemon-type.ts";
import { type NfsReason, nfsReasons } from "./reasons.ts";
import { reconcileNfs } from "./reconcile.ts";
import { forgetServer } from "./shared-objects.ts";

/** CephNFS: a cluster of NFS servers. */
export const nfsKind = defineChildKind<CephNFS, NfsReason>({
  kind: CephNFS,
  about:
    "A CephNFS runs NFS servers for the exports that you create with `ceph nfs export`. `server.active` sets the number of servers. Each server has a Deployment and a Service, named `rook-ceph-nfs-<name>-a` and so on. If you delete the CephNFS, the operator removes the servers and their keys. The pool `.nfs` and the exports are kept, and a new CephNFS with the same name serves the exports again.",
  crd: async () => (await import("../../api/ceph-nfs/schema.ts")).nfsCrd,
  reasons: nfsReasons,
  isDependent: true,
  daemonTypes: [nfsType],
  reads: [
    ...daemonReads,
    { kind: Service, where: "homes", isLabelled: true },
    { kind: Secret, where: "homes" },
  ],
  problems: nfsProblems,
  reconcile: reconcileNfs,
  pools: () => [nfsPool],
  remove: (world, act) =>
    removeDaemons(world, act, nfsServers(world.name), (id) => forgetServer(world, act, id)),
});
