import {
  ConfigMap,
  Deployment,
  type KubeReader,
  Node,
  Pod,
  Service,
} from "../../../library/kube/index.ts";
import { daemonLetters } from "../../ceph/daemon-letters.ts";
import { parseMonEndpoints } from "../../ceph/mon-host.ts";
import { requestedMonPort } from "../../daemons/msgr2-only.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import { placementOf } from "../pods/placement.ts";
import { decideMons, type MonDecision, type ObservedMons } from "./decide.ts";
import { askedNetwork } from "./network/network.ts";
import {
  lastMonIndex,
  type MonObjects,
  type MonQuorum,
  type MonView,
  monViews,
} from "./observe.ts";
import { type BarredNodes, barredNodes } from "./placement/barred-nodes.ts";
import { keepsOffBy } from "./placement/kept-off.ts";
import { newMonIds } from "./placement/known.ts";
import { placeForMon } from "./placement/place.ts";
import { judgePlaces } from "./placement/placement-rules.ts";
import { zonesIn } from "./placement/zones.ts";
import { requestedClaim } from "./pod/claim.ts";
import { monQuorum } from "./quorum.ts";

/** The observed mons and the decision that follows. */
export interface MonPlan {
  /** Whether the objects come from the API server, not from a cache. */
  readonly isLive: boolean;
  readonly objects: MonObjects;
  /** Undefined while Ceph does not answer. */
  readonly quorum: MonQuorum | undefined;
  readonly views: readonly MonView[];
  readonly barred: BarredNodes;
  /** Undefined while Ceph does not answer: without a quorum nothing changes. */
  readonly decision: MonDecision | undefined;
  /** The facts behind the decision. */
  readonly seen: ObservedMons | undefined;
  /** The number of the last letter that was assigned to a mon; -1 before the first. */
  readonly lastIndex: number;
  /**
   * Whether mons allow others on their nodes: the spec permits it, or the successor of a mon can
   * only run on the same node.
   */
  readonly mayShare: boolean;
}

/**
 * Decides what to do about the mons. A cache may be stale, so every change to the set of mons is
 * decided again from the API server's objects and a new answer from Ceph. Objects that seem to be
 * missing are re-created only from the current endpoints. `mayChange`: the facts needed to create
 * mons are known.
 */
export async function planMons(
  world: World,
  act: Act,
  { mayChange }: { mayChange: boolean },
): Promise<MonPlan> {
  const { kube, live } = act;
  const objects = await objectsIn(world, act, kube);
  const seen = {
    objects,
    quorum: await monQuorum(world, act, { fresh: hasOtherPorts(world, objects) }),
    barred: await barredNodes(world, kube),
  };
  const plan = { isLive: false, ...decideFrom(world, seen, mayChange) };
  const isOld =
    !changes(plan.decision) && lacksObjects(plan) && !(await hasTheseEndpoints(world, act, plan));
  const hasWrongService = plan.views.some((mon) => mon.otherService !== undefined);
  if (!changes(plan.decision) && !isOld && !hasWrongService) return plan;
  const now = {
    objects: await objectsIn(world, act, live),
    quorum: await monQuorum(world, act, { fresh: true }),
    barred: seen.barred,
  };
  return { isLive: true, ...decideFrom(world, now, mayChange) };
}

/**
 * Whether mons are recorded with another port than the spec requests: then only the monmap shows
 * what they use now.
 */
function hasOtherPorts({ context }: World, { endpoints }: MonObjects): boolean {
  return parseMonEndpoints(endpoints?.data?.["data"] ?? "").some(
    ({ port }) => port !== requestedMonPort(context.spec),
  );
}

