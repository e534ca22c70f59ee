// What is wrong with the objects of a cluster, and what may have caused it.

import type { CephObjectStore } from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { apps } from "../../../operator/cluster/for-commands.ts";
import { appOf } from "../../../operator/daemons/labels.ts";
import { sayDeletedClaims } from "../../../operator/daemons/rollout/deleted-claim.ts";
import { advise } from "../../../operator/daemons/trouble/advice.ts";
import { remedyFor } from "../../../operator/daemons/trouble/last-words.ts";
import { sayRemedies } from "../../../operator/reconciler/health/explain.ts";
import { healthReasons } from "../../../operator/reconciler/health/reasons.ts";
import {
  hasRemedies,
  isAboutAbsentDaemons,
  isAboutMirroring,
  isAboutSilentNode,
  parseMessage,
} from "../../../operator/reconciler/status/message.ts";
import { plural } from "../../../operator/text.ts";
import { quoteCode } from "../../findings/catalog.ts";
import { aboutObject, saySubjects } from "../../findings/finding.ts";
import { isRook } from "../../rules/operator.ts";
import { pathOf } from "../applications/waits.ts";
import type { Observed } from "../observe.ts";
import { areMonsReturning } from "../planned-work.ts";
import { helpToWait, type Problem, patienceMs } from "../problem.ts";
import { quotedCauses } from "../rook/errors.ts";
import { unseen } from "../rook/status.ts";
import { daemonTopic, type Topic } from "../topics.ts";
import { faultsOf } from "./ceph-faults.ts";
import { claimsOfObject } from "./claims.ts";
import { hazardsOf } from "./hazards.ts";
import { mirroringProblems } from "./mirroring.ts";
import { remedyOf } from "./object-remedies.ts";
import type { ObjectState } from "./object-states.ts";

/** Reasons that are mere effects, and the topics that may cause them. */
export const ofEffect: Readonly<Record<string, readonly Topic[]>> = {
  ClientsPaused: ["paused"],
  PlacementGroupsInactive: ["inactive", "osd"],
  OSDsFull: ["osdsFull"],
  PoolQuotaReached: ["quotaReached"],
  CephUnreachable: ["mon", "rgw", "mgr", "inactive", "osdsFull"],
  WaitingForDaemons: ["mon", "version"],
  CreatingPool: ["inactive", "osd"],
  GatewayFailing: ["rgw", "inactive", "osdsFull", "paused"],
  GatewayUnreachable: ["rgw", "inactive", "osdsFull", "paused"],
  StoreNotReady: ["rgw"],
  FilesystemNotServed: ["mds"],
  MDSServesOtherFilesystem: ["mds"],
  ClusterMissing: ["cluster"],
  ReconcileFailed: ["mon", "inactive", "osdsFull", "paused"],
};

/** The topics that other reasons explain. */
const ofCause: Readonly<Record<string, readonly Topic[]>> = {
  NotEnoughDomains: ["placement"],
  NotEnoughNodes: ["mon"],
  DetectingVersion: ["version"],
  RemovingOSDs: ["osd"],
  RemovingMon: ["mon"],
  RotatingKeys: ["mon", "mgr", "osd"],
  CertificateExpired: ["rgw"],
};

/**
 * Reasons that say that the object's own daemons are away. Rook has the last two for whatever it
 * waits for.
 */
const aboutDaemons =
  /^(Starting|Updating|Scaling|Replacing|NodeDrained|MonFailoverBlocked|Progressing|ReconcileFailed)/;

/** Reasons that say why an OSD is not created. */
const aboutDevices: readonly string[] = [
  "DevicesRefused",
  "NoUsableDevices",
  "StorageNotSupported",
  "PreparingOSDs",
];

/** Rook wraps the same error in the name of each object that meets it. */
function withoutOwnName({ message, object }: ObjectState): string {
  const name = object.metadata.name.replaceAll(".", "\\.");
  return message.replaceAll(new RegExp(`\\b${name}\\b`, "g"), "");
}

/** Rook fails a store while its zone is not Ready, so zones come first. */
const isZone = ({ object }: ObjectState) => object.kind === "CephObjectZone";

/**
 * The problems of objects: those that may explain what Ceph reports, and those that may follow from
 * it.
 */
