// Disks that are slow, worn or failing. Ceph has no check for wear or a failed SMART verdict, and
// none for a latency below 5 s.

import { type CephDevice, wearPercentOf } from "../../../operator/ceph/commands/devices.ts";
import { copyingIn, hasPgWith } from "../../../operator/ceph/pg-state.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { howAccepted } from "../../../operator/hazards/acceptance.ts";
import { acceptedBy } from "../../../operator/hazards/find-hazards.ts";
import { counted, plural, sayObjects } from "../../../operator/text.ts";
import type { Code } from "../../findings/catalog.ts";
import {
  findSuspects,
  latestMs,
  type Suspect,
  slowFromMs,
  standsOut,
  staysSlow,
  wornFromPercent,
} from "../../rules/disks.ts";
import { isRook } from "../../rules/operator.ts";
import { daemonsIn, type Mentioned, nameOf } from "../health-checks/mentions.ts";
import { mostShown } from "../health-checks/observe.ts";
import {
  deploymentOf,
  formatReportedDisk,
  formatStorage,
  nodeOf,
  reportOf,
  type Surroundings,
} from "../health-checks/places.ts";
import { helpOf } from "../health-checks/problems.ts";
import { replaceOsd } from "../health-checks/row.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import type { Topic } from "../topics.ts";

const osdsOf = ({ disk }: Suspect): Mentioned[] =>
  disk.osds.map((id) => ({ type: "osd", id: String(id) }));

/** The first OSD of a disk stands for the disk. */
const firstOsdOf = ({ disk }: Suspect): Mentioned => ({ type: "osd", id: String(disk.osds[0]) });

const sayOsds = (suspect: Suspect) => sayObjects(osdsOf(suspect).map(nameOf));

const sayMs = (figures: readonly number[]) =>
  `${sayObjects(figures.map(String), figures.length)} ms`;

function isAccepted({ cluster }: Observed, code: Code, cause: string): boolean {
  return howAccepted({ code, cause }, acceptedBy(cluster)) !== undefined;
}

/** The suspects whose warning the user has not accepted. */
function suspectsOf(seen: Observed): Suspect[] {
  const { disks = [], samples = [] } = seen.diskSamples ?? {};
  return findSuspects(disks, samples).filter((suspect) =>
    standsOut(suspect)
      ? !isAccepted(seen, "DiskSlow", nameOf(firstOsdOf(suspect)))
      : !isAccepted(seen, "DisksSlow", suspect.disk.deviceClass),
  );
}

/** One problem for each disk that is to blame, and one for the other slow disks of each class. */
export function slowDiskProblems(seen: Observed, ofChecks: Surroundings): Problem[] {
  const around = { ...ofChecks, disks: seen.diskSamples?.metadata ?? [] };
  const slow = suspectsOf(seen).filter(staysSlow);
  if (slow.length === 0) return [];
  const byClass = Map.groupBy(
    slow.filter((suspect) => !standsOut(suspect)),
    ({ disk }) => disk.deviceClass,
  );
  const explains = bluestoreChecks(around, slow);
  const waiting = slowRequestsOf(seen, around);
  const withChecks = (deviceClass: string, problem: Problem): Problem =>
    waiting?.deviceClass === deviceClass
      ? withSlowRequests({ ...problem, explains }, waiting)
      : { ...problem, explains };
  return [
    ...slow
      .filter(standsOut)
      .map((each) => withChecks(each.disk.deviceClass, slowDiskProblem(seen, around, each))),
    ...[...byClass].map(([name, alike]) =>
      withChecks(name, slowClassProblem(seen, around, name, alike)),
    ),
  ];
}

/** Ceph's own warning of slow commits, unless it also names a disk that is not slow now. */
function bluestoreChecks({ raised }: Surroundings, slow: readonly Suspect[]): Topic[] {
  const code = "BLUESTORE_SLOW_OP_ALERT";
  const named = daemonsIn(raised.find((check) => check.code === code)?.lines ?? []);
  const slowOsds = new Set(slow.flatMap(osdsOf).map(nameOf));
  const isExplained = named.length > 0 && named.every((osd) => slowOsds.has(nameOf(osd)));
  return isExplained ? [`check ${code}`] : [];
}

/** Ceph's check SLOW_OPS, with the first OSD that it names. */
interface SlowRequests {
  readonly message: string;
  readonly osd: Mentioned;
  readonly deviceClass: string;
}

/**
 * The slow requests, if a slow disk of one class can explain them. A write waits for all its
 * copies, so Ceph also names OSDs whose own disks are well. But an OSD without a latency may hang.
 */
function slowRequestsOf(seen: Observed, { raised }: Surroundings): SlowRequests | undefined {
  const { disks = [], samples = [] } = seen.diskSamples ?? {};
  const { message = "" } = raised.find(({ code }) => code === "SLOW_OPS") ?? {};
  const named = daemonsIn([message]).filter(({ type }) => type === "osd");
  const working = disks.filter((disk) => latestMs(disk, samples) !== undefined);
  const classes = named.map(
    ({ id }) => working.find(({ osds }) => osds.includes(Number(id)))?.deviceClass,
  );
  const [osd] = named;
  const [deviceClass, ...others] = new Set(classes);
  if (osd === undefined || deviceClass === undefined || others.length > 0) return undefined;
  return { message, osd, deviceClass };
}

