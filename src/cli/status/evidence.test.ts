import { describe, expect, test } from "@jest/globals";
import { problemsOf } from "../../../test/support/application-scene.ts";
import { cephLine, evidenceScene, goLine, rookLine } from "../../../test/support/evidence-scene.ts";
import { rbd, remediesOf } from "../../../test/support/status-scene.ts";
import { keyOf } from "../../../test/support/store-objects.ts";
import { Deployment, PersistentVolume, Pod } from "../../kube/index.ts";

const failedMount = (error: string) =>
  `MountVolume.MountDevice failed for volume "pvc-block" : rpc error: code = Internal desc = ${error}`;

async function mountFailsWith(error: string) {
  const scene = await evidenceScene();
  await scene.attach("node2", "db");
  await scene.tell(await scene.addPod("app-0", "db"), "FailedMount", failedMount(error));
  return scene;
}

describe("the evidence of a problem", () => {
  test("has the driver's errors about the volume, and none about another one", async () => {
    const error = "an error (exit status 1) occurred while running cryptsetup args: [luksOpen]";
    const { setLog, status } = await mountFailsWith(error);
    setLog(/nodeplugin-node2/, "csi-rbdplugin", [
      goLine("E", "ID: 8 Req-ID: block failed to open /dev/rbd3: Failed to open key file."),
      goLine("E", "ID: 9 Req-ID: block failed to open /dev/rbd4: Failed to open key file."),
      goLine("E", `ID: 9 Req-ID: block GRPC error: rpc error: code = Internal desc = ${error}`),
      goLine("E", "ID: 10 Req-ID: other image not found"),
    ]);
    const found = await status();

    expect(problemsOf(found)[0]?.evidence).toEqual([
      `container csi-rbdplugin of Pod ${rbd}-nodeplugin-node2 logs: failed to open /dev/rbd4: Failed to open key file.`,
    ]);
    expect(remediesOf(found)).not.toContain("encryptionKMSID");
  });

  test("has the error of a program that ends with its usage", async () => {
    const { addProvisioner, crashing, setLog, status } = await evidenceScene();
    await addProvisioner(rbd, "node2", { "csi-snapshotter": crashing(2) });
    const usage = Array.from({ length: 38 }, (_, at) => [`  -option-${at} int`, "    \tIts use."]);
    const error = "flag provided but not defined: -enable-volume-group-snapshots";
    setLog(/node2/, "csi-snapshotter", [error, "Usage of /csi-snapshotter:", ...usage.flat()]);

    expect(problemsOf(await status())[0]?.detail).toBe(`exit code 2: ${error}`);
  });

  test("has the first and the last line of a run without an error", async () => {
    const { addProvisioner, crashing, setLog, show } = await evidenceScene();
    await addProvisioner(rbd, "node2", { "csi-resizer": crashing(1) });
    const lines = ["Version: v0.3.0", "connecting", "too old for this Kubernetes"];
    setLog(
      /node2/,
      "csi-resizer",
      lines.map((line) => goLine("I", line)),
    );

    expect(await show()).toMatch(/logs: Version:\s+v0.3.0\n.*it also logs: too old for this/);
  });

  test("names the container that was OOMKilled", async () => {
    const { addProvisioner, crashing, status } = await evidenceScene();
    await addProvisioner(rbd, "node2", { "csi-resizer": crashing(137, { reason: "OOMKilled" }) });

    expect(problemsOf(await status())[0]?.evidence).toEqual([
      `container csi-resizer of Pod ${rbd}-ctrlplugin-node2 has ended (OOMKilled)`,
    ]);
  });

  test("has the last lines of a prepare Pod that has completed without its OSD", async () => {
    const { world, addPrepared, setLog, status } = await evidenceScene();
    await world.ceph.admin().command({ prefix: "osd new", uuid: crypto.randomUUID() });
    await addPrepared();
    setLog(/prepare/, "provision", [
      rookLine("I", "cephosd: 0 ceph-volume raw osd devices configured on this node"),
      rookLine("W", "cephosd: skipping OSD configuration as no devices matched"),
    ]);
    const found = await status();

    expect(problemsOf(found)[0]?.evidence.join("\n")).toContain("0 ceph-volume raw osd devices");
    expect(remediesOf(found)).not.toContain("has stopped the prepare Pod");
  });

  test("comes from eight logs at most, and makes no problem by itself", async () => {
    const { addPlugin, addPod, tell, setLog, status, askedLogs } = await evidenceScene();
    setLog(/nodeplugin/, undefined, [goLine("E", "something has failed")]);
    expect((await status()).state).toBe("healthy");

    for (const letter of "abcdefghijkl") {
      await addPlugin(rbd, `node-${letter}`);
      const pod = await addPod(`app-${letter}`, "db", { nodeName: `node-${letter}` });
      await tell(pod, "FailedMount", failedMount(`error ${letter}`));
    }
    await status();
    expect(askedLogs.filter((log) => log.includes("nodeplugin"))).toHaveLength(8);
  });
});

