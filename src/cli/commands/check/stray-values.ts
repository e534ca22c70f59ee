import { basename, dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { chartKeys } from "./about-ceph.ts";
import { type FieldFinding, warning } from "./finding.ts";
import { chartsOfFlux, isChart, isOperatorChart, type Release } from "./releases.ts";
import { type Repository, writtenOf } from "./repository.ts";
import { type Place, partsOf, type Written } from "./written.ts";

/** A map that looks like values of the cluster's chart, but that no release has as a layer. */
interface LooseValues {
  readonly values: Written;
  /** The document that contains it. */
  readonly document: Written;
}

/**
 * Returns a function that finds the warning for loose values of which the files show that the chart
 * does not get them. For other loose values it returns undefined: a program that the files do not
 * show may pass them on.
 */
export function strayFinder(
  repository: Repository,
  releases: readonly Release[],
): (loose: LooseValues) => (FieldFinding & Place) | undefined {
  const layers = releases.flatMap((release) => release.layers);
  const belowLayers = new Set(layers.flatMap((layer) => partsOf(layer).map(([, part]) => part)));
  const charts = writtenOf(repository.documents).filter(
    ({ place }) => basename(place.file) === "Chart.yaml",
  );
  const remedyFor = ({ values, document }: LooseValues): string | undefined => {
    if (belowLayers.has(values)) return "move it to the top of the Helm release's values";
    return remedyInRelease(document, repository) ?? remedyInUmbrella({ values, document }, charts);
  };
  return (loose) => {
    const [key, field] =
      Object.entries(loose.values.fields).find(([each]) => chartKeys.test(each)) ?? [];
    if (key === undefined || field === undefined) return undefined;
    // a YAML anchor may stand anywhere, and reach the chart through an alias
    const isAliased = layers.some(
      (layer) =>
        layer.place.file === field.place.file &&
        isDeepStrictEqual(layer.at(key).value, field.value),
    );
    const remedy = isAliased ? undefined : remedyFor(loose);
    if (remedy === undefined) return undefined;
    const message = `the chart rook-ceph-cluster does not get ${key} here, and uses its defaults, which take every empty disk; ${remedy}`;
    const ofOthers = `the chart rook-ceph-cluster does not get ${key} here; ${remedy}`;
    const said = key === "cephClusterSpec" ? message : ofOthers;
    return { ...field.place, ...warning("ValuesNotRead", "effect", key, said) };
  };
}

/** For a HelmRelease or an Application that installs nothing but the two charts. */
function remedyInRelease(document: Written, repository: Repository): string | undefined {
  const spec = document.at("spec");
  const toCluster = "this Helm release is that of the operator, so move it to that of the cluster";
  if (document.at("kind").text === "HelmRelease") {
    const charts = chartsOfFlux(spec, repository);
    if (charts.some(isChart)) return "move it below spec.values";
    // the name of a source that the files lack says too little
    const named = charts.filter((each) => each !== spec.at("chartRef", "name"));
    return named.some(isOperatorChart) ? toCluster : undefined;
  }
  if (document.at("kind").text !== "Application") return undefined;
  const sources = [spec.at("source"), ...spec.at("sources").items].filter(({ isMap }) => isMap);
  const charts = sources
    .filter((each) => !each.children.has("ref"))
    .map((each) => each.at("chart"));
  if (charts.length === 0 || !charts.every((each) => isChart(each) || isOperatorChart(each)))
    return undefined;
  return charts.some(isChart) ? "move it below helm.valuesObject of that chart" : toCluster;
}

/** Helm gives a dependency only the values below its name or alias. */
function remedyInUmbrella(
  { values, document }: LooseValues,
  charts: readonly Written[],
): string | undefined {
  const { file } = document.place;
  const keys = charts
    .filter(({ place }) => dirname(place.file) === dirname(file))
    .flatMap((chart) => chart.at("dependencies").items)
    .filter((dependency) => isChart(dependency.at("name")))
    .map((dependency) => dependency.at("alias").text || dependency.at("name").text);
  const [key] = keys;
  const isStray =
    key !== undefined &&
    /^values.*\.ya?ml$/.test(basename(file)) &&
    keys.every((each) => document.at(each) !== values);
  return isStray ? `unless your own templates read it, move it below ${key}` : undefined;
}

/** Whether a file is in the folder `files` of a chart, which Helm never reads as values. */
export function isDataOfChart(file: string, repository: Repository): boolean {
  return basename(dirname(file)) === "files" && repository.has(`${dirname(file)}/../Chart.yaml`);
}
