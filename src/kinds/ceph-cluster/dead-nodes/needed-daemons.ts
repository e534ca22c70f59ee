// The taint evicts a node's mon and OSDs. On a node that has returned, Ceph may need them by now.

import type { Ceph } from "../../../ceph/ceph.ts";
import { monOkToStop } from "../../../ceph/commands/mon.ts";
import { osdOkToStop } from "../../../ceph/commands/osd.ts";
import { orUndefined } from "../../../ceph/or-undefined.ts";
import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import { type Node, Pod, type Stored } from "../../../kube/index.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import { fencingClusters } from "./observe.ts";

/**
 * The node's mons if the quorum needs them, or else its OSDs if PGs need them, such as `osd.3`.
 * Without an answer of Ceph, a daemon counts as needed.
 */
export async function neededDaemons(
  world: World,
  ceph: Ceph,
  node: Stored<Node>,
): Promise<string[]> {
  const mons = idsOn(world.pods, node, "mon");
  if (mons.length > 0 && (await orUndefined(monOkToStop(ceph, mons)))?.ok !== true)
    return mons.map((id) => `mon.${id}`);
  const osds = idsOn(world.pods, node, "osd");
  if (osds.length === 0) return [];
  // Ceph lets an OSD stop that is still down, also if inactive PGs wait for it.
  const states = world.ceph?.status.pgmap.pgs_by_state ?? [];
  const areActive = states.every(({ state_name }) => state_name.split("+").includes("active"));
  const mayStop =
    areActive && (await orUndefined(osdOkToStop(ceph, osds.map(Number))))?.ok === true;
  return mayStop ? [] : osds.map((id) => `osd.${id}`);
}

/**
 * The namespaces of the other CephClusters that have a mon or an OSD on the node. A pass can ask
 * only its own Ceph, so their daemons count as needed.
 */
export async function otherClustersOn(
  { context }: World,
  act: Act,
  node: Stored<Node>,
): Promise<string[]> {
  const types = ["mon", "osd"] as const;
  const expressions = [{ key: "ceph_daemon_type", operator: "In", values: types } as const];
  const others = (await fencingClusters(act)).filter((each) => each !== context.namespace);
  const found: string[] = [];
  for (const namespace of others) {
    const pods = await act.live.list(Pod, { namespace, expressions });
    if (types.some((type) => idsOn(pods, node, type).length > 0)) found.push(namespace);
  }
  return found.sort();
}

/** Includes the daemons whose Pods are bound to the node, and not scheduled yet. */
function idsOn(pods: readonly Pod[], node: Stored<Node>, type: "mon" | "osd"): string[] {
  const ids = pods.flatMap(({ metadata: { labels = {} }, spec }) => {
    const isOnNode =
      spec?.nodeName === node.metadata.name ||
      spec?.nodeSelector?.["kubernetes.io/hostname"] === hostnameOf(node);
    return labels["ceph_daemon_type"] === type && isOnNode ? (labels["ceph_daemon_id"] ?? []) : [];
  });
  return [...new Set(ids)].sort();
}
