// How severe an object that is not Ready is, and what helps. Severity and commands follow from its
// reason and from facts, never from its message, which quotes what users wrote.

import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { hasWord, isCopying, isMoving } from "../../../operator/ceph/pg-state.ts";
import { parseStamp } from "../../../operator/ceph/stamp.ts";
import {
  apps,
  explainOsdExit,
  prepareFields,
  versionFields,
} from "../../../operator/cluster/for-commands.ts";
import { appOf, doNotReconcileLabel } from "../../../operator/daemons/labels.ts";
import { belongingTo } from "../../../operator/daemons/lookups.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { jobTrouble } from "../../../operator/daemons/trouble/job-trouble.ts";
import { lacksImage } from "../../../operator/daemons/trouble/pod-trouble.ts";
import { adviceOf, sayShortly } from "../../../operator/daemons/trouble/trouble.ts";
import { helpToRenew } from "../../../operator/kinds/ceph-object-store/explain.ts";
import { healthReasons } from "../../../operator/reconciler/health/reasons.ts";
import { rightsCommand } from "../../../operator/reconciler/pass/without-right.ts";
import { commonReasons } from "../../../operator/reconciler/status/common-reasons.ts";
import type { Meaning, Meanings } from "../../../operator/reconciler/status/meanings.ts";
import { isAboutMovingData } from "../../../operator/reconciler/status/message.ts";
import { adviseAfterRollback, adviseEdit } from "../../findings/source.ts";
import { isRook, operatorLog } from "../../rules/operator.ts";
import { hasNoDaemon, knowsDaemons } from "../absence.ts";
import { failingContainersOf } from "../involved.ts";
import { isUnready, type Observed } from "../observe.ts";
import { hasDrainedDaemons, scheduledAt, wasJobEvicted } from "../planned-work.ts";
import { helpToWait, type Problem, patienceMs } from "../problem.ts";
import { helpWithRooksError } from "../rook/errors.ts";
import { isWellUnderRook, unseen } from "../rook/status.ts";
import { certificateOf } from "./certificates.ts";
import { lostMs } from "./missed-daemons.ts";
import { helpFirstMons } from "./mons.ts";
import type { ObjectState } from "./object-states.ts";
import { countPgs, settlingMs } from "./placement-groups.ts";
import { unwatchedClaimRemedy } from "./unwatched-claims.ts";

/** The part of a problem that says what to do. `detail` adds to the object's message. */
type Remedy = Pick<
  Problem,
  "severity" | "help" | "fallback" | "detail" | "involves" | "isStalled" | "ownHelp"
>;

/** The kinds whose deletion destroys data. */
const withData =
  /^Ceph(BlockPool(RadosNamespace)?|Filesystem(SubVolumeGroup)?|Object(Store|Zone))$/;

/** The Job for which a CephCluster with a reason waits. */
const jobOfReason: Readonly<Record<string, string>> = {
  DetectingVersion: apps.version,
  PreparingOSDs: apps.prepare,
  RemovingOSDs: apps.osdWipe,
};

/** What a prepare Pod waits for, by the last command in its log. */
const hangs: readonly (readonly [command: RegExp, help: string])[] = [
  [
    /Running command: ceph /,
    "it gets no answer from the mons: check that its node reaches them on ports 3300 and 6789, and the MTU",
  ],
  [
    /Running command: .*(lsblk|sgdisk|udevadm| inventory | (raw|lvm) list)/,
    "a block device of its node does not answer, such as a failing disk, or an RBD volume that LVM scans: look for processes in state D, and reboot the node",
  ],
];

const movesNoData = "Ceph moves no data, so waiting does not help";
const helpWithRemoval: Readonly<Advice> = advise(
  "if the other OSDs cannot take all replicas, add a disk, or follow docs/disks/replace.md#if-no-other-host-can-take-the-data",
);

