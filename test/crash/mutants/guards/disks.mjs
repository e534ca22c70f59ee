import { inFile } from "../in-file.mjs";

const othersData = "src/kinds/ceph-cluster/osd/devices/others-data.test.ts";

/**
 * The guards before a write to a disk or a host, the end of an OSD, and the loss of a passphrase.
 */
export const mutants = [
  ...inFile(
    "src/kinds/ceph-cluster/osd/duplicates.ts",
    "src/kinds/ceph-cluster/osd/duplicates.test.ts",
    [
      ["duplicate-answers-first", "the choice", "if (mayStillShow)", "if (false)"],
      ["duplicate-purged", "count as dead", "!duplicates.some(", "duplicates.some("],
      ["duplicate-by-chance", "the choice", "candidates.length === 1", "true"],
    ],
  ),
  ...inFile(
    "src/kinds/ceph-cluster/osd/leftovers.ts",
    "src/kinds/ceph-cluster/osd/leftovers.test.ts",
    [
      ["leftover-by-the-map-alone", "stays if", "isOnDisk && ", ""],
      ["leftover-by-an-old-answer", "stays if", " && !outdated.includes(each.hostname)", ""],
      ["leftover-by-an-old-store", "stays if", "successor?.up_from === 0", "successor"],
      ["leftover-by-a-lost-store", "stays if", " && !isStoreLost", ""],
      [
        "leftover-by-the-cache",
        "stays if",
        "osdOfDeployment(deployment)?.uuid !== osd.uuid",
        "false",
      ],
      ["leftover-still-unlocked", "stays if", "deployment.status?.readyReplicas", "false"],
    ],
  ),
  ...inFile("src/scripts/pod_volumes.py", "src/kinds/ceph-cluster/osd/prepare-osds.test.ts", [
    ["pod-volume-loses-partitions", "what lies on it", "if lies_on_volume or ", "if "],
    ["pod-volume-loses-its-disk", "the disk below it", " or contains_volume:", ":"],
    ["pod-volume-by-another-path", "what lies on it", 'read(f"{folder}/device/wwid") or ', ""],
  ]),
  ...inFile("src/scripts/prepare_osds.py", "src/kinds/ceph-cluster/osd/prepare-osds.test.ts", [
    ["pod-volume-advised-to-wipe", "what lies on it", "refuse_pod_volume(device)", "pass"],
  ]),
  ...inFile("src/scripts/prepare_osds.py", "src/scripts/unittest.test.ts", [
    ["pod-volume-loses-lvm", "keeps the logical volumes", " and not pod_volume_on(device)", ""],
  ]),
  ...inFile("src/scripts/multipath.py", "src/scripts/unittest.test.ts", [
    ["path-without-multipathd", "while no multipath device exists", "if others:", "if False:"],
    [
      "path-not-added-yet",
      "before multipathd has added it",
      "path in paths_of(folder)",
      "path in [folder]",
    ],
    [
      "path-of-another-size",
      "has seen the disk grow",
      "SERIAL_NUMBERS = (",
      'SERIAL_NUMBERS = ("size", ',
    ],
    ["path-that-udev-reserves", "udev reserves it", "DEVICE_PATH=1", "DEVICE_PATH=9"],
    [
      "path-by-its-partition",
      "is refused with its partitions",
      "if device.is_partition()",
      "if False",
    ],
  ]),
  ...inFile("src/scripts/prepare_osds.py", "src/scripts/unittest.test.ts", [
    [
      "path-is-wiped",
      "single path keeps the osd of another cluster",
      "refuse_single_path(device)",
      "pass",
    ],
    ["path-loses-its-osds", "is found on a divided disk", ', "unjoinedPath")', ")"],
  ]),
  ...inFile("src/scripts/prepare_claim.py", "src/scripts/unittest.test.ts", [
    [
      "path-of-a-claim",
      "gets no osd as the volume of a claim",
      "refuse_single_path(device)",
      "pass",
    ],
  ]),
  ...inFile("src/scripts/multipath.py", "src/kinds/ceph-cluster/osd/prepare-osds.test.ts", [
    [
      "path-counts-as-a-copy",
      "has not added yet",
      " or multipath_device_of(device.sys) is not None",
      "",
    ],
  ]),
  ...inFile("src/scripts/partitions.py", "src/scripts/unittest.test.ts", [
    ["pod-volume-loses-table", "keeps a partition table", "pod_volume_on(disk) is None", "True"],
  ]),
  ...inFile("src/scripts/gate.py", "src/scripts/unittest.test.ts", [
    [
      "pod-volume-passes-the-gate",
      "spares the raw block volume",
      "if not is_own_claim:",
      "if False:",
    ],
  ]),
  ...inFile(
    "src/kinds/ceph-cluster/osd/moved-disks.ts",
    "src/kinds/ceph-cluster/osd/moved-disks.test.ts",
    [
      ["moves-to-one-of-two", "stays if", "others.length === 1 && current", "current"],
      ["moves-by-an-old-answer", "stays if", "own.isCurrent && !shows", "!shows"],
      ["moves-from-a-node-that-has-it", "stays if", "!shows(own, osd) && ", ""],
      ["moves-past-a-skipped-disk", "stays if", " && isWhole(own.findings)", ""],
      ["moves-without-the-pod", "stays if", "hasLeft && isMissedByPod", "hasLeft"],
      ["purges-a-found-osd", "not removed as dead", "!found.includes(id)", "true"],
    ],
  ),
  {
    name: "wipes-the-osd-of-another-cluster",
    what: "the clean-up of a cluster wipes every OSD of the host",
    file: "src/scripts/clean_host.py",
    find: 'return found["ceph_fsid"] == WANTED["fsid"]',
    put: "return True",
    test: "src/kinds/ceph-cluster/deletion/clean-host.test.ts",
    named: "OSD of another cluster",
  },
  ...inFile("src/scripts/gate.py", "src/scripts/unittest.test.ts", [
    ["py-gate-asks-nobody", "needs a request", "if not evidence.asked_by:", "if False:"],
    [
      "py-gate-skips-the-owner",
      "needs the owner before",
      '("request")\n    if not evidence.is_ours():',
      '("request")\n    if False:',
    ],
    [
      "py-gate-reads-the-owner-once",
      "needs the owner again",
      "holds it\n        if not evidence.is_ours():",
      "holds it\n        if False:",
    ],
    [
      "py-gate-skips-dependents",
      "needs that nothing depends on it",
      "if not evidence.is_unused():\n        raise",
      "if False:\n        raise",
    ],
    [
      "py-gate-closes-any-view",
      "keeps that condition for an encrypted device",
      "if not evidence.is_unused():\n            return False",
      "if False:\n            return False",
    ],
    [
      "py-gate-holds-nothing",
      "refuses a device that another process holds",
      "handle = hold(device)",
      "handle = os.open(device.path, os.O_RDWR)",
    ],
    [
      "py-gate-can-be-bypassed",
      "is the only way to a write",
      '"of=" + device.target',
      '"of=" + device.path',
    ],
  ]),
  ...inFile("src/scripts/new_osd.py", "src/scripts/unittest.test.ts", [
    [
      "trusts-the-state-new",
      "spares an OSD that first started under noin",
      'if osd.get("up_from", 0) == 0:',
      'if "new" in osd["state"] or osd.get("up_from", 0) == 0:',
    ],
    [
      "takes-a-lost-epoch-for-proof",
      "spares an OSD whose past the mons no longer have",
      "that epoch\n            break",
      "that epoch\n            return False",
    ],
    [
      "looks-before-the-last-start",
      "spares an OSD whose id had another uuid only before",
      'if now - age >= osd["up_from"] else',
      "if True else",
    ],
    [
      "reads-no-copy-of-the-label",
      "spares an OSD of Rook that has lost its first block",
      "(0, *COPIES, *possible_labels(device))",
      "(0,)",
    ],
    [
      "reads-no-superblock",
      "spares such an OSD without copies",
      "if is_superblock else found",
      "if False else found",
    ],
    [
      "takes-a-disk-with-remains",
      "on a node spares an OSD that first started",
      "has_remains(device, cluster, taken))",
      "False)",
    ],
    [
      "purges-the-osd-of-another-device",
      "leaves the unfinished OSD of another device",
      'lambda: osd["uuid"] in uuids,',
      "lambda: True,",
    ],
    [
      "purges-an-osd-that-has-run",
      "purges no OSD whose uuid an empty disk would get",
      "lambda: not has_run(cluster, osd)",
      "lambda: True",
    ],
  ]),
  ...inFile("src/scripts/prepare_claim.py", "src/scripts/unittest.test.ts", [
    [
      "reads-no-copy-in-the-view",
      "spares such an OSD inside an encrypted volume",
      "has_remains(views.get(name, device),",
      "has_remains(device,",
    ],
    [
      "forgets-the-other-encryption",
      "spares an OSD that has lost its LUKS header",
      "{*claim_uuids(False), *claim_uuids(True)}",
      "claim_uuids()",
    ],
    [
      "takes-a-claim-unseen",
      "spares a volume that has got an OSD meanwhile",
      "is_encrypted or content_of(name, device, {}, None) is None",
      "True",
    ],
  ]),
  ...inFile("src/scripts/prepare_osds.py", "src/kinds/ceph-cluster/osd/prepare-osds.test.ts", [
    [
      "wipes-a-cluster-that-may-come-back",
      "wipes only the clusters that cannot come back",
      'WANTED.get("wipeOnly", [fsid])',
      "[fsid]",
    ],
  ]),
  ...inFile(
    "src/kinds/ceph-cluster/osd/devices/store-search.ts",
    "src/kinds/ceph-cluster/osd/devices/store-search.test.ts",
    [
      [
        "wipes-beside-a-current-store",
        "spares a cluster with a store on any node",
        "current.length === 0 && ",
        "",
      ],
      [
        "wipes-before-all-nodes-answer",
        "spares a cluster while a node has not been searched",
        " && unsearched.length === 0",
        "",
      ],
      [
        "wipes-a-cluster-that-was-switched-off",
        "of mons that stopped together long ago",
        " && isAlone(store)",
        "",
      ],
      ["wipes-a-cluster-with-one-mon", "only mon counts at any age", "monCount === 1", "false"],
      [
        "takes-a-recent-store-for-stale",
        "of the last weeks counts",
        "createdAt - store.writtenAt > staleMs && ",
        "",
      ],
    ],
  ),
  ...inFile("src/scripts/prepare_osds.py", "src/scripts/unittest.test.ts", [
    [
      "takes-a-disk-unseen",
      "spares a disk that has got another OSD meanwhile",
      "lambda: not inspect(device, mounts(), by_name)",
      "lambda: True",
    ],
    [
      "wipes-other-clusters-unasked",
      "spares it without a request",
      'keep = WANTED.get("wipeOthersBut")',
      'keep = WANTED.get("wipeOthersBut", [])',
    ],
    [
      "wipes-a-cluster-that-exists",
      "spares it while that cluster exists",
      " and fsid not in keep",
      "",
    ],
    [
      "wipes-a-disk-of-a-new-owner",
      "spares a disk that has changed its owner",
      '.get("ceph_fsid") == fsid',
      " is not None",
    ],
    [
      "wipes-a-disk-that-it-would-not-use",
      "spares a loop device that the spec does not name",
      "if may_use else None",
      "if True else None",
    ],
    [
      "takes-a-metadata-device-with-an-osd",
      "spares a metadata device with an OSD",
      " and not inspect(metadata, mounts(), True, least=GiB)",
      "",
    ],
    [
      "takes-a-foreign-metadata-device",
      "spares a metadata device of another cluster",
      "lambda: not owner and ",
      "lambda: ",
    ],
  ]),
  ...inFile("src/scripts/partitions.py", "src/scripts/unittest.test.ts", [
    [
      "removes-a-foreign-table",
      "keeps the table of a disk that another cluster",
      "divider_of(disk) == owner and ",
      "",
    ],
    [
      "removes-a-table-with-data",
      "keeps the table of a disk with data",
      " and all(map(is_blank, partitions))",
      "",
    ],
  ]),
  ...inFile("src/scripts/lvm_osds.py", "src/scripts/unittest.test.ts", [
    [
      "clears-an-osd-that-has-run",
      "of an unfinished OSD that has run stays",
      'osd["uuid"] == value and has_run(cluster, osd)',
      "False",
    ],
    [
      "clears-a-finished-osd",
      "of a finished OSD never counts",
      "lambda: value in unfinished_osds(lvm)",
      "lambda: True",
    ],
    [
      "wipes-unselected-members",
      "has a disk that is not selected",
      "asked_by if is_selected else None",
      "asked_by",
    ],
    [
      "wipes-own-volumes-as-foreign",
      "of this cluster is never foreign",
      'not in (None, WANTED["fsid"])',
      "is not None",
    ],
    [
      "wipes-a-group-with-volumes",
      "logical volume keeps its group",
      ' and "retired" in each.tags for',
      " for",
    ],
    ["wipes-the-mark-of-a-group", "keeps its group without a mark", "all(mark and ", "all("],
    [
      "wipes-a-users-group",
      "group behind",
      "Evidence(asked_by, group.is_cephs,",
      "Evidence(asked_by, lambda: True,",
    ],
  ]),
  ...inFile("src/scripts/wipe_osd.py", "src/scripts/unittest.test.ts", [
    [
      "wipes-an-osd-that-ceph-has",
      "spares an OSD that Ceph has",
      'raise GivesUp(coded("notDestroyed", osd=NUMBER))',
      "pass",
    ],
    [
      "wipes-after-a-lost-store",
      "spares an OSD that Ceph never had",
      'NUMBER >= dump["max_osd"]',
      "False",
    ],
    [
      "asks-ceph-only-once",
      "whose OSD has come back meanwhile",
      "Evidence(REQUEST, is_ours, is_destroyed)",
      "Evidence(REQUEST, is_ours, lambda: True)",
    ],
    [
      "wipes-any-label",
      "spares a claim with another OSD",
      "uuids_at(device, [0]) == {UUID}",
      "uuids_at(device, [0])",
    ],
    [
      "wipes-any-header",
      "spares a claim that another cluster has encrypted",
      'header.get("SUBSYSTEM", ours) == ours',
      "True",
    ],
    [
      "wipes-the-header-of-any-claim",
      "header names another claim",
      "return names_own_claim and ",
      "return ",
    ],
    [
      "wipes-any-signature",
      "spares a claim with a signature",
      "return signature(volume.path) in",
      "return None in",
    ],
    [
      "wipes-below-any-view",
      "spares the volume below the view",
      'lambda: own.get("osd_uuid") == UUID',
      "lambda: True",
    ],
    [
      "wipes-any-volume",
      "spares the volume of another OSD",
      'lvm.current(volume).tags.get("osd_fsid") == UUID',
      "True",
    ],
    [
      "deletes-a-needed-passphrase",
      "spares a claim with another OSD",
      "lambda: are_wiped",
      "lambda: True",
    ],
  ]),
  ...inFile("src/scripts/clean_host.py", "src/scripts/unittest.test.ts", [
    [
      "cleans-a-disk-unseen",
      "spares a disk of another cluster",
      "lambda: is_ours(device, label_of(device), uuids)",
      "lambda: True",
    ],
    [
      "removes-an-open-store",
      "keeps the store of a mon that runs",
      'is_closed(folder + "/data/store.db")',
      "True",
    ],
    [
      "removes-any-mon-folder",
      "folder with the name of a mon",
      "lambda: why is None",
      "lambda: True",
    ],
    ["removes-any-file", "sockets of other clusters", "fnmatch.fnmatchcase(name, each)", "True"],
    ["removes-shared-sockets", "sockets of other clusters", "len(entries(DATA)) == 1", "True"],
  ]),
  ...inFile("src/scripts/rotate_passphrase.py", "src/scripts/unittest.test.ts", [
    [
      "kills-a-slot-before-its-write",
      "arrives after its read",
      "store_only(store, devices, old)",
      "kill_slot(devices[0], other_slot(devices[0], old), old, lambda: True)",
    ],
    [
      "waits-for-no-late-write",
      "without conditional writes",
      "time.sleep(LATE_WRITE_SECONDS)",
      "pass",
    ],
    [
      "kills-a-slot-unread",
      "if the store loses its write",
      "if store.read() != passphrase:",
      "if False:",
    ],
    ["kills-a-users-slot", "never kills a user", "lambda: slot in SLOTS", "lambda: True"],
  ]),
  ...inFile("src/reconcile/deletion/gate-osd.ts", "src/reconcile/deletion/gate-osd.test.ts", [
    [
      "destroys-what-the-maps-never-had",
      "that the maps never had",
      "!hasHadOsd(dump, id)",
      "false",
    ],
    [
      "wipes-what-was-lost-with-others",
      "mons have lost with others",
      "[osd, ...deployed]",
      "[osd]",
    ],
    ["purges-the-next-osd-of-an-id", "spares another one with its id", "holder !== own", "false"],
    ["purges-an-osd-that-is-up", "spares one that is up", "own?.up === 1", "false"],
    [
      "frees-the-devices-of-a-living-osd",
      "spares the devices of one that Ceph has",
      'own !== undefined && target !== "id"',
      "false",
    ],
    [
      "purges-an-osd-with-data",
      "waits while Ceph needs its data",
      "(await isSafeToDestroy(act, osd.id))",
      "true",
    ],
  ]),
  ...inFile(
    "src/kinds/ceph-cluster/osd/removal/step.ts",
    "src/kinds/ceph-cluster/osd/removal/removal.test.ts",
    [
      [
        "destroys-after-a-withdrawal",
        "withdrawn just before",
        "request: Proof = (await isAsSeen(act, subject))",
        "request: Proof = true",
      ],
      [
        "deletes-the-claims-of-another-osd",
        "keeps claims that another",
        "if (osd.claims === undefined) return [];",
        "if (osd.id >= 0) return [];",
      ],
    ],
  ),
  ...inFile(
    "src/kinds/ceph-cluster/osd/inspect.ts",
    "src/kinds/ceph-cluster/osd/lost-store.test.ts",
    [
      [
        "advises-wiping-after-a-lost-store",
        "no disk is left",
        "hasHadOsd(dump, Number(refusal.id))",
        "true",
      ],
    ],
  ),
  ...inFile(
    "src/kinds/ceph-cluster/osd/passphrase-risks.ts",
    "src/kinds/ceph-cluster/osd/passphrase-risks.test.ts",
    [
      [
        "restarts-without-a-secret",
        "whose Secret is lost",
        'risk.type !== "rotationFailed" || ',
        'risk.type === "rotationFailed" && ',
      ],
      [
        "replaces-the-pod-with-the-open-device",
        "also while it is down",
        'type === "missing"',
        "false",
      ],
      [
        "restarts-after-a-failed-rotation",
        "whose rotation has failed",
        "createdAt(pod) > failedAt",
        "true",
      ],
    ],
  ),
  {
    name: "dead-osd-unasked",
    what: "a dead OSD is purged without the setting",
    file: "src/kinds/ceph-cluster/osd/remove-dead.ts",
    find: "!storage.removesDeadOsds || ",
    put: "",
    test: "src/kinds/ceph-cluster/osd/remove-dead.test.ts",
    named: "without the setting",
  },
  {
    name: "dead-osd-of-cordoned-node",
    what: "an OSD is purged while its node may come back",
    file: "src/kinds/ceph-cluster/osd/remove-dead.ts",
    find: " || mayComeBack(world, osd, found)",
    put: "",
    test: "src/kinds/ceph-cluster/osd/remove-dead.test.ts",
    named: "cordoned",
  },
  {
    name: "dead-osd-too-early",
    what: "an OSD is purged as soon as it is out",
    file: "src/kinds/ceph-cluster/osd/remove-dead.ts",
    find: " || epoch > newest",
    put: "",
    test: "src/kinds/ceph-cluster/osd/remove-dead.test.ts",
    named: "after an hour",
  },
  {
    name: "dead-osd-never-known",
    what: "the Deployment of an OSD that the maps have never had is deleted",
    file: "src/kinds/ceph-cluster/osd/remove-dead.ts",
    find: "return hasHadOsd(dump, osd.id);",
    put: "return true;",
    test: "src/kinds/ceph-cluster/osd/remove-dead.test.ts",
    named: "never had it",
  },
  {
    name: "remove-command-always-forces",
    what: "the command that removes OSDs does not wait for Ceph",
    file: "src/cli/commands/osd-removal/remove-osds.ts",
    find: "uuid: found.uuid }, force)",
    put: "uuid: found.uuid }, true)",
    test: "src/cli/commands/osd-removal/remove-osds.test.ts",
    named: "waits until Ceph",
  },
  ...inFile("src/scripts/hidden_data.py", othersData, [
    ["spared-usb-disk", "spares a USB disk with data", "if is_usb(device) and", "if False and"],
    ["spared-without-udev", "only sysfs", "device.sys) is not None", '"") is not None'],
    ["spared-partition", "spares a partition of Windows", "not in LINUX_TYPES", "in ()"],
    [
      "spared-unless-divided",
      "partition of a USB disk",
      ' and divider_of(disk_of(device)) == WANTED["fsid"]',
      "",
    ],
  ]),
  ...inFile("src/scripts/prepare_osds.py", othersData, [
    ["spared-system-disk", "names the mount", "mount_above(device, mounts())", '""'],
  ]),
  ...inFile("src/kinds/ceph-cluster/osd/explain-devices.ts", othersData, [
    ["spared-without-a-name", "shows no mount", "isLeftAlone ? [] : help", "help"],
  ]),
];
