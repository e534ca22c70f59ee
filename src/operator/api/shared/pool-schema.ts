import { z } from "zod";
import { acts, flag, oneOf, rules, text, textLike, texts, whole } from "./fields.ts";

const classOf = (which: string) =>
  z.string().min(1).describe(`Device class of the ${which} replicas.`);

const replicated = z
  .object({
    size: z
      .int()
      .meta({ minimum: 0 })
      .describe(
        "Number of replicas of each object. With a size of 1, you lose data if a single device fails.",
      )
      .meta(acts("fixed")),
    requireSafeReplicaSize: flag("Reject a size of 1.").meta(acts("reset")),
    targetSizeRatio: z
      .number()
      .min(0)
      .describe(
        "Fraction of the cluster's capacity that the pool is expected to use. Ceph derives the pool's number of PGs from this fraction.",
      )
      .optional()
      .meta(acts("reported")),
    replicasPerFailureDomain: whole("Number of replicas in each failure domain.", {
      minimum: 1,
    }).meta(acts("reported")),
    subFailureDomain: text(
      "Failure domain for the replicas within one failure domain. Defaults to `host`.",
    ).meta(acts("reported")),
    hybridStorage: z
      .object({ primaryDeviceClass: classOf("first"), secondaryDeviceClass: classOf("other") })
      .describe(
        "Store the first replica on a different device class than the others. The first replica can be in the same failure domain as one of the others.",
      )
      .nullable()
      .optional()
      .meta(acts("reported")),
  })
  .describe("Replication: store full replicas of each object.")
  .optional();

const erasureCoded = z
  .object({
    dataChunks: z
      .int()
      .meta({ minimum: 0 })
      .describe("Number of chunks into which an object is split."),
    codingChunks: z
      .int()
      .meta({ minimum: 0 })
      .describe("Number of additional chunks: as many chunks may be lost without data loss."),
    algorithm: oneOf(["isa", "jerasure"], "Erasure code plugin. Defaults to Ceph's default."),
    technique: oneOf(
      [
        "reed_sol_van",
        "cauchy",
        "reed_sol_r6_op",
        "cauchy_orig",
        "cauchy_good",
        "liberation",
        "blaum_roth",
        "liber8tion",
      ],
      "Technique of the plugin. isa has reed_sol_van and cauchy; jerasure has all except cauchy. Defaults to Ceph's default.",
    ),
    stripeUnit: oneOf(
      ["4Ki", "16Ki", "64Ki", "256Ki", "1Mi"],
      "Size of the stripe unit: the consecutive data of an object in one chunk.",
    ),
    crushNumFailureDomains: whole("Number of failure domains over which the chunks are spread.", {
      minimum: 1,
      format: "int32",
    }),
    crushOSDsPerFailureDomain: whole("Number of chunks in each failure domain.", {
      minimum: 1,
      format: "int32",
    }),
  })
  .meta(
    rules({
      rule: "has(self.crushNumFailureDomains) == has(self.crushOSDsPerFailureDomain)",
      message: "crushNumFailureDomains and crushOSDsPerFailureDomain must be specified together",
    }),
  )
  .describe(
    "Erasure coding: store data and coding chunks, which needs less space than replication.",
  )
  .optional()
  .meta(acts("fixed"));

/** A schedule of mirroring snapshots. */
const schedule = z.object({
  path: text("No effect; accepted for compatibility with Rook."),
  interval: text("Interval between snapshots, in minutes, hours or days, such as `24h`."),
  startTime: text(
    "Time of day at which the schedule starts, such as `14:00:00-05:00`. A date before it counts from Ceph 21 on.",
  ),
});

/** Marks the settings of mirroring in the pools of other kinds, where they have no effect. */
const ofMirroring = { reportedAsOne: true, enabledBy: "mirroring.enabled" } as const;

const noImages = "No effect: only the pool of a CephBlockPool contains RBD images.";

/** The schedules of a pool or RADOS namespace. */
export const mirrorSchedules = z
  .array(schedule)
  .describe(
    "Schedules for mirror snapshots. The operator removes all schedules that are not listed here. If you omit the field, Ceph keeps its existing schedules.",
  )
  .optional()
  .meta({ onRemoval: "reported" });

