// Records the names in Rook's API into rook-paths.txt. The argument is a folder with Rook's source.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { offersOfCrds } from "./api-paths.ts";

const [source, version] = process.argv.slice(2);
if (source === undefined || version === undefined)
  throw new Error("give a folder with Rook's source and its version, such as ../rook 1.21.5");
const read = (path: string) => readFileSync(join(source, path), "utf8");

/** The first two levels of the values that a chart has defaults for, or that its templates read. */
function valuesOf(chart: string): string[] {
  const folder = `deploy/charts/${chart}`;
  const defaults: Record<string, unknown> = parse(read(`${folder}/values.yaml`));
  const withDefaults = Object.entries(defaults).flatMap(([key, value]) => {
    const isMap = value !== null && typeof value === "object" && !Array.isArray(value);
    return [key, ...(isMap ? Object.keys(value).map((below) => `${key}.${below}`) : [])];
  });
  const inTemplates = globSync(`${folder}/templates/*.*`, { cwd: source }).flatMap(
    (file) => read(file).match(/(?<=\.Values\.)\w+(\.\w+)?/g) ?? [],
  );
  return [...withDefaults, ...inTemplates].map((path) => `${chart} ${path}`);
}

const lines = [
  ...offersOfCrds(read("deploy/examples/crds.yaml")),
  ...["rook-ceph", "rook-ceph-cluster"].flatMap(valuesOf),
];
writeFileSync(
  new URL("rook-paths.txt", import.meta.url),
  `# Rook ${version}\n${[...new Set(lines)].sort().join("\n")}\n`,
);
