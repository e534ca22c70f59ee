// Follows the pages about static CephFS volumes and about group snapshots with the real drivers.
// The tests share a cluster, but no volume.

import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import type { VolumeRow } from "../../../src/cli/commands/volumes/list.ts";
import type { Measured } from "../../../src/cli/commands/volumes/usage.ts";
import { claim, inApp, mount } from "../support/app-pod.ts";
import {
  installOperator,
  smallClusterValues,
  upWithCsiImages,
  whenSmallClusterIsReady,
} from "../support/csi-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { chart, helm } from "../support/helm.ts";
import { kernelNode, specOnKernelNode } from "../support/kernel-node.ts";
import { execInPod, kubectl } from "../support/kubectl.ts";
import { followerOf } from "../support/quick-start.ts";
import { commandsOf, filledIn, type Placeholders, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const sharePage = "docs/volumes/share.md";
const groupPage = "docs/volumes/snapshots.md";
/** The mgr pauses for a minute or more before it tries again to remove an image from the trash. */
const slowly = { seconds: 200, everyMs: 3000 };
let reader: Reader;

const followShare = followerOf(sharePage, () => reader);
const followGroup = followerOf(groupPage, () => reader);

/** What the first command of a section prints. */
const outputOf = (page: string, section: string, names: Placeholders = {}) =>
  reader.do(filledIn(commandsOf(page, section)[0] ?? "", names));

const whenBound = (name: string) =>
  kubectl(["wait", "--for=jsonpath={.status.phase}=Bound", `pvc/${name}`, "--timeout=110s"]);

async function volumes(): Promise<VolumeRow[]> {
  return (JSON.parse(await reader.do("jackdaw volumes -o json")) as { volumes: VolumeRow[] })
    .volumes;
}

/** The rows of the claims with this name, in all namespaces. */
const rowsOf = async (name: string) =>
  (await volumes()).filter((row) => row.claim?.endsWith(`/${name}`));

beforeAll(async () => {
  reader = await Reader.create();
  const storage = await upWithCsiImages(1);
  await followerOf("docs/volumes/snapshots.md", () => reader)("Enable snapshots", [0]);
  await installOperator();
  await helm(["install", "rook-ceph-cluster", chart("rook-ceph-cluster"), "--values=-"], {
    input: JSON.stringify({ ...(await smallClusterValues(storage)), cephObjectStores: [] }),
  });
  await kubectl(["create", "namespace", "team-b"]);
  // each driver gets group snapshots in one of the two ways; they restart while Ceph starts
  await followGroup("Requirements of group snapshots");
  await followGroup("Enable group snapshots in the driver, with Helm", undefined, {
    TYPE: "cephfs",
  });
  await reader.edit("group-snapshot-classes.yaml", "pool: images", "pool: ceph-blockpool");
  await reader.edit("group-snapshot-classes.yaml", "fsName: myfs", "fsName: ceph-filesystem");
  await followGroup("Enable group snapshots in the driver, with manifests", undefined, {
    TYPE: "rbd",
  });
  await followGroup("Enable group snapshots in the snapshot-controller");
  await whenSmallClusterIsReady();
  process.stdout.write(`The node runs Linux ${await kernelNode.run("uname -r")}`);
});

afterEach(() => kubectl(["delete", "pod", "app", "--ignore-not-found"]));

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

describe.each([
  ["rbd", "ceph-block"],
  ["cephfs", "ceph-filesystem"],
])("a group snapshot of %s", (type, storageClass) => {
  const names = { TYPE: type, shop: type };
  const data = `${type}-data`;
  const wal = `${type}-wal`;

  /** The numbers in the volumes of the Pod. */
  const counters = async (...claims: string[]) =>
    Promise.all(claims.map(async (name) => Number(await inApp(`cat /${name}/counter`))));

  /** Writes each number durably to the log, and then to the data, until the Pod ends. */
  const startCounting = () =>
    inApp(`n=0
      while n=$((n + 1)); do
        for volume in ${wal} ${data}; do
          echo $n | dd of=/$volume/counter conv=notrunc,fsync
        done
      done >/dev/null 2>&1 &`);

  /** The name of the ready snapshot of a claim, from the page's list. */
  const snapshotOf = (name: string) =>
    eventually(`${name} has a ready snapshot`, async () => {
      const list = await outputOf(groupPage, "Verify the group snapshot");
      const row = new RegExp(`^${type}-1 +${name} +true +(\\S+)$`, "m");
      expect(list).toMatch(row);
      return row.exec(list)?.[1] ?? "";
    });

  async function usage() {
    const measured = JSON.parse(await reader.do("jackdaw volumes --usage -o json")) as Measured;
    return measured.volumes
      .filter((row) => row.type === type)
      .toSorted((a, b) => String(a.claim).localeCompare(String(b.claim)));
  }

  test("restores two volumes that a Pod keeps writing to, as they were at one moment", async () => {
    for (const name of [data, wal]) await claim(name, storageClass);
    for (const name of [data, wal]) await whenBound(name);
    if (type === "rbd")
      for (const { parent, name } of [...(await rowsOf(data)), ...(await rowsOf(wal))])
        await followGroup("Prepare RBD volumes", [1], { "POOL/IMAGE": `${parent}/${name}` });
    await mount(data, wal);
    await startCounting();
    const before = await eventually("the Pod writes", async () => {
      const [counter = 0] = await counters(data);
      expect(counter).toBeGreaterThan(1);
      return counter;
    });

    await followGroup("Take a group snapshot", undefined, names);

    const [after = 0] = await counters(data);
    await eventually("the Pod writes again", async () =>
      expect((await counters(data))[0]).toBeGreaterThan(after + 1),
    );
    await kubectl(["delete", "pod", "app"]);
    const snapshots = {
      DATA_SNAPSHOT: await snapshotOf(data),
      WAL_SNAPSHOT: await snapshotOf(wal),
    };
    process.stdout.write(await outputOf(groupPage, "Verify the group snapshot"));
    expect(await usage()).toMatchObject([
      { claim: `default/${data}`, state: "Bound", usage: { snapshots: 1 } },
      { claim: `default/${wal}`, state: "Bound", usage: { snapshots: 1 } },
    ]);

    await followGroup("Restore a group snapshot", undefined, {
      ...names,
      ...snapshots,
      STORAGE_CLASS: storageClass,
    });
    await followGroup("Delete a group snapshot", undefined, names);

    const restored = [`${data}-restored`, `${wal}-restored`];
    await mount(...restored);
    const [inData = 0, inWal = 0] = await counters(...restored);
    process.stdout.write(
      `${type}: ${before} before, ${inData} and ${inWal} saved, ${after} after\n`,
    );
    expect([inData, inData + 1]).toContain(inWal);
    expect(inData).toBeGreaterThanOrEqual(before - 1);
    expect(inData).toBeLessThanOrEqual(after + 1);

    // an image keeps a deleted snapshot as long as a volume was restored from it
    await kubectl(["delete", "pod/app", ...restored.map((name) => `pvc/${name}`)]);
    const areGone = async () =>
      expect((await usage()).map((row) => row.usage?.snapshots)).toEqual([0, 0]);
    await eventually("Ceph has deleted the snapshots", areGone, slowly);
  });
});

/** The first claim is in the namespace `default`, and both claims have this name. */
const namesFor = (name: string) => ({
  "team-a": "default",
  photos: name,
  myfs: "ceph-filesystem",
  FS_NAME: "ceph-filesystem",
});

const startReader = (name: string) =>
  followShare("Verify the new PVC", [0, 1], { ...namesFor(name), "\nspec:\n": specOnKernelNode });

const inReader = (name: string, commands: string) =>
  execInPod("team-b", `${name}-reader`, ["sh", "-ec", commands]);

describe("a PVC that is shared with a second namespace", () => {
  const section = "Share a PVC with another namespace";

  /** Creates the first claim, follows these blocks of the section, and mounts the second claim. */
  async function share(name: string, blocks?: readonly number[]): Promise<void> {
    await claim(name, "ceph-filesystem");
    await whenBound(name);
    const printed = await outputOf(sharePage, section, namesFor(name));
    const ROOT_PATH = /^rootPath: (.*)$/m.exec(printed)?.[1] ?? "";
    await followShare(section, blocks, namesFor(name));
    await followShare("Create the static PV", undefined, { ...namesFor(name), ROOT_PATH });
    await startReader(name);
  }

  test("has the same files in both, and keeps them when the second PVC is deleted", async () => {
    await share("both");
    await mount("both");

    await inApp("echo first >/both/first");
    await inReader("both", "echo second >/data/second; sync");

    expect(await inReader("both", "cat /data/first")).toBe("first\n");
    const [first, second] = await rowsOf("both");
    expect(first).toMatchObject({
      claim: "default/both",
      name: expect.any(String),
      state: "Bound",
    });
    expect(second).toMatchObject({ claim: "team-b/both", name: first?.name, state: "Bound" });
    process.stdout.write(await reader.do("jackdaw volumes; jackdaw status || true"));

    // the PersistentVolume is deleted only when the node has unmounted it beside the first one
    await followShare("Delete the static PV and its PVC", undefined, namesFor("both"));

    expect(await inApp("cat /both/first /both/second")).toBe("first\nsecond\n");
    expect(await rowsOf("both")).toEqual([first]);
  });

  test("keeps its files when the original PVC is deleted, and then its PersistentVolume", async () => {
    await share("kept");
    await inReader("kept", "echo kept >/data/file; sync");

    await followShare("Delete the original PVC", undefined, namesFor("kept"));

    const [first, second] = await eventually("the first volume is released", async () => {
      const rows = await rowsOf("kept");
      expect(rows.map(({ state }) => state)).toEqual(["Released", "Bound"]);
      return rows;
    });
    await kubectl(["delete", "pv", first?.persistentVolume ?? ""]);
    expect(await rowsOf("kept")).toEqual([second]);
    expect(await inReader("kept", "cat /data/file")).toBe("kept\n");
    expect(await reader.do("jackdaw recover volumes 2>&1")).toContain("Static PersistentVolumes");
    expect(
      await reader.do(`jackdaw recover volumes --claim ${first?.name}=default/kept`),
    ).toContain(`name: ${first?.persistentVolume}`);
  });

  test("loses its files with the original PVC if the step with Retain was left out", async () => {
    await share("lost", [0]);
    await inReader("lost", "echo lost >/data/file; sync; cat /data/file");

    await kubectl(["delete", "pvc", "lost"]);

    const isLost = async () => {
      expect(await rowsOf("lost")).toMatchObject([{ claim: "team-b/lost", state: "Missing" }]);
      expect(await inReader("lost", "cat /data/file 2>&1 || true")).toContain("can't open");
    };
    await eventually("the file is deleted", isLost, slowly);
    expect(await kubectl(["get", "-n", "team-b", "pvc", "lost"])).toContain("Bound");
    await followShare("Delete the static PV and its PVC", undefined, namesFor("lost"));
  });
});

describe("an existing directory", () => {
  async function mountDirectory(name: string, ROOT_PATH: string, more: Placeholders = {}) {
    await followShare("Mount an existing directory");
    await followShare("Create the static PV", undefined, {
      ...namesFor(name),
      ROOT_PATH,
      ...more,
    });
    await startReader(name);
  }

  test("is mounted read-only with ReadOnlyMany, after its first PersistentVolume was deleted", async () => {
    await mountDirectory("top", "/");
    await inReader("top", "mkdir -p /data/media/films; echo film >/data/media/films/file; sync");
    await followShare("Delete the static PV and its PVC", undefined, namesFor("top"));

    await mountDirectory("films", "/media/films", { ReadWriteMany: "ReadOnlyMany" });

    expect(await inReader("films", "cat /data/file")).toBe("film\n");
    await expect(inReader("films", "touch /data/new")).rejects.toThrow("Read-only file system");
    expect(await rowsOf("films")).toMatchObject([{ state: "Bound" }]);
  });

  test("is mounted with the new user after a rotation of the drivers' keys", async () => {
    await mountDirectory("rotated", "/");
    const mounts = () => inReader("rotated", "grep /data /proc/mounts");
    expect(await mounts()).toContain("name=csi-cephfs-node,");
    await kubectl(["delete", "-n", "team-b", "pod", "rotated-reader"]);

    await followerOf("docs/operate/keys.md", () => reader)("The CSI drivers", [0], {
      '"keyType":"aes256k",': "",
    });
    await eventually("the node has unmounted the volume", async () =>
      expect(await kubectl(["get", "volumeattachments"])).not.toContain("team-b-rotated"),
    );
    await startReader("rotated");

    expect(await mounts()).toContain("name=csi-cephfs-node.2,");
  });
});
