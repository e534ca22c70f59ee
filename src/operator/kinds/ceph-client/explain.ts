import type { CephxKeyType } from "../../ceph/cephx-key.ts";

/** Why Ceph cannot create a key of a type. */
export type KeyTypeRefusal =
  /** This Ceph version supports only one type. */
  | { readonly type: "tooOldForTypes" }
  /** The mons accept only these types. */
  | {
      readonly type: "notAccepted";
      readonly asked: CephxKeyType;
      readonly accepted: readonly string[];
    };

/** Facts to report about a CephClient. `user` is its name in Ceph, without `client.`. */
export type ClientFact =
  /** An older CephClient manages the same user. */
  | {
      readonly type: "userTaken";
      readonly user: string;
      readonly other: string;
      readonly since: string | undefined;
    }
  | {
      readonly type: "keyTypeRefused";
      readonly asked: CephxKeyType | undefined;
      readonly refusal: KeyTypeRefusal;
    }
  /** The user already existed, with a key of another type. */
  | { readonly type: "otherKeyType"; readonly user: string; readonly is: CephxKeyType }
  /** The Secret belongs to another object. */
  | { readonly type: "secretTaken"; readonly secret: string }
  /** The CephClient owns a Secret that its spec no longer names. */
  | { readonly type: "formerSecret"; readonly secret: string };

/** The sentence for a fact. */
export function explainClient(fact: ClientFact): string {
  switch (fact.type) {
    case "userTaken":
      return `CephClient ${fact.other} (created ${fact.since ?? "earlier"}) already manages user client.${fact.user}; delete one of the two`;
    case "keyTypeRefused":
      return `spec.security.cephx.keyType is ${fact.asked ?? "unset"}: ${sayRefusal(fact.refusal)}`;
    case "otherKeyType":
      return `the key of client.${fact.user} keeps its type ${fact.is}, because its clients use it; to replace it, set security.cephx.keyRotationPolicy to KeyGeneration, and raise keyGeneration`;
    case "secretTaken":
      return `Secret ${fact.secret} exists and does not belong to this CephClient; set spec.secretName to another name`;
    case "formerSecret":
      return `Secret ${fact.secret} still contains a key of this user, but spec.secretName no longer names it; delete it when no application uses it`;
  }
}

function sayRefusal(refusal: KeyTypeRefusal): string {
  switch (refusal.type) {
    case "tooOldForTypes":
      return "this Ceph version supports only keys of type aes; update Ceph, or set keyType to aes";
    case "notAccepted": {
      const { asked, accepted } = refusal;
      return `Ceph accepts only keys of type ${accepted.join(", ")}; set another type, or set the CephCluster's security.cephx.allowedCiphers to [${[...accepted, asked].sort().join(", ")}]`;
    }
  }
}
