import { describe, expect, test } from "@jest/globals";
import { createVirtualClock } from "../../library/simkube/virtual-clock.ts";
import type { Ceph, CephCommand, CephCommandOptions } from "./ceph.ts";
import { atCephsPace, withinLimits } from "./limits.ts";

describe("time limits", () => {
  test("work that finishes in time returns its value, and leaves no timer", async () => {
    const clock = createVirtualClock();

    expect(await withinLimits(clock, "status", {}, () => Promise.resolve(3))).toBe(3);
    expect(clock.untilNextTimer()).toBeUndefined();
  });

  test("work that fails throws its error", async () => {
    await expect(
      withinLimits(createVirtualClock(), "status", {}, () => Promise.reject(new Error("no"))),
    ).rejects.toThrow("no");
  });

  test("waiting ends at the limit, and the signal of the work aborts", async () => {
    const clock = createVirtualClock();
    let told: AbortSignal | undefined;
    const waiting = withinLimits(clock, "status", { timeoutMs: 500 }, (givenUp) => {
      told = givenUp;
      return new Promise(() => {});
    }).catch((error: unknown) => error);

    await clock.advance(499);
    expect(told?.aborted).toBe(false);
    await clock.advance(1);

    expect(await waiting).toMatchObject({
      code: "timedOut",
      message: "ceph status: no answer within 0.5 s (timedOut)",
    });
    expect(told?.aborted).toBe(true);
  });

  test.each(["signal", "closing"] as const)("waiting ends when %s aborts", async (name) => {
    const abort = new AbortController();
    const waiting = withinLimits(
      createVirtualClock(),
      "status",
      { [name]: abort.signal },
      () => new Promise(() => {}),
    ).catch((error: unknown) => error);

    abort.abort(new Error("bye"));

    expect(await waiting).toMatchObject({ code: "aborted", cause: new Error("bye") });
  });

  test("no work starts if the signal has already aborted", async () => {
    let hasBegun = false;
    const waiting = withinLimits(
      createVirtualClock(),
      "status",
      { signal: AbortSignal.abort() },
      async () => {
        hasBegun = true;
      },
    );

    await expect(waiting).rejects.toMatchObject({ code: "aborted" });
    expect(hasBegun).toBe(false);
  });
});

test("a short limit grows while the mons are slow, and shrinks again", async () => {
  const clock = createVirtualClock();
  const limits: (number | undefined)[] = [];
  let answerMs = 0;
  const slow: Ceph = {
    close: async () => {},
    async command<T>(_: CephCommand, options?: CephCommandOptions) {
      limits.push(options?.timeoutMs);
      await clock.sleep(answerMs);
      return undefined as T;
    },
  };
  const ceph = atCephsPace(slow, clock);

  for (answerMs of [6000, 12_000, 100, 100]) {
    const asking = ceph.command({ prefix: "status" }, { timeoutMs: 5000 });
    await clock.advance(answerMs);
    await asking;
  }

  expect(limits).toEqual([5000, 12_000, 15_000, 5000]);
});
