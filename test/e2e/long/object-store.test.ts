import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import { type Pod, type Secret, secretText } from "../../../src/library/kube/index.ts";
import type { S3Keys } from "../../../src/operator/ceph/ceph.ts";
import { keysOf, type RgwUser } from "../../../src/operator/ceph/gateway/users.ts";
import type { KeyringEntry } from "../../../src/operator/ceph/keyring.ts";
import {
  ceph,
  clusterName,
  createCephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { applyCeph, deleteCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { createS3User, hostOf, radosgwAdmin, startUploads, withS3 } from "../support/s3-client.ts";
import { testCluster } from "../support/test-cluster.ts";

const pool = { replicated: { size: 1 } };
const shell = (script: string) => toolbox(["bash", "-ec", `cd /tmp; ${script}`]);
const rgwPools = async () =>
  (await ceph<string[]>("osd", "pool", "ls")).filter((name) => name.includes("rgw")).sort();

async function setStore(name: string, spec: object): Promise<void> {
  await applyCeph(namespace, "CephObjectStore", name, { gateway: { port: 80 }, ...spec });
  await whenReady(namespace, "cephobjectstore", name, 90);
}

const setOwnStore = (spec: object) =>
  setStore("my-store", { metadataPool: pool, dataPool: pool, ...spec });

function applySecret(name: string, stringData: Record<string, string>): Promise<void> {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace, name }, stringData };
  return applyObjects(secret);
}

/**
 * A new key and certificate for the store's Service; the toolbox keeps the certificate as /tmp/crt.
 */
async function issueCertificate(): Promise<{ readonly key: string; readonly crt: string }> {
  const names = `DNS:${hostOf("my-store")},DNS:*.s3.example.com`;
  const key = await shell(
    `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rgw -addext 'subjectAltName=${names}' -keyout - -out crt`,
  );
  return { key, crt: await shell("cat crt") };
}

const keysOfUser = async (uid: string) =>
  keysOf(JSON.parse(await radosgwAdmin("my-store", `user info --uid=${uid}`)) as RgwUser);

/** The HTTP status with which the store answers each of these keys. */
function answersTo(keys: readonly S3Keys[]): Promise<string[]> {
  const curl = `curl -s -o /dev/null -w '%{http_code}' --aws-sigv4 aws:amz:my-store:s3 http://${hostOf("my-store")}/`;
  return Promise.all(
    keys.map(({ accessKey, secretKey }) => shell(`${curl} --user '${accessKey}:${secretKey}'`)),
  );
}

/** Removes a user's keys by hand, and waits until the operator has given it one again. */
async function removeKeys(
  uid: string,
): Promise<{ readonly before: readonly S3Keys[]; readonly after: readonly S3Keys[] }> {
  const before = await keysOfUser(uid);
  for (const { accessKey } of before)
    await radosgwAdmin("my-store", `key rm --uid=${uid} --access-key=${accessKey}`);
  await eventually(
    "the user has a key",
    async () => expect(await keysOfUser(uid)).toHaveLength(1),
    { seconds: 90, everyMs: 2000 },
  );
  return { before, after: await keysOfUser(uid) };
}

/** Each key of cephx, each secret key of S3 and the dashboard's password, with whose it is. */
async function secretsOfCluster(): Promise<Map<string, string>> {
  const { auth_dump } = await ceph<{ auth_dump: KeyringEntry[] }>("auth", "ls");
  const secrets = new Map(auth_dump.map(({ key, entity }) => [key, entity]));
  for (const uid of JSON.parse(await radosgwAdmin("my-store", "user list")) as string[])
    for (const { secretKey } of await keysOfUser(uid)) secrets.set(secretKey, `S3 user ${uid}`);
  for (const secret of await listObjects<Secret>(namespace, "secrets"))
    for (const field of ["password", "mon-secret"]) {
      const text = secretText(secret, field);
      if (text) secrets.set(text, `Secret ${secret.metadata.name}`);
    }
  return secrets;
}

