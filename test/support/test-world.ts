import { deepFreeze } from "../../src/library/kube/cache/deep-freeze.ts";
import { type Kube, type Stored } from "../../src/library/kube/index.ts";
import { CustomResourceDefinition, Deployment } from "../../src/library/kube/kinds.ts";
import { KubeError } from "../../src/library/kube/kube-error.ts";
import type { Kind, KubeObject } from "../../src/library/kube/object.ts";
import type { IpFamily } from "../../src/library/kube/objects/ip-family.ts";
import type { Request, Result } from "../../src/library/runtime/controller/reconciler.ts";
import type { EventNote } from "../../src/library/runtime/events/event-recorder.ts";
import type { Condition } from "../../src/library/runtime/pass/conditions.ts";
import { createFakeKube, type FakeKube } from "../../src/library/simkube/api/fake-kube.ts";
import type { PodTiming } from "../../src/library/simkube/controllers/pod-behaviour.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { createVirtualClock, type VirtualClock } from "../../src/library/simkube/virtual-clock.ts";
import {
  CephCluster,
  type CephClusterSpec,
} from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { reconnectMs } from "../../src/operator/ceph/commands/mon.ts";
import { createLane } from "../../src/operator/ceph/lane.ts";
import { clusterKind } from "../../src/operator/cluster/kind.ts";
import { isCsiInstalled } from "../../src/operator/csi/configure/is-csi-installed.ts";
import { fieldManager } from "../../src/operator/daemons/names.ts";
import {
  daemonTypes,
  dependentKinds,
  operatorKinds,
  wantedDaemons,
} from "../../src/operator/kinds/index.ts";
import { createReconciler } from "../../src/operator/reconciler/create-reconciler.ts";
import type { OperatorDependencies } from "../../src/operator/reconciler/dependencies.ts";
import type { FakeCeph } from "../../src/simceph/fake-ceph.ts";
import type { SimDisks } from "../../src/simceph/pods/sim-disks.ts";
import type { SimFolders } from "../../src/simceph/pods/sim-folders.ts";
import {
  createSimCluster,
  type SimCluster,
  type SimClusterState,
} from "../../src/simceph/sim-cluster.ts";
import { operatorCrds } from "./operator-crds.ts";
import { reconcileReleased } from "./reconcile-released.ts";
import { watchStepFailures } from "./step-failures.ts";

export interface TestWorldOptions {
  /** Device names by node, as the spec asks for them. */
  readonly devices: Readonly<Record<string, readonly string[]>>;
  /** The disks of a node, if they are not exactly these and empty: `sdb sdc=ext4`. */
  readonly disks?: Readonly<Record<string, string>>;
  /** 3 unless set. */
  readonly nodes?: number;
  /** Added to the spec of the CephCluster. */
  readonly spec?: CephClusterSpec;
  /** Replaces the usual CephCluster; in the namespace rook-ceph. */
  readonly cluster?: CephCluster;
  /**
   * Families of the addresses of nodes, Pods and Services, the usual one first; IPv4 alone unless
   * set.
   */
  readonly ipFamilies?: readonly IpFamily[];
  /** The first Ceph release whose images contain `ceph-exporter`; none unless set. */
  readonly exportersSince?: number;
  /** How long Pods take, if not the quick defaults. `ceph.setPace` slows Ceph down. */
  readonly timing?: Partial<PodTiming>;
  /** The operator's setting. */
  readonly fencesDeadNodes?: boolean;
  /** The saved state of an earlier world, with its CephCluster, nodes and disks. */
  readonly from?: TestWorldState;
}

/** The state of a world in which nothing happens any more. */
export interface TestWorldState {
  readonly now: number;
  /** How many random values were drawn. */
  readonly serial: number;
  readonly sim: SimClusterState;
}

