import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { type ChartName, chart, helmVersions } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

const release = "89f48270";

/**
 * Values for which the release made other StorageClasses than today's chart makes in a new cluster.
 */
const clusterValues = {
  cephBlockPools: [
    {
      name: "images",
      spec: { replicated: { size: 3 } },
      storageClass: {
        enabled: true,
        name: "images",
        parameters: { objectSize: 4_194_304, mapOptions: null },
      },
    },
  ],
  cephECBlockPools: [{ parameters: { mounter: "rbd-nbd" } }, { mountOptions: ["discard"] }, {}].map(
    (storageClass, index) => ({
      name: `ec${index}`,
      spec: {
        metadataPool: { replicated: { size: 3 } },
        dataPool: { erasureCoded: { dataChunks: 2, codingChunks: 1 } },
      },
      parameters: { clusterID: "rook-ceph", imageFormat: "2", imageFeatures: "layering" },
      storageClass: { enabled: true, name: `ec${index}`, ...storageClass },
    }),
  ),
  cephObjectStores: [
    {
      name: "photos",
      spec: {},
      storageClass: {
        enabled: true,
        name: "photos",
        parameters: { region: "{{ .Release.Name }}" },
      },
    },
  ],
  configOverride: "  [global]\n  a = 1\n",
};

const shortLeases = { leaseDuration: 30, renewDeadline: 20, retryPeriod: 5 };

type Plugins = Readonly<Record<"controllerPlugin" | "nodePlugin", object>>;

/** Everything that volumes depend on, without what each upgrade changes. */
async function volumeObjects({ list }: HelmBench): Promise<Readonly<Record<string, object>>> {
  const objects = Object.entries(
    await list(
      "storageclasses,drivers.csi.ceph.io,operatorconfigs.csi.ceph.io,serviceaccounts,configmaps",
    ),
  );
  return Object.fromEntries(
    objects.map(([name, { metadata, ...rest }]) => [
      name,
      { uid: metadata.uid, marks: metadata.annotations, ...rest },
    ]),
  );
}