/** Undefined for a reason of Rook, or of a later release. */
function meaningOf({ definition, reason }: ObjectState): Meaning | undefined {
  const meanings: Meanings = { ...commonReasons, ...healthReasons, ...definition.reasons };
  return meanings[reason];
}

/**
 * Whether the CephCluster has been Ready for so long that its objects have had a pass since. The first
 * pass of an object store takes many seconds, and its status is from before that.
 */
function isClusterDone({ cluster, now }: Observed): boolean {
  const ready = cluster?.status?.conditions?.find(({ type }) => type === "Ready");
  const readyMs = now - (timeOf(ready?.lastTransitionTime) ?? 0);
  return cluster !== undefined && isWellUnderRook(cluster) && readyMs >= settlingMs;
}

/** The severity and the remedy of an object that is not Ready. */
export function remedyOf(seen: Observed, state: ObjectState): Remedy {
  const { object } = state;
  const describe = command`kubectl -n ${object.metadata.namespace} describe ${object.kind.toLowerCase()} ${object.metadata.name}`;
  const details = advise("for details", describe);
  const ofJob = object === seen.cluster ? jobRemedy(seen, state) : undefined;
  if (ofJob !== undefined) return ofJob;
  const meaning = meaningOf(state);
  // a pool may wait for OSDs that its spec needs, but only while the cluster is at work
  const needsUser = meaning?.severity !== undefined || (meaning?.isInSpec && isClusterDone(seen));
  if (state.isProgressing && !needsUser) {
    const cutOff = cutOffRemedy(seen, state);
    if (cutOff !== undefined) return cutOff;
    const unwatched = unwatchedClaimRemedy(seen, state);
    if (unwatched !== undefined) return unwatched;
    // the Deployments show the progress
    const stall = knowsDaemons(seen) ? stallOf(seen, state) : undefined;
    if (stall === undefined) return { severity: "progress", help: [helpToWait] };
    const ofMons =
      object === seen.cluster &&
      isRook(seen) &&
      seen.deployments.every((each) => appOf(each) === apps.mon);
    const hints =
      ofMons && seen.deployments.length > 0
        ? [helpFirstMons]
        : helpWithRooksError(seen.causes.complaints.get(object.metadata.uid) ?? "");
    const ownHelp = [...(stall === movesNoData ? [helpWithRemoval] : []), ...hints];
    return {
      severity: "fault",
      detail: stall,
      isStalled: true,
      ownHelp,
      help: [...ownHelp, details, advise("the operator's log may say more", operatorLog(seen))],
    };
  }
  const help = ownRemedy(seen, state) ?? referenceRemedy(seen, state);
  const fallback = meaning?.isInSpec ? adviseEdit(object) : details;
  return { severity: meaning?.severity ?? "fault", help, fallback };
}

/**
 * The operator gets no answer for an object, although all of Ceph has been well for minutes. This
 * command asks from a mon's Pod, so only the operator's Pod lacks the way.
 */
function cutOffRemedy(seen: Observed, { object, reason, since }: ObjectState): Remedy | undefined {
  const { ceph, cluster, deployments, now } = seen;
  const waitsForAnswer = reason === "CephUnreachable" && object !== cluster;
  if (!waitsForAnswer || ceph.type !== "answered" || cluster === undefined) return undefined;
  const { status } = ceph.health;
  const isWell =
    isWellUnderRook(cluster) &&
    knowsDaemons(seen) &&
    !deployments.some(isUnready) &&
    status.osdmap.num_up_osds === status.osdmap.num_osds &&
    countPgs(status)?.inactive === 0;
  const changes = deployments
    .flatMap((each) => each.status?.conditions ?? [])
    .flatMap(({ lastUpdateTime }) => timeOf(lastUpdateTime) ?? []);
  const changed = Math.max(since ?? now, now - status.quorum_age * 1000, ...changes);
  if (!isWell || now - changed < idleMs) return undefined;
  const lacksNetwork =
    cluster.spec.network?.provider === "multus" &&
    seen.operator?.pods.some(({ metadata }) => !metadata.annotations?.[networksAnnotation]) ===
      true;
  const words = lacksNetwork
    ? `Ceph uses Multus, but the operator's Pod is only in the Pod network: give it the annotation ${networksAnnotation} with the public network, as docs/install/networks.md#multus describes`
    : "check that the operator's Pod reaches the OSDs on ports 6800 to 7568, and the gateways: routes, firewalls, NetworkPolicies and the MTU";
  return {
    severity: "fault",
    detail:
      "Ceph itself is not the cause: it answers this command, its daemons are ready, and its placement groups are active",
    help: [advise(words), advise("the operator's log may say more", operatorLog(seen))],
  };
}

