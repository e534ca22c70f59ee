import { type OsdMap, osdMapTime } from "../../ceph/commands/osd.ts";
import { currentPgs } from "../../ceph/commands/pg.ts";
import { orUndefined, unansweredAgainMs } from "../../ceph/or-undefined.ts";
import { type Copies, judgeCopies } from "../../ceph/pg-state.ts";
import { hasWantedPod } from "../../daemons/daemon-state.ts";
import { named, withOsdId } from "../../daemons/lookups.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";
import type { DeviceRefusal } from "./devices/device-refusal.ts";
import type { RefusedDevice } from "./osd-findings.ts";

/**
 * Those of the OSDs that have served and are out now, and whose Deployments have their Pods. Ceph
 * calls an OSD `new` until it is in.
 */
export function outOsds(
  { deployments }: World,
  osds: readonly PlacedOsd[],
  dump: OsdMap,
): PlacedOsd[] {
  const isOut = ({ id }: PlacedOsd) =>
    withOsdId(dump.osds, id).some(
      (each) => each.in === 0 && each.up_from > 0 && !each.state.includes("new"),
    );
  return osds.filter((osd) => isOut(osd) && hasWantedPod(named(deployments, names.osd(osd.id))[0]));
}

/**
 * Milliseconds after an OSD has gone down until the PGs show it, or the mons have noticed that the
 * mgr is gone too.
 */
const reportedAfterMs = 60_000;

/**
 * Whether every PG has its copies although these OSDs are out. One that is out keeps its copies
 * until Ceph has moved them, so they count as missing if it has just gone down. Only the mgr itself
 * can say that all exist: the status may have the report of the one before it.
 */
export async function copiesWithout(
  { ceph, now }: World,
  act: Act,
  out: readonly PlacedOsd[],
  dump: OsdMap,
): Promise<Copies> {
  const { signal } = act;
  const reported = ceph === undefined ? "unknown" : judgeCopies(ceph.status);
  if (ceph === undefined || reported === "missing") return reported;
  const downAt = out
    .flatMap(({ id }) => withOsdId(dump.osds, id))
    .map(({ up, down_at }) => (up === 1 ? 0 : down_at));
  const last = Math.max(0, ...downAt);
  const at = last === 0 ? undefined : await osdMapTime(act.ceph, last, { signal });
  if (at !== undefined && now - at < reportedAfterMs) return "missing";
  const current =
    reported === "complete"
      ? await orUndefined(currentPgs(act.ceph, { signal, timeoutMs: unansweredAgainMs }))
      : undefined;
  return current === undefined
    ? "unknown"
    : judgeCopies({ ...ceph.status, pgmap: { ...ceph.status.pgmap, pgs_by_state: current } });
}

/**
 * Those of the OSDs whose disks no inspection has found. An inspection finds all OSDs on its node,
 * except those on claims, which never count as lost. An OSD that runs again after its disk was away
 * stays lost until the next inspection.
 */
export function lostOsds(osds: readonly PlacedOsd[], found: readonly PlacedOsd[]): PlacedOsd[] {
  const foundIds = new Set(found.map(({ id }) => id));
  return osds.filter(({ id, claims }) => claims === undefined && !foundIds.has(id));
}

/** What an inspection says of a disk that has died. */
const ofDeadDisk: readonly DeviceRefusal["code"][] = [
  "absent",
  "silent",
  "unopenable",
  "unreadable",
  "labelUnreadable",
];

/**
 * The refused devices without the dead disks of the `lost` OSDs. Names of devices change, so only
 * their number counts: if a node has more dead devices than lost OSDs, all of them stay.
 */
export function withoutDeadDisks(
  refused: readonly RefusedDevice[],
  lost: readonly PlacedOsd[],
): readonly RefusedDevice[] {
  const dead = refused.filter(
    ({ named: isNamed, refusal }) => isNamed && ofDeadDisk.includes(refusal.code),
  );
  const explained = [...Map.groupBy(dead, ({ hostname }) => hostname)].flatMap(
    ([hostname, devices]) =>
      devices.length <= lost.filter((osd) => osd.hostname === hostname).length ? devices : [],
  );
  return refused.filter((device) => !explained.includes(device));
}
