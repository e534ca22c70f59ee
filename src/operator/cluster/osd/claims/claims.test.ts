import { describe, expect, test } from "@jest/globals";
import {
  claimTemplate,
  type GivenSet,
  isReady,
  namespace,
  osdDeployments,
  osdWorld,
  patchSpec,
  placedOsds,
  readiness,
  withSet,
} from "../../../../../test/support/osd-world.ts";
import type { TestWorld } from "../../../../../test/support/test-world.ts";
import {
  CronJob,
  Deployment,
  Job,
  Node,
  PersistentVolumeClaim,
  Pod,
  Secret,
} from "../../../../library/kube/kinds.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";

const nodes = ["", "", ""];
const start = (set: Partial<GivenSet> = {}, more = {}) => osdWorld(nodes, withSet(set), more);
const change = (world: TestWorld, set: Partial<GivenSet>) =>
  patchSpec(world, { storage: withSet(set) });
const claims = (world: TestWorld) => world.kube.list(PersistentVolumeClaim, { namespace });
const claimIds = async (world: TestWorld) =>
  (await claims(world)).map(({ metadata }) => metadata.labels?.["ceph.rook.io/DeviceSetPVCId"]);
const passphrases = async (world: TestWorld) =>
  (await world.names(Secret)).filter((name) => name.includes("encryption-key"));
const podSpecs = async (world: TestWorld) =>
  (await osdDeployments(world)).map(({ spec }) => spec?.template.spec);
const three = ["data", "metadata", "wal"].map((name) => claimTemplate(name));

