import { describe, expect, test } from "@jest/globals";
import {
  type ApplicationScene,
  addDriver,
  applicationScene,
  hanging,
  problemsOf,
  summariesOf,
  templateOf,
} from "../../../../test/support/application-scene.ts";
import {
  cephfs,
  commandsOf,
  namespace,
  rbd,
  screen,
} from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import {
  ConfigMap,
  Deployment,
  KubeError,
  type KubeReader,
  PersistentVolumeClaim,
} from "../../../library/kube/index.ts";
import { awaitedIn, exitCodeOf } from "../../commands/status/verdict.ts";

const failed = (error: string) =>
  `failed to provision volume with StorageClass "block": rpc error: code = Internal desc = ${error}`;
const replaceWith = (patch: string) =>
  `kubectl patch storageclass typo --type=merge -p '{"parameters":{${patch}}}' --dry-run=client -o yaml | kubectl -n rook-ceph replace --force -f -`;

describe("a claim that stays Pending", () => {
  const secret = {
    "csi.storage.k8s.io/provisioner-secret-name": "rook-csi-rbd-provisioner",
    "csi.storage.k8s.io/provisioner-secret-namespace": "storage",
  };

  test.each([
    [
      { pool: "replicapool" },
      rbd,
      'has the pool "replicapool", which Ceph does not have',
      replaceWith('"pool":"images"'),
    ],
    [{}, rbd, "has no pool", replaceWith('"pool":"images"')],
    [
      { pool: "images", dataPool: "ec" },
      rbd,
      'has the dataPool "ec", which Ceph does not have',
      undefined,
    ],
    [
      { pool: "images", clusterID: "storage" },
      rbd,
      'has the clusterID "storage", which the driver does not know',
      replaceWith('"clusterID":"rook-ceph"'),
    ],
    [
      { fsName: "cephfs" },
      cephfs,
      'has the fsName "cephfs", which Ceph does not have',
      replaceWith('"fsName":"myfs"'),
    ],
    [
      { fsName: "myfs", pool: "replicated" },
      cephfs,
      'has the pool "replicated", which is no data pool of file system myfs',
      replaceWith('"pool":"myfs-replicated"'),
    ],
    [
      { pool: "images", ...secret },
      rbd,
      "refers to the Secret storage/rook-csi-rbd-provisioner, which does not exist",
      "kubectl get storageclass typo -o yaml",
    ],
  ])(
    "has its cause in a class with %j, which is a warning before",
    async (parameters, provisioner, mistake, remedy) => {
      const { addClass, addClaim, look } = await applicationScene();
      await addClass("typo", parameters, { provisioner });
      expect(summariesOf(await look(30))).toEqual([]);
      expect(await look()).toMatchObject({
        state: "warning",
        problems: { 0: { summary: expect.stringContaining(mistake) } },
      });
      await addClaim("typo");
      const status = await look();

      expect(summariesOf(status)).toEqual([
        `PVC shop/new gets no volume, because StorageClass typo ${mistake}`,
      ]);
      expect([commandsOf(status)[0], status.problems[0]?.claims]).toEqual([remedy, ["shop/new"]]);
      expect([exitCodeOf(status), awaitedIn(status)]).toEqual([2, undefined]);
    },
  );

  test.each([
    ["rook-ceph-block", {}, "ClassMissing"],
    ["block", { accessModes: ["ReadWriteMany"] }, "AccessModeUnsupported"],
    ["block", { accessModes: ["ReadWriteMany"], volumeMode: "Block" }, "VolumeWaiting"],
    ["block", { volumeName: "taken" }, "VolumeNotBound"],
  ])("of class %s with %j is reported as %s without any event", async (className, spec, code) => {
    const { addClaim, look } = await applicationScene();
    await addClaim(className, spec);

    expect(problemsOf(await look())).toMatchObject([
      { severity: "fault", code, claims: ["shop/new"] },
    ]);
  });

  test.each([
    ["context deadline exceeded", "DriverHangs"],
    [hanging, "DriverHangs"],
    [
      'failed to fetch monitor list using clusterID (rook-ceph): error fetching configuration for cluster ID "rook-ceph"',
      "ClusterIDUnknown",
    ],
    ["provided secret is empty", "SecretMissing"],
    [
      "failed to get connection: connecting failed: rados: ret=-13, Permission denied",
      "KeyRefused",
    ],
    ["rados: ret=-108, Cannot send after transport endpoint shutdown", "DriverBlocklisted"],
    [
      `rados: ret=-2, No such file or directory: "subvolume group 'csi' does not exist"`,
      "SubvolumeGroupMissing",
    ],
    ["pool not found: pool (images) not found in Ceph cluster", "PoolMissing"],
    ["rbd: ret=-122, Disk quota exceeded", "QuotaReached"],
    ["readOnly accessMode is supported only with content source", "AccessModeUnsupported"],
    [
      "error getting handle for DataSource Type VolumeSnapshot by Name daily: snapshot daily is not Ready",
      "SourceUnusable",
    ],
    ["clone from snapshot is already in progress", "VolumeCloning"],
    ["pending", "VolumeCloning"],
    ["no available topology found", "TopologyUnmatched"],
    ["invalid encryption kms configuration", "EncryptionFailed"],
    ["something that nobody has seen yet", "VolumeError"],
  ])("with the error %s is reported as %s, with that text", async (error, code) => {
    const { addClaim, tell, look } = await applicationScene();
    const claim = await addClaim("block");
    await tell(claim, "ProvisioningFailed", failed(error), { at: 400 });
    if (code !== "DriverHangs") await tell(claim, "ProvisioningFailed", failed(hanging));

    const severity = code === "VolumeCloning" ? "progress" : "fault";
    expect(problemsOf(await look())).toMatchObject([
      { severity, code, detail: expect.stringContaining(error) },
    ]);
  });

  test("is an effect if Ceph does not serve its pool", async () => {
    const { world, addClaim, tell, look } = await applicationScene();
    await tell(await addClaim("block"), "ProvisioningFailed", failed(hanging));
    await world.ceph.admin().command({ prefix: "osd set", key: "pause" });
    const [problem, ...others] = problemsOf(await look());

    expect([problem?.code, others]).toEqual(["ClientsPaused", []]);
    expect(problem?.effects).toContain(
      "PVC shop/new gets no volume, because Ceph does not serve pool images",
    );
  });

  test("is an effect if Kubernetes refuses the Pods of the provisioner, also that of a Rook without Drivers", async () => {
    const { kube, setStatus, addClaim, look } = await applicationScene();
    const name = "csi-rbdplugin-provisioner";
    const deployment = await kube.create(Deployment, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: keyOf(name),
      spec: templateOf(name),
    });
    await setStatus(Deployment, deployment, {
      conditions: [
        { type: "ReplicaFailure", status: "True", message: 'serviceaccount "rbd" not found' },
      ],
    });
    await addClaim("block");

    expect(problemsOf(await look())).toMatchObject([
      {
        summary: `Deployment ${name} has no Pod`,
        detail: 'serviceaccount "rbd" not found',
        claims: ["shop/new"],
        isOfTenant: false,
      },
    ]);
  });

  test("is on its way if its errors are older than its class", async () => {
    const { addClass, addClaim, tell, look } = await applicationScene();
    await tell(await addClaim("again"), "ProvisioningFailed", failed("pool not found"), { at: -5 });
    await addClass("again", { pool: "images" });

    expect([(await look(100)).state, (await look(400)).state]).toEqual(["progress", "fault"]);
  });

  test("counts after a minute with an error, and after three without", async () => {
    const { addClaim, tell, look } = await applicationScene();
    const claim = await addClaim("block");
    expect([(await look(170)).state, (await look(190)).state]).toEqual(["healthy", "fault"]);
    await tell(claim, "ProvisioningFailed", failed(hanging), { at: 5 });
    expect([(await look(50)).state, (await look(70)).state]).toEqual(["healthy", "fault"]);
  });

  test("of a class that waits for its first Pod counts only once that has a node", async () => {
    const { kube, addClass, addClaim, look } = await applicationScene();
    await addClass("late", { pool: "images" }, { volumeBindingMode: "WaitForFirstConsumer" });
    await addClaim("late");
    expect((await look()).state).toBe("healthy");
    await kube.mergePatch(PersistentVolumeClaim, keyOf("shop/new"), {
      metadata: { annotations: { "volume.kubernetes.io/selected-node": "node1" } },
    });
    expect((await look()).state).toBe("fault");
  });

  test.each<readonly [string, (scene: ApplicationScene) => Promise<unknown>]>([
    ["another driver", ({ addClass }) => addClass("other", {}, { provisioner: "ebs.csi.aws.com" })],
    [
      "a driver for another Ceph",
      ({ addClass }) =>
        addClass("other", { clusterID: "0603ffb5" }, { provisioner: "rbd.csi.ceph.com" }),
    ],
    ["a class that does not exist", async () => {}],
    [
      "another cluster in the ConfigMap of an earlier Rook",
      async ({ kube, addClass }) => {
        const data = {
          "csi-cluster-config-json": '[{"clusterID":"80fc4f4b","namespace":"second"}]',
        };
        await kube.create(ConfigMap, {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: keyOf("rook-ceph-csi-config"),
          data,
        });
        await addClass("other", { clusterID: "80fc4f4b" });
      },
    ],
  ])("is no problem of this cluster with %s", async (_what, prepare) => {
    const scene = await applicationScene();
    await prepare(scene);
    await scene.tell(await scene.addClaim("other"), "ProvisioningFailed", failed(hanging));

    expect(summariesOf(await scene.look())).toEqual([]);
  });

  test("is no problem while another controller fills it", async () => {
    const { addClaim, look } = await applicationScene();
    await addClaim("block", {
      dataSourceRef: { apiGroup: "volsync.backube", kind: "ReplicationDestination", name: "db" },
    });

    expect(summariesOf(await look())).toEqual([]);
  });
});

