import { readFileSync } from "node:fs";
import { beforeEach, describe, expect, test } from "@jest/globals";
import { parse } from "yaml";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import type { StorageClass } from "../../../operator/api/object-bucket-claim/storage-class.ts";
import type { CephCommand } from "../../../operator/ceph/ceph.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import { authGet } from "../../../operator/ceph/commands/auth.ts";
import { quorumStatus } from "../../../operator/ceph/commands/mon.ts";
import { poolDetails } from "../../../operator/ceph/commands/pool.ts";
import { subvolumeGroups } from "../../../operator/ceph/commands/subvolume-groups.ts";
import { type Export, exportCluster } from "./export-cluster.ts";
import { runExport } from "./run.ts";
import { storageClasses } from "./storage-classes.ts";

const defaults: Export = {
  namespace: "far",
  operatorNamespace: "rook-ceph",
  name: "east",
  pools: ["images"],
  filesystem: "myfs",
};

let world: TestWorld;
const send = (command: CephCommand) => world.ceph.admin().command(command);
const groups = () => subvolumeGroups(world.ceph.admin(), "myfs");

async function exported(flags: Partial<Export> = {}, ceph = world.ceph.admin()) {
  const warnings: string[] = [];
  const objects = await exportCluster(ceph, { ...defaults, ...flags }, (warning) =>
    warnings.push(warning),
  );
  const classes = objects.filter(({ kind }) => kind === "StorageClass") as StorageClass[];
  const secrets = objects.flatMap(
    ({ metadata: { name = "" } }) => /^rook-csi-(.*)/.exec(name)?.[1] ?? [],
  );
  return { classes, warnings, secrets };
}

// The provider is as Proxmox and cephadm leave it: its file system has no subvolume group.
beforeEach(async () => {
  world = await createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
  await world.kube.create(CephFilesystem, exampleFilesystem);
  await world.settle();
  await send({ prefix: "osd pool create", pool: "images" });
  const removal = { prefix: "fs subvolumegroup rm", vol_name: "myfs", group_name: "csi" };
  await world.ceph.admin().command(removal, { target: "mgr" });
});

describe("the subvolume group csi", () => {
  test("is created in the named file system, once", async () => {
    expect(await exported()).toMatchObject({ classes: [], warnings: [] });
    expect(await groups()).toEqual(["csi"]);

    world.ceph.clearCommands();
    await exported();
    expect(world.ceph.mutations()).toEqual([]);
  });

  test("is only reported as missing in the file systems of *", async () => {
    const { warnings } = await exported({ filesystem: "*" });

    expect(await groups()).toEqual([]);
    expect(warnings).toEqual([
      "file system myfs does not have the subvolume group csi, without which no PVC binds; --filesystem myfs creates it",
    ]);
  });

  test("does not stop the export if the file system has no MDS", async () => {
    await send({ prefix: "fs fail", fs_name: "myfs" });

    expect((await exported()).warnings).toEqual([expect.stringContaining("it has no active MDS")]);
  });

  test("does not stop the export if the mgr does not answer", async () => {
    const ceph = world.ceph.admin();
    const command: typeof ceph.command = (sent, options) =>
      options?.target === "mgr"
        ? Promise.reject(new CephError("timedOut", sent.prefix, "no answer"))
        : ceph.command(sent, options);

    expect((await exported({}, { command, close: () => ceph.close() })).warnings).toEqual([
      expect.stringMatching(/no answer.*run: ceph fs subvolumegroup create myfs csi$/),
    ]);
  });
});

describe("the permissions", () => {
  const capsOf = async (role: string) =>
    (await authGet(world.ceph.admin(), `client.csi-${role}-east`))?.caps;

  test("of --pools alone include no file system", async () => {
    expect(await exported({ filesystem: undefined })).toMatchObject({
      warnings: [],
      secrets: ["rbd-node", "rbd-provisioner"],
    });
    expect(await capsOf("cephfs-node")).toBeUndefined();
    expect(await capsOf("cephfs-provisioner")).toBeUndefined();
  });

  test("of --filesystem alone include no pool", async () => {
    expect((await exported({ pools: [] })).secrets).toEqual(["cephfs-node", "cephfs-provisioner"]);
    expect(await capsOf("rbd-node")).toBeUndefined();
    expect(await capsOf("rbd-provisioner")).toBeUndefined();
  });

  test.each(["node", "provisioner"])(
    "of the CephFS %s let the mgr change only the named file system",
    async (role) => {
      await exported();

      const grants = (await capsOf(`cephfs-${role}`))?.["mgr"]?.split(", ") ?? [];
      expect(grants).toContain("allow command 'fs subvolume create' with vol_name=myfs");
      expect(grants.filter((grant) => !grant.endsWith(" with vol_name=myfs"))).toEqual([
        "allow command 'fs volume ls'",
      ]);
    },
  );

  test("of * include everything, and a name beside it gets a StorageClass", async () => {
    const flags = { pools: ["*", "images"], filesystem: "*", hasStorageClasses: true };

    expect((await exported(flags)).classes).toMatchObject([{ parameters: { pool: "images" } }]);
    expect(await capsOf("rbd-node")).toMatchObject({ osd: "profile rbd" });
    expect(await capsOf("cephfs-node")).toMatchObject({ mds: "allow rw" });
  });

  test("end for existing users when their flag is left out, and return with the same keys", async () => {
    const user = () => authGet(world.ceph.admin(), "client.csi-cephfs-node-east");
    await exported();
    const before = await user();

    expect((await exported({ filesystem: undefined })).secrets).toEqual([
      "rbd-node",
      "rbd-provisioner",
    ]);
    expect(await capsOf("cephfs-node")).toEqual({ mon: "allow r" });
    expect(await capsOf("cephfs-provisioner")).toEqual({ mon: "allow r" });

    await exported();
    expect(await user()).toEqual(before);
  });
});

