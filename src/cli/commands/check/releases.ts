import { basename } from "node:path";
import { chartKeys } from "./about-ceph.ts";
import { parseField, type Unread } from "./documents.ts";
import { filesOfKey, generatorsOf } from "./generators.ts";
import { type Repository, type Unchecked, writtenOf } from "./repository.ts";
import { nest, type Place, partsOf, Written } from "./written.ts";

/** One use of a chart, usually of rook-ceph-cluster. */
export interface Release {
  readonly place: Place;
  /** Empty if the files do not tell. */
  readonly namespace: string;
  /** Its values; later ones override earlier ones. */
  readonly layers: readonly Written[];
  /** The values that it names, but that are not among the files. */
  readonly missing: readonly Unchecked[];
  /** Its values in a text that is no YAML. */
  readonly unread: readonly Unread[];
  /**
   * Whether something names the chart. Otherwise the values only look like its own, and may have
   * more for the user's templates.
   */
  readonly isNamed: boolean;
  /** The version of the chart as the files name it, which may be a range; empty if they do not. */
  readonly version?: string;
  /** Whether a HelmRelease describes it. */
  readonly isOfFlux?: boolean;
  /** Whether some patch in the files sets Ceph's image. */
  readonly mayPatchImage?: boolean;
}

type Layer = Written | Unchecked | Unread;

function layersInText(field: Written): Layer[] {
  return parseField(field).flatMap((each): Layer[] => {
    if ("error" in each) return [each];
    return [each.written, ...(each.isTemplate ? [openTemplate(field.place)] : [])];
  });
}

/** The gap that a template leaves in the values of a release. */
export const openTemplate = (place: Place): Unchecked => ({
  ...place,
  message: "the values that this template may add",
});

/** Whether a name or an address is that of the cluster's chart. */
export const isChart = ({ text }: Written): boolean => /(^|\/)rook-ceph-cluster\/?$/.test(text);

/** The same for the operator's chart. */
export const isOperatorChart = ({ text }: Written): boolean => /(^|\/)rook-ceph\/?$/.test(text);

const hasChartKeys = ({ fields }: Written) =>
  Object.entries(fields).some(
    ([key, { value }]) => chartKeys.exec(key)?.[0] === key && typeof value === "object",
  );

/**
 * The releases that a document describes: as Flux's HelmRelease, Argo CD's Application, a
 * kustomization, a chart's dependency or a helmfile.
 */
export function releasesIn(
  document: Written,
  repository: Repository,
  isWanted: (chart: Written) => boolean = isChart,
): Release[] {
  const release = (at: Written, namespace: string, layers: readonly Layer[]): Release => ({
    place: at.place,
    version: versionOf(at, repository),
    namespace,
    layers: layers.filter((each) => each instanceof Written).filter(({ isMap }) => isMap),
    missing: layers.filter((each) => "message" in each),
    unread: layers.filter((each) => "error" in each),
    isNamed: true,
    isOfFlux: at.at("kind").text === "HelmRelease",
  });
  const spec = document.at("spec");
  if (document.at("kind").text === "HelmRelease") {
    const namespace = spec.at("targetNamespace").text || document.at("metadata", "namespace").text;
    if (!chartsOfFlux(spec, repository).some(isWanted)) return [];
    return [
      release(document, namespace, [
        ...spec.at("valuesFrom").items.flatMap((each) => valuesFrom(each, repository)),
        spec.at("values"),
      ]),
    ];
  }
  const application =
    document.at("kind").text === "ApplicationSet" ? spec.at("template", "spec") : spec;
  const sources = [application.at("source"), ...application.at("sources").items];
  const inFile = (file: Written): readonly Layer[] =>
    repository.beside(file) ?? [notFound(file, `the file ${file.text}`)];
  return [
    ...sources
      .filter(
        (source) =>
          isWanted(source.at("chart")) ||
          (source.at("repoURL").text.startsWith("oci:") && isWanted(source.at("repoURL"))),
      )
      .map((source) =>
        release(
          source,
          application.at("destination", "namespace").text,
          valuesOfArgo(source.at("helm"), repository),
        ),
      ),
    ...document
      .at("helmCharts")
      .items.filter((chart) => isWanted(chart.at("name")))
      .map((chart) => {
        const first = chart.at("valuesFile");
        const more = chart.at("additionalValuesFiles").items;
        const layers = [
          ...(first.text ? inFile(first) : []),
          chart.at("valuesInline"),
          ...more.flatMap(inFile),
        ];
        return release(chart, chart.at("namespace").text || document.at("namespace").text, layers);
      }),
    ...document
      .at("dependencies")
      .items.filter(
        (chart) => basename(chart.place.file) === "Chart.yaml" && isWanted(chart.at("name")),
      )
      .map((chart) => {
        const key = chart.at("alias").text || chart.at("name").text;
        return release(
          chart,
          "",
          repository.beside(chart, "values.yaml")?.map((values) => values.at(key)) ?? [],
        );
      }),
    // a helmfile lists files and maps of values
    ...document
      .at("releases")
      .items.filter((entry) => isWanted(entry.at("chart")))
      .map((entry) => {
        const layers = entry.at("values").items.flatMap((each) => {
          if (each.isMap) return [each];
          return each.text.endsWith(".gotmpl") ? [openTemplate(each.place)] : inFile(each);
        });
        const others = ["set", "secrets", "inherit"].flatMap(
          (key) => entry.children.get(key) ?? [],
        );
        const unread = others.map(({ place }) => ({
          ...place,
          message: "the values that this key adds",
        }));
        return release(entry, entry.at("namespace").text, [...layers, ...unread]);
      }),
  ];
}

