// What Kubernetes shows about the daemons and the operator, by the operator's own diagnosis. It
// needs neither Ceph nor a status.

import type { Deployment, Node, Pod, Stored } from "../../../library/kube/index.ts";
import {
  CephObjectStore,
  instancesOf,
} from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { compareCephVersions, parseCephVersion } from "../../../operator/ceph/ceph-version.ts";
import {
  apps,
  begunRemovals,
  explainMonExit,
  explainOsdExit,
  helpWithLostNode,
  osdOfDeployment,
  sayMissingNodes,
  storeAnswerOf,
  withoutRemoval,
} from "../../../operator/cluster/for-commands.ts";
import { type DaemonState, stateOf } from "../../../operator/daemons/daemon-state.ts";
import type { DaemonType } from "../../../operator/daemons/daemon-type.ts";
import { sayLabel } from "../../../operator/daemons/image/daemon-images.ts";
import { appOf, cephVersionLabel } from "../../../operator/daemons/labels.ts";
import { labelled, named, withHostname } from "../../../operator/daemons/lookups.ts";
import { boundTo, hasEnded, isReady } from "../../../operator/daemons/pod/pods.ts";
import { scaledDown } from "../../../operator/daemons/pod/scale.ts";
import { reportsFault } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { daemonTrouble, hasRunAfter } from "../../../operator/daemons/trouble/daemon-trouble.ts";
import { nodeTrouble } from "../../../operator/daemons/trouble/node-trouble.ts";
import { podTroubleOf } from "../../../operator/daemons/trouble/pod-trouble.ts";
import { withSharedHostname } from "../../../operator/daemons/trouble/shared-hostname.ts";
import { adviceOf, type Trouble } from "../../../operator/daemons/trouble/trouble.ts";
import { mayBeKilled } from "../../../operator/daemons/trouble/warnings.ts";
import { helpWithLeftNetwork, leftNetworks } from "../../../operator/hazards/left-settings.ts";
import { daemonTypes } from "../../../operator/kinds/index.ts";
import { recoveryWords } from "../../../operator/reconciler/cluster-access/recovery.ts";
import { shutdownWords } from "../../../operator/reconciler/cluster-access/shutdown.ts";
import { plural, sayAre, sayObjects } from "../../../operator/text.ts";
import { operatorName } from "../../cluster/operator.ts";
import { isRook, type OperatorState, ownFields } from "../../rules/operator.ts";
import { keepsRestarting } from "../observe/restarts.ts";
import { isUnready, type Observed } from "../observe.ts";
import {
  awaitsPredecessor,
  awaitsScheduler,
  drainedNodesOf,
  isMonLeaving,
  isOperatorStarting,
  isStartingSlowly,
  startingSince,
} from "../planned-work.ts";
import { helpToWait, type Problem, patienceMs } from "../problem.ts";
import { allDaemonTopics, daemonTopic, type Topic, topicOfObject } from "../topics.ts";
import { fitsNoNode, sayAffinity, tiedVolumesOf } from "../volume-affinity.ts";
import { bucketClaims, claimsOnNodes } from "./claims.ts";
import { helpToRelabel, relabelledNode } from "./hostnames.ts";
import { helpWithLeftover, helpWithReusedId } from "./missing-osds.ts";
import { helpToMoveVolumes } from "./move-volumes.ts";
import { groupTroubles, isUnknownExit } from "./troubles.ts";

/** A daemon that lacks a ready Pod, or sleeps. */
export interface Away {
  /** `osd.3`, `mon a` */
  readonly name: string;
  readonly type: DaemonType;
  readonly deployment: Stored<Deployment>;
  readonly node: Stored<Node> | undefined;
  readonly pod: Stored<Pod> | undefined;
  readonly state: DaemonState;
  /** Why it does not run; undefined if nothing shows an error. A start can fail in any state. */
  readonly trouble: Trouble | undefined;
  /** The nodes in maintenance for which it waits. */
  readonly drainedNodes: readonly Stored<Node>[];
  /**
   * Since when it tries to start, in milliseconds since 1970; undefined if its Pod is about to get
   * its node.
   */
  readonly since: number | undefined;
  /**
   * Whether it is a mere client of Ceph, such as an RGW, whose program has started. It then fails
   * whenever Ceph does not serve.
   */
  readonly needsCeph: boolean;
}

const exitWords: Readonly<Record<string, (trouble: Trouble) => Trouble>> = {
  mon: explainMonExit,
  osd: explainOsdExit,
};

