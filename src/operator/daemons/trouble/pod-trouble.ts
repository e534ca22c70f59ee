import { type Node, namespaceOf, type Pod, type Stored } from "../../../library/kube/index.ts";
import { isEndByReboot } from "../pod/is-end-by-reboot.ts";
import { isReady, readySince, timeOf } from "../pod/pods.ts";
import { hostnameOf } from "../pod/schedulable-nodes.ts";
import { type Advice, advise, command, type Help, sayHelp } from "./advice.ts";
import { explainExit } from "./explain-exit.ts";
import { lastWords, remedyFor } from "./last-words.ts";
import { conditionsAgainst, unwellNodeFor } from "./node-pressure.ts";
import { fenceTrouble, nodeTrouble } from "./node-trouble.ts";
import type { AnswerCodes } from "./script-answer.ts";
import type { SettingFields } from "./setting-fields.ts";
import type { Trouble } from "./trouble.ts";
import { mayBeKilled, type Warning } from "./warnings.ts";

type ContainerStatus = NonNullable<NonNullable<Pod["status"]>["containerStatuses"]>[number];

/** What is known in addition to the Pod itself. */
export interface Surroundings {
  /** Milliseconds since 1970. */
  readonly now: number;
  readonly nodes?: readonly Stored<Node>[];
  /** The fields of the spec that configure the Pod. */
  readonly fields: SettingFields;
  /** The last warning event about the Pod. */
  readonly warning?: Warning | undefined;
}

/**
 * Milliseconds for which a termination counts: the kubelet restarts a crash-looping container every
 * 5 minutes.
 */
const recentMs = 600_000;
/**
 * Milliseconds that a kubelet gets to remove a Pod after its deletion time, which is the present if
 * the grace period is cut short.
 */
const removalMs = 30_000;
/** Milliseconds within which a back-off ends that follows a reboot: it starts again at 10 s. */
const backOffAfterRebootMs = 60_000;
/** Waiting reasons of a container that is starting normally. */
const onItsWay: ReadonlySet<string | undefined> = new Set(["ContainerCreating", "PodInitializing"]);
const imageReasons: ReadonlySet<string | undefined> = new Set([
  "ErrImagePull",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName",
  "RegistryUnavailable",
  "ImageInspectError",
]);

/** The statuses of a Pod's containers, the init containers first. */
const containersOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/** Whether the Pod's node has failed to pull one of its images. */
export const lacksImage = (pod: Pod): boolean =>
  containersOf(pod).some(({ state }) => imageReasons.has(state?.waiting?.reason));

/** The answers of own-address.sh, which starts daemons of all types. */
export const addressCodes = { noAddress: ["family", "addresses"] } as const satisfies AnswerCodes;

/** What keeps a Pod from running; undefined if nothing is wrong (yet). */
export function podTroubleOf(
  pod: Stored<Pod>,
  { now, nodes = [], warning, fields }: Surroundings,
): Trouble | undefined {
  const pinned = pod.spec?.nodeSelector?.["kubernetes.io/hostname"];
  const node = nodes.find((n) =>
    pod.spec?.nodeName === undefined
      ? hostnameOf(n) === pinned
      : n.metadata.name === pod.spec.nodeName,
  );
  const lost = node && !isReady(pod) ? (nodeTrouble(node) ?? fenceTrouble(node)) : undefined;
  const ending = endingTrouble(pod, now, lost);
  if (ending !== undefined || pod.metadata.deletionTimestamp !== undefined) return ending;
  const scheduled = pod.status?.conditions?.find((c) => c.type === "PodScheduled");
  if (lost !== undefined)
    return { ...lost, what: `waits for ${node?.metadata.name ?? "its node"}, which ${lost.what}` };
  const isRefusedByOwnNode = scheduled?.status === "False" && node?.spec?.unschedulable !== true;
  const [condition] =
    node && isRefusedByOwnNode
      ? conditionsAgainst(pod.spec?.tolerations, node).filter(Boolean)
      : [];
  if (node !== undefined && condition !== undefined)
    return {
      ...condition,
      code: "unschedulable",
      what: `waits for ${node.metadata.name}, which ${condition.what}`,
    };
  if (scheduled?.status === "False")
    return {
      code: "unschedulable",
      what: "cannot be scheduled",
      since: timeOf(scheduled.lastTransitionTime) ?? readySince(pod),
      detail: schedulingDetail(scheduled.message ?? scheduled.reason ?? "no reason given", pod),
      help: schedulingHelp(scheduled.message ?? "", fields, pod, { node, nodes }),
    };
  if (pod.status?.phase === "Failed" && pod.status.reason === "DeadlineExceeded")
    return {
      what: "exceeded its deadline",
      since: readySince(pod),
      detail: `${(pod.spec?.activeDeadlineSeconds ?? 0) / 60} minutes`,
      help: "check the kernel log of its node: a disk may be hanging",
    };
  if (pod.status?.phase === "Failed" && pod.status.reason !== undefined)
    return {
      what:
        pod.status.reason === "Evicted"
          ? "was evicted"
          : `was rejected by its node (${pod.status.reason})`,
      since: readySince(pod),
      detail: pod.status.message,
      help: "free resources on the node",
    };
  for (const container of containersOf(pod)) {
    const trouble = containerTrouble(pod, container, { now, fields, warning });
    if (trouble !== undefined) return trouble;
  }
  return warning && !isReady(pod) ? warningTrouble(pod, warning, fields) : undefined;
}

