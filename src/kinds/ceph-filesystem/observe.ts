import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { type CephFilesystem, filesystemLabel, isMdsOf, mdsNamesOf, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { type CephVersion, compareCephVersions, parseCephVersion } from "../../ceph/ceph-version.ts";
import { daemonVersions } from "../../ceph/commands/cluster.ts";
import { type Filesystem, type FsMap, filesystemIn, fsDump } from "../../ceph/commands/fs.ts";
import { mdsVersions } from "../../ceph/commands/mds.ts";
import type { DaemonType } from "../../daemons/daemon-type.ts";
import { type CephImage, imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { hasLasted } from "../../daemons/image/has-lasted.ts";
import { lastingTypes } from "../../daemons/image/lasting-types.ts";
import { appOf, doNotReconcileLabel } from "../../daemons/labels.ts";
import { isMsgr2Only } from "../../daemons/msgr2-only.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";
import { usableSpec } from "../../daemons/usable-spec.ts";
import { Deployment, Pod } from "../../kube/kinds.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { mdsType } from "./daemon-type.ts";
import type { MdsVersions } from "./decide.ts";
import { type MdsImages, mdsImages } from "./mds-image.ts";
import { type MdsView, viewMds } from "./mds-view.ts";

export type World = ChildWorld<CephFilesystem>;

/** The state at the start of a pass. */
export interface View extends MdsImages {
  readonly map: FsMap;
  /** Undefined if it does not exist in Ceph. */
  readonly filesystem: Filesystem | undefined;
  /** All wanted MDSs in order, whether they exist or not. */
  readonly mdss: readonly MdsView[];
  /** MDSs that are no longer wanted and still have a Deployment. */
  readonly surplus: readonly MdsView[];
  /** All Deployments and Pods of the Ceph cluster. */
  readonly deployments: readonly Deployment[];
  readonly pods: readonly Pod[];
  /** Names of unmanaged MDSs: a user has set the do-not-reconcile label. */
  readonly unmanaged: ReadonlySet<string>;
  /** Whether their versions match: during an update there is only one rank. */
  readonly versions: MdsVersions;
}

/** Reads the state once for a pass. */
export async function look({ cluster, namespace, object, now, daemonTypes }: World, { kube, ceph }: Act): Promise<View> {
  const labels = { rook_cluster: namespace };
  const [map, versions, running, all, allPods] = await Promise.all([
    fsDump(ceph),
    daemonVersions(ceph),
    mdsVersions(ceph),
    kube.list(Deployment, { namespace, labels }),
    kube.list(Pod, { namespace, labels }),
  ]);
  const pods = allPods.filter((each) => appOf(each) === mdsType.app);
  const ours = all.filter(
    ({ metadata }) => metadata.labels?.["app"] === mdsType.app && metadata.labels[filesystemLabel] === nameOf(object),
  );
  const wanted = mdsNamesOf(object);
  const others = ours
    .flatMap(({ metadata }) => metadata.labels?.["mds"] ?? [])
    .filter((mds) => !wanted.includes(mds) && isMdsOf(object, mds));
  const unmanaged = new Set(
    ours.flatMap(({ metadata }) => (metadata.labels?.[doNotReconcileLabel] === undefined ? [] : (metadata.labels["mds"] ?? []))),
  );
  const types = typesBefore({ daemonTypes });
  const lasting = lastingTypes(types, { deployments: all, pods: allPods, now });
  const images = mdsImages(cluster.spec.cephVersion?.image ?? "", types, { deployments: all, versions, lasting });
  const minded = ours.filter(({ metadata }) => !unmanaged.has(metadata.labels?.["mds"] ?? ""));
  const run = minded.flatMap((deployment) => imageOfDeployment(deployment) ?? []);
  const podsOf = Map.groupBy(pods, ({ metadata }) => metadata.labels?.["mds"]);
  const isEnding = pods.some(({ metadata }) => metadata.deletionTimestamp !== undefined && isMdsOf(object, metadata.labels?.["mds"] ?? ""));
  // a tag may mean different versions on different nodes permanently
  const haveLasted = !isEnding && minded.every((each) => hasLasted(each, podsOf.get(each.metadata.labels?.["mds"]) ?? [], now));
  const filesystem = filesystemIn(map, nameOf(object));
  const members = new Set(Object.values(filesystem?.mdsmap.info ?? {}).map(({ name }) => name));
  const isCounted = (mds: string) => !unmanaged.has(mds) && (members.has(mds) || isMdsOf(object, mds));
  const viewOf = (mds: string) => viewMds(mds, ours, pods, map);
  return {
    map,
    filesystem,
    mdss: wanted.map(viewOf),
    surplus: others.map(viewOf),
    deployments: all,
    pods: allPods,
    unmanaged,
    ...images,
    versions: howVersionsGo(
      images.target,
      run,
      haveLasted ? undefined : [...running].flatMap(([mds, version]) => (isCounted(mds) ? (parseCephVersion(version) ?? []) : [])),
    ),
  };
}

/**
 * Compares the MDSs' versions. `made`: the images of the Deployments. `running`: the versions that Ceph reports, including MDSs that are
 * terminating; undefined once all MDSs have run their image long enough that no other version can appear.
 */
export function howVersionsGo(
  target: CephImage | undefined,
  made: readonly CephImage[],
  running: readonly CephVersion[] | undefined,
): MdsVersions {
  if (target !== undefined && made.some(({ label }) => label !== target.label)) return "updating";
  const [first, ...others] = [...(target === undefined ? [] : [target.version]), ...made.map(({ version }) => version), ...(running ?? [])];
  return first === undefined || others.every((each) => compareCephVersions(each, first) === 0) ? "alike" : "mixed";
}

/** Daemon types that are updated before MDSs. */
export function typesBefore({ daemonTypes }: Pick<World, "daemonTypes">): readonly DaemonType[] {
  return daemonTypes.filter(({ updateTurn }) => updateTurn < mdsType.updateTurn);
}

/** The context for building an MDS's Deployment. */
export function contextFor({
  cluster,
  namespace,
  object,
  deployments,
  operatorNamespace,
  hostAccess,
  ceph,
}: Omit<World, "now" | "name" | "owner" | "daemonTypes" | "ceph"> & {
  readonly ceph: { readonly status: { readonly fsid: string } };
}): DaemonContext {
  const spec = withDefaults(usableSpec(cluster.spec, deployments));
  return {
    namespace,
    clusterName: cluster.metadata.name ?? "",
    operatorNamespace,
    ...(hostAccess ? { hostAccess } : {}),
    owner: ownerReference(object),
    spec,
    fsid: ceph.status.fsid,
    isMsgr2Only: isMsgr2Only(spec, deployments),
  };
}
