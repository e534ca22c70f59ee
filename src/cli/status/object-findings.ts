// What the operator has written into the status of its objects.

import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { isBucketProvisioner } from "../../api/object-bucket-claim/storage-class.ts";
import { sayObjects } from "../../daemons/diagnosis/trouble.ts";
import { named } from "../../daemons/lookups.ts";
import { timeOf } from "../../daemons/pod/pods.ts";
import { childKinds } from "../../kinds/index.ts";
import { formatFault } from "../../reconcile/health/explain.ts";
import { healthReasons } from "../../reconcile/health/reasons.ts";
import { typeServedWithout } from "../../reconcile/health/spare-daemons.ts";
import { commonReasons } from "../../reconcile/status/common-reasons.ts";
import type { Meanings } from "../../reconcile/status/meanings.ts";
import { faultsOf } from "./ceph-findings.ts";
import { claimsOfObject, pathOf } from "./claims.ts";
import { explainLack } from "./driver-findings.ts";
import type { Managed, Observed } from "./observe.ts";
import { type Finding, helpToWait, type Severity } from "./problems.ts";
import { splitMessage } from "./remedy.ts";

/** An object of the cluster, and what its status says. */
export interface ObjectState extends Managed {
  /** `CephBlockPool images`; with its namespace if that is not the cluster's. */
  readonly title: string;
  /** Also false while the status is about an earlier spec, and during a deletion. */
  readonly isReady: boolean;
  /** Whether the operator, Ceph or Kubernetes is still working. */
  readonly isProgressing: boolean;
  readonly reason: string;
  readonly message: string;
  /** The dangers that the status names after its message. */
  readonly warnings: readonly string[];
  readonly since: number | undefined;
}

/** Reasons that are mere effects, and the topics that may cause them. */
const ofEffect: Readonly<Record<string, readonly string[]>> = {
  ClientsPaused: ["paused"],
  PlacementGroupsInactive: ["inactive", "osd"],
  OSDsFull: ["osdsFull"],
  PoolQuotaReached: ["quotaReached"],
  CephUnreachable: ["mon", "rgw", "mgr", "inactive", "osdsFull"],
  WaitingForDaemons: ["mon", "version"],
  CreatingPool: ["inactive", "osd"],
  GatewayUnreachable: ["rgw", "inactive", "osdsFull", "paused"],
  StoreNotReady: ["rgw"],
  FilesystemNotServed: ["mds"],
  ClusterMissing: ["cluster"],
};

/** The topics that other reasons explain. */
const ofCause: Readonly<Record<string, readonly string[]>> = {
  NotEnoughDomains: ["placement"],
  NotEnoughNodes: ["mon"],
  DetectingVersion: ["version"],
  RemovingOSDs: ["osd"],
  RemovingMon: ["mon"],
  RotatingKeys: ["mon", "mgr", "osd"],
  CertificateExpired: ["rgw"],
};

/** Reasons that say that the object's own daemons are away. */
const aboutDaemons = /^(Starting|Updating|Scaling|Replacing|NodeDrained|MonFailoverBlocked)/;
const outages: readonly string[] = [...Object.keys(healthReasons), "CertificateExpired", "FilesystemDamaged", "FilesystemFailed"];
/** Phases of Rook's objects that mean Ready; most of them have no condition. */
const readyPhases: readonly string[] = ["Ready", "Connected", "Bound"];

/** The objects that belong to the cluster, and those that belong to none. */
export function objectStates(seen: Observed): ObjectState[] {
  const homes = new Set(seen.clusters?.map(({ metadata }) => metadata.namespace));
  return seen.objects
    .filter((managed) => {
      const home = homeOf(seen, managed);
      return home === seen.namespace || (home !== undefined && !homes.has(home));
    })
    .map((managed) => stateOf(seen, managed));
}

/** The namespace in which an object looks for its CephCluster; undefined for a claim of another provisioner. */
function homeOf({ csi }: Observed, { definition, object }: Managed): string | undefined {
  const own = object.metadata.namespace;
  if (definition.kind.kind !== ObjectBucketClaim.kind)
    return childKinds.find((each) => each === definition)?.clusterNamespace?.(object) ?? own;
  const [found] = named(csi.classes, (object as ObjectBucketClaim).spec.storageClassName ?? "");
  if (found === undefined) return object.status?.conditions === undefined ? undefined : own;
  return isBucketProvisioner(found.provisioner) ? (found.parameters?.["objectStoreNamespace"] ?? own) : undefined;
}

