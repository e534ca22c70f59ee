import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const group = { filesystemName: "myfs" };
const inPool = { blockPoolName: "images" };

describe("an optional field on which data depends", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const crds = join(top, "manifests/crds.yaml");
    await kubectl(["apply", "--server-side", "-f", crds]);
    await whenCrdsAreEstablished();
  });

  afterAll(() => testCluster.down());

  test.each([
    ["dataDirHostPath", "CephCluster", {}, "/var/lib/rook", "/var/lib/other"],
    ["name", "CephBlockPool", { replicated: { size: 3 } }, ".mgr", ".nfs"],
    ["name", "CephBlockPoolRadosNamespace", inPool, "one", "other"],
    ["clusterID", "CephBlockPoolRadosNamespace", inPool, "one", "other"],
    ["name", "CephFilesystemSubVolumeGroup", group, "one", "other"],
    ["clusterID", "CephFilesystemSubVolumeGroup", group, "one", "other"],
    ["csiMetadataRadosNamespace", "CephFilesystemSubVolumeGroup", group, "one", "other"],
  ])(
    "%s of a %s can be added, but neither changed nor removed",
    async (field, kind, spec, first, other) => {
      const name = field.toLowerCase();
      const object = {
        apiVersion: "ceph.rook.io/v1",
        kind,
        metadata: { namespace: "default", name },
        spec,
      };
      const set = (value: string | null) =>
        kubectl([
          "patch",
          "-n",
          "default",
          kind,
          name,
          "--type=merge",
          "-p",
          JSON.stringify({ spec: { [field]: value } }),
        ]);
      await applyObjects(object);
      await set(first);

      await expect(set(other)).rejects.toThrow(`${field} cannot be changed`);
      await expect(set(null)).rejects.toThrow(`${field} cannot be removed`);
    },
  );
});
