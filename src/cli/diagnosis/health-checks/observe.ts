import { Pod, type Stored } from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import type { CephStatus } from "../../../operator/ceph/commands/cluster.ts";
import { type CrushMap, crushDump } from "../../../operator/ceph/commands/crush.ts";
import { type FsMap, fsDump, takingOver } from "../../../operator/ceph/commands/fs.ts";
import {
  type Crash,
  type HealthStatus,
  healthDetail,
  newCrashes,
} from "../../../operator/ceph/commands/health.ts";
import { isBalancerOn } from "../../../operator/ceph/commands/mgr.ts";
import {
  metadataOfOsd,
  type OsdMap,
  type OsdMetadata,
  type OsdUse,
  osdDump,
  osdMapTime,
  osdUse,
} from "../../../operator/ceph/commands/osd.ts";
import {
  type InconsistentObject,
  inconsistentObjects,
} from "../../../operator/ceph/commands/pg.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { hasPgWith, hasWord, staysMisplaced } from "../../../operator/ceph/pg-state.ts";
import type { HealthFacts } from "../../../operator/reconciler/health/observe.ts";
import { type Look, read } from "../../cluster/look.ts";
import { shorten } from "../../findings/shorten.ts";
import { placeInStack } from "../../logs/logs.ts";
import { daemonsIn, type Mentioned, pgIn, stateIn } from "./mentions.ts";

/** One of Ceph's health checks. */
export interface Check {
  readonly code: string;
  readonly severity: HealthStatus | (string & {}) | undefined;
  readonly message: string;
  /** Its detail. */
  readonly lines: readonly string[];
}

/**
 * The checks that no user has muted, and what explains them. Each fact is absent if no check needs
 * it, or if its question has failed.
 */
export interface CheckFacts {
  readonly raised: readonly Check[];
  readonly osdMap?: OsdMap | undefined;
  /** Set if the question for that map has failed. */
  readonly lacksOsdMap?: boolean;
  /**
   * When an OSD last went up or down, in milliseconds since 1970; also absent if that was too long
   * ago.
   */
  readonly osdsChangedAt?: number | undefined;
  /** When each of the first OSDs that are down went down, by its id, as far as the mons know. */
  readonly downSince?: ReadonlyMap<string, number | undefined> | undefined;
  readonly crush?: CrushMap | undefined;
  readonly fsMap?: FsMap | undefined;
  /** What the scrubs of the first inconsistent PGs have found, by PG. */
  readonly scrubs?: ReadonlyMap<string, readonly InconsistentObject[]>;
  readonly use?: readonly OsdUse[] | undefined;
  readonly isBalancerOn?: boolean | undefined;
  /** The pools that the autoscaler skips. Ceph has no check for them. */
  readonly unscaled?: readonly string[];
  /** These two are about the first daemons of each check, and the first OSDs that are down. */
  readonly pods?: readonly Stored<Pod>[] | undefined;
  readonly disks?: readonly OsdMetadata[];
}

/** How many lines, PGs and daemons of a check the status shows. */
export const mostShown = 3;

/**
 * Asks a healthy cluster only for the map of its file systems. It never rejects with an error of Ceph: the checks are worth
 * showing without their detail.
 */
export async function observeChecks(
  look: Look,
  ceph: Ceph,
  health: HealthFacts,
): Promise<CheckFacts> {
  const { health: brief, mgrmap, osdmap, pgmap } = health.status;
  const heard = Object.entries(brief.checks).filter(([, { muted }]) => !muted);
  // Ceph has no check for an OSD that is out, be it up or down
  const lacksOsds = Math.min(osdmap.num_up_osds, osdmap.num_in_osds) < osdmap.num_osds;
  // nor for a PG that keeps its copies where they are, because CRUSH finds no place for them
  const mayLackPlaces = pgmap.pgs_by_state.some(
    ({ state_name }) =>
      hasWord(state_name, "undersized", "unknown", "incomplete") || staysMisplaced(state_name),
  );
  // nor for a laggy one
  const isLaggy = hasPgWith(pgmap.pgs_by_state, "laggy");
  const has = (pattern: RegExp) => heard.some(([code]) => pattern.test(code));
  // nor for a laggy MDS that keeps its rank, because no standby can replace it
  const needsFsMap = hasRanks(health.status) || has(/^(MDS|FS)_/);
  const askingFsMap = needsFsMap ? orUndefined(fsDump(ceph)) : undefined;
  if (heard.length === 0 && !lacksOsds && !mayLackPlaces && !isLaggy)
    return { raised: [], fsMap: await askingFsMap };
  const lacksSpace = mgrmap.available && has(/^OSD_(NEAR|BACKFILL)?FULL$/);
  const [detailed, osdMap, crush, fsMap, use, isOn, crashes = []] = await Promise.all([
    heard.length === 0 ? undefined : orUndefined(healthDetail(ceph)),
    health.osdMap ?? orUndefined(osdDump(ceph)),
    mayLackPlaces || has(/^TOO_FEW_OSDS$/) ? orUndefined(crushDump(ceph)) : undefined,
    askingFsMap,
    lacksSpace ? orUndefined(osdUse(ceph)) : undefined,
    lacksSpace ? orUndefined(isBalancerOn(ceph)) : undefined,
    mgrmap.available && has(/^RECENT_.*CRASH$/) ? orUndefined(newCrashes(ceph)) : undefined,
  ]);
  const raised = heard.map(([code, { severity, summary }]) => {
    const lines = detailed?.checks[code]?.detail?.map(({ message }) => message.trim()) ?? [];
    return {
      code,
      severity,
      message: summary.message,
      lines: [...lastCrashOf(code, crashes), ...lines],
    };
  });
  const mayBeSettling = lacksOsds || isLaggy || health.inactive.length > 0 || has(/^PG_DEGRADED$/);
  const [scrubs, osdsChangedAt, downSince] = await Promise.all([
    observeScrubs(ceph, raised),
    osdMap !== undefined && mayBeSettling ? lastChangeOf(ceph, osdMap) : undefined,
    osdMap && downTimesOf(ceph, osdMap),
  ]);
  const facts = { raised, osdMap, osdsChangedAt, crush, fsMap, scrubs, use, isBalancerOn: isOn };
  const down = (osdMap?.osds ?? []).flatMap(({ osd, up }) =>
    up === 0 ? { type: "osd", id: String(osd) } : [],
  );
  const daemons = [down, ...raised.map((check) => daemonsOf(check, facts))].flatMap((some) =>
    some.slice(0, mostShown),
  );
  return {
    ...facts,
    downSince,
    lacksOsdMap: osdMap === undefined,
    ...(await observePlaces(look, ceph, daemons)),
  };
}

