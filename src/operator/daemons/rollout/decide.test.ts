import { describe, expect, test } from "@jest/globals";
import type { Trouble } from "../trouble/trouble.ts";
import { decideRollout, type RolloutState } from "./decide.ts";

const troubled = (what: string): Trouble => ({ what, since: undefined, help: "" });
const runs = { lacks: "nothing", isBack: true, serves: true, isAwaited: true } as const;
const differs = { ...runs, lacks: "template" } as const;
const away = { isBack: false, serves: false } as const;
const nothing = {
  make: [],
  relabel: [],
  cure: [],
  awaited: [],
  candidates: [],
  last: [],
  relief: [],
};

const dead = { ...differs, ...away, trouble: troubled("no device"), changeKey: "x" } as const;
const unmissed = { ...dead, isAwaited: false } as const;
const like = { changeKey: "x" } as const;
/** Ceph reports it up, although its container does not run. */
const halted = { ...dead, serves: true, isHalted: true } as const;
const starved = { ...runs, ...away, trouble: troubled("no Pod"), lacksQuota: true } as const;

describe("what a roll-out does with its daemons", () => {
  test.each<[string, Omit<RolloutState, "daemon">[], Partial<ReturnType<typeof decideRollout>>]>([
    ["nothing if all are as wanted", [runs, runs], {}],
    [
      "changes one of those that are halted, although Ceph reports them up",
      [halted, halted],
      { cure: ["a"], awaited: ["a"], candidates: ["b"] },
    ],
    [
      "changes no other halted one until the first stays running",
      [{ ...halted, lacks: "nothing" }, halted],
      { awaited: ["a"], candidates: ["b"] },
    ],
    [
      "changes all halted ones once the first stays running",
      [{ ...runs, ...like, staysRunning: true }, halted, halted],
      { cure: ["b", "c"], awaited: ["b", "c"] },
    ],
    [
      "lets no halted one wait for a changed one that Ceph reports down",
      [{ ...dead, lacks: "nothing" }, halted],
      { cure: ["b"], awaited: ["a", "b"] },
    ],
    [
      "leaves a halted one its Pod, if a new one could not start",
      [{ ...halted, keepsPod: true }],
      { candidates: ["a"] },
    ],
    [
      "offers those that free the quota for which all others wait",
      [starved, differs, { ...differs, freesQuota: true }],
      { awaited: ["a"], candidates: ["b", "c"], relief: ["c"] },
    ],
    [
      "offers none of those while another one is away",
      [starved, { ...runs, ...away }, { ...differs, freesQuota: true }],
      { awaited: ["a", "b"], candidates: ["c"] },
    ],
    [
      "stops those that differ, in their order",
      [runs, differs, differs],
      { candidates: ["b", "c"] },
    ],
    [
      "creates a missing one, and waits for it",
      [{ ...runs, lacks: "deployment", ...away }, differs],
      { make: ["a"], awaited: ["a"], candidates: ["b"] },
    ],
    [
      "immediately changes one that is scaled to 0, and does not wait for it",
      [{ ...differs, ...away, isStopped: true }, differs],
      { relabel: ["a"], candidates: ["b"] },
    ],
    [
      "asks the guards about a paused one whose Pod is not ready, and does not wait for it",
      [{ ...differs, isBack: false, isStopped: true, isPaused: true }, differs],
      { candidates: ["a", "b"] },
    ],
    [
      "asks the guards about a paused one that is halted",
      [{ ...halted, isStopped: true, isPaused: true }],
      { candidates: ["a"] },
    ],
    ["changes labels immediately", [{ ...runs, lacks: "labels" }], { relabel: ["a"] }],
    [
      "waits for one that is starting",
      [{ ...runs, ...away }, differs],
      { awaited: ["a"], candidates: ["b"] },
    ],
    [
      "waits for one that is lost, without changing it",
      [{ ...differs, ...away }, differs],
      { awaited: ["a"], candidates: ["b"] },
    ],
    [
      "immediately changes one that cannot run in its current state",
      [{ ...differs, ...away, trouble: troubled("CrashLoopBackOff") }, differs],
      { cure: ["a"], awaited: ["a"], candidates: ["b"] },
    ],
    [
      "asks about one that serves despite its trouble before any other",
      [{ ...differs, isBack: false, trouble: troubled("is not ready") }, differs],
      { candidates: ["a"] },
    ],
    [
      "waits for another one before it stops one that serves despite its trouble",
      [
        { ...differs, isBack: false, trouble: troubled("is not ready") },
        { ...runs, ...away },
      ],
      { awaited: ["b"], candidates: ["a"] },
    ],
    [
      "does not wait for one that is not expected back, and changes it last",
      [{ ...differs, ...away, isAwaited: false }, differs],
      { candidates: ["b"], last: ["a"] },
    ],
    [
      "leaves one that is not expected back and serves until it is back",
      [{ ...differs, isBack: false, isAwaited: false }],
      {},
    ],
    [
      "asks about one that is not expected back and serves despite its trouble, like any other",
      [{ ...differs, isBack: false, isAwaited: false, trouble: troubled("is not ready") }, differs],
      { candidates: ["a", "b"] },
    ],
    [
      "immediately changes all that do not run: the change may fix them, even if it failed for others",
      [dead, unmissed, dead, { ...differs, ...like }],
      { cure: ["a", "c"], awaited: ["a", "c"], candidates: ["d"], last: ["b"] },
    ],
    [
      "leaves one whose change the API server rejects, and goes on with the others",
      [{ ...differs, isRejected: true }, differs],
      { candidates: ["b"] },
    ],
    [
      "waits for a missing one that the API server rejects, without trying again",
      [{ ...runs, lacks: "deployment", ...away, isRejected: true }, differs],
      { awaited: ["a"], candidates: ["b"] },
    ],
    [
      "ignores one that runs as wanted and is not expected back",
      [{ ...runs, ...away, isAwaited: false }],
      {},
    ],
  ])("%s", (_what, states, expected) => {
    expect(
      decideRollout(states.map((state, index) => ({ daemon: "abcd".charAt(index), ...state }))),
    ).toEqual({ ...nothing, ...expected });
  });
});

