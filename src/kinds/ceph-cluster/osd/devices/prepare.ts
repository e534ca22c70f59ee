import { selectsAnything } from "../../../../api/ceph-cluster/device-selection.ts";
import type { CephxKeyType } from "../../../../ceph/cephx-key.ts";
import { mkfsDefaultsOf } from "../../../../ceph/known-faults.ts";
import { jobTrouble } from "../../../../daemons/diagnosis/job-trouble.ts";
import { rejectionTrouble } from "../../../../daemons/diagnosis/rejection-trouble.ts";
import type { Trouble, Troubled } from "../../../../daemons/diagnosis/trouble.ts";
import type { CephImage } from "../../../../daemons/image/daemon-images.ts";
import { appOf } from "../../../../daemons/labels.ts";
import { named } from "../../../../daemons/lookups.ts";
import { applier, fieldManager } from "../../../../daemons/names.ts";
import {
  createOnce,
  deleteStored,
  hasJobEnded,
  isOutdated,
  Job,
  jobEnd,
  jobRetryMs,
  type Named,
  podsOfJob,
  rejectionOf,
  retryAfter,
  type Stored,
} from "../../../../kube/index.ts";
import { recheck } from "../../../../reconcile/pass/outcome.ts";
import type { Act } from "../../pass/act.ts";
import { apps } from "../../pass/names.ts";
import type { DaemonInputs } from "../../pass/versions.ts";
import type { World } from "../../pass/world.ts";
import { claimJobFields, prepareFields } from "../../pods/daemon-types.ts";
import { claimLabels } from "../../storage/osd-claims.ts";
import { osdsOn, type PlacedOsd } from "../../storage/placed-osd.ts";
import { type StorageNode } from "../../storage/storage-nodes.ts";
import { explainOsdExit } from "../explain-exit.ts";
import { mayAnyHaveMoved } from "../is-node-gone.ts";
import { sayLookFailed } from "./device-refusal.ts";
import { askedOf, type Findings, findingsOf, reuseOf } from "./findings.ts";
import { isLookDue, looksAtATime, refusedAgainMs } from "./next-look.ts";
import type { OthersKept } from "./others-kept.ts";
import { mostRequestBytes, prepareJob, prepareJobNames, requestBytes } from "./prepare-job.ts";

/** The progress of inspecting one node's devices. */
export type Preparation =
  /**
   * `again`: the next Job that is due while the findings are still valid; `remarks`: what to report
   * about such a Job. `next`: that Job whether it is due or not, unless one is under way.
   * `startedAt`: when the Job with the findings was created.
   */
  | {
      state: "prepared";
      findings: Findings | undefined;
      startedAt?: number;
      next?: Named<Job> | undefined;
      again?: Named<Job>;
      remarks?: readonly string[];
    }
  /** `hasStarted`: false while other steps come first. */
  | { state: "preparing"; hasStarted: boolean; troubled?: Troubled | undefined }
  | { state: "failed"; troubled: Troubled; recheckAfterMs: number }
  /** The request has more bytes than a Job can get. */
  | { state: "tooLarge"; bytes: number };

/** Milliseconds after which a running Job is reported and no longer delays other Jobs. */
const lateMs = 600_000;

/** What a node's Job depends on besides its devices. */
export interface PrepareSettings {
  readonly daemons: DaemonInputs;
  readonly image: CephImage;
  /** Of the keys of new OSDs. */
  readonly keyType: CephxKeyType;
  readonly kept: OthersKept;
  /** The fsids of the earlier clusters that cannot come back, or need not. */
  readonly hopeless: readonly string[];
  /** Whether a Job may start. */
  readonly isConfigured: boolean;
  /**
   * The ids that wait for a new disk on this node; undefined while that is unknown: an existing Job
   * keeps its own.
   */
  readonly reuse: readonly number[] | undefined;
  /** The OSDs whose Pods miss their disks, which may be on any node now. */
  readonly withoutDisk?: readonly PlacedOsd[];
}

/** A Job with the current request, and its answer. */
interface Look {
  readonly job: Stored<Job>;
  readonly findings: Findings | undefined;
}

/**
 * Inspects a node's devices with one Job, whose answer stays in its Pod. A node whose devices all
 * have OSDs gets no Job. The operator deletes a Job that has an outdated request, failed or lost
 * its answer; the next pass creates a new one.
 */
