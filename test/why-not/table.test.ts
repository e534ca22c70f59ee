import { globSync } from "node:fs";
import { describe, expect, jest, test } from "@jest/globals";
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

  test("has only cases that a file of this folder tests, each once", async () => {
    const testCases = jest.fn<(group: string) => void>();
    jest.unstable_mockModule("./test-cases.ts", () => ({ testCases }));
    const others = globSync(`${import.meta.dirname}/*.test.ts`).filter(
      (file) => file !== import.meta.filename,
    );

    for (const file of others) await import(file);

    expect(testCases.mock.calls.flat().sort()).toEqual(Object.keys(whyNotCases).sort());
  });
});
