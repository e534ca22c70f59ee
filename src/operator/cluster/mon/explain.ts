import type { IpFamily, Pod } from "../../../library/kube/index.ts";
import { reconnectMs } from "../../ceph/commands/mon.ts";
import { appOf, doNotReconcileLabel } from "../../daemons/labels.ts";
import { monIpAnnotation } from "../../daemons/names.ts";
import { isAsleep } from "../../daemons/pod/asleep.ts";
import { isReady, timeOfDay, youngest } from "../../daemons/pod/pods.ts";
import { countVoters, doesMajorityRun } from "../../daemons/quorum.ts";
import { sayMoving, sayProgress } from "../../daemons/rollout/explain.ts";
import type { Rollout } from "../../daemons/rollout/roll-out.ts";
import { daemonTrouble } from "../../daemons/trouble/daemon-trouble.ts";
import { rejectionTrouble } from "../../daemons/trouble/rejection-trouble.ts";
import {
  sayTrouble,
  sayTroubles,
  type Trouble,
  type Troubled,
} from "../../daemons/trouble/trouble.ts";
import { apps, names } from "../for-steps/names.ts";
import type { PlacedMon } from "../for-steps/placed-mon.ts";
import { judgeQuorumInPass } from "../for-steps/quorum.ts";
import type { World } from "../for-steps/world.ts";
import { monType } from "../pods/daemon-types.ts";
import { type HoldReason, isRemoved, lostAt, makingRoom } from "./decide.ts";
import type { DifferingMon } from "./differences.ts";
import type { MonHold } from "./hold.ts";
import { asRequested, sayOutdated, sayWayOut } from "./network/explain-network.ts";
import { askedNetwork } from "./network/network.ts";
import { isOnlyOutdated, type MonOut, type MonView, podOfMon } from "./observe.ts";
import type { BarredNode } from "./placement/barred-nodes.ts";
import { ruleOfRefusals, sayInTheWay, sayRuleInTheWay } from "./placement/explain-in-the-way.ts";
import { fieldOfMisplaced, monFields, sayMisplaced } from "./placement/explain-placement.ts";
import type { RefusingNode } from "./placement/place.ts";
import { mostNodesNamed, sayBarredNodes, sayNodes } from "./placement/say-nodes.ts";
import type { MonPlan } from "./plan.ts";
import { explainMonExit, storeAnswerOf } from "./pod/explain-exit.ts";

/** Milliseconds that mons with running Pods get to form a quorum. */
const patienceMs = 15_000;

/** Milliseconds for which a mon may be out of quorum after its restart, before it is a worry. */
const restartMs = 120_000;

/** Why the operator changes no mon in this pass. */
export type MonsFact =
  /**
   * `fit`: number of nodes that can take a mon; `zones`: those that `mon.zones` requires for the
   * next mon; `withoutAddress`: nodes that cannot take one because they have no address of the
   * family.
   */
  | {
      readonly type: "tooFewNodes";
      readonly count: number;
      readonly fit: number;
      readonly zones: readonly string[];
      readonly nodes: number;
      readonly withoutAddress: readonly string[];
      readonly family: IpFamily;
      readonly barred: readonly BarredNode[];
    }
  /** Another CephCluster has just pinned a mon to the node that a new mon was to take. */
  | { readonly type: "nodeTaken" }
  /** Another client has just changed the ConfigMap with the mons' endpoints. */
  | { readonly type: "endpointsChanged" }
  /**
   * Another client has just changed Deployments of mons, and the operator has to stop some of these
   * mons.
   */
  | { readonly type: "deploymentsChanged" }
  /** The spec or the nodes would give two mons one address. */
  | {
      readonly type: "sharedAddress";
      readonly mons: readonly [PlacedMon, PlacedMon];
      readonly address: string;
    }
  /** On the host network: the node has no address of the family. */
  | {
      readonly type: "nodeWithoutAddress";
      readonly id: string;
      readonly hostname: string;
      readonly family: IpFamily;
    }
  /** On the Pod network: the mon's Service has no cluster IP. */
  | { readonly type: "serviceWithoutAddress"; readonly id: string }
  /** The API server has not let the operator read or change the EndpointSlices of this Service. */
  | { readonly type: "activeMonsOutdated"; readonly service: string; readonly words: string };

