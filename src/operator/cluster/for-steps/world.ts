import type { Job, Node, Pod, Stored } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { DaemonType } from "../../daemons/daemon-type.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import type { Warnings } from "../../daemons/trouble/warnings.ts";
import type { World as CommonWorld } from "../../reconciler/pass/pass.ts";

/**
 * The state of a CephCluster's objects and of Ceph at one moment, as one pass sees it. Steps do not
 * change it.
 */
export interface World extends CommonWorld<CephCluster> {
  readonly context: BuildContext;
  /** The cluster's objects, by the label `rook_cluster`, and all nodes. */
  readonly pods: readonly Stored<Pod>[];
  readonly jobs: readonly Stored<Job>[];
  readonly nodes: readonly Stored<Node>[];
  /** Warning events about objects that make no progress and whose status does not say why. */
  readonly warnings: Warnings;
  /**
   * Daemons (`mon.a`, `osd.3`), and Deployments without a daemon, that a user excluded from
   * reconciliation.
   */
  readonly unmanaged: ReadonlySet<string>;
  /**
   * A setting of the operator: milliseconds until it inspects a node's devices again; 0: no
   * periodic inspection.
   */
  readonly deviceIntervalMs: number;
  /** A setting of the operator: whether it fences dead nodes; not if absent. */
  readonly fencesDeadNodes?: boolean | undefined;
  /** A setting of the operator: milliseconds for which a silent node is not fenced; 0 if absent. */
  readonly fenceDelayMs?: number | undefined;
  /**
   * While true, the operator restarts no daemon that runs, and begins no rotation of their keys.
   */
  readonly isOverrideUnreadable?: boolean;
  /** Whether `ceph` is absent because the mons refuse the admin key. They have a quorum then. */
  readonly isKeyRefused?: boolean;
  /** Whether `ceph` is absent although the pass has waited `longSilenceMs`, or had no mon to ask. */
  readonly isSilenceLong?: boolean;
  /** Those of all kinds. */
  readonly daemonTypes: readonly DaemonType[];
}
