import type { ObjectMeta, Secret } from "../../../library/kube/index.ts";
import { type KeyringEntry, renderKeyring } from "../../ceph/keyring.ts";
import { rookSecret } from "../pod/cluster-secret.ts";
import { notReloaded } from "../pod/not-reloaded.ts";

/** The Secret of a daemon's key: `keyring` has Ceph's file format, for the daemon to mount. */
export function daemonKeySecret(metadata: ObjectMeta, entry: KeyringEntry): Secret {
  return notReloaded(rookSecret(metadata, { keyring: renderKeyring([entry]) }));
}
