import type { WhyNotCase } from "../why-not-case.ts";
import { fewDaemons, lookAgain, setDisks } from "./plant.ts";

const sdcToo = {
  ...fewDaemons,
  storage: { nodes: [1, 2, 3].map((n) => ({ name: `node${n}`, devices: [{ name: "sdb" }, ...(n === 3 ? [{ name: "sdc" }] : [])] })) },
};

/** A disk that is named in the spec and cannot be used. */
const disk = (cause: string, content: string, values: Record<string, string> = {}): WhyNotCase => ({
  cause,
  isThereBefore: true,
  spec: sdcToo,
  disks: (node) => (node === 3 ? `sdb ${content}` : "sdb"),
  plant: () => {},
  cure: (world) => {
    setDisks(world, "node3", "sdb sdc");
    lookAgain(world, "node3");
  },
  values: { node: "node3", device: "/dev/sdc", ...values },
});

/** The same for a device that should have two OSDs. */
const diskForTwo = (cause: string, content: string, values: Record<string, string> = {}): WhyNotCase => ({
  ...disk(cause, content, { count: "2", ...values }),
  spec: {
    ...fewDaemons,
    storage: { nodes: [{ name: "node3", devices: [{ name: "sdb" }, { name: "sdc", config: { osdsPerDevice: "2" } }] }] },
  },
  cure: (world) => {
    setDisks(world, "node3", "sdb sdc:20");
    lookAgain(world, "node3");
  },
});

/** Causes that lie in a disk. */
export const diskCases: readonly WhyNotCase[] = [
  disk("a file system on the disk", "sdc=ext4", { "file system": "an ext4 file system" }),
  disk("a partition table", "sdc=!table", { table: "gpt" }),
  disk("partitions", "sdc sdc1 sdc2", { partitions: "sdc1, sdc2" }),
  disk("an LVM physical volume", "sdc=!pv", { type: "LVM2_member" }),
  disk("a signature that only the node knows", "sdc=!udev", { type: "vdo" }),
  disk("a device of an unsupported type", "sdc=!crypt", { type: "crypt" }),
  disk("a device that a storage service backs, such as a mapped RBD image", "sdc=!rbd", { type: "rbd" }),
  disk("a device that device mapper or md uses", "sdc=!held", { holder: "dm-0" }),
  disk("a path of a multipath device", "sdc=!path", { "multipath device": "/dev/mapper/mpathb" }),
  disk("a partition whose disk has no partition table, such as one in use as a whole", "sdc=!stray", {
    disk: "sdb",
    signature: "ceph_bluestore",
  }),
  disk("a mounted device", "sdc=!mounted", { path: "/data" }),
  disk("a device that a process uses", "sdc=!busy"),
  disk("a read-only device", "sdc=!read-only"),
  disk("a device that is too small", "sdc:3", { size: "3.0" }),
  diskForTwo("a disk that is too small for `osdsPerDevice`", "sdc:8", { size: "8.0" }),
  diskForTwo("`osdsPerDevice` for a partition or a volume", "sdc=!lvm"),
  disk("a device that does not exist", "sdd", { device: "sdc" }),
  disk("an OSD of another cluster", "sdc=!osd-of-6f6f6f6f-0000-4000-8000-000000000000", { fsid: "6f6f6f6f-0000-4000-8000-000000000000" }),
  disk("an unfinished OSD", "sdc=!unfinished"),
  disk("an OSD that Ceph knows, on a disk whose start was wiped", "sdc=!half-wiped", { id: "7" }),
  disk("remains of an OSD that has another disk", "sdc=!other-disk", { id: "7" }),
  disk("the DB device of another OSD", "sdc=!db", { uuid: "0d9c3a52-5d8e-4f6c-9f0b-6a3f1e2d4c5b" }),
  disk("an OSD whose label cannot be read", "sdc=!no-label", {
    error: "bdev(/dev/sdc) _aio_start io_setup(2) failed with EAGAIN; try increasing /proc/sys/fs/aio-max-nr",
  }),
  disk("a failing disk", "sdc=!broken", { error: "Input/output error" }),
  disk("a hanging disk", "sdc=!silent", { seconds: "30" }),
  disk("other disks of the node that hang for most of the Job's time", "sdc=!late"),
  disk("too few asynchronous I/O requests (aio-max-nr)", "sdc=!aio"),
  disk("the creation of an OSD takes too long", "sdc=!slow", { seconds: "600" }),
  disk("Ceph refuses a new OSD", "sdc=!refused", { words: "osds may not be made now", code: "EPERM" }),
  disk("another error during the creation of an OSD", "sdc=!full", {
    error: "[Errno 28] No space left on device: '/var/lib/ceph/osd/ceph-3'",
  }),
];
