import { inFile } from "../in-file.mjs";

const engine = "src/operator/daemons/rollout";
const cluster = "src/operator/cluster";
const released = "src/operator/reconciler/child-daemons/release-pods.test.ts";
const restarts = `${cluster}/drain/during-restarts.test.ts`;

/** The guards around Pods that cannot end, and around a drain beside a restart. */
export const mutants = [
  ...inFile(
    "src/operator/daemons/pod/stuck-pods.ts",
    "src/operator/daemons/pod/stuck-pods.test.ts",
    [
      ["stuck-pod-with-a-claim", "not with a PVC", " && !hasClaim", ""],
      ["stuck-pod-on-a-ready-node", "not on a Ready node", "!isNodeReady(node)", "true"],
      ["stuck-pod-before-its-time", "grace period", "return isOverdue(pod, now) && ", "return "],
    ],
  ),
  ...inFile(`${cluster}/dead-nodes/stuck-pods.ts`, released, [
    ["stuck-pod-of-a-mon-in-the-monmap", "in the monmap", " && !monmap.has(id)", ""],
    ["stuck-pod-of-an-osd", "mon is replaced", "appOf(pod) === apps.mon && ", ""],
  ]),
  ...inFile("src/operator/reconciler/child-daemons/release-pods.ts", released, [
    ["stuck-pod-wakes-nothing", "already waits", "if (!hasOnlyReleased ||", "if (true ||"],
    [
      "stuck-pod-wakes-for-ever",
      "changes no more",
      " && creationFailure(deployment) === undefined",
      "",
    ],
  ]),
  ...inFile(`${engine}/observe.ts`, released, [
    [
      "stuck-pod-holds-no-restart",
      "cannot be released",
      "hasPodToLose ? podInTheWay",
      "false ? podInTheWay",
    ],
  ]),
  ...inFile(`${engine}/decide.ts`, released, [
    ["stuck-pod-holds-a-revert", "gets a revert", "state.lacksPod === true", "false"],
  ]),
  ...inFile("src/operator/kinds/ceph-filesystem/remove.ts", released, [
    [
      "stuck-pod-has-an-mds",
      "file system keeps the data",
      "if (stuck !== undefined) return stuck;",
      "",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-filesystem/stuck-mdss.ts", released, [
    [
      "stuck-pod-has-a-pending-successor",
      "another network",
      "daemonRunsSince(pod) !== undefined",
      "true",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-object-store/gateways-left.ts", released, [
    [
      "stuck-pod-has-an-rgw",
      "store keeps the data",
      "mayListGateway(ceph.status, names.entity(name))",
      "false",
    ],
  ]),
  ...inFile(`${engine}/observe.ts`, `${engine}/observe.test.ts`, [
    [
      "eviction-leaves-a-daemon-back",
      "is being deleted is not back",
      "{ now, pods });",
      "{ now });",
    ],
  ]),
  ...inFile(`${cluster}/for-steps/close-budget.ts`, restarts, [
    ["eviction-after-a-stop", "no eviction follows", "if (!isOurs || ", "if (true || "],
    [
      "eviction-before-the-closing",
      "just before the budget closes",
      "if (!(await areAllThere(closed))) return false;",
      "",
    ],
    ["eviction-before-a-stop", "has deleted a Pod", "ready.has(metadata.uid)", "true"],
    ["eviction-in-the-budget-only", "only the budget shows", " && !(metadata.name in evicted)", ""],
  ]),
  ...inFile(`${cluster}/for-steps/close-budget.ts`, `${cluster}/drain/reopening.test.ts`, [
    ["eviction-beside-an-unanswered-stop", "gets no answer", "act.stopping.add(budget.app);", ""],
    [
      "eviction-before-a-late-stop",
      "can no longer arrive",
      "lateStopsEndIn(budget, now) > 0",
      "false",
    ],
    ["stop-beside-a-reopened-budget", "opens it again", "!isClosed(now)", "false"],
    [
      "pause-opens-a-users-budget",
      "a user has closed",
      "owner?.manager === applier.fieldManager",
      "owner",
    ],
  ]),
  ...inFile(`${engine}/is-restarting.ts`, restarts, [
    [
      "eviction-after-an-early-opening",
      "mon no eviction follows",
      "if (changed.length === 0)",
      "if (true)",
    ],
  ]),
  ...inFile(`${cluster}/drain/check-decision.ts`, restarts, [
    [
      "eviction-of-a-second-osd",
      "osd no eviction follows",
      "!(await mayReopen(world, act, budget, areOsdsDone))",
      "false",
    ],
  ]),
  ...inFile("src/operator/pools/ensure-pool.ts", restarts, [
    [
      "min-size-during-a-restart",
      "while an OSD is being restarted",
      "(await pass.restartsOsd?.()) === true",
      "false",
    ],
  ]),
  ...inFile(`${cluster}/osd/rollout/roll-out.ts`, restarts, [
    [
      "min-size-after-a-restart",
      "goes before the restart",
      "if (rising !== undefined)",
      "if (false)",
    ],
  ]),
];
