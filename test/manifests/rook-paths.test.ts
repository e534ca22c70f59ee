import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { knownRook } from "../../src/cli/compatibility/newer-rook.ts";
import type { ValueType } from "../../tools/generate/value-types.ts";
import { crdsIn, crdsOffer } from "./api-paths.ts";

const read = (path: string) => readFileSync(path, "utf8");
const [header, ...lines] = read("test/manifests/rook-paths.txt").trimEnd().split("\n");
const isOfChart = (line: string) => line.startsWith("rook-ceph");

test("the recorded paths are those of the newest Rook that the commands know", () => {
  expect(header).toBe(`# Rook ${knownRook}`);
});

test("the CRDs have each field, limit, word and column of Rook's", () => {
  const crds = crdsIn(read("manifests/crds.yaml"));
  const ofCrds = lines.filter((line) => !isOfChart(line));

  expect(ofCrds.filter((line) => !crdsOffer(crds, line))).toEqual([]);
  expect(crdsOffer(crds, "CephCluster spec.mon.later")).toBe(false);
});

test.each(["rook-ceph", "rook-ceph-cluster"])(
  "the chart %s reads each of Rook's values, unless the manual says that it has no effect",
  (chart) => {
    const types: ValueType = JSON.parse(read(`charts/${chart}/files/value-types.json`));
    const differences = read("docs/rook/differences.md");
    const isRead = (path: string) => {
      const [key = "", below] = path.split(".");
      const type = types.fields?.[key];
      if (type === undefined) return false;
      return below === undefined || type.is !== "group" || type.fields?.[below] !== undefined;
    };
    const isInManual = (path: string) =>
      [path, path.split(".")[0]].some((name) => differences.includes(`\`${name}\``));
    const paths = lines.flatMap((line) => (line.startsWith(`${chart} `) ? line.split(" ")[1] : []));

    expect(paths.filter((path = "") => !isRead(path) && !isInManual(path))).toEqual([]);
  },
);
