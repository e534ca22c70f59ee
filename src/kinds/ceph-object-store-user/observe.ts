import type { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import type { KubeReader } from "../../kube/index.ts";

/** The objects in the namespaces from which a store allows users. */
export function usersOf(kube: KubeReader, { metadata, spec }: CephObjectStore): Promise<readonly CephObjectStoreUser[]> {
  return kube.list(CephObjectStoreUser, (spec.allowUsersInNamespaces ?? []).length > 0 ? {} : { namespace: metadata.namespace ?? "" });
}
