/** What the rest of this repository may import: the exports of the package, and internal parts. */
export { withPassAfter } from "./controller/pace.ts";
export type { TokenBucket, TokenBucketOptions } from "./controller/token-bucket.ts";
export { triggerMapped, triggerViewed } from "./controller/triggers.ts";
export type {
  WorkQueue,
  WorkQueueObserver,
  WorkQueueOptions,
  WorkQueueState,
} from "./controller/work-queue.ts";
export { electionPatienceMs } from "./election/leader-election.ts";
export { microTime } from "./election/lease-record.ts";
export type { KubeEventRecorder, KubeEventRecorderOptions } from "./events/kube-event-recorder.ts";
export { describeChange } from "./logging/describe-change.ts";
export {
  createWinstonLogger,
  type LogLevel,
  type WinstonLoggerOptions,
} from "./logging/logging.ts";
export { redactMessage, replaceSecrets } from "./logging/secret-shapes.ts";
export type { HealthCheck, MetricsText } from "./manager/health-server.ts";
export type { ManagedCache, ManagerEnd } from "./manager/manager.ts";
export type { EventOutcome } from "./metrics/metrics.ts";
export { registerProcessMetrics } from "./metrics/process-metrics.ts";
export { type ConditionedObject, type Readiness, readReadiness } from "./metrics/readiness.ts";
export type { PassBrake } from "./pass/brake.ts";
export { type Dampers, damped } from "./pass/damped.ts";
export { hasFinalizer, withFinalizer, withoutFinalizer } from "./pass/finalizers.ts";
export { buildCrd, type CrdParts, type PrinterColumn } from "./program/crd.ts";
export { describeOperator, type ManifestOptions, manifestsOf } from "./program/manifests.ts";
export { type Structural, toStructural } from "./program/structural-schema.ts";
export * from "./public.ts";
export { StepTimeoutError } from "./steps/step-runner.ts";