test.each([
  [{}, "give --pools, --filesystem, or both"],
  [{ pools: " , " }, "give --pools, --filesystem, or both"],
  [{ pools: "*", filesystem: "*", "storage-classes": true }, "--storage-classes needs the name"],
])("the command refuses %j", async (given, message) => {
  const io = { env: {}, stdout: process.stdout, stderr: process.stderr };

  await expect(runExport(given as Parameters<typeof runExport>[0], io)).rejects.toThrow(message);
});

describe("--storage-classes", () => {
  const classesOf = async (...pools: string[]) =>
    (await exported({ pools, filesystem: undefined, hasStorageClasses: true })).classes;
  const createErasureCoded = async (pool: string) => {
    await send({ prefix: "osd pool create", pool, pool_type: "erasure" });
    await send({ prefix: "osd pool set", pool, var: "allow_ec_overwrites", val: "true" });
  };

  test("prints the classes of manifests/volumes, with the consumer's namespace", async () => {
    const examples = ["rbd", "cephfs"].map((name) =>
      parse(
        readFileSync(`manifests/volumes/${name}.yaml`, "utf8").replaceAll(
          /: rook-ceph$/gm,
          ": far",
        ),
      ),
    );

    expect((await exported({ hasStorageClasses: true })).classes).toEqual([
      { ...examples[0], metadata: { name: "far-images" } },
      { ...examples[1], metadata: { name: "far-myfs" } },
    ]);
  });

  test("gives the RBD class all parameters of the chart's", async () => {
    const values = readFileSync("charts/rook-ceph-cluster/values.yaml", "utf8");
    const { cephBlockPools } = parse(values.replaceAll("{{ .Release.Namespace }}", "far"));

    expect(await classesOf("images")).toMatchObject([
      { parameters: cephBlockPools[0].storageClass.parameters },
    ]);
  });

  test("makes valid and distinct names", async () => {
    for (const pool of ["Fast_SSD", "fast.ssd_"]) await send({ prefix: "osd pool create", pool });

    expect(await classesOf("Fast_SSD", "fast.ssd_", "Fast_SSD")).toMatchObject([
      { metadata: { name: "far-fast-ssd" }, parameters: { pool: "Fast_SSD" } },
      { metadata: { name: "far-fast-ssd-2" }, parameters: { pool: "fast.ssd_" } },
    ]);
  });

  test("pairs an erasure coded pool with its metadata pool, or with the only other pool", async () => {
    await createErasureCoded("bulk-data");
    await send({ prefix: "osd pool create", pool: "bulk-metadata" });

    expect(await classesOf("images", "bulk-data", "bulk-metadata")).toMatchObject([
      { parameters: { pool: "images" } },
      { parameters: { pool: "bulk-metadata", dataPool: "bulk-data" } },
    ]);
    expect(await classesOf("bulk-data", "images")).toMatchObject([
      { parameters: { pool: "images", dataPool: "bulk-data" } },
      { parameters: { pool: "images" } },
    ]);
  });

  test("refuses an erasure coded pool that RBD cannot use, before it creates a user", async () => {
    await createErasureCoded("bulk");
    await send({ prefix: "osd pool create", pool: "objects", pool_type: "erasure" });
    world.ceph.clearCommands();

    await expect(classesOf("bulk")).rejects.toThrow('name "bulk-metadata" too');
    await expect(classesOf("images", "objects")).rejects.toThrow("allow_ec_overwrites true");
    expect(world.ceph.mutations()).toEqual([]);
  });

  test("tells the kernel to use msgr2 if the mons have no other port", async () => {
    const { monmap } = await quorumStatus(world.ceph.admin());
    const mons = monmap.mons.map((mon) => ({
      ...mon,
      public_addrs: { addrvec: mon.public_addrs.addrvec.filter(({ type }) => type === "v2") },
    }));
    const pools = (await poolDetails(world.ceph.admin())).slice(0, 1);

    expect(
      storageClasses({ ...defaults, monmap: { mons }, pools, filesystem: undefined }),
    ).toMatchObject([{ parameters: { mapOptions: "ms_mode=prefer-crc" } }]);
  });
});
