import { compareCephVersions, parseCephVersion } from "../../ceph/ceph-version.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { classesOf, hasRegistered } from "../../csi/observe/drivers.ts";
import { type Advice, advise, command } from "../../daemons/diagnosis/advice.ts";
import { sayLabel } from "../../daemons/image/daemon-images.ts";
import { cephVersionLabel } from "../../daemons/labels.ts";
import { labelled } from "../../daemons/lookups.ts";
import { daemonTypes } from "../../kinds/index.ts";
import type { Deployment } from "../../kube/index.ts";
import { sayObjects } from "../../text.ts";
import { concernsSubject, type SubjectStatus, subjectStatus } from "./applications/links.ts";
import { applicationProblems, ownClassProblems } from "./applications/problems.ts";
import { snapshotProblems } from "./applications/snapshot-problems.ts";
import { drainProblems } from "./blocked-drains.ts";
import { cephCauses, cephProblems, obstaclesOf, recordOf } from "./ceph-problems.ts";
import { withComplaints } from "./complaints.ts";
import {
  daemonsAway,
  nodeProblems,
  operatorProblems,
  outProblems,
  recoveryProblems,
  restartProblems,
  shutdownProblems,
  startingProblems,
  troubleProblems,
} from "./daemon-problems.ts";
import { deletionProblems, withholdRemedies } from "./deletion-problems.ts";
import { driverProblems } from "./driver-problems.ts";
import { missingOsdProblems } from "./missing-osds.ts";
import {
  addressProblems,
  emptyMapProblems,
  familyProblems,
  identityProblems,
  leftoverProblems,
  storeProblems,
} from "./mon-problems.ts";
import { networkProblems, withSuspects } from "./network-problems.ts";
import { formatTitles, objectProblems } from "./object-problems.ts";
import { type ObjectState, objectStates } from "./object-states.ts";
import { isUnready, type Observed } from "./observe.ts";
import {
  isRook,
  type OperatorProgram,
  type OperatorState,
  operatorProgram,
  operatorState,
} from "./operator.ts";
import { countPgs } from "./pg-problems.ts";
import {
  groupProblems,
  helpToWait,
  type Problem,
  type ProblemGroup,
  type Severity,
} from "./problems.ts";
import { type Step, stepsOf, type Target } from "./remedy.ts";
import { logProblems } from "./rook-errors.ts";
import { sourceOf } from "./source.ts";
import { unattendedProblems, updateProblems } from "./unfinished-update.ts";
import { refusalProblems, workloadProblems } from "./workload-problems.ts";

/**
 * All that `jackdaw status` says; `--output json` prints it, and docs/troubleshooting.md describes
 * it.
 */
export interface Status {
  /** The severity of the first problem; `healthy` if there are at most notes. */
  readonly state: Exclude<Severity, "note"> | "healthy";
  readonly time: string;
  readonly namespace: string;
  /** The CephCluster. */
  readonly name: string | undefined;
  /**
   * `isLive` is false if the figures are from the CephCluster's status. Undefined if neither Ceph
   * nor a current status has any.
   */
  readonly ceph: { readonly health: string; readonly isLive: boolean } | undefined;
  /** The versions of Ceph that the daemons' Deployments have, the oldest first. */
  readonly versions: readonly string[];
  readonly capacity: { readonly usedBytes: number; readonly totalBytes: number } | undefined;
  readonly placementGroups:
    | { readonly total: number; readonly clean: number; readonly inactive: number }
    | undefined;
  /** Copies of objects that Ceph has yet to make or move; undefined if there are none. */
  readonly recovery: Recovery | undefined;
  readonly daemons: readonly DaemonCount[];
  /** For each type, how many daemons run the newest version; undefined if all do. */
  readonly update: readonly DaemonCount[] | undefined;
  readonly operator: "running" | "down" | "unknown";
  readonly operatorProgram: OperatorProgram | undefined;
  /** What applies the CephCluster, such as `Flux's Kustomization flux-system/storage`. */
  readonly source: string | undefined;
  /**
   * The CSI drivers of the cluster's StorageClasses and of ceph-csi-operator, and on how many nodes
   * each is registered.
   */
  readonly drivers: readonly {
    readonly name: string;
    readonly nodes: number;
    readonly isMissing: boolean;
  }[];
  readonly objects: { readonly total: number; readonly notReady: readonly NotReady[] };
  /**
   * The claim or Pod about which the user has asked. `state` and `problems` then are only its own.
   */
  readonly subject: SubjectStatus | undefined;
  /** The worst first. */
  readonly problems: readonly ToldProblem[];
}

