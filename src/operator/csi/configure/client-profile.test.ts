import { beforeEach, describe, expect, test } from "@jest/globals";
import {
  csiDefinitions,
  newerProfileDefinition,
} from "../../../../test/support/csi-definitions.ts";
import { defineCrd } from "../../../../test/support/define-crd.ts";
import { type Kube } from "../../../library/kube/index.ts";
import { CustomResourceDefinition, Namespace, Secret } from "../../../library/kube/kinds.ts";
import { silentLogger } from "../../../library/kube/logger.ts";
import { defineKind, type KubeObject } from "../../../library/kube/object.ts";
import { createFakeKube, type FakeKube } from "../../../library/simkube/api/fake-kube.ts";
import { ClientProfile } from "../../api/shared/client-profile.ts";
import { fieldManager } from "../../daemons/names.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import type { CsiClients } from "./apply-own.ts";
import { chosenSecrets } from "./chosen-secret.ts";
import { ensureClientProfile } from "./ensure-client-profile.ts";
import { isCsiInstalled } from "./is-csi-installed.ts";
import { removeClientProfile } from "./remove-client-profile.ts";

const Widget = defineKind<KubeObject>({
  apiVersion: "example.org/v1",
  kind: "Widget",
  plural: "widgets",
  namespaced: true,
});
const key = { namespace: "operators", name: "team-id" };
const wanted = {
  owner: { kind: Widget, namespace: "rook-ceph", name: "team" },
  operatorNamespace: "operators",
  clusterId: "team-id",
  spec: { cephFs: { subVolumeGroup: "team" } },
};
const other = { ...wanted, owner: { ...wanted.owner, name: "other" } };
const written: ClientProfile = {
  apiVersion: "csi.ceph.io/v1",
  kind: "ClientProfile",
  metadata: key,
  spec: { cephConnectionRef: { name: "mine" }, rbd: { radosNamespace: "space" } },
};

/** An API server with a Ceph cluster's namespace, and two objects in it. */
async function createKube(): Promise<FakeKube> {
  const kube = createFakeKube({ strict: true });
  for (const name of ["operators", "rook-ceph"])
    await kube.create(Namespace, { apiVersion: "v1", kind: "Namespace", metadata: { name } });
  await kube.create(CustomResourceDefinition, defineCrd(Widget, { type: "object" }));
  for (const name of ["team", "other"])
    await kube.create(Widget, {
      apiVersion: "example.org/v1",
      kind: "Widget",
      metadata: { namespace: "rook-ceph", name },
    });
  return kube;
}

