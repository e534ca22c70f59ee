import { describe, expect, test } from "@jest/globals";
import { runFor } from "../../../../test/support/go-back.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
} from "../../../../test/support/test-world.ts";
import { ConfigMap, Deployment, Job, KubeError, Node, Pod } from "../../../library/kube/index.ts";
import { powerAnnotation } from "../../../library/simkube/controllers/nodes.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { requestedImageOf } from "../../daemons/image/requested-image.ts";
import { newestStoredRelease } from "./decide-stored.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const nodes = Object.keys(devices);
const reef = "quay.io/ceph/ceph:v18.2.7";
const tentacle = "quay.io/ceph/ceph:v20.2.4";
const onClaims = { mon: { count: 3, volumeClaimTemplate: { spec: {} } } };

const clusterAt = (image: string, spec: CephClusterSpec = {}) =>
  createSettledWorld({ devices, spec: { cephVersion: { image }, ...spec } });

function setImage(world: TestWorld, image: string, { isDefault = false } = {}) {
  return world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
    metadata: { annotations: { "ceph.rook.io/default-image": isDefault ? image : null } },
    spec: { cephVersion: { image, allowUnsupported: true } },
  });
}

/** As a deletion of the CephCluster in the foreground does. */
async function loseWorkloads(world: TestWorld): Promise<void> {
  const how = { propagationPolicy: "Background" } as const;
  for (const name of await world.names(Deployment))
    await world.kube.delete(Deployment, keyOf(name));
  for (const name of await world.names(Job)) await world.kube.delete(Job, keyOf(name), how);
  await world.clock.advance(60_000);
  expect(await world.names(Pod)).not.toContainEqual(expect.stringContaining("detect-version"));
}

async function deployedImages(world: TestWorld) {
  return [...new Set((await world.kube.list(Deployment)).map(requestedImageOf))];
}

async function releaseJobs(world: TestWorld): Promise<string[]> {
  return (await world.names(Job)).filter((name) => name.startsWith("rook-ceph-mon-release"));
}

async function expectRefused(world: TestWorld, reason: string, message: RegExp): Promise<void> {
  await world.settle();
  expect(await deployedImages(world)).toEqual([]);
  expect(await world.condition("Ready")).toMatchObject({
    reason,
    message: expect.stringMatching(message),
  });
}

async function expectReadyWith(world: TestWorld, image: string): Promise<void> {
  await world.settle();
  expect(await deployedImages(world)).toEqual([image]);
  expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  expect(await releaseJobs(world)).toEqual([]);
}

async function setPower(world: TestWorld, name: string, power: "off" | null): Promise<void> {
  const annotations = { [powerAnnotation]: power };
  await world.kube.mergePatch(Node, { name }, { metadata: { annotations } });
  await world.clock.advance(60_000);
}

describe.each([
  ["in folders", {}],
  ["on PVCs", onClaims],
])("a cluster without Deployments, with mons %s,", (_where, spec) => {
  test("is not upgraded by the chart's default image, and starts with the user's", async () => {
    const world = await clusterAt(reef, spec);
    await loseWorkloads(world);

    await setImage(world, tentacle, { isDefault: true });
    await expectRefused(world, "UpgradeRefused", /last ran Ceph 18, .*cephImage\.tag/);

    await setImage(world, reef);
    await expectReadyWith(world, reef);
  });

  test("starts with a default image of its own release", async () => {
    const world = await clusterAt(tentacle, spec);
    await loseWorkloads(world);
    await setImage(world, tentacle, { isDefault: true });

    await expectReadyWith(world, tentacle);
  });

  test("finds its stores without the endpoints", async () => {
    const world = await clusterAt(reef, spec);
    await loseWorkloads(world);
    const endpoints = keyOf("rook-ceph-mon-endpoints");
    await world.kube.mergePatch(ConfigMap, endpoints, { metadata: { finalizers: null } });
    await world.kube.delete(ConfigMap, endpoints);
    await setImage(world, tentacle, { isDefault: true });

    await expectRefused(world, "UpgradeRefused", /last ran Ceph 18/);
  });
});

