import { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import type { MonMap } from "../../../operator/ceph/commands/mon.ts";
import { hasFlag, isErasureCoded, type PoolDetail } from "../../../operator/ceph/commands/pool.ts";
import { SettingsError } from "../../frame/read-flags.ts";

/** What the consumer's StorageClasses are built from. */
export interface StorageClassesInput {
  /** The namespace of the consumer's CephCluster, which is the `clusterID`. */
  readonly namespace: string;
  /** The names of the CSI drivers begin with it. */
  readonly operatorNamespace: string;
  readonly monmap: Pick<MonMap, "mons">;
  /** The pools that the user has named. */
  readonly pools: readonly PoolDetail[];
  /** The file system that the user has named, with its first data pool. */
  readonly filesystem: { readonly name: string; readonly dataPool: string | undefined } | undefined;
}

type ExpandableClass = StorageClass & { readonly allowVolumeExpansion: true };

/** A StorageClass before it has its name. `source` is the name of its pool or file system. */
interface ClassPlan {
  readonly source: string;
  readonly driver: "rbd" | "cephfs";
  readonly parameters: Readonly<Record<string, string>>;
}

/**
 * One StorageClass for each pool and for the file system, with the parameters of the Helm chart's
 * classes. None is the default class. The metadata pool of an erasure coded pool gets no class of
 * its own if its name says that it is one.
 *
 * @throws SettingsError if RBD cannot use an erasure coded pool
 */
export function storageClasses(input: StorageClassesInput): ExpandableClass[] {
  const { namespace, operatorNamespace } = input;
  const taken = new Set<string>();
  return [...rbdClasses(input), ...cephfsClasses(input)].map(({ source, driver, parameters }) => {
    const name = unusedName(`${namespace}-${source}`, taken);
    taken.add(name);
    return {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: { name },
      provisioner: `${operatorNamespace}.${driver}.csi.ceph.com`,
      allowVolumeExpansion: true,
      parameters: {
        clusterID: namespace,
        ...parameters,
        ...secretParameters(driver, namespace),
      },
    };
  });
}

function rbdClasses({ pools, monmap }: StorageClassesInput): ClassPlan[] {
  // the kernel speaks msgr2 only with this option
  const hasMsgr1 = monmap.mons.some(({ public_addrs }) =>
    public_addrs.addrvec.some(({ type }) => type === "v1"),
  );
  const ofImages = {
    imageFormat: "2",
    imageFeatures: "layering",
    ...(hasMsgr1 ? {} : { mapOptions: "ms_mode=prefer-crc" }),
    "csi.storage.k8s.io/fstype": "ext4",
  };
  const metadataPools = pools.filter(isErasureCoded).map(usualMetadataPool);
  return pools
    .filter(({ pool_name }) => !metadataPools.includes(pool_name))
    .map((pool) => {
      const source = pool.pool_name;
      const place = isErasureCoded(pool)
        ? { pool: metadataPoolFor(pool, pools), dataPool: source }
        : { pool: source };
      return { source, driver: "rbd", parameters: { ...place, ...ofImages } };
    });
}

/**
 * Proxmox calls the two pools NAME-data and NAME-metadata, and the chart NAME and NAME-metadata.
 */
function usualMetadataPool({ pool_name }: PoolDetail): string {
  return `${pool_name.replace(/-data$/, "")}-metadata`;
}

/**
 * RBD keeps only the data of an image in an erasure coded pool, and the rest in a replicated one.
 */
function metadataPoolFor(pool: PoolDetail, named: readonly PoolDetail[]): string {
  const name = pool.pool_name;
  if (!hasFlag(pool, "ec_overwrites"))
    throw new SettingsError(
      `--pools specifies the erasure coded pool "${name}", which RBD cannot use; run: ceph osd pool set ${name} allow_ec_overwrites true`,
    );
  const replicated = named.filter((each) => !isErasureCoded(each)).map((each) => each.pool_name);
  const usual = usualMetadataPool(pool);
  if (replicated.includes(usual)) return usual;
  const [only, ...others] = replicated;
  if (only !== undefined && others.length === 0) return only;
  throw new SettingsError(
    `--pools specifies the erasure coded pool "${name}", whose StorageClass needs a replicated pool for metadata; name "${usual}" too, or exactly one replicated pool`,
  );
}

function cephfsClasses({ filesystem }: StorageClassesInput): ClassPlan[] {
  if (filesystem === undefined) return [];
  const { name, dataPool } = filesystem;
  const parameters = { fsName: name, ...(dataPool === undefined ? {} : { pool: dataPool }) };
  return [{ source: name, driver: "cephfs", parameters }];
}

function secretParameters(driver: ClassPlan["driver"], namespace: string): Record<string, string> {
  const userByCall = {
    provisioner: "provisioner",
    "controller-expand": "provisioner",
    "controller-publish": "provisioner",
    "node-stage": "node",
  };
  return Object.fromEntries(
    Object.entries(userByCall).flatMap(([call, user]) => [
      [`csi.storage.k8s.io/${call}-secret-name`, `rook-csi-${driver}-${user}`],
      [`csi.storage.k8s.io/${call}-secret-namespace`, namespace],
    ]),
  );
}

/** A name that Kubernetes accepts. Ceph allows more characters, so two names can become one. */
function unusedName(wanted: string, taken: ReadonlySet<string>): string {
  const valid = wanted
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .slice(0, 240)
    .replace(/-$/, "");
  let name = valid;
  for (let number = 2; taken.has(name); number += 1) name = `${valid}-${number}`;
  return name;
}
