import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { cephCluster, deployToolbox, toolbox, waitForReady } from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { applyObjects, execInPod } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const image = "example.com/ceph/like-official:v20.2";
const pool = { replicated: { size: 1 } };

/**
 * Makes of Debian's image what is known of the official one: Ceph's uid is 167, and it has no
 * compiled Python, `ip` or `s3cmd`.
 */
const makeImage = `cd "$1"; mkdir upper work root
  mount -t overlay none -o lowerdir="$0",upperdir=upper,workdir=work root
  find root -name '*.pyc' -delete
  rm -f root/usr/{bin,sbin}/{ip,s3cmd}
  debian=$(awk -F: '$1 == "ceph" { print $3 }' root/etc/passwd)
  sed -i "s/:$debian:/:167:/; s/:$debian:/:167:/" root/etc/{passwd,group}
  find root -uid "$debian" -exec chown -h 167 {} +
  find root -gid "$debian" -exec chgrp -h 167 {} +
  "$2/test/cluster/image" root image.tar --tag ${image}`;

describe("a cluster whose image is like Ceph's official one", () => {
  beforeAll(async () => {
    const folder = await mkdtemp(join(testCluster.state, "like-official-"));
    await testCluster.up(1);
    try {
      await run(
        "unshare",
        ["--mount", "bash", "-ec", makeImage, testCluster.cephRoot, folder, top],
        { seconds: 600 },
      );
      await testCluster.loadImage(join(folder, "image.tar"));
    } finally {
      await rm(folder, { recursive: true });
    }
    await operator.deploy();
    const devices = { node1: [await testCluster.addDisk(1)] };
    const cluster = await cephCluster({
      mons: 1,
      mgrs: 1,
      devices,
      config: { osd_pool_default_size: "1" },
    });
    await applyObjects({ ...cluster, spec: { ...cluster.spec, cephVersion: { image } } });
    await waitForReady(400);
    await deployToolbox();
  }, 1_500_000);

  afterAll(() => testCluster.down());

  test("runs a pool, a file system and a store, with daemons of uid 167", async () => {
    await applyCeph(namespace, "CephBlockPool", "images", pool);
    await applyCeph(namespace, "CephFilesystem", "files", {
      metadataPool: pool,
      dataPools: [pool],
      metadataServer: { activeCount: 1 },
    });
    await applyCeph(namespace, "CephObjectStore", "store", {
      metadataPool: pool,
      dataPool: pool,
      gateway: { port: 80 },
    });
    await whenReady(namespace, "cephblockpool", "images", 300);
    await whenReady(namespace, "cephfilesystem", "files", 300);
    await whenReady(namespace, "cephobjectstore", "store", 300);

    expect(
      await toolbox([
        "sh",
        "-c",
        "echo written | rados -p images put object - && rados -p images get object -",
      ]),
    ).toBe("written\n");
    for (const daemon of ["mon-a", "mgr-a", "osd-0", "mds-files-a", "rgw-store-a"]) {
      const users = await execInPod(namespace, `deploy/rook-ceph-${daemon}`, [
        "ps",
        "-o",
        "uid=",
        "-C",
        "ceph-mon,ceph-mgr,ceph-osd,ceph-mds,radosgw",
      ]);
      expect([daemon, ...new Set(users.trim().split(/\s+/))]).toEqual([daemon, "167"]);
    }
  }, 1_000_000);
});
