import { sayOrderedPart } from "../../daemons/rollout/explain.ts";
import type { Earlier } from "../../daemons/rollout/hold.ts";
import type { OrderedPart } from "../../daemons/rollout/ordered-part.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import { mgrType, monType } from "./daemon-types.ts";
import { observeTurns } from "./follow-turns.ts";

/** What the mgrs wait for while the mons are not done. Only an absent mon lets an edit go ahead. */
export async function waitOfMons(world: World, act: Act): Promise<Earlier> {
  const daemon = world.ceph === undefined ? undefined : observeTurns(world).absentMon;
  if (daemon === undefined) return { cause: "unfinished" };
  const first = await act.restartsBefore(mgrType.updateTurn);
  return first === undefined || first.cause === "olderFault"
    ? { cause: "olderFault", type: monType.type, daemon }
    : { cause: "unfinished" };
}

/** For daemons whose change waits for an absent mon; `part` is why they cannot go ahead. */
export function explainWaitForMon(kind: "mgrs" | "OSDs", mon: string, part?: OrderedPart): string {
  const includes = part === undefined ? "" : ` includes ${sayOrderedPart(part)}, and`;
  return `Updating ${kind}: their change${includes} waits until ${mon} is back`;
}
