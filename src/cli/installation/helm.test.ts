import { afterEach, describe, expect, test } from "@jest/globals";
import {
  closeAll,
  kubernetes,
  namespace,
  problemsOf,
} from "../../../test/support/installation-scene.ts";
import {
  ClusterRoleBinding,
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  type Kind,
  type KubeObject,
  Lease,
  ServiceAccount,
} from "../../library/kube/index.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStoreUser } from "../../operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import { checkInstallation } from "./decide.ts";

afterEach(closeAll);

describe("the check of an installation by Helm", () => {
  const marksOf = (name: string, home = namespace) => ({
    "meta.helm.sh/release-name": name,
    "meta.helm.sh/release-namespace": home,
  });
  const annotations = marksOf("rook-ceph-cluster");

  /** The operator, and a cluster in its namespace whose release has this inventory. */
  async function withRelease(data?: Readonly<Record<string, string>>) {
    const world = await kubernetes();
    const { store } = world;
    await world.install();
    const mark = <T extends KubeObject>(kind: Kind<T>, object: T, marks: object) =>
      store.change(kind, object, (now) => ({
        ...now,
        metadata: { ...now.metadata, annotations: marks },
      }));
    for (const each of store.list(Deployment)) mark(Deployment, each, marksOf("rook-ceph"));
    mark(CephCluster, world.addCluster(namespace), annotations);
    const metadata = { namespace, name: "rook-ceph-cluster-inventory" };
    if (data) store.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    const addUser = (name: string, marks: Readonly<Record<string, string>>) =>
      store.create(CephObjectStoreUser, {
        apiVersion: CephObjectStoreUser.apiVersion,
        kind: CephObjectStoreUser.kind,
        metadata: { namespace, name, annotations: marks },
        spec: { store: "store" },
      });
    const linesOf = async (check: string) =>
      checkInstallation(await world.observe()).filter(({ name }) => name === check);
    return { ...world, mark, addUser, linesOf };
  }

  test("names the users and classes that have left the values", async () => {
    const { store, addUser, linesOf } = await withRelease({
      objects: "CephCluster/a\nCephObjectStoreUser/present",
    });
    addUser("present", annotations);
    addUser("former", annotations);
    addUser("by-hand", {});
    addUser("of-an-application", marksOf("shop"));
    store.create(StorageClass, {
      apiVersion: StorageClass.apiVersion,
      kind: StorageClass.kind,
      metadata: {
        name: "old",
        annotations: { ...annotations, "storageclass.kubernetes.io/is-default-class": "true" },
      },
      provisioner: "rook-ceph.rbd.csi.ceph.com",
    });

    const left = "is no longer in the values of the Helm release rook-ceph/rook-ceph-cluster, but";
    const remedy = "add it to the values again, or delete it";
    expect(await linesOf("helm")).toMatchObject([
      { message: `CephObjectStoreUser former ${left} its keys are still valid; ${remedy}` },
      {
        result: "warning",
        message: `StorageClass old ${left} is still a default class; ${remedy}`,
      },
    ]);
  });

  test.each([
    ["without an inventory", undefined],
    ["that another chart of the release may have created", { objects: "", isSubchart: "true" }],
  ])("names no user %s", async (_case, data) => {
    const { addUser, linesOf } = await withRelease(data);
    addUser("user", annotations);

    expect(await linesOf("helm")).toEqual([]);
  });

  test("lets Helm create missing accounts, permissions and CRDs", async () => {
    const { store, mark, addCluster, linesOf } = await withRelease();
    mark(CephCluster, addCluster("second"), marksOf("storage", "second"));
    for (const account of store.list(ServiceAccount)) store.remove(ServiceAccount, account);
    for (const binding of store.list(ClusterRoleBinding)) store.remove(ClusterRoleBinding, binding);
    for (const crd of store.list(CustomResourceDefinition))
      if (crd.metadata.name?.startsWith("cephclients."))
        store.remove(CustomResourceDefinition, crd);
      else mark(CustomResourceDefinition, crd, marksOf("rook-ceph"));

    const lines = [...(await linesOf("crds")), ...(await linesOf("rights"))];

    expect([...new Set(lines.map(({ command }) => command))]).toEqual([
      "helm -n rook-ceph upgrade rook-ceph CHART --reset-then-reuse-values",
      "helm -n second upgrade storage CHART --reset-then-reuse-values",
    ]);
  });

  test.each([
    [{}, "helm -n rook-ceph install rook-ceph charts/rook-ceph --values FILE"],
    [{ "helm.toolkit.fluxcd.io/name": "ceph" }, "from Git"],
  ])(
    "tells how to install a removed operator for a cluster with the labels %j",
    async (labels, remedy) => {
      const { store, observe } = await withRelease();
      for (const each of store.list(CephCluster))
        store.change(CephCluster, each, (now) => ({
          ...now,
          metadata: { ...now.metadata, labels },
        }));
      for (const each of store.list(Deployment)) store.remove(Deployment, each);
      store.create(Lease, {
        apiVersion: "coordination.k8s.io/v1",
        kind: "Lease",
        metadata: { namespace, name: "rook-ceph-operator" },
        spec: { holderIdentity: "gone", renewTime: "2026-01-01T00:00:00.000000Z" },
      });

      expect(problemsOf(await observe())).toEqual([expect.stringContaining(remedy)]);
    },
  );
});
