// What Ceph does when disks fail and it marks their OSDs out. Whether pools stop or lose data
// depends on where the copies are now. Whether there is room depends on where they will be: an OSD
// that would pass `backfillfull_ratio` refuses further copies.

import { idOfPool, type PoolDetail } from "../ceph/commands/pool.ts";
import { onceFor } from "../daemons/lookups.ts";
import { type CopiesLeft, type PresentCopies, presentCopies } from "./copies.ts";
import { type Device, devicesOf } from "./devices.ts";
import { type Gainer, gainsIn, type Hit, type Hits, totalHitsIn } from "./gains.ts";
import {
  type Disk,
  type Domain,
  type Layout,
  type Layouts,
  type Spread,
  shareOf,
} from "./layout.ts";
import type { SpaceFacts } from "./observe.ts";
import { dataChunksOf } from "./pgs.ts";
import { addTo, highest, sumOf } from "./sums.ts";

/** The estimate for the loss of some OSDs. */
export interface Loss {
  readonly osds: readonly number[];
  /**
   * - `restores`: Ceph restores all copies.
   * - `outOfRoom`: an OSD that must take copies would become too full.
   * - `copiesMissing`: some copies have no place, or no source, until the hardware returns.
   * - `unknown`: the model cannot tell, and `why` has the reason.
   */
  readonly outcome: "restores" | "outOfRoom" | "copiesMissing" | "unknown";
  /**
   * Only with `unknown`.
   *
   * - `rule`: the OSDs have data of a pool whose rule the model cannot follow.
   * - `pgs`: PGs are not settled, and it is unknown which OSDs have complete copies of them.
   */
  readonly why: "rule" | "pgs" | undefined;
  /** Whether a pool keeps fewer failure domains than it has copies or chunks. */
  readonly lacksPlace: boolean;
  /** Whether an OSD that takes copies ends so near to the limit that it may be on either side. */
  readonly isClose: boolean;
  /**
   * The fullest OSD of the affected pools afterwards; with `outOfRoom`, the fullest of those that
   * must take copies. Its `ratio` may exceed 1.
   */
  readonly fullest:
    | { readonly osd: number; readonly host: string | undefined; readonly ratio: number }
    | undefined;
  /** Pools in which a PG may keep fewer copies or chunks than `min_size`, and so stop. */
  readonly stoppedPools: readonly string[];
  /** Those of them in which a PG may keep no copy at all. */
  readonly lostPools: readonly string[];
}

/**
 * Estimates losses in one cluster. OSDs that are down or being emptied count as lost already, until
 * Ceph has all their data elsewhere.
 */
export interface LossModel {
  readonly leaving: readonly Disk[];
  /** The disks fail, so their data can only be restored from other copies. */
  readonly without: (disks: readonly Disk[]) => Loss;
  /** The disks are removed, and those that still run hand their data over first. */
  readonly afterRemovalOf: (disks: readonly Disk[]) => Loss;
  /**
   * The case that ends worst, with its loss; undefined if none has a disk in use. Running out of
   * room is worst, then lost pools, no answer, stopped pools, missing copies, and the fullest OSD.
   */
  readonly worstOf: <Case extends { readonly disks: readonly Disk[] }>(
    cases: readonly Case[],
  ) => { readonly worst: Case; readonly loss: Loss } | undefined;
  /** The same among all devices. */
  readonly worstDevice: () => { readonly worst: Device; readonly loss: Loss } | undefined;
}

/** One place of a disk in the rules. */
interface Seat {
  readonly layout: Layout;
  readonly spread: Spread;
  readonly domain: Domain;
  /** The bytes that the disk holds there, once all PGs have arrived. */
  readonly bytes: number;
  /** The size of one copy or chunk of a PG, averaged over the data. */
  readonly pgBytes: number;
}

interface Model {
  readonly seats: ReadonlyMap<Disk, readonly Seat[]>;
  /** The disks that a rule may use which the model cannot follow. */
  readonly unfollowed: ReadonlySet<Disk>;
  readonly gains: (spread: Spread) => (hits: Hits) => Gainer;
  readonly copies: PresentCopies;
  readonly layouts: ReadonlyMap<PoolDetail, Layout>;
  /** The spreads of each layout that have fewer domains than copies even now. */
  readonly shortSpreads: ReadonlyMap<Layout, readonly Spread[]>;
  readonly backfillRatio: number;
  readonly dataChunks: SpaceFacts["dataChunks"];
}

