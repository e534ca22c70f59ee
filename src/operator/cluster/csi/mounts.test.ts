import { expect, test } from "@jest/globals";
import { oneNodeSpec } from "../../../../test/kinds/kind-fixtures.ts";
import { csiDefinitions } from "../../../../test/support/csi-definitions.ts";
import { change, live, request, startWith } from "../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { CustomResourceDefinition, Deployment, Node } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { mountHold } from "./mounts.ts";

const user = "client.csi-rbd-node";
const csi = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } as const;
const usersIn = (world: TestWorld) =>
  [...(world.ceph.state()?.entities.keys() ?? [])]
    .filter((name) => name.startsWith("client.csi-rbd"))
    .sort();
const message = async (world: TestWorld) => (await world.cluster()).status?.message;

/** Rotates the keys, without keeping a generation, while these users are connected from node1. */
async function rotateWith(connected: readonly string[]): Promise<TestWorld> {
  const world = await createSettledWorld({
    nodes: 1,
    devices: { node1: ["sdb"] },
    spec: oneNodeSpec,
  });
  for (const definition of csiDefinitions)
    await world.kube.create(CustomResourceDefinition, definition);
  await world.settle();
  const address = (await world.kube.get(Node, { name: "node1" }))?.status?.addresses?.[0]?.address;
  world.ceph.setOldClients(...connected.map((name) => `${name} at ${address}`));
  await world.clock.advance(60_000);
  await world.kube.mergePatch(CephCluster, request, { spec: { security: { cephx: { csi } } } });
  await world.settle();
  return world;
}

test("a rotation keeps the user of a mounted volume, names its node, and removes it after the mount", async () => {
  const world = await rotateWith([user, "client.csi-rbd-provisioner"]);

  expect(usersIn(world)).toEqual([user, `${user}.2`, "client.csi-rbd-provisioner.2"]);
  expect(await message(world)).toContain(
    `keeps the earlier CSI user ${user}, because it is in use on node1`,
  );
  expect((await world.cluster()).status?.cephx?.csi).toMatchObject({
    keyGeneration: 2,
    priorKeyCount: 1,
  });

  world.ceph.setOldClients();
  await world.settle();
  expect(usersIn(world)).toEqual([`${user}.2`, "client.csi-rbd-provisioner.2"]);
  expect(await message(world)).toBe("Cluster created successfully");
});

test("the message gives the reason once for the users of both drivers", async () => {
  const world = await rotateWith([user, "client.csi-cephfs-node"]);

  const said = (await message(world)) ?? "";
  expect(said).toContain(
    `users ${user} and client.csi-cephfs-node, because they are in use on node1;`,
  );
  expect(said.match(/drain each node/g)).toHaveLength(1);
});

test("the command of the message removes a leaked key for good", async () => {
  const world = await rotateWith([user]);
  expect(await message(world)).toContain(`ceph auth rm ${user}"`);

  await world.ceph.admin().command({ prefix: "auth rm", entity: user });
  await world.settle();

  expect(usersIn(world)).not.toContain(user);
  expect(await message(world)).toBe("Cluster created successfully");
});

test("a user without a session stays while a mon is outside the quorum", async () => {
  const world = await startWith(3, { healthCheck: { daemonHealth: { mon: { disabled: true } } } });
  for (const definition of csiDefinitions)
    await world.kube.create(CustomResourceDefinition, definition);
  await world.settle();
  await change(world, Deployment, "rook-ceph-mon-c", { spec: { replicas: 0 } });
  await world.clock.advance(60_000);

  await world.kube.mergePatch(CephCluster, request, { spec: { security: { cephx: { csi } } } });
  await world.settle();
  expect(usersIn(world)).toEqual([user, `${user}.2`, "client.csi-rbd-provisioner.2"]);

  await change(world, Deployment, "rook-ceph-mon-c", { spec: { replicas: 1 } });
  await live(world, 20);
  expect(usersIn(world)).toContain(user);
  await live(world, 40);
  expect(usersIn(world)).not.toContain(user);
});

const node = (
  name: string,
  ready: string,
  volumesInUse: string[],
  podCIDRs: string[] = [],
): Node => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name },
  spec: { podCIDRs },
  status: { conditions: [{ type: "Ready", status: ready }], volumesInUse },
});
const ofCeph = ["kubernetes.io/csi/rook-ceph.rbd.csi.ceph.com^0001"];

test("a node that is not Ready keeps the user only if it has volumes of Ceph", () => {
  const nodes = [
    node("serves", "True", ofCeph),
    node("other", "Unknown", ["kubernetes.io/csi/disk.example.com^1"]),
  ];
  const holdWith = (...more: Node[]) =>
    mountHold(user, {
      sessions: [],
      quorumAgeMs: 60_000,
      absentMons: [],
      nodes: [...nodes, ...more],
    });

  expect(holdWith()).toBeUndefined();
  expect(holdWith(node("cut-off", "Unknown", ofCeph))).toEqual({
    type: "silentNodes",
    places: ["cut-off"],
  });
});

test("just after an election, the user stays although no mount has reconnected yet", () => {
  expect(
    mountHold(user, { sessions: [], quorumAgeMs: 0, absentMons: [], nodes: [] }),
  ).toMatchObject({
    type: "youngQuorum",
  });
});

test("a client is named by the node whose range of Pods has its address, or else by the address", () => {
  const nodes = [
    node("a", "True", [], ["192.0.2.0/25"]),
    node("b", "True", [], ["192.0.2.128/25", "2001:db8::/64"]),
  ];
  const sessions = ["192.0.2.1", "192.0.2.2", "[2001:db8::1]", "198.51.100.7"].map((address) => ({
    user,
    address,
    usesMsgr1: false,
  }));

  expect(mountHold(user, { sessions, quorumAgeMs: 60_000, absentMons: [], nodes })).toEqual({
    type: "connected",
    places: ["198.51.100.7", "a", "b"],
  });
});
