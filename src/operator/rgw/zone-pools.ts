import type { KubeReader, NamespacedObject, Stored } from "../../library/kube/index.ts";
import { CephBlockPool, poolNameOf } from "../api/ceph-block-pool/ceph-block-pool.ts";
import {
  CephObjectStore,
  isExternal,
  joinedZoneOf,
} from "../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../api/ceph-object-zone/ceph-object-zone.ts";
import { listIfInstalled } from "../api/if-installed.ts";
import { isForced } from "../api/shared/force-deletion.ts";
import { type PoolSpec, type WantedPool } from "../api/shared/pool-spec.ts";
import { givenPool, sharesPools, type ZonePoolsSpec } from "../api/shared/zone-pools.ts";
import type { Ceph } from "../ceph/ceph.ts";
import { purgeNamespaces } from "../ceph/commands/object.ts";
import { type PoolDetail, poolDetails } from "../ceph/commands/pool.ts";
import { hasRealmOrZone, type RgwZone, rootPool } from "../ceph/commands/rgw.ts";
import { zonesExcept } from "../ceph/commands/rgw-multisite.ts";
import type { Permit } from "../ceph/permit.ts";
import { lacksSpareChunk } from "../hazards/min-size-rules.ts";
import {
  ensurePool,
  isServing,
  type PoolPass,
  remarksOfPools,
  specOfCopies,
} from "../pools/ensure-pool.ts";
import { lookAtMaps } from "../pools/look-at-pool.ts";
import { withTypeOfPool } from "../pools/open-type.ts";
import { otherService } from "../pools/plan-settings.ts";
import { clusterDefaultsOf, poolPassOf } from "../pools/pool-pass.ts";
import { removePool } from "../pools/remove-pool.ts";
import { isCountedEmpty } from "../pools/why-uncounted.ts";
import { createdPools, isCreatedSince } from "../reconciler/deletion/creation-time.ts";
import { type Dependents, objectDependents } from "../reconciler/deletion/dependents.ts";
import { deletionOf, gate, nothing, type Proof } from "../reconciler/deletion/gate.ts";
import { olderOf } from "../reconciler/older-of.ts";
import { asRemark } from "../reconciler/pass/findings.ts";
import { blocked, done, recheck, type StepOutcome, waiting } from "../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../reconciler/pass/pass.ts";
import type { StepResult } from "../reconciler/pass/steps.ts";
import { explainZonePools, type ZonePoolFact } from "./explain.ts";
import { namedPools, placesOf, poolOf, sharedMetadataPool } from "./placements.ts";
import type { ZonePoolReason } from "./reasons.ts";

/** A CephObjectStore without `zone.name`, or a CephObjectZone: its name is that of its zone. */
type ZoneOwner = NamespacedObject & { readonly spec: ZonePoolsSpec };

type Outcome = StepOutcome<ZonePoolReason>;

const metadataPoolsOf = (zone: string) =>
  ["control", "meta", "log", "buckets.index", "buckets.non-ec", "otp"].map(
    (end) => `${zone}.rgw.${end}`,
  );
const dataPoolOf = (zone: string) => `${zone}.rgw.buckets.data`;

const poolsNamedAfter = ({ metadata: { name }, spec }: ZoneOwner) =>
  sharesPools(spec) ? [] : [...metadataPoolsOf(name), dataPoolOf(name)];
const specFor = ({ metadata: { name }, spec }: ZoneOwner, pool: string) =>
  givenPool(pool === dataPoolOf(name) ? spec.dataPool : spec.metadataPool);

/** The pools that the object's spec describes. `.rgw.root` follows only the oldest such object. */
export function specsOfZonePools(object: ZoneOwner): Pick<WantedPool, "name" | "spec">[] {
  return [rootPool, ...poolsNamedAfter(object)].flatMap((name) => {
    const spec = specFor(object, name);
    return spec === undefined ? [] : [{ name, spec }];
  });
}

/** Metadata pools stay small, and a zone has six of them. */
const metadataPgs = 8;

