import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import type { EndState } from "./end-state.ts";
import { costColumns, type Golden, readEnd, readGolden, writeEnd, writeGolden } from "./golden.ts";
import type { Totals } from "./totals.ts";

/** The golden ends in a folder: one file a workload, one table of their costs, and the standard cluster that they are shown against. Only `make golden` writes. */
export interface GoldenFiles {
  /** The end of the standard cluster; empty where it was never written. */
  standard(): Promise<EndState>;
  /** Undefined where there is none. */
  read(workload: string): Promise<Golden | undefined>;
  writeStandard(end: EndState): Promise<void>;
  /** Writes the workload's file, and keeps its row for `writeCosts`. */
  write(workload: string, golden: Golden): Promise<void>;
  /** The text of a workload's file; undefined if the file does not exist. */
  textOf(workload: string): Promise<string | undefined>;
  /** How many workloads and plans there are to be. */
  totals(): Promise<Totals>;
  /** Writes the table with the rows of these workloads, and their sum. */
  writeCosts(workloads: readonly string[]): Promise<Totals>;
  /** Removes the files of all but these workloads; answers which. */
  prune(workloads: readonly string[]): Promise<string[]>;
}

const costsFile = "costs.tsv";
const standardFile = "standard-cluster.txt";

export function createGoldenFiles(folder: string): GoldenFiles {
  let standardEnd: EndState | undefined;
  const textOf = (file: string): Promise<string | undefined> =>
    readFile(`${folder}/${file}`, "utf8").catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    });
  const standard = async (): Promise<EndState> => (standardEnd ??= readEnd((await textOf(standardFile)) ?? ""));
  let table: Promise<Map<string, string>> | undefined;
  const rows = () =>
    (table ??= textOf(costsFile).then((text = "") => new Map(text.split("\n").map((row) => [row.split("\t", 1)[0] ?? "", row]))));
  return {
    standard,
    textOf: (workload) => textOf(`${workload}.txt`),
    read: async (workload) => {
      const [file, row] = [await textOf(`${workload}.txt`), (await rows()).get(workload)];
      return file === undefined || row === undefined ? undefined : readGolden({ file, row }, await standard());
    },
    writeStandard: async (end) => {
      standardEnd = end;
      await mkdir(folder, { recursive: true });
      await writeFile(`${folder}/${standardFile}`, writeEnd(end));
    },
    write: async (workload, golden) => {
      const { file, row } = writeGolden(workload, golden, await standard());
      (await rows()).set(workload, row);
      await writeFile(`${folder}/${workload}.txt`, file);
    },
    totals: async () => {
      const [, count, plans] = /^(\d+) workloads\t(\d+)\t/m.exec((await textOf(costsFile)) ?? "") ?? [];
      return { workloads: Number(count ?? 0), plans: Number(plans ?? 0) };
    },
    writeCosts: async (workloads) => {
      const known = await rows();
      const kept = workloads.toSorted().flatMap((name) => known.get(name) ?? []);
      const plans = kept.reduce((sum, row) => sum + Number(row.split("\t")[costColumns.indexOf("plans")]), 0);
      const sum = [`${workloads.length} workloads`, plans, ...costColumns.slice(2).map(() => "-")];
      await writeFile(`${folder}/${costsFile}`, [costColumns.join("\t"), ...kept, sum.join("\t"), ""].join("\n"));
      return { workloads: workloads.length, plans };
    },
    prune: async (workloads) => {
      const kept = new Set([standardFile, costsFile, ...workloads.map((name) => `${name}.txt`)]);
      const others = (await readdir(folder)).filter((file) => !kept.has(file));
      for (const file of others) await rm(`${folder}/${file}`);
      return others;
    },
  };
}
