import { isSameJson, type KubeObject, type NamespacedObject } from "../../../library/kube/index.ts";
import {
  type ConditionUpdate,
  patchStatus,
  redactMessage,
  setCondition,
} from "../../../library/runtime/index.ts";
import { sayObjects } from "../../text.ts";
import type { OperatorDependencies } from "../dependencies.ts";
import type { KindDefinition, ManagedObject, ManagedStatus } from "../kind-definition.ts";
import { asRemark, type KindEvent, withSeverity } from "../pass/findings.ts";
import { done } from "../pass/outcome.ts";
import type { PassResult } from "../pass/pass-result.ts";
import { cut } from "./message.ts";
import { withoutHealth } from "./unchecked-health.ts";
import { type Verdict, verdictOf } from "./verdict.ts";

/** Reports the result of a pass: writes the status if it changed, and then the events. */
export async function report<T extends ManagedObject, Own extends string>(
  kind: KindDefinition<T, Own>,
  deps: OperatorDependencies,
  object: T,
  result: PassResult<Own>,
): Promise<Verdict> {
  const { namespace, name } = object.metadata;
  const unsupported = kind.withoutEffect(object);
  const findings = [...(result.findings ?? []), ...sayUnsupported(unsupported).map(asRemark)];
  const told = { ...result, findings };
  const verdict = verdictFor(kind, object, told);
  // a pass that stopped early preserves the findings of an earlier one, except for the health: they
  // are reported again, but never used for decisions
  const kept = Object.fromEntries(
    Object.entries(object.status ?? {}).filter(([field]) => keptFields.includes(field)),
  );
  const wanted = {
    ...kept,
    ...(result.status ?? withoutHealth(object.status)),
    ...commonStatus(kind, object, told, { verdict, now: deps.clock.now() }),
    ...kind.traits.fieldsOf?.(verdict, result.deletion, object, result.status),
  };
  if (tellsTheSame(kind, object.status, wanted as NonNullable<T["status"]>)) return verdict;
  const { isReady, progressReason: reason, details } = verdict;
  // the rest of a status, such as the used capacity, also changes in a cluster at rest
  deps.log[isNews(object, verdict) ? "info" : "debug"](details, {
    kind: kind.kind.kind,
    namespace,
    name,
    ready: isReady ? "True" : "False",
    reason,
  });
  if (!(await patchStatus(deps, kind.kind, object, wanted))) return verdict;
  const [field] = kind.traits.messageFields ?? [];
  const said =
    field === undefined
      ? verdict.message
      : String((wanted as Readonly<Record<string, unknown>>)[field]);
  for (const note of eventsOf(kind, object, { ...told, unsupported, verdict, said }))
    deps.events.record(object, note);
  return verdict;
}

/** Whether the object's last status had another reason or other findings. */
function isNews({ status }: ManagedObject, { progressReason, details }: Verdict): boolean {
  const last = status?.conditions?.find(({ type }) => type === "Progressing");
  return last?.reason !== progressReason || last.message !== details;
}

/** The message about spec fields without effect; empty if there are no such fields. */
function sayUnsupported(unsupported: readonly string[]): string[] {
  if (unsupported.length === 0) return [];
  return [`not yet supported and without effect: ${sayObjects(unsupported, 10)}`];
}

/** `CephBlockPool "rook-ceph/replicated"` */
export function whoIs({ kind, metadata: { namespace, name } }: NamespacedObject): string {
  return `${kind} "${namespace}/${name}"`;
}

function verdictFor<T extends ManagedObject, Own extends string>(
  { traits }: KindDefinition<T, Own>,
  object: T,
  result: PassResult<Own>,
): Verdict {
  const unsaid = traits.unsaid(whoIs(object), result.deletion !== undefined);
  return verdictOf(staysReady(object, result) ? asDone(result) : result, {
    done: traits.done(object),
    unsaid,
  });
}

/** Whether the last status says that the object was Ready with its present spec. */
export function wasReady({
  metadata,
  status,
}: KubeObject & Pick<ManagedObject, "status">): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.status === "True" && ready.observedGeneration === metadata.generation;
}

/** Whether the object was Ready with its present spec, and no step has evidence against that. */
function staysReady(object: ManagedObject, { outcomes }: PassResult<string>): boolean {
  return (
    wasReady(object) &&
    outcomes.every((outcome) => outcome.state === "done" || "isUnsure" in outcome)
  );
}

