import { describe, expect, test } from "@jest/globals";
import { backupOf, boundVolume } from "../../../../test/support/backup-world.ts";
import {
  createRecoveryScene,
  type RecoveryScene,
} from "../../../../test/support/recovery-scene.ts";
import {
  ConfigMap,
  type Kind,
  type KubeObject,
  keyOf,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Secret,
  StorageClass,
} from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStoreAccount } from "../../../operator/api/ceph-object-store-account/ceph-object-store-account.ts";
import { ObjectBucket } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import type { Backup } from "../../backups/format.ts";
import { missingObjects } from "./restore-objects.ts";

type SavedObject = Backup["objects"][number];

const namespace = "rook-ceph";
const hostnames = ["node1", "node2", "node3"];
const pause = "create ConfigMap jackdaw-recovery";

const objectOf = (
  { apiVersion, kind, namespaced }: Kind,
  name: string,
  content: object = {},
): SavedObject => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespaced && { namespace }), uid: `former-${name}` },
  ...content,
});
const volume = (name: string, more: object = {}) =>
  ({ ...boundVolume(name), status: { phase: "Bound" }, ...more }) as KubeObject as SavedObject;
const withObjects = (backup: Backup, ...objects: SavedObject[]): Backup => ({
  ...backup,
  objects: [...backup.objects, ...objects],
});

/** Deletes all objects of these kinds, as if Kubernetes had never had them. */
async function lose({ world: { kube, clock } }: RecoveryScene, ...kinds: Kind[]): Promise<void> {
  for (const kind of kinds) {
    for (const object of await kube.list(kind)) {
      await kube.mergePatch(kind, keyOf(object), { metadata: { finalizers: null } });
      await kube.delete(kind, keyOf(object));
    }
    await clock.advance(60_000);
  }
}

/** Kubernetes is new, the mon folders are gone, and the OSDs are encrypted and locked. */
async function disaster(): Promise<RecoveryScene & { backup: Backup }> {
  const scene = await createRecoveryScene();
  const saved = await backupOf(scene.world);
  const osds = hostnames.map((_, osd) => ({ osd, uuid: `u${osd}` }));
  const configKeys = Object.fromEntries(
    osds.map(({ uuid }) => [`dm-crypt/osd/${uuid}/luks`, `secret-${uuid}`]),
  );
  for (const [id, hostname] of hostnames.entries())
    Object.assign(scene.node(hostname), { stores: [], passphrase: `secret-u${id}` });
  await lose(scene, CephCluster, Secret, ConfigMap);
  const backup = withObjects(
    { ...saved, configKeys, maps: { ...saved.maps, osd: { osds } } },
    objectOf(StorageClass, "block", { provisioner: "rook-ceph.rbd.csi.ceph.com" }),
    objectOf(CephBlockPool, "pool", { spec: { replicated: { size: 3 } } }),
    volume("data"),
  );
  return { ...scene, backup };
}

async function endOf({ world, node }: RecoveryScene) {
  const { uid } = (await world.cluster()).metadata;
  const identity = await world.kube.get(Secret, { namespace, name: "rook-ceph-mon" });
  return {
    isOwnedByNewCluster: identity?.metadata.ownerReferences?.[0]?.uid === uid,
    names: await Promise.all(
      [ConfigMap, PersistentVolume, CephBlockPool, StorageClass].map((kind) => world.names(kind)),
    ),
    stores: hostnames.map((hostname) => node(hostname).stores.map(({ name }) => name)),
    rebuiltFrom: node("node1").rebuiltFrom,
    saved: node("node1").rebuiltWith?.saved,
  };
}

