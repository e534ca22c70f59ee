import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { parse } from "yaml";
import type { Deployment } from "../../src/library/kube/kinds.ts";
import { type ChartName, chart, helmVersions, renderValues } from "./support/helm.ts";
import { top } from "./support/test-cluster.ts";

type Values = Readonly<Record<string, unknown>>;

const isMap = (value: unknown): value is Values =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const valuesIn = (path: string) => parse(readFileSync(path, "utf8")) as Values;

/** As Helm combines two files of values. */
function merged(first: unknown, second: unknown): unknown {
  if (!isMap(first) || !isMap(second)) return second ?? first;
  return Object.fromEntries(
    Object.keys({ ...first, ...second }).map((key) => [key, merged(first[key], second[key])]),
  );
}

/** The defaults of a chart, with everything turned on. */
const allValuesOf = (name: ChartName) =>
  merged(
    valuesIn(join(chart(name), "values.yaml")),
    valuesIn(join(top, `test/charts/all-values/${name}.yaml`)),
  ) as Values;

/**
 * Replaces each value of a map for which `change` returns something. The values at the top have the
 * depth 1.
 */
function changed(
  values: Values,
  change: (value: unknown, key: string, depth: number) => unknown,
  depth = 1,
): Values {
  const below = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(below);
    return isMap(value) ? changed(value, change, depth + 1) : value;
  };
  const entries = Object.entries(values).map(([key, value]) => {
    const other = change(value, key, depth);
    return [key, other === undefined ? below(value) : other];
  });
  return Object.fromEntries(entries);
}

const podOf = (object: unknown) => (object as Deployment).spec?.template.spec;
const containerOf = (object: unknown) => podOf(object)?.containers[0];
const charts = ["rook-ceph", "rook-ceph-cluster"] as const;

describe.each(charts)("the values of %s", (name) => {
  const all = allValuesOf(name);

  test("give the same objects with Helm 3 and Helm 4", async () => {
    const [first, second] = await Promise.all(
      helmVersions.map((version) => renderValues(name, all, { version })),
    );

    expect(Object.keys(first ?? {}).length).toBeGreaterThan(20);
    expect(second).toEqual(first);
  });

  test("give the same objects if booleans and numbers are quoted", async () => {
    // templates pass these on without knowing their types
    const passedOn = ["containerSecurityContext", "podSecurityContext", "gateway"];
    const quoted = changed(all, (value, key) => {
      // a quoted false counts as true for some, as in Rook's charts
      if (passedOn.includes(key) || (value === false && ["enabled", "isDefault"].includes(key)))
        return value;
      return typeof value === "boolean" || typeof value === "number" ? String(value) : undefined;
    });

    expect(await renderValues(name, quoted)).toEqual(await renderValues(name, all));
  });

  test.concurrent.each(
    [null, "", [], {}].flatMap((empty) => [1, 2, 3, 4].map((depth) => [empty, depth] as const)),
  )("can all be %j at the depth %i", async (empty, depth) => {
    const kept = /^(name|enabled|createPrometheusRules|installCsiOperator)$/;
    const values = changed(all, (_, key, at) =>
      at === depth && !kept.test(key) ? empty : undefined,
    );
    const objects = await renderValues(name, values, { version: depth % 2 === 0 ? 3 : 4 });

    expect(Object.keys(objects)).toContainEqual(
      expect.stringMatching(/^(Deployment rook-ceph-operator|CephCluster \S+)$/),
    );
    // a name or an image with a missing part, and Go's words for nothing
    expect(
      JSON.stringify(objects).match(
        /"name":"(-[^"]*)?"|"image":"(:[^"]*|[^"]*:)"|<nil>|map\[\]|%!/g,
      ),
    ).toBeNull();
  });
});

