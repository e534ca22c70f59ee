import { readFile } from "node:fs/promises";
import { stringify } from "yaml";
import type { CephConnector, CephIdentity } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { createSessionConnector } from "../../ceph/exec/session-connector.ts";
import { parseKeyring } from "../../ceph/keyring.ts";
import { createRadosConnector } from "../../ceph/librados/rados-connector.ts";
import { asStored, createHttpKube, createPodSessions, Deployment, loadCredentials, silentLogger, systemClock } from "../../kube/index.ts";
import { cephIdentity } from "../../reconcile/cluster/ceph-identity.ts";
import { version } from "../../version.ts";
import { readFlags, SettingsError } from "../read-flags.ts";
import { namespaceOf } from "../settings.ts";
import { type Export, exportCluster } from "./export-cluster.ts";

const flags = [
  "namespace",
  "name",
  "pools",
  "filesystem",
  "operator-namespace",
  "from-namespace",
  "kubeconfig",
  "context",
  "conf",
  "keyring",
] as const;
type Given = Partial<Record<(typeof flags)[number], string>>;
type Env = Readonly<Record<string, string | undefined>>;

const clock = systemClock;
const log = silentLogger;

/**
 * Runs `jackdaw export-external`. Resolves to the objects for the consumer, as YAML. The provider is a CephCluster, or, with `--conf`, the
 * cluster of this machine.
 *
 * @throws SettingsError, ConfigurationError, KubeError
 */
export async function runExport(args: readonly string[], env: Env): Promise<string> {
  const given = readFlags(args, "the flags of export-external", flags);
  const namespace = namespaceOf("--namespace", given.namespace ?? "rook-ceph-external");
  const wanted: Export = {
    namespace,
    operatorNamespace: namespaceOf("--operator-namespace", given["operator-namespace"] ?? "rook-ceph"),
    name: given.name ?? namespace,
    pools: (given.pools ?? "").split(",").flatMap((pool) => pool.trim() || []),
    filesystem: given.filesystem,
  };
  if (!/^[\w-]{1,63}$/.test(wanted.name))
    throw new SettingsError(`--name is "${wanted.name}"; it must have at most 63 letters, digits, hyphens and underscores`);
  if (given.conf === undefined && given.keyring === undefined) return fromCephCluster(given, env, wanted);
  return exportThrough(createRadosConnector({ clock, log }), await identityInFiles(given), wanted);
}

async function fromCephCluster(given: Given, env: Env, wanted: Export): Promise<string> {
  const namespace = namespaceOf("--from-namespace", given["from-namespace"] ?? "rook-ceph");
  const credentials = await loadCredentials({ kubeconfig: given.kubeconfig, context: given.context, env, clock });
  const kube = createHttpKube({ credentials, clock, log, userAgent: `jackdaw/${version}` });
  try {
    const identity = await cephIdentity(
      kube,
      namespace,
      await asStored(kube).list(Deployment, { namespace, labels: { rook_cluster: namespace } }),
    );
    if (identity === undefined)
      throw new SettingsError(`namespace ${namespace} has no Ceph cluster; name another with --from-namespace, or a ceph.conf with --conf`);
    return await exportThrough(createSessionConnector({ open: createPodSessions(credentials), kube, clock }), identity, wanted);
  } finally {
    await kube.close();
  }
}

async function exportThrough(connector: CephConnector, identity: CephIdentity, wanted: Export): Promise<string> {
  try {
    const objects = await exportCluster(connector.connect(identity), wanted);
    return objects.map((object) => stringify(object, { version: "1.1", aliasDuplicateObjects: false })).join("---\n");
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
      throw new SettingsError(`cannot read "${path}" (${cause.code ?? "unknown error"}); name the file with --${flag}`, { cause });
    });
  const options = await read("conf", conf);
  const monHost = /^[ \t]*mon[ _-]host[ \t]*=([^#\n]*)/m.exec(options)?.[1]?.trim() || undefined;
  if (monHost === undefined) throw new SettingsError(`"${conf}" has no mon_host; ceph config generate-minimal-conf prints a file with it`);
  const entries = parseKeyring(await read("keyring", keyring));
  const admin = entries.find(({ entity }) => entity === "client.admin") ?? entries[0];
  if (admin === undefined) throw new SettingsError(`"${keyring}" has no key; ceph auth get client.admin prints a keyring`);
  return {
    namespace: "provider",
    fsid: /^[ \t]*fsid[ \t]*=[ \t]*(\S+)/m.exec(options)?.[1] ?? "",
    monHost,
    user: admin.entity,
    key: admin.key,
  };
}
