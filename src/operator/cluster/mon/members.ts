// Which mons the endpoints list after a decision.

import { daemonIndex } from "../../ceph/daemon-letters.ts";
import type { MonPort } from "../../ceph/mon-host.ts";
import type { World } from "../for-steps/world.ts";
import type { MonDecision } from "./decide.ts";
import type { MonView } from "./observe.ts";
import { newMonIds } from "./placement/known.ts";
import type { KnownLocation } from "./placement/locate-mon.ts";
import type { MonPlan } from "./plan.ts";

/** A wanted mon and what is known about its place. */
export interface Member extends KnownLocation, Pick<MonView, "otherService"> {
  readonly id: string;
  readonly address?: string;
  readonly port?: MonPort;
}

/**
 * The mons in the endpoints, changed by the decision; for a new cluster, as many as the spec
 * requests.
 */
export function membersOf(world: World, { views, decision, lastIndex }: MonPlan): Member[] {
  const members: Member[] = withoutTwins(views.filter((mon) => isMemberAfter(mon, decision)));
  if (decision?.type === "add")
    members.push({
      id: decision.id,
      hostname: decision.hostname,
      isNew: true,
      ...addressMade(views, decision.id),
    });
  if (members.length > 0) return members.sort((a, b) => daemonIndex(a.id) - daemonIndex(b.id));
  return newMonIds(world.context.spec.mon.count, world.context.spec.mon.externalIds, lastIndex).map(
    (id) => ({
      id,
      ...addressMade(views, id),
    }),
  );
}

/**
 * Removes mons that are recorded with the address of another one, as by a user's edit. A monmap
 * lists an address once, so at most one of them has joined. If Ceph does not answer, the one with a
 * Deployment counts, or the first.
 */
function withoutTwins(mons: readonly MonView[]): MonView[] {
  const rank = ({ isInMap, hasDeployment }: MonView) => (isInMap ? 2 : hasDeployment ? 1 : 0);
  const byRank = mons.toSorted((a, b) => rank(b) - rank(a));
  return mons.filter(
    ({ id, address }) =>
      address === undefined || byRank.find((mon) => mon.address === address)?.id === id,
  );
}

function isMemberAfter(
  mon: { readonly id: string; readonly isMember: boolean },
  decision: MonDecision | undefined,
): boolean {
  if (decision?.type === "adopt" && decision.ids.includes(mon.id)) return true;
  return mon.isMember && !(decision?.type === "dismiss" && decision.id === mon.id);
}

/** The address of a Service that an earlier attempt created. */
function addressMade(views: MonPlan["views"], id: string): Pick<Member, "address" | "network"> {
  const { address, network } = views.find((mon) => mon.id === id) ?? {};
  return address === undefined || network === undefined ? {} : { address, network };
}
