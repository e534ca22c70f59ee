// Without a quorum, no deletion can end. So a cluster that needs a recovery often has deletions that
// were meant, and the recovery must not undo those.

import { ConfigMap, Secret, type Stored } from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { quorumStatus } from "../../../../operator/ceph/commands/mon.ts";
import { orUndefined } from "../../../../operator/ceph/or-undefined.ts";
import { names } from "../../../../operator/daemons/names.ts";
import { reachCeph } from "../../../cluster/ceph.ts";
import { whyUnsupported } from "../observe.ts";
import type { RecoveryOptions, RecoveryTools } from "../recovery.ts";
import type { Pending } from "./decide.ts";
import { hasLostMons } from "./observe.ts";
import { isOfCancellation } from "./record.ts";

/** What a run does about a cluster of which something is being deleted. */
export type Order = "onlyCancellation" | "monsFirst" | "cancellationFirst";

/** The CephCluster and its identity, to which a recovery writes. */
const neededKinds: readonly string[] = [CephCluster.kind, Secret.kind, ConfigMap.kind];

/**
 * 1. If no recovery could run now, the command only cancels.
 * 2. If the cluster may need a recovery, the mons come first.
 * 3. Otherwise the cancellation comes first, because the deletions may end at any moment.
 */
export async function chooseOrder(
  tools: RecoveryTools,
  { namespace, backup }: RecoveryOptions,
  pending: Pending,
): Promise<Order> {
  const { kube } = tools;
  const sign = await kube.get(ConfigMap, { namespace, name: names.recovery });
  const shutdown = await kube.get(ConfigMap, { namespace, name: names.shutdown });
  if (shutdown !== undefined || blocksRecovery(pending, sign)) return "onlyCancellation";
  const isRecoveryMeant = sign !== undefined || backup !== undefined;
  if (isRecoveryMeant || !(await hasQuorum(tools, namespace))) return "monsFirst";
  return "cancellationFirst";
}

function blocksRecovery(
  { cluster, deleted, saved }: Pending,
  sign: Stored<ConfigMap> | undefined,
): boolean {
  const isInterrupted = saved !== undefined || isOfCancellation(sign);
  if (isInterrupted || cluster === undefined || whyUnsupported(cluster) !== undefined) return true;
  return deleted.some(({ kind }) => neededKinds.includes(kind));
}

/** Mons without a quorum may have ready Pods, so only an answer of Ceph counts. */
async function hasQuorum(tools: RecoveryTools, namespace: string): Promise<boolean> {
  if (await hasLostMons(tools.kube, namespace)) return false;
  const ceph = await reachCeph(tools, namespace);
  return ceph !== undefined && (await orUndefined(quorumStatus(ceph))) !== undefined;
}
