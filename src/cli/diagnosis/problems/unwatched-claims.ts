import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { operatorProgram } from "../../rules/operator.ts";
import { patience } from "../applications/waits.ts";
import type { Observed } from "../observe.ts";
import { unseen } from "../rook/status.ts";
import type { ObjectState } from "./object-states.ts";

/**
 * The remedy for an application's bucket claim that the operator has never reconciled; undefined
 * for any other object. An operator that may not list claims everywhere sees only those of the
 * namespace that it watches, and cannot say so in the status of the others.
 */
export function unwatchedClaimRemedy(
  seen: Observed,
  { object, reason }: ObjectState,
): { readonly severity: "fault"; readonly detail: string; readonly help: Advice[] } | undefined {
  const { namespace, creationTimestamp } = object.metadata;
  const isOfApplication = object.kind === ObjectBucketClaim.kind && namespace !== seen.namespace;
  const isUntouched = reason === unseen.reason && (object.status?.conditions ?? []).length === 0;
  const isOverdue = seen.now - Date.parse(creationTimestamp) >= patience.silentMs;
  const isJackdaw = operatorProgram(seen)?.name === "Jackdaw";
  if (!isOfApplication || !isUntouched || !isOverdue || !isJackdaw) return undefined;
  const account = `system:serviceaccount:${seen.operatorNamespace}:rook-ceph-system`;
  return {
    severity: "fault",
    detail:
      "the operator sees this bucket claim only if it may list ObjectBucketClaims in all namespaces, also with currentNamespaceOnly",
    help: [
      advise(
        "if this prints no, bind the ClusterRole rook-ceph-global to that account, and restart the operator",
        command`kubectl auth can-i list objectbucketclaims --all-namespaces --as ${account}`,
      ),
    ],
  };
}
