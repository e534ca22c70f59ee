import { z } from "zod";
import { acts, flag, oneOf, text, whole } from "../../shared/fields.ts";

/** The Ceph version, and how updates are done. */
export const versionFields = {
  cephVersion: z
    .object({
      allowUnsupported: flag(
        "Allow Ceph versions newer than those that this operator supports.",
      ).meta(acts("reset")),
      image: text(
        "Image of all Ceph daemons, such as quay.io/ceph/ceph:v20.2.6. Changing it updates the daemons in the order that Ceph requires.",
      ).meta(acts("reset")),
      imagePullPolicy: oneOf(
        ["IfNotPresent", "Always", "Never", ""],
        "When nodes pull the image. Defaults to IfNotPresent.",
      ).meta(acts("reset")),
    })
    .describe("The Ceph version to run.")
    .nullable()
    .optional(),
  continueUpgradeAfterChecksEvenIfNotHealthy: flag(
    "Continue the update even if Ceph's checks fail after a daemon was updated.",
  ).meta(acts("reset")),
  skipUpgradeChecks: flag(
    "Update daemons without asking Ceph whether they are safe to stop. Data may be unavailable during the update.",
  ).meta(acts("reset")),
  upgradeOSDRequiresHealthyPGs: flag(
    "Update OSDs only while all placement groups (PGs) are clean.",
  ).meta(acts("reset")),
  waitTimeoutForHealthyOSDInMinutes: whole(
    "Minutes to wait for Ceph to allow an OSD to stop, counted from when the last restarted mon, mgr or OSD is running again. Defaults to 10.",
    { format: "int64" },
  ).meta(acts("reset")),
} as const;