test("a rollback reaches a crashing OSD that is out, although another one has failed for good", () => {
  const trouble = { what: "is crash-looping", since: undefined, help: "" };
  const down = { isBack: false, serves: false, trouble };

  const { cure, last } = decideRollout([
    { ...down, daemon: "dead", lacks: "nothing", isAwaited: true },
    { ...down, daemon: "out", lacks: "template", isAwaited: false },
  ]);

  expect({ cure, last }).toEqual({ cure: ["out"], last: [] });
});

test("a cure reaches a crashing OSD that is out, although another one waits for its node", () => {
  const { cure, awaited } = decideRollout([
    { ...dead, daemon: "away", isIncurable: true },
    { ...unmissed, daemon: "out" },
  ]);

  expect({ cure, awaited }).toEqual({ cure: ["out"], awaited: ["away"] });
});

test("a halted daemon whose image cannot cure it is not changed at once", () => {
  const { cure } = decideRollout([{ ...halted, daemon: "a", isIncurable: true }]);

  expect(cure).toEqual([]);
});

test("two OSDs that are out and crash get a correction at once, without waiting for their turn", () => {
  const trouble = { what: "is crash-looping", since: undefined, detail: "", help: "" };
  const out = { lacks: "template", isBack: false, serves: false, isAwaited: false } as const;
  const lost = ["osd.1", "osd.2"].map((daemon) => ({ ...out, daemon, trouble }));

  expect(decideRollout(lost)).toMatchObject({ cure: ["osd.1", "osd.2"], last: [] });
  expect(decideRollout(lost.slice(1))).toMatchObject({ cure: [], last: ["osd.2"] });
});
