import { CephBlockPool } from "../api/ceph-block-pool/ceph-block-pool.ts";
import { CephObjectStore, isExternal, joinedZoneOf } from "../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../api/ceph-object-zone/ceph-object-zone.ts";
import { type PoolSpec, poolDefaultsOf, type WantedPool } from "../api/shared/pool-spec.ts";
import { givenPool, sharesPools, type ZonePoolsSpec } from "../api/shared/zone-pools.ts";
import type { Ceph } from "../ceph/ceph.ts";
import { purgeNamespaces } from "../ceph/commands/object.ts";
import { type PoolDetail, poolDetails } from "../ceph/commands/pool.ts";
import { listRealms, type RgwZone, radosgwAdmin, rootPool } from "../ceph/commands/rgw.ts";
import { isKubeError, type Kind, type KubeObject, type KubeReader } from "../kube/index.ts";
import { ensurePool, isServing, specOfCopies } from "../pools/ensure-pool.ts";
import { lookAtMaps } from "../pools/look-at-pool.ts";
import { otherService } from "../pools/plan-settings.ts";
import { poolPassOf } from "../pools/pool-pass.ts";
import { removePool } from "../pools/remove-pool.ts";
import { type Dependents, objectDependents } from "../reconcile/dependents.ts";
import { olderOf } from "../reconcile/older-of.ts";
import { blocked, done, type StepOutcome, waiting } from "../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../reconcile/pass.ts";
import type { StepResult } from "../reconcile/steps.ts";
import { explainZonePools, type ZonePoolFact } from "./explain.ts";
import { namedPools, placesOf, poolOf, sharedMetadataPool } from "./placements.ts";
import type { ZonePoolReason } from "./reasons.ts";

/** A CephObjectStore without `zone.name`, or a CephObjectZone: its name is that of its zone. */
type ZoneOwner = KubeObject & { readonly spec: ZonePoolsSpec };

type Outcome = StepOutcome<ZonePoolReason>;

const metadataPoolsOf = (zone: string) =>
  ["control", "meta", "log", "buckets.index", "buckets.non-ec", "otp"].map((end) => `${zone}.rgw.${end}`);
const dataPoolOf = (zone: string) => `${zone}.rgw.buckets.data`;

/** Metadata pools stay small, and a zone has six of them. */
const metadataPgs = 8;

/**
 * Reconciles the pools of the object's zone: creates its own ones and `.rgw.root`, and checks those that it only uses. Finds `true` once all
 * of them serve; until then radosgw-admin would create them with Ceph's defaults, or wait for them.
 */
export async function ensureZonePools(world: ChildWorld<ZoneOwner>, act: Act): Promise<StepResult<true, ZonePoolReason>> {
  const { name, object, cluster } = world;
  const { spec } = object;
  const pass = poolPassOf(world, act);
  const maps = await lookAtMaps(act.ceph);
  const there = maps.pools;
  const shared = namedPools(spec.sharedPools ?? {});
  const coded = there.find(({ pool_name, type }) => type === 3 && shared.replicated.includes(pool_name));
  if (coded !== undefined)
    return { outcome: blocked("PoolUnsuitable", explainZonePools(name, { type: "erasureCoded", pool: coded.pool_name })) };

  const common = {
    application: "rgw",
    crushRoot: cluster.spec.storage?.config?.["crushRoot"] || "default",
    defaults: poolDefaultsOf(cluster.spec.cephConfig),
  };
  const own = sharesPools(spec) ? [] : [...metadataPoolsOf(name), dataPoolOf(name)];
  const root = await rootSpec(world, act, there);
  const wanted = [rootPool, ...own].flatMap((pool): WantedPool[] => {
    const isData = pool === dataPoolOf(name);
    const given = pool === rootPool ? root : givenPool(isData ? spec.dataPool : spec.metadataPool);
    return given === undefined ? [] : [{ ...common, name: pool, spec: given, initialPgs: isData ? undefined : metadataPgs }];
  });
  const found = await Promise.all(wanted.map((pool) => ensurePool(pass, pool, maps)));
  const used = [...shared.all, ...own, rootPool].filter((pool) => wanted.every((each) => each.name !== pool));
  const lack = await lackOf(used, there, (pool) => isServing(pass, pool), shared.all.length > 0);
  const ofUsed: Outcome = lack === undefined ? done : waiting("PoolsMissing", explainZonePools(name, lack), 2000);
  // six pools with the same settings have the same trouble
  const parts = [...Map.groupBy([...found.map(({ outcome }) => outcome), ofUsed], reasonOf).values()].flatMap(([first]) => first ?? []);
  return {
    outcome: parts.find(({ state }) => state !== "done") ?? done,
    parts,
    remarks: found.flatMap(({ remarks }) => remarks),
    found: (lack === undefined && found.every(({ serves }) => serves)) || undefined,
  };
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
  for (const pool of there) if (used.includes(pool.pool_name) && !(await serves(pool))) idle.push(pool.pool_name);
  return idle.length > 0 ? { type: "notServing", pools: idle } : undefined;
}

