import { isDeepStrictEqual } from "node:util";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { imageFinder } from "../../daemons/image/daemon-images.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { applier } from "../../daemons/names.ts";
import { isUnmanaged } from "../../daemons/pod/asleep.ts";
import { isReturning } from "../../daemons/rollout/is-returning.ts";
import { compared } from "../../daemons/rollout/observe.ts";
import {
  Deployment,
  hasPredecessor,
  type Kube,
  rejectionOf,
  type Stored,
} from "../../kube/index.ts";
import type { OperatorDependencies } from "../dependencies.ts";

/**
 * The first type of daemons that restarts before those of `turn`: its turn is lower, and one of its
 * daemons is restarting, or the operator still has to replace its Pod. Undefined without such a
 * type. So every change of several types has the order of an update, without a record of its
 * progress.
 */
export async function restartsBefore(
  turn: number,
  deps: OperatorDependencies,
  cluster: Stored<CephCluster>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { namespace, labels } = cluster.metadata;
  if (labels?.[doNotReconcileLabel] !== undefined) return undefined;
  const types = deps.daemonTypes.filter(({ updateTurn }) => updateTurn < turn);
  const find = imageFinder(types);
  const deployments = await deps.kube.list(Deployment, {
    namespace,
    labels: { rook_cluster: namespace },
  });
  const daemons = deployments.flatMap((found) => {
    const own = find(found);
    const isLeft = isUnmanaged(found) || found.spec?.replicas === 0;
    return own === undefined || isLeft
      ? []
      : [{ type: own.type, daemon: `${own.type}.${own.id}`, own, found }];
  });
  const returning = daemons.filter(({ found }) => isReturning(found, deps.clock.now()));
  if (returning.length > 0)
    return types.find(({ type }) => returning.some((each) => each.type === type))?.type;

  const wanted = (
    await Promise.all(deps.wantedDaemons.map((ofKind) => ofKind(deps, cluster, signal)))
  ).flat();
  const builders = new Map(wanted.map(({ daemon, build }) => [daemon, build]));
  // the operator may refuse the image of the spec until a daemon has it
  const target = daemons.find(({ own }) => own.image === cluster.spec.cephVersion?.image)?.own;
  const differing = daemons.flatMap(({ type, daemon, own, found }) => {
    const built = builders.get(daemon)?.(target ?? own);
    const change = built && compared(daemon, built, deployments);
    return change?.lacks === "template" ? [{ type, wanted: change.wanted, found }] : [];
  });
  for (const { type } of types) {
    const first = differing.find((each) => each.type === type);
    if (first !== undefined && (await wouldChange(deps.kube, first))) return type;
  }
  return undefined;
}

/**
 * Whether applying the wanted Deployment would replace the Pod. An admission webhook may revert the
 * change, or a policy reject it: then the roll-out of its type goes on without it, and no other
 * type may wait for it.
 */
async function wouldChange(
  kube: Pick<Kube, "apply">,
  { wanted, found }: { readonly wanted: Deployment; readonly found: Deployment },
): Promise<boolean> {
  // an apply alone does not remove the fields of a predecessor, nor those of an object without
  // field managers
  if (hasPredecessor(found, applier) || (found.metadata.managedFields ?? []).length === 0)
    return true;
  let isChanged = false;
  await rejectionOf(async () => {
    const { spec } = await kube.apply(Deployment, wanted, {
      fieldManager: applier.fieldManager,
      dryRun: true,
    });
    isChanged = !isDeepStrictEqual(spec?.template, found.spec?.template);
  });
  return isChanged;
}
