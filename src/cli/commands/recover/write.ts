import {
  ConfigMap,
  Deployment,
  isKubeError,
  Job,
  type Kube,
  keyOf,
  Pod,
  Secret,
  Service,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { daemonIndex, daemonLetters } from "../../../operator/ceph/daemon-letters.ts";
import {
  apps,
  configSecret,
  endpointsConfigMap,
  identitySecret,
  keyringSecret,
  mgrType,
  monService,
  names,
  nodeAddress,
  osdOfDeployment,
  type PlacedMon,
  zoneOf,
  zonesIn,
} from "../../../operator/cluster/for-recovery.ts";
import { identityOf } from "../../../operator/daemons/identity.ts";
import { keyIn } from "../../../operator/daemons/keys/key-rotation.ts";
import { appLabels, appOf } from "../../../operator/daemons/labels.ts";
import { requestedMonPort } from "../../../operator/daemons/msgr2-only.ts";
import { fieldManager } from "../../../operator/daemons/names.ts";
import type { BuildContext } from "../../../operator/daemons/pod/context.ts";
import { daemonContainer } from "../../../operator/daemons/pod/daemon-container.ts";
import { scaledDown } from "../../../operator/daemons/pod/scale.ts";
import { hostnameOf } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import {
  backupKey,
  explainRecovery,
} from "../../../operator/reconciler/cluster-access/recovery.ts";
import { isStoppedByCommand, scaler } from "../../cluster/stopped.ts";
import type { StoredKeys } from "./node-program.ts";
import type { Site } from "./observe.ts";
import {
  RecoveryError,
  type RecoveryOptions,
  type RecoveryTools,
  waitUntilClear,
} from "./recovery.ts";

/**
 * Makes the operator leave the namespace's cluster alone. Returns the ConfigMap that does so, also
 * that of an interrupted run. Only a new ConfigMap gets the data `purpose`.
 */
export async function pause(
  { kube, rook }: RecoveryTools,
  { namespace, backup }: Pick<RecoveryOptions, "namespace" | "backup">,
  purpose?: Readonly<Record<string, string>>,
): Promise<Stored<ConfigMap>> {
  await rook?.stop();
  const metadata = { namespace, name: names.recovery };
  const record = backup && { data: { [backupKey]: backup.created } };
  const sign = await kube.get(ConfigMap, metadata);
  if (sign === undefined)
    return kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      ...(purpose && { data: purpose }),
      ...record,
    });
  return record === undefined ? sign : kube.mergePatch(ConfigMap, metadata, record);
}

/** Waits until the operator has seen the pause. Before that, it could undo the command's work. */
export function awaitOperator(
  { kube, clock }: RecoveryTools,
  { namespace, clusterName }: BuildContext,
  sign: Stored<ConfigMap>,
): Promise<void> {
  return waitUntilClear(clock, 180, async () => {
    const cluster = await kube.get(CephCluster, { namespace, name: clusterName });
    if (cluster?.status?.message === explainRecovery(sign)) return undefined;
    return `the status of CephCluster ${clusterName} does not show the recovery; check that the operator runs, in the version of this command`;
  });
}

/** Whether a Pod has not ended. */
export const runs = ({ status }: Pod): boolean =>
  status?.phase !== "Succeeded" && status?.phase !== "Failed";

/** Tells the daemons whose end `stopDaemons` awaits. */
export const mustStopFor =
  (fsid: string | undefined, isAll: boolean) =>
  (object: Deployment | Job | Pod): boolean => {
    const given = daemonContainer(object)?.args?.find((arg) => arg.startsWith("--fsid="));
    const app = appOf(object);
    if (app === apps.osd) return isAll;
    return (
      app === apps.mon ||
      app === apps.prepare ||
      (given !== undefined && (isAll || given !== `--fsid=${fsid}`))
    );
  };

/**
 * Stops the mons, the mgrs, the Jobs that prepare OSDs, and the daemons of any other cluster than
 * `fsid`; with `isAll` every daemon. It deletes their Deployments, which the operator creates
 * again. Those of OSDs are only scaled to 0: they keep mons without a store from forming an empty
 * cluster, and the spec may no longer name their disks.
 */
export async function stopDaemons(
  { kube, clock }: RecoveryTools,
  namespace: string,
  fsid: string,
  isAll: boolean,
): Promise<void> {
  const selection = { namespace, labels: { rook_cluster: namespace } };
  const mustStop = mustStopFor(fsid, isAll);
  const how = { propagationPolicy: "Background" } as const;
  for (const { metadata } of (await kube.list(Job, selection)).filter(mustStop))
    await kube.delete(Job, { namespace, name: metadata.name }, how);
  // a mgr that has outlived the quorum may never join the new one; it holds no data, so one on a
  // lost node is not awaited
  const mustGo = (deployment: Deployment) => mustStop(deployment) || appOf(deployment) === apps.mgr;
  for (const deployment of (await kube.list(Deployment, selection)).filter(mustGo)) {
    if (appOf(deployment) !== apps.osd)
      await kube.delete(Deployment, { namespace, name: deployment.metadata.name }, how);
    else if (scaledDown(deployment) === undefined) await scale(kube, deployment, 0);
  }
  // a backup tool restores Pods without their owners
  for (const { metadata } of (await kube.list(Pod, selection)).filter(
    (pod) => mustStop(pod) && runs(pod),
  ))
    if ((metadata.ownerReferences ?? []).length === 0)
      await kube.delete(Pod, { namespace, name: metadata.name });
  await waitUntilClear(clock, 300, async () => {
    const left = (await kube.list(Pod, selection)).find((pod) => mustStop(pod) && runs(pod));
    return (
      left &&
      `Pod ${left.metadata.name} has not ended; if its node is lost, power it off and delete its Node`
    );
  });
}

