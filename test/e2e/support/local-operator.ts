import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { interruptGroup } from "./interrupt.ts";
import { testCluster, top } from "./test-cluster.ts";

/** An operator that runs on this machine, by `make run`, with the cluster's admin's rights. */
export class LocalOperator {
  private readonly child: ChildProcess;
  private readonly ended: Promise<unknown>;
  private output = "";

  private constructor(child: ChildProcess) {
    this.child = child;
    this.ended = once(child, "close");
    const keep = (chunk: Buffer) => {
      this.output = (this.output + chunk.toString()).slice(-100_000);
    };
    child.stdout?.on("data", keep);
    child.stderr?.on("data", keep);
  }

  /**
   * `aheadMs`: how many milliseconds its clock is ahead of the cluster's. `env`: variables with its
   * settings.
   */
  static start({
    aheadMs = 0,
    env = {},
  }: {
    readonly aheadMs?: number;
    readonly env?: Readonly<Record<string, string>>;
  } = {}): LocalOperator {
    const clock = `--import=data:text/javascript,Date.now=(now=>()=>now()+${aheadMs})(Date.now)`;
    // a process group of its own, so that all of it can be ended
    const child = spawn("make", ["run", `KUBECONFIG=${testCluster.kubeconfig}`], {
      cwd: top,
      env: { ...process.env, ...env, ...(aheadMs !== 0 && { NODE_OPTIONS: clock }) },
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    return new LocalOperator(child);
  }

  /** The end of what it has written. */
  get log(): string {
    return this.output;
  }

  /**
   * Asks it to end, as Ctrl-C does, and waits until it has. Does nothing where it has ended
   * already.
   */
  stop(): Promise<void> {
    return interruptGroup(this.child, this.ended);
  }
}