describe("a volume", () => {
  test("that is not deleted is a warning with its cause, unless it is retained", async () => {
    const deleted = await applicationScene();
    const retained = await applicationScene();
    await deleted.tell(
      await deleted.addReleased("Delete"),
      "VolumeFailedDelete",
      "rpc error: code = FailedPrecondition desc = volume has snapshots",
    );
    await retained.addReleased("Retain");

    expect(problemsOf(await deleted.look())).toMatchObject([
      {
        severity: "warning",
        summary: "Volume pvc-old is not deleted, because it still has snapshots",
      },
    ]);
    expect(summariesOf(await retained.look())).toEqual([]);
  });

  test("whose claim is being deleted names the Pod that keeps it", async () => {
    const { kube, addPod, look } = await applicationScene();
    await addPod("app-0", "db", { phase: "Running" });
    await kube.delete(PersistentVolumeClaim, keyOf("shop/db"));

    expect(summariesOf(await look())).toEqual([
      "PVC shop/db is not deleted, because it is still in use by Pod shop/app-0",
    ]);
  });

  test("that does not grow has the cause in its condition, and one that waits for its next Pod is no problem", async () => {
    const { kube, setStatus, timeAt, look } = await applicationScene();
    const resize = async (type: string) => {
      const conditions = [
        {
          type,
          status: "True",
          lastTransitionTime: timeAt(0),
          message: "provided secret is empty",
        },
      ];
      for (const claim of await kube.list(PersistentVolumeClaim, {
        fields: { "metadata.name": "db" },
      }))
        await setStatus(PersistentVolumeClaim, claim, { conditions });
      return problemsOf(await look());
    };

    expect(await resize("ControllerResizeError")).toMatchObject([
      { severity: "warning", code: "SecretMissing", claims: ["shop/db"] },
    ]);
    expect(await resize("FileSystemResizePending")).toEqual([]);
  });
});

