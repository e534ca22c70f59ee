// The hazards of a running cluster, for the commands that look at one.

import {
  ConfigMap,
  Deployment,
  isKubeError,
  type KubeObject,
  type KubeReader,
  type MissingRight,
  type Node,
  Pod,
  type Stored,
} from "../../library/kube/index.ts";
import { CephCluster, isExternal } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../operator/api/if-installed.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import { observeSpace } from "../../operator/capacity/observe.ts";
import type { CephConnector } from "../../operator/ceph/ceph.ts";
import { isCephError } from "../../operator/ceph/ceph-error.ts";
import { type CephVersion, parseCephVersion } from "../../operator/ceph/ceph-version.ts";
import { clusterStatus } from "../../operator/ceph/commands/cluster.ts";
import { configDump } from "../../operator/ceph/commands/config.ts";
import { crushDump } from "../../operator/ceph/commands/crush.ts";
import { withTimeout } from "../../operator/ceph/limits.ts";
import { orUndefined } from "../../operator/ceph/or-undefined.ts";
import { nodesWithOldKernels } from "../../operator/cluster/for-commands.ts";
import { classesOf } from "../../operator/csi/observe/drivers.ts";
import { apps, names } from "../../operator/daemons/names.ts";
import { boundTo } from "../../operator/daemons/pod/pods.ts";
import { acceptanceOf } from "../../operator/hazards/acceptance.ts";
import { type DaemonPlaces, daemonPlaces } from "../../operator/hazards/daemon-places.ts";
import {
  findWithHidden,
  type HazardCode,
  hazardRules,
  sayHazard,
} from "../../operator/hazards/find-hazards.ts";
import type { HazardFacts, Operator } from "../../operator/hazards/hazard.ts";
import { judgedSettings } from "../../operator/hazards/left-settings.ts";
import { nodesUnfitForReadAffinity } from "../../operator/hazards/mount-rules.ts";
import { versionOfTag } from "../../operator/hazards/version-rules.ts";
import { operatorKinds } from "../../operator/kinds/index.ts";
import {
  architecturesOf,
  operatorPodsFor,
} from "../../operator/reconciler/cluster-access/cluster-hazards.ts";
import { aboutObject, type Finding, type Subject } from "../findings/finding.ts";
import { missingRightForCeph, monsIn, reachCeph } from "./ceph.ts";

/** A hazard as a finding. Its summary has the remedy. */
export interface ObjectHazard extends Finding {
  readonly code: HazardCode;
  /** The object whose status would have it. */
  readonly subject: Subject;
  readonly summary: string;
  /** As that status says it. */
  readonly inStatus: string;
  /** The word that accepts it. */
  readonly acceptance: string;
  /** Whether an annotation accepts it by its code alone. */
  readonly isHidden: boolean;
}

/** What a command has seen of one cluster. */
export interface HazardScene
  extends Pick<
    HazardFacts,
    "operator" | "crush" | "space" | "operatorPods" | "settings" | "places"
  > {
  readonly cluster: Stored<CephCluster>;
  /** Objects of the operator's kinds. Those of other namespaces are left out. */
  readonly objects: readonly KubeObject[];
  readonly classes: readonly Stored<StorageClass>[];
  readonly override: ConfigMap | undefined;
  readonly nodes: readonly Stored<Node>[];
}

/** The hazards of a cluster and its objects, as its operator would find them. */
export function hazardsOfCluster(scene: HazardScene): ObjectHazard[] {
  return hazardsWithHidden(scene).filter(({ isHidden }) => !isHidden);
}

function hazardsWithHidden(scene: HazardScene): ObjectHazard[] {
  const { cluster, objects, classes, override, nodes, operator, crush, space, operatorPods } =
    scene;
  const { namespace } = cluster.metadata;
  const facts: HazardFacts = {
    operator,
    cluster,
    crush,
    space,
    osdMap: space?.osdMap,
    use: space?.use,
    settings: scene.settings,
    places: scene.places,
    operatorPods,
    cephVersion: versionOf(cluster),
    architectures: architecturesOf(nodes),
    unfitForReadAffinity: nodesUnfitForReadAffinity(nodes),
    withoutAes256k: nodesWithOldKernels(nodes),
    csiKeys: cluster.status?.cephx?.csi,
  };
  const ofCluster = [
    ...(override === undefined || isExternal(cluster) ? [] : [override]),
    cluster,
    ...classesOf(classes, namespace),
  ];
  const children = objects.filter(
    ({ kind, metadata }) => kind !== CephCluster.kind && metadata.namespace === namespace,
  );
  const found = (object: KubeObject, holder: KubeObject) =>
    findWithHidden(object, { ...facts, children }).map(
      (hazard): ObjectHazard => ({
        code: hazard.code,
        severity: hazard.level === "warning" ? "warning" : "note",
        subject: aboutObject(holder),
        summary: hazard.message,
        help: [],
        inStatus: sayHazard(hazard),
        acceptance: acceptanceOf(hazard),
        isHidden: hazard.isHidden,
      }),
    );
  return [
    ...ofCluster.flatMap((object) => found(object, cluster)),
    ...children.flatMap((object) => found(object, object)),
  ];
}

