import { expect, test } from "@jest/globals";
import type { Backup } from "../backup/format.ts";
import type { Rebuild, Survey } from "./decide.ts";
import { filesystemFacts } from "./foresee.ts";

const declared = {
  name: "fs",
  metadataPool: "meta",
  dataPools: ["first"],
  activeCount: 1,
  reportedFirstPool: "first",
  volumeIds: [],
};

/** The facts for a rebuild of the cluster `old`, with a backup that has this OSD. */
function factsFor(fsidOfSecret: string, givenUp: readonly string[], uuid: string) {
  const mdsmap = { fs_name: "fs", metadata_pool: 2, data_pools: [3], in: [0], max_mds: 1 };
  const maps = { osd: { osds: [{ osd: 0, uuid }] }, fs: { filesystems: [{ id: 1, mdsmap }] } };
  const backup = { maps } as unknown as Backup;
  const survey = { fsid: fsidOfSecret, stores: [] } as unknown as Survey;
  const options = {
    namespace: "rook-ceph",
    without: [],
    mayRebuild: true,
    isDryRun: false,
    backup,
  };
  const facts = filesystemFacts({ fsid: "old", givenUp } as Rebuild, survey, [declared], options);
  return { reported: facts.declared[0]?.reportedFirstPool, evidence: facts.evidence.length };
}

test("neither the status nor the backup of a cluster that has taken the place of the lost one counts", () => {
  expect(factsFor("old", [], "own")).toEqual({ reported: "first", evidence: 1 });
  expect(factsFor("new", [], "own")).toEqual({ reported: undefined, evidence: 1 });
  expect(factsFor("old", ["later"], "later")).toEqual({ reported: undefined, evidence: 0 });
});