test("a standby provisioner without a node is only a note", async () => {
  const scene = await applicationScene();
  await addDriver(scene);
  await scene.addDriverPod(`${rbd}-ctrlplugin`, undefined);

  expect(await scene.look()).toMatchObject({
    state: "healthy",
    problems: [{ severity: "note", remedy: [{ text: expect.stringContaining("standby") }] }],
  });
});

test("a user who may not read applications is told what was not checked", async () => {
  const { kube, look } = await applicationScene();
  const list: KubeReader["list"] = async (kind, selection) => {
    if (
      selection?.namespace === namespace ||
      !["pods", "persistentvolumeclaims"].includes(kind.plural)
    )
      return kube.list(kind, selection);
    throw new KubeError(
      "forbidden",
      `User "u" cannot list resource "${kind.plural}" in API group ""`,
    );
  };
  const printed = screen(
    await look(600, { kube: { get: (kind, key) => kube.get(kind, key), list } }),
  );

  expect(printed).toContain("works, with warnings");
  expect(printed).toMatch(
    /Not checked: whether PVCs get their volumes\s+- Not checked: whether Pods can mount their volumes/,
  );
});

test("running Pods are not read, and more Pods that wait cost no more requests", async () => {
  const { kube, addPod, tell, look } = await applicationScene();
  const costs = async () => {
    const counts = { requests: 0, objects: 0 };
    const counted = <T>(objects: number, result: T) => {
      counts.requests += 1;
      counts.objects += objects;
      return result;
    };
    const reader: KubeReader = {
      get: async (kind, key) => counted(1, await kube.get(kind, key)),
      list: (kind, selection) => kube.list(kind, selection).then((all) => counted(all.length, all)),
    };
    await look(600, { kube: reader });
    return counts;
  };
  const quiet = await costs();
  for (let index = 0; index < 200; index++)
    await tell(
      await addPod(`running-${index}`, "db", { phase: "Running" }),
      "Unhealthy",
      "probe failed",
    );
  expect(await costs()).toEqual(quiet);

  await addPod("first", "files", { nodeName: "node1" });
  const one = await costs();
  for (let index = 0; index < 50; index++)
    await addPod(`waiting-${index}`, "files", { nodeName: "node1" });
  expect((await costs()).requests).toBe(one.requests);
});
