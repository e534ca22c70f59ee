import { describe, expect, test } from "@jest/globals";
import { runFor } from "../../../../test/support/go-back.ts";
import { operatorDeployment } from "../../../../test/support/status-scene.ts";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
} from "../../../../test/support/test-world.ts";
import { Deployment, KubeError, Lease, Pod, silentLogger } from "../../../library/kube/index.ts";
import { createLeaseClaim } from "../../../library/runtime/election/lease-claim.ts";
import { leaseHeldBy, releasedLease } from "../../../library/runtime/election/lease-record.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { makeNamespace } from "../../../simceph/sim-cluster.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { operatorNamespaceLabel } from "../../daemons/labels.ts";
import { names } from "../../daemons/names.ts";
import { operatorKinds } from "../../kinds/index.ts";
import { createReconciler } from "../create-reconciler.ts";
import type { OperatorDependencies } from "../dependencies.ts";
import { otherOperatorOf } from "./other-operator.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const timing = { identity: "a", leaseDurationMs: 15_000 };

/** A cluster of the operator in rook-ceph, and a second operator in the namespace `other`. */
async function twoOperators() {
  const world = await createSettledWorld({ devices });
  const { kube, clock } = world;
  makeNamespace(typedStore(world.sim.store), "other");
  const warnings: string[] = [];
  const log = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const first = world.dependencies;
  const second = { ...first, operatorNamespace: "other", log };
  const reconcilers = operatorKinds.map((each) => [each, createReconciler(each, second)] as const);
  return {
    world,
    first,
    second,
    warnings,
    /** One pass of the second operator over each object. */
    passOfSecond: async () => {
      for (const [{ kind }, reconciler] of reconcilers)
        for (const { metadata } of await kube.list(kind)) {
          const request = { namespace: metadata.namespace, name: metadata.name };
          await reconciler.reconcile(request, new AbortController().signal);
        }
    },
    takeLease: (namespace: string) => {
      const metadata = { namespace, name: names.operator };
      return kube.create(Lease, leaseHeldBy({ metadata }, timing, clock.now()));
    },
    label: (mon: string, namespace: string) => {
      const metadata = { labels: { [operatorNamespaceLabel]: namespace } };
      return kube.mergePatch(Deployment, keyOf(`rook-ceph-mon-${mon}`), { metadata });
    },
  };
}

const yieldsTo = async (deps: OperatorDependencies) =>
  (await otherOperatorOf(deps, "rook-ceph"))?.namespace;

describe("an operator of another namespace", () => {
  test("writes nothing while the cluster's own holds its Lease, and says why once", async () => {
    const { world, passOfSecond, takeLease, warnings } = await twoOperators();
    const { kube } = world;
    await takeLease("rook-ceph");
    await kube.create(CephBlockPool, objectOf(CephBlockPool, "new", { replicated: { size: 3 } }));
    // these two objects are in another namespace than their cluster
    const metadata = { namespace: "other", name: "app" };
    const user = objectOf(CephObjectStoreUser, "app", {
      store: "s",
      clusterNamespace: "rook-ceph",
    });
    await kube.create(CephObjectStoreUser, { ...user, metadata });
    await kube.create(StorageClass, {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: { name: "buckets" },
      provisioner: "rook-ceph.ceph.rook.io/bucket",
      parameters: { objectStoreName: "s", objectStoreNamespace: "rook-ceph" },
    });
    const spec = { storageClassName: "buckets", generateBucketName: "app" };
    await kube.create(ObjectBucketClaim, { ...objectOf(ObjectBucketClaim, "app", spec), metadata });
    const before = world.sim.store.version();

    await passOfSecond();
    await passOfSecond();

    expect(world.sim.store.version()).toBe(before);
    expect(warnings).toEqual([expect.stringContaining("The operator in namespace rook-ceph runs")]);
  });

  test("waits for a restart of the cluster's own, but takes over once that stays away", async () => {
    const { world, second, passOfSecond, takeLease } = await twoOperators();
    const lease = await takeLease("rook-ceph");
    await world.kube.update(Lease, releasedLease(lease, world.clock.now()));

    await world.clock.advance(90_000);
    expect(await yieldsTo(second)).toBe("rook-ceph");

    await world.clock.advance(31_000);
    await passOfSecond();
    const labels = { app: "rook-ceph-mon", [operatorNamespaceLabel]: "other" };
    expect(await world.kube.list(Deployment, { labels })).toHaveLength(1);
  });

  test("waits while the cluster's own is deployed, although that does not renew its Lease", async () => {
    const { world, second, takeLease } = await twoOperators();
    await takeLease("rook-ceph");
    await world.kube.create(Deployment, operatorDeployment("Jackdaw"));
    await world.clock.advance(300_000);
    expect(await yieldsTo(second)).toBe("rook-ceph");

    await world.kube.mergePatch(Deployment, keyOf(names.operator), { spec: { replicas: 0 } });
    expect(await yieldsTo(second)).toBeUndefined();
  });

  test("does not count an outage of the API server against the cluster's own", async () => {
    const { world, second, takeLease } = await twoOperators();
    const { kube, clock } = world;
    const key = { namespace: "other", name: names.operator };
    const acquire = () =>
      createLeaseClaim({ kube, clock, key, timing, slowestAnswerMs: 5000 }).tryAcquire();
    await takeLease("rook-ceph");
    await acquire();

    // both lose their Leases, and the second operator is the first to reach the API server again
    await clock.advance(180_000);
    await acquire();
    await clock.advance(110_000);
    expect(await yieldsTo(second)).toBe("rook-ceph");

    await clock.advance(11_000);
    expect(await yieldsTo(second)).toBeUndefined();
  });

  test("offers the command that hands a cluster over while both operators run", async () => {
    const { first, second, passOfSecond, takeLease, label, warnings } = await twoOperators();
    await takeLease("rook-ceph");
    await takeLease("other");

    await passOfSecond();
    expect(warnings[0]).toContain(
      "kubectl -n rook-ceph label deployment -l app=rook-ceph-mon --overwrite rook.io/operator-namespace=other",
    );
    for (const mon of ["a", "b", "c"]) await label(mon, "other");
    await passOfSecond();

    expect([await yieldsTo(first), await yieldsTo(second)]).toEqual(["other", undefined]);
  });

  test("proceeds if the Lease is missing or may not be read, but not after another error", async () => {
    const { second, takeLease } = await twoOperators();
    expect(await yieldsTo(second)).toBeUndefined();

    await takeLease("rook-ceph");
    const failing = (code: "forbidden" | "unreachable") => {
      const get = () => Promise.reject(new KubeError(code, code));
      return { ...second, live: { ...second.live, get } };
    };
    expect(await yieldsTo(failing("forbidden"))).toBeUndefined();
    await expect(yieldsTo(failing("unreachable"))).rejects.toThrow("unreachable");
  });
});

