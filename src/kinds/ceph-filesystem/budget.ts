import { nameOf, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { rejectionTrouble } from "../../daemons/diagnosis/rejection-trouble.ts";
import { hasBudgets } from "../../daemons/pod/has-budgets.ts";
import { rejectionOf } from "../../kube/client/rejection-of.ts";
import { Node, PodDisruptionBudget } from "../../kube/kinds.ts";
import { isOwnedBy } from "../../kube/objects/is-owned-by.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import { withRejections } from "../../reconcile/with-rejections.ts";
import { mdsBudget } from "./build.ts";
import { contextFor, type Pass, type View } from "./observe.ts";

/** Applies the PodDisruptionBudget that limits how many MDSs a drain evicts, if the CephCluster manages such budgets. */
export async function budget(pass: Pass, { target, oldest }: View): Promise<StepOutcome<"StepFailed">> {
  const { deps, object, namespace, owner, cluster } = pass;
  const image = target ?? oldest;
  const isManaged = hasBudgets(cluster.spec.disruptionManagement?.managePodBudgets === true, await deps.kube.list(Node));
  const wanted = isManaged && image !== undefined ? mdsBudget(contextFor(pass), object) : undefined;
  if (wanted !== undefined) {
    const why = await rejectionOf(() => pass.apply(PodDisruptionBudget, wanted));
    const rejected =
      why === undefined ? [] : [{ object: `PodDisruptionBudget ${wanted.metadata.name ?? ""}`, trouble: rejectionTrouble(why) }];
    return withRejections(done, "StepFailed", rejected);
  }
  const key = { namespace, name: names.budget(nameOf(object)) };
  const found = await deps.kube.get(PodDisruptionBudget, key);
  const isOurs = isOwnedBy(found, owner.uid);
  if (isOurs && found?.metadata.uid !== undefined) await deps.kube.delete(PodDisruptionBudget, key, { uid: found.metadata.uid });
  return done;
}
