// What the chart rook-ceph-cluster makes of values, without Helm. test/e2e/chart-check.test.ts
// compares it with the templates.
import defaults from "../../../../charts/rook-ceph-cluster/files/value-defaults.json" with {
  type: "json",
};
import types from "../../../../charts/rook-ceph-cluster/files/value-types.json" with {
  type: "json",
};
import { memoryProblems } from "../../../operator/api/shared/memory-problems.ts";
import { names } from "../../../operator/daemons/names.ts";
import { similarName } from "../../../operator/hazards/similar-name.ts";
import { parseDocuments } from "./documents.ts";
import { type FieldFinding, type Operator, warning } from "./finding.ts";
import type { Release } from "./releases.ts";
import { writtenOf } from "./repository.ts";
import { defaultTagOf, ignoresCephImage } from "./rook-versions.ts";
import { isUnknown } from "./unknown-values.ts";
import { compose, merge, type Place, Written } from "./written.ts";

/**
 * A node of value-types.json. The templates read only the listed fields of a `group`, and pass a
 * `map` on as it is.
 */
interface ValueType {
  readonly is: string;
  readonly fields?: Readonly<Record<string, ValueType>>;
  readonly each?: ValueType;
}

const valueTypes: ValueType = types;

const typeOfField = ({ fields = {}, each }: ValueType, key: string) =>
  Object.hasOwn(fields, key) ? fields[key] : each;

/** The values that the user has written for a release, without the chart's defaults. */
export function valuesOf({ layers, place }: Release): Written {
  return layers.reduce(merge, compose({}, place));
}

/**
 * Rook's chart has the defaults of Jackdaw's, but its store is erasure coded, and each of its
 * versions has its own image.
 */
function valuesWithDefaults(release: Release, operator: Operator): Written {
  const { layers, place } = release;
  if (operator === "jackdaw") return layers.reduce(merge, compose(defaults, place));
  const cephImage = { ...defaults.cephImage, tag: defaultTagOf(release) };
  const erasureCoded = { dataChunks: 2, codingChunks: 1 };
  const cephObjectStores = defaults.cephObjectStores.map(({ spec, ...store }) => ({
    ...store,
    spec: { ...spec, dataPool: { ...spec.dataPool, erasureCoded } },
  }));
  const values = layers.reduce(merge, compose({ ...defaults, cephImage, cephObjectStores }, place));
  return ignoresCephImage(release) ? compose({ ...values.fields, cephImage }, place) : values;
}

/**
 * Jackdaw's chart converts each value to its type, such as "3" to 3. Rook's passes the specs on as
 * they are.
 */
function convert(written: Written, type: ValueType | undefined, operator: Operator): Written {
  const { value, place } = written;
  if (
    type === undefined ||
    value === null ||
    isUnknown(value) ||
    (operator === "rook" && type.is === "map")
  )
    return written;
  const isCollection = ["group", "map", "list"].includes(type.is);
  const isEmpty =
    value === "" || value === false || (typeof value === "object" && written.children.size === 0);
  if (isCollection && isEmpty && !(type.is === "list" ? Array.isArray(value) : written.isMap))
    return new Written(undefined, place);
  if (written.isMap) {
    const fields = [...written.children].map(([key, each]) => [
      key,
      convert(each, typeOfField(type, key), operator),
    ]);
    return compose(Object.fromEntries(fields), place);
  }
  if (!Array.isArray(value)) return new Written(convertScalar(value, type.is), place);
  const items = written.items
    .filter((each) => each.value !== null)
    .map((each) => convert(each, type.each, operator));
  return compose(items, place);
}

/** What cannot be converted stays, so that the schema of its object names it. */
function convertScalar(value: unknown, type: string): unknown {
  const text = String(value);
  if (type === "text") return text;
  if (type !== "any" && value === "") return undefined;
  if (value === false && ["name", "integer", "number", "quantity"].includes(type)) return undefined;
  if (type === "name") return text;
  if (type === "flag" && /^(true|yes|on|1|false|no|off|0)$/i.test(text))
    return /^(true|yes|on|1)$/i.test(text);
  return ["integer", "number"].includes(type) && /^-?\d+(\.\d+)?$/.test(text)
    ? Number(text)
    : value;
}

