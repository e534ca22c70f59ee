import { z } from "zod";
import { CustomResourceDefinition } from "../../src/library/kube/index.ts";
import type { TypedStore } from "../../src/library/simkube/index.ts";
import { CephObjectStoreUser } from "../../src/operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import {
  storeUserCrd,
  storeUserSpec,
} from "../../src/operator/api/ceph-object-store-user/schema.ts";
import { crdOf } from "../../src/operator/api/crd/crd.ts";
import { objectOf } from "./store-objects.ts";

/**
 * Installs the CRD of CephObjectStoreUser as a later Rook may have it, and stores the user `ann`
 * with its fields `tenant` and `comment`.
 */
export function storeNewerFields(store: TypedStore, namespace: string): void {
  const crd = crdOf({
    ...storeUserCrd,
    spec: storeUserSpec.extend({ tenant: z.string().optional(), comment: z.string().optional() }),
  });
  const present = store.get(CustomResourceDefinition, crd.metadata);
  if (present === undefined) store.create(CustomResourceDefinition, crd);
  else store.change(CustomResourceDefinition, present, ({ metadata }) => ({ ...crd, metadata }));
  const spec = { store: "my-store", displayName: "Ann", tenant: "team", comment: "new" };
  store.create(CephObjectStoreUser, objectOf(CephObjectStoreUser, `${namespace}/ann`, spec));
}
