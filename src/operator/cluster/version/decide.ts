import { type CephVersion, compareCephVersions } from "../../ceph/ceph-version.ts";
import type { CephVersions } from "../../ceph/commands/cluster.ts";
import type { HealthReport } from "../../ceph/commands/health.ts";
import { isAtVersion, versionsOf } from "../../ceph/daemons-at-version.ts";
import { faultOfUpdate, faultsOf, type KnownFault } from "../../ceph/known-faults.ts";
import { majorOf } from "../../ceph/releases.ts";
import type { CephImage, DaemonImage } from "../../daemons/image/daemon-images.ts";
import { isUpdate, type VersionPlan } from "../../daemons/image/plan-versions.ts";
import type { Trouble } from "../../daemons/trouble/trouble.ts";
import type { Hazard } from "../../hazards/find-hazards.ts";
import { monType, osdType, updatedTypes } from "../pods/daemon-types.ts";

/** Why the operator does not update the daemons to the wanted version. */
export type VersionRefusal =
  /** It belongs to an older release than the newest running daemon. */
  | { readonly type: "olderRelease"; readonly newest: CephVersion }
  /** It is an older version of the same release. */
  | { readonly type: "olderVersion"; readonly newest: CephVersion }
  /** It belongs to a later release than all daemons, and no user has chosen it. */
  | { readonly type: "unaskedRelease" }
  /**
   * It is too many releases newer than the oldest running daemon. `next` is the newest major
   * version to which an update is possible.
   */
  | { readonly type: "tooNew"; readonly oldest: CephVersion; readonly next: number }
  /**
   * It is more than `stride` releases newer than `require_osd_release`. `running` is the release of
   * the OSDs, if Ceph reports it.
   */
  | {
      readonly type: "requiredRelease";
      readonly required: string;
      readonly running: string | undefined;
      readonly stride: number;
    }
  /** It has a fault that damages data. */
  | { readonly type: "faultyVersion"; readonly fault: KnownFault }
  /** The update from `running` to it is known to fail. */
  | { readonly type: "faultyUpdate"; readonly fault: KnownFault; readonly running: CephVersion }
  /** With it, the cluster would lose data, and the user has not accepted this hazard. */
  | { readonly type: "hazard"; readonly hazard: Hazard }
  /** Ceph is in HEALTH_ERR with these errors. */
  | { readonly type: "unhealthy"; readonly errors: readonly string[] };

/**
 * A Job that has not answered yet. `againMs`: it has failed or was rejected, and the operator tries
 * again after these milliseconds.
 */
export interface Unanswered {
  readonly trouble?: Trouble | undefined;
  readonly againMs?: number | undefined;
  readonly isRejected?: boolean;
}

/** A Job that tries an image on a node, and has not succeeded. */
export interface OpenTrial extends Unanswered {
  readonly name: string;
  readonly hostname: string;
}

/** How far the nodes have tried an image. */
export interface Trial {
  readonly nodes: number;
  /** The nodes that have yet to run it. */
  readonly left: number;
  /** The Jobs that have not succeeded. */
  readonly open: readonly OpenTrial[];
  /** The hostnames of the nodes that are not ready, and have not failed to run the image. */
  readonly down: readonly string[];
}

/** The facts by which the operator checks the wanted image. */
export interface VersionQuestion {
  readonly wanted: CephImage;
  readonly daemons: readonly DaemonImage[];
  /** The output of `ceph versions`; undefined if Ceph does not answer. */
  readonly versions: CephVersions | undefined;
  readonly health: HealthReport | undefined;
  /**
   * `require_osd_release` in Ceph's OSD map, for example `reef`; undefined if Ceph does not answer.
   */
  readonly requiredRelease: string | undefined;
  /** Whether the cluster was created before, even if it has no Deployments now. */
  readonly exists: boolean;
  /** Whether the wanted image is the default of the Helm chart. */
  readonly isDefault: boolean;
  /** A hazard that the wanted release would bring, and that loses data. */
  readonly hazard?: Hazard | undefined;
  readonly allowUnsupported: boolean;
  readonly skipUpgradeChecks: boolean;
}

/**
 * Maximum number of releases between two versions of an update: Ceph daemons are compatible with
 * the two previous releases.
 */
export const stride = 2;

/**
 * Why the operator must not update the daemons to the wanted version; undefined if it may. Ceph
 * cannot downgrade to an older release; within a release the user may try it at their own risk. The
 * operator does not start an update on a cluster in HEALTH_ERR. An update that has started
 * continues daemon by daemon, as Ceph allows.
 */
