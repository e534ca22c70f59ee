import { isDeepStrictEqual } from "node:util";
import {
  Deployment,
  hasPredecessor,
  type Kube,
  type KubeReader,
  rejectionOf,
  type Stored,
} from "../../../library/kube/index.ts";
import { applier } from "../names.ts";
import { replicaSetsOf } from "./outage-cause.ts";

type PodTemplate = NonNullable<Deployment["spec"]>["template"];

/**
 * Whether applying the wanted Deployment would replace the Pod. An admission webhook may revert the
 * change, or a policy reject it: then the roll-out of its type goes on without it, and no other
 * type may wait for it.
 */
export async function wouldChange(
  kube: Pick<Kube, "apply">,
  { wanted, found }: { readonly wanted: Deployment; readonly found: Deployment },
): Promise<boolean> {
  // an apply alone does not remove the fields of a predecessor, nor those of an object without
  // field managers
  if (hasPredecessor(found, applier) || (found.metadata.managedFields ?? []).length === 0)
    return true;
  const next = await templateAfter(kube, wanted);
  return next !== undefined && !isDeepStrictEqual(next, found.spec?.template);
}

/** Whether the daemon would get a template back that one of its ReplicaSets still has. */
export async function wouldRevert(
  { kube, live }: { readonly kube: Pick<Kube, "apply">; readonly live: Pick<KubeReader, "list"> },
  { wanted, found }: { readonly wanted: Deployment; readonly found: Stored<Deployment> },
): Promise<boolean> {
  const next = await templateAfter(kube, wanted);
  if (next === undefined) return false;
  return (await replicaSetsOf(live, found)).some(({ spec }) => {
    const { "pod-template-hash": _hash, ...labels } = spec?.template?.metadata?.labels ?? {};
    const metadata = { ...spec?.template?.metadata, labels };
    return isDeepStrictEqual(next, { ...spec?.template, metadata });
  });
}

/** The template that the API server would store, by a dry run; undefined if it rejects the Deployment. */
async function templateAfter(
  kube: Pick<Kube, "apply">,
  wanted: Deployment,
): Promise<PodTemplate | undefined> {
  let template: PodTemplate | undefined;
  await rejectionOf(async () => {
    const { spec } = await kube.apply(Deployment, wanted, {
      fieldManager: applier.fieldManager,
      dryRun: true,
    });
    template = spec?.template;
  });
  return template;
}
