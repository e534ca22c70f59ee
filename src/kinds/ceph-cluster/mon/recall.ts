// After a mon's addresses have changed, its peers can keep a connection to its former process, and
// refuse the mon until they send it something. An election makes them do so.

import { callElection } from "../../../ceph/commands/mon.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import type { MonQuorum, MonView } from "./observe.ts";
import type { MonPlan } from "./plan.ts";

/** Milliseconds after a change of the monmap within which the mons have elected and rejoined. */
const rejoinMs = 15_000;

/**
 * The mons that run, but have stayed outside the quorum that the last change of the monmap brought.
 * An election after `rejoinMs` ends that quorum, so there is at most one for each change.
 */
export function monsToRecall(
  mons: readonly Pick<MonView, "id" | "runs" | "isInMap" | "isInQuorum">[],
  { ageMs, mapChangedAt }: Pick<MonQuorum, "ageMs" | "mapChangedAt">,
  now: number,
): string[] {
  const electedAt = now - ageMs;
  const datesFromChange = mapChangedAt !== undefined && electedAt - mapChangedAt < rejoinMs;
  if (!datesFromChange || ageMs < rejoinMs) return [];
  return mons.filter((mon) => mon.runs && mon.isInMap && !mon.isInQuorum).map(({ id }) => id);
}

/** Calls an election if `monsToRecall` finds a mon. */
export async function recallMons(
  world: World,
  act: Act,
  { views, quorum }: MonPlan,
): Promise<void> {
  const [caller] = quorum?.inQuorum ?? [];
  if (quorum === undefined || caller === undefined) return;
  const mons = monsToRecall(views, quorum, world.now);
  if (mons.length === 0) return;
  await callElection(act.ceph, caller);
  act.log.info("called an election for mons that run outside the quorum", { mons });
}
