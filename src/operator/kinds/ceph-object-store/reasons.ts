import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { commitReasons } from "../../rgw/multisite-reasons.ts";
import { zonePoolReasons } from "../../rgw/reasons.ts";

/** Reasons of a CephObjectStore's conditions, in addition to those of every kind. */
export const objectStoreReasons = {
  WaitingForDaemons: {
    meaning:
      "the Ceph version of the CephCluster's mons is not known yet, so the operator cannot create RGWs",
    helps: "run `kubectl describe cephcluster` to see what the cluster is waiting for",
  },
  WaitingForZone: {
    meaning: "the CephObjectZone in `zone.name`, its zonegroup or its realm does not exist yet",
    helps:
      "if the object that the message names is missing, create it. Otherwise, run `kubectl describe cephobjectzone` to see the zone's status",
  },
  ZoneTaken: {
    meaning:
      "the store's name is already in use, and the operator changes nothing. Either a zone or zonegroup with this name belongs to another realm, or a realm or zonegroup with this name contains only other zones",
    helps:
      "choose another name for the store. To serve the existing zone instead, specify it in `zone.name`",
  },
  ZoneHasBuckets: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "a change of `zone.name` would move the RGWs away from their buckets; the operator changes nothing in the store",
    helps: "revert `zone.name`, and create another store for the other zone",
  },
  SecretUnusable: {
    meaning:
      "a Secret that the spec names is missing or does not contain a key; running RGWs are not changed",
    helps: "create or correct the Secret; the operator then continues by itself",
  },
  CertificateExpired: {
    severity: "outage",
    meaning:
      "the certificate of the RGWs has expired, so clients that verify it cannot connect. The operator warns up to 14 days before a certificate expires",
    helps:
      "put a new certificate into the store's certificate Secret. The operator then restarts the RGWs",
  },
  OptionRefused: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "Ceph refuses an option of `gateway.rgwConfig`, or an option that the operator derives from another field",
    helps: "correct or remove the option. The operator still sets the other options",
  },
  StartingRGWs: {
    meaning: "RGWs are starting, or one has not come back; the message names its problem",
    helps: "fix the problem in the message",
  },
  UpdatingRGWs: {
    meaning:
      "Kubernetes is replacing the RGWs one at a time, or the RGWs' update waits until the OSDs are updated",
    helps: "if the message describes a problem, fix it",
  },
  GatewayUnreachable: {
    meaning:
      "the operator's S3 request got no answer, or was refused. The operator sends this request to the store's Service, or to its external endpoint",
    helps: "check NetworkPolicies between the operator and the RGWs, and the RGWs' logs",
  },
  GatewayFailing: {
    severity: "fault",
    meaning:
      "the operator's request got an HTTP 5xx error three times in a row. The errors come from the RGWs, or from a proxy in front of them",
    helps: "see the logs of the RGWs and of the proxy, and check the health of the store's pools",
  },
  StoreNotReady: {
    meaning:
      "the keys of the user `rgw-admin-ops-user` are not in their Secret. For an external store, an administrator must provide these keys",
    helps:
      "for an external store, create the Secret `rgw-admin-ops-user` with `accessKey` and `secretKey`",
  },
  ...commitReasons,
  ...zonePoolReasons,
} as const satisfies Meanings;

export type StoreReason = ChildReason<keyof typeof objectStoreReasons>;
