// What can happen in a cluster during roll-outs, and what the operator must guarantee.

import { holdsBack } from "../../src/operator/daemons/rollout/turns.ts";
import { carryOut, decidePass, type Pass, type Write } from "./rollout-operator.ts";
import {
  type Cluster,
  type Daemon,
  describeCluster,
  isKilled,
  isUp,
  keyOf,
  lacksChange,
  nameOf,
  ofType,
  type Template,
  type Type,
  turnOf,
  withDaemon,
} from "./rollout-world.ts";
import type { Model, Move } from "./search.ts";

const adding = (harm: Template["kills"]) => (from: Template) => ({
  kills: { ...from.kills, ...harm },
});

/** What each edit that a user can make changes in the wanted template. */
const edits = {
  "a harmless edit": () => ({}),
  "an edit that kills mons": adding({ mon: "atOnce" }),
  "an edit that kills mgrs": adding({ mgr: "atOnce" }),
  "an edit that kills OSDs": adding({ osd: "atOnce" }),
  "an edit that kills mons after a while": adding({ mon: "late" }),
  "an edit that kills OSDs after a while": adding({ osd: "late" }),
  "a fix": () => ({ kills: {} }),
  "a new image": () => ({ image: 2 }),
} satisfies Record<string, (from: Template) => Partial<Template>>;

export type Edit = keyof typeof edits | "a revert";

export interface Bounds {
  readonly mons: number;
  readonly osds: number;
  /** The choices for the first edit, for the second, and so on. Each may come at any moment. */
  readonly edits: readonly (readonly Edit[])[];
  /** Dead disks and nodes, drains, lost records, and daemons that a user gives up. */
  readonly faults: number;
}

export function rolloutModel(bounds: Bounds): Model<Cluster> {
  const template = { id: 1, image: 1, kills: {} };
  const healthy = { template, presence: "up", hasRun: true, isOut: false } as const;
  const daemonsOf = (type: Type, length: number) =>
    Array.from({ length }, (_, index) => ({
      ...healthy,
      type,
      index,
      hasDiedLate: false,
    }));
  const start: Cluster = {
    daemons: [
      ...daemonsOf("mon", bounds.mons),
      ...daemonsOf("mgr", 2),
      ...daemonsOf("osd", bounds.osds),
    ],
    generation: 1,
    wanted: template,
    editsLeft: bounds.edits.length,
    faultsLeft: bounds.faults,
    hasLostRecords: false,
  };
  return {
    starts: [start],
    keyOf,
    movesOf: (cluster) => movesOf(cluster, bounds),
    judgeEnd,
    describe: describeCluster,
  };
}

function* movesOf(cluster: Cluster, bounds: Bounds): Generator<Move<Cluster>> {
  const pass = decidePass(cluster);
  const spreads = judgeLaterTypes(cluster, pass);
  if (spreads !== undefined)
    yield { label: "an MDS gets its change", to: cluster, breaks: spreads };
  for (const write of pass.writes)
    yield {
      label: `the operator: ${write.type} ${nameOf(write.daemon)}`,
      to: withEndedRollout(carryOut(cluster, write)),
      breaks: judgeWrite(cluster, write),
    };
  yield* movesOfDaemons(cluster);
  if (cluster.editsLeft > 0) yield* editsOf(cluster, bounds.edits.at(-cluster.editsLeft) ?? []);
  if (cluster.faultsLeft > 0) yield* faultsOf({ ...cluster, faultsLeft: cluster.faultsLeft - 1 });
}

const optional = (label: string, to: Cluster): Move<Cluster> => ({ label, to, isOptional: true });

const canStart = (daemon: Daemon) => daemon.fault === undefined && !isKilled(daemon);

/** Daemons start, die and are marked out in the order of their names. */
function* movesOfDaemons(cluster: Cluster): Generator<Move<Cluster>> {
  const { daemons } = cluster;
  const move = (daemon: Daemon, what: string, change: Partial<Daemon>) => ({
    label: `${nameOf(daemon)} ${what}`,
    to: withEndedRollout(withDaemon(cluster, daemon, change)),
  });
  const away = daemons.filter(({ presence }) => presence === "starting" || presence === "down");
  const healthy = away.find(canStart);
  if (healthy !== undefined) {
    const stoppedFor = healthy.stoppedFor && healthy.template;
    yield move(healthy, "comes up", { presence: "up", hasRun: true, isOut: false, stoppedFor });
    return;
  }
  const failing = away.find(({ presence }) => presence === "starting");
  if (failing !== undefined) {
    yield move(failing, "stays away", { presence: "down" });
    return;
  }
  const doomed = daemons.find((each) => isUp(each) && each.template.kills[each.type] === "late");
  if (doomed !== undefined) yield move(doomed, "dies", { presence: "down", hasDiedLate: true });
  // a small cluster has no room for the data, and a drain sets noout
  const osds = ofType(cluster, "osd");
  const lost = osds.find((each) => !isUp(each) && !each.isOut && each.fault !== "drain");
  if (lost !== undefined)
    yield { ...move(lost, "is marked out", { isOut: true }), isOptional: true };
  for (const { index } of osds.filter(({ fault }) => fault === "drain"))
    yield optional(`node${index} is uncordoned`, onNode(cluster, index, undefined));
}

