import * as fc from "fast-check";
import { Secret } from "../../../src/library/kube/kinds.ts";
import { isKubeError } from "../../../src/library/kube/kube-error.ts";
import type { Kind, KubeObject } from "../../../src/library/kube/object.ts";
import { mergePatch } from "../../../src/library/simkube/api/merge-patch.ts";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../../src/operator/api/object-bucket-claim/storage-class.ts";
import { forceDeletion } from "../../../src/operator/api/shared/force-deletion.ts";
import { bucketClass } from "../../support/store-objects.ts";
import { type CrashWorld, type CrashWorldState, createCrashWorld } from "../crash-world.ts";
import { bucketsBehind } from "../data-invariants.ts";
import { readyOf } from "../kind-promises.ts";
import { smallCluster } from "../small-cluster.ts";
import { storeData } from "../store-data.ts";
import { unheld } from "../workload.ts";
import { type Actor, type Family, families } from "./families.ts";
import { expectNothingLeft } from "./nothing-left.ts";

/** An object that a deed is about: as it is now, if it exists, and as it was at the start. */
interface Target extends Actor {
  readonly now: KubeObject | undefined;
  readonly backup: KubeObject;
}

type Act = (world: CrashWorld, target: Target) => void;

const change = (how: (object: KubeObject, target: Target) => unknown): Act => {
  return ({ user }, target) => {
    if (target.now) user.change(target.kind, target.now, (it) => how(it, target) as KubeObject);
  };
};
const inTurn = (...acts: readonly Act[]): Act => {
  return (world, target) => {
    for (const act of acts)
      act(world, { ...target, now: world.user.get(target.kind, keyOf(target.object)) });
  };
};
const keyOf = ({ metadata: { namespace = "", name = "" } }: KubeObject) => ({ namespace, name });
const remove: Act = ({ user }, { kind, now }) => now && user.remove(kind, now);
const removeFinalizers = change(unheld);
const create: Act = ({ user }, { kind, object, now }) => {
  if (now === undefined) user.create(kind, object);
};

/**
 * As a backup tool does it: with finalizers and annotations, but with a new UID and without a
 * status.
 */
const restore: Act = ({ user }, { kind, backup, now }) => {
  const lost = {
    uid: null,
    resourceVersion: null,
    creationTimestamp: null,
    generation: null,
    managedFields: null,
  };
  if (now === undefined)
    user.create(kind, mergePatch(backup, { metadata: lost, status: null }) as KubeObject);
};

const commonActs = {
  create,
  restore,
  remove,
  removeFinalizers,
  force: inTurn(
    change((it) => mergePatch(it, { metadata: { annotations: { [forceDeletion]: "true" } } })),
    remove,
  ),
  removeUnseen: inTurn(removeFinalizers, remove),
  removeWithoutWaiting: inTurn(remove, removeFinalizers),
  replaceByBackup: inTurn(removeFinalizers, remove, restore),
  edit: change((it, { edit }) => mergePatch(it, { spec: edit })),
  undoEdit: change((it, { backup }) => ({ ...it, spec: Reflect.get(backup, "spec") })),
  removeSecrets: ({ user }, { now }) => {
    const isOwn = ({ metadata }: Secret) =>
      metadata.ownerReferences?.some(({ uid }) => uid === now?.metadata.uid) === true;
    for (const secret of user.list(Secret).filter(isOwn)) user.remove(Secret, secret);
  },
  storeData: ({ sim }) => storeData(sim),
  restartOperator: (world) => {
    world.stopOperators();
    world.startOperator();
  },
} satisfies Record<string, Act>;

const removeClass: Act = ({ user }) => {
  for (const storageClass of user.list(StorageClass)) user.remove(StorageClass, storageClass);
};

/** The reclaim policy of a StorageClass cannot change, so administrators create it again. */
const recreateClass = (reclaimPolicy: string): Act =>
  inTurn(removeClass, ({ user }) => {
    user.create(StorageClass, bucketClass("buckets", reclaimPolicy, { objectStoreName: "it" }));
  });

const acts = {
  ...commonActs,
  retainByClass: recreateClass("Retain"),
  deleteByClass: recreateClass("Delete"),
  removeWithClass: inTurn(removeClass, remove),
  retainByObjectBuckets: ({ user }) => {
    for (const record of user.list(ObjectBucket))
      user.change(ObjectBucket, record, (it) => ({
        ...it,
        spec: { ...it.spec, reclaimPolicy: "Retain" },
      }));
  },
  createUnderTakenName: inTurn(({ user }, { object }) => {
    const metadata = keyOf(object);
    if (user.get(Secret, metadata) === undefined)
      user.create(Secret, { apiVersion: "v1", kind: "Secret", metadata });
  }, create),
} satisfies Record<string, Act>;

