import { type CephFilesystem, dataPoolsOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { sayObjects } from "../../text.ts";
import type { FieldFinding } from "./finding.ts";
import { isUnknown } from "./unknown-values.ts";
import type { Written } from "./written.ts";

const nameOf = (object: Written) => object.at("metadata", "name").text;

/** Whether an object is a StorageClass for volumes or buckets of Ceph. */
export function isCephClass(object: Written): boolean {
  return (
    object.at("kind").text === "StorageClass" &&
    /\.csi\.ceph\.com$|ceph\.rook\.io\/bucket$/.test(object.at("provisioner").text)
  );
}

/**
 * The pools, file systems and stores that a StorageClass names, but none of `all` objects creates.
 * Undefined if the files cannot tell, because its Ceph is managed elsewhere.
 */
export function classFindings(
  storageClass: Written,
  all: readonly Written[],
): FieldFinding[] | undefined {
  const of = (kind: string) => all.filter((each) => each.at("kind").text === kind);
  const parameters = storageClass.at("parameters");
  const home = parameters.at("clusterID").text || parameters.at("objectStoreNamespace").text;
  const mayBeHome = (cluster: Written) => {
    const namespace = cluster.at("metadata", "namespace").text;
    return namespace === home || [namespace, home].some((each) => each === "" || isUnknown(each));
  };
  const clusters = of("CephCluster").filter(mayBeHome);
  const isFsid = /^[\da-f]{8}-[\da-f-]{27}$/.test(home);
  if (
    isFsid ||
    clusters.length === 0 ||
    clusters.some((each) => each.at("spec", "external", "enable").value)
  )
    return undefined;
  const lacking = (key: string, what: string, names: readonly string[]): FieldFinding[] => {
    const field = `parameters.${key}`;
    const { text } = parameters.at(key);
    if (text === "" || names.includes(text) || [text, ...names].some(isUnknown)) return [];
    const others = names.length === 0 ? "" : `; they have ${sayObjects([...new Set(names)])}`;
    const message = `${field} is ${JSON.stringify(text)}, but these files have no such ${what}, so claims would stay Pending${others}`;
    return [{ severity: "warning", type: "reference", field, message }];
  };
  const provisioner = storageClass.at("provisioner").text;
  if (provisioner.endsWith("/bucket"))
    return lacking("objectStoreName", "CephObjectStore", of("CephObjectStore").map(nameOf));
  if (provisioner.endsWith("rbd.csi.ceph.com")) {
    const pools = of("CephBlockPool").map((pool) => pool.at("spec", "name").text || nameOf(pool));
    return ["pool", "dataPool"].flatMap((key) => lacking(key, "CephBlockPool", pools));
  }
  const named = of("CephFilesystem").filter(
    (each) => nameOf(each) === parameters.at("fsName").text,
  );
  if (named.length === 0)
    return lacking("fsName", "CephFilesystem", of("CephFilesystem").map(nameOf));
  const pools = named.flatMap(poolsOf);
  // a file system without pools in its spec is adopted with those that it has
  return pools.length === 0 ? [] : lacking("pool", "data pool in that CephFilesystem", pools);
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
      (each) =>
        [
          each,
          { severity: "warning", type: "reference", field: "metadata.name", message },
        ] as const,
    );
  });
}