/** Whether an MDS has a rank in any file system. */
function hasRanks(status: CephStatus) {
  return (status.fsmap?.by_rank ?? []).length > 0;
}

/** The checks about crashes say who has crashed, and only the report says why. */
function lastCrashOf(code: string, crashes: readonly Crash[]): string[] {
  const crash = crashes.findLast(
    ({ mgr_module }) =>
      code === (mgr_module === undefined ? "RECENT_CRASH" : "RECENT_MGR_MODULE_CRASH"),
  );
  if (crash === undefined) return [];
  const { entity_name, mgr_module, assert_condition, backtrace = [] } = crash;
  const assertion = assert_condition === undefined ? "" : ` at the assertion ${assert_condition}`;
  const why =
    mgr_module === undefined
      ? `${assertion}${placeInStack(backtrace.join("\n"))}`
      : `: ${backtrace.at(-1) ?? ""}`;
  return why === ""
    ? []
    : [shorten(`the last crash was of ${mgr_module ?? entity_name}${why}`, 300)];
}

/**
 * The daemons that a check is about. Of an inconsistent PG, those are the OSDs with bad copies; of
 * a file system, the MDSs that take over.
 */
export function daemonsOf(
  { code, message, lines }: Check,
  { scrubs, fsMap }: CheckFacts,
): Mentioned[] {
  if (code === "FS_DEGRADED")
    return (fsMap?.filesystems ?? [])
      .flatMap(({ mdsmap }) => takingOver(mdsmap))
      .map(({ name }) => ({ type: "mds", id: name }));
  const shards =
    code === "PG_DAMAGED"
      ? [...(scrubs?.values() ?? [])].flat().flatMap((object) => object.shards)
      : [];
  return daemonsIn([
    ...shards.flatMap(({ osd, errors }) => (errors.length === 0 ? [] : `osd.${osd}`)),
    ...lines,
    message,
  ]);
}

/** The inconsistent PGs for which no repair runs. */
export function unrepairedIn({ lines }: Pick<Check, "lines">): string[] {
  const awaitsRepair = (state: string) =>
    hasWord(state, "inconsistent") && !hasWord(state, "repair");
  return lines.flatMap((line) => (awaitsRepair(stateIn(line)) ? (pgIn(line) ?? []) : []));
}

async function observeScrubs(
  ceph: Ceph,
  raised: readonly Check[],
): Promise<Map<string, readonly InconsistentObject[]>> {
  const pgs = raised.flatMap((check) =>
    check.code === "PG_DAMAGED" ? unrepairedIn(check).slice(0, mostShown) : [],
  );
  const found = await Promise.all(
    pgs.map(async (pg) => [pg, await orUndefined(inconsistentObjects(ceph, pg))] as const),
  );
  return new Map(found.flatMap(([pg, objects]) => (objects === undefined ? [] : [[pg, objects]])));
}

async function lastChangeOf(ceph: Ceph, { osds }: OsdMap): Promise<number | undefined> {
  const epoch = Math.max(0, ...osds.map(({ up_from, down_at }) => Math.max(up_from, down_at)));
  return epoch === 0 ? undefined : orUndefined(osdMapTime(ceph, epoch));
}

async function downTimesOf(ceph: Ceph, { osds }: OsdMap): Promise<Map<string, number | undefined>> {
  const down = osds.filter(({ up, down_at }) => up === 0 && down_at > 0).slice(0, mostShown);
  const times = await Promise.all(
    down.map(({ down_at }) => orUndefined(osdMapTime(ceph, down_at))),
  );
  return new Map(down.map(({ osd }, index) => [String(osd), times[index]]));
}

async function observePlaces(
  look: Look,
  ceph: Ceph,
  daemons: readonly Mentioned[],
): Promise<Pick<CheckFacts, "pods" | "disks">> {
  const { kube, namespace } = look;
  // a longer id is no value of a label
  const values = [...new Set(daemons.map(({ id }) => id))].filter((id) => id.length <= 63);
  if (values.length === 0) return {};
  const osds = [...new Set(daemons.flatMap(({ type, id }) => (type === "osd" ? Number(id) : [])))];
  const expressions = [{ key: "ceph_daemon_id", operator: "In", values } as const];
  const [pods, disks] = await Promise.all([
    read(look, kube.list(Pod, { namespace, labels: { rook_cluster: namespace }, expressions })),
    Promise.all(osds.map((id) => orUndefined(metadataOfOsd(ceph, id)))),
  ]);
  return { pods, disks: disks.filter((each) => each !== undefined) };
}