/** Whether the operator is removing or replacing a daemon. Rook knows no request for a removal. */
function isGoing(seen: Observed, deployment: Deployment): boolean {
  const isRequested = (goal: string) =>
    deployment.metadata.annotations?.[`osd.rook.io/${goal}`]?.startsWith("yes-really-") === true;
  const uuid = osdOfDeployment(deployment)?.uuid;
  return (
    scaledDown(deployment)?.by === "operator" ||
    isMonLeaving(seen, deployment) ||
    // a migration has no annotation, and may ask the user to stop the OSD
    begunRemovals(seen.causes.jobs).some((begun) => begun.uuid === uuid) ||
    isRequested("replace") ||
    (isRequested("remove") && !isRook(seen))
  );
}

/**
 * Of a daemon's unready Pods, the one that shows best why it is away. A Pod that ends says less
 * than its successor, unless it is left on a lost node.
 */
function tellingPod({ nodes }: Observed, pods: readonly Stored<Pod>[]): Stored<Pod> | undefined {
  const isStranded = ({ spec }: Pod) =>
    named(nodes, spec?.nodeName).some((node) => nodeTrouble(node) !== undefined);
  const alive = pods.filter((pod) => !hasEnded(pod));
  return (
    alive.find(isStranded) ??
    alive.find(({ metadata }) => metadata.deletionTimestamp === undefined) ??
    pods[0]
  );
}

/** How many RGWs the store of a Deployment asks for; undefined for other daemons. */
function wantedRgws({ objects }: Observed, { metadata }: Deployment): number | undefined {
  const store = objects
    .map(({ object }) => object)
    .filter((object): object is Stored<CephObjectStore> => object.kind === CephObjectStore.kind)
    .find(
      (each) =>
        each.metadata.namespace === metadata.namespace &&
        each.metadata.name === metadata.labels?.["rgw"],
    );
  return store && instancesOf(store);
}

/**
 * The daemons that are away, in the order of their types. Those that the operator is removing are
 * no problem.
 */
export function daemonsAway(seen: Observed): Away[] {
  const away = (type: DaemonType, deployment: Stored<Deployment>): Away => {
    const { name: deploymentName, labels } = deployment.metadata;
    const id = labels?.["ceph_daemon_id"] ?? deploymentName;
    const state = stateOf(deployment, { now: seen.now });
    const unready = labelled(seen.pods, "ceph_daemon_id", id).filter(
      (each) => appOf(each) === type.app && !isReady(each) && !hasRunAfter(deployment, each),
    );
    const pod = tellingPod(seen, unready);
    const [node] = pod?.spec?.nodeName
      ? named(seen.nodes, pod.spec.nodeName)
      : withHostname(seen.nodes, boundTo(deployment) ?? "");
    const isReturning = pod !== undefined && awaitsScheduler(seen, pod);
    const shown = daemonTrouble(seen, deploymentName, type.fields, wantedRgws(seen, deployment));
    const needsTime =
      pod !== undefined &&
      (isStartingSlowly(seen, pod, shown) || awaitsPredecessor(seen, pod, shown));
    // a label or a pause does not keep a Pod from starting
    const isHeldDown = state.type === "held" && (state.by === "scale" || state.by === "sleep");
    const isOnItsWay = !isHeldDown && (isReturning || needsTime);
    const found = isOnItsWay ? undefined : shown;
    const trouble = found && (exitWords[type.type]?.(found) ?? found);
    const hasStarted =
      pod?.status?.containerStatuses?.some(
        (container) => !container.state?.waiting || container.restartCount > 0,
      ) === true;
    const needsCeph = hasStarted && !["mon", "mgr", "osd", "mds"].includes(type.type);
    const name = `${type.type}${type.type === "osd" ? "." : " "}${id}`;
    const triesSince = pod === undefined ? state.awaySince : startingSince(seen, pod, node);
    const since = isReturning ? undefined : triesSince;
    const drainedNodes = pod === undefined ? [] : drainedNodesOf(seen, pod);
    return { name, type, deployment, node, pod, state, trouble, drainedNodes, since, needsCeph };
  };
  return daemonTypes.flatMap((type) =>
    labelled(seen.deployments, "app", type.app)
      .filter((deployment) => isUnready(deployment) && !isGoing(seen, deployment))
      .map((deployment) => away(type, deployment))
      .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
  );
}

