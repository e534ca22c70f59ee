import { applicationOf, CephBlockPool, poolNameOf } from "../../src/api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace, placeOf } from "../../src/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { CephClient, secretNameOf, userOf } from "../../src/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../src/api/ceph-cluster/ceph-cluster.ts";
import {
  CephFilesystem,
  dataPoolsOf,
  isMdsOf,
  metadataPoolOf,
  nameOf,
  ranksOf,
  standbysOf,
} from "../../src/api/ceph-filesystem/ceph-filesystem.ts";
import {
  CephFilesystemSubVolumeGroup,
  groupNameOf,
  pinsOf,
  quotaOf,
} from "../../src/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { doNotReconcileLabel } from "../../src/daemons/labels.ts";
import { Deployment, Secret } from "../../src/kube/kinds.ts";
import type { Kind, KubeObject } from "../../src/kube/object.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import { majority, type SimState } from "../../src/simceph/state/sim-state.ts";
import { fieldsOf } from "../../src/simkube/api/sim-object.ts";
import { typedStore } from "../../src/simkube/controllers/sim-kinds.ts";
import type { LiveDaemons } from "./live-daemons.ts";
import { brokenOfPool } from "./pool-promises.ts";

/** Something that Ready says and that is not so. */
export interface BrokenPromise {
  /** `CephBlockPool a is Ready, but there is no pool a` */
  readonly what: string;
  readonly toldBy: Teller;
}

/**
 * Who tells: Kubernetes at once, or of a node's loss after a while; what only Ceph knows is seen when it is asked next, which the CephCluster's
 * pass does less often than those of what is in it.
 */
export type Teller = "kubernetes" | "lostNode" | "cephToCluster" | "cephToChild";

/** What there is in one namespace, as it is in truth. */
interface Look {
  readonly sim: SimCluster;
  readonly namespace: string;
  readonly state: SimState | undefined;
  readonly live: LiveDaemons;
}

type Broken = readonly (readonly [what: string, toldBy: "kubernetes" | "lostNode" | "ceph"])[];

/** What Ready of a kind promises. */
interface KindPromises<T extends KubeObject = KubeObject> {
  readonly kind: Kind<T>;
  /** What of it is not so of an object that says that it is Ready. */
  brokenBy(this: void, object: T, look: Look): Broken;
}

const promisesOf = <T extends KubeObject>(kind: Kind<T>, brokenBy: KindPromises<T>["brokenBy"]): KindPromises => ({ kind, brokenBy });

/** One entry a kind that the operator reconciles. */
export const promises: readonly KindPromises[] = [
  promisesOf(CephCluster, ofCluster),
  promisesOf(CephBlockPool, ofPool),
  promisesOf(CephBlockPoolRadosNamespace, ofRadosNamespace),
  promisesOf(CephFilesystem, ofFilesystem),
  promisesOf(CephClient, ofClient),
  promisesOf(CephFilesystemSubVolumeGroup, ofGroup),
];

/** Every promise that is broken now, of every object of every kind that says that it is Ready. */
export function brokenPromises(sim: SimCluster, liveIn: (namespace: string) => LiveDaemons): BrokenPromise[] {
  const store = typedStore(sim.store);
  const looks = new Map<string, Look>();
  const lookAt = (namespace: string): Look => {
    const known = looks.get(namespace);
    if (known !== undefined) return known;
    const made: Look = { sim, namespace, state: sim.ceph.state(namespace), live: liveIn(namespace) };
    looks.set(namespace, made);
    return made;
  };
  const judge = <T extends KubeObject>(object: T, brokenBy: (object: T, look: Look) => Broken): BrokenPromise[] => {
    if (!isJudged(object)) return [];
    const { namespace = "", name = "", generation } = object.metadata;
    const observed = fieldsOf((object as { readonly status?: unknown }).status)["observedGeneration"];
    const broken: Broken = observed === generation ? brokenBy(object, lookAt(namespace)) : [["its spec has changed since", "kubernetes"]];
    const ceph = object.kind === CephCluster.kind ? "cephToCluster" : "cephToChild";
    return broken.map(([what, teller]) => ({
      what: `${object.kind ?? ""} ${name} is Ready, but ${what}`,
      toldBy: teller === "ceph" ? ceph : teller,
    }));
  };
  return promises.flatMap(({ kind, brokenBy }) => store.list(kind).flatMap((object) => judge(object, brokenBy)));
}

