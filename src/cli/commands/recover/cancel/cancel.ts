// Kubernetes cannot take a deletion back. So the command lets it end, without what the objects own,
// and creates the objects again.

import { ConfigMap, keyOf, Secret, type Stored } from "../../../../library/kube/index.ts";
import { isExternal } from "../../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { names } from "../../../../operator/daemons/names.ts";
import { explainRecovery } from "../../../../operator/reconciler/cluster-access/recovery.ts";
import { tenantOf } from "../../../../operator/reconciler/cluster-access/tenant.ts";
import { hasFinalizer } from "../../../../operator/reconciler/deletion/finalizer.ts";
import type { ManagedObject } from "../../../../operator/reconciler/kind-definition.ts";
import { explainRook } from "../explain.ts";
import {
  RecoveryError,
  type RecoveryOptions,
  type RecoveryTools,
  waitUntilClear,
} from "../recovery.ts";
import { pause } from "../write.ts";
import { allLinks, idOf, isDeleted, objectsOf, obstacleOf, type Pending } from "./decide.ts";
import {
  explainDeletedAgain,
  explainEnd,
  explainObstacle,
  explainOpenHandOvers,
  explainPlan,
  explainTooLate,
  recoveryRemains,
  sayAwaitingHandOvers,
  unfinished,
  usersRemain,
} from "./explain.ts";
import { awaitHandOvers, handOverUsers, type OpenHandOver } from "./hand-over.ts";
import { kindOf } from "./kinds.ts";
import { absentOf, hasLostMons, observeLinks, observePending } from "./observe.ts";
import { forget, isOfCancellation, ofCancellation, save } from "./record.ts";
import { explainReleased, retainReleased } from "./released-buckets.ts";
import {
  attach,
  detach,
  dropPermissions,
  replace,
  requireAcceptance,
  retainBuckets,
} from "./replace.ts";

/**
 * Cancels the deletion of a cluster's objects; undefined if none is being deleted. A run may end
 * after any write, because the next one reads what this one has saved.
 *
 * @throws RecoveryError, KubeError
 */
export async function cancelDeletion(
  tools: RecoveryTools,
  options: RecoveryOptions,
): Promise<"cancelled" | "unchanged" | "declined" | undefined> {
  const { kube, say, rook } = tools;
  const { namespace } = options;
  const pending = await observeCancellable(tools, namespace);
  if (pending === undefined) return undefined;
  const ofBuckets = await explainReleased(kube, namespace);
  for (const line of [...explainPlan(pending), ...ofBuckets, ...explainRook(rook)]) say(line);
  if (options.isDryRun) return "unchanged";
  if (!(await tools.confirm())) return "declined";

  const sign = await pause(tools, { namespace }, ofCancellation);
  const open = await cancelPaused(tools, namespace, sign).catch((error: unknown) => {
    say(unfinished);
    throw error;
  });
  const missed = await absentOf(kube, objectsOf(pending).kept);
  const need = isOfCancellation(sign) ? await furtherNeed(tools, options) : "pause";
  await forget(kube, namespace, { keepsPause: need === "pause" });
  await rook?.start();
  const left = need === undefined ? await finishHandOvers(tools, open) : open;
  for (const line of explainOpenHandOvers(left)) say(line);
  if (missed.length > 0) throw new RecoveryError(explainTooLate(missed));
  if (need !== undefined) throw new RecoveryError(recoveryRemains);
  if (left.length > 0) throw new RecoveryError(usersRemain);
  for (const line of explainEnd(namespace)) say(line);
  return "cancelled";
}

/** @throws RecoveryError if the deletion cannot be cancelled */
async function observeCancellable(
  { kube }: RecoveryTools,
  namespace: string,
): Promise<Pending | undefined> {
  const pending = await observePending(kube, namespace);
  const obstacle = pending && obstacleOf(pending);
  if (obstacle !== undefined) throw new RecoveryError(explainObstacle(obstacle));
  return pending;
}

