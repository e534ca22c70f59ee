import {
  Deployment,
  type Kube,
  type Named,
  Node,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { judgeCopies } from "../../ceph/pg-state.ts";
import { heldBy } from "../../daemons/daemon-state.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { isLastingRefusal, restartsOf, whyNotRestart } from "../../daemons/rollout/guards.ts";
import type { EarlierRestart } from "../../daemons/rollout/hold.ts";
import { compared } from "../../daemons/rollout/observe.ts";
import { type FlaggedDaemon, observeFlags } from "../../daemons/rollout/observe-flags.ts";
import { orderedPartOf } from "../../daemons/rollout/ordered-part.ts";
import type { WantedDaemon } from "../../daemons/rollout/roll-out.ts";
import { type Change, decideTurns } from "../../daemons/rollout/turns.ts";
import { wouldChange } from "../../daemons/rollout/would-change.ts";
import type { OperatorDependencies } from "../dependencies.ts";

/** A mon, mgr or OSD whose Pod the operator still has to replace. */
interface PendingChange extends FlaggedDaemon {
  readonly change: Change;
  readonly wanted: Named<Deployment>;
}

/**
 * What has to happen to the types before `turn`; undefined if nothing. Daemons of any earlier type
 * count while they restart. Only those of the CephCluster also count while they lack a change,
 * because its spec and a new operator change all types at once. Its status cannot tell that: a new
 * operator changes no generation, and the reason names only the first unfinished step.
 */
export async function restartsBefore(
  turn: number,
  deps: OperatorDependencies,
  { cluster, ceph, signal }: { cluster: Stored<CephCluster>; ceph: Ceph; signal: AbortSignal },
): Promise<EarlierRestart | undefined> {
  const { namespace, labels } = cluster.metadata;
  if (labels?.[doNotReconcileLabel] !== undefined) return undefined;
  const types = deps.daemonTypes.filter(({ updateTurn }) => updateTurn < turn);
  const ofCluster = { namespace, labels: { rook_cluster: namespace } };
  const deployments = await deps.kube.list(Deployment, ofCluster);
  const observed = observeFlags(types, {
    now: deps.clock.now(),
    deployments,
    pods: await deps.kube.list(Pod, ofCluster),
    nodes: await deps.kube.list(Node),
  });
  // a daemon that starts decides the answer, and it is costly to build all Pods
  const starting = decideTurns(observed).waitOfLaterTypes;
  if (starting !== undefined) return starting;

  const { wanted, world } = await deps.wantedDaemons(deps, cluster, signal);
  const differing = findChanges(observed, wanted, { cluster, deployments });
  const changes = await withoutIdleChanges(deps.kube, differing);
  if (changes.size === 0) return undefined;

  const daemons = observed.map((each) => changes.get(each.daemon) ?? each);
  const isOsdAway = daemons.some(({ type, presence }) => type === "osd" && presence !== "up");
  const lacksReplicas = isOsdAway && judgeCopies(await clusterStatus(ceph)) === "missing";
  const wait = decideTurns(daemons, { lacksReplicas }).waitOfLaterTypes;

  // the guards cost requests, so they see only the change that is next
  const next = wait?.cause === "restart" ? changes.get(wait.daemon ?? "") : undefined;
  const fields = types.find(({ type }) => type === next?.type)?.fields;
  if (next === undefined || fields === undefined) return wait;
  const restarts = await restartsOf(world, deps, [next], fields);
  const { decisive } = await whyNotRestart(restarts, { world, act: deps, occasion: "running" });
  const isRefused = isLastingRefusal(decisive);
  const judged = daemons.map((each) => (each === next ? { ...next, isRefused } : each));
  return decideTurns(judged, { lacksReplicas }).waitOfLaterTypes;
}

/** The daemons whose templates differ from the wanted ones, unless they are held or stopped. */
function findChanges(
  daemons: readonly FlaggedDaemon[],
  wanted: readonly WantedDaemon[],
  seen: { readonly cluster: CephCluster; readonly deployments: readonly Stored<Deployment>[] },
): PendingChange[] {
  const builders = new Map(wanted.map(({ daemon, build }) => [daemon, build]));
  const managed = daemons.filter(
    ({ found }) => heldBy(found) === undefined && found.spec?.replicas !== 0,
  );
  // the operator may refuse the image of the spec until a daemon has it
  const target = managed
    .map(({ found }) => imageOfDeployment(found))
    .find((own) => own !== undefined && own.image === seen.cluster.spec.cephVersion?.image);
  return managed.flatMap((each): PendingChange[] => {
    const { daemon, found } = each;
    const image = target ?? imageOfDeployment(found);
    const built = image && builders.get(daemon)?.(image);
    if (built === undefined) return [];
    const { lacks, wanted } = compared(daemon, built, seen.deployments);
    if (lacks !== "template") return [];
    const change = orderedPartOf({ wanted, found }) === undefined ? "edit" : "ordered";
    return [{ ...each, wanted, change }];
  });
}

/** The changes that would replace a Pod, by daemon. One dry run counts for all alike of a type. */
async function withoutIdleChanges(
  kube: Pick<Kube, "apply">,
  changes: readonly PendingChange[],
): Promise<ReadonlyMap<string, PendingChange>> {
  const effective = new Map<string, PendingChange>();
  for (const alike of Map.groupBy(changes, ({ type, change }) => `${type} ${change}`).values()) {
    const [first] = alike;
    if (first === undefined || !(await wouldChange(kube, first))) continue;
    for (const each of alike) effective.set(each.daemon, each);
  }
  return effective;
}
