import type { Meanings } from "../reconciler/status/meanings.ts";

/** Condition reasons of the kinds that copy a realm from its master zone. */
export const pullReasons = {
  RealmKeysMissing: {
    meaning:
      "the Secret `<realm>-keys` is missing, or does not contain a usable `access-key` or `secret-key`",
    helps:
      "if the realm is pulled from another cluster, copy the Secret from the namespace of the master zone",
  },
  MasterUnreachable: {
    meaning:
      "the gateway of the realm's master zone does not answer, or refuses the request; the message says which",
    helps: "check the URL in the message, and the realm's keys. The operator retries every 10 s",
  },
} as const satisfies Meanings;

export type PullReason = keyof typeof pullReasons;

/** Condition reasons of the kinds that belong to a realm. */
export const siteReasons = {
  SiteMissing: {
    meaning:
      "the realm, zonegroup or zone to which the object belongs does not exist yet, in Kubernetes or in Ceph",
    helps: "if the object that the message names is missing, create it. Otherwise, read its status",
  },
} as const satisfies Meanings;

/** Condition reasons of the kinds that commit periods. */
export const commitReasons = {
  PromotionUnfinished: {
    meaning:
      "a zone is marked as the master in this cluster, but the realm's period (its committed configuration) still has a different master zone",
    helps: "commit the period to finish the promotion, or cancel the promotion",
  },
} as const satisfies Meanings;
