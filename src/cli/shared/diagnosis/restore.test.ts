// What the operator and the command say after a restore of etcd.

import { expect, test } from "@jest/globals";
import { decideChecked } from "../../../../test/support/decide-checked.ts";
import { goBack, runFor } from "../../../../test/support/go-back.ts";
import { startWith } from "../../../../test/support/mon-world.ts";
import { namespace, patchSpec, setDisks } from "../../../../test/support/osd-world.ts";
import { screen } from "../../../../test/support/status-scene.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { observe } from "./observe.ts";

const look = async ({ kube, ceph, clock }: TestWorld) =>
  decideChecked(await observe({ kube, connector: ceph, clock, namespace }));

test("an OSD that only Ceph knows is counted and named, and returns once its disk is selected", async () => {
  const world = await startWith(3);
  const snapshot = world.save();
  const storage = { useAllNodes: true, useAllDevices: true, nodes: null };
  await setDisks(world, "node1", "sdb sdc");
  await patchSpec(world, { storage });
  const restored = await goBack(world, snapshot);

  for (const seconds of [120, 900]) {
    await runFor(restored, seconds, 60);
    const status = await look(restored);
    expect(status.daemons).toContainEqual({ type: "osd", ready: 3, wanted: 4 });
    expect(screen(status)).toContain("Ceph has osd.3, for which Kubernetes has no Deployment");
    expect(screen(status)).toContain("select the disks in spec.storage again");
    expect(screen(status)).not.toContain("replace");
  }

  await patchSpec(restored, { storage });

  expect((await look(restored)).daemons).toContainEqual({ type: "osd", ready: 4, wanted: 4 });
});