/**
 * A Pod that is past its deletion time and still exists: no other Pod may use its data until it is
 * gone.
 */
function endingTrouble(
  pod: Stored<Pod>,
  now: number,
  lost: Trouble | undefined,
): Trouble | undefined {
  const due = timeOf(pod.metadata.deletionTimestamp);
  if (due === undefined || now < due) return undefined;
  if (lost !== undefined)
    return {
      ...lost,
      what: `has a Pod that cannot terminate on ${pod.spec?.nodeName ?? ""}, which ${lost.what}`,
    };
  if (now < due + removalMs) return undefined;
  return {
    what: "has a Pod that is stuck terminating",
    since: due,
    detail: `Pod ${pod.metadata.name} on ${pod.spec?.nodeName ?? ""}`,
    help: "check why its kubelet cannot terminate it, for example because a disk hangs",
  };
}

function containerTrouble(
  pod: Stored<Pod>,
  container: ContainerStatus,
  { now, fields, warning }: Pick<Surroundings, "now" | "fields" | "warning">,
): Trouble | undefined {
  const why = container.state?.waiting;
  const ended = [container.state?.terminated, container.lastState?.terminated].find(
    (state) => state !== undefined,
  );
  const since = readySince(pod);
  const image = container.image || pod.spec?.containers[0]?.image || "";
  if (why?.reason !== undefined && imageReasons.has(why.reason))
    return {
      what: `cannot pull its image ${image}`,
      since,
      detail:
        why.reason === "ErrImageNeverPull" || why.reason === "InvalidImageName"
          ? why.reason
          : imageDetail(why.message, image),
      help: "correct the image, or give the node access to its registry; Kubernetes retries at least every 5 minutes",
    };
  const awaitsRestart = pod.status?.phase !== "Failed" && awaitsRestartAfterReboot(container, now);
  const endsNow =
    ended !== undefined && !awaitsRestart && !container.ready && endsAgain(container, now);
  if (endsNow && ended.reason === "OOMKilled")
    return { what: "was OOMKilled", since, ...lackOfMemory(pod, container.name, fields) };
  const isStopped =
    warning?.reason === "Unhealthy" && container.restartCount > 0 && mayBeKilled(ended);
  if (endsNow && isStopped) {
    const words = lastWords(ended.message);
    const trouble = warningTrouble(pod, warning, fields, container.name);
    return {
      ...trouble,
      what: "is restarted by its failing probe",
      detail: `${trouble.detail}${words === undefined ? "" : `; ${words}`}`,
    };
  }
  if (endsNow && (ended.exitCode !== 0 || why?.reason === "CrashLoopBackOff")) {
    const words = lastWords(ended.message);
    const { how, code } = exitOf(ended);
    const hasRestarted = (container.restartCount ?? 0) > 0;
    const trouble = {
      what: hasRestarted ? "is crash-looping" : "terminated",
      since,
      detail: `${how}${words === undefined ? "" : `: ${words}`}`,
      help: remedyFor(words) ?? [seeLog(pod, container.name, hasRestarted)],
      exit: { how, code, message: ended.message ?? "", namespace: namespaceOf(pod) },
    };
    return explainExit(trouble, addressCodes, ({ family, addresses }) => ({
      what: `Kubernetes assigns Pods no ${family} address here (this Pod has ${addresses})`,
      help: "set spec.network.ipFamily of the CephCluster to a family that Pods have",
    }));
  }
  if (why?.reason === undefined || onItsWay.has(why.reason)) return undefined;
  if (awaitsRestart && why.reason === "CrashLoopBackOff") return undefined;
  return {
    what: "cannot start",
    since,
    detail: `${why.reason}${why.message ? `: ${why.message}` : ""}`,
    help: remedyFor(why.message) ?? "create the missing object",
  };
}

