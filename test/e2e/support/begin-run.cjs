// Before the first file of a run: what was kept of the operator's requests is of an earlier run,
// and so is a cluster that is free to share.
const { rm } = require("node:fs/promises");
const path = require("node:path");

const state = process.env.CLUSTER_STATE ?? "/var/tmp/testcluster";
const outdated = [
  path.join(__dirname, "../../../build/e2e-requests.jsonl"),
  path.join(state, "log/three-nodes-free"),
];

module.exports = async () => {
  if (process.env.E2E_LANE !== "alone")
    await Promise.all(outdated.map((file) => rm(file, { force: true })));
};
