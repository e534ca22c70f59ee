/** Facts to report about a CephObjectStoreAccount. */
export type AccountFact =
  | { readonly type: "tooOld" | "denied"; readonly store: string }
  /** The account existed before the object, or an older object manages it. */
  | { readonly type: "idTaken"; readonly id: string }
  /**
   * The object was restored with its finalizer, and the account is not its own. `mark` would make
   * it so.
   */
  | { readonly type: "adopted"; readonly id: string; readonly mark: string }
  | { readonly type: "wayToKeepBucket" }
  | { readonly type: "nameTaken"; readonly name: string }
  | { readonly type: "rootNameTaken"; readonly name: string }
  | { readonly type: "inUse"; readonly id: string; readonly by: "user" | "bucket" };

/** The sentence for a fact. */
export function explainAccount(fact: AccountFact): string {
  switch (fact.type) {
    case "tooOld":
      return `The gateways of CephObjectStore ${fact.store} have no accounts; update Ceph to 20.2.2 or later`;
    case "denied":
      return `The gateways of CephObjectStore ${fact.store} do not let the operator read accounts; Ceph before 20.2.2 lets nobody, so update it. For an external store, give the operator's user the capability accounts=*`;
    case "idTaken":
      return `The store already has an account ${fact.id}, which was not created for this object; create the object with another spec.accountID`;
    case "adopted":
      return `account ${fact.id} was not created for this object, and stays when the object is deleted; if its former object exists in no cluster, an administrator can give the account the email ${fact.mark}`;
    case "wayToKeepBucket":
      return "remove the finalizer of this object, which leaves the account and its root user in the store";
    case "nameTaken":
      return `Another account of the store has the name ${fact.name}; set spec.name to another one`;
    case "rootNameTaken":
      return `Another user of the account has the name ${fact.name}; set spec.rootUser.displayName to another one`;
    case "inUse":
      return `Account ${fact.id} still has ${fact.by}s; "radosgw-admin ${fact.by} list --account-id=${fact.id}" shows them`;
  }
}
