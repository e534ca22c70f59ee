import { isDeepStrictEqual } from "node:util";
import { Deployment, hasPredecessor, type Kube, rejectionOf } from "../../../library/kube/index.ts";
import { applier } from "../names.ts";
import { digestTemplate, readRecord } from "./change-record.ts";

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
  if (isTakenOver(found)) return true;
  const next = await templateAfter(kube, wanted);
  return next !== undefined && !isDeepStrictEqual(next, found.spec?.template);
}

/**
 * Whether the next apply takes the Deployment over. A dry run does not show its whole change: an
 * apply alone removes neither a predecessor's fields nor those of an object without field managers.
 */
export function isTakenOver(found: Deployment): boolean {
  return hasPredecessor(found, applier) || (found.metadata.managedFields ?? []).length === 0;
}

/** Whether the daemon would get the template back that it had before the roll-out. */
export async function wouldRevert(
  kube: Pick<Kube, "apply">,
  { wanted, found }: { readonly wanted: Deployment; readonly found: Deployment },
): Promise<boolean> {
  const digest = readRecord(found)?.digest;
  return digest !== undefined && digest === digestTemplate(await templateAfter(kube, wanted));
}

/** The template that the API server would store, by a dry run; undefined if it rejects the Deployment. */
export async function templateAfter(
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
