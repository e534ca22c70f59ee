import {
  Deployment,
  missingRight,
  PodDisruptionBudget,
  Secret,
  type Stored,
} from "../../library/kube/index.ts";
import type { Result } from "../../library/runtime/index.ts";
import { CephCluster, isExternal } from "../api/ceph-cluster/ceph-cluster.ts";
import { obsoleteFields } from "../api/ceph-cluster/unsupported.ts";
import { validateCluster } from "../api/ceph-cluster/validate-cluster.ts";
import { crushClasses } from "../ceph/commands/crush.ts";
import { orUndefined, unansweredAgainMs } from "../ceph/or-undefined.ts";
import { isImported } from "../daemons/external-import.ts";
import { isMonDeployment } from "../daemons/known-mons.ts";
import { harmfulFields, sayHarmfulField } from "../daemons/trouble/harmful-fields.ts";
import { explainClocks } from "../reconciler/clock/explain.ts";
import { takeOverRefusal } from "../reconciler/cluster-access/take-over-refusal.ts";
import { isDeletedInForeground, moveToBackground } from "../reconciler/deletion/foreground.ts";
import { isNamespaceGoing } from "../reconciler/deletion/is-namespace-going.ts";
import type { OperatorDependencies } from "../reconciler/dependencies.ts";
import type { Holding, Worked } from "../reconciler/kind-definition.ts";
import { asEvent, asNotice, asRemark, withSeverity } from "../reconciler/pass/findings.ts";
import { ObjectGoneError } from "../reconciler/pass/guarded.ts";
import { recheck } from "../reconciler/pass/outcome.ts";
import { combine, failed } from "../reconciler/pass/steps.ts";
import { removeCsi } from "./csi/remove.ts";
import { releaseClusterPods } from "./dead-nodes/stuck-pods.ts";
import { askToDelete, deletion } from "./deletion/step.ts";
import { reopenBudgets } from "./drain/reopen-budgets.ts";
import {
  pendingDeletion,
  sayModeChanged,
  sayObsolete,
  sayRefusal,
  sayUnmanaged,
} from "./explain.ts";
import type { Act } from "./for-steps/act.ts";
import { closedBudgets } from "./for-steps/close-budget.ts";
import type { Deletion } from "./for-steps/deletion.ts";
import { names } from "./for-steps/names.ts";
import { blocked, done, type Outcome, type StepResult } from "./for-steps/outcome.ts";
import type { EventReason } from "./for-steps/reasons.ts";
import { createClusterSteps } from "./for-steps/steps.ts";
import type { World } from "./for-steps/world.ts";
import { inputRemarks } from "./input-remarks.ts";
import { judgeSpec } from "./judge-spec.ts";
import { tendMgrKeys } from "./keys/mgr-keys.ts";
import { doWitnessesRun, pauseWitnesses, switchWitnesses } from "./mon/witness/step.ts";
import { type Observed, observe } from "./observe.ts";
import { type ClusterPass, reconcileCluster } from "./reconcile.ts";
import { reconcileExternal } from "./reconcile-external.ts";
import { statusFields, stoppedClientsOf } from "./status.ts";
import { stretchSpecLost } from "./stretch/explain.ts";
import { hasLostStretchSpec } from "./stretch/step.ts";
import { formerOf } from "./tenancy/former.ts";
import { refusalOf } from "./tenancy/refusal.ts";

/**
 * Runs a pass over a CephCluster: nothing if another CephCluster conflicts with it, else its
 * deletion or all steps.
 */
export async function workOnCluster(
  holding: Holding<CephCluster>,
): Promise<Worked<CephCluster, EventReason>> {
  const { deps, object, signal } = holding;
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  const refusal = isDeleting ? undefined : await whyNot(deps, object);
  const cluster =
    refusal !== undefined ? object : await (isDeleting ? holding.asItIsNow() : holding.hold());
  if (cluster === undefined) return undefined;
  const { release } = holding;
  const observed = await observe(deps, cluster, { signal, release }).catch((error: unknown) => {
    if (!isDeleting || missingRight(error) === undefined) throw error;
    return undefined;
  });
  if (observed === undefined)
    return removeUnseen(deps, await observe(deps, cluster, { signal, release, mayRead: false }));
  const pass = refusal === undefined ? await work(deps, observed) : refused(observed, refusal);
  return pass === "released" ? pass : resultOf(deps, observed.act, pass);
}

