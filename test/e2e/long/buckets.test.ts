import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import type { ConfigMap, Secret } from "../../../src/library/kube/index.ts";
import {
  createCephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { applyCeph, type CephObject, deleteCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { withoutRights } from "../support/keep-audit.ts";
import { applyObjects, applyText, getObject, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { hostOf, radosgwAdmin } from "../support/s3-client.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const store = "my-store";
const pool = { replicated: { size: 1 } };
const applyFile = (path: string) => kubectl(["apply", "-f", join(top, "manifests", path)]);
const listed = async (what: "user" | "bucket") =>
  JSON.parse(await radosgwAdmin(store, `${what} list`)) as string[];
const apply = (apiVersion: string, kind: string, metadata: object, rest: object = {}) =>
  applyObjects({ apiVersion, kind, metadata, ...rest });

const setStore = (gateway: object) =>
  applyCeph(namespace, "CephObjectStore", store, {
    metadataPool: pool,
    dataPool: pool,
    gateway,
    allowUsersInNamespaces: ["guests"],
  });

const setClaim = (where: string, name: string, spec: object) =>
  apply("objectbucket.io/v1alpha1", "ObjectBucketClaim", { namespace: where, name }, { spec });

function setClass(name: string, reclaimPolicy: string, more: object = {}): Promise<void> {
  const parameters = { objectStoreName: store, objectStoreNamespace: namespace, ...more };
  return apply(
    "storage.k8s.io/v1",
    "StorageClass",
    { name },
    { provisioner: "rook-ceph.ceph.rook.io/bucket", reclaimPolicy, parameters },
  );
}

/** Waits until `Ready` has this reason, and returns its message. */
function whenReason(where: string, kind: string, name: string, reason: string): Promise<string> {
  const attempt = async () => {
    const ready = (await getObject<CephObject>(where, kind, name)).status?.conditions?.find(
      ({ type }) => type === "Ready",
    );
    expect(ready).toMatchObject({ reason });
    return ready?.message ?? "";
  };
  return eventually(`${kind} ${name} says ${reason}`, attempt, { seconds: 60, everyMs: 2000 });
}

/**
 * A function that runs a script in which `s3` is s3cmd with the keys that a Secret has now, and
 * `$B` a claim's bucket.
 */
async function clientOf(where: string, name: string): Promise<(script: string) => Promise<string>> {
  const { data = {} } = await getObject<Secret>(where, "secret", name);
  const accessKey = data["AccessKey"] ?? data["AWS_ACCESS_KEY_ID"];
  const secretKey = data["SecretKey"] ?? data["AWS_SECRET_ACCESS_KEY"];
  const bucket = data["AccessKey"]
    ? {}
    : ((await getObject<ConfigMap>(where, "configmap", name)).data ?? {});
  const host = data["Endpoint"]
    ? new URL(atob(data["Endpoint"])).host
    : `${bucket["BUCKET_HOST"]}:${bucket["BUCKET_PORT"]}`;
  const options = `--config=/dev/null --no-ssl --host=${host} --host-bucket=${host} --region=${store} --access_key="$A" --secret_key="$S"`;
  const variables = [
    `A=${atob(accessKey ?? "")}`,
    `S=${atob(secretKey ?? "")}`,
    `B=s3://${bucket["BUCKET_NAME"] ?? "of-user"}`,
  ];
  return (script) =>
    toolbox(
      ["env", ...variables, "bash", "-ec", `cd /tmp; s3() { s3cmd ${options} "$@"; }\n${script}`],
      { seconds: 90 },
    );
}

/** The ETag of an upload in parts ends with their number. */
const roundTrip = `head -c 11000000 /dev/urandom >large
s3 put /etc/hostname $B/small; s3 put --multipart-chunk-size-mb=5 large $B/large; s3 ls --list-md5 $B | grep -c s3://  | grep -qx 2
s3 --debug get --force $B/large back 2>&1 | grep -qi "etag.*-3"; cmp large back
s3 del $B/small $B/large; test -z "$(s3 ls $B)"`;

/** Prints RGW's refusal of an upload. */
const refusedPut = "! s3 put /etc/hostname $B/more 2>&1";

describe("users, accounts and claims of an object store", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const devices = { node1: [await testCluster.addDisk(1)] };
    await operator.deploy();
    const data = {
      ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS:
        "maxSize,maxObjects,bucketMaxObjects,bucketPolicy,bucketLifecycle,bucketOwner",
    };
    await apply("v1", "ConfigMap", { namespace, name: "rook-ceph-operator-config" }, { data });
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });
    // before their store
    await applyFile("examples/object-user.yaml");
    await apply("v1", "Namespace", { name: withoutRights });
    const classAndClaim = await readFile(
      join(top, "manifests/buckets/class-and-claim.yaml"),
      "utf8",
    );
    await applyText(classAndClaim.replace("namespace: default", `namespace: ${withoutRights}`));
    await apply("v1", "Namespace", { name: "guests" });
    await setStore({ port: 80 });
    await waitForReady(300);
    await deployToolbox();
    await whenReady(namespace, "cephobjectstore", store);
  }, 700_000);

  afterEach(async () =>
    console.info(
      await kubectl(["get", "-A", "cephobjectstoreusers,cephobjectstoreaccounts,obc,ob"]),
    ),
  );

  afterAll(() => testCluster.down());

  test("a user's keys work, its quota refuses, keys from a Secret replace them, and its bucket blocks the deletion", async () => {
    await whenReady(namespace, "cephobjectstoreuser", "my-user", 40);
    const secret = `rook-ceph-object-user-${store}-my-user`;
    const first = await clientOf(namespace, secret);
    await first(`s3 mb $B; ${roundTrip}`);

    await apply(
      "v1",
      "Secret",
      { namespace, name: "keys" },
      { stringData: { id: "MINE", key: "a+b/c%41=\n" } },
    );
    const keys = [
      { accessKeyRef: { name: "keys", key: "id" }, secretKeyRef: { name: "keys", key: "key" } },
    ];
    await applyCeph(namespace, "CephObjectStoreUser", "my-user", {
      store,
      keys,
      quotas: { maxObjects: 0 },
      capabilities: { usage: "read" },
    });
    await whenReady(namespace, "cephobjectstoreuser", "my-user", 40);
    expect(await first(refusedPut)).toContain("InvalidAccessKeyId");
    const second = await clientOf(namespace, secret);
    expect(await second(refusedPut)).toContain("QuotaExceeded");

    await kubectl(["delete", "-n", namespace, "cephobjectstoreuser", "my-user", "--wait=false"]);
    expect(
      await whenReason(namespace, "cephobjectstoreuser", "my-user", "ObjectHasDependents"),
    ).toContain("buckets: [of-user]");
    await second("s3 rb $B");
    await kubectl([
      "wait",
      "-n",
      namespace,
      "cephobjectstoreuser/my-user",
      "--for=delete",
      "--timeout=40s",
    ]);
  });

  test("a claim says which right it lacks; then its keys work, and its quota refuses", async () => {
    const [, command = ""] =
      /run "kubectl (.*)"/.exec(
        await whenReason(withoutRights, "obc", "photos", "MissingRights"),
      ) ?? [];
    await kubectl(command.split(" "));
    expect((await whenReady(withoutRights, "obc", "photos", 40)).status).toMatchObject({
      phase: "Bound",
    });
    const client = await clientOf(withoutRights, "photos");
    await client(`${roundTrip}; s3 put /etc/hostname $B/kept`);
    expect(await client("! s3 mb s3://second 2>&1")).toContain("TooManyBuckets");

    await kubectl([
      "patch",
      "-n",
      withoutRights,
      "obc",
      "photos",
      "--type=merge",
      "-p",
      '{"spec":{"additionalConfig":{"maxObjects":"0"}}}',
    ]);
    await whenReady(withoutRights, "obc", "photos", 40);
    expect(await client(refusedPut)).toContain("QuotaExceeded");
    await deleteCeph(withoutRights, "obc", "photos");
  });

  test("a retained bucket goes back to its namespace only, unless a StorageClass shares it", async () => {
    await applyFile("bucket-claims.yaml");
    await setClass("kept", "Retain");
    await setClass("shared", "Delete", { bucketName: "archive" });
    const bucketLifecycle = JSON.stringify({
      Rules: [{ Status: "Enabled", Filter: { Prefix: "a&b/" }, Expiration: { Days: 3 } }],
    });
    await setClaim("default", "one", {
      storageClassName: "kept",
      bucketName: "archive",
      additionalConfig: { bucketLifecycle },
    });
    await whenReady("default", "obc", "one", 40);
    const one = await clientOf("default", "one");
    expect(await one("s3 put /etc/hostname $B/old; s3 getlifecycle $B")).toContain(
      "<Days>3</Days>",
    );
    await deleteCeph("default", "obc", "one");
    expect(await one(refusedPut)).toContain("InvalidAccessKeyId");

    await setClaim("guests", "one", { storageClassName: "kept", bucketName: "archive" });
    await whenReason("guests", "obc", "one", "BucketTaken");
    await setClaim("guests", "reader", { storageClassName: "shared" });
    await whenReady("guests", "obc", "reader", 40);
    const reader = await clientOf("guests", "reader");
    await reader(
      "s3 get $B/old - | cmp - /etc/hostname; s3 put --multipart-chunk-size-mb=5 large $B/new; s3 ls $B; s3 del $B/new",
    );
    await kubectl(["delete", "namespace", "guests", "--timeout=90s"], { seconds: 100 });

    await setClaim("default", "two", { storageClassName: "ceph-bucket", bucketName: "archive" });
    await whenReady("default", "obc", "two", 40);
    const two = await clientOf("default", "two");
    expect(await two("s3 get $B/old - | cmp - /etc/hostname; s3 info $B")).toMatch(
      /Policy:(?!.*obc-guests).*obc-bucket-owner/s,
    );
    await deleteCeph("default", "obc", "two");
  }, 300_000);

  test("the root user of an account has its keys, and the account waits for its other user", async () => {
    await applyFile("examples/object-account.yaml");
    const { status } = await whenReady(namespace, "cephobjectstoreaccount", "my-account", 40);
    await whenReady(namespace, "cephobjectstoreuser", "my-member", 40);
    await (await clientOf(namespace, String(status?.["rootAccountSecretName"])))(
      "s3 mb $B; s3 put /etc/hostname $B/one",
    );

    await kubectl([
      "delete",
      "-n",
      namespace,
      "cephobjectstoreaccount",
      "my-account",
      "--wait=false",
    ]);
    expect(
      await whenReason(namespace, "cephobjectstoreaccount", "my-account", "ObjectHasDependents"),
    ).toMatch(/my-member.*of-user/);
    await kubectl([
      "annotate",
      "-n",
      namespace,
      "cephobjectstoreaccount",
      "my-account",
      "rook.io/force-deletion=true",
    ]);
    await deleteCeph(namespace, "cephobjectstoreuser", "my-member");
    await kubectl([
      "wait",
      "-n",
      namespace,
      "cephobjectstoreaccount/my-account",
      "--for=delete",
      "--timeout=40s",
    ]);
  });

  test("nothing of them is left once the buckets of the claims are purged", async () => {
    const released = ["objectbuckets", "-l", "ceph.rook.io/released-from"];
    await kubectl(["annotate", ...released, "rook.io/force-deletion=true"]);
    await eventually("they are purged", async () =>
      expect(await kubectl(["get", ...released, "-o", "name"])).toBe(""),
    );

    expect(await listed("bucket")).toEqual([]);
    expect((await listed("user")).filter((uid) => uid !== "dashboard-admin")).toEqual([
      "rgw-admin-ops-user",
    ]);
    expect(await kubectl(["get", "objectbuckets", "-o", "name"])).toBe("");
  });

  test("the operator reaches a store over HTTPS, with a certificate of its own", async () => {
    const issue = `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=rgw -addext subjectAltName=DNS:${hostOf(store)} -keyout - -out -`;
    await apply(
      "v1",
      "Secret",
      { namespace, name: "tls" },
      { stringData: { cert: await toolbox(["bash", "-c", issue]) } },
    );
    await setStore({ securePort: 443, sslCertificateRef: "tls" });
    await setClaim("default", "secure", {
      storageClassName: "ceph-bucket",
      generateBucketName: "secure",
    });

    await eventually(
      "the claim has the secure port",
      async () =>
        expect((await getObject<ConfigMap>("default", "configmap", "secure")).data).toMatchObject({
          BUCKET_PORT: "443",
        }),
      { seconds: 120, everyMs: 3000 },
    );
  });

  test("the COSI driver gets its Pod, whose images the test cluster lacks, and goes with its object", async () => {
    await applyFile("cosi.yaml");
    await applyFile("examples/cosi-driver.yaml");
    const said = () =>
      whenReason(namespace, "cephcosidriver", "ceph-cosi-driver", "DriverStarting");
    await eventually(
      "the status names the image",
      async () => expect(await said()).toMatch(/pull.*(cosi|objectstorage-sidecar)/),
      {
        everyMs: 2000,
      },
    );

    await deleteCeph(namespace, "cephcosidriver", "ceph-cosi-driver");
    expect(
      await kubectl([
        "get",
        "-n",
        namespace,
        "deployment",
        "ceph-cosi-driver",
        "--ignore-not-found",
      ]),
    ).toBe("");
  });
});
