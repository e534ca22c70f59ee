import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import type { SpecProblem } from "../api/shared/spec-problem.ts";
import { isCephError } from "../ceph/ceph-error.ts";
import { applier } from "../daemons/names.ts";
import { ownerReference } from "../daemons/pod/metadata.ts";
import { applyWhenDifferent } from "../kube/apply/apply-when-different.ts";
import { missingRight } from "../kube/client/missing-right.ts";
import { Deployment } from "../kube/kinds.ts";
import type { KubeReader } from "../kube/kube.ts";
import { isKubeError } from "../kube/kube-error.ts";
import type { Kind, KubeObject } from "../kube/object.ts";
import type { ChildPass } from "./child-pass.ts";
import type { OperatorDependencies } from "./dependencies.ts";
import { type Dependents, sayDependents } from "./dependents.ts";
import { guarded } from "./guarded.ts";
import { isNamespaceGoing } from "./is-namespace-going.ts";
import type { Holding, KindDefinition, ManagedObject, ManagedStatus } from "./kind-definition.ts";
import { blocked, recheckDelay, type StepOutcome, waiting } from "./outcome.ts";
import type { DeletionState, PassResult } from "./pass-result.ts";
import { reachCeph } from "./reach-ceph.ts";
import { whoIs } from "./report.ts";
import { sayProblems } from "./say-problems.ts";
import { takeOverRefusal } from "./take-over-refusal.ts";
import { tenantOf } from "./tenant.ts";

/** Result of a reconcile pass: the outcomes of its steps, and more for the status. */
export interface ChildFindings<S> {
  /** The outcomes of all steps, in order. */
  readonly outcomes: readonly StepOutcome<string>[];
  /** The status fields that are specific to the kind. Missing or undefined ones are removed from the status, except `keptFields`. */
  readonly status: Omit<S, keyof ManagedStatus>;
  /** Appended to the message when the object is Ready. */
  readonly remarks?: readonly string[];
}

/** What a kind that belongs to a CephCluster does in a pass. All functions are idempotent and write only differences. */
export interface ChildSteps<T extends ManagedObject> extends Pick<KindDefinition<T>, "kind"> {
  /** Problems that the schema cannot catch; empty for a valid spec. */
  problems(object: T): readonly SpecProblem[];
  /** Makes Ceph and Kubernetes match the spec, as far as possible now. Throws the errors of Ceph and Kubernetes. */
  reconcile(pass: ChildPass<T>): Promise<ChildFindings<NonNullable<T["status"]>>>;
  /** What still uses the object. It is removed only once this list is empty. */
  dependents(pass: ChildPass<T>): Promise<readonly Dependents[]>;
  /** Removes what was created in Ceph; done when nothing is left. Kubernetes deletes objects with an owner reference. */
  remove(pass: ChildPass<T>): Promise<StepOutcome<string>>;
}

/** Milliseconds between two checks of dependents, at least: the object is reconciled completely each time, and Ceph may respond slowly. */
const dependentsAgainMs = 1000;

/**
 * Runs one reconcile pass over an object that belongs to a CephCluster: finds the cluster, checks that Ceph responds, keeps a finalizer
 * while the object has data in Ceph, and lets the kind create or remove it.
 */
