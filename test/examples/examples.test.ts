import { readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { measureCeph, measureShow } from "./measure.ts";
import { filesOfPage } from "./page-files.ts";
import { shows } from "./shows.ts";

test.each(shows)("$name plays to its end, and sends no request at rest", async (show) => {
  const { writes, atRest } = await measureShow(show);
  expect(writes).toBeGreaterThan(0);
  expect(atRest).toBe(0);
});

test("a CephCluster sends no request at rest either", async () => {
  expect((await measureCeph()).atRest).toBe(0);
});

test("the tutorial has the example's curry.ts", () => {
  const source = readFileSync(
    new URL("../../src/examples/curry/curry.ts", import.meta.url),
    "utf8",
  );
  expect(filesOfPage("docs/controllers/tutorial.md").get("curry.ts")).toBe(
    source.slice(source.indexOf("import")),
  );
});
