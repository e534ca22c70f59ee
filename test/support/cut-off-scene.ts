import { Node, Pod } from "../../src/library/kube/index.ts";
import type { Power } from "../../src/library/simkube/controllers/nodes.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import type { Placement } from "../../src/operator/api/ceph-cluster/placement.ts";
import { setPower } from "./applications.ts";
import { runFor } from "./go-back.ts";
import { createSettledWorld } from "./test-world.ts";

/** A placement that allows only these nodes. */
export function placedOn(...values: string[]): Placement {
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values }];
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
}

/**
 * A cluster whose nodes can lose their peers. Each of node1 to node3 has a mon and an OSD. node4
 * and node5 have no daemon of the CephCluster. The only mgr runs on `mgrNode`.
 */
export async function createCutOffScene(mgrNode = "node1") {
  const world = await createSettledWorld({
    nodes: 5,
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    spec: {
      mgr: { count: 1 },
      crashCollector: { disable: true },
      placement: { mon: placedOn("node1", "node2", "node3"), mgr: placedOn(mgrNode) },
    },
  });
  const store = typedStore(world.sim.store);
  const cordon = async (nodes: readonly string[], unschedulable: boolean) => {
    for (const name of nodes)
      await world.kube.mergePatch(Node, { name }, { spec: { unschedulable } });
  };
  return {
    world,
    cordon,
    setPower: (node: string, power: Power) => setPower(store, node, power),
    run: (seconds: number) => runFor(world, seconds),
    podsOf: (type: string) => world.kube.list(Pod, { labels: { app: `rook-ceph-${type}` } }),
    /** The Pods that `work` causes start on this node, and have been ready for a minute. */
    async startOn(node: string, work: () => Promise<unknown>): Promise<void> {
      const others = (await world.names(Node)).filter((each) => each !== node);
      await cordon(others, true);
      await work();
      await world.settle();
      await cordon(others, false);
      await world.clock.advance(60_000);
    },
  };
}
