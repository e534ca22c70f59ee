// What differs between the versions of Rook's charts.
import type { Release } from "./releases.ts";

/** The charts 1.`minor`.`first` to 1.`minor`.`last`. */
type Row = readonly [
  minor: number,
  first: number,
  last: number,
  defaultTag: string,
  supportedCeph: readonly number[],
];

/** From the chart's values.yaml and the operator's version.go at each of Rook's tags. */
const rows: readonly Row[] = [
  [15, 0, 9, "v18.2.4", [17, 18, 19]],
  [16, 0, 3, "v19.2.0", [18, 19]],
  [16, 4, 6, "v19.2.1", [18, 19]],
  [16, 7, 9, "v19.2.2", [18, 19]],
  [17, 0, 6, "v19.2.2", [18, 19]],
  [17, 7, 9, "v19.2.3", [18, 19]],
  [18, 0, 7, "v19.2.3", [18, 19]],
  [18, 8, 11, "v19.2.3", [18, 19, 20]],
  [19, 0, 6, "v19.2.3", [19, 20]],
  [19, 7, 8, "v19.2.4", [19, 20]],
  [19, 9, 12, "v19.2.6", [19, 20]],
  [20, 0, 1, "v20.2.1", [19, 20]],
  [20, 2, 4, "v20.2.2", [19, 20]],
  [20, 5, 11, "v20.2.4", [19, 20]],
  [21, 0, 5, "v20.2.4", [19, 20, 21]],
];

/** The 20 of a chart 1.20.3 or 1.20.x; undefined if the files do not tell. */
export function minorOf({ version = "" }: Release): number | undefined {
  const [, minor] = /^v?1\.(\d+)\./.exec(version) ?? [];
  return minor === undefined ? undefined : Number(minor);
}

/** The 3 of a chart 1.20.3; not a number for a range. */
function patchOf({ version = "" }: Release): number {
  return Number(/^v?1\.\d+\.(\d+)(?:@|$)/.exec(version)?.[1]);
}

function rowOf(release: Release): Row | undefined {
  const patch = patchOf(release);
  return rows.find(
    ([minor, first, last]) => minor === minorOf(release) && first <= patch && patch <= last,
  );
}

/** Stands for a default tag that is not known. It names no version, so no rule judges it. */
export const unknownTag = "default-of-the-chart";

/** The tag of Ceph's image in a release whose known values set none, or `unknownTag`. */
export function defaultTagOf(release: Release): string {
  const mayBeReplaced = release.missing.length > 0 || release.mayPatchImage === true;
  const [, , , tag = unknownTag] = rowOf(release) ?? [];
  return mayBeReplaced ? unknownTag : tag;
}

/** The major versions of Ceph that this Rook supports; undefined if they are not known. */
export function supportedCephOf(release: Release): readonly number[] | undefined {
  const [, , , , majors] = rowOf(release) ?? [];
  return majors;
}

/**
 * Up to 1.18, the image belongs in `cephClusterSpec.cephVersion`. From 1.19 on, it belongs in
 * `cephImage`. So it does in 1.18.3, whose change the next release took back.
 */
export function ignoresCephImage(release: Release): boolean {
  const minor = minorOf(release);
  return minor !== undefined && minor < 19 && !/^v?1\.18\.3$/.test(release.version ?? "");
}

/**
 * Whether the chart writes `cephVersion` from `cephImage` even if `cephClusterSpec` has that key.
 * From 1.21.5 on it does not, and a range of 1.21 stands for its latest release.
 */
export function rendersCephVersionTwice(release: Release): boolean {
  const minor = minorOf(release);
  if (minor === undefined || ignoresCephImage(release)) return false;
  return minor < 21 || (minor === 21 && patchOf(release) < 5);
}