/**
 * Reconciles the pools of the object's zone: creates its own ones and `.rgw.root`, and checks those
 * that it only uses. Finds `true` once all of them serve; until then radosgw-admin would create
 * them with Ceph's defaults, or wait for them.
 */
export async function ensureZonePools(
  world: ChildWorld<ZoneOwner>,
  act: Act,
): Promise<StepResult<true, ZonePoolReason>> {
  const { name, object, cluster } = world;
  const { spec } = object;
  const pass = poolPassOf(world, act);
  const maps = await lookAtMaps(act.ceph);
  const there = maps.pools;
  const shared = namedPools(spec.sharedPools ?? {});
  const coded = there.find(
    ({ pool_name, type }) => type === 3 && shared.replicated.includes(pool_name),
  );
  if (coded !== undefined)
    return {
      outcome: blocked(
        "PoolUnsuitable",
        explainZonePools(name, { type: "erasureCoded", pool: coded.pool_name }),
      ),
    };

  const common = { application: "rgw", ...clusterDefaultsOf(cluster) };
  const own = poolsNamedAfter(object);
  const root = await rootSpec(world, act, there);
  const asked = [rootPool, ...own].flatMap((pool): WantedPool[] => {
    const given = pool === rootPool ? root : specFor(object, pool);
    const initialPgs = pool === dataPoolOf(name) ? undefined : metadataPgs;
    return given === undefined ? [] : [{ ...common, name: pool, spec: given, initialPgs }];
  });
  const wanted = await Promise.all(asked.map((pool) => withTypeOfPool(pass, pool, maps)));
  // another object may have managed `.rgw.root` until now, so a difference proves no manual change
  const passFor = (pool: WantedPool): PoolPass =>
    pool.name === rootPool ? { ...pass, warnOfSetBack: () => undefined } : pass;
  const found = await Promise.all(wanted.map((pool) => ensurePool(passFor(pool), pool, maps)));
  const used = [...shared.all, ...own, rootPool].filter((pool) =>
    wanted.every((each) => each.name !== pool),
  );
  const lack = await lackOf(used, there, (pool) => isServing(pass, pool), shared.all.length > 0);
  const ofUsed: Outcome =
    lack === undefined
      ? done
      : waiting("PoolsMissing", explainZonePools(name, lack), recheck.settling);
  // six pools with the same settings have the same trouble
  const parts = [
    ...Map.groupBy([...found.map(({ outcome }) => outcome), ofUsed], reasonOf).values(),
  ].flatMap(([first]) => first ?? []);
  const withoutSpareChunk = found.flatMap(({ pool }, index) =>
    pool && lacksSpareChunk(pool, wanted[index]?.spec.erasureCoded?.dataChunks)
      ? pool.pool_name
      : [],
  );
  return {
    outcome: parts.find(({ state }) => state !== "done") ?? done,
    parts,
    findings: remarksOfPools(found).map(asRemark),
    hazardFacts: { crush: maps.crush, withoutSpareChunk },
    found: (lack === undefined && found.every(({ serves }) => serves)) || undefined,
  };
}

/** The pools that the RGWs of the object's zone need; some may not exist. */
export function poolsOfZone({ metadata: { name }, spec }: ZoneOwner): string[] {
  const own = sharesPools(spec) ? [] : [dataPoolOf(name), ...metadataPoolsOf(name)];
  return [...own, ...namedPools(spec.sharedPools ?? {}).all, rootPool];
}

/**
 * The same for a store, which may have joined a CephObjectZone. Empty if the store or its zone is
 * missing, or if its RGWs run elsewhere.
 */
export async function poolsOfStore(
  kube: KubeReader,
  store: CephObjectStore | undefined,
): Promise<string[]> {
  if (store === undefined || isExternal(store)) return [];
  const name = joinedZoneOf(store);
  const owner =
    name === undefined
      ? store
      : await kube.get(CephObjectZone, { namespace: store.metadata.namespace, name });
  return owner === undefined ? [] : poolsOfZone(owner);
}

