import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, test } from "@jest/globals";
import { parse, parseAllDocuments } from "yaml";
import { checkFiles } from "../../src/cli/commands/check/check-files.ts";
import { readManifestFiles } from "../../src/cli/commands/check/read-files.ts";
import { loadResources } from "../../src/cli/compatibility/newer-rook.ts";
import { sizeOf } from "../../src/cli/installation/sizes.ts";
import type {
  Container,
  Deployment,
  KubeObject,
  ResourceRequirements,
} from "../../src/library/kube/index.ts";
import type { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../src/operator/api/ceph-cluster/defaults.ts";
import type { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { concerns, requestOf } from "../../src/operator/daemons/pod/pod-fit.ts";
import { renderValues } from "./support/helm.ts";
import { top } from "./support/test-cluster.ts";

type Plugins = Readonly<
  Record<
    "nodePlugin" | "controllerPlugin",
    { readonly resources: Readonly<Record<string, ResourceRequirements>> }
  >
>;
type CsiConfig = KubeObject & { readonly spec: { readonly driverSpecDefaults: Plugins } };

const files = {
  manifest: "manifests/cluster-small.yaml",
  values: "charts/rook-ceph-cluster/values-small.yaml",
};
const textOf = (path: string) => readFileSync(join(top, path), "utf8");
const objectsIn = (path: string) =>
  parseAllDocuments(textOf(path)).map((document) => document.toJS() as KubeObject);
const all = <T extends KubeObject>(objects: readonly KubeObject[], kind: string) =>
  objects.filter((each) => each.kind === kind) as T[];

const values = parse(textOf(files.values)) as object;
const withDrivers = { args: ["--set", "csi.drivers.enabled=true"] };
const ofManifests = [files.manifest, "manifests/operator.yaml", "manifests/csi.yaml"].flatMap(
  objectsIn,
);
const ofClusterChart = Object.values(await renderValues("rook-ceph-cluster", values, withDrivers));
const ofCharts = [...Object.values(await renderValues("rook-ceph", {})), ...ofClusterChart];

/**
 * The containers of one driver: a node runs its node plugin, and at most one of its controllers.
 */
function containersOfDriver(objects: readonly KubeObject[]): Container[] {
  const plugins = all<CsiConfig>(objects, "OperatorConfig").map(
    ({ spec }) => spec.driverSpecDefaults,
  );
  return plugins
    .flatMap(({ nodePlugin, controllerPlugin }) => [nodePlugin, controllerPlugin])
    .flatMap((plugin) =>
      Object.entries(plugin.resources).map(([name, resources]) => ({ name, resources })),
    );
}

/** All that can come together on one node. */
const fullestNode = (objects: readonly KubeObject[]): Container[] => [
  ...sizeOf(objects).containers,
  ...all(objects, "Driver").flatMap(() => containersOfDriver(objects)),
  ...all<Deployment>(objects, "Deployment").flatMap(
    ({ spec }) => spec?.template.spec?.containers ?? [],
  ),
];

const mebibytesOf = (containers: Container[]) =>
  requestOf({ containers }, "memory") / 1000 / 2 ** 20;

describe("the profile for small nodes", () => {
  test("gives the same cluster as values and as a manifest", async () => {
    // the chart's defaults spell out what the operator does anyway: probes, and no module rook
    const spelledOut =
      "cephClusterSpec.healthCheck.livenessProbe=null,cephClusterSpec.mgr.modules=null";
    const withoutSpelledOut = await renderValues("rook-ceph-cluster", values, {
      args: ["--set", spelledOut],
    });
    const clustersOf = (objects: readonly KubeObject[]) =>
      all<CephCluster>(objects, "CephCluster").map(({ spec }) => withDefaults(spec));
    // each keeps the names of its defaults, which the StorageClasses and the clusters that exist
    // have
    const renamed = JSON.stringify(ofCharts)
      .replaceAll('"ceph-filesystem"', '"myfs"')
      .replaceAll('"data0"', '"replicated"');
    const storageOf = (objects: readonly KubeObject[]) =>
      ["CephBlockPool", "CephFilesystem", "CephObjectStore"].map((kind) =>
        all<CephFilesystem>(objects, kind).map(({ spec }) => spec),
      );

    expect(clustersOf(Object.values(withoutSpelledOut))).toEqual(clustersOf(ofManifests));
    expect(storageOf(JSON.parse(renamed) as KubeObject[])).toEqual(storageOf(ofManifests));
    expect(containersOfDriver(ofCharts)).toEqual(
      expect.arrayContaining(containersOfDriver(ofManifests)),
    );
  });

  test("keeps the pool, the file system and the StorageClasses of a release with the default values", async () => {
    const before = Object.values(
      await renderValues("rook-ceph-cluster", { cephObjectStores: [] }, withDrivers),
    );
    const namesOf = (objects: readonly KubeObject[]) =>
      objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);

    expect(namesOf(ofClusterChart)).toEqual(namesOf(before));
    expect(all(ofClusterChart, "StorageClass")).toEqual(all(before, "StorageClass"));
  });

  test.each(Object.values(files))("passes the strict check as %s", async (file) => {
    const result = await checkFiles(
      await readManifestFiles([join(top, file)], Readable.from([])),
      await loadResources(),
    );

    // nothing in a file of values names its chart
    const guess = { message: expect.stringContaining("has assumed rook-ceph-cluster") };
    expect(result).toMatchObject({
      findings: [],
      unchecked: file.startsWith("charts/") ? [guess] : [],
      clusters: [{ name: "rook-ceph" }],
    });
  });

  describe.each([
    ["manifests", ofManifests],
    ["charts", ofCharts],
  ])("with the %s", (way, objects) => {
    test("requests at most half of 8 GiB and one CPU of the fullest node, as its page says", () => {
      const containers = fullestNode(objects);

      // six of Ceph, seven of each driver, and two operators
      expect(containers.filter((each) => mebibytesOf([each]) > 0)).toHaveLength(22);
      expect(mebibytesOf(containers)).toBeLessThanOrEqual(4096);
      expect(requestOf({ containers }, "cpu")).toBeLessThanOrEqual(1000);
      expect(textOf("docs/install/profiles.md")).toContain(
        `${mebibytesOf(containers).toLocaleString("en")} MiB with the ${way}`,
      );
    });

    test("lets no node take a second mon, mgr or MDS when another node fails", () => {
      const { mon, mgr } = withDefaults(all<CephCluster>(objects, "CephCluster")[0]?.spec ?? {});
      const keptApart = all<CephFilesystem>(objects, "CephFilesystem").map(({ metadata, spec }) => {
        const labels = { app: "rook-ceph-mds", rook_file_system: metadata.name ?? "" };
        const terms =
          spec.metadataServer.placement?.podAntiAffinity
            ?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
        return terms
          .filter((term) => concerns(term, "rook-ceph", labels, labels))
          .map(({ topologyKey }) => topologyKey);
      });

      expect([mon.allowMultiplePerNode, mgr.allowMultiplePerNode]).toEqual([false, false]);
      expect(keptApart).toEqual([["kubernetes.io/hostname"]]);
    });
  });

  test("is proposed for the chart's defaults by a label that only the chart's operator has", () => {
    const managerOf = (objects: readonly KubeObject[]) =>
      objects.find(
        ({ kind, metadata }) => kind === "Deployment" && metadata.name === "rook-ceph-operator",
      )?.metadata.labels?.["app.kubernetes.io/managed-by"];

    expect([ofCharts, ofManifests].map((objects) => managerOf(objects) === "Helm")).toEqual([
      true,
      false,
    ]);
  });
});
