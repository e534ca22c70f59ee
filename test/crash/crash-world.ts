import {
  type AnyFault,
  createDetermined,
  createSimProcess,
  createTestbed,
  createTrackedClock,
  type Journal,
  type SimProcess,
  tapKube,
} from "../../src/library/crashtest/index.ts";
import {
  CustomResourceDefinition,
  Namespace,
  Node,
  PodDisruptionBudget,
} from "../../src/library/kube/kinds.ts";
import type { IpFamily } from "../../src/library/kube/objects/ip-family.ts";
import { accountUser } from "../../src/library/simkube/api/authorize.ts";
import { authorizedKube } from "../../src/library/simkube/api/authorized-kube.ts";
import { createFakeKube, type FakeKube } from "../../src/library/simkube/api/fake-kube.ts";
import type { TypedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { createVirtualClock, type VirtualClock } from "../../src/library/simkube/virtual-clock.ts";
import type {
  CephCluster,
  CephClusterSpec,
} from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { crdOf } from "../../src/operator/api/crd/crd.ts";
import { claimFields } from "../../src/operator/api/object-bucket-claim/claim-config.ts";
import { assembleOperator, type OperatorParts } from "../../src/operator/assemble-operator.ts";
import type { CephCommand, CephConnector } from "../../src/operator/ceph/ceph.ts";
import { lateStopsEndIn } from "../../src/operator/cluster/for-steps/close-budget.ts";
import { fieldManager } from "../../src/operator/daemons/names.ts";
import { acceptAnnotation } from "../../src/operator/hazards/find-hazards.ts";
import { operatorKinds } from "../../src/operator/kinds/index.ts";
import {
  createSimCluster,
  makeNamespace,
  type SimCluster,
  type SimClusterState,
} from "../../src/simceph/sim-cluster.ts";
import { isWrite } from "../../src/simceph/state/is-write.ts";
import { crdDefinitions } from "../kinds/generated/crds.ts";
import { giveHomeRights, giveOperatorRights, operatorAccount } from "../support/give-rights.ts";
import { watchInvariants } from "./invariants.ts";
import { watchLog } from "./log-invariants.ts";
import { watchSwallowedErrors } from "./swallowed-errors.ts";
import { tapCeph } from "./tap.ts";

export interface CrashWorldOptions {
  readonly fault: AnyFault;
  readonly nodes?: number;
  readonly disks?: (node: number) => string;
  /** Milliseconds after which nodes' devices are looked at again; never, unless set. */
  readonly deviceIntervalMs?: number;
  /** Whether operators look again by themselves; on unless set. */
  readonly intervals?: "on" | "off";
  /** The operator's own namespace; the cluster's unless set. */
  readonly operatorNamespace?: string;
  /** The hostname of a node, by its number from 1; its name unless set. */
  readonly hostnames?: (node: number) => string;
  /** Of all addresses, the usual one first; IPv4 alone unless set. */
  readonly ipFamilies?: readonly IpFamily[];
  /** The first Ceph release whose images contain `ceph-exporter`; none unless set. */
  readonly exportersSince?: number;
  /** The operator's setting; the rights are not part of it. */
  readonly fencesDeadNodes?: true;
  /** What an earlier world had come to; it has nodes and disks already. */
  readonly from?: CrashWorldState;
}

/** What a world has come to, at rest. */
export interface CrashWorldState {
  readonly now: number;
  /** How many things by chance there have been. */
  readonly serial: number;
  readonly sim: SimClusterState;
}

/**
 * A simulated cluster with an operator that is started again whenever it is stopped, and with one
 * fault to come.
 */
export interface CrashWorld {
  /** The clock of users: the world is not at rest while they have something planned. */
  readonly clock: VirtualClock;
  readonly sim: SimCluster;
  readonly kube: FakeKube;
  /** The store as a user writes it. */
  readonly user: TypedStore;
  /** What happens in `act` counts as the user's doing, whatever it writes with. */
  readonly byUser: (act: () => void) => void;
  /** From here on the operator's doings count, and the fault comes. */
  begin(): void;
  readonly journal: Journal<CephCommand>;
  /** When something last changed in Kubernetes or Ceph, in milliseconds since 1970. */
  lastChange(): number;
  /** Whether the fault has come. */
  faultHasCome(): boolean;
  violations(): readonly string[];
  /** The messages that passes have logged at `info`, in order. */
  linesOfPasses(): readonly string[];
  /**
   * Starts one, or two where the fault asks for them; they look again by themselves as the world's
   * options say, unless told here.
   */
  startOperator(intervals?: "on" | "off"): void;
  /**
   * Calls `act` 10 s after an operator has begun to stand still, with 20 s to go: another has not
   * taken over yet.
   */
  onPause(act: () => void): void;
  /**
   * What another operator would have in its hands, for a test that does what an operator must not.
   */
  operatorsWaist(): Waist;
  stopOperators(): void;
  /** What it has come to, to begin others with. */
  save(): CrashWorldState;
  /**
   * Lets time go on until nothing changes any more; false where that does not come. See `settle`.
   */
  settle(restForMs?: number): Promise<boolean>;
}

/** The way to Kubernetes, to Ceph and to the log. */
export type Waist = Pick<OperatorParts, "kube" | "log"> & { readonly connect: () => CephConnector };

export const clusterKey = { namespace: "rook-ceph", name: "rook-ceph" };

/** The CephCluster of most workloads. */
export function clusterOf(spec: CephClusterSpec = {}): CephCluster {
  return {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    // only a periodic pass notices that a pool has changed in Ceph, and most plans have none
    metadata: { ...clusterKey, annotations: { [acceptAnnotation]: "DependsOnOneNode" } },
    spec: {
      cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" },
      dataDirHostPath: "/var/lib/rook",
      mon: { count: 3 },
      mgr: { count: 2 },
      dashboard: { enabled: true, ssl: true },
      disruptionManagement: { managePodBudgets: true },
      storage: { useAllNodes: true, useAllDevices: true },
      ...spec,
    },
  };
}

// not `await operatorCrds()`: a suite cannot load a module with `await` at its top level
const crds: readonly CustomResourceDefinition[] = crdDefinitions.map(crdOf);

/** A world without a CephCluster and without an operator. */
export function createCrashWorld(options: CrashWorldOptions): CrashWorld {
  const { fault, nodes = 3, disks = () => "sdb", deviceIntervalMs = 0, from } = options;
  const {
    operatorNamespace = clusterKey.namespace,
    hostnames,
    ipFamilies,
    exportersSince,
  } = options;
  const clock = createVirtualClock(from?.now);
  const simClock = createTrackedClock(clock);
  const determined = createDetermined(from?.serial);
  const sim = createSimCluster({
    clock: simClock,
    nodes,
    disks,
    uid: determined.uid,
    random: determined.bytes,
    ...(ipFamilies ? { ipFamilies } : {}),
    ...(exportersSince === undefined ? {} : { exportersSince }),
    ...(from ? { from: from.sim } : {}),
  });
  const kube = createFakeKube({ store: sim.store, share: true, fieldManager });
  const operatorsKube = authorizedKube(kube, accountUser(operatorAccount(operatorNamespace)));
  let intervals = options.intervals ?? "on";
  const testbed = createTestbed<CephCommand>({
    fault,
    clock,
    simClock,
    kube,
    serviceDueAt: () => sim.ceph.dueAt(),
    // the next timer may be the end of a deleted claim's hour, and a quiet watch recovers long before
    troubleStepMs: 60_000,
    wipeStatus: () => {
      for (const { kind } of operatorKinds)
        for (const object of user.list(kind, clusterKey.namespace))
          user.setStatus(kind, object, undefined);
    },
    start: ({ process, metrics, identity }) =>
      assembleOperator({
        ...waistOf(process),
        clock: process.clock,
        random: () => 0.5,
        randomBytes: determined.bytes,
        metrics: swallowed.through(metrics),
        namespace: operatorNamespace,
        cephPatienceMs: 300,
        deviceIntervalMs,
        claimFields,
        fencesDeadNodes: options.fencesDeadNodes,
        intervals,
        freeze: true,
        ...(identity === undefined ? {} : { identity }),
      }).manager,
  });
  const { journal, interference, isUsersDoing, isNobodyThere } = testbed;
  const user: TypedStore = testbed.user;
  for (const crd of from ? [] : crds) user.create(CustomResourceDefinition, crd);
  if (from === undefined) furnish(user, { operatorNamespace, hostnames });

  const swallowed = watchSwallowedErrors(testbed.violated);
  const logs = watchLog(sim, clock, testbed.violated);
  const waistOf = (process: SimProcess): Waist => {
    const logged = logs.ofProcess();
    const judged = logged.belowFaults(invariants.kube(operatorsKube));
    const listeners = { interference, journal, given: swallowed.given };
    return {
      kube: logged.aboveFaults(tapKube(judged, process, interference, journal)),
      connect: () => logged.ceph(tapCeph(sim.ceph, process, listeners)),
      log: logged.log(swallowed.hearing(invariants.log)),
    };
  };
  const writes = new WeakSet<CephCommand>();
  sim.ceph.intercept((command, when, _options, { namespace }) => {
    if (when === "before" && isWrite(command, sim.ceph.state(namespace))) writes.add(command);
    if (when !== "after" || !writes.has(command)) return;
    testbed.changed();
    logs.commandRan(command);
  });
  const invariants = watchInvariants(
    sim,
    clock,
    { fault, operatorNamespace, isUsersDoing, isNobodyThere },
    testbed.violated,
  );

  return {
    clock: testbed.clock,
    sim,
    kube,
    user,
    byUser: testbed.byUser,
    begin: () => journal.begin(),
    journal,
    lastChange: testbed.lastChange,
    faultHasCome: () => interference.hasCome(),
    violations: () => {
      invariants.check();
      logs.check();
      return testbed.violations();
    },
    linesOfPasses: logs.linesOfPasses,
    onPause: testbed.onPause,
    startOperator: (how) => {
      intervals = how ?? intervals;
      testbed.startOperators();
    },
    operatorsWaist: () => waistOf(createSimProcess(clock)),
    stopOperators: testbed.stopOperators,
    save: () => ({ now: clock.now(), serial: determined.serial(), sim: sim.save() }),
    settle: async (restForMs) => {
      if (!(await testbed.settle(restForMs))) return false;
      // a budget that the operator has closed opens after 90 s, and its polls change nothing until then
      const waits = user.list(PodDisruptionBudget).map((each) => lateStopsEndIn(each, clock.now()));
      const waitMs = Math.max(0, ...waits);
      return waitMs === 0 || testbed.settle(waitMs + 10_000);
    },
  };
}

/** What a world is to have beside what every world has. */
function furnish(
  user: TypedStore,
  {
    operatorNamespace,
    hostnames,
  }: { readonly operatorNamespace: string; readonly hostnames: CrashWorldOptions["hostnames"] },
): void {
  if (user.get(Namespace, { name: operatorNamespace }) === undefined)
    makeNamespace(user, operatorNamespace);
  giveOperatorRights(user, operatorNamespace);
  giveHomeRights(user, clusterKey.namespace, operatorNamespace);
  if (hostnames === undefined) return;
  for (const [index, node] of user.list(Node).entries())
    user.change(Node, node, (it) => ({
      ...it,
      metadata: {
        ...it.metadata,
        labels: { ...it.metadata.labels, "kubernetes.io/hostname": hostnames(index + 1) },
      },
    }));
}
