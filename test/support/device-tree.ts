import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** A block device, as a node's sysfs has it. */
export interface RecordedDevice {
  /** The kernel's name, such as `sdb`. */
  readonly name: string;
  /** 100 unless said. */
  readonly gib?: number;
  /** The disk of which it is a partition. */
  readonly partOf?: string;
  /** The folders above a disk in sysfs, such as `usb2/2-1`. */
  readonly bus?: string;
  /** Names of the devices that it lies over. */
  readonly over?: readonly string[];
  /** Of a device mapper's. */
  readonly dm?: { readonly name: string; readonly uuid: string };
  /** The identifier of a SCSI disk. */
  readonly wwid?: string;
  /** Of a loop device. */
  readonly backingFile?: string;
  /** The file to which a kubelet in its own mount namespace has bound it. */
  readonly boundTo?: string;
}

/**
 * A folder with the `dev`, `sys` and `proc` of a node; whoever makes it removes it. A device there is a
 * file that has its number.
 */
export interface DeviceTree {
  readonly root: string;
  readonly remove: () => void;
}

/** Makes the tree of a node with these devices. */
export function deviceTree(devices: readonly RecordedDevice[]): DeviceTree {
  const root = mkdtempSync(join(tmpdir(), "devices-"));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const link = (path: string, to: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    symlinkSync(join(root, to), join(root, path));
  };
  const folderOf = (name: string): string => {
    const { partOf, bus = "" } = devices.find((device) => device.name === name) ?? {};
    return partOf === undefined ? join("sys/devices", bus, name) : `${folderOf(partOf)}/${name}`;
  };
  devices.forEach(({ name, gib = 100, partOf, over = [], dm, wwid, backingFile }, index) => {
    const folder = folderOf(name);
    write(`dev/${name}`, `8:${index}`);
    write(`${folder}/size`, String((gib * 1024 ** 3) / 512));
    link(`sys/dev/block/8:${index}`, folder);
    link(`sys/class/block/${name}`, folder);
    mkdirSync(join(root, folder, "holders"), { recursive: true });
    if (partOf !== undefined) write(`${folder}/partition`, "1");
    if (wwid !== undefined) write(`${folder}/device/wwid`, `${wwid}\n`);
    if (backingFile !== undefined) write(`${folder}/loop/backing_file`, backingFile);
    if (dm !== undefined) {
      write(`${folder}/dm/name`, dm.name);
      write(`${folder}/dm/uuid`, dm.uuid);
      link(`dev/mapper/${dm.name}`, `dev/${name}`);
    }
    for (const below of over) {
      link(`${folder}/slaves/${below}`, folderOf(below));
      link(`${folderOf(below)}/holders/${name}`, folder);
    }
  });
  devices.forEach(({ name, boundTo }, index) => {
    if (boundTo === undefined) return;
    const target = boundTo.replaceAll(" ", "\\040");
    const line = `90 30 0:5 /driver/${name} ${target} rw shared:2 - tmpfs udev rw\n`;
    write(`proc/${700 + index}/mountinfo`, line);
    write(`proc/${700 + index}/root${boundTo}`, `8:${index}`);
  });
  return { root, remove: () => rmSync(root, { recursive: true }) };
}
