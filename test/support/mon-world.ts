import { expect } from "@jest/globals";
import { ConfigMap, Deployment, Node, Secret, Service } from "../../src/library/kube/kinds.ts";
import { powerAnnotation } from "../../src/library/simkube/controllers/nodes.ts";
import {
  CephCluster,
  type CephClusterSpec,
} from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { brokenMonsAnnotation } from "../../src/simceph/pods/ceph-pods.ts";
import { createSettledWorld, type TestWorld } from "./test-world.ts";

/** The CephCluster of the world. */
export const request = { namespace: "rook-ceph", name: "rook-ceph" };
/** The key of an object beside it. */
export const keyOf = (name: string) => ({ namespace: "rook-ceph", name });
/** The key of the ConfigMap with the endpoints of the mons. */
export const endpointsKey = keyOf("rook-ceph-mon-endpoints");

/** A cluster that is Ready, on so many nodes. */
export async function startWith(nodes: number, spec: CephClusterSpec = {}): Promise<TestWorld> {
  const names = Array.from({ length: nodes }, (_, n) => `node${n + 1}`);
  const world = await createSettledWorld({
    devices: Object.fromEntries(names.slice(0, 3).map((n) => [n, ["sdb"]])),
    nodes,
    spec,
  });
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  return world;
}

/** A user changes `mon.count`. */
export const setCount = (world: TestWorld, count: number) =>
  world.kube.mergePatch(CephCluster, request, { spec: { mon: { count } } });

/**
 * The sources that list mons: endpoints, daemons' Secret, Deployments, Services, monmap, quorum.
 */
export async function monsOf(world: TestWorld) {
  const endpoints = (await world.kube.get(ConfigMap, endpointsKey))?.data ?? {};
  const secret = (await world.kube.get(Secret, keyOf("rook-ceph-config")))?.data ?? {};
  const plain = (key: string) => Buffer.from(secret[key] ?? "", "base64").toString();
  const lettersOf = (names: readonly string[]) =>
    names.flatMap((name) => /^rook-ceph-mon-([a-z]+)$/.exec(name)?.[1] ?? []).join("");
  return {
    endpoints: (endpoints["data"] ?? "").replaceAll(/=[^,]*,?/g, ""),
    maxMonId: endpoints["maxMonId"],
    outOfQuorum: endpoints["outOfQuorum"],
    members: plain("mon_initial_members").replaceAll(",", ""),
    hosts: plain("mon_host").split("],[").length,
    deployments: lettersOf(await world.names(Deployment)),
    services: lettersOf(await world.names(Service)),
    monmap: (world.ceph.state()?.mons ?? [])
      .map((mon) => mon.name)
      .sort()
      .join(""),
    quorum: [...(world.ceph.state()?.quorum ?? [])].sort().join(""),
  };
}

/** What `monsOf` gives if all sources list the same mons, by their letters. */
export const allAre = (letters: string, maxMonId: string) => ({
  endpoints: letters,
  maxMonId,
  outOfQuorum: "",
  members: letters,
  hosts: letters.length,
  deployments: letters,
  services: letters,
  monmap: letters,
  quorum: letters,
});

/** Patches a node or a Deployment. */
export async function change<T extends typeof Node | typeof Deployment>(
  world: TestWorld,
  kind: T,
  name: string,
  patch: Record<string, unknown>,
) {
  const key = (kind as typeof Deployment).kind === "Node" ? { name } : keyOf(name);
  await world.kube.mergePatch(kind as typeof Deployment, key, patch);
}

/** A node loses its power. */
export const cutPower = (world: TestWorld, node: string) =>
  change(world, Node, node, { metadata: { annotations: { [powerAnnotation]: "off" } } });
/** A node gets its power back. */
export const restorePower = (world: TestWorld, node: string) =>
  change(world, Node, node, { metadata: { annotations: { [powerAnnotation]: "on" } } });

/** Mons with these letters cannot run on a node. */
export const breakMons = (world: TestWorld, node: string, letters: string) =>
  change(world, Node, node, { metadata: { annotations: { [brokenMonsAnnotation]: letters } } });

/**
 * Advances the time with a pass every ten seconds, as for a cluster that is not Ready; in the
 * middle of a long time every thirty.
 */
export async function live(world: TestWorld, seconds: number): Promise<void> {
  for (let left = seconds; left > 0;) {
    const step = left < seconds && left > 90 ? 30 : 10;
    await world.reconcile(request);
    await world.clock.advance(step * 1000);
    left -= step;
  }
}

/** The condition `Ready`. */
export const sayOf = async (world: TestWorld) =>
  (await world.condition("Ready")) as { status: string; reason: string; message: string };