function* editsOf(cluster: Cluster, choices: readonly Edit[]): Generator<Move<Cluster>> {
  const { wanted, previous } = cluster;
  const id = cluster.generation + 1;
  for (const edit of choices) {
    const next = edit === "a revert" ? previous : { ...wanted, id, ...edits[edit](wanted) };
    // the operator refuses an older image
    if (next === undefined || next.image < wanted.image) continue;
    const editsLeft = cluster.editsLeft - 1;
    yield optional(edit, { ...cluster, generation: id, wanted: next, previous: wanted, editsLeft });
  }
}

function* faultsOf(cluster: Cluster): Generator<Move<Cluster>> {
  const osds = ofType(cluster, "osd");
  for (const osd of osds.filter(({ fault, presence }) => !fault && presence !== "givenUp")) {
    const { index } = osd;
    const dead = { fault: "disk", presence: "down" } as const;
    yield optional(`the disk of osd.${index} dies`, withDaemon(cluster, osd, dead));
    // without a quorum, the operator restarts nothing
    if (ofType(cluster, "mon").some((each) => each.index !== index && !isUp(each))) continue;
    yield optional(`node${index} dies`, onNode(cluster, index, "node"));
    // the budgets allow a drain only then
    if (osds.every((each) => isUp(each) || each.isOut))
      yield optional(`node${index} is drained`, onNode(cluster, index, "drain"));
  }
  for (const osd of osds.filter(({ presence }) => presence === "down"))
    yield optional(
      `a user scales ${nameOf(osd)} to 0`,
      withDaemon(cluster, osd, { presence: "givenUp" }),
    );
  if (cluster.daemons.every(({ record }) => record === undefined)) return;
  const daemons = cluster.daemons.map((each) => ({
    ...each,
    record: undefined,
    stoppedFor: undefined,
  }));
  yield optional("the records are lost", { ...cluster, daemons, hasLostRecords: true });
}

function onNode(cluster: Cluster, index: number, fault: "node" | "drain" | undefined): Cluster {
  const daemons = cluster.daemons.map((each): Daemon => {
    if (each.type === "mgr" || each.index !== index || each.presence === "givenUp") return each;
    return { ...each, fault, presence: "down" };
  });
  return { ...cluster, daemons };
}

/**
 * A roll-out ends when every daemon has the wanted template. Those that can serve have survived it. If
 * only one of a type does not, nobody can tell that from a dead disk.
 */
function withEndedRollout(cluster: Cluster): Cluster {
  if (cluster.daemons.some((each) => lacksChange(cluster, each))) return cluster;
  const isAlone = (daemon: Daemon) =>
    daemon.type === "osd" && ofType(cluster, "osd").every((each) => each === daemon || isUp(each));
  const daemons = cluster.daemons.map((each) =>
    isUp(each) || canStart(each) || isAlone(each) ? { ...each, stoppedFor: undefined } : each,
  );
  return { ...cluster, daemons };
}

/** The daemons that are down only because of a bad template, which the spec still asks for. */
const victimsOf = ({ daemons, wanted }: Cluster) =>
  daemons.filter(
    (each) =>
      each.stoppedFor !== undefined &&
      isKilled(each) &&
      wanted.kills[each.type] !== undefined &&
      each.fault === undefined &&
      each.presence !== "givenUp",
  );

/** A daemon that has died late looks like one with a dead disk. */
const hasDiedAtOnce = ({ stoppedFor, type }: Daemon) => stoppedFor?.kills[type] === "atOnce";

