import { type Secret, secretText } from "../../library/kube/index.ts";
import { type KeyRecord, keyRecordOf } from "./keys/key-record.ts";

/** The identity of a Ceph cluster. */
export interface ClusterIdentity {
  readonly fsid: string;
  /** Key of `mon.` */
  readonly monKey: string;
  /** Including the prefix `client.` */
  readonly adminUser: string;
  readonly adminKey: string;
  /** The generations of the two keys; undefined for the first ones. */
  readonly monRecord?: KeyRecord | undefined;
  readonly adminRecord?: KeyRecord | undefined;
}

/**
 * The entries of the Secret with the records. They are data, so that every backup has them together
 * with the keys.
 */
export const recordEntries = { mon: "mon-cephx-status", admin: "admin-cephx-status" } as const;

/** Reads the identity from the Secret with Rook's keys; undefined if one is missing. */
export function identityOf(secret: Secret): ClusterIdentity | undefined {
  const read = (key: string) => secretText(secret, key) ?? "";
  const found = {
    fsid: read("fsid"),
    monKey: read("mon-secret"),
    adminUser: read("ceph-username") || "client.admin",
    adminKey: read("ceph-secret") || read("admin-secret"),
    monRecord: keyRecordOf(read(recordEntries.mon)),
    adminRecord: keyRecordOf(read(recordEntries.admin)),
  };
  return found.fsid && found.monKey && found.adminKey ? found : undefined;
}
