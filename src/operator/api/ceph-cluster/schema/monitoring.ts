import { z } from "zod";
import { objectReference } from "../../shared/common.ts";
import { acts, flag, keepsUnknown, obsolete, port, text, whole } from "../../shared/fields.ts";

/** Metrics for Prometheus. */
export const monitoringFields = {
  monitoring: z
    .object({
      enabled: flag("Create ServiceMonitors for the Prometheus Operator.").meta(acts("reset")),
      exporter: z
        .object({
          hostNetwork: z
            .boolean()
            .describe("Run the exporters on the host network.")
            .nullable()
            .optional()
            .meta(acts("reset")),
          perfCountersPrioLimit: z
            .int()
            .meta({ format: "int64" })
            .describe("Lowest priority of the counters to export.")
            .default(5)
            .meta(acts("reset")),
          port: z
            .int()
            .min(1)
            .max(65_535)
            .meta({ format: "int32" })
            .describe("Port of the exporters. Defaults to 9926.")
            .optional()
            .meta(acts("reset")),
          statsPeriodSeconds: z
            .int()
            .meta({ format: "int64" })
            .describe("Seconds between two readings of the counters.")
            .default(5)
            .meta(acts("reset")),
        })
        .describe(
          "The ceph-exporters, one per node. They export the daemons' performance counters. If the image contains no ceph-exporter, the mgrs export these counters.",
        )
        .optional(),
      externalMgrEndpoints: z
        .array(
          z.object({
            hostname: text("Host name of the mgr.").meta(obsolete),
            ip: z.string().describe("IP address of the mgr.").meta(acts("reset")),
            nodeName: text("Node of the mgr.").meta(obsolete),
            targetRef: objectReference
              .describe("Object that the address belongs to.")
              .optional()
              .meta(obsolete),
          }),
        )
        .describe("Addresses of mgrs outside this Kubernetes cluster.")
        .nullable()
        .optional(),
      externalMgrPrometheusPort: port(
        "Metrics port of the mgrs in `externalMgrEndpoints`. Defaults to 9283.",
      ).meta(acts("reset")),
      interval: text("Interval between metric collections, such as 10s.").meta(acts("reported")),
      metricsDisabled: flag("Disable the metrics of mgrs and exporters.").meta(acts("reset")),
      metricsTLS: z
        .object({ secretName: text("Secret with the certificate and its private key.") })
        .meta(keepsUnknown)
        .describe("HTTPS for the metrics of the mgrs. No effect: the operator sets up only HTTP.")
        .nullable()
        .optional()
        .meta({ reportedAsOne: true }),
      port: port("Metrics port of the mgrs. Defaults to 9283.").meta(acts("reset")),
      scrapeTimeoutSeconds: whole(
        "Seconds that Prometheus waits for the metrics of a mgr or an exporter. It must not exceed `interval`, or 10 if `interval` is not set.",
        { minimum: 1, format: "int64" },
      ).meta(acts("reset")),
    })
    .describe("Metrics for Prometheus.")
    .nullable()
    .optional(),
} as const;
