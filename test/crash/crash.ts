import { readFile, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { usualEvery } from "../../src/library/crashtest/index.ts";
import { idOf, partsOf, withMarks } from "./bundle-parts.ts";
import {
  marksName,
  readRecordings,
  type Selection,
  selectChanged,
  takeExecuted,
  writeRecording,
} from "./coverage.ts";
import { writeEnd } from "./golden.ts";
import { actsOf, writeActs } from "./golden-acts.ts";
import { createGoldenFiles } from "./golden-files.ts";
import { printTotals, progress, type Report, recordedPlansOf } from "./report.ts";
import { runTask, type Task } from "./run-task.ts";
import { totalsDifferences } from "./totals.ts";
import type { Workload } from "./workload.ts";
import { workloads } from "./workloads.ts";

/**
 * Plans of one workload that a worker runs before it tells how they went: few enough that no worker
 * is the last for long.
 */
const plansInTask = 60;
/** About how many plans a share of a run with a time limit has. */
const plansInShare = 1500;

const files = createGoldenFiles(new URL("../test/crash/golden", import.meta.url).pathname);
const recordings = new URL("crash-coverage", import.meta.url).pathname;
const bundle = new URL(import.meta.url);
const began = performance.now();
const secondsSoFar = () => (performance.now() - began) / 1000;

const args = process.argv.slice(2);
const valueOf = (flag: string) =>
  args.find((arg) => arg.startsWith(`--${flag}=`))?.slice(flag.length + 3);

function numberOf(flag: string, usual: number, least: number): number {
  const value = Number(valueOf(flag) ?? usual);
  if (!Number.isSafeInteger(value) || value < least)
    throw new Error(`--${flag} is "${valueOf(flag)}"; give a whole number from ${least} on`);
  return value;
}

/**
 * Runs all plans of the workloads whose name has `wanted` in it; resolves with the exit status.
 * `--exact`: whose name it is; `--from=NAME`: from this workload on; `--every=1`: all faults of
 * answers and changes at each place; `--share=N`: one plan in N, `--turn=K`: the next ones;
 * `--excess`: with what they took; `--stop-at-first`: up to a difference; `--coverage`: records
 * what each workload executes; `--minutes=N`: ends then, with the status 2 and the place to go on
 * from.
 */
async function runNamed(): Promise<number> {
  const [wanted = "", only] = args.filter((arg) => !arg.startsWith("--"));
  const stopAtFirst = args.includes("--stop-at-first");
  const isRecorded = args.includes("--coverage");
  // a plan that is named is run wherever it is
  const every = numberOf("every", only === undefined ? usualEvery : 1, 1);
  const share = numberOf("share", 1, 1);
  const turn = numberOf("turn", 0, 0);
  const from = valueOf("from");
  const first = from === undefined ? 0 : workloads.findIndex(({ name }) => name === from);
  if (first < 0) throw new Error(`there is no workload ${from}`);
  const chosen = workloads
    .slice(first)
    .filter(({ name }) => (args.includes("--exact") ? name === wanted : name.includes(wanted)));
  const tasks = await tasksOf(chosen, { only, stopAtFirst, every, share, turn });
  const plans = only === undefined ? (await plansIn(chosen)) / share : undefined;
  const options = {
    stopAtFirst,
    plans,
    seconds: numberOf("minutes", Number.MAX_SAFE_INTEGER, 1) * 60,
  };
  const reports = await (isRecorded
    ? runRecorded(tasks, options, `turn-${turn}-from-${first}`)
    : runTasks(tasks, options));
  const [left] = tasks;
  const isWhole = chosen.length === workloads.length && only === undefined && left === undefined;
  const wrong = isWhole ? await totalsDifferences(files, reports, { every, share }) : [];
  const begun = chosen.filter(({ name }) => reports.some(({ workload }) => workload === name));
  const status = printTotals(reports, begun, {
    wrong,
    seconds: secondsSoFar(),
    showExcess: args.includes("--excess"),
  });
  if (left === undefined) return status;
  process.stdout.write(`\nNot all plans have run. Go on with ARGS=--from=${left.workload}\n`);
  return status || 2;
}

const selections: Readonly<Record<Selection["because"], string>> = {
  noRecording: "build/crash-coverage is missing (make crash ARGS=--coverage records it)",
  sharedChanged: "code outside functions has changed since build/crash-coverage was recorded",
  coverage:
    "they execute a function that has changed since build/crash-coverage was recorded, or their golden file has changed",
};

/**
 * `--changed`: runs every plan without a fault, then the other plans of the workloads that a change
 * can affect, up to the first difference. They run in shares from `--turn` on, so that `--minutes`
 * cuts every workload short alike.
 */
async function runChanged(): Promise<number> {
  const turn = numberOf("turn", 0, 0);
  const minutes = numberOf("minutes", 10, 1);
  const { names, because } = selectChanged(
    await readRecordings(recordings),
    partsOf(await readFile(bundle, "utf8")),
    await goldenIds(),
  );
  const chosen = workloads.filter(({ name }) => names.includes(name));
  const due = (await plansIn(chosen)) - chosen.length;
  process.stdout.write(
    `${chosen.length} of ${workloads.length} workloads get their ${due} faults: ${selections[because]}\n`,
  );
  const share = Math.max(1, Math.ceil(due / plansInShare));
  const common = { stopAtFirst: true, every: usualEvery };
  const tasks = await tasksOf(workloads, {
    ...common,
    only: "none",
    share: Number.MAX_SAFE_INTEGER,
    turn: 0,
  });
  for (let next = 0; next < share; next += 1)
    tasks.push(
      ...(await tasksOf(chosen, {
        ...common,
        only: undefined,
        onlyFaults: true,
        share,
        turn: turn + next,
      })),
    );
  const reports = await runTasks(tasks, {
    stopAtFirst: true,
    plans: due + workloads.length,
    seconds: minutes * 60,
  });
  const ran = reports.reduce(
    (sum, report) => sum + recordedPlansOf(report) - (report.kinds["none"] ?? 0),
    0,
  );
  if (ran < due && !hasFailed(reports))
    process.stdout.write(
      `\nOnly ${ran} of these ${due} plans fit into ${minutes} minutes; each commit, or another TURN, begins with other ones.\n`,
    );
  return printTotals(reports, workloads, { wrong: [], seconds: secondsSoFar(), showExcess: false });
}

const hasFailed = (reports: readonly Report[]) =>
  reports.some(({ failures }) => failures.length > 0);

async function goldenIds(): Promise<Map<string, string>> {
  const ids = new Map<string, string>();
  for (const { name } of workloads) {
    // the file alone is not enough, because the end also changes with the files that it refers to
    const golden = await files.read(name);
    const whole =
      golden === undefined ? [] : [writeEnd(golden.end), ...writeActs(actsOf(golden.tally), [])];
    ids.set(name, idOf(whole.join("\n")));
  }
  return ids;
}

async function plansIn(chosen: readonly Workload[]): Promise<number> {
  let plans = 0;
  for (const { name } of chosen) plans += (await files.read(name))?.plans ?? 0;
  return plans;
}

async function tasksOf(
  chosen: readonly Workload[],
  common: Omit<Task, "workload" | "part" | "of">,
): Promise<Task[]> {
  const tasks: Task[] = [];
  for (const workload of chosen) {
    const of = Math.max(1, Math.ceil((await plansIn([workload])) / common.share / plansInTask));
    tasks.push(
      ...Array.from({ length: of }, (_, part) => ({
        ...common,
        workload: workload.name,
        part,
        of,
      })),
    );
  }
  return tasks;
}

/** Runs tasks in a copy of the bundle that notes which functions run, and records them. */
async function runRecorded(tasks: Task[], options: RunOptions, name: string): Promise<Report[]> {
  const source = await readFile(bundle, "utf8");
  const parts = partsOf(source);
  const goldens = await goldenIds();
  const program = new URL("crash-marked.mjs", bundle);
  await writeFile(program, withMarks(source, parts, marksName));
  const reports = await runTasks(tasks, { ...options, program });
  const idsOf = (own: readonly Report[]) =>
    [...new Set(own.flatMap(({ executed = [] }) => executed))].flatMap(
      (index) => parts.functions[index]?.id ?? [],
    );
  const recorded = [...Map.groupBy(reports, ({ workload }) => workload)].map(
    ([workload, own]) =>
      [workload, { golden: goldens.get(workload) ?? "", functions: idsOf(own) }] as const,
  );
  await writeRecording(recordings, name, {
    shared: parts.statements,
    workloads: Object.fromEntries(recorded),
  });
  return reports;
}

interface RunOptions {
  readonly stopAtFirst: boolean;
  /** What the workers run instead of this bundle. */
  readonly program?: URL;
  /** How many plans the tasks have, if progress is to be shown. */
  readonly plans: number | undefined;
  /** After these seconds since the start, no more task begins. */
  readonly seconds?: number;
}

/**
 * Runs tasks on every core, and prints each difference as it is found. Those that have not begun
 * stay in `tasks`.
 */
async function runTasks(
  tasks: Task[],
  { stopAtFirst, program = bundle, plans, seconds = Number.POSITIVE_INFINITY }: RunOptions,
): Promise<Report[]> {
  const reports: Report[] = [];
  const hear = (report: Report): void => {
    reports.push(report);
    if (plans !== undefined && reports.length % 100 === 0)
      process.stderr.write(progress(reports, plans, secondsSoFar()));
    for (const { plan, said } of report.failures) {
      const lines = said.slice(0, 6).map((line) => `    ${line}\n`);
      process.stdout.write(
        `\nDIFFERENCE  ${report.workload} ${plan}\n${lines.join("")}    again: make crash ARGS="${report.workload} ${plan}"\n`,
      );
    }
  };
  const next = () =>
    (stopAtFirst && hasFailed(reports)) || secondsSoFar() > seconds ? undefined : tasks.shift();
  await Promise.all(
    Array.from({ length: Math.min(availableParallelism(), tasks.length) }, async () => {
      const worker = new Worker(program);
      try {
        for (let task = next(); task !== undefined; task = next()) hear(await ask(worker, task));
      } finally {
        await worker.terminate();
      }
    }),
  );
  return reports;
}

function ask(worker: Worker, task: Task): Promise<Report> {
  const answer = Promise.withResolvers<Report>();
  worker.once("message", answer.resolve);
  worker.once("error", answer.reject);
  worker.postMessage(task);
  return answer.promise.finally(() => worker.off("error", answer.reject));
}

if (isMainThread) process.exitCode = await (args.includes("--changed") ? runChanged() : runNamed());
else {
  // what ran while the modules loaded belongs to no workload
  takeExecuted(globalThis);
  parentPort?.on("message", (task: Task) => {
    void runTask(files, task).then((report) =>
      parentPort?.postMessage({ ...report, executed: takeExecuted(globalThis) }),
    );
  });
}
