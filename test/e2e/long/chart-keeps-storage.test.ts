import { expect, test } from "@jest/globals";
import { chart, helmVersions } from "../support/helm.ts";
import { withHelmBench } from "../support/helm-bench.ts";

const release = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const resources =
  "cephclusters,cephblockpools,cephfilesystems,cephfilesystemsubvolumegroups,cephobjectstores,storageclasses,configmaps";
const values = { keepStorage: true, configOverride: "[global]\nosd_pool_default_size = 3\n" };
const pool = {
  name: "new",
  spec: { replicated: { size: 3 } },
  storageClass: { enabled: true, name: "new" },
};

test.each(helmVersions)(
  "with keepStorage, Helm %i deletes no storage in an upgrade, a rollback or an uninstallation",
  (version) =>
    withHelmBench(version, async ({ helm, kubectl, list }) => {
      const identities = () =>
        kubectl(["get", resources, "--output=custom-columns=:metadata.name,:metadata.uid"]);
      await helm(["install", "rook-ceph", chart("rook-ceph"), "--create-namespace"]);
      await helm(["install", ...release], values);

      await helm(["upgrade", ...release], { ...values, cephBlockPools: [pool] });
      expect(Object.keys(await list("cephblockpools"))).toEqual(["ceph-blockpool", "new"]);
      const before = await identities();

      await helm(["rollback", "rook-ceph-cluster"]);
      await helm(["uninstall", "rook-ceph-cluster"]);
      await helm(["install", ...release], values);
      expect(await identities()).toBe(before);

      await helm(["upgrade", ...release], { keepStorage: true });
      expect(await list("configmaps")).toHaveProperty("rook-config-override.data.config", "");
    }),
);
