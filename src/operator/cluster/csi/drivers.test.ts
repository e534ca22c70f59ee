import { describe, expect, test } from "@jest/globals";
import { csiDefinitions } from "../../../../test/support/csi-definitions.ts";
import { cephfsDriver, driverDefinitions } from "../../../../test/support/csi-drivers.ts";
import { secretsOf } from "../../../../test/support/status-scene.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap, CustomResourceDefinition, Node } from "../../../library/kube/kinds.ts";
import { KubeError } from "../../../library/kube/kube-error.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { ClientProfile } from "../../api/shared/client-profile.ts";
import { mountOptionsOf, OperatorConfig } from "../../csi/configure/mount-options.ts";
import { Driver } from "../../csi/observe/drivers.ts";
import { createReconciler } from "../../reconciler/create-reconciler.ts";
import { clusterKind } from "../kind.ts";

const namespace = "rook-ceph";
const key = { namespace, name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const msgr2 = { network: { connections: { requireMsgr2: true } } };
const encrypted = { network: { connections: { encryption: { enabled: true } } } };

async function withKinds(): Promise<TestWorld> {
  const world = await createSettledWorld({ devices });
  for (const definition of [...csiDefinitions, ...driverDefinitions])
    await world.kube.create(CustomResourceDefinition, definition);
  return world;
}

async function messageOf(world: TestWorld): Promise<string | undefined> {
  await world.settle();
  return (await world.kube.get(CephCluster, key))?.status?.conditions?.find(
    ({ type }) => type === "Ready",
  )?.message;
}

test("a cluster remarks that ceph-csi-operator has no Driver, until there is one", async () => {
  const world = await withKinds();
  expect(await messageOf(world)).toContain("namespace rook-ceph contains no Driver");

  await world.kube.create(Driver, cephfsDriver(namespace));

  expect(await messageOf(world)).toBe("Cluster created successfully");
});

describe("a StorageClass without a driver", () => {
  const rbd = "rook-ceph.rbd.csi.ceph.com";
  const cephfs = "rook-ceph.cephfs.csi.ceph.com";
  const createClass = (
    { kube }: TestWorld,
    name: string,
    provisioner: string,
    clusterID = namespace,
  ) =>
    kube.create(StorageClass, {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: { name },
      provisioner,
      parameters: {
        clusterID,
        pool: "a",
        fsName: "a",
        ...secretsOf(provisioner === cephfs ? "cephfs" : "rbd"),
      },
    });

  test("is a remark of its cluster, which stays Ready, until a node has that driver", async () => {
    const world = await createSettledWorld({ devices });
    const register = (text: string) =>
      world.kube.mergePatch(
        Node,
        { name: "node2" },
        { metadata: { annotations: { "csi.volume.kubernetes.io/nodeid": text } } },
      );
    await createClass(world, "elsewhere", cephfs, "other");
    await createClass(world, "not-ceph", "disk.csi.example.com");
    expect(await messageOf(world)).toBe("Cluster created successfully");

    await createClass(world, "block", rbd);
    await register(JSON.stringify({ [`other-${rbd}`]: "node2" }));
    expect(await messageOf(world)).toContain(
      `PVCs of StorageClass block get no volumes, because Kubernetes has no CSI driver ${rbd}; install the drivers with "jackdaw manifests" or the charts`,
    );
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });

    await register(JSON.stringify({ [rbd]: "node2" }));
    expect(await messageOf(world)).toBe("Cluster created successfully");
  });

  test("is a remark while the Drivers have other names", async () => {
    const world = await withKinds();
    await createClass(world, "files", cephfs);
    await createClass(world, "block", rbd);
    expect(await messageOf(world)).not.toContain("contains no Driver");
    await world.kube.create(Driver, cephfsDriver(namespace));
    expect(await messageOf(world)).toContain(
      `PVCs of StorageClass block get no volumes, because Kubernetes has no CSI driver ${rbd}; create a Driver (drivers.csi.ceph.io) of that name in namespace rook-ceph, or create the class again with another provisioner: there is ${cephfs}`,
    );

    await world.kube.create(Driver, {
      ...cephfsDriver(namespace),
      metadata: { namespace, name: rbd },
    });

    expect(await messageOf(world)).toBe("Cluster created successfully");
  });

  test.each([StorageClass, Driver])("reports a missing permission for $plural", async (hidden) => {
    const world = await withKinds();
    const refusal = `User "x" cannot list resource "${hidden.plural}" in API group ""`;
    const kube: typeof world.dependencies.kube = {
      ...world.dependencies.kube,
      list: (kind, selection) =>
        kind.kind === hidden.kind
          ? Promise.reject(new KubeError("forbidden", refusal))
          : world.kube.list(kind, selection),
    };
    const reconciler = createReconciler(clusterKind, { ...world.dependencies, kube });

    await reconciler.reconcile(key, new AbortController().signal).catch(() => {});

    expect((await world.cluster()).status?.message).toContain(hidden.plural);
  });
});

