import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";

const top = new URL("..", import.meta.url);
const textOf = (path: string) => readFileSync(new URL(path, top), "utf8");
const filesIn = (folder: string) =>
  readdirSync(new URL(folder, top), { recursive: true, encoding: "utf8" }).map(
    (name) => `${folder}/${name}`,
  );

/** A section of an overview, or a page that has moved. Both only lead on to the topic. */
const formerAddress =
  /\bdocs\/(?:(?:disasters|disks|operating|troubleshooting)\.md#[\w-]+|(?:buckets|external-clusters|fields|mirroring|nfs|nvmeof|object-storage|volumes)\.md)/g;

test("the code, the manifests and the charts name no former address of the manual", () => {
  const files = ["src", "manifests", "charts"]
    .flatMap(filesIn)
    .filter((file) => /\.(?:ts|py|sh|yaml|tpl|txt)$/.test(file));
  const named = files.flatMap((file) =>
    [...textOf(file).matchAll(formerAddress)].map(([address]) => `${file}: ${address}`),
  );

  expect(files).toContain("src/cli/commands/index.ts");
  expect(named).toEqual([]);
});
