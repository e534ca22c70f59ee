import {
  createOnce,
  Deployment,
  deleteStored,
  isKubeError,
  Job,
  type Kind,
  type KubeObject,
  type Named,
  PersistentVolumeClaim,
  Secret,
  type Stored,
} from "../../../library/kube/index.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { identityOf } from "../../daemons/identity.ts";
import { requestedImageOf } from "../../daemons/image/requested-image.ts";
import { boundTo } from "../../daemons/pod/pods.ts";
import {
  deletionOf,
  gate,
  leaveOrWait,
  nothing,
  type Permission,
} from "../../reconciler/deletion/gate.ts";
import { asEvent } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, waiting } from "../for-steps/outcome.ts";
import { ownsClaim } from "../for-steps/owns-claim.ts";
import type { ClusterEvent } from "../for-steps/reasons.ts";
import { removeClaim } from "../for-steps/remove-own.ts";
import type { World } from "../for-steps/world.ts";
import { claimLabels, claimNamesOf, removeClaims } from "../storage/osd-claims.ts";
import { cleanupJob } from "./build.ts";
import { type CleanupWorld, cleanupWorld } from "./cleanup-world.ts";
import { explainObstacle, sayCleaned, sayProgress, saySkipped } from "./explain.ts";
import { type CleanupPlan, planCleanup } from "./plan-cleanup.ts";

/**
 * Destroys a cluster after the user has confirmed that. The operator first creates a suspended Job
 * for each node with data of the cluster, then stops every daemon, and then runs the Job of each
 * node. The step is done when every existing node is clean.
 *
 * After the first Job there is no way back: daemons may be gone, so the operator does not start
 * them again, whatever depends on them.
 */
export async function cleanup(
  world: World,
  act: Act,
  permit: Permission,
): Promise<StepResult<never>> {
  const { live } = act;
  const { namespace } = world.context;
  const seen = await cleanupWorld(world, act);
  const secret = await live.get(Secret, { namespace, name: names.identity });
  const identity = secret && identityOf(secret);
  const plan = planCleanup(seen, world.context.spec.image);
  if (plan.create.length > 0 && identity === undefined) {
    // without an identity the operator never created anything, unless the identity was lost
    if (!seen.wasMade && secret === undefined) return { outcome: done };
    return { outcome: blocked("IdentityMissing", explainObstacle({ type: "identityLost" })) };
  }
  if (world.unmanaged.size > 0)
    return {
      outcome: blocked(
        "Deleting",
        explainObstacle({ type: "unmanaged", daemons: [...world.unmanaged].sort() }),
        recheck.repair,
      ),
    };
  const [oldJob] = seen.oldJobs;
  if (oldJob !== undefined) {
    await removeOld(act, seen.oldJobs);
    return {
      outcome: waiting(
        "Deleting",
        explainObstacle({ type: "oldJob", job: oldJob.metadata.name }),
        recheck.change,
      ),
    };
  }
  try {
    for (const job of plan.replace)
      await deleteStored(act.kube, Job, job, { propagationPolicy: "Background" });
    if (identity !== undefined)
      for (const hostname of [...plan.create, ...plan.replace.flatMap((job) => boundTo(job) ?? [])])
        await permit.run(() => create(world, act, hostname, identity.fsid, seen));
  } catch (error) {
    if (!isKubeError(error, "forbidden") || !error.message.includes("being terminated"))
      throw error;
    return {
      outcome: blocked(
        "Deleting",
        explainObstacle({ type: "namespaceGoing", namespace }),
        recheck.repair,
      ),
    };
  }
  // Kubernetes keeps a claim until its Pod is gone; later nothing would show that there was one
  if (plan.stop.deployments.length > 0)
    await removeAllClaims(world, act, permit, plan.stop.deployments);
  await Promise.all(plan.stop.deployments.map((deployment) => stop(act, Deployment, deployment)));
  await Promise.all(plan.stop.jobs.map((job) => stop(act, Job, job)));
  // the others start after the last Pod of the cluster has left their node, which triggers a pass
  await Promise.all(plan.start.map((job) => permit.run(() => start(world, act, job))));
  return tellEnd(world, act, plan);
}

/**
 * Deletes the claims of mons, and those of OSDs with their passphrases, also those that have no OSD
 * yet.
 */
