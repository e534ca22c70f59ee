// `kubectl delete -f` on an installation deletes the policy against deletions, since Kubernetes
// lets no policy protect a policy. A second run would then delete the namespace. So the operator
// keeps a copy, which no file of the user names. A finalizer on the original would hang an uninstall
// without the operator.

import {
  type Clock,
  followObject,
  isKubeError,
  type Kube,
  type Logger,
  Namespace,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "../../../library/kube/index.ts";
import { logWrites } from "../../../library/runtime/index.ts";
import { fieldManager } from "../../daemons/names.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";

/** Milliseconds after which it tries again if a request has failed. */
const againMs = 10_000;

interface CopyOptions {
  /** The API server, not a cache. */
  readonly kube: Kube;
  readonly clock: Clock;
  readonly log: Logger;
  /** That of both the policy and its binding. */
  readonly name: string;
}

/**
 * Copies the policy and its binding after each change of them, until `stop` aborts. It never deletes
 * the copies: they belong to the namespace that they protect, and Kubernetes deletes them with it.
 */
export async function keepPolicyCopied(options: CopyOptions, stop: AbortSignal): Promise<void> {
  const { kube, clock, log, name } = options;
  const look = async (isThere: boolean | undefined) => {
    try {
      if (isThere === true) await copyPolicy(options);
      return "done";
    } catch (error) {
      log.warn("Cannot copy the policy against deletions", { name, error });
      return isKubeError(error, "forbidden") ? "done" : "again";
    }
  };
  await Promise.all(
    [ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding].map((kind) =>
      followObject({ kube, kind, key: { name }, clock, againMs, look }, stop),
    ),
  );
}

async function copyPolicy({ kube, log, name }: CopyOptions): Promise<void> {
  const policy = await kube.get(ValidatingAdmissionPolicy, { name });
  const binding = await kube.get(ValidatingAdmissionPolicyBinding, { name });
  if (policy === undefined || binding?.spec?.paramRef?.namespace === undefined) return;
  const namespace = await kube.get(Namespace, { name: binding.spec.paramRef.namespace });
  if (namespace === undefined) return;

  const metadata = { name: `${name}.copy`, ownerReferences: [ownerReference(namespace)] };
  const { status: _status, ...policyCopy } = { ...policy, metadata };
  const bindingCopy = {
    ...binding,
    metadata,
    spec: { ...binding.spec, policyName: metadata.name },
  };
  const logged = logWrites(kube, log.child({ kind: policy.kind, name, step: "policy copy" }));
  await logged.apply(ValidatingAdmissionPolicy, policyCopy, { fieldManager });
  await logged.apply(ValidatingAdmissionPolicyBinding, bindingCopy, { fieldManager });
}
