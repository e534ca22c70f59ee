import { healthReasons } from "../reconciler/health/reasons.ts";
import type { Meanings } from "../reconciler/status/meanings.ts";

/** Condition reasons of every kind with pools. */
export const poolReasons = {
  CrushRootMissing: {
    isInSpec: true,
    meaning: "the pool's CRUSH root does not exist in Ceph's CRUSH map",
    helps: "correct `crushRoot`, or add OSDs with that root",
  },
  CrushFailureDomainMissing: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the failure domain is not a bucket type of Ceph's CRUSH map, or `subFailureDomain` is not a smaller type than the failure domain",
    helps:
      "set `failureDomain` or `replicated.subFailureDomain` to a CRUSH bucket type, such as `osd`, `host`, `rack` or `zone`",
  },
  DeviceClassMissing: {
    isInSpec: true,
    meaning: "no OSD under the pool's CRUSH root has the device class that the pool requests",
    helps: "correct `deviceClass`, or add devices of that class",
  },
  NotEnoughDomains: {
    isInSpec: true,
    meaning:
      "too few failure domains have OSDs for this pool, or the pool's custom CRUSH rule finds too few OSDs. The pool then has less redundancy than you requested, or clients cannot write to it",
    helps:
      "add failure domains (such as nodes, OSDs or racks), reduce the number of replicas or chunks, or choose a smaller `failureDomain` such as `osd`",
  },
  PoolTypeConflict: {
    meaning:
      "the pool already exists with a different type or erasure code. Ceph cannot change these settings of an existing pool",
    helps: "revert the spec, or create a new pool and move the data",
  },
  PoolSizeUnsafe: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "the pool's CRUSH rule puts several replicas into each failure domain, and the reduced `replicated.size` would leave all replicas in a single failure domain",
    helps:
      "revert `replicated.size`, or give the pool a rule with one replica in each failure domain",
  },
  CrushRuleTaken: {
    meaning:
      "a CRUSH rule or erasure code profile with this pool's name already exists. It has different settings, and another pool uses it",
    helps: "choose another name for this pool, or give the other pool a different CRUSH rule",
  },
  PoolOfAnother: {
    meaning: "the pool exists and belongs to a file system, an object store or the mgr",
    helps: "choose another name, or set `application` to the application of the existing pool",
  },
  ParametersRefused: {
    severity: "fault",
    isInSpec: true,
    meaning: "Ceph rejects a setting of the pool; the message contains Ceph's error",
    helps: "correct or remove the setting. The operator still applies the other settings",
  },
  CreatingPool: { meaning: "Ceph is creating the pool's placement groups", helps: "–" },
  AddingCopies: {
    meaning:
      "the operator is changing the pool's `size` or `min_size` in steps, and the pool remains available. The steps are necessary because Ceph stops a placement group that has fewer replicas than `min_size`",
    helps:
      "wait for the backfill. If you have drained a node, finish your work on that node, and uncordon it. If the backfill makes no progress, run `jackdaw status`",
  },
  ...healthReasons,
  PoolDeletionRefused: {
    meaning: "the mons do not allow the removal of pools",
    helps:
      "set `mon_allow_pool_delete` to `true` in the CephCluster's `cephConfig`, and remove the pool's parameter `nodelete`",
  },
} as const satisfies Meanings;

export type PoolReason = keyof typeof poolReasons;
