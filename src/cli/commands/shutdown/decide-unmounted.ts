import type { Node, PersistentVolume, Pod, Stored } from "../../../library/kube/index.ts";
import { hasAddress } from "../../../operator/csi/observe/client-addresses.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { hostnameOf, isNodeReady } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import type { Plan, Use } from "./decide.ts";
import type { Seen } from "./observe.ts";
import type { Client } from "./observe-clients.ts";

/**
 * Whether a Pod that nothing can stop has the volume on that node. To wait for it would only use up
 * the time of a UPS.
 */
function isKept({ users }: Plan, volume: PersistentVolume, node: Node | undefined): boolean {
  return users.some(
    (user) =>
      (user.stays === "daemon" || user.stays === "returns") &&
      user.node === node &&
      user.volumes.some((it) => it === volume),
  );
}

/**
 * The volumes that kubelets still have. A kubelet that does not answer says nothing new, so Ceph
 * decides for it, if Ceph can be asked.
 */
export function awaitedUses({ clusters }: Seen, plan: Plan): Use[] {
  const unasked = new Set(
    clusters.flatMap(({ state, volumes }) => (state.type === "elsewhere" ? volumes : [])),
  );
  return plan.uses.filter(({ volume, node }) =>
    isNodeReady(node) ? !isKept(plan, volume, node) : unasked.has(volume),
  );
}

/**
 * `mounts`: those of PersistentVolumes on nodes. `others`: all other clients but Ceph's own
 * daemons.
 */
export interface Clients {
  readonly mounts: readonly { readonly client: Client; readonly node: Stored<Node> | undefined }[];
  readonly others: readonly Client[];
}

/**
 * The daemons of Ceph that are such a client themselves. On the host network, they have the address
 * of their node.
 */
function appsLike({ type, what, volumes }: Client): readonly string[] {
  if (type === "rbd") return ["rook-ceph-rbd-mirror"];
  return volumes.length === 0 || what.endsWith(":/")
    ? ["rook-ceph-mgr", "rook-ceph-nfs", "rook-ceph-fs-mirror"]
    : [];
}

/** The users of Ceph's daemons and of the drivers. A session has none until it is authenticated. */
const ownUsers =
  /^(mgr\.|client\.(csi-|crash|ceph-exporter|rgw|nfs-ganesha|nvmeof|rbd-mirror|fs-mirror)|$)/;

/** Tells the mounts for which a shutdown waits from the clients that it only names. */
export function sortClients(
  { nodes, pods }: Seen,
  plan: Plan,
  clients: readonly Client[],
): Clients {
  const addressesOf = ({ status }: Pod) =>
    (status?.podIPs ?? [{ ip: status?.podIP }]).map(({ ip }) => ip);
  const byAddress = Map.groupBy(
    pods.flatMap((pod) => addressesOf(pod).map((ip) => ({ ip, pod }))),
    ({ ip }) => ip,
  );
  const ofLostNodes = new Set(
    plan.uses.flatMap(({ volume, node }) => (isNodeReady(node) ? [] : volume)),
  );
  const mounts: Clients["mounts"][number][] = [];
  const others: Client[] = [];
  for (const client of clients) {
    const { type, ip, hostname, volumes } = client;
    const there = (byAddress.get(ip) ?? []).map(({ pod }) => pod);
    const own = there.find(({ spec }) => spec?.hostNetwork !== true);
    const node = nodes.find(
      (each) =>
        hasAddress(each, ip) || [each.metadata.name, hostnameOf(each)].includes(hostname ?? ""),
    );
    const isDaemon =
      own?.metadata.labels?.["rook_cluster"] !== undefined ||
      there.some((pod) => appsLike(client).includes(appOf(pod) ?? ""));
    const isInside = node !== undefined || there.length > 0;
    // this command is the admin in a mon's Pod, and reaches that mon from an address that only the
    // network's plugin knows; so does a mon's witness, with the key of the mons
    const isOwnSession =
      type === "mon" &&
      (["client.admin", "mon."].includes(client.what) || (isInside && ownUsers.test(client.what)));
    if (isDaemon || isOwnSession || volumes.some((volume) => isKept(plan, volume, node))) continue;
    // a node may reach Ceph from an address that Kubernetes does not know, and for a lost one no
    // kubelet vouches
    const isMount =
      own === undefined && volumes.some((volume) => node !== undefined || ofLostNodes.has(volume));
    if (isMount) mounts.push({ client, node });
    else others.push(client);
  }
  return { mounts, others };
}
