import { afterAll, beforeAll, expect, test } from "@jest/globals";
import {
  createCephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { startClientLoad } from "../support/client-load.ts";
import { eventually, rest } from "../support/eventually.ts";
import { operator } from "../support/operator.ts";
import {
  createLoadPool,
  diskProblemsIn,
  expectThrottledDiskNamed,
  loadPool,
  pgStates,
  readDisks,
  readStatus,
  throttle,
} from "../support/slow-disks.ts";
import { testCluster } from "../support/test-cluster.ts";

const shell = (script: string) => toolbox(["bash", "-ec", script]);

/** mClock ignores the sleep, without which a recovery ends before ten runs do. */
const lastingRecovery = {
  osd_op_queue: "wpq",
  osd_recovery_sleep: "0.1",
  osd_recovery_sleep_degraded: "0.1",
};

beforeAll(async () => {
  await testCluster.up(3);
  const devices: Record<string, string[]> = {};
  for (const node of [1, 2, 3]) devices[`node${node}`] = [await testCluster.addDisk(node)];
  await operator.deploy();
  await createCephCluster({ mons: 1, mgrs: 1, devices, config: lastingRecovery });
  await waitForReady(280);
  await deployToolbox();
  await createLoadPool();
  // Flash has the lower limit, so a false alarm is more likely.
  await shell("ceph osd crush rm-device-class all; ceph osd crush set-device-class ssd 0 1 2");
}, 600_000);

afterAll(() => testCluster.down());

/** Runs `status` ten times, over several reports of the OSDs. */
async function expectNoBlame(): Promise<void> {
  const times: number[] = [];
  while (times.length < 10) {
    const began = Date.now();
    const [status] = await Promise.all([
      readStatus().finally(() => times.push(Date.now() - began)),
      rest(3000),
    ]);
    expect(diskProblemsIn(status)).toEqual([]);
    // Without an answer of Ceph, the command would not have judged any disk.
    expect(JSON.stringify(status)).not.toMatch(/CephUnreachable|slow and worn disks/);
  }
  const latencies = (await readDisks()).map(({ latencyMs = "-" }) => latencyMs);
  process.stdout.write(`runs of ${times.join(", ")} ms; latencies ${latencies.join(", ")} ms\n`);
}

test("status blames no disk of an idle cluster", expectNoBlame, 300_000);

test("status blames no disk under even load", async () => {
  await startClientLoad(loadPool, undefined, 0.05);
  await eventually("all disks write", async () =>
    expect((await readDisks()).filter(({ latencyMs = 0 }) => latencyMs > 0)).toHaveLength(3),
  );

  await expectNoBlame();
}, 300_000);

test(
  "status names a throttled disk within a minute",
  () => expectThrottledDiskNamed("Jackdaw"),
  300_000,
);

test("if all disks are throttled, status says so and blames none", async () => {
  const disks = await readDisks();
  try {
    for (const disk of disks) await throttle(disk, 10);
    const summary = "All 3 disks of class ssd need 100 ms or more for a write";

    await eventually("status says so", async () =>
      expect(diskProblemsIn(await readStatus())).toMatchObject([{ code: "DisksSlow", summary }]),
    );
  } finally {
    for (const disk of disks) await throttle(disk, "max");
  }
}, 300_000);

test("status names a disk that needs seconds in nine of ten looks, also while PGs split", async () => {
  const [disk] = await readDisks();
  if (disk === undefined) throw new Error("the cluster has no OSD");
  await throttle(disk, 10);
  try {
    await shell(`rados -p ${loadPool} bench 600 write -b 131072 -t 64 >/dev/null 2>&1 </dev/null &
      echo $! >/tmp/bench.pid
      ceph osd pool set ${loadPool} pg_num 32`);
    await eventually("a write takes seconds", async () =>
      expect((await readDisks())[0]?.latencyMs).toBeGreaterThan(3000),
    );

    const looks: string[] = [];
    while (looks.length < 10) {
      const [status] = await Promise.all([readStatus(), rest(3000)]);
      looks.push(diskProblemsIn(status)[0]?.evidence.join("; ") ?? "no disk");
      process.stdout.write(`${status.state}: ${looks.at(-1)}\n`);
    }

    const naming = looks.filter((look) => look.startsWith(`osd.${disk.osd}:`));
    expect(naming.length).toBeGreaterThanOrEqual(9);
  } finally {
    await throttle(disk, "max");
    await shell("kill $(cat /tmp/bench.pid)");
  }
  const isOver = async () => {
    expect(await pgStates()).toBe("active+clean");
    expect(diskProblemsIn(await readStatus())).toEqual([]);
  };
  await eventually("the disk is fast again", isOver, { seconds: 180 });
}, 500_000);

test("status blames no disk while one OSD recovers", async () => {
  await shell(`ceph osd set noup; ceph osd down 0
    rados -p ${loadPool} bench 60 write -b 65536 --max-objects 3000 --no-cleanup
    ceph osd unset noup`);
  const expectRecovery = async () => expect(await pgStates()).toMatch(/recovering|backfilling/);
  await eventually("the recovery runs", expectRecovery);

  await expectNoBlame();

  await eventually("the recovery still runs", expectRecovery, { seconds: 10 });
}, 400_000);
