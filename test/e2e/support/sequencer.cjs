// Orders the end-to-end files, whatever they took the last time. E2E_LANE=cluster runs only those
// that need the test cluster, `alone` the others. E2E_SHARD=2/4 runs the second of four shares.
const { default: Sequencer } = require("@jest/test-sequencer");
const path = require("node:path");

/** `package` builds dist/ again, so it runs long before any file of the other lane needs that. */
const first = ["package"];
/** They share a cluster. */
const inARow = ["three-nodes", "drain", "filesystem"];
/** They look at what all others did. */
const last = ["rights", "unused-rights"];
const alone = [
  "chart-alerts",
  "chart-driver-images",
  "chart-forms",
  "chart-objects",
  "chart-protection",
  "chart-releases",
  "chart-values",
  "embedded",
  "package",
  "partitions",
  "release",
  "two-step-rule",
  "wipes",
  "arm64-alone",
  "broker-alone",
  "capacity-alone",
  "capacity-crush-alone",
  "ceph-alone",
  "chart-check",
  "chart-from-release",
  "chart-keeps-storage",
  "chart-leases",
  "chart-monitoring",
  "chart-new-defaults",
  "chart-newer-rook",
  "chart-pages",
  "chart-patches",
  "chart-second-day",
  "chart-small",
  "chart-surroundings",
  "check-rendered",
  "claims-alone",
  "export-alone",
  "health-alone",
  "dashboard-alone",
  "devices-alone",
  "packed-alone",
  "fencing-alone",
  "former-stores-alone",
  "fs-peer-alone",
  "gateways",
  "guards-alone",
  "laggy-pgs-alone",
  "late-answer",
  "manifests",
  "master-zone-alone",
  "mds-failover-alone",
  "mirroring-alone",
  "mon-return-alone",
  "mon-session-alone",
  "object-lock-alone",
  "one-name-alone",
  "osd-reports-alone",
  "passphrase-rotation",
  "pools-alone",
  "protection",
  "radosgw-admin",
  "recovery-alone",
  "recover-node-alone",
  "recover-osd-maps-alone",
  "rgw-alone",
  "s3-clients-alone",
  "security-alone",
  "slow-daemons-alone",
  "stored-release-alone",
  "under-argo-cd-alone",
  "under-flux-alone",
  "volumes-alone",
  "zones-and-topics-alone",
];

const nameOf = (test) => path.basename(test.path, ".test.ts");
const placeOf = (test) =>
  first.includes(nameOf(test)) ? -2 : [...inARow, ...last].indexOf(nameOf(test));
const laneOf = (test) => (alone.includes(nameOf(test)) ? "alone" : "cluster");

/**
 * The files of one shard, such as "2/4". The shards take the files in turns, with these exceptions:
 * 1. `rights` judges the requests of the files that ran before it on the same machine, so it runs
 *    in every shard.
 * 2. The files that share a cluster stay together.
 */
function filesOfShard(tests, shard) {
  const [number, count] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(number >= 1 && number <= count))
    throw new Error(`E2E_SHARD is "${shard}"; give a value such as 2/4, the second of four shards`);

  const groupOf = (test) => (inARow.includes(nameOf(test)) ? inARow[0] : nameOf(test));
  // each shard gets its share of both lanes, because the files with a cluster take much longer
  const byLane = tests.toSorted((a, b) => laneOf(a).localeCompare(laneOf(b)));
  const groups = [...new Set(byLane.map(groupOf))];
  return tests.filter(
    (test) => nameOf(test) === "rights" || groups.indexOf(groupOf(test)) % count === number - 1,
  );
}

module.exports = class extends Sequencer {
  sort(tests) {
    const { E2E_LANE: lane, E2E_SHARD: shard } = process.env;
    const sorted = tests
      .filter((test) => !lane || laneOf(test) === lane)
      .sort((a, b) => placeOf(a) - placeOf(b) || a.path.localeCompare(b.path));
    return shard ? filesOfShard(sorted, shard) : sorted;
  }
};
