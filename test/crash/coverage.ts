import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import type { BundleParts } from "./bundle-parts.ts";

/** The global name of the array in which functions note that they ran; see `withMarks`. */
export const marksName = "jackdawExecuted";

/** What one run of crash plans executed, under all its faults. Ids are those of `BundleParts`. */
export interface Recording {
  /** What every workload depends on: the statements outside functions. */
  readonly shared: readonly string[];
  readonly workloads: Readonly<
    Record<string, { readonly golden: string; readonly functions: readonly string[] }>
  >;
}

/** The workloads that a change can affect, and why. */
export interface Selection {
  readonly names: readonly string[];
  readonly because: "noRecording" | "sharedChanged" | "coverage";
}

/**
 * The places in `BundleParts.functions` of those that ran in `scope` since the last call; none if
 * its bundle has no marks.
 */
export function takeExecuted(scope: object): number[] {
  const marks: unknown = Reflect.get(scope, marksName);
  if (!(marks instanceof Uint8Array)) return [];
  const executed = [...marks.keys()].filter((index) => marks[index] === 1);
  marks.fill(0);
  return executed;
}

/**
 * The workloads whose golden file has changed since a recording, that executed a function which has
 * changed, or that no recording has. `goldens` has the fingerprint of each workload's golden file.
 */
export function selectChanged(
  recordings: readonly Recording[],
  now: BundleParts,
  goldens: ReadonlyMap<string, string>,
): Selection {
  const all = [...goldens.keys()];
  if (recordings.length === 0) return { names: all, because: "noRecording" };
  const present = new Set([...now.statements, ...now.functions.map(({ id }) => id)]);
  const hasChanged = (ids: readonly string[]) => ids.some((id) => !present.has(id));
  if (recordings.some(({ shared }) => hasChanged(shared)))
    return { names: all, because: "sharedChanged" };
  const names = all.filter((name) => {
    const recorded = recordings.flatMap(({ workloads }) => workloads[name] ?? []);
    return (
      recorded.length === 0 ||
      recorded.some(
        ({ golden, functions }) => golden !== goldens.get(name) || hasChanged(functions),
      )
    );
  });
  return { names, because: "coverage" };
}

/** All recordings in a folder; none if it does not exist. */
export async function readRecordings(folder: string): Promise<Recording[]> {
  const names = await readdir(folder).catch(() => []);
  return Promise.all(
    names.map(async (name) => JSON.parse(await readFile(`${folder}/${name}`, "utf8")) as Recording),
  );
}

/**
 * Each part of the plans has a file of its own, so that runs on several machines, or one after the
 * other, add up.
 */
export async function writeRecording(
  folder: string,
  part: string,
  recording: Recording,
): Promise<void> {
  await mkdir(folder, { recursive: true });
  await writeFile(`${folder}/${part}.json`, JSON.stringify(recording));
}