const reasonOf = (outcome: Outcome) => ("reason" in outcome ? outcome.reason : undefined);

async function lackOf(
  used: readonly string[],
  there: readonly PoolDetail[],
  serves: (pool: PoolDetail) => Promise<boolean>,
  isShared: boolean,
): Promise<ZonePoolFact | undefined> {
  const missing = used.filter((pool) => there.every(({ pool_name }) => pool_name !== pool));
  if (missing.length > 0) return { type: "missing", pools: missing, isShared };
  const idle: string[] = [];
  for (const pool of there)
    if (used.includes(pool.pool_name) && !(await serves(pool))) idle.push(pool.pool_name);
  return idle.length > 0 ? { type: "notServing", pools: idle } : undefined;
}

/**
 * The settings that this object gives `.rgw.root`; undefined if it leaves the pool alone. All zones
 * share it: a CephBlockPool with its name manages it, else the oldest object with a `metadataPool`.
 * Any other object only creates it, like its own metadata pool.
 */
async function rootSpec(
  { namespace, object }: ChildWorld<ZoneOwner>,
  act: Act,
  there: readonly PoolDetail[],
): Promise<PoolSpec | undefined> {
  if (await hasRootObject(act.kube, namespace)) return undefined;
  const stores = (await listIfInstalled(act.kube, CephObjectStore, namespace)).filter(
    (each) => !isExternal(each) && !joinedZoneOf(each),
  );
  const owners: Stored<ZoneOwner>[] = [
    ...stores,
    ...(await listIfInstalled(act.kube, CephObjectZone, namespace)),
  ];
  const candidates = owners.filter(({ spec }) => givenPool(spec.metadataPool) !== undefined);
  const own = givenPool(object.spec.metadataPool);
  const root = there.find(({ pool_name }) => pool_name === rootPool);
  if (root !== undefined && own !== undefined)
    return olderOf(object, candidates, () => rootPool) === undefined ? own : undefined;
  // its application is the last part of its creation
  if (root !== undefined)
    return "rgw" in root.application_metadata ? undefined : specOfCopies(act.ceph, root);
  const model =
    sharedMetadataPool(object.spec.sharedPools ?? {}) ?? `${object.metadata.name}.rgw.meta`;
  const pool = there.find(({ pool_name }) => pool_name === model);
  return own ?? (pool && (await specOfCopies(act.ceph, pool)));
}

async function hasRootObject(kube: KubeReader, namespace: string): Promise<boolean> {
  return (await listIfInstalled(kube, CephBlockPool, namespace)).some(
    ({ spec }) => spec.name === rootPool,
  );
}

/**
 * Whether `.rgw.root` exists. Without it there is no realm, zonegroup or zone, and radosgw-admin
 * must not run.
 */
export async function hasRootPool(ceph: Ceph): Promise<boolean> {
  return (await poolDetails(ceph)).some(({ pool_name }) => pool_name === rootPool);
}

/**
 * What a deletion finds in `.rgw.root`. `empty`: there is no realm, zonegroup or zone.
 * `unreadable`: radosgw-admin would wait for its PGs.
 */
export async function rootStateOf(pass: PoolPass): Promise<"serving" | "empty" | "unreadable"> {
  const root = (await poolDetails(pass.ceph)).find(({ pool_name }) => pool_name === rootPool);
  if (root === undefined) return "empty";
  if (await isServing(pass, root)) return "serving";
  return (await isCountedEmpty(pass, root)) ? "empty" : "unreadable";
}

/**
 * Removes a zone's objects from its RADOS namespaces in shared pools. Call it while the zone
 * exists, and after its RGWs have stopped. `mayLeave`: a forced deletion leaves the objects in
 * pools with inactive PGs.
 */
