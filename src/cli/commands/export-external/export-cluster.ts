import type { ConfigMap, KubeObject, Secret } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { fsDump } from "../../../operator/ceph/commands/fs.ts";
import { quorumStatus } from "../../../operator/ceph/commands/mon.ts";
import { poolDetails } from "../../../operator/ceph/commands/pool.ts";
import {
  absentAdminKey,
  absentMonKey,
  formatExternalMons,
  monsOfMap,
} from "../../../operator/daemons/external-import.ts";
import { names } from "../../../operator/daemons/names.ts";
import { rookSecret } from "../../../operator/daemons/pod/cluster-secret.ts";
import { namespaceObjects } from "../../../operator/rights.ts";
import { printable } from "../../frame/printable.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import { all } from "./capabilities.ts";
import { ensureCsiGroup } from "./csi-group.ts";
import { explainLosses, explainRefusal } from "./explain.ts";
import { mayStopVolumes, observeLosses } from "./losses.ts";
import { storageClasses } from "./storage-classes.ts";
import { type Consumer, ensureConsumerUsers, wantedAccess } from "./users.ts";

/** Where a consumer gets the cluster. */
export interface Export extends Consumer {
  readonly namespace: string;
  readonly operatorNamespace: string;
  /** Whether the objects include a StorageClass for each named pool and for the file system. */
  readonly hasStorageClasses?: boolean;
  /** Whether existing users may lose a pool or file system that has volumes, or may have some. */
  readonly isForced?: boolean;
}

/**
 * Creates the users of a consumer in a Ceph cluster, and returns all objects with which the
 * consumer uses it as an external cluster. A named file system gets the subvolume group of the CSI
 * driver. `warn` gets what the user should know before applying the objects.
 *
 * @throws SettingsError if a pool or the file system does not exist, or if existing users would
 *   lose volumes; then nothing has changed. CephError
 */
export async function exportCluster(
  ceph: Ceph,
  wanted: Export,
  warn: (message: string) => void = () => {},
): Promise<KubeObject[]> {
  const { monmap } = await quorumStatus(ceph);
  const allPools = await poolDetails(ceph);
  const { filesystems } = await fsDump(ceph);
  const pools = [...new Set(wanted.pools)]
    .filter((name) => name !== all)
    .map((name) => findNamed("pools", name, allPools, (pool) => pool.pool_name));
  const named =
    wanted.filesystem === undefined || wanted.filesystem === all
      ? undefined
      : findNamed("filesystem", wanted.filesystem, filesystems, ({ mdsmap }) => mdsmap.fs_name);
  const filesystem = named && {
    name: named.mdsmap.fs_name,
    dataPool: allPools.find(({ pool_id, pool }) => (pool_id ?? pool) === named.mdsmap.data_pools[0])
      ?.pool_name,
  };
  // this can refuse a pool, so it comes before the first change
  const classes = wanted.hasStorageClasses
    ? storageClasses({ ...wanted, monmap, pools, filesystem })
    : [];
  const losses = await observeLosses(ceph, wanted, { pools: allPools, filesystems });
  if (losses.some(mayStopVolumes) && wanted.isForced !== true)
    throw new SettingsError(printable(explainRefusal(wanted, losses)));
  if (losses.length > 0) warn(explainLosses(wanted, losses));

  const { operator, csi } = await ensureConsumerUsers(ceph, monmap, wanted);
  const { hasFilesystem } = wantedAccess(wanted);
  for (const each of filesystems.filter(({ mdsmap }) => hasFilesystem(mdsmap.fs_name))) {
    const warning = await ensureCsiGroup(ceph, each, { isNamed: each === named });
    if (warning !== undefined) warn(warning);
  }

  const { namespace } = wanted;
  const secret = (name: string, entries: Readonly<Record<string, string>>): Secret =>
    rookSecret({ name, namespace }, entries);
  const endpoints: ConfigMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: names.endpoints, namespace },
    data: {
      data: formatExternalMons(monsOfMap(monmap, { prefersMsgr2: false })),
      mapping: "{}",
      maxMonId: "0",
    },
  };
  const cluster: CephCluster = {
    apiVersion: CephCluster.apiVersion,
    kind: CephCluster.kind,
    metadata: { name: namespace, namespace },
    spec: { external: { enable: true } },
  };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    ...namespaceObjects(namespace, wanted.operatorNamespace),
    ...Object.entries(csi).map(([name, { entity, key }]) =>
      secret(name, { userID: entity.slice("client.".length), userKey: key }),
    ),
    secret(names.identity, {
      "cluster-name": namespace,
      fsid: monmap.fsid,
      "mon-secret": absentMonKey,
      "admin-secret": absentAdminKey,
      "ceph-username": operator.entity,
      "ceph-secret": operator.key,
    }),
    endpoints,
    cluster,
    ...classes,
  ];
}

/**
 * Finds the pool or file system that a flag names. Ceph accepts capabilities for any name, so a
 * typing error would otherwise show only when a volume fails.
 */
function findNamed<T>(
  flag: string,
  name: string,
  known: readonly T[],
  nameOf: (each: T) => string,
): T {
  const found = known.find((each) => nameOf(each) === name);
  if (found === undefined)
    throw new SettingsError(
      `--${flag} specifies "${name}", but the cluster has ${known.map(nameOf).join(", ") || "none"}`,
    );
  if (!/^[\w.-]+$/.test(name))
    throw new SettingsError(
      `--${flag} specifies "${name}", which cannot be part of a capability; rename it, or grant all with --${flag} '${all}'`,
    );
  return found;
}
