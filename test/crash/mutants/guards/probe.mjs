import { inFile } from "../in-file.mjs";

const folder = "src/cli/probe";
const ofCleanUp = (file, rows) => inFile(`${folder}/${file}`, `${folder}/clean-up.test.ts`, rows);
const ofRun = (file, rows) => inFile(`${folder}/${file}`, `${folder}/probe.test.ts`, rows);

/** The guards with which `jackdaw probe` mounts, changes and deletes only what is its own. */
export const mutants = [
  ...ofCleanUp("ownership.ts", [
    [
      "probe-trusts-copied-labels",
      "with copied labels",
      "`${name}-`.startsWith(`${nameOfRun(id)}-`) ? id : undefined",
      "id",
    ],
    [
      "probe-takes-any-bound-volume",
      "touches neither an existing volume",
      "return name.endsWith(`-${uid}`) &&",
      "return",
    ],
    [
      "probe-takes-an-unprovisioned-volume",
      "that no driver has provisioned",
      'if (annotations["pv.kubernetes.io/provisioned-by"] === undefined)',
      "if (false)",
    ],
    [
      "probe-takes-a-volume-of-another-claim",
      "gives that to another claim",
      "&& volume.spec?.claimRef?.uid === uid;",
      ";",
    ],
    [
      "probe-misses-half-a-binding",
      "only the existing volume shows",
      "|| volume.spec?.claimRef?.uid === uid;",
      ";",
    ],
    ["probe-trusts-an-old-list", "which the list lacks", "?? (named || undefined)", ""],
    [
      "probe-takes-any-content",
      "was not created for its snapshot",
      "return isNamedForIt &&",
      "return",
    ],
    [
      "probe-takes-a-content-of-another-snapshot",
      "belongs to another snapshot",
      "&& content.spec.volumeSnapshotRef.uid === uid",
      "",
    ],
  ]),
  ...ofCleanUp("clean-up.ts", [
    [
      "probe-deletes-objects-of-all-runs",
      "of another run",
      "id === undefined ? ofAllRuns : labelsOfRun(id)",
      "ofAllRuns",
    ],
    [
      "probe-deletes-a-claim-with-a-foreign-volume",
      "touches neither an existing volume",
      "(foreign === undefined ? [claim] : [])",
      "[claim]",
    ],
    [
      "probe-deletes-by-name",
      "has taken the name",
      "deleteStored(kube, kind, object, unchanged)",
      "kube.delete(kind, keyOf(object), unchanged)",
    ],
    [
      "probe-deletes-a-changed-claim",
      "just before its deletion",
      "kind === PersistentVolumeClaim ? { resourceVersion } : {}",
      "{}",
    ],
    [
      "probe-changes-a-changed-volume",
      "gives that to another claim",
      "{ resourceVersion: object.metadata.resourceVersion, labels }",
      "{ labels }",
    ],
    [
      "probe-deletes-a-volume-before-its-snapshot",
      "the snapshot first",
      "seen.snapshots.length + seen.contents.length > 0",
      "false",
    ],
    [
      "probe-misses-a-late-volume",
      "after the claim has gone",
      "&& monotonicMs(clock) >= quietAt",
      "",
    ],
    ["probe-forgets-a-stuck-volume", "keeps the Lease", "stuck.length === 0 &&", ""],
  ]),
  ...ofCleanUp("lease.ts", [
    [
      "probe-takes-a-living-run-for-dead",
      "while it renews its Lease",
      "return !hasEnded(last) && isRenewed(last);",
      "return false;",
    ],
  ]),
  ...ofCleanUp("probe.ts", [
    [
      "probe-removes-a-living-run",
      "while it renews its Lease",
      "runs.filter(({ isAlive }) => !isAlive)",
      "runs",
    ],
  ]),
  ...ofRun("try-volume.ts", [
    [
      "probe-mounts-a-foreign-volume",
      "neither mounted nor changed",
      "if (isProvisionedFor(claim.metadata.uid, volume))",
      "if (true)",
    ],
    [
      "probe-claims-beside-a-new-available-volume",
      "becomes available after the plan",
      "if (why !== undefined)",
      "if (false)",
    ],
  ]),
  ...ofRun("plan.ts", [
    [
      "probe-claims-beside-an-available-volume",
      "skipped and named",
      "if (free.length === 0)",
      "if (true)",
    ],
    ["probe-claims-an-existing-bucket", "with bucketName", "if (shared)", "if (false)"],
    ["probe-claims-in-a-full-cluster", "nearly full", "if (full !== undefined)", "if (false)"],
    [
      "probe-claims-without-an-answer",
      "does not say how full",
      'return "Ceph has not said how full it is";',
      "return undefined;",
    ],
    ["probe-listens-beside-another-ceph", "leave its ports alone", "clusters?.length === 0 &&", ""],
  ]),
  ...ofRun("try-classes.ts", [
    [
      "probe-mounts-despite-the-network",
      "are named, and mount nothing",
      "!cutOff.has(node.name) &&",
      "",
    ],
  ]),
  ...ofRun("judge-network.ts", [
    [
      "probe-mounts-on-a-node-that-has-not-called",
      "not each has called it",
      "if (isMissedBySeveral && someAreUntried)",
      "if (false)",
    ],
  ]),
];
