import { RE2JS } from "re2js";
import type { Node } from "../../kube/index.ts";
import { diskNamed, type Layout, takeShare } from "./metadata-devices.ts";
import {
  answerOf,
  createOsd,
  nameUuid,
  type Osd,
  type OsdMaker,
  type Refused,
  usedOsds,
} from "./new-osd.ts";
import {
  type DiskContent,
  partitionsOf,
  type SimDisk,
  type SimDisks,
  wipeCluster,
} from "./sim-disks.ts";

/** The input of a prepare Job in its variable WANTED. */
interface Wanted {
  readonly fsid: string;
  readonly node: string;
  readonly devices: readonly {
    readonly name?: string;
    readonly fullpath?: string;
    readonly deviceClass?: string;
    readonly osdsPerDevice?: string;
    readonly layout?: Layout;
  }[];
  readonly layout?: Layout;
  readonly deviceFilter: string;
  readonly devicePathFilter: string;
  readonly useAllDevices: boolean;
  readonly deviceClass: string;
  readonly osdsPerDevice?: string;
  /** Wipes OSDs of other clusters, except of these. */
  readonly wipeOthersBut?: readonly string[];
  /** Limits that to these clusters. */
  readonly wipeOnly?: readonly string[];
  /** The ids of destroyed OSDs that new ones take. */
  readonly reuse?: readonly number[];
}

/**
 * Simulates prepare_osds.py for simulated disks, with the same rules and codes: reports OSDs of
 * this cluster, creates OSDs on selected empty disks, and rejects everything else.
 */
export function prepareDisks(text: string, node: Node, maker: OsdMaker): string {
  const wanted = JSON.parse(text) as Wanted;
  const { disks } = maker;
  const metadata = new Set(
    [wanted, ...wanted.devices].flatMap(
      ({ layout }) => diskNamed(disks.on(node), layout?.metadataDevice) ?? [],
    ),
  );
  const isData = ({ disk }: Selected) => disk === undefined || !metadata.has(disk);
  const spared = selected(wanted, disks.on(node))
    .flatMap(({ disk }) => otherOwner(disk, wanted) ?? [])
    .filter((fsid) => isSpared(fsid, wanted));
  for (const each of selected(wanted, disks.on(node)).filter(isData))
    makeReady(each, wanted, node, disks);
  const all = disks.on(node);
  const chosen = withPartitions(selected(wanted, all), wanted, all);
  const osds: Osd[] = [];
  const refused: Refused[] = [];
  const own = ({ content }: SimDisk) =>
    content.type === "osd" && content.fsid === wanted.fsid ? content : undefined;
  const sharers = chosen
    .filter(isData)
    .filter(({ disk }) => disk !== undefined && refusal(disk, wanted, all) === undefined);
  const create = (disk: SimDisk, { layout, deviceClass }: Selected): Refused | undefined => {
    const { fsid, reuse } = wanted;
    const taken = new Set([...osds.map(([, each]) => each), ...usedOsds(maker, fsid).keys()]);
    const uuid = freeUuid(wanted, disk, layout, taken);
    const sharing = sharers.filter(
      (each) => each.layout?.metadataDevice === layout?.metadataDevice,
    ).length;
    const lvm = layout && {
      lvm: { isEncrypted: layout.isEncrypted === true, metadataDevice: layout.metadataDevice },
    };
    const why = layout && takeShare(disks, node, { fsid, uuid, layout, sharing });
    return why ?? createOsd(maker, { fsid, node, disk, uuid, deviceClass, reuse, more: lvm ?? {} });
  };
  for (const each of chosen.filter((one) => isData(one) || wanted.devices.length > 0)) {
    const { path, disk, deviceClass, count } = each;
    const isNew = disk !== undefined && own(disk) === undefined;
    const why =
      isNew &&
      (isData(each)
        ? (refusal(disk, wanted, all) ?? refusalToDivide(disk, count, all) ?? create(disk, each))
        : ["isMetadata"]);
    const osd = disk && own(disk);
    if (osd) osds.push([osd.id, osd.uuid, path, isNew ? deviceClass : ""]);
    else refused.push([path, ...(why || ["absent"])]);
  }
  for (const disk of all) {
    const osd = chosen.some((each) => each.disk === disk) ? undefined : own(disk);
    if (osd) osds.push([osd.id, osd.uuid, `/dev/${disk.name}`, ""]);
  }
  const keyOf = (id: number, uuid: string) =>
    osds.filter(([other]) => other === id).length > 1 ? `${id}-${uuid.slice(0, 6)}` : id;
  const lvm = all
    .flatMap((disk) => own(disk) ?? [])
    .flatMap(({ id, uuid, lvm: on }) =>
      on ? [[keyOf(id, uuid), [Number(on.isEncrypted)]] as const] : [],
    );
  const answer = answerOf(
    osds,
    refused.map((each) => withMount(withOsdPartitions(each, osds), all)),
    Object.fromEntries(lvm),
  );
  return spared.length === 0
    ? answer
    : `${answer.slice(0, -1)},"spared":${JSON.stringify([...new Set(spared)].sort().slice(0, 2))}}`;
}