/** Names each secret that a Pod has logged, in clear or as a part of a URL. */
async function leaksInLogs(secrets: ReadonlyMap<string, string>): Promise<string[]> {
  const leaks: string[] = [];
  for (const { metadata } of await listObjects<Pod>(namespace, "pods")) {
    const pod = metadata.name ?? "";
    const log = await kubectl(["logs", "-n", namespace, pod, "--all-containers"]);
    for (const [secret, whose] of secrets)
      if (log.includes(secret) || log.includes(encodeURIComponent(secret)))
        leaks.push(`${pod} has logged the secret of ${whose}`);
  }
  return leaks;
}

const rgw = "deploy/rook-ceph-rgw-my-store-a";
const rgwPods = async () =>
  (await listObjects<Pod>(namespace, "pods", "rgw=my-store")).map(({ metadata }) => metadata.name);

async function rotateKeys(): Promise<void> {
  const spec = {
    security: { cephx: { daemon: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } },
  };
  await kubectl([
    "patch",
    "-n",
    namespace,
    "cephcluster",
    clusterName,
    "--type=merge",
    "-p",
    JSON.stringify({ spec }),
  ]);
}

/**
 * Rook's RGW neither delays its end nor finishes its requests, and stops before its successor
 * starts.
 */
async function letRookRunTheRgw(): Promise<void> {
  await kubectl(["label", "-n", namespace, rgw, "ceph.rook.io/do-not-reconcile=true"]);
  const container = "/spec/template/spec/containers/0";
  const patch = [
    { op: "remove", path: `${container}/lifecycle` },
    { op: "add", path: `${container}/args/-`, value: "--rgw-graceful-stop=false" },
    {
      op: "replace",
      path: "/spec/strategy/rollingUpdate",
      value: { maxSurge: 0, maxUnavailable: 1 },
    },
  ];
  await kubectl([
    "patch",
    "-n",
    namespace,
    rgw,
    "--field-manager=rook",
    "--type=json",
    "-p",
    JSON.stringify(patch),
  ]);
  await kubectl(["rollout", "status", "-n", namespace, rgw], { seconds: 120 });
  await eventually("only Rook's RGW runs", async () => expect(await rgwPods()).toHaveLength(1), {
    seconds: 90,
  });
}