describe("a cluster without Deployments", () => {
  test("still refuses the default image that it has refused before", async () => {
    const world = await clusterAt(reef);
    await setImage(world, tentacle, { isDefault: true });
    await world.settle();

    for (const name of await world.names(Deployment))
      await world.kube.delete(Deployment, keyOf(name));

    await expectRefused(world, "UpgradeRefused", /last ran Ceph 18/);
  });

  test("is upgraded by an image that a user has chosen", async () => {
    const world = await clusterAt(reef);
    await loseWorkloads(world);
    await setImage(world, tentacle);

    await expectReadyWith(world, tentacle);
  });

  test("refuses an older release, also the one with which it was created", async () => {
    const world = await clusterAt(reef);
    await setImage(world, tentacle);
    await world.settle();
    await loseWorkloads(world);
    await setImage(world, reef);

    await expectRefused(world, "DowngradeRefused", /last ran Ceph 20/);
  });

  test("refuses a jump of three releases", async () => {
    const world = await clusterAt(reef);
    await loseWorkloads(world);
    await setImage(world, "quay.io/ceph/ceph:v21.2.2");

    await expectRefused(world, "UpgradeRefused", /last ran Ceph 18, .* only up to 20/);
  });

  test("does not wait for the store on a dead node", async () => {
    const world = await clusterAt(tentacle);
    await setPower(world, "node3", "off");
    await loseWorkloads(world);
    await setImage(world, tentacle, { isDefault: true });

    await runFor(world, 60);

    expect(await world.names(Deployment)).toContain("rook-ceph-mon-a");
  });

  test("waits two minutes for a Job that cannot run, and then takes the user's image", async () => {
    const world = await clusterAt(tentacle, onClaims);
    await loseWorkloads(world);
    // only the Job that detects the version finds a node
    await runFor(world, 15);
    for (const name of nodes)
      await world.kube.mergePatch(Node, { name }, { spec: { unschedulable: true } });

    await runFor(world, 90);
    expect(await world.condition("Ready")).toMatchObject({
      reason: "DetectingVersion",
      message: expect.stringMatching(/mons' stores.* Job rook-ceph-mon-release-pvc-a/),
    });

    await runFor(world, 60);
    expect(await world.names(Deployment)).toContain("rook-ceph-mon-a");
  });

  test("whose release is unknown waits with the default image until a user sets the tag", async () => {
    const world = await clusterAt(tentacle);
    await setPower(world, "node3", "off");
    await loseWorkloads(world);
    world.folders.remove("node1", "/var/lib/rook/mon-a");
    world.folders.remove("node2", "/var/lib/rook/mon-b");
    await setImage(world, tentacle, { isDefault: true });
    await expectRefused(
      world,
      "UpgradeRefused",
      /no mon store .*cephImage\.tag.*node3 is not ready/,
    );

    await setImage(world, tentacle);
    await runFor(world, 60);

    expect(await deployedImages(world)).toEqual([tentacle]);
  });
});

describe("a new cluster with the chart's default image", () => {
  test.each(["Service", "Deployment"])(
    "reads no store if its first %s comes late",
    async (kind) => {
      const world = await createTestWorld({ devices });
      await setImage(world, tentacle, { isDefault: true });
      const rejection = new KubeError("forbidden", "a policy refuses it");
      let isInterrupted = true;
      world.kube.intercept((write) =>
        isInterrupted && write.kind === kind ? rejection : undefined,
      );
      await runFor(world, 30);
      expect([await deployedImages(world), await releaseJobs(world)]).toEqual([[], []]);

      isInterrupted = false;

      await expectReadyWith(world, tentacle);
    },
  );
});

describe("the release of a cluster", () => {
  const wanted = { major: 22, minor: 2, extra: 0, build: 0, name: "vampire" };

  test("is the latest one of its stores", () => {
    expect(newestStoredRelease(["reef", "tentacle", "reef"], wanted)).toBe(20);
  });

  test("may be one whose name only the image knows", () => {
    expect(newestStoredRelease(["vampire"], wanted)).toBe(22);
    expect(newestStoredRelease(["unknown"], wanted)).toBeUndefined();
  });
});
