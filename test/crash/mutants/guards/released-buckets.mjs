import { inFile } from "../in-file.mjs";

const claims = "src/operator/kinds/object-bucket-claim";
const test = `${claims}/released/released.test.ts`;

/** The guards of the hour by which a bucket with objects outlives its claim. */
export const mutants = [
  ...inFile(`${claims}/remove.ts`, test, [
    ["released-never", "five seconds after", "await getsAnHour(world, act, bucket)", "false"],
    ["released-during-a-purge", "no longer forced", "if (!isPurging) return", "return"],
    [
      "released-despite-a-late-retain",
      "withdraws an interrupted",
      "!isReleased && !source.isShared",
      "false",
    ],
  ]),
  ...inFile(`${claims}/release.ts`, test, [
    [
      "released-without-its-crd",
      "CRD of the ObjectBuckets",
      '!error.message.includes("definition is terminating")',
      "true",
    ],
  ]),
  ...inFile(`${claims}/choose-user.ts`, test, [
    [
      "released-binds-during-a-purge",
      "only once that has stopped",
      "released === undefined",
      "true",
    ],
    [
      "released-to-another-namespace",
      "no other namespace gets the bucket of a bucketOwner",
      "return wait ?? chosen",
      "return chosen",
    ],
  ]),
  ...inFile("src/operator/rgw/owner-mark.ts", test, [
    [
      "released-mark-outlives-an-heir",
      "an earlier release has given",
      "return isGenerated ?",
      "return false ?",
    ],
  ]),
  ...inFile(`${claims}/released/observe.ts`, test, [
    [
      "released-ignores-retain",
      "ObjectBucket says Retain",
      'spec.reclaimPolicy !== "Delete"',
      "false",
    ],
    [
      "released-ignores-its-class",
      "StorageClass says Retain",
      'storageClass?.reclaimPolicy === "Retain"',
      "false",
    ],
  ]),
  ...inFile(`${claims}/released/decide.ts`, test, [
    ["released-without-claims", "CRD of the claims is gone", "seen.isCrdDeleted", "false"],
    ["released-under-a-claim", "a restored ObjectBucket", "seen.isBound", "false"],
    [
      "released-ignores-its-heir",
      "apps/two gets the bucket",
      "seen.awaitedIn.includes(released.claim.namespace)",
      "false",
    ],
    ["released-although-awaited", "another namespace waits", "seen.awaitedIn.length > 0", "false"],
    ["released-of-a-stranger", "has another owner", "!owns(seen.user, seen.bucket)", "false"],
    [
      "released-after-a-restore",
      "before a restore of etcd",
      "!hasMark(user, releaseMark(released.claim.uid, released))",
      "false",
    ],
    [
      "released-after-a-hand-over",
      "has handed its user over",
      "!released.isGenerated ||",
      "true ||",
    ],
  ]),
  ...inFile(`${claims}/released/step.ts`, test, [
    ["released-too-early", "and not before", "world.now >= released.dueAt", "true"],
    ["released-follows-the-name", "another marker", "bucket.marker !== released.bucketId", "false"],
    [
      "released-trusts-the-cache",
      "not its cache",
      "observeObjections(act.live",
      "observeObjections(act.kube",
    ],
    ["released-despite-a-lock", "it has object lock", "lockedBuckets([bucket], wayToKeep)", "[]"],
    [
      "released-removes-an-owner",
      "leaves a bucketOwner",
      "released.isGenerated && isStill",
      "isStill",
    ],
    [
      "released-removes-a-user-in-use",
      "another marker",
      "() => bucketsOf(act.ceph, gateway, released.user)",
      "nothing",
    ],
    [
      "released-kept-during-a-purge",
      "only once that has stopped",
      "mayHaveGotPurge && !",
      "false && !",
    ],
    [
      "released-mark-stays",
      "a bucketOwner that a claim has taken",
      "gateway, own); await setReleaseMark(act, gateway, released, false);",
      "gateway, own);",
    ],
  ]),
  ...inFile(`${claims}/released/reconcile.ts`, test, [
    ["released-in-a-recovery", "has paused it", "whyNot !== undefined", "false"],
    ["released-of-another-operator", "does not watch", "namespace !== watchNamespace", "false"],
    [
      "released-before-its-claim",
      "finishes an interrupted",
      "await isStillReleasing(live, released)",
      "false",
    ],
  ]),
  ...inFile(
    "src/cli/commands/recover/cancel/cancel.ts",
    "src/cli/commands/recover/cancel/cancel.test.ts",
    [
      [
        "released-after-a-cancellation",
        "gone already",
        "await retainReleased(kube, namespace);",
        "",
      ],
    ],
  ),
];
