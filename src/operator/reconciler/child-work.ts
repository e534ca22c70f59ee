import {
  Deployment,
  isKubeError,
  isOwnedBy,
  type KubeReader,
  missingRight,
  type Stored,
} from "../../library/kube/index.ts";
import { type CephCluster, isExternal } from "../api/ceph-cluster/ceph-cluster.ts";
import type { SpecProblem } from "../api/shared/spec-problem.ts";
import { isCephError } from "../ceph/ceph-error.ts";
import { parseCephVersion } from "../ceph/ceph-version.ts";
import type { PoolDetail } from "../ceph/commands/pool.ts";
import { ownerReference } from "../daemons/pod/metadata.ts";
import { findHazards } from "../hazards/find-hazards.ts";
import { type HazardFacts } from "../hazards/hazard.ts";
import { whyLeftAlone } from "./cluster-access/left-alone.ts";
import { reachCeph } from "./cluster-access/reach-ceph.ts";
import { takeOverRefusal } from "./cluster-access/take-over-refusal.ts";
import { tenantOf } from "./cluster-access/tenant.ts";
import { dependentVolumes } from "./deletion/dependent-volumes.ts";
import { type Dependents, sayAllDependents } from "./deletion/dependents.ts";
import { isDeletedInForeground, moveToBackground } from "./deletion/foreground.ts";
import type { Refusal } from "./deletion/gate.ts";
import { isNamespaceGoing } from "./deletion/is-namespace-going.ts";
import type { HealthReason } from "./health/reasons.ts";
import { checkPoolsHealth } from "./health/step.ts";
import type { Holding, KindDefinition, ManagedObject, ManagedStatus } from "./kind-definition.ts";
import { problemsOf, refusalByCount } from "./limits.ts";
import { withSeverity } from "./pass/findings.ts";
import { guarded } from "./pass/guarded.ts";
import { hazardResult } from "./pass/hazard-result.ts";
import { blocked, done, recheck, type StepOutcome, waiting } from "./pass/outcome.ts";
import { type Act, actOf, type ChildWorld } from "./pass/pass.ts";
import type { DeletionState, PassResult } from "./pass/pass-result.ts";
import {
  combine,
  createCephStepRunner,
  failed,
  isDone,
  type StepResult,
  type Steps,
  unanswered,
} from "./pass/steps.ts";
import type { CommonReason } from "./status/common-reasons.ts";
import { whoIs } from "./status/report.ts";
import { sayProblems } from "./status/say-problems.ts";

/**
 * The status fields that are specific to a kind. Missing or undefined ones are removed from the
 * status, except `keptFields`.
 */
export type OwnStatus<T extends ManagedObject> = Omit<
  NonNullable<T["status"]>,
  keyof ManagedStatus
>;

/**
 * The steps of a pass. `hold` adds the finalizer; it throws on a conflict, so call it outside
 * `run`.
 */
export type HoldingSteps<R extends string, T = unknown> = Steps<R> & {
  readonly hold: () => Promise<T>;
};

/**
 * What a kind that belongs to a CephCluster does in a pass. All functions are idempotent and write
 * only differences. `R` are the reasons of its conditions.
 */
export interface ChildSteps<T extends ManagedObject, R extends string>
  extends Pick<KindDefinition<T>, "kind" | "daemonTypes"> {
  /**
   * The namespace of the object's CephCluster; its own by default. `namespace` in its world is
   * always its own.
   */
  clusterNamespace?(object: T): string;
  /**
   * Whether `reconcile` adds the finalizer itself, with `hold`, in every pass in which the object
   * has something in Ceph. It is for kinds whose finalizer Rook and earlier releases take as the
   * permission to remove whatever has the object's name.
   */
  readonly holdsItself?: true;
  /** Problems that the schema cannot catch; empty for a valid spec. */
  problems(object: T): readonly SpecProblem[];
  /** Runs the steps that make Ceph and Kubernetes match the spec, as far as possible now. */
  reconcile(
    world: ChildWorld<T>,
    act: Act,
    steps: HoldingSteps<R, Stored<T>>,
  ): Promise<OwnStatus<T>>;
  /**
   * Runs in the place of `reconcile` while the spec has problems, so it must not rely on the spec.
   * The daemons run on meanwhile, and their nodes may fail.
   */
  keepServing?(world: ChildWorld<T>, act: Act, steps: Steps<R>): Promise<void>;
  /**
   * The names of the pools without which the object cannot serve its clients; `all` are the pools
   * in Ceph. The object is not Ready while one of them is full or inactive, so its kind needs
   * `healthReasons`.
   */
  pools?(
    world: ChildWorld<T>,
    act: Act,
    all: readonly PoolDetail[],
  ): readonly string[] | Promise<readonly string[]>;
  /**
   * What still uses an object whose removal destroys nothing, and so does not ask the gate.
   * `remove` runs only once this is empty.
   */
  dependents?(world: ChildWorld<T>, act: Act): Promise<readonly Dependents[]>;
  /**
   * Removes what was created in Ceph; done when nothing is left. Kubernetes deletes objects with an
   * owner reference. If the gate refuses because of dependents, the object is reconciled as usual,
   * so change nothing before asking it.
   */
  remove(world: ChildWorld<T>, act: Act): Promise<StepOutcome<R> | Refusal>;
  /**
   * Replaces these steps in an external cluster, for a kind that there only refers to what the
   * cluster's admin has made.
   */
  readonly external?: Pick<ChildSteps<T, R>, "reconcile" | "dependents" | "remove">;
  /**
   * Whether this object of a kind with `daemonTypes` runs daemons; true by default. The operator
   * runs none for an external cluster.
   */
  hasDaemons?(object: T): boolean;
}

