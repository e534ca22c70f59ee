import {
  Deployment,
  deleteStored,
  isApplied,
  isLabelValue,
  isPartApplied,
  type Named,
  rejectionOf,
  type Stored,
  type Toleration,
} from "../../../library/kube/index.ts";
import { availabilitySince, isServing } from "../../daemons/daemon-state.ts";
import { type CephImage, imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { imagesFor, isDone, isUpdate } from "../../daemons/image/plan-versions.ts";
import { mapSomeAtOnce } from "../../daemons/in-portions.ts";
import { appOf } from "../../daemons/labels.ts";
import { labelled, named, onceFor } from "../../daemons/lookups.ts";
import { applier } from "../../daemons/names.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { nodeObjectName } from "../../daemons/pod/node-object-name.ts";
import { isReady, isSettled, readySince } from "../../daemons/pod/pods.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import { keepingUsersSecurity } from "../../daemons/pod/users-security.ts";
import { restartsOf, whyNotRestart } from "../../daemons/rollout/guards.ts";
import { daemonTrouble } from "../../daemons/trouble/daemon-trouble.ts";
import type { SettingFields } from "../../daemons/trouble/setting-fields.ts";
import { sayTroubles, type Trouble } from "../../daemons/trouble/trouble.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { apps } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done, doneFor, notYet, waiting } from "../for-steps/outcome.ts";
import type { ConditionReason } from "../for-steps/reasons.ts";
import type { DaemonInputs } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { updatedTypes } from "../pods/daemon-types.ts";
import { type AgentPlace, distinct } from "./agent-deployment.ts";
import { refusedBecause, sayLater, sayStarting } from "./explain.ts";

/** A helper that runs once on each node with daemons. */
export interface Agent {
  /** Value of the label `app`, with which the names of its Deployments start. */
  readonly app: string;
  /** Its name in messages, such as `crash collector`. */
  readonly what: string;
  readonly reason: Extract<ConditionReason, `Starting${string}Collectors` | "StartingExporters">;
  /** What a user sets if it must not run. */
  readonly disabledBy: string;
  readonly fields: SettingFields;
  readonly build: (context: DaemonContext, place: AgentPlace) => Named<Deployment>;
}

/** What all agents need. */
export interface AgentInputs {
  readonly daemons: DaemonInputs | undefined;
  readonly osdsAreDone: boolean;
}

/**
 * Ensures an agent on every node that runs a daemon, and removes all others. The first ones start
 * with the first OSD: earlier, they would slow down the creation of OSDs. One that runs restarts
 * only after the mons, mgrs and OSDs, and not while another daemon restarts.
 *
 * The operator waits for agents only while the cluster starts or is being updated, see `isAwaited`.
 * One that cannot run is only a remark: no data depends on it, so it never keeps a cluster from
 * Ready.
 */
export async function ensureAgents(
  world: World,
  act: Act,
  input: AgentInputs & { readonly agent: Agent; readonly isWanted: boolean },
): Promise<StepResult<never>> {
  const { daemons, agent } = input;
  if (daemons === undefined || world.ceph === undefined) return { outcome: notYet };
  const { context } = daemons;
  const wanted = input.isWanted ? hostsWithDaemons(world) : [];
  const current = world.deployments.filter((d) => appOf(d) === agent.app);
  // during an update, they would get the former image and restart again
  const isDue =
    input.osdsAreDone ||
    (!isUpdate(daemons.plan) && world.deployments.some((d) => appOf(d) === apps.osd));
  if (current.length === 0 && wanted.length > 0 && !isDue) return { outcome: notYet };
  const nameOn = (hostname: string) => nodeObjectName(agent.app, hostname);
  const tolerations = tolerationsOfDaemons(world);
  const nodeNames = nodeNamesIn(world);
  const imageToRun = imagesToRun(world, daemons);
  const places = wanted.map((hostname): Place => {
    const [found] = named(current, nameOn(hostname));
    const place = {
      hostname,
      nodeName: nodeNames.get(hostname) ?? hostname,
      image: imageToRun(found),
      tolerations,
    };
    return {
      hostname,
      found,
      deployment: keepingUsersSecurity(agent.build(context, place), found),
    };
  });
  const keep = new Set(wanted.map(nameOn));
  const [{ first, refusals, kept, restarted }] = await Promise.all([
    applyAgents(world, act, places, agent),
    ...current
      .filter(({ metadata: { name } }) => !keep.has(name) && !world.unmanaged.has(name))
      .map((surplus) => deleteStored(act.kube, Deployment, surplus)),
  ]);
  const late = places.filter(
    ({ hostname, found }) => restarted.has(hostname) || found === undefined || !isServing(found),
  );
  const troubles = new Map(
    late.map(({ hostname }) => [hostname, daemonTrouble(world, nameOn(hostname), agent.fields)]),
  );
  for (const [hostname, detail] of refusals)
    troubles.set(hostname, refusedBecause(detail, agent.disabledBy));
  for (const [hostname, trouble] of kept) troubles.set(hostname, trouble);
  const troubled = [...troubles].flatMap(([hostname, trouble]) =>
    trouble === undefined ? [] : [{ object: `the ${agent.what} on ${hostname}`, trouble }],
  );
  const remarks = sayTroubles(troubled, world.now);
  const isExpected = ({ hostname, found }: Place) =>
    restarted.has(hostname) ? isSettling(world) : isAwaited(world, found);
  const awaited = late.filter(
    (place) => troubles.get(place.hostname) === undefined && isExpected(place),
  );
  if (awaited.length === 0)
    return {
      outcome: done,
      findings: remarks.map(asRemark),
      ...(first === undefined ? {} : waitFor(world, agent, first, remarks)),
    };
  return {
    outcome: waiting(
      agent.reason,
      sayStarting(agent.what, wanted.length - late.length, wanted.length, remarks),
    ),
  };
}

/** A node that gets an agent, with the agent's current and wanted Deployment. */
interface Place {
  readonly hostname: string;
  readonly found: Stored<Deployment> | undefined;
  readonly deployment: Named<Deployment>;
}

/** The result of applying the Deployments of agents. */
interface Applied {
  /** The type of daemons that restarts first. Until then, agents that run stay as they are. */
  readonly first: string | undefined;
  /** Errors of the API server, by node. */
  readonly refusals: ReadonlyMap<string, string>;
  /** Why agents keep their present Pods although it is their turn, by node. */
  readonly kept: ReadonlyMap<string, Trouble>;
  /** The nodes whose agents now restart. */
  readonly restarted: ReadonlySet<string>;
}

async function applyAgents(
  world: World,
  act: Act,
  places: readonly Place[],
  { fields }: Agent,
): Promise<Applied> {
  const running = places.filter(
    (place) => isRestart(place) && !world.unmanaged.has(place.deployment.metadata.name),
  );
  const changes = running.map(({ hostname, deployment, found }) => ({
    daemon: hostname,
    wanted: deployment,
    found,
  }));
  const { obstacles } = await whyNotRestart(await restartsOf(world, act, changes, fields), {
    world,
    act,
    occasion: "agent",
    earlier: act.restarts,
    changeKey: () => "the same change",
  });
  const kept = new Map<string, Trouble>();
  for (const [hostname, obstacle] of obstacles)
    if (obstacle.type === "refused") kept.set(hostname, obstacle.trouble);
  const waits = [...obstacles.values()].some(
    (each) => each.type === "held" && each.held.why.type === "notItsTurn",
  );
  const first = waits ? (await act.restarts())?.type : undefined;
  const refusals = new Map<string, string>();
  const restarted = new Set<string>();
  const apply = async (place: Place): Promise<void> => {
    const { hostname, found, deployment } = place;
    if (obstacles.has(hostname) || (found !== undefined && isApplied(deployment, found, applier)))
      return;
    let version: string | undefined;
    const why = await rejectionOf(async () => {
      // a Deployment's selector is immutable, and that of Rook differs if the user chose another
      // node label for hostnames
      if (found !== undefined && !isPartApplied(deployment, found, ["spec", "selector"], applier))
        await deleteStored(act.kube, Deployment, found);
      else version = (await act.apply(Deployment, deployment)).metadata.resourceVersion;
    });
    if (why !== undefined) refusals.set(hostname, why);
    else if (running.includes(place) && version !== found?.metadata.resourceVersion)
      restarted.add(hostname);
  };
  await mapSomeAtOnce(places, apply);
  return { first, refusals, kept, restarted };
}

/**
 * The result while agents wait for the restart of daemons of another type. Like the restart of the
 * agents, it is a part of an update.
 */
function waitFor(
  world: World,
  { what, reason }: Agent,
  first: string,
  remarks: readonly string[],
): StepResult<never> {
  const later = sayLater(what, first);
  // the steps before report their own daemons, unless the last one came back during this pass
  if (updatedTypes.some(({ type }) => type === first))
    return { outcome: { ...notYet, otherwise: { reason, message: later } } };
  // not every end of an earlier restart triggers a pass
  return isSettling(world)
    ? { outcome: waiting(reason, later, recheck.slowWork) }
    : { outcome: doneFor(recheck.slowWork), findings: [...remarks, later].map(asRemark) };
}

/** Whether applying the Deployment would replace the Pod of an agent that runs. */
function isRestart({ found, deployment }: Place): boolean {
  if (found === undefined || !isSettled(found, false)) return false;
  return !["template", "selector"].every((part) =>
    isPartApplied(deployment, found, ["spec", part], applier),
  );
}

/** The image for the agent: it updates last, after all mons, mgrs and OSDs. */
function imagesToRun(
  { ceph, unmanaged }: World,
  { plan, image }: DaemonInputs,
): (found: Deployment | undefined) => CephImage {
  const imageOf = imagesFor(plan, "rest", isDone(plan, ceph?.versions, unmanaged));
  return (found) => imageOf(found && imageOfDeployment(found)) ?? image;
}

/** The names of nodes for a label, by hostname. A name that is too long is left out. */
function nodeNamesIn({ nodes }: World): ReadonlyMap<string, string> {
  return new Map(
    nodes
      .map((node) => [hostnameOf(node), node.metadata.name] as const)
      .filter(([, name]) => isLabelValue(name)),
  );
}

function hostsWithDaemons(world: World): string[] {
  const nodeNames = new Set(
    world.pods
      .filter((pod) => pod.metadata.labels?.["ceph_daemon_type"] !== undefined)
      .flatMap((pod) => pod.spec?.nodeName ?? []),
  );
  return world.nodes
    .filter((node) => nodeNames.has(node.metadata.name))
    .map(hostnameOf)
    .sort();
}

/**
 * The tolerations of all daemons, without those that have `tolerationSeconds`: these only say when
 * a daemon leaves a node.
 */
function tolerationsOfDaemons({ deployments }: World): Toleration[] {
  const all = deployments
    .filter(({ metadata }) => metadata.labels?.["ceph_daemon_type"] !== undefined)
    .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
    .flatMap(({ spec }) => spec?.template.spec?.tolerations ?? [])
    .filter(({ tolerationSeconds }) => tolerationSeconds === undefined);
  return distinct(all);
}

/**
 * Milliseconds after the start of a mon, mgr or OSD in which the agents that start after it count
 * as part of the same start or update.
 */
const settlingMs = 60_000;

/**
 * Milliseconds in which Kubernetes reports for the first time that a new Deployment is not
 * available.
 */
const reportedWithinMs = 5000;

/**
 * Whether the cluster waits for an agent that does not run: only while it comes up for the first
 * time, or while it is being updated, which the agents end. An agent that restarts for any other
 * reason does not change Ready. `found` is the agent's Deployment.
 */
export function isAwaited(
  { pods, now }: Pick<World, "pods" | "now">,
  found: Stored<Deployment> | undefined,
): boolean {
  return (
    isSettling({ pods, now }) &&
    (found === undefined || !hasEverRun(found) || (found.metadata.generation ?? 1) > 1)
  );
}

/** Whether a mon, mgr or OSD has just started. */
export function isSettling({ pods, now }: Pick<World, "pods" | "now">): boolean {
  return now - lastStartIn(pods) < settlingMs;
}

const lastStartIn = onceFor((pods: World["pods"]) =>
  updatedTypes
    .flatMap(({ app }) => labelled(pods, "app", app))
    .filter(isReady)
    .reduce(
      (last, pod) => (readySince(pod) > last ? readySince(pod) : last),
      Number.NEGATIVE_INFINITY,
    ),
);

/** Whether a Deployment has been available: then its condition has changed since its creation. */
function hasEverRun(found: Stored<Deployment>): boolean {
  const since = availabilitySince(found) ?? 0;
  return since - Date.parse(found.metadata.creationTimestamp) > reportedWithinMs;
}