const isOnLostNode = ({ node }: Away) => node !== undefined && nodeTrouble(node) !== undefined;

/** The topics that the absence of these daemons explains. */
export const typesOf = (daemons: readonly Away[]): Topic[] => [
  ...new Set(daemons.map(({ type }) => daemonTopic(type.type))),
];

/** `jackdaw recover` stops daemons, and the operator then reports nothing. */
export function recoveryProblems(seen: Observed): Problem[] {
  const { recovery } = seen;
  if (recovery === undefined) return [];
  const { what, help } = recoveryWords(recovery);
  const ofRook = `A recovery began at ${recovery.metadata.creationTimestamp}, and Rook's operator must remain stopped until it ends`;
  const explains: Topic[] = ["recovery", "operator", ...allDaemonTopics()];
  return [
    {
      severity: "progress",
      code: "Recovering",
      summary: isRook(seen) ? ofRook : what,
      help,
      explains,
    },
  ];
}

/**
 * Between `jackdaw shutdown` and `jackdaw start`, nodes are off or cordoned, and Ceph has a flag.
 */
export function shutdownProblems({ shutdown }: Observed): Problem[] {
  if (shutdown === undefined) return [];
  const { what, help } = shutdownWords(shutdown);
  const explains: Topic[] = [
    "shutdown",
    "recovery",
    "operator",
    "operatorNode",
    "flags",
    ...allDaemonTopics(),
  ];
  return [{ severity: "fault", code: "ShutDown", summary: what, help, explains }];
}

/** One problem for all nodes that are not ready and have daemons or volumes of the cluster. */
export function nodeProblems(seen: Observed, away: readonly Away[]): Problem[] {
  const daemons = away.filter(isOnLostNode);
  // a kubelet without a container runtime goes on reporting its Pods as ready
  const homes = [apps.mon, apps.osd]
    .flatMap((app) => labelled(seen.deployments, "app", app))
    .filter((deployment) => !isUnready(deployment))
    .flatMap((deployment) => withHostname(seen.nodes, boundTo(deployment) ?? ""))
    .filter(reportsFault);
  const hosts = new Set([...daemons.map(({ node }) => node), ...homes]);
  const nodes = seen.nodes.filter(
    (node) =>
      nodeTrouble(node) !== undefined &&
      (hosts.has(node) || claimsOnNodes(seen, [node]).length > 0),
  );
  const [first] = nodes.flatMap((node) => nodeTrouble(node) ?? []);
  if (first === undefined) return [];
  const names = nodes
    .map(({ metadata }) => metadata.name)
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const harm = harmOf(seen, daemons);
  // Kubernetes keeps the volume of a portable OSD attached to a silent node, like any other
  const portable = daemons.filter(
    ({ deployment }) => osdOfDeployment(deployment)?.claims?.isPortable,
  );
  const holders = nodes.filter(
    (node) => claimsOnNodes(seen, [node]).length > 0 || portable.some((osd) => osd.node === node),
  );
  const hasOperator =
    seen.operator?.pods.some(({ spec }) => names.includes(spec?.nodeName ?? "")) === true;
  return [
    {
      severity: harm.severity,
      code: "NodeNotReady",
      summary: `${plural(names.length, "Node")} ${sayAre(names)} not ready`,
      detail: first.detail,
      since: first.since,
      // without its Node, a node cannot get the taint that releases its volumes
      help: holders.length === 0 ? adviceOf(first) : [advise("bring the node back up")],
      fallback: advise("for details", command`kubectl describe node ${names[0]}`),
      lastResort: helpToMoveVolumes(seen, holders),
      effects: daemons.length === 0 ? [] : [`${sayAre(daemons.map(({ name }) => name))} down`],
      claims: [...claimsOnNodes(seen, nodes), ...harm.claims],
      explains: [
        ...typesOf(daemons),
        ...names.map((name): Topic => `node ${name}`),
        ...(hasOperator ? (["operatorNode"] as const) : []),
      ],
      follows: ["shutdown"],
    },
  ];
}

/**
 * The step for a daemon that ends for no known reason with a newer Ceph than others run, and with
 * which none of its type runs.
 */
