import { expect, test } from "@jest/globals";
import { peerSecret } from "../../../../test/kinds/ceph-rbd-mirror/peers.ts";
import { createScene } from "../../../../test/support/kind-scene.ts";
import { limitRangeOf } from "../../../../test/support/namespace-limits.ts";
import { Deployment, LimitRange, Secret } from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephRBDMirror } from "../../api/ceph-rbd-mirror/ceph-rbd-mirror.ts";
import { mirrorInfo } from "../../ceph/commands/rbd-mirror.ts";

const name = "rook-ceph-rbd-mirror-a";

test("a second CephRBDMirror waits, and its deletion takes nothing from the first", async () => {
  const { world, put, remove, get } = await createScene();
  await put(CephRBDMirror, "first", { count: 1 });
  const before = await get(Deployment, name);
  const key = world.ceph.state()?.entities.get("client.rbd-mirror.a")?.key;

  expect(await put(CephRBDMirror, "second", { count: 1 })).toMatchObject({
    reason: "MirrorExists",
  });
  await remove(CephRBDMirror, "second");
  expect(await get(CephRBDMirror, "second")).toBeUndefined();
  expect([
    await get(Deployment, name),
    world.ceph.state()?.entities.get("client.rbd-mirror.a")?.key,
  ]).toEqual([before, key]);
});

/** A mirror runs in a Deployment as Rook creates it. */
async function sceneWithRooksMirror() {
  const scene = await createScene();
  const { world, put, get } = scene;
  const resources = { requests: { cpu: "1" } };
  await put(CephRBDMirror, "mirror", { count: 2, labels: { team: "a" }, resources });
  const { metadata, spec } = (await get(Deployment, name)) ?? {};
  const { namespace = "", labels = {}, ownerReferences = [] } = metadata ?? {};
  await world.kube.delete(Deployment, { namespace, name });
  const template = spec?.template ?? {};
  const { metadata: ofRook } = await world.kube.writesAs("rook").create(Deployment, {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace, name, labels, ownerReferences },
    spec: { replicas: 2, selector: { matchLabels: template.metadata?.labels ?? {} }, template },
  });
  await world.clock.advance(60_000);
  return { ...scene, ofRook };
}

test("Rook's Deployment stays while the Pod of its replacement would be refused", async () => {
  const { world, ready, get, ofRook } = await sceneWithRooksMirror();
  const small = limitRangeOf("rook-ceph", "small", { default: { cpu: "500m" } });
  await world.kube.create(LimitRange, small);

  expect((await ready(CephRBDMirror, "mirror"))?.message).toContain("change LimitRange small");
  expect((await get(Deployment, name))?.metadata.uid).toBe(ofRook.uid);
});

test("Rook's Deployment, with its replicas and the user's labels in its selector, is replaced", async () => {
  const { ready, get, ofRook } = await sceneWithRooksMirror();

  expect(await ready(CephRBDMirror, "mirror")).toMatchObject({ status: "True" });
  const replaced = await get(Deployment, name);
  expect([
    replaced?.metadata.uid === ofRook.uid,
    replaced?.spec?.replicas,
    replaced?.spec?.selector.matchLabels?.["team"],
  ]).toEqual([false, 1, undefined]);
});

test("its own peers go to the pool that their Secret names", async () => {
  const { world, put, ready } = await createScene();
  await world.kube.create(Secret, peerSecret({}, { pool: "images", direction: "rx-only" }));

  expect(
    (await put(CephRBDMirror, "mirror", { count: 1, peers: { secretNames: ["peer"] } }))?.message,
  ).toContain("Pool images is not mirrored");
  await put(CephBlockPool, "images", {
    replicated: { size: 1 },
    mirroring: { enabled: true, mode: "image" },
  });
  expect(await ready(CephRBDMirror, "mirror")).toMatchObject({ status: "True" });
  expect(
    (await mirrorInfo(world.ceph.admin(), { pool: "images", namespace: "" })).peers,
  ).toMatchObject([{ direction: "rx-only" }]);
});
