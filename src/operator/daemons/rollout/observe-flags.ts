import type { Deployment, Node, Pod, Stored } from "../../../library/kube/index.ts";
import { type DaemonState, hasServed, startsWithinMs, stateOf } from "../daemon-state.ts";
import type { DaemonType } from "../daemon-type.ts";
import { imageFinder } from "../image/daemon-images.ts";
import { named, selectedBy, withHostname } from "../lookups.ts";
import { appliedAt, boundTo, creationFailure, presentPods } from "../pod/pods.ts";
import { scaledDown } from "../pod/scale.ts";
import { isNodeReady } from "../pod/schedulable-nodes.ts";
import { digestTemplate, readRecord } from "./change-record.ts";
import type { DaemonFlags, OwnFlags } from "./turns.ts";

/** What a pass has read from Kubernetes. `now` is in milliseconds since 1970. */
export interface ObservedObjects {
  readonly now: number;
  readonly deployments: readonly Stored<Deployment>[];
  readonly pods: readonly Stored<Pod>[];
  readonly nodes: readonly Stored<Node>[];
}

/** Whether Ceph reports a daemon down. The Pod of an OSD is ready whether or not the OSD is up. */
type IsDownInCeph = (daemon: string) => boolean;

/** A daemon's flags, and the Deployment from which they come. */
export interface FlaggedDaemon extends DaemonFlags {
  readonly found: Stored<Deployment>;
}

/**
 * The flags that Kubernetes gives for the daemons of these types, in the order of an update. They
 * lack `change`, which only a caller that builds the Pods can tell.
 */
export function observeFlags(
  types: readonly DaemonType[],
  seen: ObservedObjects,
  isDownInCeph: IsDownInCeph = () => false,
): FlaggedDaemon[] {
  const find = imageFinder(types);
  const turns = new Map(types.map(({ type, updateTurn }) => [type, updateTurn]));
  const daemons = seen.deployments.flatMap((found): FlaggedDaemon[] => {
    const { type, id } = find(found) ?? {};
    if (type === undefined) return [];
    const turn = turns.get(type) ?? 0;
    const daemon = `${type}.${id}`;
    const flags = flagsOf(found, seen, { isDownInCeph: isDownInCeph(daemon) });
    return [{ daemon, type, turn, found, ...flags }];
  });
  return withSuccessorOfStoppedMon(daemons).toSorted((a, b) => a.turn - b.turn);
}

/** The flags of one Deployment. */
export function flagsOf(
  found: Stored<Deployment>,
  seen: Omit<ObservedObjects, "deployments">,
  { isDownInCeph }: { readonly isDownInCeph: boolean },
): OwnFlags {
  const state = stateOf(found, seen);
  let presence = presenceIn(state);
  if (presence === "up" && isDownInCeph)
    presence = seen.now - (appliedAt(found) ?? 0) <= startsWithinMs ? "starting" : "down";
  return {
    presence,
    ...recordedFlags(found, presence),
    template: templateOf(found),
    ...(presence !== "up" && findLack(found, seen)),
    isAsleep: state.type === "held" && state.by === "sleep",
  };
}

function presenceIn(state: DaemonState): DaemonFlags["presence"] {
  if (state.type === "serving") return "up";
  if (state.type !== "held") return state.type;
  if (state.by === "scale") return "givenUp";
  return state.isUp ? "up" : "down";
}

function recordedFlags(
  found: Deployment,
  presence: DaemonFlags["presence"],
): Pick<DaemonFlags, "before" | "generation" | "isReverted"> {
  const record = readRecord(found);
  if (record === undefined) return {};
  const { before, generation, digest } = record;
  // the digest is costly, and matters only while the daemon is away
  const isReverted = presence !== "up" && digest === digestTemplate(found.spec?.template);
  return { before, generation, isReverted };
}

function templateOf(found: Deployment): DaemonFlags["template"] {
  if (hasServed(found)) return "hasRun";
  // a Deployment without replicas tries no template
  if (found.spec?.replicas === 0 && readRecord(found) === undefined) return "hasRun";
  return (found.metadata.generation ?? 1) === 1 ? "first" : "untried";
}

function findLack(
  found: Deployment,
  seen: Pick<ObservedObjects, "nodes" | "pods">,
): Pick<DaemonFlags, "lacks" | "lostNode"> {
  const lostNode = findLostNode(found, seen);
  if (lostNode !== undefined) return { lacks: "node", lostNode };
  if (creationFailure(found) !== undefined) return { lacks: "quota" };
  const isUnschedulable = presentPods(seen.pods, found).some(({ status }) =>
    status?.conditions?.some((each) => each.type === "PodScheduled" && each.status === "False"),
  );
  return isUnschedulable ? { lacks: "room" } : {};
}

/** The node of the daemon, or that of one of its Pods, if it is gone or not Ready. */
function findLostNode(
  found: Deployment,
  { nodes, pods }: Pick<ObservedObjects, "nodes" | "pods">,
): string | undefined {
  const hostname = boundTo(found);
  if (hostname !== undefined)
    return withHostname(nodes, hostname).some(isNodeReady) ? undefined : hostname;
  return selectedBy(pods, found)
    .map(({ spec }) => spec?.nodeName)
    .find((name) => name !== undefined && !named(nodes, name).some(isNodeReady));
}

/**
 * The operator may stop a lost mon to make room for its successor. Users can fix or give up only
 * that successor, so it takes over the record of the stopped mon.
 */
function withSuccessorOfStoppedMon(daemons: readonly FlaggedDaemon[]): readonly FlaggedDaemon[] {
  const away = daemons.filter(({ type, presence }) => type === "mon" && presence !== "up");
  const stopped = away.find(({ found }) => scaledDown(found)?.by === "operator");
  const successor = away.findLast((each) => each !== stopped);
  if (stopped?.before !== "serving" || successor === undefined) return daemons;
  const { before, generation, isReverted = false } = stopped;
  return daemons.map((each) => {
    if (each === stopped) return { ...each, before: "down" };
    return each === successor ? { ...each, before, generation, isReverted } : each;
  });
}
