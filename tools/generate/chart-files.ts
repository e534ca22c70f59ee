import { readFile } from "node:fs/promises";
import { parse, parseAllDocuments, stringify } from "yaml";
import { renderRights } from "../../src/rights.ts";
import { csiManifests } from "./csi-manifests.ts";
import { type FieldSchema, type ValueType, valueTypes } from "./value-types.ts";
import { valuesSchema } from "./values-schema.ts";

const textOf = (path: string) => readFile(path, "utf8");

/** Files of rook-ceph that rook-ceph-cluster has, too. */
const shared = [
  "templates/_common.tpl",
  "templates/_csi.tpl",
  "templates/_values.tpl",
  "files/csi-leases.yaml",
  "files/csi-rights.yaml",
];

/**
 * The generated and copied files that the charts' templates read, and the manifests that follow
 * from a chart. `make manifests` writes them.
 */
export async function chartFiles(): Promise<Readonly<Record<string, string>>> {
  const crds = await textOf("manifests/crds.yaml");
  const operator = await textOf("manifests/operator.yaml");
  const rules = parse(await textOf("manifests/monitoring/ceph-rules.yaml")) as {
    readonly spec: unknown;
  };
  const fields = fieldsOf(crds);
  const constraints = await textOf("manifests/openshift.yaml");
  const copies = shared.map(
    async (path) =>
      [`charts/rook-ceph-cluster/${path}`, await textOf(`charts/rook-ceph/${path}`)] as const,
  );
  return {
    ...(await valueFiles("rook-ceph", fields)),
    ...(await valueFiles("rook-ceph-cluster", fields)),
    "charts/rook-ceph/files/crds.yaml": crds,
    "charts/rook-ceph/files/common.yaml": await textOf("manifests/common.yaml"),
    "charts/rook-ceph/files/fencing.yaml": await textOf("manifests/fencing.yaml"),
    "charts/rook-ceph/files/monitoring.yaml": await textOf(
      "manifests/monitoring/operator-rules.yaml",
    ),
    // the ConfigMap before it comes from the chart's values
    "charts/rook-ceph/files/operator.yaml": operator.split("\n---\n")[1] ?? "",
    "charts/rook-ceph-cluster/files/toolbox.sh": await textOf("image/toolbox.sh"),
    "charts/rook-ceph-cluster/files/rules.yaml": stringify(rules.spec, { lineWidth: 0 }),
    // the templates replace the two names
    "charts/rook-ceph-cluster/files/namespace.yaml": renderRights(
      "CLUSTER-NAMESPACE",
      "OPERATOR-NAMESPACE",
    ),
    "charts/rook-ceph-cluster/files/protection.yaml": await textOf("manifests/protection.yaml"),
    "charts/rook-ceph/files/openshift.yaml": constraints,
    "charts/rook-ceph-cluster/files/openshift.yaml": constraints,
    ...Object.fromEntries(await Promise.all(copies)),
    ...(await csiManifests()),
  };
}

/** With one value in a line, git can show and merge changes. Helm stores the files, so the indentation is small. */
const jsonLines = (value: unknown): string => `${JSON.stringify(value, undefined, 1)}\n`;

/**
 * The schema of a chart's values, and what its templates need to know about them: Helm hides
 * values.yaml and the schema from them.
 */
async function valueFiles(
  chart: string,
  fields: Readonly<Record<string, FieldSchema>>,
): Promise<Readonly<Record<string, string>>> {
  const defaults: unknown = parse(await textOf(`charts/${chart}/values.yaml`));
  const examples: unknown = parse(await textOf(`test/charts/all-values/${chart}.yaml`));
  const types = valueTypes({ defaults, examples, fields });
  return {
    [`charts/${chart}/values.schema.json`]: jsonLines(valuesSchema(types)),
    [`charts/${chart}/files/value-types.json`]: jsonLines(types),
    [`charts/${chart}/files/value-defaults.json`]: jsonLines(defaults),
    // Helm adds `global` if the chart is part of another one
    [`charts/${chart}/files/value-names.yaml`]: stringify({ ...namesOf(types), global: {} }),
  };
}

/**
 * The names of values, nested like the values, except for those in lists and in the CephCluster.
 */
function namesOf({ fields = {} }: ValueType): object {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      name === "cephClusterSpec" ? {} : namesOf(value),
    ]),
  );
}

/** The values of the charts that are fields of a CRD, by their paths. */
function fieldsOf(crds: string): Readonly<Record<string, FieldSchema>> {
  const specOf = (kind: string): FieldSchema => {
    const crd = parseAllDocuments(crds)
      .map((document) => document.toJS() as CustomResourceDefinition)
      .find(({ spec }) => spec.names.kind === kind);
    return crd?.spec.versions[0]?.schema.openAPIV3Schema.properties?.["spec"] ?? {};
  };
  const cluster = specOf("CephCluster");
  const pool = specOf("CephBlockPool");
  return {
    cephClusterSpec: cluster,
    "monitoring.exporter": cluster.properties?.["monitoring"]?.properties?.["exporter"] ?? {},
    "cephBlockPools[].spec": pool,
    "cephECBlockPools[].spec": {
      type: "object",
      properties: { metadataPool: pool, dataPool: pool },
    },
    "cephFileSystems[].spec": specOf("CephFilesystem"),
    "cephObjectStores[].spec": specOf("CephObjectStore"),
  };
}

interface CustomResourceDefinition {
  readonly spec: {
    readonly names: { readonly kind: string };
    readonly versions: readonly { readonly schema: { readonly openAPIV3Schema: FieldSchema } }[];
  };
}
