import { describe, expect, test } from "@jest/globals";
import { bind, probeScene, volumeOf } from "../../../../test/support/probe-scene.ts";
import { namespace, operatorDeployment, rbd } from "../../../../test/support/status-scene.ts";
import { bucketClass, keyOf } from "../../../../test/support/store-objects.ts";
import { Deployment, KubeError, PersistentVolume, Pod } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import { clusterStatus } from "../../../operator/ceph/commands/cluster.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import type { Report } from "./report.ts";
import { cephPorts } from "./routes.ts";

const summariesOf = ({ problems }: Report) =>
  problems.map(({ code, summary }) => `${code}: ${summary}`);
const reasonsOf = ({ notChecked }: Report) => notChecked.map(({ text }) => text).join("\n");
const isBetween = (one: string, other: string) => (from: string, to: { node?: string }) =>
  [from, to.node ?? ""].sort().join() === `${one},${other}`;
const timedOut = { failure: "timed out" };
const onlyNodes = { "no-volumes": true };
const block = { class: ["block"] };

describe("a sound cluster", () => {
  test("passes, with a volume on every node, and keeps nothing", async () => {
    const { run, mounters, left } = await probeScene();

    const { exitCode, printed } = await run({ output: "text", speed: true });

    expect(printed.slice(printed.indexOf("\nNODE"))).toMatch(
      /^node3 +ok +ok +0 ms +ok +\S+ +1 ms +ok +ok\n\nCLASS.*\nblock( +ok){6}\nshared( +ok){3} +- +- +ok\n/m,
    );
    expect(printed).toMatch(/^block +node1 +1 ms +2 ms +128 MiB\/s +256 MiB\/s$/m);
    expect(printed).toMatch(/The probe has found no problem in \d+ s.\n$/);
    expect(exitCode).toBe(0);
    expect(mounters()).toEqual(["node1", "node2", "node3"]);
    expect(await left()).toEqual([]);
  });

  test("gets only Pods without privileges or sidecars, which end by themselves and create no folder", async () => {
    const { run, seen, around } = await probeScene();
    around.describe = () => ({ loaded: [] });

    await run();

    for (const { metadata } of seen.pods.values())
      expect(metadata).toMatchObject({
        labels: { "sidecar.istio.io/inject": "false" },
        annotations: { "linkerd.io/inject": "disabled" },
      });
    const specs = [...seen.pods.values()].map(({ spec }) => spec);
    for (const spec of specs) {
      expect(spec?.activeDeadlineSeconds).toBeLessThan(200);
      expect(spec?.nodeName).toMatch(/^node/);
      expect(spec?.containers[0]?.securityContext).toMatchObject({
        capabilities: { drop: ["ALL"] },
      });
    }
    const ofHost = specs.flatMap((spec) => {
      const { path, type } = spec?.volumes?.[0]?.hostPath ?? {};
      const mode = spec?.containers[0]?.volumeMounts?.[0]?.readOnly ? "read" : "write";
      return path ? `${path} ${type} ${mode} ${spec?.securityContext?.runAsUser}` : [];
    });
    expect(new Set(ofHost)).toEqual(
      new Set(["/lib/modules Directory read 65534", "/var/lib/rook Directory write 0"]),
    );
  });

  test("has no Pod of the probe on a port of Ceph", async () => {
    const { run, seen } = await probeScene();

    await run(onlyNodes);

    const begun = seen.requests.filter(({ action }) => action === "begin");
    expect(begun.map(({ request }) => request)).toMatchObject(begun.map(() => ({ ports: [] })));
    expect(begun.length).toBeGreaterThan(2);
  });

  test.each([
    ["a dry run", { "dry-run": true }, 0],
    ["a user who declines", {}, 1],
  ])("gets nothing from %s", async (_who, flags, code) => {
    const { run, seen, left } = await probeScene();

    const { exitCode, printed } = await run(
      { ...flags, output: "text" },
      { confirm: async () => false },
    );

    expect(printed).toContain("Create a PVC of 1 GiB in StorageClass block");
    expect([exitCode, seen.pods.size, await left()]).toEqual([code, 0, []]);
  });

  test.each([
    [{ node: ["node9"] }, '--node is "node9"'],
    [{ class: ["fast"] }, "there are block and shared"],
    [{ peers: "0" }, '--peers is "0"'],
    [{ "data-dir": "/var/../" }, "an absolute path"],
    [{ speed: true, ...onlyNodes }, "--speed measures volumes"],
  ])("refuses the flags %j", async (flags, words) => {
    await expect((await probeScene()).run(flags)).rejects.toThrow(words);
  });
});

