import { randomBytes } from "node:crypto";
import { Registry } from "prom-client";
import { CephObjectStore } from "../../src/api/ceph-object-store/ceph-object-store.ts";
import { assembleOperator } from "../../src/assemble-operator.ts";
import { createCertificateGauges } from "../../src/kinds/ceph-object-store/certificate-metrics.ts";
import { Secret } from "../../src/kube/kinds.ts";
import { silentLogger } from "../../src/kube/logger.ts";
import { createRuntimeMetrics } from "../../src/runtime/metrics/metrics.ts";
import { registerProcessMetrics } from "../../src/runtime/metrics/process-metrics.ts";
import { makeCertificate } from "../../src/simkube/http/certificate.ts";
import { base64 } from "../../src/text.ts";
import { createTestWorld } from "../support/test-world.ts";

/**
 * Runs the whole operator on a simulated cluster, and scrapes it after these seconds of simulated
 * time.
 */
export async function scrapeOperator(...seconds: readonly number[]): Promise<string[]> {
  const { kube, ceph, clock } = await createTestWorld({ devices: { node1: ["sdb"] } });
  const { cert, key } = await makeCertificate(clock.now());
  const data = { "tls.crt": base64(cert), "tls.key": base64(key) };
  const named = (name: string) => ({ namespace: "rook-ceph", name });
  await kube.create(Secret, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: named("tls"),
    type: "kubernetes.io/tls",
    data,
  });
  // its zone is missing, so it needs no pools
  const spec = { zone: { name: "none" }, gateway: { securePort: 443, sslCertificateRef: "tls" } };
  await kube.create(CephObjectStore, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephObjectStore",
    metadata: named("store"),
    spec,
  });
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
    onCache: createCertificateGauges(registry),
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
