import { rejectionOf } from "../../../library/kube/index.ts";
import { sayTroubles } from "../../daemons/trouble/trouble.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import { apps } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { ensureMetricsService } from "../metrics/ensure-metrics-service.ts";
import { wantsExporters } from "../metrics/wants-exporters.ts";
import { type AgentInputs, ensureAgents } from "./ensure-agents.ts";
import { refusedBecause } from "./explain.ts";
import { exporter, exporterMetrics } from "./exporter.ts";

/**
 * Ensures an exporter on every node that runs a daemon, if the image contains one and metrics are
 * enabled, and the objects with which Prometheus finds them.
 */
export async function ensureExporters(
  world: World,
  act: Act,
  inputs: AgentInputs,
): Promise<StepResult<never>> {
  const isWanted = wantsExporters(world, inputs.daemons?.image);
  const disabledBy = "monitoring.metricsDisabled";
  const exporters = await ensureAgents(world, act, {
    ...inputs,
    isWanted,
    agent: {
      app: apps.exporter,
      what: "exporter",
      reason: "StartingExporters",
      disabledBy,
      fields: { resources: "resources.exporter", placement: "placement.all" },
      build: exporter,
    },
  });
  if (exporters.outcome.state === "notYet") return exporters;
  // the mgrs' step reports it if Kubernetes has no ServiceMonitors
  const why = await rejectionOf(() =>
    ensureMetricsService(world, act, exporterMetrics(world.context), isWanted),
  );
  if (why === undefined) return exporters;
  const refusal = sayTroubles(
    [{ object: "the Service of the exporters", trouble: refusedBecause(why, disabledBy) }],
    world.now,
  );
  return { ...exporters, findings: [...(exporters.findings ?? []), ...refusal.map(asRemark)] };
}
