import { type CephBlockPoolRadosNamespace, clusterIdOf, placeOf } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { createRbdNamespace, removeRbdNamespace } from "../../ceph/commands/rbd.ts";
import type { ChildFindings } from "../../reconcile/child-kind.ts";
import { blocked, done, recheckDelay, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { explainNamespace, type NamespaceFact } from "./explain.ts";
import { look, type Pass } from "./observe.ts";
import { ensureProfile } from "./profile.ts";
import type { NamespaceReason } from "./reasons.ts";

/**
 * Runs all steps in order: the RADOS namespace, and its ClientProfile for the CSI drivers. Several objects may share a namespace: it has no
 * settings that could differ.
 */
export async function reconcileNamespace(pass: Pass): Promise<ChildFindings<NonNullable<CephBlockPoolRadosNamespace["status"]>>> {
  const outcome = await ensureNamespace(pass);
  const profile = outcome.state === "done" ? await ensureProfile(pass) : undefined;
  return {
    outcomes: [outcome, ...(profile === undefined ? [] : [profile.outcome])],
    status: { info: { clusterID: clusterIdOf(pass.object) } },
    remarks: profile?.remarks ?? [],
  };
}

async function ensureNamespace(pass: Pass): Promise<StepOutcome<NamespaceReason>> {
  const { ceph, object, now } = pass;
  const place = placeOf(object);
  const say = (fact: NamespaceFact) => explainNamespace(place, fact);
  const later = recheckDelay(Date.parse(object.metadata.creationTimestamp ?? ""), now);
  const view = await look(pass);
  switch (view.state) {
    case "poolMissing":
      return waiting("PoolMissing", say({ type: "poolMissing" }), later);
    case "unsuitable":
      return blocked("PoolUnsuitable", say(view.why), 30_000);
    case "unserved":
      return waiting("PoolNotServed", say({ type: "unserved", words: view.words }), later);
    case "complete":
      return done;
    case "incomplete":
    case "missing":
      try {
        // Ceph refuses to create one that it knows, and no image can be in one that is incomplete
        if (view.state === "incomplete") await removeRbdNamespace(ceph, place);
        await createRbdNamespace(ceph, place);
        return done;
      } catch (error) {
        if (isCephError(error, "EAGAIN")) return waiting("PoolNotServed", say({ type: "unserved", words: error.words }), later);
        // another client was faster
        if (isCephError(error, "EEXIST")) return done;
        if (isCephError(error, "EINVAL", "EUNKNOWN"))
          return blocked("RadosNamespaceRefused", say({ type: "refused", words: error.words }), 30_000);
        throw error;
      }
  }
}
