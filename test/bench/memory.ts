// `make measure WHAT=memory`: what the operator's process has in memory with 5,000 Pods, Secrets
// and ConfigMaps of others beside that with none. The operator is the real one, with one
// CephCluster; the API server is the simulated one, over HTTPS. It prints and judges nothing.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { demoCluster, demoImages } from "../../src/cli/commands/demo/demo-cluster.ts";
import { startEmbeddedCluster } from "../../src/cli/commands/demo/embedded-cluster.ts";
import { systemClock } from "../../src/library/kube/clock.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { makeNamespace } from "../../src/simceph/sim-cluster.ts";
import { imageEnvironment, imageFlags } from "./image-options.ts";
import { makeOthersObjects } from "./others-objects.ts";

/** The bundle to measure, and how many objects of each kind others have. */
const [main = "dist/main.mjs", count = "5000"] = process.argv.slice(2);

/** Megabytes (10⁶ bytes). */
interface Memory {
  /** What the process has in memory, with the pages of files. */
  readonly rss: number;
  /** What is in use of its heap after garbage was collected. */
  readonly heap: number;
}

/** Tells its memory when it gets SIGUSR2. */
const teller = `process.on("SIGUSR2", () => {
  const rss = process.memoryUsage.rss() / 1e6;
  gc(); gc();
  process.stderr.write("memory " + JSON.stringify({ rss, heap: process.memoryUsage().heapUsed / 1e6 }) + "\\n");
});`;

async function startOperator(kubeconfig: string): Promise<ChildProcess> {
  const port = await freePort();
  const flags = [
    ...imageFlags(),
    "--expose-gc",
    "--import",
    `data:text/javascript,${encodeURIComponent(teller)}`,
  ];
  const settings = [
    "--kubeconfig",
    kubeconfig,
    "--leader-election=false",
    `--health-port=${port}`,
    "--log-level=error",
  ];
  const child = spawn(process.execPath, [...flags, main, "operator", ...settings], {
    stdio: ["ignore", "ignore", "pipe"],
    env: imageEnvironment(),
  });
  for (;;) {
    if (child.exitCode !== null) throw new Error("the operator has ended");
    const isReady = await fetch(`http://127.0.0.1:${port}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
    if (isReady) return child;
    await systemClock.sleep(200);
  }
}

/** Once it has had time to come to rest. */
async function memoryOf(child: ChildProcess): Promise<Memory> {
  await systemClock.sleep(10_000);
  if (child.stderr === null) throw new Error("the operator has no standard error");
  const lines = createInterface(child.stderr);
  child.kill("SIGUSR2");
  for await (const line of lines)
    if (line.startsWith("memory ")) return JSON.parse(line.slice(7)) as Memory;
  throw new Error("the operator has ended");
}

async function stop(child: ChildProcess): Promise<void> {
  const ended = once(child, "exit");
  child.kill("SIGTERM");
  await ended;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

const cluster = await startEmbeddedCluster({ clock: systemClock, nodes: 3, disks: () => "sdb" });
// others' Pods are to be there, not to run
cluster.sim.stop();
const store = typedStore(cluster.sim.store);
store.create(CephCluster, demoCluster(3, demoImages.new));
makeNamespace(store, "others");

const first = await startOperator(cluster.kubeconfig);
const alone = await memoryOf(first);
makeOthersObjects(store, "others", Number(count));
const beside = await memoryOf(first);
await stop(first);
const second = await startOperator(cluster.kubeconfig);
const restarted = await memoryOf(second);
await stop(second);
await cluster.close();

const row = (title: string, { rss, heap }: Memory) =>
  `${title.padEnd(62)}${rss.toFixed(1).padStart(8)}${heap.toFixed(1).padStart(8)}\n`;
process.stdout.write(
  `${"operator's memory, MB".padEnd(62)}${"RSS".padStart(8)}${"heap".padStart(8)}\n`,
);
process.stdout.write(row("nothing of others", alone));
process.stdout.write(row(`${count} Pods, Secrets and ConfigMaps of others come`, beside));
process.stdout.write(row("the same, after a restart", restarted));
