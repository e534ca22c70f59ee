import { describe, expect, test } from "@jest/globals";
import { setPower } from "../../../../test/support/applications.ts";
import {
  allAre,
  cutPower,
  live,
  monsOf,
  request,
  restorePower,
  sayOf,
  setCount,
  startWith,
} from "../../../../test/support/mon-world.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { Pod } from "../../../library/kube/index.ts";
import type { Power } from "../../../library/simkube/controllers/nodes.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { reachCeph } from "../../reconciler/cluster-access/reach-ceph.ts";
import { judgeQuorumInPass } from "../for-steps/quorum.ts";
import { observe } from "../observe.ts";

describe.each<Power>(["no-kubelet", "no-runtime"])("a mon that serves with %s", (fault) => {
  /** The node of mon b has had this fault for 20 minutes, and now goes off. */
  async function switchedOff(): Promise<TestWorld> {
    const world = await startWith(4);
    setPower(typedStore(world.sim.store), "node2", fault);
    await live(world, 1200);
    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
    await cutPower(world, "node2");
    return world;
  }

  test("stays if a user reboots its node", async () => {
    const world = await switchedOff();
    await live(world, 540);
    await restorePower(world, "node2");
    await live(world, 60);

    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
  });

  test("is replaced ten minutes after it has left the quorum, as the status says", async () => {
    const world = await switchedOff();
    await live(world, 30);
    // Ceph gives the age of its quorum in whole seconds
    const messages = new Set<string | undefined>();
    for (let pass = 0; pass < 6; pass += 1) {
      await world.reconcile(request);
      messages.add(/will be replaced.*comes back/.exec((await sayOf(world)).message)?.[0]);
      await world.clock.advance(340);
    }
    await live(world, 660);

    expect([...messages]).toEqual(["will be replaced within 10 min unless it comes back"]);
    expect((await monsOf(world)).quorum).toBe("acd");
  });
});

test("an update that waits for a mon under a frozen kubelet names the node and the remedy", async () => {
  const world = await startWith(3);
  setPower(typedStore(world.sim.store), "node3", "no-kubelet");
  await live(world, 600);

  const cephVersion = { image: "quay.io/ceph/ceph:v20.2.5" };
  await world.kube.mergePatch(CephCluster, request, { spec: { cephVersion } });
  await live(world, 600);

  expect((await sayOf(world)).message).toMatch(
    /mon\.a waits: mon\.c is not back yet; mon c on node3 waits for node3, which is not ready.*bring the node back up/,
  );
});

test("the only mon is still asked after its Pod under a frozen kubelet is deleted by force", async () => {
  const world = await startWith(3);
  await setCount(world, 1);
  await live(world, 300);
  setPower(typedStore(world.sim.store), "node1", "no-kubelet");
  await live(world, 60);
  // a simulated mon ends with its Pod, so the Pods are only hidden
  const { dependencies } = world;
  const kube: typeof dependencies.kube = {
    ...dependencies.kube,
    list: async (kind, selection) =>
      kind.kind === Pod.kind ? [] : dependencies.kube.list(kind, selection),
  };
  const deps = { ...dependencies, kube };
  const cluster = await world.cluster();
  const { signal } = new AbortController();

  const observed = await observe(deps, cluster, { signal, release: async () => {} });
  const reached = await reachCeph(deps, cluster, signal);

  expect([judgeQuorumInPass(observed.world), reached.state]).toEqual(["there", "reached"]);
});

test("the failover of one mon does not delay that of another", async () => {
  const world = await startWith(7);
  await setCount(world, 5);
  await world.settle();
  await cutPower(world, "node2");
  await cutPower(world, "node3");

  await live(world, 840);

  expect((await monsOf(world)).quorum).toBe("adefg");
});
