import { expect, test } from "@jest/globals";
import { breakMons, monsOf, request } from "../../../../test/support/mon-world.ts";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { keyOf, PersistentVolumeClaim, Pod } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";

const { namespace } = request;
const volumeClaimTemplate = {
  spec: { storageClassName: "local", resources: { requests: { storage: "10Gi" } } },
};

test("a lost mon whose Pod alone keeps its deleted claim is not stopped to make room for its successor", async () => {
  const world = await createSettledWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    ipFamilies: ["IPv4", "IPv6"],
    spec: { mon: { count: 3, volumeClaimTemplate }, network: { provider: "host" } },
  });
  for (const pod of await world.kube.list(Pod, { namespace, labels: { mon: "b" } })) {
    await breakMons(world, pod.spec?.nodeName ?? "", "b");
    await world.kube.delete(Pod, keyOf(pod));
  }
  await world.clock.advance(30_000);
  await world.kube.delete(PersistentVolumeClaim, { namespace, name: "rook-ceph-mon-b" });
  await world.kube.mergePatch(CephCluster, request, { spec: { network: { ipFamily: "IPv6" } } });
  await world.clock.advance(590_000);

  for (let pass = 0; pass < 25; pass += 1) {
    await world.reconcile(request);
    await world.clock.advance(1000);
  }

  expect((await monsOf(world)).monmap).toContain("b");
  expect(await world.names(PersistentVolumeClaim)).toContain("rook-ceph-mon-b");
  expect(JSON.stringify(await world.condition("Progressing"))).toContain(
    "only its Pod keeps the deleted PVC rook-ceph-mon-b",
  );
});
