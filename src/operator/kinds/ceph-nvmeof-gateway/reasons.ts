import { removalReasons } from "../../reconciler/child-daemons/remove-daemons.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephNVMeOFGateway's conditions, in addition to those of every kind. */
export const nvmeofReasons = {
  PoolMissing: {
    meaning: "the pool of the gateways does not exist in Ceph",
    helps: "create a CephBlockPool with the name in `pool`, or with `spec.name: .nvmeof`",
  },
  CephTooOld: {
    meaning: "the mons do not know NVMe-oF gateways",
    helps: "update the CephCluster to Ceph 20 or later",
  },
  GatewayNotConfigured: {
    meaning:
      "the configuration of the gateways is incomplete. Either no container image is set in the spec or in Ceph, or the ConfigMap in `configMapRef` is missing or unreadable",
    helps: "follow the message",
  },
  WaitingForDaemons: {
    meaning:
      "the Ceph version of the CephCluster's mons is not known yet, so the operator cannot create gateways",
    helps: "run `kubectl describe cephcluster` to see what the cluster is waiting for",
  },
  StartingGateways: {
    meaning:
      "gateways are starting, or one of them has not come back. The message says which one, and why",
    helps: "fix the problem in the message",
  },
  UpdatingGateways: {
    meaning:
      "the operator is updating the gateways one at a time; the message says what the next restart is waiting for",
    helps: "if the message describes a problem, fix it",
  },
  ...removalReasons,
  ...healthReasons,
} as const satisfies Meanings;

export type NvmeofReason = ChildReason<keyof typeof nvmeofReasons>;
