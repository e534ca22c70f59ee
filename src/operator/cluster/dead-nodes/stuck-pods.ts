import { deleteStored, type KubeObject, Pod, type Stored } from "../../../library/kube/index.ts";
import { appOf } from "../../daemons/labels.ts";
import { named } from "../../daemons/lookups.ts";
import { asIfStaying, podFit } from "../../daemons/pod/pod-fit.ts";
import { isStuck } from "../../daemons/pod/stuck-pods.ts";
import { releaseStuckPods } from "../../reconciler/child-daemons/release-pods.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { Outcome } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";

/**
 * Releases the stuck Pods of mgrs, and of mons that have left the cluster. OSDs and the mons of the
 * monmap have data on their nodes, so their Pods keep blocking. `monmap` has the ids of its mons,
 * and is undefined while Ceph does not answer.
 */
export async function releaseClusterPods(
  world: World,
  act: Act,
  monmap: ReadonlyMap<string, unknown> | undefined,
): Promise<Outcome> {
  const idOf = ({ metadata }: KubeObject) => metadata.labels?.["ceph_daemon_id"] ?? "";
  const isManagedMgr = (each: KubeObject) =>
    appOf(each) === apps.mgr && !world.unmanaged.has(`mgr.${idOf(each)}`);
  const hasLeftMonmap = (id: string) => monmap !== undefined && !monmap.has(id);
  // a new mon has its Deployment before it enters the monmap
  const hasDeployment = (id: string) => named(world.deployments, names.mon(id)).length > 0;
  const isRemovedMon = (pod: KubeObject) =>
    appOf(pod) === apps.mon && hasLeftMonmap(idOf(pod)) && !hasDeployment(idOf(pod));
  const removed = world.pods.filter(isRemovedMon);
  // a kubelet that lives ends the Pod by itself
  const inTheWay = removed.filter((pod) => isStuck(pod, world) && keepsMonPending(world, pod));
  // its process may still run, but it has no vote, and no other Pod will ever use its store
  for (const pod of inTheWay) await deleteStored(act.kube, Pod, pod, { gracePeriodSeconds: 0 });
  return releaseStuckPods(act, {
    pods: [...world.pods.filter(isManagedMgr), ...removed.filter((pod) => !inTheWay.includes(pod))],
    deployments: world.deployments.filter(isManagedMgr),
    now: world.now,
  });
}

/**
 * Whether an anti-affinity between this Pod and that of a mon keeps that mon off a node. The
 * scheduler counts a Pod until it is gone, also without an owner.
 */
function keepsMonPending({ context, nodes, pods }: World, pod: Stored<Pod>): boolean {
  const fit = podFit(context.namespace, nodes, [asIfStaying(pod)]);
  const pending = pods.filter((each) => appOf(each) === apps.mon && !each.spec?.nodeName);
  const misfits = pending.flatMap(({ metadata: { labels = {} }, spec = { containers: [] } }) =>
    nodes.map((node) => fit({ template: { metadata: { labels }, spec } }, node)?.type),
  );
  return misfits.includes("podAntiAffinity") || misfits.includes("keptAway");
}
