// The rules and words of the CephCluster's topics that commands share with the operator. Only this
// folder may import a topic.

export { nodeAddresses } from "../daemons/pod/node-address.ts";
export { explainCsi, explainHowToGetDriver } from "./csi/explain.ts";
export { silentNodes } from "./dead-nodes/decide.ts";
export { fencedNodes } from "./dead-nodes/fenced-nodes.ts";
export { leftOverFences } from "./dead-nodes/left-over.ts";
export { createFenceGauge } from "./dead-nodes/metrics.ts";
export { type Fence, readRecord as readFences } from "./dead-nodes/record.ts";
export { type ExhaustedBudget, exhaustedBudgets, lastingMs } from "./drain/exhausted-budgets.ts";
export { remedyForBudget } from "./drain/explain.ts";
export { type ClosedBudget, closedBudgets } from "./for-steps/close-budget.ts";
export { closedNodes, closureOf } from "./for-steps/closure.ts";
export { apps } from "./for-steps/names.ts";
export {
  firstKernelWith,
  isBefore,
  type KernelFeature,
  kernelLacks,
  kernelOf,
  nodesWithOldKernels,
} from "./for-steps/old-kernels.ts";
export { requestsReplacement } from "./mon/observe.ts";
export { explainMonExit, storeAnswerOf } from "./mon/pod/explain-exit.ts";
export { type DeviceOwners, observeOwners, withOwners } from "./osd/devices/device-owners.ts";
export { explainRefusal, explainRefusalOfClaim } from "./osd/devices/device-refusal.ts";
export { findingsOf } from "./osd/devices/findings.ts";
export { helpWithLostNode } from "./osd/explain.ts";
export { sayMissingNodes } from "./osd/explain-devices.ts";
export { explainOsdExit, withoutRemoval } from "./osd/explain-exit.ts";
export { refusedIn, withLostOsds } from "./osd/inspect.ts";
export { requestOn } from "./osd/removal/request.ts";
export { begunRemovals } from "./osd/removal/wipe-job.ts";
export { prepareFields, versionFields } from "./pods/daemon-types.ts";
export { crushName } from "./storage/crush-name.ts";
export { claimLabels } from "./storage/osd-claims.ts";
export { osdOfDeployment, successorOf } from "./storage/placed-osd.ts";
export { topologyLabelPrefix } from "./storage/topology.ts";
export { sayUnsupported } from "./version/explain.ts";
