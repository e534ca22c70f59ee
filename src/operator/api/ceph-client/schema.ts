import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, oneOf, rules, text } from "../shared/fields.ts";

/**
 * A renamed user would stay in Ceph under its old name, with a valid key. The rule also covers
 * setting and removing the field.
 */
const oneName = {
  rule: "(has(self.name) ? self.name : '') == (has(oldSelf.name) ? oldSelf.name : '')",
  message:
    "name cannot be changed; create another CephClient for the new user, and delete this one",
} as const;

/** The spec of a CephClient, with Rook's field names. */
export const clientSpec = z
  .object({
    caps: z
      .record(z.string(), z.string())
      .describe("Capabilities of the user by daemon type, such as `mon: allow r`.")
      .meta(acts("reset")),
    name: text(
      "Name of the Ceph user without `client.`. Defaults to the name of the CephClient.",
    ).meta(acts("fixed")),
    secretName: z
      .string()
      .meta(
        rules({
          rule: "self == oldSelf",
          message:
            "secretName cannot be changed in one step; remove it first, then set the new name",
        }),
      )
      .describe(
        "Secret in which the key is stored. Defaults to `rook-ceph-client-` followed by the name of the CephClient.",
      )
      .optional()
      .meta(acts("reported")),
    removeSecret: flag("Do not create a Secret: the key is then available only from Ceph.").meta(
      acts("reset"),
    ),
    security: z
      .object({
        cephx: z
          .object({
            keyRotationPolicy: oneOf(
              ["", "Disabled", "KeyGeneration"],
              "When the key is rotated.",
            ).meta(acts("reset")),
            keyGeneration: z
              .int()
              .min(0)
              .max(4_294_967_295)
              .meta({
                ...rules({ rule: "self >= oldSelf", message: "keyGeneration can only increase" }),
                format: "int64",
              })
              .describe("Increase this number to rotate the key.")
              .optional()
              .meta(acts("fixed")),
            keyType: oneOf(
              ["", "aes", "aes256k"],
              "Type of the key. Linux kernels older than 7.0 require `aes`. The type of an existing key changes only if `keyRotationPolicy` is `KeyGeneration`.",
            ).meta(acts("fixed")),
          })
          .meta(
            rules({
              rule: "!has(oldSelf.keyGeneration) || has(self.keyGeneration)",
              message: "keyGeneration cannot be removed",
            }),
          )
          .describe("Settings of the user's cephx key.")
          .optional(),
      })
      .describe("Security settings.")
      .optional(),
  })
  .meta(rules(oneName))
  .describe("Desired state of the Ceph user.");

/** The status of a CephClient; only the operator writes it. */
export const clientStatus = z
  .object({
    ...childStatusFields,
    cephx: z
      .object({
        keyGeneration: z
          .int()
          .meta({ format: "int64" })
          .describe("Generation of the key.")
          .optional(),
        keyCephVersion: text("Ceph version that created the key."),
        keyType: text("Type of the key."),
      })
      .describe("The cephx key in use.")
      .optional(),
    info: z
      .object({ secretName: text("Secret that contains the key.") })
      .describe("Location of the key.")
      .optional(),
  })
  .describe("Observed state of the user. Only the operator writes it.");

/** The CustomResourceDefinition of CephClient. */
export const clientCrd: Readonly<CrdDefinition> = {
  kind: "CephClient",
  plural: "cephclients",
  shortNames: ["cephcl"],
  description: "A Ceph user, with its key in a Secret.",
  spec: clientSpec,
  status: clientStatus,
};
