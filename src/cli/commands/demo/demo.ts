import {
  type Clock,
  createHttpKube,
  type HttpKube,
  loadCredentials,
  monotonicMs,
  silentLogger,
  systemClock,
} from "../../../library/kube/index.ts";
import type { KubeStore } from "../../../library/simkube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { counted } from "../../../operator/text.ts";
import { version } from "../../../operator/version.ts";
import { demoCluster, demoImages } from "./demo-cluster.ts";
import { createDemoOperator, type DemoOperator } from "./demo-operator.ts";
import { type DemoFlags, type DemoOptions, readDemoOptions } from "./demo-options.ts";
import { type EmbeddedCluster, startEmbeddedCluster } from "./embedded-cluster.ts";
import { type Part, watchLateness } from "./lateness.ts";
import { createNarrator } from "./narrator.ts";
import { pictureOf } from "./picture-of.ts";
import { createScreen, type Screen } from "./screen.ts";
import { bucketStateOf, showBucket } from "./show-bucket.ts";
import { showUpgrade } from "./show-upgrade.ts";
import { summarize } from "./summary.ts";
import { whatToTry } from "./what-to-try.ts";

/**
 * Simulated Pods start about as fast as quick real ones. Kubernetes takes 40 s to notice a lost
 * node, and up to 5 minutes to restart a container, which is too long for someone who watches.
 */
const timing = {
  startMs: 600,
  readyMs: 700,
  jobMs: 900,
  stopMs: 500,
  nodeGraceMs: 1_000,
  longestBackOffMs: 5_000,
} as const;
const pictureMs = 250;

interface Requests {
  all: number;
  writes: number;
}

/** How the wait for a part has ended: with the part's answer, or with the demo's exit code. */
type Waited<T> = { is: "shown"; answer: T } | { is: "over"; code: number };

/** What the acts need. */
interface Stage {
  readonly kube: HttpKube;
  readonly store: KubeStore;
  readonly clock: Clock;
  /** Undefined if the user runs the operator. */
  readonly operator: DemoOperator | undefined;
  readonly screen: Screen;
  readonly seconds: () => number;
  readonly beginAct: (title: string) => void;
  /** Waits for `shown`, the operator's end, the user's interrupt, or until `part` is late. */
  readonly wait: <T>(shown: Promise<T>, part?: Part) => Promise<Waited<T>>;
}

/**
 * Starts an embedded cluster, runs the operator against it over HTTPS, creates a CephCluster, and
 * shows the progress until it is Ready. Then it upgrades Ceph, kills the operator during the
 * upgrade, and claims a bucket. It runs until `stop` aborts, or exits then with `--once`. With
 * `--operator no`, the work is left to an operator of the user. Resolves to the exit code.
 */
export async function runDemo(
  flags: DemoFlags,
  out: NodeJS.WriteStream,
  stop: AbortSignal,
): Promise<number> {
  const options = readDemoOptions(flags);
  const disks = Array.from(
    { length: options.osdsPerNode },
    (_, index) => `sd${diskLetters(index + 1)}`,
  );
  const clock = systemClock;
  const startedAt = monotonicMs(clock);
  const cluster = await startEmbeddedCluster({
    clock,
    nodes: options.nodes,
    disks: () => disks.join(" "),
    timing,
  });
  const screen = createScreen(out);
  const seconds = () => (monotonicMs(clock) - startedAt) / 1000;
  const connect = await connectorOf(cluster, clock);
  const http = connect();
  const requests = { all: 0, writes: 0 };
  const end = endingWith(stop);

  screen.say(introduction(options, cluster));
  const narrator = createNarrator(cluster.sim.store, (happening) =>
    screen.tell(happening, seconds()),
  );
  const readyIn = whenReady(cluster, seconds);
  const show = () =>
    screen.show({
      phase: pictureOf(cluster.sim.store).phase,
      seconds: seconds(),
      daemons: narrator.daemons(),
    });
  const pictures = setInterval(show, pictureMs);
  const operator = createDemoOperator({
    connect: () => connect(requests),
    electionKube: http,
    ceph: cluster.sim.ceph,
    clock,
    stop: end.signal,
  });
  if (options.operator) operator.start();
  const { store } = cluster.sim;
  const wait = async <T>(shown: Promise<T>, part?: Part): Promise<Waited<T>> => {
    const late = Promise.withResolvers<string>();
    const cancel =
      options.once && part !== undefined
        ? watchLateness({ clock, store, part, limit: options.limit }, late.resolve)
        : () => {};
    const first = await Promise.race([
      shown.then((answer) => ({ answer })),
      late.promise,
      operator.ended.then((reason) => `The operator has stopped: ${reason}`),
      aborted(end.signal),
    ]);
    cancel();
    show();
    if (typeof first === "object") return { is: "shown", answer: first.answer };
    if (end.signal.aborted) return { is: "over", code: 0 };
    screen.say(first);
    return { is: "over", code: 1 };
  };
  let acts = 0;
  const beginAct = (title: string): void => {
    acts += 1;
    screen.heading(`Act ${acts}: ${title}`);
  };
  try {
    beginAct("Start a cluster");
    await http.create(
      CephCluster,
      demoCluster(options.nodes, options.upgrade ? demoImages.old : demoImages.new),
    );
    const ready = await wait(readyIn.promise, clusterPart("the bring-up", store));
    if (ready.is === "over") return ready.code;
    const made = options.operator
      ? `, ${requests.all} requests by the operator, ${requests.writes} of them writes`
      : "";
    screen.tell(
      { about: "cluster", text: `Ready after ${ready.answer.toFixed(1)} s${made}` },
      ready.answer,
    );
    if (options.upgrade) {
      const own = options.operator ? operator : undefined;
      const stage = { kube: http, store, clock, operator: own, screen, seconds, beginAct, wait };
      const shown = await showMore(stage, options.nodes);
      if (shown.is === "over") return shown.code;
    }
    if (options.once) return 0;
    screen.say(whatToTry(cluster.kubeconfig, options.nodes, disks));
    narrator.includePods();
    const last = await wait(new Promise<never>(() => {}));
    return last.is === "over" ? last.code : 0;
  } finally {
    clearInterval(pictures);
    narrator.stop();
    screen.end();
    end.abort(new Error("the demo ends"));
    await operator.kill();
    await http.close();
    await cluster.close();
  }
}

