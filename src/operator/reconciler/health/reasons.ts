import type { Meanings } from "../status/meanings.ts";

/**
 * Condition reasons of every kind that serves data. They report Ceph's health, and hold back
 * nothing.
 */
export const healthReasons = {
  ClientsPaused: {
    severity: "outage",
    meaning: "a user has stopped all reads and writes with `ceph osd set pause`",
    helps: "run `ceph osd unset pause`",
  },
  PlacementGroupsInactive: {
    severity: "outage",
    meaning:
      "placement groups have been inactive for 10 s, or have been peering for 60 s. Usually, too few of their OSDs are up. A CephCluster has this reason only if every pool has such placement groups, or if OSDs are down",
    helps:
      "bring back the OSDs that `ceph osd tree` shows as down. If all OSDs are up, check the network between them",
  },
  OSDsFull: {
    severity: "outage",
    meaning:
      "an OSD is full, and Ceph blocks all writes to the pools that use it. A CephCluster has this reason only if the writes to every pool are blocked. Reads still work",
    helps: "add OSDs, or [get space back](../disks/free-space.md)",
  },
  PoolQuotaReached: {
    severity: "outage",
    meaning: "a pool has reached its quota, and Ceph blocks all writes to it. Reads still work",
    helps: "raise `quotas` in the pool's spec, or [get space back](../disks/free-space.md)",
  },
} as const satisfies Meanings;

export type HealthReason = keyof typeof healthReasons;
