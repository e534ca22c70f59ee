// `make e2e-group GROUP=rook ROOK=folder T=busy-volumes`: `jackdaw volumes --io` in a cluster that
// the real operator of Rook runs. The clients are in the toolbox, so it needs no drivers.

import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Load } from "../../../src/cli/commands/volumes/decide-load.ts";
import { deployToolbox, toolbox } from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { clusterForRook, givenRook, installOperator } from "../support/other-operator.ts";
import { Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const rook = givenRook();
const oneCopy = { replicated: { size: 1, requireSafeReplicaSize: false } };
let reader: Reader;

/** Writes ten times a second to an image and to a subvolume. */
const writer = `
import cephfs, rados, rbd, sys, time
cluster = rados.Rados(conffile="", conf={"rbd_cache": "false"})
cluster.connect()
image = rbd.Image(cluster.open_ioctx("images"), "busy")
mount = cephfs.LibCephFS(rados_inst=cluster)
mount.mount(sys.argv[1].encode())
file = mount.open("file", "w", 0o644)
open("/tmp/busy", "w").close()
due = time.monotonic()
while True:
    image.write(b"a" * 4096, 0)
    mount.write(file, b"a" * 4096, 0)
    due += 0.1
    time.sleep(max(0, due - time.monotonic()))
`;

const objectOf = (kind: string, name: string, spec: object) => ({
  apiVersion: "ceph.rook.io/v1",
  kind,
  metadata: { namespace, name },
  spec,
});

beforeAll(async () => {
  reader = await Reader.create();
  await testCluster.up(1);
  const devices = { node1: [await testCluster.addDisk(1)] };
  await installOperator(rook);
  await kubectl(["delete", "-n", namespace, "drivers.csi.ceph.io", "--all"]);
  const config = { osd_mclock_skip_benchmark: "true", osd_pool_default_size: "1" };
  await applyObjects(
    await clusterForRook({ mons: 1, mgrs: 1, devices, config }),
    objectOf("CephBlockPool", "images", oneCopy),
    objectOf("CephFilesystem", "shared", {
      metadataPool: oneCopy,
      dataPools: [oneCopy],
      metadataServer: { activeCount: 1 },
    }),
  );
  const isReady = ["--for=jsonpath={.status.phase}=Ready", "--timeout=400s"];
  const objects = ["cephblockpool/images", "cephfilesystem/shared"];
  await kubectl(["wait", "-n", namespace, ...isReady, ...objects], { seconds: 410 });
  await deployToolbox();
}, 900_000);

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

test("volumes --io measures an image and a subvolume", async () => {
  const start = `rbd create -s 4M images/busy
    ceph fs subvolume create shared busy --mode 777
    python3 -c "$0" "$(ceph fs subvolume getpath shared busy)" >/tmp/log 2>&1 </dev/null &`;
  await toolbox(["bash", "-ec", start, writer]);
  await eventually("the writer runs", () => toolbox(["sh", "-c", "cat /tmp/log /tmp/busy >&2"]));

  const { volumes } = JSON.parse(await reader.do("jackdaw volumes --io -o json")) as Load;

  expect(new Set(volumes.map(({ type }) => type))).toEqual(new Set(["cephfs", "rbd"]));
  for (const { io } of volumes) {
    expect(io?.write.requestsPerSecond).toBeGreaterThan(7.5);
    expect(io?.write.requestsPerSecond).toBeLessThan(12.5);
  }
}, 300_000);