/** Renders a fact as a sentence. */
export function explainMons(fact: MonsFact): string {
  switch (fact.type) {
    case "tooFewNodes": {
      if (fact.zones.length > 0 && fact.fit >= fact.count)
        return `mon.zones requires the next mon in zone ${fact.zones.join(" or ")}, but no node there can take one; add nodes there, or change mon.zones`;
      const named = fact.withoutAddress.slice(0, mostNodesNamed).join(", ");
      const address =
        named === ""
          ? ""
          : `give ${named} an ${fact.family} address (or name one in annotation ${monIpAnnotation}), `;
      const other = fact.family === "IPv4" ? "IPv6" : "IPv4";
      const family =
        fact.fit === 0 && named !== ""
          ? `if the nodes have only ${other} addresses, set spec.network.ipFamily to ${other}; otherwise `
          : "";
      const lack = `mon.count is ${fact.count}, but only ${fact.fit} of ${fact.nodes} nodes can take a mon`;
      if (fact.barred.length > 0)
        return `${lack}: ${sayBarredNodes(fact.barred)}; ${address}add nodes, or lower mon.count`;
      return `${lack}; ${family}${address}add nodes, lower mon.count, or set mon.allowMultiplePerNode (not for production)`;
    }
    case "nodeTaken":
      return "Another CephCluster just took the node of a new mon; the operator chooses again";
    case "endpointsChanged":
      return `ConfigMap ${names.endpoints} was just changed by another client`;
    case "deploymentsChanged":
      return "Another client just changed the Deployments of mons; the operator reads them again before it stops a mon";
    case "sharedAddress":
      return `${fact.mons.map(nameMon).join(" and ")} would have the same address ${fact.address}; give each node a different address (its InternalIP, or its annotation ${monIpAnnotation})`;
    case "nodeWithoutAddress":
      return `node ${fact.hostname} has no ${fact.family} address for mon ${fact.id}; name one in its annotation ${monIpAnnotation}`;
    case "serviceWithoutAddress":
      return `Service ${names.mon(fact.id)} has no cluster IP`;
    case "activeMonsOutdated":
      return `If Rook has left EndpointSlices for the DNS name ${fact.service}, they may list former mons, because the operator cannot update them: ${fact.words}; clients can use ConfigMap ${names.endpoints} instead`;
  }
}

/**
 * A mon whose Service the API server rejects with this message. Without a Service it gets no
 * address.
 */
export function explainRejectedService(id: string, family: IpFamily, message: string): Troubled {
  const object = `Service ${names.mon(id)}`;
  if (message.includes("failed to allocate IP")) {
    const help =
      "a mon cannot change its address, so delete the Service that has taken it, or add it to Kubernetes' range for Services";
    return { object, trouble: { ...rejectionTrouble(message), help } };
  }
  if (!message.includes("ipFamilies")) return { object, trouble: rejectionTrouble(message) };
  const trouble: Trouble = {
    what: "gets no address",
    since: undefined,
    detail: `Kubernetes assigns no ${family} addresses to Services here`,
    help: "set spec.network.ipFamily to a family that it assigns",
  };
  return { object: `mon ${id}`, trouble };
}

/**
 * A mon whose Service and endpoints disagree, while neither the monmap nor its Deployment shows
 * which is right.
 */
export function explainAddressInDoubt(id: string): Troubled {
  const trouble: Trouble = {
    what: `has another address than ConfigMap ${names.endpoints} lists for its mon`,
    since: undefined,
    help: "if a backup tool has restored the Service, delete it, and the operator creates it with the listed address; otherwise correct the ConfigMap",
  };
  return { object: `Service ${names.mon(id)}`, trouble };
}

/** What the step of the mons found and did. */
export interface MonFindings {
  readonly world: World;
  readonly plan: MonPlan;
  readonly placed: readonly PlacedMon[];
  readonly rollout: Rollout<MonHold>;
  readonly differing: readonly DifferingMon[];
}

/**
 * For a healthy mon that has to move while no node can take its successor; undefined without such a
 * mon.
 */
export function sayStranded({ context }: World, plan: MonPlan): string | undefined {
  const { decision, views } = plan;
  if (decision?.type !== "noPlace") return undefined;
  const mon = views.find(
    ({ id, out, outdated }) => id === decision.instead && (out ?? outdated) === undefined,
  );
  if (mon?.misplaced === undefined) return undefined;
  const fields = monFields(context);
  const stays = `${nameMon(mon)} keeps running there, although its node ${sayMisplaced(mon.misplaced, fields)}`;
  const inTheWay = sayInTheWay(context, plan.seen, mon);
  if (inTheWay !== undefined) return `${stays}; ${inTheWay}`;
  const field = fieldOfMisplaced(mon.misplaced, fields);
  const remedy =
    field === "mon.allowMultiplePerNode"
      ? "set it, add a node, or lower mon.count"
      : `change ${field}, or provide a node that it allows`;
  return `${stays}; no node can take a new mon: ${sayNodes(decision.nodes, fields)}; ${remedy}`;
}

