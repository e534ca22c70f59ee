import { describe, expect, test } from "@jest/globals";
import { loadResources } from "../../compatibility/newer-rook.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { checkFiles } from "./check-files.ts";
import { explainFiles } from "./explain.ts";
import type { Operator } from "./finding.ts";

const resources = await loadResources();
const check = (text: string, operator: Operator = "rook") =>
  checkFiles([{ name: "a.yaml", text, isFound: true }], resources, operator);
/** The code of each warning, and the word `error` for each error. */
const codes = async (text: string, operator?: Operator) =>
  (await check(text, operator)).findings.map(({ code }) => code ?? "error");
const printed = async (text: string) => explainFiles(await check(text), plainScreen, "rook");

const release = (chart: string, values: string) => `kind: HelmRelease
metadata: { name: storage, namespace: rook-ceph }
spec:
  ${chart}
  values: { ${values} }
`;
const ofVersion = (version: string, values = "") =>
  release(`chart: { spec: { chart: rook-ceph-cluster, version: ${version} } }`, values);

describe("the version of Rook's chart", () => {
  const tentacle = 'cephClusterSpec: { cephVersion: { image: "ceph:v20.2.5" } }';
  const module = "cephClusterSpec: { mgr: { modules: [{ name: rook, enabled: true }] } }";
  const umbrella = "cephImage: { tag: v21.2.2 }";

  test.each<[string, string, string[]]>([
    ["v1.19.6", "", ["CephVersionFaulty", "CephVersionFaulty", "ErasureCodingFaulty"]],
    ["v1.19.6", "cephImage: { tag: v19.2.9 }", []],
    ["v1.19.7", "", ["CephVersionFaulty", "ErasureCodingFaulty"]],
    ["1.20.2", module, ["CephVersionFaulty", "RookModuleCrashes"]],
    ["v1.20.11", "", ["UploadsRefused"]],
    ["1.21.5", "", ["UploadsRefused"]],
    ["v1.18.7", tentacle, ["UnsupportedCeph"]],
    ["v1.18.7", tentacle.replace("image", "allowUnsupported: true, image"), []],
    ["v1.18.8", tentacle, []],
    ["1.21.4", tentacle, ["KeyRenderedTwice"]],
    ["1.21.5", tentacle, []],
    [
      "v1.19.0",
      "cephImage: { tag: v18.2.7, allowUnsupported: true }",
      ["UnsupportedCeph", "CephVersionFaulty"],
    ],
    ["v1.20.11", umbrella, ["UnsupportedCeph"]],
    ["1.21.0", umbrella, []],
  ])("%s decides about Ceph with the values {%s}", async (version, values, expected) => {
    expect((await codes(ofVersion(version, values))).sort()).toEqual(expected.sort());
  });

  test.each([
    ["a range", ofVersion("1.19.x")],
    ["a later chart", ofVersion("v1.20.99")],
    ["missing values", `${ofVersion("v1.19.6")}  valuesFrom: [{ kind: Secret, name: a }]\n`],
    [
      "a patch",
      `${ofVersion("v1.19.6")}---\npatches: [{ patch: "spec: { values: { cephImage: { tag: a } } }" }]`,
    ],
  ])("leaves Ceph's version open with %s", async (_, text) => {
    expect(await printed(text)).toMatch(/not checked: .*Ceph's version.*0 errors, 0 warnings/s);
  });
});

describe("a HelmRelease that contains its OCIRepository", () => {
  const inline = (values: string) =>
    release(
      'chart: { kind: OCIRepository, spec: { url: "oci://example.com/rook-ceph-cluster", ref: { tag: v1.20.3 } } }',
      values,
    );

  test("names the chart and its version", async () => {
    const values = "cephBlockPools: [{ name: a, spec: { replicated: { size: 3 } } }]";

    expect((await codes(inline(values))).sort()).toEqual(["CephVersionFaulty", "error"]);
  });

  test("is checked without cephClusterSpec", async () => {
    expect(await codes(inline("monitorng: { enabled: true }"), "jackdaw")).toContain("NoEffect");
  });
});

test("the command says when it has guessed the chart from the values", async () => {
  const values = "cephClusterSpec: { mon: { count: 3 } }";

  expect(await printed(values)).toMatch(/not checked: a.yaml.*assumed\s+rook-ceph-cluster/s);
  expect(await printed(ofVersion("1.21.5", values))).not.toContain("assumed");
});

test.each<[string, string, string[]]>([
  ["1.21.5", "tag: v3.16.3", ["NoEffect"]],
  ["1.21.5", "tag: v3.16.3, repository: example.com/cephcsi", []],
  ["1.20.6", "tag: v3.16.3", []],
])("Rook's operator chart %s with the image {%s} gets %j", async (version, image, expected) => {
  const chart = `chart: { spec: { chart: rook-ceph, version: ${version} } }`;

  expect(await codes(release(chart, `csi: { cephcsi: { ${image} } }`), "jackdaw")).toEqual(
    expected,
  );
});
