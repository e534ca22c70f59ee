import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { Session } from "node:inspector/promises";
import type { BundleParts } from "./bundle-parts.ts";

/** Where a function begins and ends in a bundle. */
export type Range = readonly [start: number, end: number];

/** What one run of crash plans executed, under all its faults. Ids are those of `BundleParts`. */
export interface Recording {
  /** What every workload depends on: the statements outside functions. */
  readonly shared: readonly string[];
  readonly workloads: Readonly<Record<string, { readonly golden: string; readonly functions: readonly string[] }>>;
}

/** The workloads that a change can affect, and why. */
export interface Selection {
  readonly names: readonly string[];
  readonly because: "noRecording" | "sharedChanged" | "coverage";
}

/** Starts V8's coverage in this thread. The answer gives the functions of the script at `url` that ran since its last call. */
export async function startCoverage(url: string): Promise<() => Promise<Range[]>> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  // without counts, V8 reports each function only once in a thread's life
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
  return async () => {
    const { result } = await session.post("Profiler.takePreciseCoverage");
    return result
      .filter((script) => script.url === url)
      .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges))
      .flatMap(({ startOffset, endOffset, count }) => (count > 0 ? [[startOffset, endOffset] as const] : []));
  };
}

/**
 * The workloads whose golden file has changed since a recording, that executed a function which has changed, or that no recording has.
 * `goldens` has the fingerprint of each workload's golden file.
 */
export function selectChanged(recordings: readonly Recording[], now: BundleParts, goldens: ReadonlyMap<string, string>): Selection {
  const all = [...goldens.keys()];
  if (recordings.length === 0) return { names: all, because: "noRecording" };
  const present = new Set([...now.statements, ...now.functions.map(({ id }) => id)]);
  const hasChanged = (ids: readonly string[]) => ids.some((id) => !present.has(id));
  if (recordings.some(({ shared }) => hasChanged(shared))) return { names: all, because: "sharedChanged" };
  const names = all.filter((name) => {
    const recorded = recordings.flatMap(({ workloads }) => workloads[name] ?? []);
    return recorded.length === 0 || recorded.some(({ golden, functions }) => golden !== goldens.get(name) || hasChanged(functions));
  });
  return { names, because: "coverage" };
}

/** All recordings in a folder; none if it does not exist. */
export async function readRecordings(folder: string): Promise<Recording[]> {
  const names = await readdir(folder).catch(() => []);
  return Promise.all(names.map(async (name) => JSON.parse(await readFile(`${folder}/${name}`, "utf8")) as Recording));
}

/** Each turn of a share has a file of its own, so that runs on several machines add up. */
export async function writeRecording(folder: string, turn: number, recording: Recording): Promise<void> {
  await mkdir(folder, { recursive: true });
  await writeFile(`${folder}/turn-${turn}.json`, JSON.stringify(recording));
}