/** A Kubernetes and a Ceph in memory with one CephCluster, for tests of its reconciler. */
export interface TestWorld {
  readonly sim: SimCluster;
  readonly kube: Kube & Omit<FakeKube, keyof Kube>;
  readonly ceph: FakeCeph;
  readonly disks: SimDisks;
  readonly folders: SimFolders;
  readonly clock: VirtualClock;
  /** The dependencies of its reconcilers, for tests that create their own. */
  readonly dependencies: OperatorDependencies;
  /** One pass for the CephCluster. */
  reconcile(request: Request): Promise<Result>;
  /** One pass for each object of all other kinds. */
  reconcileOthers(): Promise<void>;
  /**
   * Runs the operator and the cluster until neither has anything to do. After a failed pass, a new
   * operator tries again.
   *
   * @throws the exception of a step, unless `failingSteps` has the step's name
   */
  settle(expected?: { readonly failingSteps: readonly string[] }): Promise<void>;
  cluster(): Promise<Stored<CephCluster>>;
  condition(type: "Ready" | "Progressing" | "Deleting" | "DeletionIsBlocked"): Promise<unknown>;
  /** A condition of any object in the cluster's namespace. */
  conditionOf(kind: Kind, name: string, type: string): Promise<Condition | undefined>;
  /** Names of all objects of a kind, sorted. */
  names(kind: Kind): Promise<string[]>;
  events(): readonly EventNote[];
  /** The events about objects of a kind. */
  eventsAbout(kind: Kind): readonly EventNote[];
  /** The nth write of the operator succeeds, but the operator gets no answer. */
  loseReplyOf(n: number): void;
  /** The current state, to create other worlds from. */
  save(): TestWorldState;
}

/** Shared by all worlds of a test file or a suite. */
let crds: Promise<readonly CustomResourceDefinition[]> | undefined;
/** States of worlds at rest, by their options. */
const settled = new Map<string, Promise<TestWorldState>>();

/**
 * A world at rest, as `settle` leaves it, but without a record of earlier writes, events and
 * commands. Worlds with the same options begin with the same saved state, so only the first one of
 * a test file or a suite has to start a cluster.
 */
export async function createSettledWorld(
  options: Omit<TestWorldOptions, "from">,
): Promise<TestWorld> {
  const quick = { ...options, timing: {} };
  // an undefined field of the spec replaces a default, so it must be part of the key
  const key = JSON.stringify(quick, (_name, value: unknown) => value ?? String(value));
  const state = settled.get(key) ?? settledState(quick);
  settled.set(key, state);
  const world = await createTestWorld({ ...options, from: await state });
  // kubelets find the Pods on their nodes
  await world.clock.advance(100);
  return world;
}

async function settledState(options: TestWorldOptions): Promise<TestWorldState> {
  const world = await createTestWorld(options);
  await world.settle();
  return world.save();
}

