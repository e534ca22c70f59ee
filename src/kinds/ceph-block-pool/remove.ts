import { applicationOf, CephBlockPool, poolNameOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { type PoolDetail, poolDetails } from "../../ceph/commands/pool.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import { defineKind, type KubeObject } from "../../kube/object.ts";
import { otherService } from "../../pools/plan-settings.ts";
import { removePool } from "../../pools/remove-pool.ts";
import type { Dependents } from "../../reconcile/child-kind.ts";
import type { ChildPass } from "../../reconcile/child-pass.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import type { StepOutcome } from "../../reconcile/outcome.ts";
import { poolContents } from "./pool-contents.ts";
import { rbdStats } from "./rbd-stats.ts";

type Pass = ChildPass<CephBlockPool>;

/** The pool in which the mgr stores its own data. The mgr would create it again at once. */
const mgrPool = ".mgr";

/** Kinds do not import each other: this definition contains only the fields that are needed here. */
const RadosNamespace = defineKind<KubeObject & { spec: { blockPoolName: string } }>({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephBlockPoolRadosNamespace",
  plural: "cephblockpoolradosnamespaces",
  namespaced: true,
});

/** What still uses the pool: CephBlockPoolRadosNamespaces, and user data unless it may be deleted with the pool. */
export async function blockPoolDependents(pass: Pass): Promise<readonly Dependents[]> {
  const { ceph, object } = pass;
  const pool = await poolIn(ceph, object);
  if (pool === undefined || (await isKept(pass, pool))) return [];
  const names = await radosNamespaces(pass);
  return [
    ...(names.length === 0 ? [] : [{ what: RadosNamespace.kind, count: names.length, names }]),
    ...(isForced(object) ? [] : await poolContents(pass, pool)),
  ];
}

async function radosNamespaces({ deps, object, namespace }: Pass): Promise<string[]> {
  try {
    const all = await deps.live.list(RadosNamespace, { namespace });
    return all.filter(({ spec }) => spec.blockPoolName === poolNameOf(object)).map(({ metadata }) => metadata.name ?? "");
  } catch (error) {
    // the CRD is not installed
    if (isKubeError(error, "notFound")) return [];
    throw error;
  }
}

/** Removes the pool with its CRUSH rule and erasure code profile, unless the pool outlives the object. */
export async function removeBlockPool(pass: Pass): Promise<StepOutcome<string>> {
  const { ceph, object } = pass;
  const stats = await rbdStats(pass);
  if (stats.state !== "done" || (await isKept(pass, await poolIn(ceph, object)))) return stats;
  return removePool(ceph, poolNameOf(object));
}

/** Whether the pool outlives the object: it belongs to the mgr, a file system or an object store, or another CephBlockPool manages it. */
async function isKept({ deps, object, namespace }: Pass, pool: PoolDetail | undefined): Promise<boolean> {
  const name = poolNameOf(object);
  if (name === mgrPool || (pool !== undefined && otherService(pool, applicationOf(object)) !== undefined)) return true;
  return (await deps.live.list(CephBlockPool, { namespace })).some(
    (other) => other.metadata.uid !== object.metadata.uid && poolNameOf(other) === name && other.metadata.deletionTimestamp === undefined,
  );
}

async function poolIn(ceph: Ceph, object: CephBlockPool): Promise<PoolDetail | undefined> {
  return (await poolDetails(ceph)).find(({ pool_name }) => pool_name === poolNameOf(object));
}
