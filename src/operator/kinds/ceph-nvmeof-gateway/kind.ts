import { Secret, Service } from "../../../library/kube/index.ts";
import { CephNVMeOFGateway, poolOf } from "../../api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { nvmeofProblems } from "../../api/ceph-nvmeof-gateway/problems.ts";
import { daemonReads } from "../../reconciler/child-daemons/child-daemons.ts";
import { removeDaemons } from "../../reconciler/child-daemons/remove-daemons.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { gateways } from "./build.ts";
import { type NvmeofReason, nvmeofReasons } from "./reasons.ts";
import { forgetGateway, reconcileNvmeof } from "./reconcile.ts";

/** CephNVMeOFGateway: a group of NVMe-oF gateways. */
export const nvmeofKind = defineChildKind<CephNVMeOFGateway, NvmeofReason>({
  kind: CephNVMeOFGateway,
  about:
    "This object runs a group of NVMe-oF gateways. `instances` sets the number of gateways. Each gateway has a Deployment and a Service, named `rook-ceph-nvmeof-<name>-a` and so on. Each gateway also has a key, and is registered with the mons. If you delete the object, the operator removes the gateways with their Services, keys and registrations. The subsystems in the gateways' pool and the images are kept. The project's tests have never run the real gateway program.",
  crd: async () => (await import("../../api/ceph-nvmeof-gateway/schema.ts")).nvmeofCrd,
  reasons: nvmeofReasons,
  isDependent: true,
  daemonTypes: [gateways.type],
  reads: [
    ...daemonReads,
    { kind: Service, where: "homes", isLabelled: true },
    { kind: Secret, where: "homes" },
  ],
  problems: nvmeofProblems,
  reconcile: reconcileNvmeof,
  pools: ({ object }) => [poolOf(object)],
  remove: (world, act) =>
    removeDaemons(world, act, gateways, (id) => forgetGateway(world, act, id)),
});
