import { expect, test } from "@jest/globals";
import { type Deed, livesThrough, type Run } from "./months.ts";
import { day, quickHardware as hardware, hour, minute, second } from "./months-life.ts";
import type { Site } from "./months-site.ts";

const site: Site = { nodes: 3, osdsEach: 1, on: "disks", mgrs: 1 };

function deed(type: Deed["type"], forMs = 8 * minute, thenMs = hour): Deed {
  return { type, which: 1, forMs, thenMs };
}

const runs: Readonly<Record<string, Partial<Run>>> = {
  "a drain by force": {
    deeds: [deed("drainByForce", 90 * minute)],
    turns: ["looks", { unanswered: "pg " }],
  },
  "a frozen kubelet beside the only mgr": {
    deeds: [{ ...deed("nodeHalfFails", 10 * minute, 10 * second), which: 0 }],
  },
  "an outage without a mgr": {
    deeds: [deed("mgrFails", 8 * minute, 10 * second), deed("drainByForce")],
  },
  "new Pods for a node that stays off": {
    deeds: [deed("maintenance", 90 * minute), deed("pendingPodsAreDeleted")],
  },
  "a grown cluster with one copy": { site: { ...site, hasGrown: true, keepsOneCopy: true } },
  "a pool that was not Ready when the operator was killed": {
    site: { ...site, hasGrown: true },
    deeds: [deed("cephIsSlow", 2 * minute, 10 * second), deed("powerCut")],
    turns: ["looks", "rests", "rests"],
  },
  "the move to the host network": {
    site: { ...site, nodes: 4, hasGateways: true },
    deeds: [deed("changeNetwork")],
  },
  "a new disk whose OSD boots slowly": {
    hardware: { ...hardware, osdBootMs: 4 * minute },
    deeds: [deed("newDisk", 0, 3 * hour)],
  },
  "OSDs that need the memory of their deleted Pods": {
    site: { ...site, osdsEach: 3 },
    deeds: [{ ...deed("update", 0, 20 * minute), which: 3 }, deed("growDisks")],
  },
  "an update that waits for long recoveries": {
    hardware: { ...hardware, recoveryMs: 10 * minute, osdBootMs: 4 * minute },
    deeds: [deed("update")],
  },
  "an update while the OSD map is missing": {
    deeds: [deed("update")],
    turns: [{ unanswered: "osd dump" }],
  },
  "an update whose nodes pull for minutes": {
    hardware: { ...hardware, pullMs: 3 * minute },
    deeds: [{ ...deed("update", 0, 20 * minute), which: 2 }],
  },
  "an update beside a janitor, whose nodes pull for minutes": {
    hardware: { ...hardware, pullMs: 3 * minute },
    deeds: [
      { ...deed("update", 0, 2 * minute), which: 0 },
      deed("finishedPodsAreDeleted", 15 * minute),
    ],
  },
  "an update that begins while a mon leaves": {
    hardware: { ...hardware, pullMs: 3 * minute },
    deeds: [
      { ...deed("changeNetwork", 0, 2 * minute), which: 28 },
      { ...deed("update", 0, 20 * minute), which: 16 },
    ],
  },
  "a drain that evicts the Pod of a Job": {
    hardware: { ...hardware, pullMs: 3 * minute },
    deeds: [{ ...deed("update", 0, 2 * minute), which: 0 }, deed("maintenance")],
  },
  "a mon whose node stays under pressure, beside a janitor": {
    site: { ...site, nodes: 4 },
    deeds: [
      deed("finishedPodsAreDeleted", 2 * minute, minute),
      deed("nodeIsUnderPressure", 15 * minute),
    ],
  },
  "new keys, a month after evictions": {
    site: { ...site, osdsEach: 2, on: "claims" },
    deeds: [
      { ...deed("nodeIsUnderPressure", 15 * minute, 30 * day), which: 9 },
      deed("rotateKeys"),
    ],
  },
  "a quota that appears in the middle of an update": {
    site: { ...site, osdsEach: 2 },
    deeds: [{ ...deed("quotaAppears"), which: 5 }],
  },
  "a node that fails while its updated OSD uses the last quota": {
    site: { ...site, osdsEach: 2, on: "claims" },
    hardware: { ...hardware, osdBootMs: 4 * minute },
    deeds: [
      { ...deed("quotaAppears", 15 * minute, 6 * minute), which: 5 },
      { ...deed("nodeFails"), which: 0 },
    ],
  },
  "a LimitRange that makes the mons' Pods invalid": {
    deeds: [{ ...deed("limitRangeAppears"), which: 0 }],
  },
  "a new OSD that starts once a LimitRange is gone": {
    hardware: { ...hardware, backfillMs: 90 * minute, bootMs: 2 * minute },
    deeds: [
      { ...deed("maintenance", 2 * minute, 10 * second), which: 15 },
      { ...deed("limitRangeAppears", 90 * minute, 10 * second), which: 23 },
      deed("newDisk", 0, 10 * second),
    ],
  },
  "a webhook that denies all Pods": { deeds: [{ ...deed("webhookRefusesPods"), which: 16 }] },
  "two nodes that cannot pull": {
    site: { ...site, nodes: 5 },
    deeds: [{ ...deed("registryFails"), which: 16 }],
  },
  "a fence of a node whose application was drained": {
    site: { ...site, nodes: 4 },
    hardware: { ...hardware, pullMs: 3 * minute },
    deeds: [
      { ...deed("nodeReturnsDuringFence", 0, 10 * second), which: 24 },
      { ...deed("maintenance", 2 * minute), which: 4 },
    ],
  },
  "a further change after a bad one": {
    site: { ...site, nodes: 5, osdsEach: 2 },
    deeds: [deed("badUpdate", 0, 3 * hour), deed("update")],
    turns: ["looks", "rests", "rests"],
  },
  "a disk that dies just before an edit of all daemons": {
    site: { ...site, osdsEach: 2 },
    deeds: [deed("diskDies", 3 * hour, 45 * second), deed("editOfAll", 0, 2 * hour)],
    turns: ["looks", "rests", "rests"],
  },
  "a bad edit of all daemons": { deeds: [deed("badEditOfAll", 90 * minute)] },
  "a node that fails beside a bad edit of all daemons": {
    deeds: [deed("badEditOfAll", 90 * minute), deed("nodeFails", 90 * minute)],
  },
  "an edit of all daemons beside slow mons": {
    deeds: [deed("cephIsSlow", 15 * minute, minute), deed("editOfAll")],
    turns: ["looks", "rests", "rests"],
  },
  "a drain beside a slow API server": {
    deeds: [deed("apiServerIsSlow", 15 * minute, minute), deed("maintenance")],
    turns: ["looks", "rests", "rests"],
  },
  "a node that fails beside slow mons": {
    deeds: [deed("cephIsSlow", 15 * minute, minute), deed("nodeFails")],
    turns: ["looks", "rests", "rests"],
  },
  "a new mon whose only free node does not reach the others": {
    site: { ...site, mgrs: 2, isSingle: true },
    deeds: [
      { ...deed("moveMon", 0, 10 * second), which: 9 },
      { ...deed("nodeHalfFails", 90 * minute), which: 23 },
    ],
    turns: ["rests", { unanswered: "status" }],
  },
  "the growth from one node": { site: { ...site, isSingle: true } },
  "a kubelet that stands still": { deeds: [{ ...deed("nodeHalfFails", 90 * minute), which: 0 }] },
  "a container runtime that stops": {
    site: { ...site, nodes: 4, mgrs: 2 },
    deeds: [{ ...deed("nodeHalfFails", 90 * minute), which: 1 }],
  },
  "a container runtime that stops during the maintenance of another node": {
    deeds: [
      { ...deed("maintenance", 90 * minute, 20 * minute), which: 0 },
      { ...deed("nodeHalfFails", 15 * minute), which: 28 },
    ],
  },
  "a node that does not reach the others": {
    site: { ...site, nodes: 4 },
    deeds: [{ ...deed("nodeHalfFails", 90 * minute), which: 2 }],
  },
  "a node that fails": { deeds: [deed("nodeFails")] },
};

test.each(Object.entries(runs))(
  "jackdaw status tells the truth about %s",
  async (_name, run) => {
    const states = await livesThrough({ site, hardware, deeds: [], turns: ["looks"], ...run });

    expect(states).toBeGreaterThan(0);
  },
  120_000,
);