describe("a device set", () => {
  test("gets claims with Rook's labels, an OSD on each, and keeps no Job", async () => {
    const world = await start();

    expect(await readiness(world)).toMatch(isReady);
    expect(await claimIds(world)).toEqual(["set1-data-0", "set1-data-1", "set1-data-2"]);
    expect((await placedOsds(world)).map((osd) => osd.claims?.names.data ?? "").sort()).toEqual(
      await world.names(PersistentVolumeClaim),
    );
    expect((await world.names(Job)).filter((name) => name.includes("prepare"))).toEqual([]);
  });

  test("a change restarts no OSD whose Pod keeps a deleted claim, and reaches the others", async () => {
    const world = await start();
    const [name = ""] = await world.names(PersistentVolumeClaim);
    await world.kube.delete(PersistentVolumeClaim, { namespace, name });

    await change(world, { resources: { requests: { cpu: "100m" } } });

    expect(await world.names(PersistentVolumeClaim)).toContain(name);
    expect(
      (await podSpecs(world)).filter(
        (spec) => spec?.containers[0]?.resources?.requests?.["cpu"] === "100m",
      ),
    ).toHaveLength(2);
    expect(await readiness(world)).toContain(`only its Pod keeps the deleted PVC ${name}`);
  });

  test("does not excuse a device that the spec names and the nodes of its OSDs lack", async () => {
    const world = await osdWorld([""], withSet({ count: 1 }));

    await patchSpec(world, { storage: { nodes: [{ name: "node1", devices: [{ name: "sdx" }] }] } });

    expect(await readiness(world)).toMatch(/DevicesRefused.*sdx does not exist/);
  });

  test("pins an OSD to the node of its Job, unless it is portable", async () => {
    const [pinned] = await podSpecs(await start());
    const world = await start({ portable: true });
    const [osd] = await placedOsds(world);

    expect(pinned?.nodeSelector).toEqual({
      "kubernetes.io/hostname": expect.stringMatching(/^node\d$/),
    });
    expect((await podSpecs(world))[0]?.nodeSelector).toBeUndefined();
    expect(osd?.crushLocation).toContain(`host=${osd?.claims?.names.data}`);
  });

  test("a portable OSD stays in the zone in which it was created, within the set's placement", async () => {
    const world = await osdWorld(nodes, {});
    for (const name of await world.names(Node))
      await world.kube.mergePatch(
        Node,
        { name },
        { metadata: { labels: { "topology.kubernetes.io/zone": "a", role: "storage" } } },
      );
    const role = { key: "role", operator: "Exists" };
    const nodeAffinity = {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: [role] }],
      },
    };
    await change(world, { count: 1, portable: true, placement: { nodeAffinity } });
    const [spec] = await podSpecs(world);

    expect(
      spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
        ?.nodeSelectorTerms,
    ).toEqual([
      {
        matchExpressions: [
          role,
          { key: "topology.kubernetes.io/zone", operator: "In", values: ["a"] },
        ],
      },
    ]);
    expect((await placedOsds(world))[0]?.crushLocation).toContain("zone=a");
  });

  test("a portable OSD goes on elsewhere when its node is deleted", async () => {
    const world = await start({ portable: true });
    const pods = await world.kube.list(Pod, { namespace });
    const ofMon = pods.find(({ metadata }) => metadata.labels?.["app"] === "rook-ceph-mon")?.spec
      ?.nodeName;
    const name =
      pods.find(
        ({ metadata, spec }) =>
          metadata.labels?.["app"] === "rook-ceph-osd" && spec?.nodeName !== ofMon,
      )?.spec?.nodeName ?? "";
    const before = await placedOsds(world);
    await world.kube.delete(Node, { name });
    await world.clock.advance(120_000);
    await world.settle();

    expect(await readiness(world)).toMatch(isReady);
    expect(await placedOsds(world)).toEqual(before);
  });

  test("has its class, resources, scheduler and tuning", async () => {
    const volumeClaimTemplates = [
      claimTemplate("data", "10Gi", { crushDeviceClass: "nvme", crushPrimaryAffinity: "0" }),
    ];
    const resources = { requests: { memory: "2Gi" } };
    const world = await start({
      count: 1,
      volumeClaimTemplates,
      resources,
      tuneDeviceClass: true,
      schedulerName: "default-scheduler",
    });
    const [spec] = await podSpecs(world);

    expect(world.ceph.state()?.osds.get(0)).toMatchObject({
      deviceClass: "nvme",
      primaryAffinity: 0,
    });
    expect(spec).toMatchObject({ schedulerName: "default-scheduler", containers: [{ resources }] });
    expect(spec?.containers[0]?.args).toContain("--osd-recovery-sleep=0.1");
  });

  test("grows with its count, and loses nothing with a lower one or without the set", async () => {
    const world = await start();
    await change(world, { count: 4 });
    await change(world, { count: 1 });
    await patchSpec(world, { storage: { storageClassDeviceSets: null } });

    expect(await claims(world)).toHaveLength(4);
    expect(await placedOsds(world)).toHaveLength(4);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("enlarges its claims, and then its OSDs", async () => {
    const world = await start();
    const sizes = () =>
      [...(world.ceph.state()?.osds.values() ?? [])].map(({ sizeKib }) => sizeKib / 2 ** 20);
    const before = sizes();
    await change(world, { volumeClaimTemplates: [claimTemplate("data", "15Gi")] });
    await world.clock.advance(60_000);
    await world.settle();

    expect(sizes()).toEqual(before.map((size) => size + 5));
  });

  test("finds an OSD without a Deployment again, with only the volumes that it has", async () => {
    const world = await start({ count: 1, volumeClaimTemplates: three.slice(0, 2) });
    const before = await placedOsds(world);
    await change(world, { count: 1, volumeClaimTemplates: three });
    await world.kube.delete(Deployment, { namespace, name: "rook-ceph-osd-0" });
    await world.settle();

    expect(Object.keys(before[0]?.claims?.names ?? {}).sort()).toEqual(["data", "metadata"]);
    expect((await placedOsds(world)).map(({ uuid, claims: own }) => [uuid, own?.names])).toEqual([
      [before[0]?.uuid, before[0]?.claims?.names],
    ]);
  });

  test("gives an OSD that has lost its claim no empty one", async () => {
    const world = await start();
    const [osd] = await placedOsds(world);
    await world.kube.delete(PersistentVolumeClaim, {
      namespace,
      name: osd?.claims?.names.data ?? "",
    });
    for (const name of await world.names(Pod))
      if (name.startsWith("rook-ceph-osd-0")) await world.kube.delete(Pod, { namespace, name });
    await world.settle();

    expect(await claims(world)).toHaveLength(2);
    expect(await readiness(world)).toContain(
      `persistentvolumeclaim "${osd?.claims?.names.data}" not found`,
    );
  });

  test("says why a claim gets no OSD", async () => {
    const missing = {
      ...claimTemplate("data"),
      spec: { ...claimTemplate("data").spec, storageClassName: "missing" },
    };

    expect(await readiness(await start({ count: 1, volumeClaimTemplates: [missing] }))).toContain(
      "unbound immediate PersistentVolumeClaims",
    );
    expect(
      await readiness(
        await start({ count: 1, volumeClaimTemplates: [claimTemplate("data", "1Gi")] }),
      ),
    ).toMatch(/^DevicesRefused: .*PersistentVolumeClaim set1-data-0\w{5} is too small: 1.0 GiB/);
  });

  test("whose node is gone is told to delete the Deployment, after which its OSD starts elsewhere", async () => {
    const world = await osdWorld([...nodes, ""], withSet());
    const [mon] = await world.kube.list(Pod, { namespace, labels: { app: "rook-ceph-mon" } });
    const { id, hostname = "" } =
      (await placedOsds(world)).find((osd) => osd.hostname !== mon?.spec?.nodeName) ?? {};
    await world.kube.delete(Node, { name: hostname });
    await world.clock.advance(120_000);
    await world.settle();
    expect(await readiness(world)).toContain(
      `can attach the volumes of its PVCs, delete Deployment rook-ceph-osd-${id}`,
    );

    await world.kube.delete(Deployment, { namespace, name: `rook-ceph-osd-${id}` });
    await world.settle();
    expect(await readiness(world)).toMatch(isReady);
  });

  test("is told to delete the claim of a purged OSD, and leaves one alone that has lost its id label", async () => {
    const world = await start();
    const key = { namespace, name: "rook-ceph-osd-2" };
    const name = (await placedOsds(world))[2]?.claims?.names.data ?? "";
    await world.kube.mergePatch(Deployment, key, { spec: { replicas: 0 } });
    await world.clock.advance(60_000);
    await world.ceph
      .admin()
      .command({ prefix: "osd purge-actual", id: 2, yes_i_really_mean_it: true });
    await world.kube.delete(Deployment, key);
    await world.settle();
    expect(await readiness(world)).toMatch(
      new RegExp(`${name} contains OSD 2.*if you have removed that OSD, delete the PVC`),
    );

    const labels = { "ceph.rook.io/DeviceSetPVCId": null };
    await world.kube.mergePatch(
      PersistentVolumeClaim,
      { namespace, name },
      { metadata: { labels } },
    );
    await patchSpec(world, { storage: withSet({ tuneDeviceClass: false }) });
    expect(await readiness(world)).toMatch(isReady);
    expect(await claims(world)).toHaveLength(4);
  });

  test("that cannot be scheduled is told its own placement", async () => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "absent", operator: "Exists" }] }];
    const placement = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };

    expect(await readiness(await start({ count: 1, placement }))).toContain(
      "storage.storageClassDeviceSets[].preparePlacement",
    );
  });

  test("is told of settings that do not reach its OSDs", async () => {
    const world = await start({ count: 1 });
    await patchSpec(world, {
      storage: { ...withSet({ count: 1, portable: true }), config: { encryptedDevice: "true" } },
    });

    expect((await world.conditionOf(CephCluster, "rook-ceph", "Progressing"))?.message).toMatch(
      /encryptedDevice does not encrypt device set set1.*portable applies only to new OSDs: to make osd.0/,
    );
  });

  test("that becomes invalid gets no claim, and restarts no OSD", async () => {
    const world = await start({ tuneDeviceClass: true });
    const before = await podSpecs(world);
    await change(world, {
      tuneDeviceClass: true,
      count: 5,
      volumeClaimTemplates: [claimTemplate("data"), claimTemplate("db")],
    });

    expect(await readiness(world)).toContain('volumeClaimTemplates[1].metadata.name is "db"');
    expect(await claims(world)).toHaveLength(3);
    expect(await podSpecs(world)).toEqual(before);
  });
});