/** Whether a reboot has ended a container, and the kubelet is about to start it again. */
function awaitsRestartAfterReboot({ state, lastState }: ContainerStatus, now: number): boolean {
  const ended = state?.terminated ?? lastState?.terminated;
  const backsOffTooLong =
    state?.waiting?.reason === "CrashLoopBackOff" &&
    now - (timeOf(ended?.finishedAt) ?? 0) > backOffAfterRebootMs;
  return isEndByReboot(ended) && !backsOffTooLong;
}

/**
 * Whether a container's termination needs attention. A container that was restarted does not until
 * it has terminated twice recently.
 */
function endsAgain({ state, lastState, restartCount }: ContainerStatus, now: number): boolean {
  if (state?.running === undefined && !onItsWay.has(state?.waiting?.reason)) return true;
  const last = timeOf(lastState?.terminated?.finishedAt);
  return restartCount > 1 && last !== undefined && now - last < recentMs;
}

/**
 * The trouble in Kubernetes' own warning event about a Pod whose status names none. `killed` is the
 * container that a probe has ended.
 */
function warningTrouble(
  pod: Stored<Pod>,
  { reason, message }: Warning,
  { probes }: SettingFields,
  killed?: string,
): Trouble {
  const since = readySince(pod);
  const probe = /(Liveness|Readiness) probe/.exec(message)?.[1]?.toLowerCase() ?? "startup";
  const lengthen =
    probes === undefined
      ? []
      : [advise(`if the node is only slow, lengthen ${probes}.${probe}Probe`)];
  const known = remedyFor(message);
  if (reason === "Unhealthy")
    return {
      code: "failsProbe",
      what: "fails its probe",
      since,
      detail: probeDetail(message),
      help: [
        ...(known === undefined ? [] : [advise(known)]),
        seeLog(pod, killed, killed !== undefined),
        ...lengthen,
      ],
    };
  return {
    what: "cannot start",
    since,
    detail: message,
    help: known ?? "fix this error; Kubernetes retries automatically",
  };
}

/**
 * The probes of daemons ask the admin socket with Python, whose error the kubelet quotes, often
 * with a traceback.
 */
function probeDetail(message: string): string {
  const [, intro, output] =
    /^(.*? probe failed: )((?:Traceback |\S+\.asok: ).*)$/s.exec(message.trim()) ?? [];
  if (intro === undefined || output === undefined) return message;
  const error = output.slice(output.lastIndexOf("\n") + 1);
  if (/No such file or directory|Connection refused/.test(error))
    return `${intro}the daemon has not opened its admin socket`;
  return (
    intro + (error.endsWith("timed out") ? "the daemon does not answer on its admin socket" : error)
  );
}

function exitOf({
  exitCode,
  signal,
  reason,
}: {
  exitCode: number;
  signal?: number | undefined;
  reason?: string | undefined;
}): { readonly how: string; readonly code?: number } {
  if (reason === "ContainerCannotRun" || reason === "StartError")
    return { how: `it could not be started (exit code ${exitCode})` };
  return signal ? { how: `signal ${signal}` } : { how: `exit code ${exitCode}`, code: exitCode };
}

function imageDetail(message: string | undefined, image: string): string | undefined {
  const text = (message ?? "")
    .replace(/^Back-off pulling image "[^"]*":? ?/, "")
    .replace(/^ErrImagePull: /, "");
  const last = text
    .split(
      /(?:failed to pull and unpack image "[^"]*": |failed to resolve reference "[^"]*": |rpc error: code = \w+ desc = )/,
    )
    .at(-1);
  return last === undefined || last === "" || last === image ? undefined : last;
}

