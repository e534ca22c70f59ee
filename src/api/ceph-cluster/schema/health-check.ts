import { z } from "zod";
import { probeSettings } from "../../shared/common.ts";
import { flag, rules, text } from "../../shared/fields.ts";

const check = (what: string, interval: string, timeout: string) =>
  z
    .object({
      disabled: flag("Disable this check."),
      interval: text(interval),
      timeout: text(timeout),
    })
    .describe(what)
    .nullable()
    .optional();

const probes = (description: string) => z.record(z.string(), probeSettings).describe(description).optional();

/** Health checks and their intervals. */
export const healthCheckFields = {
  healthCheck: z
    .object({
      daemonHealth: z
        .object({
          mon: check(
            "Check of the mons.",
            "Extra time that a mon may be out of quorum while its node is cordoned. Defaults to 45s.",
            "Time that a mon may be out of quorum before the operator replaces it. Defaults to 10m; 0 disables replacement.",
          ),
          osd: check(
            "Check for dead OSDs, with removeOSDsIfOutAndSafeToRemove.",
            "Longest interval between checks for dead OSDs. Defaults to 60s.",
            "No effect; accepted for compatibility with Rook.",
          ),
          status: check(
            "Check of Ceph's status.",
            "Interval between checks of Ceph's status. Defaults to 60s; at most 10 s until the cluster is Ready.",
            "No effect; accepted for compatibility with Rook.",
          ),
        })
        .describe("Checks that the operator runs periodically.")
        .nullable()
        .optional(),
      livenessProbe: probes("Liveness probes by daemon type: mon, mgr, osd."),
      muteHealthWarning: z
        .record(
          z.string(),
          z.object({
            policy: z.enum(["mute", "unmute"]).describe("mute silences the warning; unmute restores it."),
          }),
        )
        .meta({
          ...rules({
            rule: "self.all(k, k.matches('^[A-Z]+(_[A-Z]+)+$'))",
            message: "each key must be the code of a Ceph health check, such as OSD_NEARFULL",
          }),
          maxProperties: 256,
        })
        .describe("Ceph health warnings to mute, by code.")
        .optional(),
      startupProbe: probes("Startup probes by daemon type: mon, mgr, osd."),
    })
    .describe("Health checks of the cluster and its daemons.")
    .nullable()
    .optional(),
} as const;