/** How many cases get the whole estimate, which takes time for each OSD of the cluster. */
const finalists = 16;
/** In the first round, a case looks only at so many of the fullest disks near it. */
const watched = 6;
/**
 * How near to the limit a result is close, as a part of the OSD's size. Between these bounds, it is
 * so many standard deviations of what CRUSH gives the OSD by chance.
 */
const closeness = { least: 0.05, most: 0.15, deviations: 3 } as const;

/** The time of each function of the result grows linearly with the OSDs. */
export function lossModel(facts: SpaceFacts, { disks, layouts }: Layouts): LossModel {
  const seats = seatsOf(facts, layouts);
  const held = new Map<Domain, number>();
  for (const { domain, bytes } of [...seats.values()].flat()) addTo(held, domain, bytes);
  const model: Model = {
    seats,
    unfollowed: new Set(layouts.flatMap((layout) => (layout.spreads ? [] : layout.disks))),
    gains: onceFor((spread: Spread) => gainsIn(spread, (domain) => held.get(domain) ?? 0)),
    copies: presentCopies(facts),
    layouts: new Map(layouts.flatMap((layout) => layout.pools.map((pool) => [pool, layout]))),
    shortSpreads: new Map(layouts.map((it) => [it, it.spreads?.filter(isShortForGood) ?? []])),
    backfillRatio: facts.osdMap.backfillfull_ratio,
    dataChunks: facts.dataChunks,
  };
  const leaving = disks.filter(({ isLeaving }) => isLeaving);
  const everyDisk: Watch = (spread) => spread.domains.flatMap((domain) => domain.disks);
  const without = (asked: readonly Disk[]) =>
    estimate(model, { asked, leaving, isFailure: true }, everyDisk);
  const afterRemovalOf = (asked: readonly Disk[]) =>
    estimate(model, { asked, leaving, isFailure: false }, everyDisk);
  const worstOf: LossModel["worstOf"] = (cases) => {
    const inUse = cases.filter((each) => each.disks.some((it) => it.weight > 0 || hasPgs(it)));
    const fullestNear = nearbyFullest();
    const roughly = (asked: readonly Disk[]) =>
      estimate(model, { asked, leaving: [], isFailure: true }, fullestNear);
    const likely = inUse
      .map((each) => ({ each, harm: harmOf(roughly(each.disks)) }))
      .sort((a, b) => b.harm - a.harm)
      .slice(0, finalists)
      .map(({ each }) => ({ worst: each, loss: without(each.disks) }));
    return highest(likely, ({ loss }) => harmOf(loss));
  };
  const worstDevice = () => {
    const byId = new Map(disks.map((disk) => [disk.id, disk]));
    const disksOn = ({ osds }: Device) => osds.flatMap((id) => byId.get(id) ?? []);
    return worstOf(devicesOf(facts).map((device) => ({ ...device, disks: disksOn(device) })));
  };
  return { leaving, without, afterRemovalOf, worstOf, worstDevice };
}

const hasPgs = ({ isUp, pgs }: Disk) => isUp && pgs > 0;

/** How full a disk is when all PGs have arrived, and it has gained these bytes besides. */
const ratioOf = ({ used, coming, size }: Disk, gain = 0) => (used + coming + gain) / size;

/** The copies of a spread that have no domain, before any loss. */
const unplacedIn = ({ copies, domains }: Spread) => Math.max(0, copies - domains.length);

const isShortForGood = (spread: Spread) => unplacedIn(spread) > 0 && !spread.hasSpare;

/**
 * Whether the loss of one disk may fill another without a warning of Ceph. That is not so if even
 * the OSD with the least room could take all data of the largest, or if an OSD is nearfull already.
 */
