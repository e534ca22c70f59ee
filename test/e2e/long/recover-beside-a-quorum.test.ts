// `jackdaw recover` on a cluster that serves: what an interrupted run leaves, and what a
// cancellation gives back.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { KubeObject, Pod, Secret } from "../../../src/library/kube/index.ts";
import {
  createCephCluster,
  deployToolbox,
  readCephCluster,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { whenReady } from "../support/child-objects.ts";
import { recover } from "../support/disasters.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, applyText, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { hostOf, radosgwAdmin } from "../support/s3-client.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const timeoutMs = 600_000;
const store = "my-store";

function objectOf(apiVersion: string, kind: string, name: string, spec: object) {
  const object: KubeObject & { spec: object } = {
    apiVersion,
    kind,
    metadata: { namespace, name },
    spec,
  };
  return object;
}

beforeAll(async () => {
  await testCluster.up(1);
  const devices = { node1: [await testCluster.addDisk(1)] };
  await operator.deploy();
  await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });
  const pool = { failureDomain: "osd", replicated: { size: 1, requireSafeReplicaSize: false } };
  const spec = { metadataPool: pool, dataPool: pool, gateway: { port: 80, instances: 1 } };
  await applyObjects(objectOf("ceph.rook.io/v1", "CephObjectStore", store, spec));
  await waitForReady(400);
}, timeoutMs);

afterAll(() => testCluster.down());

const podsOfCommands = () =>
  listObjects<Pod>(namespace, "pods", "app in (jackdaw-dry-run,jackdaw-recover)");

/** Starts the command, and resolves once it has a Pod. */
async function startRecover(flag: string) {
  const child = spawn(process.execPath, [join(top, "dist/main.mjs"), "recover", flag], {
    env: { ...process.env, KUBECONFIG: testCluster.kubeconfig },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const ended = once(child, "exit");
  await eventually("the command has a Pod", async () =>
    expect(await podsOfCommands()).toHaveLength(1),
  );
  return { child, ended };
}

async function expectNothingLeft(): Promise<void> {
  const pods = await podsOfCommands();
  expect(pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined)).toEqual([]);
  const leases = await listObjects(namespace, "leases");
  expect(leases.map(({ metadata }) => metadata.name)).not.toContain("jackdaw-recovery");
  await eventually("the Pod is gone", async () => expect(await podsOfCommands()).toEqual([]));
}

test.each([
  ["SIGTERM", "--dry-run"],
  ["SIGINT", "--yes"],
  ["SIGQUIT", "--dry-run"],
] as const)(
  "%s ends recover %s without a Pod",
  async (signal, flag) => {
    const { child, ended } = await startRecover(flag);

    child.kill(signal);

    expect(await ended).toEqual([1, null]);
    await expectNothingLeft();
  },
  timeoutMs,
);

test(
  "a closed terminal, which also takes no more output, ends it without a Pod",
  async () => {
    const { child, ended } = await startRecover("--yes");

    child.stdout.destroy();
    child.stderr.destroy();
    child.kill("SIGHUP");

    expect(await ended).toEqual([1, null]);
    await expectNothingLeft();
  },
  timeoutMs,
);

/** The HTTP status of a request with the keys in this Secret, now and whenever it is called. */
async function requestsWith(secret: string, fields: readonly [string, string]) {
  const { data = {} } = await getObject<Secret>(namespace, "secret", secret);
  const keys = fields.map((field) => atob(data[field] ?? "")).join(":");
  const signing = ["--aws-sigv4", `aws:amz:${store}:s3`, "--user", keys];
  const header = ["--header", "x-amz-content-sha256:UNSIGNED-PAYLOAD"];
  const output = ["--silent", "--output", "/dev/null", "--write-out", "%{http_code}"];
  return () => toolbox(["curl", ...output, ...signing, ...header, `http://${hostOf(store)}/`]);
}

test(
  "after a cancellation, a user's quota applies, and a deletion ends the keys of users and claims",
  async () => {
    const example = await readFile(join(top, "manifests/buckets/class-and-claim.yaml"), "utf8");
    await applyText(example.split("\n---\n")[0] ?? "");
    await deployToolbox();
    await whenReady(namespace, "cephobjectstore", store);
    const wish = { storageClassName: "ceph-bucket", bucketName: "photos" };
    await applyObjects(
      objectOf("ceph.rook.io/v1", "CephObjectStoreUser", "ann", { store }),
      objectOf("objectbucket.io/v1alpha1", "ObjectBucketClaim", "photos", wish),
    );
    await whenReady(namespace, "cephobjectstoreuser", "ann");
    await whenReady(namespace, "objectbucketclaim", "photos");
    const requests = [
      await requestsWith(`rook-ceph-object-user-${store}-ann`, ["AccessKey", "SecretKey"]),
      await requestsWith("photos", ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]),
    ];
    const statuses = () => Promise.all(requests.map((request) => request()));
    const both = ["-n", namespace, "cephobjectstoreuser/ann", "objectbucketclaim/photos"];
    // while the operator is paused, it does not finish the deletions
    const pause = ["configmap", "jackdaw-recovery", "--from-literal=purpose=cancellation"];
    await kubectl(["create", "-n", namespace, ...pause]);
    await eventually("the operator is paused", async () =>
      expect((await readCephCluster()).status?.message).toContain("jackdaw recover"),
    );
    await kubectl(["delete", ...both, "--wait=false"]);

    const { code, output } = await recover(["--yes"]);

    expect([code, output]).toEqual([0, expect.stringContaining("ObjectBucketClaim")]);
    const quota = JSON.stringify({ spec: { quotas: { maxObjects: 7 } } });
    await kubectl(["patch", ...both.slice(0, 3), "--type=merge", "-p", quota]);
    await eventually("the quota applies", async () =>
      expect(await radosgwAdmin(store, "user info --uid=ann")).toContain('"max_objects": 7'),
    );
    await whenReady(namespace, "objectbucketclaim", "photos");
    expect(await statuses()).toEqual(["200", "200"]);
    await kubectl(["delete", ...both]);
    expect(await statuses()).toEqual(["403", "403"]);
  },
  timeoutMs,
);