describe("the ClientProfile of an object", () => {
  let kube: Kube & FakeKube;
  let clients: CsiClients;
  const find = () => kube.get(ClientProfile, key);

  beforeEach(async () => {
    kube = await createKube();
    clients = {
      kube: { ...kube, ...kube.writesAs(fieldManager) },
      live: kube,
      log: silentLogger,
      hasCsi: () => isCsiInstalled(kube, "operators"),
    };
    for (const definition of csiDefinitions)
      await kube.create(CustomResourceDefinition, definition);
  });

  test.each([
    ["is adopted, whoever wrote it", {}, []],
    [
      "stays as it is if a tool deploys it",
      { "app.kubernetes.io/managed-by": "Helm" },
      [expect.stringContaining("a user created")],
    ],
  ])("with exactly the wanted spec %s", async (_, labels, remarks) => {
    const spec = { cephConnectionRef: { name: "rook-ceph" }, ...wanted.spec };
    await kube
      .writesAs("velero")
      .create(ClientProfile, { ...written, metadata: { ...key, labels }, spec });

    expect((await ensureClientProfile(clients, wanted)).findings).toEqual(
      remarks.map((message) => ({ severity: "remark", message })),
    );
    await ensureClientProfile(clients, { ...wanted, spec: {} });

    expect((await find())?.spec.cephFs).toEqual(
      remarks.length === 0 ? undefined : wanted.spec.cephFs,
    );
  });

  test("is created with its owner, changes with it, and is removed", async () => {
    expect(await ensureClientProfile(clients, wanted)).toEqual({
      outcome: { state: "done" },
      findings: [],
    });
    expect(await find()).toMatchObject({
      metadata: {
        labels: { rook_cluster: "rook-ceph" },
        annotations: { "ceph.rook.io/owner": "widgets/team" },
      },
      spec: { cephConnectionRef: { name: "rook-ceph" }, cephFs: { subVolumeGroup: "team" } },
    });
    await ensureClientProfile(clients, { ...wanted, spec: { rbd: { radosNamespace: "team" } } });
    expect((await find())?.spec).toEqual({
      cephConnectionRef: { name: "rook-ceph" },
      rbd: { radosNamespace: "team" },
    });
    await removeClientProfile(clients, wanted);
    expect(await find()).toBeUndefined();
  });

  describe("with the Secret for RBD's nodes", () => {
    const controllerPublishSecret = { name: "provisioner", namespace: "rook-ceph" };
    const nodePublishSecret = { name: "node", namespace: "rook-ceph" };
    const spec = { rbd: { cephCsiSecrets: { controllerPublishSecret, nodePublishSecret } } };
    const installNewerCrd = () =>
      kube.apply(CustomResourceDefinition, newerProfileDefinition, { fieldManager: "helm" });
    const secretsAfterPass = async () => {
      await ensureClientProfile(clients, { ...wanted, spec });
      return (await find())?.spec.rbd?.cephCsiSecrets;
    };

    test("keeps the one that Rook wrote", async () => {
      await installNewerCrd();
      await kube
        .writesAs("rook")
        .create(ClientProfile, { ...written, spec: { ...written.spec, ...spec } });

      expect(await secretsAfterPass()).toEqual(spec.rbd.cephCsiSecrets);
      expect((await find())?.metadata.annotations).toHaveProperty(["ceph.rook.io/owner"]);
    });

    test("rests without it under an older CRD, and gets it under a newer ceph-csi-operator", async () => {
      await secretsAfterPass();
      kube.clearWrites();
      expect(await secretsAfterPass()).toEqual({ controllerPublishSecret });
      expect(kube.writes()).toEqual([]);

      await installNewerCrd();
      const status = { phase: "Ready" };
      await kube.mergePatch(ClientProfile, key, { status }, { subresource: "status" });

      expect(await secretsAfterPass()).toEqual(spec.rbd.cephCsiSecrets);
    });
  });

  test("is not written again if nothing differs", async () => {
    await ensureClientProfile(clients, wanted);
    kube.clearWrites();
    await ensureClientProfile(clients, wanted);
    expect(kube.writes()).toEqual([]);
  });

  test("is neither created nor removed without its CustomResourceDefinition", async () => {
    const bare = await createKube();
    bare.clearWrites();
    const without = {
      kube: bare,
      live: bare,
      log: silentLogger,
      hasCsi: () => Promise.resolve(true),
    };
    expect(await ensureClientProfile(without, wanted)).toEqual({
      outcome: { state: "done" },
      findings: [],
    });
    await removeClientProfile(without, wanted);
    expect(bare.writes()).toEqual([]);
  });

  test("is taken over from Rook completely", async () => {
    await kube.writesAs("rook").create(ClientProfile, written);
    await ensureClientProfile(clients, wanted);
    expect((await find())?.spec).toEqual({
      cephConnectionRef: { name: "rook-ceph" },
      cephFs: { subVolumeGroup: "team" },
    });
  });

  test("stays as it is if a user created it", async () => {
    await kube.create(ClientProfile, written);
    expect(await ensureClientProfile(clients, wanted)).toEqual({
      outcome: { state: "done" },
      findings: [
        asRemark(
          "a user created ClientProfile operators/team-id, and the operator does not change it; delete it, and the operator creates its own",
        ),
      ],
    });
    await removeClientProfile(clients, wanted);
    expect((await find())?.spec).toEqual(written.spec);
  });

  test("stays as it is if a user has replaced the one that the cache shows", async () => {
    await ensureClientProfile(clients, wanted);
    const former = await find();
    const cache = { ...clients.kube, get: () => Promise.resolve(former) } as CsiClients["kube"];
    await kube.delete(ClientProfile, key);
    await kube.create(ClientProfile, written);

    await ensureClientProfile({ ...clients, kube: cache }, { ...wanted, spec: {} });

    expect((await find())?.spec).toEqual(written.spec);
  });

  test("is that of another object with the same clusterID as long as that one exists", async () => {
    await ensureClientProfile(clients, other);
    expect((await ensureClientProfile(clients, wanted)).outcome).toMatchObject({
      state: "blocked",
      reason: "ClusterIdTaken",
      message: expect.stringContaining("belongs to widgets/other in namespace rook-ceph"),
    });
    await removeClientProfile(clients, wanted);
    expect(await find()).toMatchObject({
      metadata: { annotations: { "ceph.rook.io/owner": "widgets/other" } },
    });

    await kube.delete(Widget, { namespace: "rook-ceph", name: "other" });
    await ensureClientProfile(clients, wanted);
    expect(await find()).toMatchObject({
      metadata: { annotations: { "ceph.rook.io/owner": "widgets/team" } },
    });
  });

  test("waits until an earlier one is gone", async () => {
    await ensureClientProfile(clients, wanted);
    await kube.mergePatch(ClientProfile, key, {
      metadata: { finalizers: ["csi.ceph.com/cleanup"] },
    });
    await removeClientProfile(clients, wanted);
    expect((await ensureClientProfile(clients, wanted)).outcome).toMatchObject({
      state: "waiting",
      recheckAfterMs: 1000,
    });
  });

  test.each([
    [
      "cephfs",
      "controllerPublishSecret",
      "rook-csi-cephfs-provisioner",
      "csi.rook.io/CephFSProvisionerSecret",
    ],
    ["rbd", "nodePublishSecret", "rook-csi-rbd-node", "csi.rook.io/RBDNodeSecret"],
    [
      "rbd",
      "controllerPublishSecret",
      "rook-csi-rbd-provisioner",
      "csi.rook.io/RBDProvisionerSecret",
    ],
  ] as const)(
    "names for %s the %s that a user annotated, else the usual one",
    async (driver, field, usual, annotation) => {
      const of = async () => (await chosenSecrets(kube, "rook-ceph", driver))[field];
      expect(await of()).toEqual({ name: usual, namespace: "rook-ceph" });
      const annotations = { [annotation]: "true" };
      await kube.create(Secret, {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { namespace: "rook-ceph", name: "restricted", annotations },
      });
      expect(await of()).toEqual({ name: "restricted", namespace: "rook-ceph" });
    },
  );
});
