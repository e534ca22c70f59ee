import type { Node } from "../../src/library/kube/kinds.ts";
import type { Kind } from "../../src/library/kube/object.ts";
import { CephBlockPoolRadosNamespace } from "../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../src/operator/api/ceph-cluster/defaults.ts";
import { CephFilesystemSubVolumeGroup } from "../../src/operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { crashCollector } from "../../src/operator/cluster/agents/crash-collectors.ts";
import { exporter, exporterMetrics } from "../../src/operator/cluster/agents/exporter.ts";
import { logCollector } from "../../src/operator/cluster/agents/log-collectors.ts";
import { connectionSpec, csiSecret, defaultProfile } from "../../src/operator/cluster/csi/build.ts";
import { fenceRecord } from "../../src/operator/cluster/dead-nodes/record.ts";
import { cleanupJob } from "../../src/operator/cluster/deletion/build.ts";
import {
  blockingOsdBudget,
  mgrBudget,
  monBudget,
  osdBudget,
} from "../../src/operator/cluster/drain/build.ts";
import type { PlacedMon } from "../../src/operator/cluster/for-steps/placed-mon.ts";
import {
  identitySecret,
  overrideConfigMap,
  renewedEndpoints,
} from "../../src/operator/cluster/identity/build.ts";
import { keyringSecret } from "../../src/operator/cluster/keys/build.ts";
import { metricsService } from "../../src/operator/cluster/metrics/metrics-service.ts";
import { serviceMonitor } from "../../src/operator/cluster/metrics/service-monitor.ts";
import {
  dashboardService,
  mgrDeployment,
  mgrMetrics,
  passwordSecret,
} from "../../src/operator/cluster/mgr/build.ts";
import { storeRemovalJob } from "../../src/operator/cluster/mon/former-stores/build.ts";
import {
  configSecret,
  endpointsConfigMap,
} from "../../src/operator/cluster/mon/network/build-endpoints.ts";
import { monClaim, monDeployment, monService } from "../../src/operator/cluster/mon/pod/build.ts";
import { restConfigMap } from "../../src/operator/cluster/mon/witness/build.ts";
import { osdDeployment, osdsPerNode } from "../../src/operator/cluster/osd/build.ts";
import { claimJob, osdClaim } from "../../src/operator/cluster/osd/claims/build.ts";
import { passphraseSecret } from "../../src/operator/cluster/osd/claims/passphrase.ts";
import { rotationCronJob } from "../../src/operator/cluster/osd/claims/rotation.ts";
import {
  type PrepareInput,
  prepareJob,
} from "../../src/operator/cluster/osd/devices/prepare-job.ts";
import { storeSearchJob } from "../../src/operator/cluster/osd/devices/store-search-job.ts";
import { keyJob } from "../../src/operator/cluster/osd/keys/key-job.ts";
import { wipeJob } from "../../src/operator/cluster/osd/removal/wipe-job.ts";
import type { PlacedOsd } from "../../src/operator/cluster/storage/placed-osd.ts";
import { storedReleaseJob, versionJob } from "../../src/operator/cluster/version/build.ts";
import { cephConnection, clientProfile } from "../../src/operator/csi/configure/build.ts";
import { endpointSlice } from "../../src/operator/daemons/endpoint-slice.ts";
import { daemonKeySecret } from "../../src/operator/daemons/keys/daemon-key-secret.ts";
import { profileSpec as namespaceProfile } from "../../src/operator/kinds/ceph-block-pool-rados-namespace/profile.ts";
import { driverDeployment } from "../../src/operator/kinds/ceph-cosi-driver/build.ts";
import { profileSpec as groupProfile } from "../../src/operator/kinds/ceph-filesystem-subvolume-group/profile.ts";
import { realmKeysSecret } from "../../src/operator/kinds/ceph-object-realm/build.ts";
import { all as ofKinds } from "../kinds/generated/built.ts";
import { stored } from "../support/stored.ts";
import { buildContexts } from "./build-contexts.ts";
import { type BuiltObjects, built, image, objectOf } from "./built.ts";
import {
  claimOsd,
  claimRequest,
  dataTemplate,
  deviceSet,
  layout,
  rotation,
  withSets,
} from "./osd-inputs.ts";

