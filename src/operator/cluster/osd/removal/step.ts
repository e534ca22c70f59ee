import {
  createOnce,
  Deployment,
  deleteStored,
  Job,
  jobEnd,
  keyOf,
  type Pod,
  podsOfJob,
  type Stored,
} from "../../../../library/kube/index.ts";
import {
  destroyOsd,
  markOsdsIn,
  markOsdsOut,
  type OsdMap,
  osdUse,
  purgeOsd,
} from "../../../ceph/commands/osd.ts";
import { currentPgs } from "../../../ceph/commands/pg.ts";
import { isClean, mayNeedFormerOsd } from "../../../ceph/pg-state.ts";
import { appOf, nodeLabel } from "../../../daemons/labels.ts";
import type { DaemonContext } from "../../../daemons/pod/context.ts";
import { hasEnded } from "../../../daemons/pod/pods.ts";
import { scaledDown } from "../../../daemons/pod/scale.ts";
import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import { jobTrouble } from "../../../daemons/trouble/job-trouble.ts";
import { podTroubleOf } from "../../../daemons/trouble/pod-trouble.ts";
import { troubleOfWrite } from "../../../daemons/trouble/rejection-trouble.ts";
import type { Trouble } from "../../../daemons/trouble/trouble.ts";
import { objectDependents } from "../../../reconciler/deletion/dependents.ts";
import type { Permission, Proof, Refusal } from "../../../reconciler/deletion/gate.ts";
import {
  gateOsd,
  hasSuccessorRun,
  isSafeToDestroy,
  isWaitingForData,
} from "../../../reconciler/deletion/gate-osd.ts";
import type { Act } from "../../for-steps/act.ts";
import { apps, names } from "../../for-steps/names.ts";
import type { World } from "../../for-steps/world.ts";
import { osdType, prepareFields } from "../../pods/daemon-types.ts";
import { claimLabels, hasClaims, removeClaims } from "../../storage/osd-claims.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import { isPrepareJob, removeJob } from "../devices/prepare.ts";
import type { Inspection } from "../inspect.ts";
import { isNodeGone } from "../is-node-gone.ts";
import { removeEmptyHost } from "../remove-dead.ts";
import type { RemovalGoal } from "./decide.ts";
import { decideRemoval, lossRiskOf, type RemovalAction } from "./decide.ts";
import { findKeptEncrypted, hasDecryptConfirmation } from "./decryption.ts";
import { sayDropped, sayEnded, sayMonsLeft } from "./explain.ts";
import { holdingPools } from "./holding-pools.ts";
import { monsLeftWithout } from "./mons-left.ts";
import { type Removal, type RemovalStage, type Removals } from "./progress.ts";
import { isToMigrate, requestOn, wouldLoseEncryption } from "./request.ts";
import { type BegunRemoval, begunRemovals, relabelled, wipeJob, wipeReportOf } from "./wipe-job.ts";

/** What earlier steps found. */
interface RemovalInput extends Pick<Inspection, "looks" | "dump" | "isWhole" | "waiting"> {
  readonly context: DaemonContext;
  readonly image: string;
  readonly deployed: readonly PlacedOsd[];
}

/** One OSD with all that its removal needs. */
interface Subject extends Pick<RemovalInput, "context" | "image" | "dump" | "deployed"> {
  readonly osd: PlacedOsd;
  readonly deployment: Stored<Deployment>;
  readonly requested: RemovalGoal | undefined;
  readonly begun: BegunRemoval | undefined;
  readonly goal: RemovalGoal;
}

/**
 * Takes each requested replacement, removal or migration one step further: out, safe to destroy,
 * stop, destroy, wipe.
 */
