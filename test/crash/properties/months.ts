import * as fc from "fast-check";
import { shutDown } from "../../../src/cli/commands/shutdown/shutdown.ts";
import { start } from "../../../src/cli/commands/shutdown/start.ts";
import { PersistentVolumeClaim, Pod } from "../../../src/library/kube/kinds.ts";
import { disksAnnotation } from "../../../src/library/simkube/controllers/nodes.ts";
import { hangsAnnotation } from "../../../src/simceph/pods/daemon-pods.ts";
import { hasQuorum } from "../../../src/simceph/state/observe.ts";
import { pgStates } from "../../../src/simceph/state/placement-groups.ts";
import { cordon } from "../../support/drain-node.ts";
import type { Snapshot } from "../../support/go-back.ts";
import { toolsIn } from "../../support/shutdown-scene.ts";
import { dataErrands } from "./months-data.ts";
import {
  annotate,
  awaited,
  type Choice,
  drained,
  edit,
  isFree,
  loseNode,
  nodeOf,
  patchCeph,
  power,
  setAnnotation,
} from "./months-deeds.ts";
import { editErrands, findUnedited, watchEdits } from "./months-edits.ts";
import { fenceErrands, rebootIfAsked } from "./months-fences.ts";
import { Judge, type Nature, type Turn, turns } from "./months-judge.ts";
import {
  day,
  diskError,
  type Errand,
  type Hardware,
  hour,
  Life,
  minute,
  second,
} from "./months-life.ts";
import { lacksOf, watchNeeds } from "./months-needs.ts";
import { harmlessNeighbours, neighbourErrands } from "./months-neighbours.ts";
import { type Restore, restoreEtcd, takeSnapshot } from "./months-restore.ts";
import { boundOn, growFromOneNode, shapeErrands } from "./months-shapes.ts";
import { diskOf, namespace, type Site, sites, zoneIndexOf } from "./months-site.ts";
import { slowErrands } from "./months-slow.ts";
import { watchStops } from "./months-stops.ts";
import { unkindErrands } from "./months-unkind.ts";

/** Something that happens to a cluster. */
export interface Deed extends Choice {
  readonly type: keyof typeof errands;
  /** The time until the next deed. */
  readonly thenMs: number;
}

/** Whether all data has its replicas. Without a quorum, Ceph's maps do not show a dead disk. */
const isComplete = ({ ceph, deadDisks }: Life) =>
  ![...ceph.osds.values()].some(({ up, uuid }) => up && deadDisks.has(uuid)) &&
  pgStates(ceph).every(({ state_name }) => !/undersized|degraded|unknown/.test(state_name));

/** A drain, a repair, and an uncordon. */
function* maintain(life: Life, { which, forMs }: Deed): Errand {
  const name = nodeOf(life, which);
  if (!isFree(life, name)) return;
  if (yield* drained(life, name)) {
    power(life, name, "off");
    yield forMs;
    power(life, name, "on");
    yield (which % 3) * minute;
  }
  life.note(`${name} is uncordoned`);
  cordon(life.user, name, false);
}

function* addDisk(life: Life, name: string): Errand {
  if (life.site.on === "claims") {
    const { storage } = life.cluster.spec;
    const storageClassDeviceSets = (storage?.storageClassDeviceSets ?? []).map((set, zone) => ({
      ...set,
      count: set.count + Number(zone === zoneIndexOf(name)),
    }));
    return edit(life, { storage: { ...storage, storageClassDeviceSets } });
  }
  if (name === life.leaving) return;
  const disks = (life.node(name).metadata.annotations?.[disksAnnotation] ?? "").split(" ");
  life.note(`${name} gets a disk`);
  life.diskAddedAt = life.now;
  annotate(life, name, disksAnnotation, [...disks, diskOf(name, disks.length)].join(" "));
  yield 0;
}

/**
 * All nodes go off after a shutdown, and one comes back late. The user forces a start that lacks
 * something for good, such as a disk.
 */
