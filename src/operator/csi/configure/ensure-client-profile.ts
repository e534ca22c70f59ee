import { ClientProfile } from "../../api/shared/client-profile.ts";
import { asRemark, type Finding } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import { applyOwn, type CsiClients } from "./apply-own.ts";
import { clientProfile } from "./build.ts";
import { explainProfile } from "./explain.ts";
import { isMarked, type ProfileOwner } from "./profile-owner.ts";
import type { ProfileReason } from "./reasons.ts";

/** The ClientProfile of an object. */
export interface WantedProfile {
  readonly owner: ProfileOwner;
  /** The namespace of the drivers. */
  readonly operatorNamespace: string;
  /** The `clusterID` of its StorageClasses. */
  readonly clusterId: string;
  /** The connection is that of the owner's cluster. */
  readonly spec: Omit<ClientProfile["spec"], "cephConnectionRef">;
}

/** The result for the owner's status. */
export interface EnsuredProfile {
  readonly outcome: StepOutcome<ProfileReason>;
  readonly findings: readonly Finding[];
}

/**
 * Whether an object gets its ClientProfile after the step that creates its place in Ceph: also
 * while that step waits, but not after a refusal. csi-provisioner tries a claim with an unknown
 * clusterID again only after five minutes, whatever `--retry-interval-max` says. It never hurries
 * to take the clusterID of its cluster, which is the `namespace`.
 */
export function mayHaveProfile(
  outcome: StepOutcome<string>,
  { clusterID, namespace }: Record<"clusterID" | "namespace", string>,
): boolean {
  return outcome.state === "done" || (outcome.state === "waiting" && clusterID !== namespace);
}

/**
 * Ensures the ClientProfile of an object, and asks only the cache if nothing has to change. It
 * takes over one that Rook wrote, and never changes that of a user or of another object. Done
 * without a ClientProfile if Kubernetes does not have that kind.
 *
 * @throws KubeError `forbidden` if a permission is missing, `invalid` if the API server rejects the
 *   spec
 */
export async function ensureClientProfile(
  clients: CsiClients,
  { owner, operatorNamespace, clusterId, spec }: WantedProfile,
): Promise<EnsuredProfile> {
  const key = { namespace: operatorNamespace, name: clusterId };
  const place = { owner, ...key };
  const applied = await applyOwn(clients, ClientProfile, place, (found) =>
    clientProfile(place, mayHaveNodeSecret(found) ? spec : withoutNodeSecret(spec)),
  );
  switch (applied.type) {
    case "applied":
    case "noKind":
      return { outcome: done, findings: [] };
    case "raced":
      return { outcome: { state: "done", recheckAfterMs: recheck.conflict }, findings: [] };
    case "foreign":
      return { outcome: done, findings: [asRemark(explainProfile(key, applied))] };
    case "other":
      return {
        outcome: blocked("ClusterIdTaken", explainProfile(key, applied), recheck.repair),
        findings: [],
      };
    case "terminating":
      return {
        outcome: waiting("ClusterIdTaken", explainProfile(key, applied), recheck.change),
        findings: [],
      };
  }
}

/**
 * Whether the object shows that its CRD has `nodePublishSecret`; the API server refuses an apply
 * with an unknown field. ceph-csi-operator got that field together with the phase, which it writes
 * at once. The phase counts only in the operator's own object, so that it adopts a restored one.
 */
function mayHaveNodeSecret(found: ClientProfile | undefined): boolean {
  if (found === undefined) return false;
  const hasNewerCrd = isMarked(found) && found.status?.phase !== undefined;
  return hasNewerCrd || found.spec.rbd?.cephCsiSecrets?.nodePublishSecret !== undefined;
}

function withoutNodeSecret(spec: WantedProfile["spec"]): WantedProfile["spec"] {
  if (spec.rbd?.cephCsiSecrets === undefined) return spec;
  const { nodePublishSecret: _, ...cephCsiSecrets } = spec.rbd.cephCsiSecrets;
  return { ...spec, rbd: { ...spec.rbd, cephCsiSecrets } };
}
