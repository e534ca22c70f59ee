import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { loadResources } from "../../compatibility/newer-rook.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { checkFiles } from "./check-files.ts";
import { explainFiles } from "./explain.ts";
import type { Operator } from "./finding.ts";

type Files = Readonly<Record<string, string>>;

const resources = await loadResources();
const check = (files: Files, operator?: Operator) =>
  checkFiles(
    Object.entries(files).map(([name, text]) => ({ name, text, isFound: true })),
    resources,
    operator,
  );
const said = async (files: Files, operator?: Operator) =>
  (await check(files, operator)).findings.map(
    ({ file, line, column, severity, message }) =>
      `${file}:${line}:${column} ${severity} ${message}`,
  );
const like = (...parts: string[]) => parts.map((part) => expect.stringContaining(part));

const indented = (text: string, by: number) => text.replaceAll(/^(?=.)/gm, " ".repeat(by));
const object = (kind: string, spec: string, name = "a") =>
  `apiVersion: ceph.rook.io/v1\nkind: ${kind}\nmetadata:\n  name: ${name}\nspec:\n${indented(spec, 2)}\n`;
const cluster = (more = "", image = "ceph") =>
  object("CephCluster", `cephVersion: { image: "${image}" }\ndataDirHostPath: /a\n${more}`);
const release = (values: string, more = "") =>
  `kind: HelmRelease\nspec:\n  chart: { spec: { chart: rook-ceph-cluster } }\n  values:\n${indented(values, 4)}\n${indented(more, 2)}`;
const application = (helm: string) =>
  `kind: Application\nspec:\n  sources:\n    - chart: rook-ceph-cluster\n      helm:\n${indented(helm, 8)}\n`;
const wrong = "cephClusterSpec:\n  mon:\n    count: 99\n";

test("the example of the manual has the result that the page shows", async () => {
  const [, shown, text = ""] =
    /```console\n.*?\n(.*?)```.*?```yaml\n(.*?)```/s.exec(
      readFileSync("docs/install/check-manifests.md", "utf8"),
    ) ?? [];
  expect(
    explainFiles(await check({ "storage/release.yaml": text }, "rook"), plainScreen, "rook"),
  ).toBe(shown);
});

