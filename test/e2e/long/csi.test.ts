import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Secret } from "../../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import type { CephFilesystemSubVolumeGroup } from "../../../src/operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import type { ClientProfile } from "../../../src/operator/api/shared/client-profile.ts";
import type { CephConnection } from "../../../src/operator/csi/configure/ceph-connection.ts";
import { doNotReconcileLabel } from "../../../src/operator/daemons/labels.ts";
import { csiDefinitions } from "../../support/csi-definitions.ts";
import { cephfsDriver, driverDefinitions } from "../../support/csi-drivers.ts";
import {
  ceph,
  clusterFindings,
  clusterName,
  createCephCluster,
  deployToolbox,
  promptScrubs,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { csiClientOn } from "../support/csi-client.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const copies = { replicated: { size: 1, requireSafeReplicaSize: false }, failureDomain: "osd" };
const inCluster = (kind: string, name: string, spec: object) =>
  ({ apiVersion: "ceph.rook.io/v1", kind, metadata: { name, namespace }, spec }) as KubeObject;
const connection = () => getObject<CephConnection>(namespace, "cephconnection", namespace);
const profile = (name: string) => getObject<ClientProfile>(namespace, "clientprofile", name);
const changeCluster = (spec: object) =>
  kubectl([
    "patch",
    "-n",
    namespace,
    "cephcluster",
    clusterName,
    "--type=merge",
    "-p",
    JSON.stringify({ spec }),
  ]);

/** The capabilities of the drivers' users in Ceph. */
async function capsInCeph(): Promise<Record<string, unknown>> {
  const { auth_dump } = await ceph<{ auth_dump: { entity: string; caps: unknown }[] }>(
    "auth",
    "ls",
  );
  return Object.fromEntries(
    auth_dump
      .filter(({ entity }) => entity.startsWith("client.csi-"))
      .map(({ entity, caps }) => [entity, caps]),
  );
}

describe("what CSI drivers need", () => {
  let one: ReturnType<typeof csiClientOn>;
  let other: ReturnType<typeof csiClientOn>;

  beforeAll(async () => {
    await testCluster.up(2);
    const devices = { node1: [await testCluster.addDisk(1)] };
    await operator.deploy();
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: promptScrubs });
    await waitForReady();
    await deployToolbox();
  });

  afterAll(() => testCluster.down());

  test("is created once ceph-csi-operator's kinds are installed, without a restart of the operator", async () => {
    expect(await capsInCeph()).toEqual({});
    await applyObjects(...driverDefinitions, ...csiDefinitions);
    for (const user of ["rbd-node", "rbd-provisioner", "cephfs-node", "cephfs-provisioner"])
      await eventually(
        `${user} has its Secret`,
        () => getObject(namespace, "secret", `rook-csi-${user}`),
        { seconds: 90 },
      );

    expect((await profile(namespace)).spec.cephConnectionRef).toEqual({ name: namespace });
    const { spec } = await connection();
    expect(spec.monitors).toEqual([expect.stringMatching(/^\d+\.\d+\.\d+\.\d+:6789$/)]);
    expect(await capsInCeph()).toEqual({
      "client.csi-cephfs-node": {
        mon: "allow r",
        mgr: "allow rw",
        mds: "allow rw",
        osd: "allow rwx tag cephfs metadata=*, allow rw tag cephfs data=*",
      },
      "client.csi-cephfs-provisioner": {
        mon: "allow r, allow command 'osd blocklist'",
        mgr: "allow rw",
        mds: "allow *",
        osd: "allow rw tag cephfs metadata=*",
      },
      "client.csi-rbd-node": { mon: "profile rbd", mgr: "allow rw", osd: "profile rbd" },
      "client.csi-rbd-provisioner": {
        mon: "profile rbd, allow command 'osd blocklist'",
        mgr: "allow rw",
        osd: "profile rbd",
      },
    });
    const secrets = (await listObjects<Secret>(namespace, "secrets")).filter(({ metadata }) =>
      metadata.name?.startsWith("rook-csi-"),
    );
    expect(secrets.map(({ type, data }) => [type, Object.keys(data ?? {}).sort()])).toEqual(
      Array.from({ length: 4 }, () => ["kubernetes.io/rook", ["userID", "userKey"]]),
    );
    await waitForReady();
    [one, other] = [csiClientOn("node1", spec.monitors), csiClientOn("node2", spec.monitors)];
    await Promise.all([one.start(), other.start()]);
  });

  test("is incomplete without a Driver, and the cluster says so", async () => {
    await eventually("the cluster has its remark", async () =>
      expect(await clusterFindings()).toContain("contains no Driver"),
    );
  });

  test("lets the RBD provisioner manage images and fence clients, and the node read them", async () => {
    await applyObjects(inCluster("CephBlockPool", "images", copies));
    await kubectl(
      ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=60s", "cephblockpool/images"],
      { seconds: 70 },
    );
    await one.run(`
      as rbd-provisioner rbd create images/one --size 64M
      as rbd-provisioner rbd resize images/one --size 96M --no-progress
      as rbd-provisioner rbd snap create images/one@s --no-progress
      as rbd-provisioner rbd clone --rbd-default-clone-format 2 images/one@s images/two
      as rbd-provisioner rados -p images setomapval csi.volumes.default csi.volume.pvc-1 1
      as rbd-provisioner ceph osd blocklist add 192.0.2.1:0/0
      as rbd-provisioner ceph osd blocklist rm 192.0.2.1:0/0`);
    expect(
      JSON.parse(await other.run("as rbd-node rbd info images/two --format json")),
    ).toMatchObject({
      name: "two",
      size: 96 * 1024 ** 2,
    });
    await one.run(`
      as rbd-provisioner rbd snap rm images/one@s --no-progress
      as rbd-provisioner rbd rm images/two --no-progress
      as rbd-provisioner rbd rm images/one --no-progress
      as rbd-provisioner rados -p images rm csi.volumes.default`);
    for (const user of ["rbd-provisioner", "rbd-node"] as const)
      for (const command of ["ceph auth ls", "ceph osd pool create mine", "ceph osd out 0"])
        expect([user, command, await one.refusal(user, command)]).toEqual([
          user,
          command,
          expect.stringContaining("access denied"),
        ]);
  });

  test("lets the CephFS provisioner manage subvolumes and fence clients, but not read files", async () => {
    const spec = {
      metadataPool: copies,
      dataPools: [{ name: "replicated", ...copies }],
      metadataServer: { activeCount: 1 },
    };
    await applyObjects(
      inCluster("CephFilesystem", "myfs", spec),
      inCluster("CephFilesystemSubVolumeGroup", "team", {
        filesystemName: "myfs",
        clusterID: "team",
      }),
    );
    const ready = [
      "--for=condition=Ready",
      "--timeout=120s",
      "cephfilesystem/myfs",
      "cephfilesystemsubvolumegroup/team",
    ];
    await kubectl(["wait", "-n", namespace, ...ready], { seconds: 250 });
    expect((await profile("team")).spec.cephFs).toEqual({
      subVolumeGroup: "team",
      cephCsiSecrets: {
        controllerPublishSecret: { name: "rook-csi-cephfs-provisioner", namespace },
      },
    });
    await one.run(`
      as cephfs-provisioner ceph fs subvolume create myfs one 10485760 --group_name team
      as cephfs-provisioner ceph fs subvolume resize myfs one 20971520 --group_name team
      as cephfs-provisioner ceph fs subvolume snapshot create myfs one s --group_name team
      as cephfs-provisioner ceph fs subvolume snapshot clone myfs one s two --group_name team --target_group_name team
      as cephfs-provisioner rados -p myfs-metadata --namespace csi setomapval csi.volumes.default csi.volume.pvc-1 1
      as cephfs-provisioner rados -p myfs-metadata --namespace csi rm csi.volumes.default
      as cephfs-provisioner ceph osd blocklist add 192.0.2.1:0/0
      as cephfs-provisioner ceph osd blocklist rm 192.0.2.1:0/0
      for tries in $(seq 60); do
        as cephfs-provisioner ceph fs clone status myfs two --group_name team | grep -q complete && break; sleep 0.5
      done
      as cephfs-provisioner ceph fs subvolume rm myfs two --group_name team
      as cephfs-provisioner ceph fs subvolume snapshot rm myfs one s --group_name team`);
    expect(
      await one.refusal("cephfs-provisioner", "rados -p myfs-replicated put mine /etc/hostname"),
    ).toContain("not permitted");
    expect(await one.refusal("cephfs-node", "ceph osd blocklist add 192.0.2.1:0/0")).toContain(
      "access denied",
    );
    expect(await one.refusal("cephfs-node", "rados -p images put mine /etc/hostname")).toContain(
      "not permitted",
    );
    for (const user of ["cephfs-provisioner", "cephfs-node"] as const)
      expect([user, await one.refusal(user, "ceph auth ls")]).toEqual([
        user,
        expect.stringContaining("access denied"),
      ]);
  });

  test("lets a Pod write to a subvolume, and a Pod on another node read it", async () => {
    const path = (
      await one.run("as cephfs-node ceph fs subvolume getpath myfs one --group_name team")
    ).trim();
    const mount = `mkdir -p /mnt && as cephfs-node ceph-fuse /mnt -r ${path} --client_fs myfs --log-to-stderr=false >/dev/null 2>&1`;
    await one.run(`${mount}; echo written on node1 >/mnt/file; sync -f /mnt/file`);
    expect(await other.run(`${mount}; cat /mnt/file`)).toBe("written on node1\n");
    await Promise.all([one.run("umount /mnt"), other.run("umount /mnt")]);
    await one.run("as cephfs-provisioner ceph fs subvolume rm myfs one --group_name team");
  });

  test("follows the spec", async () => {
    await changeCluster({
      csi: {
        cephfs: { kernelMountOptions: "ms_mode=prefer-crc" },
        readAffinity: { enabled: true },
      },
    });
    await eventually("the objects are as the spec asks", async () => {
      expect((await connection()).spec.readAffinity?.crushLocationLabels).toContain(
        "topology.rook.io/rack",
      );
      for (const name of [namespace, "team"])
        expect((await profile(name)).spec.cephFs?.kernelMountOptions).toEqual({
          ms_mode: "prefer-crc",
        });
    });
  });

  test("keeps the mount options of the Driver when the cluster requires msgr2", async () => {
    const kernelMountOptions = { recover_session: "clean" };
    const defaults = inCluster("OperatorConfig", "ceph-csi-operator-config", {
      driverSpecDefaults: { kernelMountOptions },
    });
    await applyObjects(cephfsDriver(namespace), { ...defaults, apiVersion: "csi.ceph.io/v1" });
    // only the group follows the spec then, so the mon keeps its ports
    const label = (change: string) =>
      kubectl([
        "label",
        "-n",
        namespace,
        "cephcluster",
        clusterName,
        `${doNotReconcileLabel}${change}`,
      ]);
    await label("=true");
    await changeCluster({
      csi: { cephfs: null },
      network: { connections: { requireMsgr2: true } },
    });

    await eventually("the group's ClientProfile has both", async () =>
      expect((await profile("team")).spec.cephFs?.kernelMountOptions).toEqual({
        ...kernelMountOptions,
        ms_mode: "prefer-crc",
      }),
    );

    await changeCluster({ network: null });
    await label("-");
  });

  test("goes with the group and the cluster", async () => {
    const all = [
      "cephfilesystemsubvolumegroup/team",
      "cephfilesystem/myfs",
      "cephblockpool/images",
      `cephcluster/${clusterName}`,
    ];
    await kubectl(["delete", "-n", namespace, "--timeout=180s", ...all], { seconds: 190 });
    const left = await listObjects<CephFilesystemSubVolumeGroup>(
      namespace,
      "cephconnections,clientprofiles",
    );
    expect(left.map(({ metadata }) => metadata.name)).toEqual([]);
  });
});
