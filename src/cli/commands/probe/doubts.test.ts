// What the command does where it cannot try something, or must not trust what it has seen.

import { describe, expect, test } from "@jest/globals";
import { probeScene } from "../../../../test/support/probe-scene.ts";
import { namespace } from "../../../../test/support/status-scene.ts";
import { bucketClass, keyOf } from "../../../../test/support/store-objects.ts";
import {
  ConfigMap,
  Deployment,
  type Kind,
  KubeError,
  Lease,
  NetworkPolicy,
  Node,
  Pod,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import type { FsMap } from "../../../operator/ceph/commands/fs.ts";
import type { OsdMap } from "../../../operator/ceph/commands/osd.ts";
import { names } from "../../../operator/daemons/names.ts";
import { VolumeSnapshotClass } from "../../cluster/snapshots.ts";
import { judgeNetwork, nodesCutOff } from "./judge-network.ts";
import { observeSite } from "./observe.ts";
import { imageOn, makePlan } from "./plan.ts";
import type { Report } from "./report.ts";
import type { Tools } from "./tools.ts";
import { type NodeFacts, stationWishes } from "./try-nodes.ts";

type Scene = Awaited<ReturnType<typeof probeScene>>;

const reasonsOf = ({ notChecked }: Report) => notChecked.map(({ text }) => text).join("\n");
const timedOut = { failure: "timed out" };
const unreached = { ...timedOut, small: undefined as never };
const onlyNodes = { "no-volumes": true };
const block = { class: ["block"] };
const choices = {
  image: undefined,
  nodes: [],
  classes: [],
  skipsVolumes: false,
  measuresSpeed: false,
  peers: 4,
  mounts: 6,
  dataDir: "/var/lib/rook",
};

const siteOf = ({ kube, world, clock }: Scene, where = namespace) =>
  observeSite({ kube, connector: world.ceph, clock } as Partial<Tools> as Tools, where);

/** Refuses the lists of a kind; with `onlyWide`, those of all namespaces. */
function forbidList({ kube }: Scene, refused: Kind, onlyWide = false): void {
  const list = kube.list.bind(kube);
  const words = `User "a" cannot list resource "${refused.plural}" in API group ""`;
  kube.list = (kind, options) =>
    kind.kind === refused.kind && !(onlyWide && options?.namespace)
      ? Promise.reject(new KubeError("forbidden", words))
      : list(kind, options);
}

async function makeExternal({ kube, timeAt }: Scene, details: object, checkedAt = 0) {
  await kube.delete(Deployment, keyOf("rook-ceph-operator"));
  await kube.mergePatch(CephCluster, keyOf(namespace), { spec: { external: { enable: true } } });
  const status = { ceph: { health: "HEALTH_WARN", details, lastChecked: timeAt(checkedAt) } };
  await kube.mergePatch(CephCluster, keyOf(namespace), { status }, { subresource: "status" });
}

describe("a mount", () => {
  test("happens on neither node of a pair that was called in one direction", async () => {
    const { report, around, mounters } = await probeScene();
    around.reach = (from, to) => (from === "node1" && to.node === "node2" ? timedOut : {});

    await report({ ...block, peers: "1" });

    expect(mounters()).toEqual(["node3"]);
  });

  test("happens only after the node has called all OSDs", async () => {
    const { report, around, mounters } = await probeScene();
    const called = new Set<string>();
    around.reach = (from, to) => {
      if (from === "node1") called.add(to.daemon ?? "");
      return {};
    };

    await report({ ...block, peers: "1", mounts: "1" });

    expect([...called].filter((daemon) => daemon.startsWith("osd."))).toHaveLength(6);
    expect(mounters()).toEqual(["node1"]);
  });

  test("does not happen while the OSDs' ports are unknown", async () => {
    const { report, world, mounters } = await probeScene();
    world.ceph.surround(async ({ prefix }, run) => {
      if (prefix !== "osd dump") return run();
      return { ...((await run()) as OsdMap), osds: [] };
    });

    expect(reasonsOf(await report(block))).toContain("has not told the OSDs' ports");
    expect(mounters()).toEqual([]);
  });
});

describe("an OSD that is down", () => {
  test.each([
    ["is called at an address that Multus has given to its Pod", "10.1.0.3", true],
    ["is reported as not checked if its address may be another Pod's", "10.9.0.4", false],
  ])("%s", async (_what, ip, isCalled) => {
    const { report, world, kube, seen } = await probeScene();
    world.ceph.surround(async ({ prefix }, run) => {
      if (prefix !== "osd dump") return run();
      const map = (await run()) as OsdMap;
      return { ...map, osds: map.osds.map((each) => (each.osd === 3 ? { ...each, up: 0 } : each)) };
    });
    const annotations = { "k8s.v1.cni.cncf.io/network-status": JSON.stringify([{ ips: [ip] }]) };
    const labels = { app: "rook-ceph-osd", ceph_daemon_id: "3" };
    for (const { metadata } of await kube.list(Pod, { labels }))
      await kube.mergePatch(Pod, keyOf(metadata.name), { metadata: { annotations } });

    const reasons = reasonsOf(await report(onlyNodes));

    expect(JSON.stringify(seen.requests).includes("osd.3")).toBe(isCalled);
    expect(reasons.includes("no current address of osd.3")).toBe(!isCalled);
  });
});

describe("no claim is made", () => {
  const check = (message: string) => ({ severity: "HEALTH_WARN", message });

  test.each([
    ["inactive PGs", { PG_AVAILABILITY: check("1 pg inactive") }, 0, "does not serve all"],
    ["a pause", { OSDMAP_FLAGS: check("pauserd,pausewr flag(s) set") }, 0, "does not serve all"],
    ["an old status", {}, -3600, "has not said how full"],
  ])("in an external cluster with %s", async (_with, details, checkedAt, words) => {
    const scene = await probeScene();
    await makeExternal(scene, details, checkedAt);

    const reasons = reasonsOf(await scene.report(block));

    expect(reasons).toContain(words);
    expect(reasons).toContain("only the mons are called");
    expect(scene.seen.claims.size).toBe(0);
  });

  test.each([
    ["shut down", names.shutdown],
    ["being recovered", names.recovery],
  ])("in a cluster that is %s", async (words, name) => {
    const scene = await probeScene();
    await scene.kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: keyOf(name),
    });

    expect(makePlan(await siteOf(scene), choices).classes[0]?.skipped).toContain(words);
  });

  test("in a cluster that is paused", async () => {
    const scene = await probeScene();
    const summary = { message: "pauserd,pausewr flag(s) set", count: 2 };
    const checks = { OSDMAP_FLAGS: { severity: "HEALTH_WARN", summary } };
    scene.answer("status", { health: { status: "HEALTH_WARN", checks, mutes: [] } });
    scene.answer("osd dump", { flags: "pauserd,pausewr", flags_set: ["pauserd", "pausewr"] });

    expect(makePlan(await siteOf(scene), choices).classes[0]?.skipped).toContain(
      "does not serve all",
    );
  });

  test("of a file system without an active MDS, or for a gateway without a store", async () => {
    const scene = await probeScene();
    scene.world.ceph.surround(async ({ prefix }, run) => {
      if (prefix !== "fs dump") return run();
      const map = (await run()) as FsMap;
      const filesystems = map.filesystems.map((each) => ({
        ...each,
        mdsmap: { ...each.mdsmap, info: {} },
      }));
      return { ...map, filesystems };
    });
    const parameters = { objectStoreNamespace: namespace, endpoint: "192.0.2.9:80" };
    await scene.kube.create(StorageClass, { ...bucketClass("outside", "Delete"), parameters });

    expect(makePlan(await siteOf(scene), choices).classes.map(({ skipped }) => skipped)).toEqual([
      undefined,
      expect.stringContaining("refers to a gateway"),
      expect.stringContaining("no active MDS"),
    ]);
  });

  test("if the cluster has changed during a long question", async () => {
    const { run, kube, clock, seen } = await probeScene();
    const confirm = async () => {
      await kube.create(ConfigMap, {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: keyOf(names.shutdown),
      });
      await clock.sleep(61_000);
      return true;
    };

    await expect(run(block, { confirm })).rejects.toThrow("the cluster has changed");
    expect(seen.pods.size).toBe(0);
  });
});

