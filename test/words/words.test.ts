import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { findPhrases } from "./find-phrases.ts";
import { phrases } from "./phrases.ts";

const top = new URL("../..", import.meta.url).pathname;
const written = /\.(?:ts|py|sh|md|ya?ml|tpl|txt)$/;

const filesIn = (folder: string): string[] =>
  readdirSync(join(top, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => written.test(name))
    .map((name) => join(folder, name));

describe("the words of the project", () => {
  test("are plain: no phrase of the list is in src, docs, manifests, charts and the pages at the top", () => {
    const pages = [
      "README.md",
      "CONTRIBUTING.md",
      "CHANGELOG.md",
      "SECURITY.md",
      "CODE_OF_CONDUCT.md",
      "Makefile",
      "test/cluster/README.md",
    ];
    const files = [...pages, ...["src", "docs", "manifests", "charts", ".github"].flatMap(filesIn)];
    const found = files.flatMap((file) => findPhrases(readFileSync(join(top, file), "utf8")).map((each) => `${file}:${each}`));
    expect(found).toEqual([]);
  });

  test("are checked: each phrase is found in a seeded line", () => {
    const seeded = [
      "Nobody can tell",
      "changed by somebody else",
      "it is told in the status",
      "waits for ever",
      "there are none",
      "what the pass came to",
      "beside the others",
      "and that as long as it runs",
      "a field that cannot be so",
      "osd.1 waits, since",
      "made anew",
      "killed for want of memory",
      "stopped all the same",
      "three mons, two of which run",
    ];
    expect(seeded.map((line) => findPhrases(line).length)).toEqual(phrases.map(() => 1));
  });
});
