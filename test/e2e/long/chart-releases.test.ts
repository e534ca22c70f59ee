import { describe, expect, jest, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { chart, helmVersions } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { namespace } from "../support/operator.ts";

// the tests run at once, each with an API server, in the CPU time that the test cluster leaves
jest.setTimeout(900_000);

const operatorRelease = ["rook-ceph", chart("rook-ceph")];
const clusterRelease = ["rook-ceph-cluster", chart("rook-ceph-cluster")];
const rbd = `${namespace}.rbd.csi.ceph.com`;
const cephfs = `${namespace}.cephfs.csi.ceph.com`;
const config = "ceph-csi-operator-config";

/** The Drivers and the OperatorConfig, each with its uid, its release and its spec. */
async function driversOf({ list }: HelmBench) {
  const objects = Object.entries(await list("drivers.csi.ceph.io,operatorconfigs.csi.ceph.io"));
  return Object.fromEntries(
    objects.map(([name, { metadata, ...rest }]) => [
      name,
      { uid: metadata.uid, release: metadata.annotations?.["meta.helm.sh/release-name"], ...rest },
    ]),
  );
}

const allOf = (release: string) =>
  Object.fromEntries(
    [rbd, cephfs, config].map((name) => [name, expect.objectContaining({ release })]),
  );
const accountsOf = async ({ list }: HelmBench) =>
  Object.keys(await list("serviceaccounts")).filter((name) => name.includes("plugin"));
const accounts = ["cephfs-ctrlplugin", "cephfs-nodeplugin", "rbd-ctrlplugin", "rbd-nodeplugin"].map(
  (name) => `rook-ceph-csi-${name}`,
);
const withTimeout = (grpcTimeout: number) => ({
  csi: { drivers: { enabled: true, rbd: { spec: { grpcTimeout } } } },
});
const rooksDriver = {
  apiVersion: "csi.ceph.io/v1",
  kind: "Driver",
  metadata: { name: rbd },
  spec: { grpcTimeout: 30 },
};
const usersConfig = {
  apiVersion: "csi.ceph.io/v1",
  kind: "OperatorConfig",
  metadata: { name: config },
  spec: {},
};
const create = ({ kubectl }: HelmBench, object: object) =>
  eventually("the API server serves the kind", () => kubectl(["create", "--filename=-"], object), {
    seconds: 120,
  });

describe("releases of the charts on a real API server", () => {
  test.concurrent.each(helmVersions)(
    "Helm %i: the default values give drivers, which other releases leave alone",
    (version) =>
      withHelmBench(version, async (bench) => {
        const { helm } = bench;
        await helm(["install", ...operatorRelease, "--create-namespace"], {
          imagePullSecrets: [{ name: "registry" }],
        });
        expect(await helm(["install", ...clusterRelease])).toContain(
          `The CSI drivers are in namespace ${namespace}.`,
        );
        const first = await driversOf(bench);
        expect(first).toEqual(allOf("rook-ceph-cluster"));
        expect(await accountsOf(bench)).toEqual(accounts);
        expect((await bench.list("serviceaccounts"))["rook-ceph-csi-rbd-nodeplugin"]).toMatchObject(
          {
            imagePullSecrets: [{ name: "registry" }],
          },
        );

        await helm(["upgrade", ...clusterRelease], {
          csi: { drivers: { rbd: { spec: { grpcTimeout: 60 } } } },
        });
        const changed = await driversOf(bench);
        expect(changed).toMatchObject({
          ...first,
          [rbd]: { uid: first[rbd]?.uid, spec: { grpcTimeout: 60 } },
        });

        const second = [
          "second",
          chart("rook-ceph-cluster"),
          "--namespace",
          "second",
          "--create-namespace",
        ];
        const notes = [
          await helm(["install", ...second], {
            cephBlockPools: [],
            cephFileSystems: [],
            cephObjectStores: [],
          }),
          await helm(["upgrade", ...operatorRelease], {
            ...withTimeout(90),
            containerSecurityContext: { privileged: true },
          }),
        ];
        for (const text of notes)
          expect(text).toContain(`Driver ${rbd} (release rook-ceph-cluster)`);
        await helm(["uninstall", "rook-ceph-cluster"]);
        expect(await driversOf(bench)).toEqual(changed);
        expect(await accountsOf(bench)).toEqual(accounts);
      }),
  );

  test.concurrent.each(helmVersions)(
    "Helm %i: drivers in the operator's values need no second run, and belong to its release",
    (version) =>
      withHelmBench(version, async (bench) => {
        const { helm } = bench;
        await helm(["install", ...operatorRelease, "--create-namespace"], withTimeout(60));
        await helm(["install", ...clusterRelease]);
        const first = await driversOf(bench);
        expect(first).toEqual(allOf("rook-ceph"));
        expect(first[rbd]).toMatchObject({ spec: { grpcTimeout: 60 } });
        expect(await accountsOf(bench)).toEqual(accounts);

        await helm(["upgrade", ...clusterRelease]);
        if (version === 3) {
          await expect(helm(["upgrade", ...operatorRelease], withTimeout(90))).rejects.toThrow(
            "Upgrade it once with --reuse-values",
          );
          await helm(["upgrade", ...operatorRelease, "--reuse-values"]);
        }
        await helm(["upgrade", ...operatorRelease], withTimeout(90));
        await helm(["uninstall", "rook-ceph-cluster"]);
        expect(await driversOf(bench)).toMatchObject({
          ...first,
          [rbd]: { uid: first[rbd]?.uid, spec: { grpcTimeout: 90 } },
        });
      }),
  );

  test.concurrent.each(helmVersions)(
    "Helm %i: the move needs Rook 1.20, and leaves its drivers and classes as they are",
    (version) =>
      withHelmBench(version, async (bench) => {
        const { helm, chartOf } = bench;
        const account = {
          apiVersion: "v1",
          kind: "ServiceAccount",
          metadata: { name: "ceph-csi-rbd-ctrlplugin-sa" },
        };
        await helm([
          "install",
          "rook-ceph",
          await chartOf("rook-ceph", [account]),
          "--create-namespace",
        ]);
        await expect(helm(["upgrade", ...operatorRelease])).rejects.toThrow(
          /older than 1\.20.*ceph-csi-rbd-ctrlplugin-sa.*Upgrade to Rook 1\.20/,
        );
        expect(await accountsOf(bench)).toEqual([account.metadata.name]);

        // with --reuse-values, Helm takes the defaults of Rook's chart instead of this one's
        await helm([
          "upgrade",
          "rook-ceph",
          await chartOf("rook-ceph", [], {
            rbacEnable: true,
            crds: { enabled: true },
            csi: { installCsiOperator: true },
          }),
        ]);
        await helm(["upgrade", ...operatorRelease, "--reuse-values"]);
        await helm(["install", "drivers", await chartOf("ceph-csi-drivers", [rooksDriver])]);
        const drivers = await driversOf(bench);

        await helm([
          "install",
          "rook-ceph-cluster",
          await chartOf("rook-ceph-cluster", rooksClasses),
        ]);
        const classes = await bench.list("storageclasses");
        expect(await helm(["upgrade", ...clusterRelease], classValues)).toContain(
          `Driver ${rbd} (release drivers)`,
        );
        expect(await driversOf(bench)).toEqual(drivers);
        expect(await accountsOf(bench)).toEqual([]);
        expect(await bench.list("storageclasses")).toMatchObject(
          Object.fromEntries(
            Object.entries(classes).map(([name, { metadata, ...rest }]) => [
              name,
              { metadata: { uid: metadata.uid }, ...rest },
            ]),
          ),
        );
      }),
  );

  test.concurrent("a snapshot class without its kind names the remedy, and a user's OperatorConfig keeps its effect", () =>
    withHelmBench(3, async (bench) => {
      const { helm } = bench;
      await helm(["install", ...operatorRelease, "--create-namespace"]);
      await expect(
        helm(["install", ...clusterRelease], {
          cephBlockPoolsVolumeSnapshotClass: { enabled: true },
        }),
      ).rejects.toThrow(
        "cephBlockPoolsVolumeSnapshotClass.enabled is true, but Kubernetes lacks the kind VolumeSnapshotClass. Install the CRDs and the snapshot-controller",
      );

      const spec = { driverSpecDefaults: { snapshotPolicy: "none" } };
      await create(bench, { ...usersConfig, spec });
      await helm(["install", ...clusterRelease], withTimeout(60));
      const { [rbd]: driver } = await driversOf(bench);
      const imageSet = { name: "rook-csi-operator-image-set-configmap" };
      expect(driver).toMatchObject({ spec: { grpcTimeout: 60, imageSet } });
      expect(driver).not.toHaveProperty("spec.snapshotPolicy");
    }));

  test.concurrent("what others have created is left alone while Helm knows only some of the new kinds", () =>
    withHelmBench(3, async (bench) => {
      const { helm } = bench;
      await helm(["install", ...operatorRelease, "--create-namespace"]);
      await create(bench, usersConfig);
      await create(bench, {
        apiVersion: "storage.k8s.io/v1",
        kind: "CSIDriver",
        metadata: { name: cephfs },
        spec: {},
      });

      // this command reads objects from the cluster, but takes the known kinds from its flags
      const template = [
        "template",
        ...clusterRelease,
        "--dry-run=server",
        "--api-versions=csi.ceph.io/v1/OperatorConfig",
      ];
      const objects = parseAllDocuments(await helm(template, withTimeout(60))).map(
        (document) => document.toJS() as KubeObject | null,
      );

      expect(
        objects.flatMap((object) =>
          object?.apiVersion === "csi.ceph.io/v1" ? [object.metadata.name] : [],
        ),
      ).toEqual([rbd]);
    }));

  test.concurrent.each(helmVersions)(
    "Helm %i: the default store takes the place of a 2+1 store in which Rook owns replicated.size",
    (version) =>
      withHelmBench(version, async ({ helm, kubectl, list }) => {
        await helm(["install", ...operatorRelease, "--create-namespace"]);
        await whenCrdsAreEstablished(kubectl);
        const name = "ceph-objectstore";
        const store = { name, spec: { ...pools, gateway: { port: 80 } } };
        await helm(["install", ...clusterRelease], { cephObjectStores: [store] });
        const patch = JSON.stringify({ spec: { dataPool: { replicated: { size: 0 } } } });
        const asRook = ["--type=merge", "--field-manager=rook", `--patch=${patch}`];
        await kubectl(["patch", "cephobjectstore", name, ...asRook]);

        await helm(["upgrade", ...clusterRelease, "--reset-values"]);

        expect((await list("cephobjectstores"))[name]).toHaveProperty("spec.dataPool", {
          failureDomain: "host",
          replicated: { size: 0 },
        });
      }),
  );

  test.concurrent("Helm 4 does not delete a Driver that another release has taken over", () =>
    withHelmBench(4, async (bench) => {
      const { helm } = bench;
      await helm(["install", ...operatorRelease, "--create-namespace"]);
      await helm(["install", ...clusterRelease]);
      await helm([
        "install",
        "drivers",
        await bench.chartOf("ceph-csi-drivers", [rooksDriver]),
        "--take-ownership",
      ]);
      const drivers = await driversOf(bench);
      expect(drivers[rbd]).toMatchObject({ release: "drivers" });

      const refusal = await helm(["upgrade", ...clusterRelease]).catch(String);
      const [, remedy = "no remedy"] = /First run: kubectl (.*)/.exec(refusal) ?? [];
      await bench.kubectl(remedy.split(" "));
      await helm(["upgrade", ...clusterRelease]);
      expect(await driversOf(bench)).toEqual(drivers);
    }));
});

const ignored = {
  enabled: true,
  volumeBindingMode: "WaitForFirstConsumer",
  parameters: { "csi.storage.k8s.io/fstype": "xfs" },
};
const spec = { replicated: { size: 3 } };
const pools = {
  metadataPool: spec,
  dataPool: { erasureCoded: { dataChunks: 2, codingChunks: 1 } },
};

/** Values for which `rooksClasses` are the StorageClasses of Rook's chart. */
const classValues = {
  cephBlockPools: [
    {
      name: "images",
      spec,
      storageClass: { enabled: true, name: "images", parameters: { mapOptions: null } },
    },
  ],
  cephECBlockPools: [
    {
      name: "ec",
      spec: pools,
      parameters: { clusterID: namespace, imageFormat: 2 },
      storageClass: { ...ignored, name: "ec" },
    },
    { name: "bare", spec: pools, parameters: {}, storageClass: { ...ignored, name: "bare" } },
  ],
  cephFileSystems: [],
  cephObjectStores: [],
};

const secrets = Object.entries({
  provisioner: "provisioner",
  "controller-expand": "provisioner",
  "controller-publish": "provisioner",
  "node-stage": "node",
}).flatMap(([use, secret]) => [
  [`csi.storage.k8s.io/${use}-secret-name`, `rook-csi-rbd-${secret}`],
  [`csi.storage.k8s.io/${use}-secret-namespace`, namespace],
]);
const erasureCoded = (name: string) => ({
  ...Object.fromEntries(secrets),
  "csi.storage.k8s.io/fstype": "ext4",
  pool: `${name}-metadata`,
  dataPool: name,
  imageFeatures: "",
});
const classOf = (name: string, parameters: object) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner: rbd,
  parameters,
});
const rooksClasses = [
  classOf("images", { pool: "images", clusterID: namespace, mapOptions: "" }),
  classOf("ec", { ...erasureCoded("ec"), clusterID: namespace, imageFormat: "2" }),
  classOf("bare", { ...erasureCoded("bare"), clusterID: "", imageFormat: "" }),
];
