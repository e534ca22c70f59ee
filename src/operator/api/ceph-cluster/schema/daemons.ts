import { z } from "zod";
import { claimTemplate, quantity } from "../../shared/common.ts";
import {
  acts,
  flag,
  obsolete,
  oneOf,
  port,
  rules,
  text,
  textLike,
  texts,
  whole,
} from "../../shared/fields.ts";

const arbiterMeaning = "Whether this is the arbiter zone: it has a tie-breaker mon and no OSDs.";
const zone = z.object({
  arbiter: flag("No effect: only a zone of stretchCluster can be the arbiter.").meta(obsolete),
  name: text(
    "Name of the zone. It is the value of the node label that `failureDomainLabel` specifies.",
  ).meta(acts("reset")),
  volumeClaimTemplate: claimTemplate
    .describe("PVC template for the mons in this zone.")
    .optional()
    .meta(acts("reset")),
});

// 9 is the maximum of mon.count; the bound keeps the CEL cost of the rules within the API server's
// budget
const zones = z.array(zone).meta({ maxItems: 9 });
const stretchZones = z
  .array(zone.extend({ arbiter: flag(arbiterMeaning).meta(acts("fixed")) }))
  .meta({ maxItems: 9 });

const monRules = rules(
  {
    rule: "!has(self.zones) || size(self.zones) <= (has(self.count) && self.count > 0 ? self.count : 3)",
    message: "mon.zones has more zones than mon.count has mons",
  },
  {
    rule: "!has(self.stretchCluster) || (has(self.stretchCluster.zones) && size(self.stretchCluster.zones) == 3)",
    message: "mon.stretchCluster requires exactly three zones",
  },
);

/** The daemons of the cluster, except OSDs. */
export const daemonsFields = {
  mon: z
    .object({
      allowMultiplePerNode: flag(
        "Allow several mons on one node. Not for production: if that node fails, the mons can lose their quorum.",
      ).meta(acts("reset")),
      count: whole(
        "Number of mons. Defaults to 3; use 5 to tolerate two failures. Use an odd number: 4 mons tolerate no more failures than 3.",
        {
          minimum: 0,
          maximum: 9,
        },
      ).meta(acts("reset")),
      externalMonIDs: texts(
        "IDs of mons that you run elsewhere. The operator keeps them in the quorum, and does not include them in `count`.",
      ).meta(acts("reset")),
      failureDomainLabel: text(
        "Node label that contains the zone, for `mon.zones`. Defaults to `topology.kubernetes.io/zone`.",
      ).meta(acts("reset")),
      floatingMon: z
        .object({
          configmapName: z
            .string()
            .min(1)
            .max(253)
            .describe("ConfigMap with the settings of the mon's volume."),
          name: z
            .string()
            .min(1)
            .max(1)
            .regex(/^[a-z]$/)
            .describe("ID of the mon: one letter."),
        })
        .describe(
          "A mon that moves between two nodes on a DRBD volume, experimental in Rook. No effect: run a third mon elsewhere, and list it in `externalMonIDs`.",
        )
        .optional()
        .meta({ reportedAsOne: true }),
      stretchCluster: z
        .object({
          failureDomainLabel: text(
            "Node label that contains the zone. Defaults to `topology.kubernetes.io/zone`.",
          ).meta(acts("fixed")),
          subFailureDomain: text(
            "Failure domain for the replicas within a zone. Defaults to `host`.",
          ).meta(acts("fixed")),
          zones: stretchZones
            .describe("Exactly three zones, one of them the arbiter.")
            .nullable()
            .optional(),
        })
        .describe("A cluster stretched over two sites, with a tie-breaker mon at a third.")
        .optional()
        .meta({ onRemoval: "fixed" }),
      volumeClaimTemplate: claimTemplate
        .describe(
          "PVC template for the mons' data. If it is set, the mons use PVCs instead of `dataDirHostPath`.",
        )
        .optional()
        .meta(acts("reset")),
      zones: zones
        .describe("Zones for the mons: each new mon runs in the zone that has the fewest.")
        .optional(),
    })
    .meta(monRules)
    .describe("The mons (Ceph monitors). They store the cluster maps; a majority of them must run.")
    .nullable()
    .optional(),
  mgr: z
    .object({
      allowMultiplePerNode: flag("Allow several mgrs on one node.").meta(acts("reset")),
      count: whole("Number of mgrs. Defaults to 1; with 2, one is a standby.", {
        minimum: 0,
        maximum: 5,
      }).meta(acts("reset")),
      hostNetwork: flag(
        "Whether the mgrs run on the host network. By default, they follow `spec.network`.",
      ).meta(acts("reset")),
      modules: z
        .array(
          z.object({
            enabled: flag("Whether the module is enabled.").meta(acts("kept")),
            name: text(
              "Name of the module. For the module `dashboard`, use `dashboard.enabled` instead. For the module `prometheus`, use `monitoring.metricsDisabled`.",
            ).meta(acts("kept")),
            settings: z
              .object({
                balancerMode: oneOf(
                  ["", "crush-compat", "upmap", "read", "upmap-read"],
                  "Mode of the balancer module.",
                ).meta(acts("reported")),
              })
              .describe("Settings of the module.")
              .optional(),
          }),
        )
        .describe("Modules to enable or disable.")
        .nullable()
        .optional(),
    })
    .describe("The mgrs (Ceph managers). They serve metrics, the dashboard and other modules.")
    .nullable()
    .optional(),
  crashCollector: z
    .object({
      daysToRetain: whole(
        "Days after which crash reports are deleted. By default they are kept.",
      ).meta(acts("reported")),
      disable: flag("Do not run crash collectors, which post crash reports to Ceph.").meta(
        acts("reset"),
      ),
    })
    .describe("Collection of the daemons' crash reports.")
    .nullable()
    .optional(),
  logCollector: z
    .object({
      enabled: flag(
        "Also write the daemons' logs to files in dataDirHostPath, and rotate them.",
      ).meta(acts("reset")),
      maxLogSize: quantity
        .describe("Size at which a log file is rotated. Defaults to 500M.")
        .optional()
        .meta(acts("reset")),
      periodicity: textLike(
        "^$|^(hourly|daily|weekly|monthly|1h|24h|1d)$",
        "How often log files are rotated.",
      ).meta(acts("reset")),
    })
    .describe("Log files of the daemons.")
    .nullable()
    .optional(),
  dashboard: z
    .object({
      enabled: flag(
        "Enable the dashboard. The operator creates a Service, and the Secret rook-ceph-dashboard-password for the user admin.",
      ).meta(acts("reset")),
      port: port("Port of the dashboard. Defaults to 8443 with ssl and to 7000 without.").meta(
        acts("reset"),
      ),
      prometheusEndpoint: text(
        "URL of the Prometheus from which the dashboard reads its graphs.",
      ).meta(acts("reset")),
      prometheusEndpointSSLVerify: flag("Verify the TLS certificate of that Prometheus.").meta(
        acts("reset"),
      ),
      ssl: flag(
        "Serve the dashboard over TLS. Ceph creates a self-signed certificate unless you provide one.",
      ).meta(acts("reset")),
      sslCertificateRef: z
        .string()
        .meta({
          minLength: 1,
          maxLength: 253,
          pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        })
        .describe(
          "With ssl: a Secret in this namespace whose tls.crt and tls.key the dashboard uses. The key must be of type RSA.",
        )
        .optional()
        .meta(acts("reset")),
      urlPrefix: text("URL path prefix of the dashboard.").meta(acts("reset")),
    })
    .describe("Ceph's dashboard.")
    .nullable()
    .optional(),
} as const;
