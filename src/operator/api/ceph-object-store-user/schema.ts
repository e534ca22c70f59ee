import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { quantity, secretKey } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, oneOf, rules, text, textMap, whole } from "../shared/fields.ts";
import { neverChanged } from "../shared/fixed.ts";

const capability = (about: string) =>
  oneOf(["*", "read", "write", "read, write"], `Access to ${about}.`);

const capabilities = z.object({
  user: capability("users; the same as `users`"),
  users: capability("users, with their keys"),
  userInfoWithoutKeys: capability("users, without their keys; needs Ceph 19"),
  accounts: capability("accounts; needs Ceph 19.2.3"),
  bucket: capability("buckets; the same as `buckets`"),
  buckets: capability("the buckets of all users"),
  metadata: capability("all metadata"),
  usage: capability("the usage log"),
  zone: capability("the zone's configuration"),
  roles: capability("roles"),
  info: capability("information about the cluster"),
  "amz-cache": capability("requests on behalf of other users, for a cache"),
  bilog: capability("the logs of bucket indexes"),
  mdlog: capability("the metadata log"),
  datalog: capability("the data log"),
  "user-policy": capability("the policies of users"),
  "oidc-provider": capability("OpenID Connect providers"),
  ratelimit: capability("rate limits"),
});

/** The user would stay in its former store, with valid keys. An empty value may be corrected. */
const staysInStore: readonly { readonly rule: string; readonly message: string }[] = [
  "store",
  "clusterNamespace",
].map((field) => ({
  rule: `!has(oldSelf.${field}) || oldSelf.${field} == '' || (has(self.${field}) && self.${field} == oldSelf.${field})`,
  message: `${field} cannot be changed; create another CephObjectStoreUser for the other store, and delete this one`,
}));

/** The spec of a CephObjectStoreUser, with Rook's field names. */
export const storeUserSpec = z
  .object({
    store: text("Name of the CephObjectStore.").meta(acts("fixed")),
    clusterNamespace: text(
      "Namespace of the CephObjectStore. The store must list the user's namespace in `allowUsersInNamespaces`.",
    ).meta(acts("fixed")),
    displayName: text(
      "Name under which RGW shows the user. Defaults to the name of the object.",
    ).meta(acts("reset")),
    capabilities: capabilities
      .describe("Administrative permissions in the whole store.")
      .nullable()
      .optional()
      .meta(acts("reset")),
    quotas: z
      .object({
        maxBuckets: whole(
          "Number of buckets that the user may own. Defaults to 1000; 0 means any number, and -1 none.",
        ).nullable(),
        maxObjects: whole("Number of objects in all its buckets together.", {
          format: "int64",
        }).nullable(),
        maxSize: quantity
          .describe("Size of all its buckets together, such as 10Gi.")
          .nullable()
          .optional(),
      })
      .describe("Limits of the user.")
      .nullable()
      .optional()
      .meta(acts("reset")),
    opMask: z
      .array(z.enum(["read", "write", "delete"]))
      .meta({ minItems: 0, maxItems: 3, "x-kubernetes-list-type": "set" })
      .describe(
        "Operations that the user may run. By default, the user can read, write and delete. An empty list allows none.",
      )
      .optional()
      .meta(acts("reset")),
    keys: z
      .array(
        z.object({
          accessKeyRef: secretKey.describe("Access key.").optional(),
          secretKeyRef: secretKey.describe("Secret key.").optional(),
        }),
      )
      .describe(
        "All keys of the user, from Secrets in its namespace. By default, RGW generates one key.",
      )
      .optional()
      .meta(acts("kept")),
    defaultPlacement: z
      .string()
      .meta({ minLength: 1, maxLength: 2048, pattern: "^[a-zA-Z0-9._-]+$" })
      .describe(
        "Placement target for the user's new buckets. If you change it and do not set `defaultStorageClass`, the storage class is reset.",
      )
      .optional()
      .meta(acts("kept")),
    defaultStorageClass: z
      .string()
      .meta({ minLength: 1, maxLength: 2048 })
      .describe(
        "Storage class, within `defaultPlacement`, for the objects in the user's new buckets.",
      )
      .optional()
      .meta(acts("kept")),
    secretTemplate: z
      .object({
        labels: textMap("Labels of the Secret."),
        annotations: textMap("Annotations of the Secret."),
      })
      .describe("Further metadata of the Secret with the user's keys.")
      .optional()
      .meta(acts("reset")),
    accountRef: z
      .object({
        name: z
          .string()
          .meta({ minLength: 1, maxLength: 2048, pattern: "^[a-zA-Z0-9 ._-]+$" })
          .describe("Name of the object."),
      })
      .meta(neverChanged("accountRef"))
      .describe(
        "The CephObjectStoreAccount to which a new user belongs. It must be in the same namespace.",
      )
      .optional()
      .meta(acts("fixed")),
  })
  .meta(
    rules(...staysInStore, {
      rule: "!has(self.defaultStorageClass) || has(self.defaultPlacement)",
      message: "defaultStorageClass needs defaultPlacement; set that, too",
    }),
  )
  .describe("Desired state of the user.");

/** The status of a CephObjectStoreUser; only the operator writes it. */
export const storeUserStatus = z
  .object({
    ...childStatusFields,
    info: textMap(
      "`secretName` is the Secret that contains the keys; `defaultPlacement` and `defaultStorageClass` are the user's, if it has them.",
    ),
    keys: z
      .array(
        z.object({
          name: text("Its name."),
          namespace: text("Its namespace."),
          uid: text("Its UID."),
          resourceVersion: text("The version that was read."),
        }),
      )
      .describe("Secrets from which the keys in `spec.keys` were read.")
      .nullable()
      .optional(),
  })
  .describe("Observed state of the user. Only the operator writes it.");

/** The CustomResourceDefinition of CephObjectStoreUser. */
export const storeUserCrd: Readonly<CrdDefinition> = {
  kind: "CephObjectStoreUser",
  plural: "cephobjectstoreusers",
  shortNames: ["rcou", "objectuser", "cephosu"],
  description: "A user of an object store, with its keys in a Secret.",
  spec: storeUserSpec,
  status: storeUserStatus,
};
