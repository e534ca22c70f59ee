import { CephObjectRealm, realmSpecOf } from "../api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectStore } from "../api/ceph-object-store/ceph-object-store.ts";
import { listIfInstalled } from "../api/if-installed.ts";
import type { KubeObject, KubeReader, Stored } from "../kube/index.ts";
import { olderOf } from "../reconcile/older-of.ts";

/**
 * Ceph has one default realm, so of several objects that ask for it only the oldest gets it.
 * Returns the remark for any other.
 */
export async function whyNotDefault(
  kube: KubeReader,
  object: Stored<KubeObject>,
): Promise<string | undefined> {
  const { namespace, name } = object.metadata;
  const rivals: Stored<KubeObject>[] = [
    ...(await listIfInstalled(kube, CephObjectRealm, namespace)).filter(
      (each) => realmSpecOf(each).defaultRealm === true,
    ),
    ...(await listIfInstalled(kube, CephObjectStore, namespace)).filter(
      ({ spec }) => spec.defaultRealm === true,
    ),
  ];
  const older = olderOf(object, rivals, () => "default");
  if (older === undefined || older.metadata.name === name) return undefined;
  return `spec.defaultRealm has no effect, because the older ${older.kind} ${older.metadata.name} also sets it`;
}
