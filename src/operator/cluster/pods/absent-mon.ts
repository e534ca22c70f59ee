import { daemonFinder } from "../../daemons/image/daemon-images.ts";
import { sayOrderedPart } from "../../daemons/rollout/explain.ts";
import type { Earlier } from "../../daemons/rollout/hold.ts";
import { absencesOf } from "../../daemons/rollout/older-fault.ts";
import type { OrderedPart } from "../../daemons/rollout/ordered-part.ts";
import type { Act } from "../for-steps/act.ts";
import type { World } from "../for-steps/world.ts";
import { mgrType, monType } from "./daemon-types.ts";

/**
 * A mon that stays away for another reason than a change, such as `mon.c`. Undefined without
 * one, and while a change has kept any mon from coming back.
 */
export async function absentMonOf(world: World, { live }: Act): Promise<string | undefined> {
  const find = daemonFinder([monType]);
  const mons = world.deployments.flatMap((found) => {
    const id = find(found)?.id;
    return id === undefined ? [] : [{ daemon: `${monType.type}.${id}`, found }];
  });
  const { older, failed } = await absencesOf(live, mons, world);
  return failed.length === 0 ? older[0] : undefined;
}

/** What the mgrs wait for while the mons are not done. Only an absent mon lets an edit go ahead. */
export async function waitOfMons(world: World, act: Act): Promise<Earlier> {
  const daemon = world.ceph === undefined ? undefined : await absentMonOf(world, act);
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
