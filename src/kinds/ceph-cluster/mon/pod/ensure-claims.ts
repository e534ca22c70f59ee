import { rejectionTrouble } from "../../../../daemons/diagnosis/rejection-trouble.ts";
import type { Troubled } from "../../../../daemons/diagnosis/trouble.ts";
import type { BuildContext } from "../../../../daemons/pod/context.ts";
import { createOnce, keyOf, type Named, PersistentVolumeClaim, parseQuantity, rejectionOf } from "../../../../kube/index.ts";
import type { Act } from "../../pass/act.ts";
import { names } from "../../pass/names.ts";
import type { PlacedMon } from "../../pass/placed-mon.ts";
import { monClaim } from "./build.ts";
import { requestedClaim } from "./claim.ts";

/** Ensures the volume claims of mons, before their Pods. Returns those that the API server rejects. */
export async function ensureClaims(context: BuildContext, act: Act, placed: readonly PlacedMon[]): Promise<Troubled[]> {
  const troubled: Troubled[] = [];
  for (const { id, isOnClaim, zone } of placed) {
    // without a request, the mon keeps its claim until it is replaced
    const settings = isOnClaim === true ? requestedClaim(context.spec, zone) : undefined;
    if (settings === undefined) continue;
    const why = await rejectionOf(() => ensure(context, act, monClaim(context, id, settings)));
    if (why !== undefined) troubled.push({ object: `PersistentVolumeClaim ${names.mon(id)}`, trouble: rejectionTrouble(why) });
  }
  return troubled;
}

/**
 * Creates a claim, or enlarges it. Kubernetes allows no other change, and fills in what a claim does not name, such as the storage class. A
 * claim of Rook's stops belonging to the CephCluster, with which it would be deleted; see `monClaim`.
 */
async function ensure({ owner }: BuildContext, { live, kube }: Act, claim: Named<PersistentVolumeClaim>): Promise<void> {
  const found = await live.get(PersistentVolumeClaim, keyOf(claim));
  if (found === undefined) {
    await createOnce(() => kube.create(PersistentVolumeClaim, claim));
    return;
  }
  const { uid, resourceVersion, ownerReferences = [] } = found.metadata;
  const others = ownerReferences.filter((each) => each.uid !== owner.uid);
  const released = others.length < ownerReferences.length ? { ownerReferences: others } : {};
  const larger = sizeOf(claim) > sizeOf(found) ? { spec: { resources: claim.spec?.resources } } : {};
  if (Object.keys({ ...released, ...larger }).length > 0)
    await kube.mergePatch(PersistentVolumeClaim, keyOf(claim), { metadata: { uid, resourceVersion, ...released }, ...larger });
}

const sizeOf = ({ spec }: PersistentVolumeClaim): number => parseQuantity(spec?.resources?.requests?.["storage"] ?? "0") ?? 0;