describe("the nodes", () => {
  test("between which large packets are lost are named, and mount nothing", async () => {
    const { report, around, mounters } = await probeScene();
    around.reach = (from, to) => (isBetween("node2", "node3")(from, to) ? timedOut : {});

    const found = await report(block);

    expect(summariesOf(found)).toContain(
      "LargePacketsLost: Large packets are lost between node2 and node3, on the Pod network",
    );
    expect(found.problems[0]?.remedy.at(-1)?.text).toContain("restart Ceph's Pods");
    expect(found.exitCode).toBe(2);
    expect(mounters()).toEqual(["node1"]);
    expect(reasonsOf(found)).toContain("a mount could hang");
  });

  test("that miss the port of an OSD mount nothing", async () => {
    const { report, around, mounters } = await probeScene();
    around.reach = (from, to) => (from === "node1" && to.daemon === "osd.3" ? timedOut : {});

    const found = await report(block);

    expect(summariesOf(found)).toEqual([
      expect.stringMatching(
        /^PortBlocked: Ports? .* of osd.3 on node\d cannot be reached from .*node1$/,
      ),
    ]);
    expect(mounters()).toEqual(["node2", "node3"]);
  });

  test("are not blamed for a port that none of them reaches, but mount nothing", async () => {
    const { report, around, mounters } = await probeScene();
    around.reach = (_from, to) => (to.daemon === "osd.3" ? timedOut : {});

    const { problems } = await report(block);

    expect(problems).toMatchObject([
      { summary: expect.stringContaining("from any node"), nodes: [expect.any(String)] },
    ]);
    expect(mounters()).toEqual([]);
  });

  test("all mount nothing if several miss one node, and not each has called it", async () => {
    const { report, around, mounters } = await probeScene();
    around.reach = (from, to) => (from !== "node3" && to.daemon === "mon.a" ? timedOut : {});

    await report({ ...block, peers: "1" });

    expect(mounters()).toEqual([]);
  });

  test("whose Pod does not start mount nothing", async () => {
    const { report, around, mounters } = await probeScene();
    around.starts = ({ spec }) => !(spec?.nodeName === "node2" && spec.hostNetwork);

    const found = await report(block);

    expect(found.problems).toMatchObject([{ code: "ProbePodFailed", nodes: ["node2"] }]);
    expect(mounters()).toEqual(["node1", "node3"]);
  });

  test("that have no partner have their network reported as not checked", async () => {
    const { report } = await probeScene();

    expect(
      (await report({ ...onlyNodes, node: ["node2"], class: ["block"] })).notChecked,
    ).toContainEqual(expect.objectContaining({ checks: ["network"], nodes: ["node2"] }));
  });

  test("whose firewall lets only Ceph through have no fault", async () => {
    const { report, around } = await probeScene();
    around.reach = (_from, to) =>
      to.node === "node2" ? { ...timedOut, small: undefined as never } : {};

    const found = await report({ ...onlyNodes, strict: true });

    expect(found).toMatchObject({ problems: [], exitCode: 2 });
    expect(reasonsOf(found)).toContain("the probe's own TCP port 21790 is closed");
  });

  test("show a wrong clock, a tiny limit of open files, a slow disk, a missing module and driver", async () => {
    const { report, around, unregister } = await probeScene();
    const aheadOf = (node?: string) => (node === "node2" ? 3000 : 0);
    around.reach = (from, to) => ({
      small: { roundTripMs: 0, mtu: 1500, aheadMs: aheadOf(from) - aheadOf(to.node) },
    });
    const tiny = { openFiles: { soft: 1024, hard: 2048 } };
    around.describe = (node) => (node === "node3" ? { ...tiny, loaded: ["ceph"] } : {});
    around.store = { sync: { count: 9, medianMs: 30, p99Ms: 40 } };
    await unregister("node1");

    const found = await report({ ...block, ...onlyNodes });

    expect(summariesOf(found)).toEqual([
      "ClocksDiffer: The clock of node2 is 3.0 s ahead of node1 and node3",
      `DriverNotOnNode: Node node1 does not have the CSI driver ${rbd}`,
      "KernelModuleMissing: The kernel of node node3 does not have the module rbd",
      "MonDiskSlow: The disk of /var/lib/rook on node node1 takes 30 ms to sync a small write (also node2 and node3)",
      "OpenFilesLimit: Containers on node node3 may open only 2048 files",
    ]);
  });

  test("have their soft limit of open files judged only under Rook", async () => {
    const { report, around, kube } = await probeScene();
    const limits = new Map([
      ["node1", { soft: 1024, hard: 524288 }],
      ["node2", { soft: 1073741816, hard: 1073741816 }],
    ]);
    around.describe = (node) => ({ openFiles: limits.get(node) ?? { soft: 4096, hard: 4096 } });
    expect((await report(onlyNodes)).problems).toEqual([]);

    await kube.delete(Deployment, keyOf("rook-ceph-operator"));
    await kube.create(Deployment, operatorDeployment("Rook"));

    expect(summariesOf(await report(onlyNodes))).toEqual([
      "OpenFilesLimit: Containers on node node1 may open only 1024 files",
      "OpenFilesLimit: Containers on node node2 may open 1073741816 files",
    ]);
  });

  test("need only the modules that the specs and classes use", async () => {
    const { report, around, kube } = await probeScene();
    around.describe = () => ({ loaded: [] });
    for (const name of ["block", "shared"]) await kube.delete(StorageClass, { name });
    expect((await report()).problems).toEqual([]);

    const storage = { config: { encryptedDevice: "true" } };
    await kube.mergePatch(CephCluster, keyOf(namespace), { spec: { storage } });

    expect(summariesOf(await report())).toEqual([expect.stringContaining("the module dm_crypt")]);
  });

  test("have checks that Pod Security forbids reported as not checked", async () => {
    const { report, kube, attach, mounters } = await probeScene();
    await attach("node2", "db");
    const create = kube.create.bind(kube);
    kube.create = (kind, object) =>
      kind.kind === Pod.kind && /hostPath|hostNetwork/.test(JSON.stringify(object))
        ? Promise.reject(new KubeError("forbidden", 'pods "a" is forbidden: violates PodSecurity'))
        : create(kind, object);

    const found = await report(block);

    expect(found).toMatchObject({ problems: [], exitCode: 0 });
    expect(found.nodes[0]?.checks).toMatchObject({
      network: { verdict: "unchecked" },
      store: { verdict: "unchecked" },
      mount: { verdict: "unchecked" },
    });
    expect(mounters()).toEqual(["node2"]);
    expect(reasonsOf(found)).toContain("violates PodSecurity");
  });

  test("of a namespace without Ceph leave its ports alone while another has a cluster", async () => {
    const { report, seen } = await probeScene();

    const found = await report({ image: "ceph" }, { namespace: "shop" });

    expect(found.state).toBe("passed");
    expect(JSON.stringify(seen.requests)).not.toMatch(new RegExp(`\\b(${cephPorts.join("|")})\\b`));
  });
});

