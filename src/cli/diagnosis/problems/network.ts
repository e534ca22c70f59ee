// Why mons that run have no quorum, or the operator does not reach them: their logs, their Services
// and the network's own Pods tell it.

import { isIP } from "node:net";
import type { Pod, Stored } from "../../../library/kube/index.ts";
import { isExternal } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import {
  addressArgument,
  clusterIpOf,
  isMonDeployment,
} from "../../../operator/daemons/known-mons.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { plural, sayAre, sayObjects } from "../../../operator/text.ts";
import { quoteCode } from "../../findings/catalog.ts";
import { shorten } from "../../findings/shorten.ts";
import { isRook, operatorLog } from "../../rules/operator.ts";
import { lastTimeOf } from "../applications/waits.ts";
import { helpWithClocks } from "../health-checks/mon-rows.ts";
import { mainContainerOf } from "../involved.ts";
import { type CephAnswer, isMissed } from "../observe/ask-ceph.ts";
import { errorOf, joiningMs } from "../observe/network.ts";
import { isUnready, type Observed } from "../observe.ts";
import { isMonRestarting } from "../planned-work.ts";
import type { Problem } from "../problem.ts";
import { helpWithRooksError } from "../rook/errors.ts";
import { isWellUnderRook, readRookStatus } from "../rook/status.ts";
import { fewestRepeats, timesOf } from "./workloads.ts";

const meshProxies: readonly string[] = ["istio-proxy", "linkerd-proxy"];
const hasNewQuorum = (ceph: CephAnswer) =>
  ceph.type === "answered" && ceph.health.status.quorum_age * 1000 < joiningMs;
const awaitsMons = (cluster: Observed["cluster"]) =>
  cluster !== undefined &&
  /Configuring Ceph Mons|to reach quorum/.test(readRookStatus(cluster).message);
/** Ceph warns from 0.05 s on, but a mon's lease lasts 5 s. */
export const harmfulSkewSeconds = 2;
/** Milliseconds for which a mon's restart or failed probe explains why others get no answer. */
const unstableMs = 600_000;

type Verdict = Pick<Problem, "code" | "summary" | "help"> & Partial<Problem>;

const helpIfHanging: Readonly<Advice> = advise(
  "if it uses a whole CPU, set LimitNOFILE of the container runtime to 1048576; otherwise check its disk",
);
const checkPath =
  "check the firewalls (ports 3300 and 6789, and the CNI plugin's own), the Pod network with kube-proxy, and the MTU";

const helpWithRooksServices: readonly Advice[] = [
  advise(
    "create each Service again with the mon's address as its clusterIP; Rook creates a missing one when it restarts",
  ),
];

const helpWithServices: readonly Advice[] = [
  advise(
    "the operator creates a missing Service as soon as its address is free; if another Service has taken the mon's address, delete that Service",
    command`kubectl get services -A`,
  ),
  advise(
    "the CephCluster's status says why the Service is wrong",
    command`kubectl describe cephcluster`,
  ),
];

/** Mons on the Pod network call each other at the addresses that their Services had at first. */
function ofServices(seen: Observed): Verdict | undefined {
  const { services } = seen.network;
  if (services === undefined || seen.cluster?.spec.network?.multiClusterService?.enabled)
    return undefined;
  const evidence = seen.deployments.filter(isMonDeployment).flatMap((mon) => {
    const id = mon.metadata.labels?.["mon"] ?? "";
    const address = addressArgument(mon) ?? "";
    const served = clusterIpOf(services, id);
    const isRight =
      mon.spec?.template.spec?.hostNetwork === true || isIP(address) === 0 || served === address;
    return isRight
      ? []
      : `mon ${id} has ${address}, but its Service ${served === undefined ? "is missing" : `has ${served}`}`;
  });
  const help = isRook(seen) ? helpWithRooksServices : helpWithServices;
  const summary = "Mons cannot be reached, because no Service has their addresses";
  return evidence.length === 0 ? undefined : { code: "MonServiceWrong", summary, evidence, help };
}

/**
 * Clocks that differ by seconds break elections and logins, which then looks like a fault of the
 * network.
 */
function ofClocks({ ceph, cluster, network }: Observed): Verdict | undefined {
  const lines =
    (ceph.type === "answered" &&
      ceph.checks.raised.find(({ code }) => code === "MON_CLOCK_SKEW")?.lines) ||
    [];
  const evidence = lines.filter(
    (line) => Number(/clock skew (\S+)s /.exec(line)?.[1]) >= harmfulSkewSeconds,
  );
  const isHindered =
    network.mons.length > 0 || errorOf(cluster) !== undefined || awaitsMons(cluster);
  if (evidence.length === 0 || !isHindered) return undefined;
  const summary = "The clocks of the mons' nodes differ so much that elections and logins fail";
  return {
    code: quoteCode("MON_CLOCK_SKEW"),
    summary,
    evidence,
    help: [helpWithClocks],
    explains: ["mon", "clock", "check MON_CLOCK_SKEW"],
  };
}