/**
 * The settings that this object gives `.rgw.root`; undefined if it leaves the pool alone. All zones share it: a CephBlockPool with its name
 * manages it, else the oldest object with a `metadataPool`. Any other object only creates it, like its own metadata pool.
 */
async function rootSpec(
  { namespace, object }: ChildWorld<ZoneOwner>,
  act: Act,
  there: readonly PoolDetail[],
): Promise<PoolSpec | undefined> {
  if (await hasRootObject(act.kube, namespace)) return undefined;
  const stores = (await listed(act.kube, CephObjectStore, namespace)).filter((each) => !isExternal(each) && !joinedZoneOf(each));
  const owners: ZoneOwner[] = [...stores, ...(await listed(act.kube, CephObjectZone, namespace))];
  const candidates = owners.filter(({ spec }) => givenPool(spec.metadataPool) !== undefined);
  const own = givenPool(object.spec.metadataPool);
  const root = there.find(({ pool_name }) => pool_name === rootPool);
  if (root !== undefined && own !== undefined) return olderOf(object, candidates, () => rootPool) === undefined ? own : undefined;
  // its application is the last part of its creation
  if (root !== undefined) return "rgw" in root.application_metadata ? undefined : specOfCopies(act.ceph, root);
  const model = sharedMetadataPool(object.spec.sharedPools ?? {}) ?? `${object.metadata.name}.rgw.meta`;
  const pool = there.find(({ pool_name }) => pool_name === model);
  return own ?? (pool && (await specOfCopies(act.ceph, pool)));
}

async function hasRootObject(kube: KubeReader, namespace: string): Promise<boolean> {
  return (await listed(kube, CephBlockPool, namespace)).some(({ spec }) => spec.name === rootPool);
}

/** The objects of a kind; none if its CRD is not installed. */
export async function listed<T extends KubeObject>(kube: KubeReader, kind: Kind<T>, namespace?: string): Promise<readonly T[]> {
  try {
    return await kube.list(kind, namespace === undefined ? {} : { namespace });
  } catch (error) {
    if (isKubeError(error, "notFound")) return [];
    throw error;
  }
}

/** Whether `.rgw.root` exists. Without it there is no realm, zonegroup or zone, and radosgw-admin must not run. */
export async function hasRootPool(ceph: Ceph): Promise<boolean> {
  return (await poolDetails(ceph)).some(({ pool_name }) => pool_name === rootPool);
}

