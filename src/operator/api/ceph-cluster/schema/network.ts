import { z } from "zod";
import { acts, flag, keepsUnknown, rules, text, texts } from "../../shared/fields.ts";

const enabled = (what: string) =>
  z
    .object({ enabled: flag(`Enable ${what}.`).meta(acts("reset")) })
    .describe(`Settings for ${what}.`)
    .nullable()
    .optional();

/** Network of the daemons. */
export const networkFields = {
  network: z
    .object({
      addressRanges: z
        .object({
          cluster: texts("CIDRs for replication traffic between OSDs.").meta(acts("reset")),
          public: texts("CIDRs for client traffic.").meta(acts("reset")),
        })
        .describe("Address ranges from which the daemons take their addresses.")
        .nullable()
        .optional(),
      connections: z
        .object({
          compression: enabled("compression of Ceph's network traffic"),
          encryption: enabled("encryption of Ceph's network traffic"),
          requireMsgr2: flag(
            "Require the msgr2 protocol: mons listen only on port 3300, not on port 6789 of the older protocol.",
          ).meta(acts("reset")),
        })
        .describe("Settings of connections between daemons and clients.")
        .nullable()
        .optional(),
      dualStack: flag(
        "The Kubernetes cluster uses IPv4 and IPv6. Daemons still listen only on addresses of the family in `ipFamily`.",
      ).meta(acts("reset")),
      hostNetwork: flag("Deprecated; use `provider: host` instead.").meta(acts("reset")),
      ipFamily: z
        .enum(["IPv4", "IPv6"])
        .describe("IP family of the addresses on which daemons listen. Defaults to IPv4.")
        .nullable()
        .optional()
        .meta(acts("reset")),
      multiClusterService: z
        .object({
          clusterID: text("ID of this Kubernetes cluster within the multi-cluster setup."),
          enabled: flag("Export the mons and OSDs to the other clusters."),
        })
        .describe(
          "Services shared between Kubernetes clusters. No effect: daemons cannot announce exported addresses. For mirroring, use the host network or Multus.",
        )
        .optional()
        .meta({ reportedAsOne: true }),
      provider: z
        .enum(["", "host", "multus"])
        .meta(
          rules({
            rule: "self == '' || oldSelf == '' || self == oldSelf",
            message: "set network.provider to the empty string first, and then to the new provider",
          }),
        )
        .describe(
          "Network of the daemons. Leave it empty for the Pod network. Use `host` for the host network, or `multus` for the networks in `selectors`.",
        )
        .nullable()
        .optional()
        .meta(acts("reset")),
      selectors: z
        .record(z.string(), z.string())
        .describe(
          "For Multus: the NetworkAttachmentDefinitions for the networks `public` and `cluster`, each as `namespace/name`.",
        )
        .nullable()
        .optional()
        .meta(acts("reset")),
    })
    .meta(keepsUnknown)
    .meta(
      rules(
        {
          rule: "!has(self.provider) || self.provider != 'multus' || (has(self.selectors) && size(self.selectors) > 0)",
          message: "network.provider multus requires at least one entry in network.selectors",
        },
        {
          rule: "!has(self.hostNetwork) || !self.hostNetwork || !has(self.provider) || self.provider == ''",
          message: "network.hostNetwork is the old form of provider: host; set only one of the two",
        },
      ),
    )
    .describe("Network settings of the daemons.")
    .nullable()
    .optional(),
} as const;