const kindsOfLists = {
  cephBlockPools: "CephBlockPool",
  cephFileSystems: "CephFilesystem",
  cephObjectStores: "CephObjectStore",
  cephObjectRealms: "CephObjectRealm",
  cephObjectZoneGroups: "CephObjectZoneGroup",
  cephObjectZones: "CephObjectZone",
  cephObjectStoreUsers: "CephObjectStoreUser",
} as const;

/**
 * The objects of Ceph's kinds in a release, its ceph.conf, and the parameters of its
 * StorageClasses.
 * What comes from the chart's defaults has the release's place. The values of a patch (`isPartial`)
 * get no defaults.
 */
export function objectsOfRelease(
  release: Release,
  operator: Operator,
  isPartial = false,
): Written[] {
  const merged = isPartial ? valuesOf(release) : valuesWithDefaults(release, operator);
  const values = convert(merged, valueTypes, operator);
  const namespace = release.namespace || undefined;
  const object = (kind: string, name: unknown, spec: Written, { place }: Written, more?: object) =>
    compose(
      {
        apiVersion: "ceph.rook.io/v1",
        kind,
        metadata: { ...more, name, namespace },
        spec: spec.value ? spec : {},
      },
      place,
    );
  const name = values.at("clusterName").text
    ? values.at("clusterName")
    : (namespace ?? "rook-ceph");
  const hasCluster =
    !isPartial ||
    release.isNamed ||
    ["cephClusterSpec", "cephImage"].some((key) => values.children.has(key));
  const spec = clusterSpecOf(values, isPartial);
  const { labels, annotations } = values.at("cephClusterMetadata").fields;
  return [
    ...(hasCluster ? [object("CephCluster", name, spec, spec, { labels, annotations })] : []),
    ...Object.entries(kindsOfLists).flatMap(([key, kind]) =>
      values.at(key).items.map((each) => object(kind, each.at("name"), specOfEntry(each), each)),
    ),
    ...values
      .at("cephECBlockPools")
      .items.flatMap((each) => [
        object("CephBlockPool", each.at("name"), each.at("spec", "dataPool"), each),
        object(
          "CephBlockPool",
          `${each.at("name").text}-metadata`,
          each.at("spec", "metadataPool"),
          each,
        ),
      ]),
    ...(isPartial ? [] : classesOf(values, release.namespace || "rook-ceph", operator)),
    ...overrideOf(values.at("configOverride"), namespace),
  ];
}

/** The files do not show whether a cluster is new, so `bulkUnlessNew` applies, as under Argo CD. */
function specOfEntry(entry: Written): Written {
  const spec = entry.at("spec");
  const getsBulk = entry.at("bulkUnlessNew").value === true && spec.at("dataPool").isMap;
  if (!getsBulk) return spec;
  return merge(compose({ dataPool: { parameters: { bulk: "true" } } }, spec.place), spec);
}

/**
 * The ceph.conf that the chart makes of `configOverride`. It writes a block, which loses its
 * indentation and ends with one line break. A text that is no valid block stays as it is.
 */
export function confOfValue({ text, place }: Written): string {
  const block = `data:\n  config: |\n    ${text.replaceAll("\n", "\n    ")}\n`;
  const [read] = writtenOf(parseDocuments({ text: block, start: place }));
  return read?.at("data", "config").text ?? text;
}

function overrideOf(value: Written, namespace: string | undefined): Written[] {
  const { text, place } = value;
  if (text === "") return [];
  const config = confOfValue(value);
  const metadata = { name: names.override, namespace };
  return [compose({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { config } }, place)];
}

