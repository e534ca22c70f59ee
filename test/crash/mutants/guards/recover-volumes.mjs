const inFile = (file, test, mutants) =>
  mutants.map(([name, what, find, put]) => ({
    name,
    what,
    file: `src/cli/commands/volumes/${file}.ts`,
    test: `src/cli/commands/volumes/${test}.test.ts`,
    find,
    put,
  }));

/** The guards of `jackdaw recover volumes` and `jackdaw recover buckets`. */
export const mutants = [
  ...inFile("decide", "volumes", [
    [
      "restored-volume-is-formatted",
      "an image without a file system gets the mode Filesystem",
      'return "wouldFormat";',
      'return "Filesystem";',
    ],
    [
      "restored-volume-guesses-mode",
      "an encrypted image gets the mode Filesystem unasked",
      'asked === undefined ? "modeUnknown"',
      'false ? "modeUnknown"',
    ],
    [
      "restored-volume-other-encryption",
      "a volume gets a class with another encryption",
      'kms !== journal["csi.volume.encryptKMS"]',
      "false",
    ],
    [
      "restored-volume-changes-namespace",
      "a claim takes another namespace's volume by naming it",
      "else if (isForeign)",
      "else if (false)",
    ],
    [
      "restored-volume-of-two",
      "two volumes are reserved for one claim",
      "else if (isContested)",
      "else if (false)",
    ],
  ]),
  ...inFile("decide", "static-volumes", [
    [
      "restored-volume-is-shared",
      "a subvolume that a static volume uses is printed unasked, among those that a user may delete",
      "world.staticOnly.includes(orphan) &&",
      "false &&",
    ],
  ]),
  ...inFile("build", "volumes", [
    [
      "restored-volume-is-deleted",
      "a restored volume goes with its claim",
      '"Retain",',
      '"Delete",',
    ],
  ]),
  ...inFile("buckets", "buckets", [
    [
      "restored-bucket-changes-namespace",
      "a bucket goes to another namespace",
      "key === undefined || isForeign",
      "key === undefined",
    ],
    [
      "restored-bucket-takes-record",
      "a bucket goes into the ObjectBucket of another claim",
      "!isBoundTo(record, claim)",
      "false",
    ],
    [
      "restored-bucket-replaces-used",
      "a bucket replaces one with objects unasked",
      "objectsIn(replaced) > 0",
      "false",
    ],
    [
      "restored-bucket-is-deleted",
      "a restored bucket goes with its claim",
      'reclaimPolicy: "Retain"',
      'reclaimPolicy: "Delete"',
    ],
  ]),
];
