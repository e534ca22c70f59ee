import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephCOSIDriver's conditions, in addition to those of every kind. */
export const cosiDriverReasons = {
  DriverStarting: {
    meaning: "the driver's Pod does not run yet; the message says why",
    helps: "if the driver's service account is missing, apply `manifests/cosi.yaml`",
  },
  DriverTaken: {
    meaning:
      "an older CephCOSIDriver already runs the driver, and COSI allows only one driver with the same name",
    helps: "delete one of the two CephCOSIDrivers",
  },
} as const satisfies Meanings;

export type CosiDriverReason = ChildReason<keyof typeof cosiDriverReasons>;