export function objectProblems(
  seen: Observed,
  states: readonly ObjectState[],
  isOperatorDown: boolean,
): { readonly causes: Problem[]; readonly effects: Problem[] } {
  const alike = (state: ObjectState) =>
    [
      state.object.kind,
      state.reason,
      isOfTenant(seen, state),
      isRook(seen) ? withoutOwnName(state) : state.message,
    ].join(" ");
  const groups = Map.groupBy(
    states.filter(({ isReady }) => !isReady).sort((a, b) => Number(isZone(b)) - Number(isZone(a))),
    alike,
  );
  const all = [...groups.values()].flatMap((group) => unreadyProblem(seen, group));
  // what a stale status says may be over
  if (isOperatorDown)
    return {
      causes: [],
      effects: all.map((each) => ({
        ...each,
        severity: "fault",
        claims: [],
        explains: [],
        follows: ["operator"],
      })),
    };
  // a failed pass is an effect, unless it is the reason why OSDs are missing
  const isCause = ({ code, explains = [] }: Problem) =>
    !(code in ofEffect) || explains.includes("devices");
  return {
    causes: all.filter(isCause),
    effects: [
      ...all.filter((problem) => !isCause(problem)),
      ...sideProblems(seen, states),
      ...mirroringProblems(seen, states),
    ],
  };
}

/**
 * Whoever may create objects in an application's namespace can make them fail. A script still waits
 * until the operator has seen them.
 */
function isOfTenant({ namespace }: Observed, { object }: ObjectState): boolean {
  return object.kind === ObjectBucketClaim.kind || object.metadata.namespace !== namespace;
}

function unreadyProblem(seen: Observed, group: readonly ObjectState[]): Problem[] {
  const [first] = group;
  if (first === undefined) return [];
  const { definition, object, reason, message } = first;
  // Ceph's own answer is newer than the status: if the fault lasts, this problem is only its effect
  const isOver = reason in healthReasons && seen.ceph.type === "answered";
  const isOutdated = isOver || (reason === "MonFailoverBlocked" && areMonsReturning(seen));
  const remedy = isOutdated
    ? ({
        severity: "progress",
        detail: `${isOver ? "Ceph reports this no longer" : "each mon is in quorum or is starting again"}, and the operator has yet to notice`,
        help: [helpToWait],
      } as const)
    : remedyOf(seen, first);
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  const own = aboutDaemons.test(reason)
    ? (definition.daemonTypes ?? []).map(({ type }) => daemonTopic(type))
    : [];
  const objects = group.map((each) => aboutObject(each.object));
  const predicate = isDeleting
    ? first.isProgressing
      ? "being deleted"
      : "not deleted yet"
    : "not Ready";
  // in a larger cluster, a device that is not used takes nothing away
  const hasFewOsds = seen.ceph.type === "answered" && seen.ceph.health.status.osdmap.num_osds < 3;
  const failing = ("involves" in remedy && remedy.involves?.containers) || [];
  const isAboutDevices =
    aboutDevices.includes(reason) || failing.some(({ pod }) => appOf(pod) === apps.prepare);
  const lacksOsds = hasFewOsds && remedy.severity === "fault" && isAboutDevices;
  const isBringUp = remedy.severity === "progress" && createsFirstOsds(seen, first);
  const affectsData = remedy.severity === "outage" || isDeleting || reason === "NotEnoughDomains";
  const evidence = quotedCauses(message);
  const known = new Set(evidence.flatMap((cause) => remedyFor(cause) ?? []));
  const zone =
    reason === "ReconcileFailed" ? (object as CephObjectStore).spec?.zone?.name : undefined;
  return [
    {
      ...remedy,
      help: [
        ...[...known]
          .filter((words) => !remedy.help.some(({ text }) => text === words))
          .map((words) => advise(words)),
        ...remedy.help,
      ],
      evidence,
      code: quoteCode(reason),
      summary: `${saySubjects(objects, seen.namespace)} ${plural(objects.length, "is", "are")} ${predicate}${reason === "" ? "" : ` (${reason})`}`,
      detail: [isOutdated ? "" : message, remedy.detail].filter(Boolean).join("; "),
      since: first.since,
      claims: group.flatMap((each) => affectedBy(seen, each, affectsData)),
      objects,
      isOfTenant:
        isOfTenant(seen, first) && !(reason === unseen.reason && remedy.severity === "progress"),
      expectsEffects: isBringUp,
      explains: [
        ...(lacksOsds ? (["placement", "devices"] as const) : (ofCause[reason] ?? own)),
        ...(isBringUp ? (["placement", "devices", "osd", "inactive", "mds"] as const) : []),
        ...(isZone(first) ? group.map((each): Topic => `zone ${each.object.metadata.name}`) : []),
      ],
      follows: [
        "recovery",
        ...(lacksOsds ? [] : (ofEffect[reason] ?? [])),
        ...own,
        ...(zone ? [`zone ${zone}` as const] : []),
        ...(reason === "NotEnoughDomains" ||
        (isRook(seen) && object !== seen.cluster && aboutDaemons.test(reason))
          ? (["devices"] as const)
          : []),
      ],
    },
  ];
}

