import type { KubeObject } from "../../library/kube/index.ts";
import type { CephObjectStore } from "../api/ceph-object-store/ceph-object-store.ts";
import { type CephVersion, formatCephVersion, parseCephVersion } from "../ceph/ceph-version.ts";
import {
  codingFaultOf,
  faultsOf,
  type KnownFault,
  type RgwFault,
  recommendedVersions,
  rgwFaultsOf,
  versionWithout,
} from "../ceph/known-faults.ts";
import { sayLabel } from "../daemons/image/daemon-images.ts";
import {
  clusterSpecOf,
  type HazardFacts,
  type HazardFinding,
  type HazardRules,
  type Operator,
} from "./hazard.ts";
import { kindsWithPools, poolsOf } from "./pool-rules.ts";

/** The hazards of single versions of Ceph. */
export const versionRules = {
  CephVersionFaulty: {
    kinds: ["CephCluster"],
    under: "both",
    level: "remark",
    needs: "field",
    meaning:
      "This version of Ceph has a known fault that endangers data or security, or stops daemons.",
    remedy: "Use the Ceph version that the message recommends.",
    find: faultyVersion,
  },
  UploadsRefused: {
    kinds: ["CephObjectStore"],
    under: "both",
    level: "remark",
    needs: "object",
    meaning: "The RGWs of this version of Ceph refuse the uploads of some S3 clients.",
    remedy: "Use the Ceph version that the message recommends.",
    find: (_store, facts) => faultyRgws("refusedUploads", facts),
  },
  CopyLosesObject: {
    kinds: ["CephObjectStore"],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "The RGWs of this version of Ceph can lose the data of an object if a client copies the object to its own name. Clients do this to change an object's metadata.",
    remedy: "Use the Ceph version that the message recommends.",
    find: (_store, facts) => faultyRgws("copyOntoItself", facts),
  },
  SwiftUrlsLeak: {
    kinds: ["CephObjectStore"],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "The spec sets up Swift or Keystone. With Swift's temporary URLs, the RGWs of this version of Ceph let one user read the objects of another.",
    remedy: "Use the Ceph version that the message recommends.",
    find: (store, facts) => (setsUpSwift(store) ? faultyRgws("temporaryUrls", facts) : []),
  },
  ErasureCodingFaulty: {
    kinds: kindsWithPools,
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "This version of Ceph can corrupt an object in an erasure coded pool, if one request both writes and truncates the object.",
    remedy: "Use the Ceph version that the message recommends.",
    find: faultyCoding,
  },
  RookModuleCrashes: {
    kinds: ["CephCluster"],
    under: "rook",
    level: "warning",
    needs: "field",
    meaning:
      "The mgr's module `rook` crashes again and again in this version of Ceph, or uses up the mgr's memory.",
    remedy: "In `mgr.modules`, set `enabled: false` for the module `rook`.",
    find: crashingModule,
  },
} as const satisfies HazardRules;

/**
 * The version that the tag of an image names. `isExact` is false for a tag such as v18, which
 * stands for the last version of its release. Undefined for the images of vendors, who number them
 * in other ways.
 */
export function versionOfTag(
  image: string,
): { readonly version: CephVersion; readonly isExact: boolean } | undefined {
  const [, major, minor = "2", extra] =
    /(?:^|\/)ceph:v(\d+)(?:\.(\d+)(?:\.(\d+))?)?(?:-\d{8})?(?:@|$)/.exec(image) ?? [];
  const version = parseCephVersion(`${major}.${minor}.${extra ?? 0}`);
  return version && { version, isExact: extra !== undefined };
}

const sayVersion = (version: CephVersion) => sayLabel(formatCephVersion(version));

const faultWords: Readonly<Record<KnownFault["type"], string>> = {
  armCrash: "whose OSDs crash on arm64 when they start",
  armMirrorCrash: "whose rbd-mirror crashes on arm64 when it starts",
  blueStoreRegression: "whose BlueStore has a critical regression",
  elasticSharedBlobs:
    "whose OSDs can crash if they were created with bluestore_elastic_shared_blobs",
  readAffinity: "which corrupts data with read affinity",
  ecOptimizations: "whose OSDs can crash if a pool has allow_ec_optimizations",
  securityHoles: "which lacks urgent security fixes, such as that for a bypass of cephx",
  lacksKeyType: "which lacks the cephx key type aes256k",
};

