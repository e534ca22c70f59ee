import { type CephObjectStoreUser, storeOfUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { listBuckets } from "../../ceph/gateway/buckets.ts";
import type { Gateway } from "../../ceph/gateway/gateway.ts";
import { getUser, removeUser } from "../../ceph/gateway/users.ts";
import type { Dependents } from "../../reconcile/dependents.ts";
import { reachStoreIfAny } from "../../reconcile/in-store.ts";
import type { StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import type { StepResult } from "../../reconcile/steps.ts";
import { refusalOf } from "./decide.ts";
import { usersOf } from "./observe.ts";

type World = ChildWorld<CephObjectStoreUser>;

/** Finds the gateway, unless the store is gone or the user is not this object's to remove. */
async function gatewayToRemoveFrom({ object }: World, act: Act): Promise<StepResult<Gateway>> {
  const { outcome, found } = await reachStoreIfAny(act, storeOfUser(object));
  const isOwn = found !== undefined && refusalOf(object, found.store, await usersOf(act.live, found.store)) === undefined;
  return { outcome, found: isOwn ? found.gateway : undefined };
}

/** The user's buckets. Those of a user in an account belong to the account. */
export async function bucketsOfUser(world: World, act: Act): Promise<Dependents[]> {
  const { found: gateway } = await gatewayToRemoveFrom(world, act);
  const user = gateway && (await getUser(act.ceph, gateway, world.name));
  const names = gateway === undefined || user === undefined || user.account_id ? [] : await listBuckets(act.ceph, gateway, world.name);
  return names.length === 0 ? [] : [{ what: "buckets", count: names.length, names }];
}

/** Removes the user from its store. */
export async function removeStoreUser(world: World, act: Act): Promise<StepOutcome<string>> {
  const { outcome, found: gateway } = await gatewayToRemoveFrom(world, act);
  if (gateway !== undefined) await removeUser(act.ceph, gateway, world.name);
  return outcome;
}
