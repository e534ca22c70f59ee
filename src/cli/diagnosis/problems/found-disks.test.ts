import { expect, test } from "@jest/globals";
import { decideChecked } from "../../../../test/support/decide-checked.ts";
import { remediesOf, screen } from "../../../../test/support/status-scene.ts";
import { createTestWorld } from "../../../../test/support/test-world.ts";
import { Node } from "../../../library/kube/index.ts";
import { disksAnnotation, powerAnnotation } from "../../../library/simkube/controllers/nodes.ts";
import { observe } from "../observe.ts";

test("the replacement of an OSD is offered only until another node shows its disk", async () => {
  const disks = { node1: "sdb", node2: "sdb", node3: "sdb#three", node4: "sdb#four" };
  const spec = { storage: { useAllNodes: true, useAllDevices: true } };
  const world = await createTestWorld({ devices: {}, nodes: 4, disks, spec });
  const { kube, clock } = world;
  await world.settle();
  const reboot = async (name: string, attached: string) => {
    const annotate = (annotations: Record<string, string>) =>
      kube.mergePatch(Node, { name }, { metadata: { annotations } });
    await annotate({ [powerAnnotation]: "off" });
    await clock.advance(60_000);
    await annotate({ [disksAnnotation]: attached, [powerAnnotation]: "on" });
    await world.settle();
  };
  const lookAfter = async (minutes: number) => {
    await clock.advance(minutes * 60_000);
    await world.settle();
    const sources = { kube, connector: world.ceph, clock, namespace: "rook-ceph" };
    return decideChecked(await observe(sources));
  };

  await reboot("node4", "sdc=ext4");
  expect(remediesOf(await lookAfter(3))).toContain("osd.rook.io/replace");

  // two other nodes reach the disk, so the OSD cannot follow it
  await reboot("node4", "sdb#four");
  await lookAfter(3);
  await reboot("node2", "sdb sdc#four");
  await reboot("node3", "sdb#three sdc#four");
  await reboot("node4", "sdc=ext4");
  const status = await lookAfter(30);

  expect(screen(status)).not.toMatch(/osd\.rook\.io\/|(remove|replace) (the|one) OSD/);
  expect(JSON.stringify(status.problems)).toContain("no device on node node4 contains OSD");
  expect(remediesOf(status)).toContain("on node2 and node3, so keep the OSD");
}, 120_000);
