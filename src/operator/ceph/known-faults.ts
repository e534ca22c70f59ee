import { type CephVersion, compareCephVersions } from "./ceph-version.ts";

/**
 * The version to use in each release of Ceph. Advice stays within a release that has a mend, because
 * an update to the next one cannot be undone.
 */
export const recommendedVersions = {
  18: "18.2.7",
  19: "19.2.9",
  20: "20.2.6",
  21: "21.2.2",
} as const;

type Release = readonly [major: keyof typeof recommendedVersions, minor: number, extra: number];

/** Releases from the first to the last, with all their builds. */
type Releases = readonly [first: Release, last: Release];

/** A fault of some Ceph versions that endangers data or keeps daemons from starting. */
export interface KnownFault {
  readonly type:
    | "blueStoreRegression"
    | "armCrash"
    | "armMirrorCrash"
    | "elasticSharedBlobs"
    | "readAffinity"
    | "ecOptimizations"
    | "securityHoles"
    | "lacksKeyType";
  readonly versions: Releases;
  /** Only an update from these versions has the fault; if absent, every cluster has it. */
  readonly from?: Releases;
  /** Only nodes with this architecture have the fault; if absent, all do. */
  readonly architecture?: string;
  /** Whether the operator refuses to bring a cluster to these versions. Otherwise it only warns. */
  readonly isRefused: boolean;
  /** The address of the report. */
  readonly source: string;
  /**
   * What a user accepts; if absent, the version. Each fault that is added to this list needs one,
   * because users have accepted the version for the faults that were known then.
   */
  readonly cause?: string;
  /** Set if no version of the same release mends the fault. */
  readonly needsNewerRelease?: true;
  /** Defaults of options for `ceph-osd --mkfs` that spare new OSDs the fault. */
  readonly mkfsDefaults?: Readonly<Record<string, string>>;
}

const securityHoles = {
  type: "securityHoles",
  isRefused: false,
  source: "https://ceph.io/en/news/blog/2026/v20-2-4-v19-2-6-combo-released/",
  cause: "CVE-2025-30156",
} as const;

const knownFaults: readonly KnownFault[] = [
  {
    type: "armCrash",
    versions: [
      [18, 2, 4],
      [18, 2, 4],
    ],
    architecture: "arm64",
    isRefused: false,
    source: "https://github.com/rook/rook/issues/14502",
  },
  {
    type: "blueStoreRegression",
    versions: [
      [18, 2, 5],
      [18, 2, 6],
    ],
    isRefused: true,
    source: "https://github.com/ceph/ceph/pull/61653",
  },
  {
    type: "elasticSharedBlobs",
    versions: [
      [19, 2, 0],
      [19, 2, 3],
    ],
    isRefused: false,
    source: "https://tracker.ceph.com/issues/70390",
    mkfsDefaults: { bluestore_elastic_shared_blobs: "false" },
  },
  {
    type: "readAffinity",
    versions: [
      [20, 2, 0],
      [20, 2, 0],
    ],
    isRefused: false,
    source: "https://github.com/rook/rook/issues/16839",
  },
  {
    type: "ecOptimizations",
    versions: [
      [20, 2, 0],
      [20, 2, 0],
    ],
    isRefused: false,
    source: "https://tracker.ceph.com/issues/71642",
  },
  {
    type: "armMirrorCrash",
    versions: [
      [20, 2, 1],
      [20, 2, 2],
    ],
    architecture: "arm64",
    isRefused: false,
    source: "https://github.com/rook/rook/issues/17568",
  },
  {
    ...securityHoles,
    versions: [
      [18, 2, 0],
      [18, 2, Infinity],
    ],
    needsNewerRelease: true,
  },
  {
    ...securityHoles,
    versions: [
      [19, 2, 0],
      [19, 2, 5],
    ],
  },
  {
    ...securityHoles,
    versions: [
      [20, 2, 0],
      [20, 2, 3],
    ],
  },
  {
    type: "lacksKeyType",
    versions: [
      [20, 2, 0],
      [20, 2, 3],
    ],
    from: [
      [19, 2, 6],
      [19, 2, Infinity],
    ],
    isRefused: true,
    source: "https://github.com/ceph/ceph/pull/71803",
  },
];

