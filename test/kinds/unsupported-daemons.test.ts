import { describe, expect, test } from "@jest/globals";
import { Deployment, Pod } from "../../src/library/kube/kinds.ts";
import { CephClient } from "../../src/operator/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { authGet } from "../../src/operator/ceph/commands/auth.ts";
import { live } from "../support/mon-world.ts";
import { power, threeNodes } from "../support/slow-scene.ts";
import { createSettledWorld, createTestWorld } from "../support/test-world.ts";

const namespace = "rook-ceph";
const osd = "rook-ceph-osd-0";

const withVariable = (name: string, value: string) => (deployment: Deployment) => {
  const [container] = deployment.spec?.template.spec?.containers ?? [];
  container?.env?.push({ name, value });
};
const lvmOnClaim = (deployment: Deployment) => {
  const [container] = deployment.spec?.template.spec?.containers ?? [];
  for (const variable of container?.env ?? [])
    if (variable.name === "ROOK_CV_MODE") variable.value = "lvm";
  deployment.metadata.labels = {
    ...deployment.metadata.labels,
    "ceph.rook.io/pvc": "set1-data-0abcde",
  };
};
const withoutLvm = "osd.0 (encrypted or with a metadata device, on a node's devices without LVM)";

describe("a cluster of Rook with daemons that the operator cannot run", () => {
  test.each<[string, string, (deployment: Deployment) => void, string]>([
    ["OSDs on LVM volumes in claims", osd, lvmOnClaim, "osd.0 (on LVM volumes inside PVCs)"],
    [
      "raw OSDs with a metadata device",
      osd,
      withVariable("ROOK_METADATA_DEVICE", "/dev/sdx"),
      withoutLvm,
    ],
  ])("stays as it is: %s", async (_name, name, change, named) => {
    const world = await createTestWorld({
      devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    });
    await world.settle();
    const found = structuredClone(await world.kube.get(Deployment, { namespace, name }));
    if (found === undefined) throw new Error(`${name} does not exist`);
    change(found);
    await world.kube.writesAs("rook").update(Deployment, found);
    const specs = async () =>
      (await world.kube.list(Deployment, { namespace })).map(({ spec }) => spec);
    const before = await specs();
    // otherwise this restarts every mon
    await world.kube.mergePatch(
      CephCluster,
      { namespace, name: "rook-ceph" },
      { spec: { labels: { mon: { tier: "gold" } } } },
    );
    const caps = { mon: "allow r" };
    await world.kube.create(CephClient, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephClient",
      metadata: { namespace, name: "reader" },
      spec: { caps },
    });
    await world.settle();

    expect(await world.conditionOf(CephClient, "reader", "Ready")).toMatchObject({
      status: "False",
      reason: "DaemonsNotSupported",
    });
    expect(await authGet(world.ceph.admin(), "client.reader")).toBeUndefined();
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "DaemonsNotSupported",
      message: `Rook created daemons that this operator cannot run yet: ${named}; it changes nothing in this cluster; install Rook's operator again`,
    });
    expect(await specs()).toEqual(before);
  });

  test("keeps the keys of its mgrs and its stuck Pods although its spec is refused, too", async () => {
    const world = await createSettledWorld({ devices: threeNodes });
    const found = structuredClone(await world.kube.get(Deployment, { namespace, name: osd }));
    if (found === undefined) throw new Error(`${osd} does not exist`);
    lvmOnClaim(found);
    await world.kube.writesAs("rook").update(Deployment, found);
    const spec = { external: { enable: true } };
    await world.kube.mergePatch(CephCluster, { namespace, name: "rook-ceph" }, { spec });
    const readKeys = () =>
      Promise.all(["mgr.a", "mgr.b"].map((name) => authGet(world.ceph.admin(), name)));
    const keys = await readKeys();
    const [mgr] = await world.kube.list(Pod, { namespace, labels: { mgr_role: "active" } });

    await power(world, mgr?.spec?.nodeName ?? "", "no-kubelet");
    await live(world, 900);

    expect(await world.condition("Ready")).toMatchObject({ reason: "InvalidSpec" });
    expect(await readKeys()).toEqual(keys);
    const stuck = await world.kube.get(Pod, { namespace, name: mgr?.metadata.name ?? "" });
    expect(stuck?.metadata.ownerReferences).toEqual([
      expect.objectContaining({ kind: "ReplicaSet" }),
    ]);
  });
});
