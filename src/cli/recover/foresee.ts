// Only stopped OSDs give up their map, and with it some obstacles of a rebuild. A former store or a
// backup has a copy of that map.

import type { Backup } from "../backup/format.ts";
import { eldersOf, newerThan } from "./compare.ts";
import {
  type DeclaredFilesystem,
  lostFilesystems,
  missingOsds,
  type Plan,
  type Refusal,
  type Survey,
} from "./decide.ts";
import type { MonStore } from "./node-program.ts";
import type { RecoveryOptions } from "./recovery.ts";

type OsdMap = Pick<MonStore, "osdEpoch" | "osds" | "createdAt" | "pools">;

/** The parts of `ceph osd dump` that a backup's format does not promise. */
interface Dump {
  readonly epoch?: number;
  readonly created?: string;
  readonly pools?: readonly {
    readonly pool_name: string;
    readonly application_metadata?: { readonly cephfs?: object };
  }[];
}

function mapIn({ maps: { osd: map } }: Backup): OsdMap {
  const { epoch = 0, created = "", pools = [] } = map as Dump;
  return {
    osdEpoch: epoch,
    createdAt: created,
    osds: map.osds.map((osd) => ({
      id: osd.osd,
      uuid: osd.uuid,
      isIn: osd["in"] === 1,
      isUp: osd["up"] === 1,
    })),
    pools: pools.map((pool) => ({ name: pool.pool_name, ...pool.application_metadata?.cephfs })),
  };
}

/**
 * What a rebuild would refuse by the newest map that can be read now. `isCertain`: no OSD has a
 * newer one.
 */
export function foresee(
  plan: Extract<Plan, { type: "rebuild" }>,
  found: Survey,
  declared: readonly DeclaredFilesystem[],
  options: RecoveryOptions,
): { readonly refusals: Refusal[]; readonly isCertain: boolean } {
  const { fsid, osds, givenUp, hidden } = plan;
  const stores = found.stores.filter(
    (store) => store.fsid === fsid && store.osds.some(({ uuid }) => !givenUp.includes(uuid)),
  );
  const maps: OsdMap[] = [...stores, ...(options.backup ? [mapIn(options.backup)] : [])];
  const [map] = maps.sort((a, b) => b.osdEpoch - a.osdEpoch);
  if (map === undefined) return { refusals: [], isCertain: false };
  const elders = eldersOf(map, osds);
  // an OSD that was replaced since has left its id to the new one
  const absent = map.osds.filter(({ id }) => !osds.some((osd) => osd.id === id));
  const filesystems = lostFilesystems(map.pools ?? [], declared, options);
  const refusals: (Refusal | false | undefined)[] = [
    elders.length > 0 && { type: "twoHistories", osds: elders },
    missingOsds({ fsid, osds: absent }, { ...found, osds }, options),
    !Array.isArray(filesystems) && filesystems,
  ];
  return {
    refusals: refusals.filter((each) => each !== false && each !== undefined),
    isCertain:
      hidden === 0 &&
      osds.every(({ epoch }) => epoch !== undefined) &&
      newerThan(map.osdEpoch, osds).length === 0,
  };
}
