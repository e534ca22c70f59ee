import { CephCluster } from "../../../src/api/ceph-cluster/ceph-cluster.ts";
import type { Condition } from "../../../src/runtime/conditions.ts";
import { fieldsOf } from "../../../src/simkube/api/sim-object.ts";
import type { CrashWorld } from "../crash-world.ts";

/** The objects of `ceph.rook.io` that are not Ready, each with its message. */
export function notReady({ sim: { store } }: Pick<CrashWorld, "sim">): string[] {
  const objects = store.resources().flatMap((each) => (each.apiVersion === CephCluster.apiVersion ? store.list(each) : []));
  return objects.flatMap(({ kind, metadata, status }) => {
    const ready = (fieldsOf(status)["conditions"] as Condition[] | undefined)?.find(({ type }) => type === "Ready");
    return ready?.status === "True" ? [] : `${kind} ${metadata.name ?? ""} is not Ready: ${ready?.message ?? "it has no status"}`;
  });
}
