import { isDeepStrictEqual } from "node:util";
import { Secret } from "../../../library/kube/index.ts";
import { CephClient, userOf } from "../../api/ceph-client/ceph-client.ts";
import { isReservedUser } from "../../api/ceph-client/is-reserved-user.ts";
import { type AuthEntry, authCaps, authGet, authRemove } from "../../ceph/commands/auth.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";
import { removeKeyRecord } from "../../daemons/keys/rotate-user-key.ts";
import { hasFinalizer } from "../../reconciler/deletion/finalizer.ts";
import {
  deletionOf,
  gate,
  leaveOrWait,
  nothing,
  type Proof,
  type Refusal,
} from "../../reconciler/deletion/gate.ts";
import { asLastManager } from "../../reconciler/deletion/last-manager.ts";
import { done, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";

type World = ChildWorld<CephClient>;

/**
 * Removes the user from Ceph if it is the CephClient's. Its key ends with it, whoever still has a
 * copy.
 */
export async function removeClient(world: World, act: Act): Promise<StepOutcome<never> | Refusal> {
  const { object } = world;
  const entity = `client.${userOf(object)}`;
  const user = await authGet(act.ceph, entity);
  const foreign = await whyForeign(world, act, user);
  const { ownership, heir } = await asLastManager(world, act, CephClient, userOf);
  if (
    heir !== undefined &&
    hasFinalizer(CephClient, heir) &&
    user !== undefined &&
    foreign === undefined
  )
    await handOver(act, user, heir);
  const permit = await gate(act, {
    what: `delete user ${entity}`,
    request: deletionOf(object),
    ownership: heir === undefined ? (foreign ?? ownership) : ownership,
    contents: nothing,
  });
  if (permit.state !== "permitted") return leaveOrWait(act, permit);
  if (user !== undefined) await authRemove(permit, entity);
  if (object.spec.security?.cephx !== undefined) await removeKeyRecord(act.ceph, entity);
  return done;
}

/**
 * Gives the user the capabilities of the next CephClient at once, so that the key ends with that
 * one even if it is deleted before its next pass.
 */
async function handOver(
  { ceph }: Act,
  user: AuthEntry,
  { spec: { caps } }: CephClient,
): Promise<void> {
  // the next CephClient reports its invalid capabilities itself
  if (!isDeepStrictEqual({ ...user.caps }, { ...caps }))
    await orUndefined(authCaps(ceph, user.entity, caps), "EINVAL");
}

/**
 * Undefined if the CephClient has managed the user: the user has its capabilities, or it has handed
 * out the user's key.
 */
async function whyForeign(
  { object, namespace, owner }: World,
  { live }: Act,
  user: AuthEntry | undefined,
): Promise<Proof | undefined> {
  if (isReservedUser(userOf(object)))
    return { no: "Ceph or the operator needs it", wayOut: "it stays as long as the cluster" };
  if (user === undefined || isDeepStrictEqual({ ...user.caps }, { ...object.spec.caps }))
    return undefined;
  const secrets = await live.list(Secret, { namespace, ownerUid: owner.uid });
  if (secrets.some(({ data }) => data?.["userKey"] === btoa(user.key))) return undefined;
  return {
    no: "it has other capabilities than the spec, and no Secret of the CephClient has its key",
    wayOut: "its key stays valid; to manage it, create a CephClient with its capabilities",
  };
}
