import {
  type ApiRequest,
  apiRequests,
  isExtra,
  isWrite,
  operatorUser,
} from "../e2e/support/audit.ts";
import { cephCluster, waitForReady } from "../e2e/support/ceph-cluster.ts";
import { eventually, rest } from "../e2e/support/eventually.ts";
import { applyObjects } from "../e2e/support/kubectl.ts";
import { operator } from "../e2e/support/operator.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";
import { cephClient } from "./ceph-client.ts";
import { isClean, observeCeph } from "./ceph-observer.ts";
import type { CephConfig } from "./ceph-options.ts";
import { sparedNode } from "./daemon-pods.ts";
import type { Figures } from "./figures.ts";
import { type ContainerUsage, usageOf, withPeak } from "./process-usage.ts";
import { medianOf } from "./runs.ts";

/** Requests beside watches and the Lease. */
async function extraRequests(from: number, to = Date.now()): Promise<ApiRequest[]> {
  return (await apiRequests({ user: operatorUser, from, to })).filter(isExtra);
}

function requestFigures(scene: string, requests: readonly ApiRequest[]): Figures {
  return {
    [`${scene}: API requests`]: requests.length,
    [`${scene}: writes among them`]: requests.filter(isWrite).length,
  };
}

/** The mgrs share their nodes with the MDSs, so that a node can fail with the active one of each. */
const awayFromSparedNode = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        {
          matchExpressions: [
            { key: "kubernetes.io/hostname", operator: "NotIn", values: [sparedNode] },
          ],
        },
      ],
    },
  },
};

/** Lets the operator that runs create a cluster with 3 mons, 2 mgrs and 3 OSDs. */
export async function bringUp(configure: (config: CephConfig) => CephConfig): Promise<Figures> {
  const devices = {
    node1: [await testCluster.addDisk(1)],
    node2: [await testCluster.addDisk(2)],
    node3: [await testCluster.addDisk(3)],
  };
  const cluster = await cephCluster({ mons: 3, mgrs: 2, devices });
  // the kernel calls the test cluster's disks rotational, so Ceph gives them the class hdd
  const deviceClass = process.env["DEVICE_CLASS"];
  if (deviceClass) Object.assign(cluster.spec["storage"] as object, { config: { deviceClass } });
  const cephConfig = configure(cluster.spec["cephConfig"] as CephConfig);
  await rest(5000); // so that the nodes' first syncs and the operator's start are not measured with it
  const usage = await usageOf(await operator.pod());
  const began = Date.now();
  const idle = usage.cpuSeconds();
  const since = (time: number) => (time - began) / 1000;
  // Rook waits for the mgr's module prometheus, which Debian's Ceph cannot always load
  await applyObjects({
    ...cluster,
    spec: {
      ...cluster.spec,
      cephConfig,
      monitoring: { metricsDisabled: true },
      placement: { mgr: awayFromSparedNode },
    },
  });
  const ready = waitForReady(600).then(() => ({
    time: Date.now(),
    cpuSeconds: usage.cpuSeconds() - idle,
  }));
  const [[{ time, cpuSeconds }, ceph], peak] = await withPeak(usage, () =>
    Promise.all([ready, milestones()]),
  );
  return {
    "bring-up: 3 mons in quorum, s": since(ceph.quorum),
    "bring-up: 3 OSDs up and in, s": since(ceph.osds),
    "bring-up: Ready, s": since(time),
    "bring-up: all PGs active+clean, s": since(ceph.clean),
    ...requestFigures("bring-up", await extraRequests(began, time)),
    "bring-up: CPU time, s": cpuSeconds,
    "bring-up: peak of the working set, MB": peak,
  };
}

async function milestones() {
  const ceph = observeCeph(await cephClient());
  try {
    return {
      quorum: await ceph.first("3 mons are in quorum", ({ quorum }) => quorum === 3),
      osds: await ceph.first("3 OSDs are up and in", ({ osds }) => osds === 3),
      clean: await ceph.first("every PG is clean", isClean),
    };
  } finally {
    ceph.stop();
  }
}

/** Restarts the operator, and counts its requests from the first one until it pauses for 15 s. */
export async function restart(): Promise<Figures> {
  await settled();
  const pod = await operator.restart();
  const began = Date.parse(pod.status?.containerStatuses?.[0]?.state?.running?.startedAt ?? "");
  await rest(15_000);
  await settled();
  const requests = await extraRequests(began);
  const last = requests.findIndex(
    ({ time }, index) => (requests[index + 1]?.time ?? Number.POSITIVE_INFINITY) - time > 15_000,
  );
  return {
    "restart of the operator: s":
      ((requests[last]?.time ?? Number.NaN) - (requests[0]?.time ?? Number.NaN)) / 1000,
    ...requestFigures("restart of the operator", requests.slice(0, last + 1)),
  };
}

/**
 * What the operator uses in a minute in which nothing happens. V8 gives memory back only after
 * about 100 s without work, so this must follow the two minutes of `undisturbedWrites`.
 */
export async function atRest(): Promise<Figures> {
  const usage = await usageOf(await operator.pod());
  const from = Date.now();
  const before = usage.cpuSeconds();
  const [, peak] = await withPeak(usage, () => rest(60_000));
  const requests = (await apiRequests({ user: operatorUser, from })).filter(
    ({ verb }) => verb !== "watch",
  );
  return {
    "a minute at rest: CPU time, s": usage.cpuSeconds() - before,
    "a minute at rest: working set, MB": await usualWorkingSet(usage),
    "a minute at rest: cached files in it, MB": usage.activeFilesMb(),
    "a minute at rest: peak of the working set, MB": peak,
    ...requestFigures("a minute at rest", requests.filter(isExtra)),
    "a minute at rest: further requests for a Lease": requests.filter(
      (request) => !isExtra(request),
    ).length,
  };
}

/** The operator's memory after all that the run has asked of it, and again when it has rested. */
export async function atTheEnd(): Promise<Figures> {
  const usage = await usageOf(await operator.pod());
  const memory = async (when: string) => ({
    [`${when}: working set, MB`]: await usualWorkingSet(usage),
    [`${when}: cached files in it, MB`]: usage.activeFilesMb(),
  });
  const atOnce = await memory("after the last disturbance");
  await rest(180_000);
  return { ...atOnce, ...(await memory("three minutes later")) };
}

/** The median of ten seconds, because a single sample may include a program that runs briefly. */
async function usualWorkingSet(usage: ContainerUsage): Promise<number> {
  const samples = [];
  while (samples.length < 10) {
    samples.push(usage.workingSetMb());
    await rest(1000);
  }
  return medianOf(samples);
}

/** Waits until the operator has written nothing for 15 s. */
async function settled(): Promise<void> {
  const attempt = async () => {
    const writes = (await extraRequests(Date.now() - 15_000)).filter(isWrite).length;
    if (writes > 0) throw new Error(`${writes} writes`);
  };
  await eventually("the operator writes nothing", attempt, { seconds: 300, everyMs: 2000 });
}
