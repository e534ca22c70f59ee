import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephClient's conditions, in addition to those of every kind. */
export const clientReasons = {
  UserTaken: {
    meaning: "an older CephClient already manages the same user",
    helps:
      "delete one of the two CephClients. The user is kept as long as the other CephClient exists",
  },
  KeyTypeRefused: {
    severity: "fault",
    isInSpec: true,
    meaning: "Ceph does not support or does not accept keys of the type in the spec",
    helps:
      "set `security.cephx.keyType` to another type, or follow the message to make Ceph accept the current type",
  },
  SecretTaken: {
    severity: "fault",
    isInSpec: true,
    meaning: "the Secret for the key exists and belongs to another object",
    helps: "set `secretName` to another name",
  },
} as const satisfies Meanings;

export type ClientReason = ChildReason<keyof typeof clientReasons>;