const networksAnnotation = "k8s.v1.cni.cncf.io/networks";

/** The operator waits for a Job also if only a user can make it run. */
function jobRemedy(seen: Observed, { object, reason }: ObjectState): Remedy | undefined {
  const { jobs, jobPods: pods, hung } = seen.causes;
  const isOfRook = isRook(seen) && object.metadata.deletionTimestamp === undefined;
  for (const job of jobs.filter((each) => isOfRook || appOf(each) === jobOfReason[reason])) {
    const found = jobTrouble(
      { ...seen, pods },
      job,
      appOf(job) === apps.version ? versionFields : prepareFields,
    );
    if (found === undefined || wasJobEvicted(seen, job)) continue;
    const trouble = explainOsdExit(found);
    const describe = advise("for details", command`kubectl describe job ${job.metadata.name}`);
    const fallback = belongingTo(pods, job).some(lacksImage) ? adviseEdit(object) : describe;
    // Jackdaw's message has the same words
    const detail = isOfRook ? `Job ${job.metadata.name} ${sayShortly(trouble)}` : undefined;
    const failed = trouble.isAnswer ? [] : belongingTo(pods, job).slice(-1);
    const involves = { containers: failed.flatMap(failingContainersOf) };
    return { severity: "fault", detail, help: adviceOf(trouble), fallback, involves };
  }
  if (hung === undefined || !isOfRook) return undefined;
  const words = `${hangs.find(([last]) => last.test(hung.lastLine ?? ""))?.[1] ?? "a disk, LVM or udev may hang on its node, or the node may not reach the mons"}; see`;
  const end = hung.lastLine === undefined ? "" : `, and its log ends with: ${hung.lastLine}`;
  const detail = `Pod ${hung.pod} has run for more than ${patienceMs / 60_000} minutes${end}`;
  return {
    severity: "fault",
    detail,
    help: [advise(words, command`kubectl logs ${hung.pod} --tail=50`)],
  };
}

/**
 * Milliseconds for which the operator may wait to start or update a daemon, while no Pod starts and
 * no data moves.
 */
const idleMs = 120_000;

/** An OSD answers its probe before it is up, which takes minutes on a slow disk. */
const idleLimitOf = (reason: string) => (/OSDs$|NodeDrained/.test(reason) ? lostMs : idleMs);

/**
 * When the operator last reported on a move of data that has ended since, in milliseconds since
 * 1970; else undefined. Ceph does not say when it last moved data, and the operator takes its next
 * step only some seconds later.
 */
function endedMoveReportedAt({ ceph, cluster }: Observed, reason: string): number | undefined {
  const pgs = ceph.type === "answered" ? countPgs(ceph.health.status) : undefined;
  if (pgs === undefined || pgs.clean < pgs.total) return undefined;
  const { details = {}, lastChecked } = cluster?.status?.ceph ?? {};
  // each write of the status renews that time, so it counts only while the status tells of the move
  const wasEmptying =
    reason === "RemovingOSDs" && isAboutMovingData(cluster?.status?.message ?? "");
  return wasEmptying || "PG_DEGRADED" in details ? timeOf(lastChecked) : undefined;
}

