// Where Rook's chart rook-ceph-cluster fails on values, or ignores them, and Jackdaw's does not.
import { confMistakeOf } from "../../../operator/ceph/conf-mistake.ts";
import { versionOfTag } from "../../../operator/hazards/version-rules.ts";
import { sayObjects } from "../../../operator/text.ts";
import { confOfValue, valuesOf } from "./chart.ts";
import { type FieldFinding, warning } from "./finding.ts";
import type { Release } from "./releases.ts";
import type { Unchecked } from "./repository.ts";
import {
  ignoresCephImage,
  minorOf,
  rendersCephVersionTwice,
  supportedCephOf,
  unknownTag,
} from "./rook-versions.ts";
import type { Unit } from "./units.ts";
import { unsupportedCeph } from "./unsupported-ceph.ts";
import type { Place, Written } from "./written.ts";

/** The findings for a release of Rook's chart. Values that no release names get none. */
export function rookChartFindings(release: Release): (FieldFinding & Place)[] {
  return release.isNamed
    ? [...entriesWithoutClass(release), ...misplacedImage(release), ...overrideUnderFlux(release)]
    : [];
}

/** The templates read `storageClass.enabled` of every entry of these lists. */
const listsWithClasses: readonly string[] = [
  "cephBlockPools",
  "cephECBlockPools",
  "cephFileSystems",
  "cephObjectStores",
];

function entriesWithoutClass(release: Release): (FieldFinding & Place)[] {
  // other values may replace a whole list, and a template may add the key
  if (release.missing.length > 0) return [];
  const values = valuesOf(release);
  return listsWithClasses.flatMap((list) =>
    values.at(list).items.flatMap((entry, index) => {
      if (!entry.isMap || entry.children.has("storageClass")) return [];
      const field = `${list}[${index}]`;
      const message = `the value ${field} has no storageClass, so Rook's chart fails with a nil pointer; add storageClass: { enabled: false }`;
      return [{ ...entry.place, severity: "error", type: "rule", field, message } as const];
    }),
  );
}

function misplacedImage(release: Release): (FieldFinding & Place)[] {
  const minor = minorOf(release);
  if (minor === undefined) return [];
  const values = valuesOf(release);
  const inSpec = values.at("cephClusterSpec", "cephVersion");
  const image = values.at("cephImage");
  if (!ignoresCephImage(release)) {
    // `cephImage: null` removes the chart's default, and so its own cephVersion
    const isRemoved = release.layers.some((layer) => layer.at("cephImage").value === null);
    const field = "cephClusterSpec.cephVersion";
    const message = `Rook's chart ${minor === 18 ? "1.18.3" : `1.${minor}`} writes cephVersion itself, so with the value ${field} the key occurs twice, which Flux and Kustomize refuse; use cephImage instead`;
    if (!inSpec.isMap || isRemoved || !rendersCephVersionTwice(release)) return [];
    return [{ ...inSpec.place, ...warning("KeyRenderedTwice", "rule", field, message) }];
  }
  const message = `the value cephImage has no effect in Rook's chart 1.${minor}; use cephClusterSpec.cephVersion`;
  return image.isMap
    ? [{ ...image.place, ...warning("NoEffect", "effect", "cephImage", message) }]
    : [];
}

/**
 * Flux 2.8 and 2.9 remove the last line break of the ceph.conf that Rook's chart renders
 * (fluxcd/helm-controller#1542). Ceph does not need it after a line that is only a comment.
 */
function overrideUnderFlux(release: Release): (FieldFinding & Place)[] {
  if (release.isOfFlux !== true) return [];
  const field = "configOverride";
  const value = valuesOf(release).at(field);
  const conf = confOfValue(value);
  const needsLastLineBreak =
    confMistakeOf(conf) === undefined && confMistakeOf(conf.trimEnd()) !== undefined;
  if (!needsLastLineBreak) return [];
  const message = `with Rook's chart, Flux 2.8 and later can remove the last line break of the value ${field}, and then no daemon can start again; move the options to cephClusterSpec.cephConfig, or end the text with a line that is only a comment`;
  return [{ ...value.place, ...warning("OverrideUnderFlux", "danger", field, message) }];
}

/** The `cephVersion` of a release's CephCluster; undefined unless Rook runs its daemons. */
function cephVersionOf({ objects }: Unit): Written | undefined {
  const spec = objects.find((each) => each.at("kind").text === "CephCluster")?.at("spec");
  return spec?.at("external", "enable").value === true ? undefined : spec?.at("cephVersion");
}

/** The gap of a release whose version of Ceph the files do not show. */
export function unknownImage(unit: Unit): Unchecked[] {
  const image = cephVersionOf(unit)?.at("image");
  if (image === undefined || !image.text.endsWith(`:${unknownTag}`)) return [];
  const message = "the faults of Ceph's version, which is not known; set the image in the values";
  return [{ ...image.place, message }];
}

/** The warning for a Ceph that some Rook supports, but not that of this release. */
export function cephOfOtherRook(unit: Unit): (FieldFinding & Place)[] {
  const { release } = unit;
  const cephVersion = cephVersionOf(unit);
  if (release === undefined || cephVersion === undefined) return [];
  const image = cephVersion.at("image");
  const major = versionOfTag(image.text)?.version.major;
  const supported = supportedCephOf(release);
  if (major === undefined || supported === undefined || supported.includes(major)) return [];
  const isAllowed =
    major > Math.max(...supported) && cephVersion.at("allowUnsupported").value === true;
  const hasWarning = unsupportedCeph(cephVersion, "rook").length > 0;
  if (isAllowed || hasWarning) return [];
  const field = "spec.cephVersion.image";
  const message = `${field} is ${image.text}, but Rook ${release.version} supports only Ceph ${sayObjects(supported.map(String))}; use one of these, or another Rook`;
  return [{ ...image.place, ...warning("UnsupportedCeph", "rule", field, message) }];
}
