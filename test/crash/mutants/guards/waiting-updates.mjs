import { inFile } from "../in-file.mjs";

const filesystem = "src/kinds/ceph-filesystem";

/** The guards that decide what an update holds back while it waits. */
export const mutants = [
  ...inFile(`${filesystem}/observe.ts`, `${filesystem}/refused-update.test.ts`, [
    ["ranks-go-before-a-refusal", "keeps its ranks", "target: undefined, ", ""],
    ["missing-mds-begins-the-update", "no MDS gets the new image", ", oldest: refused.image", ""],
  ]),
];