export async function prepareNode(
  world: World,
  act: Act,
  {
    daemons,
    image,
    keyType,
    kept,
    hopeless,
    isConfigured,
    reuse,
    withoutDisk = [],
  }: PrepareSettings,
  storage: StorageNode,
  osds: readonly PlacedOsd[],
): Promise<Preparation> {
  const { selection, hostname, node } = storage;
  const { context } = daemons;
  if (!selectsAnything(selection)) return { state: "prepared", findings: undefined };

  const jobNames = prepareJobNames(hostname);
  const jobs = jobNames.flatMap((name) => named(world.jobs, name)).sort(byAge);
  const bootId = node.status?.nodeInfo?.bootID || undefined;
  const asked = {
    hostname,
    image: image.image,
    mkfsDefaults: mkfsDefaultsOf(image.version),
    selection,
    keyType,
    wipeOthersBut: kept.type === "these" ? kept.fsids : undefined,
    wipeOnly: hopeless,
    reuse: reuse ?? jobs.slice(0, 1).flatMap(reuseOf),
    bootId,
  };
  const [first, second] = jobNames.map((name) => prepareJob(context, { ...asked, name }));
  const others = jobs.filter((job) => {
    const wanted = [first, second].find((each) => each?.metadata.name === job.metadata.name);
    return (
      wanted === undefined ||
      askedOf(job) !== askedOf(wanted) ||
      isOutdated(job, wanted, world, applier)
    );
  });
  for (const job of others) await removeJob(act, job);
  const looks = await Promise.all(
    jobs.filter((job) => !others.includes(job)).map((job) => lookOf(world, act, job)),
  );

  const latest = looks.findIndex(({ findings }) => findings !== undefined);
  const { job, findings } = looks[latest] ?? {};
  if (job !== undefined && findings !== undefined) {
    for (const look of looks.slice(latest + 1)) await removeJob(act, look.job);
    const remarks =
      latest > 0 ? await followAgain(world, act, hostname, looks.slice(0, latest)) : [];
    const following = job.metadata.name === jobNames[0] ? second : first;
    const next = latest === 0 && others.length === 0 ? following : undefined;
    const { nodes, deviceIntervalMs: intervalMs } = world;
    const isDue =
      next !== undefined &&
      isLookDue({
        node,
        nodes,
        selection,
        job,
        findings,
        osds,
        withoutDisk,
        intervalMs,
        now: world.now,
      });
    return {
      state: "prepared",
      findings,
      remarks,
      startedAt: Date.parse(job.metadata.creationTimestamp),
      next,
      ...(isDue ? { again: next } : {}),
    };
  }
  const [current] = looks;
  const isNeedless =
    asked.reuse.length === 0 && withoutDisk.length === 0 && hasNothingToFind(world, storage, osds);
  if (current !== undefined && !(isNeedless && isComplete(current.job)))
    return followJob(world, act, current.job);
  if (current === undefined && others.length > 0) return { state: "preparing", hasStarted: true };
  if (isNeedless) return { state: "prepared", findings: undefined };
  const bytes = first === undefined ? 0 : requestBytes(first);
  if (bytes > mostRequestBytes) return { state: "tooLarge", bytes };
  if (world.ceph === undefined || !isConfigured || first === undefined)
    return { state: "preparing", hasStarted: false };
  return startJob(act, first);
}

/** Creates a Job that prepares OSDs. */
export async function startJob(act: Act, job: Named<Job>): Promise<Preparation> {
  const why = await rejectionOf(() => act.kube.apply(Job, job, { fieldManager }));
  return why === undefined
    ? { state: "preparing", hasStarted: true }
    : { state: "failed", troubled: rejectedJob(job, why), recheckAfterMs: jobRetryMs };
}

/** A Job that the API server rejects, for example because of a policy or a quota. */
function rejectedJob({ metadata: { name } }: Named<Job>, why: string): Troubled {
  return { object: `Job ${name}`, trouble: rejectionTrouble(why, prepareFields) };
}

/** What to report about a node's Jobs in addition to their findings. */
export function remarksOf(preparation: Preparation): readonly string[] {
  return preparation.state === "prepared" ? (preparation.remarks ?? []) : [];
}

/**
 * Inspects nodes again that are due, a few at a time. The previous findings stay valid until there
 * is a new answer. A Job that hangs, or that the API server rejects, delays only its own node.
 * Returns the rejected ones.
 */
export async function lookAgain(
  world: World,
  act: Act,
  preparations: readonly Preparation[],
): Promise<readonly Troubled[]> {
  if (world.ceph === undefined) return [];
  const due = preparations.flatMap((each) =>
    each.state === "prepared" && each.again !== undefined ? [each.again] : [],
  );
  const running = world.jobs.filter(
    (job) => isPrepareJob(job) && !hasJobEnded(job) && !isLate(job, world.now),
  ).length;
  let mayStart = looksAtATime(preparations.length) - running;
  const rejected: Troubled[] = [];
  for (const job of due) {
    if (mayStart <= 0) break;
    const why = await rejectionOf(() => createOnce(() => act.kube.create(Job, job)));
    if (why === undefined) {
      act.log.info("inspecting a node's devices again", { job: job.metadata.name });
      mayStart -= 1;
    } else rejected.push(rejectedJob(job, why));
  }
  return rejected;
}

