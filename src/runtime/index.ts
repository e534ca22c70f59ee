/**
 * The runtime for controllers: controllers with their queues and triggers, leader election, events, conditions, metrics, logs, and a
 * manager that starts and stops all of them. Users write only reconcilers. Anything that is not exported here is internal and may change.
 */

export type { Children, Draft } from "./children.ts";
export {
  type Condition,
  type ConditionUpdate,
  currentCondition,
  isConditionTrue,
  setCondition,
  type WithConditions,
} from "./conditions.ts";
export { type Controller, type ControllerOptions, createController } from "./controller.ts";
export type { ControllerBuilder, ControllerHandle, ControllerSettings, WatchSettings } from "./controller-builder.ts";
export { type ControllerManager, type ControllerManagerOptions, createManager } from "./controller-manager.ts";
export type { CacheSettings, PolicyRule, Verb } from "./declarations.ts";
export type { EventNote, EventRecorder } from "./event-recorder.ts";
export { hasFinalizer, withFinalizer, withoutFinalizer } from "./finalizers.ts";
export { type HealthCheck, type HealthServer, type HealthServerOptions, type MetricsText, startHealthServer } from "./health-server.ts";
export type { Index, IndexValues } from "./indexes.ts";
export { createKubeEventRecorder, type KubeEventRecorder, type KubeEventRecorderOptions } from "./kube-event-recorder.ts";
export { createLeaderElection, type LeaderElection, type LeaderElectionOptions } from "./leader-election.ts";
export { logValue, redactText } from "./log-value.ts";
export { createWinstonLogger, type LogLevel, type WinstonLoggerOptions } from "./logging.ts";
export { type ManagedCache, type Manager, type ManagerEnd, type ManagerOptions } from "./manager.ts";
export { describeOperator, type ManifestOptions, manifestsOf } from "./manifests.ts";
export { createRuntimeMetrics, type EventOutcome, type RuntimeMetrics } from "./metrics.ts";
export { defineOperator, type Operator } from "./operator.ts";
export { controllerOf, controllerReference } from "./owners.ts";
export type { ConditionInput, Pass, ReconcileFunction, StatusInput } from "./pass.ts";
export { changed, matching, type Predicate } from "./predicates.ts";
export { registerProcessMetrics } from "./process-metrics.ts";
export { type ConditionedObject, notReadyMs, type Readiness, readReadiness } from "./readiness.ts";
export type { Reconciler, Request, Result } from "./reconciler.ts";
export {
  type CustomObject,
  defineResource,
  type ObjectOf,
  type PrinterColumn,
  type Resource,
  type ResourceOptions,
  type Schema,
} from "./resource.ts";
export { runOperator } from "./run-operator.ts";
export { patchStatus } from "./status.ts";
export { type Structural, toStructural } from "./structural-schema.ts";
export { TerminalError } from "./terminal-error.ts";
export { createTokenBucket, type TokenBucket, type TokenBucketOptions } from "./token-bucket.ts";
export { type Trigger, triggerMapped, triggerOwner, triggerSelf, triggerViewed } from "./triggers.ts";
export { createWorkQueue, type WorkQueue, type WorkQueueObserver, type WorkQueueOptions, type WorkQueueState } from "./work-queue.ts";
