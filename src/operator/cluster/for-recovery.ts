// What `jackdaw recover` uses, so that it writes its objects exactly as the operator does.

export { nodeAddress, nodeAddresses } from "../daemons/pod/node-address.ts";
export { sayRefusal } from "./explain.ts";
export { namedByLabel } from "./for-steps/named-by-label.ts";
export { apps, names } from "./for-steps/names.ts";
export type { PlacedMon } from "./for-steps/placed-mon.ts";
export { identitySecret, overrideConfigMap } from "./identity/build.ts";
export { keyringSecret } from "./keys/build.ts";
export { configSecret, endpointsConfigMap } from "./mon/network/build-endpoints.ts";
export { takesMon, zoneOf, zonesIn } from "./mon/placement/zones.ts";
export { monDeployment, monService } from "./mon/pod/build.ts";
export { asRoot, claimMapper, claimNodes, lvmLocks } from "./osd/device-pod.ts";
export { osdTrouble } from "./osd/trouble.ts";
export { mgrType, monType } from "./pods/daemon-types.ts";
export { placementOf } from "./pods/placement.ts";
export { claimLabels, passphraseName } from "./storage/osd-claims.ts";
export { osdOfDeployment } from "./storage/placed-osd.ts";
export { newestStoredRelease, storedReleaseRefusal } from "./version/decide-stored.ts";
export { explainStoredRefusal } from "./version/explain-stored.ts";
