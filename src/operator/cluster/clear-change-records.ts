import { Deployment, isKubeError, keyOf } from "../../library/kube/index.ts";
import { mapSomeAtOnce } from "../daemons/in-portions.ts";
import { isUnmanaged } from "../daemons/pod/asleep.ts";
import { beforeChangeLabel, formatRecord, readRecord } from "../daemons/rollout/change-record.ts";
import { type FlaggedDaemon, observeFlags } from "../daemons/rollout/observe-flags.ts";
import { decideTurns, recordAfterRollout } from "../daemons/rollout/turns.ts";
import { doneFor, recheck } from "../reconciler/pass/outcome.ts";
import type { Act } from "./for-steps/act.ts";
import { done, type Outcome } from "./for-steps/outcome.ts";
import type { World } from "./for-steps/world.ts";
import type { FoundOsds } from "./osd/step.ts";
import { updatedTypes } from "./pods/daemon-types.ts";

/**
 * Removes the records of a roll-out that has reached every mon, mgr and OSD. A daemon that fails
 * afterwards is no suspect, because its template can spread no further. Nor is one that a user has
 * scaled to 0, so its record goes at once.
 */
export async function clearChangeRecords(
  world: World,
  act: Act,
  { mgrsAreDone, osds }: { readonly mgrsAreDone: boolean; readonly osds: FoundOsds | undefined },
): Promise<Outcome> {
  if (world.deployments.every((each) => readRecord(each) === undefined)) return done;

  const down = new Set(osds?.dump.osds.filter(({ up }) => up !== 1).map(({ osd }) => `osd.${osd}`));
  const daemons = observeFlags(updatedTypes, world, (daemon) => down.has(daemon));
  const hasEnded = mgrsAreDone && osds?.isUpdated === true;
  const cleared = new Set(hasEnded ? decideTurns(daemons).cleared : []);
  const due = daemons
    .filter(({ daemon, presence }) => cleared.has(daemon) || presence === "givenUp")
    .filter(({ found }) => readRecord(found) !== undefined && !isUnmanaged(found));
  try {
    // the records of those that serve show that the others' change is harmless, so they go last
    for (const isUp of [false, true]) {
      const alike = due.filter(({ presence }) => (presence === "up") === isUp);
      await mapSomeAtOnce(alike, (each) => clearRecord(act, each));
    }
  } catch (error) {
    if (!isKubeError(error, "conflict")) throw error;
    // a Deployment has changed since the pass read it. No daemon waits for this step, so Ready does not.
    return doneFor(recheck.conflict);
  }
  return done;
}

async function clearRecord({ kube }: Act, daemon: FlaggedDaemon): Promise<void> {
  const { uid, resourceVersion } = daemon.found.metadata;
  const record = recordAfterRollout(daemon);
  const labels = { [beforeChangeLabel]: record === undefined ? null : formatRecord(record) };
  await kube.mergePatch(Deployment, keyOf(daemon.found), {
    metadata: { uid, resourceVersion, labels },
  });
}