/** Of the daemons of a type. */
export interface DaemonCount {
  readonly type: string;
  readonly ready: number;
  readonly wanted: number;
}

interface Recovery {
  readonly degraded: number;
  readonly misplaced: number;
  readonly copies: number;
  readonly bytesPerSecond: number;
}

type NotReady = Readonly<Record<"kind" | "namespace" | "name" | "reason" | "message", string>>;

/** A problem in words. */
export interface ToldProblem extends Pick<Problem, "severity" | "code" | "summary" | "detail"> {
  readonly since: string | undefined;
  readonly evidence: readonly string[];
  readonly effects: readonly string[];
  readonly claims: readonly string[];
  readonly remedy: readonly Step[];
  /** Whether it concerns only single applications, and not the cluster. */
  readonly isOfTenant: boolean;
}

/**
 * The exit code for scripts: 0 if nobody has to act or wait, 2 if somebody has to, 3 if clients are
 * stopped.
 */
export function exitCodeOf({ state }: Pick<Status, "state">): number {
  return { healthy: 0, warning: 0, progress: 2, fault: 2, outage: 3 }[state];
}

/** The worst problem for which `--wait` waits; undefined if there is none. */
export function awaitedIn({
  problems,
  subject,
}: Pick<Status, "problems" | "subject">): ToldProblem | undefined {
  return problems.find(
    ({ severity, isOfTenant }) =>
      (!isOfTenant || subject !== undefined) && severity !== "warning" && severity !== "note",
  );
}

/** Each problem comes after all that may cause it. */
function problemsOf(
  seen: Observed,
  operator: OperatorState,
  states: readonly ObjectState[],
): Problem[] {
  const isOperatorDown = operator.type === "down";
  const away = daemonsAway(seen);
  const follows = obstaclesOf(seen);
  const { own = [], hindered = [] } = Object.groupBy(away, ({ needsCeph }) =>
    needsCeph && follows.length > 0 ? "hindered" : "own",
  );
  const ofObjects = objectProblems(seen, states, isOperatorDown);
  const ofCluster = [
    ...deletionProblems(seen.deletions, seen.namespace, operator.type === "running" ? [] : states),
    ...clusterProblems(seen),
    ...recoveryProblems(seen),
    ...shutdownProblems(seen),
    ...nodeProblems(seen, away),
    ...ownClassProblems(seen),
    ...storeProblems(seen, away),
    ...emptyMapProblems(seen),
    ...identityProblems(seen),
    ...leftoverProblems(seen),
    ...addressProblems(seen),
    ...familyProblems(seen),
    ...troubleProblems(seen, own),
    ...networkProblems(seen, isOperatorDown),
    ...outProblems(seen),
    ...operatorProblems(seen, operator),
    ...missingOsdProblems(seen),
    ...cephCauses(seen),
    ...ofObjects.causes,
    ...startingProblems(seen, own),
    ...restartProblems(seen),
    ...cephProblems(seen, isOperatorDown),
    ...[...troubleProblems(seen, hindered), ...startingProblems(seen, hindered)].map((each) => ({
      ...each,
      follows: [...follows, ...(each.follows ?? [])],
    })),
    ...refusalProblems(seen),
    ...driverProblems(seen),
    ...drainProblems(seen, isRook(seen)),
    ...(isRook(seen) && !isOperatorDown ? unattendedProblems(seen) : []),
    ...updateProblems(seen),
  ].map((problem) => withComplaints(problem, seen.complaints));
  const all = [
    ...ofCluster,
    ...workloadProblems(seen, ofCluster),
    ...gapProblems(seen),
    ...ofObjects.effects,
    ...applicationProblems(seen),
    ...snapshotProblems(seen),
  ];
  return [...all.map((problem) => withSuspects(problem, seen)), ...logProblems(seen, all)];
}

/**
 * The status of what was observed. `access` has the flags with which the user has reached
 * Kubernetes.
 */