function isAmong(version: CephVersion, [first, last]: Releases): boolean {
  const compare = ([major, minor, extra]: Release) =>
    compareCephVersions(version, { ...version, major, minor, extra });
  return compare(first) >= 0 && compare(last) <= 0;
}

/** The faults of a version on nodes with these architectures, without those of single updates. */
export function faultsOf(
  version: CephVersion,
  architectures: readonly string[] = [],
): KnownFault[] {
  return knownFaults.filter(
    ({ versions, from, architecture }) =>
      isAmong(version, versions) &&
      from === undefined &&
      (architecture === undefined || architectures.includes(architecture)),
  );
}

/** The fault of an update from one version to another; undefined if none is known. */
export function faultOfUpdate(running: CephVersion, wanted: CephVersion): KnownFault | undefined {
  return knownFaults.find(
    ({ versions, from }) =>
      from !== undefined && isAmong(running, from) && isAmong(wanted, versions),
  );
}

/** A fault of RGWs, which concerns only object stores. */
export interface RgwFault extends Pick<KnownFault, "versions" | "source"> {
  readonly type: "refusedUploads" | "copyOntoItself" | "temporaryUrls";
}

// `rgw_sigv4_insecure` hides this fault, but reopens CVE-2026-54330.
const refusedUploads = (release: Release): RgwFault => ({
  type: "refusedUploads",
  versions: [release, release],
  source: "https://github.com/ceph/ceph/pull/71192",
});

const temporaryUrls = (last: Release): RgwFault => ({
  type: "temporaryUrls",
  versions: [[last[0], 2, 0], last],
  source: "https://github.com/ceph/ceph/security/advisories/GHSA-hx7p-2crw-hxhc",
});

const rgwFaults: readonly RgwFault[] = [
  {
    type: "copyOntoItself",
    versions: [
      [19, 2, 0],
      [19, 2, 1],
    ],
    source: "https://github.com/ceph/ceph/pull/62711",
  },
  refusedUploads([19, 2, 6]),
  refusedUploads([20, 2, 4]),
  temporaryUrls([19, 2, 7]),
  temporaryUrls([20, 2, 5]),
  temporaryUrls([21, 2, 1]),
];

/** The faults of the RGWs of a version. */
export function rgwFaultsOf(version: CephVersion): RgwFault[] {
  return rgwFaults.filter(({ versions }) => isAmong(version, versions));
}

/** A fault that concerns only erasure coded pools. */
export type CodingFault = Pick<KnownFault, "versions" | "source">;

/**
 * One request that both writes and truncates can corrupt an object. Ceph 18, 20 and 21 have the same
 * code, but no version that mends it, so only Ceph 19 gives a user anything to act on.
 */
const writeWithTruncate: Readonly<CodingFault> = {
  versions: [
    [19, 2, 0],
    [19, 2, 8],
  ],
  source: "https://tracker.ceph.com/issues/82864",
};

/** The fault of erasure coding that an update of this version mends; undefined without one. */
export function codingFaultOf(version: CephVersion): CodingFault | undefined {
  return isAmong(version, writeWithTruncate.versions) ? writeWithTruncate : undefined;
}

/** The version to use in place of those with a fault: the recommended one of their release. */
export function versionWithout({ versions }: Pick<KnownFault, "versions">): string {
  const [[major]] = versions;
  return recommendedVersions[major];
}

/** The defaults of options with which this version has to create OSDs; empty for most versions. */
export function mkfsDefaultsOf(version: CephVersion): Record<string, string> {
  return Object.fromEntries(
    faultsOf(version).flatMap(({ mkfsDefaults = {} }) => Object.entries(mkfsDefaults)),
  );
}
