import { expect, test } from "@jest/globals";
import { Node } from "../../kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../simkube/index.ts";
import { createManager, done, runSteps } from "../index.ts";

test("steps do not call a dead Node ready", async () => {
  const clock = createVirtualClock();
  const kube = createFakeKube({ now: () => clock.now() });
  const key = { name: "node1" };
  await kube.create(Node, { apiVersion: "v1", kind: "Node", metadata: key });
  const conditions = [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }];
  await kube.mergePatch(Node, key, { status: { conditions } }, { subresource: "status" });
  const manager = createManager({ name: "labeller", kube, clock });
  manager
    .controller(Node)
    .reconcile((_node, pass) =>
      runSteps(pass, async ({ run }) => void (await run("labels", () => done))),
    );

  await expect(manager.reconcile(Node, key)).rejects.toThrow(/kubelet sets the condition Ready/);

  expect((await kube.get(Node, key))?.status?.conditions).toContainEqual(conditions[0]);
});
