import { inFile } from "../in-file.mjs";

const filesystem = "src/operator/kinds/ceph-filesystem";
const keys = "src/operator/daemons/keys";
const search = "test/search/keys.test.ts";
const ofPools = "src/operator/kinds/ceph-block-pool/mirroring.test.ts";

/** The guards before the loss of a peer, a key or a Secret. */
export const mutants = [
  ...inFile(`${keys}/decide.ts`, search, [
    [
      "key-ends-without-a-successor",
      "an MDS under any",
      "return restartsWith(successor, key) && listed?.podName === successor.metadata.name;",
      "return true;",
    ],
    [
      "key-ends-beside-a-crashed-successor",
      "an MDS under any",
      " || runningSince(successor) === undefined",
      "",
    ],
    [
      "key-ends-under-a-repair",
      "an MDS under any",
      " && listed === undefined && pods.every(hasEnded)",
      "",
    ],
    ["key-ends-under-a-client", "a client under any", " && hasOnlyNewPods(each)", ""],
    [
      "key-of-a-held-daemon-is-replaced",
      "an MDS under any",
      "heldBy(deployment) !== undefined",
      "false",
    ],
    [
      "key-is-replaced-after-any-restart",
      "an MDS under any",
      "? dropsDeadWithinMs :",
      "? reportsWithinMs :",
    ],
    ["key-of-a-gone-pod-stays", "a second fight", "timeMs < watchedMs", "true"],
    [
      "key-of-a-lock-out-is-lost",
      "an MDS under any",
      "restartsWith(spec?.template, pending)",
      "false",
    ],
  ]),
  ...inFile(`${keys}/plan-identity.ts`, search, [
    [
      "key-of-the-mons-is-stored-late",
      "locks the operator out",
      'if (facts.isAdminDue) actions.push("rotateAdmin");',
      'if (facts.isAdminDue) actions.unshift("rotateAdmin");',
    ],
    ["key-of-the-mons-misses-one", "locks the operator out", " && facts.areAllMonsInQuorum", ""],
  ]),
  ...inFile(`${keys}/former-process.ts`, `${keys}/lock-out.test.ts`, [
    [
      "former-process-needs-its-pod",
      "forced deletion",
      "pod === undefined || isLeftBehind",
      "pod !== undefined && isLeftBehind",
    ],
    [
      "former-process-without-a-quorum",
      "only just formed",
      "Math.max(startedAt, processes.quorumSince)",
      "startedAt",
    ],
  ]),
  ...inFile(`${keys}/tend-keys.ts`, `${keys}/lock-out.test.ts`, [
    ["former-successor-is-refused", "would be refused", "free.includes(daemon)", "true"],
    ["former-standby-stays", "a standby", 'action.type === "endSession"', "false"],
    [
      "former-process-is-a-repair",
      "copy without labels",
      "await act.live.list(Pod, { namespace: context.namespace, fields })",
      "[]",
    ],
  ]),
  ...inFile(
    "src/operator/cluster/keys/recover-admin-key.ts",
    "src/operator/cluster/keys/rotation.test.ts",
    [
      [
        "key-of-the-admin-is-always-read",
        "no rotation is due",
        "generation <= generationOf(identity.adminRecord)",
        "false",
      ],
    ],
  ),
  ...inFile(`${filesystem}/mirroring.ts`, `${filesystem}/mirroring.test.ts`, [
    [
      "peer-lost-by-a-starting-mgr",
      "starts just before the removal",
      "errorsOfOwnMgr.includes(first.code)",
      "false",
    ],
    ["peer-lost-by-a-dead-mgr", "dies just before the removal", "await osdUse(permit);", ""],
    [
      "peer-lost-by-one-error",
      "releases a healthy target",
      "return failureOf(removeFsPeer(permit, name, uuid), first.code);",
      "return first;",
    ],
    ["peer-lost-by-a-failover", "releases a healthy target", "uuid), first.code)", "uuid))"],
  ]),
  ...inFile("src/operator/kinds/ceph-block-pool/mirroring.ts", ofPools, [
    [
      "peer-loses-copies-to-init-only",
      "pool gets the mode init-only",
      'if (mode !== "init-only") return',
      'found = { ...found, info: { ...found.info, states: {} } };\n  if (mode !== "init-only") return',
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-block-pool-rados-namespace/mirroring.ts", ofPools, [
    [
      "peer-loses-a-shared-namespace",
      "another of its objects",
      "isShared ? done :",
      "false ? done :",
    ],
    [
      "peer-loses-copies-to-a-move",
      "another remoteNamespace",
      'info }, { request, ownership: { yes: "this object',
      'info: { ...info, states: {} } }, { request, ownership: { yes: "this object',
    ],
  ]),
  ...inFile("src/operator/pools/mirroring/tokens.ts", ofPools, [
    [
      "secret-of-a-peer-is-deleted",
      "lets no mirroring end",
      "isOwnedBy(secret, owner.uid) ? secret : undefined",
      "secret",
    ],
  ]),
  ...inFile(`${filesystem}/remove-mdss.ts`, `${filesystem}/remove.test.ts`, [
    ["secret-of-any-mds-is-deleted", "Secret of an MDS", " && isOwnedBy(secret, owner.uid)", ""],
  ]),
  ...inFile(
    "src/operator/kinds/ceph-client/reconcile.ts",
    "src/operator/kinds/ceph-client/client.test.ts",
    [
      [
        "secret-of-a-user-goes-with-a-clients",
        "own Secret that it owns",
        ".filter(({ type }) => type === secretType)",
        "",
      ],
    ],
  ),
  ...inFile(
    "src/operator/kinds/ceph-object-store-account/reconcile.ts",
    "src/operator/kinds/ceph-object-store-user/ownership.test.ts",
    [
      [
        "secret-of-a-user-goes-with-a-root-user",
        "name of its root user",
        "secret !== undefined && isOwnedBy(secret, owner.uid)",
        "secret !== undefined",
      ],
    ],
  ),
  ...inFile(
    "src/operator/daemons/keys/rotate-user-key.ts",
    "src/operator/cluster/keys/rotation.test.ts",
    [
      [
        "key-type-weakens-unasked",
        "weaker type only with a higher generation",
        'type === "aes256k" && cephxKeyType(key) !== "aes256k"',
        "type !== undefined && type !== cephxKeyType(key)",
      ],
    ],
  ),
  ...inFile(
    "src/operator/cluster/csi/first-key-type.ts",
    "src/operator/cluster/csi/key-types.test.ts",
    [
      [
        "key-type-despite-an-old-kernel",
        "have the type aes if one node",
        'nodes.every((node) => kernelHas(node, "aes256k"))',
        "true",
      ],
      [
        "key-type-despite-an-old-driver",
        "the driver is old",
        "return images.every(imageKnowsAes256k);",
        "return true;",
      ],
      [
        "key-type-despite-an-unknown-driver",
        "a driver of an unknown version",
        "classes.some(({ provisioner }) => !names.has(provisioner))",
        "false",
      ],
      [
        "key-type-unlike-the-other-users",
        "gets the type of the others",
        'keys.some(({ key }) => cephxKeyType(key) === "aes")',
        "false",
      ],
    ],
  ),
  ...inFile("src/operator/cluster/csi/decide.ts", "src/operator/cluster/keys/rotation.test.ts", [
    [
      "csi-keeps-no-earlier-user",
      "keep as many earlier ones",
      "prior.slice(settings.keptGenerations)",
      "prior",
    ],
  ]),
];
