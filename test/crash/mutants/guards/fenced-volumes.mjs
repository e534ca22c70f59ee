import { folder, inFile } from "../in-fencing-file.mjs";

/** The guards against freeing a volume that the fence does not protect. */
export const mutants = [
  ...inFile("volumes.ts", `${folder}/decide.test.ts`, [
    [
      "trusts-zones",
      "a volume of a zone with one node counts as local",
      " && !namesNode",
      " && namesNode === undefined",
      "in a zone",
    ],
    [
      "covers-gateways",
      "a volume behind a gateway counts as fenced",
      '["rbd", "cephfs"].includes(',
      '["rbd", "cephfs", "nfs"].includes(',
      "NFS driver",
    ],
    [
      "ignores-inline-volumes",
      "a network volume without a claim is overlooked",
      "...pods.flatMap(networkVolumesOf),",
      "",
      "without a claim",
    ],
  ]),
  ...inFile("volumes.ts", `${folder}/volumes.test.ts`, [
    [
      "reader-hides-writer",
      "one read-only mount answers for all",
      "mounts.every(",
      "mounts.some(",
      "an init container writes",
    ],
    [
      "reader-without-mounts",
      "a raw block volume counts as read-only",
      "mounts.length > 0 && ",
      "",
      "raw block",
    ],
    [
      "reader-of-a-disk",
      "a read-only mount makes a block volume harmless",
      "if (isSharedFilesystem(volume))",
      "if (true)",
      "a CSI driver",
    ],
    [
      "reader-of-an-inline-disk",
      "a read-only mount makes an inline block volume harmless",
      "(isShared && hasReadOnlyMounts",
      "(hasReadOnlyMounts",
      "an inline disk",
    ],
    [
      "reader-without-pod",
      "an attached volume without a Pod counts as read-only",
      "!attached.some((each) => claimed.has(each))",
      "false",
      "its Pod is gone",
    ],
  ]),
];
