import { beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../test/support/test-world.ts";
import type { Kube } from "../../../library/kube/index.ts";
import { Deployment, PodDisruptionBudget, Secret } from "../../../library/kube/kinds.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import type { CephCommand } from "../../ceph/ceph.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { createReconciler } from "../../reconciler/create-reconciler.ts";
import { filesystemKind } from "./kind.ts";

const namespace = "rook-ceph";
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const key = { namespace, name: "myfs" };

const filesystemOf = (
  spec: Partial<CephFilesystem["spec"]> = {},
  name = "myfs",
): CephFilesystem => ({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephFilesystem",
  metadata: { name, namespace },
  spec: {
    metadataPool: { replicated: { size: 3 } },
    dataPools: [{ name: "replicated", replicated: { size: 3 } }],
    metadataServer: { activeCount: 1, activeStandby: true },
    ...spec,
  },
});

/** Worlds in which the tests start: an idle cluster, and one with a file system. */
let bare: TestWorldState;
let served: TestWorldState;

beforeAll(async () => {
  const first = await createTestWorld({ devices });
  await first.settle();
  bare = first.save();
  await first.kube.create(CephFilesystem, filesystemOf());
  await first.settle();
  served = first.save();
});

let world: TestWorld;
const filesystem = (name = "myfs") => world.ceph.state()?.fsMap.filesystems.get(name);
/** `myfs-a 0 active`, sorted. */
const mdss = () =>
  world.ceph
    .state()
    ?.fsMap.mdss.map(({ name, rank, state }) => `${name} ${rank} ${state}`)
    .sort();
const pools = () => world.ceph.state()?.pools.map(({ pool_name }) => pool_name);
const ready = () => world.conditionOf(CephFilesystem, "myfs", "Ready");
const change = (spec: object) => world.kube.mergePatch(CephFilesystem, key, { spec });

describe("a CephFilesystem", () => {
  beforeEach(async () => {
    world = await createTestWorld({ devices, from: served });
  });

  test("has pools, a file system on them, an active and a standby-replay MDS, and the group csi", async () => {
    expect(await ready()).toMatchObject({ status: "True", reason: "ReconcileSucceeded" });
    expect(pools()).toEqual([".mgr", "myfs-metadata", "myfs-replicated"]);
    expect(mdss()).toEqual(["myfs-a 0 active", "myfs-b 0 standby-replay"]);
    expect([...(filesystem()?.groups.keys() ?? [])]).toEqual(["csi"]);
    const { status, metadata } = (await world.kube.get(CephFilesystem, key)) ?? {};
    expect(status).toMatchObject({
      phase: "Ready",
      observedGeneration: 1,
      info: { id: "1", active: "myfs-a", standby: "myfs-b" },
    });
    expect(metadata?.finalizers).toEqual(["cephfilesystem.ceph.rook.io"]);
  });

  test.each(["my.fs", `fs-${"x".repeat(50)}`])(
    "can have a name that is not valid for a volume of a Pod: %s",
    async (name) => {
      await world.kube.create(CephFilesystem, filesystemOf({}, name));
      await world.settle();

      expect(await world.conditionOf(CephFilesystem, name, "Ready")).toMatchObject({
        status: "True",
      });
      expect(mdss()).toEqual(
        expect.arrayContaining([`${name}-a 0 active`, `${name}-b 0 standby-replay`]),
      );
    },
  );

  test("creates a key for each MDS, and sets its file system", async () => {
    const state = world.ceph.state();
    expect(state?.entities.get("mds.myfs-a")?.caps).toEqual({
      mds: "allow",
      mon: "allow profile mds",
      osd: "allow *",
    });
    const secret = await world.kube.get(Secret, {
      namespace,
      name: "rook-ceph-mds-myfs-a-keyring",
    });
    expect(Buffer.from(secret?.data?.["keyring"] ?? "", "base64").toString()).toContain(
      state?.entities.get("mds.myfs-a")?.key,
    );
    expect(state?.config.get("mds.myfs-a//mds_join_fs")?.value).toBe("myfs");
  });

  test("has a PodDisruptionBudget that keeps an MDS for each rank", async () => {
    const budget = await world.kube.get(PodDisruptionBudget, {
      namespace,
      name: "rook-ceph-mds-myfs",
    });
    expect(budget?.spec).toEqual({
      minAvailable: 1,
      selector: { matchLabels: { rook_file_system: "myfs" } },
      unhealthyPodEvictionPolicy: "AlwaysAllow",
    });
  });

  test("gets another data pool, and keeps one that was removed from the spec", async () => {
    await change({
      dataPools: [{ name: "replicated", replicated: { size: 3 } }, { replicated: { size: 2 } }],
    });
    await world.settle();
    expect(pools()).toContain("myfs-data1");
    expect(filesystem()?.dataPools).toHaveLength(2);

    await change({ dataPools: [{ name: "replicated", replicated: { size: 3 } }] });
    await world.settle();
    expect(filesystem()?.dataPools).toHaveLength(2);
    expect((await ready())?.message).toMatch(
      /data pools that are not in the spec stay: myfs-[a-z0-9]+; to manage them/,
    );
  });

  test("sets the cache memory limit of the MDSs", async () => {
    await change({
      metadataServer: { resources: { limits: { memory: "4Gi" }, requests: { memory: "2Gi" } } },
    });
    await world.settle();

    expect(world.ceph.state()?.config.get("mds.myfs-b//mds_cache_memory_limit")?.value).toBe(
      String(2 * 1024 ** 3),
    );
    const deployment = await world.kube.get(Deployment, {
      namespace,
      name: "rook-ceph-mds-myfs-b",
    });
    expect(deployment?.spec?.template.spec?.containers[0]?.resources?.limits).toEqual({
      memory: "4Gi",
    });
    expect(await ready()).toMatchObject({ status: "True" });
  });

  test("adds ranks with their standby-replay MDSs, and stops ranks before it removes their MDSs", async () => {
    await change({ metadataServer: { activeCount: 2 } });
    await world.settle();
    expect(
      mdss()
        ?.map((mds) => mds.split(" ").slice(1).join(" "))
        .sort(),
    ).toEqual(["0 active", "0 standby-replay", "1 active", "1 standby-replay"]);
    expect(await ready()).toMatchObject({ status: "True" });

    world.ceph.clearCommands();
    await change({ metadataServer: { activeCount: 1 } });
    await world.settle();
    expect(filesystem()?.ranks.size).toBe(1);
    expect(mdss()?.map((mds) => mds.split(" ")[0])).toEqual(["myfs-a", "myfs-b"]);
    expect(await world.names(Deployment)).not.toContain("rook-ceph-mds-myfs-c");
    expect(await world.names(Secret)).not.toContain("rook-ceph-mds-myfs-d-keyring");
    expect(
      [...(world.ceph.state()?.entities.keys() ?? [])].filter((entity) =>
        entity.startsWith("mds."),
      ),
    ).toEqual(["mds.myfs-a", "mds.myfs-b"]);
    expect(
      [...(world.ceph.state()?.config.values() ?? [])].filter(({ section }) =>
        /mds.myfs-[cd]/.test(section),
      ),
    ).toEqual([]);
    expect(await ready()).toMatchObject({ status: "True" });
  });

  test("keeps its ranks and MDSs while the cache is behind the API server", async () => {
    await change({ metadataServer: { activeCount: 2 } });
    const before = mdss();
    const older = await world.kube.get(CephFilesystem, key);
    await change({ metadataServer: { activeCount: 1 } });
    const { kube, dependencies } = world;
    const get: Kube["get"] = async (kind, request) => {
      const now = await kube.get(kind, request);
      return now !== undefined && kind.kind === CephFilesystem.kind
        ? Object.assign(structuredClone(now), older)
        : now;
    };
    const reconciler = createReconciler(filesystemKind, {
      ...dependencies,
      kube: { ...kube, get },
      live: kube,
    });
    world.ceph.clearCommands();
    kube.clearWrites();

    // the pass stops before its first change, and writes no status; the newer spec triggers the
    // next one
    expect(await reconciler.reconcile(key, new AbortController().signal)).toEqual({});
    expect(kube.writes()).toEqual([]);

    expect(world.ceph.mutations().filter(({ prefix }) => prefix === "fs set")).toEqual([]);
    expect(kube.writes().filter(({ kind }) => kind === "Deployment")).toEqual([]);
    await world.settle();
    expect(mdss()).toEqual(before);
  });

  test("has no standbys if the spec asks for none", async () => {
    await change({ metadataServer: { activeStandby: false } });
    await world.settle();

    expect(mdss()).toHaveLength(1);
    expect(filesystem()).toMatchObject({ allowStandbyReplay: false, standbyCountWanted: 0 });
    expect(await ready()).toMatchObject({ status: "True" });
    expect(await world.names(PodDisruptionBudget)).not.toContain("rook-ceph-mds-myfs");

    await change({ metadataServer: { activeStandby: true } });
    await world.settle();
    expect(mdss()).toHaveLength(2);
  });

  test("reports how a user has taken it offline", async () => {
    await world.ceph.admin().command({ prefix: "fs fail", fs_name: "myfs" });
    await world.settle();
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "FilesystemFailed",
      message: expect.stringContaining("ceph fs set myfs joinable true"),
    });

    await world.ceph
      .admin()
      .command({ prefix: "fs set", fs_name: "myfs", var: "joinable", val: "true" });
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
  });

  test("stops no MDS for a placement that no node matches, and names the field", async () => {
    await change({
      metadataServer: {
        placement: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [
                {
                  matchExpressions: [
                    { key: "kubernetes.io/hostname", operator: "In", values: ["nowhere"] },
                  ],
                },
              ],
            },
          },
        },
      },
    });
    await world.settle();
    const { status, reason, message } = (await ready()) ?? {};
    expect([status, reason]).toEqual(["False", "UpdatingMDSs"]);
    expect(message).toMatch(
      /is not updated, because no node could run its new Pod: .* does not match metadataServer\.placement\.nodeAffinity/,
    );
    expect(mdss()).toHaveLength(2);

    await change({ metadataServer: { placement: null } });
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
  });

  test("adds ranks while it is new, but stops none, while an MDS has a health warning", async () => {
    world.ceph.setHealth("MDS_TRIM", {
      severity: "HEALTH_WARN",
      message: "1 MDSs behind on trimming",
    });
    await change({ metadataServer: { activeCount: 2 } });
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });

    await change({ metadataServer: { activeCount: 1 } });
    await world.settle();
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "ScalingMDSs",
      message: expect.stringMatching(/Ceph refuses to set max_mds to 1: .*--yes-i-really-mean-it/),
    });
    expect(filesystem()?.ranks.size).toBe(2);

    world.ceph.setHealth("MDS_TRIM", undefined);
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
  });

  test("is not changed while it is down or has failed", async () => {
    for (const [taken, back] of [
      ["down", "down false"],
      ["joinable", "joinable true"],
    ] as const) {
      await world.ceph
        .admin()
        .command({ prefix: "fs set", fs_name: "myfs", var: taken, val: String(taken === "down") });
      world.ceph.clearCommands();
      await change({ metadataServer: { activeCount: 2 } });
      await world.settle();
      expect(await ready()).toMatchObject({
        reason: "FilesystemFailed",
        message: expect.stringContaining(`ceph fs set myfs ${back}`),
      });
      expect(world.ceph.mutations().filter(({ prefix }) => prefix === "fs set")).toEqual([]);

      const [setting = "", val = ""] = back.split(" ");
      await change({ metadataServer: { activeCount: 1 } });
      await world.ceph.admin().command({ prefix: "fs set", fs_name: "myfs", var: setting, val });
      await world.settle();
      expect(await ready()).toMatchObject({ status: "True" });
    }
  });

  test("blocks its deletion while it contains subvolumes, and lists them", async () => {
    await world.ceph.admin().command({
      prefix: "fs subvolume create",
      vol_name: "myfs",
      sub_name: "pvc-1",
      group_name: "csi",
    });
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect(await world.conditionOf(CephFilesystem, "myfs", "DeletionIsBlocked")).toMatchObject({
      status: "True",
      reason: "ObjectHasDependents",
      message:
        'CephFilesystem "rook-ceph/myfs" will not be deleted until all dependents are removed: subvolumes in group csi: [pvc-1] (1)',
    });
    expect(filesystem()).toBeDefined();

    await world.ceph.admin().command({
      prefix: "fs subvolume rm",
      vol_name: "myfs",
      sub_name: "pvc-1",
      group_name: "csi",
    });
    await world.settle();
    expect(await world.kube.get(CephFilesystem, key)).toBeUndefined();
    expect(filesystem()).toBeUndefined();
    expect(pools()).toEqual([".mgr"]);
    expect((await world.names(Deployment)).filter((name) => name.includes("mds"))).toEqual([]);
    expect(
      [...(world.ceph.state()?.entities.keys() ?? [])].filter((entity) =>
        entity.startsWith("mds."),
      ),
    ).toEqual([]);
  });

  test("blocks its deletion while it contains files outside of subvolumes", async () => {
    world.ceph.setObject("myfs-replicated", "10000000000.00000000", []);
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect(await ready()).toMatchObject({
      message: expect.stringMatching(
        /removed: objects of files in pool myfs-replicated: 1; .* run ceph osd pool scrub myfs-replicated$/,
      ),
    });

    await world.kube.mergePatch(CephFilesystem, key, {
      metadata: { annotations: { "rook.io/force-deletion": "true" } },
    });
    await world.settle();
    expect([filesystem(), pools()]).toEqual([undefined, [".mgr"]]);
  });

  test.each(["Background", "Foreground"] as const)(
    "keeps serving while its deletion is blocked (%s)",
    async (propagationPolicy) => {
      await change({ metadataServer: { activeCount: 2 } });
      await world.settle();
      filesystem()?.groups.get("csi")?.subvolumes.add("pvc-1");
      await world.kube.delete(CephFilesystem, key, { propagationPolicy });
      await world.settle();
      await world.kube.delete(Deployment, { namespace, name: "rook-ceph-mds-myfs-a" });
      await world.settle();

      expect(filesystem()?.ranks.size).toBe(2);
      expect(await world.names(Deployment)).toContain("rook-ceph-mds-myfs-a");
    },
  );

  test("serves again after a foreground deletion, although Kubernetes cannot finish deleting one MDS", async () => {
    filesystem()?.groups.get("csi")?.subvolumes.add("pvc-1");
    const held = { metadata: { finalizers: ["example.com/dead-node"] } };
    await world.kube.mergePatch(Deployment, { namespace, name: "rook-ceph-mds-myfs-a" }, held);

    await world.kube.delete(CephFilesystem, key, { propagationPolicy: "Foreground" });
    await world.clock.advance(60_000);
    await world.settle();

    const deployments = await world.kube.list(Deployment, { labels: { app: "rook-ceph-mds" } });
    expect(deployments.filter(({ metadata }) => !metadata.deletionTimestamp)).toHaveLength(1);
    expect(filesystem()?.ranks.size).toBe(1);
  });

  test.each<[string, CephCommand]>([
    ["failed", { prefix: "fs fail", fs_name: "myfs", yes_i_really_mean_it: true }],
    ["down", { prefix: "fs set", fs_name: "myfs", var: "down", val: "true" }],
  ])(
    "keeps its subvolumes if it is %s when it is deleted, until the user forces the deletion",
    async (_what, command) => {
      await world.ceph.admin().command({
        prefix: "fs subvolume create",
        vol_name: "myfs",
        sub_name: "pvc-1",
        group_name: "csi",
      });
      await world.kube.delete(CephFilesystem, key);
      await world.settle();
      await world.ceph.admin().command(command);
      await world.settle();
      expect(await ready()).toMatchObject({
        status: "False",
        reason: "SubvolumesUnknown",
        message: expect.stringMatching(
          /ceph fs set myfs (joinable true|down false).*rook\.io\/force-deletion: "true"/,
        ),
      });
      expect([...(filesystem()?.groups.get("csi")?.subvolumes ?? [])]).toEqual(["pvc-1"]);

      await world.kube.mergePatch(CephFilesystem, key, {
        metadata: { annotations: { "rook.io/force-deletion": "true" } },
      });
      await world.settle();
      expect(await world.kube.get(CephFilesystem, key)).toBeUndefined();
      expect([filesystem(), pools()]).toEqual([undefined, [".mgr"]]);
    },
  );

  test("continues a deletion that was interrupted after the file system was failed", async () => {
    const stop = world.ceph.intercept(({ prefix }, when) => {
      if (prefix === "fs rm" && when === "before")
        throw new CephError("EIO", prefix, "the operator ends here");
    });
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect(filesystem()).toMatchObject({ joinable: false });

    stop();
    await world.settle();
    expect(await world.kube.get(CephFilesystem, key)).toBeUndefined();
    expect(filesystem()).toBeUndefined();
  });

  test("is updated to another Ceph version after the other daemons, with a single rank meanwhile", async () => {
    await change({ metadataServer: { activeCount: 2 } });
    await world.settle();
    world.ceph.clearCommands();
    const mixed = new Set<string>();
    const stop = world.ceph.intercept(() => {
      const members =
        world.ceph.state()?.fsMap.mdss.filter((mds) => mds.filesystem === "myfs") ?? [];
      if (new Set(members.map(({ version }) => version)).size > 1)
        mixed.add(
          members
            .map(({ name, version, rank, state }) => `${name} ${version} ${rank} ${state}`)
            .join(", "),
        );
    });
    await world.kube.mergePatch(
      CephCluster,
      { namespace, name: "rook-ceph" },
      { spec: { cephVersion: { image: "quay.io/ceph/ceph:v20.2.5" } } },
    );
    // passes also run while an MDS is terminating
    const areAt = (wanted: string) =>
      world.ceph.state()?.fsMap.mdss.every(({ version }) => version === wanted) === true;
    for (let pass = 0; pass < 400 && !areAt("20.2.5"); pass += 1) {
      await world.reconcile({ namespace, name: "rook-ceph" });
      await world.reconcileOthers();
      await world.clock.advance(areAt("20.2.4") ? 1000 : 200);
    }
    await world.settle();

    stop();
    expect([...mixed]).toEqual([]);
    expect(world.ceph.state()?.fsMap.mdss.map(({ version }) => version)).toEqual([
      "20.2.5",
      "20.2.5",
      "20.2.5",
      "20.2.5",
    ]);
    const settings = world.ceph
      .mutations()
      .filter(({ prefix }) => prefix === "fs set")
      .map(({ var: name, val }) => `${String(name)} ${String(val)}`);
    expect(settings).toEqual([
      "allow_standby_replay false",
      "max_mds 1",
      "allow_standby_replay true",
      "max_mds 2",
    ]);
    expect(await ready()).toMatchObject({ status: "True" });
  });
});