/**
 * Runs one reconcile pass over an object that belongs to a CephCluster: finds the cluster, checks
 * that Ceph responds, keeps a finalizer while the object has data in Ceph, and lets the kind create
 * or remove it.
 */
export async function workOnChild<T extends ManagedObject, R extends string>(
  kind: ChildSteps<T, R>,
  holding: Holding<T>,
): Promise<PassResult | "released"> {
  const { deps, object, signal } = holding;
  const { namespace: ownNamespace, name, deletionTimestamp } = object.metadata;
  const namespace = kind.clusterNamespace?.(object) ?? ownNamespace;
  const isDeleting = deletionTimestamp !== undefined;
  const stop = (outcome: StepOutcome<CommonReason>): PassResult => ({
    outcomes: [outcome],
    deletion: isDeleting ? going : undefined,
  });

  // no daemon can start there again, so Ceph cannot remove the object's data: it stays on the
  // disks, as the cluster's does
  if (isDeleting && (await isNamespaceGoing(deps.live, namespace))) return letGo(holding);
  // the reconciler has looked in the object's own namespace
  const whyNot = namespace === ownNamespace ? undefined : await whyLeftAlone(deps.kube, namespace);
  if (whyNot !== undefined) return stop(waiting("CephUnreachable", whyNot, recheck.slowWork));
  const found = await findCluster(deps.kube, deps, namespace);
  if (found === "none" || found === "doomed") {
    // the cache may be behind, and nothing removes an object's data from Ceph after its release
    if (isDeleting && typeof (await findCluster(deps.live, deps, namespace)) === "string")
      return letGo(holding);
    const isAwaited =
      namespace === ownNamespace && deps.dependentKinds.some((each) => each.kind === object.kind);
    return stop(withoutCluster(found, namespace, isAwaited));
  }
  const { cluster, volumes } = found;
  // as for its CephCluster: Rook's operator is to find everything as it was
  const deployments = await deps.kube.list(Deployment, {
    namespace,
    labels: { rook_cluster: namespace },
  });
  if ((await takeOverRefusal(deps, cluster, deployments)) !== undefined)
    return stop(blocked("DaemonsNotSupported", ofUnsupportedCluster(cluster)));
  // a single Pod on a dead node would hold up a foreground deletion, and so keep all daemons away
  if (isDeletedInForeground(object) && kind.daemonTypes !== undefined)
    return stop(await moveToBackground(deps.kube, kind.kind, object));
  if (isDeletedInForeground(object))
    return stop(
      waiting(
        "Deleting",
        "Foreground deletion: Kubernetes first deletes what the operator created for this object",
      ),
    );
  if (isExternal(cluster) && (kind.hasDaemons?.(object) ?? kind.daemonTypes !== undefined))
    return isDeleting
      ? letGo(holding)
      : stop(blocked("ClusterIsExternal", withoutDaemons(cluster)));
  const problems = isDeleting ? [] : problemsOf(kind, object);
  const invalid = problems.length > 0 ? blocked("InvalidSpec", sayProblems(problems)) : undefined;
  const hasDeployments = deployments.some((each) => isOwnedBy(each, object.metadata.uid));
  if (invalid !== undefined && (kind.keepServing === undefined || !hasDeployments))
    return stop(invalid);
  const tooMany = invalid ? undefined : await refusalByCount(deps.kube, kind.kind, object);
  if (tooMany !== undefined) return stop(tooMany);

  const reached = await reachCeph(deps, cluster, signal);
  if (reached.state === "unreachable" && invalid !== undefined)
    return { ...stop(invalid), rechecks: [recheck.refusal] };
  if (reached.state === "unreachable")
    return stop(waiting("CephUnreachable", reached.message, reached.recheckAfterMs));
  const guard = guarded(kind.kind, object, deps, signal);
  const world: ChildWorld<T> = {
    now: deps.clock.now(),
    object,
    namespace: ownNamespace,
    name,
    owner: { ...ownerReference(object), controller: true, blockOwnerDeletion: true },
    cluster,
    deployments,
    ceph: { status: reached.status },
    operatorNamespace: deps.operatorNamespace,
    daemonTypes: deps.daemonTypes,
    hostAccess: deps.hostAccess,
  };
  const act = actOf(deps, world, {
    kube: guard.kube,
    ceph: guard.ceph(reached.connection),
    signal,
  });
  if (invalid !== undefined) {
    const patienceMs = deps.cephPatienceMs;
    const runner = createCephStepRunner<R | CommonReason>(world, act, {
      patienceMs,
      needsCeph: true,
    });
    runner.report(invalid);
    await kind.keepServing?.(world, act, runner);
    // an invalid spec wakes no pass, and no watch reports what Ceph lists
    return { ...combine(runner.results()), rechecks: [recheck.refusal] };
  }
  const own = isExternal(cluster) ? { ...kind, ...kind.external } : kind;
  const forVolumes = () =>
    Promise.resolve([{ what: "PersistentVolume", count: volumes.length, names: volumes }]);
  const steps = volumes.length > 0 ? { ...own, dependents: forVolumes } : own;
  return reconcileOrRemove(steps, holding, world, act);
}

