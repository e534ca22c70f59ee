// The changes that may wait beside a lasting fault. All others are safe and useful, and must happen.

import type { ChangeName } from "./changes.ts";
import type { Fault } from "./scene.ts";

export const updates: readonly ChangeName[] = ["patchUpdate", "operatorUpdate", "keyRotation"];

/** A wait that no operator could avoid. */
interface AllowedWait {
  /** All faults if absent. */
  readonly faults?: readonly Fault[];
  readonly changes: readonly ChangeName[];
  readonly part: "change" | "revert";
  /** What the statuses must say: what waits, why, and what a user can do. */
  readonly says: readonly RegExp[];
}

const bringNodeBack = /node3.*bring (the node|node3) back/;
const cannotReachMons = /node3.*check that (node3|its node) can reach the mons/;

/** With these faults, no further mon or no further OSD may stop. Each has its cause and remedy. */
const withoutSpare = new Map<Fault, RegExp>([
  ["nodeOff", bringNodeBack],
  ["nodeOutOfService", bringNodeBack],
  ["frozenKubelet", bringNodeBack],
  ["stoppedContainerd", bringNodeBack],
  ["noRouteToNodes", cannotReachMons],
  ["deadDisk", /no device on node node3 contains OSD 2.*reattach the disk/],
  ["drained", bringNodeBack],
  ["drainedRgwHost", bringNodeBack],
  ["crashingMon", /on node3 is crash-looping.*kubectl logs/],
]);

const stopping: readonly ChangeName[] = [...updates, "secondDrain"];

/** The words by which the CephCluster's own status must name a change that waits. */
export const wordsOfCluster: Partial<Record<ChangeName, RegExp>> = {
  patchUpdate: /20\.2\.6/,
  operatorUpdate: /Updating (mons|OSDs)|cannot write/,
  keyRotation: /key|cannot write/i,
  secondDrain: /node1/,
};

const allowedWaits: readonly AllowedWait[] = [
  // a further stop would cost the quorum, or make PGs inactive
  ...[...withoutSpare].map(
    ([fault, cause]): AllowedWait => ({
      faults: [fault],
      changes: stopping,
      part: "change",
      says: [cause],
    }),
  ),
  // these need writes, or daemons that write when they start, and a full Ceph accepts none
  {
    faults: ["fullOsd"],
    changes: ["newPool", "newFilesystem", "newStore", "newClaim", "nfsMemory", ...updates],
    part: "change",
    says: [/cannot write: osd\.2 is full.*add OSDs/],
  },
  // an RGW that still runs on that node may write to the store's pools
  {
    faults: ["frozenKubelet", "stoppedContainerd"],
    changes: ["deleteStore"],
    part: "change",
    says: [/Removing the RGWs.*has not ended on node3.*bring it back/],
  },
  // the changed standby may start on that node again, and the only mgr that serves must not stop
  {
    faults: ["noRouteToNodes"],
    changes: ["mgrMemory"],
    part: "change",
    says: [/Updating mgrs.*runs on node3, but the mons do not list it.*cordon node3/],
  },
  // Ceph does not guarantee that a downgrade works
  {
    changes: ["patchUpdate"],
    part: "revert",
    says: [/older than the running 20\.2\.6.*set cephVersion\.allowUnsupported/],
  },
  // a surplus MDS is the only standby while Ceph misses a wanted one
  {
    faults: ["noRouteToNodes"],
    changes: ["activeCount"],
    part: "revert",
    says: [/on node3 is not registered in Ceph.*can reach the mons.*Removing surplus MDSs/],
  },
];

export function findAllowedWait(
  { fault, change }: { readonly fault: Fault; readonly change: ChangeName },
  part: AllowedWait["part"],
): AllowedWait | undefined {
  return allowedWaits.find(
    (each) =>
      each.part === part && each.changes.includes(change) && (each.faults?.includes(fault) ?? true),
  );
}