/**
 * A Job's answer, if it has one. The operator checks the API server before it considers the answer
 * lost.
 */
async function lookOf(world: World, act: Act, job: Stored<Job>): Promise<Look> {
  const findings =
    findingsOf(job, world.pods) ??
    (isComplete(job) ? findingsOf(job, await podsOfJob(act.live, job)) : undefined);
  return { job, findings };
}

/**
 * Handles repeated inspections while the previous answer is valid: it reports a failed Job and
 * deletes it after a while.
 */
async function followAgain(
  world: World,
  act: Act,
  hostname: string,
  looks: readonly Look[],
): Promise<string[]> {
  const remarks: string[] = [];
  for (const { job } of looks) {
    const failedAt = failureOf(job);
    const isStuck = failedAt !== undefined || isLate(job, world.now);
    const trouble = isStuck ? (troubleOf(world, job) ?? lateTrouble(job, world.now)) : undefined;
    if (isComplete(job) || (failedAt !== undefined && world.now - failedAt >= refusedAgainMs))
      await removeJob(act, job);
    else if (trouble !== undefined)
      remarks.push(
        sayLookFailed(hostname, { object: `Job ${job.metadata.name}`, trouble }, world.now),
      );
  }
  return remarks;
}

/**
 * The progress of a Job that has no answer. One that failed a while ago, or whose answer is lost,
 * is deleted.
 */
export async function followJob(world: World, act: Act, job: Stored<Job>): Promise<Preparation> {
  const trouble =
    troubleOf(world, job) ?? (isComplete(job) ? undefined : lateTrouble(job, world.now));
  const troubled = trouble && { object: `Job ${job.metadata.name}`, trouble };
  const againAfterMs = retryAfter(job, world.now);
  if (againAfterMs !== undefined && troubled !== undefined) {
    if (againAfterMs === 0) await removeJob(act, job);
    return { state: "failed", troubled, recheckAfterMs: Math.max(recheck.change, againAfterMs) };
  }
  if (isComplete(job)) {
    await removeJob(act, job);
    return { state: "preparing", hasStarted: true };
  }
  return { state: "preparing", hasStarted: true, troubled };
}

function troubleOf(world: World, job: Stored<Job>): Trouble | undefined {
  const trouble = jobTrouble(
    world,
    job,
    job.metadata.labels?.[claimLabels.set] === undefined ? prepareFields : claimJobFields,
  );
  return trouble && explainOsdExit(trouble);
}

/** Whether a Job takes longer than it would if all devices responded. */
function isLate({ metadata }: Stored<Job>, now: number): boolean {
  return now - Date.parse(metadata.creationTimestamp) > lateMs;
}

/** The trouble of a Job that takes too long, if nothing else is known to be wrong with it. */
function lateTrouble(job: Stored<Job>, now: number): Trouble | undefined {
  if (!isLate(job, now)) return undefined;
  const since = Date.parse(job.metadata.creationTimestamp);
  return {
    what: "is still running",
    since,
    help: "check the kernel log of its node: a disk may be hanging",
  };
}

/**
 * Whether every device has its OSD, and no disk of a node that is gone may be here. The operator
 * can know this without an inspection only if the spec names the devices.
 */
function hasNothingToFind(
  world: World,
  { selection, hostname }: StorageNode,
  osds: readonly PlacedOsd[],
): boolean {
  if (selection.devices.length === 0 || mayAnyHaveMoved(world, osds)) return false;
  const taken = new Set(osdsOn(osds, hostname).map((osd) => osd.device));
  return selection.devices.every((d) => taken.has(pathOf(d.fullpath ?? d.name ?? "")));
}

const pathOf = (name: string) => (name.startsWith("/") ? name : `/dev/${name}`);

const isComplete = (job: Job) => jobEnd(job, "Complete") !== undefined;

/** When the Job failed, in milliseconds since 1970; undefined if it has not. */
function failureOf(job: Job): number | undefined {
  const at = jobEnd(job, "Failed")?.lastTransitionTime;
  return at === undefined ? undefined : Date.parse(at);
}

/** Newest first. */
function byAge(a: Job, b: Job): number {
  const left = a.metadata.creationTimestamp ?? "";
  const right = b.metadata.creationTimestamp ?? "";
  return left < right ? 1 : left > right ? -1 : 0;
}

/** Deletes a Job with its Pods. */
export async function removeJob(act: Act, job: Stored<Job>): Promise<void> {
  await deleteStored(act.kube, Job, job, { propagationPolicy: "Background" });
}

/** Whether this Job inspects devices for the operator. */
export function isPrepareJob(job: Job): boolean {
  return appOf(job) === apps.prepare;
}