describe("values of the chart", () => {
  const from = "valuesFrom: [{ kind: ConfigMap, name: ceph }]";
  const generator = "configMapGenerator: [{ name: ceph, files: [values.yaml=v.yaml] }]";

  test.each<[string, Files, string]>([
    ["a HelmRelease", { "a.yaml": release(wrong) }, "a.yaml:7:9"],
    [
      "a generated ConfigMap",
      { "a.yaml": release("", from), "kustomization.yaml": generator, "v.yaml": wrong },
      "v.yaml:3:5",
    ],
    [
      "a ConfigMap",
      {
        "a.yaml": release("", from),
        "b.yaml": `kind: ConfigMap\nmetadata: { name: ceph }\ndata:\n  values.yaml: |\n${indented(wrong, 4)}`,
      },
      "b.yaml:7:9",
    ],
    [
      "an Application's object",
      { "a.yaml": application(`valuesObject:\n${indented(wrong, 2)}`) },
      "a.yaml:9:15",
    ],
    [
      "an Application's text",
      { "a.yaml": application(`values: |\n\n${indented(wrong, 2)}`) },
      "a.yaml:10:15",
    ],
    [
      "an Application's file",
      { "a.yaml": application("valueFiles: [$git/b/v.yaml]"), "b/v.yaml": wrong },
      "b/v.yaml:3:5",
    ],
    [
      "a parameter",
      { "a.yaml": application('parameters:\n- name: cephClusterSpec.mon.count\n  value: "99"') },
      "a.yaml:8:11",
    ],
    [
      "a kustomization",
      {
        "kustomization.yaml": "helmCharts: [{ name: rook-ceph-cluster, valuesFile: v.yaml }]",
        "v.yaml": wrong,
      },
      "v.yaml:3:5",
    ],
    [
      "a chart that depends on it",
      {
        "Chart.yaml": "dependencies: [{ name: rook-ceph-cluster, alias: ceph }]",
        "values.yaml": `ceph:\n${indented(wrong, 2)}`,
      },
      "values.yaml:4:7",
    ],
    ["a file that nothing names", { "v.yaml": wrong }, "v.yaml:3:5"],
  ])("are checked once, at their own line, in %s", async (_where, files, place) => {
    expect(await said(files)).toEqual(like(`${place} error spec.mon.count`));
    expect((await check(files)).clusters).toHaveLength(1);
  });

  test("describe a cluster also if there are none, and the chart's name is in another file", async () => {
    const source =
      "kind: OCIRepository\nmetadata: { name: rook-ceph-cluster }\nspec: { url: oci://example.com/rook-ceph-cluster }";
    const user =
      "kind: HelmRelease\nspec: { chartRef: { kind: OCIRepository, name: rook-ceph-cluster } }";
    expect(await check({ "a.yaml": user, "b.yaml": source })).toMatchObject({
      checked: 7,
      findings: [],
      unchecked: [],
    });
  });

  test("override earlier ones, and are judged together with them", async () => {
    const ranges =
      "cephClusterSpec: { mon: { count: 3 }, network: { addressRanges: { public: [192.0.2.0/24] } } }";
    const host = `${wrong}  network: { provider: host }\n`;
    expect(
      await said({
        "a.yaml": release(ranges, from),
        "kustomization.yaml": generator,
        "v.yaml": host,
      }),
    ).toEqual([]);
    expect(
      await said({ "values-test.yaml": ranges, "values.yaml": host.replace("99", "5") }),
    ).toEqual([]);
    expect(await said({ "a.yaml": release(ranges) })).toEqual(
      like("spec.network.addressRanges.public"),
    );
  });

  test("that the files lack are named as not checked", async () => {
    const { findings, unchecked } = await check({
      "a.yaml": release("cephBlockPools: [{ name: a }]", from),
    });
    expect([findings, unchecked]).toMatchObject([
      [],
      [{ line: 6, message: "the values in ConfigMap ceph, which these files do not have" }],
    ]);
  });

  test("in a text that is no YAML are an error", async () => {
    const files = { "a.yaml": application(`values: |\n${indented(`${wrong}    count: 3`, 2)}`) };
    expect(await said(files)).toEqual(like("a.yaml:10:15 error Invalid YAML"));
  });

  test("that are misspelled or misplaced have no effect", async () => {
    const files = {
      "a.yaml": release("cephBlockPool: []\nmon: { count: 1 }\nkubeVersion: a\nglobal: {}"),
    };
    const evident = [
      "cephBlockPool has no effect; write cephBlockPools",
      "mon has no effect; move it below cephClusterSpec",
    ];
    expect(await said(files)).toEqual(like(...evident, "kubeVersion has no effect"));
    expect(await said(files, "rook")).toEqual(like(...evident));
  });

  test("that have slipped from the cluster's spec below another value are named also for Rook", async () => {
    const files = {
      "a.yaml": release(
        "cephClusterSpec: {}\nroute:\n  labels: {}\n  storage: { useAllDevices: false }",
      ),
    };
    expect(await said(files, "rook")).toEqual(
      like(
        "a.yaml:8:7 warning the value route.storage has no effect, and the chart's defaults take every empty disk; move it below",
      ),
    );
  });

  test("get their types only from Jackdaw's chart", async () => {
    const files = { "a.yaml": release(wrong.replace("99", '"3"')) };
    expect([await said(files), await said(files, "rook")]).toEqual([
      [],
      like("must be of type integer"),
    ]);
  });

  test("are not the keys of a schema", async () => {
    expect(
      await check({ "a.json": '{"properties": {"cephClusterSpec": {"type": "object"}}}' }),
    ).toMatchObject({ checked: 0 });
  });
});

