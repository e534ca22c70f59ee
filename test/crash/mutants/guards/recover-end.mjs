import { inFile } from "../in-file.mjs";

const test = "src/cli/commands/recover/watch.test.ts";

/** What `jackdaw recover` does and checks before it says "recovered". */
export const mutants = [
  ...inFile("src/cli/commands/recover/carry-out.ts", test, [
    [
      "recover-end-keeps-former-mons",
      "look for the former mons",
      "if (cause !== undefined) await",
      "if (false) await",
    ],
  ]),
  ...inFile("src/cli/commands/recover/recovery.ts", test, [
    [
      "recover-end-waits-beside-rook",
      "GitOps starts Rook",
      "clock.sleep(...call).then(checked)",
      "clock.sleep(...call)",
    ],
  ]),
  ...inFile("src/cli/commands/recover/decide-start.ts", test, [
    ["recover-end-believes-old-osd-map", "shows an OSD as up", " && hasReported", ""],
    ["recover-end-takes-down-osd", "down in the map", "up === 1 && ", ""],
    [
      "recover-end-needs-no-osd-pod",
      "an OSD that has no Pod",
      " && hasReadyPod(start, apps.osd, String(id));\n}",
      ";\n}",
    ],
    ["recover-end-pgs-ignored", "serve no PG", " && areAllActive(pgs)", ""],
    ["recover-end-pgs-unreported", "former report", "pgs !== undefined &&", "pgs === undefined ||"],
    [
      "recover-end-pgs-judged-early",
      "serve no PG",
      "? daemons :",
      "? [...daemons, ...lackOfPgs(ceph)] :",
    ],
    ["recover-end-pgs-of-lost-osds", "serve no PG", "hasAllOsds && ", ""],
    ["recover-end-pgs-of-other-pools", "own pool", " && inactive === unplaced.length", ""],
    ["recover-end-sees-only-objects", "a file system in Ceph lacks", ", ...inCeph]", "]"],
    ["recover-end-needs-no-mgr", "mgr does not answer", "ceph.reported === undefined ?", "false ?"],
    [
      "recover-end-believes-old-fs-map",
      "shows an MDS as active",
      "hasReadyPod(start, mdsType.app, mds.name)",
      "true",
    ],
  ]),
  ...inFile("src/cli/commands/recover/osd-obstacles.ts", test, [
    [
      "recover-end-misses-unlisted-node",
      "names storage.nodes",
      "!storage.useAllNodes &&",
      "false &&",
    ],
    [
      "recover-end-misses-former-node",
      "Deployments of Rook's OSDs",
      "if (isUnderRook &&",
      "if (false &&",
    ],
    ["recover-end-misses-former-subnet", "former addressRanges", "hasMoved ?", "false ?"],
    [
      "recover-end-blames-second-interface",
      "former addressRanges",
      "monAddresses.some(isInRanges) && ",
      "",
    ],
  ]),
  ...inFile("src/cli/commands/recover/watch.ts", test, [
    ["recover-end-claims-success", "still starting", "last.lacks.length === 0", "true"],
    ["recover-end-hides-obstacles", "names the trouble", "causes.length > 0", "false"],
  ]),
  ...inFile("src/cli/commands/recover/explain-start.ts", test, [
    [
      "recover-end-advises-itself",
      "never advises",
      "adviceOf(trouble).some(advisesRecovery) ?",
      "false ?",
    ],
  ]),
];