export async function workOnChild<T extends ManagedObject>(kind: ChildSteps<T>, holding: Holding<T>): Promise<PassResult | "released"> {
  const { deps, object, signal } = holding;
  const { namespace = "", deletionTimestamp } = object.metadata;
  const isDeleting = deletionTimestamp !== undefined;
  let deletion: DeletionState | undefined = isDeleting ? { state: "going" } : undefined;
  const stop = (outcome: StepOutcome<string>): PassResult => ({ outcomes: [outcome], ...(deletion === undefined ? {} : { deletion }) });

  // no daemon can start there again, so Ceph cannot remove the object's data: it stays on the disks, as the cluster's does
  if (isDeleting && (await isNamespaceGoing(deps.live, namespace))) return letGo(holding);
  const cluster = await findCluster(deps.kube, namespace);
  if (cluster === "none" || cluster === "doomed") {
    // the cache may be behind, and nothing removes an object's data from Ceph after its release
    if (isDeleting && typeof (await findCluster(deps.live, namespace)) === "string") return letGo(holding);
    return stop(withoutCluster(cluster, namespace));
  }
  // as for its CephCluster: Rook's operator is to find everything as it was
  const deployments = await deps.kube.list(Deployment, { namespace, labels: { rook_cluster: namespace } });
  if ((await takeOverRefusal(deps, cluster, deployments)) !== undefined)
    return stop(blocked("DaemonsNotSupported", ofUnsupportedCluster(cluster)));
  if (isDeleting && object.metadata.finalizers?.includes("foregroundDeletion") === true)
    return stop(waiting("Deleting", "Foreground deletion: Kubernetes first deletes what the operator created for this object"));
  const problems = isDeleting ? [] : kind.problems(object);
  if (problems.length > 0) return stop(blocked("InvalidSpec", sayProblems(problems)));

  const reached = await reachCeph(deps, namespace, signal);
  if (reached.state === "unreachable") return stop(waiting("CephUnreachable", reached.message, reached.recheckAfterMs));
  const guard = guarded(kind.kind, object, deps);
  const pass: ChildPass<T> = {
    ...passOver(object, cluster, { ...deps, kube: guard.kube }, signal),
    deployments,
    ceph: guard.ceph(reached.connection),
    status: reached.status,
    notes: [],
  };
  try {
    if (!isDeleting) {
      await holding.hold();
      const findings = await kind.reconcile(pass);
      return { ...findings, notes: pass.notes };
    }
    const dependents = await kind.dependents(pass);
    if (dependents.length > 0) {
      deletion = heldUp(object, dependents);
      const rechecks = [Math.max(dependentsAgainMs, recheckDelay(Date.parse(deletionTimestamp), pass.now))];
      return { ...(await keepAlive(kind, pass)), deletion, rechecks, notes: pass.notes };
    }
    const outcome = await kind.remove(pass);
    return outcome.state === "done" ? await letGo(holding) : { ...stop(outcome), notes: pass.notes };
  } catch (error) {
    if (!signal.aborted && isKubeError(error, "invalid", "forbidden") && missingRight(error) === undefined)
      return { ...stop(blocked("StepFailed", error.message, 10_000)), notes: pass.notes };
    if (signal.aborted || !isCephError(error)) throw error;
    deps.log.warn("step failed", { kind: kind.kind.kind, namespace, name: pass.name, error });
    const failed = error.unanswered ? waiting("CephUnreachable", error.message, 5000) : blocked("StepFailed", error.message, 10_000);
    return { ...stop(failed), notes: pass.notes };
  }
}

async function letGo<T extends ManagedObject>({ object, release }: Holding<T>): Promise<"released"> {
  await release(object);
  return "released";
}

function withoutCluster(cluster: "none" | "doomed", namespace: string): StepOutcome<string> {
  return cluster === "none"
    ? waiting("ClusterMissing", `There is no CephCluster in namespace ${namespace}`)
    : waiting(
        "ClusterDeleting",
        `The CephCluster in namespace ${namespace} is being deleted with all its data, and waits until this object is deleted`,
      );
}

const ofUnsupportedCluster = ({ metadata: { name = "" } }: CephCluster) =>
  `The operator cannot take over CephCluster ${name} from Rook, so it changes nothing there; the status of the CephCluster says why`;

function heldUp(object: ManagedObject, dependents: readonly Dependents[]): DeletionState {
  const message = `${whoIs(object)} will not be deleted until all dependents are removed: ${dependents.map(sayDependents).join(", ")}`;
  return { state: "blocked", reason: "ObjectHasDependents", message };
}

/** Reconciles an object whose deletion is blocked, because its users still rely on it. Reports only what is unfinished. */
async function keepAlive<T extends ManagedObject>(kind: ChildSteps<T>, pass: ChildPass<T>): Promise<PassResult> {
  if (kind.problems(pass.object).length > 0) return { outcomes: [] };
  const { outcomes, status } = await kind.reconcile(pass);
  return { outcomes: outcomes.filter(({ state }) => state !== "done"), status };
}

function passOver<T extends ManagedObject>(object: T, cluster: CephCluster, deps: OperatorDependencies, signal: AbortSignal) {
  const { namespace = "", name = "" } = object.metadata;
  return {
    deps,
    signal,
    now: deps.clock.now(),
    object,
    namespace,
    name,
    owner: { ...ownerReference(object), controller: true, blockOwnerDeletion: true },
    cluster,
    apply: async <O extends KubeObject>(kind: Kind<O>, wanted: O) => {
      const { object: now, changed } = await applyWhenDifferent(deps.kube, kind, wanted, applier);
      if (changed) deps.log.info("applied", { kind: kind.kind, name: wanted.metadata.name });
      return now;
    },
  };
}

/**
 * The CephCluster of a namespace; see `tenantOf` for several. `doomed` if it is being deleted with all its data: the data of its objects is
 * lost anyway, so nothing has to be removed from Ceph.
 */
export async function findCluster(kube: KubeReader, namespace: string): Promise<CephCluster | "none" | "doomed"> {
  const tenant = await tenantOf(kube, namespace);
  if (tenant === undefined) return "none";
  const isDoomed = tenant.metadata.deletionTimestamp !== undefined && tenant.spec.cleanupPolicy?.confirmation === "yes-really-destroy-data";
  return isDoomed ? "doomed" : tenant;
}
