import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { CephBlockPool } from "../../../src/api/ceph-block-pool/ceph-block-pool.ts";
import { omapKeys } from "../../../src/ceph/commands/object.ts";
import {
  endMirrorMode,
  mirrorCopies,
  mirrorInfo,
  receiveFromPeer,
  removeMirrorPeer,
} from "../../../src/ceph/commands/rbd-mirror.ts";
import { permitted } from "../../../src/ceph/permit.ts";
import { ensureMirroring } from "../../../src/kinds/ceph-block-pool/mirroring.ts";
import { ensurePeer } from "../../../src/pools/mirroring/peers.ts";
import { lateImages } from "../../../src/pools/mirroring/summary.ts";
import type { PeerSecret } from "../../../src/pools/mirroring/tokens.ts";
import type { Act, ChildWorld } from "../../../src/reconcile/pass/pass.ts";
import { eventually } from "../support/eventually.ts";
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
    expect((await mirrorInfo(alone.ceph, place)).peers).toMatchObject([
      { direction: "rx-tx", client_name: "client.rbd-mirror-peer" },
    ]);
  });

  test("keeps its image mirrored if its spec loses mirroring, which Ceph itself would not", async () => {
    const { ceph } = alone;
    const owner = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      name: "images",
      uid: "pool",
    };
    const metadata = {
      namespace: "default",
      name: "pool-peer-token-images",
      ownerReferences: [owner],
    };
    const token = { apiVersion: "v1", kind: "Secret", metadata };
    const reader = { get: async () => token };
    const object = { metadata: { name: "images" }, spec: {} };
    const world = {
      object,
      namespace: "default",
      owner,
      ceph: { status: { mgrmap: { available: true } } },
    };
    const act = { ceph, kube: reader, live: reader, record: () => {} };

    const { outcome } = await ensureMirroring(
      world as ChildWorld<CephBlockPool>,
      act as unknown as Act,
    );
    expect(outcome).toMatchObject({
      reason: "MirroringRefused",
      message: expect.stringContaining("still has mirrored images (1)"),
    });
    const kept = await mirrorInfo(ceph, place);
    expect(kept).toMatchObject({
      mode: "pool",
      states: { unknown: 1 },
      peers: [{ site_name: "other" }],
    });

    await removeMirrorPeer(permitted(ceph), "images", kept.peers[0]?.uuid ?? "");
    await endMirrorMode(permitted(ceph), place, "disabled");
    expect((await mirrorInfo(ceph, place)).states).toEqual({});
  });
});

/** Starts a second cluster, for which the function `b` runs a program. */
const secondCluster = `
fsid=$(cat /proc/sys/kernel/random/uuid) uuid=$(cat /proc/sys/kernel/random/uuid) address='[v2:127.0.0.1:3301]'
sed -e "s/^fsid.*/fsid = $fsid/" -e "s/^mon_host.*/mon_host = $address/" /etc/ceph/ceph.conf >/etc/ceph/b.conf
b() { "$1" --cluster b "\${@:2}"; }
admin=/etc/ceph/b.client.admin.keyring
mkdir -p /var/lib/ceph/mon/b-a /var/lib/ceph/osd/b-0
ceph-authtool --create-keyring $admin --gen-key -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
ceph-authtool --create-keyring /tmp/b-mon --gen-key -n mon. --cap mon 'allow *' --import-keyring $admin
monmaptool --create --fsid "$fsid" --addv a "$address" /tmp/b-monmap
b ceph-mon --mkfs -i a --monmap /tmp/b-monmap --keyring /tmp/b-mon
b ceph-mon -i a --pid-file /tmp/b-mon.pid
b ceph osd new "$uuid"
b ceph auth get-or-create osd.0 mon 'allow profile osd' osd 'allow *' -o /var/lib/ceph/osd/b-0/keyring
b ceph-osd -i 0 --mkfs --osd-uuid "$uuid"
b ceph-osd -i 0 --pid-file /tmp/b-osd.pid`;

