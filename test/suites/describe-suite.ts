import { createRequire } from "node:module";
import { resolve } from "node:path";
import { afterAll, describe, expect } from "@jest/globals";
import { filesOfSuite } from "./suites.ts";

const load = createRequire(import.meta.url);

/** Declares the tests of a suite. Each file gets a `describe`, which confines its hooks. */
export function describeSuite(suiteFile: string): void {
  const before = { ...process.env };
  const changedVariables = () =>
    Object.keys({ ...before, ...process.env }).filter((name) => process.env[name] !== before[name]);

  describe.each(filesOfSuite(suiteFile))("%s", (file) => {
    load(resolve(file));
    // jest refuses a hook without tests, so this also fails for a file that declares none
    afterAll(() => expect(changedVariables()).toEqual([]));
  });
}