/** A part whose progress the CephCluster reports. */
function clusterPart(name: string, store: KubeStore): Part {
  return { name, state: () => pictureOf(store).message };
}

/** Upgrades Ceph, claims a bucket in a new object store, and sums up. */
async function showMore(stage: Stage, nodes: number): Promise<Waited<unknown>> {
  const { store, screen, seconds, wait } = stage;
  const user = {
    ...stage,
    tell: (text: string) => screen.tell({ about: "user", text }, seconds()),
  };
  const report = (text: string) => screen.tell({ about: "cluster", text }, seconds());
  const image = demoImages.new;

  const from = seconds();
  const upgrade = await wait(showUpgrade({ ...user, image }), clusterPart("the upgrade", store));
  if (upgrade.is === "over") return upgrade;
  report(`Upgraded to ${image} in ${(seconds() - from).toFixed(1)} s`);

  const bucketPart = { name: "a bucket claim", state: () => bucketStateOf(store) };
  const bucket = await wait(showBucket(user, nodes), bucketPart);
  if (bucket.is === "over") return bucket;
  report(`Claim photos is bound to bucket ${bucket.answer}; its keys are in Secret photos`);

  screen.heading("Summary");
  screen.say(summarize(upgrade.answer, bucket.answer));
  return bucket;
}

/**
 * Makes clients of the embedded cluster, over HTTPS. Their requests are counted if `requests` is
 * given.
 */
async function connectorOf(
  cluster: EmbeddedCluster,
  clock: Clock,
): Promise<(requests?: Requests) => HttpKube> {
  const credentials = await loadCredentials({
    kubeconfig: cluster.kubeconfig,
    context: undefined,
    env: {},
    clock,
  });
  return (requests = { all: 0, writes: 0 }) =>
    createHttpKube({
      credentials,
      clock,
      log: silentLogger,
      userAgent: `jackdaw/${version}`,
      onRequest: ({ verb }) => {
        requests.all += 1;
        if (verb !== "get" && verb !== "list" && verb !== "watch") requests.writes += 1;
      },
    });
}

function introduction(
  { nodes, osdsPerNode, operator }: DemoOptions,
  { server, kubeconfig }: EmbeddedCluster,
): string {
  const simulated = `A simulated Kubernetes of ${counted(nodes, "node")} with ${counted(osdsPerNode, "disk")} each runs at ${server.url}; its Ceph is simulated too`;
  if (operator)
    return `${simulated}, but the operator is the real one.\n  export KUBECONFIG=${kubeconfig}\n`;
  return `${simulated}.
It has a CephCluster, but no operator. Start one in another terminal:
  export KUBECONFIG=${kubeconfig}
  make run    # without a clone: jackdaw operator
`;
}

/** Resolves to the seconds until the CephCluster is Ready for the first time. */
function whenReady({ sim }: EmbeddedCluster, seconds: () => number): { promise: Promise<number> } {
  const ready = Promise.withResolvers<number>();
  const unsubscribe = sim.store.subscribe((resource, { object }) => {
    if (resource.kind !== "CephCluster") return;
    const { conditions } = (object["status"] ?? {}) as {
      conditions?: { type: string; status: string }[];
    };
    if (conditions?.some((c) => c.type === "Ready" && c.status === "True") !== true) return;
    unsubscribe();
    ready.resolve(seconds());
  });
  return { promise: ready.promise };
}

/** A new controller that aborts together with `stop`. */
function endingWith(stop: AbortSignal): AbortController {
  const end = new AbortController();
  const onStop = (): void => end.abort(stop.reason);
  if (stop.aborted) onStop();
  else stop.addEventListener("abort", onStop, { once: true });
  return end;
}

function aborted(signal: AbortSignal): Promise<"stopped"> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve("stopped");
    else signal.addEventListener("abort", () => resolve("stopped"), { once: true });
  });
}

/** The kernel's letters for the nth disk, counted from 0: b, c … z, aa, ab … */
function diskLetters(index: number): string {
  const letter = String.fromCharCode("a".charCodeAt(0) + (index % 26));
  return index < 26 ? letter : diskLetters(Math.floor(index / 26) - 1) + letter;
}
