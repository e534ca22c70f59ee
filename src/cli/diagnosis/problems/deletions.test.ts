import { expect, test } from "@jest/globals";
import { commandsOf, namespace, statusScene } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";

test("a deletion that has stopped the daemons is an outage, with the way back", async () => {
  const { world, kube, look } = await statusScene();

  await kube.delete(CephCluster, keyOf(namespace), { propagationPolicy: "Foreground" });
  // a pass would start the daemons again
  await world.clock.advance(120_000);
  const status = await look();

  expect(status.problems).toMatchObject([
    { severity: "outage", code: "StoppedByDeletion", claims: ["shop/db", "shop/files"] },
  ]);
  expect(commandsOf(status)[0]).toBe("jackdaw recover --namespace rook-ceph");
});

test("a deletion that leaves the daemons running is no outage", async () => {
  const { kube, after } = await statusScene();

  await kube.delete(CephCluster, keyOf(namespace));

  expect((await after(40)).state).toBe("fault");
});