function* shutDownAll(life: Life, { which, forMs }: Deed): Errand {
  if (life.isShutDown || life.drains.size > 0 || !hasQuorum(life.ceph)) return;
  const tools = () => ({
    ...toolsIn(life.world, (line) => life.note(line)),
    confirm: async () => true,
  });
  const options = { timeoutMs: minute, isForced: false, ignoresBudgets: false, isDryRun: false };
  // the applications' Pods have no controller
  yield* awaited(shutDown(tools(), { ...options, isForced: true }));
  for (let n = 0; n < life.nodes.length; n += 1)
    life.start(loseNode(life, nodeOf(life, which + n), forMs + (n === 0 ? 15 * minute : 0)));
  yield forMs;
  if ((yield* awaited(start(tools(), options))) === 0) return;
  yield 30 * minute;
  if ((yield* awaited(start(tools(), options))) === 0) return;
  yield () => hasQuorum(life.ceph);
  yield* awaited(start(tools(), { ...options, isForced: true }));
}

const halfFaults = ["no-kubelet", "no-runtime", "no-peers"] as const;

const errands = {
  maintenance: maintain,
  /** A tool drains one node after the other, and relies on the budgets alone. */
  *rollingReboot(life: Life, deed: Deed): Errand {
    for (let n = 0; n < 3; n += 1)
      yield* maintain(life, {
        ...deed,
        which: deed.which + n,
        forMs: Math.min(deed.forMs, 15 * minute),
      });
  },
  /** The user cordons two nodes, and deletes the Pods of their OSDs, which no budget prevents. */
  *drainByForce(life: Life, { which, forMs }: Deed): Errand {
    const names = [nodeOf(life, which), nodeOf(life, which + 1)];
    if (life.isShutDown || !names.every((name) => isFree(life, name))) return;
    life.note(`${names.join(" and ")} are drained by force`);
    life.failedAt = life.now;
    for (const name of names) cordon(life.user, name, true);
    for (const pod of life.pods("osd"))
      if (names.includes(pod.spec?.nodeName ?? "")) life.user.remove(Pod, pod);
    yield forMs;
    // a node that leaves needs its OSDs until they are removed
    const staysClosed = (name: string) =>
      name === life.leaving && boundOn(life, name, "osd").length === 0;
    for (const name of names) if (!staysClosed(name)) cordon(life.user, name, false);
  },
  *pendingPodsAreDeleted(life: Life): Errand {
    life.note("the Pods without a node are deleted");
    for (const pod of ["mon", "mgr", "osd"].flatMap((type) => life.pods(type)))
      if (pod.spec?.nodeName === undefined) life.user.remove(Pod, pod);
    yield 0;
  },
  nodeFails: (life: Life, { which, forMs }: Deed) => loseNode(life, nodeOf(life, which), forMs),
  /** A node fails in part, and its containers go on. Mostly it is that of the active mgr. */
  *nodeHalfFails(life: Life, { which, forMs }: Deed): Errand {
    const mgr = life.pods("mgr").find(({ metadata }) => metadata.uid === life.ceph.mgrs[0]?.pod);
    const name = (which < 20 ? mgr?.spec?.nodeName : undefined) ?? nodeOf(life, which);
    yield* loseNode(life, name, forMs, halfFaults[which % halfFaults.length]);
    yield* rebootIfAsked(life, name);
  },
  ...fenceErrands,
  ...shapeErrands,
  ...dataErrands,
  ...unkindErrands,
  ...neighbourErrands,
  ...editErrands,
  ...slowErrands,
  /** The nodes come back over several minutes. */
  *powerCut(life: Life, { which, forMs }: Deed): Errand {
    for (let n = 0; n < life.nodes.length; n += 1)
      life.start(loseNode(life, nodeOf(life, which + n), forMs + Math.min(n, 2) * 4 * minute));
    yield 0;
  },
  shutdown: shutDownAll,
  /**
   * No operator can help where a second disk dies before the data is copied. The user adds another
   * disk beside the dead one.
   */
  *diskDies(life: Life, { which, forMs }: Deed): Errand {
    const pods = life.pods("osd");
    const pod = pods[which % pods.length];
    const osd = life.ceph.osds.get(Number(pod?.metadata.labels?.["ceph-osd-id"]));
    if (pod === undefined || osd?.up !== true || !isComplete(life)) return;
    life.note(`the disk of osd.${osd.id} dies`);
    life.failedAt = life.now;
    if (life.cluster.status?.phase !== "Ready") life.diedInUpdate.add(osd.uuid);
    life.deadDisks.set(osd.uuid, pod.metadata.labels?.["ceph.rook.io/pvc"]);
    // the chosen Pod may be a former one of that OSD, which a kubelet has evicted
    const { metadata } = pods.find((each) => each.metadata.uid === osd.pod) ?? pod;
    life.world.sim.controllers.crash({ namespace, name: metadata.name ?? "" }, diskError);
    yield forMs;
    yield* addDisk(life, osd.hostname);
  },
  newDisk: (life: Life, { which }: Deed) => addDisk(life, nodeOf(life, which)),
  *update(life: Life, { which }: Deed): Errand {
    const memory = `${3 + (which % 4)}Gi`;
    if (which % 2) edit(life, { resources: { osd: { requests: { memory } } } });
    else patchCeph(life);
    yield 0;
  },
  /**
   * OSDs with this change crash, or answer their probes and never come up, until the user takes it
   * back.
   */
  *badUpdate(life: Life, { which, forMs }: Deed): Errand {
    if (life.isUpdateBad) return;
    setAnnotation(life, "osd", hangsAnnotation, which % 2 ? "and crashes" : "true");
    yield forMs + 6 * hour;
    setAnnotation(life, "osd", hangsAnnotation, undefined);
  },
  /** The active mgr ends, and new Pods of mgrs take long. */
  *mgrFails(life: Life, { forMs }: Deed): Errand {
    const pod = life.pods("mgr").find(({ metadata }) => metadata.uid === life.ceph.mgrs[0]?.pod);
    if (pod === undefined) return;
    life.note("the active mgr ends");
    life.mgrsStartAt = life.now + Math.min(forMs, 15 * minute);
    life.user.remove(Pod, pod);
    yield 0;
  },
};