describe("beside Rook", () => {
  const stopRook = (world: TestWorld) =>
    world.kube.mergePatch(Deployment, keyOf(names.operator), { spec: { replicas: 0 } });

  /** Rook runs, and its mons lack something of the spec, so Jackdaw has a reason to change them. */
  async function underRook() {
    const scene = await twoOperators();
    const { kube } = scene.world;
    await kube.create(Deployment, operatorDeployment("Rook"));
    const metadata = { labels: { "rook-version": "v1.20.6" } };
    for (const mon of ["a", "b", "c"])
      await kube.mergePatch(Deployment, keyOf(`rook-ceph-mon-${mon}`), { metadata });
    const spec = { labels: { mon: { tier: "gold" } } };
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec });
    await scene.world.clock.advance(30_000);
    const countChangedMons = async () =>
      (await kube.list(Pod, { labels: { tier: "gold" } })).length;
    return { ...scene, countChangedMons };
  }

  test("an operator in Rook's namespace writes nothing while Rook runs, and takes over once it is stopped", async () => {
    const { world, countChangedMons } = await underRook();
    const before = world.sim.store.version();
    await world.reconcile(keyOf("rook-ceph"));
    expect(world.sim.store.version()).toBe(before);

    await stopRook(world);
    await runFor(world, 240, 20);
    expect(await countChangedMons()).toBe(3);
  });

  test("an operator of another namespace writes nothing, and says how to stop Rook", async () => {
    const { world, passOfSecond, warnings } = await underRook();
    const before = world.sim.store.version();

    await passOfSecond();

    expect(world.sim.store.version()).toBe(before);
    expect(warnings).toEqual([
      expect.stringContaining(
        "kubectl -n rook-ceph scale deployment rook-ceph-operator --replicas=0",
      ),
    ]);
  });

  test("the operator whose Deployment has replaced Rook's takes over", async () => {
    const { world, first } = await underRook();
    const { spec } = operatorDeployment("Jackdaw");
    await world.kube.mergePatch(Deployment, keyOf(names.operator), { spec });

    expect(await yieldsTo(first)).toBeUndefined();
  });

  test("an operator does not take its own Deployment for Rook's, although it has no probe", async () => {
    const { world, first } = await underRook();
    const own = { ...timing, identity: "rook-ceph-operator-5d4f8-x7k2p_0a1b2c3d" };
    const metadata = keyOf(names.operator);
    await world.kube.create(Lease, leaseHeldBy({ metadata }, own, world.clock.now()));

    expect(await yieldsTo(first)).toBeUndefined();
  });

  test("a new cluster gets no daemons", async () => {
    const world = await createTestWorld({ devices });
    await world.kube.create(Deployment, operatorDeployment("Rook"));

    await runFor(world, 60, 10);

    expect(await world.kube.list(Deployment)).toHaveLength(1);
    expect((await world.cluster()).status).toBeUndefined();
  });
});

test.each([
  [
    ["b", "c"],
    [undefined, "rook-ceph"],
  ],
  [["a"], ["other", undefined]],
])(
  "with mixed labels, the oldest mon decides: %j name the second operator",
  async (mons, expected) => {
    const { first, second, takeLease, label } = await twoOperators();
    await takeLease("rook-ceph");
    await takeLease("other");
    for (const mon of mons) await label(mon, "other");

    expect([await yieldsTo(first), await yieldsTo(second)]).toEqual(expected);
  },
);
