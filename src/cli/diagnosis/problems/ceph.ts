// What Ceph says: the operator's verdicts on its health, what only its maps show, and its health
// checks.

import { type CephCluster, isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { apps, topologyLabelPrefix } from "../../../operator/cluster/for-commands.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import {
  countVoters,
  judgeQuorum,
  mayMajorityRun,
  sayVoters,
  type Voters,
  votingMons,
} from "../../../operator/daemons/quorum.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { parseFault } from "../../../operator/reconciler/status/message.ts";
import { quoteCode } from "../../findings/catalog.ts";
import { isRook } from "../../rules/operator.ts";
import { hasNoDaemon, knowsDaemons } from "../absence.ts";
import { checkProblems, helpIfExternal, namedBy } from "../health-checks/problems.ts";
import { errorOf } from "../observe/network.ts";
import { isUnready, type Observed } from "../observe.ts";
import { hasJustAnswered, isChangingMons, isMonRestarting } from "../planned-work.ts";
import { helpToWait, type Problem, patienceMs } from "../problem.ts";
import { topicOfFault } from "../topics.ts";
import { faultProblem, faultsOf, unfoundFirst } from "./ceph-faults.ts";
import { allClaims, claimsInPools } from "./claims.ts";
import { unscaledProblems } from "./crush-misfits.ts";
import { slowDiskProblems } from "./disks.ts";
import { isMonFenced } from "./fences.ts";
import { latestOsdBoot, lostInCeph, unlistedProblems } from "./missed-daemons.ts";
import { helpFirstMons, helpRunningMons } from "./mons.ts";
import { ofEffect } from "./objects.ts";
import {
  copiesProblems,
  laggyProblems,
  misplacedProblems,
  peeringProblems,
} from "./placement-groups.ts";
import { unlistedPgProblems } from "./unlisted-pgs.ts";

/** What Ceph said to the operator, unless that is stale or Ceph was silent. */
export function recordOf(
  { cluster }: Observed,
  isOperatorDown: boolean,
): NonNullable<CephCluster["status"]>["ceph"] {
  const record = cluster?.status?.ceph;
  return isOperatorDown || record?.details?.["error"] !== undefined ? undefined : record;
}

/**
 * A lost quorum or a silent Ceph, then the faults, then slow disks, then the health checks that no
 * user has muted.
 */
