// Measures programs that implement the example `curry`, in turns against the cluster in KUBECONFIG,
// which must have its CRD and no Curry. Each argument is a shell command. It needs Linux, and
// judges nothing.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { Curry } from "../../src/library/examples/curry/curry.ts";
import {
  ConfigMap,
  createHttpKube,
  loadCredentials,
  silentLogger,
  systemClock,
} from "../../src/library/kube/index.ts";
import { isConditionTrue } from "../../src/library/runtime/index.ts";

const credentials = await loadCredentials({ env: process.env });
const kube = createHttpKube({
  credentials,
  clock: systemClock,
  log: silentLogger,
  userAgent: "bench",
});
const namespace = "default";
const rounds = 5;
const many = 100;

const cpuSeconds = (pid: number) => {
  const [user = 0, system = 0] =
    readFileSync(`/proc/${pid}/stat`, "utf8")
      .split(") ")[1]
      ?.split(" ")
      .slice(11, 13)
      .map(Number) ?? [];
  return (user + system) / 100;
};
const megabytes = (pid: number) =>
  (Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) * 1024) / 1e6;

/** Orders curries, and returns a function that waits until that many of them pass a test. */
async function order(names: readonly string[]) {
  const { resourceVersion } = await kube.listForWatch(Curry, { namespace });
  for (const name of names)
    await kube.create(Curry, Curry.build({ namespace, name }, { simmerSeconds: 0 }));
  return async (isDone: (curry: Curry) => boolean): Promise<void> => {
    const open = new Set(names);
    const signal = AbortSignal.timeout(120_000);
    // the API server may end a watch at any time
    for (let from = resourceVersion; !signal.aborted;)
      for await (const event of kube.watch(Curry, { namespace, resourceVersion: from, signal })) {
        from =
          event.type === "bookmark"
            ? event.resourceVersion
            : (event.object.metadata.resourceVersion ?? from);
        if (event.type === "modified" && isDone(event.object))
          open.delete(event.object.metadata.name ?? "");
        if (open.size === 0) return;
      }
    throw new Error(`${open.size} curries are not done after two minutes`);
  };
}

async function measure(
  command: string,
  round: string,
  isLong: boolean,
): Promise<Record<string, number>> {
  const first = await order([`${round}-first`]);
  const began = performance.now();
  const child = spawn("sh", ["-c", `exec ${command}`], { stdio: "ignore" });
  const pid = child.pid ?? 0;
  const ended = once(child, "exit");
  try {
    await first(({ status }) => status !== undefined);
    const start = {
      "start, s": (performance.now() - began) / 1000,
      "CPU for it, s": cpuSeconds(pid),
    };
    await first((curry) => isConditionTrue(curry, "Ready"));
    await setTimeout(1000);
    const one = { ...start, "MB with 1": megabytes(pid) };
    const before = cpuSeconds(pid);
    if (!isLong) return one;
    const rest = await order(Array.from({ length: many }, (_, index) => `${round}-${index}`));
    await rest((curry) => isConditionTrue(curry, "Ready"));
    await setTimeout(1000);
    return {
      ...one,
      [`CPU for ${many} more, s`]: cpuSeconds(pid) - before,
      "MB then": megabytes(pid),
    };
  } finally {
    child.kill();
    await ended;
    for (const kind of [ConfigMap, Curry] as const)
      for (const { metadata } of await kube.list<ConfigMap | Curry>(kind, { namespace }))
        if (metadata.name?.startsWith(`${round}-`))
          await kube.delete<ConfigMap | Curry>(kind, { namespace, name: metadata.name });
  }
}

const commands = process.argv.slice(2);
const results = commands.map((): Record<string, number>[] => []);
for (let round = 0; round < rounds; round++)
  for (const [index, command] of commands.entries())
    results[index]?.push(await measure(command, `bench-${round}-${index}`, round === rounds - 1));
for (const [index, command] of commands.entries()) {
  console.log(command);
  for (const name of Object.keys(results[index]?.at(-1) ?? {})) {
    const values = (results[index] ?? [])
      .flatMap((result) => result[name] ?? [])
      .sort((a, b) => a - b);
    console.log(
      `  ${name}: median ${values[values.length >> 1]?.toFixed(2)} of ${values.map((value) => value.toFixed(2)).join(" ")}`,
    );
  }
}
await kube.close();