function updateOf({ deployments }: Observed, { deployment, trouble }: Away): Advice[] {
  const labelOf = ({ metadata }: Deployment) => metadata.labels?.[cephVersionLabel] ?? "";
  const label = labelOf(deployment);
  const running = deployments.filter((each) => !isUnready(each));
  const own = parseCephVersion(label);
  const older = running.map(labelOf).find((each) => {
    const version = parseCephVersion(each);
    return own !== undefined && version !== undefined && compareCephVersions(version, own) < 0;
  });
  const runsElsewhere = running.some(
    (each) => appOf(each) === appOf(deployment) && labelOf(each) === label,
  );
  if (trouble === undefined || !isUnknownExit(trouble) || older === undefined || runsElsewhere)
    return [];
  const fact = `it fails with Ceph ${sayLabel(label)}, while other daemons still run ${sayLabel(older)}, so the update is the likely cause`;
  return [advise(`${fact}: set cephVersion.image to a newer patch version of that major version`)];
}

/** What becomes of a daemon whose node does not return. */
const ifNodeIsGone: Readonly<Record<string, string>> = {
  mon: "the operator replaces the mon while the others have a quorum, but needs a node without a mon that placement.mon allows: add one",
  osd: "remove the OSD once all PGs are active and clean without it, or move its disk to another node",
};

/** A daemon's trouble with what only the Nodes say about the one to which it is bound. */
function withNode(seen: Observed, daemon: Away, trouble: Trouble): Trouble {
  if (trouble.code !== "unschedulable" || seen.nodes.length === 0) return trouble;
  const { deployment, node } = daemon;
  const hostname = boundTo(deployment);
  if (hostname === undefined) return withVolume(seen, daemon, trouble);
  if (node !== undefined) {
    const text = `${hostname} is cordoned, as for a drain; to let its daemons run again`;
    return node.spec?.unschedulable
      ? {
          ...trouble,
          help: adviceOf(trouble).map((step) => ({ ...step, text: step.text || text })),
        }
      : trouble;
  }
  const relabelled = relabelledNode(seen, hostname);
  return {
    ...trouble,
    detail: `it can run only on ${hostname}, and no Node has that label kubernetes.io/hostname any more`,
    help: relabelled
      ? helpToRelabel(seen, relabelled, hostname)
      : helpWithDeletedNode(seen, daemon),
  };
}

/** For an OSD, the operator's own advice. Rook does not act on the steps of that advice. */
function helpWithDeletedNode(seen: Observed, daemon: Away): Advice[] {
  const osd = osdOfDeployment(daemon.deployment);
  if (osd === undefined || isRook(seen)) return helpWithoutNode(daemon);
  const { nodes, useAllNodes } = seen.cluster?.spec.storage ?? {};
  const isListed = !useAllNodes && nodes?.some(({ name }) => name === osd.hostname) === true;
  return [
    ...(isListed ? [advise(sayMissingNodes([osd.hostname]))] : []),
    ...helpWithLostNode(osd, seen.namespace),
  ];
}

/** The trouble of a daemon that cannot be scheduled, if its volume is tied to a node that is gone. */
function withVolume(seen: Observed, daemon: Away, trouble: Trouble): Trouble {
  const tied = daemon.pod === undefined ? [] : tiedVolumesOf(seen, daemon.pod);
  const volume = tied.find((each) => fitsNoNode(seen, each));
  if (volume === undefined) return trouble;
  return { ...trouble, detail: `its ${sayAffinity(seen, volume)}`, help: helpWithoutNode(daemon) };
}

const helpWithoutNode = ({ type }: Away): Advice[] => [
  advise("bring that node back, under that name and with its data"),
  advise(`if it is permanently gone, ${ifNodeIsGone[type.type] ?? "delete its Deployment"}`),
];

/**
 * The trouble of an OSD whose disk an inspection has found on another node. Its remedy names that
 * node, and offers no removal.
 */
function withFoundDisk({ foundDisks }: Observed, daemon: Away, trouble: Trouble): Trouble {
  const osd = osdOfDeployment(daemon.deployment);
  const nodes = (osd && foundDisks.get(osd.id)) ?? [];
  if (osd === undefined || nodes.length === 0) return trouble;
  const found = advise(
    `an inspection has found the disk of osd.${osd.id} on ${sayObjects(nodes)}, so keep the OSD; the CephCluster's status says whether it moves there`,
    command`kubectl describe cephcluster`,
  );
  // the steps for a Node that is gone end with the removal
  const others = daemon.node === undefined ? [] : withoutRemoval(trouble.help, osd.id);
  return { ...trouble, help: [found, ...adviceOf({ ...trouble, help: others })] };
}