describe("the recovery of encrypted OSDs without Kubernetes and mon stores", () => {
  test("gives the new store the backup's keys, and ends the same if it is killed after any write", async () => {
    const { backup, ...whole } = await disaster();
    await whole.run({ backup });
    const end = await endOf(whole);

    expect(end).toMatchObject({
      isOwnedByNewCluster: true,
      rebuiltFrom: "u0u1u2",
      saved: { configKeys: backup.configKeys },
    });
    expect(end.saved?.keyring).toContain("[mgr.a]");
    expect(whole.node("node1").rebuiltWith?.keys).toEqual({
      "mon.": backup.identity.monKey,
      "client.admin": backup.identity.adminKey,
    });
    expect([...whole.writes.slice(0, 6), whole.writes.at(-1)]).toEqual([
      pause,
      "create ConfigMap rook-config-override",
      "create PersistentVolume pvc-data",
      "create CephCluster rook-ceph",
      "create CephBlockPool pool",
      "create StorageClass block",
      "delete ConfigMap jackdaw-recovery",
    ]);
    for (let killAfter = 1; killAfter < whole.writes.length; killAfter += 1) {
      const scene = await disaster();
      await expect(scene.run({ backup, killAfter })).rejects.toThrow("killed");
      await scene.run({ backup });
      expect({ after: whole.writes[killAfter - 1], ...(await endOf(scene)) }).toEqual({
        after: whole.writes[killAfter - 1],
        ...end,
      });
    }
  }, 240_000);

  test("changes nothing in a dry run or if the user declines, and shows no secret", async () => {
    const { backup, run, writes, said, world } = await disaster();
    let pods = "";
    const confirm = async () => {
      pods = JSON.stringify(await world.kube.list(Pod));
      return false;
    };

    expect([await run({ backup, isDryRun: true }), await run({ backup, confirm })]).toEqual([
      true,
      false,
    ]);

    expect(writes).toEqual([]);
    expect(said).toContainEqual(
      expect.stringMatching(/osd\.0 on node1: cluster \S+, encrypted, its passphrase fits$/),
    );
    expect(said).toContainEqual(
      expect.stringContaining(
        "does not have: ConfigMap (1), PersistentVolume (1), CephCluster (1)",
      ),
    );
    expect(pods).toContain("jackdaw-recover");
    expect(
      ["secret-u0", backup.identity.adminKey].filter((secret) =>
        `${pods}${said.join()}`.includes(secret),
      ),
    ).toEqual([]);
  });

  test.each<[string, (backup: Backup) => Backup, RegExp]>([
    [
      "of another cluster",
      (backup) => ({ ...backup, identity: { ...backup.identity, fsid: "other" } }),
      /is of cluster other, but the nodes/,
    ],
    [
      "of another namespace",
      (backup) => ({ ...backup, namespace: "other" }),
      /but the backup is of namespace other/,
    ],
    [
      "with an old passphrase",
      (backup) => ({
        ...backup,
        configKeys: { ...backup.configKeys, "dm-crypt/osd/u1/luks": "old" },
      }),
      /no passphrase that opens osd\.1; .* --without osd\.1$/,
    ],
    [
      "from before the OSDs",
      (backup) => ({ ...backup, configKeys: {} }),
      /no passphrase that opens osd\.0, osd\.1, osd\.2;/,
    ],
  ])("refuses a backup %s before it changes anything", async (_what, change, words) => {
    const { backup, run, writes } = await disaster();
    await expect(run({ backup: change(backup) })).rejects.toThrow(words);
    expect(writes).toEqual([]);
  });

  test("refuses another fsid than the backup's", async () => {
    const { backup, run } = await disaster();
    await expect(run({ backup, fsid: "other" })).rejects.toThrow(
      "--fsid is other, but the backup is of cluster",
    );
  });

  test("names an OSD that the backup does not know, and goes on without it on request", async () => {
    const { backup, run, node, said } = await disaster();
    const { "dm-crypt/osd/u2/luks": _later, ...configKeys } = backup.configKeys;
    const maps = { ...backup.maps, osd: { osds: backup.maps.osd.osds.slice(0, 2) } };

    await run({ backup: { ...backup, configKeys, maps }, without: ["osd.2"] });

    expect(said).toContain(
      "The backup is outdated: it does not know osd.2. Use a later one if you have it.",
    );
    expect(node("node1").rebuiltFrom).toBe("u0u1");
  });

  test("stops no unlocked OSD whose passphrase does not fit, even on request", async () => {
    const { backup, run, node } = await disaster();
    const osds = node("node2").osds.map((osd) => ({
      ...osd,
      isEncrypted: true,
      passphrase: "wrong",
    }));
    Object.assign(node("node2"), { osds, passphrase: undefined });
    await expect(run({ backup, without: ["osd.1"] })).rejects.toThrow("do not reboot their nodes");
  });
});

