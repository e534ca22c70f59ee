// The whole operator, with its cache, queues, election and log, beside a slow API server, slow mons
// or a wrong clock. All of it runs on a test world's virtual clock.
import { Registry } from "prom-client";
import { decide } from "../../src/cli/diagnosis/decide.ts";
import { observe } from "../../src/cli/diagnosis/observe.ts";
import { type Clock, sleepBy } from "../../src/library/kube/clock.ts";
import {
  createServerTime,
  type Kind,
  type Kube,
  type LogFields,
  type Logger,
} from "../../src/library/kube/index.ts";
import { Node } from "../../src/library/kube/kinds.ts";
import { createRuntimeMetrics } from "../../src/library/runtime/index.ts";
import { type Power, powerAnnotation } from "../../src/library/simkube/controllers/nodes.ts";
import { createFakeKube } from "../../src/library/simkube/index.ts";
import { assembleOperator } from "../../src/operator/assemble-operator.ts";
import type { CephConnector } from "../../src/operator/ceph/ceph.ts";
import { withinLimits } from "../../src/operator/ceph/limits.ts";
import type { TestWorld } from "./test-world.ts";

export const threeNodes = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };

/** What an operator has done during some time. */
export interface Activity {
  /** Requests to the API server, without watches: `apply Service rook-ceph-mgr`. */
  readonly requests: string[];
  /** The prefixes of the commands for Ceph. */
  readonly commands: string[];
  /** The log from the level `info` on: the level, the message, and the values of the fields. */
  readonly lines: string[];
  /** The controller of each pass that succeeded. */
  readonly passes: string[];
}

/** A test may change these while the operator runs. */
export interface Conditions {
  /** Turns the leader election on. */
  identity?: string;
  /** Milliseconds that a request takes: half on its way there, half on its way back. */
  apiMs?: (request: string) => number;
  /** Runs when a request arrives at the API server. It may throw. */
  before?: (request: string) => void;
  /** Milliseconds that a command takes. Its time limit applies, as with librados. */
  cephMs?: (prefix: string) => number;
  /** Milliseconds by which the operator's clock is ahead of all others. */
  aheadMs?: number;
  /** The same for the time in the answer to a request. */
  serverAheadMs?: (request: string) => number;
}

export interface RunningOperator {
  /** How many managers the process has run. Each lost Lease ends one. */
  terms(): number;
  /** Advances the clock. Returns the activity since the last call. */
  during(seconds: number): Promise<Activity>;
  /** Like SIGKILL: no further request leaves the operator. */
  kill(): void;
}

const never = new Promise<never>(() => {});
const noActivity = (): Activity => ({ requests: [], commands: [], lines: [], passes: [] });

export function runOperator(world: TestWorld, conditions: Conditions = {}): RunningOperator {
  let activity = noActivity();
  let terms = 0;
  const stop = new AbortController();
  const isDead = () => stop.signal.aborted;

  const after: Clock["after"] = (ms, fn) => world.clock.after(ms, () => isDead() || fn());
  const clock: Clock = {
    now: () => world.clock.now() + (conditions.aheadMs ?? 0),
    monotonic: () => world.clock.now(),
    after,
    sleep: sleepBy(after),
  };
  const serverTime = createServerTime(clock);
  const api = createFakeKube({ store: world.sim.store, share: true, fieldManager: "jackdaw" });
  const connector = slowCeph(world, (prefix) => {
    activity.commands.push(prefix);
    return isDead() ? Number.MAX_SAFE_INTEGER : (conditions.cephMs?.(prefix) ?? 0);
  });

  async function deliver<T>(request: string, send: () => Promise<T>): Promise<T> {
    activity.requests.push(request);
    const halfMs = (conditions.apiMs?.(request) ?? 0) / 2;
    if (halfMs > 0) await world.clock.sleep(halfMs);
    conditions.before?.(request);
    const answeredAt = world.clock.now() + (conditions.serverAheadMs?.(request) ?? 0);
    try {
      return await send();
    } finally {
      api.clearWrites();
      if (halfMs > 0) await world.clock.sleep(halfMs);
      if (isDead()) await never;
      serverTime.note({ date: answeredAt - (answeredAt % 1000), tookMs: 2 * halfMs });
    }
  }

  async function runTerm(): Promise<void> {
    let isClosed = false;
    terms += 1;
    const { identity } = conditions;
    const { manager } = assembleOperator({
      kube: aroundRequests(api, async (request, send) => {
        if (isDead()) return never;
        if (isClosed) throw new Error("the client is closed");
        return deliver(request, send);
      }),
      closeKube: async () => {
        isClosed = true;
      },
      connect: () => connector,
      clock,
      serverTime,
      random: () => 0.5,
      randomBytes: world.dependencies.random,
      log: logTo(() => (isDead() ? noActivity() : activity)),
      metrics: createRuntimeMetrics(new Registry()),
      namespace: "rook-ceph",
      cephPatienceMs: 300,
      deviceIntervalMs: 0,
      fencesDeadNodes: world.dependencies.fencesDeadNodes,
      ...(identity === undefined ? {} : { identity: `${identity}-${terms}` }),
    });
    await manager.run(stop.signal);
  }

  void (async () => {
    while (!isDead()) await runTerm();
  })();

  return {
    terms: () => terms,
    during: async (seconds) => {
      for (let left = seconds; left > 0; left -= 60) {
        await world.clock.advance(Math.min(left, 60) * 1000);
        world.ceph.clearCommands();
      }
      const past = activity;
      activity = noActivity();
      return past;
    },
    kill: () => stop.abort(new Error("killed")),
  };
}