describe.each(helmVersions)(`an upgrade with Helm %i from the charts of ${release}`, (version) => {
  let folder: string;
  const former = (name: ChartName) => [name, join(folder, "charts", name)];
  const present = (name: ChartName) => [name, chart(name)];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "jackdaw-release-"));
    await run("sh", [
      "-c",
      'git -C "$0" archive "$1" charts | tar -x -C "$2"',
      top,
      release,
      folder,
    ]);
  });

  afterAll(() => rm(folder, { recursive: true }));

  async function install({ helm, kubectl }: HelmBench, operatorValues: object): Promise<void> {
    await helm(["install", ...former("rook-ceph"), "--create-namespace"], operatorValues);
    await whenCrdsAreEstablished(kubectl);
    await helm(["install", ...former("rook-ceph-cluster")], clusterValues);
  }

  test("keeps the drivers of the operator's release and their settings, changes no StorageClass, and can be rolled back", () =>
    withHelmBench(version, async (bench) => {
      const values = { csi: { drivers: { enabled: true, rbd: { spec: { grpcTimeout: 60 } } } } };
      await install(bench, values);
      await bench.helm(["upgrade", ...former("rook-ceph")], values);
      const before = await volumeObjects(bench);
      expect(before).toHaveProperty(["rook-ceph.rbd.csi.ceph.com", "spec", "grpcTimeout"], 60);

      await bench.helm(["upgrade", ...present("rook-ceph")], values);
      await bench.helm(["upgrade", ...present("rook-ceph-cluster")], clusterValues);
      const settings: { readonly data?: object } | undefined = before["rook-ceph-operator-config"];
      const data = {
        ...settings?.data,
        ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS: "maxObjects,maxSize",
      };
      const images: { readonly data?: object } | undefined =
        before["rook-csi-operator-image-set-configmap"];
      const config: { readonly spec?: { readonly driverSpecDefaults: Plugins } } | undefined =
        before["ceph-csi-operator-config"];
      const retries = { containerExtraArgs: { "csi-provisioner": ["--retry-interval-max=10s"] } };
      const old = config?.spec?.driverSpecDefaults;
      const defaults = { ...old, controllerPlugin: { ...old?.controllerPlugin, ...retries } };
      const withDefaults = (name: string) => {
        const driver: { readonly spec?: Plugins } | undefined = before[name];
        const own = driver?.spec;
        const plugin = (field: keyof Plugins) => ({
          [field]: { ...defaults[field], ...own?.[field] },
        });
        return {
          [name]: {
            ...driver,
            spec: {
              ...defaults,
              ...own,
              leaderElection: shortLeases,
              ...plugin("controllerPlugin"),
              ...plugin("nodePlugin"),
            },
          },
        };
      };
      const kept = (name: string, marks: object) => {
        const object: { readonly marks?: object } | undefined = before[name];
        return [
          name,
          { ...object, marks: { ...object?.marks, "helm.sh/resource-policy": "keep", ...marks } },
        ];
      };
      const classes = Object.keys(await bench.list("storageclasses")).map((name) =>
        kept(name, { "argocd.argoproj.io/sync-options": "Prune=false" }),
      );
      const accounts = ["default", "mgr", "osd", "rgw", "nvmeof"].map((name) =>
        kept(`rook-ceph-${name}`, {
          "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        }),
      );
      expect(await volumeObjects(bench)).toEqual({
        ...before,
        "rook-ceph-cluster-inventory": expect.anything(),
        ...Object.fromEntries([
          ...classes,
          ...accounts,
          kept("rook-config-override", { "ceph.rook.io/kept-by": "keepStorage" }),
        ]),
        ...withDefaults("rook-ceph.rbd.csi.ceph.com"),
        ...withDefaults("rook-ceph.cephfs.csi.ceph.com"),
        "ceph-csi-operator-config": {
          ...config,
          spec: { ...config?.spec, driverSpecDefaults: defaults },
        },
        "rook-ceph-operator-config": { ...settings, data },
        "rook-csi-operator-image-set-configmap": {
          ...images,
          data: {
            ...images?.data,
            plugin: "quay.io/cephcsi/cephcsi:v3.17.2",
            registrar: "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.18.0",
            provisioner: "registry.k8s.io/sig-storage/csi-provisioner:v6.3.0",
            attacher: "registry.k8s.io/sig-storage/csi-attacher:v4.13.0",
            resizer: "registry.k8s.io/sig-storage/csi-resizer:v2.2.1",
          },
        },
      });

      for (const name of ["rook-ceph-cluster", "rook-ceph"]) await bench.helm(["rollback", name]);
      expect(await volumeObjects(bench)).toEqual(before);
    }));

  test.each([
    [false, ["rook-ceph", "rook-ceph-cluster"], "rook-ceph-cluster"],
    [true, ["rook-ceph", "rook-ceph-cluster"], "rook-ceph"],
    [true, ["rook-ceph-cluster", "rook-ceph"], "rook-ceph-cluster"],
  ] as const)(
    "creates the missing drivers with --reuse-values: for csi.drivers.enabled %s and the order %j in %s",
    (enabled, order, owner) =>
      withHelmBench(version, async (bench) => {
        await install(bench, { csi: { drivers: { enabled } } });
        for (const name of order) await bench.helm(["upgrade", ...present(name), "--reuse-values"]);

        const owned = { marks: { "meta.helm.sh/release-name": owner } };
        expect(await volumeObjects(bench)).toMatchObject({
          "rook-ceph.rbd.csi.ceph.com": owned,
          "rook-ceph.cephfs.csi.ceph.com": owned,
          "rook-ceph-csi-rbd-nodeplugin": owned,
        });
      }),
  );
});
