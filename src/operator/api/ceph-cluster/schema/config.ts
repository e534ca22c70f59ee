import { z } from "zod";
import { secretKey } from "../../shared/common.ts";
import {
  acts,
  flag,
  keepsUnknown,
  obsolete,
  oneOf,
  rules,
  text,
  texts,
  whole,
} from "../../shared/fields.ts";

const unchanging = rules({
  rule: "self == oldSelf",
  message: "dataDirHostPath cannot be changed: it contains the mons' data",
});

/** Cluster-wide configuration. */
export const configFields = {
  cephConfig: z
    .record(z.string(), z.record(z.string(), z.string()))
    .describe(
      "Ceph configuration options, grouped by section, such as `global`, `mon` or `osd.3`. If you remove an option here, it remains set in Ceph.",
    )
    .nullable()
    .optional()
    .meta(acts("kept")),
  cephConfigFromSecret: z
    .record(z.string(), z.record(z.string(), secretKey))
    .describe("Like `cephConfig`, but the values come from Secrets in this namespace.")
    .nullable()
    .optional()
    .meta(acts("kept")),
  dataDirHostPath: z
    .string()
    .regex(/^\/(\S+)/)
    .meta(unchanging)
    .describe(
      "Host directory for mon data, logs and crash reports. It must not contain the data of another cluster.",
    )
    .optional()
    .meta(acts("fixed")),
  csi: z
    .object({
      cephfs: z
        .object({
          fuseMountOptions: text("Mount options for ceph-fuse.").meta(acts("reset")),
          kernelMountOptions: text("Mount options for the kernel client.").meta(acts("reset")),
        })
        .describe("Settings for CephFS volumes.")
        // Rook's example leaves it empty, and a server-side apply keeps that null
        .nullable()
        .optional(),
      readAffinity: z
        .object({
          crushLocationLabels: texts(
            "Node labels that give a client's location in the CRUSH map.",
          ).meta(acts("reset")),
          enabled: flag("Let clients read from the nearest OSD.").meta(acts("reset")),
        })
        .describe("Which OSDs clients read from.")
        .optional(),
      skipUserCreation: flag("Do not create Ceph users for the CSI drivers.").meta(acts("reset")),
    })
    .describe("Settings for the CSI drivers of this cluster.")
    .optional(),
  external: z
    .object({
      enable: flag(
        "Connect to a Ceph cluster that is managed elsewhere, and create no daemons.",
      ).meta(acts("fixed")),
    })
    .meta(keepsUnknown)
    .describe("A Ceph cluster outside this Kubernetes cluster.")
    .nullable()
    .optional(),
  cleanupPolicy: z
    .object({
      allowUninstallWithVolumes: flag(
        "Delete the CephCluster even while PersistentVolumes still use it.",
      ).meta(acts("reset")),
      confirmation: z
        .string()
        .regex(/^$|^yes-really-destroy-data$/)
        .describe(
          "Set to yes-really-destroy-data to destroy the cluster's data on all nodes and disks when this CephCluster is deleted.",
        )
        .nullable()
        .optional()
        .meta(acts("reset")),
      sanitizeDisks: z
        .object({
          dataSource: oneOf(
            ["zero", "random"],
            "Data that method complete writes to the disks.",
          ).meta(acts("reset")),
          iteration: whole("Number of times the disks are overwritten. Defaults to 1.", {
            format: "int32",
          }).meta(acts("reset")),
          method: oneOf(
            ["complete", "quick"],
            "quick erases only the labels, so the data remains readable; complete overwrites the whole device. By default, the labels are erased, and the rest is discarded if the device supports that.",
          ).meta(acts("reset")),
        })
        .describe(
          "How the devices of a removed OSD, and of a cluster that is cleaned up, are wiped.",
        )
        .nullable()
        .optional(),
      wipeDevicesFromOtherClusters: flag(
        "Wipe and use selected devices that contain OSDs of another cluster.",
      ).meta(acts("reset")),
    })
    .describe("What to do with the data when this CephCluster is deleted.")
    .nullable()
    .optional(),
  disruptionManagement: z
    .object({
      machineDisruptionBudgetNamespace: text(
        "No effect; accepted for compatibility with Rook.",
      ).meta(obsolete),
      manageMachineDisruptionBudgets: flag("No effect; accepted for compatibility with Rook.").meta(
        obsolete,
      ),
      managePodBudgets: flag(
        "Create PodDisruptionBudgets that limit how many daemons a node drain evicts at the same time.",
      ).meta(acts("reset")),
      osdMaintenanceTimeout: whole(
        "Minutes for which the operator prevents Ceph from marking the OSDs of a drained node `out`. Defaults to 30.",
        {
          format: "int64",
        },
      ).meta(acts("reset")),
      pgHealthCheckTimeout: whole("No effect; accepted for compatibility with Rook.", {
        format: "int64",
      }).meta(obsolete),
      pgHealthyRegex: text(
        "Regular expression for the states in which a placement group (PG) is healthy.",
      ).meta(acts("reset")),
    })
    .describe("Protection of the daemons during node drains.")
    .nullable()
    .optional(),
  removeOSDsIfOutAndSafeToRemove: flag(
    "Remove OSDs that are `down` and `out`, as soon as Ceph no longer needs their data.",
  ).meta(acts("reset")),
} as const;