const { plain, twoMgrs, hostNetwork, rich } = buildContexts;
const key = "AQBkeyOfTheTestsAAAAAAAAAAAAAAAAAAAAAAAA==";
const mon: PlacedMon = { id: "a", hostname: "node1", address: "10.96.0.1", port: 6789 };
const newMon: PlacedMon = { ...mon, port: 3300 };
const mons: readonly PlacedMon[] = [
  mon,
  { id: "c", hostname: "node3", address: "fd00::3", port: 3300 },
];
const nodeOfMon: Node = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "machine-3", labels: { "kubernetes.io/hostname": "node3" } },
  status: { addresses: [{ type: "InternalIP", address: "fd00::103" }] },
};
const osd: PlacedOsd = {
  id: 0,
  uuid: "99999999-8888-7777-6666-555555555555",
  hostname: "node1.example",
  device: "/dev/sdb",
  deviceClass: "",
  crushLocation: "root=default host=node1-example",
};
const classedOsd: PlacedOsd = {
  ...osd,
  deviceClass: "nvme",
  crushLocation: "root=default zone=a host=node1-example",
  own: { resources: { requests: { memory: "8Gi" } }, field: "storage.nodes[].resources" },
};
const prepare: PrepareInput = {
  hostname: "node1",
  image: image.image,
  selection: {
    devices: [{ name: "sdb" }],
    deviceFilter: "",
    devicePathFilter: "",
    useAllDevices: false,
    deviceClass: "",
  },
  keyType: "aes256k",
  bootId: undefined,
  name: "rook-ceph-osd-prepare-node1",
};
const filtered: PrepareInput = {
  ...prepare,
  selection: {
    devices: [],
    deviceFilter: "^sd[b-d]$",
    devicePathFilter: "",
    useAllDevices: false,
    deviceClass: "ssd",
  },
  wipeOthersBut: ["33333333-2222-1111-0000-999999999999"],
  bootId: "boot-1",
};
const cleanup = { hostname: "node1", fsid: plain.fsid, image: image.image };
const owner = {
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystem",
  name: "myfs",
  uid: "filesystem-uid",
};
const cosiDriver = objectOf("CephCOSIDriver", "ceph-cosi-driver", {
  deploymentStrategy: "Always" as const,
});

const tolerant = {
  hostname: "node1",
  nodeName: "node1",
  image,
  tolerations: [{ key: "of-an-mds", operator: "Exists" as const }],
};

/** Arguments of the builders of Pods, for tests that vary the spec. */
export const builderInputs = { image, mon, osd, prepare, cleanup, agent: tolerant };

const inCsi = (kind: Kind, name: string, clusterId = "rook-ceph") => ({
  owner: { kind, namespace: "rook-ceph", name },
  namespace: "rook-operator",
  name: clusterId,
});
const ofCluster = inCsi(CephCluster, "my-cluster");
const csiSecrets = {
  controllerPublishSecret: { name: "rook-csi-of-the-user", namespace: "rook-ceph" },
};
const group: CephFilesystemSubVolumeGroup = {
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystemSubVolumeGroup",
  metadata: { name: "team", namespace: "rook-ceph" },
  spec: { filesystemName: "myfs", csiMetadataRadosNamespace: "volumes" },
};
const radosNamespace: CephBlockPoolRadosNamespace = {
  apiVersion: "ceph.rook.io/v1",
  kind: "CephBlockPoolRadosNamespace",
  metadata: { name: "tenant", namespace: "rook-ceph" },
  spec: { blockPoolName: "images" },
};
const mounting: Pick<CephCluster, "spec"> = {
  spec: { csi: { cephfs: { kernelMountOptions: "ms_mode=secure" } } },
};