describe("the report", () => {
  test.each([StorageClass, VolumeSnapshotClass] as Kind[])(
    "says that the list of $plural is forbidden",
    async (kind) => {
      const scene = await probeScene();
      forbidList(scene, kind);

      expect(reasonsOf(await scene.report(onlyNodes))).toContain(`you may not list ${kind.plural}`);
    },
  );

  test("is printed although the clean-up fails", async () => {
    const scene = await probeScene();
    scene.around.beforeRequest = (action) => {
      if (action === "store") forbidList(scene, Lease);
    };

    expect((await scene.report(onlyNodes)).problems).toMatchObject([{ code: "ProbeNotRemoved" }]);
  });

  test("says that the operator's network was not tried", async () => {
    const { report, kube } = await probeScene();
    await kube.delete(Deployment, keyOf("rook-ceph-operator"));
    for (const { metadata } of await kube.list(Pod, { labels: { app: "rook-ceph-operator" } }))
      await kube.delete(Pod, keyOf(metadata.name), { gracePeriodSeconds: 0 });

    expect(reasonsOf(await report(onlyNodes))).toContain("the operator's network");
  });

  test("covers the operator's network also on a cordoned node", async () => {
    const { report, kube } = await probeScene();
    const [operator] = await kube.list(Pod, { labels: { app: "rook-ceph-operator" } });
    const name = operator?.spec?.nodeName ?? "";
    await kube.mergePatch(Node, { name }, { spec: { unschedulable: true } });

    expect(reasonsOf(await report(onlyNodes))).not.toContain("the operator's network");
  });

  test("has no fault for calls that a NetworkPolicy of the probe's Pods may stop", async () => {
    const { report, kube, around } = await probeScene();
    const { apiVersion, kind } = NetworkPolicy;
    await kube.create(NetworkPolicy, {
      apiVersion,
      kind,
      metadata: keyOf("deny"),
      spec: { podSelector: {} },
    });
    around.reach = (_from, to) => (to.node ? unreached : {});

    const found = await report(onlyNodes);

    expect(found.problems).toEqual([]);
    expect(reasonsOf(found)).toContain("NetworkPolicy deny applies");
    expect(found.nodes[0]?.checks.clock?.verdict).toBe("unchecked");
  });

  test("only warns of a tainted node with daemons that lacks rbd and its driver", async () => {
    const { report, kube, around, unregister } = await probeScene();
    const taints = [{ key: "storage", value: "true", effect: "NoSchedule" }];
    await kube.mergePatch(Node, { name: "node3" }, { spec: { taints } });
    await unregister("node3");
    around.describe = (node) => (node === "node3" ? { loaded: [] } : {});

    expect((await report({ ...block, ...onlyNodes })).nodes[2]?.checks.kernel?.verdict).toBe(
      "warning",
    );
  });

  test("has no figure of another folder for a mon whose own the kubelet cannot see", async () => {
    const { report, around, tell } = await probeScene();
    around.starts = (pod) => {
      if (pod.spec?.volumes?.[0]?.hostPath === undefined) return true;
      void tell(pod, "FailedMount", "hostPath type check failed");
      return false;
    };

    expect((await report(onlyNodes)).nodes[0]?.checks.store?.verdict).toBe("unchecked");
  });

  test("compares a mon's clock only with other mons, and only warns of a firewall before an installation", async () => {
    const plan = makePlan(await siteOf(await probeScene()), choices);
    const peer = (node: string, aheadMs: number) => ({ node, small: { aheadMs, roundTripMs: 0 } });
    const peers = [peer("node2", 0), peer("worker1", 300), peer("worker2", 300)];
    const ports = [{ node: "node2", host: "192.0.2.2", port: 3300, ...timedOut }];
    const calls = [{ from: { node: "node1", network: "host" }, peers, ports }];
    const facts = { calls, stations: [] } as unknown as NodeFacts;

    const marks = judgeNetwork({ ...plan, spec: undefined, ports: [] }, facts);

    expect(marks.flatMap(({ problems = [] }) => [...problems])).toMatchObject([
      { code: "PortBlocked", severity: "warning" },
    ]);
  });
});

