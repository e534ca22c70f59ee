import { expect, test } from "@jest/globals";
import { decideChecked } from "../../../../test/support/decide-checked.ts";
import { osdWorld, patchSpec } from "../../../../test/support/osd-world.ts";
import {
  namespace,
  operatorDeployment,
  remediesOf,
} from "../../../../test/support/status-scene.ts";
import { Deployment } from "../../../library/kube/index.ts";
import { observe } from "../observe.ts";

const withCeph = (version: string) => ({ cephVersion: { image: `quay.io/ceph/ceph:v${version}` } });

test("the remedy for a false OSD_UNREACHABLE with IPv6 leads to the update that ends it", async () => {
  const world = await osdWorld(
    ["sdb"],
    { useAllNodes: true, useAllDevices: true },
    withCeph("19.2.2"),
  );
  const { kube, ceph: connector, clock } = world;
  await kube.create(Deployment, operatorDeployment("Jackdaw"));
  connector.setHealth("OSD_UNREACHABLE", {
    severity: "HEALTH_ERR",
    message: "1 osds(s) are not reachable",
    detail: ["osd.0's public address is not in '2001:db8::/48' subnet"],
  });
  await patchSpec(world, withCeph("19.2.9"));
  expect(await world.condition("Ready")).toMatchObject({ reason: "UpgradeRefused" });

  const status = decideChecked(await observe({ kube, connector, clock, namespace }));
  expect(remediesOf(status)).toMatch(/IPv6.*muteHealthWarning.*update to 19\.2\.9/);

  await patchSpec(world, {
    healthCheck: { muteHealthWarning: { OSD_UNREACHABLE: { policy: "mute" } } },
  });
  await clock.advance(120_000);
  await world.settle();
  expect((await world.cluster()).status?.version).toMatchObject({ version: "19.2.9-0" });
});
