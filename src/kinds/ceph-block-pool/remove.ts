import { applicationOf, CephBlockPool, poolNameOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { type PoolDetail, poolDetails } from "../../ceph/commands/pool.ts";
import { isKubeError } from "../../kube/index.ts";
import { otherService } from "../../pools/plan-settings.ts";
import { removePool } from "../../pools/remove-pool.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import type { StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { forgetPeers } from "./mirroring.ts";
import { poolContents } from "./pool-contents.ts";
import { rbdStats } from "./rbd-stats.ts";

type World = ChildWorld<CephBlockPool>;

/** The pool in which the mgr stores its own data. The mgr would create it again at once. */
const mgrPool = ".mgr";

/** What still uses the pool: CephBlockPoolRadosNamespaces, and user data unless it may be deleted with the pool. */
export async function blockPoolDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const { object } = world;
  const { ceph } = act;
  const pool = await poolIn(ceph, object);
  if (pool === undefined || (await isKept(world, act, pool))) return [];
  const names = await radosNamespaces(world, act);
  return [
    ...(names.length === 0 ? [] : [{ what: CephBlockPoolRadosNamespace.kind, count: names.length, names }]),
    ...(isForced(object) ? [] : await poolContents({ ceph, status: world.ceph.status }, pool)),
  ];
}

async function radosNamespaces({ object, namespace }: World, { live }: Act): Promise<string[]> {
  try {
    const all = await live.list(CephBlockPoolRadosNamespace, { namespace });
    return all.filter(({ spec }) => spec.blockPoolName === poolNameOf(object)).map(({ metadata }) => metadata.name ?? "");
  } catch (error) {
    // the CRD is not installed
    if (isKubeError(error, "notFound")) return [];
    throw error;
  }
}

/** Removes the pool with its CRUSH rule and erasure code profile, unless the pool outlives the object. */
export async function removeBlockPool(world: World, act: Act): Promise<StepOutcome<string>> {
  const { object } = world;
  const { ceph } = act;
  const stats = await rbdStats(world, act);
  if (stats.state !== "done") return stats;
  const pool = await poolIn(ceph, object);
  if (await isKept(world, act, pool)) return stats;
  if (pool !== undefined) await forgetPeers(world, act, pool.pool_id ?? pool.pool ?? -1);
  return removePool(ceph, poolNameOf(object));
}

/** Whether the pool outlives the object: it belongs to the mgr, a file system or an object store, or another CephBlockPool manages it. */
async function isKept({ object, namespace }: World, { live }: Act, pool: PoolDetail | undefined): Promise<boolean> {
  const name = poolNameOf(object);
  if (name === mgrPool || (pool !== undefined && otherService(pool, applicationOf(object)) !== undefined)) return true;
  return (await live.list(CephBlockPool, { namespace })).some(
    (other) => other.metadata.uid !== object.metadata.uid && poolNameOf(other) === name && other.metadata.deletionTimestamp === undefined,
  );
}

async function poolIn(ceph: Ceph, object: CephBlockPool): Promise<PoolDetail | undefined> {
  return (await poolDetails(ceph)).find(({ pool_name }) => pool_name === poolNameOf(object));
}