function natureOf({ type }: Deed): Nature {
  // nothing tells the command that the disks of a deleted Node will return
  if (type === "renameNode") return "other";
  const isUpkeep = ["maintenance", "rollingReboot", "newDisk", "update", "editOfAll"].includes(
    type,
  );
  if (isUpkeep || [shapeErrands, dataErrands, harmlessNeighbours].some((some) => type in some))
    return "work";
  const faults = ["nodeFails", "nodeHalfFails", "applicationsNodeFails", "diskDies", "mgrFails"];
  return faults.includes(type) ? "fault" : "other";
}

/** Changes of shape take turns, and each may wait for a fault that lasts for weeks. */
const longestErrandsInWeeks = 20;

/** All that decides the course of a run. */
export interface Run {
  readonly site: Site;
  readonly hardware: Hardware;
  readonly deeds: readonly Deed[];
  readonly turns: readonly Turn[];
  readonly restore?: Restore;
}

/**
 * Lives through the deeds, and then in peace until all is whole again. After that, etcd may go back
 * to a snapshot from among the deeds. Gives the number of states in which `jackdaw status` was
 * judged.
 *
 * @throws Error if the operator fails its users, or the command gives wrong answers
 */
export async function livesThrough(run: Run): Promise<number> {
  const { site, hardware, deeds, restore } = run;
  const life = await Life.begin(site, hardware);
  life.watchers = [watchNeeds(life), watchStops(life), watchEdits(life)];
  const judge = new Judge(life, run.turns);
  life.afterStep = () => judge.takeTurn();
  try {
    await life.live(minute);
    if (site.isSingle) {
      life.start(growFromOneNode(life));
      await life.live(day);
    }
    let snapshot: (() => Snapshot) | undefined;
    for (const [index, deed] of deeds.entries()) {
      if (index === restore?.deed) snapshot = takeSnapshot(life, restore);
      judge.expect(natureOf(deed));
      life.start(errands[deed.type](life, deed));
      await life.live(deed.thenMs);
    }
    for (let week = 0; life.errandCount > 0; week += 1) {
      if (week === longestErrandsInWeeks)
        throw new Error(`an errand does not end: ${lacksOf(life).join(", ")}`);
      await life.live(7 * day);
      deleteDeadClaims(life);
    }
    await life.live(7 * day);
    deleteDeadClaims(life);
    if (life.deadDisks.size > 0) await life.live(day);
    const [lack] = [...lacksOf(life), ...findUnedited(life).map((name) => `${name} lacks an edit`)];
    if (lack !== undefined) throw new Error(`after a week of peace, ${lack}`);
    if (restore !== undefined && snapshot !== undefined) {
      judge.expect("other");
      await restoreEtcd(life, snapshot(), restore.unnoticedMs);
    }
  } catch (error) {
    const said = `the status: ${life.cluster.status?.message ?? ""}`;
    throw new Error([String(error), said, ...life.diary.slice(-40)].join("\n"), { cause: error });
  } finally {
    life.world.sim.stop();
  }
  const wrong = [...judge.objections].map(([kind, scene]) => `jackdaw status: ${kind}\n${scene}`);
  if (wrong.length > 0) throw new Error(wrong.join("\n\n"));
  return judge.states;
}

