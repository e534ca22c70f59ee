import { describe, expect, test } from "@jest/globals";
import {
  type Conditions,
  power,
  runOperator,
  threeNodes,
} from "../../../../test/support/slow-scene.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Node } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { measureAheadMs } from "./cluster-clock.ts";

const minute = 60_000;
const hour = 60 * minute;
const key = { namespace: "rook-ceph", name: "rook-ceph" };
const image = "quay.io/ceph/ceph:v20.2.5";

const messageOf = async (world: TestWorld) => (await world.cluster()).status?.message;

/** A kubelet whose clock is `aheadMs` ahead of the API server's reports its node's status. */
async function sendHeartbeat({ kube, clock }: TestWorld, name: string, aheadMs: number) {
  const lastHeartbeatTime = new Date(clock.now() + aheadMs).toISOString().replace(/\.\d+/, "");
  const status = { conditions: [{ type: "Ready", status: "True", lastHeartbeatTime }] };
  await kube.apply(
    Node,
    { apiVersion: "v1", kind: "Node", metadata: { name }, status },
    { fieldManager: "kubelet", subresource: "status" },
  );
}

/** Each restarted mon is away for long enough to be replaced, if its timeout seems to be over. */
const createSlowWorld = () =>
  createSettledWorld({ devices: threeNodes, nodes: 4, timing: { startMs: 15_000 } });

/** Starts an operator, and gives it eight minutes to upgrade Ceph. */
async function upgradeWith(world: TestWorld, conditions: Conditions) {
  const operator = runOperator(world, { cephMs: () => 100, ...conditions });
  await operator.during(60);
  await world.kube.mergePatch(CephCluster, key, { spec: { cephVersion: { image } } });
  const { lines } = await operator.during(480);
  operator.kill();
  const deployments = await world.kube.list(Deployment);
  const images = deployments.map(({ spec }) => spec?.template.spec?.containers[0]?.image);
  const { phase, message } = (await world.cluster()).status ?? {};
  const failovers = lines.filter((line) => line.endsWith("MonFailover"));
  return { failovers, images: [...new Set(images)], phase, message };
}

const upgraded = (said: string) => ({
  failovers: [],
  images: [image],
  phase: "Ready",
  message: expect.stringContaining(said),
});

describe("an upgrade ends without a failover of a mon, and the status names the clock", () => {
  test.each([
    ["11 minutes ahead of", 11 * minute],
    ["5 hours ahead of", 5 * hour],
    ["60 minutes behind", -hour],
  ])(
    "if the operator's clock is %s the others",
    async (amount, aheadMs) => {
      const world = await createSlowWorld();

      expect(await upgradeWith(world, { aheadMs })).toEqual(
        upgraded(`the clock of the operator is ${amount} the API server's, so let all machines`),
      );
    },
    60_000,
  );

  test.each([
    ["shares it", 11 * minute],
    ["is right", 0],
  ])(
    "if the only API server's clock is ahead, and the operator %s",
    async (_, aheadMs) => {
      const world = await createSlowWorld();
      for (const node of Object.keys(threeNodes)) await sendHeartbeat(world, node, -11 * minute);

      expect(await upgradeWith(world, { aheadMs, serverAheadMs: () => 11 * minute })).toEqual(
        upgraded("node node1, node node2"),
      );
    },
    60_000,
  );

  test("if the operator shares a clock that is ahead with one of two API servers", async () => {
    const world = await createSlowWorld();
    let requests = 0;
    const serverAheadMs = () => (requests++ % 10 === 0 ? 0 : 11 * minute);

    expect(await upgradeWith(world, { aheadMs: 11 * minute, serverAheadMs })).toEqual(
      upgraded("the clocks of another API server and the operator are 11 minutes ahead of"),
    );
  }, 60_000);

  test("if the heartbeats of one node are behind", async () => {
    const world = await createSlowWorld();
    for (const node of ["node1", "node2"]) await sendHeartbeat(world, node, 0);
    await sendHeartbeat(world, "node3", -3 * hour);

    expect(await upgradeWith(world, {})).toEqual(
      upgraded("the clock of node node3 is 3 hours behind the API server's"),
    );
  }, 60_000);
});

test("if the only API server's clock is behind, an upgrade waits, and says why", async () => {
  const world = await createSlowWorld();
  for (const node of Object.keys(threeNodes)) await sendHeartbeat(world, node, hour);

  expect(await upgradeWith(world, { aheadMs: -hour, serverAheadMs: () => -hour })).toMatchObject({
    failovers: [],
    message: expect.stringMatching(/^Updating OSDs.*node node3 are 60 minutes ahead of the API/),
  });
}, 60_000);

test.each([hour, -hour])(
  "a mon of a dead node counts as lost exactly after its timeout, if the clock jumps by %i ms",
  async (jumpMs) => {
    const world = await createSettledWorld({ devices: threeNodes });
    const healthCheck = { daemonHealth: { mon: { timeout: "180s" } } };
    await world.kube.mergePatch(CephCluster, key, { spec: { healthCheck } });
    const conditions: Conditions = {};
    const operator = runOperator(world, conditions);
    await power(world, "node1", "off");
    await operator.during(30);

    conditions.aheadMs = jumpMs;

    await operator.during(140);
    expect(await messageOf(world)).toContain("mon a will be replaced");
    await operator.during(70);
    operator.kill();
    expect(await messageOf(world)).toContain("Replacing mon a");
  },
  60_000,
);

test("an operator at rest names its clock after a jump, and until it is right again", async () => {
  const world = await createSettledWorld({ devices: threeNodes });
  const conditions: Conditions = {};
  const operator = runOperator(world, conditions);
  await operator.during(600);
  expect(await messageOf(world)).not.toContain("clock");

  conditions.aheadMs = 3 * hour;
  await operator.during(70);
  expect(await messageOf(world)).toContain("the clock of the operator is 3 hours ahead");
  const { requests } = await operator.during(1800);
  expect(requests).toEqual([]);

  conditions.aheadMs = 0;
  await operator.during(70);
  operator.kill();
  expect(await messageOf(world)).not.toContain("clock");
}, 60_000);

describe("the clock of a node", () => {
  const writtenAt = Date.UTC(2026, 0, 1);
  const nodeWith = (manager: string, status: string, aheadMs: number): Node => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      managedFields: [
        {
          manager,
          subresource: "status",
          time: new Date(writtenAt).toISOString(),
          fieldsV1: {
            "f:status": { "f:conditions": { 'k:{"type":"Ready"}': { "f:lastHeartbeatTime": {} } } },
          },
        },
      ],
    },
    status: {
      conditions: [
        { type: "Ready", status, lastHeartbeatTime: new Date(writtenAt + aheadMs).toISOString() },
      ],
    },
  });

  test.each([
    ["is right after a slow request", "kubelet", "True", -12_000, 0],
    ["is behind", "kubelet", "True", -2 * minute, -2 * minute],
    ["is ahead", "kubelet", "True", 2 * minute, 2 * minute],
    ["is unknown while its kubelet is silent", "kubelet", "Unknown", -hour, undefined],
    [
      "is right if its program also writes between heartbeats",
      "all-in-one",
      "True",
      -4 * minute,
      0,
    ],
    ["is behind if no heartbeat is that old", "all-in-one", "True", -hour, -hour],
  ])("%s", (_, manager, status, aheadMs, measured) => {
    expect(measureAheadMs(nodeWith(manager, status, aheadMs))).toBe(measured);
  });
});
