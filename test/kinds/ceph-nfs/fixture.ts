import { CephNFS } from "../../../src/api/ceph-nfs/ceph-nfs.ts";
import { it, type KindFixture } from "../fixture.ts";

/** For the tests that every kind must pass. */
export const fixture: KindFixture = {
  ...it(CephNFS, { server: { active: 1 } }),
  needs: [],
  change: { server: { active: 2, logLevel: "NIV_DEBUG" } },
  bad: { spec: { server: { active: 0 } }, field: "server.active" },
  withoutEffect: { spec: {}, fields: undefined },
  oddNames: { "metadata.name": (name) => ({ name, spec: { server: { active: 1 } } }) },
};
