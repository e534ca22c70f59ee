// The screen of `jackdaw volumes --io`.

import { imagesInAnswer } from "../../../operator/ceph/commands/io-counters.ts";
import { counted, sayObjects } from "../../../operator/text.ts";
import { printable } from "../../frame/printable.ts";
import { type Screen, sayMs, saySize, table } from "../../frame/terminal.ts";
import type { Gap, Load, LoadRow } from "./decide-load.ts";
import type { Finding } from "./explain.ts";
import { placeOf, sayFirst } from "./list.ts";
import { combine, type Rate, type Rates, weightOf } from "./rates.ts";

/**
 * The table; empty without rows. Unless it `isWide`, it has only the volumes with requests, so that
 * idle ones do not push the busiest off the screen.
 */
export function formatLoad(rows: readonly LoadRow[], screen: Screen, isWide: boolean): string {
  const shown = printable(isWide ? rows : rows.filter(({ io }) => weightOf(io) > 0));
  if (shown.length === 0) return "";
  const latencies = isWide ? ["READ LATENCY", "WRITE LATENCY"] : ["LATENCY"];
  const figures = ["READS", "READ", "WRITES", "WRITTEN", ...latencies];
  const more = isWide ? ["NODE", "TYPE", "IMAGE OR SUBVOLUME"] : [];
  const cells = shown.map((row) => [
    sayVolume(row),
    sayPods(row, isWide),
    ...(row.io === null ? figures.map(() => "?") : figuresOf(row.io, isWide)),
    ...(isWide ? [row.nodes.join(",") || "-", row.type ?? "-", placeOf(row) ?? "-"] : []),
  ]);
  const page = isWide ? { ...screen, width: Number.POSITIVE_INFINITY } : screen;
  return table(["PVC", "PODS", ...figures, ...more], cells, page, figures);
}

function figuresOf({ read, write }: Rates, isWide: boolean): string[] {
  const timed = isWide ? [read, write] : [combine([read, write])];
  return [
    ...[read, write].flatMap((rate) => [sayRequests(rate), sayBytes(rate)]),
    ...timed.map(({ latencyMs }) => (latencyMs === null ? "-" : sayMs(latencyMs))),
  ];
}

const sayBytes = ({ bytesPerSecond }: Rate) => `${saySize(bytesPerSecond)}/s`;

const sayRequests = ({ requestsPerSecond: rate }: Rate) =>
  `${rate < 1 ? Number(rate.toPrecision(1)) : Math.round(rate)}/s`;

function sayVolume(row: LoadRow): string {
  const name = row.claim ?? row.persistentVolume ?? placeOf(row) ?? "-";
  return row.state === "Bound" ? name : `${name} (${row.state})`;
}

function sayPods({ pods }: LoadRow, isWide: boolean): string {
  if (pods === null) return "?";
  return isWide ? pods.join(",") || "-" : sayFirst(pods);
}

const gaps: Readonly<Record<Gap, string>> = {
  NoAnswer: "Ceph gave no counters",
  NotFound: "the command found no image or subvolume",
  ThroughNfs: "an NFS server counts all its exports together",
  NotAmongBusiest: `Ceph reports only the ${imagesInAnswer} busiest images`,
  CountersReset: "the mgr began to count again; run the command again",
  SilentClient:
    "a client reports no figures to the MDS, so its requests are missing; it may have an old kernel, or have mounted just now",
};

/** The most images and folders outside the volumes that get a line; the JSON has all. */
const mostOthers = 10;

/** The number of idle volumes, the load outside the volumes, and what was not measured. */
export function explainLoad({ volumes, others, failures }: Load): Finding[] {
  const idle = volumes.filter(({ io }) => weightOf(io) === 0).length;
  const outside = others.slice(0, mostOthers).map(({ place, io }) => {
    if (io === null) return `${place}: not measured`;
    const all = combine([io.read, io.write]);
    return `${place}: ${sayRequests(all)}, ${sayBytes(all)}`;
  });
  if (others.length > mostOthers) outside.push(`${others.length - mostOthers} more`);
  const missing = Object.entries(gaps).flatMap(([gap, why]) => {
    const names = volumes.filter(({ ioGap }) => ioGap === gap).map(sayVolume);
    return names.length === 0 ? [] : `${sayObjects(names)}: ${why}`;
  });
  const lists = [
    { text: "Requests outside these volumes:", items: outside },
    { text: "Not measured:", items: missing },
    { text: "The command could not read:", items: failures.map(sayFailure) },
  ];
  const idleness = {
    text: `Ceph counted no finished reads or writes for ${counted(idle, "volume")}.`,
    items: [],
  };
  return [...(idle === 0 ? [] : [idleness]), ...lists.filter(({ items }) => items.length > 0)];
}

function sayFailure({ source, filesystem, why }: Load["failures"][number]): string {
  const subjects = {
    rbd: "the counters of the mgr's module rbd_support",
    cephfs: `the counters of file system ${filesystem}`,
    pods: "the Pods",
  };
  return `${subjects[source]}: ${why}`;
}