export function cephProblems(seen: Observed, isOperatorDown: boolean): Problem[] {
  const { ceph, cluster, deployments } = seen;
  if (ceph.type === "answered") {
    const { status } = ceph.health;
    const osdsChangedAt = ceph.checks.lacksOsdMap ? latestOsdBoot(seen) : ceph.checks.osdsChangedAt;
    const around = { ...ceph.checks, osdsChangedAt, deployments };
    const faults = faultsOf(seen);
    const stopped = faults.filter(({ stopsClients }) => stopsClients).map(topicOfFault);
    const copies = copiesProblems(status, around, namedBy(seen, around), seen.now);
    const unlisted = unlistedPgProblems(ceph);
    const inactivity = unlisted.length > 0 ? unlisted : peeringProblems(status, around);
    return unfoundFirst([
      ...lostInCeph(seen, around, status),
      ...unlistedProblems(seen, around, status),
      ...faults.map((fault) => faultProblem(seen, around, status, fault)),
      ...(stopped.includes("inactive") ? [] : inactivity),
      ...copies.filter(
        ({ severity }) =>
          severity !== "progress" || !faults.some(({ code }) => code === "degraded"),
      ),
      ...slowDiskProblems(seen, around),
      ...checkProblems(seen, around, stopped),
      ...laggyProblems(status, around, seen.now),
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
  const isSilentForOperator = !isOperatorDown && errorOf(cluster) !== undefined;
  if (ceph.type === "notAsked") {
    if (isSilentForOperator && !(cluster && isExternal(cluster))) return [silenceForOperator(seen)];
    return [...(record === undefined ? [] : stoppedClientProblems(seen)), ...checks];
  }
  // that has a problem of its own, and shows that the mons have a quorum
  if (ceph.isKeyRefused === true) return [];
  if (ceph.quorum !== "lost" && isMereElection(seen, record))
    return [
      {
        severity: "progress",
        code: "CephUnreachable",
        summary: "Ceph does not answer this command while a mon comes or goes",
        detail: ceph.words,
        help: [helpToWait],
        explains: ["mon"],
        follows: ["mon"],
      },
    ];
  const isLost =
    ceph.quorum === "lost" || (ceph.quorum === "unknown" && areTooManyProbing(seen, ceph.voters));
  if (isLost) return [noQuorum(seen, ceph.voters)];
  const silent = {
    ...silence(seen, "Ceph does not answer this command"),
    detail: ceph.words,
    lastResort: helpUnderRook(seen),
  };
  if (ceph.quorum === "there") return [silent, ...checks];
  const unknown = `the quorum is unknown (${sayVoters(ceph.voters)})`;
  if (!isSilentForOperator)
    return [{ ...silent, summary: `${silent.summary}, so ${unknown}` }, ...checks];
  // The operator asks as a client does, so new clients get no answer either, whatever the cause.
  const summary = `Ceph does not answer this command or the operator, so clients may be stopped; ${unknown}`;
  const harm = hasRun(seen) ? ({ severity: "outage", claims: allClaims(seen) } as const) : {};
  return [{ ...silent, summary, ...harm, explains: ["mon"] }];
}

/** A mon that probes is in no quorum, so it counts like one that has stopped. */
function areTooManyProbing({ network: { probing } }: Observed, voters: Voters): boolean {
  const { running, doubtful, stopped } = voters;
  return !mayMajorityRun({ running: running - probing, doubtful, stopped: stopped + probing });
}

function silence(seen: Observed, summary: string): Problem {
  return {
    severity: isNew(seen) ? "progress" : "fault",
    code: "CephUnreachable",
    summary,
    help: [
      ...helpWithMons(seen),
      advise("check that the mons are well", command`kubectl logs -l app=${apps.mon}`),
    ],
    follows: ["mon"],
  };
}

/** For a user who may not ask Ceph, while the operator gets no answer. */
function silenceForOperator(seen: Observed): Problem {
  const summary = "Ceph does not answer the operator, so the quorum is unknown";
  if (!knowsDaemons(seen)) return { ...silence(seen, summary), explains: ["mon"] };
  const voters = countVoters(seen);
  if (judgeQuorum(voters, "longSilence") === "lost") return noQuorum(seen, voters);
  return { ...silence(seen, `${summary} (${sayVoters(voters)})`), explains: ["mon"] };
}

/**
 * Whether a mon that comes or goes explains why Ceph is silent. That needs evidence that Ceph has
 * served until then, because an election explains no outage that has begun before it.
 */
function isMereElection(seen: Observed, record: ReturnType<typeof recordOf>): boolean {
  if (record === undefined) {
    const hasAnswered = errorOf(seen.cluster) === undefined || hasJustAnswered(seen);
    return hasAnswered && !lacksOsdsWidely(seen) && isMonRestarting(seen);
  }
  const codes = Object.keys(record.details ?? {});
  if (codes.includes("PG_AVAILABILITY")) return false;
  if (!isChangingMons(seen)) return isMonRestarting(seen);
  // a failover causes elections too, but it follows a fault
  if (codes.some((code) => code.endsWith("_DOWN"))) return false;
  // Ceph no longer reports an OSD as down once it is out, although replicas are still missing
  if (codes.includes("PG_DEGRADED")) return false;
  // a mon that has left the monmap may have no Pod any more; the operator reports a silence that lasts
  return areMostMonsReady(seen) || isMonRestarting(seen);
}

/**
 * The operator's verdicts on an external cluster, which explain its health checks. The provider's
 * other pools are no outage for this consumer.
 */
function stoppedClientProblems(seen: Observed): Problem[] {
  return (seen.cluster?.status?.stoppedClients ?? []).map(({ reason, message, pools }): Problem => {
    const claims = pools === undefined ? allClaims(seen) : claimsInPools(seen, pools);
    const { what: summary, remedies } = parseFault(message);
    return {
      severity: pools === undefined || claims.length > 0 ? "outage" : "fault",
      code: quoteCode(reason),
      summary,
      detail: remedies,
      claims,
      help: [helpIfExternal],
      fallback: advise("for details", command`ceph health detail`),
      explains: ofEffect[reason] ?? [],
    };
  });
}

/**
 * Whether the unready OSDs are in more than one failure domain, which no drain and no update causes.
 * Without an answer of Ceph, that is the only sign that PGs may be inactive.
 */
function lacksOsdsWidely({ deployments }: Observed): boolean {
  const osds = labelled(deployments, "app", apps.osd);
  const unready = osds.filter(isUnready);
  if (unready.length < 2) return false;
  const isTheirDomain = ([key, value]: [string, string]) =>
    key.startsWith(topologyLabelPrefix) &&
    labelled(unready, key, value).length === unready.length &&
    labelled(osds, key, value).length < osds.length;
  return !Object.entries(unready[0]?.metadata.labels ?? {}).some(isTheirDomain);
}

/** A new cluster has no clients yet. */
const hasRun = (seen: Observed) => !hasNoDaemon(seen, "app", apps.osd);

function helpWithMons(seen: Observed): Advice[] {
  if (!hasRun(seen)) return [helpFirstMons];
  return areMostMonsReady(seen) ? [helpRunningMons] : [];
}

function areMostMonsReady({ cluster, deployments, pods }: Observed): boolean {
  const mons = votingMons(labelled(deployments, "app", apps.mon), cluster, pods);
  return mons.filter(isUnready).length * 2 < mons.length;
}

const isNew = (seen: Observed) =>
  !hasRun(seen) &&
  seen.deployments.every(
    ({ metadata }) => seen.now - Date.parse(metadata.creationTimestamp) < patienceMs,
  );

/**
 * Rook's mons are ready without a quorum, and do not say that they have met the stores of an
 * earlier cluster. A cluster with OSDs has had its own quorum, so this is not its problem.
 */
function helpUnderRook(seen: Observed): Advice | undefined {
  const text = "if mons are lost, or the nodes have an earlier cluster, see how to get it back";
  return isRook(seen) && !hasRun(seen)
    ? advise(text, command`jackdaw recover --dry-run`)
    : undefined;
}

function noQuorum(seen: Observed, { running, doubtful, stopped }: Voters): Problem {
  const ready = `${running} of ${running + doubtful + stopped} mons run`;
  const common: Omit<Problem, "severity" | "summary"> = {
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
  const recover = advise(
    "if half of the mons or more are permanently lost, see how to restore the quorum",
    command`jackdaw recover --dry-run`,
  );
  return {
    ...common,
    severity: "outage",
    summary: `The mons have no quorum (${ready}), so clients cannot connect, and connected ones stop`,
    // a fenced mon returns with the reboot of its node
    lastResort: isMonFenced(seen) ? undefined : recover,
    claims: allClaims(seen),
  };
}
