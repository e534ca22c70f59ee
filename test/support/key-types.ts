// What decides the type of the CSI drivers' first keys, in a test world.
import { ConfigMap, CustomResourceDefinition, Node } from "../../src/library/kube/index.ts";
import { Driver } from "../../src/operator/csi/observe/drivers.ts";
import { csiDefinitions } from "./csi-definitions.ts";
import { cephfsDriver, driverDefinitions } from "./csi-drivers.ts";
import type { TestWorld } from "./test-world.ts";

const namespace = "rook-ceph";
const imageSet = { name: "rook-csi-operator-image-set-configmap" };

export async function setKernel(
  { kube }: TestWorld,
  name: string,
  kernelVersion: string,
): Promise<void> {
  const status = { nodeInfo: { kernelVersion } };
  await kube.mergePatch(Node, { name }, { status }, { subresource: "status" });
}

/** Gives node1 this kernel, installs a driver, and lets the operator create the first keys. */
export async function installDrivers(
  world: TestWorld,
  {
    kernel,
    image = "quay.io/cephcsi/cephcsi:v3.17.1",
  }: { readonly kernel: string; readonly image?: string },
): Promise<void> {
  const { kube } = world;
  await setKernel(world, "node1", kernel);
  for (const definition of [...driverDefinitions, ...csiDefinitions])
    await kube.create(CustomResourceDefinition, definition);
  await kube.create(ConfigMap, {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace, ...imageSet },
    data: { plugin: image },
  });
  await kube.create(Driver, cephfsDriver(namespace, { imageSet }));
  await world.settle();
}
