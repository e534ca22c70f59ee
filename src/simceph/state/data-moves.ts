import { pgState } from "./placement-groups.ts";
import type { DataMove, SimOsd, SimState } from "./sim-state.ts";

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
  for (const osd of state.osds.values()) {
    const { type, waitsUntil, until } = osd.move ?? {};
    if (type === undefined || until === undefined || (waitsUntil ?? until) > now) continue;
    const isForbidden =
      state.osdFlags.has("norecover") || (type !== "recovery" && state.osdFlags.has("nobackfill"));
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
