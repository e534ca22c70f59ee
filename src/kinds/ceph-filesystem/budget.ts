import { nameOf, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { rejectionTrouble } from "../../daemons/diagnosis/rejection-trouble.ts";
import { hasBudgets } from "../../daemons/pod/has-budgets.ts";
import { rejectionOf } from "../../kube/client/rejection-of.ts";
import { Node, PodDisruptionBudget } from "../../kube/kinds.ts";
import { isOwnedBy } from "../../kube/objects/is-owned-by.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { withRejections } from "../../reconcile/with-rejections.ts";
import { mdsBudget } from "./build.ts";
import { contextFor, type View, type World } from "./observe.ts";

/** Applies the PodDisruptionBudget that limits how many MDSs a drain evicts, if the CephCluster manages such budgets. */
export async function budget(world: World, act: Act, { target, oldest }: View): Promise<StepOutcome<"StepFailed">> {
  const { object, namespace, owner, cluster } = world;
  const { kube } = act;
  const image = target ?? oldest;
  const isManaged = hasBudgets(cluster.spec.disruptionManagement?.managePodBudgets === true, await kube.list(Node));
  const wanted = isManaged && image !== undefined ? mdsBudget(contextFor(world), object) : undefined;
  if (wanted !== undefined) {
    const why = await rejectionOf(() => act.apply(PodDisruptionBudget, wanted));
    const rejected =
      why === undefined ? [] : [{ object: `PodDisruptionBudget ${wanted.metadata.name ?? ""}`, trouble: rejectionTrouble(why) }];
    return withRejections(done, "StepFailed", rejected);
  }
  const key = { namespace, name: names.budget(nameOf(object)) };
  const found = await kube.get(PodDisruptionBudget, key);
  const isOurs = isOwnedBy(found, owner.uid);
  if (isOurs && found?.metadata.uid !== undefined) await kube.delete(PodDisruptionBudget, key, { uid: found.metadata.uid });
  return done;
}