export function refusalOf(question: VersionQuestion): VersionRefusal | undefined {
  const {
    wanted,
    daemons,
    versions,
    health,
    requiredRelease,
    allowUnsupported,
    skipUpgradeChecks,
  } = question;
  if (!isUpdate({ target: wanted, daemons }))
    return question.exists ? undefined : faultRefusal(question, []);
  const running = runningVersions(question);
  const oldest = running[0];
  const newest = running.at(-1);
  if (oldest === undefined || newest === undefined) return undefined;
  if (compareCephVersions(wanted.version, newest) < 0) {
    if (wanted.version.major < newest.major) return { type: "olderRelease", newest };
    if (!allowUnsupported) return { type: "olderVersion", newest };
  }
  if (question.isDefault && isNewRelease(wanted, daemons)) return { type: "unaskedRelease" };
  if (question.hazard !== undefined && isNewRelease(wanted, daemons))
    return { type: "hazard", hazard: question.hazard };
  const faulty = faultRefusal(question, running);
  if (faulty !== undefined) return faulty;
  if (wanted.version.major - oldest.major > stride)
    return { type: "tooNew", oldest, next: oldest.major + stride };
  const hasOsds = daemons.some(({ type }) => type === osdType.type);
  const required = requiredRelease === undefined || !hasOsds ? undefined : majorOf(requiredRelease);
  if (
    requiredRelease !== undefined &&
    required !== undefined &&
    wanted.version.major - required > stride
  ) {
    const release = versionsOf(versions, osdType.type)[0]?.version.name || undefined;
    return { type: "requiredRelease", required: requiredRelease, running: release, stride };
  }
  const hasBegun = daemons.some(
    ({ image, type }) => type === monType.type && image === wanted.image,
  );
  const isNewer = compareCephVersions(oldest, wanted.version) < 0;
  const errors = health?.status === "HEALTH_ERR" ? errorsOf(health) : [];
  return isNewer && !hasBegun && errors.length > 0 && !skipUpgradeChecks
    ? { type: "unhealthy", errors }
    : undefined;
}

/** The newest image that daemons have. */
export interface NewestImage extends CephImage {
  /** Other daemons still have an older version. */
  readonly isUnfinished: boolean;
}

/** The image that ends the refusal of a downgrade; undefined without daemons. */
export function newestImage(daemons: readonly DaemonImage[]): NewestImage | undefined {
  const byVersion = daemons.toSorted((a, b) => compareCephVersions(a.version, b.version));
  const newest = byVersion.at(-1);
  return newest && { ...newest, isUnfinished: newest.label !== byVersion[0]?.label };
}

/**
 * Whether the image has a later release than every daemon. Once a mon has it, there is no way back.
 */
export function isNewRelease({ version }: CephImage, daemons: readonly DaemonImage[]): boolean {
  return daemons.length > 0 && daemons.every((daemon) => daemon.version.major < version.major);
}

/**
 * The refusal of a fault that the wanted version would bring to the cluster. A cluster that already
 * has it everywhere loses nothing.
 */
function faultRefusal(
  { wanted, allowUnsupported }: VersionQuestion,
  running: readonly CephVersion[],
): VersionRefusal | undefined {
  for (const version of running) {
    const fault = faultOfUpdate(version, wanted.version);
    if (fault?.isRefused === true) return { type: "faultyUpdate", fault, running: version };
  }
  const isNew = (fault: KnownFault) =>
    running.length === 0 || running.some((version) => !faultsOf(version).includes(fault));
  const fault = faultsOf(wanted.version).find((each) => each.isRefused && isNew(each));
  return fault === undefined || allowUnsupported ? undefined : { type: "faultyVersion", fault };
}

/**
 * The running versions, oldest first: as Ceph reports them, or from the Deployments if it does not
 * answer.
 */
function runningVersions({ versions, daemons }: VersionQuestion): CephVersion[] {
  const told = updatedTypes.flatMap(({ type }) =>
    versionsOf(versions, type).map(({ version }) => version),
  );
  return (told.length > 0 ? told : daemons.map(({ version }) => version)).toSorted(
    compareCephVersions,
  );
}

/**
 * Errors that say nothing about the safety of data. An update or a rotation is often their only
 * cure, so they must not stop it.
 */
const harmless =
  /^(AUTH_INSECURE_\w+|AUTH_BAD_CAPS|DAEMON_OLD_VERSION|MGR_MODULE_ERROR|OSD_OUT_OF_ORDER_FULL)$/;

/** Errors that an update could make worse. */
function errorsOf({ checks }: HealthReport): string[] {
  return Object.entries(checks)
    .filter(
      ([code, { severity, muted }]) => severity === "HEALTH_ERR" && !muted && !harmless.test(code),
    )
    .map(([code, { summary }]) => `${code}: ${summary.message}`);
}

/** The running versions of one daemon type, oldest first. */
export interface RunningType {
  readonly type: string;
  readonly running: readonly { readonly version: CephVersion; readonly daemons: number }[];
}

/**
 * The types whose daemons permanently run other versions than the one that the operator found in
 * the target image.
 */
export function otherVersions(
  { target, types, daemons, lasting }: VersionPlan,
  versions: CephVersions | undefined,
): RunningType[] {
  if (target === undefined || isUpdate({ target, daemons })) return [];
  return types
    .filter(({ type }) => lasting.has(type) && !isAtVersion(versions, type, target.version))
    .map(({ type }) => ({ type, running: versionsOf(versions, type) }));
}
