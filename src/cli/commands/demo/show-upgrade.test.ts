import { expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { demoImages, demoKey } from "./demo-cluster.ts";
import { showUpgrade, type UpgradeReport } from "./show-upgrade.ts";
import { summarize } from "./summary.ts";

/** Plays the upgrade on three nodes with these disks each, and runs a pass in each second. */
async function play(disks: readonly string[]) {
  const world = await createSettledWorld({
    devices: { node1: disks, node2: disks, node3: disks },
    spec: { cephVersion: { image: demoImages.old } },
  });
  const acts: string[] = [];
  const messages: string[] = [];
  const scene: { isOperatorRunning: boolean; report?: UpgradeReport } = { isOperatorRunning: true };
  const shown = showUpgrade({
    kube: world.kube,
    store: world.sim.store,
    clock: world.clock,
    image: demoImages.new,
    operator: {
      start: () => {
        scene.isOperatorRunning = true;
      },
      kill: () => {
        scene.isOperatorRunning = false;
        return Promise.resolve();
      },
    },
    beginAct: (title) => acts.push(title),
    tell: () => {},
  }).then((report) => (scene.report = report));
  for (let second = 0; scene.report === undefined; second += 1) {
    if (second === 300) throw new Error(`the upgrade has not ended: ${messages.at(-1) ?? ""}`);
    if (scene.isOperatorRunning) await world.reconcile(demoKey);
    messages.push((await world.cluster()).status?.message ?? "");
    await world.clock.advance(1000);
  }
  const outages = messages.filter((message) => message.includes("cannot read or write"));
  return { acts, messages, outages, summary: summarize(await shown, "photos-1").split("\n") };
}

test("the upgrade has two acts and no outage, and the summary says what it has outlasted", async () => {
  const { acts, outages, summary } = await play(["sdb", "sdc"]);

  expect(acts).toEqual(["Upgrade Ceph", "Kill the operator in the middle of the upgrade"]);
  expect(outages).toEqual([]);
  expect(summary).toEqual([
    expect.stringMatching(/^Killed: +the operator/),
    expect.stringMatching(/^Wiped: +the status/),
    "Resumed:  a new operator found 2 of 11 daemons with the new image, and changed 9.",
    expect.stringMatching(/^Deleted: +Pod rook-ceph-osd-1-\S+, which came back\.$/),
    "Done:     Ceph is upgraded and Ready, and has the bucket photos-1.",
  ]);
});

test("an OSD that has only lost its Pod is not said to be changed", async () => {
  const { messages } = await play(["sdb", "sdc"]);

  const whileTwoAreDown = messages.filter((each) => each.includes("0 of 6 at 20.2.6, 4 of 6 up"));
  expect([...new Set(whileTwoAreDown)]).toEqual([
    "Updating OSDs: 0 of 6 at 20.2.6, 4 of 6 up; osd.0 is being changed",
  ]);
});

test("with one OSD on each node, no Pod is deleted, because clients would wait", async () => {
  const { outages, summary } = await play(["sdb"]);

  expect(outages).toEqual([]);
  expect(summary.join()).not.toContain("Deleted:");
});