/** An effect loses its evidence and its remedy, so the cause gets them. */
function withSlowRequests(problem: Problem, { message, osd }: SlowRequests): Problem {
  const { explains = [], evidence = [], help } = problem;
  return {
    ...problem,
    explains: [...explains, "check SLOW_OPS"],
    evidence: [...evidence, message],
    help: [
      advise("see what the slow requests wait for", command`ceph tell ${nameOf(osd)} ops`),
      ...help,
      advise(
        "if requests still wait once the disks are fast, test the network",
        command`jackdaw probe --no-volumes`,
      ),
    ],
  };
}

/** `osd.2: node node3, disk /dev/sdb (MODEL_SERIAL)` */
function sayPlace(around: Surroundings, suspect: Suspect): string {
  const osd = firstOsdOf(suspect);
  const report = reportOf(around, osd);
  const node = nodeOf(around, osd) ?? report?.hostname;
  const database = report?.bluefs_db_devices;
  const parts = [
    `node ${node ?? "unknown"}`,
    // these two differ for an OSD on a claim
    ...new Set([formatStorage(around, osd), formatReportedDisk(report)]),
    database && database !== report.bluestore_bdev_devices && `metadata on /dev/${database}`,
  ];
  return `${sayOsds(suspect)}: ${parts.filter(Boolean).join(", ")}`;
}

const helpWithHardware: Readonly<Advice> = advise(
  "check the disk's SMART data and write cache, and the node's kernel log (docs/troubleshoot/slow.md)",
);

function slowDiskProblem(seen: Observed, around: Surroundings, suspect: Suspect): Problem {
  const { disk, readings } = suspect;
  const own = sayMs(readings.map(({ ms }) => ms));
  const peers = sayMs(readings.flatMap(({ peersMs }) => peersMs ?? []));
  return {
    severity: "warning",
    code: "DiskSlow",
    summary: `The disk of ${sayOsds(suspect)} is far slower than the other disks${sayClass(disk.deviceClass)}`,
    detail: "each write that has a replica on this disk waits for it",
    evidence: [sayPlace(around, suspect), `a write took ${own}; on the other disks, ${peers}`],
    help: helpOf([
      helpWithOwnWork(seen),
      advise("check whether other programs load the node or the disk"),
      helpWithCpuLimit(around, suspect),
      helpWithHardware,
      ...helpToReplace(seen, "if the disk remains slow", osdsOf(suspect).map(nameOf)),
    ]),
  };
}

const sayClass = (name: string) => (name === "" ? "" : ` of class ${name}`);

const helpIfLoadIsLow: Readonly<Advice> = advise(
  "if the load is low, check the disks' SMART data, and whether they suit Ceph (docs/troubleshoot/slow.md)",
);

function slowClassProblem(
  seen: Observed,
  around: Surroundings,
  name: string,
  slow: readonly Suspect[],
): Problem {
  const { disks = [], samples = [] } = seen.diskSamples ?? {};
  const ofClass = disks.filter(({ deviceClass }) => deviceClass === name);
  // A disk that was well in one sample is no suspect, but may be slow now.
  const count = ofClass.filter((disk) => (latestMs(disk, samples) ?? 0) >= slowFromMs(name)).length;
  const all = plural(count, "The only disk", `All ${count} disks`);
  const which = count === ofClass.length ? all : `${count} of ${ofClass.length} disks`;
  const areMostSlow = count > 1 && 2 * count > ofClass.length;
  const shown = slow.slice(0, mostShown);
  return {
    severity: "warning",
    code: "DisksSlow",
    summary: `${which}${sayClass(name)} ${plural(count, "needs", "need")} ${slowFromMs(name)} ms or more for a write`,
    detail: areMostSlow
      ? "most disks of the class are slow, so the load may be too high for them"
      : `too few other disks of the class show a latency, so the cause may be ${plural(count, "the disk or its load", "these disks or their load")}`,
    evidence: shown.map(
      (each) => `${sayPlace(around, each)}: ${sayMs(each.readings.map(({ ms }) => ms))}`,
    ),
    help: helpOf([
      helpWithOwnWork(seen),
      areMostSlow ? undefined : helpWithHardware,
      advise("see which PVCs cause the load", command`jackdaw volumes --io`),
      shown.map((each) => helpWithCpuLimit(around, each)).find(Boolean),
      areMostSlow ? helpIfLoadIsLow : undefined,
    ]),
  };
}

/** Undefined unless Ceph itself loads the disks. */
function helpWithOwnWork({ ceph }: Observed): Advice | undefined {
  const states = ceph.type === "answered" ? ceph.health.status.pgmap.pgs_by_state : [];
  const helpDuring = (work: string) =>
    advise(`${work} is running, which loads disks; look again when it has ended`);
  if (states.some(({ state_name }) => copyingIn(state_name) === "running"))
    return helpDuring("a recovery");
  return hasPgWith(states, "scrubbing") ? helpDuring("a scrub") : undefined;
}

