import { dirname, join } from "node:path";
import { expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, type HelmVersion, helmPrograms, helmVersions } from "../support/helm.ts";
import { type HelmBench, remedyIn, withHelmBench } from "../support/helm-bench.ts";
import { commandsOf, filledIn } from "../support/reader.ts";

const release = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const resources =
  "cephclusters,cephblockpools,cephfilesystems,cephfilesystemsubvolumegroups,cephobjectstores,storageclasses,configmaps";
const pool = (name: string) => ({
  name,
  spec: { replicated: { size: 3 } },
  storageClass: { enabled: true, name },
});
const withPools = (...names: string[]) => ({
  configOverride: "[global]\nosd_pool_default_size = 3\n",
  cephBlockPools: names.map(pool),
});

/** A bench with the namespace and the CRDs. `identities` lists the storage, with its uids. */
const withCrds = (
  version: HelmVersion,
  use: (bench: HelmBench, identities: () => Promise<string>) => Promise<void>,
) =>
  withHelmBench(version, async (bench) => {
    const { kubectl, shell } = bench;
    await kubectl(["create", "namespace", "rook-ceph"]);
    await shell("kubectl create -f manifests/crds.yaml");
    await whenCrdsAreEstablished(kubectl);
    await use(bench, () =>
      kubectl([
        "get",
        resources,
        "--field-selector=metadata.name!=rook-ceph-cluster-inventory",
        "--output=custom-columns=:metadata.name,:metadata.uid",
      ]),
    );
  });

test.each(helmVersions)(
  "by default, Helm %i deletes no storage in an upgrade, a rollback or an uninstallation",
  (version) =>
    withCrds(version, async ({ helm, kubectl, list }, identities) => {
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
      await helm(["upgrade", ...release], { keepStorage: false, configOverride: "[global]\n" });
      await kubectl(["annotate", "configmap/rook-config-override", "helm.sh/resource-policy=keep"]);
      await helm(["upgrade", ...release], { keepStorage: false, configOverride: "" });
      expect(await list("configmaps")).toHaveProperty(
        "rook-config-override.data.config",
        expect.stringContaining("[global]"),
      );
    }),
);

/** Kubernetes refuses to change the parameters of a class, after Helm has begun the upgrade. */
const refused = {
  ...pool("old"),
  storageClass: { enabled: true, name: "old", parameters: { imageFeatures: "deep-flatten" } },
};

test.each([
  [3, "--atomic"],
  [4, "--rollback-on-failure"],
] as const)("Helm %i deletes no storage when %s rolls a failed upgrade back", (version, flag) =>
  withCrds(version, async ({ helm, list }, identities) => {
    const upgradeTo = (...cephBlockPools: object[]) =>
      helm(["upgrade", ...release, flag, "--timeout=60s"], { ...withPools(), cephBlockPools });
    await helm(["install", ...release], withPools("old", "other"));

    await expect(upgradeTo(refused, pool("other"), pool("new"))).rejects.toThrow(
      "has been rolled back",
    );
    expect(Object.keys(await list("cephblockpools"))).toEqual(["new", "old", "other"]);
    const before = await identities();

    // Helm 3 cannot roll back to an object that the failed revision does not have
    await expect(upgradeTo(refused)).rejects.toThrow(
      version === 3 ? 'with the name "other" found' : "has been rolled back",
    );
    await helm(["upgrade", ...release], withPools("old", "other", "new"));
    expect(await identities()).toBe(before);
  }),
);

test.each(helmVersions)(
  "Helm %i deletes the storage of a release that confirms the clean-up, and its notes report the pending deletion",
  (version) =>
    withCrds(version, async ({ helm, kubectl, list, shell }) => {
      const warning = "The CephCluster rook-ceph is being deleted";
      const confirm = "--set=cephClusterSpec.cleanupPolicy.confirmation=yes-really-destroy-data";
      await helm(["install", ...release]);
      const finalizer = '--patch={"metadata":{"finalizers":["cephcluster.ceph.rook.io"]}}';
      await kubectl(["patch", "cephcluster/rook-ceph", "--type=merge", finalizer]);
      expect(await helm(["upgrade", ...release, "--reuse-values", confirm])).not.toContain(warning);

      await helm(["uninstall", "rook-ceph-cluster"]);

      expect(await list("cephblockpools,cephfilesystems,cephobjectstores,storageclasses")).toEqual(
        {},
      );
      // Helm 3 does not take the confirmation out of the CephCluster by itself
      if (version === 3) await shell(await helm(["install", ...release]).catch(remedyIn));
      const notes = await helm(["install", ...release]);
      expect(notes).toContain(warning);
      expect(notes).not.toContain("The operator creates the Ceph cluster");
    }),
);

test.each(helmVersions)(
  "the documented uninstall with Helm %i leaves no storage, driver, account or CRD",
  (version) =>
    withHelmBench(version, async ({ helm, kubectl, list, shell }) => {
      await helm(["install", "rook-ceph", chart("rook-ceph"), "--create-namespace"]);
      await whenCrdsAreEstablished(kubectl);
      await helm(["install", ...release]);
      // as ceph-csi-operator does, which does not run here
      for (const type of ["rbd", "cephfs"])
        await kubectl(["create", "-f", "-"], {
          apiVersion: "storage.k8s.io/v1",
          kind: "CSIDriver",
          metadata: { name: `rook-ceph.${type}.csi.ceph.com` },
          spec: {},
        });
      const sections = [
        "Uninstall the cluster chart",
        "Delete the Ceph cluster",
        "If you installed the charts",
      ];
      const blocks = sections
        .flatMap((section) => commandsOf("docs/operate/uninstall.md", section))
        .map((block) =>
          filledIn(block, {
            "helm ": `${helmPrograms[version]} `,
            // no controller empties the namespace here
            "delete namespace": "delete --wait=false namespace",
          }),
        );

      // without the step that confirms the clean-up
      await shell(blocks.filter((block) => !block.includes("confirmation")).join(""));

      expect(await list("storageclasses,csidrivers,serviceaccounts,roles,rolebindings")).toEqual(
        {},
      );
      expect(
        Object.keys(await list("crds")).filter((name) => !name.endsWith(".csi.ceph.io")),
      ).toEqual([]);
    }),
);

test.each(helmVersions)(
  "from 0.5.0, Helm %i keeps the previous defaults with --reuse-values, until the user resets them",
  (version) =>
    withCrds(version, async ({ helm, list, shell, kubeconfig }) => {
      const folder = dirname(kubeconfig);
      await shell(`git archive dfe4bb08 charts/rook-ceph-cluster | tar -x -C '${folder}'`);
      const protectionAfter = async (...flags: string[]) => {
        const previous = ["rook-ceph-cluster", join(folder, "charts/rook-ceph-cluster")];
        await helm(["upgrade", "--install", ...previous, "--reset-values"]);
        await helm(["upgrade", ...release, ...flags]);
        return Object.keys(
          (await list("cephblockpools"))["ceph-blockpool"]?.metadata.annotations ?? {},
        ).filter((name) => !/^meta.helm.sh|checksum$/.test(name));
      };
      const both = ["argocd.argoproj.io/sync-options", "helm.sh/resource-policy"];

      expect(await protectionAfter("--reuse-values")).toEqual([]);
      expect(await protectionAfter("--reset-then-reuse-values")).toEqual(both);
      expect(
        await protectionAfter("--reuse-values", "--set=keepStorage=null,deletionProtection=true"),
      ).toEqual(both);
    }),
);
