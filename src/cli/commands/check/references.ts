import {
  type CephFilesystem,
  dataPoolsOf,
} from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { counted, sayObjects } from "../../../operator/text.ts";
import { type FieldFinding, warning } from "./finding.ts";
import { isUnknown } from "./unknown-values.ts";
import { partsOf, type Written } from "./written.ts";

const nameOf = (object: Written) => object.at("metadata", "name").text;

/** Whether an object is a StorageClass for volumes or buckets of Ceph. */
export function isCephClass(object: Written): boolean {
  return (
    object.at("kind").text === "StorageClass" &&
    /\.csi\.ceph\.com$|ceph\.rook\.io\/bucket$/.test(object.at("provisioner").text)
  );
}

/** Names in the files. With an unknown one, any name may be among them. */
interface Names {
  readonly all: ReadonlySet<string>;
  readonly hasUnknown: boolean;
}

/** What a StorageClass can name. It is indexed once, because files may have thousands of classes. */
export interface StorageIndex {
  readonly clusters: readonly Written[];
  readonly stores: Names;
  readonly pools: Names;
  readonly filesystems: Names;
  readonly filesystemsByName: ReadonlyMap<string, readonly Written[]>;
}

function toNames(names: readonly string[]): Names {
  return { all: new Set(names), hasUnknown: names.some(isUnknown) };
}

export function indexStorage(objects: readonly Written[]): StorageIndex {
  const of = (kind: string) => objects.filter((each) => each.at("kind").text === kind);
  const filesystems = of("CephFilesystem");
  return {
    clusters: of("CephCluster"),
    stores: toNames(of("CephObjectStore").map(nameOf)),
    pools: toNames(of("CephBlockPool").map((pool) => pool.at("spec", "name").text || nameOf(pool))),
    filesystems: toNames(filesystems.map(nameOf)),
    filesystemsByName: Map.groupBy(filesystems, nameOf),
  };
}

/**
 * The pools, file systems and stores that a StorageClass names, but no object in `storage` creates.
 * Undefined if the files cannot tell, because its Ceph is managed elsewhere.
 */
export function classFindings(
  storageClass: Written,
  storage: StorageIndex,
): FieldFinding[] | undefined {
  const parameters = storageClass.at("parameters");
  const home = parameters.at("clusterID").text || parameters.at("objectStoreNamespace").text;
  const mayBeHome = (cluster: Written) => {
    const namespace = cluster.at("metadata", "namespace").text;
    return namespace === home || [namespace, home].some((each) => each === "" || isUnknown(each));
  };
  const clusters = storage.clusters.filter(mayBeHome);
  const isFsid = /^[\da-f]{8}-[\da-f-]{27}$/.test(home);
  if (
    isFsid ||
    clusters.length === 0 ||
    clusters.some((each) => each.at("spec", "external", "enable").value)
  )
    return undefined;
  const lacking = (key: string, what: string, { all, hasUnknown }: Names): FieldFinding[] => {
    const field = `parameters.${key}`;
    const { text } = parameters.at(key);
    if (text === "" || all.has(text) || hasUnknown || isUnknown(text)) return [];
    const others = all.size === 0 ? "" : `; they have ${sayObjects([...all])}`;
    const message = `${field} is ${JSON.stringify(text)}, but these files have no such ${what}, so PVCs would remain Pending${others}`;
    return [warning("StorageNotInFiles", "reference", field, message)];
  };
  const provisioner = storageClass.at("provisioner").text;
  if (provisioner.endsWith("/bucket"))
    return lacking("objectStoreName", "CephObjectStore", storage.stores);
  if (provisioner.endsWith("rbd.csi.ceph.com"))
    return ["pool", "dataPool"].flatMap((key) => lacking(key, "CephBlockPool", storage.pools));
  const named = storage.filesystemsByName.get(parameters.at("fsName").text);
  if (named === undefined) return lacking("fsName", "CephFilesystem", storage.filesystems);
  const pools = named.flatMap(poolsOf);
  // a file system without pools in its spec is adopted with those that it has
  return pools.length === 0
    ? []
    : lacking("pool", "data pool in that CephFilesystem", toNames(pools));
}

/** The error for each parameter that is no text. Kubernetes refuses such a class. */
export function mistypedParameters(storageClass: Written): FieldFinding[] {
  return Object.entries(storageClass.at("parameters").fields).flatMap(([key, { value }]) => {
    if (typeof value !== "number" && typeof value !== "boolean") return [];
    const field = `parameters.${key}`;
    const message = `${field} is ${value}, but Kubernetes accepts only text; write "${value}" in quotes`;
    return [{ severity: "error", type: "schema", field, message }];
  });
}

/** The namespace of an object, or that of a StorageClass's cluster; empty if it is unknown. */
function homeOf(object: Written): string {
  const home = isCephClass(object)
    ? object.at("parameters", "clusterID")
    : object.at("metadata", "namespace");
  return isUnknown(home.text) ? "" : home.text;
}

/** Those of the CephClusters to which an object may belong. */
export function clustersFor(object: Written, clusters: readonly Written[]): Written[] {
  const home = homeOf(object);
  return clusters.filter((each) => home === "" || ["", home].includes(homeOf(each)));
}

