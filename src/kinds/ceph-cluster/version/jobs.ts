// The Jobs that run the wanted image before any daemon does: one to learn its version, and one on
// each node before a new release.

import { jobTrouble } from "../../../daemons/diagnosis/job-trouble.ts";
import { rejectionTrouble } from "../../../daemons/diagnosis/rejection-trouble.ts";
import {
  type CephImage,
  daemonFinder,
  daemonImages,
} from "../../../daemons/image/daemon-images.ts";
import { requestedImageOf } from "../../../daemons/image/requested-image.ts";
import { named, withHostname } from "../../../daemons/lookups.ts";
import { applier, fieldManager } from "../../../daemons/names.ts";
import { boundTo } from "../../../daemons/pod/pods.ts";
import { hostnameOf, isNodeReady } from "../../../daemons/pod/schedulable-nodes.ts";
import {
  Deployment,
  deleteStored,
  isOutdated,
  Job,
  jobEnd,
  jobRetryMs,
  type Named,
  type Node,
  rejectionOf,
  retryAfter,
  type Stored,
} from "../../../kube/index.ts";
import { recheck } from "../../../reconcile/pass/outcome.ts";
import type { Act } from "../pass/act.ts";
import { apps, names } from "../pass/names.ts";
import { blocked, type Outcome, waiting } from "../pass/outcome.ts";
import type { World } from "../pass/world.ts";
import { monType, versionFields } from "../pods/daemon-types.ts";
import { versionJob } from "./build.ts";
import { isNewRelease, type Unanswered } from "./decide.ts";
import { sayDetecting, sayTrial } from "./explain.ts";

/**
 * Starts the Job. It deletes one that failed, lost its answer or has another image; the next pass
 * then starts a new one.
 */
export async function keepAsking(
  world: World,
  act: Act,
  wanted: Named<Job>,
  isAnswered: boolean,
): Promise<Unanswered> {
  const [job] = named(world.jobs, wanted.metadata.name);
  if (job === undefined) {
    const why = await rejectionOf(() => act.kube.apply(Job, wanted, { fieldManager }));
    return why === undefined
      ? {}
      : { trouble: rejectionTrouble(why, versionFields), againMs: jobRetryMs, isRejected: true };
  }
  const isOther =
    requestedImageOf(job) !== world.context.spec.image || isOutdated(job, wanted, world, applier);
  const againMs = retryAfter(job, world.now);
  if (isOther || againMs === 0 || (job.status?.succeeded && !isAnswered)) await remove(act, job);
  return isOther ? {} : { trouble: jobTrouble(world, job, versionFields), againMs };
}

/**
 * Runs the image of a new release once on each node with daemons, because the mons cannot go back
 * if a node then fails to run it, as one with an older CPU does. Undefined if the update may begin.
 */
export async function tryOnNodes(
  world: World,
  act: Act,
  image: CephImage,
): Promise<Outcome | undefined> {
  const { context, now } = world;
  const down: string[] = [];
  const open: (Unanswered & { readonly name: string; readonly hostname: string })[] = [];
  const nodes = nodesWithDaemons(world);
  const isStarted = (node: Stored<Node>) =>
    named(world.jobs, versionJob(context, hostnameOf(node)).metadata.name).length > 0;
  // an old view lacks both the mon's new image, and the Jobs that were deleted for it
  const isViewOld =
    nodes.some((node) => isNodeReady(node) && !isStarted(node)) &&
    (await hasReachedMon(world, act, image));
  if (isViewOld)
    return waiting("DetectingVersion", sayDetecting(image.image, {}, now), recheck.change);
  for (const node of nodes) {
    const hostname = hostnameOf(node);
    const wanted = versionJob(context, hostname);
    const { name } = wanted.metadata;
    const job = named(world.jobs, name).find((each) => requestedImageOf(each) === image.image);
    if (job?.status?.succeeded) continue;
    if (isNodeReady(node))
      open.push({ name, hostname, ...(await keepAsking(world, act, wanted, false)) });
    // a node that has failed to run the image is not just any node that is down
    else if (job && jobEnd(job, "Failed"))
      open.push({
        name,
        hostname,
        trouble: jobTrouble(world, job, versionFields),
        againMs: jobRetryMs,
      });
    else if (!context.spec.upgrade.continueUnhealthy) down.push(hostname);
  }
  if (open.length + down.length === 0) return undefined;
  const troubled = open.flatMap(({ name, hostname, trouble }) =>
    trouble ? { object: `Job ${name} on ${hostname}`, trouble } : [],
  );
  const message = sayTrial(
    image,
    { nodes: nodes.length, left: open.length + down.length, troubled, down },
    now,
  );
  const again = open.flatMap(({ againMs }) => againMs ?? []);
  if (down.length + again.length === 0) return waiting("DetectingVersion", message, jobRetryMs);
  return blocked(
    "DetectingVersion",
    message,
    Math.max(recheck.change, Math.min(jobRetryMs, ...again)),
  );
}

/** Whether the API server has a mon with this release. */
async function hasReachedMon(
  { context: { namespace } }: World,
  { live }: Act,
  image: CephImage,
): Promise<boolean> {
  const mons = daemonImages(
    await live.list(Deployment, { namespace, labels: { app: apps.mon, rook_cluster: namespace } }),
    [monType],
  );
  return mons.length > 0 && !isNewRelease(image, mons);
}

/** Deletes the Jobs of `tryOnNodes`. */
export async function endTrial(world: World, act: Act): Promise<void> {
  for (const job of world.jobs) if (isTrial(job.metadata.name)) await remove(act, job);
}

/** Whether a Job of this name is one of `tryOnNodes`. */
export const isTrial = (name = ""): boolean => name.startsWith(`${names.versionJob}-`);

const remove = (act: Act, job: Stored<Job>) =>
  deleteStored(act.kube, Job, job, { propagationPolicy: "Background" });

/** The nodes on which daemons run, or to which they are bound. */
function nodesWithDaemons({ nodes, pods, deployments, daemonTypes }: World): Stored<Node>[] {
  const daemonOf = daemonFinder(daemonTypes);
  const running = pods.filter(
    (pod) => daemonOf(pod) !== undefined && pod.metadata.deletionTimestamp === undefined,
  );
  return [
    ...new Set([
      ...deployments
        .filter(daemonOf)
        .flatMap((deployment) => withHostname(nodes, boundTo(deployment) ?? "")),
      ...running.flatMap(({ spec }) => named(nodes, spec?.nodeName)),
    ]),
  ].sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
}
