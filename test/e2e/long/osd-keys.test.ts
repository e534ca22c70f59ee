import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/kinds.ts";
import {
  ceph,
  cephCluster,
  deployToolbox,
  readCephCluster,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

interface Entity {
  readonly key: string;
  readonly caps: Readonly<Record<string, string>>;
}

const entity = async (name: string): Promise<Entity | undefined> =>
  (await ceph<Entity[]>("auth", "get", name))[0];
const isUp = async (id: number) =>
  (await ceph<{ osds: { osd: number; up: number }[] }>("osd", "dump")).osds.find(
    ({ osd }) => osd === id,
  )?.up === 1;

/**
 * Restarts the OSD's Pod, as after a power failure. The status reports `words` about its key; then
 * the OSD is up.
 */
async function expectBackWithWords(id: number, words: string): Promise<void> {
  await kubectl(["delete", "pod", "-n", namespace, "-l", `ceph-osd-id=${id},app=rook-ceph-osd`]);
  await eventually(
    "the status says what became of its key",
    async () => {
      const message = (await readCephCluster()).status?.conditions?.find(
        ({ type }) => type === "Ready",
      )?.message;
      expect(message).toContain(words);
    },
    { seconds: 120 },
  );
  // at once, not after the kubelet's growing delay
  await kubectl(["delete", "pod", "-n", namespace, "-l", `ceph-osd-id=${id},app=rook-ceph-osd`]);
  await eventually(`osd.${id} is up`, async () => expect(await isUp(id)).toBe(true), {
    seconds: 120,
  });
  await waitForReady();
  const jobs = await listObjects(namespace, "jobs", "app=rook-ceph-osd-key");
  expect(jobs.map(({ metadata }) => metadata.name)).toEqual([]);
}

describe("the key of an OSD", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const devices = { node1: [await testCluster.addDisk(1), await testCluster.addDisk(1)] };
    await operator.deploy();
    const config = { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" };
    const { spec, ...rest } = await cephCluster({ mons: 1, mgrs: 1, devices, config });
    // the Jobs and mkfs have to reach mons that offer only msgr2
    const cluster = {
      ...rest,
      spec: { ...spec, network: { connections: { requireMsgr2: true } } },
    };
    await applyObjects(cluster);
    await waitForReady();
    await deployToolbox();
  });

  afterAll(() => testCluster.down());

  test("that is removed in Ceph comes back from its disk", async () => {
    const before = await entity("osd.0");
    await toolbox(["ceph", "auth", "rm", "osd.0"]);

    await expectBackWithWords(
      0,
      "Ceph had no user osd.0; the operator restored it with the key on the disk",
    );
    const after = await entity("osd.0");
    expect(after?.key).toBe(before?.key);
    expect(after?.caps).toEqual({
      mgr: "allow profile osd",
      mon: "allow profile osd",
      osd: "allow *",
    });
  });

  test("that is rotated in Ceph goes to its disk", async () => {
    await toolbox(["ceph", "auth", "rotate", "osd.1"]);
    const rotated = await entity("osd.1");

    await expectBackWithWords(
      1,
      "the key on its disk differed from Ceph's; the disk now has Ceph's key",
    );
    expect((await entity("osd.1"))?.key).toBe(rotated?.key);
    const pods = await listObjects<Pod>(namespace, "pods", "ceph-osd-id=1");
    expect(JSON.stringify(pods)).not.toContain(rotated?.key);
  });

  test("stays as it is after a power cut, when OSDs start before the mons", async () => {
    const before = [await entity("osd.0"), await entity("osd.1")];
    await kubectl(["scale", "-n", namespace, "deployment", "rook-ceph-mon-a", "--replicas=0"]);
    await eventually("the mon is off", async () =>
      expect(await listObjects(namespace, "pods", "app=rook-ceph-mon")).toEqual([]),
    );
    const osds = () => listObjects<Pod>(namespace, "pods", "app=rook-ceph-osd");
    const stateOf = (pod: Pod) => pod.status?.containerStatuses?.find(({ name }) => name === "osd");
    for (const pod of await osds())
      await testCluster.killContainer(
        1,
        stateOf(pod)?.containerID?.replace("containerd://", "") ?? "",
      );
    await eventually("both OSDs have started again", async () => {
      const states = (await osds()).map((pod) => ({
        restarted: (stateOf(pod)?.restartCount ?? 0) > 0,
        runs: stateOf(pod)?.state?.running !== undefined,
      }));
      expect(states).toEqual([
        { restarted: true, runs: true },
        { restarted: true, runs: true },
      ]);
    });

    await kubectl(["scale", "-n", namespace, "deployment", "rook-ceph-mon-a", "--replicas=1"]);
    await eventually(
      "both are up",
      async () => expect([await isUp(0), await isUp(1)]).toEqual([true, true]),
      { seconds: 240 },
    );
    await waitForReady();
    expect([await entity("osd.0"), await entity("osd.1")]).toEqual(before);
  });
});