/** What the steps wait for becomes remarks. */
function asDone({ outcomes, findings = [], ...result }: PassResult<string>): PassResult<string> {
  const waits = outcomes.flatMap((each) => ("message" in each ? asRemark(each.message) : []));
  return { ...result, outcomes: outcomes.map(() => done), findings: [...waits, ...findings] };
}

/** The phase and the conditions. Only the times of earlier conditions are preserved. */
function commonStatus<T extends ManagedObject, Own extends string>(
  { traits }: KindDefinition<T, Own>,
  object: T,
  { deletion }: PassResult<Own>,
  { verdict, now }: { readonly verdict: Verdict; readonly now: number },
): ManagedStatus {
  const { isReady, isProgressing, isBlocked, reason, message, progressReason, details } = verdict;
  const observedGeneration = object.metadata.generation ?? 0;
  const ofDeletion =
    deletion === undefined ? [] : traits.deletionConditions(whoIs(object), deletion);
  const wanted: ConditionUpdate[] = [
    // it has all findings, because events with them would expire, and crowd out warnings
    {
      type: "Progressing",
      status: isProgressing ? "True" : "False",
      reason: progressReason,
      message: details,
      observedGeneration,
    },
    { type: "Ready", status: isReady ? "True" : "False", reason, message, observedGeneration },
    ...ofDeletion.map((condition) => ({
      ...condition,
      message: cut(redactMessage(condition.message ?? "")),
      observedGeneration,
    })),
  ];
  let conditions = (object.status?.conditions ?? []).filter((c) =>
    wanted.some(({ type }) => type === c.type),
  );
  for (const condition of wanted) conditions = setCondition(conditions, condition, now);
  const open = isBlocked ? traits.blockedPhase : "Progressing";
  return {
    phase: deletion !== undefined ? "Deleting" : isReady ? "Ready" : open,
    observedGeneration,
    conditions,
  };
}

function tellsTheSame<T extends ManagedObject, Own extends string>(
  { traits }: KindDefinition<T, Own>,
  old: T["status"] | undefined,
  wanted: NonNullable<T["status"]>,
): boolean {
  if (old === undefined) return false;
  if (traits.isSame !== undefined) return traits.isSame(old, wanted);
  return isSameJson(old, wanted);
}

/** The events of the steps, and those for what the new status reports and the old one did not. */
function eventsOf<T extends ManagedObject, Own extends string>(
  { traits, ...kind }: KindDefinition<T, Own>,
  object: T,
  told: PassResult<Own> & {
    readonly unsupported: readonly string[];
    readonly verdict: Verdict;
    /** The message of the status. */
    readonly said: string;
  },
): KindEvent<Own>[] {
  const { deletion, unsupported, verdict, said, findings } = told;
  const had = (type: string, status: string) =>
    object.status?.conditions?.some((c) => c.type === type && c.status === status) === true;
  const { details: bare } = verdictFor({ traits, ...kind }, object, {
    ...told,
    findings: withSeverity(findings, "harm", "remark"),
  });
  const notes = withSeverity(findings, "event").map(({ event }) => event);
  for (const { message } of withSeverity(findings, "warning"))
    notes.push({ type: "Warning", reason: "AtRisk", message });
  if (unsupported.length > 0)
    notes.push({
      type: "Warning",
      reason: "NotYetSupported",
      message: `These fields of the spec are not yet supported and have no effect: ${unsupported.join(", ")}`,
    });
  if (verdict.isReady && !had("Ready", "True"))
    notes.push({ type: "Normal", reason: "ReconcileSucceeded", message: said });
  if (deletion?.state === "blocked")
    notes.push({ type: "Warning", reason: deletion.reason, message: deletion.message });
  if (
    traits.removalEvent !== undefined &&
    deletion?.state === "going" &&
    !had("DeletionIsBlocked", "False")
  )
    notes.push({ type: "Normal", reason: traits.removalEvent, message: bare });
  if (verdict.isBlocked)
    notes.push({
      type: "Warning",
      reason: traits.failureEvent?.(verdict.reason) ?? "ReconcileFailed",
      message: bare,
    });
  return notes;
}

/**
 * Status fields that stay if a pass has nothing to say about them. Rook and this operator read from
 * `cephx` which keys were rotated.
 */
export const keptFields: readonly string[] = ["cephx"];
