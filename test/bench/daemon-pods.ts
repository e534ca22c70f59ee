import type { Pod } from "../../src/library/kube/kinds.ts";
import { listObjects } from "../e2e/support/kubectl.ts";
import { namespace } from "../e2e/support/operator.ts";
import type { CephObserver } from "./ceph-observer.ts";

/** The daemons of the benchmark's cluster, by type. */
export const daemonCounts = { mon: 3, mgr: 2, osd: 3, mds: 2, rgw: 2 };

/**
 * The node that no disturbance hits, with the clients and the operator; services.yaml names it too.
 * It is not node1, which has the leader of Jackdaw's mons: that leader would never be lost.
 */
export const sparedNode = "node3";

/** The Pods of these types of daemons, or of all. */
export function daemonPods(types = Object.keys(daemonCounts)): Promise<Pod[]> {
  return listObjects<Pod>(
    namespace,
    "pods",
    `app in (${types.map((type) => `rook-ceph-${type}`).join(",")})`,
  );
}

/** The Pod of one daemon, or of any daemon of the type. Throws if there is none. */
export async function podOf(type: string, id?: string): Promise<Pod> {
  const pod = (await daemonPods([type])).find(
    ({ metadata }) => id === undefined || metadata.labels?.["ceph_daemon_id"] === id,
  );
  if (pod === undefined) throw new Error(`${type} ${id ?? ""} has no Pod`);
  return pod;
}

export const activeMds = (ceph: CephObserver) =>
  podOf("mds", ceph.now()?.activeMdss[0] ?? "that is active");

/** The number of a node in the test cluster, from its name. */
export const numberOf = (node = ""): number => Number(node.replace("node", ""));

export const nodeOfActiveMds = async (ceph: CephObserver): Promise<string> =>
  (await activeMds(ceph)).spec?.nodeName ?? "";
