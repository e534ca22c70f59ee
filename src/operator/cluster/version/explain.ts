import { jobRetryMs } from "../../../library/kube/index.ts";
import {
  type CephVersion,
  compareCephVersions,
  formatCephVersion,
} from "../../ceph/ceph-version.ts";
import { recommendedVersions, versionWithout } from "../../ceph/known-faults.ts";
import { type CephImage, sayLabel } from "../../daemons/image/daemon-images.ts";
import { exceededLimits } from "../../daemons/pod/quota-use.ts";
import { lastWords, remedyFor, remedyForExitCode } from "../../daemons/trouble/last-words.ts";
import { lacksRoom } from "../../daemons/trouble/pod-trouble.ts";
import { sayTrouble, sayTroubles, type Trouble } from "../../daemons/trouble/trouble.ts";
import { sayFault } from "../../hazards/version-rules.ts";
import { counted, plural, sayObjects } from "../../text.ts";
import { names } from "../for-steps/names.ts";
import type { ConditionReason } from "../for-steps/reasons.ts";
import type { NewestImage, RunningType, Trial, Unanswered, VersionRefusal } from "./decide.ts";

/** Reports that a Job is detecting the version of an image, and what keeps it from answering. */
export function sayDetecting(
  image: string,
  { trouble, againMs, isRejected }: Unanswered,
  now: number,
): string {
  const head = `Detecting Ceph version of ${image}`;
  if (trouble === undefined) return head;
  const message = `${head}: Job ${names.versionJob} ${sayTrouble(trouble, now)}`;
  const { detail, exit } = trouble;
  const hasNoWords = lastWords(exit?.message) === undefined;
  const remedy = remedyFor(detail) ?? (hasNoWords ? remedyForExitCode(exit?.code) : undefined);
  const hasFailedSomehow = againMs !== undefined && isRejected !== true && remedy === undefined;
  return hasFailedSomehow
    ? `${message}; is it a Ceph image? The operator retries every ${jobRetryMs / 1000} s`
    : message;
}

/** Reports how far a new image has been tried on the nodes. */
export function sayTrial(
  { label }: CephImage,
  { nodes, left, open, down }: Trial,
  now: number,
): string {
  const troubled = open.flatMap(({ name, hostname, trouble }) =>
    trouble
      ? { object: `Job ${name} on ${hostname}`, trouble: withRemedyOfTrial(trouble, left) }
      : [],
  );
  const lacksPod = open.some(
    ({ trouble, isRejected }) =>
      isRejected === true || trouble?.code === "noPod" || trouble?.code === "unschedulable",
  );
  const are = plural(down.length, "is not ready; bring it back", "are not ready; bring them back");
  return [
    `Trying the image of Ceph ${sayLabel(label)} on each node before the update: ${nodes - left} of ${nodes} have run it`,
    ...sayTroubles(troubled, now),
    ...(lacksPod
      ? ["to update without these Jobs and without Ceph's checks, set skipUpgradeChecks"]
      : []),
    ...(down.length === 0
      ? []
      : [`${sayObjects(down)} ${are}, or set continueUpgradeAfterChecksEvenIfNotHealthy`]),
  ].join("; ");
}

/** Why the operator rejects an image, whatever version is running. */
export function sayUnsupported(
  support: "tooOld" | "oldPython" | "tooNew",
  found: CephImage,
): string {
  const holds = sayHolds(found);
  switch (support) {
    case "tooOld":
      return `${holds}; the oldest supported version is 18.2`;
    case "oldPython":
      return `${holds}, whose official image has Python 3.6, and the operator's programs need 3.9; use ${recommendedVersions[18]} or later, or set cephVersion.allowUnsupported if this image has Python 3.9`;
    case "tooNew":
      return `${holds}, newer than the supported 21.2; set cephVersion.allowUnsupported to use it anyway`;
  }
}

/** Why an update waits if Ceph answers the question for its OSD map with an error. */
export function sayUnchecked({ label }: CephImage, error: string): string {
  return `The update to Ceph ${sayLabel(label)} waits, because Ceph does not report require_osd_release (${error}); fix this error, or set skipUpgradeChecks`;
}

/** Appends the versions at which the daemons stay meanwhile. */
export function sayGoingOn(sentence: string, daemons: readonly CephImage[]): string {
  const sorted = daemons.toSorted((a, b) => compareCephVersions(a.version, b.version));
  const byVersion = Map.groupBy(sorted, ({ label }) => sayLabel(label));
  const [oldest] = byVersion.keys();
  if (byVersion.size === 1) return `${sentence}; meanwhile the cluster stays at ${oldest}`;
  const counts = [...byVersion].map(([version, { length }]) => `${length} at ${version}`);
  return `${sentence}; meanwhile the daemons keep their versions: ${counts.join(", ")}`;
}

/** Says which version an image contains. */
export const sayHolds = ({ image, label }: Pick<CephImage, "image" | "label">): string =>
  `cephVersion.image ${image} contains Ceph ${sayLabel(label)}`;

