import { inFile } from "../in-file.mjs";

const ofStores = "src/operator/kinds/ceph-object-store/remove.test.ts";
const ofZones = "src/operator/kinds/ceph-object-zone/remove.test.ts";
const ofBuckets = "src/operator/rgw/zone-buckets.test.ts";
const users = "src/operator/kinds/ceph-object-store-user";
const claims = "src/operator/kinds/object-bucket-claim";
const ofLocks = `${claims}/versioning.test.ts`;

/**
 * The guards that say which pools, RADOS namespaces, buckets and keys go with an object of RGW, and
 * what still needs them.
 */
export const mutants = [
  ...inFile("src/operator/rgw/zone-pools.ts", ofStores, [
    [
      "rgw-purges-foreign-namespaces",
      "purges no RADOS namespace",
      "(place) => place.startsWith(`${poolOf(place)}:${zone.name}.`)",
      '(place) => place.includes(":")',
    ],
    [
      "rgw-deletes-an-earlier-data-pool",
      "of a missing dataPool",
      "givenPool(spec.dataPool) ? [",
      "true ? [",
    ],
    [
      "rgw-deletes-earlier-metadata-pools",
      "of a missing metadataPool",
      "const metadata = givenPool(spec.metadataPool) ?",
      "const metadata = true ?",
    ],
    [
      "rgw-deletes-a-pool-of-cephfs",
      "CephFS uses too",
      ' || "cephfs" in pool.application_metadata',
      "",
    ],
    [
      "rgw-root-ignores-new-stores",
      "has no zone yet",
      "users.some(({ metadata }) => metadata.deletionTimestamp === undefined) || ",
      "",
    ],
    [
      "rgw-root-ignores-its-age",
      "older than the store",
      "!isCreatedSince(world.object, pool.create_time)",
      "false",
    ],
  ]),
  ...inFile("src/operator/rgw/zone-pools.ts", ofZones, [
    [
      "rgw-ignores-guests-by-spec",
      "waits for CephObjectStore: .guest",
      "[...managers, ...guests]",
      "managers",
    ],
  ]),
  ...inFile("src/operator/rgw/zone-pools.ts", ofBuckets, [
    [
      "rgw-root-ignores-other-pools",
      "keeps an unreadable",
      ': "rgw" in pool.application_metadata,',
      ": false,",
    ],
    [
      "rgw-root-unread-is-empty",
      "keeps an unreadable",
      '(await isCountedEmpty(pass, root)) ? "empty"',
      'true ? "empty"',
    ],
  ]),
  ...inFile("src/operator/rgw/zone-buckets.ts", ofBuckets, [
    [
      "rgw-takes-unlisted-for-empty",
      "keep a master zone",
      "!(await isCountedEmpty(pass, pool))",
      "false",
    ],
    ["rgw-overlooks-buckets-in-own-pools", "are sought", "`${name}.rgw.meta:root`, ", ""],
    [
      "rgw-overlooks-buckets-in-shared-pools",
      "are sought",
      "shared && `${shared}:${name}.meta.root`, ",
      "",
    ],
    ["rgw-overlooks-buckets-of-the-zone", "are sought", ", zone?.domain_root", ""],
  ]),
  ...inFile("src/operator/kinds/ceph-object-store/remove.ts", ofStores, [
    [
      "rgw-store-ignores-a-left-pod",
      "Pod of an RGW",
      "await gatewaysLeft(world, act)",
      "undefined",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-object-store/remove.ts", ofBuckets, [
    [
      "rgw-store-takes-unread-for-empty",
      "until it is forced",
      'if (type === "unreadable") return undefined;',
      'if (type === "unreadable") return [];',
    ],
  ]),
  ...inFile(
    "src/operator/kinds/ceph-object-store/remove.ts",
    "src/operator/rgw/stores-of-a-zone.test.ts",
    [
      [
        "rgw-store-ignores-users",
        "not in the cache yet",
        "[...users, ...accounts, ...claims]",
        "[...accounts, ...claims]",
      ],
      [
        "rgw-store-ignores-accounts",
        "not in the cache yet",
        "[...users, ...accounts, ...claims]",
        "[...users, ...claims]",
      ],
    ],
  ),
  ...inFile("src/operator/kinds/ceph-object-zone/remove.ts", ofZones, [
    [
      "rgw-zone-purges-preserved-namespaces",
      "preserves that",
      "spec.sharedPools?.preserveRadosNamespaceDataOnDelete === true",
      "false",
    ],
    [
      "rgw-zone-leaves-as-the-master",
      "for a preserved zone",
      " && found.view.group.master_zone !== found.view.zone.id",
      "",
    ],
    [
      "rgw-zone-takes-unread-for-empty",
      "where its buckets are",
      "return bucketDependents(undefined);",
      "return [];",
    ],
    [
      "rgw-zone-deletes-pools-of-a-store",
      "pools of its name to a store",
      "await isNameOfStore(live, namespace, name)",
      "false",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-object-zone/remove.ts", ofBuckets, [
    [
      "rgw-zone-takes-originals-for-copies",
      "keep a master zone",
      " && group.master_zone !== zone.id",
      "",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-object-zone-group/remove.ts", ofZones, [
    [
      "rgw-zonegroup-ignores-its-objects",
      "waits for its CephObjectZones",
      "spec.zoneGroup === name",
      "false",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-object-realm/remove.ts", ofZones, [
    [
      "rgw-realm-ignores-its-objects",
      "waits for its CephObjectZones",
      "spec.realm === name",
      "false",
    ],
  ]),
  ...inFile(
    "src/operator/kinds/ceph-bucket-topic/remove.ts",
    "src/operator/kinds/ceph-bucket-notification/notification.test.ts",
    [
      [
        "rgw-topic-ignores-notifications",
        "deletion waits for the notification",
        "spec.topic === name",
        "false",
      ],
    ],
  ),
  ...inFile(
    "src/operator/kinds/ceph-object-store-account/remove.ts",
    `${users}/ownership.test.ts`,
    [
      [
        "rgw-account-is-emptied-unforced",
        "just after the check",
        "if (isForced(object)) for",
        "for",
      ],
      [
        "object-lock-holds-no-account",
        "one has object lock",
        "lockedBuckets(givenUp,",
        "lockedBuckets([],",
      ],
    ],
  ),
  ...inFile("src/operator/rgw/locked-buckets.ts", ofLocks, [
    ["object-lock-is-purged", "just after the check", "if (!mayHaveLock(bucket))", "if (true)"],
    [
      "object-lock-is-absent-in-doubt",
      "waits in doubt",
      "object_lock_enabled !== false",
      "object_lock_enabled === true",
    ],
  ]),
  ...inFile(`${claims}/remove.ts`, ofLocks, [
    [
      "object-lock-holds-no-claim",
      "even if it is forced",
      "lockedBuckets([bucket],",
      "lockedBuckets([],",
    ],
  ]),
  ...inFile(`${claims}/versioning.ts`, ofLocks, [
    [
      "object-lock-is-missed-by-its-owner",
      "asks as the owner",
      "object_lock_enabled: lock !== undefined",
      "object_lock_enabled: false",
    ],
  ]),
  ...inFile(`${claims}/reconcile.ts`, ofLocks, [
    [
      "object-lock-comes-after-the-keys",
      "hold back the Secret",
      "!isDone(versioning, topics) &&",
      "false &&",
    ],
  ]),
  ...inFile(
    "src/operator/kinds/ceph-object-store-account/remove.ts",
    `${users}/store-user.test.ts`,
    [["rgw-account-ignores-users-of-iam", "made through IAM", "count: others.length", "count: 0"]],
  ),
  ...inFile(`${users}/reconcile.ts`, `${users}/store-user.test.ts`, [
    [
      "rgw-user-loses-wanted-keys",
      "first of its keys|keeps its keys until",
      "!given.keys.some((each) => each.accessKey === accessKey)",
      "true",
    ],
  ]),
  ...inFile(`${claims}/purge-request.ts`, `${claims}/claim.test.ts`, [
    [
      "rgw-claim-deletes-a-retained-bucket",
      "sets its ObjectBucket to Retain",
      'source.reclaimPolicy !== "Delete"',
      "false",
    ],
  ]),
  ...inFile(`${claims}/remove.ts`, `${claims}/claim.test.ts`, [
    [
      "rgw-claim-removes-an-owner",
      "sets its ObjectBucket to Retain",
      "if (!hasBucket) return",
      "return",
    ],
  ]),
];
