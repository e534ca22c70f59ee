// Disks with two paths for the node with its own kernel. Linux's SCSI target serves each from a
// file that survives a power cut, through two adapters, and the real multipathd joins the paths.

import { kernelNode } from "./kernel-node.ts";

type Disk = 0 | 1;
type Path = 0 | 1;

const target = "/sys/kernel/config/target";
const fileOf = (disk: Disk) => `/host/lun${disk}.img`;
const portOf = (disk: Disk, path: Path) =>
  `${target}/loopback/naa.50014050000000${disk}${path}/tpgt_1`;
const serialOf = (disk: Disk) => `0123456789abcde${disk}`;
/** For bash: the folder in sysfs that contains the block device of a path. */
const blockOf = (disk: Disk, path: Path) =>
  `/sys/class/scsi_device/$(cat ${portOf(disk, path)}/address):0/device/block`;

/** The link that udev makes from the disk's WWID. It leads to the multipath device, if one exists. */
export const linkOf = (disk: Disk): string =>
  `/dev/disk/by-id/wwn-0x6001405${serialOf(disk)}000000000`;

function attaching(disk: Disk): string {
  const store = `${target}/core/fileio_0/lun${disk}`;
  const connecting = (path: Path) => `
    mkdir -p ${portOf(disk, path)}/lun/lun_0
    echo naa.50014050000001${disk}${path} >${portOf(disk, path)}/nexus
    ln -s ${store} ${portOf(disk, path)}/lun/lun_0/store
    until [ -d ${blockOf(disk, path)} ]; do sleep 0.1; done`;
  return `
    modprobe -a target_core_file tcm_loop sd_mod dm-multipath dm-service-time
    mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config
    mkdir -p ${store}
    echo fd_dev_name=${fileOf(disk)},fd_dev_size=$(stat -c %s ${fileOf(disk)}) >${store}/control
    echo ${serialOf(disk)} >${store}/wwn/vpd_unit_serial
    echo 1 >${store}/enable
    ${connecting(0)}
    ${connecting(1)}
    udevadm settle`;
}

const startingMultipathd = "setsid multipathd -d >>/host/log/multipathd.log 2>&1 </dev/null &";

/** Ends once multipathd has joined the disk's paths. */
const awaitingDevice = (disk: Disk) =>
  `udevadm wait --timeout=60 /dev/disk/by-id/dm-uuid-mpath-36001405${serialOf(disk)}000000000`;

export const multipathDisks = {
  /** Attaches an empty disk of 8 GiB. */
  add: (disk: Disk): Promise<unknown> =>
    kernelNode.run(`truncate -s 8G ${fileOf(disk)}\n${attaching(disk)}`),

  /** Starts multipathd with this `multipath.conf`. */
  startMultipathd: (config: string): Promise<unknown> =>
    kernelNode.run(`cat >/etc/multipath.conf\n${startingMultipathd}`, { input: config }),

  /** Waits until the disk has its multipath device. */
  whenJoined: (disk: Disk): Promise<unknown> => kernelNode.run(awaitingDevice(disk)),

  /** At each later boot, the disks appear in this order, which decides their kernel names. */
  planBoot({ order, hasMultipathd }: { order: readonly Disk[]; hasMultipathd: boolean }) {
    const joining = hasMultipathd ? [startingMultipathd, ...order.map(awaitingDevice)] : [];
    return kernelNode.run("cat >/etc/rc.local; chmod +x /etc/rc.local; sync", {
      input: ["#!/bin/bash -e", ...order.map(attaching), ...joining].join("\n"),
    });
  },

  /** An offline path fails every request. */
  setPath: (disk: Disk, path: Path, state: "offline" | "online"): Promise<unknown> =>
    kernelNode.run(`echo ${state} >${portOf(disk, path)}/transport_status`),

  /** The kernel's names of the disk's two paths, such as `sda`. */
  pathsOf: async (disk: Disk): Promise<string[]> =>
    (await kernelNode.run(`ls ${blockOf(disk, 0)}; ls ${blockOf(disk, 1)}`)).trim().split("\n"),

  /** The file with the disk's content, on the node. */
  fileOf,
};
