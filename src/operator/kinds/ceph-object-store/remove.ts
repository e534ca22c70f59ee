import {
  Deployment,
  type KubeObject,
  type KubeReader,
  type ObjectKey,
} from "../../../library/kube/index.ts";
import { CephObjectRealm } from "../../api/ceph-object-realm/ceph-object-realm.ts";
import {
  allowsUsersIn,
  CephObjectStore,
  isExternal,
  joinedZoneOf,
  names,
  ownSiteOf,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  CephObjectStoreUser,
  storeOfUser,
} from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { CephObjectZone } from "../../api/ceph-object-zone/ceph-object-zone.ts";
import { getIfInstalled, listIfInstalled } from "../../api/if-installed.ts";
import {
  bindingOf,
  isBoundTo,
  ObjectBucket,
  ObjectBucketClaim,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import {
  purgeCommandFor,
  type ReleasedBucket,
  releasedBucketOf,
} from "../../api/object-bucket-claim/released-bucket.ts";
import { isForced } from "../../api/shared/force-deletion.ts";
import { givenPool, sharesPools } from "../../api/shared/zone-pools.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { removeDaemonUser } from "../../ceph/commands/auth.ts";
import { configDump, configRemove } from "../../ceph/commands/config.ts";
import { getPeriod } from "../../ceph/commands/rgw.ts";
import { deleteZone } from "../../ceph/commands/rgw-multisite.ts";
import { listBuckets } from "../../ceph/gateway/buckets.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import { type Dependents, sayAllDependents } from "../../reconciler/deletion/dependents.ts";
import {
  deletionOf,
  type Evidence,
  gate,
  leaveOrWait,
  type Permission,
  type Proof,
  type Refusal,
} from "../../reconciler/deletion/gate.ts";
import { done, recheck, type StepOutcome, waiting } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { findGateway } from "../../rgw/find-gateway.ts";
import {
  committedGroupOf,
  followerDependents,
  followersOf,
  storesOfZone,
} from "../../rgw/joined-site.ts";
import { removeRealmOf } from "../../rgw/remove-realm.ts";
import {
  bucketDependents,
  bucketPlaces,
  bucketsIn,
  waitForDependents,
} from "../../rgw/zone-buckets.ts";
import {
  deletionOfZone,
  guestsOfPools,
  ownershipWithoutRoot,
  purgeSharedPools,
  removeZonePools,
} from "../../rgw/zone-pools.ts";
import { explainStore } from "./explain.ts";
import { gatewaysLeft } from "./gateways-left.ts";
import { attempt, type World } from "./observe.ts";
import { ownOptions } from "./options.ts";
import type { StoreReason } from "./reasons.ts";
import { isOfOthers, type ZoneState, zoneStateOf } from "./site.ts";
import { dashboardOptions, isByRealm } from "./users.ts";

/**
 * What needs the store's RGWs, whether or not its data stays. What needs data that goes is evidence
 * for the gate, in `removeStore`.
 */
export async function storeDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const { object } = world;
  // a blocked deletion asks every few seconds, and there may be thousands of claims: only
  // `removeStore` asks the API server
  const clients = await clientsOf(world, act.kube);
  if (isExternal(object) || isForced(object) || mayGo(await titleOf(world, act.kube)))
    return clients;
  return [...clients, ...(await servedOnlyBy(world, act))];
}

/**
 * The users and accounts of the store; and unless it is forced, its bound claims and the buckets
 * that wait for their purge. Without RGWs, neither keys nor buckets could be removed.
 */
async function clientsOf(
  { object, namespace, name }: World,
  kube: KubeReader,
): Promise<Dependents[]> {
  const isThis = (store: ObjectKey | undefined) =>
    store?.namespace === namespace && store.name === name;
  const users = (await listIfInstalled(kube, CephObjectStoreUser)).filter(
    (user) => isThis(storeOfUser(user)) && allowsUsersIn(object, user.metadata.namespace),
  );
  const accounts = (await listIfInstalled(kube, CephObjectStoreAccount, namespace)).filter(
    ({ spec }) => spec.store === name,
  );
  const allRecords = isForced(object) ? [] : await listIfInstalled(kube, ObjectBucket);
  const records = allRecords.filter((record) => isThis(bindingOf(record)?.store));
  const released = allRecords
    .flatMap((record) => releasedBucketOf(record) ?? [])
    .filter(({ store }) => isThis(store));
  const byName = Map.groupBy(records, ({ spec }) => spec.claimRef?.["name"]);
  const claims = (
    records.length === 0 ? [] : await listIfInstalled(kube, ObjectBucketClaim)
  ).filter((claim) => byName.get(claim.metadata.name)?.some((record) => isBoundTo(record, claim)));
  const shown = ({ metadata }: KubeObject) =>
    (metadata.namespace === namespace ? "" : `${metadata.namespace}/`) + metadata.name;
  const objects = [
    ...Map.groupBy<string, KubeObject>([...users, ...accounts, ...claims], ({ kind }) => kind),
  ].map(([what, all]) => ({
    what,
    count: all.length,
    names: all.map(shown).sort(),
  }));
  return [...objects, ...releasedDependents(released)];
}

