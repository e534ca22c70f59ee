import { expect, test } from "@jest/globals";
import { evidenceScene } from "../../../../test/support/evidence-scene.ts";
import { remediesOf, tiedTo } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { PersistentVolume, Pod } from "../../../library/kube/index.ts";
import { exitCodeOf } from "../../commands/status/verdict.ts";

const subject = { kind: "Pod", namespace: "shop", name: "db-0" } as const;
const full = "could not write lock file: No space left on device";

async function withCrashingPod() {
  const scene = await evidenceScene();
  await scene.attach("node2", "db");
  const pod = await scene.addPod("db-0", "db", { phase: "Running" });
  await scene.setStatus(Pod, pod, {
    conditions: [{ type: "Ready", status: "False", lastTransitionTime: scene.timeAt(0) }],
    containerStatuses: [{ name: "main", ...scene.crashing(1) }],
  });
  await scene.tell(pod, "BackOff", "Back-off restarting failed container");
  scene.setLog(/db-0/, "main", ["starting", full]);
  return scene;
}

test("a named Pod that crashes is a fault with its error, and with what was not checked", async () => {
  const status = await (await withCrashingPod()).status(600, subject);

  expect(status.problems).toMatchObject([
    {
      severity: "fault",
      summary: "Pod shop/db-0 is crash-looping",
      evidence: [`container main of Pod db-0 logs: ${full}`],
      effects: [expect.stringContaining("the files in its volumes")],
    },
  ]);
  expect(status.subject?.claims[0]?.links.find(({ name }) => name === "Pod")?.state).toBe("open");
  expect(remediesOf(status)).not.toContain("on the node");
});

test.each([
  ["nothing", undefined, "note"],
  ["its claim", { ...subject, kind: "PersistentVolumeClaim", name: "db" } as const, "warning"],
])("if the user names %s, its log stays unread and the exit code 0", async (_, named, severity) => {
  const { status, askedLogs } = await withCrashingPod();
  const found = await status(600, named);

  expect(found.problems).toMatchObject([{ severity, code: "PodNotReady" }]);
  expect([exitCodeOf(found), askedLogs.filter((log) => log.includes("db-0"))]).toEqual([0, []]);
});

test("a named Pod that no node can take has the scheduler's reason", async () => {
  const { kube, setStatus, status } = await evidenceScene();
  const spec = {
    containers: [{ name: "main", image: "x" }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "db" } }],
  };
  const metadata = keyOf("shop/db-0");
  const pod = await kube.create(Pod, { apiVersion: "v1", kind: "Pod", metadata, spec });
  const message = "0/3 nodes are available: 3 node(s) had volume node affinity conflict.";
  const conditions = [{ type: "PodScheduled", status: "False", message }];
  await setStatus(Pod, pod, { phase: "Pending", conditions });

  expect((await status(600, subject)).problems).toMatchObject([{ detail: message }]);

  await kube.mergePatch(PersistentVolume, { name: "pvc-block" }, { spec: tiedTo("node9") });
  const tied = await status(600, subject);
  const text =
    "volume pvc-block needs a node with kubernetes.io/hostname In [node9], and there is none";
  expect(tied.problems).toMatchObject([{ evidence: [text] }]);
  expect(tied.subject?.claims[0]?.links).toContainEqual({ name: "Volume", state: "broken", text });
  expect(remediesOf(tied)).toMatch(/^bring back a node/);
});

test("a named Pod whose subPath cannot be prepared has the kubelet's error", async () => {
  const { attach, addPod, setStatus, show } = await evidenceScene();
  await attach("node2", "db");
  const waiting = { reason: "CreateContainerConfigError", message: "failed to prepare subPath" };
  await setStatus(Pod, await addPod("db-0", "db"), {
    conditions: [{ type: "PodReadyToStartContainers", status: "True" }],
    containerStatuses: [{ name: "main", state: { waiting } }],
  });

  expect(await show(600, subject)).toMatch(/needs your help.*failed to prepare subPath/s);
});

test("a snapshot whose deletion has hung for a day is a warning", async () => {
  const { listed, timeAt, status } = await evidenceScene();
  const times = { creationTimestamp: timeAt(-100_000), deletionTimestamp: timeAt(-90_000) };
  listed["VolumeSnapshot"] = [
    {
      metadata: { ...keyOf("shop/daily"), ...times },
      spec: { source: { persistentVolumeClaimName: "db" } },
      status: { readyToUse: true, boundVolumeSnapshotContentName: "content" },
    },
  ];

  expect((await status()).problems).toMatchObject([
    { severity: "warning", code: "SnapshotNotDeleted" },
  ]);
});
