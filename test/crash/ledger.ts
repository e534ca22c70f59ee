import type { KubeObject } from "../../src/library/kube/object.ts";
import type { TypedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import {
  CephBlockPool,
  poolNameOf,
} from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import {
  CephBlockPoolRadosNamespace,
  placeOf,
} from "../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import {
  CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
} from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import {
  CephFilesystemSubVolumeGroup,
  groupNameOf,
} from "../../src/operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreAccount } from "../../src/operator/api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectZone } from "../../src/operator/api/ceph-object-zone/ceph-object-zone.ts";
import {
  isBoundTo,
  ObjectBucket,
  ObjectBucketClaim,
} from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../src/operator/api/object-bucket-claim/storage-class.ts";
import { isForced } from "../../src/operator/api/shared/force-deletion.ts";
import { passphraseKeyOf } from "../../src/simceph/handlers/osd-handlers.ts";
import type { SimFilesystem } from "../../src/simceph/state/sim-filesystem.ts";
import type { SimBucket, SimRealmData } from "../../src/simceph/state/sim-realm-data.ts";
import type { SimPool, SimState } from "../../src/simceph/state/sim-state.ts";
import type { Wishes } from "./wishes.ts";

/** Something that a user has in Ceph, and whether the user has asked to destroy it. */
export type Entry = readonly [what: string, isGivenUp: () => boolean];

/** One Ceph cluster, and what tells the wishes of its users. */
export interface Books {
  readonly state: SimState;
  readonly store: TypedStore;
  readonly wishes: Wishes;
}

/**
 * All that users have in a cluster. An empty pool, file system or bucket counts too, so the ledger
 * also judges workloads that store nothing. Its rules come from the manual and not from the
 * operator's checks, so that one mistake cannot pass both.
 */
export function ledgerOf(books: Books): Entry[] {
  const { pools, fsMap, realmData = [] } = books.state;
  return [
    // all realms share .rgw.root, and the entries of buckets notice the loss of a zone in it
    ...pools
      .filter(({ pool_name }) => pool_name !== ".rgw.root")
      .flatMap((pool) => poolEntries(books, pool)),
    ...[...fsMap.filesystems.values()].flatMap((filesystem) =>
      filesystemEntries(books, filesystem),
    ),
    ...[...realmData].flatMap(([realm, data]) => realmEntries(books, realm, data)),
    ...passphraseEntries(books),
  ];
}

const isAnyForced = (objects: readonly KubeObject[]) => objects.some(isForced);
const named = (name: string) => (object: KubeObject) => object.metadata.name === name;

/** The deleted objects that ask for the removal of a pool. */
function poolRequests({ state: { namespace }, wishes }: Books, name: string): KubeObject[] {
  const isOfFilesystem = (each: CephFilesystem) =>
    [metadataPoolOf(each), ...dataPoolsOf(each)].includes(name) || isPartOf(each, "-");
  const isOfGateways = (each: KubeObject) => isPartOf(each, ".rgw.");
  const isPartOf = ({ metadata }: KubeObject, separator: string) =>
    name.startsWith(`${metadata.name}${separator}`);
  const gateways = [
    ...wishes.deleted(CephObjectStore, namespace),
    ...wishes.deleted(CephObjectZone, namespace),
  ].filter(isOfGateways);
  const filesystems = wishes
    .deleted(CephFilesystem, namespace)
    .filter(isOfFilesystem)
    .filter(isDestroyed);
  return [
    ...wishes.lastDeleted(CephBlockPool, namespace, (each) => poolNameOf(each) === name),
    ...[...filesystems, ...gateways].filter(({ spec }) => spec.preservePoolsOnDelete !== true),
  ];
}

const isDestroyed = ({ spec }: CephFilesystem) => spec.preserveFilesystemOnDelete !== true;

