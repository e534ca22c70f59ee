import { describe, expect, test } from "@jest/globals";
import { lockFor } from "../../../../test/support/object-lock.ts";
import { objectOf, storeSpec } from "../../../../test/support/store-objects.ts";
import { CephBucketNotification } from "../../../operator/api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephNVMeOFGateway } from "../../../operator/api/ceph-nvmeof-gateway/ceph-nvmeof-gateway.ts";
import { CephObjectStore } from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { loadResources } from "../../compatibility/newer-rook.ts";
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

describe("the fields of Rook's patch releases", () => {
  const cluster = (spec: object) =>
    objectOf(CephCluster, "rook-ceph", {
      cephVersion: { image: "quay.io/ceph/ceph:v20.2.5" },
      dataDirHostPath: "/var/lib/rook",
      ...spec,
    });
  const probe = { httpGet: { port: 80, protocol: "HTTP2" }, grpc: { port: 81, mode: "TLS" } };

  test.each([
    cluster({ monitoring: { enabled: true, interval: "60s", scrapeTimeoutSeconds: 30 } }),
    cluster({ healthCheck: { livenessProbe: { mon: { probe } } } }),
    objectOf(CephObjectStore, "store", {
      ...storeSpec(3),
      gateway: { port: 80, service: { trafficDistribution: "PreferSameZone" } },
    }),
    objectOf(CephBucketNotification, "expired", {
      topic: "events",
      events: ["s3:ObjectLifecycle:Expiration:*"],
    }),
  ])("pass in a $kind", async (object) => {
    expect(await findingsOf(object, "jackdaw")).toEqual([]);
    expect(await findingsOf(object, "rook")).toEqual([]);
  });

  test("include interruptMode, which has an effect only under Rook", async () => {
    const gateways = objectOf(CephNVMeOFGateway, "gateways", {
      group: "one",
      instances: 1,
      interruptMode: true,
    });

    expect(await findingsOf(gateways, "jackdaw")).toMatchObject([{ code: "NoEffect" }]);
    expect(await findingsOf(gateways, "rook")).toEqual([]);
  });

  test("are known up to the release that a warning names", async () => {
    expect(await findingsOf(cluster({ ofNextRelease: true }), "rook")).toMatchObject([
      { severity: "warning", message: expect.stringContaining("Rook 1.21.5 does not have it") },
    ]);
  });
});