/** The PGs show only some seconds later that an OSD has returned, and that data moves again. */
function hasOsdMapJustChanged({ ceph, now }: Observed): boolean {
  const modified = ceph.type === "answered" ? ceph.checks.osdMap?.modified : undefined;
  return now - (parseStamp(modified ?? "") ?? 0) < settlingMs;
}

/**
 * Why work counts as stuck; undefined if it does not. An update of many daemons, a move of data and
 * the wiping of a disk may take hours.
 */
function stallOf(
  seen: Observed,
  { definition, object, reason, since }: ObjectState,
): string | undefined {
  const { ceph, cluster, causes, deployments, now } = seen;
  const states =
    ceph.type === "answered"
      ? ceph.health.status.pgmap.pgs_by_state.map(({ state_name }) => state_name)
      : [];
  const isWiping = causes.jobs.some(
    (job) =>
      appOf(job) !== apps.version && appOf(job) !== apps.prepare && (job.status?.active ?? 0) > 0,
  );
  if (object === cluster && isWiping) return undefined;
  // the operator gives this reason only while the number of objects falls
  if (reason === "PurgingBucket") return undefined;
  if (reason === "AddingCopies" && states.some(isCopying)) return undefined;
  // the daemons of all kinds are updated in one order
  const hasDaemons = (definition.daemonTypes ?? []).length > 0;
  // a deletion waits neither for drained daemons nor for data that moves
  const mayAwaitOthers = hasDaemons && object.metadata.deletionTimestamp === undefined;
  if (mayAwaitOthers && hasDrainedDaemons(seen)) return undefined;
  if (mayAwaitOthers && states.some(isMoving)) return undefined;
  // between two moves, all PGs may wait for their turn
  const resting = states.filter((each) => !isCopying(each));
  const isMoveDue = resting.some((each) => hasWord(each, "remapped", "undersized"));
  if (reason === "RemovingOSDs" && isMoveDue && !hasOsdMapJustChanged(seen)) return movesNoData;
  // nothing says when the spec was changed, or when a phase of Rook began in an object that has
  // been Ready
  const hasBeenReady = object.status?.observedGeneration !== undefined;
  const began =
    since ??
    timeOf(object.metadata.deletionTimestamp) ??
    (hasBeenReady ? now : timeOf(object.metadata.creationTimestamp));
  const conditions = hasDaemons
    ? deployments.flatMap(({ status }) => status?.conditions ?? [])
    : [];
  const operatorStarts = (seen.operator?.pods ?? []).map(({ metadata }) =>
    Date.parse(metadata.creationTimestamp),
  );
  const awaitsMoves = mayAwaitOthers || reason === "AddingCopies";
  const movedAt = awaitsMoves ? endedMoveReportedAt(seen, reason) : undefined;
  const changed = Math.max(
    began ?? now,
    movedAt ?? 0,
    // a pull may take minutes, and no daemon changes meanwhile
    ...(hasDaemons ? (causes.imageTriedAt ?? []) : []),
    ...(hasDaemons ? seen.pods.map(scheduledAt) : []),
    ...(object === cluster
      ? causes.jobs.flatMap((job) => timeOf(job.metadata.creationTimestamp) ?? [])
      : []),
    // a new operator, as after the move from Rook, has yet to see objects of any age
    ...(reason === unseen.reason ? operatorStarts : []),
    ...conditions.flatMap(({ lastUpdateTime }) => timeOf(lastUpdateTime) ?? []),
  );
  const isIdle =
    object === cluster &&
    /^(Starting|Updating|NodeDrained)/.test(reason) &&
    causes.jobs.length === 0 &&
    !states.some(isCopying) &&
    movedAt === undefined &&
    !deployments.some(isUnready);
  const limitMs = isIdle ? idleLimitOf(reason) : patienceMs;
  return now - changed > limitMs
    ? `it has shown no progress for ${limitMs / 60_000} minutes, so waiting is unlikely to help`
    : undefined;
}