// oxlint-disable-next-line jackdaw/long-functions -- one world, whose parts share a clock and a store
export async function createTestWorld({
  devices,
  disks = {},
  nodes = 3,
  spec = {},
  cluster: given,
  ipFamilies,
  exportersSince,
  timing = {},
  fencesDeadNodes,
  from,
}: TestWorldOptions): Promise<TestWorld> {
  const key = { namespace: "rook-ceph", name: given?.metadata.name ?? "rook-ceph" };
  const clock = createVirtualClock(from?.now);
  let serial = from?.serial ?? 6;
  // the same values in each run, and no value twice
  const random = (n: number): Uint8Array => {
    serial += 1;
    return new Uint8Array(n).fill(serial % 256);
  };
  const sim = createSimCluster({
    clock,
    nodes,
    disks: (n) => disks[`node${n}`] ?? (devices[`node${n}`] ?? []).join(" "),
    random,
    timing,
    ...(ipFamilies ? { ipFamilies } : {}),
    ...(exportersSince === undefined ? {} : { exportersSince }),
    ...(from ? { from: from.sim } : {}),
  });
  const { ceph, store, disks: simDisks, folders } = sim;
  const kube = createFakeKube({ store, share: true });
  const notes: { readonly about: string | undefined; readonly note: EventNote }[] = [];
  const stepFailures = watchStepFailures();
  const dependencies: OperatorDependencies = {
    // writes of the test do not count as writes of the operator
    kube: { ...kube, ...kube.writesAs(fieldManager) },
    live: kube,
    connector: ceph,
    events: { record: (about, note) => void notes.push({ about: about.kind, note }) },
    // a test awaits each pass, so nothing else would end a pause within it
    clock: { ...clock, sleep: (ms) => clock.advance(ms) },
    log: stepFailures.log,
    random,
    daemonTypes,
    wantedDaemons,
    dependentKinds,
    operatorNamespace: "rook-ceph",
    hasCsi: () => isCsiInstalled(kube, "rook-ceph"),
    inTurn: createLane(1),
    cephPatienceMs: 300,
    deviceIntervalMs: 3_600_000,
    fencesDeadNodes,
  };
  crds ??= operatorCrds();
  for (const crd of from ? [] : await crds) await kube.create(CustomResourceDefinition, crd);
  const cluster: CephCluster = given ?? {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    metadata: key,
    spec: {
      cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" },
      dataDirHostPath: "/var/lib/rook",
      mon: { count: 3 },
      mgr: { count: 2 },
      disruptionManagement: { managePodBudgets: true },
      storage: {
        nodes: Object.entries(devices).map(([name, list]) => ({
          name,
          devices: list.map((device) => ({ name: device })),
        })),
      },
      ...spec,
    },
  };
  if (!from) await kube.create(CephCluster, cluster);
  kube.clearWrites();
  const signal = new AbortController().signal;
  const world: TestWorld = {
    sim,
    kube,
    ceph,
    disks: simDisks,
    folders,
    clock,
    dependencies,
    reconcile: (request) => createReconciler(clusterKind, dependencies).reconcile(request, signal),
    reconcileOthers: async () => {
      for (const operatorKind of operatorKinds.filter(({ kind }) => kind.kind !== CephCluster.kind))
        for (const { metadata } of await kube.list(operatorKind.kind))
          await createReconciler(operatorKind, dependencies).reconcile(
            { namespace: metadata.namespace ?? "", name: metadata.name ?? "" },
            signal,
          );
      await reconcileReleased(dependencies);
    },
    async settle({ failingSteps } = { failingSteps: [] }) {
      for (let round = 0; round < 60; round += 1) {
        stepFailures.forget();
        const before = store.version();
        for (const pass of [() => world.reconcile(key), () => world.reconcileOthers()])
          await pass().catch((error: unknown) => {
            if (!(error instanceof KubeError)) throw error;
          });
        // long enough for all retries, and for Ceph to notice changes
        await clock.advance(15_000);
        const waitsForMinReady = ({ status }: Deployment) =>
          (status?.readyReplicas ?? 0) > (status?.availableReplicas ?? 0);
        const waitsForClients =
          clock.now() - (ceph.state()?.quorumSince ?? 0) < reconnectMs + 15_000 &&
          typedStore(store)
            .list(CephCluster)
            .some(({ status }) => status?.conditions?.some((c) => c.reason === "RemovingMon"));
        const isAtRest =
          store.version() === before &&
          !waitsForClients &&
          !typedStore(store).list(Deployment).some(waitsForMinReady);
        stepFailures.throwUnexpected({ failingSteps, isAtRest });
        if (isAtRest) return;
      }
      throw new Error("the world does not come to rest");
    },
    async cluster() {
      const found = await kube.get(CephCluster, key);
      if (found === undefined) throw new Error("the CephCluster is gone");
      return found;
    },
    condition: async (type) =>
      (await world.cluster()).status?.conditions?.find((c) => c.type === type),
    conditionOf: async (kind, name, type) => {
      const object:
        | (KubeObject & { status?: { conditions?: Condition[] | undefined } })
        | undefined = await kube.get(kind, {
        namespace: key.namespace,
        name,
      });
      return object?.status?.conditions?.find((c) => c.type === type);
    },
    names: async (kind: Kind) =>
      (await kube.list(kind)).map((object: KubeObject) => object.metadata.name ?? "").sort(),
    events: () => notes.map(({ note }) => note),
    eventsAbout: ({ kind }) => notes.flatMap(({ about, note }) => (about === kind ? [note] : [])),
    loseReplyOf(n) {
      let seen = 0;
      kube.intercept(() => {
        seen += 1;
        return seen === n ? "loseReply" : undefined;
      });
    },
    save() {
      const state = sim.save();
      // later worlds get a copy of Ceph and the disks, but share these objects
      for (const objects of state.store.objects.values())
        for (const { object } of objects.values()) deepFreeze(object);
      return { now: clock.now(), serial, sim: state };
    },
  };
  return world;
}
