import type {
  Kind,
  KubeObject,
  KubeReader,
  NamespacedObject,
  ObjectIndex,
  Selector,
  Stored,
} from "../../library/kube/index.ts";
import type { Condition, Request, Result, Trigger } from "../../library/runtime/index.ts";
import type { CrdDefinition } from "../api/crd/crd.ts";
import type { DaemonType } from "../daemons/daemon-type.ts";
import type { OperatorDependencies } from "./dependencies.ts";
import type { DeletionState, PassResult } from "./pass/pass-result.ts";
import type { CommonEvent } from "./status/common-reasons.ts";
import type { EventMeanings, Meanings } from "./status/meanings.ts";
import type { Verdict } from "./status/verdict.ts";

/**
 * A kind that reconcilers read. The operator caches all objects of its own kinds, and of other
 * kinds those described here.
 */
export interface ReadKind {
  readonly kind: Kind;
  /**
   * `homes`: in namespaces with a CephCluster; `everywhere`: in the whole Kubernetes cluster, as
   * for nodes.
   */
  readonly where: "homes" | "everywhere";
  /** Whether to read and cache only objects with the label `rook_cluster`. */
  readonly isLabelled?: boolean;
}

/**
 * Objects that only some clusters have. The operator watches them from the first read on. Until
 * the watch runs, for example while their CRD is missing, each read goes to the API server.
 */
export interface OnDemandKind extends Selector {
  readonly kind: Kind;
  /** `homes`: in namespaces with a CephCluster; `operator`: in the operator's own. */
  readonly where: "homes" | "operator";
}

/** Functions that watches use to trigger passes. */
export interface TriggerContext {
  /** The operator's cache. */
  readonly reader: KubeReader;
  /** Enqueues one object of the kind. */
  readonly enqueue: (request: Request) => void;
  /**
   * Enqueues all objects of the kind in a namespace, or in all if it is missing. A trigger can
   * return its result: no further request.
   */
  readonly triggerNamespace: (namespace?: string) => [];
}

/** Status fields of every kind. */
export interface ManagedStatus {
  phase?: string | undefined;
  observedGeneration?: number | undefined;
  conditions?: Condition[] | undefined;
}

/** An object that the operator reconciles. */
export interface ManagedObject extends NamespacedObject {
  spec: object;
  status?: ManagedStatus;
}

/** The context of one pass over one object, with the functions for its finalizer. */
export interface Holding<T extends ManagedObject> {
  readonly deps: OperatorDependencies;
  readonly object: Stored<T>;
  readonly signal: AbortSignal;
  /**
   * Adds the kind's finalizer if it is missing, so that the object cannot disappear unnoticed. Must
   * run before anything is created for it. Returns the object.
   */
  readonly hold: () => Promise<Stored<T>>;
  /**
   * Reads the object that is being deleted from the API server, as the basis for what to remove.
   * Undefined if the operator has already released it: Kubernetes deletes what it owned.
   */
  readonly asItIsNow: () => Promise<Stored<T> | undefined>;
  /**
   * Removes the kind's finalizer. The API server deletes the object once no other finalizer is
   * left. `latest` is the last version that was read.
   */
  readonly release: (latest: KubeObject) => Promise<void>;
}

/**
 * Result of a pass: `released` if the finalizer was removed, undefined if the operator had already
 * released the object.
 */
export type Worked<T extends ManagedObject, Own extends string = never> =
  /**
   * `latest`: a newer version of the object, if the pass has read one. The result is compared with
   * its status.
   */
  (PassResult<Own> & { readonly latest?: Stored<T> | undefined }) | "released" | undefined;