/** The chart names the Secrets itself only in the class of an erasure coded pool. */
function secretsOfRbd(namespace: string): Record<string, string> {
  return {
    "csi.storage.k8s.io/provisioner-secret-name": "rook-csi-rbd-provisioner",
    "csi.storage.k8s.io/provisioner-secret-namespace": namespace,
    "csi.storage.k8s.io/node-stage-secret-name": "rook-csi-rbd-node",
    "csi.storage.k8s.io/node-stage-secret-namespace": namespace,
  };
}

function clusterSpecOf(values: Written, isPartial: boolean): Written {
  const image = values.at("cephImage");
  const monitoring = values.at("monitoring");
  const spec = values.at("cephClusterSpec");
  const repository = image.at("repository").text || defaults.cephImage.repository;
  const tag = image.at("tag").text;
  const defaultTag = image.at("defaultTag").text || defaults.cephImage.defaultTag;
  const isWhole = tag === "" && /[:@][^/]*$/.test(repository);
  const cephVersion = {
    image: new Written(
      isWhole ? repository : `${repository}:${tag || defaultTag}`,
      image.at("tag").place,
    ),
    allowUnsupported: image.at("allowUnsupported").value ?? false,
    imagePullPolicy: image.at("imagePullPolicy").text ? image.at("imagePullPolicy") : undefined,
  };
  const passedOn = [
    "enabled",
    "metricsDisabled",
    "exporter",
    "externalMgrEndpoints",
    "externalMgrPrometheusPort",
    "interval",
    "scrapeTimeoutSeconds",
    "scrapeClass",
    "relabelings",
    "metricRelabelings",
    "metricsTLS",
  ];
  const isSet = ({ value, children }: Written) =>
    typeof value === "object" ? children.size > 0 : value !== 0;
  const own = {
    monitoring: Object.fromEntries(
      [...monitoring.children].filter(([key, each]) => passedOn.includes(key) && isSet(each)),
    ),
    cephVersion: image.children.size > 0 ? cephVersion : undefined,
  };
  const whole = merge(compose(own, spec.place), spec);
  const connections = whole.at("network", "connections");
  // Helm keeps the value of a cluster that exists, and gives a new one false
  const isOpen =
    !isPartial &&
    connections.children.size > 0 &&
    (connections.at("requireMsgr2").value ?? undefined) === undefined;
  const network = compose(
    { connections: compose({ requireMsgr2: false }, connections.place) },
    whole.at("network").place,
  );
  return isOpen ? merge(whole, compose({ network }, whole.place)) : whole;
}

/** Jackdaw's chart writes each parameter of a class as text. Rook's passes them on as they are. */
const typeOfParameters = { is: "map", each: { is: "text" } } as const;

/** What the chart's classes have before `.rbd.csi.ceph.com`. */
export function driverPrefixOf(values: Written): string {
  return (
    values.at("csiDriverNamePrefix").text ||
    values.at("operatorNamespace").text ||
    defaults.operatorNamespace
  );
}

function classesOf(values: Written, namespace: string, operator: Operator): Written[] {
  const prefix = driverPrefixOf(values);
  const classes = (
    key: string,
    provisioner: string,
    parametersOf: (name: string, entry: Written) => object,
  ) =>
    values.at(key).items.flatMap((each) => {
      const given = each.at("storageClass");
      if (!given.at("enabled").value) return [];
      const parameters = {
        ...parametersOf(each.at("name").text, each),
        ...(key !== "cephECBlockPools" &&
          convert(given.at("parameters"), typeOfParameters, operator).fields),
      };
      const metadata = { name: given.at("name") };
      return [
        compose(
          {
            apiVersion: "storage.k8s.io/v1",
            kind: "StorageClass",
            metadata,
            provisioner,
            parameters,
          },
          given.place,
        ),
      ];
    });
  const rbd = `${prefix}.rbd.csi.ceph.com`;
  const clusterID = namespace;
  return [
    ...classes("cephBlockPools", rbd, (pool) => ({ pool, clusterID })),
    ...classes("cephECBlockPools", rbd, (name, entry) => ({
      pool: `${name}-metadata`,
      dataPool: name,
      ...secretsOfRbd(namespace),
      clusterID: entry.at("parameters", "clusterID").text || clusterID,
    })),
    ...classes("cephFileSystems", `${prefix}.cephfs.csi.ceph.com`, (fsName, entry) => ({
      fsName,
      pool: new Written(
        `${fsName}-${entry.at("storageClass", "pool").text || "data0"}`,
        entry.at("storageClass", "pool").place,
      ),
      clusterID,
    })),
    ...classes("cephObjectStores", `${namespace}.ceph.rook.io/bucket`, (objectStoreName) => ({
      objectStoreName,
    })),
  ];
}

