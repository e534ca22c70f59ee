import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, rules, text } from "../shared/fields.ts";
import { fixed } from "../shared/fixed.ts";

/** The spec of a CephObjectStoreAccount, with Rook's field names. */
export const storeAccountSpec = z
  .object({
    store: fixed("store", { minLength: 1, maxLength: 253 })
      .describe("Name of the CephObjectStore.")
      .meta(acts("fixed")),
    name: z
      .string()
      .meta({ minLength: 1, maxLength: 2048, pattern: "^[a-zA-Z0-9 ._-]+$" })
      .describe("Name of the account, unique in the store. Defaults to the name of the object.")
      .optional()
      .meta(acts("reset")),
    accountID: fixed("accountID", { minLength: 20, maxLength: 20, pattern: "^RGW\\d{17}$" })
      .describe(
        "ID of the account: `RGW` followed by 17 digits. By default, the operator derives it from the UID of the object.",
      )
      .optional()
      .meta(acts("fixed")),
    rootUser: z
      .object({
        displayName: z
          .string()
          .meta({ minLength: 1, maxLength: 64, pattern: "^[\\w+=,.@-]+$" })
          .describe("Its name in the account. Defaults to `root-` and the name of the object.")
          .optional(),
        skipCreate: flag("Do not create it, and remove one that the operator has created."),
      })
      .describe("The user that administers the account.")
      .optional()
      .meta(acts("reset")),
  })
  .meta(
    rules({
      rule: "has(self.accountID) == has(oldSelf.accountID)",
      message: "accountID cannot be added or removed",
    }),
  )
  .describe("Desired state of the account.");

/** The status of a CephObjectStoreAccount; only the operator writes it. */
export const storeAccountStatus = z
  .object({
    ...childStatusFields,
    accountID: text("Id of the account in RGW."),
    rootAccountSecretName: text("Secret that contains the keys of the root user."),
  })
  .describe("Observed state of the account. Only the operator writes it.");

/** The CustomResourceDefinition of CephObjectStoreAccount. */
export const storeAccountCrd: Readonly<CrdDefinition> = {
  kind: "CephObjectStoreAccount",
  plural: "cephobjectstoreaccounts",
  shortNames: [],
  description: "An account of an object store, which owns the buckets of its users.",
  spec: storeAccountSpec,
  status: storeAccountStatus,
};
