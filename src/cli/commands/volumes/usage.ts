// Measures what the volumes use, for `jackdaw volumes --usage`.

import { type Clock, monotonicMs } from "../../../library/kube/index.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { isCephError } from "../../../operator/ceph/ceph-error.ts";
import { completeSubvolume } from "../../../operator/ceph/commands/csi-volumes.ts";
import { fsDump, isServed } from "../../../operator/ceph/commands/fs.ts";
import { type ImageUsage, measureImages } from "../../../operator/ceph/commands/image-usage.ts";
import { poolDetails } from "../../../operator/ceph/commands/pool.ts";
import { rbdContents, rbdNamespaces } from "../../../operator/ceph/commands/rbd.ts";
import {
  pendingDeletions,
  subvolumeSnapshots,
} from "../../../operator/ceph/commands/subvolume-groups.ts";
import { orUndefined, unlessAbsent } from "../../../operator/ceph/or-undefined.ts";
import { type Located, listSubvolumes } from "../../cluster/volumes.ts";
import type { VolumeRow } from "./list.ts";
import { formatPlace, hasImages, type Inventory } from "./observe.ts";

/** What an image or subvolume stores, without Ceph's copies. */
export interface Usage {
  /** Absent for a deleted subvolume, of which Ceph keeps only the snapshots. */
  readonly usedBytes?: number | undefined;
  readonly snapshots: number;
  /** What only the snapshots hold. Absent for CephFS, which does not measure it. */
  readonly snapshotBytes?: number | undefined;
}

/** A volume with its usage; that is null if it was not measured. */
export interface MeasuredRow extends VolumeRow {
  readonly usage: Usage | null;
}

/**
 * An image or subvolume that is no volume, and takes space: it is deleted and still needed, or the
 * driver keeps it for a snapshot or a clone. An image in the trash that was not measured has its id
 * as its name.
 */
export interface Hidden extends Located {
  readonly isInTrash: boolean;
  readonly usage: Usage | null;
}

export interface Measured {
  /** The largest first, and those without a figure last. */
  readonly volumes: readonly MeasuredRow[];
  /** In the same order. */
  readonly hidden: readonly Hidden[];
  /** The file systems whose mgr has yet to remove the files of deleted subvolumes. */
  readonly purging: readonly { readonly filesystem: string; readonly subvolumes: number }[];
  /** Those of the inventory, and those that stopped answering meanwhile. */
  readonly unread: Inventory["unread"];
  /** The images and subvolumes for which the time did not suffice. */
  readonly late: number;
}

export interface MeasureOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Is called after each answer of Ceph. */
  readonly onProgress: (done: number, all: number) => void;
}

/** One image or subvolume on its way. */
interface Item extends Located {
  readonly isInTrash: boolean;
  readonly row: VolumeRow | undefined;
  /** Undefined until it is measured; null if it turns out to have nothing to measure. */
  usage?: Usage | null;
  /** The name that an image had before it went to the trash. */
  formerName?: string;
}

/** Each request has its own connection, so it takes several images. */
const imagesInRequest = 50;
const secondsOfRequest = 5;
const subvolumesAtOnce = 4;

/**
 * Measures until all is done or the time is up: first the subvolumes, which are quick, and then
 * the images from the smallest. It sends one request for images at a time.
 *
 * @throws CephError if the mons do not answer
 */
export async function measureVolumes(
  ceph: Ceph,
  rows: readonly VolumeRow[],
  known: Inventory["unread"],
  { clock, timeoutMs, onProgress }: MeasureOptions,
): Promise<Measured> {
  const deadline = monotonicMs(clock) + timeoutMs;
  const secondsLeft = () => Math.ceil((deadline - monotonicMs(clock)) / 1000);
  const unread = [...known];
  const isRead = ({ type, parent }: Place) =>
    !unread.some((it) => it.type === type && it.parent === parent);
  const unlessSilent: UnlessSilent = async (place, work) => {
    try {
      if (isRead(place)) await work();
    } catch (error) {
      if (!isCephError(error)) throw error;
      unread.push({ type: place.type, parent: place.parent, why: error.words });
    }
  };
  const { items, purging } = await listItems(ceph, rows, unlessSilent);
  const isOpen = (item: Item) => item.usage === undefined && isRead(item);
  const report = () => onProgress(items.filter((item) => !isOpen(item)).length, items.length);

  const subvolumes = items.filter(({ type }) => type === "cephfs");
  for (let at = 0; at < subvolumes.length && secondsLeft() > 0; at += subvolumesAtOnce) {
    const some = subvolumes.slice(at, at + subvolumesAtOnce);
    await Promise.all(some.map((item) => unlessSilent(item, () => measureSubvolume(ceph, item))));
    report();
  }
  const images = items.filter(({ type }) => type === "rbd").sort((a, b) => sizeOf(a) - sizeOf(b));
  for (let first = images.find(isOpen); first && secondsLeft() > 0; first = images.find(isOpen)) {
    const next = first;
    // images of another size wait, so that no large one uses up the time of small ones
    const alike = images.filter(
      (it) => isOpen(it) && isInOneRequest(it, next) && sizeOf(it) === sizeOf(next),
    );
    await unlessSilent(next, () =>
      measureBatch(ceph, alike.slice(0, imagesInRequest), secondsLeft, report),
    );
  }
  return { ...resultOf(rows, items), purging, unread, late: items.filter(isOpen).length };
}

type Place = Pick<Located, "type" | "parent">;
/** Does the work unless the pool or file system has failed before, and notes a failure. */
type UnlessSilent = (place: Place, work: () => Promise<void>) => Promise<void>;