const going = { state: "going" } as const;

/** Removes an object that is being deleted and that nothing uses; reconciles any other. */
async function reconcileOrRemove<T extends ManagedObject, R extends string>(
  kind: ChildSteps<T, R>,
  holding: Holding<T>,
  world: ChildWorld<T>,
  act: Act,
): Promise<PassResult | "released"> {
  const { object } = world;
  const { deletionTimestamp } = object.metadata;
  const steps = createCephStepRunner<R | CommonReason | HealthReason>(world, act, {
    patienceMs: holding.deps.cephPatienceMs,
    needsCeph: true,
  });
  const reconcile = async (): Promise<PassResult> => {
    const status = await kind.reconcile(world, act, { ...steps, hold: holding.hold });
    steps.report(hazardResult(findHazards(object, hazardFactsOf(world, steps.results()))));
    if (kind.pools !== undefined) {
      const poolsOf = (all: readonly PoolDetail[]) => kind.pools?.(world, act, all) ?? [];
      await steps.run("health", (seen) =>
        checkPoolsHealth(seen, act, { poolsOf, earlier: combine(steps.results()).outcomes }),
      );
    }
    // a failed step has found nothing, which does not mean that what the status names is gone
    return { ...combine(steps.results()), status: steps.hasFailed() ? undefined : status };
  };
  let deletion: DeletionState | undefined = deletionTimestamp === undefined ? undefined : going;
  try {
    if (deletionTimestamp === undefined) {
      if (kind.holdsItself !== true) await holding.hold();
      return await reconcile();
    }
    const removal = await steps.run("deletion", () => removeUnlessUsed(kind, world, act));
    const dependents = removal.found;
    if (dependents === undefined)
      return isDone(removal) ? await letGo(holding) : { outcomes: [removal.outcome], deletion };
    deletion = heldUp(object, dependents);
    // its users still rely on it; only what is unfinished is reported
    const { outcomes, status, findings }: PassResult =
      problemsOf(kind, object).length > 0 ? { outcomes: [] } : await reconcile();
    // for volumes and for contents in Ceph, which no watch reports; not sooner, because each pass
    // reconciles the object completely
    const rechecks = [recheck.repair];
    const unfinished = outcomes.filter(({ state }) => state !== "done");
    // Kubernetes creates nothing in a deleted namespace, and that error would hide the dependents
    const isFutile = unfinished.length > 0 && (await isNamespaceGoing(act.live, world.namespace));
    return {
      outcomes: isFutile ? [] : unfinished,
      status,
      findings: withSeverity(findings, "harm", "warning"),
      deletion,
      rechecks,
    };
  } catch (error) {
    // no step can run without what precedes it; as for a CephCluster, the queue retries what
    // Kubernetes did not answer
    if (
      !isCephError(error) &&
      (!isKubeError(error, "invalid", "forbidden") || missingRight(error) !== undefined)
    )
      throw error;
    const outcome = failed("observation", world, act, error);
    return { outcomes: [unanswered(error) ?? outcome], deletion };
  }
}

