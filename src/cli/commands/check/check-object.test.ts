import { describe, expect, test } from "@jest/globals";
import { lockFor } from "../../../../test/support/object-lock.ts";
import { objectOf } from "../../../../test/support/store-objects.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { ObjectBucketClaim } from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import { loadResources } from "../../shared/compatibility/newer-rook.ts";
import { checkFiles } from "./check-files.ts";
import type { Operator } from "./finding.ts";

async function findingsOf(object: object, operator: Operator) {
  const files = [{ name: "a.yaml", text: JSON.stringify(object), isFound: false }];
  return (await checkFiles(files, await loadResources(), operator)).findings;
}

describe("a bucket claim in a file", () => {
  const claimWith = (additionalConfig: Record<string, unknown>) =>
    objectOf(ObjectBucketClaim, "shop/photos", {
      storageClassName: "buckets",
      bucketName: "photos",
      additionalConfig,
    });

  test.each([
    ["maxObjects", 1000, "InvalidValue"],
    ["bucketVersioning", "Enabled", "NoEffect"],
    ["bucketObjectLock", lockFor({ Mode: "COMPLIANCE", Days: 30 }), "NoEffect"],
  ])("gets a warning for %s: %j only under Rook", async (key, value, code) => {
    const claim = claimWith({ [key]: value, maxSize: "1Gi" });

    expect(await findingsOf(claim, "jackdaw")).toEqual([]);
    expect(await findingsOf(claim, "rook")).toMatchObject([
      { code, field: `spec.additionalConfig.${key}` },
    ]);
  });

  test.each([
    ["bucketVersioning", "warning"],
    ["bucketObjectLock", "error"],
  ])("with an invalid %s has one %s", async (key, severity) => {
    expect(await findingsOf(claimWith({ [key]: "true" }), "jackdaw")).toMatchObject([{ severity }]);
  });
});

test.each([
  { cephConfig: { rgw_keystone_admin_password: "made-up-4711" } },
  { cephConfig: { global: { rgw_keystone_admin_password: 4711 } } },
  { cephConfig: "rgw_keystone_admin_password = made-up-4711" },
])("the error for %j does not quote the password", async (spec) => {
  const cluster = { ...objectOf(CephCluster, "rook-ceph", {}), spec };

  const printed = JSON.stringify(await findingsOf(cluster, "jackdaw"));

  expect(printed).toContain("Invalid value: must be of type");
  expect(printed).not.toContain("4711");
});
