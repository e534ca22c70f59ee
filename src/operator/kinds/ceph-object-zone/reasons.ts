import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { commitReasons, pullReasons, siteReasons } from "../../rgw/multisite-reasons.ts";
import { zonePoolReasons } from "../../rgw/reasons.ts";

/** Reasons of a CephObjectZone's conditions, in addition to those of every kind. */
export const zoneReasons = {
  ...siteReasons,
  NameTaken: {
    meaning:
      "a zone of this name belongs to another cluster, realm or zonegroup, or to a CephObjectStore without `zone.name`",
    helps:
      "choose another name. Each zone of a realm needs a name that is unique across all clusters",
  },
  ZoneGroupEmpty: {
    meaning:
      "another zonegroup of the realm has no zone. Ceph does not commit the realm's configuration (its period) until each zonegroup has a zone",
    helps: "create a CephObjectZone in the empty zonegroup, or delete that CephObjectZoneGroup",
  },
  ...commitReasons,
  ...pullReasons,
  ...zonePoolReasons,
} as const satisfies Meanings;

export type ZoneReason = ChildReason<keyof typeof zoneReasons>;
