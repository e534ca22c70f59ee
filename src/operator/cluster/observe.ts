import {
  Deployment,
  Job,
  type Kind,
  type KubeObject,
  Node,
  Pod,
  type Stored,
} from "../../library/kube/index.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import type { Ceph } from "../ceph/ceph.ts";
import { CephError, isCephError } from "../ceph/ceph-error.ts";
import { clusterStatus, daemonVersions } from "../ceph/commands/cluster.ts";
import { atCephsPace } from "../ceph/limits.ts";
import { orUndefined } from "../ceph/or-undefined.ts";
import { daemonOf } from "../daemons/labels.ts";
import { isUnmanaged } from "../daemons/pod/asleep.ts";
import { endedByOwnContainer } from "../daemons/pod/job-container.ts";
import { ownerReference } from "../daemons/pod/metadata.ts";
import { longSilenceMs } from "../daemons/quorum.ts";
import { warningsAbout } from "../daemons/trouble/warnings.ts";
import { usableSpec } from "../daemons/usable-spec.ts";
import { cephIdentity } from "../reconciler/cluster-access/ceph-identity.ts";
import { isOverrideUnreadable } from "../reconciler/cluster-access/cluster-hazards.ts";
import { limitFirstQuestion, mayMonsAnswer } from "../reconciler/cluster-access/first-question.ts";
import type { OperatorDependencies } from "../reconciler/dependencies.ts";
import { guarded } from "../reconciler/pass/guarded.ts";
import { actOf, recordEvent } from "../reconciler/pass/pass.ts";
import type { Act } from "./for-steps/act.ts";
import { namedByLabel } from "./for-steps/named-by-label.ts";
import type { World } from "./for-steps/world.ts";
import { withPresentLowPorts } from "./mgr/low-ports.ts";
import { whileDaemonsRun } from "./while-daemons-run.ts";

/** The world of one pass, and the clients to change it. */
export interface Observed {
  readonly world: World;
  readonly act: Act;
}

/**
 * Reads the world once for a pass: the cluster's objects, and Ceph's status if Ceph answers.
 * `mayRead` is false if the operator may not read the objects: then the world seems empty, and the
 * pass must not create anything based on it.
 */
export async function observe(
  deps: OperatorDependencies,
  cluster: Stored<CephCluster>,
  {
    signal,
    release,
    mayRead = true,
  }: Pick<Act, "signal" | "release"> & { readonly mayRead?: boolean },
): Promise<Observed> {
  const guard = guarded(CephCluster, cluster, deps, signal);
  const { namespace, name } = cluster.metadata;
  const labels = { rook_cluster: namespace };
  const [pods, deployments, jobs, nodes] = await Promise.all([
    mayRead ? deps.kube.list(Pod, { namespace, labels }) : [],
    mayRead ? deps.kube.list(Deployment, { namespace, labels }) : [],
    mayRead ? deps.kube.list(Job, { namespace, labels }) : [],
    deps.kube.list(Node),
  ]);
  const untouchable = deployments.filter(isUnmanaged);
  const now = deps.clock.now();
  const seen: World = {
    now,
    object: cluster,
    cluster,
    operatorNamespace: deps.operatorNamespace,
    context: {
      namespace,
      clusterName: name,
      operatorNamespace: deps.operatorNamespace,
      ...(deps.hostAccess ? { hostAccess: deps.hostAccess } : {}),
      owner: ownerReference(cluster),
      spec: withDefaults(usableSpec(namedByLabel(cluster.spec, nodes), deployments)),
    },
    pods,
    deployments,
    jobs: endedByOwnContainer(jobs, pods),
    nodes,
    unmanaged: new Set(untouchable.map(daemonOf)),
    warnings: await warningsAbout(deps.live, { pods, jobs, now }),
    deviceIntervalMs: deps.deviceIntervalMs,
    fencesDeadNodes: deps.fencesDeadNodes,
    fenceDelayMs: deps.fenceDelayMs,
    daemonTypes: deps.daemonTypes,
    isOverrideUnreadable: mayRead && (await isOverrideUnreadable(deps.kube, cluster)),
  };
  const connection = await connect(deps, seen, (ceph) =>
    guard.ceph(whileDaemonsRun(ceph, deps, seen)),
  );
  const answer = connection
    ? await askCeph(deps, seen, connection, signal)
    : { isSilenceLong: true };
  const act = actOf(deps, seen, { kube: guard.kube, ceph: connection ?? unconnected, signal });
  let restarts: ReturnType<Act["restarts"]> | undefined;
  const world = { ...seen, ...answer };
  return {
    world: { ...world, context: { ...world.context, spec: withPresentLowPorts(world) } },
    act: {
      ...act,
      clock: deps.clock,
      restarts: () => (restarts ??= act.restartsBefore(Number.POSITIVE_INFINITY)),
      stopping: new Set(),
      release,
      tell: (note) => recordEvent(deps, cluster, note),
      apply: applyExcept(untouchable, act.apply),
    },
  };
}

/** Applies objects, but not these Deployments. */
function applyExcept(
  untouchable: readonly Stored<Deployment>[],
  apply: Act["apply"],
): Act["apply"] {
  return async <T extends KubeObject>(kind: Kind<T>, object: T) => {
    const asItIs =
      kind.kind === Deployment.kind
        ? untouchable.find((d) => d.metadata.name === object.metadata.name)
        : undefined;
    return asItIs === undefined ? apply(kind, object) : (asItIs as KubeObject as Stored<T>);
  };
}

/** A connection to Ceph; undefined while no mon can answer. */
async function connect(
  deps: OperatorDependencies,
  world: World,
  guard: (connection: Ceph) => Ceph,
): Promise<Ceph | undefined> {
  if (!mayMonsAnswer(world)) return undefined;
  const identity = await cephIdentity(deps.kube, world.context.namespace, world.deployments);
  return identity && guard(atCephsPace(deps.connector.connect(identity), deps.clock));
}

/** The connection while no mon exists: every command fails. */
const unconnected: Readonly<Ceph> = {
  command: ({ prefix }) =>
    Promise.reject(new CephError("unreachable", prefix, "there are no mons to ask")),
  close: () => Promise.resolve(),
};

/** Ceph's status; nothing while the mons do not answer. */
async function askCeph(
  deps: OperatorDependencies,
  world: World,
  connection: Ceph,
  signal: AbortSignal,
): Promise<Pick<World, "ceph" | "isKeyRefused" | "isSilenceLong">> {
  const timeoutMs = Math.max(deps.cephPatienceMs, limitFirstQuestion(world));
  const options = { signal, timeoutMs };
  try {
    const [status, versions] = await Promise.all([
      clusterStatus(connection, options),
      orUndefined(daemonVersions(connection, options)),
    ]);
    return { ceph: { status, ...(versions === undefined ? {} : { versions }) } };
  } catch (error) {
    if (!isCephError(error)) throw error;
    deps.log.debug("Ceph does not answer", { namespace: world.context.namespace, error });
    if (isCephError(error, "EACCES", "EPERM")) return { isKeyRefused: true };
    return { isSilenceLong: timeoutMs >= longSilenceMs };
  }
}