/** Whether it says that it is Ready; one that is to be left alone, or that the operator has let go, says what was so then. */
function isJudged(object: KubeObject & { readonly status?: unknown }): boolean {
  const { metadata } = object;
  const isLetGo = metadata.deletionTimestamp !== undefined && metadata.finalizers?.some((each) => each.endsWith(".ceph.rook.io")) !== true;
  return readyOf(object).status === "True" && metadata.labels?.[doNotReconcileLabel] === undefined && !isLetGo;
}

function readyOf({ status }: KubeObject & { readonly status?: unknown }): { readonly status: unknown; readonly message: string } {
  const conditions = fieldsOf(status)["conditions"];
  const ready = Array.isArray(conditions) ? conditions.map(fieldsOf).find((c) => c["type"] === "Ready") : undefined;
  const message = ready?.["message"];
  return { status: ready?.["status"], message: typeof message === "string" ? message : "" };
}

function ofCluster(cluster: CephCluster, look: Look): Broken {
  const { state, live } = look;
  if (state === undefined) return [["there is no Ceph", "kubernetes"]];
  const mons = live.of("mon");
  const osds = live.of("osd");
  const mgrs = cluster.spec.mgr?.count || 1;
  const wantedMons = cluster.spec.mon?.count || 3;
  return [
    ...(state.mons.length === wantedMons
      ? []
      : ([[`${state.mons.length} mons are in the monmap, not ${wantedMons}`, "kubernetes"]] as const)),
    ...state.mons.flatMap(({ name }): Broken => (mons.has(name) ? [] : [[`mon ${name} does not run`, live.toldBy]])),
    ...(live.of("mgr").size < mgrs ? ([[`${live.of("mgr").size} of ${mgrs} mgrs run`, live.toldBy]] as const) : []),
    ...[...state.osds.values()].flatMap((osd): Broken => {
      // comes of a later look at devices
      if (osd.upFrom === 0) return [];
      if (!osds.has(String(osd.id))) return [[`osd.${osd.id} does not run`, live.toldBy]];
      return osd.up && osd.in ? [] : [[`osd.${osd.id} is not up and in`, "ceph"]];
    }),
    ...otherVersions(cluster, look),
    ...deploymentsOf(look, cluster),
  ];
}

/** Daemons of the cluster that run another version than its image; one that is to be left alone keeps its own. */
function otherVersions({ spec }: CephCluster, { sim, namespace, live }: Look): Broken {
  const wanted = versionOf(spec.cephVersion?.image);
  return (["mon", "mgr", "osd"] as const).flatMap((type) =>
    [...live.of(type)].flatMap(([id, pod]): Broken => {
      const version = versionOf(pod.spec?.containers[0]?.image);
      if (version === wanted) return [];
      const deployment = typedStore(sim.store).get(Deployment, { namespace, name: `rook-ceph-${type}-${id}` });
      if (deployment?.metadata.labels?.[doNotReconcileLabel] !== undefined) return [];
      return [[`${type}.${id} runs ${version}, not ${wanted}`, live.toldBy]];
    }),
  );
}

/** `20.2.4` of `quay.io/ceph/ceph:v20.2.4`: in the simulation each image has its version for a tag. */
const versionOf = (image = "no image"): string => /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1] ?? image;

/** Deployments of daemons of an owner that do not have what they ask for. Ready promises nothing of helpers, such as crash collectors. */
function deploymentsOf({ sim, namespace }: Look, owner: KubeObject): Broken {
  return typedStore(sim.store)
    .list(Deployment, namespace)
    .flatMap(({ metadata, spec, status }): Broken => {
      if (metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) !== true) return [];
      if (metadata.labels?.[doNotReconcileLabel] !== undefined) return [];
      if (spec?.template.metadata?.labels?.["ceph_daemon_type"] === undefined) return [];
      const runs = (status?.availableReplicas ?? 0) >= (spec.replicas ?? 1) && (spec.replicas ?? 1) > 0;
      return runs ? [] : [[`Deployment ${metadata.name ?? ""} has no Pod that runs`, "kubernetes"]];
    });
}

/** Ceph serves nobody where no majority of its mons runs. */
function isSilent({ state, live }: Look): boolean {
  if (state === undefined) return true;
  const running = live.of("mon");
  return state.mons.filter(({ name }) => running.has(name)).length < majority(state.mons.length);
}

function ofPool(pool: CephBlockPool, look: Look): Broken {
  if (look.state === undefined || isSilent(look)) return [["its Ceph does not answer", "ceph"]];
  const asked = { name: poolNameOf(pool), application: applicationOf(pool), spec: pool.spec, said: readyOf(pool).message };
  return brokenOfPool(look.state, asked).map((what) => [what, "ceph"]);
}

