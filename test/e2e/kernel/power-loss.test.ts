import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { KubeObject, Pod } from "../../../src/kube/index.ts";
import { csiDefinitions } from "../../support/csi-definitions.ts";
import { driverDefinitions } from "../../support/csi-drivers.ts";
import { fastFailoverOptions } from "../../support/fast-failover.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  clusterName,
  deployToolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually, rest } from "../support/eventually.ts";
import { kernelNode } from "../support/kernel-node.ts";
import { kernelVolumes } from "../support/kernel-volumes.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import syncedWrites from "../support/synced-writes.py";
import { testCluster } from "../support/test-cluster.ts";

interface FsMap {
  readonly mdsmap: { readonly info: Record<string, { name: string; state: string }> };
}

/** What synced-writes.py prints. */
interface Written {
  readonly pause: number;
  readonly differing: readonly number[];
}

const volumes = kernelVolumes("images", "myfs");
/** By their folders in /mnt. */
const volumeNames = ["rbd", "cephfs"];
const slowly = { seconds: 300, everyMs: 3000 };
// PGs that split would pause the clients, too
const fixedPgs = { osd_pool_default_pg_autoscale_mode: "off", osd_pool_default_pg_num: "8" };

const inCluster = (kind: string, name: string, spec: object) =>
  ({ apiVersion: "ceph.rook.io/v1", kind, metadata: { name, namespace }, spec }) as KubeObject;

async function startCluster(): Promise<void> {
  await testCluster.up(3);
  const devices = {
    node1: [await testCluster.addDisk(1)],
    node2: [await testCluster.addDisk(2)],
    node3: [await testCluster.addDisk(3)],
  };
  // first, because a running operator notices new kinds only after a while
  await applyObjects(...driverDefinitions, ...csiDefinitions);
  await operator.deploy();
  const cluster = await cephCluster({ mons: 3, mgrs: 2, devices, config: fixedPgs });
  const lighter = { dashboard: { enabled: false }, crashCollector: { disable: true } };
  const copies = { replicated: { size: 3 } };
  await applyObjects(
    inCluster("CephCluster", clusterName, { ...cluster.spec, ...lighter }),
    inCluster("CephBlockPool", "images", copies),
    inCluster("CephFilesystem", "myfs", {
      metadataPool: copies,
      dataPools: [copies],
      metadataServer: { activeCount: 1, activeStandby: true },
    }),
    inCluster("CephFilesystemSubVolumeGroup", "csi", { filesystemName: "myfs" }),
  );
  await kernelNode.up();
  await waitForReady(500);
  await deployToolbox();
  const objects = ["cephblockpool/images", "cephfilesystemsubvolumegroup/csi"];
  await kubectl(["wait", "-n", namespace, "--for=condition=Ready", "--timeout=300s", ...objects], {
    seconds: 610,
  });
}

/** Waits until every daemon runs and every PG is clean. Gives the name of the active MDS. */
function waitUntilWhole(): Promise<string> {
  return eventually(
    "Ceph has all its daemons",
    async () => {
      const { quorum_names, osdmap, mgrmap, pgmap } = await ceph<CephStatus>("status");
      const mdss = Object.values((await ceph<FsMap>("fs", "get", "myfs")).mdsmap.info);
      expect({
        mons: quorum_names.length,
        osds: osdmap.num_up_osds,
        mgrs: Number(mgrmap.available) + mgrmap.num_standbys,
        pgs: pgmap.pgs_by_state.map(({ state_name }) => state_name),
        mdss: mdss.map(({ state }) => state).sort(),
      }).toEqual({
        mons: 3,
        osds: 3,
        mgrs: 2,
        pgs: ["active+clean"],
        mdss: ["up:active", "up:standby-replay"],
      });
      return mdss.find(({ state }) => state === "up:active")?.name ?? "";
    },
    slowly,
  );
}