function stateOf({ namespace }: Observed, managed: Managed): ObjectState {
  const { metadata, status, kind } = managed.object;
  const condition = (type: string) => status?.conditions?.find((each) => each.type === type);
  const ready = condition("Ready");
  const isBlocked = condition("DeletionIsBlocked")?.status === "True";
  const told = isBlocked ? condition("DeletionIsBlocked") : ready;
  // the message of Ready is shortened
  const whole = !isBlocked && condition("Progressing")?.reason === ready?.reason ? condition("Progressing") : told;
  const [message = "", ...warnings] = (whole?.message ?? "").split("; warning: ");
  const state = {
    ...managed,
    title: `${kind} ${metadata.namespace === namespace ? metadata.name : pathOf(managed.object)}`,
    isReady: told === undefined ? readyPhases.includes(status?.phase ?? "") : !isBlocked && told.status === "True",
    isProgressing: !isBlocked && condition("Progressing")?.status !== "False",
    reason: told?.reason ?? status?.phase ?? "",
    message,
    warnings,
    since: timeOf(told?.lastTransitionTime),
  };
  const isBehind = (told?.observedGeneration ?? status?.observedGeneration ?? Infinity) < (metadata.generation ?? 0);
  const isUnseen = status === undefined || isBehind || (state.isReady && metadata.deletionTimestamp !== undefined);
  if (!isUnseen) return state;
  const unseen = { reason: "NotObserved", message: "the operator has not seen its last change yet", since: undefined };
  return { ...state, ...unseen, isReady: false, isProgressing: true };
}

/** The findings about objects: those that may explain what Ceph reports, and those that may follow from it. */
export function objectFindings(
  seen: Observed,
  states: readonly ObjectState[],
  isOperatorDown: boolean,
): { readonly causes: Finding[]; readonly effects: Finding[] } {
  const withoutLive = liveRemover(seen);
  const alike = ({ object, reason, message }: ObjectState) => `${object.kind} ${reason} ${message.replaceAll(object.metadata.name, "")}`;
  const groups = Map.groupBy(
    states.filter(({ isReady }) => !isReady),
    alike,
  );
  const all = [...groups.values()].flatMap((group) => unreadyFinding(seen, group, withoutLive));
  // what a stale status says may be over
  if (isOperatorDown)
    return { causes: [], effects: all.map((each) => ({ ...each, severity: "fault", claims: [], explains: [], follows: ["operator"] })) };
  const remarkOf = ({ isReady, message }: ObjectState) => (isReady ? [withoutLive(message).split("; ").slice(1).join("; ")] : []);
  return {
    causes: all.filter(({ code }) => !(code in ofEffect)),
    effects: [
      ...all.filter(({ code }) => code in ofEffect),
      ...sideFindings(states, "warning", ({ warnings }) => warnings.map(withoutLive)),
      ...sideFindings(states, "note", remarkOf),
    ],
  };
}

/** Returns a function that takes out of a message what other findings say from a look of their own. */
function liveRemover(seen: Observed): (message: string) => string {
  // an object names only its own pools, so the sentences about a fault have just their remedy in common
  const remedies = faultsOf(seen).map((fault) => formatFault(fault, seen.cluster ?? { spec: {} }).replace(/^.*?; /, "; "));
  const lack = explainLack(seen);
  return (message) => {
    let rest = `; ${lack === undefined ? message : message.replace(`; ${lack}`, "")}`;
    for (const remedy of remedies) {
      const at = rest.indexOf(remedy);
      if (at > 0) rest = rest.slice(0, rest.lastIndexOf("; ", at - 1)) + rest.slice(at + remedy.length);
    }
    return rest.slice(2);
  };
}

