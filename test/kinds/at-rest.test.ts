import { expect, test } from "@jest/globals";
import { CronJob, PersistentVolumeClaim } from "../../src/library/kube/kinds.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../../src/operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { ClientProfile } from "../../src/operator/api/shared/client-profile.ts";
import { ServiceMonitor } from "../../src/operator/cluster/metrics/service-monitor.ts";
import { poolOf, radosNamespaceOf } from "../crash/children.ts";
import { type CrashWorld, clusterKey, createCrashWorld } from "../crash/crash-world.ts";
import { smallCluster } from "../crash/small-cluster.ts";
import { installCsiOperator, installPrometheusOperator, removeObject } from "../crash/user-acts.ts";
import { notReady } from "../crash/workload.ts";
import { installDriver } from "../support/csi-drivers.ts";
import { withSet } from "../support/osd-world.ts";

const { namespace } = clusterKey;
const apiVersion = "ceph.rook.io/v1";
const oneCopy = { replicated: { size: 1, requireSafeReplicaSize: false } };

function installCrds(world: CrashWorld): void {
  installCsiOperator(world);
  installPrometheusOperator(world);
  for (const [kind, object] of installDriver(namespace)) world.user.create(kind, object);
}

/** A cluster at rest with everything that the operator watches on demand. */
async function start(...before: ((world: CrashWorld) => void)[]): Promise<CrashWorld> {
  const world = createCrashWorld({ fault: { type: "none" }, nodes: 1, disks: () => "" });
  for (const prepare of before) prepare(world);
  const cluster = smallCluster({
    mon: { count: 1, volumeClaimTemplate: { spec: { storageClassName: "fast" } } },
    storage: withSet({ count: 1, encrypted: true }),
    cephConfig: { global: { osd_pool_default_size: "1" } },
    monitoring: { enabled: true },
    network: { connections: { requireMsgr2: true } },
    security: { keyRotation: { enabled: true } },
  });
  world.user.create(CephCluster, cluster);
  world.user.create(CephBlockPool, poolOf("images", oneCopy));
  world.user.create(CephBlockPoolRadosNamespace, radosNamespaceOf("tenant"));
  world.user.create(CephFilesystem, {
    apiVersion,
    kind: "CephFilesystem",
    metadata: { namespace, name: "myfs" },
    spec: {
      metadataPool: oneCopy,
      dataPools: [{ name: "replicated", ...oneCopy }],
      metadataServer: { activeCount: 1 },
    },
  });
  world.user.create(CephFilesystemSubVolumeGroup, {
    apiVersion,
    kind: "CephFilesystemSubVolumeGroup",
    metadata: { namespace, name: "team" },
    spec: { filesystemName: "myfs", clusterID: "team" },
  });
  world.startOperator();
  await world.settle();
  await world.clock.advance(60_000);
  return world;
}

function expectComplete(world: CrashWorld): void {
  const problems = [
    notReady(world, CephCluster, clusterKey.name),
    notReady(world, CephFilesystemSubVolumeGroup, "team"),
    notReady(world, CephBlockPoolRadosNamespace, "tenant"),
    ...world.violations(),
  ];
  expect(problems.filter((problem) => problem !== undefined)).toEqual([]);
  const { user } = world;
  const made = [
    user.list(ClientProfile),
    user.list(ServiceMonitor),
    user.list(CronJob),
    user.list(PersistentVolumeClaim),
  ];
  expect(made.map(({ length }) => length)).toEqual([3, 1, 1, 2]);
}

/** The requests to Kubernetes in the next two minutes, with how often each came. */
async function requestsAtRest(world: CrashWorld): Promise<Record<string, number>> {
  world.begin();
  const before = new Map(world.journal.entries().reads);
  const written = world.journal.counts().writes;
  await world.clock.advance(120_000);
  const reads = [...world.journal.entries().reads].map(
    ([what, times]) => [what, times - (before.get(what) ?? 0)] as const,
  );
  // the passes have run
  expect(reads.some(([what, times]) => what === "ceph status" && times > 0)).toBe(true);
  const all = [...reads, ["write", world.journal.counts().writes - written] as const];
  return Object.fromEntries(all.filter(([what, times]) => times > 0 && !what.startsWith("ceph ")));
}

test("a cluster with CSI drivers, ServiceMonitors and daemons on claims sends no request at rest, and notices a change at once", async () => {
  const world = await start(installCrds);

  expectComplete(world);
  expect(await requestsAtRest(world)).toEqual({});

  for (const name of [namespace, "team"]) removeObject(world, ClientProfile, name);
  removeObject(world, ServiceMonitor, "rook-ceph-mgr");
  await world.clock.advance(1000);
  expectComplete(world);
});

test("CRDs that arrive later get their objects, and then their watches", async () => {
  const world = await start();

  installCrds(world);
  await world.clock.advance(61_000);
  expectComplete(world);
  await world.clock.advance(300_000);
  expect(await requestsAtRest(world)).toEqual({});
});
