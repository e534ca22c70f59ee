import { parseQuantity } from "../../../library/kube/index.ts";
import type { Device } from "../../../operator/capacity/devices.ts";
import {
  type Disk,
  type Layouts,
  layOut,
  layOutForLosses,
} from "../../../operator/capacity/layout.ts";
import { type Loss, lossModel } from "../../../operator/capacity/loss.ts";
import {
  estimateRoom,
  type PoolGroup,
  type PoolRoom,
  type UnknownPool,
} from "../../../operator/capacity/room.ts";
import { countUnsettled, type UnsettledPgs } from "../../../operator/capacity/unsettled-pgs.ts";
import { idOfPool } from "../../../operator/ceph/commands/pool.ts";
import { crushName } from "../../../operator/cluster/for-commands.ts";
import { sayObjects } from "../../../operator/text.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import type { CapacityWorld } from "./observe.ts";

/** A pool with the sum of the sizes of its PersistentVolumes, unless these could not be listed. */
export interface PromisedPool extends PoolRoom {
  readonly promisedBytes: number | undefined;
}

export interface PromisedGroup extends PoolGroup {
  readonly pools: readonly PromisedPool[];
}

/** A loss, with the names of what is lost: `osd.3`, or a node. */
export interface NamedLoss extends Loss {
  readonly names: readonly string[];
  /** Only for the worst disk, if several OSDs depend on it. */
  readonly device?: Device["shared"];
}

/** The result of `jackdaw capacity`, and its JSON. */
export interface Capacity {
  readonly ratios: Readonly<Record<"nearfull" | "backfillfull" | "full", number>>;
  readonly groups: readonly PromisedGroup[];
  readonly unknownPools: readonly UnknownPool[];
  /** OSDs that are down or out, and whose data Ceph has yet to move. Each loss includes them. */
  readonly leavingOsds: readonly number[];
  readonly unsettledPgs: UnsettledPgs;
  /** Ceph's flags that keep data from moving. The estimates assume that a user clears them. */
  readonly haltingFlags: readonly string[];
  /** These two are absent with `--without`, and in a cluster without OSDs. */
  readonly worstDisk?: NamedLoss | undefined;
  readonly worstNode?: NamedLoss | undefined;
  /** Only with `--without`. */
  readonly without?: NamedLoss | undefined;
}

const haltingFlags: readonly string[] = ["nobackfill", "norebalance", "norecover"];

/**
 * Makes all estimates. `without` has the names of what is lost together; if it is empty, the
 * function looks for the worst disk and the worst node.
 *
 * @throws SettingsError for a name that the cluster does not have
 */
export function decideCapacity(world: CapacityWorld, without: readonly string[]): Capacity {
  const { facts } = world;
  const present = layOut(facts);
  const { groups, unknownPools } = estimateRoom(facts, present);
  const layouts = present.disks.every(({ isIn }) => isIn) ? present : layOutForLosses(facts);
  const promised = promisesOf(world);
  const withPromise = (pool: PoolRoom) => ({
    ...pool,
    promisedBytes: promised && (promised.get(pool.name) ?? 0),
  });
  const model = lossModel(facts, layouts);
  const room = {
    ratios: {
      nearfull: rounded(facts.osdMap.nearfull_ratio),
      backfillfull: rounded(facts.osdMap.backfillfull_ratio),
      full: rounded(facts.osdMap.full_ratio),
    },
    groups: groups.map((group) => ({ ...group, pools: group.pools.map(withPromise) })),
    unknownPools,
    leavingOsds: model.leaving.map(({ id }) => id),
    unsettledPgs: countUnsettled(facts.pgStates),
    haltingFlags: haltingFlags.filter((flag) => facts.osdMap.flags_set?.includes(flag)),
  };
  const nodes = Map.groupBy(layouts.disks, ({ id, host }) => world.portableNodes.get(id) ?? host);
  if (without.length > 0) {
    const disks = new Set(without.flatMap((name) => disksNamed(name, layouts, nodes)));
    return { ...room, without: { names: without, ...model.without([...disks]) } };
  }
  const disk = model.worstDevice();
  const node = model.worstOf([...nodes].flatMap(([name, disks]) => (name ? { name, disks } : [])));
  return {
    ...room,
    worstDisk: disk && {
      names: disk.worst.osds.map((id) => `osd.${id}`),
      device: disk.worst.shared,
      ...disk.loss,
    },
    worstNode: node && { names: [node.worst.name], ...node.loss },
  };
}

/** Ceph stores a ratio with 32 bits, so it answers 0.949999988 for 0.95. */
const rounded = (ratio: number) => Number(ratio.toFixed(4));

function disksNamed(
  name: string,
  { disks, disksIn }: Layouts,
  nodes: ReadonlyMap<string | undefined, readonly Disk[]>,
): readonly Disk[] {
  const given = `--without specifies ${JSON.stringify(name)}`;
  if (/^osd\.\d+$/.test(name)) {
    const disk = disks.find(({ id }) => `osd.${id}` === name);
    if (disk === undefined) throw new SettingsError(`${given}, but Ceph has no such OSD`);
    return [disk];
  }
  // a node may have both portable OSDs and a host in CRUSH
  const found = [...(nodes.get(name) ?? []), ...(disksIn(name) ?? disksIn(crushName(name)) ?? [])];
  if (found.length > 0) return found;
  const known = [...nodes.keys()].filter((node) => node !== undefined).sort();
  const choices = known.length === 0 ? "" : `, or one of ${sayObjects(known, 8)}`;
  throw new SettingsError(
    `${given}, which is no node or CRUSH bucket with OSDs; name an OSD such as osd.0${choices}`,
  );
}

/**
 * The sum of the sizes of the PersistentVolumes, by the name of the pool that has their data. A
 * static volume in the folder of a provisioned one shares its quota, so it adds nothing.
 */
function promisesOf({ facts, filesystems, volumes }: CapacityWorld) {
  if (volumes === undefined) return undefined;
  const poolNames = new Map(facts.osdMap.pools.map((pool) => [idOfPool(pool), pool.pool_name]));
  const firstPools = new Map(
    filesystems.map(({ mdsmap }) => [mdsmap.fs_name, poolNames.get(mdsmap.data_pools[0] ?? -1)]),
  );
  const promised = new Map<string | undefined, number>();
  const attributes = volumes.map(({ spec }) => spec?.csi?.volumeAttributes ?? {});
  const provisioned = attributes.flatMap(({ staticVolume, subvolumePath }) =>
    staticVolume === "true" ? [] : (subvolumePath ?? []),
  );
  for (const { spec } of volumes) {
    const { staticVolume, rootPath = "" } = spec?.csi?.volumeAttributes ?? {};
    if (staticVolume === "true" && provisioned.some((path) => rootPath.startsWith(path))) continue;
    const { dataPool, pool, fsName = "" } = spec?.csi?.volumeAttributes ?? {};
    const name = dataPool || pool || firstPools.get(fsName);
    const bytes = parseQuantity(spec?.capacity?.["storage"] ?? "") ?? 0;
    promised.set(name, (promised.get(name) ?? 0) + bytes);
  }
  return promised;
}
