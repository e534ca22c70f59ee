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
      "only once the purge is cancelled",
      "released === undefined",
      "true",
    ],
    [
      "released-to-another-namespace",
      "no other namespace gets the bucket of a bucketOwner",
      "return wait ?? chosen",
      "return chosen",
    ],
    ["released-to-a-guest", "a guest of the same namespace", "isNewGuest ?", "false ?"],
    ["released-refuses-a-guest", "a guest of another namespace", "if (!isShared)", "if (true)"],
  ]),
  ...inFile(`${claims}/reconcile.ts`, test, [
    [
      "released-binds-without-a-record",
      "waits although the record is deleted",
      "if (!isDone(taken)) return;",
      "",
    ],
  ]),
  ...inFile(`${claims}/take-released.ts`, test, [
    [
      "released-mark-outlives-a-guest",
      "a guest has bound while its record",
      "await removeReleaseMarks(act, gateway, owner.user_id, bucket);",
      "",
    ],
    [
      "released-mark-outlives-a-rollback",
      "bound under an earlier release",
      'tenure === "named" &&',
      "false &&",
    ],
    [
      "released-taken-during-a-purge",
      "waits if the record is deleted",
      '(await trendOf(pass, path, bucket)) === "mayBePurged"',
      "false",
    ],
    [
      "released-lets-an-owner-write",
      "a read-only bucketOwner",
      "marks.some(isGeneratedReleaseMark)",
      "true",
    ],
  ]),
  ...inFile("src/operator/rgw/owner-mark.ts", test, [
    [
      "released-mark-outlives-an-heir",
      "an earlier release has given",
      "return isGenerated ?",
      "return false ?",
    ],
    [
      "released-marks-of-all-buckets",
      "another one of its bucketOwner",
      "tag.endsWith(`/${marker}`)",
      "true",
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
    ["released-kept-during-a-purge", "only once that has stopped", "mayHaveGotPurge ?", "false ?"],
    [
      "released-owner-kept-during-a-purge",
      "Retain waits while the count",
      'trend === "mayBePurged"',
      'trend === "mayBePurged" && own !== undefined',
    ],
    [
      "released-forgets-a-withdrawn-force",
      "the force is withdrawn",
      "!released.isGenerated ||",
      "(!released.isGenerated && isDue) ||",
    ],
    ["released-behind-uploads", "uploads hide the purge", "(isAwaited ||", "(false ||"],
    [
      "released-mark-stays",
      "Retain waits while the count",
      "gateway, own); await setReleaseMark(act, gateway, released, false);",
      "gateway, own);",
    ],
  ]),
  ...inFile(`${claims}/released/reconcile.ts`, test, [
    ["released-in-a-recovery", "has paused it", "whyNot !== undefined", "false"],
    [
      "released-dropped-despite-volumes",
      "a volume holds up",
      'serving === "doomed"',
      'serving === "doomed" || serving.volumes.length > 0',
    ],
    ["released-of-another-operator", "does not watch", "namespace !== watchNamespace", "false"],
    [
      "released-before-its-claim",
      "finishes an interrupted",
      "await isStillReleasing(live, released)",
      "false",
    ],
  ]),
  ...inFile(
    "src/cli/diagnosis/problems/released-buckets.ts",
    "src/cli/diagnosis/problems/released-buckets.test.ts",
    [
      ["released-overdue-unnoticed", "no operator purges", "now > dueAt + patienceMs", "false"],
      ["released-warns-when-retained", "no operator purges", ".filter(isInDanger)", ""],
    ],
  ),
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
