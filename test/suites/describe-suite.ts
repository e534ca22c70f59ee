import { createRequire } from "node:module";
import { resolve } from "node:path";
import { afterAll, describe, expect, jest } from "@jest/globals";
import { filesOfSuite } from "./suites.ts";

const load = createRequire(import.meta.url);

/** Declares the tests of a suite. Each file gets a `describe`, which confines its hooks. */
export function describeSuite(suiteFile: string): void {
  // jest asks for 100 calls with every error, and simulated servers answer with thousands of errors
  Error.stackTraceLimit = 25;
  const before = { ...process.env };
  const changedVariables = () =>
    Object.keys({ ...before, ...process.env }).filter((name) => process.env[name] !== before[name]);

  describe.each(filesOfSuite(suiteFile, process.env["TEST_PART"]))("%s", (file) => {
    loadTests(file);
    // jest refuses a hook without tests, so this also fails for a file that declares none
    afterAll(() => {
      jest.restoreAllMocks();
      jest.useRealTimers();
      expect(changedVariables()).toEqual([]);
    });
  });
}

function loadTests(file: string): void {
  try {
    load(resolve(file));
  } catch (cause) {
    const remedy = "If it has `await` at its top level, add it to test/suites/isolated.txt";
    throw new Error(`Cannot load ${file} into its suite. ${remedy}.`, { cause });
  }
}