/** The steps for a daemon whose last words name a network that only the mons ask for. */
function helpWithNetworks({ cluster, ceph }: Observed, { detail = "" }: Trouble): Advice[] {
  if (cluster === undefined || ceph.type !== "answered") return [];
  return leftNetworks(cluster.spec, ceph.settings ?? [])
    .filter(({ value }) => detail.includes(value))
    .map(helpWithLeftNetwork);
}

const helpIfSpinning: Readonly<Advice> = advise(
  "if the mon uses a whole CPU, set LimitNOFILE of the container runtime to 1048576",
);

/** The daemons that cannot run although their nodes do. */
export function troubleProblems(seen: Observed, away: readonly Away[]): Problem[] {
  const troubled = away
    .filter(
      (daemon) =>
        daemon.trouble !== undefined &&
        !isOnLostNode(daemon) &&
        storeAnswerOf(daemon.trouble) === undefined,
    )
    .map((daemon) => ({
      ...daemon,
      name:
        daemon.node === undefined ? daemon.name : `${daemon.name} on ${daemon.node.metadata.name}`,
    }));
  const withFacts = troubled.map((daemon) => {
    const found =
      daemon.trouble && withFoundDisk(seen, daemon, withNode(seen, daemon, daemon.trouble));
    const trouble = found && withSharedHostname(found, boundTo(daemon.deployment), seen.nodes);
    const ofLeftover =
      helpWithReusedId(seen, daemon.deployment) ?? helpWithLeftover(seen, daemon.deployment);
    return {
      ...daemon,
      isLeftover: ofLeftover !== undefined,
      trouble: trouble && {
        ...trouble,
        help: ofLeftover ?? [
          ...helpWithNetworks(seen, trouble),
          ...adviceOf(trouble),
          ...updateOf(seen, daemon),
          ...(daemon.type.type === "mon" && trouble.code === "failsProbe" ? [helpIfSpinning] : []),
        ],
      },
    };
  });
  return groupTroubles(withFacts, (group, first) => ({
    ...harmOf(seen, group),
    code: "DaemonDown",
    fallback: describePods(first),
    // until its successor runs, pools lack the OSD that Ceph has given up
    explains: group.some(({ isLeftover }) => isLeftover)
      ? [...typesOf(group), "devices", "placement"]
      : typesOf(group),
    follows: ["recovery", "stores"],
  }));
}

/** One warning for each way in which containers keep ending. */
export function restartProblems(seen: Observed): Problem[] {
  const troubled = seen.restarting.flatMap((pod) => {
    const [container] = pod.status?.containerStatuses ?? [];
    const ended = container?.lastState?.terminated;
    const warning = seen.warnings.get(pod.metadata.uid);
    // without a failed probe, that is an orderly stop, as at a shutdown of the node
    if (mayBeKilled(ended) && warning === undefined) return [];
    const fields = daemonTypes.find(({ app }) => app === appOf(pod))?.fields ?? ownFields;
    const found = podTroubleOf(pod, { now: seen.now, fields, warning });
    const trouble = found && {
      ...found,
      what: `${found.what}, although it is ready now`,
      since: undefined,
    };
    const times =
      container?.restartCount === 1 ? "once," : `${container?.restartCount} times, last`;
    return {
      name: `Pod ${pod.metadata.name}`,
      pod,
      trouble,
      last: `${times} at ${ended?.finishedAt}`,
    };
  });
  return groupTroubles(troubled, (group) => ({
    severity: "warning",
    code: "PodRestarting",
    explains: group.flatMap(({ pod }) =>
      keepsRestarting(pod, seen.now) ? topicOfObject(pod) : [],
    ),
    evidence: group.slice(0, 3).map(({ name, last }) => `${name} has restarted ${last}`),
  }));
}

/**
 * Ceph has no health check for a store without RGWs. It reports what the loss of other daemons
 * causes.
 */
export function harmOf(
  seen: Observed,
  daemons: readonly Away[],
): { readonly severity: "outage" | "fault"; readonly claims: string[] } {
  const stores = daemons.flatMap(({ deployment, state }) =>
    state.isUp ? [] : (deployment.metadata.labels?.["rgw"] ?? []),
  );
  return {
    severity: stores.length > 0 ? "outage" : "fault",
    claims: bucketClaims(seen, (store) => stores.includes(store)),
  };
}

function describePods({ deployment }: Away): Advice {
  const id = deployment.metadata.labels?.["ceph_daemon_id"];
  const app = appOf(deployment);
  return advise(
    "for details",
    id === undefined
      ? command`kubectl describe pod -l app=${app}`
      : command`kubectl describe pod -l app=${app},ceph_daemon_id=${id}`,
  );
}

