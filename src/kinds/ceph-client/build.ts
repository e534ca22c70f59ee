import type { OwnerReference, Secret } from "../../kube/index.ts";

/** The Secret with a user's key, with Rook's field names. */
export function clientSecret(input: { namespace: string; name: string; owner: OwnerReference; user: string; key: string }): Secret {
  const { namespace, name, owner, user, key } = input;
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/rook",
    metadata: { name, namespace, ownerReferences: [owner] },
    data: { [user]: base64(key), userID: base64(user), userKey: base64(key) },
  };
}
