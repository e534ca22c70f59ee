// `make e2e-group GROUP=rook ROOK=folder T=probe`: the single program on three nodes that the real
// operator of Rook runs, on the Pod network.

import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { clusterForRook, givenRook, installOperator } from "../support/other-operator.ts";
import { leftByProbe, probeReport, verdictsOf } from "../support/probe.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const rook = givenRook();
const program = join(top, "build/single/jackdaw");
const nodes = [1, 2, 3];

const jackdaw = (...args: string[]) =>
  run(program, args, { env: { KUBECONFIG: testCluster.kubeconfig } });

beforeAll(async () => {
  await testCluster.up(3);
  const devices: Record<string, string[]> = {};
  for (const node of nodes) devices[`node${node}`] = [await testCluster.addDisk(node)];
  await installOperator(rook);
  // no driver runs here
  await kubectl(["delete", "-n", namespace, "drivers.csi.ceph.io", "--all"]);
  await applyObjects(await clusterForRook({ mons: 3, mgrs: 1, devices }));
  const hasOsds = async () =>
    expect(await jackdaw("tools", "ceph", "osd", "stat")).toMatch(/^3 osds: 3 up/);
  await eventually("Rook has started the OSDs", hasOsds, { seconds: 600, everyMs: 10_000 });
}, 900_000);

afterAll(() => testCluster.down());

test("the probe finds only the nodes' soft limit of open files, and leaves nothing", async () => {
  const report = await probeReport([], { program });

  expect(report).toMatchObject({
    state: "warning",
    exitCode: 0,
    problems: [{ code: "OpenFilesLimit" }],
    notChecked: [],
  });
  for (const node of nodes)
    expect(verdictsOf(report, `node${node}`)).toMatchObject({ network: "ok", ports: "ok" });
  expect(await leftByProbe()).toEqual([]);
}, 300_000);

test("the capacity has usable space", async () => {
  await applyObjects({
    apiVersion: "ceph.rook.io/v1",
    kind: "CephBlockPool",
    metadata: { name: "images", namespace },
    spec: { replicated: { size: 3 } },
  });
  const hasRoom = async () => {
    const { groups } = JSON.parse(await jackdaw("capacity", "-o", "json")) as {
      groups: { pools: { roomBytes: number }[] }[];
    };
    expect(groups[0]?.pools[0]?.roomBytes).toBeGreaterThan(2 ** 30);
  };
  await eventually("a pool has room", hasRoom, { seconds: 90, everyMs: 5000 });

  const text = await jackdaw("capacity");

  process.stdout.write(text);
  expect(text).toMatch(/\d GiB/);
}, 300_000);
