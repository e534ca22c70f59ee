import { defineKind, type KubeObject } from "../../../library/kube/index.ts";
import { type Relabeling, usualScrapeSeconds } from "../../api/ceph-cluster/defaults.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { userMetadata } from "../pods/component-settings.ts";
import type { MetricsSource } from "./metrics-service.ts";

/**
 * What Prometheus scrapes; a kind of the Prometheus Operator. Only the fields that the operator
 * uses.
 */
export interface ServiceMonitor extends KubeObject {
  readonly spec: {
    readonly namespaceSelector: { readonly matchNames: readonly string[] };
    readonly selector: { readonly matchLabels: Readonly<Record<string, string>> };
    readonly scrapeClass?: string;
    readonly endpoints: readonly {
      readonly port: string;
      readonly path: string;
      readonly interval: string;
      readonly scrapeTimeout?: string;
      readonly honorLabels: boolean;
      readonly relabelings: readonly Relabeling[];
      readonly metricRelabelings?: readonly Relabeling[];
    }[];
  };
}

export const ServiceMonitor = defineKind<ServiceMonitor>({
  apiVersion: "monitoring.coreos.com/v1",
  kind: "ServiceMonitor",
  plural: "servicemonitors",
  namespaced: true,
  keepsManagers: true,
});

/** This label of a cluster's metrics has the name of the tool that manages the cluster. */
const managedBy = "rook.io/managedBy";

/**
 * Lets Prometheus scrape the Service of a source. Names and labels are Rook's: dashboards and alert
 * rules group by the label `cluster`, and users select ServiceMonitors by `team: rook` or by the
 * labels in the spec.
 */
export function serviceMonitor(
  context: BuildContext,
  { app, portName, monitorLabels }: MetricsSource,
): ServiceMonitor {
  const { namespace, spec } = context;
  const { interval, scrapeTimeoutSeconds, scrapeClass, relabelings, metricRelabelings } =
    spec.monitoring;
  const manager = monitorLabels[managedBy];
  const { annotations } = userMetadata(context, "monitoring");
  return {
    apiVersion: ServiceMonitor.apiVersion,
    kind: ServiceMonitor.kind,
    metadata: {
      ...ownedBy(context, app, { team: "rook", ...monitorLabels }),
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
    },
    spec: {
      namespaceSelector: { matchNames: [namespace] },
      selector: { matchLabels: { app, rook_cluster: namespace } },
      ...(scrapeClass !== undefined && { scrapeClass }),
      endpoints: [
        {
          port: portName,
          path: "/metrics",
          interval:
            interval === undefined
              ? `${usualScrapeSeconds}s`
              : `${Math.round(Number(interval) * 1000)}ms`,
          ...(scrapeTimeoutSeconds !== undefined && { scrapeTimeout: `${scrapeTimeoutSeconds}s` }),
          honorLabels: true,
          relabelings: [
            { targetLabel: "cluster", replacement: namespace },
            ...(manager === undefined ? [] : [{ targetLabel: "managedBy", replacement: manager }]),
            ...relabelings,
          ],
          ...(metricRelabelings.length > 0 && { metricRelabelings }),
        },
      ],
    },
  };
}
