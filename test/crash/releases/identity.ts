import { isDeepStrictEqual } from "node:util";
import { fieldsOf, type SimObject } from "../../../src/library/simkube/api/sim-object.ts";
import { adminOpsUser } from "../../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { CephConnection } from "../../../src/operator/csi/configure/ceph-connection.ts";
import type { SimClusterState } from "../../../src/simceph/sim-cluster.ts";
import type { SimState } from "../../../src/simceph/state/sim-state.ts";
import type { CrashWorld } from "../crash-world.ts";
import type { RecordedCluster } from "./recorded-cluster.ts";

/** Something that clients or data depend on, with its name. */
type Fact = readonly [name: string, value: unknown];

const named = <T>(each: Iterable<T> | undefined, fact: (it: T) => Fact): Fact[] =>
  [...(each ?? [])].map(fact);

function ofRados({
  mons,
  stretch,
  osds,
  pools,
  entities,
  configKeys,
  objects,
  fsMap,
  dashboardUsers,
}: SimState): Fact[] {
  return [
    [
      "the set of mons",
      mons.map(({ name, host, location }) => `${name} ${host} ${location}`).sort(),
    ],
    ["the stretch mode", stretch],
    [
      "the set of OSDs",
      [...osds.values()].map(({ id, uuid, location, deviceClass }) => [
        id,
        uuid,
        location,
        deviceClass,
      ]),
    ],
    [
      "the set of pools",
      pools.map(({ pool, pool_name, size, crush_rule }) => [pool, pool_name, size, crush_rule]),
    ],
    ...named(fsMap.filesystems.values(), ({ name, id, dataPools, groups, peers, scheduled }) => [
      `file system ${name}`,
      [id, dataPools, [...groups.keys()], peers, scheduled],
    ]),
    ...named(entities, ([name, { key, pendingKey }]) => [`the key of ${name}`, [key, pendingKey]]),
    ...named(dashboardUsers, ([name, password]) => [`the password of ${name}`, password]),
    // the passphrases of disks, and the keys of peers
    ...named(configKeys, ([name, value]) => [`config-key ${name}`, value]),
    // the mode, peers and schedules of mirroring, RADOS namespaces, and the grace database of NFS
    ...[...objects].flatMap(([pool, inPool]) =>
      [...inPool].flatMap(([name, keys]) =>
        named(["", ...keys], (key) => [`object ${name} ${key} in pool ${pool}`, "exists"]),
      ),
    ),
  ];
}

const isMark = (text: string) => /^ceph\.rook\.io\/(owner|adopted-by):/.test(text);

/** A user's display name and the marks of owners are left out: no client depends on them. */
function ofGateways({ rgw, realmData }: SimState): Fact[] {
  return [
    ...named(rgw?.realms, ([name, { id }]) => [`realm ${name}`, id]),
    ...named(rgw?.periods, ([name, { period_map }]) => [`the period of realm ${name}`, period_map]),
    ...named(rgw?.zonegroups, ([name, group]) => [`zonegroup ${name}`, group]),
    ...named(rgw?.zones, ([name, zone]) => [`zone ${name}`, zone]),
    ...[...(realmData ?? [])].flatMap(([realm, { users, buckets, accounts, topics }]): Fact[] => [
      [`the set of users of ${realm}`, [...users.keys()].sort()],
      [`the set of buckets of ${realm}`, [...buckets.keys()].sort()],
      ...named(users, ([name, { display_name: _name, placement_tags = [], ...user }]) => [
        `user ${name} of ${realm}`,
        {
          ...user,
          // an upgrade lets the operator's own user manage policies
          caps: user.caps.filter(({ type }) => name !== adminOpsUser || type !== "user-policy"),
          tags: placement_tags.filter((tag) => !isMark(tag)),
        },
      ]),
      ...named(buckets, ([name, bucket]) => [
        `bucket ${name} of ${realm}`,
        { ...bucket, policy: withoutAddedStatements(bucket.policy) },
      ]),
      ...named(accounts, ([id, { email = "", ...account }]) => [
        `account ${id} of ${realm}`,
        { ...account, email: isMark(email) ? "" : email },
      ]),
      ...named(topics, ([name, topic]) => [
        `topic ${name} of ${realm}`,
        { ...topic, attributes: { ...topic.attributes, "managed-by": "a later release adds it" } },
      ]),
    ]),
  ];
}

