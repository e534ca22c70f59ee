import { describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../../test/support/csi-definitions.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  CustomResourceDefinition,
  Deployment,
  type Kind,
  Node,
  Pod,
  Secret,
} from "../../../library/kube/index.ts";
import { logIn } from "../../../simceph/state/sim-keys.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephClient } from "../../api/ceph-client/ceph-client.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemMirror } from "../../api/ceph-filesystem-mirror/ceph-filesystem-mirror.ts";
import { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephRBDMirror } from "../../api/ceph-rbd-mirror/ceph-rbd-mirror.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authGetOrCreate, authPendingKey, authRotate } from "../../ceph/commands/auth.ts";

const namespace = "rook-ceph";
const cluster = { namespace, name: "rook-ceph" };
const generation = (keyGeneration: number) =>
  ({ keyRotationPolicy: "KeyGeneration", keyGeneration }) as const;
const image = (version: string) => ({ cephVersion: { image: `quay.io/ceph/ceph:v${version}` } });
const rotation = { security: { cephx: { daemon: generation(2) } } };

const start = (version: string) =>
  createSettledWorld({
    nodes: 1,
    devices: { node1: ["sdb"] },
    spec: {
      ...image(version),
      mon: { count: 1 },
      mgr: { count: 1 },
      dashboard: { enabled: false },
      crashCollector: { disable: true },
    },
  });

async function change(world: TestWorld, spec: CephClusterSpec): Promise<void> {
  await world.kube.mergePatch(CephCluster, cluster, { spec });
  await world.settle();
}

const keys = (world: TestWorld) =>
  new Map([...(world.ceph.state()?.entities ?? [])].map(([entity, { key }]) => [entity, key]));
const typeOf = (world: TestWorld, entity: string) => cephxKeyType(keys(world).get(entity) ?? "");
const allowed = (world: TestWorld) => world.ceph.state()?.monCiphers.get("auth_allowed_ciphers");
const message = async (world: TestWorld) =>
  (await world.conditionOf(CephCluster, cluster.name, "Ready"))?.message;
const templates = async (world: TestWorld) =>
  (await world.kube.list(Deployment, { namespace })).map(({ spec }) => spec?.template);
const csiUsers = (world: TestWorld) =>
  [...keys(world).keys()].filter((entity) => entity.startsWith("client.csi-rbd-node"));

async function installCsi(world: TestWorld): Promise<void> {
  for (const definition of csiDefinitions)
    await world.kube.create(CustomResourceDefinition, definition);
  await world.settle();
}

async function createClient(
  world: TestWorld,
  spec: Partial<CephClient["spec"]> = {},
): Promise<void> {
  const metadata = { namespace, name: "app" };
  await world.kube.create(CephClient, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephClient",
    metadata,
    spec: { caps: { mon: "allow r" }, ...spec },
  });
  await world.settle();
}

