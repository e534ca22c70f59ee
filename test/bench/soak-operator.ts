// The process that `make measure WHAT=soak` observes: the operator with its clients for HTTPS and
// `exec`, its Lease, log and metrics, on a virtual clock that its parent advances. Its arguments
// are the kubeconfig and the time.

import { randomBytes } from "node:crypto";
import { EventEmitter, getEventListeners } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { getHeapSpaceStatistics } from "node:v8";
import { Registry } from "prom-client";
import {
  type Clock,
  createHttpKube,
  createPodSessions,
  type Kube,
  loadCredentials,
  sleepBy,
} from "../../src/library/kube/index.ts";
import { createRuntimeMetrics, createWinstonLogger } from "../../src/library/runtime/index.ts";
import { createVirtualClock } from "../../src/library/simkube/virtual-clock.ts";
import { assembleOperator } from "../../src/operator/assemble-operator.ts";
import type { CephConnector } from "../../src/operator/ceph/ceph.ts";
import { createSessionConnector } from "../../src/operator/ceph/exec/session-connector.ts";
import { shareAnswers } from "../../src/operator/ceph/share-answers.ts";

/** What the process holds after its garbage was collected. Megabytes are 10⁶ bytes. */
export interface Holdings {
  readonly rssMb: number;
  /**
   * Its memory without the pages of files, which Linux may drop at any time. It shows what native
   * code leaks.
   */
  readonly privateMb: number;
  /** JavaScript's objects, with their buffers. */
  readonly heapMb: number;
  /**
   * The heap without machine code and bytecode. V8 goes on compiling for days, which would hide a
   * small leak.
   */
  readonly dataMb: number;
  readonly timers: number;
  readonly listeners: number;
  /** Open files and sockets. */
  readonly handles: number;
  /** Since the start. */
  readonly passes: number;
}

/** The process answers each with a message: `measure` with its holdings. */
export type Order =
  { readonly type: "advance"; readonly to: number } | { readonly type: "measure" };

const [kubeconfig, start] = process.argv.slice(2);
const virtual = createVirtualClock(Number(start));
const timers = new Set<object>();
const after: Clock["after"] = (ms, fn) => {
  const timer = {};
  timers.add(timer);
  const cancel = virtual.after(ms, () => timers.delete(timer) && fn());
  return () => timers.delete(timer) && cancel();
};
const clock: Clock = { now: () => virtual.now(), after, sleep: sleepBy(after) };

/** Requests and commands without an answer: time stands still meanwhile, or they would time out. */
const open = new Set<Promise<unknown>>();
function awaited<T>(answer: Promise<T>): Promise<T> {
  const ended: Promise<unknown> = answer.catch(() => {}).then(() => open.delete(ended));
  open.add(ended);
  return answer;
}

function withAwaitedRequests(kube: Kube): Kube {
  const methods = Object.entries(
    kube as unknown as Record<string, (...given: unknown[]) => unknown>,
  ).map(([name, method]) => [
    name,
    (...given: unknown[]) => {
      const result = method(...given);
      return result instanceof Promise ? awaited(result) : result;
    },
  ]);
  return Object.fromEntries(methods) as Kube;
}

function withAwaitedCommands(connector: CephConnector): CephConnector {
  return {
    ...connector,
    connect: (identity) => {
      const connection = connector.connect(identity);
      return {
        ...connection,
        command: (command, options) => awaited(connection.command(command, options)),
      };
    },
  };
}

/** Real milliseconds after which time goes on anyway: a request may be waiting for its retry. */
const patienceMs = 500;

async function advance(to: number): Promise<void> {
  do {
    for (await virtual.turn(); open.size > 0; await virtual.turn()) {
      const late = Promise.withResolvers<"late">();
      const timer = setTimeout(late.resolve, patienceMs, "late");
      const first = await Promise.race([Promise.all(open), late.promise]);
      clearTimeout(timer);
      if (first === "late") break;
    }
    await virtual.advanceToNext(to - virtual.now());
  } while (virtual.now() < to || open.size > 0);
}