/**
 * A second cluster `b` with the image `back`. It only copies from the first one, whose config-key
 * `token` has b's token.
 */
const twoClusters = `${secondCluster}
for run in env b; do $run ceph osd pool create images 1; $run rbd pool init images; $run rbd mirror pool enable images pool; done
b rbd create images/back --size 4 --image-feature exclusive-lock,journaling
rbd mirror pool peer bootstrap create images >/tmp/token
b rbd mirror pool peer bootstrap import --direction rx-only images /tmp/token
ceph config-key set token "$(b rbd mirror pool peer bootstrap create images | base64 -d)"
for run in env b; do $run rbd-mirror -n client.admin --rbd-mirror-pool-replayers-refresh-interval=2; done`;

describe("the source of one-way mirroring between two clusters", () => {
  let alone: RgwAlone;
  beforeAll(async () => {
    alone = await startRgwAlone("sid", twoClusters);
  }, 400_000);
  afterAll(() => alone.stop());

  test("gets the other cluster's image once it has its token", async () => {
    const { ceph } = alone;
    const peers = async () => (await mirrorInfo(ceph, place)).peers;
    await eventually(
      "the other daemon has announced itself",
      async () => expect(await peers()).toMatchObject([{ direction: "tx-only" }]),
      {
        seconds: 90,
      },
    );
    const fields = await ceph.command<PeerSecret<"client_id">["fields"]>({
      prefix: "config-key get",
      key: "token",
    });
    const secret = {
      name: "peer",
      fields,
      token: btoa(JSON.stringify(fields)),
      valueOf: () => undefined,
    };
    const world = { ceph: { status: {} } } as ChildWorld;

    expect(
      await ensurePeer(world, { ceph } as Act, { ...place, peers: await peers() }, secret),
    ).toEqual({ state: "done" });

    expect(await peers()).toMatchObject([
      { direction: "rx-tx", client_name: "client.rbd-mirror-peer" },
    ]);
    await eventually(
      "the image has arrived",
      async () => expect(await omapKeys(ceph, "images", "rbd_directory")).toContain("name_back"),
      {
        seconds: 120,
      },
    );
  }, 300_000);
});

/** The first cluster copies the image `idle` from `b`, which has no mgr to take its snapshots. */
const bySnapshots = `${secondCluster}
for run in env b; do $run ceph osd pool create images 1; $run rbd pool init images; $run rbd mirror pool enable images image; done
b rbd create images/idle --size 4
b rbd mirror image enable images/idle snapshot
b rbd mirror pool peer bootstrap create images >/tmp/token
rbd mirror pool peer bootstrap import --direction rx-only images /tmp/token
rbd mirror snapshot schedule add --pool images 1m
rbd-mirror -n client.admin`;

describe("the copy of an idle image", () => {
  let alone: RgwAlone;
  beforeAll(async () => {
    alone = await startRgwAlone("sid", bySnapshots);
  }, 400_000);
  afterAll(() => alone.stop());

  const copies = () => mirrorCopies(alone.ceph, place);
  const copiedAfter = async (time: number) => {
    const check = async () => expect((await copies())[0]?.takenAt).toBeGreaterThan(time);
    await eventually("the snapshot has arrived", check, { seconds: 120, everyMs: 5000 });
    return (await copies())[0]?.takenAt ?? 0;
  };

  test("follows each snapshot, and gets late but still replays once its source has stopped", async () => {
    const first = await copiedAfter(0);
    await alone.exec("rbd", "--cluster", "b", "mirror", "image", "snapshot", "images/idle");
    const second = await copiedAfter(first);
    expect(lateImages(await copies(), Date.now())).toEqual([]);

    // the daemon reports every 30 s
    await alone.exec("bash", "-ec", "kill -9 $(cat /tmp/b-mon.pid /tmp/b-osd.pid); sleep 45");

    expect((await mirrorInfo(alone.ceph, place)).states).toEqual({ replaying: 1 });
    expect(lateImages(await copies(), second + 13 * 60_000)).toEqual(["idle"]);
  }, 400_000);
});
