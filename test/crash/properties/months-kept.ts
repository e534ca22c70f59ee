// What a restore of etcd must not cost: anything that users have in Ceph, and any OSD's data.

import { ledgerOf } from "../ledger.ts";
import type { Wishes } from "../wishes.ts";
import type { Life, Watcher } from "./months-life.ts";

const noWishes: Wishes = {
  deleted: () => [],
  lastDeleted: () => [],
  hadRetainingClass: () => false,
  ageMsOf: () => 0,
};

/** The entries of the ledger, and the pools' ids, since a new pool can have the same name. */
const dataOf = ({ ceph: state, user: store }: Life): string[] => [
  ...ledgerOf({ state, store, wishes: noWishes }).map(([what]) => what),
  ...state.pools.map(({ pool, pool_name }) => `pool ${pool_name} with the id ${pool}`),
];

/** The uuids of the OSDs that Ceph has, and whose disks have their data. */
function soundOsdsOf({ ceph, world }: Life): string[] {
  const onDisks = [...world.disks.save().values()].flatMap(({ content }) =>
    content.type === "osd" ? [content.uuid] : [],
  );
  return [...ceph.osds.values()].map(({ uuid }) => uuid).filter((uuid) => onDisks.includes(uuid));
}

const asksForEncryption = ({ cluster }: Life) =>
  cluster.spec.storage?.storageClassDeviceSets?.some(({ encrypted }) => encrypted === true) ===
  true;

/**
 * Throws as soon as something is gone that exists now. There are two exceptions:
 *
 * - an OSD that the user gives up;
 * - an unencrypted OSD that the operator marks out because the restored spec confirms its
 *   encryption. As with Rook, that confirmation names no OSD, so it reads like a new one.
 */
export function watchKept(life: Life): Watcher {
  const data = dataOf(life);
  const osds = soundOsdsOf(life);
  const wereEncrypted = asksForEncryption(life);
  const migrated = new Set<string>();
  return {
    enter: () => {},
    check: () => {
      const isConfirmed = life.cluster.spec.storage?.migration?.confirmation !== undefined;
      if (isConfirmed && !wereEncrypted && asksForEncryption(life))
        for (const osd of life.ceph.osds.values()) if (osd.up && !osd.in) migrated.add(osd.uuid);
      const excused = [...life.deadDisks.keys(), ...migrated];
      const left = new Set([...dataOf(life), ...soundOsdsOf(life), ...excused]);
      const lostData = data.find((what) => !left.has(what));
      if (lostData !== undefined) throw new Error(`the restore has cost ${lostData}`);
      const lostOsd = osds.find((uuid) => !left.has(uuid));
      if (lostOsd !== undefined) throw new Error(`the restore has cost the OSD ${lostOsd}`);
    },
  };
}
