import { describe, expect, test } from "@jest/globals";
import { rookScene } from "../../../../test/support/rook-scene.ts";
import { namespace, remediesOf, screen } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { ConfigMap, Deployment, NetworkPolicy, Pod, Service } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";

const laterMs = 600_000;
const inState = (state: string) => [
  `debug 2026-01-01T00:09:00.000+0000 7f1188aba700  1 mon.a@0(${state}) e3 handle_auth_request`,
];

/** A cluster whose operator has this error from Ceph. */
async function failingScene({
  isSilent = false,
  message = "failed to get status. . timed out: exit status 1",
} = {}) {
  const scene = await rookScene();
  const status = {
    ceph: { health: "HEALTH_ERR", details: { error: { severity: "Urgent", message } } },
  };
  await scene.kube.mergePatch(CephCluster, keyOf(namespace), { status }, { subresource: "status" });
  if (isSilent)
    scene.world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer");
    });
  return scene;
}

test.each([
  [[1, 2, 3], "progress", "DaemonNotInCeph"],
  [[1, 600, 660], "progress", "DaemonNotInCeph"],
  [[1, 70, 140], "fault", "MonsCutOff"],
])("an empty quorum with elections %j seconds ago is %s", async (ages, severity, code) => {
  const { world, see } = await rookScene();
  await world.clock.advance(laterMs);
  world.ceph.surround(async ({ prefix }, run) => {
    const answer = (await run()) as object;
    return prefix === "status" ? { ...answer, quorum: [], quorum_names: [] } : answer;
  });
  const lines = ages
    .map((seconds) => new Date(world.clock.now() - seconds * 1000).toISOString())
    .map(
      (time) => `debug ${time.replace("Z", "+0000")} 7f00  1 mon.a@0(electing) e3 collect_metadata`,
    );

  expect((await see(lines)).problems[0]).toMatchObject({ severity, code });
});

describe("mons that run and do not answer", () => {
  test("are judged by the state in their logs, once they have had time to join", async () => {
    const { see } = await failingScene({ isSilent: true });
    const summaryOf = async (state: string, ms = laterMs) =>
      (await see(inState(state), ms)).problems[0]?.summary;

    expect(await summaryOf("probing")).toMatch(
      /^mon a on node\d, .* are probing.*the network between their nodes/,
    );
    expect(await summaryOf("electing")).toContain("no election ends");
    expect(await summaryOf("leader")).toContain("the network does not carry requests");
    expect(await summaryOf("probing", -laterMs)).toMatch(/^The mons have no quorum/);
  });

  test("are compared with their Services", async () => {
    const { kube, see } = await failingScene({ isSilent: true });
    await kube.delete(Service, keyOf("rook-ceph-mon-b"));

    expect((await see()).problems[0]).toMatchObject({
      code: "MonServiceWrong",
      evidence: [expect.stringMatching(/^mon b .* is missing/)],
    });
  });

  test("have an earlier cluster's store if the first one looks for others", async () => {
    const { kube, world, see } = await failingScene({ isSilent: true });
    for (const { metadata } of await kube.list(Deployment, { namespace }))
      if (!/operator|mon-a/.test(metadata.name))
        await kube.delete(Deployment, keyOf(metadata.name));
    await world.clock.advance(60_000);
    expect((await see(inState("probing"), laterMs)).problems[0]?.code).toBe("MonStoreOld");

    await kube.delete(ConfigMap, keyOf("rook-ceph-mon-endpoints"));
    expect((await see()).problems[0]?.summary).toContain("is left from an earlier cluster");
  });
});

