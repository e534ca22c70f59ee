/**
 * The runtime for controllers: controllers with their queues and triggers, leader election, events,
 * conditions, metrics, logs, and a manager that starts and stops all of them. Users write only
 * reconcilers. These are the exports of `jackdaw/runtime`: what the manual and the examples show,
 * and the types of their signatures.
 */
export {
  type Controller,
  type ControllerOptions,
  createController,
} from "./controller/controller.ts";
export type { Index, IndexValues } from "./controller/indexes.ts";
export { changed, matching, type Predicate } from "./controller/predicates.ts";
export {
  isOutOfTime,
  type Reconciler,
  type Request,
  type Result,
} from "./controller/reconciler.ts";
export { TerminalError } from "./controller/terminal-error.ts";
export { type Trigger, triggerOwner, triggerSelf } from "./controller/triggers.ts";
export {
  createLeaderElection,
  type LeaderElection,
  type LeaderElectionOptions,
} from "./election/leader-election.ts";
export type { EventNote, EventRecorder } from "./events/event-recorder.ts";
export { redactText } from "./logging/log-value.ts";
export { type ExplainUpdate, logWrites } from "./logging/log-writes.ts";
export { createPassLogger, type PassLogger } from "./logging/pass-logger.ts";
export type {
  ControllerBuilder,
  ControllerHandle,
  ControllerSettings,
  WatchSettings,
} from "./manager/controller-builder.ts";
export {
  type ControllerManager,
  type ControllerManagerOptions,
  createManager,
} from "./manager/controller-manager.ts";
export type { CacheSettings, PolicyRule, Verb } from "./manager/declarations.ts";
export {
  type HealthServer,
  type HealthServerOptions,
  startHealthServer,
} from "./manager/health-server.ts";
export type { Manager, ManagerOptions } from "./manager/manager.ts";
export { createRuntimeMetrics, type RuntimeMetrics } from "./metrics/metrics.ts";
export type { Children, Draft } from "./pass/children.ts";
export {
  type Condition,
  type ConditionUpdate,
  currentCondition,
  isConditionTrue,
  setCondition,
  type WithConditions,
} from "./pass/conditions.ts";
export { addFinalizer, removeFinalizer } from "./pass/finalizers.ts";
export type { ConditionInput, Pass, ReconcileFunction, StatusInput } from "./pass/pass.ts";
export { mergeStatus, patchStatus } from "./pass/status.ts";
export { defineOperator, type Operator, type OperatorPod } from "./program/operator.ts";
export {
  type CustomObject,
  defineResource,
  type ObjectOf,
  type Resource,
  type ResourceOptions,
  type Schema,
} from "./program/resource.ts";
export { runOperator } from "./program/run-operator.ts";
export { blocked, done, type StepOutcome, waiting } from "./steps/outcome.ts";
export { runSteps } from "./steps/run-steps.ts";
export { createStepRunner, isDone, type StepResult, type StepRunner } from "./steps/step-runner.ts";
export { summarizeSteps } from "./steps/summarize-steps.ts";