/**
 * The daemons that are away without any error. Their state gives the words. It is a fault only after
 * `patienceMs`, like all work: a slow pull of an image, or the return of a node, outlasts `starting`.
 */
export function startingProblems(seen: Observed, away: readonly Away[]): Problem[] {
  const { now } = seen;
  const starting = away.filter((daemon) => daemon.trouble === undefined && !isOnLostNode(daemon));
  const isLate = ({ since = now }: Away) => now - since > patienceMs;
  return [starting.filter(isLate), starting.filter((each) => !isLate(each))].flatMap(
    (group): Problem[] => {
      const [first] = group;
      if (first === undefined) return [];
      const are = sayAre(group.map(({ name }) => name));
      const types = typesOf(group);
      const common = { code: "DaemonStarting", explains: types, follows: types } as const;
      const isDown = isLate(first) || group.every(({ state }) => state.type === "down");
      const summary = `${are} ${isDown ? "still not ready" : "not ready yet"}`;
      if (!isLate(first)) return [{ ...common, severity: "progress", summary, help: [helpToWait] }];
      return [
        {
          ...common,
          ...harmOf(seen, group),
          summary,
          since: first.since,
          help: [describePods(first)],
        },
      ];
    },
  );
}

/**
 * The OSDs that serve, and on which Ceph keeps no data, although the operator is not removing them.
 */
export function outProblems(seen: Observed): Problem[] {
  const osdMap = seen.ceph.type === "answered" ? seen.ceph.checks.osdMap : undefined;
  const isRemoving =
    seen.cluster?.status?.conditions?.some(({ reason }) => reason === "RemovingOSDs") === true;
  if (osdMap === undefined || isRemoving) return [];
  const isWanted = (id: number) =>
    labelled(seen.deployments, "ceph-osd-id", String(id)).some((each) => !isGoing(seen, each));
  // Ceph empties a disk that it expects to fail, and without the detail of that check it may be any
  const ofDisks =
    seen.ceph.type === "answered"
      ? seen.ceph.checks.raised.filter(({ code }) => code.startsWith("DEVICE_HEALTH"))
      : [];
  const mayFail = (id: number) =>
    ofDisks.some(
      ({ lines }) =>
        lines.length === 0 ||
        lines
          .join(" ")
          .split(/[^\w.]/)
          .includes(`osd.${id}`),
    );
  const ids = osdMap.osds.flatMap(({ osd, up, in: isIn }) =>
    up === 1 && isIn === 0 && isWanted(osd) && !mayFail(osd) ? osd : [],
  );
  if (ids.length === 0) return [];
  const unbar = osdMap.flags_set.includes("noin") ? [command`ceph osd unset noin`] : [];
  return [
    {
      // with Rook, that is how a user empties an OSD before its removal
      severity: isRook(seen) ? "warning" : "fault",
      code: "OSDsOut",
      summary: `${sayAre(ids.map((id) => `osd.${id}`))} up but out`,
      help: [
        advise(
          "unless that is to empty a disk, let Ceph use it again",
          ...unbar,
          ...ids.map((id) => command`ceph osd in ${id}`),
        ),
      ],
      explains: ["osd"],
    },
  ];
}

/** An operator that is down explains every status, because none is current. */
export function operatorProblems(seen: Observed, state: OperatorState): Problem[] {
  if (state.type !== "down") return [];
  if (isOperatorStarting(seen, state))
    return [
      {
        severity: "progress",
        code: "OperatorDown",
        summary: "The operator is starting in a new Pod",
        detail: "Ceph keeps running, and changes wait until that Pod is ready",
        help: [helpToWait],
        follows: ["operatorNode", "namespace"],
      },
    ];
  const pod = seen.operator?.pods.find((each) => !isReady(each));
  return groupTroubles([{ name: "The operator", pod, trouble: state.trouble }], () => ({
    severity: "fault",
    code: "OperatorDown",
    fallback: advise(
      "for details",
      command`kubectl -n ${seen.operatorNamespace} describe pod -l app=${operatorName}`,
    ),
    effects: [
      "Ceph keeps running, but nothing is repaired or changed, and the status of every object is stale",
    ],
    explains: ["operator"],
    follows: isRook(seen)
      ? ["operatorNode", "namespace", "recovery"]
      : ["operatorNode", "namespace"],
  }));
}
