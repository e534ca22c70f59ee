import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { ConfigMap, Secret, Service } from "../../../src/library/kube/index.ts";
import { ceph } from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { installPackage } from "../support/install-package.ts";
import { getObject, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { createOldCluster, setImage, waitForVersion } from "../support/upgrade.ts";

const newVersion = await testCluster.cephVersion("sid");
const store = "my-store";
const pool = { replicated: { size: 2 } };
const applyFile = (path: string) =>
  kubectl(["apply", "--server-side", "-f", join(top, "manifests", path)]);
const storeMessage = async () =>
  (await whenReady(namespace, "cephobjectstore", store, 300)).status?.conditions?.find(
    ({ type }) => type === "Ready",
  )?.message;

let folder: string;

/**
 * Runs a script in a node's network, with what the claim's ConfigMap and Secret say as the settings
 * of restic and rclone.
 */
async function withBucket(script: string): Promise<string> {
  const { data: keys = {} } = await getObject<Secret>("default", "secret", "photos");
  const { data: bucket = {} } = await getObject<ConfigMap>("default", "configmap", "photos");
  // the machine's programs cannot ask the cluster's DNS
  const { spec } = await getObject<Service>(
    namespace,
    "service",
    bucket["BUCKET_HOST"]?.split(".")[0] ?? "",
  );
  const endpoint = `http://${spec?.clusterIP}:${bucket["BUCKET_PORT"]}`;
  const env = {
    ...Object.fromEntries(Object.entries(keys).map(([name, value]) => [name, atob(value)])),
    HOME: folder,
    BUCKET: `:s3:${bucket["BUCKET_NAME"]}`,
    http_proxy: "",
    HTTP_PROXY: "",
    AWS_CA_BUNDLE: "",
    RESTIC_REPOSITORY: `s3:${endpoint}/${bucket["BUCKET_NAME"]}/restic`,
    RESTIC_PASSWORD: "password",
    RCLONE_S3_PROVIDER: "Ceph",
    RCLONE_S3_ENV_AUTH: "true",
    RCLONE_S3_ENDPOINT: endpoint,
    RCLONE_S3_UPLOAD_CUTOFF: "5M",
  };
  return run(
    "nsenter",
    ["--net=/run/netns/tc-node1", "bash", "-eo", "pipefail", "-c", `cd; ${script}`],
    { env, seconds: 240 },
  );
}

const resticRestores =
  "rm -rf back; restic --no-lock restore latest --target back; diff -r files back/files";
const rcloneRoundTrip = (path: string) =>
  `rm -rf back; rclone copy files $BUCKET/${path}; rclone copy $BUCKET/${path} back; diff -r files back`;

describe("restic and rclone with a claimed bucket", () => {
  beforeAll(async () => {
    await installPackage("restic");
    await installPackage("rclone");
    folder = await mkdtemp(join(testCluster.state, "s3-clients-"));
    await createOldCluster(await testCluster.cephImage("trixie"), "other", undefined, {
      mons: 1,
      mgrs: 1,
    });
    await applyFile("bucket-claims.yaml");
    await applyCeph(namespace, "CephObjectStore", store, {
      metadataPool: pool,
      dataPool: pool,
      gateway: { port: 80 },
    });
    await applyFile("buckets/class-and-claim.yaml");
    await whenReady("default", "obc", "photos", 400);
    await withBucket(
      "mkdir files; head -c 12000000 /dev/urandom >files/large; echo '<p>' >'files/a page+ü.html'",
    );
  }, 1_200_000);

  afterAll(async () => {
    await rm(folder, { recursive: true, force: true });
    await testCluster.down();
  });

  test("back up and restore on Ceph 18", async () => {
    expect(
      await withBucket(
        `restic init; restic backup files; restic check --read-data; ${resticRestores}`,
      ),
    ).toContain("no errors were found");
    await withBucket(rcloneRoundTrip("before"));

    expect(await storeMessage()).not.toContain("uploads");
  }, 600_000);

  (newVersion === "20.2.4" ? test : test.skip)(
    "Ceph 20.2.4 refuses restic's uploads, as the store's status says; restic still restores, and rclone works",
    async () => {
      await setImage(await testCluster.cephImage("sid"));
      await waitForVersion(newVersion, 600);
      const isUpdated = async () =>
        expect(Object.keys((await ceph<{ rgw: object }>("versions")).rgw)).toEqual([
          expect.stringContaining(newVersion),
        ]);
      await eventually("the RGW runs the new version", isUpdated, { seconds: 300, everyMs: 5000 });

      expect(await storeMessage()).toMatch(
        /refuse uploads .* restic .*; update to 20.2.6 or later/,
      );
      await withBucket(resticRestores);
      await withBucket(rcloneRoundTrip("after"));
      expect(
        await withBucket("{ timeout 20 restic --repo $RESTIC_REPOSITORY-2 init || true; } 2>&1"),
      ).toContain("Access Denied");
    },
    1_200_000,
  );
});
