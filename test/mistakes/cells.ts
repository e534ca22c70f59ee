// Each mistake with each object of each installation, and what it may cost.
import { deepFreeze } from "../../src/library/kube/cache/deep-freeze.ts";
import { fieldsOf, type SimObject } from "../../src/library/simkube/api/sim-object.ts";
import type { CrashWorldState } from "../crash/crash-world.ts";
import { fill, type Possession, watchPossessions } from "./data.ts";
import { cephNamespace, type Installation, objectsOf, partsOf } from "./installations.ts";
import { isProtection, removeProtection } from "./protection.ts";
import {
  deleteCephPods,
  type HandedOutKey,
  isValid,
  listHandedOutKeys,
  watchService,
} from "./service.ts";
import { createMissing, deleteObject, findObject } from "./user.ts";
import { createWorld, type World } from "./world.ts";

/** Helm and Flux rename by creating the new object first. Argo CD prunes first. */
const mistakes = ["delete", "foreground", "rename", "prune-and-rename"] as const;

export interface Cell {
  readonly installation: Installation;
  readonly protection: "protected" | "unprotected";
  readonly mistake: (typeof mistakes)[number];
  /** The kind and name of an object, or one of `allCrds`, `allOfOperator` and `allStorage`. */
  readonly target: string;
}

/** As with `kubectl delete -f crds.yaml`. */
export const allCrds = "all CRDs";
/** As with `kubectl delete` of what has installed the operator, or `helm uninstall rook-ceph`. */
export const allOfOperator = "all of the operator";
/** As with `kubectl delete` of the cluster's files, or `helm uninstall rook-ceph-cluster`. */
export const allStorage = "all storage";

const isRename = (mistake: Cell["mistake"]) => mistake.endsWith("rename");

export const titleOf = ({ installation, protection, mistake, target }: Cell): string =>
  `${installation} ${protection} ${mistake} ${target}`;

const nameOf = ({ kind, metadata }: SimObject) => `${kind} ${metadata.name}`;
const isCrd = ({ kind }: SimObject) => kind === "CustomResourceDefinition";
const isBucketClaim = ({ kind }: SimObject) => kind === "ObjectBucketClaim";

const appliedIn = ({ installation, protection }: Pick<Cell, "installation" | "protection">) =>
  objectsOf(installation).filter((each) => protection === "protected" || !isProtection(each));

/** The operator creates these, but a user meets them beside the claims. */
const objectBucketsOf = (objects: readonly SimObject[]): SimObject[] =>
  objects.filter(isBucketClaim).map(({ apiVersion, metadata }) => ({
    apiVersion,
    kind: "ObjectBucket",
    metadata: { name: `obc-${metadata.namespace}-${metadata.name}` },
  }));

/** All cells of an installation. The name of a CRD follows from its spec, so nobody can rename it. */
export function cellsOf(installation: Installation): Cell[] {
  return (["protected", "unprotected"] as const).flatMap((protection) => {
    const applied = appliedIn({ installation, protection });
    const renamable = applied.filter((each) => !isCrd(each)).map(nameOf);
    const single = [...applied, ...objectBucketsOf(applied)].map(nameOf);
    const deletable = [...single, allCrds, allOfOperator, allStorage];
    return mistakes.flatMap((mistake) =>
      (isRename(mistake) ? renamable : deletable).map(
        (target): Cell => ({ installation, protection, mistake, target }),
      ),
    );
  });
}

const saved = new Map<Installation, Promise<CrashWorldState>>();