export async function removeOsds(world: World, act: Act, input: RemovalInput): Promise<Removals> {
  const { deployed, looks, dump, waiting } = input;
  const jobs = begunRemovals(world.jobs);
  for (const begun of jobs)
    if (!deployed.some(({ uuid }) => uuid === begun.uuid)) await forget(act, begun, dump);
  const deployments = new Map(world.deployments.map((each) => [each.metadata.name, each]));
  const all = deployed.flatMap((osd) => {
    const deployment = world.unmanaged.has(`osd.${osd.id}`)
      ? undefined
      : deployments.get(names.osd(osd.id));
    return deployment
      ? [
          {
            osd,
            deployment,
            ...requestOn(deployment, osd),
            begun: jobs.find(({ uuid }) => uuid === osd.uuid),
          },
        ]
      : [];
  });
  const asked = all.filter(({ osd, goal }) => goal === undefined && isToMigrate(world, looks, osd));
  const keptEncrypted = await findKeptEncrypted(
    act.ceph,
    asked.filter(({ osd }) => wouldLoseEncryption(world, looks, osd)),
  );
  const keptIds = new Set(keptEncrypted.map(({ osd }) => osd.id));
  const due = asked.filter(({ osd }) => !keptIds.has(osd.id));
  const isQuiet =
    jobs.length === 0 &&
    all.every(({ goal }) => goal === undefined) &&
    input.isWhole &&
    isSound(world, input);
  // The successor of a migrated OSD could not start while Ceph cannot read the override.
  const mayBegin = isQuiet && world.isOverrideUnreadable !== true;
  const migrating = due.filter(({ begun, deployment }, index) => {
    // The operator stops an OSD only to remove it. So that shows a migration whose Job is lost.
    const hasBegun = begun !== undefined || scaledDown(deployment)?.by === "operator";
    return hasBegun || (index === 0 && mayBegin);
  });
  const underWay: Removal[] = [];
  for (const each of all) {
    const requested = migrating.includes(each) ? "migrate" : each.goal;
    const goal = each.begun?.goal ?? requested;
    if (goal !== undefined)
      underWay.push({
        osd: each.osd,
        goal,
        stage: await advance(world, act, { ...input, ...each, requested, goal }),
      });
  }
  const queued = due.filter((each) => !migrating.includes(each)).map(({ osd }) => osd);
  return {
    underWay,
    queued,
    waiting,
    keptEncrypted,
    unconfirmed: all.flatMap(({ unconfirmed }) => unconfirmed),
  };
}

/**
 * Whether all OSDs serve, and all data has its copies. Without a mgr, the mons repeat its last
 * report of the PGs.
 */
function isSound(world: World, { deployed, dump }: RemovalInput): boolean {
  const serving = new Set(
    dump.osds.filter((osd) => osd.up === 1 && osd.in === 1).map(({ osd }) => osd),
  );
  const pgs = world.ceph?.status.pgmap.pgs_by_state ?? [];
  const areClean = pgs.every(({ state_name }) => isClean(state_name));
  return deployed.every(({ id }) => serving.has(id)) && hasMgr(world) && areClean;
}

const isOut = ({ osds }: OsdMap, uuid: string) =>
  osds.some((osd) => osd.uuid === uuid && osd.in === 0);

/**
 * Deletes a Job whose Deployment is gone: at the end, or because a user has deleted it and the
 * request with it.
 */
async function forget(
  act: Act,
  { job, id, uuid, wasOut }: BegunRemoval,
  dump: OsdMap,
): Promise<void> {
  if (!wasOut && isOut(dump, uuid)) await markOsdsIn(act.ceph, [id]);
  await removeJob(act, job);
}

/** An evicted Pod stays until someone deletes it, but holds no device. */
const podsOf = ({ pods }: World, id: number): Stored<Pod>[] =>
  pods.filter(
    (pod) =>
      appOf(pod) === apps.osd &&
      !hasEnded(pod) &&
      pod.metadata.labels?.["ceph-osd-id"] === String(id),
  );