export async function purgeSharedPools(
  pass: PoolPass,
  permit: Permit,
  zone: RgwZone,
  mayLeave: boolean,
): Promise<StepOutcome<"Deleting">> {
  const { ceph } = pass;
  const pools = await poolDetails(ceph);
  const places = placesOf(zone).filter((place) =>
    place.startsWith(`${poolOf(place)}:${zone.name}.`),
  );
  for (const [pool, own] of Map.groupBy(places, poolOf)) {
    const found = pools.find(({ pool_name }) => pool_name === pool);
    if (
      found === undefined ||
      (!(await isServing(pass, found)) && (mayLeave || (await isCountedEmpty(pass, found))))
    )
      continue;
    const namespaces = own.map((place) => place.slice(pool.length + 1));
    if (!(await purgeNamespaces(permit, pool, namespaces)))
      return waiting(
        "Deleting",
        explainZonePools(zone.name, { type: "purging", place: pool }),
        recheck.conflict,
      );
  }
  return done;
}

/** The pools that go with the object's zone. */
function ownPoolsOf({ metadata: { name }, spec }: ZoneOwner): string[] {
  // Ceph creates the last one on demand
  const metadata = givenPool(spec.metadataPool)
    ? [...metadataPoolsOf(name), `${name}.rgw.dedup`]
    : [];
  return [...metadata, ...(givenPool(spec.dataPool) ? [dataPoolOf(name)] : [])];
}

/**
 * The request of a store or zone that is being deleted. Ceph does not say when it created a zone,
 * so the pools with its data speak for it.
 */
export async function deletionOfZone(ceph: Ceph, object: ZoneOwner): Promise<Proof> {
  const { metadata, spec } = object;
  const names = [
    ...metadataPoolsOf(metadata.name),
    dataPoolOf(metadata.name),
    ...namedPools(spec.sharedPools ?? {}).all,
  ];
  const pools = (await poolDetails(ceph)).filter(({ pool_name }) => names.includes(pool_name));
  return deletionOf(object, createdPools(pools));
}

/**
 * The others that use a pool that `removeZonePools` would remove: CephBlockPools, stores and zones
 * by their `sharedPools`, and zones by their places in Ceph, which outlast a change of the spec and
 * a preserved zone's object. While Ceph cannot tell, each object with `sharedPools` may be one.
 */
export async function guestsOfPools(world: ChildWorld<ZoneOwner>, act: Act): Promise<Dependents[]> {
  const { object, namespace, name } = world;
  const own = ownPoolsOf(object);
  if (own.length === 0) return [];
  const owners: ZoneOwner[] = [
    ...(await listIfInstalled(act.live, CephObjectStore, namespace)),
    ...(await listIfInstalled(act.live, CephObjectZone, namespace)),
  ];
  const poolsOf = ({ spec }: ZoneOwner) => namedPools(spec.sharedPools ?? {}).all;
  const nameOf = ({ metadata }: ZoneOwner) => metadata.name;
  const sharing = owners.filter(
    (each) => each.metadata.uid !== object.metadata.uid && poolsOf(each).length > 0,
  );
  const guests = sharing.filter((each) => poolsOf(each).some((pool) => own.includes(pool)));
  const known = [name, ...guests.map(nameOf)];
  const managers = (await listIfInstalled(act.live, CephBlockPool, namespace)).filter(
    (pool) => own.includes(poolNameOf(pool)) && pool.metadata.deletionTimestamp === undefined,
  );
  const withZones = (what: string, names: readonly string[]) => [
    ...objectDependents([...managers, ...guests]),
    ...(names.length === 0 ? [] : [{ what, count: names.length, names: names.toSorted() }]),
  ];

  const root = await rootStateOf(poolPassOf(world, act));
  if (root === "unreadable") {
    // two forced deletions must not wait for each other
    const staying = sharing.filter(
      (each) => each.metadata.deletionTimestamp === undefined || !isForced(each),
    );
    const unknown = staying.map(nameOf).filter((each) => !known.includes(each));
    return withZones(
      `zones that may use its pools (placement groups of ${rootPool} are inactive)`,
      unknown,
    );
  }
  const zones = root === "empty" ? [] : await zonesExcept(act.ceph, known);
  // a storage class that was made by hand may have no pool
  const isOwn = (place: string | undefined) => own.includes(poolOf(place ?? ""));
  return withZones(
    "zones that use its pools",
    zones.filter((zone) => placesOf(zone).some(isOwn)).map((zone) => zone.name),
  );
}

