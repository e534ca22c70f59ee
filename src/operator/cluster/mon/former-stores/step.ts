// Removes the stores that former mons have left on their nodes. A node's finished Job says that the
// node has been visited, so a lost Job only causes another visit.

import {
  ConfigMap,
  Deployment,
  deleteStored,
  hasJobEnded,
  Job,
  jobEnd,
  Pod,
  type Stored,
} from "../../../../library/kube/index.ts";
import { clusterStatus } from "../../../ceph/commands/cluster.ts";
import { orUndefined, unansweredAgainMs } from "../../../ceph/or-undefined.ts";
import { requestedImageOf } from "../../../daemons/image/requested-image.ts";
import { appOf } from "../../../daemons/labels.ts";
import { belongingTo, named, withHostname } from "../../../daemons/lookups.ts";
import { fieldManager } from "../../../daemons/names.ts";
import { jobAnswer } from "../../../daemons/pod/job-container.ts";
import { boundTo } from "../../../daemons/pod/pods.ts";
import { jobTrouble } from "../../../daemons/trouble/job-trouble.ts";
import { troubleOfWrite } from "../../../daemons/trouble/rejection-trouble.ts";
import type { Troubled } from "../../../daemons/trouble/trouble.ts";
import { gate, nothing } from "../../../reconciler/deletion/gate.ts";
import { asRemark } from "../../../reconciler/pass/findings.ts";
import type { Act } from "../../for-steps/act.ts";
import { apps, names } from "../../for-steps/names.ts";
import { done, doneFor, type StepResult } from "../../for-steps/outcome.ts";
import type { World } from "../../for-steps/world.ts";
import { versionFields } from "../../pods/daemon-types.ts";
import { placementOf } from "../../pods/placement.ts";
import type { MonPlan } from "../plan.ts";
import { coversMons, removalName, storeRemovalJob } from "./build.ts";
import { chooseNodes, decideFormerStores, type FormerMonFacts } from "./decide.ts";
import { explainFailures, explainKept, sayRemoval } from "./explain.ts";

/** Seconds for which a Job may act on the operator's check. */
const validSeconds = 120;
/** Each Job may have to pull Ceph's image, so only so many run at the same time. */
const mostJobs = 3;
/** Milliseconds after which a failed Job is repeated. No daemon waits for it. */
const retryMs = 3_600_000;

interface FormerStoresInput {
  readonly fsid: string | undefined;
  readonly plan: MonPlan | undefined;
}

/** The former mons whose stores may be removed now. */
interface Removable {
  readonly fsid: string;
  readonly mons: readonly string[];
}

/**
 * Runs a Job on each node that may have such a store. The step is always done, because the cluster
 * serves with and without the stores. It sends no request unless a Job is due.
 */
export async function removeFormerStores(
  world: World,
  act: Act,
  input: FormerStoresInput,
): Promise<StepResult<never>> {
  const jobs = world.jobs.filter((job) => appOf(job) === apps.storeRemoval);
  const removable = findRemovable(observeFromPass(world, input));
  for (const job of jobs.filter((each) => isObsolete(world, each, removable)))
    await deleteStored(act.kube, Job, job, { propagationPolicy: "Background" });
  const remarks = jobs.flatMap((job) => remarksOnKept(world, job));
  if (removable === undefined) return { outcome: done, findings: remarks.map(asRemark) };

  const due = chooseDueNodes(world, jobs);
  const rejected = due.length === 0 ? [] : await startJobs(world, act, removable.fsid, due);
  if (rejected === "unanswered")
    return { outcome: doneFor(unansweredAgainMs), findings: remarks.map(asRemark) };
  const failing = jobs.flatMap((job) => {
    const trouble = jobEnd(job, "Failed") && jobTrouble(world, job, versionFields);
    return trouble ? [{ object: `Job ${job.metadata.name}`, trouble }] : [];
  });
  const failures = explainFailures([...rejected, ...failing], world.now);
  return { outcome: done, findings: [...remarks, ...failures].map(asRemark) };
}

function observeFromPass(
  { ceph, cluster, context, deployments, pods }: World,
  { fsid, plan }: FormerStoresInput,
): FormerMonFacts | undefined {
  if (ceph === undefined || fsid === undefined || plan === undefined) return undefined;
  return {
    fsid,
    status: ceph.status,
    endpoints: plan.objects.endpoints,
    deployments,
    pods,
    externalIds: context.spec.mon.externalIds,
    isEmergency: cluster.metadata.deletionTimestamp !== undefined,
  };
}