function helpWithCpuLimit(around: Surroundings, suspect: Suspect): Advice | undefined {
  const osd = firstOsdOf(suspect);
  const containers = deploymentOf(around, osd)?.spec?.template.spec?.containers;
  const limit = containers?.find(({ name }) => name === "osd")?.resources?.limits?.["cpu"];
  if (limit === undefined) return undefined;
  return advise(
    `${nameOf(osd)} has a CPU limit of ${limit}, and a lack of CPU counts as latency; remove the limit in the CephCluster`,
  );
}

/** Says what a replacement does to the copies. `osds` are those that it would take out. */
function helpToReplace(seen: Observed, when: string, osds: readonly string[]): Advice[] {
  const helpIfShared = advise(
    `${when}, remove all ${osds.length} OSDs that use it, one at a time, and pull it only after the last one (docs/disks/replace.md#replace-a-disk-that-several-osds-use)`,
  );
  return [
    osds.length > 1 ? helpIfShared : replaceOsd({ isRook: isRook(seen) }, when),
    advise(
      "Ceph then moves its replicas to other disks; where none may take them, the data has one replica less until the new disk is filled. See that beforehand",
      command`jackdaw capacity --without ${osds.join(",")}`,
    ),
  ];
}

/** One problem for each worn disk that a daemon uses, the most worn first. */
export function wornDiskProblems(seen: Observed): Problem[] {
  const devices = seen.ceph.type === "answered" ? (seen.ceph.devices ?? []) : [];
  const wearOf = (device: CephDevice) => wearPercentOf(device) ?? 0;
  return devices
    .filter((device) => device.daemons.length > 0 && wearOf(device) >= wornFromPercent)
    .filter(({ devid }) => !isAccepted(seen, "DiskWorn", devid))
    .sort((a, b) => wearOf(b) - wearOf(a))
    .map((device) => wornDiskProblem(seen, device));
}

function wornDiskProblem(seen: Observed, device: CephDevice): Problem {
  return {
    severity: "warning",
    code: "DiskWorn",
    summary: `A disk of ${sayObjects(device.daemons)} has used ${wearPercentOf(device)}% of the writes for which it is rated`,
    detail: "it may work beyond 100%, but disks of one age and model tend to fail together",
    ...placeAndHelp(seen, device),
  };
}

/** One problem for each disk of an OSD whose latest SMART verdict is failed. */
export function failingDiskProblems(seen: Observed): Problem[] {
  return seen.smart.failed
    .filter(({ devid }) => !isAccepted(seen, "DiskFailing", devid))
    .map((device) => ({
      severity: "warning",
      code: "DiskFailing",
      summary: `A disk of ${sayObjects(device.daemons)} has failed its SMART self-assessment`,
      detail: "the disk itself reports that it has failed, or will fail soon",
      ...placeAndHelp(seen, device),
    }));
}

/** Where a disk is, and how to replace it. */
function placeAndHelp(
  seen: Observed,
  { devid, daemons, location }: CephDevice,
): Pick<Problem, "evidence" | "help"> {
  const osds = daemons.filter((name) => name.startsWith("osd."));
  return {
    evidence: location.map(({ host, dev }) => `node ${host}, disk /dev/${dev} (${devid})`),
    help: helpOf([
      advise(
        "see the SMART data that Ceph has stored",
        command`ceph device get-health-metrics ${devid}`,
      ),
      daemons.some((name) => name.startsWith("mon.")) ? helpWithMon(seen) : undefined,
      ...(osds.length === 0 ? [] : helpToReplace(seen, "before the disk fails", osds)),
    ]),
  };
}

function helpWithMon({ ceph }: Observed): Advice {
  const canSpareMon = ceph.type === "answered" && ceph.health.status.monmap.num_mons >= 3;
  return advise(
    canSpareMon
      ? "the disk has a mon's store, so replace it only while all other mons are in quorum"
      : "the disk has the store of a mon that the cluster cannot spare; before you replace it, run three mons, or copy that store while the mon is stopped",
  );
}

/** What the command could not find out about the disks. */
export function uncheckedDisks(seen: Observed): Advice[] {
  const { ceph } = seen;
  if (ceph.type !== "answered") return [];
  const list = command`jackdaw disks`;
  if (ceph.space === undefined || ceph.latencies === undefined || ceph.devices === undefined)
    return [advise("slow and worn disks, because no mgr has answered; to ask again", list)];
  const open = suspectsOf(seen).filter((suspect) => !staysSlow(suspect));
  const names = sayObjects(open.flatMap(osdsOf).map(nameOf));
  const lasting = advise(`whether the high latency of ${names} lasts; to see it again`, list);
  const { unread } = seen.smart;
  const unanswered = advise(
    `the SMART verdicts of ${counted(unread, "disk")}; to read those of a node, add --node to`,
    list,
  );
  return [...(open.length > 0 ? [lasting] : []), ...(unread > 0 ? [unanswered] : [])];
}