export function mayFillAnother(facts: Pick<SpaceFacts, "use" | "osdMap" | "metadata">): boolean {
  const { use, osdMap } = facts;
  const reporting = use.filter(({ kb }) => kb > 0);
  const used = new Map(use.map(({ id, kb_used }) => [id, kb_used]));
  const usedOn = ({ osds }: Device) => sumOf(osds, (id) => used.get(id) ?? 0);
  const most = devicesOf(facts).reduce((kib, device) => Math.max(kib, usedOn(device)), 0);
  const passes = (ratio: number, gain: number) =>
    reporting.some(({ kb, kb_used = 0 }) => kb_used + gain > kb * ratio);
  const lowestRatio = Math.min(osdMap.nearfull_ratio, osdMap.full_ratio);
  return passes(osdMap.backfillfull_ratio, most) && !passes(lowestRatio, 0);
}

function harmOf({ outcome, fullest, stoppedPools, lostPools }: Loss): number {
  const signs = [
    outcome === "outOfRoom",
    lostPools.length > 0,
    outcome === "unknown",
    stoppedPools.length > 0,
    outcome === "copiesMissing",
  ];
  const rank = signs.includes(true) ? signs.length - signs.indexOf(true) : 0;
  const ratio = fullest?.ratio ?? 0;
  // the second term stays below 1
  return rank + ratio / (1 + ratio);
}

/**
 * Ceph does not say how much of an OSD's data belongs to each pool. So the data is divided as the
 * pools' sizes and the weights suggest. An OSD that is down or out reports no data. The first is
 * taken to hold its share, and the second as much of its share as it has PGs left.
 */
function seatsOf(facts: SpaceFacts, layouts: readonly Layout[]): Map<Disk, Seat[]> {
  const rawBytes = new Map(facts.pools.map(({ id, stats }) => [id, stats.bytes_used]));
  const expected = new Map<Disk, (Seat & { readonly pgs: number })[]>();
  for (const layout of layouts) {
    const allPgs = sumOf(layout.pools, ({ pg_num }) => pg_num);
    // a byte for each PG, so that the data is also divided while all pools report nothing
    const bytesOf = (pool: PoolDetail) => pool.pg_num + (rawBytes.get(idOfPool(pool)) ?? 0);
    const allBytes = sumOf(layout.pools, bytesOf);
    const pgBytes =
      sumOf(layout.pools, (it) => bytesOf(it) ** 2 / it.pg_num) / allBytes / layout.size;
    for (const spread of layout.spreads ?? [])
      for (const domain of spread.domains)
        for (const disk of domain.disks) {
          const share = shareOf(spread, domain, disk);
          const bytes = (allBytes / layout.size) * share;
          const seat = { layout, spread, domain, bytes, pgBytes, pgs: allPgs * share };
          expected.getOrInsert(disk, []).push(seat);
        }
  }
  const scaled = [...expected].map(([disk, seats]): [Disk, Seat[]] => {
    const partLeft = disk.pgs > 0 ? disk.pgs / sumOf(seats, ({ pgs }) => pgs) : 1;
    // the PGs of a dead OSD are a guess, which may include those that others lack
    const byPgs = disk.isUp ? partLeft : Math.min(partLeft, 1);
    const data = disk.data + disk.coming;
    const scale = disk.size > 0 ? data / sumOf(seats, ({ bytes }) => bytes) : byPgs;
    return [disk, seats.map((seat) => ({ ...seat, bytes: seat.bytes * scale }))];
  });
  return new Map(scaled);
}

/** The disks of a spread whose fill the estimate looks at. */
type Watch = (spread: Spread, hits: Hits, lost: ReadonlySet<Disk>) => readonly Disk[];

/** Watches the fullest disks that are left in the spread, and in each domain that is hit. */
function nearbyFullest(): Watch {
  const byFill = onceFor((place: Spread | Domain) =>
    ("disks" in place ? place.disks : place.domains.flatMap((each) => each.disks))
      .filter(({ size }) => size > 0)
      .sort((a, b) => ratioOf(b) - ratioOf(a)),
  );
  return (spread, hits, lost) => {
    const found: Disk[] = [];
    for (const place of [spread, ...hits.keys()]) {
      const enough = found.length + watched;
      for (const disk of byFill(place)) {
        if (found.length === enough) break;
        if (!lost.has(disk)) found.push(disk);
      }
    }
    return found;
  };
}

/** The disks that an estimate goes without. */
interface Question {
  readonly asked: readonly Disk[];
  readonly leaving: readonly Disk[];
  /** Whether the asked disks stop at once, even if they still run. */
  readonly isFailure: boolean;
}

