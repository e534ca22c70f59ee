import { type KeyringEntry, renderKeyring } from "../ceph/keyring.ts";
import type { ObjectMeta, Secret } from "../kube/index.ts";
import { base64 } from "../text.ts";

/** The Secret of a daemon's key: `keyring` has Ceph's file format, for the daemon to mount. */
export function daemonKeySecret(metadata: ObjectMeta, entry: KeyringEntry): Secret {
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/rook",
    metadata,
    data: { keyring: base64(renderKeyring([entry])) },
  };
}
