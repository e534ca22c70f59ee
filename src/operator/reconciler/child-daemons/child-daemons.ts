import {
  Deployment,
  Job,
  type Kind,
  type KubeObject,
  type KubeReader,
  type Named,
  Pod,
  type PodDisruptionBudget,
  type Stored,
  specVersionOf,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { daemonVersions } from "../../ceph/commands/cluster.ts";
import type { CappedDaemonType } from "../../daemons/daemon-type.ts";
import { type BuiltImage, daemonFinder } from "../../daemons/image/daemon-images.ts";
import { lastingTypes } from "../../daemons/image/lasting-types.ts";
import { type LaterImages, laterImages } from "../../daemons/image/later-images.ts";
import { readKeyGenerations } from "../../daemons/keys/key-record.ts";
import { type Rotation, rotationOf } from "../../daemons/keys/key-rotation.ts";
import { isMsgr2Only } from "../../daemons/msgr2-only.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";
import { usableSpec } from "../../daemons/usable-spec.ts";
import { isOverrideUnreadable } from "../cluster-access/cluster-hazards.ts";
import { type ReadKind } from "../kind-definition.ts";
import type { Act, ChildWorld } from "../pass/pass.ts";

/** What a kind with daemons reads to follow them. */
export const daemonReads: readonly ReadKind[] = [
  { kind: Deployment, where: "homes", isLabelled: true },
  { kind: Job, where: "homes", isLabelled: true },
  { kind: Pod, where: "homes", isLabelled: true },
];

/** The daemons that each object of a kind runs; `R` are the kind's reasons for them. */
export interface ChildDaemons<T extends KubeObject, R extends string = string> {
  readonly kind: Kind<T>;
  readonly type: CappedDaemonType;
  /** For messages: `MDSs`. */
  readonly plural: string;
  /** `noImage`: the image of the mons is not known yet. */
  readonly reasons: { readonly noImage: R; readonly starting: R; readonly updating: R };
  /** The ids of the daemons that an object wants: `myfs-a`. */
  readonly ids: (object: T) => readonly string[];
  /** Labels by which the Deployments of one object differ from others of their type. */
  readonly labels: (object: T) => Readonly<Record<string, string>>;
  /** The name of the Secret with a daemon's key. */
  readonly keyring: (id: string) => string;
  /** The owner in `context` is the object. */
  readonly deployment: (
    context: DaemonContext,
    object: T,
    id: string,
    image: BuiltImage,
  ) => Named<Deployment>;
}

/** The PodDisruptionBudget of an object's daemons; `wanted` is undefined if they need none now. */
export interface DaemonBudget {
  readonly name: string;
  readonly wanted: PodDisruptionBudget | undefined;
}

/** What a pass has seen of an object's daemons. */
export interface DaemonsSeen extends LaterImages {
  readonly context: DaemonContext;
  /**
   * The keys that they should get; undefined if the CephCluster requests no rotation, or the
   * versions allow none now.
   */
  readonly rotation: Rotation | undefined;
  /** All Deployments and Pods of the Ceph cluster. */
  readonly deployments: readonly Stored<Deployment>[];
  readonly pods: readonly Stored<Pod>[];
  /** The Deployments of the object's daemons, wanted or not. */
  readonly own: readonly Stored<Deployment>[];
  /** Ids of those that have the do-not-reconcile label, or that a user has put to sleep. */
  readonly unmanaged: ReadonlySet<string>;
  /** While true, no daemon that runs is restarted, and none gets a new key. */
  readonly isOverrideUnreadable: boolean;
  /**
   * Whether the objects that decide about the daemons' image are unchanged on the API server: the
   * CephCluster, the object and the Deployments. A cache may be behind, and daemons of two Ceph
   * releases must not meet because of old data. Only the first call asks: later changes by the pass
   * itself do not mean that the cache is behind.
   */
  readonly isAsSeen: () => Promise<boolean>;
}

/** Reads the daemons of an object, and decides their image. */
export async function observeDaemons<T extends KubeObject>(
  world: ChildWorld<T>,
  { kube, live, ceph }: Act,
  { kind, type, labels }: Pick<ChildDaemons<T>, "kind" | "type" | "labels">,
): Promise<DaemonsSeen> {
  const { namespace, name, object, cluster, now } = world;
  const ofCluster = { namespace, labels: { rook_cluster: namespace } };
  const [versions, deployments, pods] = await Promise.all([
    daemonVersions(ceph),
    kube.list(Deployment, ofCluster),
    kube.list(Pod, ofCluster),
  ]);
  const earlier = world.daemonTypes.filter(({ updateTurn }) => updateTurn < type.updateTurn);
  const findEarlier = daemonFinder(earlier);
  const find = daemonFinder([type]);
  const ownLabels = Object.entries({ app: type.app, ...labels(object) });
  const isOwn = ({ metadata }: Deployment) =>
    ownLabels.every(([label, value]) => metadata.labels?.[label] === value);
  const own = deployments.filter(isOwn);
  const compare = async (): Promise<boolean> => {
    const [liveCluster, liveObject, liveDeployments] = await Promise.all([
      live.get(CephCluster, { namespace, name: cluster.metadata.name }),
      live.get(kind, { namespace, name }),
      live.list(Deployment, ofCluster),
    ]);
    if (liveCluster === undefined || liveObject === undefined) return false;
    const tellsImage = (each: Deployment) => findEarlier(each) !== undefined || isOwn(each);
    const seen = [cluster, object, ...deployments.filter(tellsImage)].map(specVersionOf);
    const versions = new Set(
      [liveCluster, liveObject, ...liveDeployments.filter(tellsImage)].map(specVersionOf),
    );
    return versions.size === seen.length && seen.every((each) => versions.has(each));
  };
  let compared: Promise<boolean> | undefined;
  const lasting = lastingTypes(earlier, { deployments, pods, now });
  const images = laterImages(cluster.spec.cephVersion?.image ?? "", earlier, {
    deployments,
    versions,
    lasting,
  });
  const context = await contextOf(kube, world, world.ceph.status.fsid);
  return {
    ...images,
    context,
    rotation: rotationOf(context.spec.security.cephx.daemon, images.plan, versions),
    deployments,
    pods,
    own,
    unmanaged: new Set(own.filter(isUnmanaged).flatMap((each) => find(each)?.id ?? [])),
    isOverrideUnreadable: await isOverrideUnreadable(kube, cluster),
    isAsSeen: () => (compared ??= compare()),
  };
}

/** What Rook has written about the keys of an object's daemons. */
export function keyStatusOf({
  status,
}: KubeObject & { readonly status?: { readonly cephx?: { readonly daemon?: unknown } } }): unknown {
  return status?.cephx?.daemon;
}

async function contextOf(
  kube: KubeReader,
  world: Pick<
    ChildWorld,
    "cluster" | "namespace" | "object" | "deployments" | "operatorNamespace" | "hostAccess"
  >,
  fsid: string,
): Promise<DaemonContext> {
  const { cluster, namespace, object, deployments, operatorNamespace, hostAccess } = world;
  const spec = withDefaults(usableSpec(cluster.spec, deployments));
  return {
    namespace,
    clusterName: cluster.metadata.name,
    operatorNamespace,
    ...(hostAccess ? { hostAccess } : {}),
    owner: ownerReference(object),
    spec,
    fsid,
    isMsgr2Only: isMsgr2Only(spec, deployments),
    keyGenerations: await readKeyGenerations(kube, { namespace, spec }, deployments),
  };
}
