import type { StepResult } from "../../../library/runtime/index.ts";
import type { Rotation } from "../../daemons/keys/key-rotation.ts";

/** The steps that decide which keys the daemons get. */
interface KeySteps {
  readonly rotation: Rotation | undefined;
  readonly rotated: StepResult<unknown>;
  readonly keyrings: StepResult<unknown>;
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