/** What the status reports of a pass: its steps, and what holds even if no step has run. */
async function resultOf(
  deps: OperatorDependencies,
  act: Act,
  pass: ClusterPass,
): Promise<Worked<CephCluster, EventReason>> {
  const { seen, deletion: how } = pass;
  const { cluster } = seen;
  const { outcomes, findings } = combine(pass.steps);
  const classes = await deviceClassesOf(pass, act);
  const isBlocked = how?.state === "blocked";
  const clocks = explainClocks(deps.clockDifferences?.() ?? []);
  return {
    latest: cluster,
    outcomes,
    findings: [
      ...(isBlocked ? [asNotice(pendingDeletion)] : []),
      ...findings,
      ...[...sayUnmanaged(seen), ...sayHarmfulFields(seen), ...clocks].map(asNotice),
      ...sayObsolete(obsoleteFields(cluster.spec)).map(asRemark),
    ],
    status: {
      ...statusFields({ ...pass, deviceClasses: classes.found }),
      ...stoppedClientsOf(cluster, withSeverity(findings, "harm")),
    },
    deletion: how?.state === "released" ? undefined : how,
    rechecks: [...unanswered(seen), ...classes.rechecks, ...(isBlocked ? [recheck.repair] : [])],
  };
}

/** The only work on a cluster that a user has paused: it stops the witnesses, and allows drains. */
export async function workWhilePaused(holding: Holding<CephCluster>): Promise<Result> {
  const { deps, object, signal, release } = holding;
  const own = { namespace: object.metadata.namespace, ownerUid: object.metadata.uid };
  const hasClosedBudget = closedBudgets(await deps.kube.list(PodDisruptionBudget, own)).length > 0;
  const hasWitnesses = await doWitnessesRun(
    deps.kube,
    object,
    await deps.kube.list(Deployment, own),
  );
  if (!hasClosedBudget && !hasWitnesses) return {};
  const { world, act } = await observe(deps, object, { signal, release });
  if (hasWitnesses) await pauseWitnesses(world, act);
  if (!hasClosedBudget) return {};
  await reopenBudgets(world, act);
  return { requeueAfterMs: recheck.refusal };
}

/**
 * Releases a CephCluster whose objects the operator may not read: deleting a whole namespace
 * deletes the operator's Role there too. The operator still checks what blocks the deletion, but it
 * can neither keep the cluster running nor clean its nodes.
 */
async function removeUnseen(
  deps: OperatorDependencies,
  { world, act }: Observed,
): Promise<Worked<CephCluster, EventReason>> {
  const deletion = await remove(deps, world, act);
  if (deletion.state === "released") return "released";
  return {
    latest: world.cluster,
    outcomes: "outcome" in deletion ? [deletion.outcome] : [],
    deletion,
    rechecks: deletion.state === "blocked" ? [recheck.repair] : [],
  };
}

/**
 * Why the operator must not create anything for a CephCluster yet, because of another one that
 * exists or existed there.
 */
async function whyNot(
  { kube, live }: OperatorDependencies,
  cluster: Stored<CephCluster>,
): Promise<Outcome | undefined> {
  return (await refusalOf(kube, cluster)) ?? formerOf(kube, live, cluster);
}

/**
 * The pass over a CephCluster that the operator must not reconcile. It omits Ceph's status,
 * because the Ceph in this namespace belongs to another CephCluster.
 */
function refused({ world: { ceph: _ceph, ...seen } }: Observed, outcome: Outcome): ClusterPass {
  return { seen, steps: [{ outcome }] };
}

/** Deletes the cluster, or runs all steps. A cluster whose deletion is blocked keeps running. */
async function work(
  deps: OperatorDependencies,
  observed: Observed,
): Promise<ClusterPass | "released"> {
  const { world, act } = observed;
  if (world.cluster.metadata.deletionTimestamp === undefined) return keepRunning(deps, observed);

  const deletion = await remove(deps, world, act);
  if (deletion.state === "released") return "released";
  if (deletion.state !== "blocked") return { seen: world, steps: [deletion], deletion };
  // Kubernetes has deleted the daemons, and refuses new ones
  if (await isNamespaceGoing(deps.live, world.context.namespace))
    return { seen: world, steps: [], deletion };
  if (isDeletedInForeground(world.cluster)) {
    const outcome = await moveToBackground(act.kube, CephCluster, world.cluster);
    return { seen: world, steps: [{ outcome }], deletion };
  }
  return { ...(await keepRunning(deps, observed)), deletion };
}

/** Runs all steps, unless the operator must refuse the spec or the daemons that it has found. */
async function keepRunning(deps: OperatorDependencies, observed: Observed): Promise<ClusterPass> {
  const { world, act } = observed;
  const { cluster, context, deployments } = world;
  const refuse = (outcome: Outcome) => refuseSpec(deps, observed, outcome);

  if (await hasChangedMode(observed))
    return refuse(blocked("InvalidSpec", sayModeChanged(isExternal(cluster))));
  const problems = validateCluster(cluster.spec);
  const exists = problems.length > 0 && (await identityExists(observed));
  const { refusal, unmet, remark } = judgeSpec(problems, { exists });
  if (refusal !== undefined) {
    // the status also reports Ceph's health: ask Ceph again soon, since an invalid spec wakes no
    // pass
    const isSilent = world.ceph === undefined && deployments.some(isMonDeployment);
    return refuse(blocked("InvalidSpec", refusal, isSilent ? unansweredAgainMs : undefined));
  }
  const ofSpec: StepResult<never> = {
    outcome: unmet === undefined ? done : blocked("InvalidSpec", unmet),
    findings:
      remark === undefined
        ? []
        : [asNotice(remark), asEvent({ type: "Warning", reason: "InvalidSpec", message: remark })],
  };

  if (isExternal(cluster)) {
    const pass = await reconcileExternal(deps, observed);
    return { ...pass, steps: [ofSpec, ...pass.steps] };
  }

  const unsupported = await takeOverRefusal(deps, cluster, deployments);
  if (unsupported !== undefined) {
    const outcome = blocked("DaemonsNotSupported", sayRefusal(unsupported));
    return { seen: world, steps: [{ outcome }] };
  }
  if (await hasLostStretchSpec(world, act))
    return refuse(blocked("SpecNotSupported", stretchSpecLost));

  const { cephPatienceMs: patienceMs, connector, dependentKinds } = deps;
  const pass = await reconcileCluster(observed, { patienceMs, connector, dependentKinds });
  const remarks = await inputRemarks(act.kube, context, deployments);
  const ofInputs = { outcome: done, findings: remarks.map(asRemark) };
  return { ...pass, steps: [ofSpec, ...pass.steps, ofInputs] };
}