/** The guarantee that a write breaks. */
function judgeWrite(cluster: Cluster, { type: act, daemon }: Write): string | undefined {
  if (act === "clear" || !isUp(daemon)) return undefined;
  const { wanted } = cluster;
  const { type, template } = daemon;
  const others = ofType(cluster, type).filter((each) => each !== daemon);
  if (others.some((each) => !isUp(each) && !each.isOut))
    return "a daemon stops while another of its type is needed and away";
  const earlier = cluster.daemons.filter((each) => turnOf(each.type) < turnOf(type));
  const isNewImage = template.image !== wanted.image;
  if (isNewImage && earlier.some((each) => each.template.image !== wanted.image))
    return "a daemon gets a new image before an earlier type";

  if (wanted.kills[type] === undefined || template.kills[type] !== undefined) return undefined;
  const victims = victimsOf(cluster);
  if (type === "osd" && victims.filter((each) => each.type === "osd").length >= 2)
    return "bad edits take a third OSD";
  // a new image must reach the earlier types first
  const isCertain = (each: Daemon) => each.type !== type && hasDiedAtOnce(each);
  if (!isNewImage && victims.some(isCertain)) return "bad edits take daemons of a second type";
  return undefined;
}

function judgeLaterTypes(cluster: Cluster, { waitOfLaterTypes: wait }: Pass): string | undefined {
  const lacking = cluster.daemons.filter(
    (each) => each.presence !== "givenUp" && lacksChange(cluster, each),
  );
  if (wait === undefined)
    return lacking.length > 0 ? "an MDS restarts before an earlier type" : undefined;
  if (holdsBack(wait, "edit")) return undefined;
  const hasVictim = victimsOf(cluster).some(hasDiedAtOnce);
  return hasVictim ? "an MDS gets an edit that has killed another daemon" : undefined;
}

/** At the end, only what a user can see and repair may keep a daemon from its template. */
function judgeEnd(cluster: Cluster): string | undefined {
  const { daemons, wanted } = cluster;
  const { waits, waitOfLaterTypes } = decidePass(cluster);
  const away = daemons.filter((each) => !isUp(each));
  const lacking = daemons.filter((each) => lacksChange(cluster, each));
  const isCurable = (each: Daemon) =>
    each.fault === undefined && each.presence === "down" && wanted.kills[each.type] === undefined;
  if (away.some(isCurable) && waits.values().every(({ cause }) => cause === "suspects"))
    return "a fix does not reach a daemon that it would bring back";
  if (away.length === 0) {
    if (lacking.length > 0) return "the roll-out stands still in a healthy cluster";
    return daemons.some(({ record }) => record) ? "a record remains" : undefined;
  }

  const blamed = [...waits.values()].flatMap((wait) =>
    wait.cause === "suspects" ? wait.suspects.map(({ daemon }) => daemon) : [],
  );
  if (waitOfLaterTypes?.cause === "failed") blamed.push(waitOfLaterTypes.daemon);
  for (const daemon of daemons.filter((each) => blamed.includes(nameOf(each)))) {
    const wrong = judgeBlame(cluster, daemon);
    if (wrong !== undefined) return wrong;
  }
  const [first] = waits;
  if (
    first?.[1].cause === "earlierType" &&
    !away.some(({ type }) => turnOf(type) < turnOf(first[0]))
  )
    return "a type waits for earlier ones that have nothing to do";
  return judgeWaitOfEarlier(cluster, waits);
}

function judgeBlame({ hasLostRecords }: Cluster, daemon: Daemon): string | undefined {
  if (daemon.presence !== "down") return "a change waits for a daemon that a user has given up";
  if (daemon.fault !== undefined && daemon.fault !== "disk" && daemon.hasRun)
    return "a change is blamed for a dead or drained node";
  const wasServing = daemon.record?.before === "serving" || (hasLostRecords && !daemon.record);
  return wasServing ? undefined : "a change is blamed for an outage that began before it";
}

/** The mons and mgrs must not wait for one dead disk if another OSD serves with the same template. */
function judgeWaitOfEarlier(cluster: Cluster, waits: Pass["waits"]): string | undefined {
  const osds = ofType(cluster, "osd");
  const [dead, ...more] = osds.filter((each) => !isUp(each));
  if (dead?.fault === undefined || more.length > 0) return undefined;
  const isBlamed = waits
    .values()
    .some((wait) => wait.cause === "suspects" && wait.suspects[0]?.daemon === nameOf(dead));
  if (!isBlamed) return undefined;
  const hasSurvivor = osds.some((each) => isUp(each) && each.template.id === dead.stoppedFor?.id);
  const isAmbiguous = dead.fault === "disk" && dead.stoppedFor !== undefined && !hasSurvivor;
  return isAmbiguous ? undefined : "one dead disk or node blocks an edit";
}
