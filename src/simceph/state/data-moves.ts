import { pgState } from "./placement-groups.ts";
import type { DataMove, SimOsd, SimPool, SimState } from "./sim-state.ts";

/** The share of its time for which a move waits for its turn. */
const waitingShare = 0.25;

/** Marks an OSD in or out, which moves data to it or away from it. */
export function markOsd(state: SimState, osd: SimOsd, isIn: boolean, now: number): void {
  if (osd.in === isIn) return;
  osd.in = isIn;
  // an OSD whose data has not left yet has only missed some writes
  if (isIn && osd.move?.type === "leave") begin(state, osd, "recovery", now);
  else begin(state, osd, isIn ? "fill" : "leave", now);
}

/** An OSD that is in has come up again, and gets the writes that it has missed. */
export function catchUp(state: SimState, osd: SimOsd, now: number): void {
  if (osd.in) begin(state, osd, osd.move?.type === "fill" ? "fill" : "recovery", now);
}

/** A pool gets another size. New copies take as long as a backfill. */
export function resizePool(state: SimState, before: SimPool, size: number, now: number): void {
  const ms = state.pace?.backfillMs ?? 0;
  const copies = state.growingPools?.get(before.pool)?.copies ?? before.size;
  state.growingPools?.delete(before.pool);
  if (ms === 0 || size <= copies) return;
  state.growingPools ??= new Map();
  state.growingPools.set(before.pool, { copies, until: now + ms });
}

function begin(state: SimState, osd: SimOsd, type: DataMove["type"], now: number): void {
  const ms = (type === "recovery" ? state.pace?.recoveryMs : state.pace?.backfillMs) ?? 0;
  if (ms === 0) delete osd.move;
  else osd.move = { type, waitsUntil: now + ms * waitingShare, until: now + ms };
}

/**
 * Lets the moves go on. One waits while a flag forbids it, while its target is down, and while some
 * PGs are inactive.
 */
export function advanceMoves(state: SimState, now: number): void {
  if (state.pace === undefined) return;
  // Ceph also fills the new copies of PGs that are inactive for lack of them
  const mayBackfill = !state.osdFlags.has("norecover") && !state.osdFlags.has("nobackfill");
  for (const [pool, { until }] of state.growingPools ?? [])
    if (mayBackfill && until <= now) state.growingPools?.delete(pool);
  for (const osd of state.osds.values()) {
    const { type, waitsUntil, until } = osd.move ?? {};
    if (type === undefined || until === undefined || (waitsUntil ?? until) > now) continue;
    const isForbidden = type === "recovery" ? state.osdFlags.has("norecover") : !mayBackfill;
    if (
      isForbidden ||
      (osd.in && !osd.up) ||
      state.pools.some((pool) => !pgState(state, pool).includes("active"))
    )
      continue;
    if (until <= now) delete osd.move;
    else osd.move = { type, until };
  }
}
