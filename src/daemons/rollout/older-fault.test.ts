import { expect, test } from "@jest/globals";
import { fieldManager } from "../names.ts";
import { absencesOf, type DeployedDaemon } from "./older-fault.ts";

const now = Date.parse("2026-12-01T12:00:00Z");
const ago = (minutes: number) => new Date(now - minutes * 60_000).toISOString();

interface Story {
  readonly changedMinutesAgo: number;
  /** It runs if absent. */
  readonly leftMinutesAgo?: number;
  readonly lacksChange?: boolean;
  readonly generation?: number;
}

function mon(id: string, story: Story): DeployedDaemon {
  const { changedMinutesAgo, leftMinutesAgo, lacksChange = false, generation = 2 } = story;
  const runs = leftMinutesAgo === undefined;
  const available = {
    type: "Available",
    status: runs ? "True" : "False",
    lastTransitionTime: ago(leftMinutesAgo ?? changedMinutesAgo),
  };
  const managedFields = [{ manager: fieldManager, time: ago(changedMinutesAgo) }];
  const found = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: id, generation, managedFields },
    status: {
      observedGeneration: generation,
      replicas: 1,
      updatedReplicas: 1,
      availableReplicas: Number(runs),
      conditions: [available],
    },
  };
  return { daemon: `mon.${id}`, found, lacksChange };
}

const older = { older: ["mon.a"], failed: [] };
const failed = { older: [], failed: ["mon.a"] };

test.each<[string, Story, object]>([
  ["lacks it too", { changedMinutesAgo: 900, leftMinutesAgo: 60, lacksChange: true }, older],
  ["was away before it got it", { changedMinutesAgo: 10, leftMinutesAgo: 60 }, older],
  ["has not come back with it", { changedMinutesAgo: 60, leftMinutesAgo: 60 }, failed],
  ["has run with it for a while", { changedMinutesAgo: 60, leftMinutesAgo: 30 }, failed],
  [
    "has just left without it",
    { changedMinutesAgo: 900, leftMinutesAgo: 2, lacksChange: true },
    { older: [], failed: [] },
  ],
])("while others lack a change, an absent mon that %s", (_, story, expected) => {
  const other = mon("b", { changedMinutesAgo: 900, lacksChange: true });

  expect(absencesOf([mon("a", story), other], now)).toEqual(expected);
});

test.each<[string, Story, object]>([
  ["has been away since its change", { changedMinutesAgo: 60, leftMinutesAgo: 60 }, failed],
  ["has left long after its change", { changedMinutesAgo: 900, leftMinutesAgo: 60 }, older],
  [
    "is new, and has never run",
    { changedMinutesAgo: 60, leftMinutesAgo: 60, generation: 1 },
    older,
  ],
])("while all have the change, a mon that %s", (_, story, expected) => {
  const other = mon("b", { changedMinutesAgo: 900 });

  expect(absencesOf([mon("a", story), other], now)).toEqual(expected);
});