describe("an encrypted device set", () => {
  const vault = {
    connectionDetails: { KMS_PROVIDER: "vault", VAULT_ADDR: "https://vault.example:8200" },
    tokenSecretName: "vault-token",
  };
  const giveToken = (world: TestWorld) =>
    world.kube.create(Secret, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace, name: "vault-token" },
      data: { token: btoa("t") },
    });

  test("has one passphrase for each OSD, which only the activation mounts", async () => {
    const world = await start({ encrypted: true, volumeClaimTemplates: three });
    const [spec] = await podSpecs(world);
    const mounts = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(
      ({ volumeMounts }) => volumeMounts?.map(({ name }) => name),
    );

    expect(await readiness(world)).toMatch(isReady);
    expect(await passphrases(world)).toHaveLength(3);
    expect(mounts.map((names) => names?.includes("encryption"))).toEqual([false, true, false]);
  });

  test("tells Reloader to ignore the passphrases, also one from an earlier release", async () => {
    const world = await start({ encrypted: true });
    const ignore = "reloader.stakater.com/ignore";
    const keys = (await passphrases(world)).map((name) => ({ namespace, name }));
    for (const key of keys.slice(0, 1))
      await world.kube.mergePatch(Secret, key, { metadata: { annotations: { [ignore]: null } } });

    await world.settle();

    for (const key of keys)
      expect((await world.kube.get(Secret, key))?.metadata.annotations?.[ignore]).toBe("true");
  });

  test("keeps claims and passphrases when the CephCluster is deleted, unless its data is to be destroyed", async () => {
    const left = async (more: object) => {
      const world = await start({ encrypted: true }, more);
      await world.kube.delete(CephCluster, { namespace, name: "rook-ceph" });
      await world.settle();
      return [(await claims(world)).length, (await passphrases(world)).length];
    };

    expect(await left({})).toEqual([3, 3]);
    expect(await left({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } })).toEqual([
      0, 0,
    ]);
  });

  test("never gives an OSD that has lost its passphrase a new one", async () => {
    const world = await start({ count: 1, encrypted: true });
    const [name = ""] = await passphrases(world);
    await world.kube.delete(Secret, { namespace, name });
    await world.settle();

    expect(await passphrases(world)).toEqual([]);
  });

  test("with Vault, new OSDs get no Secret, and older ones keep theirs", async () => {
    const world = await start({ encrypted: true });
    await giveToken(world);
    await patchSpec(world, {
      security: { kms: vault },
      storage: withSet({ encrypted: true, count: 4 }),
    });

    expect(await readiness(world)).toMatch(isReady);
    expect([(await placedOsds(world)).length, (await passphrases(world)).length]).toEqual([4, 3]);
  });

  test("a claim that is restored without security.kms opens as soon as that is set", async () => {
    const world = await osdWorld(nodes, {});
    await giveToken(world);
    await patchSpec(world, {
      security: { kms: vault },
      storage: withSet({ encrypted: true, count: 1 }),
    });
    const before = await placedOsds(world);
    await world.kube.delete(Deployment, { namespace, name: "rook-ceph-osd-0" });
    await patchSpec(world, { security: { kms: null } });
    const [secret = "none"] = await passphrases(world);
    expect(await readiness(world)).toMatch(
      new RegExp(
        `no passphrase opens it.*Secret ${secret}.*set security.kms.*delete the PVC only if`,
      ),
    );

    await patchSpec(world, { security: { kms: vault } });
    expect(await placedOsds(world)).toEqual(before);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("another provider is refused by name, and changes no OSD", async () => {
    const world = await start({ encrypted: true });
    const before = await podSpecs(world);
    const kms = { connectionDetails: { KMS_PROVIDER: "kmip" } };
    await patchSpec(world, {
      security: { kms },
      storage: withSet({ encrypted: true, count: 4, tuneDeviceClass: true }),
    });

    expect(await readiness(world)).toMatch(
      /^StorageNotSupported: .*KMS_PROVIDER is "kmip".*supports only vault/,
    );
    expect(await podSpecs(world)).toEqual(before);
    expect(await claims(world)).toHaveLength(3);
  });

  test("has a CronJob for each OSD while keyRotation is enabled", async () => {
    const world = await start(
      { encrypted: true },
      { security: { keyRotation: { enabled: true } } },
    );
    const schedules = async () =>
      (await world.kube.list(CronJob, { namespace })).map(({ spec }) => spec?.schedule);
    expect(await schedules()).toEqual(["@weekly", "@weekly", "@weekly"]);

    await patchSpec(world, { security: { keyRotation: { schedule: "0 3 * * *" } } });
    expect(await schedules()).toEqual(["0 3 * * *", "0 3 * * *", "0 3 * * *"]);

    await patchSpec(world, { security: { keyRotation: { enabled: false } } });
    expect(await schedules()).toEqual([]);
  });
});