/** Objects of every builder. A kind adds its own in `built.ts` of its folder in test/kinds. */
export const builtObjects: BuiltObjects = {
  ...Object.fromEntries(ofKinds.flatMap((objects) => Object.entries(objects))),
  "mon-deployment": built(monDeployment, plain, mon, image),
  "mon-deployment-stopped": built(monDeployment, plain, mon, image, { isStopped: true }),
  "mon-deployment-on-host-network": built(monDeployment, hostNetwork, mon, image),
  "mon-deployment-rich": built(monDeployment, rich, newMon, image),
  "mon-deployment-on-claim": built(
    monDeployment,
    plain,
    { ...mon, hostname: undefined, isOnClaim: true },
    image,
  ),
  "mon-claim": built(monClaim, plain, "a", { size: "10Gi", storageClassName: undefined }),
  "mon-claim-of-a-class": built(monClaim, plain, "a", { size: "20Gi", storageClassName: "fast" }),
  "mon-service": built(monService, plain, mon),
  "mon-service-that-was-lost": built(monService, plain, mon, mon.address),
  "mon-service-rich": built(monService, rich, newMon),
  "witness-rest": built(restConfigMap, plain, "the annotation ceph.rook.io/witness"),
  "witness-rest-ended": built(restConfigMap, plain, undefined),
  "mon-config-secret": built(configSecret, plain, [mon], { exists: false }),
  "mon-config-secret-rich": built(configSecret, rich, mons, { exists: true }),
  "mon-endpoints": built(endpointsConfigMap, plain, [mon], {
    maxMonId: 0,
    outOfQuorum: [],
    nodes: [],
  }),
  "mon-endpoints-rich": built(endpointsConfigMap, rich, mons, {
    maxMonId: 2,
    outOfQuorum: ["c"],
    nodes: [stored(nodeOfMon)],
  }),
  "mgr-deployment-alone": built(mgrDeployment, plain, "a", image),
  "mgr-deployment-of-two": built(mgrDeployment, twoMgrs, "b", image),
  "mgr-deployment-on-host-network": built(mgrDeployment, hostNetwork, "a", image),
  "mgr-deployment-with-rotated-key": built(
    mgrDeployment,
    { ...plain, keyGenerations: new Map([["rook-ceph-mgr-a-keyring", 2]]) },
    "a",
    image,
  ),
  "mgr-deployment-rich": built(mgrDeployment, rich, "a", image),
  "mgr-metrics-service": built(metricsService, plain, mgrMetrics(plain)),
  "mgr-metrics-service-rich": built(metricsService, rich, mgrMetrics(rich)),
  "mgr-service-monitor": built(serviceMonitor, plain, mgrMetrics(plain)),
  "mgr-service-monitor-rich": built(serviceMonitor, rich, mgrMetrics(rich)),
  "mgr-dashboard-service": built(dashboardService, plain),
  "mgr-dashboard-service-rich": built(dashboardService, rich),
  "mgr-dashboard-password": built(passwordSecret, plain, "secret"),
  "osd-deployment": built(osdDeployment, plain, osd, image),
  "osd-deployment-with-class-and-resources": built(osdDeployment, plain, classedOsd, image),
  "osd-deployment-on-host-network": built(osdDeployment, hostNetwork, osd, image),
  "osd-deployment-rich": built(osdDeployment, rich, osd, image),
  "osd-deployment-with-rotated-key": built(
    osdDeployment,
    plain,
    { ...osd, keyRecord: JSON.stringify({ keyGeneration: 2 }) },
    image,
  ),
  "osds-per-node": built(osdsPerNode, plain, [osd, { ...osd, hostname: "node2" }, osd]),
  "osd-prepare-job": built(prepareJob, plain, prepare),
  "osd-prepare-job-rich": built(prepareJob, rich, filtered),
  "osd-prepare-job-for-volumes": built(prepareJob, plain, {
    ...prepare,
    selection: { ...filtered.selection, layout },
    reuse: [4],
  }),
  "mon-search-job": built(storeSearchJob, plain, {
    fsid: "eeeeeeee-2222-4333-8444-555555555555",
    hostname: "node1",
    image: image.image,
  }),
  "mon-removal-job": built(
    storeRemovalJob,
    plain,
    { hostname: "node1", image: image.image },
    { fsid: plain.fsid, mons: ["b"], validUntil: 1_800_000_000 },
  ),
  "mon-release-job": built(storedReleaseJob, plain, plain.fsid, {
    type: "node",
    hostname: "node1",
    mons: ["a", "b", "c"],
  }),
  "mon-release-job-for-claim": built(storedReleaseJob, rich, rich.fsid, {
    type: "claim",
    mon: "a",
  }),
  "osd-deployment-on-volume": built(
    osdDeployment,
    plain,
    { ...osd, volume: "/dev/ceph-1/osd-block-2", isEncrypted: true },
    image,
  ),
  "osd-deployment-on-claims": built(osdDeployment, withSets, claimOsd, image),
  "osd-claim": built(osdClaim, withSets, deviceSet, dataTemplate, 0),
  "osd-claim-job": built(claimJob, withSets, claimRequest),
  "osd-passphrase": built(
    passphraseSecret,
    plain,
    claimRequest.names.data,
    (bytes) => new Uint8Array(bytes),
  ),
  "osd-rotation-cron-job": built(rotationCronJob, withSets, claimOsd, rotation),
  "osd-wipe-job": built(wipeJob, plain, osd, {
    goal: "replace",
    image: image.image,
    hostname: osd.hostname,
  }),
  "osd-wipe-job-for-claims": built(wipeJob, withSets, claimOsd, {
    goal: "migrate",
    image: image.image,
    hostname: "node1",
  }),
  "osd-key-job": built(keyJob, plain, osd, "quay.io/ceph/ceph:v20.2.4"),
  "osd-key-job-rich": built(keyJob, rich, osd, "quay.io/ceph/ceph:v20.2.4"),
  "keyring-secret": built(keyringSecret, plain, "rook-ceph-mgr-a-keyring", [
    { entity: "mgr.a", key, caps: { mon: "allow profile mgr", osd: "allow *" } },
  ]),
  "identity-secret": built(identitySecret, plain, {
    fsid: plain.fsid,
    monKey: key,
    adminUser: "client.admin",
    adminKey: key,
  }),
  "mon-endpoints-renewed": built(renewedEndpoints, plain, {
    ...endpointsConfigMap(plain, mons, { maxMonId: 2, outOfQuorum: [], nodes: [] }),
    metadata: {
      name: "rook-ceph-mon-endpoints",
      labels: { team: "storage" },
      annotations: { contact: "storage" },
    },
  }),
  "daemon-key-secret": built(
    daemonKeySecret,
    { name: "rook-ceph-mds-myfs-a-keyring", namespace: "rook-ceph" },
    { entity: "mds.myfs-a", key, caps: { mon: "allow profile mds" } },
  ),
  "fence-record": built(fenceRecord, "rook-ceph", {
    node: "node1",
    bootID: "11111111-2222-4333-8444-555555555555",
    addresses: ["192.0.2.11", "10.244.1.0/24"],
    since: "2026-01-01T00:00:00Z",
    isInForce: true,
  }),
  "override-config-map": built(overrideConfigMap, plain),
  "crash-collector": built(crashCollector, plain, {
    hostname: "node1",
    nodeName: "node1",
    image,
    tolerations: [],
  }),
  "crash-collector-rich": built(crashCollector, rich, tolerant),
  exporter: built(exporter, plain, tolerant),
  "exporter-on-host-network": built(exporter, hostNetwork, tolerant),
  "exporter-rich": built(exporter, rich, tolerant),
  "exporter-metrics-service": built(metricsService, plain, exporterMetrics(plain)),
  "exporter-service-monitor-rich": built(serviceMonitor, rich, exporterMetrics(rich)),
  "log-collector": built(logCollector, plain, {
    hostname: "node1",
    nodeName: "node1",
    image,
    tolerations: [],
  }),
  "log-collector-rich": built(logCollector, rich, tolerant),
  "cleanup-job": built(cleanupJob, plain, cleanup),
  "cleanup-job-rich": built(cleanupJob, rich, cleanup),
  "csi-secret": built(csiSecret, plain, {
    name: "rook-csi-rbd-node",
    userID: "csi-rbd-node",
    userKey: key,
  }),
  "csi-connection": built(
    cephConnection,
    ofCluster,
    connectionSpec(plain, { mons: [mon], versions: [], found: undefined }),
  ),
  "csi-connection-rich": built(
    cephConnection,
    ofCluster,
    connectionSpec(rich, { mons, versions: [], found: undefined }),
  ),
  "csi-profile-of-cluster": built(clientProfile, ofCluster, defaultProfile(plain)),
  "csi-profile-of-subvolumegroup": built(
    clientProfile,
    inCsi(CephFilesystemSubVolumeGroup, "team", "0123456789abcdef0123456789abcdef"),
    groupProfile(group, withDefaults(mounting.spec), csiSecrets),
  ),
  "csi-profile-of-radosnamespace": built(
    clientProfile,
    inCsi(CephBlockPoolRadosNamespace, "tenant", "fedcba9876543210fedcba9876543210"),
    namespaceProfile(radosNamespace, csiSecrets),
  ),
  "budget-of-mons": built(monBudget, plain, 1),
  "budget-of-mgrs": built(mgrBudget, plain, 1),
  "budget-of-osds": built(osdBudget, plain, 1),
  "budget-of-osds-of-a-zone": built(blockingOsdBudget, plain, "zone", "a"),
  "version-job": built(versionJob, plain),
  "version-job-rich": built(versionJob, rich),
  "realm-keys-secret": built(
    realmKeysSecret,
    { namespace: "rook-ceph", name: "earth-keys" },
    owner,
    { access_key: "a", secret_key: "s" },
  ),
  "cosi-driver-deployment": built(driverDeployment, {
    ...cosiDriver.metadata,
    owner,
    object: stored(cosiDriver),
  }),
  "external-mgr-endpoints": built(
    endpointSlice,
    { name: "rook-ceph-mgr-external", namespace: "rook-ceph", ownerReferences: [owner] },
    ["192.0.2.7"],
    [{ name: "metrics", port: 9283 }],
  ),
};
