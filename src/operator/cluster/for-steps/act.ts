import type { Clock } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { EarlierRestart } from "../../daemons/rollout/hold.ts";
import type { Act as CommonAct } from "../../reconciler/pass/pass.ts";
import type { ClusterEvent } from "./reasons.ts";

/**
 * How a pass over a CephCluster acts. Its `apply` leaves a Deployment unchanged that a user
 * excluded from reconciliation.
 */
export interface Act extends CommonAct {
  /** For the time of an answer, which may come long after the `now` of the pass. */
  readonly clock: Pick<Clock, "now">;
  /** What has to happen to any type of daemons. One pass asks at most once. */
  readonly restarts: () => Promise<EarlierRestart | undefined>;
  /** The apps of which this pass has begun to stop a daemon, whatever the API server answered. */
  readonly stopping: Set<string>;
  /**
   * Like `record`, with the CephCluster's own reasons: for an act that the status will not show,
   * or a CephCluster whose finalizer this pass removes.
   */
  readonly tell: (note: ClusterEvent) => void;
  /**
   * Removes the CephCluster's finalizer, as the last step; `latest` is the CephCluster as last
   * read.
   */
  readonly release: (latest: CephCluster) => Promise<void>;
}
