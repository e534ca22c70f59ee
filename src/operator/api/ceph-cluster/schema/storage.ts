import { z } from "zod";
import { claimTemplate, placement, resources } from "../../shared/common.ts";
import { acts, flag, obsolete, oneOf, ratio, text, textLike, whole } from "../../shared/fields.ts";

const weighting = {
  deviceClass: acts("kept"),
  crushRoot: acts("fixed"),
  initialWeight: acts("fixed"),
  primaryAffinity: acts("kept"),
} as const;

const osdSettings = {
  ...weighting,
  metadataDevice: acts("fixed"),
  databaseSizeMB: acts("fixed"),
  walSizeMB: acts("fixed"),
  osdsPerDevice: acts("fixed"),
  encryptedDevice: acts("fixed"),
} as const;

const config = z
  .record(z.string(), z.string())
  .describe(`OSD settings, such as \`${Object.keys(osdSettings).join("`, `")}\`.`)
  .nullable()
  .optional()
  .meta({ knownKeys: osdSettings });

const selection = {
  config,
  deviceFilter: text(
    "Use empty devices whose kernel name, such as `sdb`, matches this regular expression.",
  ).meta(acts("reset")),
  devicePathFilter: text(
    "Use empty devices with a path (/dev/disk/by-id/…) that matches this regular expression.",
  ).meta(acts("reset")),
  devices: z
    .array(
      z.object({
        config,
        fullpath: text("Path of the device, such as /dev/disk/by-id/…").meta(acts("reset")),
        name: text(
          "Name of the device, such as `sdb` or `/dev/sdb`. The operator uses a loop device only if you list it here.",
        ).meta(acts("reset")),
      }),
    )
    .describe("Use only these devices, if they are empty.")
    .nullable()
    .optional(),
  useAllDevices: flag(
    "Use every device that looks empty: it has no known signature, and its first MiB contains only zeros. Data further on is overwritten.",
  ).meta(acts("reset")),
  volumeClaimTemplates: z
    .array(claimTemplate)
    .describe("No effect; accepted for compatibility with Rook.")
    .optional()
    .meta(obsolete),
} as const;

const node = z.object({
  ...selection,
  name: text("Name of the node, or the value of its label `kubernetes.io/hostname`.").meta(
    acts("reset"),
  ),
  resources: resources
    .describe("Requests and limits of this node's OSDs.")
    .nullable()
    .optional()
    .meta(acts("reset")),
});

const deviceSet = z.object({
  config: config.meta({ knownKeys: weighting }),
  count: z
    .int()
    .min(1)
    .describe("Number of OSDs. Decreasing it removes no OSDs.")
    .meta(acts("reset")),
  encrypted: flag("Encrypt the volumes of new OSDs.").meta(acts("fixed")),
  name: z
    .string()
    .describe("Name of the set. The names of its PVCs begin with this name.")
    .meta(acts("reset")),
  placement: placement
    .describe("Scheduling constraints of the OSDs.")
    .nullable()
    .optional()
    .meta(acts("reset")),
  portable: flag("Whether new OSDs can move to another node, together with their volumes.").meta(
    acts("fixed"),
  ),
  preparePlacement: placement
    .describe(
      "Scheduling constraints of the Jobs that prepare the OSDs. Defaults to the set's `placement`.",
    )
    .nullable()
    .optional()
    .meta(acts("reset")),
  resources: resources
    .describe("Requests and limits of the OSDs.")
    .nullable()
    .optional()
    .meta(acts("reset")),
  schedulerName: text("Scheduler of the OSD Pods.").meta(acts("reset")),
  tuneDeviceClass: flag("Tune the OSDs for slow volumes.").meta(acts("reset")),
  tuneFastDeviceClass: flag("Tune the OSDs for fast volumes.").meta(acts("reset")),
  volumeClaimTemplates: z
    .array(claimTemplate)
    .describe(
      "PVC templates for each OSD: one named `data`, and optionally `metadata` and `wal`. If you increase a size, existing PVCs are expanded too.",
    )
    .meta(acts("fixed")),
});

/** Nodes and devices for OSDs. */
export const storageFields = {
  storage: z
    .object({
      ...selection,
      config: config.meta({
        knownKeys: { ...osdSettings, crushRoot: acts("reset"), storeType: obsolete },
      }),
      allowDeviceClassUpdate: flag("Also apply a changed device class to existing OSDs.").meta(
        acts("reset"),
      ),
      allowOsdCrushWeightUpdate: flag(
        "Increase the CRUSH weight of an OSD when its device grows.",
      ).meta(acts("reset")),
      backfillFullRatio: ratio("Usage ratio above which an OSD accepts no backfill.").meta(
        acts("reported"),
      ),
      flappingRestartIntervalHours: whole(
        "An OSD stops itself if other OSDs often report it as down. This field sets how many hours such an OSD waits before it restarts. Defaults to 0.",
      ).meta(acts("reset")),
      fullRatio: ratio("Usage ratio of an OSD above which clients can no longer write.").meta(
        acts("reported"),
      ),
      migration: z
        .object({
          confirmation: textLike(
            "^$|^yes-really-migrate-osds$",
            "Set to yes-really-migrate-osds to re-create OSDs whose encryption differs from these settings, one at a time. To remove the encryption of an OSD, its Deployment also needs the annotation osd.rook.io/decrypt.",
          ).meta(acts("reset")),
        })
        .describe("Migration of existing OSDs to changed settings.")
        .optional(),
      nearFullRatio: ratio("Usage ratio of an OSD above which Ceph warns.").meta(acts("reported")),
      nodes: z
        .array(node)
        .describe(
          "Nodes to use if useAllNodes is not set. A node inherits each of devices, deviceFilter, devicePathFilter and useAllDevices that it does not set; the first with a value selects its devices.",
        )
        .nullable()
        .optional(),
      onlyApplyOSDPlacement: flag("Apply only `placement.osd` to OSDs, not `placement.all`.").meta(
        acts("reset"),
      ),
      osdMaxUpdatesInParallel: whole("Maximum number of OSDs to update at the same time.", {
        minimum: 1,
        format: "int32",
      }).meta(acts("reset")),
      osdUpdateFailureDomain: text(
        "Type of CRUSH bucket, such as host, that OSDs must share to be updated at the same time. An OSD without such a bucket is updated alone. The OSDs always share the smallest failure domain of the pools, too.",
      ).meta(acts("reset")),
      scheduleAlways: flag("Use the listed nodes even if they are unschedulable.").meta(
        acts("reset"),
      ),
      storageClassDeviceSets: z.array(deviceSet).describe("OSDs on PVCs.").nullable().optional(),
      store: z
        .object({
          type: oneOf(
            ["bluestore", "bluestore-rdr"],
            "Store type of the OSDs. No effect: released versions of Ceph support only `bluestore`, and refuse `bluestore-rdr`.",
          ).meta({
            usual: "bluestore",
          }),
          updateStore: textLike(
            "^$|^yes-really-update-store$",
            "Set to `yes-really-update-store` to re-create existing OSDs with the store type in `type`.",
          ).meta(acts("reset")),
        })
        .describe("Store of the OSDs.")
        .optional(),
      useAllNodes: flag(
        "Use every node that can run OSD Pods. If `storage.nodes` is also set, the operator creates new OSDs only on the nodes in that list.",
      ).meta(acts("reset")),
    })
    .describe("Nodes and devices to use for OSDs.")
    .nullable()
    .optional(),
} as const;
