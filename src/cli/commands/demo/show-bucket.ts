import { CephObjectStore } from "../../../api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../../api/object-bucket-claim/storage-class.ts";
import { typedStore } from "../../../simkube/index.ts";
import { demoKey } from "./demo-cluster.ts";
import { type UpgradeShow, when } from "./show-upgrade.ts";

/**
 * Creates an object store and claims a bucket in it, like a user. Resolves to the bucket's name
 * once the claim is bound.
 */
export async function showBucket(
  { kube, store, tell }: Pick<UpgradeShow, "kube" | "store" | "tell">,
  nodes: number,
): Promise<string> {
  const { namespace } = demoKey;
  const pool = { replicated: { size: Math.min(nodes, 3), requireSafeReplicaSize: false } };
  const key = { namespace, name: "photos" };
  tell(
    "kubectl create: CephObjectStore my-store, StorageClass ceph-bucket and ObjectBucketClaim photos",
  );
  await kube.create(CephObjectStore, {
    apiVersion: CephObjectStore.apiVersion,
    kind: CephObjectStore.kind,
    metadata: { namespace, name: "my-store" },
    spec: { metadataPool: pool, dataPool: pool, gateway: { port: 80 } },
  });
  await kube.create(StorageClass, {
    apiVersion: StorageClass.apiVersion,
    kind: StorageClass.kind,
    metadata: { name: "ceph-bucket" },
    provisioner: `${namespace}.ceph.rook.io/bucket`,
    parameters: { objectStoreName: "my-store", objectStoreNamespace: namespace },
  });
  await kube.create(ObjectBucketClaim, {
    apiVersion: ObjectBucketClaim.apiVersion,
    kind: ObjectBucketClaim.kind,
    metadata: key,
    spec: { storageClassName: "ceph-bucket", generateBucketName: "photos" },
  });
  const { spec } = await when(store, () => {
    const claim = typedStore(store).get(ObjectBucketClaim, key);
    return claim?.status?.phase === "Bound" ? claim : undefined;
  });
  return spec.bucketName ?? "";
}