test("a cluster remarks that the ConfigMap of Rook's earlier drivers lists a mon that no longer exists", async () => {
  const world = await createSettledWorld({ devices });
  const entry = "csi-cluster-config-json";
  const listed =
    (await world.kube.get(ConfigMap, { namespace, name: "rook-ceph-mon-endpoints" }))?.data?.[
      entry
    ] ?? "";
  const metadata = { namespace, name: "rook-ceph-csi-config" };
  await world.kube.create(ConfigMap, {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: { [entry]: listed },
  });
  const messageWith = async (text: string) => {
    await world.kube.mergePatch(ConfigMap, metadata, { data: { [entry]: text } });
    return messageOf(world);
  };

  for (const text of [
    listed,
    listed.replaceAll(":6789", ":3300"),
    "[null]",
    "{",
    '[{"clusterID":"other","monitors":["192.0.2.1:6789"]}]',
  ])
    expect(await messageWith(text)).toBe("Cluster created successfully");
  expect(await messageWith(listed.replace(/[\d.]+:6789/, "192.0.2.1:6789"))).toContain(
    "ConfigMap rook-ceph/rook-ceph-csi-config lists mons that no longer exist (192.0.2.1:6789)",
  );
});

test("a cluster that is not Ready warns of that ConfigMap, in its status and with an event", async () => {
  const world = await createSettledWorld({ devices });
  const data = {
    "csi-cluster-config-json": JSON.stringify([
      { clusterID: namespace, monitors: ["192.0.2.1:6789"] },
    ]),
  };
  await world.kube.create(ConfigMap, {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace, name: "rook-ceph-csi-config" },
    data,
  });
  await world.kube.mergePatch(CephCluster, key, { spec: { mon: { count: 5 } } });

  await world.reconcile(key);

  const danger = "ConfigMap rook-ceph/rook-ceph-csi-config lists mons that no longer exist";
  expect(await world.condition("Ready")).toMatchObject({
    status: "False",
    message: expect.stringContaining(`; warning: ${danger}`),
  });
  expect(world.events()).toContainEqual({
    type: "Warning",
    reason: "AtRisk",
    message: expect.stringContaining(danger),
  });
});

describe("the kernel mount options of a ClientProfile, which replace those of the Driver", () => {
  const clean = { recover_session: "clean" };

  test.each<[CephClusterSpec, Record<string, string>, Record<string, string> | undefined]>([
    [{}, clean, undefined],
    [msgr2, {}, { ms_mode: "prefer-crc" }],
    [msgr2, clean, { ...clean, ms_mode: "prefer-crc" }],
    [msgr2, { ...clean, ms_mode: "secure" }, undefined],
    [msgr2, { ms_mode: "crc" }, undefined],
    [msgr2, { ms_mode: "legacy" }, { ms_mode: "prefer-crc" }],
    [encrypted, { ms_mode: "secure" }, undefined],
    [encrypted, { ...clean, ms_mode: "prefer-crc" }, { ...clean, ms_mode: "secure" }],
    [
      { ...msgr2, csi: { cephfs: { kernelMountOptions: "a=b" } } },
      clean,
      { a: "b", ms_mode: "prefer-crc" },
    ],
  ])("for %j and a Driver with %j are %j", (spec, ofDriver, expected) => {
    expect(mountOptionsOf(withDefaults(spec), ofDriver).kernelMountOptions).toEqual(expected);
  });

  test("follow the defaults for all Drivers, and then the Driver's own", async () => {
    const world = await withKinds();
    const options = async () => {
      await world.settle();
      return (await world.kube.get(ClientProfile, key))?.spec.cephFs?.kernelMountOptions;
    };
    const driver = await world.kube.create(Driver, cephfsDriver(namespace));
    await world.kube.create(OperatorConfig, {
      apiVersion: OperatorConfig.apiVersion,
      kind: OperatorConfig.kind,
      metadata: { namespace, name: "ceph-csi-operator-config" },
      spec: { driverSpecDefaults: { kernelMountOptions: clean } },
    });
    await world.kube.mergePatch(CephCluster, key, { spec: msgr2 });
    expect(await options()).toEqual({ ...clean, ms_mode: "prefer-crc" });

    await world.kube.update(Driver, {
      ...driver,
      spec: { kernelMountOptions: { ms_mode: "secure" } },
    });

    expect(await options()).toBeUndefined();
  });
});
