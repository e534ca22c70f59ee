import type { CephStatus } from "../../ceph/commands/cluster.ts";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { hasPgWith, hasWord, isOnItsWay } from "../../ceph/pg-state.ts";
import { timeOfDay } from "../../daemons/pod/pods.ts";
import { plural, sayAre, sayObjects } from "../../text.ts";
import type { Closure } from "../for-steps/closure.ts";
import { names } from "../for-steps/names.ts";
import type { OsdStopRefusal } from "../storage/ask-to-stop-osds.ts";
import type { RisingPool } from "../storage/rising-pools.ts";
import { whyNotStop } from "../storage/why-not-stop.ts";
import type { DrainRegime } from "./decide.ts";
import type { ExhaustedBudget } from "./exhausted-budgets.ts";
import type { OsdOutage } from "./osd-outages.ts";

/** The facts to report about a drain. */
export interface DrainStory {
  /** The nodes that may be being drained, by hostname. */
  readonly closed: ReadonlyMap<string, Closure>;
  readonly osds: readonly OsdOutage[];
  /** Mons that are not in quorum, by the hostname of their node. */
  readonly monsOut: ReadonlyMap<string, readonly string[]>;
  /** Undefined if the operator does not manage budgets. */
  readonly regime: DrainRegime | undefined;
  /**
   * Why the remaining OSDs of the domain must not stop, with all pools, which the explanation
   * names.
   */
  readonly restStaysFor:
    | { readonly refusal: OsdStopRefusal; readonly pools: readonly PoolDetail[] }
    | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/**
 * One sentence for each cordoned or tainted node whose daemons are down, and for what waits for it;
 * empty without a drain.
 */
export function explainDrain(story: DrainStory): string[] {
  const { closed, osds, monsOut, regime, restStaysFor } = story;
  const sentences = [...closed.keys()].sort().flatMap((hostname) => {
    // an OSD that never held data does not belong to the drain: the OSD step reports it
    const away = osds.filter(
      (osd) => osd.hostname === hostname && osd.isAway && osd.data !== "none",
    );
    const gone = [
      ...sayOsds(away),
      ...(monsOut.get(hostname) ?? []).map((id) => `mon.${id} is out of quorum`),
    ];
    const { taint } = closed.get(hostname) ?? {};
    const how = taint === undefined ? "is cordoned" : `has the taint ${taint}`;
    return gone.length === 0
      ? []
      : [`${hostname} ${how}: ${gone.join(", ")}${sayData(story, away)}`];
  });
  if (sentences.length === 0) return [];
  if (restStaysFor !== undefined)
    sentences.push(
      `no more OSDs may be evicted: ${whyNotStop(restStaysFor.refusal, restStaysFor.pools)}`,
    );
  if (regime?.type === "domain" && regime.waiting.length > 0)
    sentences.push(
      `the OSDs of ${regime.waiting.join(", ")} may be evicted once those of ${regime.domain} are back and every PG has all its replicas`,
    );
  return sentences;
}

/**
 * The remark about PGs that are not clean although no OSD is down. It has a remedy only if Ceph
 * cannot mend them by itself.
 */
export function sayUnclean({ pgmap }: Pick<CephStatus, "pgmap">): string {
  const pgs = pgmap.pgs_by_state;
  const mayImprove = pgs.some(
    ({ state_name }) => isOnItsWay(state_name) || hasWord(state_name, "creating", "unknown"),
  );
  const lacksPlaces = hasPgWith(pgs, "undersized") && !mayImprove;
  return `PodDisruptionBudget ${names.osdBudget} allows no eviction until every PG has all its replicas${lacksPlaces ? `; ${ifNeverClean}` : ""}`;
}

/** Says for which pools the budget is closed; empty without any. */
export function sayRising(rising: readonly RisingPool[] = []): string[] {
  if (rising.length === 0) return [];
  const objects = [
    ...new Set(rising.map(({ object }) => `${object.kind} ${object.metadata.name}`)),
  ];
  const pools = `${plural(rising.length, "pool")} ${sayObjects(rising.map(({ pool }) => pool))}`;
  return [
    `PodDisruptionBudget ${names.osdBudget} allows no eviction until min_size has risen in ${pools}; if that takes minutes, see the status of ${sayObjects(objects)}, or set the size back`,
  ];
}

/** PGs are also undersized just after an OSD has returned, so their states justify no change. */
const ifNeverClean = "if that takes minutes, jackdaw status says why";

/**
 * The budgets that drains wait for, each with its remedy. `status` is undefined while Ceph does not
 * answer.
 */
export function sayExhausted(
  budgets: readonly ExhaustedBudget[],
  status: Pick<CephStatus, "mgrmap"> | undefined,
): string[] {
  const awaited = budgets.filter(({ hostnames }) => hostnames.length > 0);
  const sentences = [...Map.groupBy(awaited, (budget) => remedyForBudget(budget, status))].map(
    ([remedy, alike]) => {
      const hostnames = sayObjects([...new Set(alike.flatMap((budget) => budget.hostnames))]);
      return `PodDisruptionBudget ${namesOf(alike)} ${plural(alike.length, "allows", "allow")} no eviction from ${hostnames}: ${remedy}`;
    },
  );
  const nodes = [...new Set(awaited.flatMap(({ stuckOn }) => stuckOn ?? []))].sort();
  const stuck = nodes.map((node) => `a Pod that cannot terminate on ${node} counts as missing`);
  if (awaited.some(({ of }) => of !== "foreign"))
    return [
      ...sentences,
      ...stuck,
      "to evict anyway, which may interrupt Ceph, set disruptionManagement.managePodBudgets to false",
    ];
  if (awaited.length > 0 || budgets.length === 0) return sentences;
  return [
    `no drain can evict the Pods of PodDisruptionBudget ${namesOf(budgets)} until the missing ones are back`,
  ];
}

const namesOf = (budgets: readonly ExhaustedBudget[]): string =>
  sayObjects(budgets.map(({ name }) => name));

/** What lets a budget allow an eviction again. */
export function remedyForBudget(
  { of, awaitsPods }: ExhaustedBudget,
  status: Pick<CephStatus, "mgrmap"> | undefined,
): string {
  if (status === undefined && of !== "foreign")
    return "that cannot change without a quorum of mons; bring the mons back, and run three on different nodes";
  switch (of) {
    case "osd":
      if (status?.mgrmap.available === false)
        return "it waits until a mgr reports the PGs; bring a mgr back";
      return awaitsPods
        ? "bring the other OSDs back first"
        : `it waits until every PG has all its replicas; ${ifNeverClean}`;
    case "mon":
      return "a majority of the mons has to keep running; run three or more in quorum, on different nodes";
    case "movable":
      return "another node has to run the Pods that were evicted before; uncordon or add one";
    case "foreign":
      return "the operator does not manage it; change or delete it";
  }
}

function sayOsds(away: readonly OsdOutage[]): string[] {
  const down = away.filter((osd) => osd.downSince !== undefined);
  const stopping = away.filter((osd) => osd.downSince === undefined);
  return [
    ...(down.length === 0
      ? []
      : [`${list(down)} (since ${timeOfDay(Math.min(...down.map((osd) => osd.downSince ?? 0)))})`]),
    ...(stopping.length === 0 ? [] : [`${list(stopping)} or about to be`]),
  ];
}

function list(osds: readonly OsdOutage[]): string {
  const ids = osds.map(({ id }) => id).sort((a, b) => a - b);
  return `${sayAre(ids.map((id) => `osd.${id}`))} down`;
}

/** What happens to the data, as far as it is known. */
function sayData({ regime, now }: DrainStory, away: readonly OsdOutage[]): string {
  if (regime?.type !== "domain" || !away.some((osd) => osd.domain === regime.domain)) return "";
  if (regime.noout) return `; its data stays where it is (noout) until ${timeOfDay(regime.until)}`;
  return now < regime.until
    ? ""
    : `; Ceph has been free to copy its data elsewhere since ${timeOfDay(regime.until)} (osdMaintenanceTimeout)`;
}
