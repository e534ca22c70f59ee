import { expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, helmVersions } from "../support/helm.ts";
import { withHelmBench } from "../support/helm-bench.ts";

const release = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const resources =
  "cephclusters,cephblockpools,cephfilesystems,cephfilesystemsubvolumegroups,cephobjectstores,storageclasses,configmaps";
const pool = (name: string) => ({
  name,
  spec: { replicated: { size: 3 } },
  storageClass: { enabled: true, name },
});
const withPools = (...names: string[]) => ({
  keepStorage: true,
  configOverride: "[global]\nosd_pool_default_size = 3\n",
  cephBlockPools: names.map(pool),
});

test.each(helmVersions)(
  "with keepStorage, Helm %i deletes no storage in an upgrade, a rollback or an uninstallation",
  (version) =>
    withHelmBench(version, async ({ helm, kubectl, list, shell }) => {
      const identities = () =>
        kubectl(["get", resources, "--output=custom-columns=:metadata.name,:metadata.uid"]);
      await kubectl(["create", "namespace", "rook-ceph"]);
      await shell("kubectl create -f manifests/crds.yaml");
      await whenCrdsAreEstablished(kubectl);
      await helm(["install", ...release], withPools("old"));
      await helm(["upgrade", ...release], withPools("old", "new"));
      expect(Object.keys(await list("cephblockpools"))).toEqual(["new", "old"]);
      const before = await identities();

      await helm(["rollback", "rook-ceph-cluster"]);
      await helm(["upgrade", ...release], { ...withPools("new"), configOverride: "" });
      expect(await list("configmaps")).toHaveProperty("rook-config-override.data.config", "");

      await helm(["uninstall", "rook-ceph-cluster"]);
      await helm(["install", ...release], withPools("old", "new"));
      expect(await identities()).toBe(before);

      // Helm keeps the ConfigMap for its live annotation, also in the upgrade that ends keepStorage
      await helm(["upgrade", ...release], { keepStorage: false });
      expect(await list("configmaps")).toHaveProperty("rook-config-override.data.config", "");

      // a ConfigMap that the user has kept keeps its text
      await helm(["upgrade", ...release], { configOverride: "[global]\n" });
      await kubectl(["annotate", "configmap/rook-config-override", "helm.sh/resource-policy=keep"]);
      await helm(["upgrade", ...release], { configOverride: "" });
      expect(await list("configmaps")).toHaveProperty(
        "rook-config-override.data.config",
        expect.stringContaining("[global]"),
      );
    }),
);
