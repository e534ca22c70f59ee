import { ConfigMap, Node, Pod } from "../../../src/library/kube/kinds.ts";
import type { PodTiming } from "../../../src/library/simkube/controllers/pod-behaviour.ts";
import { type TypedStore, typedStore } from "../../../src/library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { clusterStatus } from "../../../src/operator/ceph/commands/cluster.ts";
import { orUndefined } from "../../../src/operator/ceph/or-undefined.ts";
import { crashDump } from "../../../src/simceph/pods/crash-dump.ts";
import { hangsAnnotation } from "../../../src/simceph/pods/daemon-pods.ts";
import type { CephPace, SimState } from "../../../src/simceph/state/sim-state.ts";
import type { Drain } from "../../support/drain-node.ts";
import { goBack, type Snapshot } from "../../support/go-back.ts";
import type { WebhookFault } from "../../support/namespace-limits.ts";
import { type RunningOperator, runOperator } from "../../support/slow-scene.ts";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldOptions,
} from "../../support/test-world.ts";
import { namespace, readySite, type Site } from "./months-site.ts";

export const second = 1000;
export const minute = 60_000;
export const hour = 3_600_000;
export const day = 86_400_000;

/** How slow the hardware is. */
export type Hardware = Required<CephPace> & Required<Pick<PodTiming, "bootMs" | "pullMs">>;

export const quickHardware: Hardware = {
  recoveryMs: 30 * second,
  backfillMs: 5 * minute,
  osdBootMs: 5 * second,
  reportMs: 5 * second,
  mapMs: 3 * second,
  bootMs: 20 * second,
  pullMs: 0,
};

/**
 * A drain that has not ended, with the Pods' daemons that its node had when it began, such as
 * `osd.3`.
 */
export interface OpenDrain {
  readonly drain: Drain;
  readonly daemons: ReadonlySet<string>;
}

/** Work that takes time: it yields what it waits for, in milliseconds or as a condition. */
export type Errand = Generator<number | (() => boolean), void>;

/**
 * Checks what users need. `enter` is called with each new world, and `check` after each step of so
 * many milliseconds.
 */
export interface Watcher {
  enter(): void;
  check(ms: number): void;
}

/** What keeps new Pods from running. `named` is the word by which a diagnosis names it. */
export interface Unkindness {
  readonly type: "quota" | "limitRange" | WebhookFault | "registry";
  readonly named: string;
  /** The nodes that cannot pull. */
  readonly nodes?: readonly string[];
}

/** The milliseconds that each command of Ceph takes, and each request to the API server. */
export interface Slowness {
  readonly cephMs: number;
  readonly apiMs: number;
}

const clusterKey = { namespace, name: "rook-ceph" };

/** A cluster that lives: its operator runs, users go about their errands, and hardware fails. */
export class Life {
  /** The uuids of the OSDs whose disks have died, each with its claim, if it has one. */
  readonly deadDisks = new Map<string, string | undefined>();
  /** The uuids of those among them that died while daemons were being changed. */
  readonly diedInUpdate = new Set<string>();
  readonly drains = new Map<string, OpenDrain>();
  /** When something last failed without warning. */
  failedAt = 0;
  /** When etcd was restored. */
  restoredAt = 0;
  /** When a node last got a disk, which only the next inspection finds. */
  diskAddedAt = 0;
  /** Until then, new Pods of mgrs do not become ready. */
  mgrsStartAt = 0;
  /** The changes of shape that have not ended; the first is under way. */
  readonly changes: Errand[] = [];
  /** The node that the user is removing, with its OSDs. */
  leaving: string | undefined;
  /** Whether the change under way asks for new mons. */
  movesMons = false;
  /** The uuids of the OSDs that the change under way replaces by new ones on the same claims. */
  migrating: readonly string[] = [];
  /** How many nodes have joined since the beginning. */
  joined = 0;
  /** What happened, for the report of a failure. */
  readonly diary: string[] = [];
  unkindness: Unkindness | undefined;
  /** When the last unkindness ended, so that the work behind it could continue. */
  kindAgainAt = 0;
  slowness: Slowness | undefined;
  watchers: readonly Watcher[] = [];
  afterStep: (() => Promise<void>) | undefined;
  readonly site: Site;
  readonly hardware: Hardware;
  world: TestWorld;
  /** Each node's name with each image that it has started. */
  #pulled = new Set<string>();
  #errands = new Map<Errand, number | (() => boolean)>();
  /** The store's version after the last pass, and when the next is due. */
  #pass = { version: "", at: 0 };
  /** While it runs, it makes the passes. */
  #operator: RunningOperator | undefined;
  /** The last state of Ceph's maps, and since when nothing has happened. */
  #calm = { maps: "", since: 0 };

