import { expect, test } from "@jest/globals";
import { namespace, statusScene } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { doNotReconcileLabel } from "../../../operator/daemons/labels.ts";
import { awaitedIn } from "../../commands/status/verdict.ts";

test("a Ready cluster is no end of the wait while MDSs and RGWs lack its image", async () => {
  const { world, kube, look } = await statusScene();
  const image = "quay.io/ceph/ceph:v20.2.6";
  await kube.mergePatch(CephCluster, keyOf(namespace), {
    spec: {
      cephVersion: { image },
      crashCollector: { disable: true },
      monitoring: { metricsDisabled: true },
    },
  });
  // only the CephCluster gets passes
  do {
    await world.reconcile(keyOf(namespace));
    await world.clock.advance(10_000);
  } while ((await kube.get(CephCluster, keyOf(namespace)))?.status?.phase !== "Ready");

  expect(awaitedIn(await look())).toMatchObject({
    severity: "progress",
    summary: `mds.myfs-a, mds.myfs-b and rgw.my-store have yet to run the image ${image}`,
  });

  await world.clock.advance(900_000);
  expect(awaitedIn(await look())).toMatchObject({ severity: "fault", code: "UpdateUnfinished" });

  const label = (value: string | null) =>
    kube.mergePatch(CephFilesystem, keyOf("myfs"), {
      metadata: { labels: { [doNotReconcileLabel]: value } },
    });
  await label("true");
  await world.reconcile(keyOf(namespace));
  expect(awaitedIn(await look())?.summary).not.toContain("mds");

  await label(null);
  await world.settle();
  expect(awaitedIn(await look())).toBeUndefined();
}, 60_000);