/** The mirroring of a pool's RBD images. */
export const mirroring = z
  .object({
    enabled: flag("Mirror the pool to another cluster."),
    mode: oneOf(
      ["pool", "image", "init-only"],
      "What to mirror. `pool` mirrors every image that has a journal, `image` mirrors selected images, and `init-only` mirrors only RADOS namespaces.",
    ),
    peers: z
      .object({ secretNames: texts("Names of the Secrets with the peers' bootstrap tokens.") })
      .describe("The peer clusters. If you remove a peer here, it remains a peer in Ceph.")
      .nullable()
      .optional()
      .meta({ onRemoval: "kept" }),
    snapshotSchedules: mirrorSchedules,
  })
  .describe("Mirroring to another Ceph cluster.")
  .optional();

/** Whether and how often the status reports mirroring. */
export const statusCheck = z
  .object({
    mirror: z
      .object({
        disabled: flag("Leave mirroring out of the status."),
        interval: text(
          "Longest interval between checks, such as `10s`. The operator also checks in each pass.",
        ),
        timeout: text("No effect; accepted for compatibility with Rook."),
      })
      .describe("Check of the mirroring status.")
      .nullable()
      .optional(),
  })
  .describe("Periodic checks.")
  .nullable()
  .optional();

const quotas = z
  .object({
    maxBytes: whole("Maximum size in bytes; 0 means no limit. maxSize takes precedence.", {
      minimum: 0,
      format: "int64",
    }),
    maxSize: textLike(
      "^[0-9]+[\\.]?[0-9]*([KMGTPE]i|[kMGTPE])?$",
      "Maximum size, such as `10Gi`; 0 means no limit.",
    ),
    maxObjects: whole("Maximum number of objects; 0 means no limit.", {
      minimum: 0,
      format: "int64",
    }),
  })
  .describe(
    "Quotas of the pool. If you remove a quota here, it remains set in Ceph, and the status reports it. To clear a quota, set it to 0.",
  )
  .nullable()
  .optional()
  .meta(acts("reported"));

/**
 * The fields of a pool, with Rook's names, in CephBlockPool, CephFilesystem and CephObjectStore.
 */
export const poolFields = {
  failureDomain: text(
    "CRUSH bucket type over which replicas or chunks are spread: osd, host, rack, zone … Defaults to `host`.",
  ).meta(acts("reported")),
  crushRoot: z
    .string()
    .describe("CRUSH root of the pool. Defaults to the CephCluster's setting.")
    .nullable()
    .optional()
    .meta(acts("reported")),
  deviceClass: z
    .string()
    .describe("Device class of the pool: hdd, ssd or nvme. Defaults to any.")
    .nullable()
    .optional()
    .meta(acts("reported")),
  enableCrushUpdates: z
    .boolean()
    .describe(
      "Change the CRUSH rule of an existing pool when `failureDomain` or `deviceClass` changes. Ceph then moves the pool's data.",
    )
    .nullable()
    .optional()
    .meta(acts("reset")),
  replicated,
  erasureCoded,
  compressionMode: z
    .enum(["none", "passive", "aggressive", "force", ""])
    .describe("Deprecated; use the parameter `compression_mode` instead.")
    .nullable()
    .optional()
    .meta(acts("reported")),
  parameters: z
    .record(z.string(), z.string())
    .describe(
      "Pool settings by name, as for `ceph osd pool set`. If you remove a setting here, it remains set in Ceph, and the status says how to clear it.",
    )
    .nullable()
    .optional()
    .meta(acts("reported")),
  quotas,
  application: text("Application that uses the pool: rbd, cephfs, rgw …").meta(acts("reported")),
  enableRBDStats: flag(noImages),
  mirroring: mirroring.meta(ofMirroring).describe(noImages),
  statusCheck: statusCheck.meta(ofMirroring).describe(noImages),
} as const;

/** A pool within the spec of another kind. */
export const poolSpec = z.object(poolFields);
