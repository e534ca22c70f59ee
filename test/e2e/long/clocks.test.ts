// What the operator assumes of a real API server and kubelet, when it takes its time from them.
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import {
  correctedClock,
  createHttpKube,
  createServerTime,
  type HttpKubeOptions,
  keyOf,
  loadCredentials,
  monotonicMs,
  Node,
  silentLogger,
  systemClock,
} from "../../../src/library/kube/index.ts";
import { measureAheadMs } from "../../../src/operator/reconciler/clock/cluster-clock.ts";
import { testCluster } from "../support/test-cluster.ts";

beforeAll(() => testCluster.up(1));
afterAll(() => testCluster.down());

async function connect(options: Partial<HttpKubeOptions> = {}) {
  const credentials = await loadCredentials({ kubeconfig: testCluster.kubeconfig, env: {} });
  const client = { credentials, clock: systemClock, log: silentLogger, userAgent: "clocks" };
  const kube = createHttpKube({ ...client, ...options });
  return { ...kube, [Symbol.asyncDispose]: () => kube.close() };
}

test("answers and watches correct a clock that is an hour ahead", async () => {
  const wrong = {
    ...systemClock,
    now: () => Date.now() + 3_600_000,
    monotonic: () => monotonicMs(systemClock),
  };
  const serverTime = createServerTime(wrong);
  const dates: number[] = [];
  await using kube = await connect({
    onDate: (answer) => {
      dates.push(answer.date);
      serverTime.note(answer);
    },
  });

  const { resourceVersion } = await kube.listForWatch(Node);
  await kube.get(Node, { name: "no-such-node" });
  for await (const _ of kube.watch(Node, { resourceVersion, signal: AbortSignal.timeout(5000) }))
    break;

  expect(dates).toHaveLength(3);
  const errorMs = correctedClock(wrong, () => serverTime.clocks()[0]).now() - Date.now();
  expect(errorMs).toBeLessThan(100);
  expect(errorMs).toBeGreaterThan(-3000);
});

test("the API server dates each heartbeat of a kubelet, so its node's clock can be read", async () => {
  await using kube = await connect();
  const kind = { ...Node, keepsManagers: true, keepsStatusManagers: true } as const;
  const { items, resourceVersion } = await kube.listForWatch(kind);
  const [first] = items;
  if (first === undefined) throw new Error("The cluster has no node");
  expect(measureAheadMs(first)).toBe(0);
  const heartbeatOf = (node: Node | undefined) =>
    node?.status?.conditions?.find(({ type }) => type === "Ready")?.lastHeartbeatTime;

  // a kubelet soon repairs a changed status, and sends a heartbeat with that
  await kube.mergePatch(
    kind,
    keyOf(first),
    { status: { nodeInfo: { osImage: "changed" } } },
    { subresource: "status" },
  );
  let next: Node | undefined;
  const signal = AbortSignal.timeout(60_000);
  for await (const event of kube.watch(kind, { resourceVersion, signal })) {
    if (event.type !== "modified" || heartbeatOf(event.object) === heartbeatOf(first)) continue;
    next = event.object;
    break;
  }

  const writer = next?.metadata.managedFields?.find(
    ({ manager, subresource }) => manager === "kubelet" && subresource === "status",
  );
  const lagMs = Date.parse(writer?.time ?? "") - Date.parse(heartbeatOf(next) ?? "");
  expect(lagMs).toBeGreaterThanOrEqual(0);
  expect(lagMs).toBeLessThan(5000);
  expect(next && measureAheadMs(next)).toBe(0);
});
