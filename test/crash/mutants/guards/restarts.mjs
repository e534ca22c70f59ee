import { inFile } from "../in-file.mjs";

const engine = "src/operator/daemons/rollout";
const osds = "src/operator/cluster/osd/rollout";
const version = "src/operator/cluster/version";
const mons = "src/operator/cluster/mon";
const removal = "src/operator/cluster/osd/remove-dead";
const months = "test/crash/properties/months.test.ts";

/** The guards that keep a daemon running unless Kubernetes can start it again. */
export const mutants = [
  ...inFile(`${version}/decide.ts`, "src/operator/hazards/mount-rules.test.ts", [
    [
      "release-that-loses-writes",
      "waits while a kernel",
      "question.hazard !== undefined && isNewRelease(wanted, daemons)",
      "false",
    ],
  ]),
  ...inFile(`${version}/trial.ts`, `${version}/trial.test.ts`, [
    [
      "release-beside-a-failed-node",
      "is switched off",
      "job !== undefined && hasFailedItself(job, world.pods)",
      "false",
    ],
    [
      "release-beside-a-node-that-is-down",
      "waits for a node",
      "context.spec.upgrade.continueUnhealthy ? trial.down.length : 0",
      "trial.down.length",
    ],
    [
      "restart-pulls-everywhere-at-once",
      "five nodes",
      "mostAtOnce(nodes.length) - begun.length",
      "99",
    ],
  ]),
  ...inFile("src/operator/daemons/image/image-trial.ts", `${version}/trial.test.ts`, [
    ["release-despite-a-failed-trial", "reaches no mon while", "job.status?.succeeded &&", ""],
    [
      "release-tried-with-another-image",
      "is tried again where",
      "succeeded && requestedImageOf(job) === image",
      "succeeded",
    ],
  ]),
  ...inFile(`${engine}/guards.ts`, months, [
    ["restart-on-a-node-without-the-image", "cannot pull", "if (hasOwnImage)", "if (true)"],
  ]),
  ...inFile(`${engine}/roll-out.ts`, `${version}/trial.test.ts`, [
    ["untried-image-while-away", "only lacks its node", "incurable.has(state.daemon)", "false"],
  ]),
  ...inFile(`${engine}/incurable.ts`, `${version}/trial.test.ts`, [
    [
      "cure-awaits-the-trial",
      "although its node has not",
      " || !(node.isFailing || lacksNode)",
      "",
    ],
    ["cure-with-a-failing-image", "no part of a cure", "node.isFailing || lacksNode", "lacksNode"],
    [
      "cure-withholds-other-changes",
      "no part of a cure",
      'withPresentImage.lacks === "template"',
      "false",
    ],
  ]),
  ...inFile(`${engine}/decide.ts`, `${version}/trial.test.ts`, [
    [
      "failing-image-for-an-osd-that-is-out",
      "that is out, while",
      "holds: keepsImage,",
      "holds: () => false,",
    ],
  ]),
  ...inFile(`${engine}/decide.ts`, `${engine}/decide.test.ts`, [
    ["failing-image-for-a-halted-osd", "whose image cannot", "state.isIncurable !== true &&", ""],
  ]),
  ...inFile(`${version}/trial.ts`, `${version}/trial.test.ts`, [
    [
      "trial-forgets-its-failure",
      "fails to run it",
      "first === undefined || !hasFailedItself(first, world.pods)",
      "true",
    ],
    [
      "trial-below-a-limit-range",
      "refuses small ones",
      "if (refusal === undefined) return true;",
      "return true;",
    ],
  ]),
  ...inFile(`${version}/jobs.ts`, `${version}/trial.test.ts`, [
    ["trial-fails-by-a-drain", "drain evicts", " || wasInterrupted(job, world.pods)", ""],
  ]),
  ...inFile(`${version}/step.ts`, `${version}/trial.test.ts`, [
    ["version-job-of-a-mistyped-image", "leaves no Job behind", "if (isAbandoned)", "if (false)"],
  ]),
  ...inFile("src/operator/daemons/trouble/pod-trouble.ts", `${version}/trial.test.ts`, [
    ["reboot-counts-as-a-crash", "after a reboot", "&& !awaitsRestart", ""],
  ]),
  ...inFile(`${engine}/pod-refusal.ts`, `${osds}/limits.test.ts`, [
    ["restart-without-a-replica-set", "only so many", "present.some(isReady)", "false"],
    ["revert-needs-a-replica-set", "needs no further one", "present.some(isReady)", "true"],
  ]),
  ...inFile(`${mons}/decide.ts`, `${mons}/lost-mon.test.ts`, [
    ["mon-lost-by-a-refused-pod", "Pod is refused", "if (isOnlyRefused)", "if (false)"],
  ]),
  ...inFile(`${mons}/observe.ts`, `${mons}/on-request.test.ts`, [
    ["mon-known-before-it-joins", "has just joined", "hasRunLong && !isMapNew", "hasRunLong"],
  ]),
  ...inFile(`${removal}.ts`, `${removal}.test.ts`, [
    ["purge-for-a-webhooks-crash", "on a disk that waits", "ownInitContainers.has(name)", "true"],
    [
      "purge-behind-a-webhooks-container",
      "on a PVC that waits",
      "haveSidecarsWorked(pod, world.now)",
      "true",
    ],
  ]),
  ...inFile(`${engine}/fit-quotas.ts`, months, [
    [
      "restart-beyond-a-quota",
      "a quota that appears",
      "if (short !== undefined) {",
      "if (false) {",
    ],
  ]),
  ...inFile(`${engine}/pod-refusal.ts`, months, [
    ["restart-with-an-invalid-pod", "a LimitRange that", '/" is invalid: |Priority', "/Priority"],
  ]),
  ...inFile(`${engine}/fit-quotas.ts`, `${engine}/pod-refusal.test.ts`, [
    [
      "restart-ignores-the-sum-of-a-batch",
      "must fit a quota together",
      "+ others + increase",
      "+ increase",
    ],
    ["restart-counts-on-freed-quota", "no daemon counts on", "Math.max(0, increase)", "increase"],
  ]),
  ...inFile(`${engine}/pod-refusal.ts`, `${engine}/pod-refusal.test.ts`, [
    [
      "restart-despite-a-refused-replica-set",
      "once a ReplicaSet",
      "|| refusesReplicaSet(why, seen)",
      "",
    ],
    [
      "restart-trusts-unread-quotas",
      "missing permission for resourcequotas",
      "list(ResourceQuota, { namespace: seen.context.namespace })",
      "list(ResourceQuota, { namespace: seen.context.namespace }).catch(() => [])",
    ],
    ["restart-before-a-new-quota", "waits for the status", "...waiting,", ""],
    ["restart-despite-an-unknown-use", "whose use is unknown", "|status unknown for quota", ""],
  ]),
  ...inFile("src/operator/daemons/pod/quota-use.ts", `${engine}/pod-refusal.test.ts`, [
    ["restart-before-a-lower-quota", "was lowered", "amountOf(hard) < amountOf(inEffect)", "false"],
  ]),
  ...inFile(`${engine}/decide.ts`, `${engine}/decide.test.ts`, [
    ["restart-of-all-halted-osds", "changes one of those", "halted.slice(0, 1)", "halted"],
    [
      "restart-before-the-first-runs",
      "until the first stays",
      "before.some(({ serves }) => serves)",
      "false",
    ],
    ["restart-takes-a-kept-pod", "leaves a halted one", "state.keepsPod !== true &&", ""],
    [
      "restart-frees-quota-beside-a-lost-one",
      "offers none of those",
      "awaited.every(",
      "awaited.some(",
    ],
  ]),
  ...inFile(`${osds}/roll-out.ts`, `${osds}/halted.test.ts`, [
    [
      "restart-trusts-a-silent-kubelet",
      "no longer reports",
      "named(world.nodes, pod.spec?.nodeName).some(isNodeReady)",
      "true",
    ],
  ]),
  ...inFile(`${osds}/roll-out.ts`, `${osds}/limits.test.ts`, [
    [
      "restart-frees-quota-unasked",
      "stops no OSD that PGs need",
      "!mustAsk && upgrade.skipChecks",
      "upgrade.skipChecks",
    ],
  ]),
  ...inFile(`${osds}/brake.ts`, `${osds}/brake.test.ts`, [
    ["sleep-hides-lost-osds", "examines the lost ones", ", ...unmanagedDown(world, osds.dump)", ""],
    ["fix-passes-for-a-revert", "five edits that cure no", "!reverts.has(daemon)", "false"],
    ["revert-waits-for-held-osds", "are held by a user", " && !reverts.has(daemon)", ""],
  ]),
  ...inFile(`${engine}/decide.ts`, `${engine}/decide.test.ts`, [
    ["correction-awaits-its-turn", "a correction at once", "failing.length >= 2", "false"],
  ]),
  ...inFile(`${osds}/roll-out.ts`, `${osds}/brake.test.ts`, [
    [
      "restart-brake-withholds-a-cure",
      "does not hold back",
      "asked.states.some(awaitsCure)",
      "false",
    ],
  ]),
  ...inFile(
    "src/operator/cluster/drain/budgets.ts",
    "src/operator/cluster/drain/refused-pods.test.ts",
    [
      [
        "drain-misses-a-refused-mgr",
        "another mgr",
        'missedPods("maxUnavailable", mgrs, world.pods)',
        "0",
      ],
    ],
  ),
  ...inFile(
    "src/operator/daemons/pod/budget.ts",
    "src/operator/cluster/drain/refused-pods.test.ts",
    [
      [
        "drain-misses-a-refused-mon",
        "another mon",
        "&& creationFailure(deployment) === undefined",
        "",
      ],
    ],
  ),
];