async function advance(world: World, act: Act, subject: Subject): Promise<RemovalStage> {
  const { osd, deployment, requested, begun, dump } = subject;
  const known = dump.osds.find(
    (each) => each.osd === osd.id && each.uuid === osd.uuid && !each.state.includes("destroyed"),
  );
  const state = begun?.job.spec?.suspend
    ? "suspended"
    : begun && jobEnd(begun.job, "Complete")
      ? "complete"
      : "running";
  const bound = begun?.job.spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"];
  const action = decideRemoval({
    requested,
    job: begun && { goal: begun.goal, state },
    inCeph: known && { isIn: known.in === 1, isUp: known.up === 1 },
    isScaledDown: deployment.spec?.replicas === 0,
    hasPod: podsOf(world, osd.id).length > 0,
    isNodeGone: bound !== undefined && isNodeGone(world, { hostname: bound }),
    areClaimsReused: osd.claims !== undefined && hasSuccessorRun(osd, dump),
  });
  if (action === "begin" || begun === undefined) return begin(world, act, subject);
  const mustWait =
    action === "stopIfSafe"
      ? !(await mayStop(world, act, osd.id, known?.up === 1))
      : action === "destroyIfSafe" && !hasMgr(world);
  if (mustWait) return draining(world, act, subject, known?.up === 1);
  return perform(world, act, action, { ...subject, begun });
}

async function begin(world: World, act: Act, subject: Subject): Promise<RemovalStage> {
  const { context, osd, goal, image } = subject;
  // an older cache may lack the Job of the OSD that migrates now, or have an OSD that is gone
  const others =
    goal === "migrate"
      ? await act.live.list(Job, { namespace: context.namespace, labels: { app: apps.osdWipe } })
      : [];
  if (others.length > 0 || !(await isAsSeen(act, subject))) return { type: "beginning" };
  const job = wipeJob(context, osd, {
    goal,
    image,
    hostname: lastNodeOf(world, osd),
    wasOut: isOut(subject.dump, osd.uuid),
  });
  const create = () => createOnce(() => act.kube.create(Job, job));
  const trouble = await troubleOfWrite(create, prepareFields);
  return trouble === undefined ? { type: "beginning" } : { type: "wiping", trouble };
}

/** The node that has an OSD's devices now. */
function lastNodeOf(world: World, { id, hostname, claims }: PlacedOsd): string | undefined {
  if (claims?.isPortable !== true) return hostname;
  const node = world.nodes.find(({ metadata }) =>
    podsOf(world, id).some(({ spec }) => spec?.nodeName === metadata.name),
  );
  return node && hostnameOf(node);
}

const hasMgr = ({ ceph }: World) => ceph?.status.mgrmap.available === true;

/**
 * Ceph calls an OSD that is up and out safe to destroy as soon as other OSDs serve its PGs, although
 * they may still fetch objects from it. So the mgr's PGs are read too, and after that answer.
 */
async function mayStop(world: World, act: Act, id: number, isUp: boolean): Promise<boolean> {
  if (!hasMgr(world) || !(await isSafeToDestroy(act, id))) return false;
  if (!isUp) return true;
  const pgs = await currentPgs(act.ceph, {});
  return pgs !== undefined && !pgs.some(({ state_name }) => mayNeedFormerOsd(state_name));
}

async function draining(
  world: World,
  act: Act,
  { osd: { id }, dump, deployed }: Subject,
  isUp: boolean,
): Promise<RemovalStage> {
  const use =
    isUp && hasMgr(world) ? (await osdUse(act.ceph)).find((each) => each.id === id) : undefined;
  const { pgmap, health } = world.ceph?.status ?? {};
  const risk = lossRiskOf({
    hasMgr: hasMgr(world),
    pgs: pgmap?.pgs_by_state ?? [],
    healthChecks: Object.keys(health?.checks ?? {}),
    poolSizes: dump.pools.map(({ size }) => size),
    isUp,
  });
  const pools = await holdingPools(world, act, { id, isUp }, dump);
  const down = new Set(dump.osds.filter(({ up }) => up === 0).map(({ osd }) => osd));
  const othersDown = deployed.filter((each) => each.id !== id && down.has(each.id));
  return { type: "draining", isUp, pgsLeft: use?.pgs, risk, pools, othersDown };
}