async function removeAllClaims(
  world: World,
  act: Act,
  permit: Permission,
  deployments: readonly Deployment[],
): Promise<void> {
  const { namespace, spec } = world.context;
  const ofOsds = deployments.flatMap((each) => claimNamesOf(each) ?? []);
  for (const claims of ofOsds) await removeClaims(act, permit, namespace, claims);
  // a mon's claim has the name of its Deployment; any other claim there is a user's
  const mons = deployments.filter(({ metadata, spec }) =>
    spec?.template.spec?.volumes?.some(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === metadata.name,
    ),
  );
  const sets = new Set(spec.storage.deviceSets.map(({ name }) => name));
  for (const claim of sets.size + mons.length === 0
    ? []
    : await act.live.list(PersistentVolumeClaim, { namespace })) {
    const { name, labels = {} } = claim.metadata;
    const mon = mons.find(({ metadata }) => metadata.name === name);
    const isOfSet = sets.has(labels[claimLabels.set] ?? "") && labels[claimLabels.id] !== undefined;
    const isDone = ofOsds.some((each) => Object.values(each).includes(name));
    if (isDone || (mon === undefined && !isOfSet)) continue;
    const own = await gate(act, {
      what: `delete PersistentVolumeClaim ${name}`,
      request: deletionOf(world.cluster),
      ownership:
        mon !== undefined && presenceOf(mon).isUp
          ? { yes: "a mon of the cluster runs on it" }
          : await ownsClaim(act, claim),
      contents: nothing,
    });
    if (own.state !== "permitted") leaveOrWait(act, own);
    else
      await (mon === undefined
        ? removeClaims(act, own, namespace, { data: name })
        : removeClaim(act, own, { namespace, name }));
  }
}

/**
 * Reports the progress. Once every node is clean, it records the final events: the CephCluster is
 * about to disappear, but its events stay for a while.
 */
function tellEnd({ context, now }: World, act: Act, plan: CleanupPlan): StepResult<never> {
  const skipped = plan.skipped.map(
    (hostname): ClusterEvent => ({
      type: "Warning",
      reason: "CleanupSkipped",
      message: saySkipped(hostname, context.spec.dataDirHostPath),
    }),
  );
  if (plan.waiting.length > 0)
    return {
      outcome: waiting(
        "Deleting",
        sayProgress(plan.cleaned.length, plan.waiting, now),
        recheck.repair,
      ),
      findings: skipped.map(asEvent),
    };
  const cleaned = plan.cleaned.map(
    ({ hostname, found }): ClusterEvent => ({
      type: "Normal",
      reason: "CleanedUp",
      message: sayCleaned(hostname, found),
    }),
  );
  for (const note of [...skipped, ...cleaned]) act.tell(note);
  return { outcome: done };
}

async function create(
  world: World,
  act: Act,
  hostname: string,
  fsid: string,
  { deployments }: CleanupWorld,
): Promise<void> {
  // a running image is known to exist; the wanted image may be the problem
  const running = deployments.find(({ metadata }) =>
    [apps.mon, apps.osd].some((app) => metadata.labels?.["app"] === app),
  );
  const image = (running && requestedImageOf(running)) ?? world.context.spec.image;
  const job = cleanupJob(world.context, { hostname, fsid, image });
  await createOnce(() => act.kube.create(Job, job));
}

/**
 * Deletes a daemon's Deployment or a Job. The object stays until its last Pod is gone, so that
 * nothing re-creates it before.
 */
async function stop(act: Act, kind: Kind, object: Stored<KubeObject>): Promise<void> {
  await deleteStored(act.kube, kind, object, { propagationPolicy: "Foreground" });
}

async function start(world: World, act: Act, job: Named<Job>): Promise<void> {
  const { context } = world;
  const { name, uid } = job.metadata;
  await act.kube.mergePatch(
    Job,
    { namespace: context.namespace, name },
    { metadata: { uid }, spec: { suspend: false } },
  );
}

async function removeOld(act: Act, jobs: readonly Stored<Job>[]): Promise<void> {
  // an active Job is still wiping the data of the earlier CephCluster
  for (const job of jobs)
    if ((job.status?.active ?? 0) === 0)
      await deleteStored(act.kube, Job, job, { propagationPolicy: "Background" });
}
