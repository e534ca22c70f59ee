import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { CephBlockPool } from "../../../src/api/ceph-block-pool/ceph-block-pool.ts";
import { endMirrorMode, mirrorInfo, receiveFromPeer, removeMirrorPeer } from "../../../src/ceph/commands/rbd-mirror.ts";
import { permitted } from "../../../src/ceph/permit.ts";
import { ensureMirroring } from "../../../src/kinds/ceph-block-pool/mirroring.ts";
import type { Act, ChildWorld } from "../../../src/reconcile/pass.ts";
import { type RgwAlone, startRgwAlone } from "../support/rgw-alone.ts";

/** A pool in the mode pool with one mirrored image, and a peer that only copies from here. */
const preparation = `
ceph osd pool create images 1 && rbd pool init images && rbd mirror pool enable images pool
rbd create images/disk --size 4 --image-feature exclusive-lock,journaling
rbd mirror pool peer set images "$(rbd mirror pool peer add images client.nobody@other)" direction tx-only`;

const place = { pool: "images", namespace: "" };

describe.each(["sid", "trixie"])("a mirrored pool in the Ceph of Debian %s", (suite) => {
  let alone: RgwAlone;
  beforeAll(async () => {
    alone = await startRgwAlone(suite, preparation);
  }, 400_000);
  afterAll(() => alone.stop());

  test("receives from a peer that has only copied from it", async () => {
    const [peer] = (await mirrorInfo(alone.ceph, place)).peers;
    expect(peer?.direction).toBe("tx-only");

    await receiveFromPeer(alone.ceph, "images", peer?.uuid ?? "", "client.rbd-mirror-peer");
    expect((await mirrorInfo(alone.ceph, place)).peers).toMatchObject([{ direction: "rx-tx", client_name: "client.rbd-mirror-peer" }]);
  });

  test("keeps its image mirrored if its spec loses mirroring, which Ceph itself would not", async () => {
    const { ceph } = alone;
    const owner = { apiVersion: "ceph.rook.io/v1", kind: "CephBlockPool", name: "images", uid: "pool" };
    const metadata = { namespace: "default", name: "pool-peer-token-images", ownerReferences: [owner] };
    const token = { apiVersion: "v1", kind: "Secret", metadata };
    const reader = { get: async () => token };
    const object = { metadata: { name: "images" }, spec: {} };
    const world = { object, namespace: "default", owner, ceph: { status: { mgrmap: { available: true } } } };
    const act = { ceph, kube: reader, live: reader, record: () => {} };

    const { outcome } = await ensureMirroring(world as ChildWorld<CephBlockPool>, act as unknown as Act);
    expect(outcome).toMatchObject({ reason: "MirroringRefused", message: expect.stringContaining("still has mirrored images (1)") });
    const kept = await mirrorInfo(ceph, place);
    expect(kept).toMatchObject({ mode: "pool", states: { unknown: 1 }, peers: [{ site_name: "other" }] });

    await removeMirrorPeer(permitted(ceph), "images", kept.peers[0]?.uuid ?? "");
    await endMirrorMode(permitted(ceph), place, "disabled");
    expect((await mirrorInfo(ceph, place)).states).toEqual({});
  });
});
