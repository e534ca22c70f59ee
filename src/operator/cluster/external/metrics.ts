import { isIP } from "node:net";
import { EndpointSlice, Service } from "../../../library/kube/index.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { endpointSlice } from "../../daemons/endpoint-slice.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import { done, type StepResult } from "../for-steps/outcome.ts";
import { removeOwn } from "../for-steps/remove-own.ts";
import type { World } from "../for-steps/world.ts";
import { ensureMetricsService } from "../metrics/ensure-metrics-service.ts";
import type { MetricsSource } from "../metrics/metrics-service.ts";
import { userMetadata } from "../pods/component-settings.ts";

const name = "rook-ceph-mgr-external";
const portName = "http-external-metrics";

/**
 * Lets Prometheus scrape the mgrs of an external cluster, if `monitoring.enabled` is set: a
 * Service, its addresses, and a ServiceMonitor.
 */
export async function ensureExternalMetrics(
  world: World,
  act: Act,
  status: CephStatus,
): Promise<StepResult<never>> {
  const { context, cluster } = world;
  const { externalMgrEndpoints, externalMgrPrometheusPort } = cluster.spec.monitoring ?? {};
  const port = externalMgrPrometheusPort || 9283;
  const source: MetricsSource = {
    app: name,
    isExternal: true,
    portName,
    port,
    monitorLabels: userMetadata(context, "monitoring").labels,
  };
  const key = { namespace: context.namespace, name };
  if (!context.spec.monitoring.enabled || context.spec.monitoring.metricsDisabled) {
    // the Service goes last, because only it is cached
    if ((await act.kube.get(Service, key)) !== undefined)
      await removeOwn(world, act, EndpointSlice, key);
    await ensureMetricsService(world, act, source, false);
    return { outcome: done };
  }
  const served = await ensureMetricsService(world, act, source);
  const addresses = mgrAddresses(
    status,
    (externalMgrEndpoints ?? []).map(({ ip }) => ip),
  );
  if (addresses.length > 0)
    await act.apply(
      EndpointSlice,
      endpointSlice(ownedBy(context, name), addresses, [{ name: portName, port }]),
    );
  return {
    outcome: done,
    findings: [
      ...(served === "noServiceMonitors"
        ? ["monitoring.enabled is true, but the kind ServiceMonitor is not installed"]
        : []),
      ...(addresses.length > 0
        ? []
        : [
            "no mgr has metrics: run ceph mgr module enable prometheus, or set monitoring.externalMgrEndpoints",
          ]),
    ].map(asRemark),
  };
}

/** The active mgr, which alone has metrics, and those of the spec. */
function mgrAddresses({ mgrmap }: CephStatus, listed: readonly string[]): string[] {
  const active =
    URL.parse(mgrmap.services["prometheus"] ?? "")?.hostname.replace(/^\[|\]$/g, "") ?? "";
  return [active, ...listed].filter((address) => isIP(address) !== 0);
}
