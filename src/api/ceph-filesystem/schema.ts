import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { placement, probeSettings, resources } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, text, textMap, texts } from "../shared/fields.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { ofMirroring, poolFields } from "../shared/pool-schema.ts";

/** A pool with a name. */
const namedPool = z.object({
  name: text("Name of the pool. The operator prefixes it with the file system's name unless preservePoolNames is set.").meta(acts("fixed")),
  ...poolFields,
  application: poolFields.application.meta({ support: "none", usual: "cephfs" }),
});

const factor = (description: string) => z.number().min(0).max(1).describe(description).nullable().optional();

const metadataServer = z
  .object({
    activeCount: z
      .int()
      .meta({ minimum: 1, maximum: 50, format: "int32" })
      .describe("Number of active MDSs, each with its own rank.")
      .meta({ onRemoval: "fixed" }),
    activeStandby: flag("Run a standby-replay MDS for each rank, for faster failover."),
    cacheMemoryLimitFactor: factor("Ratio of the memory limit that the MDS cache may use. Defaults to 0.5."),
    cacheMemoryRequestFactor: factor(
      "Ratio of the memory request that the MDS cache may use if there is no memory limit. Defaults to 0.8.",
    ),
    placement: placement.describe("Scheduling constraints of the MDSs.").nullable().optional(),
    resources: resources.describe("Requests and limits of each MDS.").nullable().optional().meta({ onRemoval: "reported" }),
    annotations: textMap("Annotations of the MDS Pods."),
    labels: textMap("Labels of the MDS Pods."),
    priorityClassName: text("Priority class of the MDS Pods."),
    livenessProbe: probeSettings.describe("Liveness probe of the MDSs.").nullable().optional(),
    startupProbe: probeSettings.describe("Startup probe of the MDSs.").nullable().optional(),
  })
  .describe("The MDSs (Ceph metadata servers).")
  .meta(acts("reset"));

const schedule = z.object({
  path: text("Path of the directory."),
  interval: text("Interval between snapshots, such as `24h`."),
  startTime: text("Start time of the schedule (ISO 8601)."),
});

const mirroring = z
  .object({
    enabled: flag("Mirror the file system to another cluster."),
    peers: z
      .object({ secretNames: texts("Names of the Secrets with the peers' bootstrap tokens.") })
      .describe("The peer clusters.")
      .nullable()
      .optional(),
    snapshotSchedules: z.array(schedule).describe("Snapshot schedules.").optional(),
    snapshotRetention: z
      .array(z.object({ path: text("Path of the directory."), duration: text("Number of snapshots to keep per period, such as `h 24`.") }))
      .describe("Retention of snapshots.")
      .optional(),
  })
  .describe("Mirroring to another Ceph cluster.")
  .nullable()
  .optional()
  .meta(ofMirroring);

/** The spec of a CephFilesystem, with Rook's field names. */
export const filesystemSpec = z
  .object({
    metadataPool: namedPool
      .describe("The metadata pool. It must be replicated, and should be on the fastest devices.")
      .nullable()
      .meta({ onRemoval: "fixed" }),
    dataPools: z
      .array(namedPool)
      .describe(
        "The data pools. Files go to the first one unless their directory's layout names another. Pools can be added, but not removed.",
      )
      .nullable()
      .meta({ onRemoval: "reported" }),
    metadataServer,
    preservePoolNames: flag("Use the pool names as given, without the file system's name as a prefix.").meta(acts("fixed")),
    preserveFilesystemOnDelete: flag("Deleting the CephFilesystem removes only its MDSs; the file system stays in Ceph.").meta(
      acts("reset"),
    ),
    preservePoolsOnDelete: flag("Deleting the CephFilesystem keeps its pools. Ceph refuses them for a new file system.").meta(
      acts("reset"),
    ),
    mirroring,
    statusCheck: z
      .object({
        mirror: z
          .object({
            disabled: flag("Disable the mirroring check."),
            interval: text("Interval between checks."),
            timeout: text("No effect; accepted for compatibility with Rook."),
          })
          .describe("Check of the mirroring status.")
          .nullable()
          .optional(),
      })
      .describe("Periodic checks.")
      .optional()
      .meta(ofMirroring),
  })
  .describe("Desired state of the file system.");

/** The status of a CephFilesystem; only the operator writes it. */
export const filesystemStatus = z
  .object({
    ...childStatusFields,
    cephx: keptStatusFields.cephx,
    mirroringStatus: keptStatusFields.mirroringStatus,
    snapshotScheduleStatus: keptStatusFields.snapshotScheduleStatus,
    info: z
      .record(z.string(), z.string())
      .describe("Active MDSs by rank (`active`), standby MDSs (`standby`), and the ID of the file system (`id`).")
      .nullable()
      .optional(),
  })
  .describe("Observed state of the file system. Only the operator writes it.");

/** The CustomResourceDefinition of CephFilesystem. */
export const filesystemCrd: Readonly<CrdDefinition> = {
  kind: "CephFilesystem",
  plural: "cephfilesystems",
  shortNames: ["cephfs"],
  description: "A CephFS file system with its pools and MDSs.",
  columns: [
    column("ActiveMDS", "string", ".spec.metadataServer.activeCount"),
    column("Age", "date", ".metadata.creationTimestamp"),
    column("Phase", "string", ".status.phase"),
    readyColumn,
    messageColumn,
  ],
  spec: filesystemSpec,
  status: filesystemStatus,
};