/** Removes a zone's objects from its RADOS namespaces in shared pools. Call it while the zone exists, and after its RGWs have stopped. */
export async function purgeSharedPools(ceph: Ceph, zone: RgwZone): Promise<StepOutcome<"Deleting">> {
  const existing = new Set((await poolDetails(ceph)).map(({ pool_name }) => pool_name));
  const places = placesOf(zone).filter((place) => existing.has(poolOf(place)) && place.startsWith(`${poolOf(place)}:${zone.name}.`));
  for (const [pool, own] of Map.groupBy(places, poolOf)) {
    const namespaces = own.map((place) => place.slice(pool.length + 1));
    if (!(await purgeNamespaces(ceph, pool, namespaces)))
      return waiting("Deleting", explainZonePools(zone.name, { type: "purging", place: pool }), 500);
  }
  return done;
}

/** The pools that go with the object's zone. */
function ownPoolsOf({ metadata: { name = "" }, spec }: ZoneOwner): string[] {
  // Ceph creates the last one on demand
  const metadata = givenPool(spec.metadataPool) ? [...metadataPoolsOf(name), `${name}.rgw.dedup`] : [];
  return [...metadata, ...(givenPool(spec.dataPool) ? [dataPoolOf(name)] : [])];
}

/** The other stores and zones whose `sharedPools` name a pool that `removeZonePools` would remove. */
export async function guestsOfPools(live: KubeReader, object: ZoneOwner): Promise<Dependents[]> {
  const { namespace, uid } = object.metadata;
  const own = ownPoolsOf(object);
  const isGuest = ({ metadata, spec }: ZoneOwner) =>
    metadata.uid !== uid && namedPools(spec.sharedPools ?? {}).all.some((pool) => own.includes(pool));
  if (own.length === 0) return [];
  return objectDependents(
    [...(await listed(live, CephObjectStore, namespace)), ...(await listed(live, CephObjectZone, namespace))].filter(isGuest),
  );
}

/**
 * Removes the pools that the object's spec has created, after its zone was deleted. `.rgw.root` goes last, if no realm, zone or other object
 * needs it.
 */
export async function removeZonePools(world: ChildWorld<ZoneOwner>, act: Act): Promise<Outcome> {
  const { namespace, object } = world;
  const { ceph, live } = act;
  const own = ownPoolsOf(object);
  const ofOthers = (await poolDetails(ceph)).filter(
    (pool) => otherService(pool, "rgw") !== undefined || "rbd" in pool.application_metadata,
  );
  const outcomes = await Promise.all(
    own.filter((pool) => ofOthers.every((each) => each.pool_name !== pool)).map((pool) => removePool(ceph, pool)),
  );
  const open = outcomes.find(({ state }) => state !== "done");
  if (open !== undefined) return open;
  const root = (await poolDetails(ceph)).find(({ pool_name }) => pool_name === rootPool);
  if (root === undefined || (await isServing(poolPassOf(world, act), root))) return removeRootPool(namespace, { ceph, live });
  // no client can read it; if it is older than the object, it may have the realms of others
  const isOlder = Date.parse(root.create_time.replace(/\+0000$/, "Z")) < Date.parse(object.metadata.creationTimestamp ?? "");
  return isOlder || (await isRootNeeded(live, namespace)) ? done : removePool(ceph, rootPool);
}

async function isRootNeeded(live: KubeReader, namespace: string): Promise<boolean> {
  const users = [...(await listed(live, CephObjectStore, namespace)), ...(await listed(live, CephObjectZone, namespace))];
  return users.some(({ metadata }) => metadata.deletionTimestamp === undefined) || hasRootObject(live, namespace);
}

/** Removes `.rgw.root` if no realm, zone or other object needs it. */
export async function removeRootPool(namespace: string, { ceph, live }: Pick<Act, "ceph" | "live">): Promise<Outcome> {
  if (await isRootNeeded(live, namespace)) return done;
  if (await hasRootPool(ceph)) {
    const [{ realms }, { zones }] = await Promise.all([
      listRealms(ceph),
      radosgwAdmin<{ zones: readonly string[] }>(ceph, "zone list", {}),
    ]);
    if (realms.length + zones.length > 0) return done;
  }
  return removePool(ceph, rootPool);
}
