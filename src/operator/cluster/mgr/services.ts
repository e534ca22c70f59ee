import { Service } from "../../../library/kube/index.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done } from "../for-steps/outcome.ts";
import { removeOwn } from "../for-steps/remove-own.ts";
import type { World } from "../for-steps/world.ts";
import { ensureMetricsService } from "../metrics/ensure-metrics-service.ts";
import { dashboardService, mgrMetrics } from "./build.ts";
import { sayNoServiceMonitors } from "./explain.ts";

/**
 * Ensures the Services for metrics and dashboard of the active mgr, and the ServiceMonitor with
 * which Prometheus finds the metrics.
 */
export async function ensureMonitoring(world: World, act: Act): Promise<StepResult<never>> {
  const { context } = world;
  const [metrics] = await Promise.all([
    ensureMetricsService(world, act, mgrMetrics(context)),
    context.spec.dashboard.enabled
      ? act.apply(Service, dashboardService(context))
      : removeOwn(world, act, Service, {
          namespace: context.namespace,
          name: names.dashboardService,
        }),
  ]);
  return {
    outcome: done,
    findings: metrics === "noServiceMonitors" ? [asRemark(sayNoServiceMonitors())] : [],
  };
}