/**
 * Restarts the daemons that still run, but for the mons: they look for mons only at the addresses
 * that they know.
 */
export async function restartDaemons(kube: Kube, namespace: string): Promise<void> {
  const isDaemon = mustStopFor(undefined, true);
  for (const pod of await kube.list(Pod, { namespace, labels: { rook_cluster: namespace } }))
    if (isDaemon(pod) && appOf(pod) !== apps.mon) await kube.delete(Pod, keyOf(pod));
}

/**
 * Deletes the Deployments of the OSDs with these uuids, which have the ids of the cluster's own
 * OSDs. Their disks stay as they are.
 */
export async function removeOsds(
  kube: Kube,
  namespace: string,
  uuids: readonly string[],
): Promise<void> {
  for (const deployment of await kube.list(Deployment, {
    namespace,
    labels: appLabels(apps.osd, namespace),
  }))
    if (uuids.includes(osdOfDeployment(deployment)?.uuid ?? ""))
      await kube.delete(Deployment, keyOf(deployment));
}

/** Scales a Deployment in the command's name. */
export function scale(
  kube: Kube,
  { metadata: { namespace, name } }: Stored<Deployment>,
  replicas: 0 | 1,
): Promise<Stored<Deployment>> {
  const part = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace, name },
    spec: { replicas },
  };
  return kube.apply(Deployment, part as Deployment, { fieldManager: scaler });
}

/** Starts the OSDs that the command has stopped. */
export async function startOsds(kube: Kube, namespace: string): Promise<void> {
  for (const deployment of await kube.list(Deployment, {
    namespace,
    labels: appLabels(apps.osd, namespace),
  }))
    if (isStoppedByCommand(deployment)) await scale(kube, deployment, 1);
}

/**
 * Gives the new mon its address: the `former` one if Kubernetes allows it, because mounted volumes
 * know no other.
 */
export async function placeMon(
  kube: Kube,
  { context, nodes }: Site,
  id: string,
  hostname: string,
  former?: string,
): Promise<PlacedMon> {
  const { namespace, spec } = context;
  const mon = { id, hostname, port: requestedMonPort(spec) };
  for (const { metadata } of await kube.list(Service, {
    namespace,
    labels: appLabels(apps.mon, namespace),
  }))
    if (metadata.name !== names.mon(id))
      await kube.delete(Service, { namespace, name: metadata.name });
  const create = (address?: string) =>
    kube.apply(Service, monService(context, mon, address), { fieldManager });
  const service = async () =>
    (await kube.get(Service, { namespace, name: names.mon(id) })) ??
    create(former).catch((error: unknown) =>
      isKubeError(error, "invalid") ? create() : Promise.reject(error),
    );
  const node = nodes.find((each) => hostnameOf(each) === hostname);
  const address = spec.network.hostNetwork
    ? nodeAddress(node, spec.network.ipFamily)
    : (await service()).spec?.clusterIP;
  if (!address)
    throw new RecoveryError(
      `mon ${id} on node ${hostname} has no ${spec.network.ipFamily} address; check network.ipFamily`,
    );
  // Rook adds no mon while one lacks its zone
  return { ...mon, address, zone: spec.mon.zones && zoneOf(zonesIn(context), node) };
}

/**
 * Makes the endpoints name only these mons, also for the OSDs, which start before the operator goes
 * on. `usedIndex` is that of a former mon.
 */
export async function writeEndpoints(
  kube: Kube,
  { context, nodes }: Site,
  mons: readonly PlacedMon[],
  usedIndex = -1,
): Promise<void> {
  const maxMonId = Math.max(usedIndex, ...mons.map(({ id }) => daemonIndex(id)));
  const endpoints = endpointsConfigMap(context, mons, { maxMonId, outOfQuorum: [], nodes });
  await kube.apply(ConfigMap, endpoints, { fieldManager });
  await kube.apply(Secret, configSecret(context, mons, { exists: true }), {
    fieldManager,
  });
}

/** Whether the Secret has this cluster's fsid and valid keys. */
export async function hasIdentity(
  kube: Kube,
  namespace: string,
  fsid: string,
  keys: StoredKeys,
): Promise<boolean> {
  const secret = await kube.get(Secret, { namespace, name: names.identity });
  const found = secret && identityOf(secret);
  return (
    found?.fsid === fsid &&
    keys["mon."]?.includes(found.monKey) === true &&
    keys["client.admin"]?.includes(found.adminKey) === true
  );
}

/**
 * Writes the identity, and the keys of the mgrs, which the operator starts before it can ask Ceph
 * for them.
 */
export async function writeKeys(
  kube: Kube,
  context: BuildContext,
  fsid: string,
  keys: StoredKeys,
): Promise<void> {
  const { namespace, spec } = context;
  for (const id of Array.from({ length: spec.mgr.count }, (_, index) => daemonLetters(index))) {
    const entity = `mgr.${id}`;
    const name = names.mgrKeyring(id);
    const [key] = keys[entity] ?? [];
    if (
      key === undefined ||
      keys[entity]?.includes(keyIn(await kube.get(Secret, { namespace, name }), entity) ?? "")
    )
      continue;
    await kube.apply(Secret, keyringSecret(context, name, [{ entity, key, caps: mgrType.caps }]), {
      fieldManager,
    });
  }
  if (await hasIdentity(kube, namespace, fsid, keys)) return;
  const monKey = keys["mon."]?.[0] ?? "";
  const adminKey = keys["client.admin"]?.[0] ?? "";
  await kube.apply(
    Secret,
    identitySecret(context, { fsid, monKey, adminUser: "client.admin", adminKey }),
    { fieldManager },
  );
}