describe("a new CephFilesystem", () => {
  /** Creates a file system with data, and deletes its CephFilesystem. */
  const leaveBehind = async () => {
    await world.kube.create(CephFilesystem, filesystemOf({ preserveFilesystemOnDelete: true }));
    await world.settle();
    await world.ceph
      .admin()
      .command({ prefix: "fs subvolume create", vol_name: "myfs", sub_name: "kept" });
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
  };

  beforeEach(async () => {
    world = await createTestWorld({ devices, from: bare });
  });

  test("leaves no key in Ceph for an MDS that was wanted only briefly", async () => {
    const keys = () =>
      [...(world.ceph.state()?.entities.keys() ?? [])]
        .filter((entity) => entity.startsWith("mds."))
        .sort();
    await world.kube.create(
      CephFilesystem,
      filesystemOf({ metadataServer: { activeCount: 1, activeStandby: false } }),
    );
    await world.settle();
    const stop = world.ceph.intercept(({ prefix }, when) => {
      if (prefix === "config set" && when === "before")
        throw new CephError("EIO", prefix, "no answer");
    });
    await world.kube.mergePatch(CephFilesystem, key, {
      spec: { metadataServer: { activeStandby: true } },
    });
    await world.settle();
    expect(keys()).toEqual(["mds.myfs-a", "mds.myfs-b"]);

    stop();
    await world.kube.mergePatch(CephFilesystem, key, {
      spec: { metadataServer: { activeStandby: false } },
    });
    await world.settle();
    expect(keys()).toEqual(["mds.myfs-a"]);
  });

  test("reports invalid fields of its spec", async () => {
    await world.kube.create(
      CephFilesystem,
      filesystemOf({ dataPools: [{ erasureCoded: { dataChunks: 2, codingChunks: 1 } }] }),
    );
    await world.settle();
    expect(await ready()).toMatchObject({
      reason: "InvalidSpec",
      message: expect.stringContaining("spec.dataPools[0].erasureCoded"),
    });
  });

  test("reports that Ceph refuses to create a file system on pools with data", async () => {
    await world.kube.create(CephFilesystem, filesystemOf({ preservePoolsOnDelete: true }));
    await world.settle();
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect(pools()).toEqual(expect.arrayContaining(["myfs-metadata", "myfs-replicated"]));

    await world.kube.create(CephFilesystem, filesystemOf());
    await world.settle();
    expect(await ready()).toMatchObject({
      status: "False",
      reason: "FilesystemRefused",
      message: expect.stringContaining("has the metadata of an earlier file system"),
    });
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect(pools()).not.toContain("myfs-metadata");
  });

  test("is served again by the next CephFilesystem with its name if it was preserved", async () => {
    await leaveBehind();
    expect(await world.kube.get(CephFilesystem, key)).toBeUndefined();
    expect(mdss()).toEqual([]);

    await world.kube.create(CephFilesystem, filesystemOf({ preserveFilesystemOnDelete: true }));
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
    expect([...(filesystem()?.subvolumes ?? [])]).toEqual(["kept"]);
  });

  test("is adopted unchanged if the spec has no data pools", async () => {
    await leaveBehind();
    world.ceph.clearCommands();
    await world.kube.create(CephFilesystem, filesystemOf({ dataPools: [] }));
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
    // the operator does not remove what it did not create
    await world.kube.delete(CephFilesystem, key);
    await world.settle();
    expect([...(filesystem()?.subvolumes ?? [])]).toEqual(["kept"]);
    expect(pools()).toEqual(expect.arrayContaining(["myfs-metadata", "myfs-replicated"]));
    await world.kube.create(
      CephFilesystem,
      filesystemOf({ dataPools: [], preserveFilesystemOnDelete: true }),
    );
    await world.settle();
    expect(await ready()).toMatchObject({ status: "True" });
    expect(mdss()).toEqual(["myfs-a 0 active", "myfs-b 0 standby-replay"]);
    expect(world.ceph.mutations().filter(({ prefix }) => prefix.startsWith("osd pool"))).toEqual(
      [],
    );
  });
});