/** What users do to a bucket claim, in a row. Single acts would rarely come in these orders. */
const rowsOfClaims: readonly (readonly Deed[0][])[] = [
  ["retainByObjectBuckets", "remove"],
  ["createUnderTakenName", "remove"],
  ["retainByClass", "removeWithClass", "deleteByClass"],
  ["retainByClass", "remove", "deleteByClass"],
  ["removeWithClass"],
];

/** What a user does to which object, and how many milliseconds pass afterwards. */
type Deed = readonly [act: keyof typeof acts, actor: string, pauseMs: number];

const nameOf = ({ kind, object }: Actor) =>
  `${kind.kind} ${object.metadata.namespace}/${object.metadata.name}`;

/**
 * A small cluster in which the family's objects are Ready, except for the rivals, which do not
 * exist yet.
 */
async function beginningOf(family: Family): Promise<CrashWorldState> {
  const world = createCrashWorld({ fault: { type: "none" }, nodes: 1 });
  world.startOperator();
  world.user.create(CephCluster, smallCluster());
  family.furnish(world);
  const first = family.actors.filter(({ isRival }) => !isRival);
  for (const { kind, object } of first) world.user.create(kind, object);
  await world.settle(20_000);
  for (const actor of first) {
    const { status, message } = readyOf(
      world.user.get(actor.kind, keyOf(actor.object)) ?? actor.object,
    );
    if (status !== "True")
      throw new Error(`${nameOf(actor)} is not Ready before anything happened: ${message}`);
  }
  world.stopOperators();
  return world.save();
}

/**
 * Whatever users do to their objects, the invariants hold, the operator comes to rest, and each
 * Ready claim reaches a bucket.
 */
async function keepsData(
  family: Family,
  from: CrashWorldState,
  deeds: readonly Deed[],
): Promise<void> {
  const world = createCrashWorld({ fault: { type: "none" }, from });
  const get = (kind: Kind, object: KubeObject) => world.user.get(kind, keyOf(object));
  const targets = new Map(
    family.actors.map((actor) => [
      nameOf(actor),
      { ...actor, backup: get(actor.kind, actor.object) ?? actor.object },
    ]),
  );
  world.startOperator();
  for (const [act, name, pauseMs] of deeds) {
    const target = targets.get(name);
    if (target !== undefined)
      unlessRefused(() => acts[act](world, { ...target, now: get(target.kind, target.object) }));
    await world.clock.advance(pauseMs);
  }
  if (!(await world.settle(75_000)))
    throw new Error(world.violations()[0] ?? "does not come to rest");
  await expectNothingLeft(world);
  for (const claim of world.user
    .list(ObjectBucketClaim)
    .filter((each) => readyOf(each).status === "True")) {
    const secret = world.sim.store.get(world.sim.store.resource(Secret), keyOf(claim));
    if (bucketsBehind(world.sim, secret).size === 0)
      throw new Error(`claim ${claim.metadata.name} is Ready, but its keys open no bucket`);
  }
}

/** The API server refuses some edits, such as the removal of a name. */
function unlessRefused(act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!isKubeError(error, "invalid")) throw error;
  }
}

/** One of these rows of acts on one of these objects, with the same pause after each act. */
function rowOf(
  rows: readonly (readonly Deed[0][])[],
  actors: readonly Actor[],
): fc.Arbitrary<Deed[]> {
  return fc
    .tuple(
      fc.constantFrom(...rows),
      fc.constantFrom(...actors.map(nameOf)),
      fc.constantFrom(70_000, 5_000, 100, 0),
    )
    .map(([row, actor, pauseMs]) => row.map((act): Deed => [act, actor, pauseMs]));
}

function propertyOf(family: Family): fc.Property<unknown> {
  const singles = (Object.keys(commonActs) as Deed[0][]).map((act) => [act]);
  const common = rowOf(singles, family.actors);
  const claims = family.actors.filter(({ kind }) => kind.kind === ObjectBucketClaim.kind);
  const row = claims.length === 0 ? common : fc.oneof(common, rowOf(rowsOfClaims, claims));
  let beginning: Promise<CrashWorldState> | undefined;
  return fc.property(
    fc.boolean(),
    fc.array(row, { minLength: 1, maxLength: 16, size: "max" }),
    async (hasData, rows) => {
      const first = family.actors
        .slice(0, Number(hasData))
        .map((actor): Deed => ["storeData", nameOf(actor), 0]);
      await keepsData(family, await (beginning ??= beginningOf(family)), [
        ...first,
        ...rows.flat(),
      ]);
    },
  ) as fc.Property<unknown>;
}

/**
 * For each family of kinds: users edit, delete, create again and restore its objects, with and
 * without their finalizers.
 */
export const kindProperties = [...families].map(
  ([name, family]) => [name, propertyOf(family)] as const,
);
