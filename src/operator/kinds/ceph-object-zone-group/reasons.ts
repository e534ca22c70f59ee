import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { pullReasons, siteReasons } from "../../rgw/multisite-reasons.ts";

/** Reasons of a CephObjectZoneGroup's conditions, in addition to those of every kind. */
export const zoneGroupReasons = {
  ...siteReasons,
  NameTaken: {
    meaning:
      "a zonegroup of this name belongs to another realm, such as that of a CephObjectStore with the same name",
    helps: "choose another name, or set `realm` to the realm of the existing zonegroup",
  },
  ...pullReasons,
} as const satisfies Meanings;

export type ZoneGroupReason = ChildReason<keyof typeof zoneGroupReasons>;
