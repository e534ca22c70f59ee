import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { deviceTree, type RecordedDevice } from "../../../../../test/support/device-tree.ts";
import { hasPython } from "../../../../../test/support/has-python.ts";
import {
  osdWorld,
  patchSpec,
  placedOsds,
  readiness,
} from "../../../../../test/support/osd-world.ts";
import { runPython } from "../../../../../test/support/run-python.ts";

const fsid = "11111111-2222-4333-8444-555555555555";

interface Disk extends RecordedDevice {
  /** The offset of data without a signature, as a closed volume of VeraCrypt has it. */
  readonly dataAt?: number;
  readonly udev?: string;
  /** The input of sfdisk. */
  readonly table?: string;
  readonly label?: object;
}

/** For each device in the Job's answer: `osd`, or the code and the arguments of its refusal. */
function inspect(disks: readonly Disk[], more: object = {}): Record<string, string> {
  const { root, remove } = deviceTree(disks);
  try {
    mkdirSync(join(root, "udev/data"), { recursive: true });
    for (const [index, { name, dataAt, udev = "", table }] of disks.entries()) {
      const path = join(root, "dev", name);
      const content = Buffer.alloc(4 * 2 ** 20);
      writeFileSync(path, dataAt === undefined ? content : content.fill(0x9c, dataAt));
      writeFileSync(join(root, `udev/data/b8:${index}`), udev);
      if (table !== undefined)
        expect(spawnSync("sfdisk", ["--no-tell-kernel", path], { input: table }).status).toBe(0);
    }
    const selection = { devices: [], deviceFilter: "", devicePathFilter: "", useAllDevices: true };
    const known = disks.map(
      ({ name, label }, index) => [name, { number: `8:${index}`, label }] as const,
    );
    const wanted = {
      fsid,
      node: "node1",
      disks: Object.fromEntries(known),
      ...selection,
      ...more,
    };
    runPython("drivers.prepare_on_files", {
      variables: { ROOT: root, WANTED: JSON.stringify(wanted) },
    });
    const answer = readFileSync(join(root, "answer"), "utf8")
      .replaceAll(root, "")
      .replaceAll("/dev/", "");
    const { osds, refused } = JSON.parse(answer) as Record<"osds" | "refused", string[][]>;
    return Object.fromEntries([
      ...osds.map(([, , device = ""]) => [device, "osd"] as const),
      ...refused.map(([device = "", ...why]) => [device, why.join(" ")] as const),
    ]);
  } finally {
    remove();
  }
}

const hasTools = hasPython && spawnSync("sfdisk", ["--version"]).status === 0;
const withTools = hasTools ? describe : describe.skip; // the script needs python3 and util-linux
const usb = { name: "sdb", udev: "E:ID_BUS=usb\n", dataAt: 0 };
const windows = "ebd0a0a2-b9e5-4433-87c0-68b6b72699c7";
const partition = { name: "sdb1", partOf: "sdb" };

withTools("useAllDevices", () => {
  test.each<[string, Disk, string]>([
    ["spares a USB disk with data", usb, "usbWithData"],
    ["spares a USB disk with data after a blank block", { ...usb, dataAt: 65_536 }, "usbWithData"],
    [
      "spares a USB disk that only sysfs reveals",
      { name: "sdb", bus: "usb2/2-1", dataAt: 0 },
      "usbWithData",
    ],
    ["takes a USB disk whose beginning is blank", { ...usb, dataAt: 2 ** 20 }, "osd"],
    ["takes an inner disk after wipefs", { ...usb, udev: "E:ID_BUS=ata\n" }, "osd"],
    ["keeps the OSD of a USB disk", { ...usb, label: { ceph_fsid: fsid, whoami: "3" } }, "osd"],
    ["finishes the OSD that it began on a USB disk", { ...usb, label: {} }, "osd"],
  ])("%s", (_, disk, result) => {
    expect(inspect([disk])).toEqual({ sdb: result });
  });

  test.each([
    ["spares a partition of Windows", "gpt", windows, 0, `partitionWithData ${windows}`],
    ["spares a partition of Windows in an MBR", "dos", "7", 0, "partitionWithData 0x7"],
    ["takes a blank partition of Windows", "gpt", windows, 2 ** 20, "osd"],
    ["takes a partition of Linux", "gpt", "L", 0, "osd"],
    ["takes a partition of Linux in an MBR", "dos", "L", 0, "osd"],
  ])("%s", (_, kind, type, dataAt, result) => {
    const disk = { name: "sdb", table: `label: ${kind}\ntype=${type}\n` };

    expect(inspect([disk, { ...partition, dataAt }])).toMatchObject({ sdb1: result });
  });

  test.each([
    ["spares a partition of a USB disk", "backup", { sdb1: "usbWithData" }],
    [
      "finishes a USB disk that it has divided",
      `${fsid.replaceAll("-", "")}-1`,
      { "sdb-part1": "osd" },
    ],
  ])("%s", (_, name, result) => {
    const disk = { name: "sdb", bus: "usb2/2-1", table: `label: gpt\nname=${name}\n` };

    expect(inspect([disk, { ...partition, dataAt: 0 }])).toMatchObject(result);
  });

  test("yields to the name of a USB disk with data", () => {
    expect(inspect([usb], { devices: [{ name: "sdb" }] })).toEqual({ sdb: "osd" });
  });
});

withTools("the Job names the mount of a system disk", () => {
  const volume = { name: "dm-0", over: ["sdb1"], dm: { name: "root", uuid: "LVM-1" } };

  test.each<[string, Disk[], string, string]>([
    ["on a partition", [], "8:1 / / rw - ext4 /dev/root rw", "mounted /"],
    ["with btrfs", [], "0:33 /@ / rw shared:1 - btrfs /dev/sdb1 rw", "mounted /"],
    ["on a logical volume", [volume], "8:2 / / rw - xfs /dev/mapper/root rw", "belowMount /"],
  ])("%s", (_, above, mount, sdb1) => {
    const found = inspect([{ name: "sdb" }, partition, ...above], { mountinfo: `30 1 ${mount}` });

    expect(found).toEqual({ sdb: "belowMount /", sdb1 });
  });
});

describe("the status", () => {
  const all = { useAllNodes: true, useAllDevices: true };
  const naming = (name: string) => ({ useAllNodes: true, devices: [{ name }] });

  test.each([
    ["is mounted", "sda sda1=!mounted sda2=ntfs"],
    ["shows no mount", "sda sda1=ext4"],
  ])("first asks for a disk, and advises no wipe, if the only disk %s", async (_, disks) => {
    const said = await readiness(await osdWorld([disks], all));

    expect(said).toContain(
      "no device can be used; attach an empty disk of at least 5 GiB to node1; node1 /dev/sda ",
    );
    expect(said).not.toMatch(/wipe|; ;/);
  });

  test("advises no wipe of a named disk that has a mounted partition", async () => {
    const said = await readiness(await osdWorld(["sda sda1=!mounted"], naming("sda")));

    expect(said).toContain(
      "/dev/sda has a partition or volume that the node uses (/data); keep it",
    );
    expect(said).not.toContain("wipe");
  });

  test.each(["usb", "windows"])(
    "says to name all disks, which takes one with data (%s)",
    async (kind) => {
      const world = await osdWorld([`sdb=!${kind}`], all);
      expect(await readiness(world)).toContain("name it and all other disks for this node's OSDs");
      await patchSpec(world, { storage: { ...naming("sdb"), useAllDevices: false } });

      expect(await placedOsds(world)).toHaveLength(1);
    },
  );
});
