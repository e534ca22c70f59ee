import { inFile } from "../in-file.mjs";

const deletion = "src/operator/reconciler/deletion";
const cluster = "src/operator/cluster";
const removal = `${cluster}/osd/removal`;
const claims = "src/operator/kinds/object-bucket-claim";
const oldDeletions = "src/operator/kinds/old-deletions.test.ts";
const restores = "test/crash/properties/months-restore.test.ts";
const newLeader = "src/library/runtime/manager/new-leader.test.ts";

/** A request that a restore of etcd brings back destroys nothing that is newer. */
export const mutants = [
  ...inFile("src/operator/kinds/ceph-block-pool/remove.ts", restores, [
    ["restore-costs-a-pool", "a pool was deleted", "pool === undefined ? [] : [pool]", "[]"],
  ]),
  {
    name: "restore-costs-a-migrated-osd",
    what: "neither the operator nor its Job asks whether the OSD on the claims is a later one",
    file: `${deletion}/gate-osd.ts`,
    find: "&& each.up_from > 0",
    put: "&& false",
    and: [{ file: "src/simceph/pods/wipe-osd.ts", find: "holder.upFrom > 0", put: "false" }],
    test: restores,
    named: "were migrated",
  },
  ...inFile(`${removal}/decryption.ts`, `${removal}/decryption.test.ts`, [
    [
      "restored-spec-decrypts",
      "a restore of etcd",
      "!hasDecryptConfirmation(deployment, osd)",
      "false",
    ],
    [
      "restored-confirmation-decrypts",
      "a restored confirmation",
      'createdAt.get(osd.id) ?? ""',
      '""',
    ],
  ]),
  ...inFile(`${cluster}/mon/decide.ts`, restores, [
    ["restore-stalls-the-mons", "a mon was replaced", "dismissRemoved(seen) ?? ", ""],
  ]),
  ...inFile(`${deletion}/creation-time.ts`, oldDeletions, [
    [
      "old-deletion-covers-all",
      "minutes younger",
      "timeOf(stamp) > deletedAt +",
      "0 > deletedAt +",
    ],
    [
      "old-deletion-trusts-clocks",
      "a little later",
      "passUnderWayMs + clocksDifferMs",
      "passUnderWayMs",
    ],
  ]),
  ...inFile("src/operator/kinds/ceph-block-pool/remove.ts", oldDeletions, [
    ["old-deletion-of-a-pool", "newer pool images", "pool === undefined ? [] : [pool]", "[]"],
  ]),
  ...inFile("src/operator/kinds/ceph-block-pool-rados-namespace/remove.ts", oldDeletions, [
    ["old-deletion-of-a-namespace", "RADOS namespace", "[view.pool]", "[]"],
  ]),
  ...inFile("src/operator/kinds/ceph-filesystem/remove.ts", oldDeletions, [
    [
      "old-deletion-of-a-filesystem",
      "newer file system",
      "request: requestOf(object, destroyed)",
      "request: requestOf(object, [])",
    ],
    ["old-deletion-of-kept-pools", "gone again", "createdPools(existing)", "[]"],
  ]),
  ...inFile("src/operator/kinds/ceph-filesystem-subvolume-group/remove.ts", oldDeletions, [
    ["old-deletion-of-a-group", "newer group", "deletionOf(object, created)", "deletionOf(object)"],
  ]),
  ...inFile("src/operator/kinds/ceph-object-store/remove.ts", oldDeletions, [
    [
      "old-deletion-of-a-store",
      "newer pool my-store",
      "await deletionOfZone(ceph, object)",
      "deletionOf(object)",
    ],
  ]),
  ...inFile("src/operator/rgw/zone-pools.ts", oldDeletions, [
    ["old-deletion-of-a-zone", "newer pool west", "createdPools(pools)", "[]"],
  ]),
  ...inFile(`${cluster}/deletion/step.ts`, oldDeletions, [
    ["old-deletion-of-a-cluster", "clean-up", "...(await newerPools(world, act)),", ""],
  ]),
  ...inFile(`${deletion}/gate-osd.ts`, `${deletion}/gate-osd.test.ts`, [
    [
      "old-removal-takes-reused-claims",
      "successor has run",
      'target === "claims" && hasSuccessorRun(osd, dump)',
      "false",
    ],
  ]),
  ...inFile(`${cluster}/osd/removal/decide.ts`, `${cluster}/osd/removal/old-request.test.ts`, [
    ["old-removal-stays", "brings back", 'if (areClaimsReused) return "drop";', ""],
  ]),
  ...inFile("src/operator/scripts/wipe_osd.py", "src/operator/scripts/unittest.test.ts", [
    ["old-wipe-takes-reused-claims", "successor that has run", 'osd["up_from"] > 0', "False"],
  ]),
  ...inFile(`${cluster}/mon/decide.ts`, `${cluster}/mon/decide.test.ts`, [
    ["removed-mon-stays", "Ceph has removed", "dismissRemoved(seen) ?? ", ""],
    ["joining-mon-counts-as-removed", "one new mon at a time", " && ownOf(mons).some(isLater)", ""],
    ["removed-mon-is-the-last-member", "no other member serves", " && hasServingMember ?", " ?"],
  ]),
  ...inFile("src/cli/commands/recover/decide.ts", "src/cli/commands/recover/decide.test.ts", [
    [
      "recover-passes-over-newer-stores",
      "newer than the image",
      "seemsNewer(store) && ",
      "false && ",
    ],
  ]),
  ...inFile(`${cluster}/csi/ensure-users.ts`, `${cluster}/csi/step.test.ts`, [
    ["revoked-key-returns", "was revoked", "return mayBeRevoked ?", "return false ?"],
  ]),
  ...inFile(`${claims}/lifecycle.ts`, `${claims}/lifecycle.test.ts`, [
    ["old-lifecycle-deletes", "expire later", "if (keepsLonger(shown, wanted))", "if (false)"],
  ]),
  ...inFile(`${claims}/reconcile.ts`, `${claims}/lifecycle.test.ts`, [
    ["edit-of-a-lifecycle-does-not-insist", "expire later", " && isEdited)", " && false)"],
  ]),
  ...inFile("src/library/runtime/manager/manager.ts", newLeader, [
    ["new-leader-keeps-its-cache", "answers its list", "if (wasStandby)", "if (false)"],
  ]),
  ...inFile("src/library/kube/cache/held-kind.ts", newLeader, [
    ["new-leader-reads-an-old-list", "refuses its list", "isOutdated = synced;", ""],
  ]),
  ...inFile(`${cluster}/dead-nodes/standing.ts`, `${cluster}/dead-nodes/standing.test.ts`, [
    ["old-fence-blocks-a-client", "hears a client", "sessions.some(", "[].some("],
    ["old-fence-stops-a-daemon", "hears a daemon", "quorum }).length > 0", "quorum }).length < 0"],
  ]),
  ...inFile(`${cluster}/dead-nodes/decide-standing.ts`, `${cluster}/dead-nodes/standing.test.ts`, [
    ["old-fence-trusts-old-reports", "hears a client", "isBlocked || isReportFresh", "true"],
  ]),
];
