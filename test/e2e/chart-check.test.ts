import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { objectsOfRelease } from "../../src/cli/commands/check/chart.ts";
import { compose } from "../../src/cli/commands/check/written.ts";
import { fieldsOf } from "../../src/library/simkube/index.ts";
import { renderValues } from "./support/helm.ts";
import { top } from "./support/test-cluster.ts";

const valuesIn = (path: string) =>
  parse(readFileSync(join(top, "test/charts", path), "utf8")) as object;

const oddValues = {
  cephImage: { repository: "example.com/ceph:v20", tag: null },
  monitoring: { enabled: "true", interval: "" },
  cephClusterSpec: {
    mon: { count: "5" },
    resources: { osd: null },
    placement: "",
    cephConfig: { global: { a: 1, b: true } },
  },
  cephBlockPools: [
    { name: 7, spec: { replicated: { size: "2" } }, storageClass: { enabled: false } },
  ],
  cephObjectStores: null,
};

/** The chart leaves these maps out where they are empty, which changes nothing for the check. */
function withoutEmptySecurity(key: string, value: unknown): unknown {
  const isEmpty = JSON.stringify(value) === "{}";
  return isEmpty && ["security", "cephx", "csi"].includes(key) ? undefined : value;
}

/** What the check looks at. The API server drops nulls. */
function gistOf(object: unknown) {
  const { kind, metadata, spec, provisioner, parameters } = fieldsOf(object);
  const { pool, dataPool, fsName, objectStoreName, clusterID } = fieldsOf(parameters);
  const gist = { spec, provisioner, pool, dataPool, fsName, objectStoreName, clusterID };
  const title = `${String(kind)} ${String(fieldsOf(metadata)["name"])}`;
  return [
    title,
    JSON.parse(
      JSON.stringify(gist, (_key, value: unknown) => value ?? undefined),
      withoutEmptySecurity,
    ) as unknown,
  ] as const;
}

test.each([
  ["the defaults", {}],
  ["every value", valuesIn("all-values/rook-ceph-cluster.yaml")],
  ["a cluster at home", valuesIn("home-cluster.yaml")],
  ["nulls and other types", oddValues],
])("check -f makes the same objects as Helm of %s", async (_what, values) => {
  const place = { file: "values.yaml", line: 1, column: 1 };
  const release = {
    place,
    namespace: "rook-ceph",
    layers: [compose(values, place)],
    missing: [],
    unread: [],
    isNamed: true,
  };
  // no value changes the subvolume group
  const rendered = Object.values(await renderValues("rook-ceph-cluster", values)).filter(
    ({ kind, metadata }) =>
      metadata.name === "rook-config-override" ||
      (/^(Ceph|StorageClass)/.test(kind) && kind !== "CephFilesystemSubVolumeGroup"),
  );

  expect(
    Object.fromEntries(objectsOfRelease(release, "jackdaw").map(({ value }) => gistOf(value))),
  ).toEqual(Object.fromEntries(rendered.map(gistOf)));
});