function releasedDependents(released: readonly ReleasedBucket[]): Dependents[] {
  if (released.length === 0) return [];
  const sorted = released.toSorted((a, b) => a.bucket.localeCompare(b.bucket));
  // a message lists no more names than these
  const command = purgeCommandFor(sorted.slice(0, 10).map(({ record }) => record.metadata.name));
  return [
    {
      what: "buckets of deleted claims",
      count: sorted.length,
      names: sorted.map(({ bucket }) => bucket),
      remedy: `the operator deletes each of these buckets an hour after its claim; to delete them now, run ${command}`,
    },
  ];
}

/** Undefined if the store has no clients. */
async function waitForClients(world: World, live: KubeReader): Promise<Refusal | undefined> {
  const dependents = await clientsOf(world, live);
  if (dependents.length === 0) return undefined;
  return {
    state: "blocked",
    reason: "ObjectHasDependents",
    message: sayAllDependents(dependents),
    recheckAfterMs: recheck.change,
    dependents,
  };
}

/** The zones and buckets that no other RGW serves, of a store whose data stays. */
async function servedOnlyBy(world: World, act: Act): Promise<Dependents[]> {
  const state = await zoneStateOf(world, act);
  const role = await roleOf(act.ceph, state);
  if (state.type !== "there" || role === undefined) return [];
  const isJoined = joinedZoneOf(world.object) !== undefined;
  const stores = isJoined ? await storesOfZone(act.live, world.namespace, state.site) : [];
  if (stores.some(({ metadata }) => metadata.deletionTimestamp === undefined)) return [];
  // the master zone has the buckets of the others
  const buckets =
    isJoined && !role.isMaster
      ? []
      : ((await bucketsByGateway(world, act)) ?? (await bucketsInPools(world, act, state)));
  return [...role.followers, ...bucketDependents(buckets ?? [])];
}

/**
 * The place of the zone in its realm; undefined if no period has it, so that no RGW has served it.
 */
async function roleOf(
  ceph: Ceph,
  state: ZoneState,
): Promise<{ readonly isMaster: boolean; readonly followers: Dependents[] } | undefined> {
  if (state.type !== "there") return undefined;
  const { id } = state.zone;
  const period = await getPeriod(ceph, state.site.realm);
  const group = committedGroupOf(period, id);
  return (
    period &&
    group && {
      isMaster: period.master_zone === id,
      followers: followerDependents(followersOf(id, group, period)),
    }
  );
}

/** Undefined if no RGW answers. */
async function bucketsByGateway(
  { object, deployments, name }: World,
  act: Act,
): Promise<readonly string[] | undefined> {
  const runs = deployments.some(
    (each) => each.metadata.name === names.deployment(name) && presenceOf(each).isUp,
  );
  const gateway = runs ? (await findGateway(act.kube, object)).found : undefined;
  const result = gateway && (await attempt(listBuckets(act.ceph, gateway)));
  return result !== undefined && "answer" in result ? result.answer : undefined;
}

/** Undefined if Ceph cannot tell. Without the zone, its places are not known. */
async function bucketsInPools(
  world: World,
  act: Act,
  { type, zone }: ZoneState,
): Promise<readonly string[] | undefined> {
  if (type === "unreadable") return undefined;
  return bucketsIn(
    poolPassOf(world, act),
    bucketPlaces(zone?.name ?? world.name, world.object.spec, zone),
  );
}

type Title = Pick<Evidence, "request" | "ownership">;

const mayGo = ({ request, ownership }: Title) => "yes" in request && "yes" in ownership;

/** What Kubernetes says about deleting the store's zone and pools with it. */
async function titleOf({ object, namespace, name }: World, kube: KubeReader): Promise<Title> {
  const { spec } = object;
  const isPreserved =
    spec.preservePoolsOnDelete ||
    (sharesPools(spec) && spec.sharedPools?.preserveRadosNamespaceDataOnDelete);
  const servesAgain = "a new store of this name serves the data again";
  const request = isPreserved
    ? { no: "its spec preserves them", wayOut: servesAgain }
    : deletionOf(object);
  const of = (manager: string): Title => ({
    request,
    ownership: { no: `${manager} manages the data`, wayOut: "it stays as long as that object" },
  });
  const joined = joinedZoneOf(object);
  if (joined !== undefined) return of(`CephObjectZone ${joined}`);
  if (!sharesPools(spec) && !(givenPool(spec.metadataPool) ?? givenPool(spec.dataPool)))
    return { request, ownership: { no: "its pools existed before it", wayOut: servesAgain } };
  const manager =
    (await getIfInstalled(kube, CephObjectZone, namespace, name)) ??
    (await getIfInstalled(kube, CephObjectRealm, namespace, name));
  return manager === undefined
    ? { request, ownership: { yes: "no other object manages them" } }
    : of(`${manager.kind} ${name}`);
}

