import { expect, test } from "@jest/globals";
import { goBack, runFor } from "../../../../../test/support/go-back.ts";
import { namespace, osdWorld, placedOsds, withSet } from "../../../../../test/support/osd-world.ts";
import type { TestWorld } from "../../../../../test/support/test-world.ts";
import { Job, PersistentVolumeClaim, Secret } from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";

/** The uuid of the OSD on each claim. */
const contentsOf = async ({ kube, disks }: TestWorld) =>
  (await kube.list(PersistentVolumeClaim, { namespace })).map((claim) => {
    const { content } = disks.volume(claim);
    return content.type === "osd" ? content.uuid : content.type;
  });

test("a migration that a restore of etcd brings back leaves the OSD that it has created since", async () => {
  const set = { count: 4, portable: true };
  const world = await osdWorld(["", "", "", ""], withSet(set));
  // with Vault, the restore loses no passphrase
  await world.kube.create(Secret, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name: "vault-token" },
    data: { token: btoa("t") },
  });
  const kms = {
    connectionDetails: { KMS_PROVIDER: "vault", VAULT_ADDR: "https://vault.example:8200" },
    tokenSecretName: "vault-token",
  };
  const migration = { confirmation: "yes-really-migrate-osds" };
  const storage = { ...withSet({ ...set, encrypted: true }), migration };
  const key = { namespace, name: "rook-ceph" };
  await world.kube.mergePatch(CephCluster, key, { spec: { security: { kms }, storage } });
  await runFor(world, 10, 5);
  expect(await world.names(Job)).toContain("rook-ceph-osd-wipe-0");
  const snapshot = world.save();
  const former = await contentsOf(world);
  await runFor(world, 600);
  const migrated = await contentsOf(world);
  expect(migrated.filter((uuid) => uuid === "empty" || former.includes(uuid))).toEqual([]);

  const restored = await goBack(world, snapshot);
  await runFor(restored, 150);

  expect(await contentsOf(restored)).toEqual(migrated);
  expect(await restored.names(Job)).not.toContain("rook-ceph-osd-wipe-0");
  expect(migrated).toContain((await placedOsds(restored))[0]?.uuid);
  expect(restored.events().map(({ message }) => message)).toContainEqual(
    expect.stringContaining("drops an old request to migrate osd.0, and keeps its PVCs"),
  );
});
