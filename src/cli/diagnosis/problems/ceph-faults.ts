// The operator's verdicts on Ceph's health, with what the maps say about their causes.

import type { CephStatus } from "../../../operator/ceph/commands/cluster.ts";
import type { OsdUse } from "../../../operator/ceph/commands/osd.ts";
import type { StuckPg } from "../../../operator/ceph/commands/pg.ts";
import { hasWord, isPeering, isUnreported } from "../../../operator/ceph/pg-state.ts";
import { visible } from "../../../operator/ceph/quote.ts";
import { labelled, withHostname } from "../../../operator/daemons/lookups.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { explainFault, serveFromLastCopy } from "../../../operator/reconciler/health/explain.ts";
import { type Fault, healthFaults } from "../../../operator/reconciler/health/faults.ts";
import { plural, sayAre, sayObjects } from "../../../operator/text.ts";
import type { Code } from "../../findings/catalog.ts";
import { type Severity } from "../../findings/finding.ts";
import { adviseEdit } from "../../findings/source.ts";
import { hasNoDaemon } from "../absence.ts";
import { type Mentioned, nameOf } from "../health-checks/mentions.ts";
import {
  deploymentOf,
  formatLines,
  formatPlaces,
  type Surroundings,
} from "../health-checks/places.ts";
import { addDomains } from "../health-checks/pool-rows.ts";
import { helpOf, namedBy } from "../health-checks/problems.ts";
import { addSpace } from "../health-checks/row.ts";
import { rowOf } from "../health-checks/table.ts";
import type { Observed } from "../observe.ts";
import { helpToWait, type Problem } from "../problem.ts";
import { type Topic, topicOfFault, topicsIf } from "../topics.ts";
import { allClaims, claimsInPools } from "./claims.ts";
import { helpWithMisfit, misfitOf } from "./crush-misfits.ts";
import {
  checkOsdNetwork,
  helpWithFilling,
  keepRemoved,
  restoresAll,
  settlingMs,
  unfinishedPeering,
} from "./placement-groups.ts";

/**
 * The code of each fault, the topics that may cause it, and the check with its detail. It explains
 * the topic of its own name.
 */
const ofFault: Readonly<
  Record<
    Fault["code"],
    { readonly code: Code; readonly follows: readonly Topic[]; readonly check?: string }
  >
> = {
  paused: { code: "ClientsPaused", follows: [] },
  inactive: {
    code: "PlacementGroupsInactive",
    follows: ["osd", "placement"],
    check: "PG_AVAILABILITY",
  },
  osdsFull: { code: "OSDsFull", follows: [] },
  quotaReached: { code: "PoolQuotaReached", follows: [] },
  unfound: { code: "ObjectsUnfound", follows: ["osd"], check: "OBJECT_UNFOUND" },
  degraded: { code: "DataDegraded", follows: ["osd"] },
  nearlyFull: { code: "OSDsNearlyFull", follows: ["osdsFull"] },
};

/** With fewer PGs on each OSD, single ones are too large for the balancer. */
const fewPgs = 50;
/**
 * The factor by which the weights of two OSDs must differ, for their sizes, before that explains an
 * imbalance.
 */
const lighterBy = 1.25;

/** The faults that Ceph has now; none if it has not answered. */
export function faultsOf({ ceph }: Observed): Fault[] {
  return ceph.type === "answered" ? healthFaults(ceph.health) : [];
}

/** The topics of what keeps gateways and other clients of Ceph from starting. */
export function obstaclesOf(seen: Observed): Topic[] {
  const { ceph } = seen;
  if (ceph.type !== "answered") return ceph.type === "silent" ? ["mon"] : [];
  const isOfGateway = (pool: string) => /\.rgw\.|^\.nfs$/.test(pool);
  const faults = faultsOf(seen).filter(
    ({ stopsClients, isClusterWide, pools }) =>
      stopsClients && (isClusterWide || pools.some(isOfGateway)),
  );
  return [
    ...faults.map(topicOfFault),
    ...(ceph.health.status.osdmap.num_up_osds === 0 ? (["osd", "placement"] as const) : []),
  ];
}