/** Returns a function that counts the listeners of all signals and emitters that still exist. */
function trackListeners(): () => number {
  const known = new WeakSet<object>();
  const living = new Set<WeakRef<EventTarget | EventEmitter>>();
  const forget = new FinalizationRegistry<WeakRef<EventTarget | EventEmitter>>((ref) =>
    living.delete(ref),
  );
  const track = (prototype: object, method: string): void => {
    const original = Reflect.get(prototype, method) as (...given: unknown[]) => unknown;
    Reflect.set(
      prototype,
      method,
      function (this: EventTarget | EventEmitter, ...given: unknown[]) {
        if (!known.has(this)) {
          const ref = new WeakRef(this);
          known.add(this);
          living.add(ref);
          forget.register(this, ref);
        }
        return original.apply(this, given);
      },
    );
  };
  track(AbortSignal.prototype, "addEventListener");
  track(EventEmitter.prototype, "on");
  const countOf = (target: EventTarget | EventEmitter | undefined): number => {
    if (target instanceof EventEmitter)
      return target.eventNames().reduce((sum, name) => sum + target.listenerCount(name), 0);
    return target === undefined ? 0 : getEventListeners(target, "abort").length;
  };
  return () => [...living].reduce((sum, ref) => sum + countOf(ref.deref()), 0);
}

const countListeners = trackListeners();
const registry = new Registry();
const log = createWinstonLogger({ level: () => "info", format: "json" });
const credentials = await loadCredentials({ kubeconfig, context: undefined, env: {}, clock });
const metrics = createRuntimeMetrics(registry);
const client = () =>
  withAwaitedRequests(
    createHttpKube({
      credentials,
      clock,
      log,
      userAgent: "jackdaw",
      onRequest: (info) => metrics.kubeRequest(info),
    }),
  );
const operator = assembleOperator({
  kube: client(),
  electionKube: client(),
  identity: "soak",
  clock,
  log,
  metrics,
  namespace: "rook-ceph",
  random: Math.random,
  randomBytes: (count) => randomBytes(count),
  cephPatienceMs: 10_000,
  deviceIntervalMs: 1_800_000,
  connect: (kube) =>
    withAwaitedCommands(
      shareAnswers(
        createSessionConnector({ open: createPodSessions(credentials), kube, clock }),
        clock,
      ),
    ),
});

function privateMb(): number {
  const status = readFileSync("/proc/self/status", "utf8");
  const kilobytes = (name: string) =>
    Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(status)?.[1]);
  const sum = kilobytes("RssAnon") + kilobytes("VmSwap");
  if (Number.isNaN(sum)) throw new Error("/proc/self/status lacks RssAnon or VmSwap");
  return (sum * 1024) / 1e6;
}

/** V8 keeps bytecode, and what it needs to undo an optimization, in its "trusted" spaces. */
function codeBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) =>
    /code|trusted/.test(space_name),
  );
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

async function measure(): Promise<Holdings> {
  const series = (await registry.metrics())
    .split("\n")
    .filter((line) => line.startsWith("controller_runtime_reconcile_total{"));
  for (let round = 0; round < 3; round += 1) {
    gc?.();
    await sleep(100);
  }
  const { rss, heapUsed, external } = process.memoryUsage();
  const dataMb = (heapUsed + external - codeBytes()) / 1e6;
  return {
    rssMb: rss / 1e6,
    privateMb: privateMb(),
    heapMb: (heapUsed + external) / 1e6,
    dataMb,
    timers:
      timers.size + process.getActiveResourcesInfo().filter((type) => type === "Timeout").length,
    listeners: countListeners(),
    handles: readdirSync("/dev/fd").length,
    passes: series.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0),
  };
}

process.on("message", (order: Order) => {
  void (order.type === "advance" ? advance(order.to) : measure()).then((answer) =>
    process.send?.(answer ?? {}),
  );
});
process.on("disconnect", () => process.exit());
process.send?.({});
process.exit((await operator.manager.run(new AbortController().signal)).exitCode);