test("a rotation leaves no old key of the lockbox that ceph-volume has created for an encrypted claim", async () => {
  const world = await osdWorld([""], withSet({ count: 1, encrypted: true }));
  const entity = `client.osd-lockbox.${(await placedOsds(world))[0]?.uuid}`;
  await world.ceph
    .admin()
    .command({ prefix: "auth get-or-create", entity, caps: ["mon", "allow r"] });
  const key = () => world.ceph.state()?.entities.get(entity)?.key;
  const before = key();
  await patchSpec(world, {
    security: { cephx: { daemon: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } },
  });

  expect([undefined, before]).not.toContain(key());
});

test.each([true, false])(
  "OSDs keep their Pods when their set leaves the spec (portable: %s)",
  async (portable) => {
    const placement = { tolerations: [{ key: "storage", operator: "Exists" }] };
    const world = await start({
      count: 1,
      portable,
      placement,
      tuneDeviceClass: true,
      resources: { requests: { cpu: "100m" } },
    });
    const before = await podSpecs(world);
    await patchSpec(world, { storage: { storageClassDeviceSets: [] } });

    expect(await podSpecs(world)).toEqual(before);
  },
);

test("the rotation of a passphrase keeps its tolerations when the set leaves the spec", async () => {
  const tolerations = [{ key: "storage", operator: "Exists" }];
  const world = await start(
    { count: 1, encrypted: true, placement: { tolerations } },
    { security: { keyRotation: { enabled: true } } },
  );
  await patchSpec(world, { storage: { storageClassDeviceSets: [] } });

  const [cronJob] = await world.kube.list(CronJob, { namespace });
  expect(cronJob?.spec?.jobTemplate.spec?.template.spec?.tolerations).toEqual(
    expect.arrayContaining(tolerations),
  );
});
