import { z } from "zod";
import { claimTemplate, placement, resources } from "../../shared/common.ts";
import { flag, oneOf, ratio, text, textLike, textMap, whole } from "../../shared/fields.ts";

const osdConfig = "OSD settings: deviceClass, crushRoot, metadataDevice, databaseSizeMB, walSizeMB, osdsPerDevice, encryptedDevice …";

const selection = {
  config: textMap(osdConfig),
  deviceFilter: text("Use empty devices whose kernel name (sdb) matches this regular expression."),
  devicePathFilter: text("Use empty devices with a path (/dev/disk/by-id/…) that matches this regular expression."),
  devices: z
    .array(
      z.object({
        config: textMap(osdConfig),
        fullpath: text("Path of the device, such as /dev/disk/by-id/…"),
        name: text("Name of the device, such as sdb or /dev/sdb. The operator uses a loop device only if it is named here."),
      }),
    )
    .describe("Use only these devices, if they are empty.")
    .nullable()
    .optional(),
  useAllDevices: flag("Use every empty device. The operator never touches devices that contain data."),
  volumeClaimTemplates: z.array(claimTemplate).describe("No effect; accepted for compatibility with Rook.").optional(),
} as const;

const node = z.object({
  ...selection,
  name: text("Name of the node, or the value of its label kubernetes.io/hostname."),
  resources: resources.describe("Requests and limits of this node's OSDs.").nullable().optional(),
});

const deviceSet = z.object({
  config: textMap(osdConfig),
  count: z.int().min(1).describe("Number of OSDs. Decreasing it removes no OSDs."),
  encrypted: flag("Encrypt the volumes."),
  name: z.string().describe("Name of the set, and prefix of its volume claims' names."),
  placement: placement.describe("Scheduling constraints of the OSDs.").nullable().optional(),
  portable: flag("Whether the OSDs may move between nodes with their volumes."),
  preparePlacement: placement
    .describe("Scheduling constraints of the Jobs that prepare the OSDs. Defaults to placement.")
    .nullable()
    .optional(),
  resources: resources.describe("Requests and limits of the OSDs.").nullable().optional(),
  schedulerName: text("Scheduler of the OSD Pods."),
  tuneDeviceClass: flag("Tune the OSDs for slow volumes."),
  tuneFastDeviceClass: flag("Tune the OSDs for fast volumes."),
  volumeClaimTemplates: z.array(claimTemplate).describe("Volume claim templates for each OSD: data, and optionally metadata and wal."),
});

/** Nodes and devices for OSDs. */
export const storageFields = {
  storage: z
    .object({
      ...selection,
      allowDeviceClassUpdate: flag("Also apply a changed device class to existing OSDs."),
      allowOsdCrushWeightUpdate: flag("Increase the CRUSH weight of an OSD when its device grows."),
      backfillFullRatio: ratio("Usage ratio above which an OSD accepts no backfill."),
      flappingRestartIntervalHours: whole(
        "Hours until an OSD restarts that ended itself because other OSDs often reported it as down. Defaults to 0.",
      ),
      fullRatio: ratio("Usage ratio of an OSD above which clients can no longer write."),
      migration: z
        .object({
          confirmation: textLike(
            "^$|^yes-really-migrate-osds$",
            "Set to yes-really-migrate-osds to re-create OSDs that differ from these settings, one at a time.",
          ),
        })
        .describe("Migration of existing OSDs to changed settings.")
        .optional(),
      nearFullRatio: ratio("Usage ratio of an OSD above which Ceph warns."),
      nodes: z
        .array(node)
        .describe(
          "Nodes to use if useAllNodes is not set. A node inherits each of devices, deviceFilter, devicePathFilter and useAllDevices that it does not set; the first with a value selects its devices.",
        )
        .nullable()
        .optional(),
      onlyApplyOSDPlacement: flag("Apply only placement.osd to OSDs, not placement.all."),
      osdMaxUpdatesInParallel: whole("Maximum number of OSDs to update at once.", { minimum: 1, format: "int32" }),
      scheduleAlways: flag("Use the listed nodes even if they are unschedulable."),
      storageClassDeviceSets: z.array(deviceSet).describe("OSDs on volume claims.").nullable().optional(),
      store: z
        .object({
          type: oneOf(["bluestore", "bluestore-rdr"], "Store type of the OSDs. Defaults to bluestore."),
          updateStore: textLike(
            "^$|^yes-really-update-store$",
            "Set to yes-really-update-store to re-create existing OSDs with this type.",
          ),
        })
        .describe("Store of the OSDs.")
        .optional(),
      useAllNodes: flag("Use every node that can run OSD Pods, and ignore storage.nodes."),
    })
    .describe("Nodes and devices to use for OSDs.")
    .nullable()
    .optional(),
} as const;
