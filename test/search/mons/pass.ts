// One pass of the mons' steps. All decisions and messages are the operator's. Only the order of the
// writes is repeated here, from `placeMons` and `ensureMons`.

import { daemonIndex } from "../../../src/operator/ceph/daemon-letters.ts";
import type { Outcome } from "../../../src/operator/cluster/for-steps/outcome.ts";
import type { World } from "../../../src/operator/cluster/for-steps/world.ts";
import { makingRoom } from "../../../src/operator/cluster/mon/decide.ts";
import { resultOfMons } from "../../../src/operator/cluster/mon/decide-outcome.ts";
import { holdOf } from "../../../src/operator/cluster/mon/hold.ts";
import { membersOf } from "../../../src/operator/cluster/mon/members.ts";
import { decideFrom, type MonPlan } from "../../../src/operator/cluster/mon/plan.ts";
import { buildObjects, buildQuorum, context, now, placeMon } from "./objects.ts";
import {
  changeMon,
  encodeCluster,
  type Mon,
  nameMon,
  nameNode,
  planMon,
  type State,
} from "./state.ts";

/** A CephCluster and an answer of Ceph. The steps read neither the spec nor the mons from these. */
export type Backdrop = Required<Pick<World, "cluster" | "ceph">>;

/** One request that changes Kubernetes or Ceph. */
export interface Write {
  readonly label: string;
  readonly apply: (state: State) => State;
  /** If the API server rejects it, the pass goes on with the next write. */
  readonly mayBeSkipped?: true;
}

interface Decided {
  readonly world: World;
  readonly plan: MonPlan;
  /** The mons that the endpoints are to list. */
  readonly members: readonly Mon[];
}

function decide(backdrop: Backdrop, state: State, isAnswered: boolean): Decided {
  const objects = buildObjects(state);
  const spec = {
    ...context.spec,
    mon: { ...context.spec.mon, count: state.count },
    network: { ...context.spec.network, hostNetwork: state.wantsHost },
  };
  const cluster = { ...backdrop.cluster, spec: { mon: { count: state.count } } };
  const world: World = {
    ...objects,
    ...(isAnswered ? { ceph: backdrop.ceph } : { isSilenceLong: true }),
    now,
    object: cluster,
    cluster,
    operatorNamespace: context.operatorNamespace,
    context: { ...context, spec },
    jobs: [],
    warnings: new Map(),
    unmanaged: new Set(),
    deviceIntervalMs: 0,
    daemonTypes: [],
  };
  const quorum = isAnswered ? buildQuorum(state) : undefined;
  const plan = { isLive: true, ...decideFrom(world, { objects, quorum, barred: new Map() }, true) };
  const members = membersOf(world, plan).map(({ id, hostname }) => {
    const index = daemonIndex(id);
    const found = state.mons.find((mon) => mon.index === index);
    if (found?.isMember || found?.isInMap) return found;
    const node = state.nodes.findIndex((_, each) => nameNode(each) === hostname);
    return { ...(found ?? planMon({ index, node, isOnHost: state.wantsHost })), node };
  });
  return { world, plan, members };
}

// states that differ only in the faults that are left have the same passes
const knownWrites = new Map<string, readonly Write[]>();

/** The writes of a pass in their order; none if it has nothing to do. */
export function listWrites(
  backdrop: Backdrop,
  state: State,
  isAnswered: boolean,
): readonly Write[] {
  return knownWrites.getOrInsertComputed(`${encodeCluster(state)} ${isAnswered}`, () => {
    const decided = decide(backdrop, state, isAnswered);
    return [
      ...writeServices(decided),
      ...writeEndpoints(state, decided),
      ...writeDeployments(decided),
      ...removeMon(state, decided),
    ];
  });
}

/** The state with this mon, in the order of the letters. */
function put(state: State, mon: Mon): State {
  if (state.mons.some(({ index }) => index === mon.index)) return state;
  return { ...state, mons: [...state.mons, mon].sort((a, b) => a.index - b.index) };
}

