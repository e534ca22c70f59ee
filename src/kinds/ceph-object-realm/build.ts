import type { SystemKeys } from "../../ceph/commands/rgw-multisite.ts";
import type { ObjectKey, OwnerReference, Secret } from "../../kube/index.ts";

/** The Secret with the keys of the realm's system user, with which other zones pull the realm. */
export function realmKeysSecret(key: Required<ObjectKey>, owner: OwnerReference, { access_key, secret_key }: SystemKeys): Secret {
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/rook",
    metadata: { ...key, ownerReferences: [owner] },
    data: { "access-key": Buffer.from(access_key).toString("base64"), "secret-key": Buffer.from(secret_key).toString("base64") },
  };
}