/**
 * The daemons run on while a spec is refused, and their nodes may be drained or may fail. So a few
 * steps still run. But a cluster that the operator does not take over stays as Rook left it.
 */
async function refuseSpec(
  deps: OperatorDependencies,
  { world, act }: Observed,
  outcome: Outcome,
): Promise<ClusterPass> {
  const { run, report, results } = createClusterSteps(world, act, {
    patienceMs: deps.cephPatienceMs,
  });
  report(outcome);
  if ((await takeOverRefusal(deps, world.cluster, world.deployments)) === undefined) {
    await run("disruption budgets", reopenBudgets);
    await run("witnesses", switchWitnesses);
    await run("stuck pods", releaseClusterPods, undefined);
    await run("mgr keys", tendMgrKeys);
  }
  return { seen: world, steps: results() };
}

/**
 * Whether `external.enable` contradicts the namespace: its mons would go unmanaged, or new ones
 * would start with another cluster's fsid.
 */
async function hasChangedMode({
  world: { cluster, context, deployments },
  act,
}: Observed): Promise<boolean> {
  if (isExternal(cluster)) return deployments.some(isMonDeployment);
  const secret = await act.kube.get(Secret, { namespace: context.namespace, name: names.identity });
  return secret !== undefined && isImported(secret);
}

/** Whether the cluster has its fsid and keys: then it already existed and has data. */
async function identityExists({
  world: { context, deployments },
  act,
}: Observed): Promise<boolean> {
  return (
    deployments.some(isMonDeployment) ||
    (await act.kube.get(Secret, { namespace: context.namespace, name: names.identity })) !==
      undefined
  );
}

async function remove(
  { dependentKinds }: OperatorDependencies,
  world: World,
  act: Act,
): Promise<Deletion> {
  let state: "unknown" | "going" = "unknown";
  try {
    const permit = await askToDelete(world, act, dependentKinds);
    if (permit.state !== "permitted") return permit;
    state = "going";
    const csi = await removeCsi(world, act);
    return csi.state === "done" ? await deletion(world, act, permit) : { state, outcome: csi };
  } catch (error) {
    if (error instanceof ObjectGoneError) throw error;
    const outcome = failed("deletion", world, act, error);
    return {
      state,
      outcome: missingRight(error) === undefined ? outcome : sayHowToLetGo(world, outcome),
    };
  }
}

/**
 * Adds a remedy for permissions that were deleted with their namespace: they cannot be restored,
 * but the clean-up needs them.
 */
function sayHowToLetGo({ context: { namespace, spec } }: World, outcome: Outcome): Outcome {
  if (!spec.cleanupPolicy.confirmed || outcome.state !== "blocked") return outcome;
  const how = `if namespace ${namespace} is being deleted, remove cleanupPolicy.confirmation to delete the CephCluster and keep its data`;
  return { ...outcome, message: `${outcome.message}; ${how}` };
}

/** Fields that other clients added to daemons' Deployments and that cause problems. */
function sayHarmfulFields({ deployments }: World): string[] {
  return harmfulFields(
    deployments.filter(({ metadata }) => metadata.labels?.["ceph_daemon_type"] !== undefined),
  ).map(sayHarmfulField);
}

/** When to ask Ceph again if it did not report its daemons' versions. */
const unanswered = ({ ceph }: World): number[] =>
  ceph !== undefined && ceph.versions === undefined ? [unansweredAgainMs] : [];

/** The device classes of the OSDs, if there are OSDs and Ceph answers. */
async function deviceClassesOf(
  { seen: { ceph }, osds }: ClusterPass,
  act: Act,
): Promise<{ readonly found?: readonly string[]; readonly rechecks: readonly number[] }> {
  if (ceph === undefined || osds === undefined || osds.up === 0) return { rechecks: [] };
  const found = await orUndefined(crushClasses(act.ceph));
  return found === undefined ? { rechecks: [unansweredAgainMs] } : { found, rechecks: [] };
}
