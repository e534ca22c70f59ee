import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ceph, clusterFindings, clusterName } from "../support/ceph-cluster.ts";
import { endClientLoad, startClientLoad } from "../support/client-load.ts";
import { eventually } from "../support/eventually.ts";
import { kernelNode } from "../support/kernel-node.ts";
import {
  createKernelCluster,
  deployedOsds,
  expectKeepsakes,
  osdMap,
  patchCluster,
  readyWith,
  rebootOsds,
  showsKeepsake,
  slowly,
  writeKeepsakes,
} from "../support/kernel-osds.ts";
import { kubectl } from "../support/kubectl.ts";
import { linkOf, multipathDisks } from "../support/multipath-disks.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const page = "docs/disks/multipath.md";
const config = "defaults {\n  find_multipaths yes\n  user_friendly_names yes\n}\n";
/** Each is the number of a disk, and the id of its OSD. */
const plain = 0;
const encrypted = 1;
const disks = [plain, encrypted] as const;

let reader: Reader;

const select = (selection: object) =>
  patchCluster({ storage: { nodes: [{ name: kernelNode.name, ...selection }] } });

const untilStatusSays = (text: string) =>
  eventually(
    `the status says "${text}"`,
    async () => expect(await clusterFindings()).toContain(text),
    slowly,
  );

const scanAgain = () =>
  kubectl(["delete", "-n", namespace, "jobs", "-l", "app=rook-ceph-osd-prepare"]);

/** The kernel's names of the disks below an OSD, as it reported them at its start. */
async function disksOfOsd(id: number): Promise<string[]> {
  const { devices } = await ceph<{ devices: string }>("osd", "metadata", String(id));
  return devices.split(",");
}

async function expectOsdsOnBothPaths(): Promise<void> {
  for (const disk of disks)
    expect(await disksOfOsd(disk)).toEqual(await multipathDisks.pathsOf(disk));
}

const untilFailedPaths = (count: number) =>
  eventually(
    `${count} paths have failed`,
    async () => {
      const states = await kernelNode.run("multipathd show paths raw format %t");
      expect(states.match(/failed/g) ?? []).toHaveLength(count);
    },
    slowly,
  );

