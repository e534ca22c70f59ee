// The stored SMART verdicts of the OSDs' disks.

import { type Deployment, monotonicMs, type Stored } from "../../../library/kube/index.ts";
import {
  type CephDevice,
  osdIdsOf,
  smartVerdict,
} from "../../../operator/ceph/commands/devices.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { areAllActive } from "../../../operator/ceph/pg-state.ts";
import { reachCeph } from "../../cluster/ceph.ts";
import { type Look, read, type SmartReading } from "../../cluster/look.ts";
import type { CephAnswer } from "./ask-ceph.ts";

/** What the command has found out about the verdicts. */
export interface SmartFacts {
  readonly failed: readonly CephDevice[];
  /** The number of disks for which it had no time, or got no answer. */
  readonly unread: number;
}

/** After this time, the command asks about no further disk. */
const patienceMs = 5000;
/** A watch keeps a verdict this long. Ceph stores a new one only once a day. */
const keptMs = 600_000;

/** Call it last: a mgr that does not answer ends the session for all questions. */
export async function observeSmart(
  look: Look,
  answer: CephAnswer,
  mons: readonly Stored<Deployment>[],
): Promise<SmartFacts> {
  if (answer.type !== "answered") return { failed: [], unread: 0 };
  const { pgmap } = answer.health.status;
  const wanted = (answer.devices ?? []).filter((device) => osdIdsOf(device).length > 0);

  const { clock, smartReadings: readings = new Map<string, SmartReading>() } = look;
  const start = monotonicMs(clock);
  for (const [devid, { at }] of readings) if (start - at > keptMs) readings.delete(devid);
  const open = () => wanted.filter(({ devid }) => !readings.has(devid));
  // the mgr keeps the samples in a pool, and would wait for an inactive PG
  const mayAsk = open().length > 0 && areAllActive(pgmap.pgs_by_state);
  const ceph = mayAsk ? await read(look, reachCeph(look, look.namespace, mons)) : undefined;
  for (const { devid } of open()) {
    if (ceph === undefined || monotonicMs(clock) - start > patienceMs) break;
    const asking = smartVerdict(ceph, devid).then((verdict) => ({ verdict, at: start }));
    const reading = await orUndefined(asking);
    if (reading === undefined) break;
    readings.set(devid, reading);
  }
  return {
    failed: wanted.filter(({ devid }) => readings.get(devid)?.verdict === "failed"),
    unread: open().length,
  };
}
