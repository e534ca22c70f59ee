import { z } from "zod";
import { acts, oneOf, rules, text, textMap } from "../../shared/fields.ts";

const keyTypes = ["aes", "aes256k"] as const;

const keyFields = {
  keyGeneration: z
    .int()
    .min(0)
    .max(4_294_967_295)
    .meta({
      ...rules({ rule: "self >= oldSelf", message: "keyGeneration can only increase" }),
      format: "int64",
    })
    .describe("If `keyRotationPolicy` is `KeyGeneration`, increase this number to rotate the keys.")
    .optional()
    .meta(acts("fixed")),
  keyRotationPolicy: oneOf(
    ["", "Disabled", "KeyGeneration"],
    "When keys are rotated. By default they are never rotated.",
  ).meta(acts("reset")),
  keyType: oneOf(
    keyTypes,
    "Type of new keys. `aes256k` requires Ceph 19.2.6 or 20.2.4, and clients that support it. Existing keys return to `aes` only with a higher `keyGeneration`.",
  ).meta(acts("reset")),
} as const;

const stays = rules({
  rule: "!has(oldSelf.keyGeneration) || has(self.keyGeneration)",
  message: "keyGeneration cannot be removed once it is set",
});

/** Keys and encryption. */
export const securityFields = {
  security: z
    .object({
      cephx: z
        .object({
          allowedCiphers: z
            .array(z.enum(keyTypes))
            .min(1)
            .max(2)
            .describe(
              "Key types that Ceph accepts. A type remains allowed as long as a key of that type exists.",
            )
            .optional()
            .meta(acts("reset")),
          csi: z
            .object({
              ...keyFields,
              keepPriorKeyCountMax: z
                .int()
                .min(0)
                .max(10)
                .describe("Number of older key generations that remain valid.")
                .optional()
                .meta(acts("reset")),
            })
            .meta(stays)
            .describe("Keys of the CSI drivers.")
            .optional(),
          daemon: z
            .object(keyFields)
            .meta(stays)
            .describe("Keys of the Ceph daemons and of client.admin.")
            .optional(),
          rbdMirrorPeer: z
            .object(keyFields)
            .meta(stays)
            .describe("Key for RBD mirroring.")
            .optional(),
        })
        .describe("cephx keys, with which daemons and clients authenticate.")
        .optional(),
      keyRotation: z
        .object({
          enabled: z
            .boolean()
            .describe("Rotate the keys of encrypted OSDs on a schedule.")
            .default(false),
          schedule: text("Cron schedule of the rotation. Defaults to @weekly."),
        })
        .describe("Rotation of the keys of encrypted OSDs on PVCs.")
        .nullable()
        .optional()
        .meta(acts("reset")),
      kms: z
        .object({
          connectionDetails: textMap(
            "Connection settings of the key management service: KMS_PROVIDER, VAULT_ADDR …",
          ),
          tokenSecretName: text(
            "Secret that contains the credentials for the key management service.",
          ),
        })
        .describe(
          "The key management service (KMS) that stores the keys of encrypted OSDs on PVCs.",
        )
        .nullable()
        .optional()
        .meta(acts("reset")),
    })
    .describe("Keys and encryption.")
    .nullable()
    .optional(),
} as const;