/** The omap keys that stand for users' data, by the end of the object's name. */
const rbdData: readonly { readonly object: RegExp; readonly key: string; readonly what: string }[] =
  [
    { object: /(^|\/)rbd_directory$/, key: "id_", what: "image" },
    { object: /(^|\/)rbd_trash$/, key: "id_", what: "image in the trash" },
    { object: /(^|\/)rbd_header\./, key: "snapshot_", what: "snapshot" },
    // the peer deletes its copy as soon as an image is no longer mirrored
    { object: /(^|\/)rbd_mirroring$/, key: "image_", what: "the peer's copy of image" },
  ];

/** The first object of a file, which is named after its inode. */
const fileObject = /^[0-9a-f]{11,}\.0{8}$/;

function poolEntries(books: Books, { pool: id, pool_name: pool }: SimPool): Entry[] {
  const { state, wishes } = books;
  const pools = () => poolRequests(books, pool);
  const namespaces = (name: string) =>
    wishes.lastDeleted(
      CephBlockPoolRadosNamespace,
      state.namespace,
      (each) => placeOf(each).pool === pool && placeOf(each).namespace === name,
    );
  const objects = state.objects.get(id) ?? new Map<string, readonly string[]>();
  const contents = [...objects].flatMap(([object, keys]) => {
    const data = rbdData.find((each) => each.object.test(object));
    const namespace = object.slice(0, Math.max(0, object.indexOf("/")));
    const isGivenUp = () =>
      isAnyForced([...pools(), ...(namespace === "" ? [] : namespaces(namespace))]);
    return keys.flatMap((key): Entry[] =>
      data && key.startsWith(data.key)
        ? [[`${data.what} ${key} in ${pool}/${object}`, isGivenUp]]
        : [],
    );
  });
  const places = (objects.get("rbd_namespace") ?? []).map((key): Entry => {
    const name = key.slice("name_".length);
    // the operator replaces a RADOS namespace whose creation was interrupted
    const isIncomplete = !objects.has(`${name}/rbd_directory`);
    return [
      `RADOS namespace ${pool}/${name}`,
      () => isIncomplete || [...pools(), ...namespaces(name)].length > 0,
    ];
  });
  const files = [...objects.keys()]
    .filter((object) => fileObject.test(object))
    .map((object): Entry => [`file ${object} in pool ${pool}`, () => isAnyForced(pools())]);
  return [[`pool ${pool}`, () => pools().length > 0], ...places, ...contents, ...files];
}

function filesystemEntries(
  { state: { namespace }, wishes }: Books,
  filesystem: SimFilesystem,
): Entry[] {
  const { name, groups, subvolumes, snapshots, joinable } = filesystem;
  const owners = (group?: string): KubeObject[] => [
    ...wishes.lastDeleted(CephFilesystem, namespace, named(name)).filter(isDestroyed),
    ...wishes.lastDeleted(
      CephFilesystemSubVolumeGroup,
      namespace,
      (each) => each.spec.filesystemName === name && groupNameOf(each) === group,
    ),
  ];
  const place = (what: string, group?: string): Entry => [
    `${what}file system ${name}`,
    () => owners(group).length > 0,
  ];
  const content = (what: string, group?: string): Entry => [
    `${what} of file system ${name}`,
    () => isAnyForced(owners(group)),
  ];
  const volumes = [
    ...[...subvolumes].map((each) => content(`subvolume ${each}`)),
    ...[...groups].flatMap(([group, inGroup]) =>
      [...inGroup.subvolumes].map((each) => content(`subvolume ${group}/${each}`, group)),
    ),
  ];
  return [
    place(""),
    ...[...groups.keys()].map((group) => place(`subvolume group ${group} of `, group)),
    ...volumes,
    // nobody can mount a failed file system
    ...(joinable
      ? volumes.map(([what, isGivenUp]): Entry => [`the access to ${what}`, isGivenUp])
      : []),
    ...[...snapshots].flatMap(([path, names]) =>
      [...names].map((each) => content(`snapshot ${path}@${each}`, path.split("/")[0])),
    ),
  ];
}

/**
 * A deleted claim gives up its bucket unless its ObjectBucket or its StorageClass says Retain, or a
 * deleted class did. A claim that was never bound gives up only an empty bucket of no other claim.
 * A bucket with objects gets an hour first, unless a user ends that wait.
 */