  private constructor(site: Site, hardware: Hardware, world: TestWorld) {
    this.site = site;
    this.hardware = hardware;
    this.world = world;
  }

  static async begin(site: Site, hardware: Hardware): Promise<Life> {
    const world = await createTestWorld({ ...optionsOf(hardware), from: await readySite(site) });
    const life = new Life(site, hardware, world);
    life.#furnish();
    return life;
  }

  get user(): TypedStore {
    return typedStore(this.world.sim.store);
  }

  get now(): number {
    return this.world.clock.now();
  }

  get ceph(): SimState {
    const state = this.world.ceph.state();
    if (state === undefined) throw new Error("there is no Ceph");
    return state;
  }

  get cluster(): CephCluster {
    const cluster = this.user.get(CephCluster, clusterKey);
    if (cluster === undefined) throw new Error("the CephCluster is gone");
    return cluster;
  }

  get isUpdateBad(): boolean {
    const annotations = Object.values(this.cluster.spec.annotations ?? {});
    return annotations.some((each) => each?.[hangsAnnotation] !== undefined);
  }

  get isShutDown(): boolean {
    return this.user.get(ConfigMap, { namespace, name: "jackdaw-shutdown" }) !== undefined;
  }

  get errandCount(): number {
    return this.#errands.size;
  }

  /** The names of the present nodes. */
  get nodes(): string[] {
    return this.user
      .list(Node)
      .flatMap(({ metadata }) => metadata.name ?? [])
      .sort();
  }

  node(name: string): Node {
    const node = this.user.get(Node, { name });
    if (node === undefined) throw new Error(`there is no ${name}`);
    return node;
  }

  pods(type: string): Pod[] {
    return this.user
      .list(Pod, namespace)
      .filter(({ metadata }) => metadata.labels?.["app"] === `rook-ceph-${type}`);
  }

  note(what: string): void {
    this.diary.push(`${new Date(this.now).toISOString().slice(5, 19)} ${what}`);
  }

  start(errand: Errand): void {
    this.#errands.set(errand, this.now);
  }