describe("keys of daemons", () => {
  test.each([
    ["without the policy", { keyGeneration: 2 }],
    ["for the first generation", generation(1)],
  ])("stay, and no daemon restarts, %s", async (_, daemon) => {
    const world = await start("20.2.4");
    const before = [keys(world), await templates(world)];
    await change(world, { security: { cephx: { daemon } } });
    expect([keys(world), await templates(world)]).toEqual(before);
  });

  test("stay if Rook has rotated them, also after its status is lost", async () => {
    const world = await start("20.2.4");
    const rooks = { keyGeneration: 2, keyCephVersion: "20.2.4-0" };
    const before = keys(world);
    await world.kube.mergePatch(
      CephCluster,
      cluster,
      { status: { cephx: { admin: rooks, mon: rooks, mgr: rooks } } },
      { subresource: "status" },
    );
    await change(world, rotation);
    await world.kube.mergePatch(
      CephCluster,
      cluster,
      { status: { cephx: null } },
      { subresource: "status" },
    );
    await world.settle();

    expect(
      [...keys(world)]
        .filter(([entity, key]) => before.get(entity) !== key)
        .map(([entity]) => entity),
    ).toEqual(["osd.0"]);
    expect((await world.cluster()).status?.cephx).toEqual({
      admin: rooks,
      mon: rooks,
      mgr: rooks,
      osd: rooks,
    });
  });

  test.each([
    ["mgr.a", "rook-ceph-mgr-a"],
    ["mds.myfs-a", "rook-ceph-mds-myfs-a"],
  ])("need no operator once the Deployment has changed: %s does not abort", async (user, name) => {
    const world = await start("20.2.4");
    const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };
    await world.kube.create(CephFilesystem, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephFilesystem",
      metadata: { namespace, name: "myfs" },
      spec: { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } },
    });
    await world.settle();
    const before = keys(world).get(user);
    // as if the operator were killed after each change of a Deployment
    world.ceph.intercept(({ prefix, entity }, when) => {
      if (prefix === "auth commit-pending" && entity === user && when === "before")
        throw new CephError("timedOut", prefix, "no answer");
    });

    await change(world, rotation);

    const pods = await world.kube.list(Pod, { namespace });
    const pod = pods.find(({ metadata }) => metadata.name.startsWith(name));
    expect(pod?.status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect(keys(world).get(user)).not.toBe(before);
  });

  test("of a mgr that is scaled to 0 are committed without a Pod", async () => {
    const world = await start("20.2.4");
    const before = keys(world).get("mgr.a");
    const mgr = { namespace, name: "rook-ceph-mgr-a" };
    await world.kube.mergePatch(Deployment, mgr, { spec: { replicas: 0 } });
    await world.kube.mergePatch(CephCluster, cluster, { spec: rotation });

    await runFor(world, 60, 5);

    expect(keys(world).get("mgr.a")).not.toBe(before);
  });

  test("restart no daemon when the policy is disabled after a rotation", async () => {
    const world = await start("20.2.4");
    await change(world, rotation);
    const before = await templates(world);
    await change(world, { security: { cephx: { daemon: { keyRotationPolicy: "Disabled" } } } });
    expect(await templates(world)).toEqual(before);
  });

  test("of other kinds are replaced too, each with one restart", async () => {
    const world = await start("20.2.4");
    const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };
    const create = (kind: Kind, spec: object) => {
      const object = {
        apiVersion: kind.apiVersion,
        kind: kind.kind,
        metadata: { namespace, name: "one" },
        spec,
      };
      return world.kube.create(kind, object);
    };
    await create(CephObjectStore, {
      metadataPool: pool,
      dataPool: pool,
      gateway: { port: 80, instances: 2 },
    });
    await create(CephBlockPool, { name: ".nfs", ...pool });
    await create(CephNFS, { server: { active: 1 } });
    await create(CephRBDMirror, { count: 1 });
    await create(CephFilesystemMirror, {});
    await world.settle();
    const generations = async () =>
      (await world.kube.list(Deployment, { namespace })).map(
        ({ metadata }) => metadata.generation ?? 0,
      );
    const old = keys(world);
    const before = await generations();
    await change(world, rotation);

    expect(await generations()).toEqual(before.map((each) => each + 1));
    expect(
      [...old].filter(([entity, key]) => keys(world).get(entity) !== key).map(([entity]) => entity),
    ).toEqual(
      expect.arrayContaining([
        "client.rgw.one.a",
        "client.nfs-ganesha.one.a",
        "client.rbd-mirror.a",
        "client.fs-mirror",
      ]),
    );
  });

  test("wait for a version that can rotate them", async () => {
    const world = await start("18.2.7");
    const before = keys(world);
    await change(world, rotation);
    expect(keys(world)).toEqual(before);
    expect(await message(world)).toContain(
      "security.cephx.daemon requests new keys, which requires Ceph 19.2.3",
    );
  });

  test("are aes keys again before Ceph has types, and that of the mons stays", async () => {
    const world = await start("19.2.3");
    const before = keys(world);
    await change(world, rotation);
    expect(
      [...keys(world)]
        .filter(([entity, key]) => before.get(entity) === key)
        .map(([entity]) => entity),
    ).toEqual(["mon."]);
    expect(typeOf(world, "osd.0")).toBe("aes");
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });
});