/** The node of an MDS, and in words what else on it decides how long clients pause. */
async function nodeOfMds(mds: string): Promise<{ number: number; description: string }> {
  const pods = await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mon,mgr,mds)");
  const labelOf = (pod: Pod, name: string) => pod.metadata.labels?.[name] ?? "";
  const node = pods.find((pod) => labelOf(pod, "ceph_daemon_id") === mds)?.spec?.nodeName ?? "";
  const idOf = (type: string) =>
    pods
      .filter((pod) => pod.spec?.nodeName === node && labelOf(pod, "ceph_daemon_type") === type)
      .map((pod) => labelOf(pod, "ceph_daemon_id"))
      .join();
  const { active_name } = await ceph<{ active_name: string }>("mgr", "stat");
  const sessions = await ceph<{ entity_name: string; addrs: object }[]>(
    "tell",
    `mon.${idOf("mon")}`,
    "sessions",
  );
  const clients = sessions
    .filter(({ addrs }) => JSON.stringify(addrs).includes(`${kernelNode.address}:`))
    .map(({ entity_name }) => entity_name);
  const mgr = idOf("mgr") === active_name ? "the active mgr" : "no active mgr";
  return {
    number: Number(node.replace("node", "")),
    description: `${node} had an OSD, the active MDS, ${mgr}, and the mon of ${clients.join(" and ") || "neither client"}`,
  };
}

/** Waits until each writer has made this many more writes. */
async function waitForWrites(count: number): Promise<void> {
  const countOf = async (volume: string) => {
    // the file is empty for a moment at each write
    const text = await kernelNode.run(`until grep . /run/${volume}.count; do sleep 0.1; done`);
    return Number(text);
  };
  await Promise.all(
    volumeNames.map(async (volume) => {
      const before = await countOf(volume);
      await eventually(
        `the writer of ${volume} goes on`,
        async () => expect(await countOf(volume)).toBeGreaterThan(before + count),
        slowly,
      );
    }),
  );
}

/**
 * Cuts the power of the active MDS's node while both volumes are written, and prints the pauses.
 */
async function losePower(title: string): Promise<Written[]> {
  const node = await nodeOfMds(await waitUntilWhole());
  await kernelNode.run("rm -f /run/stop-writing /run/*.count");
  const writers = Promise.all(
    volumeNames.map(async (volume) => {
      const command = `python3 - /mnt/${volume}/${title} /run/${volume}.count`;
      const printed = await kernelNode.run(command, { input: syncedWrites, seconds: 600 });
      return JSON.parse(printed) as Written;
    }),
  );
  // a writer ends early only with an error
  const whileWriting = (count: number) => Promise.race([writers, waitForWrites(count)]);
  try {
    await whileWriting(10);
    await testCluster.setPower(node.number, "off");
    await whileWriting(30);
    await kernelNode.run("touch /run/stop-writing");
    const written = await writers;
    const [rbd, cephfs] = written.map(({ pause }) => pause.toFixed(1));
    process.stdout.write(`${title}: RBD ${rbd} s, CephFS ${cephfs} s; ${node.description}\n`);
    return written;
  } finally {
    await testCluster.setPower(node.number, "on");
  }
}

describe("a kernel's RBD and CephFS volumes lose no write when another node loses its power", () => {
  beforeAll(async () => {
    await startCluster();
    await volumes.create();
    await volumes.mount();
  });

  afterAll(() => testCluster.down());

  test("with the defaults", async () => {
    const written = await losePower("defaults");

    expect(written.map(({ differing }) => differing)).toEqual([[], []]);
  });

  test("with the profile for fast failover, which running daemons take", async () => {
    await waitUntilWhole();
    const patch = JSON.stringify({ spec: { cephConfig: { global: fastFailoverOptions } } });
    const cluster = ["-n", namespace, "cephcluster", clusterName];
    await kubectl(["patch", ...cluster, "--type=merge", "-p", patch]);
    await eventually(
      "an OSD has the profile instead of the operator's default",
      async () => {
        const option = "osd_heartbeat_interval";
        expect(await ceph("tell", "osd.0", "config", "get", option)).toEqual({ [option]: "1" });
      },
      slowly,
    );
    // only one mon has restarted, and mons with different timeouts may never elect a leader
    await eventually("all mons have the profile's election timeout", async () => {
      const option = "mon_election_timeout";
      for (const mon of ["mon.a", "mon.b", "mon.c"])
        expect(await ceph("tell", mon, "config", "get", option)).toEqual({ [option]: "2.000000" });
    });
    // the OSDs' read leases from before last for 16 s
    await rest(16_000);

    const written = await losePower("profile");

    expect(written.map(({ differing }) => differing)).toEqual([[], []]);
  });
});
