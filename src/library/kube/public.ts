/**
 * A client of the Kubernetes API: kinds and their objects, one interface with an HTTP
 * implementation and a cache, and helpers that write only if something differs. These are the
 * exports of `jackdaw/kube`: what the manual and the examples show, and the types of their
 * signatures.
 */
export { applyWhenDifferent } from "./apply/apply-when-different.ts";
export type { Applier } from "./apply/is-applied.ts";
export { type CachedKube, type CachedKubeOptions, createCachedKube } from "./cache/cached-kube.ts";
export type { StoreChange } from "./cache/store.ts";
export type { DeleteTeller } from "./client/delete-outcome.ts";
export { createHttpKube, type HttpKube, type HttpKubeOptions } from "./client/http-kube.ts";
export { type Clock, systemClock } from "./clock.ts";
export type { ClusterCredentials } from "./credentials/cluster-credentials.ts";
export { type LoadCredentialsOptions, loadCredentials } from "./credentials/credentials.ts";
export {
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
  Pod,
  PodDisruptionBudget,
  type PodSpec,
  PodTemplate,
  PriorityClass,
  PriorityLevelConfiguration,
  ReplicaSet,
  ReplicationController,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceQuota,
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
  type Typed,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
  VolumeAttachment,
  VolumeAttributesClass,
} from "./kinds.ts";
export type {
  ApplyOptions,
  DeleteOptions,
  Kube,
  KubeReader,
  LabelExpression,
  ListSelection,
  MergePatch,
  PatchOptions,
  Selector,
  WatchEvent,
  WatchOptions,
} from "./kube.ts";
export { KubeError, type KubeErrorCode, type KubeStatus } from "./kube-error.ts";
export { type LogFields, type Logger, silentLogger } from "./logger.ts";
export {
  defineKind,
  type Kind,
  type KubeObject,
  type ObjectKey,
  type ObjectMeta,
  type OwnerReference,
  type Stored,
  type Wire,
} from "./object.ts";
export { jobEnd } from "./objects/jobs.ts";
export { escapeReferences } from "./objects/variable-references.ts";
export { deleteStored, keyOf, namespaceOf } from "./stored.ts";
