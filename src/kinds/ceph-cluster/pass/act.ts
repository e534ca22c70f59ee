import type { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../../ceph/ceph.ts";
import type { Kube, KubeReader } from "../../../kube/kube.ts";
import type { Logger } from "../../../kube/logger.ts";
import type { Kind, KubeObject } from "../../../kube/object.ts";
import type { ClusterEvent } from "./reasons.ts";

/** The clients and functions through which a pass over one CephCluster acts. */
export interface Act {
  readonly signal: AbortSignal;
  /** Reads from the cache; changes nothing for a CephCluster that no longer exists, see `guarded`. */
  readonly kube: Kube;
  /** Reads from the API server, not from the cache. */
  readonly live: KubeReader;
  /** Whether the kinds of ceph-csi-operator are installed. */
  readonly hasCsi: () => Promise<boolean>;
  /** Changes nothing for a CephCluster that no longer exists. Use it only if the world shows that Ceph answers. */
  readonly ceph: Ceph;
  /** The first type of daemons that restarts or has to; see `restartsBefore`. One pass asks at most once. */
  readonly restarts: () => Promise<string | undefined>;
  readonly log: Logger;
  /**
   * Records an event about the CephCluster immediately, for a CephCluster whose finalizer this pass removes. Other events are written with
   * the pass's status.
   */
  readonly tell: (note: ClusterEvent) => void;
  /** Returns this many random bytes. */
  readonly random: (bytes: number) => Uint8Array;
  /** Removes the CephCluster's finalizer, as the last step; `latest` is the CephCluster as last read. */
  readonly release: (latest: CephCluster) => Promise<void>;
  /** Applies `object` if it differs, and logs the change. A Deployment that a user excluded from reconciliation stays unchanged. */
  readonly apply: <T extends KubeObject>(kind: Kind<T>, object: T) => Promise<T>;
}