/** The kinds that an operator serves only in the namespace of a CephCluster. */
const besideCluster: readonly string[] = ["CephBlockPool", "CephFilesystem", "CephObjectStore"];

/** The warning for storage in a namespace in which none of the files' CephClusters is. */
export function homelessFindings(object: Written, clusters: readonly Written[]): FieldFinding[] {
  const isHomeless =
    besideCluster.includes(object.at("kind").text) &&
    clusters.length > 0 &&
    clustersFor(object, clusters).length === 0;
  if (!isHomeless) return [];
  const homes = sayObjects([...new Set(clusters.map(homeOf))]);
  const message = `metadata.namespace is ${homeOf(object)}, but these files have a CephCluster only in ${homes}, so no operator would create this storage`;
  return [warning("NamespaceWithoutCluster", "reference", "metadata.namespace", message)];
}

const kindsWithDaemons: readonly string[] = [
  "CephFilesystem",
  "CephFilesystemMirror",
  "CephNFS",
  "CephNVMeOFGateway",
  "CephObjectStore",
  "CephRBDMirror",
];

/** The warning for a whole object that needs daemons, if its CephCluster is external. */
export function externalFindings(object: Written, cluster: Written): FieldFinding[] {
  const kind = object.at("kind").text;
  const usesOtherGateways = object.at("spec", "gateway", "externalRgwEndpoints").items.length > 0;
  const needsDaemons = kindsWithDaemons.includes(kind) && !usesOtherGateways;
  if (!needsDaemons || cluster.at("spec", "external", "enable").value !== true) return [];
  const message = `CephCluster ${nameOf(cluster)} is external, and Jackdaw runs no daemons for an external cluster, so this ${kind} would never be Ready; run its daemons in the Ceph cluster that provides the storage`;
  return [warning("DaemonsOfExternalCluster", "reference", "spec", message)];
}

/**
 * The warning for each pool that needs more hosts than its CephCluster lists. Both objects must be
 * whole. A running cluster may still have OSDs on nodes that have left the list, so there the
 * operator counts in Ceph's CRUSH map instead.
 */
export function hostFindings(object: Written, cluster: Written): FieldFinding[] {
  const storage = cluster.at("spec", "storage");
  const hosts = storage.at("nodes").items.length;
  const hasOtherHosts =
    (storage.at("useAllNodes").value ?? false) !== false ||
    storage.at("storageClassDeviceSets").items.length > 0;
  if (hosts === 0 || hasOtherHosts || !besideCluster.includes(object.at("kind").text)) return [];
  const pools = partsOf(object).filter(([path]) =>
    /^spec(\.(metadataPool|dataPool|dataPools\[\d+\]))?$/.test(path),
  );
  return pools.flatMap(([path, pool]) => {
    const needed = hostsNeededBy(pool);
    if (needed <= hosts) return [];
    const message = `${path} needs ${needed} hosts for its replicas or chunks, but the CephCluster lists ${counted(hosts, "node")}; add nodes, reduce that number, or set failureDomain to osd`;
    return warning("TooFewNodes", "reference", path, message);
  });
}

/** 0 unless the pool certainly puts each copy or chunk on a host of its own. */
function hostsNeededBy(pool: Written): number {
  const numberAt = (...keys: string[]) => {
    const { value } = pool.at(...keys);
    return typeof value === "number" ? value : 0;
  };
  const isPlain =
    ["", "host"].includes(pool.at("failureDomain").text) &&
    pool.at("parameters", "crush_rule").value === undefined &&
    numberAt("replicated", "replicasPerFailureDomain") <= 1 &&
    numberAt("erasureCoded", "crushOSDsPerFailureDomain") <= 1;
  const chunks = numberAt("erasureCoded", "dataChunks") + numberAt("erasureCoded", "codingChunks");
  return isPlain ? Math.max(chunks, numberAt("replicated", "size")) : 0;
}

function poolsOf(filesystem: Written): string[] {
  const spec = filesystem.at("spec");
  const dataPools = spec.at("dataPools").items.map((pool) => ({ name: pool.at("name").text }));
  const preservePoolNames = spec.at("preservePoolNames").value === true;
  return dataPoolsOf({
    metadata: { name: nameOf(filesystem) },
    spec: { dataPools, preservePoolNames },
  } as CephFilesystem);
}

/**
 * Finds the objects of one file or release that repeat an earlier one. In different files they may
 * belong to different clusters.
 */
export function repetitionsIn(objects: readonly Written[]): (readonly [Written, FieldFinding])[] {
  const named = objects.filter((each) => nameOf(each) !== "" && !isUnknown(nameOf(each)));
  const groups = Map.groupBy(named, (each) =>
    [each.at("kind").text, each.at("metadata", "namespace").text, nameOf(each)].join("/"),
  );
  return [...groups.values()].flatMap(([first, ...later]) => {
    const message = `metadata.name is also that of the object in line ${first?.place.line}, and only one of them can exist`;
    return later.map(
      (each) => [each, warning("NameRepeated", "reference", "metadata.name", message)] as const,
    );
  });
}
