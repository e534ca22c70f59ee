/**
 * The refusals of a Pod that a LimitRange causes. Its defaults can also make a Pod invalid whose
 * template is valid, for example with a limit below the template's request.
 */
export const limitRangeRefusal =
  /(maximum|minimum) .* usage|request ratio|LimitRange|Pod "[^"]*" is invalid: .*\.resources\./i;

/**
 * Remedies for objects that the API server refuses to create or change, by the text of the refusal.
 */
export const knownRefusals: readonly (readonly [words: RegExp, help: string])[] = [
  [
    /security context constraint/,
    "on OpenShift, give its service account a SecurityContextConstraints that allows privileged Pods",
  ],
  [
    /service ?account.*(ctrl|node)plugin-sa/i,
    "install the service accounts and rights of the CSI drivers, with the prefix that ceph-csi-operator uses; since Rook 1.20 they come with the chart ceph-csi-drivers",
  ],
  [
    /service ?account/i,
    "create the service account: with Helm, install or upgrade the chart that contains it; without Helm, manifests/common.yaml contains those of namespace rook-ceph, and every other namespace requires its own",
  ],
  [
    /exceeded quota|must specify/i,
    "raise the namespace's ResourceQuota, or set resources in the spec that fit within it",
  ],
  [/PriorityClass/, "create that PriorityClass, or correct priorityClassNames in the spec"],
  [
    /violates PodSecurity/,
    "allow privileged Pods in the namespace: label it pod-security.kubernetes.io/enforce=privileged",
  ],
  [limitRangeRefusal, "change the namespace's LimitRange, or the resources in the spec"],
  [/spec\.selector: .*immutable/, "delete this Deployment; the operator creates it again"],
  [/failed calling webhook/, "repair that webhook, or exempt the namespace from it"],
  [/admission webhook|admission ?policy/i, "change that policy, or exempt the namespace from it"],
];

/**
 * What a user can do if the API server refuses an object with this message; undefined if only the
 * message itself can help.
 */
export function remedyForRefusal(message: string): string | undefined {
  return knownRefusals.find(([words]) => words.test(message))?.[1];
}