/**
 * What the state of a mon means, and what helps. A mon that loses its peers logs that it probes
 * within seconds.
 */
const ofState = {
  probing: [
    "no answer from the other mons: the network between their nodes does not carry their traffic",
    checkPath,
  ],
  synchronizing: [
    "an answer, but not the other mons' store",
    "large packets may be lost: check the MTU between the nodes, and then the disk",
  ],
  electing: [
    "answers, but no election ends",
    "let the nodes' clocks agree, and check the MTU and the speed of the mons' disks. If a mon uses a whole CPU, set LimitNOFILE of the container runtime to 1048576",
  ],
} as const;

/** Elections that repeat keep the quorum new, so only the logs tell them from a single one. */
function ofElections(seen: Observed): Verdict | undefined {
  const names = seen.network.mons.flatMap((mon) => (mon.keepsElecting ? mon.name : []));
  if (names.length === 0 || isMonRestarting(seen)) return undefined;
  const [, help] = ofState.electing;
  const summary = `${sayAre(names)} in one election after another`;
  return { code: "MonsCutOff", summary, help: [advise(help)] };
}

function ofStates(seen: Observed): Verdict | undefined {
  const { ceph, cluster, deployments, network } = seen;
  const [first] = network.mons;
  if (first === undefined) return undefined;
  if (hasNewQuorum(ceph)) return ofElections(seen);
  const count = deployments.filter(isMonDeployment).length;
  // the first mon of a new cluster is alone in its map, and leads at once
  if (
    count === 1 &&
    first.state === "probing" &&
    first.epoch > 1 &&
    labelled(deployments, "app", apps.osd).length === 0
  ) {
    const place =
      cluster?.spec.mon?.volumeClaimTemplate === undefined ? "dataDirHostPath" : "its volume";
    const words =
      "only if nobody needs that cluster, delete this one, and empty that place for every mon; to get it back instead";
    const summary = `The only mon, ${first.name}, looks for other mons: ${place} still has the store of an earlier cluster`;
    return {
      code: "MonStoreOld",
      summary,
      help: [advise(words, command`jackdaw recover --dry-run`)],
    };
  }
  for (const [state, [what, help]] of Object.entries(ofState)) {
    const names = network.mons.flatMap((mon) => (mon.state === state ? mon.name : []));
    const summary = `${sayAre(names)} ${state}, and ${plural(names.length, "gets", "get")} ${what}`;
    if (names.length > 0) return { code: "MonsCutOff", summary, help: [advise(help)] };
  }
  if (ceph.type === "answered") {
    return {
      code: "MonHangs",
      summary: `${first.name} hangs: it has not noticed that the quorum continues without it`,
      help: [helpIfHanging],
    };
  }
  // if only this command fails, the cause may be its own way into the Pod
  const failsForOperator =
    errorOf(cluster) !== undefined || (cluster !== undefined && !isWellUnderRook(cluster));
  if (
    ceph.type !== "silent" ||
    !failsForOperator ||
    network.mons.length < count ||
    /denied/i.test(ceph.words)
  )
    return undefined;
  const summary =
    "The mons log that they have a quorum, but the network does not carry requests to their addresses";
  return { code: "MonsCutOff", summary, help: [advise(checkPath)] };
}

/** How a mon has lately failed within its own Pod; undefined if it has not. */
function ownFailureOf({ now, restarting, workloads }: Observed, pod: Stored<Pod>) {
  const { uid } = pod.metadata;
  const probe = workloads.events.find(
    (event) =>
      event.involvedObject.uid === uid &&
      event.reason === "Unhealthy" &&
      timesOf(event) >= fewestRepeats &&
      now - lastTimeOf(event) < unstableMs,
  );
  if (probe !== undefined) return `keeps failing its probe: ${shorten(probe.message ?? "")}`;
  const ended = restarting.find(({ metadata }) => metadata.uid === uid)?.status
    ?.containerStatuses?.[0]?.lastState?.terminated;
  const hasJustEnded = now - (timeOf(ended?.finishedAt) ?? 0) < unstableMs;
  return hasJustEnded ? `has restarted at ${ended?.finishedAt}` : undefined;
}

/** A mon's probe uses no network. So mons that fail it, or restart, are silent by themselves. */
function ofUnstableMons(seen: Observed): Verdict | undefined {
  const unstable = labelled(seen.workloads.pods, "app", apps.mon).flatMap((pod) => {
    const id = pod.metadata.labels?.["ceph_daemon_id"] ?? "";
    const failure = isMissed(seen.ceph, undefined, "mon", id) && ownFailureOf(seen, pod);
    return failure ? [{ pod, name: `mon ${id} on ${pod.spec?.nodeName}`, failure }] : [];
  });
  if (unstable.length === 0) return undefined;
  const names = unstable.map(({ name }) => name);
  return {
    code: "MonsUnstable",
    summary: `${sayAre(names)} unstable, so the other mons get no answer`,
    evidence: unstable.map(({ name, failure }) => `${name} ${failure}`),
    involves: { containers: unstable.flatMap(({ pod }) => mainContainerOf(pod)) },
    help: [helpIfHanging],
  };
}