/** The RGWs that a deletion has stopped start only after the pause. */
async function finishHandOvers(
  tools: RecoveryTools,
  open: readonly OpenHandOver[],
): Promise<readonly OpenHandOver[]> {
  if (open.length === 0) return open;
  tools.say(sayAwaitingHandOvers(open));
  try {
    return await awaitHandOvers(tools, open);
  } catch (error) {
    // the saved objects are gone, so a second run would not know of these
    for (const line of explainOpenHandOvers(open)) tools.say(line);
    throw error;
  }
}

/** Resolves to the objects that could not get their RGW users during the pause. */
async function cancelPaused(
  tools: RecoveryTools,
  namespace: string,
  sign: Stored<ConfigMap>,
): Promise<OpenHandOver[]> {
  const { kube, say, rook } = tools;
  if (rook === undefined) await awaitPasses(tools, namespace, sign);
  // the operator may have begun a clean-up while the user was asked
  const paused = await observeCancellable(tools, namespace);
  if (paused === undefined) return [];
  await dropPermissions(kube, [...new Set([...paused.own, ...paused.deleted])]);

  const pending = (await observeCancellable(tools, namespace)) ?? paused;
  const { kept: objects } = objectsOf(pending);
  await retainBuckets(kube, objects);
  await retainReleased(kube, namespace);
  say("Saving the objects …");
  const found = await observeLinks(kube, objects);
  const links = allLinks(pending.saved, found);
  await save(kube, namespace, { objects, links });
  await requireAcceptance(kube, objects);
  say("Detaching what the objects own …");
  await detach(kube, found);
  for (const object of objects) {
    say(`Creating ${idOf(object)} again …`);
    await replace(kube, object);
  }
  // Rook finds users by their names, and sets no marks
  const open = rook === undefined ? await handOverUsers(tools, objects) : [];
  const [again] = await absentOf(kube, objects);
  if (again !== undefined) throw new RecoveryError(explainDeletedAgain(again));
  say("Attaching what the objects own …");
  await attach(kube, links);
  return open;
}

/**
 * Waits until the operator has ended its passes over the CephCluster and the deleted objects. Such
 * a pass could attach a daemon to its deleted owner again, and Kubernetes would delete the daemon.
 */
async function awaitPasses(
  { kube, clock, say }: RecoveryTools,
  namespace: string,
  sign: Stored<ConfigMap>,
): Promise<void> {
  const { cluster, own = [] } = (await observePending(kube, namespace)) ?? {};
  // without a CephCluster, the operator does not read the pause
  if (cluster === undefined) return;
  say("Waiting until the operator leaves the cluster alone …");
  const held = own.filter((object) => isDeleted(object) && hasFinalizer(kindOf(object), object));
  const busy = new Set([cluster, ...held]);
  await waitUntilClear(clock, 180, async () => {
    for (const object of busy) {
      const now = (await kube.get(kindOf(object), keyOf(object))) as ManagedObject | undefined;
      const ready = now?.status?.conditions?.find(({ type }) => type === "Ready");
      if (now !== undefined && ready?.message !== explainRecovery(sign))
        return `the status of ${idOf(object)} does not show the pause; start or install the operator, which will leave the cluster alone`;
      busy.delete(object);
    }
    return undefined;
  });
}

/**
 * `recovery` if the user may have run the command for another loss than the deletion. `pause` if the
 * operator must also wait for it: without the identity, it would form a new cluster on the old disks.
 */
async function furtherNeed(
  { kube }: RecoveryTools,
  { namespace, backup }: RecoveryOptions,
): Promise<"pause" | "recovery" | undefined> {
  const shutdown = await kube.get(ConfigMap, { namespace, name: names.shutdown });
  if (shutdown !== undefined) return undefined;
  if ((await kube.get(Secret, { namespace, name: names.identity })) === undefined) {
    const cluster = await tenantOf(kube, namespace);
    return cluster !== undefined && isExternal(cluster) ? "recovery" : "pause";
  }
  return backup !== undefined || (await hasLostMons(kube, namespace)) ? "recovery" : undefined;
}
