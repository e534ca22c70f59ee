// What the command must know before it creates anything.

import {
  ConfigMap,
  DaemonSet,
  NetworkPolicy,
  PersistentVolume,
  Pod,
  Service,
  ServiceAccount,
  type Stored,
} from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { type AddressVector, monDump } from "../../../operator/ceph/commands/mon.ts";
import { type OsdMapEntry, osdDump } from "../../../operator/ceph/commands/osd.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import { isOfDriver } from "../../../operator/csi/observe/drivers.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { names, serviceAccounts } from "../../../operator/daemons/names.ts";
import { hasEnded, runningSince } from "../../../operator/daemons/pod/pods.ts";
import { parseJson } from "../../../operator/text.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import { known } from "../../cluster/fact.ts";
import { type Look, noted, read } from "../../cluster/look.ts";
import { VolumeSnapshotClass } from "../../cluster/snapshots.ts";
import { type Observed, observe } from "../../diagnosis/index.ts";
import type { Address } from "./program.ts";
import type { Tools } from "./tools.ts";

/** A port on which a mon or an OSD should answer. */
export interface DaemonPort extends Address {
  /** Such as `osd.3`. */
  readonly daemon: string;
  readonly type: "mon" | "osd";
  /** Undefined for a mon outside Kubernetes. */
  readonly node: string | undefined;
  /** Who calls it: everybody, only OSDs, or only OSDs and over the cluster network. */
  readonly use: "public" | "heartbeat" | "cluster";
  /** Ceph counts the daemon as down, so it may have closed this port. */
  readonly isDown: boolean;
}

/** The cluster, as `jackdaw status` sees it, and what else the checks need. */
export interface Site {
  readonly seen: Observed;
  /** The Pods of mons and OSDs that have a node. */
  readonly daemons: readonly Stored<Pod>[];
  /** Only of daemons that run. */
  readonly ports: readonly DaemonPort[];
  /** Ports that only the monmap has. They are not among `ports`. */
  readonly unusedPorts: readonly DaemonPort[];
  /** All PersistentVolumes; undefined if the user may not list them. */
  readonly volumes: readonly Stored<PersistentVolume>[] | undefined;
  readonly snapshotClasses: readonly Stored<VolumeSnapshotClass>[];
  /** Those in the cluster's namespace. */
  readonly policies: readonly Stored<NetworkPolicy>[];
  /** Whether a list of all namespaces has shown that none has a CephCluster. */
  readonly hasNoCeph: boolean;
  /** That of Ceph's daemons, which has the Secrets for their image; undefined if it is missing. */
  readonly serviceAccount: string | undefined;
}

/** Changes nothing. @throws KubeError */
export async function observeSite(tools: Tools, namespace: string): Promise<Site> {
  const { kube } = tools;
  const seen = await observe({ ...tools, namespace });
  // most requests of the status only explain problems, so their other failures hide no check
  const look: Look = {
    ...tools,
    namespace,
    gaps: seen.gaps.filter(({ right }) => right !== undefined),
  };
  noted(look, seen.csi.classes, "whether PVCs get their volumes");
  const clusters = known(seen.clusters);
  const ofDaemons = { key: "app", operator: "In", values: [apps.mon, apps.osd] } as const;
  const [pods, volumes, snapshotClasses = [], policies = [], account, daemonSets = []] =
    await Promise.all([
      kube.list(Pod, { namespace, expressions: [ofDaemons] }),
      unlessKubeError(kube.list(PersistentVolume), "forbidden"),
      read(look, kube.list(VolumeSnapshotClass), "whether snapshots work"),
      unlessKubeError(kube.list(NetworkPolicy, { namespace })),
      unlessKubeError(kube.get(ServiceAccount, { namespace, name: serviceAccounts.default })),
      unlessKubeError(kube.list(DaemonSet, { namespace: seen.operatorNamespace })),
    ]);
  const daemons = pods.filter((pod) => pod.spec?.nodeName !== undefined && !hasEnded(pod));
  const ports = await observePorts(tools, seen, daemons);
  const unusedPorts = await unusedAmong(tools, namespace, ports);
  return {
    // with these, the finders tell why a node has no driver
    seen: { ...seen, gaps: look.gaps, applications: { ...seen.applications, daemonSets } },
    daemons,
    ports: ports.filter((port) => !unusedPorts.includes(port)),
    unusedPorts,
    volumes,
    snapshotClasses,
    // those of ceph-csi-operator select only the drivers' Pods
    policies: policies.filter((policy) => !isOfDriver(policy)),
    hasNoCeph: clusters?.isComplete === true && clusters.items.length === 0,
    serviceAccount: account?.metadata.name,
  };
}

/** The interfaces that Multus has given to a Pod. */
export function interfacesOf({ metadata }: Pod): { interface?: string; ips?: string[] }[] {
  const text = metadata.annotations?.["k8s.v1.cni.cncf.io/network-status"] ?? "";
  return [parseJson(text)].flat().filter((each) => typeof each === "object" && each !== null);
}

