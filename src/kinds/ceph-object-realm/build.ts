import type { SystemKeys } from "../../ceph/commands/rgw-multisite.ts";
import type { ObjectKey, OwnerReference, Secret } from "../../kube/index.ts";
import { base64 } from "../../text.ts";

/** The Secret with the keys of the realm's system user, with which other zones pull the realm. */
export function realmKeysSecret(key: Required<ObjectKey>, owner: OwnerReference, { access_key, secret_key }: SystemKeys): Secret {
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/rook",
    metadata: { ...key, ownerReferences: [owner] },
    data: { "access-key": base64(access_key), "secret-key": base64(secret_key) },
  };
}
