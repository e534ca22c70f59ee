/**
 * A Ceph version: `ceph version 20.2.4-7-gabc (sha) tentacle (stable)` is major 20, minor 2, extra
 * 4, build 7, name tentacle.
 */
export interface CephVersion {
  readonly major: number;
  readonly minor: number;
  readonly extra: number;
  /** Commits after the release; 0 for a release. */
  readonly build: number;
  /** The release's name, such as `tentacle`; empty if the text did not contain it. */
  readonly name: string;
}

/**
 * Parses the output of `ceph --version` and `ceph versions`, and the short forms `20.2.4` and
 * `20.2.4-0`; undefined for anything else.
 */
export function parseCephVersion(text: string): CephVersion | undefined {
  const match =
    /^(?:ceph version )?v?(\d+)\.(\d+)\.(\d+)(?:-(\d+))?(?:[-~+.][\w.~+-]*)?(?: \([^)]*\) (\w+))?/.exec(
      text.trim(),
    );
  if (match === null) return undefined;
  const [, major, minor, extra, build = "0", name = ""] = match;
  return {
    major: Number(major),
    minor: Number(minor),
    extra: Number(extra),
    build: Number(build),
    name,
  };
}

/** `20.2.4-0`, the form of the label `ceph-version` and of `status.version.version`. */
export function formatCephVersion(version: CephVersion): string {
  return `${version.major}.${version.minor}.${version.extra}-${version.build}`;
}

/** Negative if `a` is older than `b`, 0 if they are equal, positive if it is newer. */
export function compareCephVersions(a: CephVersion, b: CephVersion): number {
  return a.major - b.major || a.minor - b.minor || a.extra - b.extra || a.build - b.build;
}

const atLeast = (version: CephVersion, major: number, minor: number, extra: number) =>
  compareCephVersions(version, { major, minor, extra, build: 0, name: "" }) >= 0;

/**
 * Whether the operator supports this version. It runs a `tooNew` or `oldPython` one only if the
 * spec allows unsupported versions, and a `tooOld` one never. `oldPython`: its official image has
 * Python 3.6, which cannot run the programs in src/operator/scripts.
 */
export function cephVersionSupport(version: CephVersion): "ok" | "tooOld" | "oldPython" | "tooNew" {
  if (!atLeast(version, 18, 2, 0)) return "tooOld";
  // vendors number their builds, and make their images from other systems
  if (!atLeast(version, 18, 2, 4) && version.build === 0) return "oldPython";
  return version.major > 21 ? "tooNew" : "ok";
}

/**
 * Whether this version supports cephx keys of type aes256k, and therefore the settings for key
 * types.
 */
export function knowsAes256k(version: CephVersion): boolean {
  if (version.major === 19) return atLeast(version, 19, 2, 6);
  return atLeast(version, 20, 2, 4);
}

/** Whether this version has the command `auth rotate`. */
export function rotatesKeys(version: CephVersion): boolean {
  return atLeast(version, 19, 2, 3);
}

/** Whether the users of RGW can have the capability `accounts`. */
export function knowsAccountsCapability(version: CephVersion): boolean {
  return atLeast(version, 19, 2, 3);
}

/** Whether this version has the option `mon_cluster_log_level`. */
export function knowsClusterLogLevel(version: CephVersion): boolean {
  if (version.major === 18) return atLeast(version, 18, 2, 5);
  return atLeast(version, 19, 2, 3);
}