/** Why a Pod of an OSD does not terminate; undefined while it has time left. */
function stopTrouble(world: World, id: number): Trouble | undefined {
  const ending = podsOf(world, id).filter(
    ({ metadata }) => metadata.deletionTimestamp !== undefined,
  );
  return ending.flatMap(
    (pod) =>
      podTroubleOf(pod, { now: world.now, nodes: world.nodes, fields: osdType.fields }) ?? [],
  )[0];
}

type Begun = Subject & { readonly begun: BegunRemoval };

async function perform(
  world: World,
  act: Act,
  action: Exclude<RemovalAction, "begin">,
  subject: Begun,
): Promise<RemovalStage> {
  const { osd, deployment, begun, context } = subject;
  const place = { namespace: context.namespace, name: begun.job.metadata.name };
  const patchJob = (spec: object) =>
    act.kube.mergePatch(Job, place, { metadata: { uid: begun.job.metadata.uid }, spec });
  switch (action) {
    case "cancel":
      if (!(await isAsSeen(act, subject))) return { type: "cancelling" };
      if (deployment.spec?.replicas === 0) await scale(act, deployment, 1);
      await forget(act, begun, subject.dump);
      return { type: "cancelling" };
    case "changeGoal":
      await act.kube.mergePatch(
        Job,
        place,
        relabelled(begun, { ...begun, goal: subject.requested ?? begun.goal }),
      );
      return { type: "beginning" };
    case "markOut":
      if (begun.wasOut)
        await act.kube.mergePatch(Job, place, relabelled(begun, { ...begun, wasOut: false }));
      if (await isAsSeen(act, subject)) await markOsdsOut(act.ceph, [osd.id]);
      return { type: "beginning" };
    case "stopIfSafe":
    case "stop": {
      // a portable OSD may have moved while its data did
      const hostname = begun.job.spec?.suspend ? lastNodeOf(world, osd) : undefined;
      if (
        hostname !== undefined &&
        hostname !== begun.job.spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"]
      )
        await patchJob({
          template: { spec: { nodeSelector: { "kubernetes.io/hostname": hostname } } },
        });
      await scale(act, deployment, 0);
      return { type: "stopping" };
    }
    case "awaitStop":
      return { type: "stopping", trouble: stopTrouble(world, osd.id) };
    case "destroyIfSafe":
    case "wipe": {
      const permit = await gateRemoval(act, subject, action === "wipe" ? "wipe" : "destroy");
      if (permit.state !== "permitted") return stageOfRefusal(world, act, subject, permit);
      if (action === "destroyIfSafe") await destroyOsd(permit, osd.id);
      await permit.run(() => patchJob({ suspend: false }));
      return { type: "wiping", trouble: undefined };
    }
    case "awaitWipe":
      return { type: "wiping", trouble: jobTrouble(world, begun.job, prepareFields) };
    case "finish":
      return finish(world, act, subject);
    case "drop":
      // the next pass deletes the Job, and then finds the OSD that is on the claims now
      await deleteStored(act.kube, Deployment, deployment);
      act.record({ type: "Normal", reason: "Preserved", message: sayDropped(osd, begun.goal) });
      return { type: "ending" };
  }
}

/** What each step of a removal destroys. */
const acts = {
  destroy: (name: string) => `destroy ${name} and wipe its devices`,
  wipe: (name: string) => `wipe the devices of ${name}`,
  finish: (name: string) => `remove what is left of ${name}`,
} as const;

/**
 * Until the OSD is destroyed, the request is on its Deployment; afterwards the Job stands for it.
 */
