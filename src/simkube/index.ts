/**
 * An in-memory Kubernetes with a real or virtual clock: a `Kube` for unit tests, the API server's
 * store behind it, controllers and kubelets, and an HTTP server for `kubectl` and real clients.
 * Anything that is not exported here is internal and may change.
 */
export { authorizedKube } from "./api/authorized-kube.ts";
export { type Change } from "./api/change-log.ts";
export { resourceOfDefinition } from "./api/custom-resources.ts";
export { createFakeKube, type FakeKube, type FakeKubeOptions } from "./api/fake-kube.ts";
export type { FakeWrite, Interception } from "./api/fake-writes.ts";
export { type Inspection, inspectCustom } from "./api/inspect-custom.ts";
export { type SimResource } from "./api/resources.ts";
export { labelSelector } from "./api/selectors.ts";
export type { SimObject } from "./api/sim-object.ts";
export { fieldsOf } from "./api/sim-object.ts";
export { stateWith } from "./api/state-with.ts";
export {
  createKubeStore,
  type KubeStore,
  type KubeStoreOptions,
  type KubeStoreState,
} from "./api/store.ts";
export {
  disksAnnotation,
  hasPower,
  isConnected,
  newNode,
  powerAnnotation,
  runningNodeStatus,
} from "./controllers/nodes.ts";
export {
  type ContainerEnd,
  defaultTiming,
  type PodBehaviour,
  type PodPlan,
  type PodTiming,
} from "./controllers/pod-behaviour.ts";
export { nodeIps } from "./controllers/pod-lives.ts";
export { withSidecar } from "./controllers/sidecars.ts";
export {
  createSimControllers,
  type SimControllers,
  type SimControllersOptions,
} from "./controllers/sim-controllers.ts";
export { createAllSimFaults, createSimFaults, type SimFaults } from "./controllers/sim-faults.ts";
export { ServiceAccount, type TypedStore, typedStore } from "./controllers/sim-kinds.ts";
export { type ApiServer, type ApiServerOptions, startApiServer } from "./http/api-server.ts";
export { type Certificate, makeCertificate } from "./http/certificate.ts";
export type { SimCommand, SimExec } from "./http/exec.ts";
export { kubeconfigFor } from "./http/kubeconfig.ts";
export { createVirtualClock, type VirtualClock } from "./virtual-clock.ts";
