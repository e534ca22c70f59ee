import type { ClaimConfig, ClaimField } from "../../api/object-bucket-claim/claim-config.ts";
import { limitOf } from "../../api/shared/limit.ts";
import { quotaOf, type RgwQuota } from "../../ceph/gateway/admin-ops.ts";

const limitFields = {
  user: { bytes: "maxSize", objects: "maxObjects" },
  bucket: { bytes: "bucketMaxSize", objects: "bucketMaxObjects" },
} as const;

/**
 * The quota that a claim's user or bucket must have. The limits in `fields` are the claim's: they
 * follow `config`, and are cleared if it lacks them. Any other limit stays as it is in `present`,
 * because an administrator or a default of RGW has set it.
 */
export function wantedQuota(
  of: keyof typeof limitFields,
  present: RgwQuota,
  config: ClaimConfig,
  fields: readonly ClaimField[],
): RgwQuota {
  const { bytes, objects } = limitFields[of];
  const inEffect = present.enabled ? present : quotaOf();
  return quotaOf(
    fields.includes(bytes) ? limitOf(config[bytes]) : inEffect.max_size,
    fields.includes(objects) ? limitOf(config[objects]) : inEffect.max_objects,
  );
}
