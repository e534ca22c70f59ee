import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { whyNotCases } from "./cases/index.ts";
import { whyNotRows } from "./table.ts";

describe("docs/reference/messages.md", () => {
  test("reads back as the cases, each under a cause of its own", () => {
    const cases = Object.values(whyNotCases).flat();

    expect(whyNotRows()).toHaveLength(new Set(cases.map(({ cause }) => cause)).size);
    expect(whyNotRows()).toEqual(
      expect.arrayContaining(
        cases.map(({ cause, reason, message }) => ({ cause, reason, message })),
      ),
    );
  });

  test.each(Object.keys(whyNotCases))("a file tests the cases of the group %s", (group) => {
    expect(readFileSync(new URL(`./${group}.test.ts`, import.meta.url), "utf8")).toContain(
      `testCases("${group}");`,
    );
  });
});
