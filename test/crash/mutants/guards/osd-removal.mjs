import { inFile } from "../in-file.mjs";

const cluster = "src/operator/cluster";
const removal = `${cluster}/osd/removal`;
const deletion = `${cluster}/deletion`;
const pythonTests = "src/operator/scripts/unittest.test.ts";

/** The guards of the steps that end an OSD or a cluster, before and beside the gate. */
export const mutants = [
  ...inFile(`${removal}/decide.ts`, `${removal}/decide.test.ts`, [
    ["removal-goes-on-unasked", "the next action", "if (requested === undefined)", "if (false)"],
    ["removal-of-an-osd-that-is-in", "the next action", "if (inCeph.isIn)", "if (false)"],
    [
      "removal-destroys-what-may-start",
      "the next action",
      'if (!isScaledDown) return "stopIfSafe";',
      "",
    ],
    ["removal-destroys-under-a-pod", "the next action", "inCeph.isUp || hasPod", "inCeph.isUp"],
    ["removal-wipes-what-may-start", "the next action", 'if (!isScaledDown) return "stop";', ""],
    ["removal-wipes-under-a-pod", "the next action", 'if (hasPod) return "awaitStop";', ""],
    [
      "removal-ends-before-the-wipe",
      "the next action",
      'job.state === "complete"',
      'job.state !== "suspended"',
    ],
  ]),
  ...inFile(`${removal}/step.ts`, `${removal}/removal.test.ts`, [
    [
      "removal-purges-a-successor",
      "does not purge a new OSD",
      'each.osd === osd.id && each.state.includes("destroyed")',
      "each.osd === osd.id",
    ],
    [
      "removal-stops-an-osd-with-data",
      "nowhere else to go",
      "!(await mayStop(world, act, osd.id, known?.up === 1))",
      "false",
    ],
    [
      "removal-stops-the-source-of-a-recovery",
      "keeps it running",
      " && !pgs.some(({ state_name }) => mayNeedFormerOsd(state_name))",
      "",
    ],
    ["removal-deletes-migrating-claims", "on claims in place", ' && begun.goal !== "migrate"', ""],
    ["migration-beside-a-missing-osd", "names the id that it waits for", " && input.isWhole", ""],
  ]),
  ...inFile(`${removal}/step.ts`, `${removal}/migration.test.ts`, [
    ["migration-with-unclean-pgs", "a PG lacks a copy", " && areClean", ""],
    ["migration-without-a-mgr", "no mgr reports", " && hasMgr(world) && ", " && "],
    [
      "migration-beside-an-osd-that-is-out",
      "an OSD is out",
      "deployed.every(({ id }) => serving.has(id)) && ",
      "",
    ],
    ["migration-by-the-cache", "which the cache lacks", "others.length > 0 || ", ""],
    [
      "removal-of-an-unmanaged-osd",
      "excluded from reconciliation",
      "world.unmanaged.has(`osd.${osd.id}`) ? undefined : ",
      "",
    ],
  ]),
  ...inFile(`${removal}/request.ts`, `${removal}/removal.test.ts`, [
    [
      "removal-by-any-annotation",
      "own id in the annotation",
      "(each) => each === value",
      "() => true",
    ],
    [
      "migration-of-an-unselected-disk",
      "would get no new one",
      "const layouts = selectedLayouts(world, looks, osd);",
      "const layouts = offeredLayouts(looks, osd);",
    ],
  ]),
  ...inFile(`${removal}/request.ts`, `${removal}/request.test.ts`, [
    ["migration-of-an-invalid-set", "an OSD on claims stays", " && set.count > 0", ""],
    [
      "migration-without-a-key-store",
      "an OSD on claims stays",
      'security.keyStore.type === "unusable"',
      "false",
    ],
  ]),
  ...inFile(`${removal}/request.ts`, `${removal}/migration.test.ts`, [
    ["migration-unconfirmed", "without its confirmation", "storage.migrates.encryption && ", ""],
  ]),
  ...inFile(
    "src/operator/reconciler/deletion/gate-osd.ts",
    "src/operator/reconciler/deletion/gate-osd.test.ts",
    [
      [
        "removal-takes-a-refusal-for-yes",
        "if Ceph refuses",
        '"EAGAIN")) return false;',
        '"EAGAIN")) return true;',
      ],
      [
        "removal-takes-any-answer-for-yes",
        "needs its data",
        ".safe_to_destroy.includes(id)",
        " !== undefined",
      ],
    ],
  ),
  ...inFile(
    "src/cli/commands/osd-removal/read-options.ts",
    "src/cli/commands/osd-removal/read-options.test.ts",
    [
      [
        "removal-forced-by-any-value",
        "force only with",
        'consents.includes(given["force-osd-removal"] ?? "")',
        'given["force-osd-removal"] !== "false"',
      ],
    ],
  ),
  ...inFile("src/operator/daemons/rollout/guards.ts", `${cluster}/osd/claims/claims.test.ts`, [
    [
      "restart-ends-a-deleted-claim",
      "keeps a deleted claim",
      '[keepsNoDeletedClaim, [...withNewPod, "stop"]],',
      "",
    ],
  ]),
  ...inFile(`${cluster}/osd/rollout/require-release.ts`, `${cluster}/version/upgrade.test.ts`, [
    [
      "release-required-of-an-osd-that-is-down",
      "does not require the new release",
      "osd.in === 1 && osd.up === 0",
      "false",
    ],
  ]),
  ...inFile(
    "src/operator/daemons/pod/job-container.ts",
    "src/operator/daemons/pod/job-container.test.ts",
    [
      [
        "sidecar-answers-for-a-wipe",
        "only its sidecar has succeeded",
        ".find(isJobContainer)",
        ".at(0)",
      ],
      ["failed-wipe-counts-as-an-answer", "will be restarted", "end?.exitCode === 0", "end"],
    ],
  ),
  ...inFile(`${deletion}/plan-cleanup.ts`, `${deletion}/plan-cleanup.test.ts`, [
    ["cleanup-beside-daemons", "when its last Pod is gone", " && isQuiet(host)", ""],
    [
      "cleanup-before-a-daemon-lands",
      "may run anywhere",
      "bound === undefined ? object.metadata.deletionTimestamp === undefined :",
      "",
    ],
  ]),
  ...inFile(`${deletion}/cleanup.ts`, `${deletion}/cleanup.test.ts`, [
    [
      "cleanup-of-unmanaged-daemons",
      "excluded from reconciliation",
      "world.unmanaged.size > 0",
      "false",
    ],
    [
      "cleanup-without-an-identity",
      "identity is lost",
      "plan.create.length > 0 && identity === undefined",
      "false",
    ],
  ]),
  ...inFile(`${deletion}/cleanup.ts`, `${deletion}/claims.test.ts`, [
    ["cleanup-of-a-users-claim", "keeps a user's claim", " || (mon === undefined && !isOfSet)", ""],
  ]),
  ...inFile(`${deletion}/step.ts`, `${cluster}/reconcile-external.test.ts`, [
    ["cleanup-of-an-external-cluster", "wipes no node", " && !isExternal(cluster)", ""],
  ]),
  ...inFile(`${deletion}/step.ts`, `${deletion}/deletion.test.ts`, [
    [
      "cleanup-despite-unknown-dependents",
      "dependents are unknown",
      "dependentObjects(live, kind, namespace))",
      "dependentObjects(live, kind, namespace).catch(() => []))",
    ],
    [
      "cleanup-takes-unread-jobs-for-none",
      "whether the clean-up has started",
      "if (missingRight(error) === undefined) throw error;",
      "",
    ],
  ]),
  ...inFile("src/operator/scripts/clean_host.py", pythonTests, [
    [
      "py-cleans-any-unfinished-osd",
      "without an fsid",
      'return found.get("osd_uuid") in uuids or',
      "return True or",
    ],
    [
      "py-cleans-below-any-view",
      "no LUKS header",
      "lambda: header_of(lower) is not None",
      "lambda: True",
    ],
  ]),
  ...inFile("src/operator/scripts/clean_host.py", `${deletion}/clean-host.test.ts`, [
    [
      "py-cleans-the-folder-of-a-foreign-mon",
      "names the cluster's folders",
      'return "foreignMon"',
      "return None",
    ],
    [
      "py-cleans-a-store-without-an-owner",
      "names the cluster's folders",
      'return "unknownOwner"',
      "return None",
    ],
  ]),
  ...inFile("src/operator/scripts/lvm.py", pythonTests, [
    [
      "py-cleans-foreign-volumes",
      "only the logical volumes",
      'own = [each for each in lvm.volumes if each.tags.get("cluster_fsid") == WANTED["fsid"]]',
      "own = lvm.volumes",
    ],
  ]),
  ...inFile("src/operator/scripts/wipe_osd.py", pythonTests, [
    [
      "py-wipes-the-volume-of-a-living-osd",
      "logical volume of an OSD that",
      "== UUID, is_destroyed)",
      "== UUID, lambda: True)",
    ],
    [
      "py-deletes-the-passphrase-of-a-living-osd",
      "passphrase in Vault",
      "are_wiped, is_destroyed)",
      "are_wiped, lambda: True)",
    ],
    [
      "py-wipes-a-claim-with-another-osd",
      "claim with another OSD",
      "return has_label(volume)",
      "return True",
    ],
  ]),
  ...inFile("src/operator/scripts/prepare_claim.py", pythonTests, [
    [
      "py-takes-a-claim-that-lost-its-header",
      "lost its LUKS header",
      'if osd["uuid"] in own and has_run(cluster, osd):',
      "if False:",
    ],
  ]),
  {
    name: "migration-takes-a-stopped-osd",
    what: "a migration begins with an OSD that a user has stopped, although copies are missing",
    file: "src/operator/cluster/osd/removal/step.ts",
    find: 'scaledDown(deployment)?.by === "operator"',
    put: "scaledDown(deployment) !== undefined",
    test: "src/operator/cluster/osd/removal/migration.test.ts",
    named: "that a user has stopped",
  },
  {
    name: "migration-loses-its-id",
    what: "after the loss of its Job, a wiped disk gets a new OSD before its id is free",
    file: "src/operator/cluster/osd/reuse.ts",
    find: 'scaledDown(deployment)?.by === "operator"',
    put: "false",
    test: "src/operator/cluster/osd/removal/migration.test.ts",
    named: "already wiped",
  },
];