/**
 * Whose the pools with the object's name are, while `.rgw.root` cannot say which zone has them.
 * Undefined if they are its own, or if the deletion is not forced, and so waits for `.rgw.root`
 * anyway.
 */
export async function ownershipWithoutRoot(
  ceph: Ceph,
  object: ZoneOwner,
): Promise<Proof | undefined> {
  if (!isForced(object)) return undefined;
  const own = ownPoolsOf(object);
  const older = (await poolDetails(ceph)).find(
    (pool) => own.includes(pool.pool_name) && !isCreatedSince(object, pool.create_time),
  );
  const wayOut = "once that pool serves, a new object of this name can delete them";
  return (
    older && {
      no: `pool ${older.pool_name} is older than its ${object.kind}, and ${rootPool} cannot say whose it is`,
      wayOut,
    }
  );
}

/** Removes the pools that the object's spec has created. */
export async function removeOwnPools(permit: Permit, object: ZoneOwner): Promise<Outcome> {
  const ofOthers = (await poolDetails(permit)).filter(
    (pool) =>
      otherService(pool, "rgw") !== undefined ||
      "rbd" in pool.application_metadata ||
      "cephfs" in pool.application_metadata,
  );
  const own = ownPoolsOf(object).filter((pool) =>
    ofOthers.every((each) => each.pool_name !== pool),
  );
  const outcomes = await Promise.all(own.map((pool) => removePool(permit, pool)));
  return outcomes.find(({ state }) => state !== "done") ?? done;
}

/**
 * Removes the object's own pools after its zone was deleted, and then `.rgw.root` if nothing else
 * needs it.
 */
export async function removeZonePools(
  world: ChildWorld<ZoneOwner>,
  act: Act,
  permit: Permit,
): Promise<Outcome> {
  const outcome = await removeOwnPools(permit, world.object);
  return outcome.state === "done" ? removeRootPool(world, act) : outcome;
}

async function isRootNeeded(live: KubeReader, namespace: string): Promise<boolean> {
  const users = [
    ...(await listIfInstalled(live, CephObjectStore, namespace)),
    ...(await listIfInstalled(live, CephObjectZone, namespace)),
  ];
  return (
    users.some(({ metadata }) => metadata.deletionTimestamp === undefined) ||
    hasRootObject(live, namespace)
  );
}

/** Removes `.rgw.root` if no realm, zone or other object needs it. */
export async function removeRootPool(
  world: ChildWorld,
  act: Act,
): Promise<StepOutcome<"PoolDeletionRefused">> {
  const permit = await gate(act, {
    what: `delete pool ${rootPool}`,
    request: deletionOf(world.object),
    ownership: (await mayServeOthers(world, act))
      ? { no: "other realms or objects may use it", wayOut: "it goes with the last of them" }
      : { yes: "no other realm, zone or object uses it" },
    contents: nothing,
  });
  // it is normal that the pool stays, so no event says so
  return permit.state === "permitted" ? removePool(permit, rootPool) : done;
}

async function mayServeOthers(world: ChildWorld, act: Act): Promise<boolean> {
  const { ceph, live } = act;
  if (await isRootNeeded(live, world.namespace)) return true;
  const state = await rootStateOf(poolPassOf(world, act));
  if (state === "empty") return false;
  // no client can read it: it may have the realms of others if it is older than the object, or if
  // RGW has more pools
  if (state === "unreadable")
    return (await poolDetails(ceph)).some((pool) =>
      pool.pool_name === rootPool
        ? !isCreatedSince(world.object, pool.create_time)
        : "rgw" in pool.application_metadata,
    );
  return hasRealmOrZone(ceph);
}
