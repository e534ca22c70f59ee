import { expect, test } from "@jest/globals";
import { cephfsDriver } from "../../../../test/support/csi-drivers.ts";
import { createTestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap } from "../../../library/kube/index.ts";
import { imageKnowsAes256k, readDriverImage } from "./driver-images.ts";

test.each([
  ["quay.io/cephcsi/cephcsi:v3.17.1", true],
  ["registry.example:5000/cephcsi:v3.100.0@sha256:12", true],
  ["quay.io/cephcsi/cephcsi:v3.17.0", false],
  ["quay.io/cephcsi/cephcsi:v3.9.0", false],
  ["quay.io/cephcsi/cephcsi:canary", false],
  ["quay.io/cephcsi/cephcsi@sha256:12", false],
  ["registry.example/cephcsi-rhel9:v4.18.0", false],
  [undefined, false],
])("whether the image %s is known to have aes256k: %s", (image, expected) => {
  expect(imageKnowsAes256k(image)).toBe(expected);
});

test.each([
  ["its own set", "own", "of the driver"],
  ["the default set if it names none", "", "of the defaults"],
  ["the default set if its own has only sidecars", "sidecars", "of the defaults"],
  ["no set if its own is missing", "missing", undefined],
])("the image of a driver comes from %s", async (_, name, expected) => {
  const namespace = "rook-ceph";
  const { kube } = await createTestWorld({ nodes: 1, devices: {} });
  const sets = {
    own: { plugin: "of the driver" },
    sidecars: { attacher: "a sidecar" },
    defaults: { plugin: "of the defaults" },
  };
  for (const [set, data] of Object.entries(sets)) {
    const metadata = { namespace, name: set };
    await kube.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
  }
  const driver = cephfsDriver(namespace, { imageSet: { name } });

  expect(await readDriverImage(kube, driver, { imageSet: { name: "defaults" } })).toBe(expected);
});
