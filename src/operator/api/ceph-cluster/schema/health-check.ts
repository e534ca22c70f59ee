import { z } from "zod";
import { probeSettings } from "../../shared/common.ts";
import { acts, actsFor, obsolete, rules, text } from "../../shared/fields.ts";

const check = <T extends z.ZodRawShape>(what: string, fields: T) =>
  z.object(fields).describe(what).nullable().optional();
const disabled = z.boolean().describe("Disable this check.").optional();
const timeout = z
  .string()
  .describe("No effect; accepted for compatibility with Rook.")
  .optional()
  .meta(obsolete);

const probes = (description: string) =>
  z
    .record(z.string(), probeSettings)
    .describe(description)
    .optional()
    .meta(actsFor(["mon", "mgr", "osd"]));

/** Health checks and their intervals. */
export const healthCheckFields = {
  healthCheck: z
    .object({
      daemonHealth: z
        .object({
          mon: check("Check of the mons.", {
            disabled: disabled.meta(acts("reset")),
            interval: text(
              "Time that a mon on a cordoned node gets beyond twice the timeout. Defaults to 45s.",
            ).meta(acts("reset")),
            timeout: text(
              "Time that a mon may be out of quorum before the operator replaces it. Defaults to 10m; 0 disables replacement.",
            ).meta(acts("reset")),
          }),
          osd: check("Check for dead OSDs, with removeOSDsIfOutAndSafeToRemove.", {
            disabled: disabled.meta(acts("reset")),
            interval: text("Longest interval between checks for dead OSDs. Defaults to 60s.").meta(
              acts("reset"),
            ),
            timeout,
          }),
          status: check("Check of Ceph's status.", {
            disabled: disabled.describe(
              "No effect: the condition `Ready` depends on this check. Increase `interval` instead.",
            ),
            interval: text(
              "Interval between checks of Ceph's status. Defaults to 60s. Until the cluster is Ready, the interval is at most 10s.",
            ).meta(acts("reset")),
            timeout,
          }),
        })
        .describe("Checks that the operator runs periodically.")
        .nullable()
        .optional(),
      livenessProbe: probes("Liveness probes by daemon type: mon, mgr, osd."),
      muteHealthWarning: z
        .record(
          z.string(),
          z.object({
            policy: z
              .enum(["mute", "unmute"])
              .describe("mute silences the warning; unmute restores it."),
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
        .optional()
        .meta(acts("kept")),
      startupProbe: probes("Startup probes by daemon type: mon, mgr, osd."),
    })
    .describe("Health checks of the cluster and its daemons.")
    .nullable()
    .optional(),
} as const;
