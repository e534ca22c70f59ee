import { expect, test } from "@jest/globals";
import { problemsOf } from "../../../../test/support/application-scene.ts";
import { setPower } from "../../../../test/support/applications.ts";
import { decideChecked } from "../../../../test/support/decide-checked.ts";
import { osdWorld, patchSpec, readiness, withSet } from "../../../../test/support/osd-world.ts";
import { putToSleep } from "../../../../test/support/put-to-sleep.ts";
import {
  claimOf,
  commandsOf,
  namespace,
  operatorDeployment,
  remediesOf,
  statusScene,
  tiedTo,
} from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { createTestWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  Deployment,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from "../../../library/kube/index.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { configSet } from "../../../operator/ceph/commands/config.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { observe } from "../observe.ts";

const osds = { namespace, labels: { app: "rook-ceph-osd" } };

test("a changed hostname label is to be restored, before and after daemons end", async () => {
  const { world, kube, look } = await statusScene();
  const labels = { "kubernetes.io/hostname": "node2.lan" };
  await kube.mergePatch(Node, { name: "node2" }, { metadata: { labels } });
  const restore = "kubectl label node node2 kubernetes.io/hostname=node2 --overwrite";
  const before = await look();
  expect(problemsOf(before)).toMatchObject([{ severity: "warning", code: "HostnameChanged" }]);
  expect(commandsOf(before)).toEqual([restore]);

  for (const { metadata } of await kube.list(Pod, {
    namespace,
    fields: { "spec.nodeName": "node2" },
  }))
    await kube.delete(Pod, keyOf(metadata.name));
  await world.clock.advance(90_000);
  const after = await look();
  expect(problemsOf(after)[0]?.code).toBe("DaemonDown");
  expect(commandsOf(after)).toContain(restore);
  expect(remediesOf(after)).not.toContain("node back");
});

test("nobody is to wait for a daemon that sleeps, although its Pod is about to get its node", async () => {
  const { world, kube } = await statusScene();
  await kube.mergePatch(Node, { name: "node2" }, { spec: { unschedulable: true } });
  const osd = (await kube.list(Deployment, osds)).find((each) => boundTo(each) === "node2");
  await putToSleep(world, osd?.metadata.name ?? "");
  await world.clock.advance(60_000);
  const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });
  const nodes = seen.nodes.map((node) => ({ ...node, spec: {} }));

  expect(remediesOf(decideChecked({ ...seen, nodes }))).toContain("restore its command");
});

test("an OSD whose volume is tied to a deleted node needs that node, and no placement", async () => {
  const { world, kube, look } = await statusScene();
  await kube.create(PersistentVolume, {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "local" },
    spec: {
      ...tiedTo("node9"),
      local: { path: "/dev/sdd" },
      claimRef: keyOf("data"),
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
    },
  });
  await kube.create(PersistentVolumeClaim, claimOf("data", "", { volumeName: "local" }));
  const key = keyOf("rook-ceph-osd-2");
  const { volumes = [] } = (await kube.get(Deployment, key))?.spec?.template.spec ?? {};
  const local = { name: "local", persistentVolumeClaim: { claimName: "data" } };
  // the simulated scheduler ignores volumes, so a selector keeps the Pod Pending
  const nodeSelector = { "kubernetes.io/hostname": null, unmatched: "yes" };
  const spec = { nodeSelector, volumes: [...volumes, local] };
  await kube.mergePatch(Deployment, key, { spec: { template: { spec } } });
  await world.clock.advance(90_000);
  const status = await look();

  expect(problemsOf(status)).toMatchObject([{ detail: expect.stringContaining("[node9]") }]);
  expect(remediesOf(status)).toContain("if it is permanently gone, remove the OSD");
  expect(remediesOf(status)).not.toContain("placement");
});

test("purged OSDs are not to be started, and explain why pools lack a host", async () => {
  const { world, kube, after } = await statusScene();
  const purged = (await kube.list(Deployment, osds)).filter((each) => boundTo(each) === "node3");
  for (const { metadata } of purged) {
    await kube.mergePatch(Deployment, keyOf(metadata.name), { spec: { replicas: 0 } });
    await world.clock.advance(40_000);
    const id = Number(metadata.labels?.["ceph-osd-id"]);
    await world.ceph
      .admin()
      .command({ prefix: "osd purge-actual", id, yes_i_really_mean_it: true });
  }
  const status = await after(60, 60);

  expect(status.objects.notReady.map(({ reason }) => reason)).toContain("NotEnoughDomains");
  expect(problemsOf(status)).toMatchObject([{ code: "DaemonDown" }]);
  expect(commandsOf(status)).toEqual(
    purged.map(({ metadata }) => `kubectl -n rook-ceph delete deployment ${metadata.name}`),
  );
});

