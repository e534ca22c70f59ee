import { inFile } from "../in-file.mjs";

const engine = "src/operator/daemons/rollout";
const degraded = "test/degraded/degraded.test.ts";
const store = "src/operator/kinds/ceph-object-store";
const mons = "src/operator/cluster/mon";
const broken = "src/operator/cluster/pods/broken-osds";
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
  ...inFile(`${engine}/older-fault.ts`, `${engine}/older-fault.test.ts`, [
    ["bad-change-passes-for-an-old-fault", "others lack", "? isUnderWay :", "? false :"],
  ]),
  ...inFile(`${engine}/outage-cause.ts`, `${engine}/older-fault.test.ts`, [
    [
      "last-mon-fails-unnoticed",
      "since its change",
      "return followsChange ? {",
      "return false ? {",
    ],
    ["creation-counts-as-a-change", "is new", "!change.isFirst &&", ""],
    [
      "fix-hides-a-bad-change",
      "followed a change",
      "followsChange && !haveOthersGoneOn(change.at)",
      "false",
    ],
    ["doubt-passes-for-an-old-fault", "may not read", '"other" : "unknown"', '"other" : "other"'],
    ["revert-hides-a-bad-change", "followed a revert", "isLast || isNextDated", "true"],
    [
      "dead-node-passes-for-a-change",
      "a dead node",
      "isOnLostNode && (lacksChange || !isUnchanged)",
      "false",
    ],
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
      '[noOsdIsBroken, ["running"]]',
      "[noOsdIsBroken, []]",
    ],
    [
      "broken-osd-holds-the-network",
      "new network settings",
      " && orderedPartOf({ wanted, found }) === undefined",
      "",
    ],
    [
      "held-osd-holds-a-revert",
      "has the label",
      " || (await wouldRevert(act, { wanted, found }))",
      "",
    ],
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
  ...inFile(`${engine}/older-fault.ts`, `${broken}.test.ts`, [
    [
      "dead-disk-holds-the-mons",
      "soon after a change",
      " || hasSurvivor(serving, cause.changedAt)",
      "",
    ],
    ["dead-disk-holds-a-begun-edit", "had begun", "= hasNoFurtherEdit || ", "= "],
    ["dead-node-holds-the-mons", "node that has died", " || hasLostNode(found, seen)", ""],
    ["quota-holds-its-remedy", "frees the quota", " || creationFailure(found) !== undefined", ""],
    ["full-node-holds-its-remedy", "makes room", "isUnschedulable || ", ""],
    [
      "broken-osd-holds-a-revert",
      "a revert reaches",
      'if (cause.type !== "latestChange" && cause.type !== "earlierChange") return [];',
      'if (cause.type === "unknown") return [{ daemon, isStarting: false, changedAt: seen.now }]; if (!("changedAt" in cause)) return [];',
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