test("after an update, the status names each owner of old keys until none is left", async () => {
  const world = await start("18.2.7");
  await installCsi(world);
  await createClient(world);
  const foreign = ["client.backup", "client.csi-rbd-node-east", "client.healthchecker-east"];
  for (const user of ["client.bootstrap-osd", ...foreign])
    await authGetOrCreate(world.ceph.admin(), user, { mon: "allow r" });
  await change(world, image("20.2.4"));
  expect(await message(world)).toContain(
    "4 keys of daemons (client.admin, mgr.a, mon. and osd.0) have the insecure type aes: set security.cephx.daemon to {keyRotationPolicy: KeyGeneration, keyGeneration: 2}",
  );

  await world.kube.mergePatch(
    Node,
    { name: "node1" },
    { status: { nodeInfo: { kernelVersion: "6.1.0-18-amd64" } } },
    { subresource: "status" },
  );
  await change(world, {
    security: { cephx: { daemon: generation(2), allowedCiphers: ["aes256k"] } },
  });
  await world.settle();
  const said = (await world.conditionOf(CephCluster, cluster.name, "Progressing"))?.message;
  expect(said).toMatch(
    /4 keys of the CSI drivers \(.*\) have the insecure type aes: aes256k requires Linux 7.0, but node1 runs 6.1.0-18-amd64; if your distribution has added it, follow docs/,
  );
  expect(said).toContain("1 key of CephClients (app) has the insecure type aes");
  expect(said).toMatch(
    /1 key of other users \(client.backup\) [^;]* locks out every client that has the old one/,
  );
  expect(said).toMatch(
    /2 keys of external consumers \(client.csi-rbd-node-east and client.healthchecker-east\) [^;]* do not rotate them/,
  );
  expect(said).toContain("allowedCiphers omits aes, but the mons still accept it");
  expect([typeOf(world, "client.bootstrap-osd"), allowed(world)]).toEqual([
    "aes256k",
    "aes,aes256k",
  ]);

  for (const entity of foreign) await world.ceph.admin().command({ prefix: "auth rm", entity });
  await world.kube.mergePatch(
    CephClient,
    { namespace, name: "app" },
    { spec: { security: { cephx: generation(2) } } },
  );
  await change(world, { security: { cephx: { csi: { ...generation(1), keyType: "aes256k" } } } });
  expect(allowed(world)).toBe("aes,aes256k");
  await world.clock.advance(3 * 3_600_000);
  await world.settle();
  expect(allowed(world)).toBe("aes256k");
});

test("CSI users get a new generation for a number or a type, and keep as many earlier ones as the spec says", async () => {
  const world = await start("20.2.4");
  await installCsi(world);
  await change(world, { security: { cephx: { csi: { ...generation(1), keyType: "aes" } } } });
  expect(csiUsers(world)).toEqual(["client.csi-rbd-node"]);
  await change(world, {
    security: { cephx: { csi: { ...generation(5), keepPriorKeyCountMax: 1 } } },
  });
  expect(csiUsers(world)).toEqual(["client.csi-rbd-node", "client.csi-rbd-node.5"]);
  await change(world, { security: { cephx: { csi: { keyType: "aes256k" } } } });

  expect(csiUsers(world)).toEqual(["client.csi-rbd-node.5", "client.csi-rbd-node.6"]);
  expect(
    (await world.kube.get(Secret, { namespace, name: "rook-csi-rbd-node" }))?.data?.["userID"],
  ).toBe(btoa("csi-rbd-node.6"));
  expect((await world.cluster()).status?.cephx?.csi).toEqual({
    keyGeneration: 6,
    keyType: "aes256k",
    priorKeyCount: 1,
  });
});

test("a CephClient and the mirrors' peers get a weaker type only with a higher generation", async () => {
  const world = await start("20.2.4");
  const users = ["client.app", "client.rbd-mirror-peer"];
  await change(world, { security: { cephx: { allowedCiphers: ["aes", "aes256k"] } } });
  await createClient(world);
  await authGetOrCreate(world.ceph.admin(), "client.rbd-mirror-peer", { mon: "allow r" });
  const askForAes = async (keyGeneration: number) => {
    const cephx = { ...generation(keyGeneration), keyType: "aes" } as const;
    const spec = { security: { cephx } };
    await world.kube.mergePatch(CephClient, { namespace, name: "app" }, { spec });
    await change(world, { security: { cephx: { rbdMirrorPeer: cephx } } });
  };

  await askForAes(1);
  expect(users.map((user) => typeOf(world, user))).toEqual(["aes256k", "aes256k"]);
  const remark = "keyType is aes, but the keys keep the stronger type aes256k";
  expect(await message(world)).toContain(`rbdMirrorPeer.${remark}`);
  expect((await world.conditionOf(CephClient, "app", "Ready"))?.message).toContain(remark);

  await askForAes(2);
  expect(users.map((user) => typeOf(world, user))).toEqual(["aes", "aes"]);
});

