import { inFile } from "../in-file.mjs";

const engine = "src/daemons/rollout";
const degraded = "test/degraded/degraded.test.ts";
const filesystem = "src/kinds/ceph-filesystem";

/** The guards that decide what an update holds back while it waits. */
export const mutants = [
  ...inFile(`${filesystem}/observe.ts`, `${filesystem}/refused-update.test.ts`, [
    ["ranks-go-before-a-refusal", "keeps its ranks", "target: undefined, ", ""],
    ["missing-mds-begins-the-update", "no MDS gets the new image", ", oldest: refused.image", ""],
  ]),
  ...inFile(`${engine}/older-fault.ts`, `${engine}/older-fault.test.ts`, [
    ["bad-change-passes-for-an-old-fault", "others lack", "isUnderWay || ", ""],
    ["last-mon-fails-unnoticed", "since its change", "wasEverChanged && ", "false && "],
  ]),
  ...inFile("src/reconcile/daemons/ensure-daemons.ts", degraded, [
    ["network-goes-ahead-of-the-mons", "RGWs keep", "orderedPartOf(change)", "undefined"],
  ]),
  ...inFile("src/kinds/ceph-cluster/mgr/go-ahead.ts", degraded, [
    ["mgr-network-goes-ahead-of-the-mons", "mgrs keep", "if (part !== undefined)", "if (false)"],
  ]),
];