describe("a class", () => {
  test("with a wrong pool is explained by the finders of the status", async () => {
    const { report, around, addClass, left } = await probeScene();
    await addClass("typo", { pool: "imagse" });
    around.provision = async () => {};

    const found = await report({ class: ["typo"] });

    expect(found.problems).toMatchObject([{ code: "PoolMissing", classes: ["typo"] }]);
    expect(await left()).toEqual([]);
  });

  test("is written on the next node if the first cannot mount it", async () => {
    const { report, around } = await probeScene();
    around.starts = ({ spec }) =>
      !(spec?.nodeName === "node1" && spec.volumes?.[0]?.persistentVolumeClaim);

    const found = await report({ class: ["shared"] });

    expect(found.nodes.map(({ checks }) => checks.mount?.verdict)).toEqual(["fault", "ok", "ok"]);
    expect(summariesOf(found)).toEqual([expect.stringContaining("cannot mount its volume")]);
  });

  test("fails if another node reads other data", async () => {
    const { report, around } = await probeScene();
    around.beforeRequest = (action) =>
      action === "read" ? { answer: { isSame: false } } : undefined;

    expect((await report({ class: ["shared"] })).problems).toMatchObject([
      { code: "DataDiffers", nodes: expect.arrayContaining(["node2", "node3"]) },
    ]);
  });

  test("is mounted on no more nodes than --mounts allows", async () => {
    const { report, mounters } = await probeScene();

    expect(reasonsOf(await report({ mounts: "2" }))).toContain("raise --mounts");
    expect(mounters()).toEqual(["node1", "node2"]);
  });

  test("with an available volume is skipped and named, already in the plan", async () => {
    const { run, report, kube, seen } = await probeScene();
    await kube.create(PersistentVolume, volumeOf("photos", "block"));

    expect((await run({ ...block, "dry-run": true })).printed).toContain("Skip StorageClass block");
    expect(reasonsOf(await report(block))).toContain("the existing PersistentVolume photos");
    expect(seen.claims.size).toBe(0);
  });

  test("gets no claim if a volume becomes available after the plan", async () => {
    const { report, kube, seen } = await probeScene();
    const confirm = () =>
      kube.create(PersistentVolume, volumeOf("photos", "block")).then(() => true);

    await report(block, { confirm });

    expect(seen.claims.size).toBe(0);
  });

  test("whose claim binds an existing volume all the same has it neither mounted nor changed", async () => {
    const { report, kube, around, mounters, left } = await probeScene();
    around.provision = (claim) => bind(kube, claim, "photos");

    const found = await report(block);

    expect(mounters()).toEqual([]);
    expect(found.problems).toMatchObject([{ code: "ForeignVolumeBound" }]);
    expect(await left()).toEqual([
      "PersistentVolumeClaim jackdaw-probe-0000aaaa-c1",
      "PersistentVolume photos",
    ]);
  });

  test.each([
    ["with bucketName", "Delete", { bucketName: "photos" }, "the existing bucket photos"],
    ["with the policy Retain", "Retain", {}, "would keep the probe's bucket"],
  ] as const)("of buckets %s is skipped", async (_which, policy, more, words) => {
    const { report, kube } = await probeScene();
    const usual = bucketClass("shared-buckets", policy);
    await kube.create(StorageClass, { ...usual, parameters: { ...usual.parameters, ...more } });

    expect(reasonsOf(await report({ class: ["shared-buckets"] }))).toContain(words);
  });

  test("gets no claim in a cluster that is nearly full", async () => {
    const { report, answer, seen, kube, world } = await probeScene();
    const ceph = await reachCeph({ kube, connector: world.ceph }, namespace);
    const health = ceph && (await clusterStatus(ceph)).health;
    const check = { severity: "HEALTH_WARN", summary: { message: "1 nearfull osd(s)", count: 1 } };
    answer("status", { health: { ...health, checks: { OSD_NEARFULL: check } } });

    expect(reasonsOf(await report())).toContain("nearly full (OSD_NEARFULL)");
    expect(seen.claims.size).toBe(0);
  });

  test("gets no claim while Ceph does not say how full it is", async () => {
    const { report, seen, kube } = await probeScene();
    await kube.mergePatch(CephCluster, keyOf(namespace), { spec: { external: { enable: true } } });
    const status = { ceph: null };
    await kube.mergePatch(CephCluster, keyOf(namespace), { status }, { subresource: "status" });

    expect(reasonsOf(await report())).toContain("has not said how full");
    expect(seen.claims.size).toBe(0);
  });
});

describe("a run that ends early", () => {
  test("cleans up after Ctrl-C", async () => {
    const { run, around, stop, left, seen } = await probeScene();
    around.beforeRequest = (action) => {
      if (action === "read") stop.abort(new Error("got SIGINT"));
    };

    expect((await run()).exitCode).toBe(1);

    expect(seen.claims.size).toBeGreaterThan(0);
    expect(await left()).toEqual([]);
  });

  test("cleans up after an error", async () => {
    const { run, around, left } = await probeScene();
    around.beforeRequest = (action) => {
      if (action === "read") throw new Error("a bug");
      return undefined;
    };

    await expect(run()).rejects.toThrow("a bug");

    expect(await left()).toEqual([]);
  });
});
