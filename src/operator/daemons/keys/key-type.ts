import { knowsAes256k } from "../../ceph/ceph-version.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import type { CephImage } from "../image/daemon-images.ts";
import { oldestImage, type VersionPlan } from "../image/plan-versions.ts";
import type { DaemonContext } from "../pod/context.ts";

/** What determines which Ceph versions have to understand a key. */
interface KeyUsers {
  readonly context: Pick<DaemonContext, "spec">;
  /** The wanted image; undefined while its version is not known. */
  readonly version?: CephImage | undefined;
  /** The versions that the daemons run; undefined if none runs yet. */
  readonly versions?: VersionPlan | undefined;
}

/**
 * The type of new keys: the one in the spec, else the strongest that every daemon supports, also
 * during an update. Ceph 20.2.4 and later warns about `aes` keys; a new cluster with only `aes256k`
 * keys avoids that warning.
 */
export function keyTypeOf({ context, version, versions }: KeyUsers): CephxKeyType {
  const oldest = (versions && oldestImage(versions)) ?? version;
  if (oldest === undefined || !knowsAes256k(oldest.version)) return "aes";
  return context.spec.security.cephx.daemon.type ?? "aes256k";
}