describe("what a program fills in later", () => {
  const variable = `\${A}`;

  test.each([variable, "$(A)", '"{{ .a }}"', "ENC[AES256_GCM,data:YQ==,type:int]", "<path:a#b>"])(
    "is no error: %s",
    async (value) => {
      const network = `network:\n  provider: ${value}\n  addressRanges:\n    public:\n    - ${value}`;
      const pool = object(
        "CephBlockPool",
        `erasureCoded:\n  dataChunks: ${value}\n  codingChunks: ${value}`,
        value,
      );
      const files = {
        "a.yaml": `${cluster(`mon:\n  count: ${value}\n${network}`)}sops: { version: 3.9.0 }\n`,
        "b.yaml": pool,
      };
      expect(await check(files)).toMatchObject({
        checked: 2,
        findings: [],
        unchecked: [{ line: 9 }, { line: 7 }],
      });
    },
  );

  test("hides no other finding", async () => {
    const text = cluster(
      `mon:\n  count: ${variable}\nresources: { osd: { limits: { memory: 60m } } }\nstorage: { useAllNodes: true, deviceFilter: "(" }`,
    );
    expect(await said({ "a.yaml": text.replace("name: a", `name: ${variable}`) })).toEqual(
      like("0.06 bytes", "regular expression"),
    );
  });

  test("may be whole lines of a template, whose fixed fields are checked", async () => {
    const text = `{{- if .a }}\n${object("CephFilesystem", "metadataPool:\n  {{- toYaml .b }}\n  sise: 1", "{{ .c }}")}{{- end }}\n`;
    expect(await said({ "a.yaml": text })).toEqual(like("a.yaml:9:5 error spec.metadataPool.sise"));
    const either = object(
      "CephBlockPool",
      "{{ if .a }}\ndeviceClass: a\n{{ else }}\ndeviceClass: b\n{{ end }}",
    );
    expect(await check({ "a.yaml": either })).toMatchObject({
      findings: [],
      unchecked: [{ message: "a template; check what it renders" }],
    });
  });

  test("may be a part of an Application, whose files of values are whole", async () => {
    const text = `{{- if .a }}\n${application("valueFiles:\n- $git/v.yaml\n- $git/{{ .b }}.yaml")}{{- end }}\n`;
    const { clusters, findings, unchecked } = await check({
      "a.yaml": text,
      "v.yaml": "cephBlockPools: [{ name: a, spec: { replicated: { size: 11 } } }]",
    });
    expect([clusters, findings]).toMatchObject([
      [{ file: "a.yaml" }],
      [{ file: "v.yaml", field: "spec.replicated.size" }],
    ]);
    expect(unchecked.map(({ message }) => message)).toEqual(
      like("that this template may add", "the file $git/….yaml"),
    );
  });

  test("does not excuse invalid YAML if it is in quotes", async () => {
    expect(
      await said({ "a.yaml": release('cephClusterSpec: {}\na: "{{ .b }}"\na: 1') }, "rook"),
    ).toEqual(like("a occurs twice"));
  });
});

describe("the word on without quotes", () => {
  const pool = object(
    "CephBlockPool",
    "replicated: { size: 3 }\nparameters:\n  pg_autoscale_mode: on",
  );
  const values =
    "cephClusterSpec:\n  cephConfig:\n    global:\n      osd_pool_default_pg_autoscale_mode: on\n";
  const patch = `patches:\n- patch: |\n${indented(pool, 4)}`;

  test.each<[string, Files]>([
    ["a HelmRelease", { "a.yaml": release(values) }],
    [
      "a resource of a kustomization",
      { "kustomization.yaml": "resources: [./b/a.yaml]", "b/a.yaml": pool },
    ],
    ["a patch", { "kustomization.yaml": patch }],
  ])("is text in %s, which Kustomize reads", async (_where, files) => {
    expect(await said(files, "rook")).toEqual([]);
  });

  test.each<[string, Files]>([
    ["kubectl", { "kustomization.yaml": "resources: [] # a.yaml", "a.yaml": pool }],
    [
      "Helm",
      {
        "kustomization.yaml": "helmCharts: [{ name: rook-ceph-cluster, valuesFile: v.yaml }]",
        "v.yaml": values,
      },
    ],
  ])("is a boolean for %s", async (_reader, files) => {
    expect(await said(files, "rook")).toEqual(like("must be of type string"));
  });
});

