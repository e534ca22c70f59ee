/**
 * Crash testing for controllers: a workload runs on a simulated Kubernetes once for each fault at
 * each place, and must always end the same. Anything that is not exported here is internal and may
 * change.
 */

export type { Calls } from "./calls.ts";
export { type CrashTestOptions, crashTest, type TestFunction } from "./crash-test.ts";
// The parts, for a harness with a simulation of its own
export { createDetermined, type Determined } from "./determined.ts";
export { type EndState, endDifferences, shownMeta, shownObject } from "./end-state.ts";
export {
  type AnyFault,
  type AnyFaultKind,
  type Fault,
  type FaultKind,
  kindOfFault,
  nameOfFault,
} from "./fault.ts";
export type { Journal, JournalCounts, TappedWrite } from "./journal.ts";
export { changedLines, linesOf, pathOf } from "./lines.ts";
export { plansFor, shareOf, usualEvery } from "./plans.ts";
export { type FailedPlan, runWorkload, type WorkloadReport } from "./run-workload.ts";
export type { OperatorParts, Scenario, Workload, World } from "./scenario.ts";
export { createSimProcess, type SimProcess } from "./sim-process.ts";
export { type Interference, type ServiceCall, tapCall, tapKube } from "./tap.ts";
export { createTestbed, type OperatorStart, type Testbed, type TestbedOptions } from "./testbed.ts";
export { createTrackedClock, type TrackedClock } from "./tracked-clock.ts";
export type { Happening } from "./world.ts";
