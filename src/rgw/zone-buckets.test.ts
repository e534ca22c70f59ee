import { describe, expect, test } from "@jest/globals";
import { oneNodeSpec } from "../../test/kinds/kind-fixtures.ts";
import { rgwPools, siteObjects } from "../../test/support/multisite-objects.ts";
import { createSettledWorld } from "../../test/support/test-world.ts";
import { CephObjectRealm } from "../api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectStore } from "../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { radosgwAdmin } from "../ceph/commands/rgw.ts";
import { quotaOf } from "../ceph/gateway/admin-ops.ts";
import type { Kind, KubeObject } from "../kube/index.ts";
import type { ManagedObject } from "../reconcile/kind-definition.ts";
import { realmData } from "../simceph/state/sim-realm-data.ts";

const namespace = "rook-ceph";
const kinds: readonly Kind[] = [CephObjectRealm, CephObjectZoneGroup, CephObjectZone, CephObjectStore];
const kindOf = (object: KubeObject) => kinds.find(({ kind }) => kind === object.kind) as Kind<ManagedObject>;
const keyOf = ({ metadata: { name = "" } }: KubeObject) => ({ namespace, name });
const site = (preservePoolsOnDelete: boolean) => siteObjects(namespace, "west", { preservePoolsOnDelete });
const pool = { replicated: { size: 1 } };
const store = (preservePoolsOnDelete: boolean, name = "west"): CephObjectStore => ({
  ...site(false).store,
  metadata: { namespace, name },
  spec: { metadataPool: pool, dataPool: pool, gateway: { port: 80 }, preservePoolsOnDelete },
});

async function scene() {
  const world = await createSettledWorld({ nodes: 1, devices: { node1: ["sdb"] }, spec: oneNodeSpec });
  const each = async (objects: KubeObject[], act: (object: KubeObject) => Promise<unknown>) => {
    for (const object of objects) await act(object);
    await world.settle();
  };
  const annotations = { "rook.io/force-deletion": "true" };
  return {
    world,
    create: (...all: KubeObject[]) => each(all, (object) => world.kube.create<KubeObject>(kindOf(object), object)),
    remove: (...all: KubeObject[]) => each(all, (object) => world.kube.delete(kindOf(object), keyOf(object))),
    force: (object: KubeObject) =>
      each([object], () => world.kube.mergePatch(kindOf(object), keyOf(object), { metadata: { annotations } })),
    said: async (object: KubeObject) => (await world.conditionOf(kindOf(object), keyOf(object).name, "Ready"))?.message,
    pools: () => rgwPools(world.ceph.state()),
    addBucket: (realm: string) =>
      realmData(world.ceph.state() ?? {}, realm).buckets.set("photos", {
        bucket: "photos",
        owner: "a",
        bucket_quota: quotaOf(),
        objects: 1,
      }),
    /** Lets no OSD serve the PGs of these pools: their rules choose from a root without OSDs. */
    darken: (name: RegExp) => {
      const rules = world.ceph.state()?.crushRules ?? [];
      for (const [at, rule] of rules.entries())
        if (name.test(rule.rule_name)) rules[at] = { ...rule, steps: [{ op: "take", item: -9, item_name: "lost" }, { op: "emit" }] };
    },
  };
}

type Scene = Awaited<ReturnType<typeof scene>>;

/** The store `west` with a bucket was deleted, and its pools have stayed. */
async function afterStore(): Promise<Scene> {
  const it = await scene();
  await it.create(store(true));
  it.addBucket("west");
  await it.force(store(true));
  await it.remove(store(true));
  return it;
}

describe("the buckets in preserved pools", () => {
  test("keep a new store until it is forced, if no OSD serves the pools", async () => {
    const { create, remove, force, said, pools, darken } = await afterStore();
    darken(/rgw/);
    await create(store(false));
    await remove(store(false));
    expect([await said(store(false)), pools().length]).toEqual([
      expect.stringMatching(/^Cannot check the pools of zone west for buckets/),
      8,
    ]);

    await force(store(false));
    expect([await said(store(false)), pools()]).toEqual([undefined, [".rgw.root"]]);
  });

  test("keep a new store that has not yet created the zone that Rook deletes", async () => {
    const { world, create, remove, said, pools } = await afterStore();
    await radosgwAdmin(world.ceph.admin(), "zone delete", { realm: "west", zonegroup: "west", zone: "west" });
    // the object is invalid for as long as it is reconciled
    const held = { ...store(false), metadata: { ...keyOf(store(false)), finalizers: ["cephobjectstore.ceph.rook.io"] } };
    await create({ ...held, spec: { ...held.spec, gateway: { port: 0 } } } as CephObjectStore);
    await remove(held);

    expect([await said(held), pools().length]).toEqual([expect.stringContaining("buckets: [photos] (1)"), 8]);
  });

  test("keep a master zone that has no store, and also while they cannot be listed", async () => {
    const { create, remove, force, said, pools, addBucket, darken } = await scene();
    const { realm, group, zone } = site(false);
    await create(realm, group, zone);
    addBucket("company");
    await remove(zone);
    expect(await said(zone)).toContain("buckets: [photos] (1)");

    darken(/^west\.rgw\.meta$/);
    await create();
    expect([await said(zone), pools().length]).toEqual([expect.stringMatching(/^Cannot check the pools of zone west for buckets/), 8]);

    await force(zone);
    expect([await said(zone), pools()]).toEqual([undefined, [".rgw.root"]]);
  });
});

test("the forced deletion of a store keeps an unreadable .rgw.root, which has the zone of preserved pools", async () => {
  const { world, create, remove, force, pools, darken } = await scene();
  await create(store(false, "first"));
  await create(store(true));
  await remove(store(true));
  await force(store(false, "first"));
  darken(/rgw/);
  await remove(store(false, "first"));

  expect([await world.names(CephObjectStore), pools().filter((name) => !name.startsWith("west"))]).toEqual([[], [".rgw.root"]]);
});

test("a realm whose pools have never served can be deleted", async () => {
  const { world, create, remove, pools } = await scene();
  const three = { replicated: { size: 3 } };
  const { realm, group, zone } = siteObjects(namespace, "west", { preservePoolsOnDelete: false, metadataPool: three, dataPool: three });
  await create(zone, group, realm);
  await remove(zone, group, realm);

  expect([await world.names(CephObjectRealm), pools()]).toEqual([[], []]);
});
