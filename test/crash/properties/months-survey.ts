// Runs many months in worker threads, continues after a failure, and prints the rate of failures.

import { once } from "node:events";
import type { MessagePort, Worker } from "node:worker_threads";
import * as fc from "fast-check";
import type { Run } from "./months.ts";

/** A seed and a path choose one month, whichever others run beside it. */
export interface MonthChoice {
  readonly seed: number;
  readonly path: number;
}

export interface MonthResult {
  /** The number of states in which `jackdaw status` was judged. */
  readonly states: number;
  /** What went wrong, with the month's deeds; absent if it has passed. */
  readonly failure?: string;
}

/** In a worker: lives each month that the port asks for, and answers with its result. */
export function serveMonths(
  port: MessagePort,
  months: fc.Arbitrary<Run>,
  livesThrough: (run: Run) => Promise<number>,
): void {
  async function live({ seed, path }: MonthChoice): Promise<void> {
    const property = fc.property(months, async (run) => {
      const result: MonthResult = await livesThrough(run).then(
        (states) => ({ states }),
        (error: unknown) => ({ states: 0, failure: `${String(error)}\n${JSON.stringify(run)}` }),
      );
      port.postMessage(result);
    });
    await fc.assert(property, { seed, path: String(path), numRuns: 1 });
  }
  port.on("message", (choice: MonthChoice) => void live(choice));
}

export interface Survey {
  readonly seed: number;
  readonly paths: readonly number[];
  /** How many months run at the same time. */
  readonly jobs: number;
  /** A month fails if it has not ended after so many milliseconds of real time. */
  readonly limitMs: number;
  /** Starts a worker that calls `serveMonths`. */
  readonly startWorker: () => Worker;
  readonly print: (line: string) => void;
}

export interface SurveyTotals {
  readonly passed: number;
  readonly failed: number;
}

/** A worker that throws outside a month's promise, or does not answer in time, fails its month. */
async function askWorker(
  worker: Worker,
  choice: MonthChoice,
  limitMs: number,
): Promise<MonthResult> {
  const signal = AbortSignal.timeout(limitMs);
  worker.postMessage(choice);
  try {
    const [result] = (await once(worker, "message", { signal })) as [MonthResult];
    return result;
  } catch (error) {
    const failure = signal.aborted ? `it has not ended within ${limitMs / 1000} s` : String(error);
    return { states: 0, failure };
  }
}

/** Runs every month, and prints each result as soon as it is known. */
export async function surveyMonths(survey: Survey): Promise<SurveyTotals> {
  const { seed, paths, jobs, limitMs, startWorker, print } = survey;
  const left = [...paths];
  const failedPaths: number[] = [];
  let judged = 0;

  async function work(): Promise<void> {
    let worker: Worker | undefined;
    for (let path = left.shift(); path !== undefined; path = left.shift()) {
      worker ??= startWorker();
      const { states, failure } = await askWorker(worker, { seed, path }, limitMs);
      judged += states;
      if (failure === undefined) {
        print(`month ${path} has passed`);
        continue;
      }
      failedPaths.push(path);
      print(`month ${path} has failed: ${failure}`);
      print(`again: make properties ARGS="months --seed ${seed} --path ${path} --runs 1"`);
      // the worker may be dead, or still busy with that month
      await worker.terminate();
      worker = undefined;
    }
    await worker?.terminate();
  }

  await Promise.all(Array.from({ length: jobs }, work));
  const failed = failedPaths.length;
  const percent = Math.round((100 * failed) / paths.length);
  const which = failed === 0 ? "" : `: ${failedPaths.toSorted((a, b) => a - b).join(", ")}`;
  print(`jackdaw status was judged in ${judged} states`);
  print(`${failed} of ${paths.length} months have failed (${percent} %)${which}`);
  return { passed: paths.length - failed, failed };
}
