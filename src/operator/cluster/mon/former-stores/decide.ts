// A mon that has left the cluster leaves its store on its node, with all keys of the cluster. That
// store is also the last resort of a recovery, so it is removed only once nobody can need it.

import type { ConfigMap, Deployment, Node, Pod, Stored } from "../../../../library/kube/index.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import { daemonIndex, daemonLetters } from "../../../ceph/daemon-letters.ts";
import { parseMonEndpoints } from "../../../ceph/mon-host.ts";
import { presenceOf } from "../../../daemons/daemon-state.ts";
import { appOf } from "../../../daemons/labels.ts";
import { boundTo, hasEnded } from "../../../daemons/pod/pods.ts";
import { hostnameOf, isNodeReady } from "../../../daemons/pod/schedulable-nodes.ts";
import { apps } from "../../for-steps/names.ts";
import { type MonPlacement, mayHaveHadMon } from "../../pods/may-have-had-mon.ts";
import { isOnClaim } from "../pod/claim.ts";

/** What Ceph and Kubernetes show of a cluster. */
export interface FormerMonFacts {
  readonly fsid: string;
  readonly status: Pick<CephStatus, "fsid" | "quorum_names" | "quorum_age" | "monmap" | "osdmap">;
  readonly endpoints: ConfigMap | undefined;
  /** Those of other daemons may be among them. */
  readonly deployments: readonly Deployment[];
  readonly pods: readonly Pod[];
  /** Mons that the operator does not run. */
  readonly externalIds: readonly string[];
  /** Whether the CephCluster is being deleted, or a recovery has paused the operator. */
  readonly isEmergency: boolean;
}

/** Why no store may be removed now. */
export type Doubt =
  | "emergency"
  | "otherCluster"
  | "fewMons"
  | "incompleteQuorum"
  | "youngQuorum"
  | "monsChange"
  | "osdsDown";

export type StoreDecision =
  | { readonly type: "keep"; readonly doubt: Doubt }
  /** `mons` is empty if no mon has ever left. */
  | { readonly type: "remove"; readonly mons: readonly string[] };

const fewestMons = 3;
const settledSeconds = 86_400;
/** A user may have written any number to `maxMonId`, so only the latest names count. */
const mostNames = 500;

/**
 * The stores of former mons may be removed if:
 *
 * 1. No recovery and no deletion is under way.
 * 2. The mons that answer have this cluster's fsid.
 * 3. At least three mons are all in quorum, which then has the same names as the monmap.
 * 4. That quorum is a day old. Each change of the monmap or of the quorum causes an election.
 * 5. Kubernetes knows no mon outside the monmap. Such a mon may be joining, or a restore of etcd
 *    has brought it back.
 * 6. All OSDs are up, also those that only Kubernetes knows. Mons that have started empty know none.
 */
export function decideFormerStores(facts: FormerMonFacts): StoreDecision {
  const doubt = findDoubt(facts);
  if (doubt !== undefined) return { type: "keep", doubt };
  return { type: "remove", mons: listFormerMons(facts) };
}

function findDoubt(facts: FormerMonFacts): Doubt | undefined {
  const { status } = facts;
  if (facts.isEmergency) return "emergency";
  if (status.fsid !== facts.fsid) return "otherCluster";
  if (status.monmap.num_mons < fewestMons) return "fewMons";
  if (status.quorum_names.length !== status.monmap.num_mons) return "incompleteQuorum";
  if (!(status.quorum_age >= settledSeconds)) return "youngQuorum";
  if (listMonsInKubernetes(facts).some((id) => !status.quorum_names.includes(id)))
    return "monsChange";
  return areOsdsUp(facts) ? undefined : "osdsDown";
}

function listMonsInKubernetes({ endpoints, deployments, pods }: FormerMonFacts): string[] {
  const listed = parseMonEndpoints(endpoints?.data?.["data"] ?? "").map(({ id }) => id);
  const objects = [...deployments, ...pods.filter((pod) => !hasEnded(pod))];
  return [...listed, ...objects.flatMap(({ metadata }) => metadata.labels?.["mon"] ?? [])];
}

function areOsdsUp({ status: { osdmap }, deployments }: FormerMonFacts): boolean {
  if (osdmap.num_osds === 0) return false;
  if (osdmap.num_up_osds < osdmap.num_osds) return false;
  const osds = deployments.filter((deployment) => appOf(deployment) === apps.osd);
  return osds.length <= osdmap.num_osds && osds.every((osd) => presenceOf(osd).isUp);
}

/**
 * The names that were given to mons, and that the monmap lacks. Names are given in order and never
 * twice, so a mon that is added later has none of them.
 */
function listFormerMons({ status, endpoints, externalIds }: FormerMonFacts): string[] {
  const members = status.quorum_names.filter((id) => !externalIds.includes(id));
  const written = Number.parseInt(endpoints?.data?.["maxMonId"] ?? "", 10);
  const last = Math.max(Number.isSafeInteger(written) ? written : -1, ...members.map(daemonIndex));
  const first = Math.max(0, last + 1 - mostNames);
  const given = Array.from({ length: last + 1 - first }, (_, at) => daemonLetters(first + at));
  return given.filter((id) => !members.includes(id) && !externalIds.includes(id));
}

/**
 * The hostnames of the Ready nodes that may have a store; nothing records where a former mon has
 * run. The placement may have changed since, so nodes with other daemons count too. If all mons are
 * on PVCs, only those nodes count: such clusters often have many nodes that come and go.
 */
export function chooseNodes(
  nodes: readonly Stored<Node>[],
  deployments: readonly Deployment[],
  placement: MonPlacement,
): string[] {
  const withDaemons = new Set(deployments.map((deployment) => boundTo(deployment)));
  const usesFolders = deployments.some((each) => appOf(each) === apps.mon && !isOnClaim(each));
  const mayHaveStore = (node: Stored<Node>) =>
    withDaemons.has(hostnameOf(node)) || (usesFolders && mayHaveHadMon(node, placement));
  const usable = nodes.filter(
    (node) => isNodeReady(node) && node.metadata.labels?.["kubernetes.io/os"] !== "windows",
  );
  return [...new Set(usable.filter(mayHaveStore).map(hostnameOf))].sort();
}
