import { expect } from "@jest/globals";
import { callsForHelp, patiently, readStatus } from "../database/status.ts";
import { eventually } from "./eventually.ts";
import type { Reader } from "./reader.ts";

/**
 * Reads the status until it calls for no help, and prints each new first problem. Runs
 * `jackdaw recover` whenever that is the first remedy, and gives what it printed each time.
 */
export async function followRemedies(reader: Reader): Promise<string[]> {
  const recoveries: string[] = [];
  let last = "";
  const follow = async () => {
    const status = await readStatus(reader);
    const [first] = callsForHelp(status);
    const told = JSON.stringify([first?.code, first?.summary, first?.remedy]);
    if (first !== undefined && told !== last) process.stdout.write(`the status says: ${told}\n`);
    last = told;
    if (first?.remedy[0]?.commands[0] === "jackdaw recover")
      recoveries.push(await reader.do("jackdaw recover --yes 2>&1"));
    expect(first).toBeUndefined();
    expect(status.ceph?.isLive).toBe(true);
  };
  await eventually("the status calls for no help", follow, patiently);
  return recoveries;
}
