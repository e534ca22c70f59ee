import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { quorumStatus } from "../../ceph/commands/mon.ts";
import { poolDetails } from "../../ceph/commands/pool.ts";
import {
  absentAdminKey,
  absentMonKey,
  formatExternalMons,
  monsOfMap,
} from "../../daemons/external-import.ts";
import { names } from "../../daemons/names.ts";
import { rookSecret } from "../../daemons/pod/cluster-secret.ts";
import type { ConfigMap, KubeObject, Secret } from "../../kube/index.ts";
import { namespaceObjects } from "../../rights.ts";
import { SettingsError } from "../read-flags.ts";
import { type Consumer, ensureConsumerUsers } from "./users.ts";

/** Where a consumer gets the cluster. */
export interface Export extends Consumer {
  readonly namespace: string;
  readonly operatorNamespace: string;
}

/**
 * Creates the users of a consumer in a Ceph cluster, and returns all objects with which the
 * consumer uses it as an external cluster.
 *
 * @throws SettingsError if a pool or the file system does not exist; CephError
 */
export async function exportCluster(ceph: Ceph, wanted: Export): Promise<KubeObject[]> {
  await checkExistence(ceph, wanted);
  const { monmap } = await quorumStatus(ceph);
  const { operator, csi } = await ensureConsumerUsers(ceph, monmap, wanted);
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
  ];
}

/**
 * Ceph accepts capabilities for any name, so a typing error would show only when a volume fails.
 */
async function checkExistence(ceph: Ceph, { pools, filesystem }: Consumer): Promise<void> {
  const check = (flag: string, name: string, known: readonly string[]): void => {
    if (!known.includes(name))
      throw new SettingsError(
        `--${flag} names "${name}", but the cluster has ${known.join(", ") || "none"}`,
      );
    if (!/^[\w.-]+$/.test(name))
      throw new SettingsError(
        `--${flag} names "${name}", which cannot be part of a capability; leave the flag out`,
      );
  };
  const details = pools.length === 0 ? [] : await poolDetails(ceph);
  for (const pool of pools)
    check(
      "pools",
      pool,
      details.map(({ pool_name }) => pool_name),
    );
  if (filesystem === undefined) return;
  const all = await ceph.command<readonly { readonly name: string }[]>({ prefix: "fs ls" });
  check(
    "filesystem",
    filesystem,
    all.map(({ name }) => name),
  );
}
