import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ceph, clusterFindings, clusterName, toolbox } from "../support/ceph-cluster.ts";
import { endClientLoad, startClientLoad } from "../support/client-load.ts";
import { eventually } from "../support/eventually.ts";
import { kernelNode } from "../support/kernel-node.ts";
import {
  createKernelCluster,
  deployedOsds,
  expectKeepsakes,
  osdMap,
  patchCluster,
  publicTexts,
  readyWith,
  rebootOsds,
  showsKeepsake,
  slowly,
  writeKeepsakes,
} from "../support/kernel-osds.ts";
import { kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const bay = (number: number) => `/dev/disk/by-path/bay${number}`;
const ofEncrypted = bay(0);
const ofPlain = bay(1);
const ofMetadata = bay(2);
const ofUser = bay(3);
const metadata = { metadataDevice: ofMetadata, databaseSizeMB: "1024" };
const devices = [
  { name: ofEncrypted, config: { ...metadata, walSizeMB: "256", encryptedDevice: "true" } },
  { name: ofPlain, config: { ...metadata, initialWeight: "0.01", primaryAffinity: "0" } },
  { name: "/dev/mine/data", config: { encryptedDevice: "true" } },
];

const idOn = async (device: string) =>
  (await deployedOsds()).find((osd) => osd.device === device)?.id ?? -1;
const volumesOn = async (disk: string) =>
  (await kernelNode.run(`pvs --noheadings -o lv_name ${disk}`)).match(/osd-[a-z]+/g)?.sort();

interface Listed {
  readonly type: string;
  readonly tags: Readonly<Record<string, string>>;
}

const listed = async () =>
  JSON.parse(
    await kernelNode.run("ceph-volume lvm list --format json", { seconds: 300 }),
  ) as Record<string, Listed[]>;

const openAsCephVolume = `
from ceph_volume import configuration
from ceph_volume.util import encryption
configuration.load('/dev/null')
encryption.set_dmcrypt_no_workqueue()
encryption.luks_format('passphrase', '/dev/mine/spare', '--pbkdf pbkdf2')
encryption.luks_open('passphrase', '/dev/mine/spare', 'spare')`;

describe("OSDs on logical volumes", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    await kernelNode.up("8G", "8G", "4G", "8G");
    await kernelNode.run(`vgcreate mine ${ofUser}; lvcreate --size 6G --name data mine`);
    await createKernelCluster({ storage: { nodes: [{ name: kernelNode.name, devices }] } });
    await readyWith(3);
    await writeKeepsakes();
  }, 1_800_000);

  afterAll(() => testCluster.down());

  test("have their databases on the metadata device, in the form that ceph-volume lists", async () => {
    const encrypted = await idOn(ofEncrypted);
    const plain = await idOn(ofPlain);
    const found = await listed();

    expect(await ceph("osd", "metadata", String(encrypted))).toMatchObject({
      bluefs_dedicated_db: "1",
      bluefs_dedicated_wal: "1",
    });
    expect(await ceph("osd", "metadata", String(plain))).toMatchObject({
      bluefs_db_size: String(2 ** 30),
      bluefs_dedicated_wal: "0",
    });
    expect(
      found[encrypted]?.map(({ type, tags }) => `${type} ${tags["ceph.encrypted"]}`).sort(),
    ).toEqual(["block 1", "db 1", "wal 1"]);
    expect(Object.keys(found).sort()).toEqual(["0", "1", "2"]);
  });

  test("are encrypted with the same table of dm-crypt as a volume that ceph-volume opens", async () => {
    const tables = await kernelNode.run(
      `lvcreate --yes --size 64M --name spare mine >&2
      python3 -c "${openAsCephVolume}" >&2
      dmsetup table --target crypt | cut -d' ' -f4,5,9-
      cryptsetup close spare; lvremove --yes mine/spare >&2`,
      { seconds: 300 },
    );

    const [first, ...others] = tables.trim().split("\n");
    expect(first).toContain("no_write_workqueue");
    expect(others).toEqual([first, first, first, first]);
  });

  test("have their weight and their primary affinity", async () => {
    const id = await idOn(ofPlain);
    const { nodes } = await ceph<{ nodes: { id: number; crush_weight: number }[] }>("osd", "tree");

    expect(nodes.find((node) => node.id === id)?.crush_weight).toBeCloseTo(0.01, 4);
    expect((await osdMap()).find(({ osd }) => osd === id)?.primary_affinity).toBe(0);
  });

  test("show the written text on a disk only if they are not encrypted, and their passphrases nowhere", async () => {
    expect([
      await showsKeepsake(ofEncrypted),
      await showsKeepsake(ofPlain),
      await showsKeepsake(ofUser),
    ]).toEqual([false, true, false]);
    const texts = await publicTexts();
    for (const { uuid } of (await deployedOsds()).filter(({ isEncrypted }) => isEncrypted)) {
      const passphrase = await toolbox(["ceph", "config-key", "get", `dm-crypt/osd/${uuid}/luks`]);
      expect([passphrase.length, texts.includes(passphrase)]).toEqual([172, false]);
    }
  });

  test("get new keys, with which ceph-volume could still fetch their passphrases", async () => {
    const lockboxKeys = async () =>
      Object.values(await listed()).flatMap(
        (volumes) => volumes[0]?.tags["ceph.cephx_lockbox_secret"] || [],
      );
    const before = await lockboxKeys();
    await patchCluster({
      security: { cephx: { daemon: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } },
    });
    const osds = await readyWith(3, ({ takesPendingKey }) => takesPendingKey === true);
    const inCeph = (uuid: string) =>
      eventually(
        "the toolbox has the new key",
        () => toolbox(["ceph", "auth", "get-key", `client.osd-lockbox.${uuid}`]),
        slowly,
      );

    const after = await lockboxKeys();
    expect(after.toSorted()).toEqual(
      (
        await Promise.all(osds.filter((osd) => osd.isEncrypted).map(({ uuid }) => inCeph(uuid)))
      ).sort(),
    );
    expect(after.filter((key) => before.includes(key))).toEqual([]);
  }, 1_200_000);

  test("come back after a power cut, under other device names", async () => {
    await rebootOsds({ shufflesDisks: true });

    await expectKeepsakes();
  }, 1_200_000);

  test("one is replaced under a writing client, and the new disk gets its id and its space on the metadata device", async () => {
    const id = await idOn(ofEncrypted);
    const before = (await deployedOsds()).find((osd) => osd.id === id);
    await startClientLoad("kept", undefined, 1);
    const [annotate = ""] = commandsOf("docs/disks/replace.md", "Replace a disk");
    await kubectl(annotate.replaceAll("osd-1", `osd-${id}`).trim().split(" ").slice(1));
    await eventually(
      "the disk can be swapped",
      async () => expect(await clusterFindings()).toContain(`is the wiped disk of OSD ${id}`),
      slowly,
    );
    expect(await volumesOn(ofMetadata)).toEqual(["osd-db"]);

    await kernelNode.replaceDisk(0);
    await kubectl(["delete", "-n", namespace, "jobs", "-l", "app=rook-ceph-osd-prepare"]);
    const osds = await readyWith(3);

    expect(osds.find((osd) => osd.device === ofEncrypted)).toMatchObject({
      id,
      isEncrypted: true,
      uuid: expect.not.stringMatching(before?.uuid ?? ""),
    });
    expect(await volumesOn(ofMetadata)).toEqual(["osd-db", "osd-db", "osd-wal"]);
    expect(await endClientLoad()).toMatchObject({ bad: [] });
    await expectKeepsakes();
  }, 1_800_000);

  test("are removed with the cluster's data, and a user's volume stays", async () => {
    await patchCluster({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } });
    await kubectl(["delete", "-n", namespace, "cephcluster", clusterName, "--timeout=600s"], {
      seconds: 620,
    });

    expect(
      await kernelNode.run(`wipefs ${ofEncrypted} ${ofPlain} ${ofMetadata} /dev/mine/data`),
    ).toBe("");
    expect(
      (await kernelNode.run("lvs --noheadings -o lv_name,lv_tags; dmsetup ls | cut -f1")).match(
        /\S+/g,
      ),
    ).toEqual(["data", "mine-data"]);
  }, 900_000);
});
