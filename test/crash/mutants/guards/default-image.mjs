import { inFile } from "../in-file.mjs";

const cluster = "src/operator/cluster";
const version = `${cluster}/version`;
const ofStores = `${version}/stored-release.test.ts`;
const recover = "src/cli/commands/recover";

/** The refusal of a major upgrade that no user has asked for. */
export const mutants = [
  ...inFile(`${version}/decide.ts`, `${version}/upgrade.test.ts`, [
    [
      "default-image-starts-a-major-upgrade",
      "until the user sets the same tag",
      "question.isDefault && isNewRelease(wanted, daemons)",
      "false",
    ],
  ]),
  ...inFile(`${version}/decide-stored.ts`, ofStores, [
    [
      "default-image-upgrades-the-stores",
      "is not upgraded by the chart's default image",
      "isDefault && wanted.major > stored",
      "false",
    ],
    [
      "default-image-starts-on-unknown-stores",
      "whose release is unknown",
      'return isDefault ? { type: "unknownRelease" } : undefined;',
      "return undefined;",
    ],
    [
      "oldest-store-decides-the-release",
      "the latest one of its stores",
      "Math.max(...majors)",
      "Math.min(...majors)",
    ],
    [
      "stores-allow-a-jump-of-releases",
      "a jump of three releases",
      "wanted.major - stored > stride",
      "false",
    ],
  ]),
  ...inFile(`${version}/stored-release.ts`, ofStores, [
    [
      "mons-start-before-their-stores-are-read",
      "also the one with which it was created",
      'readings.some(({ type }) => type === "awaited")',
      "false",
    ],
  ]),
  ...inFile(`${cluster}/for-steps/founding.ts`, ofStores, [
    [
      "cluster-without-deployments-counts-as-new",
      "that it has refused before",
      "fsid.endsWith(hashOf(detectedBy))",
      'fsid !== ""',
    ],
  ]),
  ...inFile(`${recover}/image-obstacles.ts`, `${recover}/image-obstacles.test.ts`, [
    [
      "recovery-upgrades-with-the-default-image",
      "does not upgrade Ceph",
      "isDefault: hasDefaultImage(site.cluster),",
      "isDefault: false,",
    ],
  ]),
];
