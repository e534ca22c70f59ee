// Orders the end-to-end files, whatever they took the last time. E2E_LANE=cluster runs only those
// that need the test cluster, `alone` the others.
const { default: Sequencer } = require("@jest/test-sequencer");
const path = require("node:path");

/** `package` builds dist/ again, so it runs long before any file of the other lane needs that. */
const first = ["package"];
/** They share a cluster. */
const inARow = ["three-nodes", "drain", "filesystem"];
/** They look at what all others did. */
const last = ["rights", "unused-rights"];
const alone = [
  "chart-forms",
  "chart-objects",
  "chart-releases",
  "chart-values",
  "embedded",
  "package",
  "partitions",
  "release",
  "two-step-rule",
  "broker-alone",
  "capacity-alone",
  "ceph-alone",
  "chart-check",
  "chart-newer-rook",
  "chart-small",
  "chart-surroundings",
  "claims-alone",
  "health-alone",
  "dashboard-alone",
  "packed-alone",
  "fencing-alone",
  "gateways",
  "guards-alone",
  "late-answer",
  "manifests",
  "mds-failover-alone",
  "mirroring-alone",
  "protection",
  "radosgw-admin",
  "recovery-alone",
  "recover-node-alone",
  "rgw-alone",
  "under-argo-cd-alone",
  "volumes-alone",
  "zones-and-topics-alone",
];

const nameOf = (test) => path.basename(test.path, ".test.ts");
const placeOf = (test) =>
  first.includes(nameOf(test)) ? -2 : [...inARow, ...last].indexOf(nameOf(test));
const laneOf = (test) => (alone.includes(nameOf(test)) ? "alone" : "cluster");

module.exports = class extends Sequencer {
  sort(tests) {
    const { E2E_LANE: lane } = process.env;
    return tests
      .filter((test) => !lane || laneOf(test) === lane)
      .sort((a, b) => placeOf(a) - placeOf(b) || a.path.localeCompare(b.path));
  }
};