test("a key that occurs twice hides neither the cluster nor its other mistakes", async () => {
  const files = { "v.yaml": `toolbox: {}\ntoolbox: {}\n${wrong}` };
  expect(await said(files)).toEqual(
    like("v.yaml:2:1 error Invalid YAML", "v.yaml:5:5 error spec.mon.count"),
  );
  expect((await check(files)).clusters).toHaveLength(1);
});

test("an object inside another document is checked, but a reference to one is not", async () => {
  const reference = "healthChecks: [{ apiVersion: ceph.rook.io/v1, kind: CephCluster, name: b }]";
  const files = {
    "a.yaml": `${reference}\nresources:\n-\n${indented(cluster("mon: { cuont: 3 }"), 2)}`,
  };
  expect(await said(files)).toEqual(like("a.yaml:11:12 error spec.mon.cuont"));
  expect((await check(files)).clusters).toMatchObject([{ name: "a" }]);
});

describe("a patch", () => {
  const patch = object(
    "CephFilesystem",
    "$patch: merge\nmetadataServer:\n  resources: { limits: { memory: 1Gi } }",
  );

  test.each(["patches: [{ path: p.yaml }]", "patchesStrategicMerge: [./p.yaml]"])(
    "may lack fields, if named by %s",
    async (list) => {
      const named = (text: string) => said({ "b/kustomization.yaml": list, "b/p.yaml": text });
      expect(await named(patch)).toEqual([]);
      expect(await named(patch.replace("1Gi", "60m"))).toEqual(
        like("b/p.yaml:8:28 error spec.metadataServer.resources.limits.memory"),
      );
      expect(await said({ "b/p.yaml": patch })).toContainEqual(
        expect.stringContaining("Required value"),
      );
    },
  );

  test.each([
    ["CephCluster", "/spec/mon"],
    ["HelmRelease", "/spec/values/cephClusterSpec/mon"],
  ])("of operations on a %s is checked", async (kind, path) => {
    const text = `patches:\n- target: { kind: ${kind} }\n  patch: |\n    - op: add\n      path: ${path}\n      value:\n        cuont: 1\n`;
    expect(await said({ "kustomization.yaml": text })).toEqual(
      like("kustomization.yaml:7:9 error spec.mon.cuont: Unknown field: write count"),
    );
  });

  test("may supply what its target lacks, but not what another object does", async () => {
    const base = (name: string) => object("CephBlockPool", "failureDomain: host", name);
    const files = {
      "kustomization.yaml": "patches: [{ path: p.yaml }]",
      "p.yaml": object("CephBlockPool", "replicated: { size: 3 }"),
    };
    expect(await said({ ...files, "a.yaml": base("a"), "b.yaml": base("b") })).toEqual(
      like("b.yaml:5:1 error spec.replicated.size"),
    );
  });
});

