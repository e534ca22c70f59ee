import { describe, expect, test } from "@jest/globals";
import { CephClient } from "../../src/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../src/api/ceph-cluster/ceph-cluster.ts";
import { authGet } from "../../src/ceph/commands/auth.ts";
import { Deployment } from "../../src/kube/kinds.ts";
import { createTestWorld } from "../support/test-world.ts";

const namespace = "rook-ceph";
const osd = "rook-ceph-osd-0";

const withVariable = (name: string, value: string) => (deployment: Deployment) => {
  const [container] = deployment.spec?.template.spec?.containers ?? [];
  container?.env?.push({ name, value });
};
const encrypted = ({ metadata }: Deployment) => {
  metadata.labels = { ...metadata.labels, encrypted: "true" };
};

describe("a cluster of Rook with daemons that the operator cannot run", () => {
  test.each<[string, string, (deployment: Deployment) => void, string]>([
    ["encrypted OSDs", osd, encrypted, "osd.0 (encrypted)"],
    ["OSDs on volume claims", osd, withVariable("ROOK_PVC_BACKED_OSD", "true"), "osd.0 (on volume claims)"],
    ["OSDs with a metadata device", osd, withVariable("ROOK_METADATA_DEVICE", "/dev/sdx"), "osd.0 (with a metadata or WAL device)"],
    ["OSDs on LVM volumes", osd, withVariable("ROOK_CV_MODE", "lvm"), "osd.0 (on LVM volumes)"],
  ])("stays as it is: %s", async (_name, name, change, named) => {
    const world = await createTestWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
    await world.settle();
    const found = structuredClone(await world.kube.get(Deployment, { namespace, name }));
    if (found === undefined) throw new Error(`${name} does not exist`);
    change(found);
    await world.kube.writesAs("rook").update(Deployment, found);
    const specs = async () => (await world.kube.list(Deployment, { namespace })).map(({ spec }) => spec);
    const before = await specs();
    // otherwise this restarts every mon
    await world.kube.mergePatch(CephCluster, { namespace, name: "rook-ceph" }, { spec: { labels: { mon: { tier: "gold" } } } });
    const caps = { mon: "allow r" };
    await world.kube.create(CephClient, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephClient",
      metadata: { namespace, name: "reader" },
      spec: { caps },
    });
    await world.settle();

    expect(await world.conditionOf(CephClient, "reader", "Ready")).toMatchObject({ status: "False", reason: "DaemonsNotSupported" });
    expect(await authGet(world.ceph.admin(), "client.reader")).toBeUndefined();
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "DaemonsNotSupported",
      message: `Rook created daemons that this operator cannot run yet: ${named}; it changes nothing in this cluster; install Rook's operator again`,
    });
    expect(await specs()).toEqual(before);
  });
});