/** The version that the operator has found in the spec's image, or else that of the image's tag. */
function versionOf(cluster: CephCluster): CephVersion | undefined {
  if (isExternal(cluster)) return undefined;
  const image = cluster.spec.cephVersion?.image ?? "";
  const detected = cluster.status?.version;
  if (detected?.image === image) return parseCephVersion(detected.version ?? "");
  const tag = versionOfTag(image);
  return tag?.isExact === true ? tag.version : undefined;
}

interface Sources {
  readonly kube: KubeReader;
  /** For Pods, if `kube` is a copy without them. */
  readonly live?: KubeReader | undefined;
  /** Without it, Ceph is not asked. */
  readonly connector?: CephConnector | undefined;
  readonly operator: Operator;
  readonly operatorNamespace: string;
  readonly nodes: readonly Stored<Node>[];
}

/** The hazards of one cluster. */
export interface ObservedHazards {
  readonly namespace: string;
  readonly hazards: readonly ObjectHazard[];
  /** Those that an annotation accepts by their code alone. */
  readonly hidden?: readonly ObjectHazard[];
  /**
   * Who did not answer. Without the mons no pool's disks are judged, and without a mgr no space.
   */
  readonly silent: "mons" | "mgr" | undefined;
  /** The right that the user lacks to ask Ceph. Then neither disks nor space are judged. */
  readonly refused?: MissingRight;
}

/**
 * Reads what the hazards of a cluster depend on, and finds them.
 *
 * @throws KubeError
 */
export async function observeHazards(
  sources: Sources,
  cluster: Stored<CephCluster>,
): Promise<ObservedHazards> {
  const { kube, operator, operatorNamespace, nodes } = sources;
  const { namespace } = cluster.metadata;
  const judged = new Set<string>(Object.values(hazardRules).flatMap(({ kinds }) => kinds));
  const kinds = operatorKinds.map(({ kind }) => kind).filter(({ kind }) => judged.has(kind));
  const [lists, classes, override, operatorPods, places] = await Promise.all([
    Promise.all(kinds.map((kind) => unlessKubeError(kube.list(kind, { namespace }), "notFound"))),
    kube.list(StorageClass),
    kube.get(ConfigMap, { namespace, name: names.override }),
    operatorPodsFor(sources.live ?? kube, cluster, operatorNamespace),
    unlessKubeError(observePlaces(sources, namespace), "forbidden"),
  ]);
  const objects = lists.flatMap((list) => list ?? []);
  const withPools: readonly string[] = hazardRules.PoolSpansHardDisks.kinds;
  const hasPools = objects.some(({ kind }) => withPools.includes(kind));
  const hasSites = Boolean(cluster.spec.mon?.stretchCluster);
  const needsCrush = !isExternal(cluster) && (hasPools || hasSites);
  const { refused, ...disks } = needsCrush ? await askForDisks(sources, namespace) : {};
  const scene = { operator, cluster, objects, classes, override, nodes, operatorPods, ...disks };
  const all = hazardsWithHidden({ ...scene, places });
  const found = {
    namespace,
    hazards: all.filter(({ isHidden }) => !isHidden),
    hidden: all.filter(({ isHidden }) => isHidden),
  };
  if (refused !== undefined) return { ...found, silent: undefined, refused };
  if (!needsCrush || disks.space !== undefined) return { ...found, silent: undefined };
  return { ...found, silent: disks.crush === undefined ? "mons" : "mgr" };
}

async function observePlaces(
  { kube, live = kube, nodes }: Sources,
  namespace: string,
): Promise<DaemonPlaces> {
  const ofDaemons = { key: "app", operator: "In", values: [apps.mon, apps.osd] } as const;
  const selection = { namespace, labels: { rook_cluster: namespace }, expressions: [ofDaemons] };
  const deployments = await kube.list(Deployment, selection);
  const areBound = deployments.every((each) => boundTo(each) !== undefined);
  const pods = areBound ? [] : await live.list(Pod, selection);
  return daemonPlaces({ deployments, pods, nodes });
}

/** A fact is absent if Ceph does not answer, or if the user may not ask it. */
async function askForDisks(
  { kube, connector }: Sources,
  namespace: string,
): Promise<Pick<HazardFacts, "crush" | "space" | "settings"> & Pick<ObservedHazards, "refused">> {
  if (connector === undefined) return {};
  const mons = await monsIn(kube, namespace);
  try {
    const connection = await reachCeph({ kube, connector }, namespace, mons);
    if (connection === undefined || mons.length === 0) return {};
    const ceph = withTimeout(connection, 5000);
    const crush = await crushDump(ceph);
    const status = await orUndefined(clusterStatus(ceph));
    const settings = await orUndefined(configDump(ceph).then(judgedSettings));
    if (status?.mgrmap.available !== true) return { crush, settings };
    return { crush, settings, space: await orUndefined(observeSpace(ceph, { crush, status })) };
  } catch (error) {
    const refused = missingRightForCeph(error, namespace);
    if (refused !== undefined) return { refused };
    if (isCephError(error) || isKubeError(error, "forbidden")) return {};
    throw error;
  }
}
