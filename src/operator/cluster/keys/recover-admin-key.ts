import { Secret } from "../../../library/kube/index.ts";
import type { CephConnector } from "../../ceph/ceph.ts";
import { authGet } from "../../ceph/commands/auth.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";
import { identityOf } from "../../daemons/identity.ts";
import { generationOf } from "../../daemons/keys/key-record.ts";
import { cephIdentity } from "../../reconciler/cluster-access/ceph-identity.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import { done, type Outcome, waiting } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { explainRotation } from "./explain.ts";
import { writeIdentity } from "./rotate-identity.ts";

/**
 * Any failed login commits a pending key. If that happens to the admin's before an interrupted
 * rotation has written it, Ceph refuses the key in the Secret. This step then reads the present key
 * as `mon.`. Without a due rotation, a refused key has another cause, which a user must look at.
 */
export async function recoverAdminKey(
  world: World,
  act: Act,
  connector: Pick<CephConnector, "connect">,
): Promise<Outcome> {
  const { namespace, spec } = world.context;
  const { isRotated, generation } = spec.security.cephx.daemon;
  if (world.isKeyRefused !== true || !isRotated) return done;
  const secret = await act.live.get(Secret, { namespace, name: names.identity });
  const identity = secret && identityOf(secret);
  const asAdmin = await cephIdentity(act.kube, namespace, world.deployments);
  if (secret === undefined || identity === undefined || asAdmin === undefined) return done;
  if (generation <= generationOf(identity.adminRecord)) return done;

  const asMon = connector.connect({ ...asAdmin, user: "mon.", key: identity.monKey });
  const admin = await orUndefined(authGet(asMon, identity.adminUser));
  // all passes share the cluster's connection, which follows the last identity
  connector.connect(asAdmin);
  if (admin === undefined || admin.key === identity.adminKey) return done;
  await writeIdentity(act, secret, { ...identity, adminKey: admin.key });
  return waiting("RotatingKeys", explainRotation({ type: "adminKeyRecovered" }), recheck.change);
}
