// What Ceph does when disks fail and it marks their OSDs out. The rules, for each lost copy:
//
// 1. CRUSH tries the copy's own failure domain again, as often as the rule says: for erasure coded
//    pools five times, so most of their data stays there.
// 2. Then it chooses by weight among all domains that have no other copy of the PG. With as many
//    domains as copies, that is only the copy's own domain.
// 3. Without such a domain, the copy stays missing.
// 4. An OSD that would pass `backfillfull_ratio` refuses the copy.

import type { OsdMap, OsdUse } from "../ceph/commands/osd.ts";
import { idOfPool } from "../ceph/commands/pool.ts";
import { onceFor } from "../daemons/lookups.ts";
import {
  type Disk,
  type Domain,
  dataChunksOf,
  highest,
  type Layout,
  type Layouts,
  type Spread,
  shareOf,
  sumOf,
} from "./layout.ts";
import type { SpaceFacts } from "./observe.ts";

/** The estimate for the loss of some OSDs. */
export interface Loss {
  readonly osds: readonly number[];
  /**
   * - `restores`: Ceph restores all copies.
   * - `outOfRoom`: an OSD that must take copies would become too full.
   * - `copiesMissing`: some copies have no place, or no source, until the hardware returns.
   * - `unknown`: the OSDs have data of a pool whose rule the model cannot follow.
   */
  readonly outcome: "restores" | "outOfRoom" | "copiesMissing" | "unknown";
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
   * room is worst, then lost pools, stopped pools, missing copies, and the fullest OSD.
   */
  readonly worstOf: <Case extends { readonly disks: readonly Disk[] }>(
    cases: readonly Case[],
  ) => { readonly worst: Case; readonly loss: Loss } | undefined;
}

/** One place of a disk in the rules. */
interface Seat {
  readonly layout: Layout;
  readonly spread: Spread;
  readonly domain: Domain;
  /** The bytes that the disk holds there. */
  readonly bytes: number;
}

interface Model {
  readonly seats: ReadonlyMap<Disk, readonly Seat[]>;
  /** The disks that a rule may use which the model cannot follow. */
  readonly unfollowed: ReadonlySet<Disk>;
  /** For each spread, the sum of `pullOf` over its domains. */
  readonly pulls: ReadonlyMap<Spread, number>;
  /** The spreads of each layout that have fewer domains than copies even now. */
  readonly shortSpreads: ReadonlyMap<Layout, readonly Spread[]>;
  readonly backfillRatio: number;
  readonly dataChunks: SpaceFacts["dataChunks"];
}

/** How many cases get the whole estimate, which takes time for each OSD of the cluster. */
const finalists = 16;
/** In the first round, a case looks only at so many of the fullest disks near it. */
const watched = 6;