/**
 * An update gives the owner of a shared bucket access to the objects of its guests, and denies the
 * guests legal holds.
 */
function withoutAddedStatements(policy: string | undefined): object | undefined {
  if (policy === undefined) return undefined;
  const { Statement, ...rest } = JSON.parse(policy) as { Statement: { Sid?: string }[] };
  const added = /^obc-(bucket-owner$|no-legal-holds-)/;
  return { ...rest, Statement: Statement.filter(({ Sid = "" }) => !added.test(Sid)) };
}

/**
 * By kind: the fields of the spec that clients or data depend on. An object of these kinds also
 * keeps its UID.
 */
const lastingFields: Readonly<Record<string, readonly string[]>> = {
  Secret: [],
  Service: ["clusterIP"],
  PersistentVolumeClaim: ["volumeName"],
  PersistentVolume: [],
  ObjectBucketClaim: ["bucketName", "objectBucketName"],
  ObjectBucket: ["endpoint", "reclaimPolicy", "claimRef"],
};

/**
 * Keyrings and the mons' addresses are written from Ceph's keys and maps, which are compared
 * themselves. `mon_joining` of some releases only chose a new mon's timeouts, and is optional.
 */
const derivedEntries = new Set(["keyring", "mon_host", "mon_joining"]);

function ofObject({
  apiVersion,
  kind,
  metadata: { namespace = "", name = "", uid, ownerReferences = [] },
  spec,
  data,
}: SimObject): Fact[] {
  const isOfClaim = ownerReferences.some((owner) => owner.kind === "ObjectBucketClaim");
  const fields =
    apiVersion === CephConnection.apiVersion ? ["monitors"] : isOfClaim ? [] : lastingFields[kind];
  if (fields === undefined) return [];
  const what = `${kind} ${namespace}/${name}`;
  const entries = Object.entries(fieldsOf(data)).filter(([key]) => !derivedEntries.has(key));
  return [
    [what, [uid, ...fields.map((field) => fieldsOf(spec)[field])]],
    ...named(entries, ([key, value]) => [`${key} of ${what}`, value]),
  ];
}

function identityOf(
  { ceph, disks, folders }: Omit<SimClusterState, "store">,
  objects: readonly SimObject[],
): Map<string, unknown> {
  const facts: Fact[] = [
    ["the fsid", [...ceph.keys()]],
    ...[...ceph.values()].flatMap((state) =>
      named([...ofRados(state), ...ofGateways(state)], ([name, value]) => [
        `${name} in ${state.namespace}`,
        value,
      ]),
    ),
    ...named(disks, ([name, { content, passphrase }]) => [
      `disk ${name}`,
      [...["fsid", "uuid", "lvm", "usedMiB"].map((field) => fieldsOf(content)[field]), passphrase],
    ]),
    ...[...folders].flatMap(([node, paths]) =>
      named(paths.keys(), (path) => [`folder ${path} of ${node}`, "exists"]),
    ),
    ...objects.flatMap(ofObject),
  ];
  // a record is JSON, which has no undefined fields
  return new Map(facts.map(([name, value]) => [name, JSON.parse(JSON.stringify([value]))]));
}

/**
 * A sentence for each thing of the recorded cluster that clients or data depend on, and that the
 * world has lost or changed.
 */
export function changedIdentity(
  { sim }: Pick<CrashWorld, "sim">,
  cluster: RecordedCluster,
): string[] {
  const objects = sim.store.resources().flatMap((resource) => sim.store.list(resource));
  const now = identityOf(
    { ceph: sim.ceph.save(), disks: sim.disks.save(), folders: sim.folders.save() },
    objects,
  );
  return [...identityOf(cluster, cluster.objects)].flatMap(([what, was]) =>
    isDeepStrictEqual(now.get(what), was)
      ? []
      : `${what} ${now.has(what) ? "has changed" : "is gone"}`,
  );
}
