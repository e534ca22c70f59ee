import { describe, expect, test } from "@jest/globals";
import type { Node, Stored } from "../../../kube/index.ts";
import { type Storage, usesOf } from "./volumes.ts";

const node = {
  metadata: { name: "node1" },
  status: { volumesInUse: ["kubernetes.io/csi/other^films"] },
} as Stored<Node>;
const foreignVolume = {
  metadata: { name: "films" },
  spec: {
    claimRef: { namespace: "shop", name: "films" },
    csi: { driver: "other", volumeHandle: "films", readOnly: true },
    accessModes: ["ReadOnlyMany"],
  },
};
const claim = (readOnly: boolean) => ({
  name: "data",
  persistentVolumeClaim: { claimName: "films", readOnly },
});
const mounting = (readOnly: boolean) => [{ volumeMounts: [{ name: "data", readOnly }] }];
const reader = { containers: mounting(true) };
const writer = { containers: mounting(false) };

/** What holds the fence if the node has a Pod for each of these specs, by default with the claim. */
function unfencedWith(specs: readonly object[]): readonly string[] {
  const pods = specs.map((spec) => ({
    metadata: { namespace: "shop", name: "app" },
    spec: { volumes: [claim(false)], ...spec },
  }));
  const storage = { pods, volumes: [foreignVolume], profiles: [], clusters: ["rook-ceph"] };
  return usesOf(node, [node], storage as unknown as Storage, "rook-ceph").unfenced;
}

describe("a foreign volume", () => {
  test.each([
    ["its source has readOnly", [{ ...writer, volumes: [claim(true)] }]],
    ["all its mounts have readOnly", [reader, reader]],
    [
      "it is inline and mounted read-only",
      [reader, { ...reader, volumes: [{ name: "data", nfs: {} }] }],
    ],
  ])("holds no fence if %s", (_, specs) => {
    expect(unfencedWith(specs)).toEqual([]);
  });

  test.each([
    ["only its PersistentVolume is read-only", [writer]],
    ["a second Pod writes", [reader, writer]],
    ["an init container writes", [{ ...reader, initContainers: mounting(false) }]],
    ["an ephemeral container writes", [{ ...reader, ephemeralContainers: mounting(false) }]],
    ["it is a raw block volume", [{ containers: [{ volumeDevices: [{ name: "data" }] }] }]],
    ["it is attached, and its Pod is gone", []],
  ])("holds the fence if %s", (_, specs) => {
    expect(unfencedWith(specs)).toEqual(["shop/films"]);
  });
});
