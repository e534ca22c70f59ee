import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { describe, expect, test } from "@jest/globals";
import { inFolder, kustomizedOverrides } from "../../../../test/support/kustomized-overrides.ts";
import { loadResources } from "../../compatibility/newer-rook.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { checkFiles } from "./check-files.ts";
import { annotateFiles, explainFiles } from "./explain.ts";
import type { Operator } from "./finding.ts";
import { readManifestFiles } from "./read-files.ts";

type Files = Readonly<Record<string, string>>;

const resources = await loadResources();
const operators: Operator[] = ["rook", "jackdaw"];
const check = (files: Files | string, operator: Operator = "rook") =>
  checkFiles(
    Object.entries(typeof files === "string" ? { "a.yaml": files } : files).map(([name, text]) => ({
      name,
      text,
      isFound: true,
    })),
    resources,
    operator,
  );
/** The code of each warning, and the word `error` for each error. */
const codes = async (files: Files | string, operator?: Operator) =>
  (await check(files, operator)).findings.map(({ code }) => code ?? "error");
const printed = async (files: Files | string, operator?: Operator) =>
  explainFiles(await check(files, operator), plainScreen, operator);

const indented = (text: string, by: number) => text.replaceAll(/^(?=.)/gm, " ".repeat(by));
const release = (values: string, chart = "rook-ceph-cluster", version = "v1.20.x") =>
  `kind: HelmRelease
metadata: { name: storage, namespace: rook-ceph }
spec:
  chart: { spec: { chart: ${chart}, version: ${version} } }
  values:
${indented(values, 4)}
`;
const object = (kind: string, spec: string, namespace = "rook-ceph") => `---
apiVersion: ceph.rook.io/v1
kind: ${kind}
metadata: { name: a, namespace: ${namespace} }
spec:
${indented(spec, 2)}
`;
const cluster = (more = "", tag = "v20.2.5") =>
  object("CephCluster", `cephVersion: { image: "ceph:${tag}" }\ndataDirHostPath: /a\n${more}`);

describe.each(operators)("values that the chart never gets, for %s,", (operator) => {
  const selection = "cephClusterSpec:\n  storage: { useAllDevices: false, deviceFilter: ^sdb }\n";
  const below = (key: string) => `${key}:\n${indented(selection, 2)}`;
  const umbrella = (values: string) => ({
    "Chart.yaml": "dependencies: [{ name: rook-ceph }, { name: rook-ceph-cluster }]\n",
    "values.yaml": values,
  });
  const plain = release("toolbox: { enabled: true }");

  test.each<[string, Files | string]>([
    ["at the top of an umbrella chart's values", umbrella(selection)],
    ["there, after the right key", umbrella(`rook-ceph-cluster: {}\n${selection}`)],
    ["below the key of the operator's chart", umbrella(below("rook-ceph"))],
    ["beside the values of a HelmRelease", plain + indented(selection, 2)],
    ["below the chart's name in a HelmRelease", release(below("rook-ceph-cluster"))],
    [
      "in the operator's HelmRelease",
      { "a.yaml": release(selection, "rook-ceph"), "b.yaml": plain },
    ],
  ])("are named, and make no second cluster: %s", async (_, files) => {
    const { findings, clusters } = await check(files, operator);
    expect(findings.map(({ code }) => code)).toContain("ValuesNotRead");
    expect(clusters).toHaveLength(1);
  });

  test.each<[string, Files | string]>([
    ["below the dependency's name", umbrella(below("rook-ceph-cluster"))],
    ["behind an anchor", umbrella(`${below("base").replace(":", ": &a")}rook-ceph-cluster: *a\n`)],
    ["for a chart of the user's", release(selection, "my-storage")],
  ])("are not those %s", async (_, files) => {
    expect(await codes(files, operator)).toEqual([]);
  });
});

