import {
  Deployment,
  type Kube,
  type Named,
  Node,
  type Stored,
} from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { judgeCopies } from "../../ceph/pg-state.ts";
import { startsWithinMs, stateOf } from "../../daemons/daemon-state.ts";
import type { DaemonType } from "../../daemons/daemon-type.ts";
import { type DaemonImage, imageFinder } from "../../daemons/image/daemon-images.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { appliedAt } from "../../daemons/pod/pods.ts";
import {
  type Asking,
  isLastingRefusal,
  type Obstacle,
  restartsOf,
  whyNotRestart,
} from "../../daemons/rollout/guards.ts";
import type { EarlierRestart } from "../../daemons/rollout/hold.ts";
import { compared } from "../../daemons/rollout/observe.ts";
import { absencesOf, brokenAmong, type Seen } from "../../daemons/rollout/older-fault.ts";
import { orderedPartOf } from "../../daemons/rollout/ordered-part.ts";
import { wouldChange } from "../../daemons/rollout/would-change.ts";
import type { OperatorDependencies } from "../dependencies.ts";

/** A daemon of an earlier type. */
interface EarlierDaemon {
  readonly type: string;
  readonly daemon: string;
  readonly own: DaemonImage;
  readonly found: Stored<Deployment>;
}

/** A mon, mgr or OSD whose Pod the operator still has to replace. */
type PendingChange = EarlierDaemon & { readonly wanted: Named<Deployment> };

/** A mon or an OSD that is away. */
type Absent = Pick<EarlierDaemon, "type" | "daemon">;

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
  const now = deps.clock.now();
  const types = deps.daemonTypes.filter(({ updateTurn }) => updateTurn < turn);
  const find = imageFinder(types);
  const deployments = await deps.kube.list(Deployment, {
    namespace,
    labels: { rook_cluster: namespace },
  });
  const turnOf = (name: string) => types.findIndex(({ type }) => type === name);
  const all = deployments
    .flatMap((found): EarlierDaemon[] => {
      const own = find(found);
      return own === undefined
        ? []
        : [{ type: own.type, daemon: `${own.type}.${own.id}`, own, found }];
    })
    .toSorted((a, b) => turnOf(a.type) - turnOf(b.type));
  const starting = all.filter(({ found }) => stateOf(found, { now }).type === "starting");
  const restarting = starting.find(({ found }) => now - (appliedAt(found) ?? 0) <= startsWithinMs);
  if (restarting !== undefined) return { cause: "restart", type: restarting.type };
  const [left] = starting;
  if (left !== undefined) return { cause: "justLeft", type: left.type, daemon: left.daemon };

  const { wanted, world } = await deps.wantedDaemons(deps, cluster, signal);
  const builders = new Map(wanted.map(({ daemon, build }) => [daemon, build]));
  const daemons = all.filter(
    ({ found }) => stateOf(found, { now }).type !== "held" && found.spec?.replicas !== 0,
  );
  // the operator may refuse the image of the spec until a daemon has it
  const target = daemons.find(({ own }) => own.image === cluster.spec.cephVersion?.image)?.own;
  const changes = daemons.flatMap((each): PendingChange[] => {
    const built = builders.get(each.daemon)?.(target ?? each.own);
    const change = built && compared(each.daemon, built, deployments);
    return change?.lacks === "template" ? [{ ...each, wanted: change.wanted }] : [];
  });
  if (changes.length === 0) return undefined;

  const seen = { ...world, nodes: await deps.kube.list(Node) };
  const { failed, older } = await faultsOf({ deps, ceph, seen }, all, changes);
  const isBehind = (fault: Absent | undefined, { type }: PendingChange): fault is Absent =>
    fault !== undefined && turnOf(type) >= turnOf(fault.type);
  const isHeld = (change: PendingChange) =>
    isBehind(older, change) &&
    (change.type === "mon" || change.type === "osd" || orderedPartOf(change) !== undefined);
  const going = await firstChanging(
    deps.kube,
    changes.filter((each) => !isHeld(each)),
  );
  if (going !== undefined) {
    const { type, daemon } = going;
    if (isBehind(failed, going)) return { cause: "failed", type, daemon: failed.daemon };
    const osds = type === "osd" ? [] : all.filter((each) => each.type === "osd");
    const brokenOsds = () => brokenAmong(deps.live, osds, seen, cluster);
    const obstacle = await obstacleOf(going, types[turnOf(type)], { world, act: deps, brokenOsds });
    if (obstacle?.type === "held" && obstacle.held.why.type === "brokenOsd")
      return { cause: "failed", type, daemon: obstacle.held.why.daemon };
    return isLastingRefusal(obstacle) && failed === undefined
      ? { cause: "refused", type, daemon }
      : { cause: "restart", type };
  }
  const held = await firstChanging(deps.kube, changes.filter(isHeld));
  return held && older && { cause: "olderFault", type: held.type, daemon: older.daemon };
}

/**
 * The first mon or OSD that a change may have taken down. Without one, `older` is the mon or OSD for
 * which the changes of its type, and of all later ones, have to wait.
 */
async function faultsOf(
  { deps, ceph, seen }: { deps: OperatorDependencies; ceph: Ceph; seen: Seen },
  daemons: readonly EarlierDaemon[],
  changes: readonly PendingChange[],
): Promise<{ readonly failed?: Absent; readonly older?: Absent }> {
  const changing = new Set(changes.map(({ daemon }) => daemon));
  const absent: Absent[] = [];
  for (const type of ["mon", "osd"]) {
    const ofType = daemons
      .filter((each) => each.type === type)
      .map((each) => ({ ...each, lacksChange: changing.has(each.daemon) }));
    const { failed, older } = await absencesOf(deps.live, ofType, seen);
    // of a stopped mon and its successor, a user can act only on the successor
    const daemon = failed.at(-1);
    if (daemon !== undefined) return { failed: { type, daemon } };
    absent.push(...older.map((each) => ({ type, daemon: each })));
  }
  const [older] = absent;
  if (older === undefined) return {};
  // once the other OSDs have all copies, their update goes on without this one
  const isNeeded = older.type === "mon" || judgeCopies(await clusterStatus(ceph)) === "missing";
  return isNeeded ? { older } : {};
}

/** The first of the first type whose Pods would change. `changes` are in the order of an update. */
async function firstChanging(
  kube: Pick<Kube, "apply">,
  changes: readonly PendingChange[],
): Promise<PendingChange | undefined> {
  for (const [first] of Map.groupBy(changes, (each) => each.type).values())
    if (first !== undefined && (await wouldChange(kube, first))) return first;
  return undefined;
}

async function obstacleOf(
  change: PendingChange,
  type: DaemonType | undefined,
  asking: Omit<Asking<never>, "occasion">,
): Promise<Obstacle<never> | undefined> {
  if (type === undefined) return undefined;
  const restarts = await restartsOf(asking.world, asking.act, [change], type.fields);
  return (await whyNotRestart(restarts, { ...asking, occasion: "running" })).decisive;
}
