import { expect, test } from "@jest/globals";
import { createTestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap, monotonicMs } from "../../../library/kube/index.ts";
import { checking, type RecoveryTools } from "./recovery.ts";

const key = { namespace: "rook-ceph", name: "example" };
const object = { apiVersion: "v1", kind: "ConfigMap", metadata: key } as const;

test.each<[string, (tools: RecoveryTools) => Promise<unknown>]>([
  ["create", ({ kube }) => kube.create(ConfigMap, object)],
  ["update", ({ kube }) => kube.update(ConfigMap, object)],
  ["apply", ({ kube }) => kube.apply(ConfigMap, object, { fieldManager: "test" })],
  ["mergePatch", ({ kube }) => kube.mergePatch(ConfigMap, key, {})],
  ["confirm", ({ confirm }) => confirm()],
])("a failed check ends %s", async (_name, step) => {
  const world = await createTestWorld({ devices: {} });
  const exec = async () => ({ stdout: "", stderr: "", exitCode: 0 });
  const tools = {
    kube: world.kube,
    clock: world.clock,
    exec,
    connector: world.ceph,
    say: () => {},
    confirm: async () => true,
  };

  await expect(step(checking(tools, () => Promise.reject(new Error("not alone"))))).rejects.toThrow(
    "not alone",
  );
  expect(await world.names(ConfigMap)).not.toContain(key.name);
});

test("the checking tools keep the monotonic clock", () => {
  const tools = { clock: { now: () => 9000, monotonic: () => 5 } } as RecoveryTools;

  expect(monotonicMs(checking(tools, async () => {}).clock)).toBe(5);
});
