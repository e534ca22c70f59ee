import { z } from "zod";
import { objectReference } from "../../shared/common.ts";
import {
  acts,
  flag,
  keepsUnknown,
  obsolete,
  oneOf,
  port,
  text,
  texts,
  whole,
} from "../../shared/fields.ts";

// The Prometheus Operator takes each action in both spellings.
// biome-ignore format: in pairs
const actions = [
  "replace", "Replace", "keep", "Keep", "drop", "Drop", "hashmod", "HashMod",
  "labelmap", "LabelMap", "labeldrop", "LabelDrop", "labelkeep", "LabelKeep",
  "lowercase", "Lowercase", "uppercase", "Uppercase",
  "keepequal", "KeepEqual", "dropequal", "DropEqual",
] as const;

const relabelings = (description: string) =>
  z
    .array(
      z.object({
        action: oneOf(actions, "What the rule does. Defaults to replace."),
        modulus: whole("Divisor for the action hashmod.", { minimum: 0, format: "int64" }),
        regex: text("Regular expression that the joined values of `sourceLabels` must match."),
        replacement: text("Value that the action replace writes."),
        separator: text("Text between the values of `sourceLabels`."),
        sourceLabels: texts("Labels whose values the rule reads."),
        targetLabel: text("Label that the rule writes."),
      }),
    )
    .max(100)
    .describe(description)
    .optional()
    .meta(acts("reset"));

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
      metricRelabelings: relabelings(
        "Relabeling rules of Prometheus for the samples of the mgrs and exporters, for example to drop metrics.",
      ),
      metricsDisabled: flag("Disable the metrics of mgrs and exporters.").meta(acts("reset")),
      metricsTLS: z
        .object({ secretName: text("Secret with the certificate and its private key.") })
        .meta(keepsUnknown)
        .describe(
          "HTTPS for the metrics of the mgrs. No effect: the operator sets up only HTTP, and removes the options for HTTPS that Rook has set in Ceph.",
        )
        .nullable()
        .optional()
        .meta({ reportedAsOne: true }),
      port: port("Metrics port of the mgrs. Defaults to 9283.").meta(acts("reset")),
      relabelings: relabelings(
        "Relabeling rules of Prometheus for the targets of the mgrs and exporters. They follow the operator's own rules. The alerts tell clusters apart by the label `cluster`, so keep that label unique.",
      ),
      scrapeClass: text(
        "Scrape class of the ServiceMonitors. A Prometheus that does not define this class ignores them.",
      ).meta(acts("reset")),
      scrapeTimeoutSeconds: whole(
        "Seconds that Prometheus waits for the metrics of a mgr or an exporter. It must not exceed `interval`, or 10 if `interval` is not set.",
        { minimum: 1, format: "int64" },
      ).meta(acts("reset")),
    })
    .describe("Metrics for Prometheus.")
    .nullable()
    .optional(),
} as const;