describe.each(helmVersions)("with Helm %i", (version) => {
  const pool = (name: string, parameters: object, more: object = {}) => ({
    name,
    storageClass: { enabled: true, name, parameters, ...more },
  });

  test("large numbers have no exponent, and null is empty", async () => {
    const cluster = await renderValues(
      "rook-ceph-cluster",
      {
        cephImage: { tag: null },
        cephClusterSpec: {
          cephConfig: { osd: { osd_memory_target: 4_294_967_296, bdev_enable_discard: true } },
        },
        cephBlockPools: [
          pool("images", { objectSize: 4_194_304, mapOptions: null, encrypted: true }),
        ],
      },
      { version },
    );
    const operator = await renderValues(
      "rook-ceph",
      { image: { tag: 20_261_225 }, cephCommandsTimeoutSeconds: 1_000_000 },
      { version },
    );

    expect(cluster["StorageClass images"]).toMatchObject({
      parameters: { objectSize: "4194304", mapOptions: "", encrypted: "true" },
    });
    expect(cluster["CephCluster rook-ceph"]).toMatchObject({
      spec: {
        cephVersion: { image: "quay.io/ceph/ceph:v20.2.6" },
        cephConfig: { osd: { osd_memory_target: "4294967296", bdev_enable_discard: "true" } },
      },
    });
    expect(containerOf(operator["Deployment rook-ceph-operator"])?.image).toBe(
      "jackdaw/operator:20261225",
    );
    expect(operator["ConfigMap rook-ceph-operator-config"]).toMatchObject({
      data: { ROOK_CEPH_COMMANDS_TIMEOUT_SECONDS: "1000000" },
    });
  });

  test("a quoted false turns a value off, but leaves the classes as Rook's chart makes them", async () => {
    const cephBlockPools = [
      pool("images", {}, { enabled: "false", isDefault: "false", labels: "team: storage" }),
    ];
    const objects = await renderValues(
      "rook-ceph-cluster",
      { toolbox: { enabled: "False" }, cephBlockPools },
      { version },
    );

    expect(objects["Deployment rook-ceph-tools"]).toBeUndefined();
    expect(objects["StorageClass images"]).toMatchObject({
      metadata: {
        labels: { team: "storage" },
        annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
      },
    });
  });

  test.each(charts)("each text of %s stays text", async (name) => {
    const odd = "x: 'y' #z\n---\nkind: \"Injected\"";
    const all = allValuesOf(name);
    const plain = changed(all, (value) =>
      typeof value === "string" ? `${value}PLAIN` : undefined,
    );
    const hostile = changed(all, (value) =>
      typeof value === "string" ? `${value}${odd}` : undefined,
    );
    const textsOf = async (values: Values, ending: string) =>
      Object.values(await renderValues(name, values, { version }))
        // a block of text ends with a line break, or not
        .map((object) =>
          JSON.stringify(object)
            .replaceAll(JSON.stringify(ending).slice(1, -1), "…")
            .replaceAll('…\\n"', '…"'),
        )
        .sort();

    expect(await textsOf(hostile, odd)).toEqual(await textsOf(plain, "PLAIN"));
  });

  test.each(charts)("the namespace of %s can be a number", async (name) => {
    const objects = await renderValues(
      name,
      { ...allValuesOf(name), operatorNamespace: 456 },
      { version, args: ["--namespace", "123"] },
    );

    expect(JSON.stringify(objects)).toContain('"namespace":"123"');
    expect(JSON.stringify(objects).match(/.{20}[:[](123|456)\b/g)).toBeNull();
  });

  test("a template in a parameter changes only that parameter, and none is rendered for buckets", async () => {
    const parameters = { fstype: "xfs", note: "{{ squote .Release.Name }} x" };
    const values = {
      cephBlockPools: [pool("images", parameters)],
      cephObjectStores: [pool("photos", parameters)],
    };
    const objects = await renderValues("rook-ceph-cluster", values, { version });

    expect(objects["StorageClass images"]).toMatchObject({
      parameters: { fstype: "xfs", note: "'rook-ceph-cluster' x" },
    });
    expect(objects["StorageClass photos"]).toMatchObject({ parameters });
  });

  test.each(["  [global]\na = 1\n", "[global]\rkind: Secret"])(
    "configOverride can be %j",
    async (configOverride) => {
      const objects = await renderValues("rook-ceph-cluster", { configOverride }, { version });

      expect(objects["ConfigMap rook-config-override"]).toMatchObject({
        data: { config: configOverride },
      });
    },
  );
});

test.each([
  [
    "only a repository",
    { cephImage: { repository: "example.com/ceph" } },
    "example.com/ceph:v20.2.6",
  ],
  ["a tag that equals the default", { cephImage: { tag: "v20.2.6" } }, undefined],
  ["a repository with a tag", { cephImage: { repository: "ceph:v20.2.6" } }, undefined],
  ["an image in the spec", { cephClusterSpec: { cephVersion: { image: "ceph:v20" } } }, undefined],
  ["no image", { cephImage: null }, undefined],
])(
  "the image is marked as a default only if no value sets its tag: %s",
  async (_, values, mark) => {
    const { "CephCluster rook-ceph": cluster } = await renderValues("rook-ceph-cluster", values);

    expect(cluster).toBeDefined();
    expect(cluster?.metadata.annotations?.["ceph.rook.io/default-image"]).toBe(mark);
  },
);
