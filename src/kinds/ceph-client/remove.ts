import { CephClient, userOf } from "../../api/ceph-client/ceph-client.ts";
import { isReservedUser } from "../../api/ceph-client/is-reserved-user.ts";
import { authGet, authRemove } from "../../ceph/commands/auth.ts";
import { removeKeyRecord } from "../../daemons/rotate-user-key.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";

/** Removes the user from Ceph, unless another CephClient manages it or the name is reserved: the operator never created such a user. */
export async function removeClient({ object, namespace }: ChildWorld<CephClient>, { ceph, live }: Act): Promise<StepOutcome<never>> {
  const user = userOf(object);
  if (isReservedUser(user)) return done;
  const others = (await live.list(CephClient, { namespace })).filter(
    (other) => other.metadata.uid !== object.metadata.uid && other.metadata.deletionTimestamp === undefined && userOf(other) === user,
  );
  if (others.length > 0) return done;
  if ((await authGet(ceph, `client.${user}`)) !== undefined) await authRemove(ceph, `client.${user}`);
  if (object.spec.security?.cephx !== undefined) await removeKeyRecord(ceph, `client.${user}`);
  return done;
}
