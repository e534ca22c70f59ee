import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { daemonVersions } from "../ceph/commands/cluster.ts";
import { orUndefined } from "../ceph/or-undefined.ts";
import {
  type ExternalObstacle,
  reachExternal,
  sayExternalObstacle,
} from "../reconciler/cluster-access/reach-external.ts";
import type { OperatorDependencies } from "../reconciler/dependencies.ts";
import { checkClusterHealth } from "../reconciler/health/step.ts";
import { asRemark } from "../reconciler/pass/findings.ts";
import { guarded } from "../reconciler/pass/guarded.ts";
import { recheck } from "../reconciler/pass/outcome.ts";
import { createCephStepRunner } from "../reconciler/pass/steps.ts";
import { checkHazards } from "./check-hazards.ts";
import { ensureExternalCsi } from "./csi/step.ts";
import { followMons } from "./external/follow-mons.ts";
import { ensureExternalMetrics } from "./external/metrics.ts";
import { blocked, done, type Outcome, waiting } from "./for-steps/outcome.ts";
import type { ConditionReason, EventReason } from "./for-steps/reasons.ts";
import type { World } from "./for-steps/world.ts";
import type { Observed } from "./observe.ts";
import type { ClusterPass } from "./reconcile.ts";

/**
 * Runs every step for a cluster that is managed elsewhere (`external.enable`). The operator starts
 * no daemon for it.
 */
export async function reconcileExternal(
  deps: OperatorDependencies,
  observed: Observed,
): Promise<ClusterPass> {
  const { cluster, context } = observed.world;
  const reached = await reachExternal(deps, context.namespace, observed.act.signal);
  const identity = "imported" in reached ? reached.imported.identity : undefined;
  if (reached.type !== "reached")
    return { seen: observed.world, steps: [{ outcome: outcomeOf(reached) }], identity };
  const { imported, status } = reached;
  const act = {
    ...observed.act,
    ceph: guarded(CephCluster, cluster, deps, observed.act.signal).ceph(reached.connection),
  };
  const versions = await orUndefined(daemonVersions(act.ceph));
  const begun: World = {
    ...observed.world,
    ceph: versions === undefined ? { status } : { status, versions },
  };
  const { run, report, seen, results } = createCephStepRunner<ConditionReason, World, EventReason>(
    begun,
    act,
    {
      patienceMs: deps.cephPatienceMs,
    },
  );

  const mons = await run("mons", (world) => followMons(world, act, imported));
  await run("csi", (world) => ensureExternalCsi(world, act, mons.found));
  await run("monitoring", (world) => ensureExternalMetrics(world, act, status));
  report({ outcome: done, findings: ignoredOptions(cluster).map(asRemark) });
  await run("hazards", (world) => checkHazards(world, act));
  await run("health", (world) => checkClusterHealth(world, act));

  return { seen: seen(), steps: results(), identity };
}

/**
 * Names the fields with options of Ceph, which only the provider sets. Those for daemons get no
 * remark: charts always fill them in.
 */
function ignoredOptions({ spec }: CephCluster): string[] {
  const fields = (["cephConfig", "cephConfigFromSecret"] as const).filter(
    (field) => Object.keys(spec?.[field] ?? {}).length > 0,
  );
  return fields.map(
    (field) => `${field} has no effect in an external cluster; set these options in the provider`,
  );
}

/** The imported objects have no owner, so that no watch reports their changes. */
function outcomeOf(obstacle: ExternalObstacle): Outcome {
  const message = sayExternalObstacle(obstacle);
  if (obstacle.type === "missing") return waiting("ClusterConnecting", message, recheck.settling);
  return obstacle.type === "silent"
    ? waiting("ClusterConnecting", message, recheck.slowWork)
    : blocked("ImportInvalid", message, recheck.slowWork);
}