describe("a CephObjectStore on one node", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const devices = { node1: [await testCluster.addDisk(1)] };
    await operator.deploy();
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });
    await waitForReady(300);
    await deployToolbox();
  }, 600_000);

  afterEach(async () => console.info(await kubectl(["get", "-n", namespace, "cephobjectstores"])));

  afterAll(() => testCluster.down());

  test("serves S3, and gives the dashboard its user", async () => {
    const began = Date.now();
    await setOwnStore({});
    console.info(`the store is Ready after ${((Date.now() - began) / 1000).toFixed(1)} s`);
    await createS3User("my-store");

    await withS3(
      "my-store",
      "head -c 3000000 /dev/urandom >sent; s3 mb s3://photos; s3 put -P sent s3://photos/one",
    );
    await withS3("my-store", "s3 get s3://photos/one - | cmp - sent");
    expect(await rgwPools()).toHaveLength(8);
    const [mgr] = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mgr");
    await eventually("the mgr has the metric of the alert CephRGWsDown", async () =>
      expect(
        await shell(
          `curl -fsS http://${mgr?.status?.podIP}:9283/metrics | grep ^ceph_rgw_metadata`,
        ),
      ).toContain('ceph_daemon="rgw.my.store.a"'),
    );
    const accessKey = (await toolbox(["ceph", "dashboard", "get-rgw-api-access-key"])).trim();
    expect(
      JSON.parse(await radosgwAdmin("my-store", "user info --uid=dashboard-admin")),
    ).toMatchObject({
      system: true,
      keys: [{ access_key: accessKey }],
    });
  });

  describe("after a leak", () => {
    beforeAll(async () => {
      await applyCeph(namespace, "CephObjectStoreUser", "app", { store: "my-store" });
      await whenReady(namespace, "cephobjectstoreuser", "app");
    });

    afterAll(() => deleteCeph(namespace, "cephobjectstoreuser", "app"));

    test.each([
      ["rgw-admin-ops-user", "rook-ceph-rgw-my-store-admin-ops", "secretKey"],
      ["app", "rook-ceph-object-user-my-store-app", "SecretKey"],
    ])("replaces the removed keys of %s, also in its Secret", async (uid, secret, field) => {
      const { before, after } = await removeKeys(uid);

      expect(await answersTo([...before, ...after])).toEqual(["403", "200"]);
      await eventually("the Secret has the new key", async () =>
        expect(secretText(await getObject<Secret>(namespace, "secret", secret), field)).toBe(
          after[0]?.secretKey,
        ),
      );
    });

    test("restores the dashboard's removed key, and replaces it once the dashboard has another", async () => {
      const { before, after } = await removeKeys("dashboard-admin");
      expect(after).toEqual(before);

      await shell(
        "echo config set mgr mgr/dashboard/RGW_API_SECRET_KEY $(openssl rand -hex 20) --force | ceph",
      );

      const isReplaced = async () => {
        const secretKey = (await shell("ceph dashboard get-rgw-api-secret-key")).trim();
        expect(await answersTo(before.flatMap((old) => [old, { ...old, secretKey }]))).toEqual([
          "403",
          "200",
        ]);
      };
      await eventually("only the dashboard's new key works", isReplaced, { seconds: 90 });
    });

    // no RGW has been replaced yet, so the logs cover all keys that the operator has set
    test("has no key and no password of the cluster in the log of any Pod", async () => {
      const given = { id: "GIVEN", key: "a-secret-key-of-the-user" };
      const ref = (key: string) => ({ name: "given-keys", key });
      await applySecret("given-keys", given);
      await applyCeph(namespace, "CephObjectStoreUser", "given", {
        store: "my-store",
        keys: [{ accessKeyRef: ref("id"), secretKeyRef: ref("key") }],
      });
      await whenReady(namespace, "cephobjectstoreuser", "given");
      const secrets = await secretsOfCluster();
      await deleteCeph(namespace, "cephobjectstoreuser", "given");

      expect([...secrets.keys()]).toContain(given.key);
      expect(await leaksInLogs(secrets)).toEqual([]);
    });
  });

  test.each([
    [
      "for a new setting",
      async () => {},
      () => setOwnStore({ gateway: { port: 80, annotations: { changed: "true" } } }),
    ],
    ["for a new key", async () => {}, rotateKeys],
    [
      "that Rook has started",
      letRookRunTheRgw,
      () => kubectl(["label", "-n", namespace, rgw, "ceph.rook.io/do-not-reconcile-"]),
    ],
  ])(
    "replaces its only RGW %s, and no upload fails",
    async (_, prepare, change) => {
      await prepare();
      const before = await rgwPods();
      const stop = await startUploads("my-store");

      await change();
      const isReplaced = async () =>
        expect((await rgwPods()).filter((name) => before.includes(name))).toEqual([]);
      await eventually("the old RGW has ended", isReplaced, { seconds: 240, everyMs: 2000 });
      await whenReady(namespace, "cephobjectstore", "my-store", 90);

      const answers = await stop();
      console.info(
        `${answers.length} uploads, the longest took ${Math.max(...answers.map((line) => Number(line.split(" ")[1])))} s`,
      );
      expect(answers.length).toBeGreaterThan(3);
      expect(answers.filter((line) => !line.startsWith("200 "))).toEqual([]);
    },
    400_000,
  );

  test("serves HTTPS under its DNS names with either form of Secret, and takes a renewed certificate", async () => {
    const first = await issueCertificate();
    await applySecret("tls", { "tls.crt": first.crt, "tls.key": first.key });
    const security = {
      sslOptions: { noCompression: true },
      ciphers: ["ECDHE-RSA-AES256-GCM-SHA384"],
    };
    await setOwnStore({
      gateway: { port: 80, securePort: 443, sslCertificateRef: "tls" },
      hosting: { dnsNames: ["s3.example.com"] },
      security,
    });
    const read = `curl -fsS --cacert crt --connect-to ::${hostOf("my-store")}: https://photos.s3.example.com/one | cmp - sent`;
    await shell(read);

    const second = await issueCertificate();
    await applySecret("tls", { cert: second.key + second.crt, "tls.crt": "", "tls.key": "" });
    await eventually("the RGW has the new certificate", () => shell(read), { everyMs: 2000 });
  });

  test("logs each request, and takes options, on the host network", async () => {
    await applySecret("ca", { cabundle: (await issueCertificate()).crt });
    await setOwnStore({
      gateway: {
        port: 81,
        hostNetwork: true,
        opsLogSidecar: {},
        caBundleRef: "ca",
        readAffinity: { type: "localize" },
        rgwConfig: { rgw_crypt_require_ssl: "false" },
      },
    });

    await withS3("my-store", "s3 put /etc/hostname s3://photos/logged", 81);
    await eventually("the request is logged", async () =>
      expect(
        await kubectl([
          "logs",
          "-n",
          namespace,
          "deploy/rook-ceph-rgw-my-store-a",
          "-c",
          "ops-log",
        ]),
      ).toContain('"operation":"put_obj"'),
    );
    expect(
      await toolbox(["ceph", "config", "get", "client.rgw.my.store.a", "rgw_crypt_require_ssl"]),
    ).toBe("false\n");
  });

  test("keeps a second store in RADOS namespaces of shared pools, and leaves nothing there", async () => {
    for (const name of ["shared", "cold"])
      await applyCeph(namespace, "CephBlockPool", name, { ...pool, application: "rgw" });
    const storageClasses = [{ name: "COLD", dataPoolName: "cold" }];
    const poolPlacements = [
      { name: "tiered", metadataPoolName: "shared", dataPoolName: "shared", storageClasses },
    ];
    await setStore("guest", {
      sharedPools: { metadataPoolName: "shared", dataPoolName: "shared", poolPlacements },
    });
    await createS3User("guest");
    await withS3(
      "guest",
      "s3 mb --bucket-location=:tiered s3://tiers; s3 put --storage-class=COLD /etc/hostname s3://tiers/one",
    );
    expect(await shell("rados -p cold --all ls")).toMatch(/^guest\.COLD\t/);
    expect(await rgwPools()).toHaveLength(8);
    const epoch = () => radosgwAdmin("guest", "period get | jq .epoch");
    expect(await epoch()).toBe("1\n");

    await kubectl([
      "annotate",
      "-n",
      namespace,
      "cephobjectstore",
      "guest",
      "rook.io/force-deletion=true",
    ]);
    await deleteCeph(namespace, "cephobjectstore", "guest");
    expect(await shell("rados -p shared --all ls; rados -p cold --all ls")).toBe("");
  });

  test("is not deleted while it has a bucket, and then leaves nothing", async () => {
    await setOwnStore({});
    await kubectl(["delete", "-n", namespace, "cephobjectstore", "my-store", "--wait=false"]);
    await eventually("the bucket blocks it", async () =>
      expect(await kubectl(["get", "-n", namespace, "cephobjectstore", "my-store"])).toContain(
        "buckets: [photos] (1)",
      ),
    );

    await withS3("my-store", "s3 rb --recursive --force s3://photos");
    await kubectl(
      ["wait", "-n", namespace, "cephobjectstore/my-store", "--for=delete", "--timeout=100s"],
      { seconds: 110 },
    );
    expect(await rgwPools()).toEqual([]);
    expect(await shell("ceph auth ls 2>&1 | grep ^client; ceph config dump")).not.toMatch(
      /rgw\.|RGW/,
    );
  });
});
