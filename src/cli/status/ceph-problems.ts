// What Ceph says: the operator's verdicts on its health, what only its maps show, and its health
// checks.

import { type CephCluster, isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { type MdsMap, takingOver } from "../../ceph/commands/fs.ts";
import type { OsdUse } from "../../ceph/commands/osd.ts";
import { visible } from "../../ceph/quote.ts";
import { parseStamp } from "../../ceph/stamp.ts";
import { type Advice, advise, command } from "../../daemons/diagnosis/advice.ts";
import { labelled, withHostname } from "../../daemons/lookups.ts";
import { boundTo, timeOf } from "../../daemons/pod/pods.ts";
import { apps, osdOfDeployment } from "../../kinds/ceph-cluster/for-commands.ts";
import type { Deployment } from "../../kube/index.ts";
import { explainFault } from "../../reconcile/health/explain.ts";
import { type Fault, healthFaults } from "../../reconcile/health/faults.ts";
import { counted, sayAre, sayObjects } from "../../text.ts";
import { allClaims, claimsInPools, claimsOfFilesystems } from "./claims.ts";
import { isMissed } from "./complaints.ts";
import { helpWithMisfit, misfitOf, unscaledProblems } from "./crush-misfits.ts";
import { helpRank } from "./health-checks/cephfs-rows.ts";
import { type Mentioned, nameOf } from "./health-checks/mentions.ts";
import {
  deploymentOf,
  formatLines,
  formatPlaces,
  podOf,
  type Surroundings,
} from "./health-checks/places.ts";
import { addDomains } from "./health-checks/pool-rows.ts";
import { checkProblems, helpOf, namedBy } from "./health-checks/problems.ts";
import { addSpace, offer, unsetFlags } from "./health-checks/row.ts";
import { rowOf } from "./health-checks/table.ts";
import { helpFirstMons, helpRunningMons } from "./mon-problems.ts";
import { isUnready, type Observed } from "./observe.ts";
import { isRook } from "./operator.ts";
import {
  copiesProblems,
  helpWithFilling,
  laggyProblems,
  misplacedProblems,
  peeringProblems,
  restoresAll,
} from "./pg-problems.ts";
import { helpToWait, type Problem, patienceMs, type Severity } from "./problems.ts";
import { adviseEdit } from "./source.ts";

/**
 * The code of each fault, the topics that may cause it, and the check with its detail. It explains
 * the topic of its own name.
 */
const ofFault: Readonly<
  Record<
    Fault["code"],
    { readonly code: string; readonly follows: readonly string[]; readonly check?: string }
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

/**
 * Milliseconds after which a daemon that Ceph misses is not just starting, or on a node whose loss
 * Kubernetes has yet to notice.
 */
const lostMs = 300_000;
/**
 * Milliseconds for which an MDS may take over a rank. It waits up to 45 s for clients, and its
 * replay usually takes seconds.
 */
const takeoverMs = 120_000;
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
export function obstaclesOf(seen: Observed): string[] {
  const { ceph } = seen;
  if (ceph.type !== "answered") return ceph.type === "silent" ? ["mon"] : [];
  const isOfGateway = (pool: string) => /\.rgw\.|^\.nfs$/.test(pool);
  const faults = faultsOf(seen).filter(
    ({ stopsClients, isClusterWide, pools }) =>
      stopsClients && (isClusterWide || pools.some(isOfGateway)),
  );
  return [
    ...faults.map(({ code }) => code),
    ...(ceph.health.status.osdmap.num_up_osds === 0 ? ["osd", "placement"] : []),
  ];
}

/** What Ceph said to the operator, unless that is stale or Ceph was silent. */
export function recordOf(
  { cluster }: Observed,
  isOperatorDown: boolean,
): NonNullable<CephCluster["status"]>["ceph"] {
  const record = cluster?.status?.ceph;
  return isOperatorDown || record?.details?.["error"] !== undefined ? undefined : record;
}

/**
 * What keeps daemons from serving although their Pods run. It explains why the operator waits for
 * them.
 */
export function cephCauses(seen: Observed): Problem[] {
  if (seen.ceph.type !== "answered") return [];
  const around = { ...seen.ceph.checks, deployments: seen.deployments };
  // an MDS cannot become active while its pools do not serve
  const maps = faultsOf(seen).some(({ stopsClients }) => stopsClients)
    ? []
    : (around.fsMap?.filesystems ?? []);
  return [
    ...keptDown(seen, around),
    ...maps.flatMap(({ mdsmap }) => rankProblems(seen, around, mdsmap)),
  ];
}

/**
 * A lost quorum or a silent Ceph, then the faults, then the health checks that no user has muted.
 */
export function cephProblems(seen: Observed, isOperatorDown: boolean): Problem[] {
  const { ceph, cluster, deployments } = seen;
  if (ceph.type === "answered") {
    const { status } = ceph.health;
    const around = { ...ceph.checks, deployments };
    const faults = faultsOf(seen);
    const stopped = faults.flatMap(({ stopsClients, code }) => (stopsClients ? code : []));
    const copies = copiesProblems(status, around, namedBy(seen, around), seen.now);
    return unfoundFirst([
      ...lostInCeph(seen, around, status),
      ...unlistedProblems(seen, around, status),
      ...faults.map((fault) => faultProblem(seen, around, status, fault)),
      ...(stopped.includes("inactive") ? [] : peeringProblems(status, around)),
      ...copies.filter(
        ({ severity }) =>
          severity !== "progress" || !faults.some(({ code }) => code === "degraded"),
      ),
      ...checkProblems(seen, around, stopped),
      ...laggyProblems(status),
      ...misplacedProblems(status, around, seen.now),
      ...unscaledProblems(around),
    ]);
  }
  const record = recordOf(seen, isOperatorDown);
  const recorded = record?.health === "HEALTH_OK" ? [] : Object.entries(record?.details ?? {});
  const raised = recorded.map(([code, { severity, message }]) => ({
    code,
    severity,
    message,
    lines: [],
  }));
  const checks = checkProblems(seen, { raised, deployments }, []);
  const isSilentForOperator =
    !isOperatorDown && cluster?.status?.ceph?.details?.["error"] !== undefined;
  if (ceph.type === "notAsked")
    return isSilentForOperator && !(cluster && isExternal(cluster)) ? [noQuorum(seen)] : checks;
  if (!ceph.hasMajority || isSilentForOperator) return [noQuorum(seen)];
  const help = [
    ...helpWithMons(seen),
    advise("check that the mons are well", command`kubectl logs -l app=${apps.mon}`),
  ];
  const silent = {
    code: "CephUnreachable",
    summary: "Ceph does not answer this command",
    detail: ceph.words,
    help,
  };
  return [
    {
      ...silent,
      severity: isNew(seen) ? "progress" : "fault",
      lastResort: helpUnderRook(seen),
      follows: ["mon"],
    },
    ...checks,
  ];
}

/**
 * Requests for unfound objects hang until a user acts, so these lead an outage that otherwise ends
 * by itself.
 */
function unfoundFirst(problems: Problem[]): Problem[] {
  const unfound = problems.find(
    ({ code }) => code === ofFault.unfound.code || code === ofFault.unfound.check,
  );
  const outage = problems.find(({ severity }) => severity === "outage");
  if (unfound === undefined || outage?.help.includes(helpToWait) !== true) return problems;
  return [{ ...unfound, severity: "outage" }, ...problems.filter((each) => each !== unfound)];
}

const osdWithId = (id: number): Mentioned => ({ type: "osd", id: String(id) });
function runs(around: Surroundings, daemon: Mentioned): boolean {
  const deployment = deploymentOf(around, daemon);
  return deployment !== undefined && !isUnready(deployment);
}

/** The OSDs that are down in Ceph although their Pods are ready. */
function downButRunning(around: Surroundings): Mentioned[] {
  return (around.osdMap?.osds ?? [])
    .flatMap(({ osd, up }) => (up === 0 ? osdWithId(osd) : []))
    .filter((osd) => runs(around, osd));
}

/**
 * OSDs that the flag `noup` keeps down: that of the cluster, their own, or that of a bucket above
 * them.
 */
function keptDown(seen: Observed, around: Surroundings): Problem[] {
  const named = namedBy(seen, around);
  const barsOf = (osd: Mentioned) => {
    const deployment = deploymentOf(around, osd);
    const buckets = (deployment && osdOfDeployment(deployment))?.crushLocation
      .split(" ")
      .map((level) => level.replace(/^.*=/, ""));
    return named.flagged.filter(
      ({ who, flags }) => flags.includes("noup") && (who === nameOf(osd) || buckets?.includes(who)),
    );
  };
  const osds = downButRunning(around).filter(
    (osd) => named.flags(["noup"]).length > 0 || barsOf(osd).length > 0,
  );
  if (osds.length === 0) return [];
  const text = "when the maintenance is over, remove it";
  const own = osds.flatMap(barsOf).map(({ who }) => command`ceph osd unset-group noup ${who}`);
  return [
    {
      severity: "fault",
      code: "OSDsKeptDown",
      summary: `${sayAre(osds.map(nameOf))} kept down by the flag noup`,
      evidence: formatPlaces(around, osds),
      help: helpOf([unsetFlags(named, text, ["noup"]), offer(text, ...own)]),
      explains: ["osd", "flags"],
    },
  ];
}

/** A rank whose MDS is not active. The checks report one without an MDS. */
function rankProblems(seen: Observed, around: Surroundings, map: MdsMap): Problem[] {
  const [mds] = takingOver(map);
  if (mds === undefined) return [];
  const daemon = { type: "mds", id: mds.name };
  const since = parseStamp(map.modified);
  const isStuck = seen.now - (since ?? 0) >= takeoverMs;
  const named = {
    ...namedBy(seen, around),
    daemon: nameOf(daemon),
    pod: podOf(around, daemon)?.metadata.name,
  };
  return [
    {
      severity: isStuck ? "outage" : "progress",
      code: "RankNotActive",
      summary: `Clients of file system ${visible(map.fs_name)} wait: the MDS of rank ${mds.rank} is in ${mds.state.replace("up:", "")}`,
      evidence: formatPlaces(around, [daemon]),
      since,
      help: isStuck ? helpOf(helpRank(named)) : [helpToWait],
      claims: isStuck ? claimsOfFilesystems(seen, [map.fs_name]) : [],
      explains: ["mds"],
      follows: ["mds"],
    },
  ];
}

/**
 * Ceph notices a lost node before Kubernetes does. If it lasts, the daemons run, and cannot reach
 * the others.
 */
function lostInCeph(
  seen: Observed,
  around: Surroundings,
  { quorum, quorum_names, quorum_age, osdmap }: CephStatus,
): Problem[] {
  const ready = (app: string) =>
    labelled(seen.deployments, "app", app).filter((one) => !isUnready(one));
  const lost = [
    {
      type: "mon",
      noun: "mon",
      count: ready(apps.mon).length - quorum.length,
      since: seen.now - quorum_age * 1000,
    },
    {
      type: "osd",
      noun: "OSD",
      count: ready(apps.osd).length - osdmap.num_up_osds,
      since: around.osdsChangedAt ?? 0,
    },
  ].filter(({ count }) => count > 0);
  if (lost.length === 0) return [];
  const types = lost.map(({ type }) => type);
  const which = lost.map(({ count, noun }) => counted(count, noun)).join(" and ");
  const mons = ready(apps.mon).map(({ metadata }) => ({
    type: "mon",
    id: metadata.labels?.["ceph_daemon_id"] ?? "",
  }));
  const daemons = [
    ...mons.filter(({ id }) => !quorum_names.includes(id)),
    ...downButRunning(around),
  ];
  const times = [
    ...lost.map(({ since }) => since),
    ...daemons.map((daemon) => availableSince(deploymentOf(around, daemon)) ?? 0),
  ];
  const lasts = seen.now - Math.max(...times) >= lostMs;
  const pod = daemons.flatMap((daemon) => podOf(around, daemon)?.metadata.name ?? [])[0];
  const help = lasts
    ? advise(
        "check the network, firewalls and clocks between their nodes and the others, and read a log",
        command`kubectl logs ${pod}`,
      )
    : advise(
        "Kubernetes needs about a minute to notice a lost node; to follow it",
        command`jackdaw status --watch`,
      );
  return [
    {
      severity: lasts ? "fault" : "progress",
      code: "DaemonNotInCeph",
      summary: `Ceph misses ${which} that Kubernetes reports as ready`,
      evidence: formatPlaces(around, daemons),
      help: [help],
      explains: types,
      follows: types,
    },
  ];
}

/**
 * The mgrs and MDSs that have long been ready for Kubernetes, and that Ceph lacks. It has no check
 * for most standbys.
 */
function unlistedProblems(seen: Observed, around: Surroundings, { mgrmap }: CephStatus): Problem[] {
  const settled = (type: string) =>
    labelled(seen.deployments, "app", `rook-ceph-${type}`)
      .filter((one) => !isUnready(one) && seen.now - (availableSince(one) ?? seen.now) >= lostMs)
      .map(({ metadata }) => ({ type, id: metadata.labels?.["ceph_daemon_id"] ?? "" }));
  const mgrs = settled("mgr").length - Number(mgrmap.available) - mgrmap.num_standbys;
  const mdss = settled("mds").filter(({ type, id }) =>
    isMissed(seen.ceph, around.fsMap ?? seen.applications.fsMap, type, id),
  );
  const lacking = [
    ...(mgrs > 0 ? [{ type: "mgr", which: counted(mgrs, "mgr") }] : []),
    ...(mdss.length > 0 ? [{ type: "mds", which: sayObjects(mdss.map(nameOf)) }] : []),
  ];
  return lacking.map(({ type, which }) => ({
    severity: "warning",
    code: "DaemonNotInCeph",
    summary: `Ceph misses ${which} that Kubernetes reports as ready`,
    help: [
      advise(
        "check that their nodes reach the mons, and read their logs",
        command`kubectl logs -l app=rook-ceph-${type} --tail=50`,
      ),
    ],
    explains: [type],
    follows: [type],
  }));
}

const availableSince = (deployment: Deployment | undefined) =>
  timeOf(
    deployment?.status?.conditions?.find(({ type }) => type === "Available")?.lastTransitionTime,
  );

/** A new cluster has no clients yet. */
const hasRun = ({ deployments }: Observed) => labelled(deployments, "app", apps.osd).length > 0;

function helpWithMons(seen: Observed): Advice[] {
  if (!hasRun(seen)) return [helpFirstMons];
  const mons = labelled(seen.deployments, "app", apps.mon);
  return mons.filter(isUnready).length * 2 < mons.length ? [helpRunningMons] : [];
}

const isNew = (seen: Observed) =>
  !hasRun(seen) &&
  seen.deployments.every(
    ({ metadata }) => seen.now - Date.parse(metadata.creationTimestamp) < patienceMs,
  );

/**
 * Rook's mons are ready without a quorum, and do not say that they have met the stores of an
 * earlier cluster.
 */
function helpUnderRook(seen: Observed): Advice | undefined {
  const text = "if mons are lost, or the nodes have an earlier cluster, see how to get it back";
  return isRook(seen) ? advise(text, command`jackdaw recover --dry-run`) : undefined;
}

function noQuorum(seen: Observed): Problem {
  const mons = labelled(seen.deployments, "app", apps.mon);
  const ready = `${mons.filter((mon) => !isUnready(mon)).length} of ${mons.length} mons run`;
  const common = {
    code: "NoQuorum",
    help: [
      ...helpWithMons(seen),
      advise("read their logs", command`kubectl logs -l app=${apps.mon}`),
    ],
    explains: ["mon"],
    follows: ["mon"],
  };
  const first = {
    summary: `The mons have no quorum yet: ${ready}`,
    lastResort: helpUnderRook(seen),
  };
  if (!hasRun(seen)) return { ...common, ...first, severity: isNew(seen) ? "progress" : "fault" };
  return {
    ...common,
    severity: "outage",
    summary: `The mons have no quorum (${ready}), so clients cannot connect, and connected ones stop`,
    lastResort: advise(
      "if most mons are lost for good, see how to restore the quorum",
      command`jackdaw recover --dry-run`,
    ),
    claims: allClaims(seen),
  };
}

function faultProblem(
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
    /undersized|unknown/.test(fault.first.state);
  const hasTooFewCopies =
    fault.code === "inactive" && hasDownOsds && fault.first.state.includes("peered");
  const lastResort =
    hasTooFewCopies && fault.osds.some((id) => isGone(seen, id))
      ? serveFromLastCopy(fault.pools)
      : undefined;
  const helpWithoutOsds = () =>
    status.osdmap.num_osds === 0
      ? (rowOf("TOO_FEW_OSDS")?.remedy(namedBy(seen, around)) ?? [])
      : [addDomains];
  const inactivity = explainInactivity(seen, around, status, fault);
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
    explains: [
      fault.code,
      ...(lacksOsds ? ["placement"] : []),
      ...(fault.code === "degraded" ? ["copies"] : []),
      ...(hasDownOsds ? ["osd"] : []),
      ...(inactivity?.help.includes(addSpace) ? ["noSpace"] : []),
    ],
  };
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
): { detail: string; help: Advice[]; isAllOnCrush?: boolean } | undefined {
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
      detail: `they serve again once Ceph has made min_size copies, but ${which} too full to take them`,
      help: [filling],
      isAllOnCrush: true,
    };
  }
  if (osdmap.num_up_osds < osdmap.num_osds) return undefined;
  const { state } = fault.first;
  const misfit = /undersized|unknown|incomplete/.test(state)
    ? misfitOf(around, fault.pools)
    : undefined;
  // one OSD would be enough for a PG to be reported
  if (misfit !== undefined && (misfit.hasNoOsd || state !== "unknown"))
    return { detail: misfit.words, help: [helpWithMisfit], isAllOnCrush: true };
  if (filling !== undefined)
    return {
      detail: "they have their OSDs, and serve again once Ceph has made min_size copies",
      help: [filling],
      isAllOnCrush: true,
    };
  const crowding = around.raised.find(({ code }) => code === "TOO_MANY_PGS");
  if (crowding !== undefined) {
    const help = helpOf(rowOf(crowding.code)?.remedy(namedBy(seen, around)) ?? []);
    return { detail: `all OSDs are up, so the likely cause is ${crowding.message}`, help };
  }
  const network =
    "check the firewalls, NetworkPolicies and the MTU between these nodes, on ports 6800 to 7568";
  if (/peering|activating/.test(state))
    return {
      detail: "all OSDs are up, but do not finish peering: they may not reach each other",
      help: [advise(network)],
    };
  if (/incomplete|down/.test(state) && !state.includes("creating"))
    return {
      detail:
        "all OSDs are up, and none has the last writes to these PGs: the OSDs that had them were removed or wiped",
      help: [keepRemoved],
    };
  if (state !== "unknown" && !state.includes("stale")) return undefined;
  const causes = [
    ["the OSDs that had them were removed", keepRemoved],
    [
      "their OSDs do not reach it",
      advise(`${network}; then let the mgr start afresh`, command`ceph mgr fail`),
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

const keepRemoved: Readonly<Advice> = advise(
  "if OSDs or their nodes were removed, wipe none of their disks, which have the only copies, and bring them back",
);

/** Whether the user has given an OSD up, by deleting its Deployment or its Node. */
function isGone({ deployments, nodes }: Observed, id: number): boolean {
  const [deployment] = labelled(deployments, "ceph-osd-id", String(id));
  const hostname = boundTo(deployment);
  return (
    deployment === undefined ||
    (hostname !== undefined && nodes.length > 0 && withHostname(nodes, hostname).length === 0)
  );
}

/** A PG that is `peered` has all its data, in fewer copies than `min_size`. */
const serveFromLastCopy = (pools: readonly string[]) =>
  advise(
    "if the OSDs are lost for good, add others, and Ceph copies what is left. Until then, a replicated pool can serve from one copy, whose loss then loses new writes; set min_size back afterwards",
    ...pools.map((pool) => command`ceph osd pool set ${pool} min_size 1`),
  );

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