/** For a mon that joins, instead of `lost` or in addition to the others. */
export function sayJoining(
  { world, plan, placed }: MonFindings,
  id: string,
  lost: MonView | undefined,
): string {
  const joins = `${nameMon(placed.find((mon) => mon.id === id) ?? { id })} ${troubleOf(world, plan, id) ?? "is joining"}`;
  if (lost !== undefined) return `${sayReplacing(world, lost)}; ${joins}`;
  return `Adding a mon: ${countOf(plan, placed)} in quorum, ${world.context.spec.mon.count} wanted; ${joins}`;
}

/** Which mon the operator replaces, and why. */
export function sayReplacing(world: World, mon: MonView): string {
  return `Replacing ${nameMon(mon)}: ${whyReplaced(world, mon)}`;
}

/** For a new mon that no node can take: the successor of `lost`, or an additional one. */
export function sayNoPlace(
  { world, plan }: MonFindings,
  lost: MonView | undefined,
  nodes: readonly RefusingNode[],
): string {
  const { spec } = world.context;
  const fields = monFields(world.context);
  const refusals = sayNodes(nodes, fields);
  const rule = ruleOfRefusals(nodes, fields);
  if (lost === undefined) {
    const remedy =
      rule === undefined
        ? "add nodes, lower mon.count, or set mon.allowMultiplePerNode (not for production)"
        : `add nodes that ${rule} allows, or lower mon.count`;
    return `mon.count is ${spec.mon.count}, but no node can take another mon: ${refusals}; ${remedy}`;
  }
  const inTheWay = sayInTheWay(world.context, plan.seen, lost);
  if (inTheWay !== undefined) return `${sayReplacing(world, lost)}; ${inTheWay}`;
  if (isOnlyOutdated(lost))
    return `${sayReplacing(world, lost)}; no node can take the new mon: ${refusals}; ${sayWayOut(lost, askedNetwork(spec), nodes)}`;
  const node = rule === undefined ? "a node" : `a node that ${rule} allows`;
  return `Replacing ${nameMon(lost)}: ${whyLost(lost)}; no node can take a new mon: ${refusals}; add ${node}, or bring ${lost.hostname ?? "its node"} back`;
}

/** For mons that only the monmap lists. */
export function sayAdopted(ids: readonly string[]): string {
  return `mon ${ids.join(", ")} is in the monmap and needed; the operator adds it to ConfigMap ${names.endpoints}`;
}

type Removal = Extract<
  NonNullable<MonPlan["decision"]>,
  { type: "dismiss" | "leaveMap" | "clearAway" | "hold" }
>;

/** How far the removal of a mon is. */
export function sayRemoving({ world, plan }: MonFindings, removal: Removal): string {
  const mon = nameMon(plan.views.find(({ id }) => id === removal.id));
  switch (removal.type) {
    case "dismiss":
      return `Removing ${mon}: ${whyGoes(world, plan, removal.id)}`;
    case "leaveMap":
      return `Removing ${mon}: it is leaving the monmap`;
    case "clearAway":
      return `Removing ${mon}: deleting its Deployment and Service`;
    case "hold":
      return `Cannot remove ${mon} yet: ${sayHold(removal.why)}`;
  }
}

/** For mons that have stopped, although Ceph still counts them in its quorum. */
export function sayEnded(world: World, ended: readonly MonView[]): string {
  return `Starting mons: ${ended.map((mon) => `${nameMon(mon)} ${endOf(world, mon)}`).join("; ")}`;
}

/** The trouble of the `daemon` for which an update waits; undefined if its Pod shows none. */
export function sayAwaited({ world, plan }: MonFindings, daemon: string): string | undefined {
  const mon = plan.views.find(({ id }) => `mon.${id}` === daemon);
  const trouble = mon && troubleOfPod(world, mon.id);
  return trouble && `${nameMon(mon)} ${sayTrouble(trouble, world.now)}`;
}

/** `mon b on node2` */
export function nameMon(
  mon: { readonly id: string; readonly hostname?: string | undefined } | undefined,
): string {
  return mon === undefined
    ? "a mon"
    : `mon ${mon.id}${mon.hostname === undefined ? "" : ` on ${mon.hostname}`}`;
}

