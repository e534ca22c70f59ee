// The screen of `jackdaw capacity`.

import { sayDisks, sayOsd } from "../../../operator/capacity/explain.ts";
import { isQuota, type Limit, type UnknownPool } from "../../../operator/capacity/room.ts";
import { sumOf } from "../../../operator/capacity/sums.ts";
import { counted, plural, sayAre, sayObjects } from "../../../operator/text.ts";
import { printable } from "../../frame/printable.ts";
import { barOf, type Screen, saySize, wrap } from "../../frame/terminal.ts";
import type { Capacity, NamedLoss, PromisedGroup, PromisedPool } from "./decide.ts";

/** The whole screen, with a final newline. */
export function formatCapacity(given: Capacity, screen: Screen): string {
  const capacity = printable(given);
  const { groups, worstDisk, worstNode, without } = capacity;
  const losses = [
    { what: "the worst disk, ", loss: worstDisk },
    { what: "the worst node, ", loss: worstNode },
    { what: "", loss: without },
  ].flatMap(({ what, loss }) =>
    loss ? formatLoss(`Without ${what}${sayLost(loss)}`, loss, capacity, screen) : [],
  );
  const blocks = [
    ...explainUnsettled(capacity).map((text) => wrap(text, screen.width)),
    ...explainFlags(capacity).map((text) => wrap(text, screen.width)),
    ...groups.map((group) => formatGroup(group, screen)),
    ...losses,
    explainDoubts(capacity)
      .map((text) => wrap(text, screen.width))
      .join("\n"),
  ];
  return `${blocks.join("\n\n")}\n`;
}

function explainUnsettled({ unsettledPgs }: Capacity): string[] {
  const parts = [
    { count: unsettledPgs.degraded, state: "degraded" },
    { count: unsettledPgs.remapped, state: "on the way to other OSDs" },
    { count: unsettledPgs.inactive, state: "not active" },
    { count: unsettledPgs.other, state: "active, but not healthy" },
  ]
    .filter(({ count }) => count > 0)
    .map(({ count, state }) => `${counted(count, "PG")} ${plural(count, "is", "are")} ${state}`);
  if (parts.length === 0) return [];
  return [
    `${sayObjects(parts)}, so these answers may change. Take no disk away before jackdaw status shows that this has ended.`,
  ];
}

function explainFlags({ haltingFlags: flags }: Capacity): string[] {
  if (flags.length === 0) return [];
  const named = `${plural(flags.length, "flag")} ${sayObjects(flags)}`;
  return [
    `Ceph has the ${named}, so data may not move. These answers are valid only after you unset ${plural(flags.length, "it", "them")}; jackdaw status shows how.`,
  ];
}

function sayLost({ names, device }: NamedLoss): string {
  const all = sayObjects(names);
  return device === undefined ? all : `${device.name} on ${device.node} with ${all}`;
}

const fewPgsOf = (limit: Limit) => (limit.type === "osd" ? limit.fewPgs : undefined);

const sayPercent = (ratio: number) => `${Math.round(ratio * 100)} %`;

function formatGroup(group: PromisedGroup, screen: Screen): string {
  const { osds, rawBytes, rawUsedBytes, pools } = group;
  const raw = `${counted(osds, "OSD")}, ${saySize(rawUsedBytes)} of ${saySize(rawBytes)} raw used`;
  // the pools of a row have nearly the same room, and the first one stands for them
  const rows = Map.groupBy(pools, (pool) =>
    isQuota(pool.limit) ? pool.name : [sayProtection(pool), fewPgsOf(pool.limit)].join(),
  );
  // each row fills its part of the same disks; the room below a quota says nothing about those
  const sharing = [...rows.values()].filter(([first]) => first && !isQuota(first.limit));
  const fitTogether = sumOf(sharing, partToCome) <= 1;
  return [
    wrap(`${screen.paint("bold", `Pools on ${sayDisks(group.roots)}`)}: ${raw}`, screen.width),
    ...[...rows.values()].flatMap((row) => formatPools(row, fitTogether, screen)),
  ].join("\n");
}

