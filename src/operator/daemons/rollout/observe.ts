import type { Deployment, Named, Pod, Stored } from "../../../library/kube/index.ts";
import { stateOf } from "../daemon-state.ts";
import type { DaemonType } from "../daemon-type.ts";
import { appOf } from "../labels.ts";
import { named } from "../lookups.ts";
import { daemonRunsSince } from "../pod/daemon-container.ts";
import { creationFailure, hasEnded, isReady, isRolling } from "../pod/pods.ts";
import { exceededLimits, quotaUse } from "../pod/quota-use.ts";
import { keepingUsersStop } from "../pod/scale.ts";
import { podInTheWay } from "../pod/stuck-pods.ts";
import { keepingUsersSecurity } from "../pod/users-security.ts";
import { deploymentTrouble } from "../trouble/daemon-trouble.ts";
import { keepingRecord } from "./change-record.ts";
import type { RolloutState } from "./decide.ts";
import { type Lack, lackOf } from "./lack.ts";

/** A daemon, the Deployment it should have now, and the one it has. */
export interface BuiltDaemon {
  /** `mon.a`, `osd.3` */
  readonly daemon: string;
  /**
   * The same as `found` if that lacks nothing: a pass then holds no second Deployment for each of
   * thousands of OSDs.
   */
  readonly wanted: Named<Deployment>;
  readonly found: Stored<Deployment> | undefined;
  readonly lacks: Lack;
}

/** Compares a daemon's wanted Deployment with the one of its name. */
export function compared(
  daemon: string,
  built: Named<Deployment>,
  deployments: readonly Stored<Deployment>[],
): BuiltDaemon {
  const [found] = named(deployments, built.metadata.name);
  const wanted = keepingRecord(keepingUsersStop(keepingUsersSecurity(built, found), found), found);
  const lacks = lackOf(wanted, found);
  return {
    daemon,
    wanted: lacks === "nothing" && found !== undefined ? found : wanted,
    found,
    lacks,
  };
}

/** Those of the daemons that have these names. */
export function among(daemons: readonly BuiltDaemon[], names: readonly string[]): BuiltDaemon[] {
  const asked = new Set(names);
  return daemons.filter(({ daemon }) => asked.has(daemon));
}

/** What Ceph and the kind know about the daemons. */
export interface DaemonFacts {
  readonly type: DaemonType;
  /** Whether Ceph reports the daemon up. Ceph knows this before Kubernetes has run its probes. */
  readonly serves: (daemon: string) => boolean;
  /**
   * Whether a daemon that is up has no transition in progress, such as taking over a rank; true for
   * all if absent.
   */
  readonly isSteady?: (daemon: string) => boolean;
  /** Whether it must be back before another daemon is stopped; true for all if absent. */
  readonly isAwaited?: (daemon: string) => boolean;
  /** Daemons whose Deployments did not change when the wanted one was applied; none if absent. */
  readonly asGiven?: ReadonlySet<string>;
  /** Daemons whose Deployments the API server has just rejected; none if absent. */
  readonly isRejected?: (daemon: string) => boolean;
  /** Whether it runs, but cannot serve before its Deployment changes; false for all if absent. */
  readonly isStuck?: (daemon: string) => boolean;
  /** Whether its Pod has something that a new one could not get; false for all if absent. */
  readonly keepsPod?: (daemon: string) => boolean;
  /** Whether its container waits on a Ready node; false for all if absent. */
  readonly isHalted?: (daemon: string) => boolean;
  /** Daemons with the same key get the same change; one success proves it for all. */
  readonly changeKey?: (daemon: string) => string;
}

/** A container that has run for so many milliseconds is in no crash loop. */
const steadyMs = 30_000;

/**
 * Milliseconds without a Pod after which a daemon counts as lacking quota. By then Ceph's reports
 * show that it is down.
 */
const withoutPodMs = 60_000;

