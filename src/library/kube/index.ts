/** What the rest of this repository may import: the exports of the package, and internal parts. */
export { changedFields, type FieldChange, type PathElement } from "./apply/changed-fields.ts";
export { createOnce } from "./apply/create-once.ts";
export { withoutFields } from "./apply/field-set.ts";
export {
  hasPredecessor,
  isApplied,
  isFilledIn,
  isOfPredecessor,
  isPartApplied,
  requestedImage,
} from "./apply/is-applied.ts";
export { mergePatchTo } from "./apply/merge-patch-to.ts";
export { ownerOfField } from "./apply/owner-of-field.ts";
export type { CacheHealth } from "./cache/cached-kube.ts";
export { type FollowOptions, followObject } from "./cache/follow-object.ts";
export type { CachedKind, KindHealth } from "./cache/held-kind.ts";
export { createScopedKube, type ScopedKubeOptions } from "./cache/scoped-kube.ts";
export type { Backoff } from "./client/backoff.ts";
export type { DeleteOutcome } from "./client/delete-outcome.ts";
export { createExecSessions, type ExecRequest, type ExecSession } from "./client/exec-session.ts";
export { explainFailure } from "./client/explain-failure.ts";
export { type MissingRight, missingRight } from "./client/missing-right.ts";
export { createPodExec, type ExecResult, type ExecTarget } from "./client/pod-exec.ts";
export { createPodSessions, type OpenPodSession } from "./client/pod-session.ts";
export { rejectionOf } from "./client/rejection-of.ts";
export type { RequestInfo } from "./client/request-path.ts";
export { requestedDelayMs } from "./client/retry.ts";
export { createTextReader, type TextReader } from "./client/text-reader.ts";
export { monotonicMs, sleepBy } from "./clock.ts";
export type { TlsOptions } from "./credentials/cluster-credentials.ts";
export { ConfigurationError } from "./credentials/configuration-error.ts";
export type {
  Affinity,
  EnvVar,
  PersistentVolumeClaimSpec,
  PodTemplateSpec,
  Probe,
  ResourceRequirements,
  Toleration,
  TopologySpreadConstraint,
  Volume,
  VolumeMount,
} from "./kinds.ts";
export type { ObjectIndex, WriteOptions } from "./kube.ts";
export { isKubeError } from "./kube-error.ts";
export type { ManagedFields } from "./object.ts";
export { isDnsLabel, isDnsSubdomain, isLabelValue } from "./objects/dns-names.ts";
export { familyOf, type IpFamily } from "./objects/ip-family.ts";
export { isOwnedBy } from "./objects/is-owned-by.ts";
export { isSameJson } from "./objects/is-same-json.ts";
export { hasJobEnded, isOutdated, jobRetryMs, podsOfJob, retryAfter } from "./objects/jobs.ts";
export { parseQuantity } from "./objects/quantity.ts";
export { secretText } from "./objects/secret-text.ts";
export { isSelected } from "./objects/selection.ts";
export { specVersionOf } from "./objects/spec-version.ts";
export { expandReferences } from "./objects/variable-references.ts";
export * from "./public.ts";
export {
  correctedClock,
  createServerTime,
  type ServerTime,
  type TimeRange,
} from "./server-time.ts";
export {
  type Named,
  type NamespacedObject,
} from "./stored.ts";