function estimate(model: Model, { asked, leaving, isFailure }: Question, watch: Watch): Loss {
  const lost = new Set([...asked, ...leaving]);
  const failed = new Set([...(isFailure ? asked : []), ...[...lost].filter(({ isUp }) => !isUp)]);
  const holding = layoutsWithPgsOn(model, lost);
  const hitSpreads = hitsOf(model, lost, failed);
  for (const layout of holding)
    for (const spread of layout.spreads ?? [])
      if (!hitSpreads.has(spread)) hitSpreads.set(spread, { layout, hits: new Map() });
  const { lostCopies, lacksPlace, needsSpare } = placesAfter(model, hitSpreads);
  const affected = [...new Set([...lostCopies.keys(), ...holding])];
  const left = model.copies.without(new Set([...failed].map(({ id }) => id)));
  const harmed = harmedPools(model, affected, lostCopies, left);
  const always = { osds: asked.map(({ id }) => id), why: undefined, lacksPlace, ...harmed };
  const unknown = { ...always, outcome: "unknown", isClose: false, fullest: undefined } as const;
  const isUnfollowed =
    [...lost].some((disk) => model.unfollowed.has(disk)) ||
    holding.some(({ spreads }) => spreads === undefined);
  if (needsSpare || isUnfollowed) return { ...unknown, why: "rule" };
  const { isTooFull, ...fill } = fillAfter(model, hitSpreads, lost, watch);
  if (isTooFull) return { ...always, outcome: "outOfRoom", ...fill };
  const isInDoubt = left.areInDoubt || hasUntracedData(model, asked, affected);
  if (isInDoubt) return { ...unknown, why: "pgs" };
  const lacksCopies = lacksPlace || harmed.lostPools.length > 0;
  return { ...always, outcome: lacksCopies ? "copiesMissing" : "restores", ...fill };
}

/**
 * The layouts with PGs on these disks that the disks' places in the rules may not account for. Any
 * unsettled PG may have been on an OSD that is down.
 */
function layoutsWithPgsOn({ copies, layouts, seats }: Model, lost: ReadonlySet<Disk>): Layout[] {
  const found = [...lost].flatMap((disk) => {
    const pools = disk.isUp ? copies.poolsOn(disk.id) : [...copies.unsettled, ...copies.untraced];
    return pools.flatMap((pool) => {
      const layout = layouts.get(pool);
      const hasSeat = seats.get(disk)?.some((seat) => seat.layout === layout) === true;
      return hasSeat && !copies.unsettled.has(pool) ? [] : (layout ?? []);
    });
  });
  return [...new Set(found)];
}

/** Whether the disks may have data of which neither the rules nor the PGs say where it goes. */
function hasUntracedData(
  { copies, seats }: Model,
  asked: readonly Disk[],
  affected: readonly Layout[],
): boolean {
  const isExplained = (disk: Disk) =>
    seats.has(disk) || copies.poolsOn(disk.id).some((pool) => copies.unsettled.has(pool));
  if (asked.some((disk) => hasPgs(disk) && !isExplained(disk))) return true;
  return affected.some(({ pools }) => pools.some((pool) => copies.untraced.has(pool)));
}

type HitSpreads = Map<Spread, { readonly layout: Layout; readonly hits: Map<Domain, Hit> }>;

/** By the rules: the most copies that a PG of each layout loses, and whether they find a place. */
function placesAfter({ shortSpreads }: Model, hitSpreads: HitSpreads) {
  const lostCopies = new Map<Layout, number>();
  let lacksPlace = false;
  let needsSpare = false;
  for (const [spread, { layout, hits }] of hitSpreads) {
    const isShort = spread.domains.length - totalHitsIn(hits).length < spread.copies;
    lacksPlace ||= isShort;
    needsSpare ||= isShort && spread.hasSpare;
    const failedDomains = [...hits.values()].filter(({ hasFailed }) => hasFailed).length;
    addTo(lostCopies, layout, Math.min(spread.copies, failedDomains + unplacedIn(spread)));
  }
  // the same PGs may already lack copies in other zones, which this loss does not touch
  for (const layout of lostCopies.keys()) {
    const elsewhere = shortSpreads.get(layout)?.filter((it) => !hitSpreads.has(it)) ?? [];
    lacksPlace ||= elsewhere.length > 0;
    const missing = sumOf(elsewhere, (it) => Math.round(it.share * unplacedIn(it)));
    addTo(lostCopies, layout, missing);
  }
  return { lostCopies, lacksPlace, needsSpare };
}