describe("what hurts", () => {
  const secrets = "csi.storage.k8s.io/secret-name: a, csi.storage.k8s.io/secret-namespace: b";

  test.each([
    ["v17.2.5", ["the oldest supported version is 18.2"], []],
    ["v17", ["the oldest supported version is 18.2"], []],
    ["v18", [], []],
    ["v18.2.6@sha256:12", ["critical regression", "cephx"], ["critical regression", "cephx"]],
    [
      "v20.2.0-20251104",
      ["read affinity, so the operator keeps that off", "cephx"],
      ["read affinity (", "cephx"],
    ],
    ["v20.2.5", [], []],
    ["v21.2.2", [], []],
    ["v22.2.0", ["set cephVersion.allowUnsupported"], ["newer than the Ceph 21"]],
  ])("is told by the tag %s", async (tag, forJackdaw, forRook) => {
    const files = { "a.yaml": cluster("", `quay.io/ceph/ceph:${tag}`) };
    expect([await said(files), await said(files, "rook")]).toEqual([
      like(...forJackdaw),
      like(...forRook),
    ]);
  });

  test("is a confirmation to destroy data, and a name that occurs twice", async () => {
    const text = `${cluster("cleanupPolicy: { confirmation: yes-really-destroy-data }")}---\n${cluster()}`;
    expect(await said({ "a.yaml": text, "b.yaml": cluster() })).toEqual(
      like("8:20 warning cleanupPolicy.confirmation", "object in line 1"),
    );
  });

  test("is too little memory for the toolbox", async () => {
    const toolbox = (enabled: boolean, memory: string) =>
      said(
        {
          "a.yaml": release(
            `toolbox:\n  enabled: ${enabled}\n  resources:\n    limits:\n      memory: ${memory}`,
          ),
        },
        "rook",
      );
    expect(await toolbox(true, "60m")).toEqual(
      like('a.yaml:9:11 error the value toolbox.resources.limits.memory is "60m"'),
    );
    expect(await toolbox(false, "60m")).toEqual(like("warning the value toolbox"));
    expect([await toolbox(true, "1Gi"), await toolbox(true, "$(A)")]).toEqual([[], []]);
  });

  test("is a StorageClass without its pool, if the files have its cluster", async () => {
    const storageClass = `kind: StorageClass\nprovisioner: a.rbd.csi.ceph.com\nparameters: { clusterID: rook-ceph, pool: images, ${secrets} }`;
    const beside = (text: string) => said({ "a.yaml": storageClass, "b.yaml": text });
    expect(await beside(release(""))).toEqual(
      like('a.yaml:3:37 warning parameters.pool is "images", but these files have no such'),
    );
    expect(
      await beside(
        release("cephBlockPools: [{ name: images, spec: { replicated: { size: 3 } } }]"),
      ),
    ).toEqual([]);
    expect(
      await beside(release("cephClusterSpec: { external: { enable: true } }")),
    ).not.toContainEqual(expect.stringContaining("a.yaml"));
    expect(await beside("")).toEqual([]);
  });

  test("is a class of the chart whose data pool has another name", async () => {
    const pools =
      "metadataPool: { replicated: { size: 3 } }, dataPools: [{ name: big, replicated: { size: 3 } }]";
    const values = `cephFileSystems:\n- name: f\n  spec: { ${pools}, metadataServer: { activeCount: 1 } }\n  storageClass: { enabled: true, name: f, parameters: { ${secrets} } }`;
    expect(await said({ "v.yaml": values })).toEqual(
      like('v.yaml:4:3 warning parameters.pool is "f-data0"'),
    );
  });
});

describe("for Rook", () => {
  test.each([
    [
      "a field that only Jackdaw ignores",
      cluster("mgr: { modules: [{ name: rook, enabled: true }] }"),
      ["warning"],
      [],
    ],
    ["a field that a newer Rook may know", cluster("timeMachine: true"), ["error"], ["warning"]],
    [
      "a kind that a newer Rook may know",
      object("CephTimeMachine", "a: 1"),
      ["error"],
      ["warning"],
    ],
    [
      "a misspelled field",
      cluster("storage: { nodes: [{ name: a, devicFilter: b }] }"),
      ["error"],
      ["error"],
    ],
    [
      "a misspelled component",
      cluster("resources: { mgrs: { limits: { memory: 1Gi } } }"),
      ["warning"],
      ["warning"],
    ],
    [
      "the resources of a device class",
      cluster("resources: { osd-ssd: { limits: { memory: 4Gi } } }"),
      [],
      [],
    ],
    [
      "a misspelled field that Kubernetes keeps",
      cluster("network: { provder: host }"),
      ["warning"],
      ["warning"],
    ],
    ["a misspelled kind", object("CephBlokPool", "a: 1"), ["error"], ["error"]],
    [
      "a user whose name only Jackdaw reserves",
      object("CephClient", "caps: { mon: allow r }").replace(/name: [\w-]+/, "name: crash"),
      ["error"],
      ["warning"],
    ],
    [
      "a limit of 60m",
      cluster("resources: { osd: { limits: { memory: 60m } } }"),
      ["error"],
      ["error"],
    ],
    [
      "a text beyond Jackdaw's limit",
      object("CephBlockPool", `deviceClass: ${"a".repeat(70_000)}\nreplicated: { size: 3 }`),
      ["error"],
      [],
    ],
  ])("%s has its own level", async (_what, text, forJackdaw, forRook) => {
    const levels = async (operator: Operator) =>
      (await check({ "a.yaml": text }, operator)).findings.map(({ severity }) => severity);
    expect([await levels("jackdaw"), await levels("rook")]).toEqual([forJackdaw, forRook]);
  });
});
