// Clusters with policies, quotas and other peculiarities get no false fault, and no false pass.

import { describe, expect, test } from "@jest/globals";
import { probeScene } from "../../../../test/support/probe-scene.ts";
import { namespace } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { ConfigMap, KubeError, NetworkPolicy, Service } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { names } from "../../../operator/daemons/names.ts";
import type { Report } from "./report.ts";

type Scene = Awaited<ReturnType<typeof probeScene>>;

const stepsOf = ({ problems }: Report) => problems.flatMap(({ remedy }) => remedy);
const commandsOf = (report: Report) => stepsOf(report).flatMap(({ commands }) => commands);
const timedOut = { failure: "timed out" };
const unreached = { ...timedOut, small: undefined as never };
const onlyNodes = { "no-volumes": true };
const block = { class: ["block"] };

describe("a mon's closed port 6789", () => {
  async function sceneWithoutPort(lacking: readonly ("Service" | "endpoint")[]) {
    const scene = await probeScene();
    const { kube, around } = scene;
    const record = await kube.get(ConfigMap, keyOf(names.endpoints));
    const port = lacking.includes("endpoint") ? ":3300" : ":6789";
    const data = record?.data?.["data"]?.replaceAll(/:(3300|6789)/g, port);
    await kube.mergePatch(ConfigMap, keyOf(names.endpoints), { data: { data } });
    const spec = { ports: [{ name: "tcp-msgr2", port: 3300 }] };
    if (lacking.includes("Service"))
      await kube.mergePatch(Service, keyOf("rook-ceph-mon-c"), { spec });
    around.reach = (_from, to) => (to.daemon === "mon.c" && to.port === 6789 ? timedOut : {});
    return scene;
  }

  test("is a note, and stops no mount, if only the monmap has it", async () => {
    const { report, mounters } = await sceneWithoutPort(["Service", "endpoint"]);

    expect(await report({ ...block, strict: true })).toMatchObject({
      exitCode: 0,
      notes: [{ text: expect.stringContaining("port 6789 of mon.c") }],
    });
    expect(mounters()).toEqual(["node1", "node2", "node3"]);
  });

  test.each(["Service", "endpoint"] as const)("is a fault if only the %s lacks it", async (one) => {
    const { report } = await sceneWithoutPort([one]);

    expect((await report(onlyNodes)).problems).toMatchObject([{ code: "PortBlocked" }]);
  });
});

describe("a policy", () => {
  test("excuses no calls that pass from the Pods of other nodes", async () => {
    const { report, kube, around } = await probeScene();
    const { apiVersion, kind } = NetworkPolicy;
    const spec = { podSelector: {}, ingress: [{}] };
    await kube.create(NetworkPolicy, { apiVersion, kind, metadata: keyOf("allow"), spec });
    around.reach = (from, _to, pod) =>
      from === "node3" && !pod?.spec?.hostNetwork ? unreached : {};

    const found = await report(onlyNodes);

    expect(found).toMatchObject({ state: "fault", exitCode: 2 });
    expect(found.problems[0]).toMatchObject({
      summary: expect.stringContaining("between node3 and each of node1 and node2"),
      remedy: [{ text: expect.stringContaining("routes and firewalls") }],
    });
  });

  test.each([
    ["the nodes", true, "may shut out the nodes, whose volumes then hang"],
    ["the Pods", false, "may stop only the probe"],
  ])("that keeps %s from the daemons is named with its effect", async (_, isOfHosts, effect) => {
    const { report, kube, around } = await probeScene();
    const { apiVersion, kind } = NetworkPolicy;
    const spec = { podSelector: { matchLabels: { app: "rook-ceph-mon" } } };
    await kube.create(NetworkPolicy, { apiVersion, kind, metadata: keyOf("mons"), spec });
    const ofDriver = [{ apiVersion: "csi.ceph.io/v1", kind: "Driver", name: "rbd", uid: "1" }];
    await kube.create(NetworkPolicy, {
      apiVersion: NetworkPolicy.apiVersion,
      kind: NetworkPolicy.kind,
      metadata: { ...keyOf("ctrlplugin"), ownerReferences: ofDriver },
      spec: { podSelector: { matchLabels: { app: "ctrlplugin" } } },
    });
    around.reach = (_from, to, pod) =>
      to.daemon === "mon.a" && Boolean(pod?.spec?.hostNetwork) === isOfHosts ? timedOut : {};

    const [step] = stepsOf(await report(onlyNodes));

    expect(step?.text).toContain(`NetworkPolicy mons ${effect}`);
  });

  test("of the CNI plugin is the first suspect if all calls fail", async () => {
    const { report, around } = await probeScene();
    around.reach = () => unreached;

    const { problems } = await report(onlyNodes);

    const firstSteps = new Set(problems.map(({ remedy }) => remedy[0]?.text));
    expect([...firstSteps]).toEqual([
      expect.stringMatching(/Cilium or Calico.* only the probe/),
      expect.stringMatching(/Cilium or Calico.* shut out the nodes/),
    ]);
  });
});