  /**
   * Lets time pass. If no drain is under way, most of a day or more is skipped once the cluster has
   * been calm for a while.
   */
  async live(ms: number): Promise<void> {
    const begun = this.now;
    const end = this.now + ms;
    while (this.now < end) {
      const until = Math.min(end, this.#goAboutErrands());
      await this.#reconcileIfDue();
      const isSkipped =
        this.now - Math.max(begun, this.#calm.since) >= this.#calmMsBeforeSkip() &&
        until - this.now >= 6 * hour &&
        this.drains.size === 0;
      const before = this.now;
      if (isSkipped) await this.#skipTo(until - hour);
      else await this.#step(until);
      await this.#lookAtCeph();
      for (const watcher of this.watchers) watcher.check(isSkipped ? 0 : this.now - before);
      await this.afterStep?.();
    }
  }

  /** Runs the whole operator, to which `slowness` applies. Returns the function that kills it. */
  runWholeOperator(): () => void {
    const operator = runOperator(this.world, {
      cephMs: () => this.slowness?.cephMs ?? 0,
      apiMs: () => this.slowness?.apiMs ?? 0,
    });
    this.#operator = operator;
    return () => {
      operator.kill();
      this.#operator = undefined;
      this.#pass.at = this.now;
    };
  }

  /** Restores etcd. The operator goes on at once. */
  async goBackTo(snapshot: Snapshot): Promise<void> {
    this.note("etcd is restored");
    this.world.sim.stop();
    this.#enter(await goBack(this.world, snapshot, optionsOf(this.hardware)));
    this.failedAt = this.now;
    this.restoredAt = this.now;
    this.#calm.since = this.now;
  }

  /** A cluster at rest only repeats the hourly inspection of its disks, which costs many passes. */
  #calmMsBeforeSkip(): number {
    const isAtRest =
      this.errandCount === 0 &&
      this.cluster.status?.phase === "Ready" &&
      this.world.ceph.dueAt() === undefined &&
      this.now - this.diskAddedAt > 2 * hour &&
      [...this.ceph.osds.values()].every(({ up }) => up);
    return isAtRest ? 5 * minute : 2 * hour;
  }

  /** Returns when the next errand goes on, as far as that is known. */
  #goAboutErrands(): number {
    for (const [errand, awaited] of this.#errands) {
      if (typeof awaited === "number" ? awaited > this.now : !awaited()) continue;
      const { done, value } = errand.next();
      if (done) this.#errands.delete(errand);
      else this.#errands.set(errand, typeof value === "number" ? this.now + value : value);
      this.#calm.since = this.now;
      this.#pass.at = Math.min(this.#pass.at, this.now + 10 * second);
    }
    return Math.min(...[...this.#errands.values()].filter((each) => typeof each === "number"));
  }

  /**
   * A change in Kubernetes triggers a pass. The passes that the operator asks for grow rarer while
   * nothing happens, to save time, but its deadlines are kept.
   */
  async #reconcileIfDue(): Promise<void> {
    const { world } = this;
    if (this.#operator !== undefined) return;
    if (String(world.sim.store.version()) === this.#pass.version && this.now < this.#pass.at)
      return;
    const result = await world.reconcile(clusterKey);
    await world.reconcileOthers();
    const asked = result.requeueAfterMs ?? minute;
    const rarer = Math.max(asked, this.now - this.#calm.since);
    this.#pass = {
      version: String(world.sim.store.version()),
      at: this.now + Math.max(2 * second, Math.min(rarer, result.poll?.deadlineMs ?? rarer)),
    };
    world.kube.clearWrites();
    world.ceph.clearCommands();
  }

  async #step(until: number): Promise<void> {
    const { clock, ceph } = this.world;
    // the whole operator has so many timers that a step for each would cost too much
    if (this.#operator !== undefined) return clock.advance(5 * second);
    const next = Math.min(
      until,
      this.#pass.at,
      ceph.dueAt() ?? until,
      this.now + (clock.untilNextTimer() ?? day),
    );
    // the controllers' answers to a change arrive together
    await clock.advance(Math.max(0, next - this.now) + second);
  }

  /** The simulated Ceph looks at its daemons only when it is asked. */
  async #lookAtCeph(): Promise<void> {
    const status = await orUndefined(clusterStatus(this.world.ceph.admin()));
    const maps =
      status &&
      `quorum ${status.quorum_names.join("")}, ${this.#sayOsds()}, ${status.mgrmap.available ? "" : "no mgr, "}`;
    const seen = `${maps ?? "no quorum"}${status?.pgmap.pgs_by_state.map(({ state_name }) => state_name).join() ?? ""}`;
    if (seen === this.#calm.maps) return;
    this.note(`  ${seen}`);
    this.#calm = { maps: seen, since: this.now };
    this.#pass.at = Math.min(this.#pass.at, this.now + 10 * second);
  }

  #sayOsds(): string {
    const odd = [...this.ceph.osds.values()].filter((osd) => !osd.up || !osd.in);
    const flags = [...this.ceph.crushNodeFlags.keys()].map((name) => `noout on ${name}`);
    return [
      `${this.ceph.osds.size} OSDs`,
      ...odd.map((osd) => `osd.${osd.id} ${osd.up ? "up" : "down"} ${osd.in ? "in" : "out"}`),
      ...flags,
    ].join(", ");
  }

  /** Crash loops alone would take thousands of steps in a month. */
  async #skipTo(now: number): Promise<void> {
    this.world.sim.stop();
    const from = { ...this.world.save(), now };
    this.#enter(await createTestWorld({ ...optionsOf(this.hardware), from }));
    await this.world.clock.advance(this.hardware.pullMs + minute);
    this.#calm.since = now - hour;
  }

  #enter(world: TestWorld): void {
    this.world = world;
    this.#furnish();
    for (const watcher of this.watchers) watcher.enter();
  }

  #furnish(): void {
    this.world.ceph.setPace(this.hardware);
    const pullOf = ({ spec }: Pod) => `${spec?.nodeName} ${spec?.containers[0]?.image}`;
    if (this.#pulled.size === 0) this.#pulled = new Set(this.user.list(Pod).map(pullOf));
    this.world.sim.faults.onStart((pod) => {
      const { metadata, spec } = pod;
      if (this.unkindness?.nodes?.includes(spec?.nodeName ?? "") && !this.#pulled.has(pullOf(pod)))
        return { type: "noImage", message: "502 Bad Gateway" };
      this.#pulled.add(pullOf(pod));
      const uuid =
        spec?.containers[0]?.env?.find(({ name }) => name === "ROOK_OSD_UUID")?.value ?? "";
      if (this.deadDisks.has(uuid)) return { type: "crash", exitCode: 1, log: diskError };
      if (metadata.annotations?.[hangsAnnotation] === "and crashes")
        return { type: "crash", exitCode: 1 };
      const isSlow = metadata.labels?.["app"] === "rook-ceph-mgr" && this.now < this.mgrsStartAt;
      return isSlow ? { type: "serve", readyAfterMs: this.mgrsStartAt - this.now } : undefined;
    });
  }
}

export const diskError = crashDump('ceph_abort_msg("Unexpected IO error")');

function optionsOf({ bootMs, pullMs }: Hardware): TestWorldOptions {
  const timing = { bootMs, pullMs, startMs: 5 * second, readyMs: 10 * second, stopMs: 2 * second };
  // the setting has no effect until an application runs
  return { devices: {}, timing, fencesDeadNodes: true };
}
