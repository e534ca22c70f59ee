// A cluster that has only what an installation gives it. The operator runs while it has a Pod and
// a service account, and with the permissions that exist at each request.

import {
  createDetermined,
  createTestbed,
  createTrackedClock,
  type Testbed,
  tapKube,
} from "../../src/library/crashtest/index.ts";
import { Pod } from "../../src/library/kube/kinds.ts";
import { silentLogger } from "../../src/library/kube/logger.ts";
import { accountUser } from "../../src/library/simkube/api/authorize.ts";
import { authorizedKube } from "../../src/library/simkube/api/authorized-kube.ts";
import { createFakeKube } from "../../src/library/simkube/api/fake-kube.ts";
import { ServiceAccount, typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { createVirtualClock, type VirtualClock } from "../../src/library/simkube/virtual-clock.ts";
import { assembleOperator } from "../../src/operator/assemble-operator.ts";
import type { CephCommand } from "../../src/operator/ceph/ceph.ts";
import { fieldManager } from "../../src/operator/daemons/names.ts";
import { createSimCluster, type SimCluster } from "../../src/simceph/sim-cluster.ts";
import { isWrite } from "../../src/simceph/state/is-write.ts";
import type { CrashWorldState } from "../crash/crash-world.ts";
import { tapCeph } from "../crash/tap.ts";
import { operatorAccount } from "../support/give-rights.ts";
import { cephNamespace } from "./installations.ts";

export interface World {
  readonly sim: SimCluster;
  readonly clock: VirtualClock;
  /** Lets time go on until nothing changes any more, for at most an hour. */
  settle(): Promise<void>;
  runFor(ms: number): Promise<void>;
  /** Lets this time pass without the operator, and then starts another process of it. */
  skip(ms: number): Promise<void>;
  /** Crashes of the operator, and endless writes. */
  violations(): readonly string[];
  save(): CrashWorldState;
  stop(): void;
}

const stepMs = 20_000;

/** Three nodes with one disk each, or the cluster of `from`. */
export function createWorld(from?: CrashWorldState): World {
  const clock = createVirtualClock(from?.now);
  const simClock = createTrackedClock(clock);
  const determined = createDetermined(from?.serial);
  const sim = createSimCluster({
    clock: simClock,
    nodes: 3,
    disks: () => "sdb",
    // the controller of a namespace that is stuck looks again at this pace, and here for hours
    timing: { reactMs: 250 },
    uid: determined.uid,
    random: determined.bytes,
    ...(from ? { from: from.sim } : {}),
  });
  const kube = createFakeKube({ store: sim.store, share: true, fieldManager });
  const operatorsKube = authorizedKube(kube, accountUser(operatorAccount(cephNamespace)));
  const testbed: Testbed<CephCommand> = createTestbed<CephCommand>({
    fault: { type: "none" },
    clock,
    simClock,
    kube,
    serviceDueAt: () => sim.ceph.dueAt(),
    wipeStatus: () => {},
    start: ({ process, metrics }) =>
      assembleOperator({
        kube: tapKube(operatorsKube, process, testbed.interference, testbed.journal),
        connect: () => tapCeph(sim.ceph, process, { ...testbed, given: () => {} }),
        clock: process.clock,
        random: () => 0.5,
        randomBytes: determined.bytes,
        log: silentLogger,
        metrics,
        namespace: cephNamespace,
        cephPatienceMs: 300,
        deviceIntervalMs: 0,
        intervals: "off",
        policyToCopy: variableOfOperator(sim, "JACKDAW_COPY_POLICY"),
      }).manager,
  });
  sim.ceph.intercept((command, when, _options, { namespace }) => {
    if (when === "before" && isWrite(command, sim.ceph.state(namespace))) testbed.changed();
  });
  const operator = followOperatorPod(sim, testbed, simClock);
  return {
    sim,
    clock,
    settle: async () => {
      await testbed.settle();
    },
    runFor: async (ms) => {
      for (let left = ms; left > 0; left -= stepMs) {
        await testbed.runFor(Math.min(left, stepMs));
        // the simulated Ceph notices its daemons only when it is asked, and there may be no operator
        sim.ceph.haveQuorumWithout(cephNamespace, "");
      }
    },
    skip: async (ms) => {
      operator.pause();
      await clock.advance(ms);
      operator.resume();
    },
    violations: testbed.violations,
    save: () => ({ now: clock.now(), serial: determined.serial(), sim: sim.save() }),
    stop: () => {
      operator.pause();
      sim.stop();
    },
  };
}

const isOperator = ({ metadata }: Pick<Pod, "metadata">) =>
  metadata.labels?.["app"] === "rook-ceph-operator";

function variableOfOperator(sim: SimCluster, name: string): string | undefined {
  const pod = typedStore(sim.store).list(Pod, cephNamespace).find(isOperator);
  return pod?.spec?.containers[0]?.env?.find((each) => each.name === name)?.value;
}

function followOperatorPod(
  sim: SimCluster,
  testbed: Testbed<CephCommand>,
  clock: Pick<VirtualClock, "after">,
): { pause(): void; resume(): void } {
  const store = typedStore(sim.store);
  // a Pod that is being deleted works on until it is gone
  const isRunning = (pod: Pod) => isOperator(pod) && pod.status?.phase === "Running";
  let isPaused = false;
  const follow = (): void => {
    const canRun =
      !isPaused &&
      store.get(ServiceAccount, operatorAccount(cephNamespace)) !== undefined &&
      store.list(Pod, cephNamespace).some(isRunning);
    if (!canRun) testbed.stopOperators();
    else if (testbed.isNobodyThere()) testbed.startOperators();
  };
  sim.store.subscribe(({ kind }, { object }) => {
    if (kind === ServiceAccount.kind || isOperator(object)) clock.after(0, follow);
  });
  const setPaused = (value: boolean) => () => {
    isPaused = value;
    follow();
  };
  follow();
  return { pause: setPaused(true), resume: setPaused(false) };
}
