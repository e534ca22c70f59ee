import { blocked, type StepOutcome, waiting } from "../reconcile/pass/outcome.ts";
import { sayObstacle, sayTrouble } from "./explain.ts";
import type { CreationObstacle } from "./plan-creation.ts";
import type { SettingsObstacle } from "./plan-settings.ts";
import type { PoolTrouble } from "./pool-trouble.ts";
import type { PoolReason } from "./reasons.ts";

type Outcome = StepOutcome<PoolReason>;

/** The outcome for a pool that does not serve as it should. `remarks`: accepted differences from its spec, which may be the cause. */
export function outcomeOfTrouble(pool: string, trouble: PoolTrouble, remarks: readonly string[] = []): Outcome {
  const message = sayTrouble(pool, trouble, remarks);
  switch (trouble.type) {
    case "notListed":
      return waiting("CreatingPool", message, 1000);
    case "noStretchRule":
      return waiting("CreatingPool", message, 5000);
    case "notStretchable":
      return blocked("PoolTypeConflict", message, 60_000);
    case "settingsRejected":
      return blocked("ParametersRefused", message, 60_000);
    case "unplaced":
      return blocked("NotEnoughDomains", message, 10_000);
    case "tooFewDomains":
      return trouble.isComing ? waiting("NotEnoughDomains", message, 5000) : blocked("NotEnoughDomains", message, 10_000);
    case "pgsMissing":
      return waiting("CreatingPool", message, trouble.recheckAfterMs);
    case "pgsInactive":
      return waiting("PlacementGroupsInactive", message, 5000);
  }
}

/** The outcome for a pool that the operator cannot create or change: `waiting` if new OSDs may remove the obstacle, else `blocked`. */
export function outcomeOfObstacle(pool: string, obstacle: CreationObstacle | SettingsObstacle): Outcome {
  const message = sayObstacle(pool, obstacle);
  switch (obstacle.type) {
    case "typeMissing":
    case "subTypeMissing":
      return blocked("CrushFailureDomainMissing", message, 10_000);
    case "rootMissing":
      return (obstacle.isComing ? waiting : blocked)("CrushRootMissing", message, 5000);
    case "classMissing":
      return (obstacle.isComing ? waiting : blocked)("DeviceClassMissing", message, 5000);
    case "ruleTaken":
    case "profileTaken":
      return blocked("CrushRuleTaken", message, 30_000);
    case "poolOfAnother":
      return blocked("PoolOfAnother", message, 60_000);
    case "poolTypeConflict":
      return blocked("PoolTypeConflict", message, 60_000);
    case "sizeUnsafe":
      return blocked("PoolSizeUnsafe", message, 60_000);
  }
}