/**
 * Requests for unfound objects hang until a user acts, so these lead an outage that otherwise ends
 * by itself.
 */
export function unfoundFirst(problems: Problem[]): Problem[] {
  const unfound = problems.find(
    ({ code }) => code === ofFault.unfound.code || code === ofFault.unfound.check,
  );
  const outage = problems.find(({ severity }) => severity === "outage");
  if (unfound === undefined || outage?.help.includes(helpToWait) !== true) return problems;
  return [{ ...unfound, severity: "outage" }, ...problems.filter((each) => each !== unfound)];
}

export const osdWithId = (id: number): Mentioned => ({ type: "osd", id: String(id) });
export function faultProblem(
  seen: Observed,
  around: Surroundings,
  status: CephStatus,
  fault: Fault,
): Problem {
  const { what, help } = explainFault(fault, seen.cluster ?? { spec: {} });
  const { code, follows, check } = ofFault[fault.code];
  const affected = () => (fault.isClusterWide ? allClaims(seen) : claimsInPools(seen, fault.pools));
  const lines = around.raised.find((each) => each.code === check)?.lines ?? [];
  const uneven = "hasRoom" in fault && fault.hasRoom ? explainImbalance(around, fault) : undefined;
  const hasDownOsds = follows.includes("osd") && fault.osds.length > 0;
  // no OSD can say why it has no such PG
  const lacksOsds =
    fault.code === "inactive" &&
    fault.osds.length === 0 &&
    hasWord(fault.first.state, "undersized", "unknown");
  const lastResort = fault.osds.some((id) => isGone(seen, id))
    ? serveFromLastCopy(fault)
    : undefined;
  const helpWithoutOsds = () =>
    status.osdmap.num_osds === 0
      ? (rowOf("TOO_FEW_OSDS")?.remedy(namedBy(seen, around)) ?? [])
      : [addDomains];
  const inactivity = explainInactivity(seen, around, status, fault);
  if (inactivity === undefined && awaitsFirstReports(seen, around, fault))
    return {
      code: "PlacementGroupsPeering",
      follows,
      severity: "progress",
      summary: `The new OSDs have yet to report the placement groups of ${plural(fault.pools.length, "pool")} ${sayObjects(fault.pools.map(visible))}`,
      help: [helpToWait],
      explains: ["inactive"],
    };
  const guesses = () => (inactivity?.isAllOnCrush ? [] : helpOf(helpWithoutOsds()));
  const ownHelp = lacksOsds
    ? guesses()
    : [...help, ...(uneven?.help ?? []), ...(lastResort ? [lastResort] : [])];
  return {
    code,
    follows,
    severity: severityOfFault(around, status, fault),
    summary: what,
    detail: status.osdmap.num_osds === 0 ? "Ceph has no OSD" : (inactivity ?? uneven)?.detail,
    evidence: [...formatLines(around, lines), ...formatPlaces(around, fault.osds.map(osdWithId))],
    help: [...(inactivity?.help ?? []), ...ownHelp],
    lastResort,
    fallback: seen.cluster && adviseEdit(seen.cluster),
    claims: fault.stopsClients ? affected() : [],
    explains: topicsIf([
      topicOfFault(fault),
      lacksOsds && "placement",
      hasDownOsds && "osd",
      inactivity?.help.includes(addSpace) === true && "noSpace",
    ]),
  };
}

/**
 * Whether PGs are inactive only by reports from before their OSDs were up. A PG that lacks OSDs is
 * also degraded if it has any object, so these have never served.
 */
