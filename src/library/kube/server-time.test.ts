import { expect, test } from "@jest/globals";
import { jumpingClock } from "../../../test/support/jumping-clock.ts";
import { createVirtualClock } from "../simkube/virtual-clock.ts";
import { correctedClock, createServerTime } from "./server-time.ts";

const minute = 60_000;
const hour = 60 * minute;

/** `truth` has the right time, and `own` is the machine's clock. */
function setUp() {
  const truth = createVirtualClock(Date.UTC(2026, 0, 1) + 345);
  const own = jumpingClock(truth);
  const serverTime = createServerTime(own);
  const clock = correctedClock(own, () => serverTime.clocks()[0]);
  /** A server reads its clock at once, and its answer arrives after `tookMs`. */
  const answer = async ({ aheadMs = 0, tookMs = 10 } = {}) => {
    const time = truth.now() + aheadMs;
    await truth.advance(tookMs);
    serverTime.note({ date: time - (time % 1000), tookMs });
  };
  return { truth, own, serverTime, answer, errorMs: () => clock.now() - truth.now() };
}

test("a right clock stays exact, although the header has only seconds and answers are slow", async () => {
  const { answer, errorMs } = setUp();
  expect(errorMs()).toBe(0);

  for (const tookMs of [25_000, 10, 700, 5_000]) {
    await answer({ tookMs });
    expect(errorMs()).toBe(0);
  }
});

test.each([11 * minute, -hour])("a clock that is wrong by %i ms gives way", async (wrongMs) => {
  const { own, answer, errorMs } = setUp();
  own.jump(wrongMs);

  await answer({ tookMs: 8_000 });
  expect(errorMs()).toBe(-8_345);

  for (let count = 0; count < 10; count++) await answer({ tookMs: 130 });
  await answer({ tookMs: 8_000 });
  expect(errorMs()).toBeLessThanOrEqual(0);
  expect(errorMs()).toBeGreaterThan(-300);
});

test("a jump is corrected without a further answer", async () => {
  const { truth, own, answer, errorMs } = setUp();
  await answer();
  await truth.advance(5 * hour);

  own.jump(hour);

  expect(errorMs()).toBe(-355);
});

test("the earliest server counts, until only others have answered for six minutes", async () => {
  const { truth, serverTime, answer, errorMs } = setUp();
  await answer({ aheadMs: -hour });
  await truth.advance(5 * minute);
  await answer();
  await answer({ aheadMs: hour });
  expect(serverTime.clocks()).toHaveLength(3);
  expect(errorMs()).toBe(-hour - 355);

  await truth.advance(minute);
  await answer();

  expect(errorMs()).toBe(0);
});

test("a laptop that has slept is right again with the first answer", async () => {
  const { own, serverTime, answer, errorMs } = setUp();
  await answer();

  // only the monotonic time has missed the hour
  own.jump(hour);
  await answer({ aheadMs: hour });

  expect(errorMs()).toBe(hour);
  expect(serverTime.clocks()).toHaveLength(1);
});
