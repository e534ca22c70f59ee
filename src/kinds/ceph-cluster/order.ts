import type { Rotation } from "../../daemons/key-rotation.ts";
import { isDone, type StepResult } from "../../runtime/index.ts";

// Daemons restart in the order that Ceph's upgrades demand: mons, mgrs, OSDs, then all others.
// These rules say whose turn it is.

type Step<T = unknown> = StepResult<T>;

/** The steps that decide which keys the daemons get. */
interface KeySteps {
  readonly rotation: Rotation | undefined;
  readonly rotated: Step;
  readonly keyrings: Step;
}

/**
 * Whether daemons may restart. During a rotation, one that restarted without its next key would
 * have to restart again.
 */
export function hasNextKeys({ rotation, rotated, keyrings }: KeySteps): boolean {
  if (rotation === undefined) return true;
  return (
    rotated.found !== undefined &&
    keyrings.found !== undefined &&
    keyrings.outcome.state !== "blocked"
  );
}

/**
 * Whether it is the mgrs' turn: the mons run as the spec asks, with their next keys and all their
 * protocols.
 */
export function areMonsDone(keys: KeySteps, protocols: Step): boolean {
  return hasNextKeys(keys) && isDone(keys.rotated, protocols);
}

/** Whether it is the OSDs' turn. Mgrs that only wait for the mons do not count as done. */
export function areMgrsDone(keys: KeySteps, protocols: Step, mgrs: Step): boolean {
  return areMonsDone(keys, protocols) && isDone(mgrs);
}

/**
 * Whether it is the turn of all other daemons: the OSDs run as the spec asks, and Ceph requires
 * their release.
 */
export function areOsdsDone(osds: Step, osdRelease: Step): boolean {
  return isDone(osds, osdRelease);
}

/**
 * Whether new OSDs may be created: an OSD keeps some options from its creation, so the mons must
 * have those first.
 */
export function mayCreateOsds({ found }: Step<{ readonly isSetForOsds: boolean }>): boolean {
  return found?.isSetForOsds === true;
}
