import {
  Deployment,
  type Kube,
  missingRight,
  type Named,
  namespaceOf,
  Pod,
  parseQuantity,
  rejectionOf,
} from "../../kube/index.ts";
import { rejectionTrouble } from "../diagnosis/rejection-trouble.ts";
import type { SettingFields } from "../diagnosis/setting-fields.ts";
import type { Trouble } from "../diagnosis/trouble.ts";
import { applier } from "../names.ts";

/**
 * Why the API server would refuse the Pod of a wanted Deployment, which it accepts without such a
 * check: its PriorityClass does not exist, or a LimitRange, a quota or a policy forbids it.
 * `present` is the Pod that it replaces. Undefined if the API server would accept it, or does not
 * tell. This is a dry run: it creates nothing.
 */
export async function podRefusal(
  kube: Pick<Kube, "apply">,
  {
    wanted,
    found,
  }: { readonly wanted: Named<Deployment>; readonly found: Named<Deployment> | undefined },
  present: Pod | undefined,
): Promise<string | undefined> {
  const why = await tryPod(kube, wanted, present);
  if (why === undefined || fitsQuotaWithout(why, present)) return undefined;
  // a policy that also refuses the Pod that runs may concern the operator, who asks here, and not
  // the ReplicaSet
  if (
    !forAnyone.test(why) &&
    (found === undefined || (await tryPod(kube, found, present)) !== undefined)
  )
    return undefined;
  // a Deployment that is rejected itself stops nothing, and its error is the first to mend
  return (await rejectionOf(() => kube.apply(Deployment, wanted, asDryRun))) === undefined
    ? why
    : undefined;
}

const asDryRun = { fieldManager: applier.fieldManager, dryRun: true } as const;

/** Refusals that do not depend on who creates the Pod. */
const forAnyone =
  /PriorityClass|violates PodSecurity|(exceeded|failed) quota|usage per|request ratio|looking up service account|failed calling webhook/;

/** The API server's refusal of a Pod with the Deployment's template. */
async function tryPod(
  kube: Pick<Kube, "apply">,
  deployment: Named<Deployment>,
  present: Pod | undefined,
): Promise<string | undefined> {
  const namespace = namespaceOf(deployment);
  const name = deployment.metadata.name;
  const { metadata, spec } = deployment.spec?.template ?? {};
  if (spec === undefined) return undefined;
  const { labels = {}, annotations = {} } = metadata ?? {};
  // policies may exempt Pods by their owner
  const ownerReferences =
    present?.metadata.ownerReferences?.map(
      ({ blockOwnerDeletion: _needsRights, ...owner }) => owner,
    ) ?? [];
  const pod: Pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace, name, labels, annotations, ownerReferences },
    spec,
  };
  try {
    return await rejectionOf(() => kube.apply(Pod, pod, asDryRun));
  } catch (error) {
    // the Role may be older than the operator
    if (missingRight(error) === undefined) throw error;
    return undefined;
  }
}

/** The trouble of a Deployment that keeps its template because of this answer of `podRefusal`. */
export function refusedPodTrouble(refusal: string, fields: SettingFields): Trouble {
  return {
    ...rejectionTrouble(refusal, fields),
    what: "is not updated, because the API server would refuse its new Pod",
  };
}

/** Whether a quota refused the Pod only because it still counts the one that it replaces. */
function fitsQuotaWithout(refusal: string, present: Pod | undefined): boolean {
  const lists = /exceeded quota: .*requested: (\S+), used: (\S+), limited: (\S+)/.exec(refusal);
  if (lists === null) return false;
  const [requested, used, limited] = lists
    .slice(1)
    .map((list) => new Map(list.split(",").map(amountOf)));
  return [...(requested ?? [])].every(([name, amount]) => {
    const [, side = "requests", resource = ""] = /^(?:(requests|limits)\.)?(.*)$/.exec(name) ?? [];
    const amounts = (present?.spec?.containers ?? []).map(
      ({ resources }) => resources?.[side === "limits" ? side : "requests"]?.[resource],
    );
    const freed = resource.endsWith("pods")
      ? 1
      : amounts.reduce((sum, each) => sum + (parseQuantity(each ?? "0") ?? 0), 0);
    // fractions of a CPU do not add up exactly
    return amount + (used?.get(name) ?? 0) - freed <= (limited?.get(name) ?? 0) + 1e-6;
  });
}

function amountOf(entry: string): [name: string, amount: number] {
  const [name = "", quantity = ""] = entry.split("=");
  return [name, parseQuantity(quantity) ?? 0];
}
