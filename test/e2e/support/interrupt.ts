import type { ChildProcess } from "node:child_process";
import { setTimeout } from "node:timers/promises";

/** An operator first finishes its passes, and the machine may be busy. */
const patienceSeconds = 90;

/**
 * Sends Ctrl-C to the process group that `child` leads, and waits for `closed`, its event "close".
 * A group that goes on is killed, and the call rejects, so no process outlives its test.
 */
export async function interruptGroup(child: ChildProcess, closed: Promise<unknown>): Promise<void> {
  const { pid } = child;
  if (pid === undefined) return;
  if (child.exitCode === null && child.signalCode === null) process.kill(-pid, "SIGINT");

  const tooLate = setTimeout(patienceSeconds * 1000, false, { ref: false });
  const hasEnded = await Promise.race([closed.then(() => true), tooLate]);
  if (hasEnded) return;
  process.kill(-pid, "SIGKILL");
  throw new Error(`${child.spawnargs.join(" ")} still ran ${patienceSeconds} s after Ctrl-C`);
}
