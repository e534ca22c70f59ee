import type { DaemonType } from "../../daemons/daemon-type.ts";
import {
  digestTemplate,
  readRecord,
  recordOfServing,
  withRecord,
} from "../../daemons/rollout/change-record.ts";
import { flagsOf, observeFlags } from "../../daemons/rollout/observe-flags.ts";
import type { RolloutOptions } from "../../daemons/rollout/roll-out.ts";
import { decideTurns, staysSuspect, type Turns } from "../../daemons/rollout/turns.ts";
import { isTakenOver, templateAfter } from "../../daemons/rollout/would-change.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import { updatedTypes } from "./daemon-types.ts";

/** The turns of the mons, mgrs and OSDs, as far as Kubernetes alone tells them. */
export function observeTurns(world: World): Turns {
  return decideTurns(observeFlags(updatedTypes, world));
}

/** The option with which mons or mgrs wait for the daemons of later types that a change has broken. */
export function waitForBroken(
  world: World,
  { type, updateTurn: turn }: DaemonType,
): Pick<RolloutOptions<never>, "suspectsBefore"> {
  let turns: Turns | undefined;
  return {
    suspectsBefore: (change) => {
      turns ??= observeTurns(world);
      return turns.suspectsBefore({ type, turn, change });
    },
  };
}

/** The option with which a roll-out records how each daemon was before its change. */
export function recordChanges(world: World, act: Act): Pick<RolloutOptions<never>, "addRecord"> {
  return {
    addRecord: async ({ wanted, found }, isServing) => {
      const generation = world.cluster.metadata.generation ?? 0;
      if (!isServing && staysSuspect(flagsOf(found, world, { isDownInCeph: true }))) return wanted;
      if (!isServing) return withRecord(wanted, { before: "down", generation });
      const present = digestTemplate(found.spec?.template);
      const next = digestTemplate(await templateAfter(act.kube, wanted));
      // a webhook may revert the change in each pass. A record would then come and go without end.
      if (next === present && !isTakenOver(found)) return wanted;
      return withRecord(wanted, recordOfServing(readRecord(found), { generation, present, next }));
    },
  };
}
