import { expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { Pod } from "../../../library/kube/kinds.ts";
import { authCaps, authGet } from "../../ceph/commands/auth.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };

test("the collectors' key loses the mgr's other commands, and no daemon restarts for that", async () => {
  const world = await createSettledWorld({
    devices: { node1: ["sdb"] },
    nodes: 1,
    spec: { mon: { count: 1 }, mgr: { count: 1 } },
  });
  const ceph = world.ceph.admin();
  const pods = () => world.kube.list(Pod, { namespace: key.namespace });
  const before = await pods();
  await authCaps(ceph, "client.crash", { mgr: "allow rw", mon: "allow profile crash" });

  await world.settle();

  expect((await authGet(ceph, "client.crash"))?.caps).toEqual({
    mgr: "allow profile crash",
    mon: "allow profile crash",
  });
  expect(await pods()).toEqual(before);
});

test("a crash collector without access to its folder (SELinux) is reported with the remedy", async () => {
  const world = await createSettledWorld({
    devices: { node1: ["sdb"] },
    nodes: 1,
    spec: { mon: { count: 1 }, mgr: { count: 1 } },
  });
  const isCollector = ({ metadata }: Pod) =>
    metadata.labels?.["app"] === "rook-ceph-crashcollector";
  const log = "install: cannot create directory '/var/lib/ceph/crash/posted': Permission denied\n";
  world.sim.faults.onStart((pod) =>
    isCollector(pod) ? { type: "crash", exitCode: 1, log } : undefined,
  );
  for (const { metadata } of (await world.kube.list(Pod, { namespace: key.namespace })).filter(
    isCollector,
  ))
    await world.kube.delete(Pod, { ...key, name: metadata.name ?? "" });
  await world.clock.advance(60_000);
  await world.reconcile(key);

  expect(await world.condition("Ready")).toMatchObject({
    message: expect.stringMatching(
      /cannot create directory '[^']*': Permission denied; its node denies access .* ROOK_HOSTPATH_REQUIRES_PRIVILEGED/,
    ),
  });
});
