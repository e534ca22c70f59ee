import {
  applyWhenDifferent,
  Deployment,
  type Kind,
  type KubeObject,
  type OwnerReference,
  type Stored,
} from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import type { CephStatus, CephVersions } from "../../ceph/commands/cluster.ts";
import { named } from "../../daemons/lookups.ts";
import { applier } from "../../daemons/names.ts";
import type { EarlierRestart } from "../../daemons/rollout/hold.ts";
import { explainUndoneEdit, undoneEdit } from "../../daemons/rollout/undone-edit.ts";
import { restartsBefore } from "../child-daemons/restarts-before.ts";
import type { OperatorDependencies } from "../dependencies.ts";
import type { KindEvent } from "./findings.ts";

/**
 * What a pass over one object has seen at its start. Steps do not change it. A kind may extend it.
 */
export interface World<T extends KubeObject = KubeObject> {
  /** Milliseconds since 1970, read once for each pass. */
  readonly now: number;
  readonly object: Stored<T>;
  /** The CephCluster to which the object belongs, or the object itself. */
  readonly cluster: Stored<CephCluster>;
  /** The cluster's Deployments, by the label `rook_cluster`. */
  readonly deployments: readonly Stored<Deployment>[];
  readonly operatorNamespace: string;
  /** Undefined while Ceph does not answer. */
  readonly ceph?: ObservedCeph;
}

/** The world of an object that belongs to a CephCluster. Its steps run only while Ceph answers. */
export interface ChildWorld<T extends KubeObject = KubeObject>
  extends World<T>,
    Pick<OperatorDependencies, "daemonTypes" | "hostAccess"> {
  readonly namespace: string;
  readonly name: string;
  /** Owner reference to the object, for objects that are deleted with it. */
  readonly owner: OwnerReference;
  readonly ceph: ObservedCeph;
}

/** The output of `ceph status`, and of `ceph versions` if the kind asks for it and Ceph answers. */
export interface ObservedCeph {
  readonly status: CephStatus;
  readonly versions?: CephVersions;
}

/**
 * The clients through which a pass over one object acts. `kube` and `ceph` change nothing once the
 * object is gone or has a newer spec; see `guarded`. A kind may extend it.
 */
export interface Act
  extends Pick<
    OperatorDependencies,
    "kube" | "live" | "log" | "random" | "hasCsi" | "inTurn" | "opponentOver"
  > {
  readonly signal: AbortSignal;
  /** Use it only if the world shows that Ceph answers. */
  readonly ceph: Ceph;
  /** Applies `object` if it differs, and warns if that undoes an edit of a daemon's Deployment. */
  readonly apply: <T extends KubeObject>(kind: Kind<T>, object: T) => Promise<Stored<T>>;
  /**
   * Logs an event about the object, and records it, at once. It is for `gate`, and for acts that
   * may leave the status as it is. Other events follow a change of the status, as `notes` of a step.
   */
  readonly record: (event: KindEvent) => void;
  /**
   * Pauses between two samples of something that only its change reveals. To wait for an event, a
   * step returns `waiting` instead. Rejects if the pass is aborted.
   */
  readonly pause: (ms: number) => Promise<void>;
  /** What has to happen to the types of daemons with a lower turn; undefined if nothing. */
  readonly restartsBefore: (turn: number) => Promise<EarlierRestart | undefined>;
}

/**
 * Logs an event and records it. Kubernetes keeps an event for an hour, and refuses it in a namespace
 * that is being deleted.
 */
export function recordEvent(
  { log, events }: OperatorDependencies,
  object: KubeObject,
  event: KindEvent<string>,
): void {
  log[event.type === "Warning" ? "warn" : "info"](event.message, { event: event.reason });
  events.record(object, event);
}

/** The `Act` of a pass over `object` in `cluster`; `kube` and `ceph` are its guarded clients. */
export function actOf(
  deps: OperatorDependencies,
  { object, cluster, deployments }: Pick<World, "object" | "cluster" | "deployments">,
  { kube, ceph, signal }: Pick<Act, "kube" | "ceph" | "signal">,
): Act {
  const { live, log, random, hasCsi, inTurn, opponentOver } = deps;
  const record: Act["record"] = (event) => recordEvent(deps, object, event);
  const warnOfUndoneEdit = (applied: Deployment): void => {
    const { name, labels } = applied.metadata;
    const [found] = name === undefined ? [] : named(deployments, name);
    const edit = found && undoneEdit({ found, applied }, object, deps.clock.now());
    if (found === undefined || edit === undefined) return;
    const type = deps.daemonTypes.find(({ app }) => app === labels?.["app"]);
    const message = explainUndoneEdit(found.metadata.name, edit, type);
    record({ type: "Warning", reason: "ChangeUndone", message });
  };
  return {
    signal,
    kube,
    live,
    ceph,
    log,
    random,
    hasCsi,
    inTurn,
    ...(opponentOver && { opponentOver }),
    apply: async (kind, wanted) => {
      const { object: applied, changed } = await applyWhenDifferent(kube, kind, wanted, applier);
      if (changed && kind.kind === Deployment.kind) warnOfUndoneEdit(applied);
      return applied as Stored<typeof applied>;
    },
    record,
    pause: (ms) => deps.clock.sleep(ms, signal),
    restartsBefore: (turn) => restartsBefore(turn, deps, { cluster, ceph, signal }),
  };
}