const precautions: Readonly<Partial<Record<KnownFault["type"], string>>> = {
  elasticSharedBlobs: ", which the operator turns off by default",
  readAffinity: ", so the operator keeps that off",
};

/** What a fault does, as a clause after the version. Only Jackdaw takes precautions against it. */
export function sayFault({ type, source }: KnownFault, operator: Operator = "jackdaw"): string {
  const precaution = operator === "jackdaw" ? (precautions[type] ?? "") : "";
  return `${faultWords[type]}${precaution} (${source})`;
}

/** One finding for the faults that have the same cause. */
function faultyVersion(_cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { cephVersion, architectures, operator } = facts;
  if (cephVersion === undefined) return [];
  const version = sayVersion(cephVersion);
  const byCause = Map.groupBy(faultsOf(cephVersion, architectures), (it) => it.cause ?? version);
  return [...byCause].flatMap(([cause, faults]) => {
    const [first] = faults;
    if (first === undefined) return [];
    const harms = faults.map((fault) => sayFault(fault, operator)).join(", and ");
    const remedy = first.needsNewerRelease
      ? `Ceph ${cephVersion.major} gets no fix, so upgrade to ${recommendedVersions[19]} or ${recommendedVersions[20]}`
      : `update to ${versionWithout(first)} or later`;
    const message = `the cluster runs Ceph ${version}, ${harms}; ${remedy}`;
    return { field: "spec.cephVersion.image", cause, message };
  });
}

const rgwFaultWords: Readonly<Record<RgwFault["type"], string>> = {
  refusedUploads: "refuse uploads that do not sign their Content-Type, such as those of restic",
  copyOntoItself: "can lose an object that a client copies onto itself to change its metadata",
  temporaryUrls: "let a user with a temporary URL of Swift read the objects of another user",
};

/** RGWs offer Swift by default, but temporary URLs work only for users who were set up for it. */
function setsUpSwift(store: KubeObject): boolean {
  const { protocols, auth } = (store as CephObjectStore).spec;
  return Boolean(protocols?.swift ?? auth?.keystone);
}

function faultyRgws(type: RgwFault["type"], { cephVersion }: HazardFacts): HazardFinding[] {
  const fault = cephVersion && rgwFaultsOf(cephVersion).find((each) => each.type === type);
  if (cephVersion === undefined || fault === undefined) return [];
  const message = `the RGWs of Ceph ${sayVersion(cephVersion)} ${rgwFaultWords[type]} (${fault.source}); update to ${versionWithout(fault)} or later`;
  return [{ field: "spec.gateway", cause: sayVersion(cephVersion), message }];
}

function faultyCoding(object: KubeObject, { cephVersion }: HazardFacts): HazardFinding[] {
  const fault = cephVersion && codingFaultOf(cephVersion);
  const coded = poolsOf(object).find(({ pool }) => (pool.erasureCoded?.dataChunks ?? 0) > 0);
  if (cephVersion === undefined || fault === undefined || coded === undefined) return [];
  const field = `${coded.path}.erasureCoded`;
  const version = sayVersion(cephVersion);
  const message = `${field} describes an erasure coded pool, and Ceph ${version} can corrupt an object in such a pool (${fault.source}); update to ${versionWithout(fault)} or later`;
  return [{ field, cause: version, message }];
}

const crashesOften = (version: string) =>
  `crashes every 15 s in Ceph ${version} (https://github.com/rook/rook/issues/18124), and only the newest releases of Rook turn it off themselves`;

/** What the mgr's module `rook` does, by the version of Ceph. */
const moduleFaults: Readonly<Record<string, string>> = {
  "20.2.2": "uses up the mgr's memory in Ceph 20.2.2 (https://github.com/rook/rook/issues/17786)",
  "20.2.3": crashesOften("20.2.3"),
  "20.2.4": crashesOften("20.2.4"),
};

function crashingModule(cluster: KubeObject, { cephVersion }: HazardFacts): HazardFinding[] {
  const modules = clusterSpecOf(cluster).mgr?.modules ?? [];
  const index = modules.findIndex(({ name, enabled }) => name === "rook" && enabled === true);
  const version = cephVersion === undefined ? "" : sayVersion(cephVersion);
  const fault = moduleFaults[version];
  if (index < 0 || fault === undefined) return [];
  const message = `mgr.modules enables the module rook, which ${fault}; set enabled to false`;
  return [{ field: `spec.mgr.modules[${index}]`, cause: version, message }];
}
