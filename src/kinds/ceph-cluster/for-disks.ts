// What `jackdaw disks` shares with the operator, so that both read the same answers and say the same words.
export { explainRefusal, explainRefusalOfClaim } from "./osd/devices/device-refusal.ts";
export { findingsOf } from "./osd/devices/findings.ts";
export { refusedIn, withLostOsds } from "./osd/inspect.ts";
export { apps } from "./pass/names.ts";
export { claimLabels } from "./storage/osd-claims.ts";
export { osdOfDeployment } from "./storage/placed-osd.ts";