function sayProtection({ size, dataChunks, failureDomain }: PromisedPool): string {
  const parts =
    dataChunks === 1
      ? `${size} ${plural(size, "replica")}`
      : `${dataChunks}+${size - dataChunks} chunks`;
  return size === 1 ? parts : `${parts} by ${failureDomain}`;
}

function formatPools(
  pools: readonly PromisedPool[],
  fitTogether: boolean,
  screen: Screen,
): string[] {
  const [first] = pools;
  if (first === undefined) return [];
  const { roomBytes: room, roomUntilWarningBytes: untilWarning, limit } = first;
  const stored = sumOf(pools, ({ storedBytes }) => storedBytes);
  const color = room === 0 ? "red" : untilWarning === 0 ? "yellow" : "green";
  const bar = barOf(room === 0 ? 1 : stored / (stored + room), screen, color);
  const more = room === 0 ? "no free space" : `free space for about ${saySize(room)} more`;
  const warning =
    untilWarning === 0 ? "Ceph warns already." : `Ceph warns after ${saySize(untilWarning)} more.`;
  const sentences = [
    explainLimit(limit),
    ...(untilWarning < room ? [warning] : []),
    ...explainPromises(pools, room, fitTogether),
  ];
  const names = sayObjects(pools.map(({ name }) => name));
  return [
    wrap(`${names} (${sayProtection(first)})`, screen.width, "  "),
    wrap(`${bar} ${saySize(stored)} stored, ${more}`, screen.width, "    "),
    ...sentences.map((text) => wrap(text, screen.width, "    ")),
  ];
}

function explainLimit(limit: Limit): string {
  switch (limit.type) {
    case "quota":
      return `The limit is the pool's quota of ${saySize(limit.bytes)}.`;
    case "objectQuota":
      return `The limit is the pool's quota of ${counted(limit.objects, "object")}.`;
    case "smallDomain":
      return `The limit is the small ${limit.domainType} ${limit.name}, because all data needs each ${limit.domainType}.`;
    case "largeDomain":
      return `The limit is the other ${limit.domainType}s: the large ${limit.name} may store only one replica or chunk of the data.`;
    case "osd":
      if (limit.fewPgs !== undefined)
        return printable(
          `The limit is the number of PGs: with only ${limit.fewPgs}, ${sayOsd(limit)} fills before the others. The autoscaler adds none; see docs/disks/capacity.md.`,
        );
      return `The limit is ${sayOsd(limit)}, which fills before the others.`;
    case "weight":
      return `The limit is the CRUSH weight of ${sayOsd(limit)}, which is far below its size. Set storage.allowOsdCrushWeightUpdate to raise it.`;
    case "disks":
      return "The limit is the size of the disks, which fill evenly.";
    case "tooFewOsds":
      return "The CRUSH rule finds too few OSDs, so clients cannot write.";
  }
}

/** What the claims may still write, at the least: all that is stored is taken to be theirs. */
const bytesToCome = (pools: readonly PromisedPool[]) =>
  sumOf(pools, ({ promisedBytes = 0, storedBytes }) => Math.max(0, promisedBytes - storedBytes));

/** The part of a row's room that its claims may still fill. */
const partToCome = (pools: readonly PromisedPool[]) =>
  bytesToCome(pools) / Math.max(1, pools[0]?.roomBytes ?? 0);

function explainPromises(
  pools: readonly PromisedPool[],
  room: number,
  fitTogether: boolean,
): string[] {
  const promised = sumOf(pools, ({ promisedBytes = 0 }) => promisedBytes);
  if (promised === 0) return [];
  const subject = `PVCs have been promised ${saySize(promised)}`;
  const excess = bytesToCome(pools) - room;
  if (excess > 0) return [`${subject}, at least ${saySize(excess)} more than would fit.`];
  if (!fitTogether) return [`${subject}, which would not fit beside the other pools' PVCs.`];
  return [`${subject}, which would fit at best.`];
}

/** Users ask with `--without` before they remove hardware. */
const nowhereToGo =
  "The data has nowhere to go: too few failure domains remain for all replicas. Add one before you remove this hardware permanently.";

