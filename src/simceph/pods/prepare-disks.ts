import { createHash } from "node:crypto";
import { RE2JS } from "re2js";
import { CephError } from "../../ceph/ceph-error.ts";
import type { Node } from "../../kube/index.ts";
import { type DiskContent, partitionsOf, type SimDisk, type SimDisks, wipeCluster } from "./sim-disks.ts";

/** The input of a prepare Job in its variable WANTED. */
interface Wanted {
  readonly fsid: string;
  readonly node: string;
  readonly devices: readonly {
    readonly name?: string;
    readonly fullpath?: string;
    readonly deviceClass?: string;
    readonly osdsPerDevice?: string;
  }[];
  readonly deviceFilter: string;
  readonly devicePathFilter: string;
  readonly useAllDevices: boolean;
  readonly deviceClass: string;
  readonly osdsPerDevice?: string;
  /** Wipes OSDs of other clusters, except of these. */
  readonly wipeOthersBut?: readonly string[];
  /** Reports existing OSDs without creating new ones. */
  readonly findOnly?: boolean;
}

/** Creates the OSD in Ceph and returns its id for this uuid. */
export type OsdNew = (uuid: string, options: { readonly fsid: string; readonly deviceClass?: string; readonly id?: number }) => number;

type Osd = readonly [id: number, uuid: string, device: string, deviceClass: string];
type Refused = readonly string[];

/** Maximum length of an answer in bytes, as in the script. */
const room = 4000;

/** An OSD's key in Ceph. */
export type KeyOfOsd = (fsid: string, id: number) => string | undefined;

/**
 * Simulates prepare_osds.py for simulated disks, with the same rules and codes: reports OSDs of this cluster, creates OSDs on selected
 * empty disks, and rejects everything else.
 */
export function prepareDisks(
  text: string,
  node: Node,
  disks: SimDisks,
  osdNew: OsdNew,
  keyOf: KeyOfOsd,
): { readonly exitCode: number; readonly message: string } {
  const wanted = JSON.parse(text) as Wanted;
  for (const each of selected(wanted, disks.on(node))) makeReady(each, wanted, node, disks);
  const all = disks.on(node);
  const osds: Osd[] = [];
  const refused: Refused[] = [];
  const seen = new Set<SimDisk>();
  for (const { path, disk, deviceClass, count } of withPartitions(selected(wanted, all), wanted, all)) {
    if (disk === undefined) {
      refused.push([path, "absent"]);
      continue;
    }
    seen.add(disk);
    const why = refusal(disk, wanted, all) ?? (wanted.findOnly ? undefined : refusalToDivide(disk, count, all));
    if (disk.content.type === "osd" && disk.content.fsid === wanted.fsid) osds.push([disk.content.id, disk.content.uuid, path, ""]);
    else if (why !== undefined) refused.push([path, ...why]);
    else if (!wanted.findOnly) {
      const uuid = freeUuid(wanted, disk, new Set(osds.map(([, taken]) => taken)));
      try {
        const own = deviceClass || disk.deviceClass;
        const id = idFor(uuid, osdNew, { fsid: wanted.fsid, ...(own ? { deviceClass: own } : {}) });
        disks.write(node, disk, { type: "osd", fsid: wanted.fsid, uuid, id, usesGiB: disk.sizeGiB });
        const key = keyOf(wanted.fsid, id);
        if (key !== undefined) disk.osdKey = key;
        osds.push([id, uuid, path, deviceClass]);
      } catch (error) {
        if (!(error instanceof CephError)) throw error;
        refused.push([path, "cephRefused", error.prefix, error.code, error.words]);
      }
    }
  }
  for (const disk of all)
    if (!seen.has(disk) && disk.content.type === "osd" && disk.content.fsid === wanted.fsid)
      osds.push([disk.content.id, disk.content.uuid, `/dev/${disk.name}`, ""]);
  return {
    exitCode: 0,
    message: fitted(
      osds,
      refused.map((each) => withOsdPartitions(each, osds)),
    ),
  };
}