function awaitsFirstReports({ ceph, now }: Observed, around: Surroundings, fault: Fault): boolean {
  if (fault.code !== "inactive" || ceph.type !== "answered") return false;
  const { inactive, status } = ceph.health;
  const { num_osds, num_up_osds } = status.osdmap;
  const isEmpty = ({ state }: StuckPg) =>
    hasWord(state, "undersized") && !hasWord(state, "degraded");
  const hasJustChanged = now - (around.osdsChangedAt ?? 0) < settlingMs;
  return num_osds > 0 && num_up_osds === num_osds && hasJustChanged && inactive.every(isEmpty);
}

/**
 * What the maps say about PGs that are inactive for another reason than an OSD that is down.
 * `isAllOnCrush`: it leaves nothing to guess about their rules.
 */
function explainInactivity(
  seen: Observed,
  around: Surroundings,
  status: CephStatus,
  fault: Fault,
): { detail: string; help: readonly Advice[]; isAllOnCrush?: boolean } | undefined {
  const { osdmap } = status;
  if (fault.code !== "inactive" || osdmap.num_osds === 0) return undefined;
  const filling =
    seen.ceph.type === "answered"
      ? helpWithFilling(seen.ceph.health.inactive, namedBy(seen, around))
      : undefined;
  if (filling === addSpace) {
    const full = (around.osdMap?.osds ?? []).filter(
      ({ up, state }) => up === 1 && state.some((each) => each.endsWith("full")),
    );
    const which =
      full.length === 0 ? "their OSDs are" : sayAre(full.map(({ osd }) => nameOf(osdWithId(osd))));
    return {
      detail: `they serve again once Ceph has made min_size replicas, but ${which} too full to take them`,
      help: [filling],
      isAllOnCrush: true,
    };
  }
  if (osdmap.num_up_osds < osdmap.num_osds) return undefined;
  const { state } = fault.first;
  const misfit = hasWord(state, "undersized", "unknown", "incomplete")
    ? misfitOf(around, fault.pools)
    : undefined;
  // one OSD would be enough for a PG to be reported
  if (misfit !== undefined && (misfit.hasNoOsd || !isUnreported(state)))
    return { detail: misfit.words, help: [helpWithMisfit], isAllOnCrush: true };
  if (filling !== undefined)
    return {
      detail: "they have their OSDs, and serve again once Ceph has made min_size replicas",
      help: [filling],
      isAllOnCrush: true,
    };
  const crowding = around.raised.find(({ code }) => code === "TOO_MANY_PGS");
  if (crowding !== undefined) {
    const help = helpOf(rowOf(crowding.code)?.remedy(namedBy(seen, around)) ?? []);
    return { detail: `all OSDs are up, so the likely cause is ${crowding.message}`, help };
  }
  if (isPeering(state)) return unfinishedPeering;
  if (hasWord(state, "incomplete", "down") && !hasWord(state, "creating"))
    return {
      detail:
        "all OSDs are up, and none has the last writes to these PGs: the OSDs that had them were removed or wiped",
      help: [keepRemoved],
    };
  if (!hasWord(state, "unknown", "stale")) return undefined;
  const causes = [
    ["the OSDs that had them were removed", keepRemoved],
    [
      "their OSDs do not reach it",
      advise(`${checkOsdNetwork}; then let the mgr start afresh`, command`ceph mgr fail`),
    ],
  ] as const;
  // a mgr that the OSDs do not reach misses most PGs
  const likeliestFirst = fault.count * 2 < status.pgmap.num_pgs ? causes : causes.toReversed();
  return {
    detail: `all OSDs are up, but none reports these PGs to the mgr: ${likeliestFirst.map(([words]) => words).join(", or ")}`,
    help: likeliestFirst.map(([, step]) => step),
    // CRUSH also lists the OSDs that are out
    isAllOnCrush:
      around.crush !== undefined && misfit === undefined && osdmap.num_in_osds === osdmap.num_osds,
  };
}