/** An OSD in `ceph osd dump`. */
interface OsdAddresses extends OsdMapEntry {
  readonly cluster_addrs?: AddressVector;
  readonly heartbeat_front_addrs?: AddressVector;
  readonly heartbeat_back_addrs?: AddressVector;
}

/**
 * Reads `10.0.0.1:3300`, `[fd00::1]:3300` and `mon1:3300`. An OSD that never ran has the port 0.
 */
function parseAddress(text: string): Address[] {
  const [, host, port] = /^\[?([\w.:-]+?)\]?:([1-9]\d*)$/.exec(text.trim()) ?? [];
  return host === undefined ? [] : [{ host, port: Number(port) }];
}

const addressesIn = (vector: AddressVector | undefined) =>
  (vector?.addrvec ?? []).flatMap(({ addr }) => parseAddress(addr));

async function observePorts(
  tools: Tools,
  seen: Observed,
  daemons: readonly Stored<Pod>[],
): Promise<DaemonPort[]> {
  const ceph = seen.ceph.type === "answered" ? await reachCeph(tools, seen.namespace) : undefined;
  const [monMap, osdMap] = await Promise.all([
    ceph && orUndefined(monDump(ceph)),
    ceph && orUndefined(osdDump(ceph)),
  ]);
  const byId = Map.groupBy(daemons, ({ metadata: { labels = {} } }) =>
    [labels["app"], labels["ceph_daemon_id"]].join(" "),
  );
  const isRunning = (pod: Pod) => runningSince(pod) !== undefined;
  const mons =
    monMap?.mons.map(({ name, public_addrs }) => ({ name, at: addressesIn(public_addrs) })) ??
    (await recordedMons(tools, seen.namespace));
  const ofMons = mons.flatMap(({ name, at }) => {
    const pod = byId.get(`${apps.mon} ${name}`)?.find(isRunning);
    const isOwn = seen.deployments.some(({ metadata }) => metadata.name === `${apps.mon}-${name}`);
    if (isOwn && pod === undefined) return [];
    const mon = { daemon: `mon.${name}`, type: "mon", use: "public", isDown: false } as const;
    return at.map((address) => ({ ...mon, ...address, node: pod?.spec?.nodeName }));
  });
  const ofOsds = (osdMap?.osds ?? []).flatMap((osd: OsdAddresses) => {
    const pod = byId.get(`${apps.osd} ${osd.osd}`)?.find(isRunning);
    if (pod === undefined) return [];
    const isDown = osd.up === 0;
    const common = { daemon: `osd.${osd.osd}`, type: "osd", isDown } as const;
    const hosts = [pod.status?.podIP, ...interfacesOf(pod).flatMap(({ ips = [] }) => ips)];
    const portsFor = (use: DaemonPort["use"], vector: AddressVector | undefined) =>
      addressesIn(vector)
        // the map keeps the last address of an OSD that is down, which another Pod may have now
        .filter(({ host }) => !isDown || hosts.includes(host))
        .map((address) => ({ ...common, ...address, use, node: pod.spec?.nodeName }));
    return [
      ...portsFor("public", osd.public_addrs),
      ...portsFor("heartbeat", osd.heartbeat_front_addrs),
      ...portsFor("cluster", osd.cluster_addrs),
      ...portsFor("cluster", osd.heartbeat_back_addrs),
    ];
  });
  return [...ofMons, ...ofOsds];
}

const msgr1Port = 6789;

/**
 * The msgr1 ports that both a mon's Service and its recorded endpoint lack. With `requireMsgr2`, a
 * mon that Rook has failed over can have such a port in the monmap. A port counts as used if either
 * cannot be read.
 */
async function unusedAmong(
  tools: Tools,
  namespace: string,
  ports: readonly DaemonPort[],
): Promise<DaemonPort[]> {
  const ofMsgr1 = ports.filter(({ type, port }) => type === "mon" && port === msgr1Port);
  if (ofMsgr1.length === 0) return [];
  const [recorded, services = []] = await Promise.all([
    recordedMons(tools, namespace),
    unlessKubeError(tools.kube.list(Service, { namespace })),
  ]);
  const hasOnlyOthers = (all: readonly Pick<Address, "port">[] = []) =>
    all.length > 0 && all.every(({ port }) => port !== msgr1Port);
  const withoutMsgr1 = recorded
    .filter(({ at }) => hasOnlyOthers(at))
    .filter(({ name }) => hasOnlyOthers(named(services, `${apps.mon}-${name}`)[0]?.spec?.ports))
    .map(({ name }) => `mon.${name}`);
  return ofMsgr1.filter(({ daemon }) => withoutMsgr1.includes(daemon));
}

/** The mons as the operator has recorded them for clients. */
async function recordedMons({ kube }: Tools, namespace: string) {
  const record = await unlessKubeError(kube.get(ConfigMap, { namespace, name: names.endpoints }));
  return (record?.data?.["data"] ?? "").split(",").map((entry) => {
    const [name = "", address = ""] = entry.split("=");
    return { name, at: parseAddress(address) };
  });
}
