import { expect, test } from "@jest/globals";
import { done, notYet, waiting } from "../pass/outcome.ts";
import { verdictOf } from "./verdict.ts";

const words = { done: { reason: "Done", message: "done" }, unsaid: { reason: "Unsaid", message: "working" } };
const later = { ...notYet, otherwise: { reason: "Later", message: "agents restart after the OSDs" } };

test("a step that waits for another one says so only if no step has a message", () => {
  expect(verdictOf({ outcomes: [done, notYet, later] }, words)).toMatchObject({ isProgressing: true, ...later.otherwise });
  expect(verdictOf({ outcomes: [waiting("Osds", "1 of 3"), later] }, words)).toMatchObject({ reason: "Osds", message: "1 of 3" });
});

test("a warning follows the message in every state, however long the message is", () => {
  const warnings = ["osd.1 has lost its passphrase"];
  const deletion = { state: "blocked", reason: "Held", message: "pools exist" } as const;
  const suffix = "; warning: osd.1 has lost its passphrase";

  expect(verdictOf({ outcomes: [done], warnings }, words)).toMatchObject({ isReady: true, message: `done${suffix}` });
  expect(verdictOf({ outcomes: [waiting("Osds", "x".repeat(2000))], warnings }, words).message).toBe(`${"x".repeat(1023)}…${suffix}`);
  expect(verdictOf({ outcomes: [], deletion, warnings }, words).message).toBe(`pools exist${suffix}`);
});