/** The resources of a used-up quota that have long kept a Deployment from getting its Pod. */
function lackedResources(found: Deployment | undefined, now: number): string[] {
  const { message = "", since = now } = (found && creationFailure(found)) ?? {};
  return now - since < withoutPodMs ? [] : exceededLimits(message).map(({ resource }) => resource);
}

/** The state of each daemon. `now` is in milliseconds since 1970. */
export function statesOf(
  { pods, now }: { readonly pods: readonly Stored<Pod>[]; readonly now: number },
  daemons: readonly BuiltDaemon[],
  facts: DaemonFacts,
): RolloutState[] {
  const { type, serves, isSteady, isAwaited, isStuck, keepsPod, changeKey, asGiven, isRejected } =
    facts;
  const podsOf = Map.groupBy(
    pods.filter((each) => appOf(each) === type.app),
    ({ metadata }) => `${type.type}.${metadata.labels?.["ceph_daemon_id"] ?? ""}`,
  );
  const lacked = [...new Set(daemons.flatMap(({ found }) => lackedResources(found, now)))];
  return daemons.map(({ daemon, lacks, wanted, found }) => {
    const known = {
      daemon,
      serves: serves(daemon),
      isAwaited: isAwaited?.(daemon) ?? true,
      changeKey: changeKey?.(daemon),
      isRejected: isRejected?.(daemon) ?? false,
      isStuck: isStuck?.(daemon) ?? false,
      keepsPod: keepsPod?.(daemon) ?? false,
    };
    if (found === undefined) return { ...known, lacks: "deployment", isBack: false };
    const state = stateOf(found, { now, pods });
    // no daemon waits for one that a user holds
    const runs = state.type === "held" ? state.isUp : state.type === "serving";
    const isStopped = found.spec?.replicas === 0 || (state.type === "held" && !state.isUp);
    const own = podsOf.get(daemon) ?? [];
    const isBack = runs && known.serves && (isSteady?.(daemon) ?? true);
    // a Pod within its grace period may keep its successor waiting; no change fixes that
    const isReplaced = own.some(
      ({ metadata: { deletionTimestamp: end } }) => end !== undefined && Date.parse(end) > now,
    );
    // a change fixes neither a lost node nor a Pod that is stuck terminating: both stay out of the
    // diagnosis
    const staying = own.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    // a ready Pod has no trouble, whatever terminated it before: during an election Ceph reports no
    // mon, although each may serve of several Pods, each counts: the next change may repair a
    // roll-out that is stuck
    const judged = isRolling(found) ? staying.filter((pod) => !isReady(pod)) : staying;
    const isFine = isBack || (!isStopped && (isReplaced || judged.some(isReady)));
    const trouble = isFine
      ? undefined
      : deploymentTrouble(found, judged, { now, fields: type.fields });
    const hasPod = staying.some((pod) => !hasEnded(pod));
    const hasPodToLose = hasPod && (known.serves || trouble === undefined);
    const formerPod = hasPodToLose ? podInTheWay(found, own) : undefined;
    const useOf = ({ spec }: Deployment, resource: string) =>
      quotaUse(spec?.template.spec, resource);
    return {
      ...known,
      isHalted: trouble !== undefined && facts.isHalted?.(daemon) === true,
      staysRunning: staying.some((pod) => now - (daemonRunsSince(pod) ?? now) >= steadyMs),
      lacksQuota: !known.serves && lackedResources(found, now).length > 0,
      freesQuota: lacked.some((resource) => useOf(wanted, resource) < useOf(found, resource)),
      isStopped,
      isPaused: state.type === "held" && state.by === "pause",
      lacks: asGiven?.has(daemon) === true ? "nothing" : lacks,
      isBack,
      lacksPod: !hasPod && !isReplaced && (found.status?.replicas ?? 0) === 0,
      ...(formerPod ? { formerPod } : {}),
      ...(trouble ? { trouble } : {}),
    };
  });
}