/** What follows the refusal of a downgrade from the version `running`. */
function sayWayOn(running: CephVersion, newest: NewestImage | undefined): string {
  // on some nodes, a tag may stand for a later version than any Deployment names
  if (newest === undefined || compareCephVersions(newest.version, running) < 0)
    return ": revert the image";
  if (!newest.isUnfinished) return `: revert the image to ${newest.image}`;
  return `, and the update to ${sayLabel(newest.label)} is unfinished: to finish it, set cephVersion.image to ${newest.image}`;
}

/** Reason and message for a refused version change. */
export function explainVersionRefusal(
  refusal: VersionRefusal,
  wanted: CephImage,
  newest?: NewestImage,
): { readonly reason: ConditionReason; readonly message: string } {
  const image = sayHolds(wanted);
  switch (refusal.type) {
    case "olderRelease":
    case "olderVersion": {
      const older = `${image}, older than the running ${sayVersion(refusal.newest)}`;
      const remedy = sayWayOn(refusal.newest, newest);
      const other = newest?.isUnfinished ? "go back" : "try it";
      const why =
        refusal.type === "olderRelease"
          ? `Ceph cannot downgrade to an older release${remedy}`
          : `Ceph does not guarantee that downgrades work${remedy}, or set cephVersion.allowUnsupported to ${other} anyway`;
      return { reason: "DowngradeRefused", message: `${older}; ${why}` };
    }
    case "unaskedRelease": {
      const stay = newest === undefined ? "" : `, or to that of ${newest.image} to stay`;
      return {
        reason: "UpgradeRefused",
        message: `${image}, a new major version, but that image is only the default of the Helm chart, and the upgrade cannot be undone; set the chart's value cephImage.tag to the tag of that image to upgrade${stay}`,
      };
    }
    case "tooNew": {
      const { oldest, next } = refusal;
      return {
        reason: "UpgradeRefused",
        message: `${image}, but daemons run ${sayVersion(oldest)}, and Ceph supports updates by at most ${next - oldest.major} releases; update to ${next} first`,
      };
    }
    case "requiredRelease": {
      const running = refusal.running ?? "the release that they run";
      return {
        reason: "UpgradeRefused",
        message: `${image}, but require_osd_release is ${refusal.required}, and Ceph starts no OSD that is more than ${refusal.stride} releases newer; once every OSD runs ${running}, run ceph osd require-osd-release ${running}`,
      };
    }
    case "faultyVersion":
      return {
        reason: "UnsupportedVersion",
        message: `${image}, ${sayFault(refusal.fault)}; use ${versionWithout(refusal.fault)} or later, or set cephVersion.allowUnsupported to use it anyway`,
      };
    case "faultyUpdate":
      return {
        reason: "UpgradeRefused",
        message: `${image}, ${sayFault(refusal.fault)}, but daemons run ${sayVersion(refusal.running)}; use ${versionWithout(refusal.fault)} or later`,
      };
    case "hazard":
      return {
        reason: "UpgradeRefused",
        message: `${image}, but ${refusal.hazard.message}; or accept the hazard ${refusal.hazard.code} if your kernels have the fix`,
      };
    case "unhealthy":
      return {
        reason: "UpgradeRefused",
        message: `The update to Ceph ${sayLabel(wanted.label)} cannot start while Ceph's health is HEALTH_ERR (${refusal.errors.join("; ")}); fix these errors, or set skipUpgradeChecks`,
      };
  }
}

/**
 * The versions that are running if the image contains another version on some nodes; empty if all
 * are the same.
 */
export function sayOtherVersions(
  target: CephImage | undefined,
  others: readonly RunningType[],
): string[] {
  if (target === undefined || others.length === 0) return [];
  const run = others.map(({ type, running }) => {
    const each = running.map(({ version, daemons }) => `${daemons} at ${sayVersion(version)}`);
    return `${type} ${each.join(", ")}`;
  });
  const newest = others
    .flatMap(({ running }) => running.map(({ version }) => version))
    .toSorted(compareCephVersions)
    .at(-1);
  const such = newest === undefined ? "" : `, such as v${sayVersion(newest)}`;
  return [
    `cephVersion.image ${target.image} contains different versions of Ceph on different nodes: the operator found ${sayLabel(target.label)}, but Ceph reports ${run.join("; ")}; use a tag with a full version${such}`,
  ];
}

const sayVersion = (version: CephVersion): string => sayLabel(formatCephVersion(version));

/**
 * A trial is bound to its node and requests little already, so the usual remedies for a lack of room
 * do not work. `left`: the number of nodes that have yet to run the image.
 */
function withRemedyOfTrial(trouble: Trouble, left: number): Trouble {
  const { code, detail = "" } = trouble;
  if (code === "unschedulable" && lacksRoom(detail))
    return { ...trouble, help: "free resources for one more Pod on that node" };
  // unlike `pods`, `count/pods` includes the finished Pods, which stay until their nodes are updated
  if (exceededLimits(detail).some(({ resource }) => resource === "count/pods"))
    return { ...trouble, help: `the quota must allow ${counted(left, "more Pod")}: raise it` };
  return trouble;
}