describe("an operator that Ceph does not answer", () => {
  test("is cut off if the mons have long had a quorum, perhaps by a policy or a CNI plugin", async () => {
    const { kube, world, setStatus, see } = await failingScene();
    await world.clock.advance(laterMs);
    expect((await see()).problems[0]).toMatchObject({ code: "OperatorCutOff", severity: "fault" });

    await kube.create(NetworkPolicy, {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: keyOf("deny"),
      spec: { podSelector: {} },
    });
    const ofDriver = [{ apiVersion: "csi.ceph.io/v1", kind: "Driver", name: "rbd", uid: "1" }];
    await kube.create(NetworkPolicy, {
      apiVersion: NetworkPolicy.apiVersion,
      kind: NetworkPolicy.kind,
      metadata: { ...keyOf("ctrlplugin"), ownerReferences: ofDriver },
      spec: { podSelector: { matchLabels: { app: "ctrlplugin" } } },
    });
    expect(remediesOf(await see())).toMatch(/^first check that NetworkPolicy deny lets/);

    const ownerReferences = [
      { apiVersion: "apps/v1", kind: "DaemonSet", name: "cilium", uid: "1" },
    ];
    for (const [name, hostNetwork] of [
      ["a-tenants", false],
      ["cilium-x", true],
    ] as const) {
      const metadata = {
        namespace: "shop",
        name,
        labels: { "k8s-app": "cilium" },
        ownerReferences,
      };
      const spec = {
        nodeName: "node1",
        hostNetwork,
        containers: [{ name: "agent", image: "cilium" }],
      };
      await setStatus(
        Pod,
        await kube.create(Pod, { apiVersion: "v1", kind: "Pod", metadata, spec }),
        { phase: "Running", conditions: [] },
      );
    }
    expect(remediesOf(await see([], laterMs))).toMatch(
      /^the network of node1 is broken: Pod cilium-x/,
    );
  });

  test("is not cut off after one failed check", async () => {
    const { kube, world, see } = await failingScene();
    await world.clock.advance(laterMs);
    const ceph = { lastChanged: new Date(world.clock.now()).toISOString() };
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { ceph } },
      { subresource: "status" },
    );

    expect([(await see()).state, (await see([], laterMs)).problems[0]?.code]).toEqual([
      "healthy",
      "OperatorCutOff",
    ]);
  });

  test.each([
    ["552.477", "MON_CLOCK_SKEW"],
    ["0.08", "OperatorCutOff"],
  ])("while clocks differ by %s s has the cause %s", async (seconds, code) => {
    const { world, see } = await failingScene();
    await world.clock.advance(laterMs);
    const detail = [`mon.b clock skew ${seconds}s > max 0.05s (latency 0.002s)`];
    world.ceph.setHealth("MON_CLOCK_SKEW", {
      severity: "HEALTH_WARN",
      message: "clock skew detected on mon.b",
      detail,
    });

    expect((await see()).problems[0]).toMatchObject({ code, severity: "fault" });
  });

  test("is told to import the key of an external cluster that refuses it", async () => {
    const { kube, see } = await failingScene({ message: "[errno 13] RADOS permission denied" });
    await kube.mergePatch(CephCluster, keyOf(namespace), { spec: { external: { enable: true } } });
    const status = await see();

    expect(remediesOf(status)).toMatch(/^that cluster refuses the user or the key/);
    expect(screen(status)).not.toContain("no quorum");
  });
});

test("an error that only Rook's log has is a warning while it lasts", async () => {
  const { world, see } = await rookScene();
  const stamp = (age: number) =>
    new Date(world.clock.now() + laterMs - age * 1000).toISOString().replace("T", " ").slice(0, -1);
  const stateOf = async (text: string, ...ages: number[]) =>
    (
      await see(
        ages.map((age) => `${stamp(age)} E | ${text}`),
        laterMs,
      )
    ).state;
  const own = "op-mon: [rook-ceph] failed to failover mon";
  const modules = 'op-mgr: [rook-ceph] failed modules: "dashboard"';
  const ofWatch = [400, 200, 20].map(
    (age) =>
      `E${stamp(age).slice(5).replace("-", "")}  6 reflector.go:1] Failed to watch password=Hunter2`,
  );

  expect(await stateOf(own, 400, 200, 20)).toBe("warning");
  expect(await stateOf(own, 22, 21, 20)).toBe("healthy");
  expect(await stateOf(own, 590, 450, 310)).toBe("healthy");
  expect(await stateOf(own.replace("rook-ceph", "other"), 400, 200, 20)).toBe("healthy");
  expect(
    await stateOf(
      'op-bucket-prov: no bucket policy for bucket "a", so no need to drop policy',
      400,
      200,
      20,
    ),
  ).toBe("healthy");
  for (const text of [
    'failed to update noout in cluster "rook-ceph/a"',
    'more than one CephCluster found in the namespace "rook-ceph"',
  ]) {
    expect(await stateOf(text, 400, 200, 20)).toBe("warning");
    expect(await stateOf(text.replace("rook-ceph", "other"), 400, 200, 20)).toBe("healthy");
  }
  expect(await stateOf(modules, 500)).toBe("warning");
  expect(
    (
      await see([
        `${stamp(500)} E | ${modules}`,
        `${stamp(9)} I | op-mgr: [rook-ceph] start running mgr`,
      ])
    ).state,
  ).toBe("healthy");
  expect(screen(await see(ofWatch, laterMs))).toMatch(/Failed to watch password=(?!Hunter2)/);
});
