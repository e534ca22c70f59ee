import { expect, test } from "@jest/globals";
import { Node } from "../../kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../simkube/index.ts";
import { createManager, done, type ReconcileFunction, runSteps } from "../index.ts";

const unknown = { type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" };

/** The conditions of a dead Node after one pass. */
async function conditionsAfter(reconcile: ReconcileFunction<Node>) {
  const clock = createVirtualClock();
  const kube = createFakeKube({ now: () => clock.now() });
  const key = { name: "node1" };
  await kube.create(Node, { apiVersion: "v1", kind: "Node", metadata: key });
  const status = { conditions: [unknown] };
  await kube.mergePatch(Node, key, { status }, { subresource: "status" });
  const manager = createManager({ name: "labeller", kube, clock });
  manager.controller(Node).reconcile(reconcile);
  await manager.reconcile(Node, key);
  return (await kube.get(Node, key))?.status?.conditions;
}

test("steps work on a dead Node, and do not call it ready", async () => {
  const conditions = await conditionsAfter((_node, pass) =>
    runSteps(pass, async ({ run }) => {
      await run("labels", () => done);
    }),
  );

  expect(conditions).toMatchObject([unknown, { type: "Progressing", status: "False" }]);
});

test("a controller that takes the kubelet's place can set Ready itself", async () => {
  const conditions = await conditionsAfter((_node, { setCondition }) =>
    setCondition({ type: "Ready", status: true, reason: "KubeletReady" }),
  );

  expect(conditions).toMatchObject([{ type: "Ready", status: "True" }]);
});
