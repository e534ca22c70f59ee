import { describe, expect, test } from "@jest/globals";
import { devices, loseStores, recoverIn } from "../../../../test/support/recover-world.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap, Deployment } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";

const reef = "quay.io/ceph/ceph:v18.2.7";
const tentacle = "quay.io/ceph/ceph:v20.2.4";

const clusterAt = (image: string) =>
  createSettledWorld({ devices, spec: { cephVersion: { image } } });

function setImage(world: TestWorld, image: string, { isDefault = false } = {}) {
  return world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
    metadata: { annotations: { "ceph.rook.io/default-image": isDefault ? image : null } },
    spec: { cephVersion: { image } },
  });
}

async function loseDeployments(world: TestWorld): Promise<void> {
  for (const name of await world.names(Deployment))
    await world.kube.delete(Deployment, keyOf(name));
  await world.clock.advance(60_000);
}

async function expectRefusal(world: TestWorld, words: RegExp): Promise<void> {
  const ended = await recoverIn(world, {}, { hasOperator: false });
  expect(ended).toEqual({ code: 1, output: expect.stringMatching(words) });
  expect(await world.names(ConfigMap)).not.toContain("jackdaw-recovery");
}

describe("jackdaw recover", () => {
  test("does not upgrade Ceph with the chart's default image", async () => {
    const world = await clusterAt(reef);
    await loseDeployments(world);
    await setImage(world, tentacle, { isDefault: true });
    await expectRefusal(world, /last ran Ceph 18, .*cephImage\.tag/);

    await setImage(world, reef);

    expect(await recoverIn(world)).toMatchObject({ code: 0 });
  });

  test("refuses an older release than the stores have", async () => {
    const world = await clusterAt(tentacle);
    await loseDeployments(world);
    await setImage(world, reef);

    await expectRefusal(world, /last ran Ceph 20, and Ceph cannot downgrade/);
  });

  test("rebuilds a cluster of an unknown release only with the user's image", async () => {
    const world = await clusterAt(tentacle);
    await loseDeployments(world);
    await loseStores(world);
    await setImage(world, tentacle, { isDefault: true });
    await expectRefusal(world, /no mon store shows .*cephImage\.tag/);

    await setImage(world, tentacle);

    expect(await recoverIn(world)).toMatchObject({ code: 0 });
  });

  test("rebuilds with the default image if the Deployments have its release", async () => {
    const world = await clusterAt(tentacle);
    await setImage(world, tentacle, { isDefault: true });
    await loseStores(world);

    expect(await recoverIn(world)).toMatchObject({ code: 0 });
  });
});
