import { expect, test } from "@jest/globals";
import { done, notYet, waiting } from "./outcome.ts";
import { verdictOf } from "./verdict.ts";

const words = { done: { reason: "Done", message: "done" }, unsaid: { reason: "Unsaid", message: "working" } };
const later = { ...notYet, otherwise: { reason: "Later", message: "agents restart after the OSDs" } };

test("a step that waits for another one says so only if no step has a message", () => {
  expect(verdictOf({ outcomes: [done, notYet, later] }, words)).toMatchObject({ isProgressing: true, ...later.otherwise });
  expect(verdictOf({ outcomes: [waiting("Osds", "1 of 3"), later] }, words)).toMatchObject({ reason: "Osds", message: "1 of 3" });
});