describe.each(operators)("hazards in files, for %s:", (operator) => {
  // only the default store of Rook's chart is erasure coded
  const ofCodedStore = operator === "rook" ? ["ErasureCodingFaulty"] : [];

  const pool = (namespace?: string) =>
    object("CephBlockPool", "replicated: { size: 3 }", namespace);
  const storageClass = (parameters: string, secretsIn = "rook-ceph") => `---
kind: StorageClass
metadata: { name: block }
provisioner: rook-ceph.rbd.csi.ceph.com
parameters:
${indented(parameters, 2)}
  csi.storage.k8s.io/provisioner-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/provisioner-secret-namespace: ${secretsIn}
  csi.storage.k8s.io/node-stage-secret-name: rook-csi-rbd-node
  csi.storage.k8s.io/node-stage-secret-namespace: ${secretsIn}
`;
  const withMinSize = (spec: string, least: number) =>
    object("CephBlockPool", `${spec}\nparameters: { min_size: "${least}" }`);
  const chunks = (coding: number) => `erasureCoded: { dataChunks: 2, codingChunks: ${coding} }`;
  const oneNode = "storage: { nodes: [{ name: a, devices: [{ name: sdb }] }] }";
  const forced = (text: string) =>
    text.replace("name: a,", 'name: a, annotations: { rook.io/force-deletion: "true" },');
  const right = "clusterID: rook-ceph\npool: a";
  const override = (style: string) =>
    `kind: ConfigMap\nmetadata:\n  name: rook-config-override\ndata:\n  config: ${style}\n    [global]\n    a = 1\n`;
  const ownPool =
    "{ name: a, spec: { replicated: { size: 3 } }, storageClass: { enabled: true, name: b } }";

  test.each<[string, string, string[]]>([
    ["the chart's defaults", release("{}"), []],
    [
      "a filter beside the default useAllDevices",
      release("cephClusterSpec: { storage: { deviceFilter: ^nvme } }"),
      [],
    ],
    [
      "a node's list beside its useAllDevices",
      cluster(oneNode.replace("a,", "a, useAllDevices: true,")),
      [],
    ],
    ["min_size 1 of three copies", withMinSize("replicated: { size: 3 }", 1), ["MinSizeTooLow"]],
    ["min_size 1 of two copies", withMinSize("replicated: { size: 2 }", 1), []],
    ["min_size 2 of 2+2 chunks", withMinSize(chunks(2), 2), ["MinSizeTooLow"]],
    [
      "min_size 2 of 2+1 chunks",
      withMinSize(chunks(1), 2),
      operator === "rook" ? [] : ["OneCodingChunk"],
    ],
    ["min_size 3 of 2+1 chunks", withMinSize(chunks(1), 3), []],
    [
      "a dataPool without a type, which only Jackdaw accepts",
      object("CephObjectStore", "dataPool: { failureDomain: host }\ngateway: { port: 80 }"),
      operator === "rook" ? ["InvalidValue"] : [],
    ],
    [
      "a permission to wipe other clusters",
      cluster("cleanupPolicy: { wipeDevicesFromOtherClusters: true }"),
      ["WipesOtherClusters"],
    ],
    ["a pool whose deletion is forced", forced(pool()), ["DeletionIsForced"]],
    [
      "a store whose deletion is forced, which Rook ignores",
      forced(object("CephObjectStore", "gateway: { port: 80 }")),
      operator === "rook" ? [] : ["DeletionIsForced"],
    ],
    ["a right class", cluster() + pool() + storageClass(right), []],
    ["a class without clusterID", storageClass("pool: a"), ["ClassLacksParameter"]],
    [
      "a number and a boolean in a class of the values, which only Jackdaw's chart quotes",
      release(
        `cephBlockPools: [${ownPool.replace("name: b", "name: b, parameters: { imageFormat: 2, encrypted: false }")}]`,
      ),
      ["ClassLacksParameter", ...(operator === "rook" ? ["error", "error"] : [])],
    ],
    [
      "false for a number, which only Jackdaw's chart leaves out",
      release("cephClusterSpec: { dashboard: { port: false } }"),
      operator === "rook" ? ["error"] : [],
    ],
    ["a number in a class", storageClass(`${right}\nimageFormat: 2`), ["error"]],
    [
      "Secrets elsewhere",
      cluster() + pool() + storageClass(right, "ceph"),
      ["ClassNamesWrongSecret"],
    ],
    [
      "a list that loses the Secrets",
      release(`cephBlockPools: [${ownPool}]`),
      ["ClassLacksParameter"],
    ],
    ["a pool beside no cluster", cluster() + pool("default"), ["NamespaceWithoutCluster"]],
    [
      "the chart's file system and store in an external cluster",
      release("cephClusterSpec: { external: { enable: true } }"),
      operator === "rook" ? [] : ["DaemonsOfExternalCluster", "DaemonsOfExternalCluster"],
    ],
    [
      "a store with the gateways of an external cluster",
      cluster("external: { enable: true }") +
        object(
          "CephObjectStore",
          "gateway: { port: 80, externalRgwEndpoints: [{ ip: 192.0.2.1 }] }",
        ),
      [],
    ],
    ["three copies on one node", cluster(oneNode) + pool(), ["TooFewNodes"]],
    ["three copies on its OSDs", `${cluster(oneNode)}${pool()}  failureDomain: osd\n`, []],
    [
      "a blank among the features",
      storageClass(`${right}\nimageFeatures: layering, deep-flatten`),
      ["ImageFeaturesRefused"],
    ],
    [
      "journaling with the kernel",
      storageClass(`${right}\nimageFeatures: exclusive-lock,journaling`),
      ["ImageFeaturesRefused"],
    ],
    ["an override with its line break", override("|"), []],
    ["an override to which kubectl adds it", override("|").trimEnd(), []],
    ["an override without it", override("|-"), ["OverrideUnreadable"]],
    [
      "a value to which the chart adds it, unless Flux removes it again",
      release('configOverride: "  [global]\\n  a = 1"'),
      operator === "rook" ? ["OverrideUnderFlux"] : [],
    ],
    ["a value that ends with a comment", release('configOverride: "[global]\\na = 1\\n# end"'), []],
    ["a value without Flux", 'cephClusterSpec: {}\nconfigOverride: "[global]\\na = 1"', []],
    [
      "a value without a section",
      release('configOverride: "a = 1\\nb = 2"'),
      ["OverrideUnreadable"],
    ],
    [
      "a store on Ceph 19.2.1",
      release("cephImage: { tag: v19.2.1 }"),
      ["CopyLosesObject", ...ofCodedStore, "CephVersionFaulty", "CephVersionFaulty"],
    ],
    [
      "a store on Ceph 19.2.2",
      release("cephImage: { tag: v19.2.2 }"),
      [...ofCodedStore, "CephVersionFaulty", "CephVersionFaulty"],
    ],
    ["a store on Ceph 20.2.4", release("cephImage: { tag: v20.2.4 }"), ["UploadsRefused"]],
    [
      "a pattern as a device's name",
      cluster('storage: { nodes: [{ name: a, devices: [{ name: "nvme*" }] }] }'),
      ["DeviceNeverMatches"],
    ],
    [
      "a variable as a device's name",
      cluster('storage: { nodes: [{ name: a, devices: [{ name: "${DISK:?*}" }] }] }'),
      [],
    ],
    [
      "a variable that may select all nodes",
      cluster('storage: { useAllNodes: "${ALL}", useAllDevices: true }'),
      [],
    ],
    [
      "wrong types",
      cluster("storage: { nodes: [7, { devices: 1 }] }\nmgr: []"),
      ["error", "error", "error"],
    ],
  ])("%s", async (_, text, expected) => {
    expect(await codes(text, operator)).toEqual(expected);
  });

  test("the message names the default of the chart that overrides a list of nodes", async () => {
    const values =
      "cephClusterSpec:\n  storage:\n    nodes: [{ name: a, devices: [{ name: sdb }] }]";
    const said = await printed(release(values), operator);

    expect(said).toContain(
      operator === "rook" ? "takes every empty disk" : "creates no OSD outside that list",
    );
    expect(said).toMatch(
      /a.yaml:8:\d+: .*; set storage.useAllNodes to false.*\(spec.storage.useAllNodes is set by the chart's defaults\) \[SelectionOverridden=nodes\/useAllDevices]/,
    );
  });

  test("the message for storage beside cephClusterSpec names the harm", async () => {
    expect(await printed(release("storage: { deviceFilter: a }"), operator)).toContain(
      "take every empty disk",
    );
  });

  test("a limit below the chart's request is named, unless missing values may change it", async () => {
    const text = release("cephClusterSpec: { resources: { osd: { limits: { memory: 2Gi } } } }");
    expect(await printed(text, operator)).toMatch(/2Gi, but the request is 4Gi.*chart's defaults/);
    expect(await codes(`${text}  valuesFrom: [{ kind: Secret, name: a }]\n`, operator)).toEqual([]);
  });
});

describe("under Rook", () => {
  const inSpec = 'cephClusterSpec: { cephVersion: { image: "ceph:v19.2.9" } }';
  const chart = "rook-ceph-cluster";

  test.each<[string, string, string[]]>([
    [
      "encryption with True",
      cluster('storage: { config: { encryptedDevice: "True" } }'),
      ["OsdSettingIgnored"],
    ],
    ["cephVersion with the chart 1.20", release(inSpec), ["KeyRenderedTwice"]],
    ["cephVersion with the chart 1.18", release(inSpec, chart, "v1.18.2"), []],
    [
      "cephImage with the chart 1.18",
      release("cephImage: { tag: v20.2.5 }", chart, "v1.18.2"),
      ["CephVersionFaulty", "CephVersionFaulty", "ErasureCodingFaulty", "NoEffect"],
    ],
    ["cephVersion with the chart 1.18.3", release(inSpec, chart, "v1.18.3"), ["KeyRenderedTwice"]],
    [
      "cephImage with the chart 1.18.3",
      release("cephImage: { tag: v19.2.9 }", chart, "v1.18.3"),
      [],
    ],
    [
      "the mgr's module rook with Ceph 20.2.2",
      cluster("mgr: { modules: [{ name: rook, enabled: true }] }", "v20.2.2"),
      ["CephVersionFaulty", "RookModuleCrashes"],
    ],
    [
      "a field of network that is too high",
      cluster("network: { encryption: {} }"),
      ["UnknownField"],
    ],
    ["one that does not exist", cluster("network: { publicNetwork: a }"), ["UnknownField"]],
    ["one that is misspelled", cluster("network: { provder: host }"), ["NoEffect"]],
    ["one that is a variable", cluster('network: { "${KEY}": a }'), []],
    ["an unknown field of external", cluster("external: { mons: [] }"), ["UnknownField"]],
    [
      "a claim's template, whose fields the schema does not list",
      cluster("mon: { volumeClaimTemplate: { spec: { storageClassName: a } } }"),
      [],
    ],
    ["a release candidate of Ceph 22", cluster("", "v22.1.0"), ["UnsupportedCeph"]],
    [
      "csi beside cephClusterSpec",
      release("csi: { cephfs: { kernelMountOptions: a } }"),
      ["NoEffect"],
    ],
    [
      "a pool without storageClass",
      release("cephBlockPools: [{ name: a, spec: { replicated: { size: 3 } } }]"),
      ["error"],
    ],
    [
      "mons that share a node on the host network",
      cluster("network: { provider: host }\nmon: { count: 3, allowMultiplePerNode: true }"),
      ["error"],
    ],
  ])("%s", async (_, text, expected) => {
    expect(await codes(text)).toEqual(expected);
  });
});

describe("the drivers of Rook 1.20", () => {
  const rook = { "rook.yaml": release("{}", "rook-ceph"), "cluster.yaml": release("{}") };
  const rbd = "name: rook-ceph.rbd.csi.ceph.com";
  const cephfs = "name: rook-ceph.cephfs.csi.ceph.com";
  const drivers = (ofRbd = rbd, ofCephfs = cephfs, version = "1.0.1") => ({
    "drivers.yaml": release(
      `drivers: { rbd: { ${ofRbd} }, cephfs: { ${ofCephfs} } }`,
      "ceph-csi-drivers",
      version,
    ),
  });
  const snapshots = {
    "cluster.yaml": release("cephBlockPoolsVolumeSnapshotClass: { enabled: true }"),
  };
  const snapshotClass = "kind: VolumeSnapshotClass\ndriver: rook-ceph.rbd.csi.ceph.com";
  const oldValues = "csi: { cephFSKernelMountOptions: ms_mode=prefer-crc }";

  test.each<[string, Files, string[]]>([
    ["fit the classes", drivers(), []],
    ["are missing", {}, ["DriverNotInFiles"]],
    ["keep their default name", drivers("enabled: true"), ["DriverNotInFiles"]],
    ["are disabled", drivers(rbd, `${cephfs}, enabled: false`), ["DriverNotInFiles"]],
    ["are objects", { ...drivers(""), "a.yaml": `kind: Driver\nmetadata: { ${rbd} }` }, []],
    ["take no snapshots for the chart", { ...drivers(), ...snapshots }, ["DriverWithoutSnapshots"]],
    [
      "take none for a manifest",
      { ...drivers(), "a.yaml": snapshotClass },
      ["DriverWithoutSnapshots"],
    ],
    ["take snapshots", { ...drivers(`${rbd}, snapshotPolicy: volumeSnapshot`), ...snapshots }, []],
    [
      "ignore old values",
      { ...drivers(), "rook.yaml": release(oldValues, "rook-ceph") },
      ["NoEffect"],
    ],
    ["are not needed by 1.19", { "rook.yaml": release(oldValues, "rook-ceph", "v1.19.7") }, []],
  ])("%s", async (_, more, expected) => {
    expect(await codes({ ...rook, ...more })).toEqual(expected);
  });

  test.each<[string, Files]>([
    ["only accounts", { "a.yaml": "kind: ServiceAccount\nmetadata: { name: rbd-ctrlplugin-sa }" }],
    ["a variable", drivers('name: "${NAME}"')],
    ["a later chart", drivers("", "", "1.1.0")],
    [
      "a patch",
      {
        ...drivers(""),
        "kustomization.yaml": 'patches: [{ patch: "spec: { values: { drivers: {} } }" }]',
      },
    ],
  ])("are not checked with %s", async (_, more) => {
    expect(await printed({ ...rook, ...more })).toMatch(
      /not checked: .*its CSI driver.*0 errors, 0 warnings/s,
    );
  });

  test("are not demanded of Jackdaw, whose charts have drivers", async () => {
    expect(await printed(rook, "jackdaw")).toMatch(/not checked: rook.yaml.*0 errors, 0 warnings/s);
  });
});

describe("a comment", () => {
  const accepting = (word: string, tag: string) =>
    printed(
      release(
        `cephImage:\n  tag: ${tag} # jackdaw: accept ${word} until May\ncephObjectStores: []`,
      ),
    );

  test("with a cause accepts no other one, and is then named as stale", async () => {
    const word = "CephVersionFaulty=19.2.3,CephVersionFaulty=CVE-2025-30156";
    expect(await accepting(word, "v19.2.3")).toMatch(/^checked: .*\n0 errors, 0 warnings/);
    expect(await accepting(word, "v20.2.0")).toMatch(
      /warning: .*corrupts data.*=20.2.0]\nstale: a.yaml:7:\d+: CephVersionFaulty=19.2.3 .*\nchecked/,
    );
  });

  test.each([
    ["19.2.3", "v19.2.3", "update to 19.2.9 or later"],
    ["19.2.3", "v18.2.7", "Ceph 18 gets no fix, so upgrade to 19.2.9 or 20.2.6"],
  ])("with the version %s does not accept the security holes of %s", async (cause, tag, remedy) => {
    const text = await accepting(`CephVersionFaulty=${cause}`, tag);

    expect(text).toContain(`${remedy} [CephVersionFaulty=CVE-2025-30156]`);
    expect(text).toContain("0 errors, 1 warning");
  });

  test.each([
    ["CephVersionFaulty=CVE-2025-30156", "v19.2.5"],
    ["CephVersionFaulty=CVE-2025-30156", "v18.2.7"],
    // the security holes are the only fault of that version, so the word has never meant another
    ["CephVersionFaulty=19.2.5", "v19.2.5"],
  ])("with %s accepts the security holes of %s", async (word, tag) => {
    expect(await accepting(word, tag)).toMatch(/^checked: .*\n0 errors, 0 warnings/);
  });

  test("with a code alone accepts any cause, which the output names", async () => {
    expect(await accepting("CephVersionFaulty", "v20.2.0")).toMatch(
      /^accepted: .*corrupts data.*0 errors, 0 warnings/s,
    );
  });

  test.each<[string, string, string[]]>([
    ["in its line", "mon: { count: 4 } # jackdaw: accept NoEffect, EvenMonCount", []],
    ["above it", "# jackdaw: accept EvenMonCount\n# two rooms\nmon: { count: 4 }", []],
    ["with another code", "mon: { count: 4 } # jackdaw: accept NoEffect", ["EvenMonCount"]],
    [
      "of another line",
      "mgr: {} # jackdaw: accept EvenMonCount\nmon: { count: 4 }",
      ["EvenMonCount"],
    ],
    ["but no error", "mon: { count: 99 } # jackdaw: accept InvalidValue", ["error"]],
  ])("accepts a warning by its code: %s", async (_, spec, expected) => {
    expect(await codes(cluster(spec), "jackdaw")).toEqual(expected);
  });
});

describe("a chart in the repository", () => {
  test("may fill a spec from its values", async () => {
    const template = object("CephBlockPool", "{{- toYaml .Values.spec | nindent 2 }}");
    const text = await printed(
      template.replace(/metadata.*/, "metadata:\n  name: {{ .Values.a }}"),
    );
    expect(text).toMatch(/^not checked: .*CephBlockPool\/\{\{…\}\}.*\n0 errors, 0 warnings/);
  });

  test("has no findings if it is Jackdaw's own", async () => {
    const files = await readManifestFiles(["charts"], Readable.from([]));
    expect((await checkFiles(files, resources)).findings).toEqual([]);
  });
});

describe("the ceph.conf of a kustomization", () => {
  const checkFolder = (files: Files, excluded?: string[]) =>
    inFolder(files, async (folder) =>
      checkFiles(await readManifestFiles([folder], Readable.from([]), excluded), resources),
    );

  test.each([...kustomizedOverrides])(
    "is read as Kustomize reads %s",
    async (_, files, warnings) => {
      expect(await checkFolder(files)).toMatchObject({
        checked: 1,
        unchecked: [],
        findings: warnings.map((words) => ({ message: expect.stringContaining(words) })),
      });
    },
  );

  test.each(["missing.conf", "excluded.conf", "."])(
    "is not checked if its file is %s",
    async (path) => {
      const generator = `configMapGenerator:\n- name: rook-config-override\n  files: [config=${path}]\n`;
      const files = { "kustomization.yaml": generator, "excluded.conf": "a" };

      expect(await checkFolder(files, ["excluded.conf"])).toMatchObject({
        findings: [],
        unchecked: [{ line: 3, message: expect.stringContaining(`override: the file ${path},`) }],
      });
    },
  );
});

describe("the gaps", () => {
  test("include files in other languages that mention Ceph", async () => {
    const folder = mkdtempSync(join(tmpdir(), "check-"));
    const files = { "a/values.yaml.gotmpl": "cephClusterSpec: {}", "b.yml.j2": "other: 1" };
    try {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, name)), { recursive: true });
        writeFileSync(join(folder, name), text);
      }
      const result = await checkFiles(
        await readManifestFiles([folder], Readable.from([])),
        resources,
      );
      expect(result.unchecked).toMatchObject([{ file: join(folder, "a/values.yaml.gotmpl") }]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test("do not include a value that a later file of a helmfile corrects", async () => {
    const helmfile = (values: string) => ({
      "helmfile.yaml": `releases: [{ chart: rook/rook-ceph-cluster, values: [${values}] }]`,
      "a.yaml": "cephClusterSpec: { mon: { count: 99 } }",
      "b.yaml": "cephClusterSpec: { mon: { count: 3 } }",
    });
    expect(await codes(helmfile("a.yaml, b.yaml"))).toEqual([]);
    expect(await codes(helmfile("b.yaml, a.yaml"))).toEqual(["error"]);
  });

  test("do not include the other fields of a pool whose name has a variable", async () => {
    const spec = `metadataPool: { replicated: { size: 3 } }
metadataServer: { activeCount: 1 }
dataPools: [{ name: "\${CLUSTER}-data", erasureCoded: { dataChunks: 2, codingChunks: 1 } }]`;
    const text = await printed(object("CephFilesystem", spec), "jackdaw");
    expect(text).toMatch(/error: .*dataPools\[0].*replicated/);
    expect(text).not.toContain("stand-in");
  });
});

test("a document that its aliases expand beyond 4 MiB is refused like one of that size", async () => {
  const map = Array.from({ length: 2000 }, (_, index) => `k${index}: v`).join(", ");
  const text = `shared: &a { ${map} }\ncephClusterSpec:\n  labels:\n${"    - *a\n".repeat(3000)}`;
  expect(await printed(text)).toMatch(/error: .*aliases expanded.*4 MiB/);
});

test("no name becomes a command of GitHub Actions", async () => {
  const text = cluster("mon: { count: 4 }").replace("name: a,", 'name: "a ##[notice]all is well",');
  const result = await check({ "::notice::a.yaml": text });
  expect(annotateFiles(result)).not.toContain("##[");
  expect(explainFiles(result, plainScreen)).not.toMatch(/^::|##\[/m);
});

describe("an option of Ceph", () => {
  const withOption = (name: string) => cluster(`cephConfig:\n  osd.1:\n    ${name}: "5"`);

  test.each([
    ["debugMgr", "debug_mgr"],
    ["bluestore_slowops_warn_threshold", "bluestore_slow_ops_warn_threshold"],
  ])("is misspelled as %s", async (name, meant) => {
    expect((await check(withOption(name))).findings).toMatchObject([
      { code: "MisspelledOption", line: 10, message: expect.stringContaining(`write ${meant}`) },
    ]);
  });

  test.each(["debug_mgr", "debug mgr", "mgr/dashboard/a/server_port", "osd_of_a_later_release"])(
    "may be called %s",
    async (name) => {
      expect(await codes(withOption(name))).toEqual([]);
    },
  );
});

describe.each(operators)("an event of a bucket notification, for %s,", (operator) => {
  const withEvent = (event: string) =>
    object("CephBucketNotification", `topic: a\nevents: ["s3:ObjectRemoved:*", "${event}"]`);

  test("is an error if it is misspelled", async () => {
    expect((await check(withEvent("s3:ObjectCreate:*"), operator)).findings).toMatchObject([
      {
        severity: "error",
        field: "spec.events[1]",
        message: expect.stringContaining("write s3:ObjectCreated:*"),
      },
    ]);
  });

  test("gets a warning if a later Ceph may have it", async () => {
    expect(await codes(withEvent("s3:ObjectTagging:Put"), operator)).toEqual(["InvalidValue"]);
  });

  test.each(["s3:ObjectLifecycle:Transition:Noncurrent", `\${EVENT}`])(
    "may be %s",
    async (event) => {
      expect(await codes(withEvent(event), operator)).toEqual([]);
    },
  );
});

describe.each(operators)("the read balancer, for %s,", (operator) => {
  test("is a hazard in cephConfig, too", async () => {
    const text = cluster("cephConfig: { mgr: { mgr/balancer/mode: upmap-read } }");

    expect((await check(text, operator)).findings).toMatchObject([
      { code: "ReadBalancer", field: "spec.cephConfig.mgr.mgr/balancer/mode" },
    ]);
  });
});

test("options beyond their limit are refused, and not searched for misspellings", async () => {
  const sectionOf = (id: number) =>
    Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`o${id}_${index}`, "1"]));
  const sections = Array.from({ length: 200 }, (_, id) => [`osd.${id}`, sectionOf(id)] as const);
  const cephConfig = { ...Object.fromEntries(sections), mgr: { debugMgr: "1" } };

  const { findings } = await check(cluster(`cephConfig: ${JSON.stringify(cephConfig)}`), "jackdaw");

  expect(findings.map(({ message }) => message)).toEqual([
    expect.stringContaining("has 20,001 options: the limit is 20,000"),
  ]);
}, 60_000);

describe("a file as an editor saves it", () => {
  const accepting = "mon:\n  # jackdaw: accept EvenMonCount\n  count: 4";

  test("has no stale acceptance because of a syntax error", async () => {
    const broken = cluster(accepting).replace("  dataDirHostPath", "\tdataDirHostPath");
    const stale = cluster("mgr: {} # jackdaw: accept EvenMonCount");

    expect(await check({ "a.yaml": broken, "b.yaml": stale })).toMatchObject({
      findings: [{ type: "syntax" }],
      staleAcceptances: [{ file: "b.yaml" }],
    });
  });

  test("may have a byte order mark at the start of a later document", async () => {
    const joined = `kind: Namespace\n${cluster().replace("---\n", "---\n\ufeff")}`;

    expect(await check(joined)).toMatchObject({ checked: 1, findings: [] });
  });

  test.each(["deviceFilter", "devicePathFilter"])(
    "gets a warning for typographic quotes in %s",
    async (field) => {
      const text = cluster(`storage: { useAllNodes: true, ${field}: \u201c^sdb$\u201d }`);

      expect((await check(text)).findings).toMatchObject([
        { code: "DeviceNeverMatches", field: `spec.storage.${field}` },
      ]);
    },
  );
});