/** The toolbox is the one Pod whose memory is in the values, but in no object of Ceph's kinds. */
export function toolboxFindings(release: Release): (FieldFinding & Place)[] {
  const toolbox = valuesOf(release).at("toolbox");
  return ["limits", "requests"].flatMap((amounts) => {
    const memory = toolbox.at("resources", amounts, "memory");
    const severity =
      amounts === "limits" && toolbox.at("enabled").value === true ? "error" : "warning";
    const given = typeof memory.value === "number" ? memory.value : memory.text;
    return memoryProblems(`toolbox.resources.${amounts}.memory`, given).map(
      ({ field, message: why }): FieldFinding & Place => {
        const message = `the value ${field} is ${JSON.stringify(given)}: ${why}`;
        const code = severity === "warning" ? "InvalidValue" : undefined;
        return { ...memory.place, severity, type: "rule", field, message, code };
      },
    );
  });
}

/**
 * The values that the chart does not read. Rook's chart and a user's own may read others, so there
 * only evident mistakes count.
 */
export function valueFindings(
  { layers, isNamed }: Release,
  operator: Operator,
): (FieldFinding & Place)[] {
  const clusterFields = Object.keys(valueTypes.fields?.["cephClusterSpec"]?.fields ?? {});
  const hasDefaultStorage = !layers.some((layer) => layer.at("cephClusterSpec", "storage").isMap);
  const search = (written: Written, type: ValueType, path: string): (FieldFinding & Place)[] => {
    if (type.is === "list")
      return written.items.flatMap((each, index) =>
        search(each, type.each ?? { is: "any" }, `${path}[${index}]`),
      );
    return Object.entries(type.is === "group" ? written.fields : {}).flatMap(([key, each]) => {
      const field = `${path}${path && "."}${key}`;
      // only Jackdaw's chart has a csi of its own
      const known = operator === "rook" && field === "csi" ? undefined : typeOfField(type, key);
      if (known !== undefined) return search(each, known, field);
      const similar = similarName(
        key,
        Object.keys(type.fields ?? {}).filter((name) => name !== key),
      );
      // a value inserted in the middle of cephClusterSpec adopts the fields after it; but any part
      // of a chart may have labels
      const mayBeOfCluster =
        path === "" || !(path.includes("[") || ["annotations", "labels"].includes(key));
      const isMisplaced = isNamed && mayBeOfCluster && clusterFields.includes(key);
      const remedy =
        similar === undefined
          ? isMisplaced
            ? "; move it below cephClusterSpec"
            : ""
          : `; write ${similar}`;
      const isMeant =
        each.value === null || ["global", "sops", "enabled"].includes(field) || isUnknown(key);
      if (isMeant || (remedy === "" && (!isNamed || operator === "rook"))) return [];
      const takesAllDisks = isMisplaced && key === "storage" && hasDefaultStorage;
      const harm = takesAllDisks ? ", and the chart's defaults take every empty disk" : "";
      const message = `the value ${field} has no effect${harm}${remedy}`;
      return [{ ...each.place, ...warning("NoEffect", "effect", field, message) }];
    });
  };
  return layers.flatMap((layer) => search(layer, valueTypes, ""));
}