/** The installation at rest. Throws unless all its storage is Ready, and all claims are bound. */
async function install(installation: Installation): Promise<CrashWorldState> {
  const world = createWorld();
  const objects = objectsOf(installation);
  const refusals = createMissing(world.sim.store, objects);
  await world.settle();
  const unready = objects
    .filter(({ kind }) => kind.startsWith("Ceph") || kind.endsWith("Claim"))
    .map((each) => ({
      name: nameOf(each),
      ...fieldsOf(findObject(world.sim.store, each)?.["status"]),
    }))
    .filter((status) => !["Ready", "Bound"].includes(String(fieldsOf(status)["phase"])));
  if (refusals.length + unready.length > 0)
    throw new Error(`The installation has failed: ${JSON.stringify([...refusals, ...unready])}`);
  fill(world);
  await world.skip(600_000);
  await world.settle();
  const state = world.save();
  world.stop();
  // later worlds share these objects
  for (const stored of state.sim.store.objects.values())
    for (const { object } of stored.values()) deepFreeze(object);
  return state;
}

/** A copy of the installation, with a running operator. */
async function installedWorld({ installation, protection }: Cell): Promise<World> {
  const state = saved.get(installation) ?? install(installation);
  saved.set(installation, state);
  const world = createWorld(await state);
  if (protection === "unprotected") removeProtection(world.sim.store);
  await world.runFor(1000);
  return world;
}

function targetsOf(cell: Cell): SimObject[] {
  const applied = appliedIn(cell);
  const { operator, storage } = partsOf(cell.installation);
  const isKeptByHelm = ({ metadata }: SimObject) =>
    cell.installation === "charts" && metadata.annotations?.["helm.sh/resource-policy"] === "keep";
  const removedWith = (part: readonly SimObject[]) =>
    applied.filter((each) => part.includes(each) && !isKeptByHelm(each));
  if (cell.target === allCrds) return applied.filter(isCrd);
  if (cell.target === allOfOperator) return removedWith(operator);
  if (cell.target === allStorage) return removedWith(storage);
  const target = [...applied, ...objectBucketsOf(applied)].filter(
    (each) => nameOf(each) === cell.target,
  );
  if (target.length === 0) throw new Error(`The installation has no ${cell.target}`);
  return target;
}

const renamed = (object: SimObject): SimObject => ({
  ...object,
  metadata: { ...object.metadata, name: `new-${object.metadata.name}` },
});

/** The objects that the user's files contain after the mistake. */
function filesOf(cell: Cell): SimObject[] {
  const toRename = isRename(cell.mistake) ? targetsOf(cell) : [];
  return appliedIn(cell).map((each) => (toRename.includes(each) ? renamed(each) : each));
}

/** Makes the mistake. If a deletion is refused, the user tries the whole command once more. */
async function makeMistake(world: World, cell: Cell): Promise<{ readonly isRefused: boolean }> {
  const { store } = world.sim;
  const how = cell.mistake === "foreground" ? "Foreground" : "Background";
  const deleteTargets = () => targetsOf(cell).map((target) => deleteObject(store, target, how));
  if (cell.mistake === "rename") {
    const refusals = createMissing(store, filesOf(cell));
    if (refusals.length > 0) throw new Error(`The rename has failed: ${refusals.join("; ")}`);
    await world.runFor(1000);
  }
  const isRefused = deleteTargets().includes("refused");
  if (isRefused) {
    await world.runFor(pauseMs);
    deleteTargets();
  }
  if (cell.mistake === "prune-and-rename") {
    await world.runFor(pauseMs);
    createMissing(store, filesOf(cell));
  }
  return { isRefused };
}

/**
 * Whether the user has deleted exactly the claim of this data, or its namespace. A renamed claim
 * counts as deleted, unless it specifies the name of its bucket.
 */
function isGivenUp(cell: Cell, { claim }: Possession): boolean {
  return targetsOf(cell).some(({ kind, metadata, spec }) => {
    if (kind === "Namespace") return claim?.startsWith(`${metadata.name}/`) === true;
    const keepsBucket = isRename(cell.mistake) && fieldsOf(spec)["bucketName"] !== undefined;
    return (
      kind.endsWith("Claim") && claim === `${metadata.namespace}/${metadata.name}` && !keepsBucket
    );
  });
}

