import { beforeAll, expect, test } from "@jest/globals";
import type { Status } from "../../../src/cli/diagnosis/decide.ts";
import { loseNode } from "./months-deeds.ts";
import { Judge, objectionsTo } from "./months-judge.ts";
import { Life, minute, quickHardware, second } from "./months-life.ts";

const turning = (from: Status["state"], state: Status["state"]) => (status: Status) =>
  status.state === from ? { ...status, state } : status;

const withoutRemedies = (status: Status): Status => ({
  ...status,
  problems: status.problems.map((problem) => ({ ...problem, remedy: [] })),
});

const falsifications: [name: string, falsify: (status: Status) => Status, objection: string][] = [
  ["an outage as a fault", turning("outage", "fault"), "it reports no outage"],
  ["a fault as healthy", turning("fault", "healthy"), "its exit code is 0"],
  ["a fault as a warning", turning("fault", "warning"), "its exit code is 0"],
  ["a fault as progress", turning("fault", "progress"), "a node has failed"],
  ["a fault as an outage", turning("fault", "outage"), "clients can write"],
  ["a repaired cluster as an outage", turning("healthy", "outage"), "clients can write"],
  ["a repaired cluster as a fault", turning("healthy", "fault"), "the cluster is whole"],
  ["problems without their remedies", withoutRemedies, "without a remedy"],
];

const toTrueAnswers: string[] = [];
const toFalseAnswers = new Map(falsifications.map(([name]) => [name, new Set<string>()]));

// one node fails and returns, and then two do
beforeAll(async () => {
  const life = await Life.begin(
    { nodes: 3, osdsEach: 1, on: "disks", mgrs: 1 },
    {
      recoveryMs: 30 * second,
      backfillMs: 5 * minute,
      osdBootMs: 5 * second,
      reportMs: 5 * second,
      mapMs: 3 * second,
      bootMs: 20 * second,
      pullMs: 0,
    },
  );
  const judge = new Judge(life, ["looks"]);
  life.afterStep = async () => {
    const given = await judge.look();
    if (given === undefined) return;
    toTrueAnswers.push(...objectionsTo(given));
    for (const [name, falsify] of falsifications)
      for (const objection of objectionsTo({ ...given, status: falsify(given.status) }))
        toFalseAnswers.get(name)?.add(objection);
  };
  judge.expect("fault");
  life.start(loseNode(life, "node2", 8 * minute));
  await life.live(30 * minute);
  judge.expect("other");
  for (const name of ["node2", "node3"]) life.start(loseNode(life, name, 8 * minute));
  await life.live(6 * minute);
  life.world.sim.stop();
}, 120_000);

test("the judge accepts the true answers", () => {
  expect(toTrueAnswers).toEqual([]);
});

test.each(falsifications)("the judge objects to %s", (name, _falsify, objection) => {
  expect([...(toFalseAnswers.get(name) ?? [])]).toContainEqual(expect.stringContaining(objection));
});

test("the judge counts a standstill only from the moment at which Ceph has become slow", async () => {
  const life = await Life.begin({ nodes: 3, osdsEach: 1, on: "disks", mgrs: 1 }, quickHardware);
  const judge = new Judge(life, ["looks"]);
  const objectToProgress = async () => {
    const given = await judge.look();
    return given && objectionsTo({ ...given, status: { ...given.status, state: "progress" } });
  };
  await life.live(minute);
  await judge.look();
  await life.live(40 * minute);
  const atRest = await objectToProgress();
  life.slowness = { cephMs: 2 * second, apiMs: 0 };
  const besideSlowMons = await objectToProgress();
  life.world.sim.stop();

  expect(atRest).toEqual(["it says progress, but nothing gets on"]);
  expect(besideSlowMons).toEqual([]);
}, 120_000);
