import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephBlockPoolRadosNamespace, placeOf } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { emptyRbdNamespace, rbdContents, removeRbdLeftovers, removeRbdNamespace } from "../../ceph/commands/rbd.ts";
import type { ChildReason } from "../../reconcile/child-kind.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { explainNamespace, type NamespaceFact } from "./explain.ts";
import { stopMirroring } from "./mirroring.ts";
import { look, type World } from "./observe.ts";
import { removeProfile } from "./profile.ts";
import type { NamespaceReason } from "./reasons.ts";

/** Number of images to delete in one pass: the mgr deletes them one after the other. */
const atOnce = 50;

/** The images in the namespace; empty if the namespace stays, or if they may be deleted with it. */
export async function namespaceDependents(world: World, act: Act): Promise<readonly Dependents[]> {
  const { object } = world;
  const { ceph } = act;
  if (isForced(object) || (await staysBehind(world, act))) return [];
  const { state } = await look(world, act);
  if (state !== "complete" && state !== "incomplete") return [];
  const { images, trash, groups } = await rbdContents(ceph, placeOf(object));
  return [...named("images", images), ...named("images in the trash", trash), ...named("groups of images", groups)];
}

function named(what: string, names: readonly string[]): Dependents[] {
  return names.length === 0 ? [] : [{ what, count: names.length, names }];
}

/** Removes the namespace from the pool, unless it stays there, then the ClientProfile. */
export async function removeNamespace(world: World, act: Act): Promise<StepOutcome<ChildReason<NamespaceReason>>> {
  const outcome = (await staysBehind(world, act)) ? done : await removeFromCeph(world, act);
  if (outcome.state === "done") await removeProfile(world, act);
  return outcome;
}

/** Removes the namespace from the pool. Ceph refuses that while it contains images; with forced deletion, they are deleted first. */
async function removeFromCeph(world: World, act: Act): Promise<StepOutcome<ChildReason<NamespaceReason>>> {
  const { object, now } = world;
  const { ceph } = act;
  const place = placeOf(object);
  const say = (fact: NamespaceFact) => explainNamespace(place, fact);
  const later = recheckDelay(Date.parse(object.metadata.deletionTimestamp ?? ""), now);
  const view = await look(world, act);
  if (view.state === "poolMissing" || view.state === "unsuitable") return done;
  if (view.state === "unserved") return waiting("PoolNotServed", say({ type: "contentsUnknown", words: view.words }), later);
  try {
    if (isForced(object)) {
      await emptyRbdNamespace(ceph, place, atOnce);
      const { images, trash } = await rbdContents(ceph, place);
      const left = images.length + trash.length;
      if (left > 0) return waiting("Deleting", say({ type: "emptying", left }), later);
    }
    // while it is mirrored, the daemons create objects in it
    const stopped = await stopMirroring(world, act);
    if (stopped.state !== "done") return stopped;
    if (view.state !== "missing") await removeRbdNamespace(ceph, place);
    await removeRbdLeftovers(ceph, place);
    return done;
  } catch (error) {
    if (isCephError(error, "EAGAIN")) return waiting("PoolNotServed", say({ type: "contentsUnknown", words: error.words }), later);
    if (isCephError(error, "EBUSY")) return waiting("ObjectHasDependents", say({ type: "imagesCame" }), 1000);
    throw error;
  }
}

/**
 * Whether the namespace stays in Ceph without its object: every pool has its default namespace, another object may use the same one, and a
 * pool that is deleted with all its contents takes its namespaces with it.
 */
async function staysBehind({ object, namespace }: World, { live }: Act): Promise<boolean> {
  const place = placeOf(object);
  if (place.namespace === "") return true;
  const isSame = (other: CephBlockPoolRadosNamespace) => placeOf(other).pool === place.pool && placeOf(other).namespace === place.namespace;
  const all = await live.list(CephBlockPoolRadosNamespace, { namespace });
  if (all.some((other) => other.metadata.uid !== object.metadata.uid && other.metadata.deletionTimestamp === undefined && isSame(other)))
    return true;
  const pool = await live.get(CephBlockPool, { namespace, name: place.pool });
  return pool?.metadata.deletionTimestamp !== undefined && isForced(pool);
}