const daemonAccounts = ["rook-ceph-default", "rook-ceph-mgr", "rook-ceph-osd"];

/**
 * From when on Ceph must serve again. Only the policy can keep what Kubernetes needs for a Pod: the
 * files bring back a deleted account, and a deleted namespace needs `jackdaw recover`.
 */
function whenServed(cell: Cell): "always" | "afterApplying" | "never" {
  if (cell.protection === "protected") return "always";
  const targets = targetsOf(cell).map(nameOf);
  if (targets.includes(`Namespace ${cephNamespace}`)) return "never";
  if (!daemonAccounts.some((name) => targets.includes(`ServiceAccount ${name}`))) return "always";
  return isRename(cell.mistake) ? "never" : "afterApplying";
}

/** Whether the user has deleted the claim or S3 user of this key, alone or with its namespace. */
function isRevoked(cell: Cell, { holder }: HandedOutKey): boolean {
  return targetsOf(cell).some(({ kind, metadata: { namespace, name } }) =>
    kind === "Namespace"
      ? name !== cephNamespace && holder.includes(` ${name}/`)
      : holder === `${kind} ${namespace}/${name}`,
  );
}

/** A revoked key must be invalid, and each key that a Secret still offers must be valid. */
function complainOfKeys(world: World, cell: Cell, before: readonly HandedOutKey[]): string[] {
  const revoked = before.filter((key) => isRevoked(cell, key));
  return [
    ...revoked
      .filter((key) => isValid(world, key))
      .map(({ holder }) => `the revoked key of ${holder} is valid`),
    ...listHandedOutKeys(world)
      .filter((key) => !isValid(world, key))
      .map(({ holder }) => `the key of ${holder} is invalid`),
  ];
}

/** Between two commands of a user, or two phases of a sync. */
const pauseMs = 30_000;

/**
 * The time in which stopped daemons must be back. It is also longer than the deletion of a
 * namespace, and than the delay of each retry.
 */
const reactionMs = 120_000;

export interface Outcome {
  /** The lost data that the user has given up. */
  readonly givenUp: readonly string[];
  /** Whether a policy has refused a deletion. */
  readonly isRefused: boolean;
  /** All other losses, outages, wrong keys, and failures of the operator's process. */
  readonly complaints: readonly string[];
}

/**
 * Makes the mistake, and lets the operator react. Two hours later, a new operator looks at the
 * cluster, and each Pod of Ceph is deleted. Then the user applies the files again, as a GitOps tool
 * does by itself.
 */
export async function outcomeOf(cell: Cell): Promise<Outcome> {
  const world = await installedWorld(cell);
  const losses = watchPossessions(world);
  const outages = watchService(world);
  const keys = listHandedOutKeys(world);
  const complaints: string[] = [];
  const served = whenServed(cell);
  const demandService = (when: string) =>
    complaints.push(...outages().map((what) => `${what} is not served ${when}`));

  const { isRefused } = await makeMistake(world, cell);
  // not until the world is at rest: without a CRD or a permission, the operator retries for ever
  await world.runFor(reactionMs);
  if (served === "always") demandService("after the mistake");
  if (served !== "never") complaints.push(...complainOfKeys(world, cell, keys));

  await world.skip(7_200_000);
  deleteCephPods(world);
  await world.runFor(reactionMs);
  if (served === "always") demandService("with new Pods");

  createMissing(world.sim.store, filesOf(cell));
  await world.runFor(reactionMs);
  if (served !== "never") demandService("after the files were applied");
  world.stop();

  const lost = Map.groupBy(losses(), (each) => isGivenUp(cell, each));
  return {
    givenUp: (lost.get(true) ?? []).map(({ what }) => what),
    isRefused,
    complaints: [
      ...(lost.get(false) ?? []).map(({ what }) => `${what} is lost`),
      ...complaints,
      ...world.violations(),
    ],
  };
}