/** Undefined if Ceph does not answer. It is asked last, so that its answer is the newest. */
async function observeLive(
  { cluster, context }: World,
  { live, ceph }: Act,
  fsid: string,
): Promise<FormerMonFacts | undefined> {
  const { namespace } = context;
  const labels = { rook_cluster: namespace };
  const [endpoints, recovery, deployments, pods] = await Promise.all([
    live.get(ConfigMap, { namespace, name: names.endpoints }),
    live.get(ConfigMap, { namespace, name: names.recovery }),
    live.list(Deployment, { namespace, labels }),
    live.list(Pod, { namespace, labels: { ...labels, app: apps.mon } }),
  ]);
  const status = await orUndefined(clusterStatus(ceph));
  const { externalIds } = context.spec.mon;
  const isEmergency = recovery !== undefined || cluster.metadata.deletionTimestamp !== undefined;
  return status && { fsid, status, endpoints, deployments, pods, externalIds, isEmergency };
}

function findRemovable(facts: FormerMonFacts | undefined): Removable | undefined {
  if (facts === undefined) return undefined;
  const decision = decideFormerStores(facts);
  if (decision.type === "keep" || decision.mons.length === 0) return undefined;
  return { fsid: facts.fsid, mons: decision.mons };
}

function isObsolete(world: World, job: Stored<Job>, removable: Removable | undefined): boolean {
  if (withHostname(world.nodes, boundTo(job) ?? "").length === 0) return true;
  // a Job that has not ended must not act on a check that no longer holds
  if (removable === undefined) return !hasJobEnded(job);
  if (!coversMons(job, removable.fsid, removable.mons)) return true;
  const failedAt = jobEnd(job, "Failed")?.lastTransitionTime;
  return failedAt !== undefined && world.now - Date.parse(failedAt) >= retryMs;
}

function chooseDueNodes(world: World, jobs: readonly Stored<Job>[]): string[] {
  const running = jobs.filter((job) => !hasJobEnded(job));
  return chooseNodes(world.nodes, world.deployments, placementOf(world.context, "mon"))
    .filter((hostname) => named(world.jobs, removalName(hostname)).length === 0)
    .slice(0, Math.max(0, mostJobs - running.length));
}

/** Decides again from live facts, and creates the Jobs. Resolves to those that are rejected. */
async function startJobs(
  world: World,
  act: Act,
  fsid: string,
  due: readonly string[],
): Promise<Troubled[] | "unanswered"> {
  const { context } = world;
  // the cache may lack a Job that the previous pass has created
  const selection = { namespace: context.namespace, labels: { app: apps.storeRemoval } };
  const existing = await act.live.list(Job, selection);
  const hostnames = due.filter((hostname) => named(existing, removalName(hostname)).length === 0);
  const validUntil = Math.floor(act.clock.now() / 1000) + validSeconds;
  const facts = await observeLive(world, act, fsid);
  if (facts === undefined) return "unanswered";
  const removable = findRemovable(facts);
  // the mons' own image reads their stores, whatever upgrade the spec asks for
  const mon = facts.deployments.find((deployment) => appOf(deployment) === apps.mon);
  const image = mon && requestedImageOf(mon);
  if (removable === undefined || image === undefined) return [];
  const permit = await gate(act, {
    what: sayRemoval(removable.mons, hostnames),
    request: { yes: "the other mons have had a complete quorum for a day" },
    ownership: { yes: "a Job removes only stores with this cluster's fsid" },
    contents: nothing,
  });
  if (permit.state !== "permitted") return [];
  const rejected: Troubled[] = [];
  for (const hostname of hostnames) {
    const job = storeRemovalJob(context, { hostname, image }, { ...removable, validUntil });
    const apply = () => permit.run(() => act.kube.apply(Job, job, { fieldManager }));
    const trouble = await troubleOfWrite(apply, versionFields);
    if (trouble !== undefined) rejected.push({ object: `Job ${job.metadata.name}`, trouble });
  }
  return rejected;
}

function remarksOnKept({ pods, context }: World, job: Stored<Job>): string[] {
  const answer = jobAnswer(belongingTo(pods, job))?.message ?? "";
  const finished = { name: job.metadata.name, hostname: boundTo(job) ?? "", answer };
  return explainKept(finished, context.spec.dataDirHostPath);
}