/** The facts that the steps have seen, so that hazards cost no request. */
function hazardFactsOf(
  { cluster }: ChildWorld,
  results: readonly StepResult<unknown, string>[],
): HazardFacts {
  const detected = isExternal(cluster) ? undefined : cluster.status?.version?.version;
  return results.reduce<HazardFacts>((facts, { hazardFacts }) => ({ ...facts, ...hazardFacts }), {
    operator: "jackdaw",
    cluster,
    cephVersion: parseCephVersion(detected ?? ""),
  });
}

/** Finds the dependents if there are any. */
async function removeUnlessUsed<T extends ManagedObject, R extends string>(
  kind: ChildSteps<T, R>,
  world: ChildWorld<T>,
  act: Act,
): Promise<StepResult<readonly Dependents[], R | Refusal["reason"]>> {
  const found = (await kind.dependents?.(world, act)) ?? [];
  if (found.length > 0) return { outcome: done, found };
  const outcome = await kind.remove(world, act);
  return "dependents" in outcome && outcome.dependents.length > 0
    ? { outcome: done, found: outcome.dependents }
    : { outcome };
}

async function letGo<T extends ManagedObject>({
  object,
  release,
}: Holding<T>): Promise<"released"> {
  await release(object);
  return "released";
}

/** `isAwaited`: the deletion of the CephCluster waits for the object. */
function withoutCluster(
  cluster: "none" | "doomed",
  namespace: string,
  isAwaited: boolean,
): StepOutcome<CommonReason> {
  const consequence = isAwaited
    ? "waits until this object is deleted"
    : "does not wait for this object; delete the object before you remove the operator";
  return cluster === "none"
    ? waiting("ClusterMissing", `There is no CephCluster in namespace ${namespace}`)
    : waiting(
        "ClusterDeleting",
        `The CephCluster in namespace ${namespace} is being deleted with all its data, and ${consequence}`,
      );
}

const ofUnsupportedCluster = ({ metadata: { name } }: CephCluster) =>
  `The operator cannot take over CephCluster ${name} from Rook, so it changes nothing there; the status of the CephCluster says why`;

const withoutDaemons = ({ metadata: { name } }: CephCluster) =>
  `CephCluster ${name} is external, and the operator runs no daemons for it; create them in that cluster itself`;

function heldUp(object: ManagedObject, dependents: readonly Dependents[]): DeletionState {
  const message = `${whoIs(object)} will not be deleted until all dependents are removed: ${sayAllDependents(dependents)}`;
  return { state: "blocked", reason: "ObjectHasDependents", message };
}

/** A CephCluster that still serves its objects. */
interface ServingCluster {
  readonly cluster: Stored<CephCluster>;
  /**
   * The PersistentVolumes that hold up its deletion with all data; none in any other cluster. Every
   * object stays and is reconciled until they are gone: without the daemons and users of an object,
   * a node could never unmount its volumes.
   */
  readonly volumes: readonly string[];
}

/**
 * The CephCluster of a namespace; see `tenantOf` for several. `doomed` if it is being deleted with
 * all its data, and no volume holds that up: the data of its objects is lost anyway, so nothing has
 * to be removed from Ceph.
 */
export async function findCluster(
  kube: KubeReader,
  { live, operatorNamespace }: { readonly live: KubeReader; readonly operatorNamespace: string },
  namespace: string,
): Promise<ServingCluster | "none" | "doomed"> {
  const cluster = await tenantOf(kube, namespace);
  if (cluster === undefined) return "none";
  const policy = cluster.spec.cleanupPolicy;
  const losesAllData =
    cluster.metadata.deletionTimestamp !== undefined &&
    policy?.confirmation === "yes-really-destroy-data";
  if (!losesAllData) return { cluster, volumes: [] };
  const volumes =
    policy.allowUninstallWithVolumes === true
      ? []
      : await dependentVolumes(live, { namespace, operatorNamespace });
  return volumes.length > 0 ? { cluster, volumes } : "doomed";
}
