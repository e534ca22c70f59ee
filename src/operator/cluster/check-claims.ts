import { PersistentVolumeClaim } from "../../library/kube/index.ts";
import { appOf } from "../daemons/labels.ts";
import { claimsOfDaemon, sayDeletedClaims } from "../daemons/rollout/deleted-claim.ts";
import { asWarning } from "../reconciler/pass/findings.ts";
import type { Act } from "./for-steps/act.ts";
import { apps } from "./for-steps/names.ts";
import { done, type StepResult } from "./for-steps/outcome.ts";
import type { World } from "./for-steps/world.ts";
import { ofMons } from "./mon/pod/ensure-claims.ts";
import { ofDeviceSets } from "./storage/osd-claims.ts";

const selectors = [
  { app: apps.mon, selector: ofMons },
  { app: apps.osd, selector: ofDeviceSets },
] as const;

/**
 * Warns of the deleted PVCs that mons and OSDs still use. It changes nothing, and reads only the
 * cache. The operator itself deletes a PVC only after its daemon's Deployment.
 */
export async function checkClaims(
  { deployments, context: { namespace } }: World,
  { kube }: Act,
): Promise<StepResult<never>> {
  const deleted: string[] = [];
  for (const { app, selector } of selectors) {
    const used = new Set(
      deployments
        .filter((each) => appOf(each) === app && each.metadata.deletionTimestamp === undefined)
        .flatMap(claimsOfDaemon),
    );
    // the first list starts a watch, which a cluster without PVCs does not need
    if (used.size === 0) continue;
    for (const { metadata } of await kube.list(PersistentVolumeClaim, { namespace, ...selector }))
      if (metadata.deletionTimestamp !== undefined && used.has(metadata.name))
        deleted.push(metadata.name);
  }
  return {
    outcome: done,
    findings: deleted.length === 0 ? [] : [asWarning(sayDeletedClaims(deleted))],
  };
}