/** The time of each function of the result grows linearly with the OSDs. */
export function lossModel(facts: SpaceFacts, { disks, layouts }: Layouts): LossModel {
  const spreads = layouts.flatMap((layout) => layout.spreads ?? []);
  const model: Model = {
    seats: seatsOf(facts, layouts),
    unfollowed: new Set(layouts.flatMap((layout) => (layout.spreads ? [] : layout.disks))),
    pulls: new Map(spreads.map((it) => [it, sumOf(it.domains, (each) => pullOf(each))])),
    shortSpreads: new Map(layouts.map((it) => [it, it.spreads?.filter(isShortForGood) ?? []])),
    backfillRatio: facts.osdMap.backfillfull_ratio,
    dataChunks: facts.dataChunks,
  };
  const leaving = disks.filter(({ weight, isUp, isIn }) => weight > 0 && (!isUp || !isIn));
  const everyDisk: Watch = (spread) => spread.domains.flatMap((domain) => domain.disks);
  const without = (asked: readonly Disk[]) =>
    estimate(model, { asked, leaving, isFailure: true }, everyDisk);
  const afterRemovalOf = (asked: readonly Disk[]) =>
    estimate(model, { asked, leaving, isFailure: false }, everyDisk);
  const worstOf: LossModel["worstOf"] = (cases) => {
    const inUse = cases.filter((each) => each.disks.some(({ weight }) => weight > 0));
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
  return { leaving, without, afterRemovalOf, worstOf };
}

/** The copies of a spread that have no domain, before any loss. */
const unplacedIn = ({ copies, domains }: Spread) => Math.max(0, copies - domains.length);

const isShortForGood = (spread: Spread) => unplacedIn(spread) > 0 && !spread.hasSpare;

/**
 * Whether the loss of one OSD may fill another without a warning of Ceph. That is not so if even
 * the OSD with the least room could take all data of the largest, or if an OSD is nearfull already.
 */
export function mayFillAnother(use: readonly OsdUse[], osdMap: OsdMap): boolean {
  const reporting = use.filter(({ kb }) => kb > 0);
  const most = reporting.reduce((kib, { kb_used = 0 }) => Math.max(kib, kb_used), 0);
  const passes = (ratio: number, gain: number) =>
    reporting.some(({ kb, kb_used = 0 }) => kb_used + gain > kb * ratio);
  const lowestRatio = Math.min(osdMap.nearfull_ratio, osdMap.full_ratio);
  return passes(osdMap.backfillfull_ratio, most) && !passes(lowestRatio, 0);
}

function harmOf({ outcome, fullest, stoppedPools, lostPools }: Loss): number {
  const signs = [
    outcome === "outOfRoom",
    outcome === "unknown",
    lostPools.length > 0,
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
    const allBytes = allPgs + sumOf(layout.pools, (pool) => rawBytes.get(idOfPool(pool)) ?? 0);
    for (const spread of layout.spreads ?? [])
      for (const domain of spread.domains)
        for (const disk of domain.disks) {
          const share = shareOf(spread, domain, disk);
          const bytes = (allBytes / layout.size) * share;
          const seat = { layout, spread, domain, bytes, pgs: allPgs * share };
          expected.set(disk, [...(expected.get(disk) ?? []), seat]);
        }
  }
  const scaled = [...expected].map(([disk, seats]): [Disk, Seat[]] => {
    const partLeft = disk.pgs > 0 ? disk.pgs / sumOf(seats, ({ pgs }) => pgs) : 1;
    // the PGs of a dead OSD are a guess, which may include those that others lack
    const byPgs = disk.isUp ? partLeft : Math.min(partLeft, 1);
    const scale = disk.size > 0 ? disk.data / sumOf(seats, ({ bytes }) => bytes) : byPgs;
    return [disk, seats.map((seat) => ({ ...seat, bytes: seat.bytes * scale }))];
  });
  return new Map(scaled);
}

/** A domain draws lost copies by its weight, but only those of PGs that have no copy in it yet. */
const pullOf = ({ weight, share }: Domain, lostWeight = 0) => (weight - lostWeight) * (1 - share);

/** What one domain has lost. */
interface Hit {
  disks: number;
  weight: number;
  bytes: number;
  /** Whether the data is gone at once, and not moved from an OSD that still runs. */
  hasFailed: boolean;
}

type Hits = ReadonlyMap<Domain, Readonly<Hit>>;

/** The disks of a spread whose fill the estimate looks at. */
type Watch = (spread: Spread, hits: Hits, lost: ReadonlySet<Disk>) => readonly Disk[];

/** Watches the fullest disks that are left in the spread, and in each domain that is hit. */
function nearbyFullest(): Watch {
  const byFill = onceFor((place: Spread | Domain) =>
    ("disks" in place ? place.disks : place.domains.flatMap((each) => each.disks))
      .filter(({ size }) => size > 0)
      .sort((a, b) => b.used / b.size - a.used / a.size),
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
  const hitSpreads = hitsOf(model, lost, failed);
  const gainers = new Map<Spread, Gainer>();
  const lostCopies = new Map<Layout, number>();
  const looked = new Set<Disk>();
  let lacksPlace = false;
  let isUnknown = [...lost].some((disk) => disk.weight > 0 && model.unfollowed.has(disk));
  for (const [spread, { layout, hits }] of hitSpreads) {
    const emptied = [...hits].filter(([domain, hit]) => hit.disks === domain.disks.length);
    const isShort = spread.domains.length - emptied.length < spread.copies;
    lacksPlace ||= isShort;
    isUnknown ||= isShort && spread.hasSpare;
    const failedDomains = [...hits.values()].filter(({ hasFailed }) => hasFailed).length;
    const copies = Math.min(spread.copies, failedDomains + unplacedIn(spread));
    lostCopies.set(layout, (lostCopies.get(layout) ?? 0) + copies);
    gainers.set(spread, gainerOf(model, spread, hits));
    for (const disk of watch(spread, hits, lost))
      if (disk.size > 0 && !lost.has(disk)) looked.add(disk);
  }
  // the same PGs may already lack copies in other zones, which this loss does not touch
  for (const [layout, copies] of lostCopies) {
    const elsewhere = model.shortSpreads.get(layout)?.filter((it) => !hitSpreads.has(it)) ?? [];
    lacksPlace ||= elsewhere.length > 0;
    const missing = sumOf(elsewhere, (it) => Math.round(it.share * unplacedIn(it)));
    lostCopies.set(layout, copies + missing);
  }
  const harmed = harmedPools(model, lostCopies);
  const after = [...looked].map((disk) => {
    const seats = model.seats.get(disk) ?? [];
    const gain = disk.weight * sumOf(seats, (it) => gainers.get(it.spread)?.(it.domain) ?? 0);
    return { disk, gain, ratio: (disk.used + gain) / disk.size };
  });
  const refusing = after.filter(({ gain, ratio }) => gain >= 1 && ratio > model.backfillRatio);
  const top = highest(refusing.length > 0 ? refusing : after, ({ ratio }) => ratio);
  const withRoom = lacksPlace || harmed.lostPools.length > 0 ? "copiesMissing" : "restores";
  const known = refusing.length > 0 ? "outOfRoom" : withRoom;
  return {
    osds: asked.map(({ id }) => id),
    outcome: isUnknown ? "unknown" : known,
    fullest:
      top === undefined || isUnknown
        ? undefined
        : { osd: top.disk.id, host: top.disk.host, ratio: top.ratio },
    ...harmed,
  };
}

function hitsOf({ seats }: Model, lost: ReadonlySet<Disk>, failed: ReadonlySet<Disk>) {
  const spreads = new Map<Spread, { layout: Layout; hits: Map<Domain, Hit> }>();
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

/** The bytes that the disks of a domain gain, for each unit of their weight. */
type Gainer = (domain: Domain) => number;

function gainerOf({ pulls }: Model, spread: Spread, hits: Hits): Gainer {
  const spareDomains = spread.domains.length - spread.copies;
  const lostPull = sumOf([...hits], ([domain, hit]) => pullOf(domain) - pullOf(domain, hit.weight));
  const pullLeft = (pulls.get(spread) ?? 0) - lostPull;
  /** Bytes for each unit of pull, from all hits together. */
  let spilled = 0;
  const ofHits = new Map<Domain, { kept: number; spilled: number }>();
  for (const [domain, hit] of hits) {
    const ownWeight = hit.disks === domain.disks.length ? 0 : domain.weight - hit.weight;
    // Each PG of this domain leaves `spareDomains` others free, which scales their pull.
    const scale = spareDomains > 0 ? spareDomains / (spareDomains - 1 + domain.share) : 0;
    const othersPull = Math.max(0, pullLeft - pullOf(domain, hit.weight));
    const drawn = ownWeight + scale * othersPull;
    if (drawn < domain.weight * negligible) continue;
    const leaves = hit.bytes * (hit.weight / domain.weight) ** (spread.leafTries - 1);
    const stays = ownWeight === 0 ? 0 : (hit.bytes - leaves) / ownWeight;
    ofHits.set(domain, { kept: stays + leaves / drawn, spilled: (leaves * scale) / drawn });
    spilled += (leaves * scale) / drawn;
  }
  return (domain) => {
    const own = ofHits.get(domain);
    return (own?.kept ?? 0) + (spilled - (own?.spilled ?? 0)) * (1 - domain.share);
  };
}

/** Sums of weights keep errors of rounding. */
const negligible = 1e-9;

function harmedPools(model: Model, lostCopies: ReadonlyMap<Layout, number>) {
  const stoppedPools: string[] = [];
  const lostPools: string[] = [];
  for (const [layout, copies] of lostCopies) {
    const left = layout.size - copies;
    for (const pool of layout.pools) {
      if (left < pool.min_size) stoppedPools.push(pool.pool_name);
      if (left < (dataChunksOf(model, pool) ?? 1)) lostPools.push(pool.pool_name);
    }
  }
  return { stoppedPools, lostPools };
}