async function gateRemoval(
  act: Act,
  subject: Begun,
  step: keyof typeof acts,
): Promise<Permission | Refusal> {
  const { osd, dump, deployed, begun, context } = subject;
  // with an older cache, the request may be withdrawn, and the id and the claims may be those of a
  // new OSD
  const request: Proof = (await isAsSeen(act, subject))
    ? { yes: `a user has asked to ${begun.goal} it` }
    : { no: "its Deployment has just changed", wayOut: "the operator reads it again" };
  // claims have the same names after a replacement, so a restored Deployment may name those of
  // another OSD
  const dependents = async () => {
    if (osd.claims === undefined) return [];
    const labels = { app: apps.osd, [claimLabels.dataClaim]: osd.claims.names.data };
    const users = await act.live.list(Deployment, { namespace: context.namespace, labels });
    return objectDependents(users.filter(({ metadata }) => metadata.name !== names.osd(osd.id)));
  };
  const wayOut = `if they are in use, delete Deployment ${names.osd(osd.id)} instead`;
  const remains = osd.claims === undefined ? "remains" : "claims";
  const target = step === "destroy" ? "id" : remains;
  return gateOsd(act, {
    what: acts[step](`osd.${osd.id}`),
    request,
    osd,
    dump,
    deployed,
    target,
    dependents,
    wayOut,
  });
}

async function stageOfRefusal(
  world: World,
  act: Act,
  subject: Subject,
  refusal: Refusal,
): Promise<RemovalStage> {
  if (refusal.reason === "NotRequested") return { type: "stopping" };
  return isWaitingForData(refusal)
    ? draining(world, act, subject, false)
    : { type: "refused", refusal };
}

/**
 * Whether the API server has the Deployment with the same request and replicas: the cache may lack
 * a user's last word.
 */
async function isAsSeen({ live }: Act, { deployment, osd, context }: Subject): Promise<boolean> {
  const now = await live.get(Deployment, { namespace: context.namespace, name: names.osd(osd.id) });
  const viewOf = (each: Deployment) =>
    JSON.stringify([
      each.metadata.uid,
      each.spec?.replicas,
      requestOn(each, osd).goal,
      hasDecryptConfirmation(each, osd),
    ]);
  return now !== undefined && viewOf(now) === viewOf(deployment);
}

async function scale(
  { kube }: Act,
  deployment: Stored<Deployment>,
  replicas: number,
): Promise<void> {
  const { uid, resourceVersion } = deployment.metadata;
  await kube.mergePatch(Deployment, keyOf(deployment), {
    metadata: { uid, resourceVersion },
    spec: { replicas },
  });
}

/**
 * The Deployment goes last: while it exists, no new OSD takes the id or the names of the claims.
 */
async function finish(world: World, act: Act, subject: Begun): Promise<RemovalStage> {
  const { osd, deployment, begun, dump, context } = subject;
  const { namespace } = context;
  const permit = await gateRemoval(act, subject, "finish");
  if (permit.state !== "permitted")
    return permit.reason === "NotRequested"
      ? { type: "ending" }
      : { type: "refused", refusal: permit };
  if (begun.goal === "remove") {
    if (dump.osds.some((each) => each.osd === osd.id && each.state.includes("destroyed")))
      await purgeOsd(permit, osd.id);
    await removeEmptyHost(act, osd);
  }
  const { claims } = osd;
  if (claims !== undefined && begun.goal !== "migrate") {
    await removeClaims(act, permit, namespace, claims.names);
    if (await hasClaims(act, namespace, claims.names)) return { type: "deletingClaims" };
  }
  // their findings are from before the wipe
  const outdated = world.jobs.filter(
    (job) => isPrepareJob(job) && job.metadata.labels?.[nodeLabel] === osd.hostname.slice(0, 63),
  );
  for (const job of osd.claims === undefined ? outdated : []) await removeJob(act, job);
  const isComplete = jobEnd(begun.job, "Complete") !== undefined;
  const report = isComplete ? wipeReportOf(await podsOfJob(act.live, begun.job)) : "nodeGone";
  await deleteStored(act.kube, Deployment, deployment);
  const mons = begun.goal === "remove" ? monsLeftWithout(world, subject) : [];
  const message = sayEnded(osd, begun.goal, report) + sayMonsLeft(namespace, osd, mons);
  act.tell({ type: "Normal", reason: "OSDDestroyed", message });
  return { type: "ending" };
}
