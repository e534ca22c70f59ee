import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../ceph/ceph.ts";
import type { CephStatus } from "../ceph/commands/cluster.ts";
import type { Deployment } from "../kube/kinds.ts";
import type { Kind, KubeObject, OwnerReference } from "../kube/object.ts";
import type { OperatorDependencies } from "./dependencies.ts";
import type { ManagedObject } from "./kind-definition.ts";
import type { KindEvent } from "./pass-result.ts";

/** The context of one reconcile pass over one object of a CephCluster. Each pass has a new one. */
export interface ChildPass<T extends ManagedObject> {
  /** Its `kube` refuses writes after the object was deleted; see `guarded`. */
  readonly deps: OperatorDependencies;
  readonly signal: AbortSignal;
  /** Milliseconds since 1970, read once. */
  readonly now: number;
  readonly object: T;
  readonly namespace: string;
  readonly name: string;
  /** Owner reference to the object, for objects that are deleted with it. */
  readonly owner: OwnerReference;
  /** The CephCluster of the namespace. */
  readonly cluster: CephCluster;
  /** The cluster's Deployments at the start of the pass. */
  readonly deployments: readonly Deployment[];
  /** Refuses changes after the object was deleted; see `guarded`. */
  readonly ceph: Ceph;
  /** The output of `ceph status` at the start of the pass. */
  readonly status: CephStatus;
  /** Events to write together with the status. */
  readonly notes: KindEvent[];
  /** Applies a Kubernetes object if it differs. */
  readonly apply: <O extends KubeObject>(kind: Kind<O>, object: O) => Promise<O>;
}
