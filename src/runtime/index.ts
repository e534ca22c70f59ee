/**
 * The runtime for controllers: controllers with their queues and triggers, leader election, events,
 * conditions, metrics, logs, and a manager that starts and stops all of them. Users write only
 * reconcilers. Anything that is not exported here is internal and may change.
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
export {
  createTokenBucket,
  type TokenBucket,
  type TokenBucketOptions,
} from "./controller/token-bucket.ts";
export {
  type Trigger,
  triggerMapped,
  triggerOwner,
  triggerSelf,
  triggerViewed,
} from "./controller/triggers.ts";
export {
  createWorkQueue,
  type WorkQueue,
  type WorkQueueObserver,
  type WorkQueueOptions,
  type WorkQueueState,
} from "./controller/work-queue.ts";
export {
  createLeaderElection,
  type LeaderElection,
  type LeaderElectionOptions,
} from "./election/leader-election.ts";
export { microTime } from "./election/lease-record.ts";
export type { EventNote, EventRecorder } from "./events/event-recorder.ts";
export {
  createKubeEventRecorder,
  type KubeEventRecorder,
  type KubeEventRecorderOptions,
} from "./events/kube-event-recorder.ts";
export { describeChange } from "./logging/describe-change.ts";
export { logValue, redactText } from "./logging/log-value.ts";
export { type ExplainUpdate, logWrites } from "./logging/log-writes.ts";
export {
  createWinstonLogger,
  type LogLevel,
  type WinstonLoggerOptions,
} from "./logging/logging.ts";
export { createPassLogger, type PassLogger } from "./logging/pass-logger.ts";
export { redactMessage, replaceSecrets } from "./logging/secret-shapes.ts";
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
  type HealthCheck,
  type HealthServer,
  type HealthServerOptions,
  type MetricsText,
  startHealthServer,
} from "./manager/health-server.ts";
export {
  type ManagedCache,
  type Manager,
  type ManagerEnd,
  type ManagerOptions,
} from "./manager/manager.ts";
export { createRuntimeMetrics, type EventOutcome, type RuntimeMetrics } from "./metrics/metrics.ts";
export { registerProcessMetrics } from "./metrics/process-metrics.ts";
export {
  type ConditionedObject,
  notReadyMs,
  type Readiness,
  readReadiness,
} from "./metrics/readiness.ts";
export type { Children, Draft } from "./pass/children.ts";
export {
  type Condition,
  type ConditionUpdate,
  currentCondition,
  isConditionTrue,
  setCondition,
  type WithConditions,
} from "./pass/conditions.ts";
export {
  addFinalizer,
  hasFinalizer,
  removeFinalizer,
  withFinalizer,
  withoutFinalizer,
} from "./pass/finalizers.ts";
export { controllerOf, controllerReference } from "./pass/owners.ts";
export type { ConditionInput, Pass, ReconcileFunction, StatusInput } from "./pass/pass.ts";
export { mergeStatus, patchStatus } from "./pass/status.ts";
export { buildCrd, type CrdParts, type PrinterColumn } from "./program/crd.ts";
export { describeOperator, type ManifestOptions, manifestsOf } from "./program/manifests.ts";
export { defineOperator, type Operator } from "./program/operator.ts";
export {
  type CustomObject,
  defineResource,
  type ObjectOf,
  type Resource,
  type ResourceOptions,
  type Schema,
} from "./program/resource.ts";
export { runOperator } from "./program/run-operator.ts";
export { type Structural, toStructural } from "./program/structural-schema.ts";
export { blocked, done, type StepOutcome, waiting } from "./steps/outcome.ts";
export { runSteps } from "./steps/run-steps.ts";
export { createStepRunner, isDone, type StepResult, type StepRunner } from "./steps/step-runner.ts";
export { summarizeSteps } from "./steps/summarize-steps.ts";
