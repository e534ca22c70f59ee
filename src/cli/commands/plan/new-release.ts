import { formatCephVersion } from "../../../operator/ceph/ceph-version.ts";
import { type CephImage, sayLabel } from "../../../operator/daemons/image/daemon-images.ts";

/** Ceph's daemons are compatible with those of the two previous releases. */
const stride = 2;

/**
 * The warning about an update that leaves the major release of the mons; undefined for any other
 * image. A plan runs no Job, so the tag has to tell the release.
 */
export function newReleaseWarning(image: string, mons: readonly CephImage[]): string | undefined {
  const [oldest] = mons.toSorted((a, b) => a.version.major - b.version.major);
  if (oldest === undefined || image === "" || mons.some((mon) => mon.image === image))
    return undefined;
  const runs = `the mons run ${sayLabel(formatCephVersion(oldest.version))}`;
  const stay = `to keep that version, set it to ${oldest.image}`;
  // a vendor's tag, such as 8-85, is not a version of Ceph
  const tag = /:v?(1[2-9]|[2-9]\d)(?:[.-][^/]*)?$/.exec(image.replace(/@.*/, ""))?.[1];
  if (tag === undefined)
    return `cephVersion.image ${image} specifies no version, and ${runs}; if it contains a new major version, that update cannot be undone; ${stay}`;
  const ahead = Number(tag) - oldest.version.major;
  if (ahead <= 0) return undefined;
  const differs = `cephVersion.image ${image} specifies the new major version ${tag}, and ${runs}`;
  if (ahead > stride)
    return `${differs}; the operator will refuse it: update to ${oldest.version.major + stride} first`;
  return `${differs}; the operator will update all daemons, which cannot be undone; ${stay}`;
}
