import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { eventually } from "./eventually.ts";
import { interruptGroup } from "./interrupt.ts";
import { type RunOptions, run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

/** `make demo`, as a user runs it, with what it printed. */
export class Demo {
  private readonly child: ChildProcess;
  private readonly ended: Promise<unknown>;
  private output = "";

  private constructor(child: ChildProcess) {
    this.child = child;
    this.ended = once(child, "close");
    const keep = (chunk: Buffer) => {
      this.output += chunk.toString();
    };
    child.stdout?.on("data", keep);
    child.stderr?.on("data", keep);
  }

  static start(args = ""): Demo {
    return Demo.by("make", ["--silent", "demo", `ARGS=${args}`]);
  }

  /** The demo that another command starts. */
  static by(command: string, args: readonly string[]): Demo {
    // a process group of its own, so that all of it can be ended
    return new Demo(
      spawn(command, args, { cwd: top, detached: true, stdio: ["ignore", "pipe", "pipe"] }),
    );
  }

  get printed(): string {
    return this.output;
  }

  /** Resolves when it has printed this. */
  async until(text: string): Promise<void> {
    const hasSaid = () =>
      this.output.includes(text)
        ? Promise.resolve()
        : Promise.reject(new Error(this.output.slice(-2000)));
    // the demo's upgrade alone takes most of a minute
    await eventually(`the demo says "${text}"`, hasSaid, { seconds: 180 });
  }

  get kubeconfig(): string {
    return /export KUBECONFIG=(\S+)/.exec(this.output)?.[1] ?? "";
  }

  /** `kubectl` against its cluster; gives what it printed. */
  kubectl(args: readonly string[], options: RunOptions = {}): Promise<string> {
    return run(testCluster.hyperkube, ["kubectl", ...args], {
      ...options,
      env: { KUBECONFIG: this.kubeconfig },
    });
  }

  /** Waits for its end; its exit status. */
  async end(): Promise<number | null> {
    await this.ended;
    return this.child.exitCode;
  }

  /** Ctrl-C, and waits until all of it has ended. Does nothing where it has. */
  interrupt(): Promise<void> {
    return interruptGroup(this.child, this.ended);
  }
}