test("--clean names only the namespace that it has surely read", async () => {
  const { printed } = await (await probeScene()).run({ clean: true, output: "text" });

  expect(printed).toBe("Nothing is left of earlier runs in namespace rook-ceph.\n");
});

describe("the plan", () => {
  test("counts the OSDs' nodes that --node leaves out, when several nodes miss the same one", async () => {
    const plan = makePlan(await siteOf(await probeScene()), choices);
    const nodes = plan.nodes.map((node) => ({ ...node, hasOsd: false }));
    const ports = [{ node: "node9", ...timedOut }];
    const calls = ["node1", "node2"].map((node) => ({ from: { node }, peers: [], ports }));
    const facts = { calls, silences: [] } as unknown as NodeFacts;

    expect(nodesCutOff({ ...plan, nodes, choices: { ...choices, peers: 2 } }, facts).size).toBe(3);
  });

  test("listens as Ceph only after a list of all namespaces", async () => {
    const scene = await probeScene();
    const listens = async () =>
      makePlan(await siteOf(scene, "shop"), { ...choices, image: "ceph" }).listensAsCeph;
    await scene.kube.mergePatch(CephCluster, keyOf(namespace), { metadata: { finalizers: null } });
    await scene.kube.delete(CephCluster, keyOf(namespace));
    expect(await listens()).toBe(true);

    forbidList(scene, CephCluster, true);

    expect(await listens()).toBe(false);
  });

  test("follows the daemons onto the host network, and spares other nodes Ceph's image", async () => {
    const site = await siteOf(await probeScene());
    const podOn = (nodeName: string) => {
      const containers = [{ name: "csi-rbdplugin", image: "cephcsi" }];
      return { metadata: {}, spec: { nodeName, hostNetwork: true, containers } } as never;
    };
    const csi = { ...site.seen.csi, pods: [podOn("node1"), podOn("node2")] };

    const plan = makePlan(
      { ...site, seen: { ...site.seen, csi }, daemons: [podOn("node1")] },
      choices,
    );

    expect(plan.cephNetworks).toEqual(["host"]);
    expect([imageOn(plan, "node1"), imageOn(plan, "node2")]).toEqual([plan.image, "cephcsi"]);
  });

  test("with Multus, asks neither for the cluster network without an OSD, nor for the operator's address", async () => {
    const scene = await probeScene();
    const network = { provider: "multus", selectors: { public: "front", cluster: "back" } };
    await scene.kube.mergePatch(CephCluster, keyOf(namespace), { spec: { network } });
    const annotations = {
      "k8s.v1.cni.cncf.io/networks": '[{"name":"front","ips":["192.0.2.7/24"]}]',
    };
    for (const { metadata } of await scene.kube.list(Pod, {
      labels: { app: "rook-ceph-operator" },
    }))
      await scene.kube.mergePatch(Pod, keyOf(metadata.name), { metadata: { annotations } });
    const plan = makePlan(await siteOf(scene), choices);
    const nodes = plan.nodes.map((node) => ({ ...node, hasOsd: false }));

    const asked = stationWishes({ ...plan, nodes }).flatMap((wish) =>
      Object.values(wish.annotations ?? {}),
    );

    expect(asked).toEqual(Array(4).fill(expect.stringContaining("front")));
    expect(asked.join()).not.toMatch(/back|ips/);
  });
});
