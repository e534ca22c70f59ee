import { type Job, jobRetryMs, type Pod, podsOfJob, Secret } from "../../../library/kube/index.ts";
import { hasDefaultImage } from "../../api/ceph-cluster/ceph-cluster.ts";
import { type CephError, isCephError } from "../../ceph/ceph-error.ts";
import {
  type CephVersion,
  cephVersionSupport,
  formatCephVersion,
  parseCephVersion,
} from "../../ceph/ceph-version.ts";
import { fsDump, withoutMds } from "../../ceph/commands/fs.ts";
import { osdDump } from "../../ceph/commands/osd.ts";
import { orUndefined } from "../../ceph/or-undefined.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { type DaemonImage, daemonImages } from "../../daemons/image/daemon-images.ts";
import { lastingTypes } from "../../daemons/image/lasting-types.ts";
import { isUpdate, runningImage, type VersionPlan } from "../../daemons/image/plan-versions.ts";
import { requestedImageOf } from "../../daemons/image/requested-image.ts";
import { rotationOf } from "../../daemons/keys/key-rotation.ts";
import { appOf, cephVersionLabel } from "../../daemons/labels.ts";
import { jobAnswer } from "../../daemons/pod/job-container.ts";
import { findHazards } from "../../hazards/find-hazards.ts";
import { nodesUnfitForReadAffinity } from "../../hazards/mount-rules.ts";
import { sayWithoutMds } from "../../reconciler/health/explain.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, type Outcome, waiting } from "../for-steps/outcome.ts";
import type { FoundVersion, Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { hasExporters } from "../metrics/wants-exporters.ts";
import { updatedTypes } from "../pods/daemon-types.ts";
import { versionJob } from "./build.ts";
import { isNewRelease, newestImage, otherVersions, refusalOf } from "./decide.ts";
import {
  explainVersionRefusal,
  sayDetecting,
  sayGoingOn,
  sayOtherVersions,
  sayUnchecked,
  sayUnsupported,
} from "./explain.ts";
import { keepAsking, removeJob } from "./jobs.ts";
import {
  beforeNewRelease,
  besideUpdate,
  endTrials,
  isTrial,
  nodesBeforeUpdate,
  tryOnNodes,
} from "./trial.ts";

/**
 * Detects the Ceph version in the wanted image and decides whether the daemons may update to it.
 * The version comes from the Pod of the detection Job or from daemons that already run the image;
 * otherwise the operator starts a Job. While the version is unknown or refused, a running cluster
 * keeps its image.
 */
export async function detectVersion(world: World, act: Act): Promise<StepResult<Versions>> {
  const { found, outcome } = await detect(world, act);
  const daemons = daemonImages(world.deployments, updatedTypes);
  // the version may be unknown only for a moment, because the Pod that told it has gone with its
  // node; so a trial keeps its Jobs meanwhile
  const { refusal, ofTrial } = found === undefined ? {} : await judgeImage(world, act, found);
  const target = refusal === undefined ? found : undefined;
  const plan: VersionPlan = {
    target,
    types: updatedTypes,
    daemons,
    lasting: lastingTypes(updatedTypes, world),
  };
  const findings = sayOtherVersions(target, otherVersions(plan, world.ceph?.versions)).map(
    asRemark,
  );
  const rotation = rotationOf(world.context.spec.security.cephx.daemon, plan, world.ceph?.versions);
  if (found !== undefined && refusal === undefined)
    return { outcome: ofTrial ?? outcome, found: { plan, image: found, rotation }, findings };
  const running = runningImage(plan);
  // a daemon that restarts with this operator's Pod spec would not come back
  const lacksPython =
    running !== undefined &&
    cephVersionSupport(running.version) === "oldPython" &&
    !world.context.spec.allowUnsupported;
  if (running === undefined || lacksPython)
    return { outcome: refusal ?? outcome, found: { plan }, findings };
  const image = {
    ...running,
    hasCrash: agents(world, apps.crashCollector).length > 0,
    hasExporter: hasExporters(world) || undefined,
  };
  return { outcome: goingOn(refusal ?? outcome, daemons), found: { plan, image }, findings };
}

/**
 * Checks the wanted image, and tries it on the nodes. With a `refusal`, the daemons keep their
 * images. `ofTrial` is the outcome of a trial that goes on beside the update.
 */
async function judgeImage(
  world: World,
  act: Act,
  found: FoundVersion,
): Promise<{ readonly refusal?: Outcome | undefined; readonly ofTrial?: Outcome }> {
  const nodes = world.context.spec.upgrade.skipChecks ? [] : nodesBeforeUpdate(world, found.image);
  await endTrials(world, act, nodes);
  const refusal = await refusalFor(world, act, found);
  if (refusal !== undefined || nodes.length === 0) return { refusal };
  const trial = await tryOnNodes(world, act, nodes);
  return isNewRelease(found, daemonImages(world.deployments, updatedTypes))
    ? { refusal: beforeNewRelease(world, found, trial) }
    : { ofTrial: besideUpdate(world, found, trial) };
}

/** The version of the wanted image, if it is known. */
async function detect(world: World, act: Act): Promise<{ found?: FoundVersion; outcome: Outcome }> {
  const { spec } = world.context;
  const job = world.jobs.find((j) => j.metadata.name === names.versionJob);
  const reported = reportOf(world, podsOf(world)) ?? (await lateReport(world, act, job));
  const running = versionOfDaemons(world);
  const found: FoundVersion | undefined =
    reported ??
    (running && {
      image: spec.image,
      version: running,
      label: formatCephVersion(running),
      hasCrash: isRunning(world, apps.crashCollector) || undefined,
      hasExporter: isRunning(world, apps.exporter) || undefined,
    });
  const enough =
    found !== undefined &&
    (found.hasCrash !== undefined || spec.crashCollector.disable) &&
    (found.hasExporter !== undefined || spec.monitoring.metricsDisabled);
  if (enough) {
    // the Job has no deadline, so one with a mistyped image would try to pull that for ever
    const isAbandoned =
      job !== undefined && requestedImageOf(job) !== spec.image && !job.status?.succeeded;
    if (isAbandoned) await removeJob(act, job);
    return { found, outcome: done };
  }
  const asked = await ask(world, act, reported !== undefined);
  return found === undefined ? { outcome: asked } : { found, outcome: done };
}

/** Starts the detection Job, and says what keeps it from answering. */
async function ask(world: World, act: Act, isAnswered: boolean): Promise<Outcome> {
  const unanswered = await keepAsking(world, act, versionJob(world.context), isAnswered);
  const message = sayDetecting(world.context.spec.image, unanswered, world.now);
  const { againMs } = unanswered;
  return againMs === undefined
    ? waiting("DetectingVersion", message, jobRetryMs)
    : blocked("DetectingVersion", message, Math.max(recheck.change, againMs));
}

/** Why the daemons cannot update to the detected version; undefined if they can. */
async function refusalFor(
  world: World,
  act: Act,
  found: FoundVersion,
): Promise<Outcome | undefined> {
  const { spec, namespace } = world.context;
  const support = cephVersionSupport(found.version);
  if (support === "tooOld" || (support !== "ok" && !spec.allowUnsupported))
    return blocked("UnsupportedVersion", sayUnsupported(support, found));
  const daemons = daemonImages(world.deployments, updatedTypes);
  const { release, error } =
    world.ceph && isUpdate({ target: found, daemons }) ? await requiredRelease(act) : {};
  const refusal = refusalOf({
    wanted: found,
    daemons,
    versions: world.ceph?.versions,
    health: world.ceph?.status.health,
    requiredRelease: release,
    exists:
      daemons.length > 0 ||
      (await act.kube.get(Secret, { namespace, name: names.identity })) !== undefined,
    isDefault: hasDefaultImage(world.cluster),
    hazard: writeLossOf(world, found),
    allowUnsupported: spec.allowUnsupported,
    skipUpgradeChecks: spec.upgrade.skipChecks,
  });
  if (refusal === undefined)
    return error && !spec.upgrade.skipChecks
      ? blocked("UpgradeRefused", sayUnchecked(found, error.message), recheck.repair)
      : undefined;
  const { reason, message } = explainVersionRefusal(refusal, found, newestImage(daemons));
  // Ceph's error does not name the file system
  const lacksMds =
    refusal.type === "unhealthy" && world.ceph?.status.health.checks["MDS_ALL_DOWN"] !== undefined;
  const map = lacksMds ? await orUndefined(fsDump(act.ceph)) : undefined;
  return blocked(
    reason,
    [message, ...sayWithoutMds(map ? withoutMds(map) : [])].join("; "),
    recheck.repair,
  );
}

/** The hazard by which CephFS would lose writes with this image; undefined without an MDS. */
function writeLossOf({ cluster, deployments, nodes }: World, { version }: FoundVersion) {
  if (!deployments.some((each) => appOf(each) === "rook-ceph-mds")) return undefined;
  const unfitForReadAffinity = nodesUnfitForReadAffinity(nodes);
  const facts = {
    operator: "jackdaw",
    cluster,
    cephVersion: version,
    unfitForReadAffinity,
  } as const;
  return findHazards(cluster, facts).find(({ code }) => code === "ReadAffinityLosesWrites");
}

/**
 * The release that Ceph requires from its OSDs, or its error. A failed step would find no image,
 * and so stop the care for all daemons.
 *
 * @throws CephError if Ceph does not answer, so that no later step waits for the same timeout
 */
async function requiredRelease({
  ceph,
}: Act): Promise<{ readonly release?: string; readonly error?: CephError }> {
  try {
    return { release: (await osdDump(ceph)).require_osd_release };
  } catch (error) {
    if (isCephError(error) && !error.unanswered) return { error };
    throw error;
  }
}

/** Adds the versions at which the daemons stay to the outcome. */
function goingOn(outcome: Outcome, daemons: readonly DaemonImage[]): Outcome {
  if (outcome.state !== "waiting" && outcome.state !== "blocked") return outcome;
  return { ...outcome, message: sayGoingOn(outcome.message, daemons) };
}

/** Reads the result of a finished Job from the API server if its Pod is not in the cache yet. */
async function lateReport(
  world: World,
  act: Act,
  job: Job | undefined,
): Promise<FoundVersion | undefined> {
  if (!job?.status?.succeeded || requestedImageOf(job) !== world.context.spec.image)
    return undefined;
  return reportOf(world, await podsOfJob(act.live, job));
}

/** The result of the finished Job, if its Pod has the wanted image. */
function reportOf(world: World, pods: readonly Pod[]): FoundVersion | undefined {
  const { image } = world.context.spec;
  for (const pod of pods) {
    const terminated = jobAnswer([pod]);
    if (requestedImageOf(pod) !== image || terminated === undefined) continue;
    const [first, second] = (terminated.message ?? "").split("\n");
    const parsed = parseCephVersion(first ?? "");
    const tools = second?.split(" ") ?? [];
    if (parsed !== undefined)
      return {
        image,
        version: parsed,
        label: formatCephVersion(parsed),
        hasCrash: tools.includes("ceph-crash"),
        hasExporter: tools.includes("ceph-exporter"),
        detectedBy: pod.metadata.uid,
      };
  }
  return undefined;
}

/** The version label of a daemon with the wanted image. */
function versionOfDaemons(world: World): CephVersion | undefined {
  for (const deployment of world.deployments) {
    const label = deployment.metadata.labels?.[cephVersionLabel];
    if (label !== undefined && requestedImageOf(deployment) === world.context.spec.image) {
      const parsed = parseCephVersion(`ceph version ${label}`);
      if (parsed !== undefined) return parsed;
    }
  }
  return undefined;
}

/** A node may have another version under the same tag, so the Pods of a trial do not count. */
const podsOf = (world: World): Pod[] =>
  world.pods.filter(
    (pod) => appOf(pod) === apps.version && !isTrial(pod.metadata.labels?.["job-name"]),
  );
const agents = (world: World, app: string) => world.deployments.filter((d) => appOf(d) === app);

/** Whether an agent runs with the wanted image, which therefore contains its program. */
const isRunning = (world: World, app: string) =>
  agents(world, app).some(
    (d) => requestedImageOf(d) === world.context.spec.image && presenceOf(d).isUp,
  );
