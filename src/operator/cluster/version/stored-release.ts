// Without Deployments, only the mons' stores show which release of Ceph a cluster has. A mon of a
// later release that starts on them begins an upgrade, which cannot be undone.

import {
  ConfigMap,
  Deployment,
  type Job,
  jobEnd,
  jobRetryMs,
  PersistentVolumeClaim,
  podsOfJob,
  type Stored,
} from "../../../library/kube/index.ts";
import { hasDefaultImage } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { ClusterIdentity } from "../../daemons/identity.ts";
import { daemonImages } from "../../daemons/image/daemon-images.ts";
import { knownMons } from "../../daemons/known-mons.ts";
import { appOf } from "../../daemons/labels.ts";
import { belongingTo, named } from "../../daemons/lookups.ts";
import { jobAnswer } from "../../daemons/pod/job-container.ts";
import { hostnameOf, isNodeReady } from "../../daemons/pod/schedulable-nodes.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { parseJson } from "../../text.ts";
import type { Act } from "../for-steps/act.ts";
import { hasOnlyHadImage } from "../for-steps/founding.ts";
import { apps, names } from "../for-steps/names.ts";
import { blocked, done, type Outcome, type StepResult, waiting } from "../for-steps/outcome.ts";
import type { FoundVersion, Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { updatedTypes } from "../pods/daemon-types.ts";
import { type StorePlace, storedReleaseJob } from "./build.ts";
import { newestStoredRelease, type StoreReading, storedReleaseRefusal } from "./decide-stored.ts";
import { explainStoredRefusal, sayReadingStores, sayUnreadStores } from "./explain-stored.ts";
import { keepAsking, removeJob } from "./jobs.ts";

/** For so long, an image that a user has chosen waits for the answer of a Job. */
const patienceMs = 120_000;

interface StoredReleaseInput {
  readonly identity: ClusterIdentity | undefined;
  readonly versions: Versions | undefined;
}

/**
 * Checks the wanted image against the mons' stores if the cluster has an identity but no daemons.
 * It finds the `versions` again, without an image while no daemon may start.
 */
export async function checkStoredRelease(
  world: World,
  act: Act,
  { identity, versions }: StoredReleaseInput,
): Promise<StepResult<Versions>> {
  if (versions === undefined) return { outcome: done };
  const { image, plan } = versions;
  if (plan.daemons.length > 0) {
    await removeOldJobs(world, act);
    return { outcome: done, found: versions };
  }
  if (identity === undefined || image === undefined) return { outcome: done, found: versions };
  if (hasOnlyHadImage(identity.fsid, image)) return { outcome: done, found: versions };

  const obstacle = await findObstacle(world, act, identity.fsid, image);
  if (obstacle === undefined) return { outcome: done, found: versions };
  return { outcome: obstacle, found: { plan: { ...plan, target: undefined } } };
}

/** Deletes the Jobs once daemons exist, because their answers are wrong after the next upgrade. */
async function removeOldJobs(world: World, act: Act): Promise<void> {
  const jobs = world.jobs.filter((job) => appOf(job) === apps.storedRelease);
  if (jobs.length === 0 || !(await hasDaemonsNow(world, act))) return;
  for (const job of jobs) await removeJob(act, job);
}

async function hasDaemonsNow({ context: { namespace } }: World, { live }: Act): Promise<boolean> {
  const deployments = await live.list(Deployment, {
    namespace,
    labels: { rook_cluster: namespace },
  });
  return daemonImages(deployments, updatedTypes).length > 0;
}

/** Why no mon may start with the image now; undefined if they may. */
async function findObstacle(
  world: World,
  act: Act,
  fsid: string,
  image: FoundVersion,
): Promise<Outcome | undefined> {
  // the cache is behind, and the next pass checks the image against those daemons
  if (await hasDaemonsNow(world, act))
    return waiting("DetectingVersion", sayReadingStores([], world.now), recheck.conflict);
  const readings: StoreReading[] = [];
  for (const place of await findStorePlaces(world, act))
    readings.push(await readStores(world, act, fsid, place));
  return judgeReadings(world, image, readings);
}

function judgeReadings(
  { cluster, now }: World,
  image: FoundVersion,
  readings: readonly StoreReading[],
): Outcome | undefined {
  // the stores that have answered may be older than the others
  if (readings.some(({ type }) => type === "awaited"))
    return waiting("DetectingVersion", sayReadingStores(readings, now), recheck.slowWork);
  const releases = readings.flatMap((each) => (each.type === "answered" ? each.releases : []));
  const refusal = storedReleaseRefusal({
    wanted: image.version,
    stored: newestStoredRelease(releases, image.version),
    isDefault: hasDefaultImage(cluster),
  });
  if (refusal === undefined) return undefined;
  const { reason, message } = explainStoredRefusal(refusal, image);
  const causes = refusal.type === "unknownRelease" ? sayUnreadStores(readings, now) : [];
  return blocked(reason, [message, ...causes].join("; "), jobRetryMs);
}

/**
 * The PVCs and nodes that may have the stores: those of the mons in the endpoints, or all if the
 * endpoints do not tell.
 */
async function findStorePlaces({ context, nodes }: World, act: Act): Promise<StorePlace[]> {
  const { namespace } = context;
  const endpoints = await act.kube.get(ConfigMap, { namespace, name: names.endpoints });
  const listed = knownMons(endpoints, [], []);
  const mons = listed.map(({ id }) => id);
  // the cache lacks a PVC that was restored without its labels
  const claims = await act.live.list(PersistentVolumeClaim, { namespace });
  const onClaims = claims
    .filter(({ spec }) => spec?.volumeName !== undefined)
    .flatMap(({ metadata }) => /^rook-ceph-mon-([a-z]+)$/.exec(metadata.name)?.[1] ?? [])
    .filter((id) => mons.length === 0 || mons.includes(id));
  const inFolders = listed.filter(({ id }) => !onClaims.includes(id));
  const areNodesKnown = mons.length > 0 && inFolders.every((mon) => mon.hostname !== undefined);
  const hostnames = areNodesKnown
    ? inFolders.flatMap(({ hostname }) => hostname ?? [])
    : nodes
        .filter(({ metadata }) => metadata.labels?.["kubernetes.io/os"] !== "windows")
        .map(hostnameOf);
  return [
    ...onClaims.map((mon): StorePlace => ({ type: "claim", mon })),
    ...[...new Set(hostnames)].map((hostname): StorePlace => ({ type: "node", hostname, mons })),
  ];
}

/** Reads the answer of a place's Job, and starts that Job if it is missing. */
async function readStores(
  world: World,
  act: Act,
  fsid: string,
  place: StorePlace,
): Promise<StoreReading> {
  const wanted = storedReleaseJob(world.context, fsid, place);
  const { name } = wanted.metadata;
  const [job] = named(world.jobs, name);
  if (job !== undefined && questionOf(job) !== questionOf(wanted)) {
    await removeJob(act, job);
    return { type: "awaited", name };
  }
  const answer = job && (await readAnswer(world, act, job));
  if (Array.isArray(answer)) return { type: "answered", releases: answer.map(String) };
  if (place.type === "node" && !isNodeUp(world, place.hostname))
    return { type: "nodeDown", hostname: place.hostname };
  const { trouble, isRejected } = await keepAsking(world, act, wanted, false);
  const isInVain = isRejected === true || (job !== undefined && isHopeless(job, world.now));
  return { type: isInVain ? "unanswered" : "awaited", name, trouble };
}

/** The fsid and the mons that a Job asks for. `jackdaw recover` may have changed both. */
const questionOf = ({ spec }: Job): string | undefined =>
  spec?.template.spec?.containers[0]?.env?.find(({ name }) => name === "WANTED")?.value;

/** The cache may show the end of a Job before that of its Pod. */
async function readAnswer(world: World, { live }: Act, job: Stored<Job>): Promise<unknown> {
  const cached = jobAnswer(belongingTo(world.pods, job));
  const isLate = cached === undefined && job.status?.succeeded !== undefined;
  const end = isLate ? jobAnswer(await podsOfJob(live, job)) : cached;
  return parseJson(end?.message ?? "");
}

const isNodeUp = ({ nodes }: World, hostname: string): boolean =>
  nodes.some((node) => hostnameOf(node) === hostname && isNodeReady(node));

function isHopeless(job: Stored<Job>, now: number): boolean {
  // a Job that has lost the Pod with its answer is only repeated
  if (job.status?.succeeded) return false;
  const isLate = now - Date.parse(job.metadata.creationTimestamp) > patienceMs;
  return isLate || jobEnd(job, "Failed") !== undefined;
}
