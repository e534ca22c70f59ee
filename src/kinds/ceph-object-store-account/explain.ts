/** Facts to report about a CephObjectStoreAccount. */
export type AccountFact =
  | { readonly type: "tooOld"; readonly store: string }
  /** The account existed before the object, or an older object manages it. */
  | { readonly type: "idTaken"; readonly id: string }
  | { readonly type: "nameTaken"; readonly name: string }
  | { readonly type: "rootNameTaken"; readonly name: string }
  | { readonly type: "inUse"; readonly id: string; readonly by: "user" | "bucket" };

/** The sentence for a fact. */
export function explainAccount(fact: AccountFact): string {
  switch (fact.type) {
    case "tooOld":
      return `The gateways of CephObjectStore ${fact.store} have no accounts; update Ceph to 19.2.3 or later`;
    case "idTaken":
      return `The store already has an account ${fact.id}, which was not created for this object; create the object with another spec.accountID`;
    case "nameTaken":
      return `Another account of the store has the name ${fact.name}; set spec.name to another one`;
    case "rootNameTaken":
      return `Another user of the account has the name ${fact.name}; set spec.rootUser.displayName to another one`;
    case "inUse":
      return `Account ${fact.id} still has ${fact.by}s; "radosgw-admin ${fact.by} list --account-id=${fact.id}" shows what to remove`;
  }
}