/** A disk that has OSDs on its partitions has its own code. */
function withOsdPartitions(refused: Refused, osds: readonly Osd[]): Refused {
  const [path = "", code] = refused;
  const used = osds.flatMap(([, , device]) => (code === "partitions" && isPartOf(device, path) ? [device.replace("/dev/", "")] : []));
  return used.length === 0 ? refused : [path, "osdPartitions", used.sort().slice(0, 4).join(", ")];
}

/** Ceph's id for an OSD: the next one if the remaining user of a removed OSD blocks the lowest. */
function idFor(uuid: string, osdNew: OsdNew, options: Parameters<OsdNew>[1]): number {
  for (let id: number | undefined; ; ) {
    try {
      return osdNew(uuid, { ...options, ...(id === undefined ? {} : { id }) });
    } catch (error) {
      const [, taken] = (error instanceof CephError && /\b(?:entity osd\.|id )(\d+) (?:exists|already in use)\b/.exec(error.words)) || [];
      if (taken === undefined) throw error;
      id = Number(taken) + 1;
    }
  }
}

const told = (osds: readonly (readonly unknown[])[], refused: readonly Refused[], more: number) => JSON.stringify({ osds, refused, more });

/** The answer, shortened by the script's rules: if it is too long, less important parts are dropped. */
function fitted(found: readonly Osd[], why: readonly Refused[]): string {
  const osds = found.map(([id, uuid, ...rest]) => [id, uuid.slice(0, 6), ...rest.filter((word) => word !== "")]);
  if (told(osds, why, 0).length <= room) return told(osds, why, 0);
  const refused = why.map((each) => each.map((words) => (words.length <= 100 ? words : `${words.slice(0, 97)}...`)));
  for (const few of [5, 0]) {
    while (told(osds, refused, why.length - refused.length).length > room && refused.length > few) refused.pop();
    for (let index = osds.length - 1; index >= 0 && told(osds, refused, why.length - refused.length).length > room; index -= 1)
      osds[index] = (osds[index] ?? []).slice(0, 2);
  }
  return told(osds, refused, why.length - refused.length);
}

interface Selected {
  readonly path: string;
  readonly disk: SimDisk | undefined;
  readonly deviceClass: string;
  /** The number of OSDs that it should have. */
  readonly count: number;
}

/** Wipes the disk of another cluster if that is allowed, and divides an empty disk for several OSDs. */
function makeReady({ disk, count }: Selected, wanted: Wanted, node: Node, disks: SimDisks): void {
  if (disk === undefined || wanted.findOnly) return;
  const { content } = disk;
  if ("fsid" in content && content.fsid !== wanted.fsid && wanted.wipeOthersBut?.includes(content.fsid) === false)
    wipeCluster(disks, node, disk, content.fsid);
  if (count === 1 || disk.content.type !== "empty") return;
  const all = disks.on(node);
  if (all.includes(disk) && (refusal(disk, wanted, all) ?? refusalToDivide(disk, count, all)) === undefined)
    disks.write(node, disk, { type: "divided", fsid: wanted.fsid, count });
}

function refusalToDivide({ name, content, sizeGiB }: SimDisk, count: number, all: readonly SimDisk[]): Refused | undefined {
  if (count === 1) return undefined;
  if (isVolume(content) || all.some((disk) => isPartOf(name, disk.name))) return ["indivisible", String(count)];
  return sizeGiB / count <= 5 ? ["tooSmallToDivide", sizeGiB.toFixed(1), String(count)] : undefined;
}

/** Replaces each disk that this cluster divided by its partitions, which get one OSD each. */
function withPartitions(chosen: readonly Selected[], { fsid }: Wanted, all: readonly SimDisk[]): Selected[] {
  const divided = all.filter(({ content }) => content.type === "divided" && content.fsid === fsid);
  return chosen.flatMap((each) => {
    const { disk, path } = each;
    if (disk === undefined) return [each];
    if (!divided.includes(disk)) return [divided.flatMap(partitionsOf).includes(disk) ? { ...each, count: 1 } : each];
    return partitionsOf(disk)
      .map((part, index) => ({
        ...each,
        disk: part,
        count: 1,
        path: path === `/dev/${disk.name}` ? `/dev/${part.name}` : `${path}-part${index + 1}`,
      }))
      .filter((part) => !chosen.some((other) => other.disk === part.disk));
  });
}