function fillAfter(model: Model, hitSpreads: HitSpreads, lost: ReadonlySet<Disk>, watch: Watch) {
  const gainers = new Map<Spread, Gainer>();
  const looked = new Set<Disk>();
  for (const [spread, { hits }] of hitSpreads) {
    gainers.set(spread, model.gains(spread)(hits));
    for (const disk of watch(spread, hits, lost))
      if (disk.size > 0 && !lost.has(disk)) looked.add(disk);
  }
  const after = [...looked].map((disk) => fillOf(disk, model.seats.get(disk) ?? [], gainers));
  const takers = after.filter(({ takes }) => takes);
  const refusing = takers.filter(({ ratio }) => ratio > model.backfillRatio);
  const mayRefuse = takers.some(({ ratio, margin }) => ratio + margin >= model.backfillRatio);
  const willRefuse = takers.some(({ ratio, margin }) => ratio - margin > model.backfillRatio);
  // chance decides which OSD gets a PG, but not how much all of them get together
  const spareBytes = sumOf(
    takers,
    ({ disk, ratio }) => disk.size * (model.backfillRatio + closeness.least - ratio),
  );
  const top = highest(refusing.length > 0 ? refusing : after, ({ ratio }) => ratio);
  return {
    isTooFull: refusing.length > 0,
    isClose: mayRefuse && !willRefuse && spareBytes >= 0,
    fullest: top && { osd: top.disk.id, host: top.disk.host, ratio: top.ratio },
  };
}

function fillOf(disk: Disk, seats: readonly Seat[], gainers: ReadonlyMap<Spread, Gainer>) {
  let gain = 0;
  let variance = 0;
  for (const { spread, domain, pgBytes } of seats) {
    const { bytes = 0, partElsewhere = 0 } = gainers.get(spread)?.(domain, disk.weight) ?? {};
    gain += bytes;
    // each PG comes whole or not at all, so their number has a binomial distribution
    variance += bytes * pgBytes * partElsewhere;
  }
  const byChance = (closeness.deviations * Math.sqrt(Math.max(0, variance))) / disk.size;
  return {
    disk,
    takes: gain >= 1 || disk.coming >= 1,
    ratio: ratioOf(disk, gain),
    margin: Math.min(closeness.most, Math.max(closeness.least, byChance)),
  };
}

function hitsOf({ seats }: Model, lost: ReadonlySet<Disk>, failed: ReadonlySet<Disk>): HitSpreads {
  const spreads: HitSpreads = new Map();
  for (const disk of lost)
    for (const { layout, spread, domain, bytes } of seats.get(disk) ?? []) {
      const hits = spreads.get(spread)?.hits ?? new Map<Domain, Hit>();
      const hit = hits.get(domain) ?? { disks: 0, weight: 0, bytes: 0, hasFailed: false };
      hit.disks += 1;
      hit.weight += disk.weight;
      // nothing restores the only copy
      hit.bytes += layout.size === 1 && failed.has(disk) ? 0 : bytes;
      hit.hasFailed ||= failed.has(disk);
      spreads.set(spread, { layout, hits: hits.set(domain, hit) });
    }
  return spreads;
}

function harmedPools(
  model: Model,
  affected: readonly Layout[],
  lostCopies: ReadonlyMap<Layout, number>,
  { fewestOf }: CopiesLeft,
) {
  const stoppedPools: string[] = [];
  const lostPools: string[] = [];
  for (const layout of affected) {
    const byRule = layout.size - (lostCopies.get(layout) ?? 0);
    for (const pool of layout.pools) {
      const byPgs = fewestOf(pool);
      const left = model.copies.unsettled.has(pool) ? byPgs : Math.min(byPgs, byRule);
      if (left < pool.min_size) stoppedPools.push(pool.pool_name);
      if (left < (dataChunksOf(model, pool) ?? 1)) lostPools.push(pool.pool_name);
    }
  }
  return { stoppedPools, lostPools };
}