test("aes stays allowed for the first CSI users, although Ceph refuses to create them for some seconds", async () => {
  const world = await start("20.2.4");
  await change(world, rotation);
  const end = world.ceph.intercept(({ prefix }, when) => {
    if (prefix === "auth get-or-create" && when === "before")
      throw new CephError("EINVAL", prefix, "insecure key type not allowed");
  });
  for (const definition of csiDefinitions)
    await world.kube.create(CustomResourceDefinition, definition);
  await world.reconcile(cluster);
  expect(await message(world)).toContain("insecure key type not allowed");
  expect(await world.condition("Progressing")).toMatchObject({ reason: "CreatingCSIKeys" });
  expect(allowed(world)).toBe("aes,aes256k");
  end();
  await world.settle();
  expect(typeOf(world, "client.csi-rbd-node")).toBe("aes");
});

test("a status that is ahead of an interrupted rotation does not pass for Rook's", async () => {
  const world = await start("20.2.4");
  const pending = await authPendingKey(world.ceph.admin(), "mgr.a");
  await world.kube.mergePatch(
    CephCluster,
    cluster,
    { status: { cephx: { mgr: { keyGeneration: 2 } } } },
    { subresource: "status" },
  );
  await change(world, rotation);
  expect(keys(world).get("mgr.a")).toBe(pending);
});

describe("an admin key that Ceph refuses", () => {
  /** As if the operator were killed after its first command, and an outdated script tried to log in. */
  async function loseAdminKey(spec: CephClusterSpec): Promise<TestWorld> {
    const world = await start("20.2.4");
    await world.kube.mergePatch(CephCluster, cluster, { spec });
    await authPendingKey(world.ceph.admin(), "client.admin");
    const state = world.ceph.state();
    expect(state && logIn(state, "client.admin", "outdated")).toBe(false);
    await runFor(world, 120, 5);
    return world;
  }

  test("is read from Ceph if a failed login has ended it during its rotation", async () => {
    const world = await loseAdminKey(rotation);

    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect((await world.cluster()).status?.cephx?.admin?.keyGeneration).toBe(2);
  });

  test("is left to a user if no rotation is due", async () => {
    const world = await loseAdminKey({ security: { cephx: { daemon: generation(1) } } });

    expect(await world.condition("Ready")).toMatchObject({ reason: "CephUnreachable" });
  });
});

test("the Secret gets the mons' key that a second operator has rotated once more", async () => {
  const world = await start("20.2.4");
  await change(world, rotation);
  const key = await authRotate(world.ceph.admin(), "mon.", "aes256k");
  await change(world, { labels: { mgr: { team: "storage" } } });
  const secret = await world.kube.get(Secret, { namespace, name: "rook-ceph-mon" });
  expect([atob(secret?.data?.["mon-secret"] ?? ""), keys(world).get("mon.")]).toEqual([key, key]);
});

test("a CephClient that is created with a generation keeps its first key, also without its Secret and status", async () => {
  const world = await start("20.2.4");
  await createClient(world, { security: { cephx: generation(3) } });
  const first = keys(world).get("client.app");
  await world.kube.delete(Secret, { namespace, name: "rook-ceph-client-app" });
  await world.kube.mergePatch(
    CephClient,
    { namespace, name: "app" },
    { status: { cephx: null } },
    { subresource: "status" },
  );
  await world.settle();

  expect(keys(world).get("client.app")).toBe(first);
  expect((await world.kube.get(CephClient, { namespace, name: "app" }))?.status?.cephx).toEqual({
    keyGeneration: 3,
    keyType: "aes256k",
  });
  expect(world.ceph.commands().filter(({ prefix }) => prefix === "auth rotate")).toEqual([]);
});
