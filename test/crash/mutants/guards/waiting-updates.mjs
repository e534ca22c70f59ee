import { inFile } from "../in-file.mjs";

const engine = "src/operator/daemons/rollout";
const degraded = "test/degraded/degraded.test.ts";
const store = "src/operator/kinds/ceph-object-store";
const mons = "src/operator/cluster/mon";
const broken = "src/operator/cluster/pods/follow-turns";
const search = "test/search/rollout.test.ts";
const mirrorTest = "src/operator/kinds/ceph-rbd-mirror/rbd-mirror.test.ts";
const filesystem = "src/operator/kinds/ceph-filesystem";

/** The guards that decide what an update holds back while it waits. */
export const mutants = [
  ...inFile(`${filesystem}/observe.ts`, `${filesystem}/refused-update.test.ts`, [
    ["ranks-go-before-a-refusal", "keeps its ranks", "target: undefined, ", ""],
    ["missing-mds-begins-the-update", "no MDS gets the new image", ", oldest: refused.image", ""],
  ]),
  ...inFile(`${filesystem}/refused-update.ts`, `${filesystem}/refused-update.test.ts`, [
    ["ranks-go-before-a-failing-trial", "cannot pull", 'occasion: "running"', 'occasion: "cure"'],
  ]),
  ...inFile(`${engine}/turns.ts`, search, [
    [
      "bad-change-takes-a-third-osd",
      "three edits of",
      "const mostLost = 2;",
      "const mostLost = 3;",
    ],
    [
      "fix-hides-a-bad-change",
      "three edits of",
      "return isSuspect({ ...daemon, isReverted: false })",
      "return false",
    ],
    [
      "bad-change-passes-for-an-old-fault",
      "two edits of any",
      "failed === undefined ? (absentMon ?? absentOsd) : undefined",
      'daemons.find(({ presence }) => presence === "down")',
    ],
    [
      "earlier-edit-passes-for-a-survivor",
      "three edits of",
      "other.generation >= generation",
      "true",
    ],
    ["dead-disk-holds-the-mons", "two edits and a fault", " && !excused.has(each)", ""],
    [
      "older-outage-is-blamed-on-a-change",
      "two faults",
      'daemon.before === "serving" || isInDoubt',
      "daemon.before !== undefined || isInDoubt",
    ],
    [
      "drain-is-blamed-on-a-change",
      "two faults",
      'daemon.lacks !== undefined && daemon.template === "hasRun"',
      "false",
    ],
    ["image-goes-ahead-of-the-mons", "two faults", 'change === "ordered" || !mayLast', "!mayLast"],
  ]),
  ...inFile(`${engine}/turns.ts`, "src/operator/cluster/osd/rollout/brake.test.ts", [
    ["lost-record-frees-a-bad-change", "records are lost", " || isInDoubt(daemon)", ""],
  ]),
  ...inFile(`${engine}/guards.ts`, degraded, [
    [
      "network-goes-ahead-of-the-mons",
      "RGWs keep",
      "return part && held(",
      "return undefined && held(",
    ],
  ]),
  ...inFile(`${engine}/guards.ts`, "test/degraded/turns.test.ts", [
    [
      "paused-daemon-gets-its-change",
      "is paused",
      '[isNotPaused, ["running"]]',
      "[isNotPaused, []]",
    ],
  ]),
  ...inFile("src/operator/cluster/pods/absent-mon.ts", "test/degraded/turns.test.ts", [
    [
      "mgrs-go-ahead-of-a-crashed-mon",
      "five further edits reach no other type",
      'if (daemon === undefined) return { cause: "unfinished" };',
      'if (daemon === undefined) return { cause: "olderFault", type: "mon", daemon: "mon.a" };',
    ],
  ]),
  ...inFile(`${engine}/guards.ts`, `${broken}.test.ts`, [
    [
      "fix-spreads-to-the-mons",
      "five further",
      '[noLaterTypeIsBroken, ["running"]]',
      "[noLaterTypeIsBroken, []]",
    ],
    [
      "broken-osd-holds-the-network",
      "new network settings",
      '=== undefined ? "edit" : "ordered"',
      '=== undefined ? "edit" : "edit"',
    ],
    ["held-osd-holds-a-revert", "has the label", 'isRevert ? "revert" : change', "change"],
  ]),
  ...inFile(`${engine}/decide.ts`, `${engine}/decide.test.ts`, [
    [
      "unready-paused-daemon-is-changed",
      "a paused one",
      "differs(state) && state.isPaused === true",
      "false",
    ],
    ["halted-paused-daemon-is-changed", "a paused one", "state.isPaused !== true &&", ""],
  ]),
  ...inFile(`${engine}/observe-flags.ts`, `${broken}.test.ts`, [
    ["dead-node-holds-the-mons", "node that has died", "if (lostNode !== undefined)", "if (false)"],
    ["quota-holds-its-remedy", "frees the quota", "creationFailure(found) !== undefined", "false"],
    ["full-node-holds-its-remedy", "makes room", "return isUnschedulable ?", "return false ?"],
  ]),
  ...inFile(`${engine}/observe-flags.ts`, "src/operator/cluster/osd/rollout/brake.test.ts", [
    [
      "revert-clears-no-dead-disk",
      "lost ones stay down",
      "{ before, generation, isReverted }",
      "{ before, generation }",
    ],
  ]),
  ...inFile("src/operator/cluster/osd/rollout/roll-out.ts", `${broken}.test.ts`, [
    ["broken-osd-awaits-its-turn", "although it is out", "urgent.has(daemon)", "stuck.has(daemon)"],
  ]),
  ...inFile(
    "src/operator/reconciler/child-daemons/raise-instances.ts",
    "src/operator/daemons/pod/asleep.test.ts",
    [["stopped-daemon-is-raised", "has ended its Pod", "found.spec?.replicas === 0", "false"]],
  ),
  ...inFile("src/operator/reconciler/child-daemons/mirror-daemons.ts", mirrorTest, [
    [
      "mirror-goes-before-a-refusal",
      "Deployment stays",
      "act, [change], fields",
      "act, [], fields",
    ],
  ]),
  ...inFile(`${engine}/pod-refusal.ts`, mirrorTest, [
    ["other-selector-hides-a-refusal", "Deployment stays", "isUpdate && ", ""],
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
