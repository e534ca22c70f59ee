import { expect, test } from "@jest/globals";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { makeCephxKey } from "../../../operator/ceph/cephx-key.ts";
import { authImport } from "../../../operator/ceph/commands/auth.ts";
import { configSet } from "../../../operator/ceph/commands/config.ts";
import { createDashboardAdmin } from "../../../operator/ceph/commands/dashboard.ts";
import { mdsMetadata } from "../../../operator/ceph/commands/mds.ts";
import { createPlanningCeph } from "./planning-ceph.ts";

test("recorded commands contain no secrets", async () => {
  const silent: Ceph = {
    command: () => Promise.reject(new Error("a plan changes nothing")),
    close: () => Promise.resolve(),
  };
  const { connector, commands } = createPlanningCeph({
    connect: () => silent,
    release: async () => {},
    close: async () => {},
  });
  const ceph = connector.connect({
    namespace: "rook-ceph",
    fsid: "f",
    monHost: "",
    user: "client.admin",
    key: "",
  });
  const key = makeCephxKey({
    type: "aes",
    random: (length) => new Uint8Array(length),
    nowSeconds: 0,
  });

  await configSet(ceph, "mgr", "a", "hidden", { isSecret: true });
  await configSet(ceph, "mgr", "b", "shown");
  await authImport(ceph, [{ entity: "client.a", key, caps: { mon: "allow r" } }]);
  await createDashboardAdmin(ceph, "admin", "hidden");
  await ceph.command({ prefix: "auth add", entity: "client.a", key });

  expect(commands()).toEqual([
    { prefix: "config set", who: "mgr", name: "a", value: "(secret)" },
    { prefix: "config set", who: "mgr", name: "b", value: "shown" },
    { prefix: "auth import" },
    {
      prefix: "dashboard ac-user-create",
      username: "admin",
      force_password: true,
      rolename: "administrator",
    },
    { prefix: "auth add", entity: "client.a", key: "(secret)" },
  ]);
});

test("the mons list no Pod of an MDS, so a plan locks none out", async () => {
  const listed = [{ name: "a", ceph_version: "20.2.4", pod_name: "replaced" }];
  const real: Ceph = { command: <T>() => Promise.resolve(listed as T), close: async () => {} };
  const { connector } = createPlanningCeph({
    connect: () => real,
    release: async () => {},
    close: async () => {},
  });
  const identity = { namespace: "rook-ceph", fsid: "f", monHost: "", user: "", key: "" };

  expect(await mdsMetadata(connector.connect(identity))).toEqual([
    { name: "a", ceph_version: "20.2.4" },
  ]);
});
