// The simulated API server has no admission policies, so the test evaluates the installed ones.
import { evaluate } from "@marcbachmann/cel-js";
import {
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../../src/library/kube/kinds.ts";
import { groupOf, type SimResource } from "../../src/library/simkube/api/resources.ts";
import type { SimObject } from "../../src/library/simkube/api/sim-object.ts";
import type { KubeStore } from "../../src/library/simkube/api/store.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";

type Policy = NonNullable<ValidatingAdmissionPolicy["spec"]>;

export const isProtection = ({ kind }: SimObject): boolean =>
  kind === ValidatingAdmissionPolicy.kind || kind === ValidatingAdmissionPolicyBinding.kind;

/** Deletes all policies and their bindings, including those that the operator has created. */
export function removeProtection(store: KubeStore): void {
  for (const kind of [ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding]) {
    const resource = store.resource(kind);
    for (const { metadata } of store.list(resource))
      store.delete(resource, { name: metadata.name ?? "" });
  }
}

interface Deletion {
  readonly resource: SimResource;
  readonly object: SimObject;
  readonly options: { readonly propagationPolicy: string };
}

/** Whether a bound policy denies a deletion. */
export function isProtected(store: KubeStore, deletion: Deletion): boolean {
  const typed = typedStore(store);
  return typed.list(ValidatingAdmissionPolicyBinding).some(({ spec: binding }) => {
    const policy = typed.get(ValidatingAdmissionPolicy, { name: binding?.policyName ?? "" })?.spec;
    if (policy === undefined || !binding?.validationActions?.includes("Deny")) return false;
    const { apiVersion, kind } = policy.paramKind ?? {};
    const params = store
      .resources()
      .filter((each) => each.apiVersion === apiVersion && each.kind === kind)
      .flatMap((each) => store.list(each, binding.paramRef?.namespace));
    return judges(policy, deletion) && params.some((each) => denies(policy, deletion, each));
  });
}

const judges = ({ matchConstraints }: Policy, { resource, object }: Deletion) =>
  (matchConstraints?.resourceRules ?? []).some(
    ({ operations, apiGroups, resources, resourceNames }) =>
      operations?.includes("DELETE") &&
      apiGroups?.includes(groupOf(resource)) &&
      resources?.includes(resource.plural) &&
      (resourceNames?.includes(object.metadata.name ?? "") ?? true),
  );

function denies(
  policy: Policy,
  { resource, object, options }: Deletion,
  params: SimObject,
): boolean {
  const variables: Record<string, unknown> = {};
  const request = { kind: { group: groupOf(resource), kind: resource.kind }, options };
  const context = { request, oldObject: object, params, variables };
  for (const { name, expression } of policy.variables ?? [])
    variables[name] = evaluate(expression, context);
  return (policy.validations ?? []).some(
    ({ expression }) => evaluate(expression, context) !== true,
  );
}