const notFound = ({ place }: Written, what: string): Unchecked => ({
  ...place,
  message: `the values in ${what.replaceAll(/\$\(_+\)/g, "…")}, which these files do not have`,
});

function objectsNamed(kind: string, name: string, { documents }: Repository): Written[] {
  return writtenOf(documents).filter(
    (each) => each.at("kind").text === kind && each.at("metadata", "name").text === name,
  );
}

/** The OCIRepositories or HelmCharts that the spec of a HelmRelease contains or refers to. */
function sourcesOfFlux(spec: Written, repository: Repository): Written[] {
  const inline = spec.at("chart");
  if (inline.at("kind").text === "OCIRepository") return [inline];
  const reference = spec.at("chartRef");
  return objectsNamed(reference.at("kind").text, reference.at("name").text, repository);
}

/** The names and addresses that tell which chart the spec of a HelmRelease installs. */
export function chartsOfFlux(spec: Written, repository: Repository): Written[] {
  const sources = sourcesOfFlux(spec, repository);
  const charts = sources.flatMap((source) => [
    source.at("spec", "url"),
    source.at("spec", "chart"),
  ]);
  const name = spec.at("chartRef", "name");
  return [spec.at("chart", "spec", "chart"), ...(sources.length > 0 ? charts : [name])];
}

/** `at` is a HelmRelease, a source of Argo CD, or an entry that names a chart. */
function versionOf(at: Written, repository: Repository): string {
  const ofSources = sourcesOfFlux(at.at("spec"), repository).map(
    (source) => source.at("spec", "ref", "tag").text || source.at("spec", "version").text,
  );
  // sources of one name may belong to different clusters
  const [ofSource = ""] = new Set(ofSources).size === 1 ? ofSources : [];
  const own = [
    at.at("spec", "chart", "spec", "version"),
    at.at("targetRevision"),
    at.at("version"),
  ];
  return own.find(({ text }) => text !== "")?.text ?? ofSource;
}

/**
 * The values in a ConfigMap or a Secret, which a kustomization may generate. Of several with one
 * name, the nearest counts.
 */
function valuesFrom(reference: Written, repository: Repository): readonly Layer[] {
  const kind = reference.at("kind").text;
  const name = reference.at("name").text;
  const key = reference.at("valuesKey").text || "values.yaml";
  const written = objectsNamed(kind, name, repository).map((object) => ({
    place: object.place,
    values: layersInText(object.at(kind === "Secret" ? "stringData" : "data", key)),
  }));
  const generated = writtenOf(repository.documents)
    .flatMap((document) => generatorsOf(document, kind, name))
    .flatMap((generator) => filesOfKey(generator, key))
    .map((path) => ({ place: path.place, values: repository.beside(path) ?? [] }));
  const shared = ({ file }: Place) =>
    `${file}\n`.split("").findIndex((letter, index) => letter !== reference.place.file[index]);
  const [nearest] = [...written, ...generated].sort((a, b) => shared(b.place) - shared(a.place));
  const isReadable =
    reference.at("targetPath").value === undefined &&
    nearest?.values.some((each) => !(each instanceof Written) || each.isMap) === true;
  return isReadable ? (nearest?.values ?? []) : [notFound(reference, `${kind} ${name}`)];
}

function valuesOfArgo(helm: Written, repository: Repository): Layer[] {
  const files = helm.at("valueFiles").items.flatMap((file): readonly Layer[] => {
    const [, path] = /^\$[^/]+\/(.*)/.exec(file.text) ?? [];
    return (
      (path === undefined ? undefined : repository.fromRoot(path)) ?? [
        notFound(file, `the file ${file.text}`),
      ]
    );
  });
  const inline = helm.at("valuesObject").isMap
    ? [helm.at("valuesObject")]
    : layersInText(helm.at("values"));
  return [...files, ...inline, ...helm.at("parameters").items.map(valuesOfParameter)];
}

/** As `helm --set` reads it. */
function valuesOfParameter(parameter: Written): Layer {
  const name = parameter.at("name").text;
  const { text, value, place } = parameter.at("value");
  if (/[[\\]/.test(name) || text.startsWith("{"))
    return { ...place, message: `the parameter ${name}` };
  const isTyped =
    parameter.at("forceString").value !== true && /^(true|false|null|0|-?[1-9]\d*)$/.test(text);
  return nest(name.split("."), new Written(isTyped ? JSON.parse(text) : value, place));
}

/** The maps anywhere in a document that have values of the chart, also in text. */
export function valuesIn(document: Written): Written[] {
  return partsOf(document).flatMap(([path, part]) => {
    if (part.text.includes("\n") && chartKeys.test(part.text))
      return writtenOf(parseField(part)).filter(hasChartKeys);
    // a schema has the same keys
    return hasChartKeys(part) && !/(^|\.)properties$/.test(path) ? [part] : [];
  });
}

/**
 * Values that no release names. Those of one stage, such as `values-test.yaml`, lie over the
 * `values.yaml` beside them.
 */
export function releaseOfValues(values: Written, repository: Repository): Release {
  const isOfStage = /^values[-_.].+\.ya?ml$/.test(basename(values.place.file));
  const common = isOfStage
    ? (repository.beside(values, "values.yaml") ?? []).flatMap(valuesIn).slice(0, 1)
    : [];
  return {
    place: values.place,
    namespace: "",
    layers: [...common, values],
    missing: [],
    unread: [],
    isNamed: false,
  };
}
