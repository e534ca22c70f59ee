// The errands in which Ceph or the API server answers slowly. Meanwhile the whole operator runs,
// with its cache, its queues and its time limits.

import type { Choice } from "./months-deeds.ts";
import { type Errand, type Life, minute, type Slowness, second } from "./months-life.ts";

/** The operator starts while all is quick. In the end it is killed, maybe in the middle of a pass. */
function* endureSlowness(life: Life, { forMs }: Choice, slowness: Slowness): Errand {
  if (life.slowness !== undefined) return;
  life.slowness = { cephMs: 0, apiMs: 0 };
  const stop = life.runWholeOperator();
  yield 5 * second;
  life.note(`Ceph needs ${slowness.cephMs} ms, and the API server ${slowness.apiMs} ms`);
  life.slowness = slowness;
  yield Math.min(forMs, 15 * minute);
  life.note("all answers are quick again");
  life.slowness = undefined;
  stop();
}

export const slowErrands = {
  cephIsSlow: (life: Life, choice: Choice) =>
    endureSlowness(life, choice, { cephMs: (choice.which % 2 ? 6 : 2) * second, apiMs: 0 }),
  apiServerIsSlow: (life: Life, choice: Choice) =>
    endureSlowness(life, choice, { cephMs: 0, apiMs: (choice.which % 2 ? 5 : 1) * second }),
};