/**
 * Whether a new cluster is on its way to its first OSDs. Until then, its pools lack OSDs and its
 * file systems do not serve.
 */
function createsFirstOsds(
  { ceph, cluster, now }: Observed,
  { object, reason }: ObjectState,
): boolean {
  if (object !== cluster || ceph.type !== "answered") return false;
  const isNew = now - Date.parse(cluster.metadata.creationTimestamp) < patienceMs;
  const hasLostOsd = ceph.checks.osdMap?.osds.some(({ up, up_from }) => up === 0 && up_from > 0);
  const hasFew = ceph.health.status.osdmap.num_up_osds < 3;
  const isStarting = /^(Starting|Preparing|Creating|Progressing)/.test(reason);
  return isNew && hasFew && !hasLostOsd && isStarting;
}

function affectedBy(seen: Observed, { object }: ObjectState, affectsData: boolean): string[] {
  if (object.kind === ObjectBucketClaim.kind) return [pathOf(object)];
  return affectsData ? claimsOfObject(seen, object) : [];
}

/**
 * One problem for each warning that no other problem makes from a look of its own, and one for each
 * remark of objects that are Ready.
 */
function sideProblems(seen: Observed, states: readonly ObjectState[]): Problem[] {
  const cluster = seen.cluster ?? { spec: {} };
  // an object names only its own pools, so the operator's sentences about a fault have just their
  // remedy in common
  const remedies = faultsOf(seen).map((fault) => sayRemedies(fault, cluster));
  const isNew = (warning: string) =>
    !isAboutAbsentDaemons(warning) &&
    !isAboutMirroring(warning) &&
    !remedies.some((ofFault) => hasRemedies(warning, ofFault));
  // the command reports hazards itself, with their codes
  const ofHazards = hazardsOf(seen).map(({ severity, inStatus }) => ({
    text: inStatus,
    isWarning: severity === "warning",
  }));
  const ofOutages = (seen.cluster?.status?.stoppedClients ?? []).map(({ message }) => ({
    text: message,
    isWarning: false,
  }));
  const deleted = seen.deletions.claims.map(({ metadata }) => metadata.name);
  const ofClaims =
    deleted.length === 0 ? [] : [{ text: sayDeletedClaims(deleted), isWarning: true }];
  const known = [...ofHazards, ...ofOutages, ...ofClaims];
  const told = states.flatMap((state) => {
    const { definition, object, isReady, message } = state;
    const parsed = parseMessage(message, { done: definition.traits.done(object).message, known });
    const { warnings } = parsed;
    const remarks = isReady && parsed.remarks !== undefined ? [parsed.remarks] : [];
    return [
      ...warnings
        .filter(isNew)
        .map((text) => ({ state, text, severity: "warning" as const, code: "AtRisk" as const })),
      ...remarks.map((text) => ({
        state,
        text,
        severity: "note" as const,
        code: "Remark" as const,
      })),
    ];
  });
  return [...Map.groupBy(told, ({ text }) => text).values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { severity, code, state, text } = first;
    const silent = seen.nodes.filter(({ metadata }) => isAboutSilentNode(text, metadata.name));
    return [
      {
        severity,
        code,
        summary: `${state.title}${others.length === 0 ? "" : ` (also ${others.length} more)`}: ${text}`,
        help: [],
        isOfTenant: [first, ...others].every((each) => isOfTenant(seen, each.state)),
        follows: silent.map(({ metadata }): Topic => `node ${metadata.name}`),
      },
    ];
  });
}
