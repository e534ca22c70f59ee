import {
  type CephObjectStore,
  isExternal,
  joinedZoneOf,
  nameOf,
  names,
  ownSiteOf,
  servesApi,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { parseCephVersion } from "../../ceph/ceph-version.ts";
import { daemonVersions } from "../../ceph/commands/cluster.ts";
import { isClientError } from "../../ceph/gateway/gateway.ts";
import { longestIamUid } from "../../ceph/gateway/user-policies.ts";
import type { RgwUser } from "../../ceph/gateway/users.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { done, doneFor, notYet, recheck } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import type { ReachedStore } from "../../rgw/in-store.ts";
import { ensureTopicPolicy, ensureTopicPolicyOfLongId } from "../../rgw/topic-policy.ts";
import { asUser } from "./bucket.ts";
import { explainClaim } from "./explain.ts";
import type { Source } from "./source.ts";

/** Older RGWs cannot parse a policy with the actions of SNS. */
const firstMajor = 19;

/**
 * Restricts what the claim's own user can do with topics, where Ceph allows that. If RGW refuses,
 * the claim still works, and says so.
 */
export async function restrictTopics(
  world: ChildWorld,
  act: Act,
  { store, gateway, source }: ReachedStore & { readonly source: Source },
  user: RgwUser,
): Promise<StepResult<never, never>> {
  if (!canRestrict(world, store)) return { outcome: done };
  const owner = asUser(gateway, user);
  if (owner === undefined) return { outcome: notYet };
  const { namespace } = world;
  const own = { store: source.store, bucket: source.bucket, user: user.user_id, namespace, owner };
  const mayCreate = () => haveAllUpgraded(act.ceph);
  try {
    // Rook and earlier releases have generated such ids
    if (own.user.length > longestIamUid)
      await ensureTopicPolicyOfLongId(
        act,
        gateway,
        { uid: own.user, site: ownSiteOf(store) },
        mayCreate,
      );
    else await ensureTopicPolicy(act, gateway, own, mayCreate);
    return { outcome: done };
  } catch (error) {
    if (!isClientError(error)) throw error;
    // after an upgrade, the store's pass has yet to give the operator's user the capability
    const outcome = error.code === "EACCES" ? doneFor<never>(recheck.repair) : done;
    return {
      outcome,
      findings: [asRemark(explainClaim({ type: "topicsOpen", words: error.words }))],
    };
  }
}

/**
 * A user's policy reaches each RGW of its realm. The operator does not know the versions of the
 * RGWs in other zones, or behind an external store.
 */
function canRestrict({ deployments }: ChildWorld, store: CephObjectStore): boolean {
  if (isExternal(store) || joinedZoneOf(store) !== undefined) return false;
  const rgws = deployments.find(
    ({ metadata }) => metadata.name === names.deployment(nameOf(store)),
  );
  const major = (rgws && imageOfDeployment(rgws))?.version.major ?? 0;
  return major >= firstMajor && servesApi(store, "notifications");
}

/** A Deployment has its new image while previous RGWs still run. */
async function haveAllUpgraded(ceph: Ceph): Promise<boolean> {
  const { overall } = await daemonVersions(ceph);
  return Object.keys(overall).every((text) => (parseCephVersion(text)?.major ?? 0) >= firstMajor);
}