test("with a mon store, a locked OSD is named before any mon stops, and a backup opens it", async () => {
  const scene = await createRecoveryScene();
  const backup = {
    ...(await backupOf(scene.world)),
    configKeys: { "dm-crypt/osd/u1/luks": "secret" },
  };
  scene.node("node2").passphrase = "secret";
  await expect(scene.run()).rejects.toThrow("cannot read osd.1");
  expect(scene.writes).toEqual([]);

  expect(await scene.run({ backup })).toBe(true);
  expect(scene.writes).toContain("prepare on node1");
});

describe("a backup of a cluster on claims", () => {
  test("first brings back the claims with their volumes", async () => {
    const scene = await createRecoveryScene(undefined, true);
    const backup = await backupOf(scene.world);
    const bindings = async () =>
      (await scene.world.kube.list(PersistentVolumeClaim)).map(
        ({ metadata, spec }) => `${metadata.name} ${spec?.volumeName}`,
      );
    const before = await bindings();
    await lose(scene, CephCluster, Secret, ConfigMap, PersistentVolumeClaim, PersistentVolume);
    expect([
      await scene.run({ backup, isDryRun: true }),
      await scene.run({ backup, confirm: async () => false }),
    ]).toEqual([true, false]);
    expect(scene.writes).toEqual([]);

    await scene.run({ backup });

    expect((await bindings()).sort()).toEqual(before.sort());
    expect(scene.writes.slice(0, 13).map((write) => write.split(" ")[1])).toEqual([
      "ConfigMap",
      ...Array<string>(6).fill("PersistentVolume"),
      ...Array<string>(6).fill("PersistentVolumeClaim"),
    ]);
    expect(scene.said).toContainEqual(
      expect.stringContaining("from a copy of mon a on pvc/rook-ceph-mon-a"),
    );
  });

  test("brings back a passphrase's Secret only if it opens the claim", async () => {
    const scene = await createRecoveryScene(undefined, true);
    const [place = ""] = scene.osdPlaces;
    const metadata = {
      namespace,
      name: "passphrase",
      labels: { pvc_name: place.slice("pvc/".length) },
    };
    const secret = objectOf(Secret, "passphrase", {
      metadata,
      data: { "dmcrypt-key": btoa("saved") },
    });
    const backup = withObjects(await backupOf(scene.world), secret);
    scene.node(place).passphrase = "rotated";
    await expect(scene.run({ backup, without: ["osd.0"] })).rejects.toThrow(
      `the backup's passphrase does not open ${place}`,
    );
    expect(scene.writes).toEqual([]);

    scene.node(place).passphrase = "saved";
    await scene.run({ backup, without: ["osd.0"] });
    expect(scene.writes).toContain("create Secret passphrase");

    scene.node(place).passphrase = "rotated";
    await scene.world.kube.mergePatch(Secret, keyOf(secret), {
      data: { "dmcrypt-key": btoa("rotated") },
    });
    await scene.run({ backup, without: ["osd.0"], isDryRun: true });
    expect(scene.said).toContainEqual(
      expect.stringMatching(/^The backup is outdated: .* the passphrase in Secret passphrase\./),
    );
  });

  test.each([
    ["saved", { "dmcrypt-key": btoa("saved"), "former-dmcrypt-key": btoa("live") }, false],
    ["live", { "dmcrypt-key": btoa("live") }, true],
    ["third", { "dmcrypt-key": btoa("live") }, true],
  ])(
    "replaces a Secret's passphrase only if the backup's opens the claim: the %s one opens it",
    async (right, data, isOutdated) => {
      const { world, node, run, said, osdPlaces } = await createRecoveryScene(undefined, true);
      const [place = ""] = osdPlaces;
      const metadata = {
        namespace,
        name: "passphrase",
        labels: { pvc_name: place.slice("pvc/".length) },
      };
      const secretWith = (text: string) =>
        objectOf(Secret, "passphrase", { metadata, data: { "dmcrypt-key": btoa(text) } });
      const backup = withObjects(await backupOf(world), secretWith("saved"));
      await world.kube.create(Secret, secretWith("live"));
      node(place).passphrase = right;

      await run({ backup, without: ["osd.0"] });

      expect((await world.kube.get(Secret, metadata))?.data).toEqual(data);
      expect(said.some((line) => line.includes("the passphrase in Secret"))).toBe(isOutdated);
    },
  );
});

