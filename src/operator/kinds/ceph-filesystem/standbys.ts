import { ranksOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { hasServed } from "../../daemons/daemon-state.ts";
import { isSettled } from "../../daemons/pod/pods.ts";
import { deploymentTrouble } from "../../daemons/trouble/daemon-trouble.ts";
import type { Trouble } from "../../daemons/trouble/trouble.ts";
import { mdsType } from "./daemon-type.ts";
import type { View, World } from "./observe.ts";

/** An MDS that has served, and that no rank needs now. */
interface AwayStandby {
  readonly name: string;
  /** Why it cannot run; undefined while it restarts. */
  readonly trouble: Trouble | undefined;
}

/**
 * The MDSs that are away, if the others serve all ranks; none if a rank lacks its MDS, or an MDS
 * has never served with its Pod.
 */
export function awayStandbys({ object, now }: World, { mdss, pods, loans }: View): AwayStandby[] {
  const away = mdss.filter(({ isBack }) => !isBack);
  const lent = new Set(loans.map(({ mds }) => mds.name));
  const active = mdss.filter(
    ({ name, isBack, role }) => isBack && role === "active" && !lent.has(name),
  );
  if (active.length < ranksOf(object) || !away.every(({ found }) => hasServed(found))) return [];
  return away.map(({ name, found }) => {
    const own = pods.filter(({ metadata }) => metadata.labels?.["mds"] === name);
    return {
      name,
      trouble:
        found && isSettled(found, true)
          ? deploymentTrouble(found, own, { now, fields: mdsType.fields })
          : undefined,
    };
  });
}
