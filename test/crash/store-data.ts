import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import { isServed } from "../../src/simceph/state/sim-filesystem.ts";

/**
 * Stores data wherever there is a place for it: images and subvolumes with a snapshot, files, and
 * objects in buckets.
 */
export function storeData({ ceph }: SimCluster): void {
  const state = ceph.state();
  if (state === undefined) return;
  for (const { pool, pool_name: name } of state.pools.filter(
    (each) => "rbd" in each.application_metadata,
  )) {
    const objects = state.objects.get(pool);
    const namespaces = (objects?.get("rbd_namespace") ?? []).map(
      (key) => `${key.slice("name_".length)}/`,
    );
    for (const prefix of ["", ...namespaces]) {
      const add = (object: string, keys: readonly string[]) =>
        ceph.setObject(name, prefix + object, [
          ...new Set([...(objects?.get(prefix + object) ?? []), ...keys]),
        ]);
      add("rbd_directory", ["id_1", "name_volume"]);
      add("rbd_header.1", ["snapshot_0000000000000001"]);
      if (objects?.get(`${prefix}rbd_mirroring`)?.includes("mirror_mode") === true)
        add("rbd_mirroring", ["image_1"]);
    }
  }
  for (const { name, groups, snapshots, dataPools } of state.fsMap.filesystems.values()) {
    if (!isServed(state.fsMap, name)) continue;
    for (const { pool, pool_name } of state.pools)
      if (pool === dataPools[0]) ceph.setObject(pool_name, "10000000000.00000000", []);
    for (const [group, { subvolumes }] of groups) {
      subvolumes.add("volume");
      snapshots.set(`${group}/volume`, new Set(["daily"]));
    }
  }
  for (const { buckets } of state.realmData?.values() ?? [])
    for (const [path, bucket] of buckets)
      buckets.set(path, { ...bucket, objects: bucket.objects + 1 });
}
