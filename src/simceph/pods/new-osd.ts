import { createHash } from "node:crypto";
import type { Node } from "../../library/kube/index.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import type { SimOsd, SimState } from "../state/sim-state.ts";
import type { OsdContent, SimDisk, SimDisks } from "./sim-disks.ts";

/** What a Job needs to create OSDs. */
export interface OsdMaker {
  readonly disks: SimDisks;
  /** Creates the OSD in Ceph and returns its id for this uuid. */
  readonly osdNew: (uuid: string, options: OsdOptions) => number;
  readonly clusterOf: (fsid: string) => SimState | undefined;
}

interface OsdOptions {
  readonly fsid: string;
  readonly deviceClass?: string;
  readonly id?: number;
  /** The mons keep its passphrase, behind a key of its own. */
  readonly hasLockbox?: boolean;
}

/** An OSD to create. */
interface NewOsd {
  readonly fsid: string;
  /** Undefined for the volume of a claim. */
  readonly node: Node | undefined;
  readonly disk: SimDisk;
  readonly uuid: string;
  readonly deviceClass: string;
  readonly reuse?: readonly number[] | undefined;
  readonly more: Pick<OsdContent, "lvm">;
}

/** Simulates new_osd.py: creates an OSD on an empty disk, or returns why Ceph refuses. */
export function createOsd(
  { disks, osdNew, clusterOf }: OsdMaker,
  { fsid, node, disk, uuid, reuse = [], more, ...asked }: NewOsd,
): string[] | undefined {
  const deviceClass = asked.deviceClass || disk.deviceClass;
  const places = reuse
    .flatMap((id) => clusterOf(fsid)?.osds.get(id) ?? [])
    .filter(({ isDestroyed }) => isDestroyed);
  const waiting = (places.find((each) => each.deviceClass === (deviceClass || "hdd")) ?? places[0])
    ?.id;
  const options = {
    fsid,
    ...(deviceClass ? { deviceClass } : {}),
    ...(more.lvm?.isEncrypted && { hasLockbox: true }),
  };
  try {
    const id =
      waiting === undefined
        ? idFor(uuid, osdNew, options)
        : osdNew(uuid, { ...options, id: waiting });
    disks.write(node, disk, { type: "osd", fsid, uuid, id, usesGiB: disk.sizeGiB, ...more });
    const osd = clusterOf(fsid)?.osds.get(id);
    if (osd !== undefined && asked.deviceClass) osd.deviceClass = asked.deviceClass;
    if (osd !== undefined) takeSize(osd, disk);
    const key = clusterOf(fsid)?.entities.get(`osd.${id}`)?.key;
    if (key !== undefined) disk.osdKey = key;
    return undefined;
  } catch (error) {
    if (!(error instanceof CephError)) throw error;
    return ["cephRefused", error.prefix, error.code, error.words];
  }
}

/**
 * An OSD weighs its size in TiB, to four decimals. One with the id of a destroyed OSD keeps the
 * former weight, unless its disk is smaller.
 */
function takeSize(osd: SimOsd, { sizeGiB }: SimDisk): void {
  const weight = Number((sizeGiB / 1024).toFixed(4));
  osd.sizeKib = Math.round(sizeGiB * 2 ** 20);
  if (osd.isRecreated !== true || osd.crushWeight > 1.02 * weight) osd.crushWeight = weight;
}

/** The ids of Ceph's OSDs that have run, by their uuids. No new OSD gets such a uuid. */
export function usedOsds({ clusterOf }: OsdMaker, fsid: string): Map<string, number> {
  const osds = [...(clusterOf(fsid)?.osds.values() ?? [])];
  const used = osds.filter((osd) => osd.upFrom > 0 && !osd.isDestroyed && !osd.isRecreated);
  return new Map(used.map(({ uuid, id }) => [uuid, id]));
}

/** Ceph's id for an OSD: the next one if the remaining user of a removed OSD blocks the lowest. */
function idFor(uuid: string, osdNew: OsdMaker["osdNew"], options: OsdOptions): number {
  for (let id: number | undefined; ;) {
    try {
      return osdNew(uuid, { ...options, ...(id === undefined ? {} : { id }) });
    } catch (error) {
      const [, taken] =
        (error instanceof CephError &&
          /\b(?:entity osd\.|id )(\d+) (?:exists|already in use)\b/.exec(error.words)) ||
        [];
      if (taken === undefined) throw error;
      id = Number(taken) + 1;
    }
  }
}

export type Osd = readonly [id: number, uuid: string, device: string, deviceClass: string];
export type Refused = readonly string[];

/** Maximum length of an answer in bytes, as in the script. */
export const room = 4000;

/**
 * The answer, shortened by the script's rules: if it is too long, less important parts are dropped.
 */
export function answerOf(found: readonly Osd[], why: readonly Refused[], lvm: object = {}): string {
  const told = (osds: readonly (readonly unknown[])[], refused: readonly Refused[], more: number) =>
    JSON.stringify({ osds, refused, more, ...(Object.keys(lvm).length > 0 && { lvm }) });
  const osds = found.map(([id, uuid, ...rest]) => [
    id,
    uuid.slice(0, 6),
    ...rest.filter((word) => word !== ""),
  ]);
  if (told(osds, why, 0).length <= room) return told(osds, why, 0);
  const refused = why.map((each) =>
    each.map((words) => (words.length <= 100 ? words : `${words.slice(0, 97)}...`)),
  );
  for (const few of [5, 0]) {
    while (told(osds, refused, why.length - refused.length).length > room && refused.length > few)
      refused.pop();
    for (
      let index = osds.length - 1;
      index >= 0 && told(osds, refused, why.length - refused.length).length > room;
      index -= 1
    )
      osds[index] = (osds[index] ?? []).slice(0, 2);
  }
  return told(osds, refused, why.length - refused.length);
}

/** The name-based UUID for a name within a namespace (RFC 9562, version 5). */
export function nameUuid(namespace: string, name: string): string {
  const bytes = createHash("sha1")
    .update(Buffer.from(namespace.replaceAll("-", ""), "hex"))
    .update(name)
    .digest()
    .subarray(0, 16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x50;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = bytes.toString("hex");
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join("-");
}
