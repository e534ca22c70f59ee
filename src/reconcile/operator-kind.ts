import type { CrdDefinition } from "../api/crd/crd.ts";
import type { DaemonType } from "../daemons/daemon-type.ts";
import type { KubeReader } from "../kube/kube.ts";
import type { Kind, KubeObject } from "../kube/object.ts";
import type { Reconciler, Request } from "../runtime/reconciler.ts";
import type { Trigger } from "../runtime/triggers.ts";
import type { OperatorDependencies, WantedDaemons } from "./dependencies.ts";
import type { EventMeanings, Meanings } from "./meanings.ts";

/** A kind that reconcilers read. The operator caches all objects of its own kinds, and of other kinds those described here. */
export interface ReadKind {
  readonly kind: Kind;
  /** `homes`: in namespaces with a CephCluster; `everywhere`: in the whole Kubernetes cluster, as for nodes. */
  readonly where: "homes" | "everywhere";
  /** Whether to read and cache only objects with the label `rook_cluster`. */
  readonly isLabelled?: boolean;
}

/** Functions that watches use to trigger passes. */
export interface TriggerContext {
  /** The operator's cache. */
  readonly reader: KubeReader;
  /** Enqueues one object of the kind. */
  readonly enqueue: (request: Request) => void;
  /** Enqueues all objects of the kind in a namespace, or in all that the operator watches if it is missing. */
  readonly triggerNamespace: (namespace?: string) => void;
}

/** One kind that the operator reconciles. src/kinds/index.ts lists all of them. */
export interface OperatorKind<T extends KubeObject = KubeObject> {
  readonly kind: Kind<T>;
  /** Description for docs/kinds.md. */
  readonly about: string;
  /** All its condition reasons; for a kind that belongs to a CephCluster, without `commonReasons`. */
  readonly reasons: Meanings;
  /** Its event reasons. Defaults to `commonEvents`. */
  readonly events?: EventMeanings;
  /** Loaded on demand, because schemas cost memory and the running operator does not need them. */
  readonly crd: () => Promise<CrdDefinition>;
  /** Whether objects of this kind block the deletion of the CephCluster in their namespace. */
  readonly isDependent: boolean;
  /** The daemon types that it runs. */
  readonly daemonTypes?: readonly DaemonType[];
  /** Lists them, so that daemons of later types can wait for their changes. Required with `daemonTypes`. */
  readonly wantedDaemons?: WantedDaemons;
  /** Other kinds that its reconciler reads. */
  readonly reads: readonly ReadKind[];
  /** Kinds whose objects it reads and writes one by one in the namespaces with a CephCluster, without a cache. */
  readonly uncached?: readonly Kind[];
  triggers(context: TriggerContext): readonly Trigger[];
  createReconciler(dependencies: OperatorDependencies): Reconciler;
  /** Milliseconds until the next pass if no watch triggers one. */
  intervalFor(object: T): number;
}