/** For a mon that the operator removes before its successor starts. */
export function sayMakesWay({ world, plan }: MonFindings, mon: MonView | undefined): string {
  const rule = mon && sayRuleInTheWay(world.context, plan.seen, mon);
  if (mon !== undefined && rule !== undefined)
    return `${sayReplacing(world, mon)}; the operator first removes it from the monmap, because ${rule}`;
  if (mon?.isRequested === true)
    return `Replacing ${nameMon(mon)}: ${asRequested}; the operator first removes it from the monmap, because the new mon on its node needs its ports`;
  const why = mon === undefined ? "" : `${whyLost(mon)}; `;
  return `Replacing ${nameMon(mon)}: ${why}the operator first removes it from the monmap, because the new mon on its node reuses its address`;
}

/** The state of a mon that is not in quorum; follows `is`. */
export function sayOut({ since, pod }: MonOut): string {
  switch (pod) {
    case "ready":
      // Ceph gives the quorum's age in whole seconds, so `since` differs from pass to pass
      return "running but not in quorum";
    case "notReady":
      return `not ready (since ${timeOfDay(since)})`;
    case "none":
      return "without a Pod";
  }
}

function sayHold(reason: HoldReason): string {
  const risk = "may be joining, and removing it now could cost the quorum";
  switch (reason.type) {
    case "missing":
      return `mon ${reason.ids.join(", ")} is not in quorum`;
    case "noneToSpare":
      return "removing it would leave fewer than mon.count mons";
    case "youngQuorum":
      return `clients may know no other mon, and need up to ${reconnectMs / 1000} s after an election to learn of the others`;
    case "mayJoin":
      return `it is running and ${risk}`;
    case "overdue": {
      const where = reason.hostname === undefined ? "" : ` on ${reason.hostname}`;
      const end = `the operator treats it as stopped from ${timeOfDay(reason.endsAt)} on`;
      return `its Pod ${reason.pod}${where} should have stopped but still exists; it ${risk}; ${end}`;
    }
  }
}

/** Why the operator must not stop a mon to update its Pod. */
export function sayMonHold(hold: MonHold): string {
  switch (hold.type) {
    case "endpointsLack":
      return "the endpoints do not list all mons yet";
    case "monChanges":
      return `mon ${hold.id} is joining or leaving`;
    case "missing":
      return `mon ${hold.ids.join(", ")} is not in quorum`;
    case "silent":
      return "Ceph does not answer";
    case "refused":
      return `Ceph says that it is not ok to stop: ${hold.words}`;
  }
}

function whyGoes(world: World, { views }: MonPlan, id: string): string {
  const mon = views.find((each) => each.id === id);
  const { out } = mon ?? {};
  if (mon !== undefined && isRemoved(views, mon)) return "the monmap lacks it, and has a later mon";
  if (mon !== undefined && out === undefined && (mon.outdated ?? mon.misplaced) !== undefined)
    return whyReplaced(world, mon);
  const serving = views.filter((mon) => mon.isMember && mon.isInQuorum).length;
  return `${out === undefined ? "" : `${sayOut(out)}, and ${serving} others are in quorum; `}mon.count is ${world.context.spec.mon.count}`;
}

function endOf(world: World, mon: MonView): string {
  const trouble = troubleOfPod(world, mon.id);
  return `${trouble === undefined ? `is not running${whereOf(mon)}` : sayTrouble(trouble, world.now)}; Ceph has not noticed yet`;
}

const whereOf = ({ node }: MonView): string =>
  node === "gone" ? ", its node is gone" : node === "notReady" ? ", its node is not ready" : "";

/** For a mon on the host network whose node has a new address: Ceph still uses the old one. */
const sayMoved = ({ address, hostname, movedTo }: MonView): string =>
  `the monmap lists it at ${address ?? ""}, but ${hostname ?? "its node"} now has ${movedTo ?? ""}`;

function whyReplaced({ context }: World, mon: MonView): string {
  if (isOnlyOutdated(mon)) return sayOutdated(mon, askedNetwork(context.spec));
  return mon.misplaced === undefined || mon.out !== undefined
    ? whyLost(mon)
    : `its node ${sayMisplaced(mon.misplaced, monFields(context))}`;
}