function isGivenUpByClaim(
  { state, store, wishes }: Books,
  { bucket, owner, objects }: Pick<SimBucket, "bucket" | "owner" | "objects">,
): boolean {
  const isConfirmed = store
    .list(CephCluster, state.namespace)
    .some(({ spec }) => spec.cleanupPolicy?.confirmation === "yes-really-destroy-data");
  const hasHadItsHour = (record: ObjectBucket) =>
    record.metadata.labels?.["ceph.rook.io/released-from"] !== undefined &&
    record.spec.reclaimPolicy === "Delete" &&
    (isConfirmed || isForced(record) || wishes.ageMsOf(record) >= 3_600_000);
  const records = store
    .list(ObjectBucket)
    .filter(({ spec }) => spec.endpoint?.bucketName === bucket);
  if (records.length === 1 && records.every(hasHadItsHour)) return true;
  const givesUp = ({ spec, status }: ObjectBucket, claim: ObjectBucketClaim) => {
    if (objects > 0 && !isForced(claim) && !isConfirmed) return false;
    const storageClass = store.get(StorageClass, { name: spec.storageClassName ?? "" });
    if (spec.reclaimPolicy !== "Delete" || storageClass?.reclaimPolicy === "Retain") return false;
    if (wishes.hadRetainingClass(claim)) return false;
    const isOfOtherClaim = owner.startsWith("obc-") && !owner.endsWith(`-${claim.metadata.uid}`);
    return status?.phase === "Bound" || (objects === 0 && !isOfOtherClaim);
  };
  const claims = wishes.deleted(ObjectBucketClaim);
  return records.some((record) =>
    claims.some((claim) => isBoundTo(record, claim) && givesUp(record, claim)),
  );
}

/** A bucket is reachable while its owner and a zone of its realm exist. */
function realmEntries(
  { state, store, wishes }: Books,
  realm: string,
  { buckets, users, accounts }: SimRealmData,
): Entry[] {
  const isRealmGivenUp = () =>
    isAnyForced([
      ...wishes.deleted(CephObjectStore, state.namespace),
      ...wishes.deleted(CephObjectZone, state.namespace),
    ]);
  const hasZone = [...(state.rgw?.zones.values() ?? [])].some(
    ({ realm_id }) => realm_id === state.rgw?.realms.get(realm)?.id,
  );
  return [...buckets].flatMap(
    ([path, { bucket, owner, objects, object_lock_enabled }]): Entry[] => {
      const isOfAccount = accounts.has(owner);
      const isGivenUp = () =>
        isRealmGivenUp() ||
        isGivenUpByClaim({ state, store, wishes }, { bucket, owner, objects }) ||
        (isOfAccount && isAnyForced(wishes.deleted(CephObjectStoreAccount)));
      // another owner could not read the objects
      const itsOwner = objects > 0 ? `the owner ${owner} of ` : "the owner of ";
      const parts = [
        "",
        ...(isOfAccount || users.has(owner) ? [itsOwner] : []),
        ...(hasZone ? ["the zone of "] : []),
      ];
      const name = `bucket ${path} in realm ${realm}`;
      const entries = parts.map((part): Entry => [`${part}${name}`, isGivenUp]);
      // no claim or account can give up locked versions
      if (object_lock_enabled === true && objects > 0)
        entries.push([`the locked versions of ${name}`, isRealmGivenUp]);
      return entries;
    },
  );
}

/**
 * The mons keep the passphrase of an encrypted OSD on a host, behind a key of its own. Both may go
 * only with the OSD.
 */
function passphraseEntries({ state: { osds, entities, configKeys } }: Books): Entry[] {
  return [...osds.values()].flatMap(({ id, uuid }): Entry[] => {
    const isKept =
      configKeys.has(passphraseKeyOf({ uuid })) && entities.has(`client.osd-lockbox.${uuid}`);
    return isKept ? [[`the passphrase of osd.${id}`, () => osds.get(id)?.uuid !== uuid]] : [];
  });
}