describe("a disk with two paths", () => {
  beforeAll(async () => {
    reader = await Reader.create();
    await testCluster.up(1);
    await kernelNode.up();
    await multipathDisks.add(plain);
    await createKernelCluster({
      storage: { nodes: [{ name: kernelNode.name, useAllDevices: true }] },
    });
  }, 1_800_000);

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test("gets no OSD while no multipath device joins its paths", async () => {
    await untilStatusSays("/dev/sda is one of several paths to a disk (same WWID as sdb)");

    expect(await reader.do("jackdaw disks")).toMatch(/ sdb +is one of several paths to a disk/);
    expect(await deployedOsds()).toEqual([]);
    expect(await kernelNode.run(`stat -c %b ${multipathDisks.fileOf(plain)}`)).toBe("0\n");
  });

  test("gets no OSD from a filter that matches only a path of its multipath device", async () => {
    await multipathDisks.startMultipathd(config);
    await multipathDisks.whenJoined(plain);
    await select({ deviceFilter: "^sdb$" });

    await untilStatusSays("/dev/sdb is a path of the multipath device /dev/mapper/mpatha");
    expect(await deployedOsds()).toEqual([]);
  });

  test("gets exactly one OSD with useAllDevices, on its multipath device", async () => {
    await select({ useAllDevices: true });

    expect(await readyWith(1)).toMatchObject([{ id: plain, device: "/dev/mapper/mpatha" }]);
    expect(await clusterFindings()).not.toContain("/dev/sd");
  });

  test("gets an encrypted OSD if the spec lists the link with its WWID", async () => {
    await multipathDisks.add(encrypted);
    await multipathDisks.whenJoined(encrypted);
    await select({
      devices: [
        { name: linkOf(plain) },
        { name: linkOf(encrypted), config: { encryptedDevice: "true" } },
      ],
    });
    await readyWith(2, ({ id, isEncrypted }) => (isEncrypted === true) === (id === encrypted));
    await writeKeepsakes();

    const listed = await reader.follow(page, "Verify the OSD", { node2: kernelNode.name });
    expect(listed).toMatch(/ sda,sdb +0 .* up +LIO-ORG_FILEIO_0123456789abcde0 /);
    expect(listed).toMatch(/ sdc,sdd +1 .* up +LIO-ORG_FILEIO_0123456789abcde1 /);
    expect(await osdMap()).toHaveLength(2);
    expect(await showsKeepsake(linkOf(plain))).toBe(true);
    expect(await showsKeepsake(linkOf(encrypted))).toBe(false);
  });

  test("loses each path in turn under a writing client, and its OSD keeps running", async () => {
    const starts = async () => (await osdMap()).map(({ up, up_from }) => ({ up, up_from }));
    const before = await starts();
    await startClientLoad("kept", undefined, 0.5);

    for (const path of [0, 1] as const) {
      for (const disk of disks) await multipathDisks.setPath(disk, path, "offline");
      await untilFailedPaths(2);
      await expectKeepsakes();
      for (const disk of disks) await multipathDisks.setPath(disk, path, "online");
      await untilFailedPaths(0);
    }

    expect(await endClientLoad()).toMatchObject({ bad: [] });
    expect(await starts()).toEqual(before);
  });

  test("keeps its data if the node boots without multipathd, and nothing advises to wipe it", async () => {
    const before = await osdMap();
    await multipathDisks.planBoot({ order: disks, hasMultipathd: false });
    await kernelNode.reboot();
    await eventually(
      "the OSD without encryption runs on one path",
      async () => expect(await disksOfOsd(plain)).toHaveLength(1),
      slowly,
    );
    await scanAgain();

    await eventually(
      "the disk of the encrypted OSD is left alone",
      async () =>
        expect(await reader.do("jackdaw disks -o wide")).toMatch(
          /wwn-\S+ +is one of several paths to a disk .*; do not wipe it/,
        ),
      slowly,
    );
    expect((await osdMap()).map(({ uuid }) => uuid)).toEqual(before.map(({ uuid }) => uuid));
  });

  test("has its OSD on both paths after a power cut, under other device names", async () => {
    await multipathDisks.planBoot({ order: [encrypted, plain], hasMultipathd: true });
    await rebootOsds();
    await scanAgain();
    await readyWith(2);

    expect(await multipathDisks.pathsOf(plain)).toEqual(["sdc", "sdd"]);
    await expectOsdsOnBothPaths();
    await expectKeepsakes();
  });

  test("is wiped when its OSD is replaced, and gets one new OSD", async () => {
    const [before] = await deployedOsds();
    const [annotate = ""] = commandsOf("docs/disks/replace.md", "Replace a disk");
    // without a client, the two idle OSDs may not learn of the new map for many minutes
    await startClientLoad("kept", undefined, 0.5);
    await reader.do(annotate.replaceAll("osd-1", `osd-${plain}`));
    await untilStatusSays(`${linkOf(plain)} is the wiped disk of OSD ${plain}`);

    await kernelNode.run(`dd if=/dev/zero of=${linkOf(plain)} bs=4096 count=1 oflag=direct`);
    await scanAgain();
    await readyWith(2, ({ uuid }) => uuid !== before?.uuid);

    expect(await endClientLoad()).toMatchObject({ bad: [] });
    await expectOsdsOnBothPaths();
    await expectKeepsakes();
  });

  test("is wiped with the cluster's data, and keeps its multipath device", async () => {
    await patchCluster({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } });
    await kubectl(["delete", "-n", namespace, "cephcluster", clusterName, "--timeout=600s"], {
      seconds: 620,
    });

    expect(await kernelNode.run(`wipefs ${disks.map(multipathDisks.fileOf).join(" ")}`)).toBe("");
    expect(await kernelNode.run("dmsetup ls | cut -f1 | sort")).toBe("mpatha\nmpathb\n");
  });
});
