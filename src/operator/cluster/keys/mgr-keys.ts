import type { Ceph } from "../../ceph/ceph.ts";
import { failMgr, mgrMetadata, mgrStat, sinceMgrChange } from "../../ceph/commands/mgr.ts";
import { tendKeys } from "../../daemons/keys/tend-keys.ts";
import { appOf } from "../../daemons/labels.ts";
import { reportTendedKeys } from "../../reconciler/child-daemons/keys-result.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import { done, type StepResult } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { mgrType } from "../pods/daemon-types.ts";

/** Milliseconds in which a failover takes effect, so that the next one would come too early. */
const failoverMs = 30_000;

/** Commits the pending keys of the mgrs, and locks out those that run beside their successors. */
export async function tendMgrKeys(world: World, act: Act): Promise<StepResult<never>> {
  if (world.ceph === undefined) return { outcome: done };
  const tended = await tendKeys(act, {
    type: "mgr",
    context: world.context,
    fields: mgrType.fields,
    deployments: world.deployments.filter((each) => appOf(each) === apps.mgr),
    pods: world.pods.filter((each) => appOf(each) === apps.mgr),
    keyring: names.mgrKeyring,
    listed: () => mgrMetadata(act.ceph),
    endSession: (id) => activateStandby(act.ceph, id, world.now),
    quorumAge: world.ceph.status.quorum_age,
    now: world.now,
  });
  return reportTendedKeys(tended);
}

/**
 * Two standbys of one name displace each other in the map without end, but neither restarts.
 * Only an active mgr restarts when it is displaced. The mons choose the oldest standby, so with
 * three mgrs this may take two failovers.
 */
export async function activateStandby(ceph: Ceph, id: string, now: number): Promise<void> {
  const { available, active_name: active } = await mgrStat(ceph);
  if (!available || active === id) return;
  if ((await sinceMgrChange(ceph, now)) >= failoverMs) await failMgr(ceph, active);
}