/** The size of an image that is no volume is unknown, so it comes last. */
const sizeOf = ({ row }: Item) => row?.bytes ?? Number.MAX_SAFE_INTEGER;

const isInOneRequest = (a: Item, b: Item) =>
  a.parent === b.parent && a.group === b.group && a.isInTrash === b.isInTrash;

const keyOf = ({ type, parent = "", group = "", name = "" }: Partial<Located>) =>
  `${type} ${formatPlace({ parent, group, name })}`;

async function listItems(ceph: Ceph, rows: readonly VolumeRow[], unlessSilent: UnlessSilent) {
  const [pools, { filesystems }] = await Promise.all([poolDetails(ceph), fsDump(ceph)]);
  const byPlace = new Map(rows.map((row) => [keyOf(row), row]));
  const items: Item[] = [];
  const purging: Measured["purging"][number][] = [];
  const add = (located: Located, isInTrash = false) =>
    items.push({ ...located, isInTrash, row: isInTrash ? undefined : byPlace.get(keyOf(located)) });
  for (const { pool_name: pool } of pools.filter(hasImages))
    await unlessSilent({ type: "rbd", parent: pool }, async () => {
      for (const namespace of await rbdNamespaces(ceph, pool)) {
        const { images, trash } = await rbdContents(ceph, { pool, namespace });
        const place = { type: "rbd", parent: pool, group: namespace } as const;
        for (const name of images) add({ ...place, name });
        for (const name of trash) add({ ...place, name }, true);
      }
    });
  for (const { mdsmap } of filesystems.filter(({ mdsmap }) => isServed(mdsmap)))
    await unlessSilent({ type: "cephfs", parent: mdsmap.fs_name }, async () => {
      for (const subvolume of await listSubvolumes(ceph, mdsmap.fs_name)) add(subvolume);
      const subvolumes = (await orUndefined(pendingDeletions(ceph, mdsmap.fs_name))) ?? 0;
      if (subvolumes > 0) purging.push({ filesystem: mdsmap.fs_name, subvolumes });
    });
  return { items, purging };
}

async function measureSubvolume(ceph: Ceph, item: Item): Promise<void> {
  const { parent, name } = item;
  const group = item.group || undefined;
  const found = await completeSubvolume(ceph, {
    vol_name: parent,
    group_name: group,
    sub_name: name,
  });
  // a clone that is not complete refuses the question
  const listed = orUndefined(subvolumeSnapshots(ceph, parent, group, name), "EAGAIN");
  const snapshots = (await unlessAbsent(listed))?.length ?? 0;
  const exists = found !== undefined || snapshots > 0;
  item.usage = exists ? { usedBytes: found?.bytes_used, snapshots } : null;
}

/** Measures images of one place. An image that is only partly measured in the end gets no usage. */
async function measureBatch(
  ceph: Ceph,
  batch: readonly Item[],
  secondsLeft: () => number,
  report: () => void,
): Promise<void> {
  let begun: ImageUsage | undefined;
  for (let open = batch; open[0] !== undefined && secondsLeft() > 0;) {
    const { parent: pool, group: namespace, isInTrash } = open[0];
    const answer = await measureImages(ceph, {
      pool,
      namespace,
      isInTrash,
      images: open.map(({ name }) => name),
      firstObject: begun?.nextObject ?? 0,
      seconds: Math.min(secondsOfRequest, secondsLeft()),
    });
    for (const [index, item] of open.slice(0, answer.length).entries()) {
      const part = answer[index];
      const sum = part && {
        ...part,
        usedBytes: part.usedBytes + (begun?.usedBytes ?? 0),
        snapshotBytes: part.snapshotBytes + (begun?.snapshotBytes ?? 0),
      };
      begun = sum && sum.nextObject !== null ? sum : undefined;
      if (sum) item.formerName = sum.name;
      if (begun === undefined) item.usage = sum ? usageOf(sum) : null;
    }
    open = open.filter(({ usage }) => usage === undefined);
    report();
  }
}

const usageOf = ({ usedBytes, snapshots, snapshotBytes }: ImageUsage): Usage => ({
  usedBytes,
  snapshots,
  snapshotBytes,
});

/** All that it holds, as far as that is known. */
export const totalOf = ({ usedBytes = 0, snapshotBytes = 0 }: Usage): number =>
  usedBytes + snapshotBytes;

function resultOf(rows: readonly VolumeRow[], items: readonly Item[]) {
  const usages = new Map(items.filter(({ row }) => row).map((item) => [keyOf(item), item.usage]));
  const volumes = rows.map((row) => ({ ...row, usage: usages.get(keyOf(row)) ?? null }));
  const hidden = items.flatMap(({ row, usage, formerName, ...item }): Hidden[] => {
    const isDeleted = item.isInTrash || (item.type === "cephfs" && usage !== undefined);
    // the driver's image for a snapshot has no data of its own, unless the driver has flattened it
    const takesSpace = isDeleted || usage === undefined || (usage !== null && totalOf(usage) > 0);
    if (row !== undefined || usage === null || !takesSpace) return [];
    const isInTrash = item.isInTrash || (usage !== undefined && usage.usedBytes === undefined);
    return [{ ...item, name: formerName ?? item.name, isInTrash, usage: usage ?? null }];
  });
  const rankOf = ({ usage }: { readonly usage: Usage | null }) => (usage ? totalOf(usage) : -1);
  return {
    volumes: volumes.sort((a, b) => rankOf(b) - rankOf(a)),
    hidden: hidden.sort((a, b) => rankOf(b) - rankOf(a)),
  };
}
