import { type CephBlockPoolRadosNamespace, placeOf } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { poolDetails } from "../../ceph/commands/pool.ts";
import { rbdNamespaceState } from "../../ceph/commands/rbd.ts";
import { otherService } from "../../pools/plan-settings.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import type { NamespaceFact } from "./explain.ts";

export type World = ChildWorld<CephBlockPoolRadosNamespace>;

/** The namespace as Ceph reports it. */
export type View =
  | { readonly state: "poolMissing" }
  /** The pool cannot have namespaces for RBD. */
  | { readonly state: "unsuitable"; readonly why: NamespaceFact }
  /** No OSD can report the namespace; `words` is Ceph's error. */
  | { readonly state: "unserved"; readonly words: string }
  /** `incomplete`: a client stopped while it created or removed the namespace. */
  | { readonly state: "missing" | "incomplete" | "complete" };

/** Queries Ceph for the pool and the namespace. The default namespace of a pool is always complete. */
export async function look({ object }: World, { ceph }: Act): Promise<View> {
  const place = placeOf(object);
  const pool = (await poolDetails(ceph)).find(({ pool_name }) => pool_name === place.pool);
  if (pool === undefined) return { state: "poolMissing" };
  if (pool.type === 3) return { state: "unsuitable", why: { type: "erasureCoded" } };
  const owner = otherService(pool, "rbd");
  if (owner !== undefined) return { state: "unsuitable", why: { type: "poolOfAnother", owner } };
  try {
    const state = await rbdNamespaceState(ceph, place);
    return { state: place.namespace === "" ? "complete" : state };
  } catch (error) {
    if (!isCephError(error, "EAGAIN")) throw error;
    return { state: "unserved", words: error.words };
  }
}