export function decide(seen: Observed, access: Omit<Target, "namespace"> = {}): Status {
  const operator = operatorState(seen);
  const states = objectStates(seen);
  const isOperatorDown = operator.type === "down";
  const problems = groupProblems(
    withholdRemedies(problemsOf(seen, operator, states), seen.deletions),
  )
    .map((group) => tell(group, { ...access, namespace: seen.namespace }))
    .filter((problem) => concernsSubject(seen, problem));
  const worst = problems[0]?.severity ?? "note";
  const notReady = states
    .filter(({ isReady }) => !isReady)
    .map(({ object: { kind, metadata }, reason, message }) => ({
      kind,
      namespace: metadata.namespace,
      name: metadata.name,
      reason,
      message,
    }));
  return {
    state: worst === "note" ? "healthy" : worst,
    time: new Date(seen.now).toISOString(),
    namespace: seen.namespace,
    name: seen.cluster?.metadata.name,
    ...cephFigures(seen, isOperatorDown),
    ...daemonFigures(seen),
    operator: operator.type,
    operatorProgram: operatorProgram(seen),
    source: seen.cluster && sourceOf(seen.cluster),
    drivers: driverFigures(seen),
    objects: { total: states.length, notReady },
    subject: subjectStatus(seen),
    problems,
  };
}

function clusterProblems({ cluster, clusters, namespace }: Observed): Problem[] {
  if (cluster !== undefined || clusters === undefined) return [];
  const others = [...new Set(clusters.map(({ metadata }) => metadata.namespace))]
    .sort()
    .slice(0, 3);
  const help = others.map((other) =>
    advise("choose the namespace of one", command`jackdaw status -n ${other}`),
  );
  const fallback = advise(
    "create one, as docs/install.md describes; to check the installation",
    command`jackdaw check`,
  );
  return [
    {
      severity: "fault",
      code: "ClusterMissing",
      summary: `There is no CephCluster in namespace ${namespace}`,
      help,
      fallback,
      explains: ["cluster"],
      follows: ["namespace"],
    },
  ];
}

/** A user who cannot see the CephCluster must not be told that it is well. */
function gapProblems({ gaps, clusters }: Observed): Problem[] {
  if (gaps.length === 0) return [];
  const rights = [
    ...new Set(
      gaps.flatMap((gap) => ("right" in gap ? `${gap.right.verb} ${gap.right.resource}` : [])),
    ),
  ].sort();
  const [failure] = gaps.flatMap((gap) => ("words" in gap ? gap.words : []));
  const why = [
    ...(rights.length === 0 ? [] : [`you may not ${sayObjects(rights)}`]),
    ...(failure === undefined ? [] : [failure]),
  ];
  const help =
    rights.length === 0
      ? advise("try again", command`jackdaw status`)
      : advise(
          "ask an administrator for these rights; to list yours",
          command`kubectl auth can-i --list`,
        );
  const isBlind = clusters === undefined || failure !== undefined;
  return [
    {
      severity: isBlind ? "fault" : "warning",
      code: "Incomplete",
      summary: `This status is incomplete: ${why.join("; ")}`,
      help: [help],
      effects: [...new Set(gaps.flatMap(({ unchecked }) => unchecked ?? []))]
        .sort()
        .map((what) => `Not checked: ${what}`),
    },
  ];
}

/** Whether the steps of `help` already have the command of a last resort, apart from its flags. */
function repeats(lastResort: Advice, help: readonly Advice[]): boolean {
  const namesOf = ({ commands = [] }: Advice) =>
    commands.map(({ program, args }) => `${program} ${args[0]}`);
  return namesOf(lastResort).some((name) => help.flatMap(namesOf).includes(name));
}

function tell({ severity, cause, effects }: ProblemGroup, target: Target): ToldProblem {
  const { code, summary, detail, since } = cause;
  // waiting is no remedy for work that has an effect for which a user has to act
  const isWorse = severity !== cause.severity && cause.help.includes(helpToWait);
  const { help, fallback } =
    (isWorse ? effects.find((each) => each.severity === severity) : undefined) ?? cause;
  const own = stepsOf(help, target);
  const hasCommand = own.some(({ commands }) => commands.length > 0);
  const more = [
    ...(hasCommand || fallback === undefined ? [] : [fallback]),
    ...[cause, ...effects]
      .flatMap(({ lastResort }) => lastResort ?? [])
      .filter((each) => !repeats(each, help)),
  ];
  const titles = effects.flatMap(({ objects = [] }) => objects);
  const kinds = [...Map.groupBy(titles, (title) => title.split(" ")[0]).values()].map(formatTitles);
  const checks = effects.filter(({ isCheck }) => isCheck).map((check) => check.code);
  const told = effects.filter(
    (each) => each.objects === undefined && (each.isCheck !== true || each.severity === "outage"),
  );
  return {
    severity,
    code,
    summary,
    detail: detail || undefined,
    since: since === undefined ? undefined : new Date(since).toISOString(),
    evidence: cause.evidence ?? [],
    effects: [
      ...(cause.effects ?? []),
      ...told.map((each) => each.summary),
      ...(kinds.length === 0 ? [] : [`Not Ready: ${kinds.join("; ")}`]),
      ...(checks.length === 0 ? [] : [`Ceph reports ${checks.join(", ")}`]),
    ],
    claims: [...new Set([cause, ...effects].flatMap(({ claims = [] }) => claims))].sort(),
    remedy: [...own, ...stepsOf(more, target)],
    isOfTenant: [cause, ...effects].every(({ isOfTenant }) => isOfTenant === true),
  };
}

