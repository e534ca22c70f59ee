// What the states of the PGs say: whether clients wait, and whether Ceph can restore the copies
// that are missing.

import type { CephStatus } from "../../../operator/ceph/commands/cluster.ts";
import type { StuckPg } from "../../../operator/ceph/commands/pg.ts";
import { hasFlag } from "../../../operator/ceph/commands/pool.ts";
import {
  copyingIn,
  countPgsThat,
  hasWord,
  isActive,
  isClean,
  isCopying,
  isPeering,
  lacksCopies,
  staysMisplaced,
} from "../../../operator/ceph/pg-state.ts";
import { visible } from "../../../operator/ceph/quote.ts";
import { parseStamp } from "../../../operator/ceph/stamp.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { sayObjects } from "../../../operator/text.ts";
import { daemonsIn } from "../health-checks/mentions.ts";
import { formatLines, poolOf, type Surroundings } from "../health-checks/places.ts";
import { addDomains } from "../health-checks/pool-rows.ts";
import { helpOf } from "../health-checks/problems.ts";
import { addSpace, type Named, unsetFlags } from "../health-checks/row.ts";
import { helpToWait, type Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";
import { helpWithMisfit, misfitOf } from "./crush-misfits.ts";

/** Milliseconds after a change of the OSD map in which the PGs may not show it yet. */
export const settlingMs = 60_000;

/** For PGs that stay inactive although all OSDs are up. */
export const checkOsdNetwork =
  "check the firewalls, NetworkPolicies and the MTU between the OSDs' nodes, on ports 6800 to 7568";

/** For PGs whose data no OSD of the cluster has. */
export const keepRemoved: Readonly<Advice> = advise(
  "if OSDs or their nodes were removed, wipe none of their disks, which have the only replicas, and bring them back",
);

/** The words for PGs that keep peering although all OSDs are up. */
export const unfinishedPeering = {
  detail: "all OSDs are up, but do not finish peering: they may not reach each other",
  help: [advise(checkOsdNetwork)],
} as const;

const isInactive = (state: string) => !isActive(state);
const lacksCopy = (state: string) => isActive(state) && lacksCopies(state);
const isTooFull = (state: string) => copyingIn(state) === "tooFull";
const hasCopyingToDo = (state: string) => copyingIn(state) !== "none";

/** Only an active mgr knows the PGs. */
function count({ mgrmap, pgmap }: CephStatus, matches: (state: string) => boolean): number {
  return mgrmap.available ? countPgsThat(pgmap.pgs_by_state, matches) : 0;
}

/** How many PGs there are, and in which states. Undefined without any, or without an active mgr. */
export function countPgs(
  status: CephStatus,
): Readonly<Record<"total" | "clean" | "inactive" | "moving", number>> | undefined {
  if (!status.mgrmap.available || status.pgmap.num_pgs === 0) return undefined;
  return {
    total: status.pgmap.num_pgs,
    clean: count(status, isClean),
    inactive: count(status, isInactive),
    moving: count(status, hasCopyingToDo),
  };
}

/** Whether Ceph is at work on every PG that lacks a copy. */
export const restoresAll = (status: CephStatus): boolean =>
  count(status, (state) => lacksCopy(state) && !isCopying(state)) === 0;

const formatPgs = (some: number, { pgmap }: CephStatus) =>
  `${some} of ${pgmap.num_pgs} placement groups`;

/**
 * Why CRUSH finds too few OSDs for these pools, or for any: what its map shows, or else what may
 * be.
 */
function explainPlaces(
  around: Surroundings,
  pools?: readonly string[],
): Pick<Problem, "detail" | "help"> {
  const misfit = misfitOf(around, pools);
  return {
    detail: misfit?.words,
    help: misfit === undefined ? helpOf([addDomains]) : [helpWithMisfit],
  };
}

/** The PGs that rest on other OSDs than CRUSH wants, once nothing moves any more. */
export function misplacedProblems(
  status: CephStatus,
  around: Surroundings,
  now: number,
): Problem[] {
  const resting = count(status, staysMisplaced);
  if (resting === 0 || count(status, (state) => isInactive(state) || hasCopyingToDo(state)) > 0)
    return [];
  const pools = [
    ...new Set(
      around.osdMap?.pg_temp?.flatMap(({ pgid }) => poolOf(around, pgid)?.pool_name ?? []),
    ),
  ];
  // the end of a move takes the PG out of pg_temp, which changes the map
  const isOld = now - (parseStamp(around.osdMap?.modified ?? "") ?? now) >= settlingMs;
  const places = explainPlaces(around, pools);
  if (pools.length === 0 || (places.detail === undefined && !isOld)) return [];
  const summary = `${formatPgs(resting, status)} remain misplaced, in pool ${sayObjects(pools.map(visible))}: CRUSH finds too few OSDs for them, and could not replace a lost replica`;
  return [
    {
      severity: "warning",
      code: "DataMisplaced",
      summary,
      ...places,
      follows: ["osd", "placement"],
    },
  ];
}

/**
 * The steps for inactive PGs that all have OSDs for their missing copies; undefined for others. It
 * is `helpToWait` if nothing hinders Ceph.
 */
export function helpWithFilling(pgs: readonly StuckPg[], named: Named): Advice | undefined {
  const states = pgs.map(({ state }) => state);
  if (!states.every((state) => hasCopyingToDo(state) && !hasWord(state, "stale"))) return undefined;
  if (states.some(isTooFull)) return addSpace;
  return unsetFlags(named, "let it continue", ["norecover", "nobackfill"]) ?? helpToWait;
}

/** Whether PGs peer, although no OSD is down. */
function peersWithAllOsds(status: CephStatus): boolean {
  const { num_osds, num_up_osds } = status.osdmap;
  const peering = count(status, isPeering);
  return peering > 0 && num_up_osds === num_osds;
}

/**
 * The operator overlooks PGs that have only begun to peer, so that Ready does not flap. A script
 * that waits for Ceph must not.
 */
export function peeringProblems(status: CephStatus, around: Surroundings): Problem[] {
  const inactive = count(status, isInactive);
  if (inactive === 0) return [];
  const summary = `${formatPgs(inactive, status)} are not active yet, so their clients wait`;
  const follows: Topic[] = ["osd", "placement"];
  // an erasure coded pool with too few OSDs is being created for ever
  const created =
    around.osdMap?.pools.flatMap((pool) => (hasFlag(pool, "creating") ? pool.pool_name : [])) ?? [];
  const misfit = around.raised.some(({ code }) => code === "PG_AVAILABILITY")
    ? misfitOf(around, created)
    : undefined;
  if (misfit !== undefined) {
    const words = {
      summary: `Ceph cannot create ${formatPgs(inactive, status)}`,
      detail: misfit.words,
      help: [helpWithMisfit],
    };
    return [
      {
        severity: "fault",
        code: "PlacementGroupsInactive",
        ...words,
        explains: ["inactive", "placement"],
        follows,
      },
    ];
  }
  const isStuck =
    around.raised.some(({ code }) => code === "PG_AVAILABILITY") &&
    around.raised.some(
      ({ code, message }) =>
        code === "SLOW_OPS" && daemonsIn([message]).some(({ type }) => type === "osd"),
    );
  if (isStuck && peersWithAllOsds(status))
    return [
      {
        severity: "fault",
        code: "PlacementGroupsInactive",
        summary,
        ...unfinishedPeering,
        explains: ["inactive"],
        follows,
      },
    ];
  return [
    {
      severity: "progress",
      code: "PlacementGroupsPeering",
      summary,
      help: [helpToWait],
      explains: ["inactive"],
      follows,
    },
  ];
}

/**
 * Ceph has no check for PGs that hold back reads because their OSDs do not confirm each other in
 * time.
 */
export function laggyProblems(status: CephStatus, around: Surroundings, now: number): Problem[] {
  const laggy = count(status, (state) => isActive(state) && hasWord(state, "laggy"));
  if (laggy === 0) return [];
  const isSettling = now - (around.osdsChangedAt ?? 0) < settlingMs;
  const summary = `${formatPgs(laggy, status)} are laggy: their OSDs answer each other late, so their clients wait`;
  const help = [
    advise(
      "check the network with its MTU, and the load and clocks of these OSDs' nodes",
      command`ceph pg ls laggy`,
    ),
    // a PG that has moved to a new OSD can lack its lease until the next OSD map
    advise(
      "if they remain laggy on a new OSD for over a minute, let one peer again",
      command`ceph pg repeer PG`,
    ),
  ];
  return [
    {
      severity: isSettling ? "progress" : "fault",
      code: "PlacementGroupsLaggy",
      detail: isSettling ? undefined : "no OSD has come or gone in the last minute",
      summary,
      help,
      follows: ["osd", "slow", "network"],
    },
  ];
}

/**
 * Missing copies are progress only while nothing keeps Ceph from restoring them. A user who has
 * muted their check has accepted them.
 */
export function copiesProblems(
  status: CephStatus,
  around: Surroundings,
  named: Named,
  now: number,
): Problem[] {
  const missing = count(status, lacksCopy);
  if (missing === 0 || status.health.checks["PG_DEGRADED"]?.muted === true) return [];
  const check = around.raised.find(({ code }) => code === "PG_DEGRADED");
  const evidence = formatLines(around, check?.lines ?? []);
  const stuck = (
    some: number,
    why: string,
    rest: Pick<Problem, "help"> & Partial<Problem>,
  ): Problem[] => {
    const summary = `${formatPgs(some, status)} are missing replicas, which Ceph cannot restore: ${why}`;
    return [
      {
        severity: "fault",
        code: "CopiesNotRestored",
        summary,
        evidence,
        explains: ["copies"],
        ...rest,
      },
    ];
  };
  const lacking = (matches: (state: string) => boolean) =>
    count(status, (state) => lacksCopy(state) && matches(state));
  const backfills = lacking((state) => hasWord(state, "backfilling", "backfill_wait"));

  const flags = named.flags(["norecover", ...(backfills > 0 ? ["nobackfill"] : [])]);
  if (flags.length > 0 && lacking(isCopying) > 0) {
    const help = helpOf([
      unsetFlags(named, "when the maintenance is over, let it continue", flags),
    ]);
    return stuck(lacking(isCopying), `a user has set ${flags.join(" and ")}`, {
      help,
      explains: ["copies", "flags"],
    });
  }
  if (lacking(isTooFull) > 0) {
    const topics = {
      explains: ["copies", "noSpace"],
      follows: ["osdsFull", "nearlyFull"],
    } as const;
    return stuck(lacking(isTooFull), "the OSDs that should get them are too full", {
      help: [addSpace],
      ...topics,
    });
  }
  const homeless = lacking((state) => hasWord(state, "undersized") && !hasWord(state, "remapped"));
  const areAllUp = status.osdmap.num_up_osds === status.osdmap.num_osds;
  const hasSettled = check !== undefined && now - (around.osdsChangedAt ?? 0) >= settlingMs;
  if (homeless > 0 && areAllUp && hasSettled)
    return stuck(homeless, "it finds no OSDs for them", {
      ...explainPlaces(around),
      follows: ["placement"],
    });

  const summary = `${formatPgs(missing, status)} are missing replicas${restoresAll(status) ? ", which Ceph is restoring" : ""}`;
  const help = [{ ...helpToWait, text: "stop no node until it has ended; to follow it" }];
  return [
    {
      severity: "progress",
      code: "RestoringCopies",
      summary,
      help,
      explains: ["copies"],
      follows: ["osd", "placement", "inactive", "unfound"],
    },
  ];
}
