/** Ceph's releases since major version 12, oldest first. */
const releases: readonly string[] = [
  "luminous",
  "mimic",
  "nautilus",
  "octopus",
  "pacific",
  "quincy",
  "reef",
  "squid",
  "tentacle",
  "umbrella",
];
const firstMajor = 12;

/**
 * The major version of a release, such as 18 for `reef`; undefined for an unknown name, which
 * belongs to a later release.
 */
export function majorOf(release: string): number | undefined {
  const index = releases.indexOf(release);
  return index < 0 ? undefined : firstMajor + index;
}
