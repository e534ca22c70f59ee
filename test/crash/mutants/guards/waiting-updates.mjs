import { inFile } from "../in-file.mjs";

const engine = "src/daemons/rollout";
const degraded = "test/degraded/degraded.test.ts";
const store = "src/kinds/ceph-object-store";
const mons = "src/kinds/ceph-cluster/mon";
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
  ...inFile("src/reconcile/daemons/raise-instances.ts", "src/daemons/pod/asleep.test.ts", [
    ["stopped-daemon-is-raised", "has ended its Pod", "found.spec?.replicas === 0", "false"],
  ]),
  ...inFile(`${store}/replacement.ts`, `${store}/replacement.test.ts`, [
    [
      "last-rgw-follows-a-crash",
      "then loses its node",
      "hasLostNodeSinceChange(deployment, pods)",
      "false",
    ],
  ]),
  ...inFile(`${mons}/decide.ts`, `${mons}/lost-mon.test.ts`, [
    ["mon-lost-before-its-pod-starts", "refused for long", "timeoutAt, startedAt, ", "timeoutAt, "],
  ]),
];