function unreadyFinding(seen: Observed, group: readonly ObjectState[], withoutLive: (message: string) => string): Finding[] {
  const [first] = group;
  if (first === undefined) return [];
  const { definition, object, reason } = first;
  // Ceph's own answer is newer than the status: if the fault lasts, this finding is only its effect
  const isOutdated = reason in healthReasons && seen.ceph.type === "answered";
  const { cause, help } = splitMessage(
    isOutdated ? "Ceph reports this no longer, and the operator has yet to notice" : withoutLive(first.message),
  );
  const severity = isOutdated ? "progress" : severityOf(first, help);
  const meanings: Meanings = { ...commonReasons, ...healthReasons, ...definition.reasons };
  const remedy = help || (severity === "progress" ? helpToWait : plainHelp(meanings[reason]?.helps));
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  const where = `-n ${object.metadata.namespace}`;
  const which = `${definition.kind.kind.toLowerCase()} ${object.metadata.name}`;
  const isInSpec = !isDeleting && /\b(correct|revert|choose|reduce|lower|raise)\b/.test(remedy);
  const own = aboutDaemons.test(reason) ? (definition.daemonTypes ?? []).map(({ type }) => type) : [];
  const objects = group.map(({ title }) => title);
  const predicate = isDeleting ? (first.isProgressing ? "being deleted" : "not deleted yet") : "not Ready";
  return [
    {
      severity,
      code: reason,
      summary: `${formatTitles(objects)} ${objects.length === 1 ? "is" : "are"} ${predicate}${reason === "" ? "" : ` (${reason})`}`,
      detail: cause,
      since: first.since,
      help: [remedy],
      fallback: isInSpec ? `to edit the spec: kubectl ${where} edit ${which}` : `for details: kubectl ${where} describe ${which}`,
      claims: group.flatMap((each) => affectedBy(seen, each, severity === "outage" || isDeleting || reason === "NotEnoughDomains")),
      objects,
      explains: ofCause[reason] ?? own,
      follows: ["recovery", ...(ofEffect[reason] ?? own)],
    },
  ];
}

function affectedBy(seen: Observed, { object }: ObjectState, affectsData: boolean): string[] {
  if (object.kind === ObjectBucketClaim.kind) return [pathOf(object)];
  return affectsData ? claimsOfObject(seen, object) : [];
}

/** The operator also waits for what only a user can mend, such as an image that does not exist. Then its message has a remedy. */
function severityOf({ reason, isProgressing }: ObjectState, help: string): Severity {
  if (outages.includes(reason)) return "outage";
  if (reason === "NotReconciled") return "warning";
  return isProgressing && (help === "" || help.startsWith("if ")) ? "progress" : "fault";
}

/** A remedy from the reference of reasons, without its Markdown. */
function plainHelp(helps = "–"): string {
  return helps === "–"
    ? ""
    : helps
        .replaceAll(/ \(\[[^\]]*\]\([^)]*\)\)/g, "")
        .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
        .replaceAll("`", "");
}

/** `CephBlockPool a, b and c` for titles of one kind. */
export function formatTitles(titles: readonly string[]): string {
  return sayObjects(titles.map((title, index) => (index === 0 ? title : title.slice(title.indexOf(" ") + 1))));
}

/** One finding for each text that objects have beside their verdict. */
function sideFindings(states: readonly ObjectState[], severity: "warning" | "note", textsOf: (state: ObjectState) => string[]): Finding[] {
  const told = states.flatMap((state) => textsOf(state).map((text) => ({ title: state.title, text })));
  return [...Map.groupBy(told, ({ text }) => text)].flatMap(([text, [first, ...others]]): Finding[] => {
    if (text === "" || first === undefined) return [];
    const { cause, help } = splitMessage(text);
    const who = `${first.title}${others.length === 0 ? "" : ` (also ${others.length} more)`}`;
    const type = typeServedWithout(text);
    if (type === undefined)
      return [{ severity, code: severity === "note" ? "Remark" : "AtRisk", summary: `${who}: ${cause}`, help: [help] }];
    // the object is Ready, but a user has to act, also if Kubernetes finds nothing wrong with the Pod
    const [without, ...details] = cause.split("; ");
    const found = { summary: `${who}: ${without}`, detail: details.join("; "), help: [help], explains: [type], follows: [type] };
    return [{ ...found, severity: "fault", code: "DaemonDown", fallback: "for details: ceph health detail" }];
  });
}
