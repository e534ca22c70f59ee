import { expect, test } from "@jest/globals";
import { asHarm, asNotice, asRemark, asWarning } from "../pass/findings.ts";
import { done, notYet, waiting } from "../pass/outcome.ts";
import { verdictOf } from "./verdict.ts";

const words = {
  done: { reason: "Done", message: "done" },
  unsaid: { reason: "Unsaid", message: "working" },
};
const later = {
  ...notYet,
  otherwise: { reason: "Later", message: "agents restart after the OSDs" },
};

test("a step that waits for another one says so only if no step has a message", () => {
  expect(verdictOf({ outcomes: [done, notYet, later] }, words)).toMatchObject({
    isProgressing: true,
    ...later.otherwise,
  });
  expect(verdictOf({ outcomes: [waiting("Osds", "1 of 3"), later] }, words)).toMatchObject({
    reason: "Osds",
    message: "1 of 3",
  });
});

test("a warning follows the message in every state, however long the message is", () => {
  const findings = [asWarning("osd.1 has lost its passphrase")];
  const deletion = { state: "blocked", reason: "Held", message: "pools exist" } as const;
  const suffix = "; warning: osd.1 has lost its passphrase";

  expect(verdictOf({ outcomes: [done], findings }, words)).toMatchObject({
    isReady: true,
    message: `done${suffix}`,
  });
  expect(
    verdictOf({ outcomes: [waiting("Osds", "x".repeat(2000))], findings }, words).message,
  ).toBe(`${"x".repeat(1023)}…${suffix}`);
  expect(verdictOf({ outcomes: [], deletion, findings }, words).message).toBe(
    `pools exist${suffix}`,
  );
});

test("a harm comes first and replaces the messages of its reason, but the first step keeps the reason", () => {
  const outcomes = [
    waiting("Osds", "1 of 3"),
    waiting("Inactive", "pool a waits"),
    waiting("Inactive", "pool b waits"),
  ];
  const findings = [asHarm({ reason: "Inactive", message: "clients wait" })];
  expect(verdictOf({ outcomes, findings }, words)).toMatchObject({
    reason: "Osds",
    message: "clients wait. Also, 1 of 3",
  });
});

test("equal remarks about several pools are said once", () => {
  const remarks = ["a", "b", "c", "d", "e", "f"].map((pool) => ({
    pool,
    message: `pool ${pool} has a quota`,
  }));
  expect(verdictOf({ outcomes: [done], findings: remarks.map(asRemark) }, words).message).toBe(
    "done; pool a (also b, c, d and 2 more) has a quota",
  );
});

test("equal waits of several pools are said once, whatever their words", () => {
  const outcomes = ["a", "b"].map((pool) => ({
    ...waiting("Osds", `The new pool ${pool}: no OSDs`),
    pool,
  }));
  expect(verdictOf({ outcomes }, words).message).toBe("The new pool a (also b): no OSDs");
});

test("the message omits the findings after the second that would make it longer than 200 characters", () => {
  const a = "a".repeat(100);
  const b = "b".repeat(90);
  const c = "c".repeat(20);
  const d = "d";
  const outcomes = [a, b, c, d].map((message) => waiting("Osds", message));

  expect(verdictOf({ outcomes, findings: [asNotice("invalid")] }, words)).toMatchObject({
    message: `${a}. Also, ${b}; and 2 more, see kubectl describe; invalid`,
    details: [a, b, c, d, "invalid"].join(". Also, "),
  });
});

test("the second finding stays at any length, because it may have the remedy for the first", () => {
  const outcomes = [waiting("Drained", "node2 is cordoned"), waiting("Mons", "x".repeat(300))];
  expect(verdictOf({ outcomes }, words).message).toBe(
    `node2 is cordoned. Also, ${"x".repeat(300)}`,
  );
});

test("says what several steps have found only once", () => {
  const found = [asWarning("a key is lost"), asNotice("a field is invalid"), asRemark("a quota")];
  const messageOf = (findings: typeof found) =>
    verdictOf({ outcomes: [done], findings }, words).message;

  expect(messageOf([...found, ...found])).toBe(messageOf(found));
  expect(messageOf(found)).toMatch(/a field is invalid; a quota; warning: a key is lost$/);
});