/** Without a name, kubectl reads the log of the Pod's first container, which may be well. */
function seeLog(pod: Pod, container: string | undefined, isOfLastRun: boolean): Advice {
  const isFirst = container === undefined || container === pod.spec?.containers[0]?.name;
  const namespace = namespaceOf(pod);
  const { name } = pod.metadata;
  const logs = isFirst
    ? command`kubectl logs -n ${namespace} ${name}`
    : command`kubectl logs -n ${namespace} ${name} -c ${container}`;
  return advise("see", isOfLastRun ? { ...logs, args: [...logs.args, "--previous"] } : logs);
}

function lackOfMemory(
  { spec }: Pod,
  container: string,
  { resources }: SettingFields,
): Pick<Trouble, "detail" | "help"> {
  const limit = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].find(
    ({ name }) => name === container,
  )?.resources?.limits?.["memory"];
  if (limit !== undefined)
    return { detail: `its limit is ${limit}`, help: `raise ${resources}.limits.memory` };
  const useLess =
    container === "osd"
      ? `set ${resources}.limits.memory or lower osd_memory_target, so that it caches less`
      : undefined;
  return {
    detail: "its node has no memory left",
    help: `free resources on the node, or ${useLess ?? `reserve memory with ${resources}.requests.memory`}`,
  };
}

/**
 * The scheduler's message without its remarks on preemption and on nodes that the Pod is not meant
 * for.
 */
function schedulingDetail(message: string, pod: Pod): string {
  const [own = ""] = message.split(/\.? (?:preemption: |no new claims)/);
  const pinned = pod.spec?.nodeSelector?.["kubernetes.io/hostname"];
  const colon = own.indexOf(": ");
  const [intro, reasons] = colon < 0 ? [own, ""] : [own.slice(0, colon), own.slice(colon + 2)];
  const left = reasons
    .split(", ")
    .filter((reason) => !/didn't match Pod's node affinity/.test(reason));
  return pinned === undefined || left.length === 0 || left[0] === ""
    ? own
    : `${intro}: ${left.join(", ")}`;
}

/** Whether the scheduler's message says that another Pod keeps this one off a node. */
export const isPodInTheWay = (message: string): boolean =>
  /anti-affinity rules|free ports/.test(message);

/** Whether the scheduler's message says that a node has no room for this Pod. */
export const lacksRoom = (message: string): boolean => /Insufficient|Too many pods/.test(message);

function schedulingHelp(
  message: string,
  fields: SettingFields,
  pod: Pod,
  { node, nodes }: { readonly node: Node | undefined; readonly nodes: readonly Stored<Node>[] },
): Help {
  if (lacksRoom(message)) return `free resources on a node, or lower ${fields.resources}.requests`;
  if (/unbound immediate PersistentVolumeClaims|available persistent volumes to bind/.test(message))
    return "its PVC has no volume: check the PVC's StorageClass, and that a free volume has its size and mode";
  const pinned = pod.spec?.nodeSelector?.["kubernetes.io/hostname"];
  // the scheduler looks at other Pods only on a node that fits otherwise, so a taint or a cordon in
  // the message is that of another node
  if (pinned !== undefined && isPodInTheWay(message))
    return `it can run only on ${pinned}, where another Pod is in its way: move that Pod, unless it is ending or is a mon of any cluster`;
  // the message also counts the taints of nodes that the Pod is not meant for
  const isCordoned = node?.spec?.unschedulable === true && /unschedulable/.test(message);
  if (/untolerated taint/.test(message) && !isCordoned) return taintHelp(pod, nodes, fields);
  if (/unschedulable/.test(message))
    return pinned === undefined
      ? "uncordon a node"
      : [advise("", command`kubectl uncordon ${pinned}`)];
  if (pinned !== undefined) return `it can run only on ${pinned}: bring that node back`;
  const help = `bring back a matching node, or change ${fields.placement}`;
  const hasClaim = pod.spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim);
  return hasClaim ? `${help}, unless the node affinity of its volume is the obstacle` : help;
}

/** The scheduler's message does not say which taint is in the way, so the nodes have to. */
function taintHelp(pod: Pod, nodes: readonly Stored<Node>[], { placement }: SettingFields): Help {
  const unwell = unwellNodeFor(pod, nodes);
  if (unwell !== undefined) {
    const { what, help } = unwell.trouble;
    return `${unwell.name} ${what}${help.length === 0 ? "" : `: ${sayHelp(help)}`}`;
  }
  return nodes.length > 0
    ? `remove the taint, or tolerate it in ${placement}.tolerations`
    : `repair a node that is not ready or under pressure; tolerate any other taint in ${placement}.tolerations`;
}