function ofRadosNamespace(object: CephBlockPoolRadosNamespace, { state, ...look }: Look): Broken {
  if (state === undefined || isSilent({ state, ...look })) return [["its Ceph does not answer", "ceph"]];
  const { pool, namespace } = placeOf(object);
  const found = state.pools.find(({ pool_name }) => pool_name === pool);
  if (found === undefined) return [["its pool is not there", "ceph"]];
  const isThere = namespace === "" || state.objects.get(found.pool)?.get("rbd_namespace")?.includes(`name_${namespace}`) === true;
  return isThere ? [] : [["there is no such namespace", "ceph"]];
}

function ofFilesystem(filesystem: CephFilesystem, look: Look): Broken {
  const { state, live } = look;
  if (state === undefined || isSilent(look)) return [["its Ceph does not answer", "ceph"]];
  const found = state.fsMap.filesystems.get(nameOf(filesystem));
  if (found === undefined) return [["there is no such file system", "ceph"]];
  const running = live.of("mds");
  const mdss = state.fsMap.mdss.filter(({ name }) => isMdsOf(filesystem, name) && running.has(name));
  const active = mdss.filter((mds) => mds.state === "active" && mds.filesystem === found.name).length;
  const standbys = mdss.filter((mds) => mds.state.startsWith("standby")).length;
  const names = dataPoolsOf(filesystem);
  const { metadataPool, dataPools } = filesystem.spec;
  // without data pools, the spec adopts a file system with the pools that it has
  const pools = names.length === 0 ? [] : [{ name: metadataPoolOf(filesystem), spec: metadataPool ?? {} }];
  pools.push(...(dataPools ?? []).map((spec, index) => ({ name: names[index] ?? "", spec })));
  const { message: said } = readyOf(filesystem);
  return [
    ...pools.flatMap((pool) =>
      brokenOfPool(state, { ...pool, application: "cephfs", said }).map((what) => [`${what} (${pool.name})`, "ceph"] as const),
    ),
    ...(active === ranksOf(filesystem) ? [] : ([[`${active} of ${ranksOf(filesystem)} ranks are served`, "ceph"]] as const)),
    ...(standbys >= standbysOf(filesystem) ? [] : ([[`${standbys} of ${standbysOf(filesystem)} MDSs stand by`, "ceph"]] as const)),
    ...deploymentsOf(look, filesystem),
  ];
}

function ofClient(client: CephClient, look: Look): Broken {
  const { sim, namespace, state } = look;
  if (state === undefined || isSilent(look)) return [["its Ceph does not answer", "ceph"]];
  const entity = state.entities.get(`client.${userOf(client)}`);
  if (entity === undefined) return [["there is no such user", "ceph"]];
  const wanted = Object.entries(client.spec.caps);
  const isAsAsked = wanted.length === Object.keys(entity.caps).length && wanted.every(([name, cap]) => entity.caps[name] === cap);
  const secret = typedStore(sim.store).get(Secret, { namespace, name: secretNameOf(client) });
  const key = Buffer.from(secret?.data?.["userKey"] ?? "", "base64").toString();
  return [
    ...(isAsAsked ? [] : ([["its user has other capabilities", "ceph"]] as const)),
    ...secretOf(client.spec.removeSecret === true, secret, key === entity.key),
  ];
}

function secretOf(isUnwanted: boolean, secret: Secret | undefined, isSame: boolean): Broken {
  if (isUnwanted) return [];
  if (secret === undefined) return [["its Secret is not there", "kubernetes"]];
  return isSame ? [] : [["its Secret has not the key that Ceph has", "ceph"]];
}

function ofGroup(group: CephFilesystemSubVolumeGroup, look: Look): Broken {
  if (look.state === undefined || isSilent(look)) return [["its Ceph does not answer", "ceph"]];
  const filesystem = look.state.fsMap.filesystems.get(group.spec.filesystemName);
  if (filesystem === undefined) return [["its file system is not there", "ceph"]];
  const found = filesystem.groups.get(groupNameOf(group));
  if (found === undefined) return [["there is no such group", "ceph"]];
  const wanted = quotaOf(group);
  const pins = pinsOf(group);
  return [
    // a quota is not set below what the group holds, and here it holds nothing
    ...((found.quota ?? "infinite") === wanted ? [] : ([[`its quota is ${found.quota ?? "infinite"}`, "ceph"]] as const)),
    ...(["export", "distributed", "random"] as const).flatMap(
      (type): Broken => (found.pins[type] === pins[type] ? [] : [[`its pin ${type} is ${found.pins[type]}, not ${pins[type]}`, "ceph"]]),
    ),
  ];
}