/** The pure part of `planMons`. */
export function decideFrom(
  world: World,
  { objects, quorum, barred }: Pick<MonPlan, "objects" | "quorum" | "barred">,
  mayChange: boolean,
): Omit<MonPlan, "isLive"> {
  const { spec } = world.context;
  const asked = askedNetwork(spec);
  const observed = monViews({
    objects,
    quorum,
    unmanaged: world.unmanaged,
    now: world.now,
    asked,
    zoneLabel: spec.mon.zoneLabel,
    externalIds: spec.mon.externalIds,
    claimsIn: (zone) => requestedClaim(spec, zone) !== undefined,
  });
  const { views, refuses } = judgePlaces(world.context, objects, world.pods, observed);
  const lastIndex = lastMonIndex(objects, views);
  const id = newMonIds(1, spec.mon.externalIds, lastIndex)[0] ?? daemonLetters(lastIndex + 1);
  const place = placeForMon({
    id,
    mons: views.filter((mon) => mon.isExternal !== true),
    nodes: objects.nodes,
    placement: placementOf(world.context, "mon"),
    allowMultiplePerNode: spec.mon.allowMultiplePerNode,
    asked,
    zones: zonesIn(world.context),
    wanted: spec.mon.count,
    refuses,
    keepsOff: keepsOffBy(world.context, objects, world.pods, views),
    barred,
  });
  const mayShare =
    spec.mon.allowMultiplePerNode ||
    ("nowhere" in place && place.wouldBeOnSameNode === true) ||
    shareForNow(views);
  const known = { objects, quorum, views, barred, lastIndex, mayShare };
  if (quorum === undefined || !mayChange) return { ...known, decision: undefined, seen: undefined };
  const { monFailover } = spec.healthCheck;
  const seen: ObservedMons = {
    mons: views,
    wanted: spec.mon.count,
    mayShareNodes: spec.mon.allowMultiplePerNode,
    isStretched: spec.mon.stretch !== undefined,
    now: world.now,
    quorumAgeMs: quorum.ageMs,
    failover: monFailover && {
      timeoutMs: monFailover.timeoutMs,
      drainDelayMs: monFailover.intervalMs,
    },
    next: { id, ...place },
  };
  return { ...known, decision: decideMons(seen), seen };
}

/** Whether a mon that has to leave still runs next to its successor. */
function shareForNow(views: readonly MonView[]): boolean {
  return views.some(
    (mon) =>
      mon.outdated === "sameNode" &&
      mon.hasDeployment &&
      views.some((other) => other !== mon && other.isMember && other.hostname === mon.hostname),
  );
}

async function objectsIn(world: World, act: Act, reader: KubeReader): Promise<MonObjects> {
  const { namespace } = world.context;
  const selection = { namespace, labels: { app: apps.mon, rook_cluster: namespace } };
  const isFromPass = reader === act.kube;
  const [endpoints, services, deployments, pods, nodes] = await Promise.all([
    reader.get(ConfigMap, { namespace, name: names.endpoints }),
    reader.list(Service, selection),
    isFromPass ? world.deployments : reader.list(Deployment, selection),
    isFromPass ? world.pods : reader.list(Pod, selection),
    isFromPass ? world.nodes : reader.list(Node),
  ]);
  return { endpoints, services, deployments, pods, nodes };
}

/** Whether this pass changes the set of mons. */
export function changes(decision: MonDecision | undefined): boolean {
  switch (decision?.type) {
    case "add":
    case "adopt":
    case "dismiss":
    case "leaveMap":
    case "clearAway":
      return true;
    case undefined:
    case "settled":
    case "awaitReturn":
    case "awaitJoin":
    case "noPlace":
    case "hold":
      return false;
  }
}

/** Whether a mon's Service or Deployment seems to be missing. */
function lacksObjects({ views }: MonPlan): boolean {
  const members = views.filter((mon) => mon.isMember);
  return (
    members.length === 0 ||
    members.some((mon) => !mon.hasDeployment || !(mon.hasService || mon.network?.onHost === true))
  );
}

async function hasTheseEndpoints(world: World, act: Act, { objects }: MonPlan): Promise<boolean> {
  const now = await act.live.get(ConfigMap, {
    namespace: world.context.namespace,
    name: names.endpoints,
  });
  return now?.data?.["data"] === objects.endpoints?.data?.["data"];
}
