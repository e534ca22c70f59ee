import type { OwnerReference, Secret } from "../../kube/index.ts";

const encode = (text: string) => Buffer.from(text).toString("base64");

/** The Secret with this cluster's token, in Rook's form; `data` are its other keys. */
export function tokenSecret(
  { namespace, name, owner }: { readonly namespace: string; readonly name: string; readonly owner: OwnerReference },
  fields: Readonly<Record<string, string>>,
  data: Readonly<Record<string, string>>,
): Secret {
  const texts = Object.entries({ token: encode(JSON.stringify(fields)), ...data });
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/rook",
    metadata: { namespace, name, ownerReferences: [owner] },
    data: Object.fromEntries(texts.map(([key, text]) => [key, encode(text)])),
  };
}
