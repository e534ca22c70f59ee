import {
  ConfigMap,
  createOnce,
  type MergePatch,
  mergePatchTo,
  ownerOfField,
  rejectionOf,
  Secret,
} from "../../../library/kube/index.ts";
import { hasFinalizer, withFinalizer, withoutFinalizer } from "../../../library/runtime/index.ts";
import { applier } from "../../daemons/names.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { rejectionTrouble } from "../../daemons/trouble/rejection-trouble.ts";
import type { Troubled } from "../../daemons/trouble/trouble.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { withRejections } from "../../reconciler/pass/with-rejections.ts";
import type { Act } from "../for-steps/act.ts";
import { disasterProtection, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { renewedEndpoints } from "./build.ts";
import { explainIdentity } from "./explain.ts";

/**
 * Protects objects that cannot be re-created from accidental deletion with a finalizer, and gives
 * them the annotations for backup tools. The list of mons can be re-created: once a user has
 * deleted it, the operator replaces it, because a deletion cannot be undone.
 */
export async function protectIdentity(world: World, act: Act): Promise<StepResult<never>> {
  const remarks: string[] = [];
  const { kube } = act;
  const { namespace } = world.context;
  const identity = await kube.get(Secret, { namespace, name: names.identity });
  const rejected: Troubled[] = [];
  if (identity?.metadata.deletionTimestamp !== undefined) remarks.push(explainIdentity("onlyHeld"));
  else if (identity !== undefined) {
    const held = hasFinalizer(identity, disasterProtection)
      ? undefined
      : withFinalizer(identity, disasterProtection);
    for (const patch of [held, annotationsPatch(world.context, identity)]) {
      const why =
        patch &&
        (await rejectionOf(() =>
          kube.mergePatch(Secret, { namespace, name: names.identity }, patch),
        ));
      if (why !== undefined)
        rejected.push({ object: `Secret ${names.identity}`, trouble: rejectionTrouble(why) });
    }
  }
  const endpoints = await kube.get(ConfigMap, { namespace, name: names.endpoints });
  if (endpoints?.metadata.deletionTimestamp !== undefined) await renew(world, act, endpoints);
  return { outcome: withRejections(done, "StepFailed", rejected), findings: remarks.map(asRemark) };
}

/**
 * Replaces the list with a new object. If the operator stops between the two writes, it restores
 * the list from the mons' Deployments.
 */
async function renew(world: World, act: Act, endpoints: ConfigMap): Promise<void> {
  const { kube } = act;
  const { namespace } = world.context;
  if (hasFinalizer(endpoints, disasterProtection))
    await kube.mergePatch(
      ConfigMap,
      { namespace, name: names.endpoints },
      withoutFinalizer(endpoints, disasterProtection),
    );
  await createOnce(() => kube.create(ConfigMap, renewedEndpoints(world.context, endpoints)));
}

/**
 * Gives the identity's Secret the annotations of `annotations.clusterMetadata`; undefined if it has
 * them. It removes only those that this operator or Rook has written, and never applies the whole
 * Secret: its content must stay as it is.
 */
export function annotationsPatch(context: BuildContext, secret: Secret): MergePatch | undefined {
  const wanted = context.spec.annotations["clusterMetadata"] ?? {};
  const managers = [applier.fieldManager, ...(applier.predecessors ?? [])];
  const isOwn = (name: string) =>
    managers.includes(
      ownerOfField(secret, ["f:metadata", "f:annotations", `f:${name}`])?.manager ?? "",
    );
  const { annotations = {}, uid } = secret.metadata;
  const others = Object.fromEntries(Object.entries(annotations).filter(([name]) => !isOwn(name)));
  const patch = mergePatchTo(annotations, { ...others, ...wanted });
  return patch && { metadata: { uid, annotations: patch } };
}
