// A small cluster for the search of roll-outs: what is true in it, and what the operator sees of it.
// Node N runs mon N and OSD N. The mgrs can run anywhere, so no node's fault concerns them.

import type { ChangeRecord } from "../../src/operator/daemons/rollout/change-record.ts";
import type { RolloutState } from "../../src/operator/daemons/rollout/decide.ts";
import type { Change, DaemonFlags } from "../../src/operator/daemons/rollout/turns.ts";

export const types = ["mon", "mgr", "osd"] as const;
export type Type = (typeof types)[number];

/** What an edit of the spec makes of the Pods of all daemons. */
export interface Template {
  /** The generation of the CephCluster that first asked for it. */
  readonly id: number;
  readonly image: number;
  /** The types whose daemons do not survive it. With `late`, they come up and die after a while. */
  readonly kills: Readonly<Partial<Record<Type, "atOnce" | "late">>>;
}

export interface Daemon {
  readonly type: Type;
  readonly index: number;
  readonly template: Template;
  readonly presence: DaemonFlags["presence"];
  /** Its Pod has been available with this template. */
  readonly hasRun: boolean;
  /** Ceph has marked the OSD out, and has copied its data. */
  readonly isOut: boolean;
  /** What keeps it down, whatever its template is. */
  readonly fault?: "disk" | "node" | "drain" | undefined;
  /** It has died of a template that kills late. */
  readonly hasDiedLate: boolean;
  /** The label that the operator writes. The id of a template stands for its digest. */
  readonly record?: ChangeRecord | undefined;
  /**
   * For the judge: the template for which the operator has stopped it while it served. Absent once
   * it has survived a whole roll-out.
   */
  readonly stoppedFor?: Template | undefined;
}

export interface Cluster {
  readonly daemons: readonly Daemon[];
  readonly generation: number;
  readonly wanted: Template;
  /** What a revert would ask for. */
  readonly previous?: Template | undefined;
  readonly editsLeft: number;
  readonly faultsLeft: number;
  readonly hasLostRecords: boolean;
}

export const nameOf = ({ type, index }: Daemon) => `${type}.${index}`;
export const turnOf = (type: Type) => types.indexOf(type) + 1;
export const isUp = ({ presence }: Daemon) => presence === "up";
export const lacksChange = ({ wanted }: Cluster, { template }: Daemon) => template.id !== wanted.id;
export const ofType = ({ daemons }: Cluster, type: Type) =>
  daemons.filter((each) => each.type === type);

/** Whether its template keeps it down. */
export const isKilled = ({ type, template, hasDiedLate }: Daemon) =>
  template.kills[type] === "atOnce" || (template.kills[type] === "late" && hasDiedLate);

export function withDaemon(cluster: Cluster, daemon: Daemon, change: Partial<Daemon>): Cluster {
  const daemons = cluster.daemons.map((each) => (each === daemon ? { ...each, ...change } : each));
  return { ...cluster, daemons };
}

/** The pending change of a daemon, with a revert told apart only on request, as in the operator. */
export function changeOf(
  cluster: Cluster,
  daemon: Daemon,
  tellsRevert = false,
): Change | undefined {
  const { wanted } = cluster;
  const { record, template } = daemon;
  if (!lacksChange(cluster, daemon)) return undefined;
  if (tellsRevert && record?.digest === `${wanted.id}`) return "revert";
  return template.image === wanted.image ? "edit" : "ordered";
}

const lacksByFault = { disk: undefined, node: "node", drain: "room" } as const;

/** What observe-flags.ts reads from Kubernetes. */
export function flagsOf(daemon: Daemon, change?: Change): DaemonFlags {
  const { type, presence, record, fault, template } = daemon;
  const isReverted = presence !== "up" && record?.digest === `${template.id}`;
  return {
    daemon: nameOf(daemon),
    type,
    turn: turnOf(type),
    presence,
    before: record?.before,
    isReverted,
    generation: record?.generation,
    template: daemon.hasRun ? "hasRun" : "untried",
    lacks: fault && lacksByFault[fault],
    lostNode: fault === "node" ? `node${daemon.index}` : undefined,
    change,
  };
}

const crashes = { what: "is crash-looping", since: undefined, help: "see its log" };

/** What observe.ts makes of a daemon. A change cannot fix a dead node, so that is no trouble. */
export function rolloutStateOf(cluster: Cluster, daemon: Daemon, isStuck: boolean): RolloutState {
  const isTroubled = daemon.fault !== "node" && (daemon.fault !== undefined || isKilled(daemon));
  return {
    daemon: nameOf(daemon),
    lacks: lacksChange(cluster, daemon) ? "template" : "nothing",
    isBack: isUp(daemon),
    serves: isUp(daemon),
    isAwaited: !daemon.isOut,
    isStopped: daemon.presence === "givenUp",
    isStuck,
    trouble: isTroubled && !isUp(daemon) ? crashes : undefined,
  };
}

/** Leaves out what has no effect, such as the ids of templates that no edit can bring back. */
export function keyOf(cluster: Cluster): string {
  const { daemons, wanted, editsLeft, faultsLeft, hasLostRecords } = cluster;
  const previous = editsLeft > 0 ? cluster.previous : undefined;
  const role = (id: number) => (id === wanted.id ? "w" : id === previous?.id ? "p" : "o");
  const harm = ({ kills }: Template) => types.map((type) => kills[type]?.[0] ?? "-").join("");
  let key = `${editsLeft}${faultsLeft}${+hasLostRecords}${wanted.image}${harm(wanted)}`;
  if (previous?.image === wanted.image) key += `/${harm(previous)}`;
  for (const each of daemons) {
    const { type, template, presence, fault = "", stoppedFor } = each;
    const bits = +each.hasRun + 2 * +each.isOut + 4 * +each.hasDiedLate;
    key += `|${role(template.id)}${template.image}${presence[0]}${bits}${fault}`;
    key += template.kills[type]?.[0] ?? "";
    if (stoppedFor !== undefined)
      key += `T${role(stoppedFor.id)}${stoppedFor.kills[type]?.[0] ?? ""}`;
    if (each.record === undefined) continue;
    const { before, digest, generation } = each.record;
    key += `${before[0]}${digest === undefined ? "" : role(Number(digest))}${+(digest === `${template.id}`)}`;
    // only the order of generations within a type counts, and no earlier type waits for a mon
    if (type === "mon") continue;
    const isNewer = ({ record }: Daemon) => (record?.generation ?? 0) > generation;
    key += `${ofType(cluster, type).filter(isNewer).length}${+(generation === cluster.generation)}`;
  }
  return key;
}

export function describeCluster({ daemons, wanted }: Cluster): string {
  const lines = daemons.map((each) => {
    const { template, presence, fault, isOut, record } = each;
    const facts = [presence, fault, isOut && "out", record && `was ${record.before}`];
    return `${nameOf(each)} with template ${template.id}: ${facts.filter(Boolean).join(", ")}`;
  });
  return [`template ${wanted.id} is wanted`, ...lines].join("\n     ");
}
