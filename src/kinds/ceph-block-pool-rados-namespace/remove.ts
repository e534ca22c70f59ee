import { CephBlockPoolRadosNamespace, placeOf } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { emptyRbdNamespace, rbdContents, removeRbdLeftovers, removeRbdNamespace } from "../../ceph/commands/rbd.ts";
import { defineKind } from "../../kube/object.ts";
import type { ChildReason, Dependents } from "../../reconcile/child-kind.ts";
import { isForced } from "../../reconcile/is-forced.ts";
import { done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { explainNamespace, type NamespaceFact } from "./explain.ts";
import { look, type Pass } from "./observe.ts";
import { removeProfile } from "./profile.ts";
import type { NamespaceReason } from "./reasons.ts";

/** Kinds do not import each other: this definition is only for checking whether the CephBlockPool is deleted with its contents. */
const BlockPool = defineKind({ apiVersion: "ceph.rook.io/v1", kind: "CephBlockPool", plural: "cephblockpools", namespaced: true });

/** Number of images to delete in one pass: the mgr deletes them one after the other. */
const atOnce = 50;

/** The images in the namespace; empty if the namespace stays, or if they may be deleted with it. */
export async function namespaceDependents(pass: Pass): Promise<readonly Dependents[]> {
  const { ceph, object } = pass;
  if (isForced(object) || (await staysBehind(pass))) return [];
  const { state } = await look(pass);
  if (state !== "complete" && state !== "incomplete") return [];
  const { images, trash, groups } = await rbdContents(ceph, placeOf(object));
  return [...named("images", images), ...named("images in the trash", trash), ...named("groups of images", groups)];
}

function named(what: string, names: readonly string[]): Dependents[] {
  return names.length === 0 ? [] : [{ what, count: names.length, names }];
}

/** Removes the namespace from the pool, unless it stays there, then the ClientProfile. */
export async function removeNamespace(pass: Pass): Promise<StepOutcome<ChildReason<NamespaceReason>>> {
  const outcome = (await staysBehind(pass)) ? done : await removeFromCeph(pass);
  if (outcome.state === "done") await removeProfile(pass);
  return outcome;
}

/** Removes the namespace from the pool. Ceph refuses that while it contains images; with forced deletion, they are deleted first. */
async function removeFromCeph(pass: Pass): Promise<StepOutcome<ChildReason<NamespaceReason>>> {
  const { ceph, object, now } = pass;
  const place = placeOf(object);
  const say = (fact: NamespaceFact) => explainNamespace(place, fact);
  const later = recheckDelay(Date.parse(object.metadata.deletionTimestamp ?? ""), now);
  const view = await look(pass);
  if (view.state === "poolMissing" || view.state === "unsuitable") return done;
  if (view.state === "unserved") return waiting("PoolNotServed", say({ type: "contentsUnknown", words: view.words }), later);
  try {
    if (isForced(object)) {
      await emptyRbdNamespace(ceph, place, atOnce);
      const { images, trash } = await rbdContents(ceph, place);
      const left = images.length + trash.length;
      if (left > 0) return waiting("Deleting", say({ type: "emptying", left }), later);
    }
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
async function staysBehind({ deps, object, namespace }: Pass): Promise<boolean> {
  const place = placeOf(object);
  if (place.namespace === "") return true;
  const isSame = (other: CephBlockPoolRadosNamespace) => placeOf(other).pool === place.pool && placeOf(other).namespace === place.namespace;
  const all = await deps.live.list(CephBlockPoolRadosNamespace, { namespace });
  if (all.some((other) => other.metadata.uid !== object.metadata.uid && other.metadata.deletionTimestamp === undefined && isSame(other)))
    return true;
  const pool = await deps.live.get(BlockPool, { namespace, name: place.pool });
  return pool?.metadata.deletionTimestamp !== undefined && isForced(pool);
}