function whyLost(mon: MonView): string {
  const node =
    mon.node === "gone"
      ? `node ${mon.hostname ?? ""} is gone`
      : mon.node === "notReady"
        ? `node ${mon.hostname ?? ""} is not ready`
        : "";
  const moved = mon.movedTo === undefined ? "" : sayMoved(mon);
  return [mon.out === undefined ? "out of quorum" : sayOut(mon.out), node, moved]
    .filter((each) => each !== "")
    .join(", ");
}

function countOf({ views }: MonPlan, placed: readonly PlacedMon[]): string {
  return `${views.filter((mon) => mon.isMember && mon.isInQuorum).length} of ${placed.length}`;
}

function sayCount({ world, plan, placed }: MonFindings): string {
  const isKnown = plan.quorum !== undefined || judgeQuorumInPass(world) === "lost";
  if (isKnown) return `${countOf(plan, placed)} in quorum`;
  return `${countVoters(world).running} of ${placed.length} running, quorum unknown`;
}

/** How many mons are in quorum and updated, and what keeps each of the others. */
export function sayMons(findings: MonFindings): string {
  const { plan, rollout } = findings;
  const troubles = sayAway(findings);
  const count = sayCount(findings);
  const head =
    rollout.progress === undefined
      ? `Starting mons: ${count}`
      : `Updating mons: ${sayProgress(rollout.progress)}, ${count}`;
  // without an answer, the roll-out waits for all mons, although it has changed none
  const isMoving = rollout.progress !== undefined && plan.quorum !== undefined;
  const moving = isMoving && troubles.length === 0 ? sayMoving(rollout) : "";
  return [head, ...troubles, ...(moving === "" ? [] : [moving])].join("; ");
}

/**
 * What keeps mons out of quorum. Those whose Pods have the same trouble share a sentence, unless
 * one is going to be replaced.
 */
function sayAway(findings: MonFindings): string[] {
  const { world, plan, placed } = findings;
  const shared: Troubled[] = [];
  const single: string[] = [];
  const wanted = placed.flatMap(({ id }) => plan.views.find((each) => each.id === id) ?? []);
  // a mon that is being removed has a vote until it has left the monmap
  const leaving = plan.views.filter((mon) => !mon.isMember && mon.hasDeployment);
  for (const mon of plan.quorum === undefined ? [...wanted, ...leaving] : wanted) {
    // a mon that is stopped for its successor stays until that one is in quorum, however long
    const hasSuccessor = makingRoom(plan.views, placed, plan.seen).includes(mon.id);
    const at = plan.seen === undefined || hasSuccessor ? undefined : lostAt(plan.seen, mon);
    const next =
      at === undefined || at <= world.now || isRestarting(findings, mon)
        ? ""
        : `; mon ${mon.id} will be replaced ${sayWhen(mon, at, world.now)} unless it comes back`;
    const trouble = troubleOfPod(world, mon.id, placed);
    const words = troubleOf(world, plan, mon.id);
    const hasOwnStory = next !== "" || mon.isUnmanaged || mon.movedTo !== undefined;
    if (trouble !== undefined && !hasOwnStory) shared.push({ object: nameMon(mon), trouble });
    else if (words !== undefined) single.push(`${nameMon(mon)} ${words}${next}`);
  }
  return [...sayTroubles(shared, world.now, placed.length), ...single];
}

/** Whether the operator has just restarted the mon, and nothing suggests that it will stay away. */
function isRestarting({ world, rollout }: MonFindings, { id, node, out }: MonView): boolean {
  const isBeingChanged = rollout.progress !== undefined && rollout.moving.includes(`mon.${id}`);
  const hasJustLeft = out !== undefined && world.now - out.since < restartMs;
  const canStart = node === "takesPods" && troubleOfPod(world, id) === undefined;
  return isBeingChanged && hasJustLeft && canStart;
}

/**
 * When a mon counts as lost. Only a Pod that is not ready gives a time that is the same in every
 * pass: Ceph gives the age of its quorum in whole seconds.
 */
function sayWhen({ out }: MonView, at: number, now: number): string {
  if (out?.pod === "notReady" && out.mayHaveServedUntil === undefined) return `at ${timeOfDay(at)}`;
  return `within ${Math.ceil((at - now) / 60_000)} min`;
}

/** The remedy for a mon's store also covers those of the mons in `among`. */
function troubleOfPod(
  world: World,
  id: string,
  among: readonly { readonly id: string }[] = [{ id }],
): Trouble | undefined {
  const of = (mon: string) => daemonTrouble(world, names.mon(mon), monType.fields);
  const trouble = of(id);
  const all = among.flatMap((mon) => of(mon.id) ?? []);
  return trouble && explainMonExit(trouble, all);
}

