import { randomBytes } from "node:crypto";
import { Registry } from "prom-client";
import { assembleOperator } from "../../src/assemble-operator.ts";
import { silentLogger } from "../../src/kube/logger.ts";
import { createRuntimeMetrics } from "../../src/runtime/metrics/metrics.ts";
import { registerProcessMetrics } from "../../src/runtime/metrics/process-metrics.ts";
import { createTestWorld } from "../support/test-world.ts";

/** Runs the whole operator on a simulated cluster, and scrapes it after these seconds of simulated time. */
export async function scrapeOperator(...seconds: readonly number[]): Promise<string[]> {
  const { kube, ceph, clock } = await createTestWorld({ devices: { node1: ["sdb"] } });
  const registry = new Registry();
  registerProcessMetrics(registry);
  const metrics = createRuntimeMetrics(registry);
  // the simulation has no HTTP client, which reports its requests
  metrics.kubeRequest({ verb: "list", kind: "Pod", code: "200", seconds: 0.01 });
  const { manager } = assembleOperator({
    kube,
    connect: () => ceph,
    clock,
    random: Math.random,
    randomBytes: (count) => randomBytes(count),
    log: silentLogger,
    metrics,
    namespace: "rook-ceph",
    cephPatienceMs: 300,
    deviceIntervalMs: 0,
    identity: "operator",
  });
  const stop = new AbortController();
  const running = manager.run(stop.signal);
  const scrapes: string[] = [];
  for (const each of seconds) {
    await clock.advance(each * 1000);
    scrapes.push(await registry.metrics());
  }
  stop.abort(new Error("the test ends"));
  await clock.advance(10_000);
  await running;
  return scrapes;
}