function writeServices({ members }: Decided): Write[] {
  return members
    .filter((mon) => !mon.isOnHost && !mon.hasService)
    .map((mon) => ({
      label: `create Service ${nameMon(mon)}`,
      apply: (state) => changeMon(put(state, mon), mon, { hasService: true }),
    }));
}

function writeEndpoints(seen: State, { members, plan }: Decided): Write[] {
  const names = members.map(nameMon).join("");
  const listed = seen.mons.filter((mon) => mon.isMember);
  if (names === listed.map(nameMon).join("")) return [];
  const lastIndex = Math.max(plan.lastIndex, ...members.map(({ index }) => index));
  const apply = (state: State): State => {
    const mons = members.reduce(put, state).mons.map((mon) => {
      const member = members.find(({ index }) => index === mon.index);
      return { ...mon, isMember: member !== undefined, node: (member ?? mon).node };
    });
    return { ...state, mons, lastIndex };
  };
  return [{ label: `list ${names}`, apply }];
}

/** The roll-out has its own search, so a new template takes effect here without a restart. */
function writeDeployments({ plan, members }: Decided): Write[] {
  const stopped = makingRoom(plan.views, members.map(placeMon), plan.seen);
  const sharesNode = plan.mayShare;
  const write = (verb: string, mon: Mon, to: Partial<Mon>): Write => ({
    label: `${verb} Deployment ${nameMon(mon)}`,
    apply: (state) => changeMon(state, mon, { ...to, sharesNode }),
    mayBeSkipped: true,
  });
  const scaleWrites: Write[] = [];
  const others: Write[] = [];
  for (const mon of members) {
    const isStopped = stopped.includes(nameMon(mon));
    const serves = plan.quorum?.inQuorum.has(nameMon(mon)) === true;
    const mayUpdate = serves ? holdOf(plan, nameMon(mon)) === undefined : mon.pod !== "runs";
    if (isStopped && mon.deployment === "running")
      scaleWrites.push(write("stop", mon, { deployment: "stopped", pod: "none" }));
    else if (isStopped) continue;
    else if (mon.deployment === "stopped")
      scaleWrites.push(write("start", mon, { deployment: "running", isOverdue: false }));
    else if (mon.deployment === "none")
      others.push(write("create", mon, { deployment: "running", isOverdue: false }));
    else if (mon.sharesNode !== sharesNode && mayUpdate) others.push(write("update", mon, {}));
  }
  return [...scaleWrites, ...others];
}

function removeMon({ mons }: State, { plan: { decision } }: Decided): Write[] {
  if (decision?.type !== "leaveMap" && decision?.type !== "clearAway") return [];
  const mon = mons.find((each) => nameMon(each) === decision.id);
  if (mon === undefined) return [];
  const write = (label: string, to: Partial<Mon>): Write => ({
    label: `${label} ${decision.id}`,
    apply: (state) => changeMon(state, mon, to),
  });
  if (decision.type === "leaveMap") {
    const pod = mon.pod === "runs" ? "crashes" : mon.pod;
    return [write("remove from the monmap", { isInMap: false, isBroken: true, pod })];
  }
  const writes: Write[] = [];
  if (mon.deployment !== "none")
    writes.push(
      write("delete Deployment", { deployment: "none", pod: "none", isRequested: false }),
    );
  if (mon.hasService) writes.push(write("delete Service", { hasService: false }));
  return writes;
}

/** What a pass without writes reports. */
export function reportOutcome(backdrop: Backdrop, state: State, isAnswered: boolean): Outcome {
  const { world, plan, members } = decide(backdrop, state, isAnswered);
  const placed = members.map(placeMon);
  const rollout = { pending: [], moving: [] };
  return resultOfMons({ world, plan, placed, rollout, differing: [] }).outcome;
}