/** The fsid of the other cluster that has the disk, if the spec allows to wipe its OSDs. */
function otherOwner(disk: SimDisk | undefined, wanted: Wanted): string | undefined {
  const fsid = disk !== undefined && "fsid" in disk.content ? disk.content.fsid : wanted.fsid;
  return fsid !== wanted.fsid && wanted.wipeOthersBut?.includes(fsid) === false ? fsid : undefined;
}

/** Whether that cluster may be able to come back. */
const isSpared = (fsid: string, { wipeOnly }: Wanted) =>
  wipeOnly?.includes(fsid) === false && /^[\da-f-]{36}$/.test(fsid);

/** A disk that has OSDs on its partitions has its own code. */
function withOsdPartitions(refused: Refused, osds: readonly Osd[]): Refused {
  const [path = "", code] = refused;
  const used = osds.flatMap(([, , device]) =>
    code === "partitions" && isPartOf(device, path) ? [device.replace("/dev/", "")] : [],
  );
  return used.length === 0 ? refused : [path, "osdPartitions", used.sort().slice(0, 4).join(", ")];
}

/** A disk with a mounted partition has its own code. */
function withMount(refused: Refused, all: readonly SimDisk[]): Refused {
  const [path = "", code] = refused;
  const [folder] = all
    .filter(
      ({ name }) => code === "partitions" && isPartOf(name, diskNamed(all, path)?.name ?? path),
    )
    .flatMap(({ content }) =>
      content.type === "obstacle" && content.why[0] === "mounted" ? content.why.slice(1) : [],
    );
  return folder === undefined ? refused : [path, "belowMount", folder];
}

interface Selected {
  readonly path: string;
  readonly disk: SimDisk | undefined;
  readonly deviceClass: string;
  /** The number of OSDs that it should have. */
  readonly count: number;
  readonly layout: Layout | undefined;
}

/**
 * Wipes the disk of another cluster if that is allowed, and divides an empty disk for several OSDs.
 */
function makeReady({ disk, count }: Selected, wanted: Wanted, node: Node, disks: SimDisks): void {
  if (disk === undefined) return;
  const owner = otherOwner(disk, wanted);
  if (owner !== undefined && !isSpared(owner, wanted)) wipeCluster(disks, node, disk, owner);
  if (count === 1 || (disk.content.type !== "empty" && !hasHiddenData(disk.content))) return;
  const all = disks.on(node);
  if (
    all.includes(disk) &&
    (refusal(disk, wanted, all) ?? refusalToDivide(disk, count, all)) === undefined
  )
    disks.write(node, disk, { type: "divided", fsid: wanted.fsid, count });
}

function refusalToDivide(
  { name, content, sizeGiB }: SimDisk,
  count: number,
  all: readonly SimDisk[],
): Refused | undefined {
  if (count === 1) return undefined;
  if (isVolume(content) || all.some((disk) => isPartOf(name, disk.name)))
    return ["indivisible", String(count)];
  return sizeGiB / count <= 5 ? ["tooSmallToDivide", sizeGiB.toFixed(1), String(count)] : undefined;
}

/** Replaces each disk that this cluster divided by its partitions, which get one OSD each. */
function withPartitions(
  chosen: readonly Selected[],
  { fsid }: Wanted,
  all: readonly SimDisk[],
): Selected[] {
  const divided = all.filter(({ content }) => content.type === "divided" && content.fsid === fsid);
  return chosen.flatMap((each) => {
    const { disk, path } = each;
    if (disk === undefined) return [each];
    if (!divided.includes(disk))
      return [divided.flatMap(partitionsOf).includes(disk) ? { ...each, count: 1 } : each];
    return partitionsOf(disk)
      .map((part, index) => ({
        ...each,
        disk: part,
        count: 1,
        // logical volumes are simulated as partitions
        path: each.layout
          ? path
          : path === `/dev/${disk.name}`
            ? `/dev/${part.name}`
            : `${path}-part${index + 1}`,
      }))
      .filter((part) => !chosen.some((other) => other.disk === part.disk));
  });
}

