/**
 * A client of the Kubernetes API: kinds and their objects, one interface with an HTTP
 * implementation and a cache, and helpers that write only if something differs. Anything that is
 * not exported here is internal and may change.
 */
export { applyWhenDifferent } from "./apply/apply-when-different.ts";
export { changedFields, type FieldChange, type PathElement } from "./apply/changed-fields.ts";
export { createOnce } from "./apply/create-once.ts";
export { withoutFields } from "./apply/field-set.ts";
export {
  type Applier,
  hasPredecessor,
  isApplied,
  isFilledIn,
  isOfPredecessor,
  isPartApplied,
  requestedImage,
} from "./apply/is-applied.ts";
export { mergePatchTo } from "./apply/merge-patch-to.ts";
export { ownerOfField } from "./apply/owner-of-field.ts";
export {
  type CachedKube,
  type CachedKubeOptions,
  type CacheHealth,
  createCachedKube,
} from "./cache/cached-kube.ts";
export { type FollowOptions, followObject } from "./cache/follow-object.ts";
export type { CachedKind, KindHealth } from "./cache/held-kind.ts";
export { createScopedKube, type ScopedKubeOptions } from "./cache/scoped-kube.ts";
export type { StoreChange } from "./cache/store.ts";
export { type Backoff, backoffMs } from "./client/backoff.ts";
export { type DeleteOutcome, type DeleteTeller, tellsDeletes } from "./client/delete-outcome.ts";
export { createExecSessions, type ExecRequest, type ExecSession } from "./client/exec-session.ts";
export { explainFailure } from "./client/explain-failure.ts";
export { createHttpKube, type HttpKube, type HttpKubeOptions } from "./client/http-kube.ts";
export { type MissingRight, missingRight } from "./client/missing-right.ts";
export { createPodExec, type ExecResult, type ExecTarget } from "./client/pod-exec.ts";
export { createPodSessions, type OpenPodSession } from "./client/pod-session.ts";
export { rejectionOf } from "./client/rejection-of.ts";
export type { RequestInfo } from "./client/request-path.ts";
export { requestedDelayMs } from "./client/retry.ts";
export { createTextReader, type TextReader } from "./client/text-reader.ts";
export { type Clock, monotonicMs, sleepBy, systemClock } from "./clock.ts";
export type { ClusterCredentials, TlsOptions } from "./credentials/cluster-credentials.ts";
export { ConfigurationError } from "./credentials/configuration-error.ts";
export { type LoadCredentialsOptions, loadCredentials } from "./credentials/credentials.ts";
export {
  type Affinity,
  APIService,
  CertificateSigningRequest,
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  type Container,
  ControllerRevision,
  CronJob,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  CustomResourceDefinition,
  DaemonSet,
  Deployment,
  DeviceClass,
  EndpointSlice,
  Endpoints,
  type EnvVar,
  Event,
  FlowSchema,
  HorizontalPodAutoscaler,
  Ingress,
  IngressClass,
  IPAddress,
  Job,
  Lease,
  LimitRange,
  MutatingWebhookConfiguration,
  Namespace,
  NetworkPolicy,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  type PersistentVolumeClaimSpec,
  Pod,
  PodDisruptionBudget,
  type PodSpec,
  PodTemplate,
  type PodTemplateSpec,
  PriorityClass,
  PriorityLevelConfiguration,
  type Probe,
  ReplicaSet,
  ReplicationController,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceQuota,
  type ResourceRequirements,
  ResourceSlice,
  Role,
  RoleBinding,
  RuntimeClass,
  Secret,
  Service,
  ServiceAccount,
  ServiceCIDR,
  StatefulSet,
  StorageClass,
  type Toleration,
  type TopologySpreadConstraint,
  type Typed,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
  type Volume,
  VolumeAttachment,
  VolumeAttributesClass,
  type VolumeMount,
} from "./kinds.ts";
export type {
  ApplyOptions,
  DeleteOptions,
  Kube,
  KubeReader,
  LabelExpression,
  ListSelection,
  MergePatch,
  ObjectIndex,
  PatchOptions,
  Selector,
  UncheckedExpression,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from "./kube.ts";
export { isKubeError, KubeError, type KubeErrorCode, type KubeStatus } from "./kube-error.ts";
export { type LogFields, type Logger, silentLogger } from "./logger.ts";
export {
  defineKind,
  type Kind,
  type KubeObject,
  type ManagedFields,
  type ObjectKey,
  type ObjectMeta,
  type OwnerReference,
  type Wire,
} from "./object.ts";
export { isDnsLabel, isDnsSubdomain, isLabelValue } from "./objects/dns-names.ts";
export { familyOf, type IpFamily } from "./objects/ip-family.ts";
export { isOwnedBy } from "./objects/is-owned-by.ts";
export { isSameJson } from "./objects/is-same-json.ts";
export {
  hasJobEnded,
  isOutdated,
  jobEnd,
  jobRetryMs,
  podsOfJob,
  retryAfter,
} from "./objects/jobs.ts";
export { parseQuantity, sameQuantity } from "./objects/quantity.ts";
export { secretText } from "./objects/secret-text.ts";
export { isSelected } from "./objects/selection.ts";
export { specVersionOf } from "./objects/spec-version.ts";
export { escapeReferences, expandReferences } from "./objects/variable-references.ts";
export {
  asStored,
  deleteStored,
  keyOf,
  type Named,
  type NamespacedObject,
  namespaceOf,
  type Stored,
  type StoredKube,
  type StoredReader,
} from "./stored.ts";