/** The two ways out of a deletion that would lose data. */
export function helpWithDeletion({ namespace }: Observed): Advice[] {
  return [
    advise(
      "if it was deleted by mistake, delete nothing else; suspend GitOps, and cancel the deletion",
      command`jackdaw recover --namespace ${namespace}`,
    ),
    advise(
      "only if nobody needs its data, which is then permanently lost, delete what blocks the deletion",
    ),
  ];
}

/** The remedies that have a command. */
function ownRemedy(seen: Observed, { object, reason, message }: ObjectState): Advice[] | undefined {
  const { namespace, name, labels, deletionTimestamp } = object.metadata;
  const resource = object.kind.toLowerCase();
  const isHeld =
    object.status?.conditions?.some(
      ({ type, status }) => type.endsWith("DeletionIsBlocked") && status === "True",
    ) === true;
  const risksData = object.kind === CephCluster.kind || (isHeld && withData.test(object.kind));
  if (risksData && deletionTimestamp !== undefined && reason !== "NotReconciled")
    return helpWithDeletion(seen);
  switch (reason) {
    case "ReconcileFailed":
      return [
        ...helpWithRooksError(message),
        advise("Rook tries again by itself; its log has the errors", operatorLog(seen)),
      ];
    case "IdentityMissing":
      return [
        advise(
          "restore the Secret from a backup, or see how to recover it",
          command`jackdaw recover --dry-run`,
        ),
      ];
    case "MissingRights":
      return [
        advise(
          `to give the operator its permissions in namespace ${seen.namespace}`,
          rightsCommand(seen.namespace, seen.operatorNamespace),
        ),
        advise("to see which others are missing", command`jackdaw check`),
      ];
    case "DowngradeRefused": {
      const underFlux = adviseAfterRollback(object);
      if (underFlux.length === 0) return undefined;
      return [...underFlux, advise("otherwise, commit the image that the message specifies")];
    }
    case "DevicesRefused":
    case "NoUsableDevices":
      return devicesRemedy(seen);
    case "CertificateExpired": {
      const certificate = certificateOf(seen, name);
      return certificate && [helpToRenew(namespace, certificate)];
    }
    case "FilesystemFailed":
      return [
        advise(
          "unless a repair is still under way, bring it back",
          command`ceph fs set ${name} down false`,
          command`ceph fs set ${name} joinable true`,
        ),
      ];
    case "FilesystemRefusesClients":
      return [
        advise(
          "when your repair is done",
          command`ceph fs set ${name} refuse_client_session false`,
        ),
      ];
    case "NotReconciled":
      if (labels?.[doNotReconcileLabel] === undefined) return undefined;
      return [
        advise(
          "when your work is done",
          command`kubectl -n ${namespace} label ${resource} ${name} ${doNotReconcileLabel}-`,
        ),
      ];
    default:
      return undefined;
  }
}

/**
 * After a reinstallation, an empty cluster forms next to the earlier one's OSDs. One that has OSDs
 * of its own is in use.
 */
function devicesRemedy(seen: Observed): Advice[] {
  const isReinstalled = seen.causes.hasForeignOsds && hasNoDaemon(seen, "app", apps.osd);
  return [
    ...(isReinstalled
      ? [advise("to get the cluster on these disks back with its data", command`jackdaw recover`)]
      : []),
    advise("to see each device, and why it is not used", command`jackdaw disks`),
  ];
}

/** The remedy in the reference of reasons, without its Markdown. */
function referenceRemedy({ namespace }: Observed, state: ObjectState): Advice[] {
  const helps = meaningOf(state)?.helps ?? "–";
  if (helps === "–") return [];
  const plain = helps
    .replaceAll("`kubectl describe ", `\`kubectl -n ${namespace} describe `)
    .replaceAll(/ \(\[[^\]]*\]\([^)]*\)\)/g, "")
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1");
  return [advise(plain.replaceAll("`", ""))];
}
