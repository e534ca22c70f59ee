import { Deployment, isKubeError, keyOf, type Stored } from "../../library/kube/index.ts";
import { startsWithinMs } from "../daemons/daemon-state.ts";
import { mapSomeAtOnce } from "../daemons/in-portions.ts";
import { isUnmanaged } from "../daemons/pod/asleep.ts";
import { appliedAt } from "../daemons/pod/pods.ts";
import { beforeChangeLabel, readRecord } from "../daemons/rollout/change-record.ts";
import { type FlaggedDaemon, observeFlags } from "../daemons/rollout/observe-flags.ts";
import { decideTurns } from "../daemons/rollout/turns.ts";
import type { Act } from "./for-steps/act.ts";
import { done, type Outcome } from "./for-steps/outcome.ts";
import type { World } from "./for-steps/world.ts";
import type { FoundOsds } from "./osd/step.ts";
import { updatedTypes } from "./pods/daemon-types.ts";

/**
 * Removes the records of a roll-out that has reached every mon, mgr and OSD. A daemon that fails
 * afterwards is no suspect, because its template can spread no further.
 */
export async function clearChangeRecords(
  world: World,
  act: Act,
  { mgrsAreDone, osds }: { readonly mgrsAreDone: boolean; readonly osds: FoundOsds | undefined },
): Promise<Outcome> {
  if (!mgrsAreDone || osds?.isUpdated !== true) return done;
  if (world.deployments.every((each) => readRecord(each) === undefined)) return done;

  const down = new Set(osds.dump.osds.filter(({ up }) => up !== 1).map(({ osd }) => `osd.${osd}`));
  const daemons = observeFlags(updatedTypes, world).map((each): FlaggedDaemon => {
    if (each.presence !== "up" || !down.has(each.daemon)) return each;
    // an OSD's Pod is ready before the OSD is up
    const isNew = world.now - (appliedAt(each.found) ?? 0) <= startsWithinMs;
    return { ...each, presence: isNew ? "starting" : "down" };
  });
  const cleared = new Set(decideTurns(daemons).cleared);
  const due = daemons.filter(({ daemon, found }) => cleared.has(daemon) && !isUnmanaged(found));
  try {
    // the records of those that serve show that the others' change is harmless, so they go last
    for (const isUp of [false, true]) {
      const alike = due.filter(({ presence }) => (presence === "up") === isUp);
      await mapSomeAtOnce(alike, ({ found }) => removeRecord(act, found));
    }
  } catch (error) {
    // the Deployment has changed since the pass read it, and its watch starts the next pass
    if (!isKubeError(error, "conflict")) throw error;
  }
  return done;
}

async function removeRecord({ kube }: Act, found: Stored<Deployment>): Promise<void> {
  const { uid, resourceVersion } = found.metadata;
  await kube.mergePatch(Deployment, keyOf(found), {
    metadata: { uid, resourceVersion, labels: { [beforeChangeLabel]: null } },
  });
}