/** The fields that `ceph status` has only while there is something to recover. */
type Recovering = Partial<
  Record<`${"degraded" | "misplaced"}_${"objects" | "total"}` | "recovering_bytes_per_sec", number>
>;

function cephFigures(
  seen: Observed,
  isOperatorDown: boolean,
): Pick<Status, "ceph" | "capacity" | "placementGroups" | "recovery"> {
  const capacityOf = (usedBytes = 0, totalBytes = 0) =>
    totalBytes === 0 ? undefined : { usedBytes, totalBytes };
  if (seen.ceph.type !== "answered") {
    const hasNoQuorum = seen.ceph.type === "silent" && !seen.ceph.hasMajority;
    const { health, capacity } = (hasNoQuorum ? undefined : recordOf(seen, isOperatorDown)) ?? {};
    const ceph = health === undefined ? undefined : { health, isLive: false };
    return {
      ceph,
      capacity: capacityOf(capacity?.bytesUsed, capacity?.bytesTotal),
      placementGroups: undefined,
      recovery: undefined,
    };
  }
  const { health } = seen.ceph.health.status;
  const pgmap: CephStatus["pgmap"] & Recovering = seen.ceph.health.status.pgmap;
  const {
    degraded_objects: degraded = 0,
    misplaced_objects: misplaced = 0,
    recovering_bytes_per_sec: bytesPerSecond = 0,
  } = pgmap;
  const copies = pgmap.degraded_total ?? pgmap.misplaced_total ?? 0;
  return {
    ceph: { health: health.status, isLive: true },
    capacity: capacityOf(pgmap.bytes_used, pgmap.bytes_total),
    placementGroups: countPgs(seen.ceph.health.status),
    recovery:
      degraded + misplaced > 0 ? { degraded, misplaced, copies, bytesPerSecond } : undefined,
  };
}

function daemonFigures({
  deployments,
  ceph,
}: Observed): Pick<Status, "daemons" | "versions" | "update"> {
  const status = ceph.type === "answered" ? ceph.health.status : undefined;
  // a daemon may run and still not serve
  const serving: Readonly<Record<string, number | undefined>> = {
    mon: status?.quorum.length,
    osd: status?.osdmap.num_up_osds,
  };
  const labelOf = ({ metadata }: Deployment) => metadata.labels?.[cephVersionLabel];
  const versions = [...new Set(deployments.flatMap((each) => labelOf(each) ?? []))]
    .flatMap((label) => {
      const version = parseCephVersion(label);
      return version === undefined ? [] : [{ label, version }];
    })
    .sort((a, b) => compareCephVersions(a.version, b.version))
    .map(({ label }) => label);
  const countsOf = (readyOf: (deployment: Deployment) => number): DaemonCount[] =>
    daemonTypes.flatMap(({ type, app }) => {
      const all = labelled(deployments, "app", app);
      const wanted = all.reduce((sum, { spec }) => sum + Math.max(spec?.replicas ?? 1, 1), 0);
      const ready = all.reduce((sum, each) => sum + readyOf(each), 0);
      return wanted === 0
        ? []
        : [{ type, ready: Math.min(ready, wanted, serving[type] ?? wanted), wanted }];
    });
  const readyOf = (deployment: Deployment) => deployment.status?.readyReplicas ?? 0;
  const updatedOf = (each: Deployment) =>
    labelOf(each) === versions.at(-1) && !isUnready(each) ? readyOf(each) : 0;
  return {
    versions: versions.map(sayLabel),
    daemons: countsOf(readyOf),
    update: versions.length > 1 ? countsOf(updatedOf) : undefined,
  };
}

function driverFigures({ csi, nodes, namespace }: Observed): Status["drivers"] {
  const names = [
    ...classesOf(csi.classes, namespace).map(({ provisioner }) => provisioner),
    ...csi.drivers.map(({ metadata }) => metadata.name),
  ];
  return [...new Set(names)].sort().map((name) => ({
    name,
    nodes: nodes.filter((node) => hasRegistered(node, name)).length,
    isMissing: csi.lack?.provisioners.includes(name) === true,
  }));
}