function selected(wanted: Wanted, all: readonly SimDisk[]): Selected[] {
  const count = Number(wanted.osdsPerDevice ?? 1);
  if (wanted.devices.length > 0)
    return wanted.devices.map(({ name, fullpath, deviceClass, osdsPerDevice, layout }) => {
      const given = fullpath ?? name ?? "";
      const short = given.replace(/^\/dev\//, "");
      const disk = diskNamed(all, given);
      return {
        path: disk === undefined ? given : `/dev/${short}`,
        disk,
        deviceClass: deviceClass ?? wanted.deviceClass,
        count: Number(osdsPerDevice ?? count),
        layout,
      };
    });
  const pattern = wanted.deviceFilter || wanted.devicePathFilter;
  const filter = pattern === "" ? undefined : RE2JS.compile(pattern);
  return all
    .filter(({ name, serial, content }) => {
      const paths = [
        `/dev/${name}`,
        ...(serial === undefined ? [] : [`/dev/disk/by-id/${serial}`]),
      ];
      if (filter !== undefined)
        return (wanted.deviceFilter === "" ? paths : [name]).some((text) => filter.test(text));
      return wanted.useAllDevices && !name.startsWith("loop") && !isVolume(content);
    })
    .map((disk) => ({
      path: `/dev/${disk.name}`,
      disk,
      deviceClass: wanted.deviceClass,
      count,
      layout: wanted.layout,
    }));
}

/**
 * The code and arguments of the rejection; undefined for a disk that is usable or already in use.
 */
function refusal(
  { name, content, sizeGiB }: SimDisk,
  { fsid, devices, deviceFilter, devicePathFilter }: Wanted,
  all: readonly SimDisk[],
): Refused | undefined {
  if (content.type === "osd" && content.fsid !== fsid) return ["foreign", content.fsid];
  if (content.type === "metadata")
    return content.fsid === fsid
      ? ["companion", "DB", Object.keys(content.usedMiB)[0] ?? ""]
      : ["foreign", content.fsid];
  if (name.startsWith("loop") && devices.length === 0) return ["loop"];
  if (content.type === "filesystem") return ["fileSystem", content.name];
  if (isVolume(content)) return devices.length === 0 ? ["lvm"] : undefined;
  const isChosen = devices.length > 0 || deviceFilter !== "" || devicePathFilter !== "";
  if (content.type === "obstacle" && !(isChosen && hasHiddenData(content))) return content.why;
  const parts = all.filter((each) => isPartOf(each.name, name)).map((each) => each.name);
  if (parts.length > 0) return ["partitions", parts.slice(0, 4).join(", ")];
  return sizeGiB < 5 ? ["tooSmall", sizeGiB.toFixed(1)] : undefined;
}

/** Whether it has data without a signature, which only useAllDevices spares. */
const hasHiddenData = (content: DiskContent) =>
  content.type === "obstacle" &&
  ["usbWithData", "partitionWithData"].includes(content.why[0] ?? "");

/** Whether it is an LVM logical volume, which is an OSD only if the spec names it. */
const isVolume = (content: DiskContent) => content.type === "obstacle" && content.why[0] === "lvm";

/**
 * Whether a device is a partition of another one, by the kernel's names: sdb1 of sdb, nvme0n1p1 of
 * nvme0n1.
 */
function isPartOf(name: string, disk: string): boolean {
  return (
    name.startsWith(disk) && (/\d$/.test(disk) ? /^p\d+$/ : /^\d+$/).test(name.slice(disk.length))
  );
}

/** An OSD on logical volumes has a random uuid; here it differs from that of any other form. */
function freeUuid(
  { fsid, node }: Wanted,
  disk: SimDisk,
  layout: Layout | undefined,
  taken: ReadonlySet<string>,
): string {
  for (let attempt = 0; ; attempt += 1) {
    const uuid = nameUuid(
      fsid,
      [
        node,
        disk.name,
        ...(disk.serial === undefined ? [] : [disk.serial]),
        ...(layout ? [JSON.stringify(layout)] : []),
        attempt,
      ].join("/"),
    );
    if (!taken.has(uuid)) return uuid;
  }
}