/** Whether the user has given an OSD up, by deleting its Deployment or its Node. */
function isGone(seen: Observed, id: number): boolean {
  const { deployments, nodes } = seen;
  const [deployment] = labelled(deployments, "ceph-osd-id", String(id));
  const hostname = boundTo(deployment);
  return (
    hasNoDaemon(seen, "ceph-osd-id", String(id)) ||
    (hostname !== undefined && nodes.length > 0 && withHostname(nodes, hostname).length === 0)
  );
}

function severityOfFault(
  around: Surroundings,
  status: CephStatus,
  { code, stopsClients, osds }: Fault,
): Severity {
  if (stopsClients) return "outage";
  if (code !== "degraded") return code === "unfound" ? "fault" : "warning";
  // an OSD with a Deployment has a problem of its own, which says whether it will return by itself
  const isDeserted = osds.some((id) => deploymentOf(around, osdWithId(id)) === undefined);
  return isDeserted && !restoresAll(status) ? "fault" : "progress";
}

/** Compares the fullest of these OSDs with those that could take its data. */
function explainImbalance(
  { use = [], isBalancerOn, osdMap, unscaled = [] }: Surroundings,
  { osds: ids, pools }: Fault,
): { detail: string; help: Advice[] } | undefined {
  const percentOf = (osds: readonly OsdUse[]) =>
    Math.round((100 * sum(osds, "kb_used")) / sum(osds, "kb"));
  const serving = use.filter(({ kb }) => kb > 0);
  const [fullest] = serving
    .filter(({ id }) => ids.includes(id))
    .sort((a, b) => percentOf([b]) - percentOf([a]));
  if (fullest === undefined) return undefined;
  const peers = serving.filter(({ device_class }) => device_class === fullest.device_class);
  const pgs = Math.round(sum(peers, "pgs") / peers.length);
  const others = `the OSDs of ${fullest.device_class ? `class ${visible(fullest.device_class)}` : "the cluster"}`;
  const balancer =
    isBalancerOn === undefined ? "" : `; the balancer is ${isBalancerOn ? "on" : "off"}`;
  const figures = `osd.${fullest.id} is ${percentOf([fullest])}% full with ${fullest.pgs} PGs, and ${others} average ${percentOf(peers)}% with ${pgs}`;
  const weightFor = ({ kb }: OsdUse) => (kb * fullest.crush_weight) / fullest.kb;
  // only a user sets a weight to 0, to empty the OSD
  const light = peers.find(
    (osd) => osd.crush_weight > 0 && osd.crush_weight * lighterBy < weightFor(osd),
  );
  const isOff = (name: string) =>
    osdMap?.pools.some((pool) => pool.pool_name === name && pool.pg_autoscale_mode !== "on");
  const fixed = pools.filter((name) => unscaled.includes(name) || isOff(name)).map(visible);
  const morePgs =
    fixed.length > 0
      ? `the autoscaler adds none to pool ${sayObjects(fixed)}, so raise pg_num of the largest pool`
      : 'set bulk to "true" in the parameters of the largest pool';
  return {
    detail: `${figures}${balancer}${light ? `; osd.${light.id} has less weight in CRUSH for its size` : ""}`,
    help: helpOf([
      // storage.allowOsdCrushWeightUpdate would also raise the weights that a user has lowered
      light &&
        advise(
          "if its disk has grown, raise that weight, which moves data; not if you have lowered it, as to empty a failing disk",
          command`ceph osd crush reweight ${`osd.${light.id}`} ${weightFor(light).toFixed(4)}`,
        ),
      isBalancerOn === false
        ? advise("switch the balancer on", command`ceph balancer on`)
        : undefined,
      pgs < fewPgs ? advise(`so few PGs cannot be spread evenly: ${morePgs}`) : undefined,
    ]),
  };
}

const sum = (osds: readonly OsdUse[], key: "kb" | "kb_used" | "pgs") =>
  osds.reduce((total, osd) => total + (osd[key] ?? 0), 0);
