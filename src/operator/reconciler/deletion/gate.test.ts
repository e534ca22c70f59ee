import { describe, expect, test } from "@jest/globals";
import type { Ceph } from "../../ceph/ceph.ts";
import { deletePool, poolDetails } from "../../ceph/commands/pool.ts";
import type { KindEvent } from "../pass/findings.ts";
import { deletionOf, type Evidence, gate, leaveOrWait, nothing } from "./gate.ts";

const complete: Evidence = {
  what: "delete pool images",
  request: { yes: "its CephBlockPool is being deleted" },
  ownership: { yes: "no other service uses it" },
  contents: nothing,
};
const images = () => Promise.resolve([{ what: "images", count: 1, names: ["a"] }]);
const no = { no: "it is not so", wayOut: "make it so" };

/**
 * Asks the gate, and deletes the pool if it may. `happened` has the commands and events in their
 * order.
 */
async function attempt(changes: Partial<Evidence>) {
  const happened: string[] = [];
  const ceph: Ceph = {
    command: async <T>({ prefix }: { prefix: string }) => happened.push(prefix) as T,
    close: async () => {},
  };
  const act = {
    ceph,
    record: ({ reason, message }: KindEvent) => void happened.push(`${reason}: ${message}`),
  };
  const answer = await gate(act, { ...complete, ...changes });
  if (answer.state !== "permitted")
    return { happened, refusal: answer, outcome: leaveOrWait(act, answer) };
  await poolDetails(answer);
  await deletePool(answer, "images");
  await answer.run(async () => happened.push("another change"));
  return { happened };
}

describe("the gate", () => {
  test("records one event with the evidence, just before the first change", async () => {
    expect((await attempt({})).happened).toEqual([
      "osd pool ls",
      "Destroying: The operator will delete pool images: its CephBlockPool is being deleted, no other service uses it, and nothing needs it",
      "osd pool delete",
      "another change",
    ]);
  });

  test.each([
    ["NotRequested", { request: no }],
    ["NotOwned", { ownership: no }],
  ])(
    "refuses with %s, also if forced, and the thing outlives its object",
    async (reason, changes) => {
      const message = "The operator will not delete pool images, because it is not so; make it so";
      expect(await attempt({ ...changes, isForced: true })).toMatchObject({
        refusal: { reason, message },
        outcome: { state: "done" },
        happened: [`Preserved: ${message}`],
      });
    },
  );

  test.each([{ contents: images }, { dependents: images, isForced: true }])(
    "holds the object for what needs it: %p",
    async (changes) => {
      const message =
        "The operator will not delete pool images, because of images: [a] (1); remove them first, if nobody needs their data";
      expect(await attempt(changes)).toMatchObject({
        outcome: { state: "blocked", reason: "ObjectHasDependents", message },
        happened: [],
      });
    },
  );

  test("lets a user give up the contents", async () => {
    expect((await attempt({ contents: images, isForced: true })).happened[1]).toContain(
      "a user has forced it",
    );
  });

  test.each(["dependents", "contents"])(
    "allows nothing if it cannot read the %s",
    async (field) => {
      await expect(
        attempt({ [field]: () => Promise.reject(new Error("no answer")) }),
      ).rejects.toThrow("no answer");
    },
  );

  test("finds no request in an object that is not being deleted", async () => {
    const request = deletionOf({
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: {},
    });
    expect((await attempt({ request })).refusal?.reason).toBe("NotRequested");
  });
});
