import type { CrashWorld } from "../crash-world.ts";
import { judgeRestart } from "../run-plan.ts";

/** Throws if an invariant was broken, or if a new operator writes anything in a world at rest. */
export async function expectNothingLeft(world: CrashWorld): Promise<void> {
  const problems = await judgeRestart(world, false);
  const [first] = [...world.violations(), ...problems];
  if (first !== undefined) throw new Error(first);
}