/** As the status asks for the claim of an OSD that was purged. */
function deleteDeadClaims(life: Life): void {
  for (const [uuid, name] of life.deadDisks) {
    const claim =
      name === undefined ? undefined : life.user.get(PersistentVolumeClaim, { namespace, name });
    if (claim === undefined || [...life.ceph.osds.values()].some((osd) => osd.uuid === uuid))
      continue;
    life.user.remove(PersistentVolumeClaim, claim);
    // the claim of its successor may get the same name
    life.deadDisks.set(uuid, undefined);
  }
}

const hardware: fc.Arbitrary<Hardware> = fc.record({
  recoveryMs: fc.constantFrom(30 * second, 10 * minute),
  backfillMs: fc.constantFrom(5 * minute, 90 * minute),
  osdBootMs: fc.constantFrom(5 * second, 4 * minute),
  reportMs: fc.constant(5 * second),
  mapMs: fc.constant(3 * second),
  bootMs: fc.constantFrom(20 * second, 2 * minute),
  pullMs: fc.constantFrom(0, 3 * minute),
});

const deedAmong = (types: readonly Deed["type"][]): fc.Arbitrary<Deed> =>
  fc.record({
    type: fc.constantFrom(...types),
    which: fc.nat(29),
    // a fault of three weeks outlasts most of the deeds that follow it
    forMs: fc.constantFrom(2 * minute, 8 * minute, 15 * minute, 90 * minute, 3 * day, 21 * day),
    thenMs: fc.constantFrom(10 * second, 2 * minute, 20 * minute, 3 * hour, 7 * day, 30 * day),
  });

const anyDeed = deedAmong([
  "maintenance",
  "maintenance",
  // twice as often, so that these two meet
  "editOfAll",
  "diskDies",
  ...(Object.keys(errands) as Deed["type"][]),
]);

/** What these deeds destroy gets a successor, which an old request could take for it. */
const destructiveDeed = deedAmong(["recreatePool", "migrateOsds", "moveMon", "replaceNode"]);

const someDeeds = fc.array(anyDeed, { maxLength: 8, size: "max" });

/**
 * Months of ordinary maintenance, failures and changes of shape on slow hardware, and then a
 * restore of etcd.
 */
export const months: fc.Arbitrary<Run> = fc
  .record({
    site: fc.constantFrom(...sites),
    hardware,
    before: someDeeds,
    during: fc.oneof(
      fc.record({ deed: anyDeed, from: fc.constant("deed" as const) }),
      fc.record({ deed: destructiveDeed, from: fc.constant("request" as const) }),
    ),
    after: someDeeds,
    turns,
    // an act begins with few writes, and its daemons then cause hundreds
    writes: fc.oneof(fc.nat(3), fc.nat(30), fc.nat(300)),
    unnoticedMs: fc.constantFrom(0, 5 * minute, 90 * minute),
  })
  .map(({ before, during, after, writes, unnoticedMs, ...rest }) => ({
    ...rest,
    deeds: [...before, during.deed, ...after],
    restore: { deed: before.length, from: during.from, writes, unnoticedMs },
  }));
