import type { Clock, Kind, Kube, KubeReader, Logger, Stored } from "../../library/kube/index.ts";
import type { EventRecorder, PassBrake } from "../../library/runtime/index.ts";
import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import type { CephConnector } from "../ceph/ceph.ts";
import type { Lane } from "../ceph/lane.ts";
import type { DaemonType } from "../daemons/daemon-type.ts";
import type { HostAccess } from "../daemons/pod/host-access.ts";
import type { WantedDaemon } from "../daemons/rollout/roll-out.ts";
import type { RolloutWorld } from "../daemons/rollout/world.ts";
import type { ClockDifference } from "./clock/cluster-clock.ts";

/**
 * Lists the mons, mgrs and OSDs of a CephCluster, each with the Deployment that it should have, and
 * returns what it has read for that. Changes nothing. Daemons that do not exist yet may be missing.
 */
export type WantedDaemons = (
  deps: OperatorDependencies,
  cluster: Stored<CephCluster>,
  signal: AbortSignal,
) => Promise<{ readonly wanted: readonly WantedDaemon[]; readonly world: RolloutWorld }>;

/** The dependencies of every reconciler; each one has a fake for tests. */
export interface OperatorDependencies {
  /** Reads from a cache, which may be behind, for some kinds more than for others. */
  readonly kube: Kube;
  /**
   * Reads from the API server. Used before the operator deletes something, or re-creates something
   * that seems to be missing.
   */
  readonly live: KubeReader;
  readonly connector: CephConnector;
  readonly events: EventRecorder;
  /** Its time of day is the cluster's; see `createClusterClock`. */
  readonly clock: Clock;
  /** The clocks that differ from the API server's; none if missing. */
  readonly clockDifferences?: () => readonly ClockDifference[];
  readonly log: Logger;
  /** During a pass: who keeps changing an object, if `kube` delays its correction now. */
  readonly opponentOver?: PassBrake["opponentOver"];
  /** Cryptographically strong random bytes, for keys. */
  readonly random: (bytes: number) => Uint8Array;
  /**
   * One task of each key at a time, among all passes: for a read and a write that Ceph cannot make
   * one step.
   */
  readonly inTurn: Lane;
  /** All daemon types in update order. */
  readonly daemonTypes: readonly DaemonType[];
  readonly wantedDaemons: WantedDaemons;
  /** The kinds whose objects block the deletion of the CephCluster in their namespace. */
  readonly dependentKinds: readonly Kind[];
  /** The operator's own namespace. */
  readonly operatorNamespace: string;
  /**
   * Whether the kinds of ceph-csi-operator are installed. Passes ask this first, to send no
   * requests without them.
   */
  readonly hasCsi: () => Promise<boolean>;
  /**
   * Milliseconds that a pass waits for Ceph's first response. A later response serves a later pass.
   */
  readonly cephPatienceMs: number;
  /**
   * Milliseconds after which the operator scans a node's devices again; 0 disables periodic scans.
   */
  readonly deviceIntervalMs: number;
  /** The keys that a claim's `additionalConfig` may have; the usual ones if missing. */
  readonly claimFields?: readonly string[] | undefined;
  /** Whether the operator fences dead nodes, and takes them out of service; not if missing. */
  readonly fencesDeadNodes?: boolean | undefined;
  /** Milliseconds for which a silent node is not fenced; 0 if missing. */
  readonly fenceDelayMs?: number | undefined;
  /** Privileges that daemons need for host directories; if missing, root is enough. */
  readonly hostAccess?: HostAccess | undefined;
}