/** The world's Ceph, whose answer to each command takes `msOf` its prefix. */
export function slowCeph(world: TestWorld, msOf: (prefix: string) => number): CephConnector {
  const { ceph: connector, clock } = world;
  return {
    ...connector,
    close: async () => {},
    connect: (identity) => {
      const ceph = connector.connect(identity);
      return {
        ...ceph,
        command: (command, options = {}) => {
          const ms = msOf(command.prefix);
          if (ms === 0) return ceph.command(command, options);
          // a command that has been sent takes effect, even if nobody waits for its answer
          const { signal: _signal, ...withoutSignal } = options;
          return withinLimits(clock, command.prefix, options, async () => {
            await clock.sleep(ms);
            return ceph.command(command, withoutSignal);
          });
        },
      };
    },
  };
}

/** Turns a node off or on, or freezes its kubelet. */
export const power = (world: TestWorld, name: string, to: Power) =>
  world.kube.mergePatch(Node, { name }, { metadata: { annotations: { [powerAnnotation]: to } } });

/** What `jackdaw status` says. */
export async function statusOf({ kube, ceph, clock }: TestWorld) {
  return decide(await observe({ kube, connector: ceph, clock, namespace: "rook-ceph" }));
}

type Around = <T>(request: string, send: () => Promise<T>) => Promise<T>;

/** Sends each request of `kube`, except for watches, through `around`. */
function aroundRequests(kube: Kube, around: Around): Kube {
  const named = (verb: string, { kind }: Kind, name = "") => `${verb} ${kind} ${name}`.trim();
  return {
    get: (kind, key) => around(named("get", kind, key.name), () => kube.get(kind, key)),
    list: (kind, selection) => around(named("list", kind), () => kube.list(kind, selection)),
    listForWatch: (kind, how) =>
      around(named("listForWatch", kind), () => kube.listForWatch(kind, how)),
    watch: (kind, how) => kube.watch(kind, how),
    create: (kind, object) =>
      around(named("create", kind, object.metadata.name), () => kube.create(kind, object)),
    update: (kind, object) =>
      around(named("update", kind, object.metadata.name), () => kube.update(kind, object)),
    apply: (kind, object, how) =>
      around(named(how.dryRun ? "try" : "apply", kind, object.metadata.name), () =>
        kube.apply(kind, object, how),
      ),
    mergePatch: (kind, key, patch, how) =>
      around(named("mergePatch", kind, key.name), () => kube.mergePatch(kind, key, patch, how)),
    delete: (kind, key, how) =>
      around(named("delete", kind, key.name), () => kube.delete(kind, key, how)),
  };
}

function logTo(activity: () => Activity, bound: LogFields = {}): Logger {
  const at =
    (level: string) =>
    (message: string, fields: LogFields = {}) =>
      void activity().lines.push([level, message, ...Object.values(fields).map(String)].join(" "));
  return {
    debug: (message) => {
      if (message === "Pass done") activity().passes.push(String(bound["controller"]));
    },
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    child: (fields) => logTo(activity, { ...bound, ...fields }),
    isEnabled: (level) => level === "info",
  };
}
