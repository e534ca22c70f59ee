import {
  ConfigMap,
  CronJob,
  Deployment,
  EndpointSlice,
  Job,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  Secret,
  Service,
} from "../../library/kube/index.ts";
import { triggerMapped, triggerOwner, triggerViewed } from "../../library/runtime/index.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import { unsupportedFields } from "../api/ceph-cluster/unsupported.ts";
import { StorageClass } from "../api/object-bucket-claim/storage-class.ts";
import { ClientProfile } from "../api/shared/client-profile.ts";
import { sizeOf } from "../api/shared/pool-spec.ts";
import { CephConnection } from "../csi/configure/ceph-connection.ts";
import { OperatorConfig } from "../csi/configure/mount-options.ts";
import { triggerMarked } from "../csi/configure/profile-owner.ts";
import { Driver } from "../csi/observe/drivers.ts";
import { poolsOf } from "../hazards/pool-rules.ts";
import type { KindDefinition } from "../reconciler/kind-definition.ts";
import { names } from "./for-steps/names.ts";
import { poolKinds } from "./for-steps/objects-with-pools.ts";
import {
  clusterEvents,
  clusterReasons,
  deletionReasons,
  type EventReason,
} from "./for-steps/reasons.ts";
import { ServiceMonitor } from "./metrics/service-monitor.ts";
import { ofMons } from "./mon/pod/ensure-claims.ts";
import { nodeView } from "./node-view.ts";
import { updatedTypes } from "./pods/daemon-types.ts";
import { ofDeviceSets } from "./storage/osd-claims.ts";
import { clusterTraits } from "./traits.ts";
import { workOnCluster, workWhilePaused } from "./work.ts";

/** How the operator registers the kind CephCluster. */
export const clusterKind: Readonly<KindDefinition<CephCluster, EventReason>> = {
  kind: CephCluster,
  about:
    "A CephCluster creates the mons, mgrs and OSDs of a Ceph cluster, and everything that they need. While a CephCluster is being deleted, it also has the conditions `Deleting` and `DeletionIsBlocked`. If the deletion is blocked, the operator keeps the cluster running. The conditions `Ready` and `Progressing` then continue to report the cluster's state.",
  reasons: { ...clusterReasons, ...deletionReasons },
  events: clusterEvents,
  crd: async () => (await import("../api/ceph-cluster/schema/crd.ts")).clusterCrd,
  isDependent: false,
  daemonTypes: updatedTypes,
  reads: [
    // the managers of a node's status show whether its clock differs
    { kind: { ...Node, keepsManagers: true, keepsStatusManagers: true }, where: "everywhere" },
    { kind: StorageClass, where: "everywhere" },
    { kind: Pod, where: "homes", isLabelled: true },
    { kind: Secret, where: "homes" },
    { kind: ConfigMap, where: "homes" },
    { kind: Service, where: "homes", isLabelled: true },
    { kind: Deployment, where: "homes", isLabelled: true },
    { kind: Job, where: "homes", isLabelled: true },
    { kind: PodDisruptionBudget, where: "homes" },
  ],
  onDemand: [
    { kind: PersistentVolumeClaim, where: "homes", ...ofMons },
    { kind: PersistentVolumeClaim, where: "homes", ...ofDeviceSets },
    { kind: CronJob, where: "homes" },
    { kind: ServiceMonitor, where: "homes" },
    // subvolume groups and RADOS namespaces read these too
    ...[CephConnection, ClientProfile, Driver, OperatorConfig].map((kind) => ({
      kind,
      where: "operator" as const,
    })),
  ],
  uncached: [EndpointSlice],
  triggers: ({ triggerNamespace }) => [
    ...[Secret, ConfigMap, Service, Deployment, Job, PodDisruptionBudget, ServiceMonitor].map(
      (kind) => triggerOwner(kind as typeof Deployment, CephCluster),
    ),
    triggerMapped(PersistentVolumeClaim, ({ metadata }) => triggerNamespace(metadata.namespace)),
    triggerViewed(
      CronJob,
      ({ spec }) => spec,
      ({ metadata }) => triggerNamespace(metadata.namespace),
    ),
    // it has the name of its cluster's namespace, also if a user has created it
    triggerMapped(CephConnection, ({ metadata }) => triggerNamespace(metadata.name)),
    triggerMarked(ClientProfile, CephCluster),
    triggerViewed(
      Driver,
      ({ spec }) => spec,
      () => triggerNamespace(),
    ),
    triggerMapped(Pod, (pod) => {
      const namespace = pod.metadata.labels?.["rook_cluster"];
      return namespace === undefined ? [] : triggerNamespace(namespace);
    }),
    triggerMapped(ConfigMap, ({ metadata: { namespace, name } }) => {
      // the override may belong to Helm, and then has no owner
      if (name === names.recovery || name === names.shutdown || name === names.override)
        triggerNamespace(namespace);
      // a node with volumes of several clusters needs the fences of all
      if (name === names.fences) triggerNamespace();
      return [];
    }),
    triggerMapped(StorageClass, ({ parameters }) => {
      const namespace = parameters?.["clusterID"];
      return namespace === undefined ? [] : triggerNamespace(namespace);
    }),
    // the OSDs' budget closes before a pool gets a higher `min_size`
    ...poolKinds.map((kind) =>
      triggerViewed(
        kind,
        (object) =>
          poolsOf(object).map(({ pool }) => [sizeOf(pool), pool.parameters?.["min_size"]]),
        ({ metadata }) => triggerNamespace(metadata.namespace),
      ),
    ),
    // any cluster may use any node
    triggerViewed(Node, nodeView, () => triggerNamespace()),
  ],
  traits: clusterTraits,
  withoutEffect: ({ spec }) => unsupportedFields(spec),
  work: workOnCluster,
  whilePaused: workWhilePaused,
  gone: async ({ kube, connector }, { namespace }) => {
    // not awaited: a call to a cluster that no longer exists returns late
    if ((await kube.list(CephCluster, { namespace })).length === 0)
      void connector.release(namespace);
  },
  intervalFor: ({ spec }) => {
    const { healthCheck, storage } = withDefaults(spec);
    const forOsds = storage.removesDeadOsds ? healthCheck.osdIntervalMs : undefined;
    return Math.min(healthCheck.statusIntervalMs, forOsds ?? Number.POSITIVE_INFINITY);
  },
};