/** The remedies of the status, after the operator has had some minutes. */
async function remediesIn(world: TestWorld): Promise<string> {
  const { kube, ceph: connector, clock } = world;
  await kube.create(Deployment, operatorDeployment("Jackdaw"));
  for (let minute = 0; minute < 4; minute += 1) {
    await clock.advance(60_000);
    await world.reconcile(keyOf(namespace));
  }
  return remediesOf(decideChecked(await observe({ kube, connector, clock, namespace })));
}

test("an OSD on a cloud volume whose Node is deleted gets the step that starts it", async () => {
  const world = await osdWorld(["", "", ""], withSet(), { mon: { count: 3 } });
  await world.kube.delete(Node, { name: "node1" });

  expect(await remediesIn(world)).toMatch(/delete Deployment rook-ceph-osd-\d, and the OSD starts/);
});

test("a deleted Node that the spec lists by its name leads to storage.nodes", async () => {
  const { kube, after } = await statusScene();
  await kube.delete(Node, { name: "node1" });

  expect(remediesOf(await after(240, 60))).toContain("storage.nodes names node1");
});

test("an OSD that a user has stopped for its migration is not to be started", async () => {
  const world = await osdWorld(["sdb", "sdb", "sdb"], { useAllNodes: true, useAllDevices: true });
  const migration = { confirmation: "yes-really-migrate-osds" };
  await patchSpec(world, { storage: { config: { encryptedDevice: "true" }, migration } });
  await world.clock.advance(60_000);
  await world.settle();
  expect(await readiness(world)).toContain("scale Deployment rook-ceph-osd-0 to 0");
  await world.kube.mergePatch(Deployment, keyOf("rook-ceph-osd-0"), { spec: { replicas: 0 } });

  expect(await remediesIn(world)).not.toContain("--replicas=1");
});

test("an OSD that finds no address in a network of the mons gets the command that removes it", async () => {
  const { world, kube, after } = await statusScene();
  await configSet(world.ceph.admin(), "global", "cluster_network", "203.0.113.0/24");
  const message = "unable to find any IPv4 address in networks '203.0.113.0/24' interfaces ''";
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["ceph-osd-id"] === "0" ? { type: "crash", exitCode: 1, message } : undefined,
  );
  for (const { metadata } of await kube.list(Pod, { labels: { "ceph-osd-id": "0" } }))
    await kube.delete(Pod, keyOf(metadata.name));

  const status = await after(120, 60);

  expect(commandsOf(status)[0]).toContain("ceph config rm global cluster_network");
  expect(await readiness(world)).toMatch(/crash-looping.*cluster_network from the mons/);
});

test.each([true, false])(
  "a dead node is to be tainted only if its OSD is portable: %s",
  async (portable) => {
    const storage = withSet({ count: 3, portable });
    const world = await createTestWorld({ devices: {}, nodes: 4, spec: { storage } });
    await world.settle();
    const [pod] = await world.kube.list(Pod, osds);
    const node = pod?.spec?.nodeName ?? "";
    // Kubernetes keeps the volume attached to the dead node, so the next Pod cannot start
    const warning = { reason: "FailedAttachVolume", message: "Multi-Attach error for volume" };
    world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["app"] === osds.labels.app ? { type: "stuck", warning } : undefined,
    );
    setPower(typedStore(world.sim.store), node, "off");
    await world.clock.advance(600_000);

    const taint = `taint node ${node} node.kubernetes.io/out-of-service`;
    expect((await remediesIn(world)).includes(taint)).toBe(portable);
  },
);

test("names a node without a container runtime, although its mon and OSDs still count as ready", async () => {
  const { world, after } = await statusScene();
  setPower(typedStore(world.sim.store), "node3", "no-runtime");

  expect((await after(60)).problems[0]).toMatchObject({
    severity: "fault",
    summary: "Node node3 is not ready",
    detail: "container runtime is down",
  });
});