describe("no remedy goes against a known fact:", () => {
  test("a node with Linux 6.8 is not told to update to 5.4", async () => {
    const { setNode, status } = await mountFailsWith("RBD image feature set mismatch: journaling");
    await setNode("node2", { nodeInfo: { kernelVersion: "6.8.0-45-generic" } });

    expect(remediesOf(await status())).toMatch(/^disable the feature that the error[^\n]*$/);
  });

  test("an error number gives a hint, and no cause", async () => {
    const found = await (await mountFailsWith("rbd: map failed: (30) Read-only")).status();

    expect(problemsOf(found)[0]?.summary).toBe("Pod shop/app-0 cannot mount its volume");
    expect(remediesOf(found)).toMatch(/^this error may mean that the driver on node node2/);
  });

  test("a mon that fails its probe may spin", async () => {
    const { crash, tell, status } = await evidenceScene();
    for (const pod of await crash({ mon: "a" }, 137))
      await tell(pod, "Unhealthy", "Startup probe failed: timed out", { at: 200 });

    expect(remediesOf(await status(260))).toContain("LimitNOFILE");
  });
});

describe("the status has no secret from", () => {
  const url = "https://ann:Hunter2pass@registry.example.com/x";
  const key = "AQBmZ2hpamtsbW5vcHFyc3R1dnd4eXoxMjM0NQ==";

  test("a health check, a pull, a container's creation or a refused Pod", async () => {
    const { world, kube, addPlugin, setStatus, status } = await evidenceScene();
    world.ceph.setHealth("MGR_MODULE_ERROR", { severity: "HEALTH_ERR", message: `of ${url}` });
    for (const [node, reason] of Object.entries({ a: "ErrImagePull", b: "CreateContainerError" })) {
      const state = { waiting: { reason, message: `at ${url}` } };
      await addPlugin(rbd, node, { "csi-rbdplugin": { ready: false, state } });
    }
    const refusal = { type: "ReplicaFailure", status: "True", message: `webhook ${url}` };
    const mgr = await kube.get(Deployment, keyOf("rook-ceph-mgr-a"));
    if (mgr) await setStatus(Deployment, mgr, { conditions: [refusal] });
    const json = JSON.stringify(await status());

    expect(json.match(/https:\/\/[^@]*@/g)).toEqual(Array(4).fill("https://[withheld]@"));
  });

  test("the options of a volume", async () => {
    const { kube, status } = await mountFailsWith("rbd: map failed: (22) Invalid argument");
    const volume = await kube.get(PersistentVolume, { name: "pvc-block" });
    const csi = {
      ...volume?.spec?.csi,
      volumeAttributes: { clusterID: "rook-ceph", mapOptions: `secret=${key}` },
    };
    await kube.delete(PersistentVolume, { name: "pvc-block" });
    const spec = { ...volume?.spec, csi };
    await kube.create(PersistentVolume, {
      ...volume,
      metadata: { name: "pvc-block" },
      spec,
    } as PersistentVolume);

    expect(remediesOf(await status())).toContain("the options secret=[withheld]");
  });

  test("a line of a log that is cut within a key", async () => {
    const { crash, setLog, status } = await evidenceScene();
    await crash({ "ceph-osd-id": "2" }, 1);
    const start = cephLine(-1, "failed ");
    setLog(/osd-2/, undefined, [`${start.padEnd(1969, "x ")} ${key} and more`]);

    expect(JSON.stringify(await status(260))).not.toContain(key.slice(0, 20));
  });
});

describe("a Pod of a driver that has ended", () => {
  test("gets time to recover, and is a warning beside a ready provisioner", async () => {
    const { addProvisioner, crashing, status } = await evidenceScene();
    await addProvisioner(rbd, "node2", { "csi-resizer": crashing(1, { restartCount: 1 }) });

    expect([(await status(70)).state, (await status(600)).state]).toEqual(["healthy", "warning"]);
  });

  test("gets no time if an application waits for it", async () => {
    const { kube, addPlugin, crashing, status } = await mountFailsWith("no socket");
    await kube.delete(Pod, keyOf(`${rbd}-nodeplugin-node2`), { gracePeriodSeconds: 0 });
    await addPlugin(rbd, "node2", { "csi-rbdplugin": crashing(1, { restartCount: 1 }) });

    expect(problemsOf(await status(115))[0]).toMatchObject({
      severity: "fault",
      code: "DriverDown",
    });
  });
});