/** The states of the mons blame the network only if no mon fails by itself. */
function ofMons(seen: Observed): Verdict | undefined {
  const verdict = ofStates(seen);
  return verdict?.code === "MonsCutOff" ? (ofUnstableMons(seen) ?? verdict) : verdict;
}

/** This command asks from within a mon's Pod, so it may get the answers that the operator lacks. */
function ofOperator(seen: Observed): Verdict | undefined {
  const { ceph, cluster, deployments, operator } = seen;
  if (cluster === undefined) return undefined;
  const detail = shorten(errorOf(cluster) ?? "");
  const common = {
    code: "OperatorCutOff",
    detail,
    fallback: advise("see", operatorLog(seen)),
  } as const;
  if (isExternal(cluster)) {
    const words = /denied/.test(detail)
      ? "that cluster refuses the user or the key in Secret rook-ceph-mon: export and import them again"
      : "check that ConfigMap rook-ceph-mon-endpoints has its present mons, and that Pods reach them on ports 3300 and 6789";
    return detail === ""
      ? undefined
      : {
          ...common,
          summary: "The operator cannot ask the external cluster",
          help: [advise(words)],
        };
  }
  if (!isRook(seen) || ceph.type !== "answered" || hasNewQuorum(ceph)) return undefined;
  const awaitsQuorum =
    labelled(deployments, "app", apps.mgr).length === 0 &&
    ceph.health.status.quorum.length === labelled(deployments, "app", apps.mon).length &&
    awaitsMons(cluster);
  // one check may fail by chance; Rook notes no change if all have failed
  const hasJustFailed = seen.now - Date.parse(cluster.status?.ceph?.lastChanged ?? "") < joiningMs;
  if ((detail === "" || hasJustFailed) && !awaitsQuorum) return undefined;
  const known = /timed out/.test(detail) ? [] : helpWithRooksError(detail);
  const node = operator?.pods[0]?.spec?.nodeName ?? "its node";
  const summary = `The mons have a quorum, but Rook on ${node} ${known.length > 0 ? "cannot ask" : "does not reach"} them`;
  return { ...common, summary, help: known.length > 0 ? known : [advise(checkPath)] };
}

/**
 * At most one problem. A mon that does not run, or that logs a known error, has a better
 * explanation.
 */
export function networkProblems(seen: Observed, isOperatorDown: boolean): Problem[] {
  const isExplained =
    labelled(seen.deployments, "app", apps.mon).some(isUnready) || seen.network.hasKnownError;
  const found =
    (isExplained ? undefined : (ofServices(seen) ?? ofClocks(seen) ?? ofMons(seen))) ??
    (isOperatorDown ? undefined : ofOperator(seen));
  const fallback = advise("see", command`kubectl logs -l app=${apps.mon}`);
  return found === undefined
    ? []
    : [{ severity: "fault", fallback, explains: ["mon"], follows: ["mon", "recovery"], ...found }];
}

const ofSilence: readonly string[] = [
  "MonsCutOff",
  "OperatorCutOff",
  "NoQuorum",
  "CephUnreachable",
  "DaemonNotInCeph",
];

/** A problem that a network may cause, with what is known to be in the way as its first step. */
export function withSuspects(
  problem: Problem,
  { network: { agents, policies }, workloads }: Observed,
): Problem {
  const { code, detail = "", severity, help } = problem;
  const isSilence =
    ofSilence.includes(code) ||
    /i\/o timeout|no route to host|timed out|dial tcp \S+:6?443\b/.test(detail);
  if (!isSilence || severity === "progress" || /denied/.test(detail)) return problem;
  const hosts = new Set(workloads.pods.map(({ spec }) => spec?.nodeName));
  const agent = agents.find(({ spec }) => spec?.nodeName !== undefined && hosts.has(spec.nodeName));
  const containers = workloads.pods.flatMap(({ spec }) => [
    ...(spec?.initContainers ?? []),
    ...(spec?.containers ?? []),
  ]);
  const proxy = containers.find(({ name }) => meshProxies.includes(name));
  const names = sayObjects(policies.map(({ metadata }) => metadata.name));
  const steps: (Advice | false | undefined)[] = [
    agent &&
      advise(
        `the network of ${agent.spec?.nodeName} is broken: Pod ${agent.metadata.name} is not ready; see`,
        command`kubectl -n ${agent.metadata.namespace} describe pod ${agent.metadata.name}`,
      ),
    proxy &&
      advise(
        `a service mesh has put ${proxy.name} into Ceph's Pods, which breaks their connections and Jobs: exempt the namespace`,
      ),
    policies.length > 0 &&
      advise(
        `first check that NetworkPolicy ${names} lets Ceph's Pods and Jobs reach each other and the API server`,
      ),
  ];
  return { ...problem, help: [...steps.flatMap((step) => step || []).slice(0, 1), ...help] };
}