describe("the objects of a backup", () => {
  /**
   * What would return of these objects, in a Kubernetes that has another CephCluster than the
   * backup, and the volumes `present`.
   */
  async function returning(
    objects: SavedObject[],
    present: PersistentVolume[] = [],
  ): Promise<KubeObject[]> {
    const { world } = await createRecoveryScene();
    const backup = {
      ...(await backupOf(world)),
      objects: [objectOf(CephCluster, "former"), ...objects],
    };
    for (const each of present) await world.kube.create(PersistentVolume, each);
    return (await missingObjects(world.kube, backup)).map(({ object }) => object);
  }

  test("include no second CephCluster, and nothing of another kind or namespace", async () => {
    const elsewhere = objectOf(Secret, "x", { metadata: { name: "x", namespace: "kube-system" } });
    expect(await returning([objectOf(Pod, "x"), elsewhere])).toEqual([]);
  });

  test("have volumes that Kubernetes keeps, and reserves for their claims", async () => {
    const { metadata, spec } = boundVolume("data");
    expect(
      await returning([
        volume("data", {
          metadata: { ...metadata, uid: "former", ownerReferences: [{ uid: "gone" }] },
        }),
      ]),
    ).toEqual([
      {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: {
          name: "pvc-data",
          annotations: { "pv.kubernetes.io/provisioned-by": "rook-ceph.rbd.csi.ceph.com" },
        },
        spec: {
          ...spec,
          claimRef: { namespace: "apps", name: "data" },
          persistentVolumeReclaimPolicy: "Retain",
        },
      },
    ]);
  });

  test("give a released volume to no later claim of the same name", async () => {
    expect(await returning([volume("data", { status: { phase: "Released" } })])).toMatchObject([
      { spec: { claimRef: { uid: "former-data" }, persistentVolumeReclaimPolicy: "Retain" } },
    ]);
  });

  test("have no volume whose name or image has one already", async () => {
    const present = [
      { ...boundVolume("a"), metadata: { name: "renamed" } },
      { ...boundVolume("other"), metadata: { name: "pvc-b" } },
    ];
    expect(await returning([volume("a"), volume("b"), volume("c")], present)).toMatchObject([
      { metadata: { name: "pvc-c" } },
    ]);
  });

  test("keep buckets, and the ids of accounts", async () => {
    const bucket = objectOf(ObjectBucket, "bucket", { spec: { reclaimPolicy: "Delete" } });
    const account = objectOf(CephObjectStoreAccount, "account", {
      spec: { store: "s" },
      status: { accountID: "RGW1" },
    });
    expect(await returning([bucket, account])).toMatchObject([
      { spec: { reclaimPolicy: "Retain" } },
      { spec: { accountID: "RGW1" } },
    ]);
  });

  test("stay deleted in a Kubernetes that has lost nothing", async () => {
    const { world } = await createRecoveryScene();
    expect(
      await missingObjects(world.kube, withObjects(await backupOf(world), volume("deleted"))),
    ).toEqual([]);
  });

  test("name a claim that has got another volume", async () => {
    const { backup, run, world, said } = await disaster();
    const claimRef = { namespace, name: "data" };
    const spec = {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
      volumeName: "empty",
    };
    await world.kube.create(PersistentVolumeClaim, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: claimRef,
      spec,
    });

    await run({
      backup: withObjects(
        backup,
        volume("old", { spec: { ...boundVolume("old").spec, claimRef } }),
      ),
      isDryRun: true,
    });

    expect(said).toContainEqual(
      expect.stringMatching(/^These PVCs already have another volume.*: rook-ceph\/data$/),
    );
  });
});