function formatLoss(
  title: string,
  loss: NamedLoss,
  { ratios, without }: Capacity,
  screen: Screen,
): string {
  const isAsked = without !== undefined;
  const { outcome, fullest } = loss;
  const lines = [wrap(screen.paint("bold", title), screen.width)];
  if (fullest !== undefined) {
    const { ratio } = fullest;
    const color = outcome === "outOfRoom" ? "red" : ratio > ratios.nearfull ? "yellow" : "green";
    const label = `${sayOsd(fullest)} at ${sayPercent(ratio)}`;
    lines.push(wrap(`${barOf(ratio, screen, color)} ${label}`, screen.width, "    "));
  }
  const close = `The result is close: Ceph may end on either side of its limit of ${sayPercent(ratios.backfillfull)}.`;
  const sentences = [
    ...explainOutcome(loss, ratios),
    ...(loss.isClose ? [close] : []),
    ...explainHarm(loss),
    ...(isAsked && outcome !== "unknown" && loss.lacksPlace ? [nowhereToGo] : []),
  ];
  return [...lines, ...sentences.map((text) => wrap(text, screen.width, "    "))].join("\n");
}

function explainOutcome(
  { outcome, fullest, why }: NamedLoss,
  { backfillfull }: Capacity["ratios"],
): string[] {
  switch (outcome) {
    case "restores":
      if (fullest === undefined) return ["No pool has data there."];
      return [`Ceph restores all replicas, with the fullest OSD at ${sayPercent(fullest.ratio)}.`];
    case "outOfRoom":
      return [
        `Ceph would run out of space: it stops restoring replicas to an OSD at ${sayPercent(backfillfull)}.`,
        printable("Add a disk beside that OSD, or see docs/disks/free-space.md."),
      ];
    case "copiesMissing":
      return ["Replicas remain missing until the hardware returns."];
    case "unknown":
      if (why === "pgs")
        return [
          "The command cannot tell which OSDs have complete replicas now.",
          "Ask again when all PGs are clean.",
        ];
      return ["The command cannot tell where a CRUSH rule would put the replicas."];
  }
}

function explainHarm({ outcome, stoppedPools, lostPools }: NamedLoss): string[] {
  const stopped = stoppedPools.filter((name) => !lostPools.includes(name));
  const sayPools = (names: readonly string[]) =>
    `${plural(names.length, "pool")} ${sayObjects(names)}`;
  if (outcome === "copiesMissing" && stoppedPools.length === 0)
    return ["The pools keep enough replicas to serve, if the mons keep their quorum."];
  return [
    ...(lostPools.length === 0
      ? []
      : [`Some data of ${sayPools(lostPools)} may have no replica left.`]),
    ...(stopped.length === 0 ? [] : [`Clients of ${sayPools(stopped)} may have to wait.`]),
  ];
}

function explainUnknown({ name, rule, why }: UnknownPool): string {
  const reasons = {
    rule: `the command cannot follow its CRUSH rule ${rule}`,
    profile: "its erasure code profile does not give k",
    silent: "none of its OSDs reports its size",
  };
  return `Pool ${name} has no estimate, because ${reasons[why]}.`;
}

const mostUnknown = 5;

function explainDoubts({ groups, unknownPools, leavingOsds }: Capacity): string[] {
  const doubts = unknownPools.slice(0, mostUnknown).map(explainUnknown);
  if (unknownPools.length > mostUnknown)
    doubts.push(`Neither have ${unknownPools.length - mostUnknown} more pools.`);
  const pools = groups.flatMap((group) => group.pools);
  if (pools.length + unknownPools.length === 0) doubts.push("The cluster has no pools yet.");
  if (leavingOsds.length > 0) {
    const osds = sayAre(leavingOsds.map((id) => `osd.${id}`));
    doubts.push(`${osds} down or being emptied. Each loss includes that; the free space may not.`);
  }
  if (pools.some(({ promisedBytes }) => promisedBytes === undefined))
    doubts.push("You may not list PersistentVolumes, so the promises to PVCs are unknown.");
  const isShared = groups.some((group) => group.overlaps || group.pools.length > 1);
  const shared = isShared ? " Pools on the same disks share their free space." : "";
  return [...doubts, `All figures are estimates.${shared}`];
}
