import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { placement, probeSettings, resources } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, text, textMap, texts } from "../shared/fields.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { mirrorStatusFields } from "../shared/mirror-status-schema.ts";
import { poolFields, statusCheck } from "../shared/pool-schema.ts";

/** A pool with a name. */
const namedPool = z.object({
  name: text(
    "Name of the pool. The operator prefixes it with the file system's name unless `preservePoolNames` is set.",
  ).meta(acts("fixed")),
  ...poolFields,
  application: poolFields.application
    .meta({ support: "none", usual: "cephfs" })
    .describe("No effect: these pools always have the application `cephfs`."),
});

const factor = (description: string) =>
  z.number().min(0).max(1).describe(description).nullable().optional();

const metadataServer = z
  .object({
    activeCount: z
      .int()
      .meta({ minimum: 1, maximum: 50, format: "int32" })
      .describe("Number of active MDSs, each with its own rank.")
      .meta({ onRemoval: "fixed" }),
    activeStandby: flag("Run a standby-replay MDS for each rank, for faster failover."),
    cacheMemoryLimitFactor: factor(
      "Fraction of the memory limit that the MDS cache may use. Defaults to 0.5.",
    ),
    cacheMemoryRequestFactor: factor(
      "Fraction of the memory request that the MDS cache may use if there is no memory limit. Defaults to 0.8.",
    ),
    placement: placement.describe("Scheduling constraints of the MDSs.").nullable().optional(),
    resources: resources
      .describe("Requests and limits of each MDS.")
      .nullable()
      .optional()
      .meta({ onRemoval: "reported" }),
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
  startTime: text(
    "Start of the schedule, such as `11:55` or `2030-01-31T11:55:00`; in UTC unless it names a zone.",
  ),
});

const mirroring = z
  .object({
    enabled: flag("Mirror the file system to another cluster."),
    peers: z
      .object({ secretNames: texts("Names of the Secrets with the peers' bootstrap tokens.") })
      .describe(
        "The peer to which snapshots are copied. If you remove the peer here, it remains a peer in Ceph.",
      )
      .nullable()
      .optional()
      .meta({ onRemoval: "kept" }),
    snapshotSchedules: z
      .array(schedule)
      .describe(
        "Snapshot schedules. If you list a directory here, the operator removes its other schedules. Directories that you do not list keep their schedules.",
      )
      .optional()
      .meta({ onRemoval: "kept" }),
    snapshotRetention: z
      .array(
        z.object({
          path: text("Path of the directory."),
          duration: text("Number of snapshots to keep per period, such as `24h4w` or `h 24`."),
        }),
      )
      .describe(
        "Retention of scheduled snapshots. Directories and periods that you do not list keep their current retention.",
      )
      .optional()
      .meta({ onRemoval: "kept" }),
  })
  .describe("Mirroring to another Ceph cluster.")
  .nullable()
  .optional()
  .meta(acts("reset"));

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
        "The data pools. Files are stored in the first pool, unless the layout of their directory specifies another pool. Pools can be added, but not removed.",
      )
      .nullable()
      .meta({ onRemoval: "reported" }),
    metadataServer,
    preservePoolNames: flag(
      "Use the pool names as given, without the file system's name as a prefix.",
    ).meta(acts("fixed")),
    preserveFilesystemOnDelete: flag(
      "Deleting the CephFilesystem removes only its MDSs; the file system is kept in Ceph.",
    ).meta(acts("reset")),
    preservePoolsOnDelete: flag(
      "Deleting the CephFilesystem keeps its pools. Ceph refuses to use these pools for a new file system.",
    ).meta(acts("reset")),
    mirroring,
    statusCheck: statusCheck.meta(acts("reset")),
  })
  .describe("Desired state of the file system.");

/** The status of a CephFilesystem; only the operator writes it. */
export const filesystemStatus = z
  .object({
    ...childStatusFields,
    cephx: keptStatusFields.cephx,
    mirroringStatus: mirrorStatusFields.mirroringStatus,
    snapshotScheduleStatus: mirrorStatusFields.snapshotScheduleStatus,
    info: z
      .record(z.string(), z.string())
      .describe(
        "Active MDSs by rank (`active`), standby MDSs (`standby`), the ID of the file system (`id`), the first of several data pools (`firstDataPool`), and the Secret with its token (`fsMirrorBootstrapPeerSecretName`).",
      )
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
