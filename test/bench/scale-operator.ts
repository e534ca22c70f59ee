import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type Kind, type KubeObject, systemClock } from "../../src/library/kube/index.ts";
import type { Condition } from "../../src/library/runtime/index.ts";
import type { TypedStore } from "../../src/library/simkube/index.ts";
import { imageEnvironment, imageFlags } from "./image-options.ts";

/** What the operator's process has used since its start. */
export interface Usage {
  /** Of all its threads. */
  readonly cpuSeconds: number;
  /** The most megabytes (10⁶ bytes) that it ever had in memory. */
  readonly peakMb: number;
  /**
   * The most CPU time between two turns of its event loop, since the last question: nothing else
   * can start meanwhile.
   */
  readonly longestTurnMs: number;
}

/** The operator in a process of its own. */
export interface MeasuredOperator {
  usage(): Promise<Usage>;
  /** Reads its metrics; the result sums up the series that match a pattern. */
  metrics(): Promise<(series: RegExp) => number>;
  /**
   * If it was started with a folder for profiles, writes what it has done since the last call into
   * `name.cpuprofile`.
   */
  profile(name: string): Promise<void>;
  /**
   * Stops the timer behind `longestTurnMs`, whose own CPU time would count in a long rest. That
   * figure means nothing afterwards.
   */
  stopTimingTurns(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Runs in the operator's process. It counts CPU time, so that other work on the machine does not
 * matter.
 */
const probe = `
import { readFileSync, writeFileSync } from "node:fs";
const folder = process.env.PROFILES;
const session = folder ? new (await import("node:inspector/promises")).Session() : undefined;
session?.connect();
await session?.post("Profiler.enable");
await session?.post("Profiler.start");
const ms = ({ user, system }) => (user + system) / 1000;
let [last, longest] = [ms(process.threadCpuUsage()), 0];
const turn = () => {
  const now = ms(process.threadCpuUsage());
  [last, longest] = [now, Math.max(longest, now - last)];
};
const timer = setInterval(turn, 20).unref();
process.on("message", async ({ profile, stopsTimer }) => {
  turn();
  if (stopsTimer) clearInterval(timer);
  if (profile && session) {
    writeFileSync(folder + "/" + profile + ".cpuprofile", JSON.stringify((await session.post("Profiler.stop")).profile));
    await session.post("Profiler.start");
  }
  // not maxRSS, which a process inherits from its parent
  const peakMb = (Number(/VmHWM:\\s*(\\d+)/.exec(readFileSync("/proc/self/status", "utf8"))[1]) * 1024) / 1e6;
  process.send({ cpuSeconds: ms(process.cpuUsage()) / 1000, peakMb, longestTurnMs: longest });
  [last, longest] = [ms(process.threadCpuUsage()), 0];
});
process.channel.unref();`;

/** The objects of a kind that are not Ready, each with its message. */
export function notReady(store: TypedStore, kind: Kind): string[] {
  const all: readonly (KubeObject & { status?: { conditions?: Condition[] } })[] = store.list(kind);
  return all.flatMap(({ metadata, status }) => {
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    return ready?.status === "True"
      ? []
      : [`${kind.kind} ${metadata.name}: ${ready?.message ?? "no status"}`];
  });
}

/** Starts the bundle `main`, and waits until its caches have synced. */
export async function startOperator(main: string, kubeconfig: string): Promise<MeasuredOperator> {
  const port = await freePort();
  const flags = [...imageFlags(), "--import", `data:text/javascript,${encodeURIComponent(probe)}`];
  const settings = [
    "--kubeconfig",
    kubeconfig,
    "--leader-election=false",
    `--health-port=${port}`,
    "--log-level=error",
  ];
  const child = spawn(process.execPath, [...flags, main, "operator", ...settings], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: imageEnvironment(),
  });
  const kill = () => void child.kill("SIGKILL");
  process.on("exit", kill);
  // the simulation may be busy for longer than the server keeps a connection
  const get = (path: string) =>
    fetch(`http://127.0.0.1:${port}${path}`, { headers: { connection: "close" } });
  while ((await get("/readyz").catch(() => undefined))?.ok !== true) {
    if (child.exitCode !== null) throw new Error("the operator has ended");
    await systemClock.sleep(200);
  }
  return {
    usage: () => ask(child, {}),
    metrics: async () => {
      const lines = (await (await get("/metrics")).text()).split("\n");
      return (series) =>
        lines
          .filter((line) => series.test(line))
          .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
    },
    profile: async (name) => {
      await ask(child, { profile: name });
    },
    stopTimingTurns: async () => {
      await ask(child, { stopsTimer: true });
    },
    stop: async () => {
      const ended = once(child, "exit");
      process.off("exit", kill);
      kill();
      await ended;
    },
  };
}

async function ask(child: ChildProcess, question: object): Promise<Usage> {
  const answer = once(child, "message");
  child.send(question);
  return ((await answer) as [Usage])[0];
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}
