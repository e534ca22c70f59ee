import { eventually } from "../e2e/support/eventually.ts";
import type { CephClient } from "./ceph-client.ts";

/** What Ceph had reached at a time (milliseconds since 1970). */
export interface CephMoment {
  readonly time: number;
  readonly quorum: number;
  readonly leader: string;
  readonly mgr: boolean;
  /** Those that are up and in. */
  readonly osds: number;
  readonly pgs: number;
  readonly clean: number;
  /** The names of the active MDSs. */
  readonly activeMdss: readonly string[];
  readonly replayingMdss: number;
}

/** Watches Ceph through one connection, so that looking does not slow down what is looked at. */
export interface CephObserver {
  /** When this was first so; waits for it. Rejects after 5 minutes. */
  first(what: string, isReached: (moment: CephMoment) => boolean): Promise<number>;
  now(): CephMoment | undefined;
  /** What was so at this time, and all since. */
  since(time: number): CephMoment[];
  readonly stop: () => void;
}

export function observeCeph(client: CephClient): CephObserver {
  const { lines, stop } = client.start<CephMoment>("observe.py");
  const now = () => lines().at(-1);
  const first: CephObserver["first"] = (what, isReached) => {
    const attempt = async () => {
      const moment = lines().find(isReached);
      if (moment === undefined) throw new Error(JSON.stringify(now() ?? "Ceph does not answer"));
      return moment.time;
    };
    return eventually(what, attempt, { seconds: 300, everyMs: 50 });
  };
  const since = (time: number) =>
    lines().filter(
      (_moment, index, all) => (all[index + 1]?.time ?? Number.POSITIVE_INFINITY) > time,
    );
  return { first, now, since, stop };
}

/** Observes Ceph for as long as the work takes. */
export async function withObserver<T>(
  client: CephClient,
  work: (ceph: CephObserver) => Promise<T>,
): Promise<T> {
  const ceph = observeCeph(client);
  return work(ceph).finally(ceph.stop);
}

/** Whether the three OSDs have all copies of all data. */
export const isClean = ({ osds, pgs, clean }: CephMoment): boolean =>
  osds === 3 && pgs > 0 && clean === pgs;
