import { readFile } from "node:fs/promises";
import { stringify } from "yaml";
import type { CephConnector, CephIdentity } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { parseKeyring } from "../../ceph/keyring.ts";
import { createRadosConnector } from "../../ceph/librados/rados-connector.ts";
import { silentLogger, systemClock } from "../../kube/index.ts";
import { identityIn, withKubernetes } from "../connect.ts";
import { SettingsError, type Texts } from "../read-flags.ts";
import { namespaceOf } from "../settings.ts";
import { type Export, exportCluster } from "./export-cluster.ts";

type Given = Texts<
  | "namespace"
  | "name"
  | "pools"
  | "filesystem"
  | "operator-namespace"
  | "from-namespace"
  | "kubeconfig"
  | "context"
  | "conf"
  | "keyring"
>;
type Env = Readonly<Record<string, string | undefined>>;

/**
 * Runs `jackdaw export-external`. Resolves to the objects for the consumer, as YAML. The provider
 * is a CephCluster, or, with `--conf`, the cluster of this machine.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runExport(given: Given, env: Env): Promise<string> {
  const namespace = namespaceOf("--namespace", given.namespace ?? "rook-ceph-external");
  const wanted: Export = {
    namespace,
    operatorNamespace: namespaceOf(
      "--operator-namespace",
      given["operator-namespace"] ?? "rook-ceph",
    ),
    name: given.name ?? namespace,
    pools: (given.pools ?? "").split(",").flatMap((pool) => pool.trim() || []),
    filesystem: given.filesystem,
  };
  if (!/^[\w-]{1,63}$/.test(wanted.name))
    throw new SettingsError(
      `--name is "${wanted.name}"; it must have at most 63 letters, digits, hyphens and underscores`,
    );
  if (given.conf === undefined && given.keyring === undefined)
    return fromCephCluster(given, env, wanted);
  return exportThrough(
    createRadosConnector({ clock: systemClock, log: silentLogger }),
    await identityInFiles(given),
    wanted,
  );
}

async function fromCephCluster(given: Given, env: Env, wanted: Export): Promise<string> {
  const namespace = namespaceOf("--from-namespace", given["from-namespace"] ?? "rook-ceph");
  return withKubernetes(given, { env }, async ({ kube, connector }) => {
    const identity = await identityIn(kube, namespace);
    if (identity === undefined)
      throw new SettingsError(
        `namespace ${namespace} has no Ceph cluster; name another with --from-namespace, or a ceph.conf with --conf`,
      );
    return exportThrough(connector, identity, wanted);
  });
}

async function exportThrough(
  connector: CephConnector,
  identity: CephIdentity,
  wanted: Export,
): Promise<string> {
  try {
    const objects = await exportCluster(connector.connect(identity), wanted);
    return objects
      .map((object) => stringify(object, { version: "1.1", aliasDuplicateObjects: false }))
      .join("---\n");
  } catch (cause) {
    throw isCephError(cause) ? new SettingsError(cause.message, { cause }) : cause;
  } finally {
    await connector.close();
  }
}

/** From the files that `ceph config generate-minimal-conf` and `ceph auth get` write. */
async function identityInFiles({
  conf = "/etc/ceph/ceph.conf",
  keyring = "/etc/ceph/ceph.client.admin.keyring",
}: Given): Promise<CephIdentity> {
  const read = (flag: string, path: string) =>
    readFile(path, "utf8").catch((cause: NodeJS.ErrnoException) => {
      throw new SettingsError(
        `cannot read "${path}" (${cause.code ?? "unknown error"}); name the file with --${flag}`,
        { cause },
      );
    });
  const options = await read("conf", conf);
  const monHost = /^[ \t]*mon[ _-]host[ \t]*=([^#\n]*)/m.exec(options)?.[1]?.trim() || undefined;
  if (monHost === undefined)
    throw new SettingsError(
      `"${conf}" has no mon_host; ceph config generate-minimal-conf prints a file with it`,
    );
  const entries = parseKeyring(await read("keyring", keyring));
  const admin = entries.find(({ entity }) => entity === "client.admin") ?? entries[0];
  if (admin === undefined)
    throw new SettingsError(`"${keyring}" has no key; ceph auth get client.admin prints a keyring`);
  return {
    namespace: "provider",
    fsid: /^[ \t]*fsid[ \t]*=[ \t]*(\S+)/m.exec(options)?.[1] ?? "",
    monHost,
    user: admin.entity,
    key: admin.key,
  };
}
