// What Helm does with kept objects that leave a release, and that come back to it.

import { dirname, join } from "node:path";
import { expect, jest, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { chart, type HelmVersion, helm, helmVersions } from "../support/helm.ts";
import { type HelmBench, remedyIn, withHelmBench } from "../support/helm-bench.ts";

// each test starts an API server, and runs Helm up to a dozen times
jest.setTimeout(900_000);

const name = "rook-ceph-cluster";
const release = [name, chart(name)];

/** A bench with the operator's chart, so that the cluster's chart creates the drivers. */
const withOperator = (version: HelmVersion, use: (bench: HelmBench) => Promise<void>) =>
  withHelmBench(version, async (bench) => {
    await bench.helm(["install", "rook-ceph", chart("rook-ceph"), "--create-namespace"]);
    await whenCrdsAreEstablished(bench.kubectl);
    await use(bench);
  });

/** Unpacks the charts of 0.6.0, and resolves with their folder. */
async function unpackPreviousCharts({ shell, kubeconfig }: HelmBench): Promise<string> {
  await shell(`git archive 860ba2b4 charts | tar -x -C '${dirname(kubeconfig)}'`);
  return join(dirname(kubeconfig), "charts");
}

/** Runs a command of Helm. If it fails, runs the commands that it prints, and Helm again. */
async function withRemedy(bench: HelmBench, runHelm: () => Promise<string>): Promise<string> {
  const remedy = await runHelm().then(() => "", remedyIn);
  if (remedy === "") return remedy;
  await bench.shell(remedy);
  await runHelm();
  return remedy;
}

const pool = (poolName: string, size = 3) => ({
  name: poolName,
  spec: { replicated: { size } },
  storageClass: { enabled: true, name: poolName, isDefault: poolName === "a" },
});
const withPools = (...cephBlockPools: object[]) => ({ cephBlockPools });
const withUsers = (...names: string[]) => ({
  cephObjectStoreUsers: names.map((each) => ({ name: each, spec: { store: "ceph-objectstore" } })),
});

test.each(helmVersions)(
  "after an uninstall, Helm %i applies corrected values, or prints the commands that do",
  (version) =>
    withOperator(version, async (bench) => {
      // The API server drops an unknown field, so the object never equals the values. Helm 4
      // refuses such a field.
      const typo = version === 3 ? { misspelled: true } : {};
      const first = {
        cephClusterSpec: { storage: { devicePathFilter: "^/dev/sd", ...typo } },
        cephClusterMetadata: { annotations: { note: "first" } },
      };
      const storage = {
        useAllDevices: false,
        deviceFilter: "^sdb$",
        config: { encryptedDevice: "true" },
      };
      const corrected = {
        cephClusterSpec: { storage: { ...storage, ...typo } },
        cephClusterMetadata: { annotations: { owner: "it's <us>" } },
        csi: { drivers: { rbd: { spec: { grpcTimeout: 60 } } } },
      };
      const install = (values: object) => bench.helm(["install", ...release], values);
      const cluster = async () => (await bench.list("cephclusters"))["rook-ceph"];
      await install(first);
      const byHand = '--patch={"spec":{"storage":{"nearFullRatio":0.8}}}';
      await bench.kubectl(["patch", "cephcluster/rook-ceph", "--type=merge", byHand]);
      await bench.helm(["uninstall", name]);
      await install(first);
      await bench.helm(["uninstall", name]);

      const remedy = await withRemedy(bench, () => install(corrected));

      expect(remedy.match(/(?<=patch )\w+/g)).toEqual(
        version === 3 ? ["cephcluster", "driver"] : null,
      );
      expect(await cluster()).toHaveProperty("spec.storage", {
        ...storage,
        useAllNodes: true,
        nearFullRatio: 0.8,
      });
      expect(await cluster()).toHaveProperty("metadata.annotations.owner", "it's <us>");
      expect(await cluster()).not.toHaveProperty("metadata.annotations.note");
      expect((await bench.list("drivers"))["rook-ceph.rbd.csi.ceph.com"]).toHaveProperty(
        "spec.grpcTimeout",
        60,
      );

      await bench.helm(["upgrade", ...release], first);
      expect(await cluster()).not.toHaveProperty("spec.storage.deviceFilter");
    }),
);

test.each([
  [3, 3],
  [3, 4],
  [4, 4],
] as const)(
  "in a release of Helm %i, Helm %i names a pool that has left the values, and changes one that returns",
  (installer, version) =>
    withOperator(installer, async (bench) => {
      const env = { KUBECONFIG: bench.kubeconfig };
      const upgrade = (values: object) =>
        helm(["upgrade", ...release, "--values=-"], {
          version,
          env,
          input: JSON.stringify(values),
        });
      await bench.helm(["install", ...release], withPools(pool("a", 2), pool("b")));

      expect(await upgrade(withPools(pool("b")))).toContain(
        "kubectl:\n  CephBlockPool a\n  StorageClass a, which is still a default class\n",
      );
      const remedy = await withRemedy(bench, () => upgrade(withPools(pool("a", 4), pool("b", 4))));

      expect(remedy.match(/(?<=patch )\S+ \w+/g)).toEqual(
        installer === 3 ? ["cephblockpool.ceph.rook.io a"] : null,
      );
      const size = { spec: { replicated: { size: 4 } } };
      expect(await bench.list("cephblockpools")).toMatchObject({ a: size, b: size });
      expect(await upgrade(withPools(pool("a"), pool("b")))).not.toContain("no longer manages");
    }),
);

test.each(helmVersions)(
  "Helm %i deletes an S3 user that leaves the values, but none in an uninstall",
  (version) =>
    withOperator(version, async (bench) => {
      const users = async () => Object.keys(await bench.list("cephobjectstoreusers"));
      const upgrade = (...names: string[]) =>
        bench.helm(["upgrade", ...release], withUsers(...names));
      const previous = join(await unpackPreviousCharts(bench), name);
      await bench.helm(["install", name, previous], withUsers("a", "b", "former"));
      await bench.helm(["upgrade", name, previous], withUsers("a", "b"));

      expect(await upgrade("a", "b")).toContain(
        "CephObjectStoreUser former, whose keys are still valid",
      );
      await bench.kubectl(["delete", "cephobjectstoreuser", "former"]);
      expect(await upgrade("a")).not.toContain("no longer manages");
      expect(await users()).toEqual(["a"]);

      await upgrade("a", "c");
      await bench.helm(["rollback", name]);
      expect(await users()).toEqual(["a"]);

      await upgrade("a", "d");
      const before = await bench.list("cephobjectstoreusers");
      await bench.helm(["uninstall", name]);
      expect(await bench.list("cephobjectstoreusers")).toEqual(before);
      expect(await bench.helm(["install", ...release], withUsers("a"))).toContain(
        "CephObjectStoreUser d, whose keys are still valid",
      );
      await upgrade();
      expect(await users()).toEqual(["d"]);
    }),
);

test.each(helmVersions)(
  "Helm %i upgrades both charts from 0.6.0, rolls back, and installs over what they have kept",
  (version) =>
    withHelmBench(version, async (bench) => {
      const previous = await unpackPreviousCharts(bench);
      const charts = ["rook-ceph", name] as const;
      const identities = () =>
        bench.kubectl([
          "get",
          "cephclusters,cephblockpools,cephobjectstoreusers,storageclasses,drivers",
          "--output=custom-columns=:metadata.name,:metadata.uid",
        ]);
      const account = async () =>
        (await bench.list("serviceaccounts"))["rook-ceph-osd"]?.metadata.uid;
      const valuesOf = (each: string) => (each === name ? withUsers("a") : {});
      for (const each of charts) {
        await bench.helm(
          ["install", each, join(previous, each), "--create-namespace"],
          valuesOf(each),
        );
        await whenCrdsAreEstablished(bench.kubectl);
      }
      const before = [await identities(), await account()];

      for (const each of charts) {
        await bench.helm(["upgrade", each, chart(each), "--reset-then-reuse-values"]);
        await bench.helm(["rollback", each]);
        await bench.helm(["rollback", each]);
      }
      for (const each of charts.toReversed()) await bench.helm(["uninstall", each]);
      for (const each of charts) await bench.helm(["install", each, chart(each)], valuesOf(each));

      expect([await identities(), await account()]).toEqual(before);
    }),
);

test.each([
  [3, 3],
  [3, 4],
  [4, 4],
] as const)(
  "in a release of 0.6.0 by Helm %i, an upgrade by Helm %i keeps what kubectl has put beside the type of keys",
  (installer, version) =>
    withHelmBench(installer, async (bench) => {
      await bench.shell("kubectl create -f manifests/crds.yaml");
      await whenCrdsAreEstablished(bench.kubectl);
      const previous = join(await unpackPreviousCharts(bench), name);
      await bench.helm(["install", name, previous, "--create-namespace"]);
      const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 };
      const patch = JSON.stringify({ spec: { security: { cephx: { daemon } } } });
      await bench.kubectl(["patch", "cephcluster/rook-ceph", "--type=merge", `--patch=${patch}`]);

      await helm(["upgrade", ...release], { version, env: { KUBECONFIG: bench.kubeconfig } });

      const cluster = (await bench.list("cephclusters"))["rook-ceph"];
      expect(cluster).toHaveProperty("spec.security.cephx.daemon", daemon);
      expect(cluster).not.toHaveProperty("spec.security.cephx.csi.keyType");
    }),
);
