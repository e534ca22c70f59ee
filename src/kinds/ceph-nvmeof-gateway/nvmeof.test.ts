import { expect, test } from "@jest/globals";
import { gatewayPool, gatewaySpec } from "../../../test/kinds/ceph-nvmeof-gateway/fixture.ts";
import { createScene } from "../../../test/support/kind-scene.ts";
import { objectOf } from "../../../test/support/store-objects.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephNVMeOFGateway } from "../../api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { nvmeofProblems } from "../../api/ceph-nvmeof-gateway/problems.ts";
import { ConfigMap, Deployment } from "../../kube/index.ts";

test("says what it lacks, and takes its configuration from the ConfigMap, the spec and its own identity", async () => {
  const { world, put, get } = await createScene();
  const metadata = { namespace: "rook-ceph", name: "own" };
  const setConfig = (config: string) =>
    world.kube.apply(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data: { config } }, { fieldManager: "user" });
  const setGateways = async () =>
    (await put(CephNVMeOFGateway, "nvme", { ...gatewaySpec, configMapRef: "own", nvmeofConfig: { spdk: { Mem_Size: "1" } } }))?.message;

  expect((await put(CephNVMeOFGateway, "nvme", { group: "a", instances: 1 }))?.message).toMatch(
    /^Pool .nvmeof does not exist.*set spec.image/,
  );
  await world.kube.create(CephBlockPool, gatewayPool);
  expect(await setGateways()).toContain("ConfigMap own of spec.configMapRef does not exist");
  await setConfig("# ours\nport = 1\n");
  expect(await setGateways()).toContain("Line 2 of ConfigMap own");
  await setConfig("[ceph]\nid = admin\n\n[spdk]\nmem_size: 4096\nrpc_socket = /tmp/@@POD_NAME@@\n");
  expect(await setGateways()).toBe("Everything matches the spec");

  const [configure] = (await get(Deployment, "rook-ceph-nvmeof-nvme-a"))?.spec?.template.spec?.initContainers ?? [];
  expect(configure?.env?.at(-1)?.value?.split("\n\n")).toEqual([
    "[ceph]\nid = nvmeof.nvme-a\npool = .nvmeof\nconfig_file = /run/nvmeof/ceph.conf",
    "[spdk]\nMem_Size = 1\nrpc_socket = /tmp/rook-ceph-nvmeof-nvme-a",
    "[gateway]\nname = rook-ceph-nvmeof-nvme-a\ngroup = a\n",
  ]);
});

test("refuses the values with a percent sign that the gateway cannot read", () => {
  const nvmeofConfig = { spdk: { a: "50%", b: "50%%", c: "%(a)s/log", d: "%%%", e: "%(a)" } };

  const problems = nvmeofProblems(objectOf(CephNVMeOFGateway, "nvme", { ...gatewaySpec, nvmeofConfig }));

  expect(problems.map(({ value }) => value)).toEqual(["50%", "%%%", "%(a)"]);
});
