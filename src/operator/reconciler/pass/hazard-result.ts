import { type Hazard, sayHazard } from "../../hazards/find-hazards.ts";
import type { Finding } from "./findings.ts";
import { done } from "./outcome.ts";

/** Hazards as the result of a step. It is always done, so no hazard takes Ready away. */
export function hazardResult(hazards: readonly Hazard[]) {
  const findings = hazards.map(
    (hazard): Finding => ({ severity: hazard.level, message: sayHazard(hazard) }),
  );
  return { outcome: done, findings };
}