/** How a kind fills the common parts of the status; `Own` are its specific event reasons. */
export interface StatusTraits<T extends ManagedObject, Own extends string = never> {
  /** For a Ready object. */
  done(object: T): { readonly reason: string; readonly message: string };
  /** While no step has a message. `who` looks like `CephClient "rook-ceph/a"`. */
  readonly unsaid: (
    who: string,
    isDeleting: boolean,
  ) => { readonly reason: string; readonly message: string };
  /** The phase while a step is blocked. */
  readonly blockedPhase: "Failure" | "Progressing";
  /** Its conditions while it is being deleted. */
  deletionConditions(
    who: string,
    deletion: DeletionState<Own>,
  ): readonly Pick<Condition, "type" | "status" | "reason" | "message">[];
  /**
   * Rook's status fields that derive from the verdict, and from the status that the pass has
   * `found`. They may replace the phase.
   */
  fieldsOf?(
    verdict: Verdict,
    deletion: DeletionState<Own> | undefined,
    object: T,
    found: PassResult["status"],
  ): Partial<NonNullable<T["status"]>>;
  /** Status fields that repeat the message of the conditions. */
  readonly messageFields?: readonly string[];
  /**
   * Whether two statuses are equivalent except for the times of conditions. Defaults to strict
   * equality.
   */
  isSame?(left: NonNullable<T["status"]>, right: NonNullable<T["status"]>): boolean;
  /** The reason of the event while a step is blocked. */
  readonly failureEvent?: (reason: string) => CommonEvent | Own;
  /** The reason of the event for the start of the removal; no event if missing. */
  readonly removalEvent?: CommonEvent | Own;
}

/**
 * One kind that the operator reconciles; `Own` are its specific event reasons.
 * src/operator/kinds/index.ts lists all of them. `defineChildKind` fills in what is the same for
 * all kinds that belong to a CephCluster.
 */
export interface KindDefinition<
  T extends ManagedObject = ManagedObject,
  Own extends string = string,
> {
  readonly kind: Kind<T>;
  /** Description for docs/reference/fields.md. */
  readonly about: string;
  /**
   * All its condition reasons; for a kind that belongs to a CephCluster, without `commonReasons`.
   */
  readonly reasons: Meanings;
  /** Its event reasons. Defaults to `commonEvents`. */
  readonly events?: EventMeanings;
  /** Loaded on demand, because schemas cost memory and the running operator does not need them. */
  readonly crd: () => Promise<CrdDefinition>;
  /** Those of kinds that have no reconciler, and whose objects this one writes. */
  readonly moreCrds?: readonly (() => Promise<CrdDefinition>)[];
  /** Whether objects of this kind block the deletion of the CephCluster in their namespace. */
  readonly isDependent: boolean;
  /** The daemon types that it runs. */
  readonly daemonTypes?: readonly DaemonType[];
  /**
   * The indexes by which passes find other objects of this kind, so that none has to search all of
   * them.
   */
  readonly indexes?: readonly ObjectIndex[];
  /** Other kinds that its reconciler reads. */
  readonly reads: readonly ReadKind[];
  readonly onDemand?: readonly OnDemandKind[];
  /**
   * Kinds whose objects it reads and writes one by one in the namespaces with a CephCluster,
   * without a cache.
   */
  readonly uncached?: readonly Kind[];
  triggers(context: TriggerContext): readonly Trigger[];
  /** Milliseconds until the next pass if no watch triggers one, and the object waits for nothing. */
  intervalFor(object: T): number;
  /** Whether its objects get that pass less often when they are many; see `untilTurn`. */
  readonly takesTurns?: true;
  readonly traits: StatusTraits<T, Own>;
  /** Paths of fields that are set and have no effect. */
  withoutEffect(object: T): readonly string[];
  /**
   * The namespace of the CephCluster to which an object belongs. It is the object's own if this
   * function is missing or returns undefined.
   */
  findClusterNamespace?(kube: KubeReader, object: T): Promise<string | undefined>;
  /**
   * Whether an operator that watches one namespace still watches this kind in all. It then serves
   * the objects whose CephCluster is in that namespace.
   */
  readonly isWatchedEverywhere?: true;
  /** Runs one pass. Idempotent. Throws the errors of Ceph and Kubernetes. */
  work(holding: Holding<T>): Promise<Worked<T, Own>>;
  /** Runs instead of `work` while the object has the label do-not-reconcile. */
  whilePaused?(holding: Holding<T>): Promise<Result>;
  /** Called when the object no longer exists. */
  gone?(deps: OperatorDependencies, request: Request): Promise<void>;
}
