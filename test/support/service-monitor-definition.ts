import { ServiceMonitor } from "../../src/operator/cluster/metrics/service-monitor.ts";
import { defineCrd } from "./define-crd.ts";

const text = { type: "string" } as const;
const relabelings = {
  type: "array",
  items: {
    type: "object",
    properties: {
      action: text,
      regex: text,
      replacement: text,
      sourceLabels: { type: "array", items: text },
      targetLabel: text,
    },
  },
} as const;

/** The Prometheus Operator's ServiceMonitor, only with the fields that the operator uses. */
export const serviceMonitorDefinition = defineCrd(ServiceMonitor, {
  type: "object",
  required: ["endpoints", "selector"],
  properties: {
    namespaceSelector: {
      type: "object",
      properties: { matchNames: { type: "array", items: text } },
    },
    selector: {
      type: "object",
      properties: { matchLabels: { type: "object", additionalProperties: text } },
    },
    scrapeClass: text,
    endpoints: {
      type: "array",
      items: {
        type: "object",
        properties: {
          port: text,
          path: text,
          interval: {
            type: "string",
            pattern:
              "^(0|(([0-9]+)y)?(([0-9]+)w)?(([0-9]+)d)?(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?(([0-9]+)ms)?)$",
          },
          scrapeTimeout: { type: "string" },
          honorLabels: { type: "boolean" },
          relabelings,
          metricRelabelings: relabelings,
        },
      },
    },
  },
});