function selected(wanted: Wanted, all: readonly SimDisk[]): Selected[] {
  const count = Number(wanted.osdsPerDevice ?? 1);
  if (wanted.devices.length > 0)
    return wanted.devices.map(({ name, fullpath, deviceClass, osdsPerDevice }) => {
      const given = fullpath ?? name ?? "";
      const short = given.replace(/^\/dev\//, "");
      const disk = all.find(({ name: kernels, serial }) => kernels === short || (serial !== undefined && short === `disk/by-id/${serial}`));
      return {
        path: disk === undefined ? given : `/dev/${short}`,
        disk,
        deviceClass: deviceClass ?? wanted.deviceClass,
        count: Number(osdsPerDevice ?? count),
      };
    });
  const pattern = wanted.deviceFilter || wanted.devicePathFilter;
  const filter = pattern === "" ? undefined : RE2JS.compile(pattern);
  return all
    .filter(({ name, serial, content }) => {
      const paths = [`/dev/${name}`, ...(serial === undefined ? [] : [`/dev/disk/by-id/${serial}`])];
      if (filter !== undefined) return (wanted.deviceFilter === "" ? paths : [name]).some((text) => filter.test(text));
      return wanted.useAllDevices && !name.startsWith("loop") && !isVolume(content);
    })
    .map((disk) => ({ path: `/dev/${disk.name}`, disk, deviceClass: wanted.deviceClass, count }));
}

/** The code and arguments of the rejection; undefined for a disk that is usable or already in use. */
function refusal({ name, content, sizeGiB }: SimDisk, { fsid, devices }: Wanted, all: readonly SimDisk[]): Refused | undefined {
  if (content.type === "osd" && content.fsid !== fsid) return ["foreign", content.fsid];
  if (name.startsWith("loop") && devices.length === 0) return ["loop"];
  if (content.type === "filesystem") return ["fileSystem", content.name];
  if (isVolume(content)) return devices.length === 0 ? ["lvm"] : undefined;
  if (content.type === "obstacle") return content.why;
  const parts = all.filter((each) => isPartOf(each.name, name)).map((each) => each.name);
  if (parts.length > 0) return ["partitions", parts.slice(0, 4).join(", ")];
  return sizeGiB < 5 ? ["tooSmall", sizeGiB.toFixed(1)] : undefined;
}

/** Whether it is an LVM logical volume, which is an OSD only if the spec names it. */
const isVolume = (content: DiskContent) => content.type === "obstacle" && content.why[0] === "lvm";

/** Whether a device is a partition of another one, by the kernel's names: sdb1 of sdb, nvme0n1p1 of nvme0n1. */
function isPartOf(name: string, disk: string): boolean {
  return name.startsWith(disk) && (/\d$/.test(disk) ? /^p\d+$/ : /^\d+$/).test(name.slice(disk.length));
}

function freeUuid({ fsid, node }: Wanted, disk: SimDisk, taken: ReadonlySet<string>): string {
  for (let attempt = 0; ; attempt += 1) {
    const uuid = nameUuid(fsid, [node, disk.name, ...(disk.serial === undefined ? [] : [disk.serial]), attempt].join("/"));
    if (!taken.has(uuid)) return uuid;
  }
}

/** The name-based UUID for a name within a namespace (RFC 9562, version 5). */
function nameUuid(namespace: string, name: string): string {
  const bytes = createHash("sha1")
    .update(Buffer.from(namespace.replaceAll("-", ""), "hex"))
    .update(name)
    .digest()
    .subarray(0, 16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x50;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = bytes.toString("hex");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}