/**
 * What keeps a mon out of quorum; undefined if it is in quorum, or while there is no quorum that
 * could report it.
 */
function troubleOf(world: World, { views, quorum }: MonPlan, id: string): string | undefined {
  const mon = views.find((each) => each.id === id);
  const pod = podOfMon(world.pods, id);
  const trouble = troubleOfPod(world, id);
  const sleeps = world.deployments.some(
    (each) => each.metadata.name === names.mon(id) && isAsleep(each),
  );
  const left =
    mon?.isUnmanaged === true && mon.out !== undefined && !sleeps
      ? `is not reconciled (label ${doNotReconcileLabel})`
      : undefined;
  const node = mon === undefined ? "" : whereOf(mon);
  if (left !== undefined) return left;
  if (mon?.movedTo !== undefined && mon.out !== undefined) return `cannot serve: ${sayMoved(mon)}`;
  if (trouble !== undefined) return sayTrouble(trouble, world.now);
  if (quorum === undefined || quorum.inQuorum.size === 0 || mon?.out === undefined)
    return undefined;
  if (!mon.isInMap) return sayLateJoin(world, mon.out, pod);
  return pod === undefined ? `has no Pod${node}` : `is ${sayOut(mon.out)}${node}`;
}

/** For a new mon that runs, and should have joined by now; undefined for any other. */
function sayLateJoin(world: World, out: MonOut, pod: Pod | undefined): string | undefined {
  if (pod === undefined || out.pod !== "ready" || world.now - out.since < restartMs)
    return undefined;
  const log = `kubectl logs -n ${world.context.namespace} ${pod.metadata.name}`;
  return `is running but has not joined the quorum; check that its node and the other mons reach each other on ports 3300 and 6789: ${log}`;
}

/** If a majority has been running for a while, no mon's trouble explains why Ceph is silent. */
function saySilent(world: World): string {
  const since = youngest(world.pods.filter((pod) => appOf(pod) === apps.mon && isReady(pod)));
  const isExplained = !doesMajorityRun(countVoters(world));
  if (isExplained || since === undefined || world.now - since < patienceMs) return "";
  return `; their Pods have been running since ${timeOfDay(since)}, but Ceph does not answer in time; check the load on their nodes and disks, and that mons and operator can reach the mons on ports 3300 and 6789: kubectl logs -n ${world.context.namespace} -l app=${apps.mon}`;
}

/** The progress while Ceph does not answer. */
export function sayUnanswered(findings: MonFindings): string {
  return `${sayMons(findings)}${saySilent(findings.world)}`;
}

/** For mons that have been away for long, and without which there is no majority. */
export function sayMajorityLost(findings: MonFindings, gone: readonly MonView[]): string {
  // the progress already has the remedy for a store, and describes a mon whose node has a new
  // address
  const others = gone.filter(
    ({ id }) => storeAnswerOf(troubleOfPod(findings.world, id)) === undefined,
  );
  if (others.length === 0) return sayUnanswered(findings);
  const whom = others.flatMap((mon) =>
    mon.movedTo === undefined ? [`${nameMon(mon)} is ${whyLost(mon)}`] : [],
  );
  return [
    sayUnanswered(findings),
    ...whom,
    `no mon can be replaced without a majority: ${sayRescue(gone, findings.world.context.namespace)}`,
  ].join("; ");
}

/** For mons whose quorum does not know the key in Kubernetes. */
export const keyIsRefused = `The mons refuse the admin key in Secret ${names.identity}, as after a restore of etcd from before a rotation; to get their present keys, run jackdaw recover`;

/** For a pass during which the quorum answered only once. */
export const quorumIsChanging = "Starting mons: the quorum is changing";

/** How the user can restore a majority. */
function sayRescue(gone: readonly MonView[], namespace: string): string {
  const moved = gone.flatMap(({ movedTo, hostname, address }) =>
    movedTo === undefined ? [] : [`${address ?? ""} on ${hostname ?? ""}`],
  );
  if (moved.length === 0)
    return `bring them back, or restore the quorum from a remaining mon (jackdaw recover -n ${namespace}, or kubectl rook-ceph -n ${namespace} mons restore-quorum)`;
  return `add the former addresses next to the new ones (ip address add: ${moved.join(", ")}) and restart Ceph's Pods; once Ready is True, remove the former address and restart the mon, one node at a time: the operator then replaces it`;
}