/** What Ceph says about whose zone it is; undefined if that agrees with Kubernetes. */
async function ownershipInCeph(
  { object, name }: World,
  { ceph }: Act,
  { type }: ZoneState,
): Promise<Proof | undefined> {
  if (type === "foreign")
    return { no: `zone ${name} belongs to another realm`, wayOut: "it stays with its pools" };
  return type === "unreadable" ? ownershipWithoutRoot(ceph, object) : undefined;
}

/** Removes the RGWs, and then the store's zone, pools and realm, unless they are to stay. */
export async function removeStore(
  world: World,
  act: Act,
): Promise<StepOutcome<StoreReason> | Refusal> {
  const { object, namespace, name } = world;
  const { ceph, live, kube } = act;
  if (isExternal(object)) return (await waitForClients(world, live)) ?? done;
  // this comes before the evidence: as long as an RGW runs, it can create a bucket
  const key = { namespace, name: names.deployment(name) };
  const uid = (await live.get(Deployment, key))?.metadata.uid;
  const left = uid === undefined ? await gatewaysLeft(world, act) : {};
  const haveEnded = left === undefined;

  const title = await titleOf(world, live);
  const state: ZoneState = mayGo(title) ? await zoneStateOf(world, act) : { type: "noRoot" };
  const permit = await gate(act, {
    what: `delete the zone and the pools of store ${name}`,
    request: mayGo(title) ? await deletionOfZone(ceph, object) : title.request,
    ownership: (await ownershipInCeph(world, act, state)) ?? title.ownership,
    dependents: () => guestsOfPools(world, act),
    contents: async () => {
      const role = await roleOf(ceph, state);
      const shown =
        role === undefined || haveEnded ? undefined : await bucketsByGateway(world, act);
      return [
        ...(role?.followers ?? []),
        ...bucketDependents(shown ?? (await bucketsInPools(world, act, state))),
      ];
    },
    isForced: isForced(object),
  });
  // the RGWs stay meanwhile
  if (permit.state !== "permitted" && permit.dependents.length > 0)
    return waitForDependents(name, permit);
  const inUse = await waitForClients(world, live);
  if (inUse !== undefined) return inUse;
  if (uid !== undefined) await kube.delete(Deployment, key, { uid });
  if (!haveEnded)
    return waiting(
      "Deleting",
      explainStore(object, { type: "endingGateways", ...left }),
      left.stuck ? recheck.slowWork : recheck.change,
    );

  const outcome =
    permit.state === "permitted"
      ? await removeData(world, act, permit, state)
      : leaveOrWait(act, permit);
  if (outcome.state !== "done") return outcome;
  const entity = names.entity(name);
  await Promise.all(
    (await ownOptions(world, ceph)).map((option) => configRemove(ceph, entity, option.name)),
  );
  if (
    (await live.list(CephObjectStore, { namespace })).every(
      ({ metadata }) => metadata.deletionTimestamp !== undefined,
    )
  )
    await removeDashboardKeys(ceph);
  await removeDaemonUser(ceph, entity);
  return done;
}

async function removeData(
  world: World,
  act: Act,
  permit: Permission,
  state: ZoneState,
): Promise<StepOutcome<StoreReason>> {
  const { object } = world;
  const site = ownSiteOf(object);
  if (state.type === "there") {
    const mayPurge = object.spec.sharedPools?.preserveRadosNamespaceDataOnDelete !== true;
    const purged = mayPurge
      ? await purgeSharedPools(poolPassOf(world, act), permit, state.zone, isForced(object))
      : done;
    if (purged.state !== "done") return purged;
    await deleteZone(permit, site);
  }
  const isReadable = state.type === "there" || state.type === "absent";
  if (isReadable && !isOfOthers(await getPeriod(act.ceph, site.realm), site))
    await removeRealmOf(world, act);
  return removeZonePools(world, act, permit);
}

async function removeDashboardKeys(ceph: Ceph): Promise<void> {
  const own: readonly string[] = Object.values(dashboardOptions);
  const options = (await configDump(ceph)).filter(
    (each) => each.section === "mgr" && own.includes(each.name) && !isByRealm(each),
  );
  await Promise.all(options.map(({ name }) => configRemove(ceph, "mgr", name)));
}
