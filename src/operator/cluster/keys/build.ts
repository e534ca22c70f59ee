import type { Secret } from "../../../library/kube/index.ts";
import { type KeyringEntry, renderKeyring } from "../../ceph/keyring.ts";
import { type KeyRecord, withRecord } from "../../daemons/keys/key-record.ts";
import { clusterSecret } from "../../daemons/pod/cluster-secret.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { notReloaded } from "../../daemons/pod/not-reloaded.ts";
import { names } from "../for-steps/names.ts";
import { withClusterMetadata } from "../pods/cluster-metadata.ts";

/** A keyring in Ceph's file format, for daemons to mount. */
export function keyringSecret(
  context: BuildContext,
  name: string,
  entries: readonly KeyringEntry[],
  record?: KeyRecord,
): Secret {
  const secret = notReloaded(clusterSecret(context, name, { keyring: renderKeyring(entries) }));
  // users back it up together with the cluster's identity
  return name === names.adminKeyring
    ? { ...secret, metadata: withClusterMetadata(context, secret.metadata) }
    : { ...secret, metadata: withRecord(secret.metadata, record) };
}