describe("admission", () => {
  test.each(["forbidden", "conflict"] as const)(
    "that refuses every Pod as %s lets no run pass, although its claim binds",
    async (code) => {
      const { report, kube } = await probeScene();
      const create = kube.create.bind(kube);
      kube.create = (kind, object) =>
        kind.kind === "Pod" ? Promise.reject(new KubeError(code, "no")) : create(kind, object);

      expect(await report(block)).toMatchObject({
        state: "unchecked",
        exitCode: 1,
        classes: [{ checks: { claim: { verdict: "ok" } } }],
      });
    },
  );

  test("may answer each Pod, claim and snapshot with a conflict of a quota", async () => {
    const { report, kube, left } = await probeScene();
    const create = kube.create.bind(kube);
    const awaited = new Set(["Pod", "PersistentVolumeClaim", "VolumeSnapshot"]);
    const conflict = new KubeError("conflict", "Operation cannot be fulfilled on resourcequotas");
    kube.create = (kind, object) =>
      awaited.delete(kind.kind) ? Promise.reject(conflict) : create(kind, object);

    expect(await report(block)).toMatchObject({ state: "passed", notChecked: [] });
    expect([...awaited, ...(await left())]).toEqual([]);
  });
});

test("a class that only mounts snapshots of CephFS is skipped and named", async () => {
  const { report, kube, seen } = await probeScene();
  const shared = (await kube.get(StorageClass, { name: "shared" })) as StorageClass;
  const parameters = { ...shared.parameters, backingSnapshot: "true" };
  await kube.create(StorageClass, { ...shared, metadata: { name: "shallow" }, parameters });

  const { notChecked, exitCode } = await report({ class: ["shallow"] });

  expect([exitCode, seen.claims.size]).toEqual([0, 0]);
  expect(notChecked[0]).toMatchObject({
    classes: ["shallow"],
    text: expect.stringContaining("backingSnapshot"),
  });
});

describe("a remedy works after the clean-up", () => {
  test("of a claim that got no volume", async () => {
    const { report, around } = await probeScene();
    around.provision = async () => {};

    const commands = commandsOf(await report(block));

    expect(commands.filter((line) => line.includes("jackdaw-probe"))).toEqual([
      "kubectl -n rook-ceph get events --field-selector involvedObject.name=jackdaw-probe-0000aaaa-c1",
    ]);
  });

  test("of a volume that was not mounted", async () => {
    const { report, around, tell } = await probeScene();
    around.starts = (pod) => {
      if (pod.spec?.volumes?.[0]?.persistentVolumeClaim === undefined) return true;
      void tell(
        pod,
        "FailedMount",
        "rpc error: code = InvalidArgument desc = stage secrets cannot be nil or empty",
      );
      return false;
    };

    const commands = commandsOf(await report({ ...block, mounts: "1" }));

    expect(commands).toEqual(["kubectl get storageclass block -o yaml"]);
  });
});

describe("a folder that the kubelet cannot see", () => {
  function hideFolders({ around, tell }: Scene): void {
    around.starts = (pod) => {
      if (pod.spec?.volumes?.[0]?.hostPath?.type !== "Directory") return true;
      void tell(pod, "FailedMount", "hostPath type check failed");
      return false;
    };
  }

  test("is measured if a mon runs in it", async () => {
    const scene = await probeScene();
    hideFolders(scene);

    const { nodes, notes } = await scene.report(onlyNodes);

    expect(nodes.map(({ checks }) => checks.store?.verdict)).toEqual(["ok", "ok", "ok"]);
    expect(notes).toEqual([]);
  });

  test("is not created if the mons run in another", async () => {
    const scene = await probeScene();
    hideFolders(scene);
    await scene.kube.mergePatch(CephCluster, keyOf(namespace), { metadata: { finalizers: null } });
    await scene.kube.delete(CephCluster, keyOf(namespace));

    await scene.report({ ...onlyNodes, image: "ceph", "data-dir": "/var/lib/ro" });

    const folders = [...scene.seen.pods.values()].flatMap(
      ({ spec }) => spec?.volumes?.[0]?.hostPath ?? [],
    );
    const existing = { path: "/var/lib/ro", type: "Directory" };
    expect(folders).toEqual([existing, existing, existing]);
  });
});
