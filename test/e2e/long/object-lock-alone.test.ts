import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { systemClock } from "../../../src/library/kube/index.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../../src/operator/api/object-bucket-claim/storage-class.ts";
import type { Ceph, S3Keys } from "../../../src/operator/ceph/ceph.ts";
import { CephError } from "../../../src/operator/ceph/ceph-error.ts";
import {
  getBucket,
  purgeBucket,
  removeEmptyBucket,
} from "../../../src/operator/ceph/gateway/buckets.ts";
import {
  askGateway,
  type GatewayRequest,
  refusalCode,
} from "../../../src/operator/ceph/gateway/gateway.ts";
import { parseXml, textOf } from "../../../src/operator/ceph/gateway/xml.ts";
import { permitted } from "../../../src/operator/ceph/permit.ts";
import { lockFor, withOldAdminApi } from "../../support/object-lock.ts";
import { bucketClass } from "../../support/store-objects.ts";
import { claimOf, createScene, ready } from "../support/claims-alone.ts";
import { installPackage } from "../support/install-package.ts";
import { type RgwAlone, startRgwAlone } from "../support/rgw-alone.ts";
import { run } from "../support/run.ts";

const bucketObjectLock = lockFor({ Mode: "COMPLIANCE", Days: 30 });
const forced = { annotations: { "rook.io/force-deletion": "true" } };
const bypass = { "x-amz-bypass-governance-retention": true };

let alone: RgwAlone;
let scene: Awaited<ReturnType<typeof createScene>>;

/** Runs a script in which rclone has the keys of a claim, and `$BUCKET` is this bucket. */
async function withRclone(claim: string, bucket: string, script: string): Promise<string> {
  const { accessKey, secretKey } = await scene.keysOf(claim);
  const env = {
    BUCKET: `:s3:${bucket}`,
    AWS_CA_BUNDLE: "",
    RCLONE_CONFIG: "/dev/null",
    RCLONE_RETRIES: "1",
    RCLONE_S3_PROVIDER: "Ceph",
    RCLONE_S3_ENDPOINT: alone.gateway.url,
    RCLONE_S3_ACCESS_KEY_ID: accessKey,
    RCLONE_S3_SECRET_ACCESS_KEY: secretKey,
    RCLONE_S3_NO_CHECK_BUCKET: "true",
  };
  const shell = ["bash", "-eo", "pipefail", "-c", script];
  return (await run("nsenter", [`--net=${alone.network}`, ...shell], { env })).trim();
}

const overwrite = "for text in first second; do echo $text | rclone rcat $BUCKET/note; done";
// rclone shows an old version with its time in the name
const readOld = "rclone cat --s3-versions --include 'note-v*' $BUCKET";
const deleteAll = "rclone delete --s3-versions $BUCKET";

/** Sends a request with the keys of a claim, and returns the answer or RGW's refusal. */
async function ask(claim: string, request: Omit<GatewayRequest, "prefix">): Promise<string> {
  const gateway = { ...alone.gateway, keys: await scene.keysOf(claim) };
  const answer = askGateway<string>(alone.ceph, gateway, { prefix: "s3 object", ...request });
  return answer.catch((error: unknown) => refusalCode(error) ?? Promise.reject(error));
}

/** Stores an object, and returns the id of its version. */
async function store(claim: string, bucket: string, key: string): Promise<string> {
  await ask(claim, { method: "PUT", path: `/${bucket}/${key}`, body: "text" });
  const parameters = { versions: "" };
  const listing = await ask(claim, { method: "GET", path: `/${bucket}`, parameters });
  const version = parseXml(listing).children.find((each) => textOf(each, "Key") === key);
  if (version === undefined) throw new Error(`${key} is not in ${listing}`);
  return textOf(version, "VersionId");
}

/** Sends signed requests with curl, and returns its exit code. */
async function curl({ accessKey, secretKey }: S3Keys, flags: string, path: string) {
  const script = `curl --silent --fail ${flags} --aws-sigv4 aws:amz:us-east-1:s3 --user "$1" \
    --header x-amz-content-sha256:UNSIGNED-PAYLOAD --header content-type:text/plain "$2"; echo $?`;
  const url = alone.gateway.url + path;
  return Number(await alone.exec("sh", "-c", script, "curl", `${accessKey}:${secretKey}`, url));
}

/**
 * Purges the bucket `large` with so short a time limit that a few thousand objects exceed it. It
 * uses curl, because `alone.ceph` cannot be used after a timeout.
 */
async function purgeUntilTimeout(): Promise<never> {
  const path = "/admin/bucket?bucket=large&purge-objects=true";
  const exitCode = await curl(alone.gateway.keys, "--request DELETE --max-time 0.3", path);
  throw new CephError(exitCode === 28 ? "timedOut" : "EIO", "rgw bucket rm", `curl: ${exitCode}`);
}

describe.each([
  ["sid", 20],
  ["trixie", 18],
])("a claimed bucket in the radosgw of Debian %s", (suite, major) => {
  beforeAll(async () => {
    await installPackage("rclone");
    alone = await startRgwAlone(suite);
    scene = await createScene(alone);
  }, 700_000);
  afterAll(() => alone.stop());

  test("gives an overwritten object back, and goes with its versions if it has no lock", async () => {
    const rule = {
      ID: "old-versions",
      Status: "Enabled",
      NoncurrentVersionExpiration: { NoncurrentDays: 30 },
      Expiration: { ExpiredObjectDeleteMarker: true },
      AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
    };
    const config = { bucketVersioning: "Enabled", bucketLifecycle: { Rules: [rule] } };
    expect(await scene.create(Claim, "apps/plain", claimOf("plain", config))).toBe(ready);

    expect(await withRclone("apps/plain", "plain", `${overwrite}; ${readOld}`)).toBe("first");

    expect(await scene.remove(Claim, "apps/plain")).toBe("gone");
    expect(await getBucket(alone.ceph, alone.gateway, "plain")).toBeUndefined();
  });

  test("loses no locked version to a client, or to the forced deletion of its claim", async () => {
    const { create, remove, pass, kube } = scene;
    const spec = claimOf("locked", { bucketObjectLock });
    expect(await create(Claim, "apps/locked", spec, forced)).toBe(
      `${ready}; the annotation rook.io/force-deletion is set: deleting this ObjectBucketClaim can destroy its data without a check; remove the annotation`,
    );
    await withRclone("apps/locked", "locked", overwrite);

    expect(await withRclone("apps/locked", "locked", `! ${deleteAll} 2>&1`)).toContain(
      "forbidden by object lock",
    );
    expect(await remove(Claim, "apps/locked")).toContain("buckets with object lock: [locked]");
    const retained = { spec: { reclaimPolicy: "Retain" } };
    await kube.mergePatch(ObjectBucket, { name: "obc-apps-locked" }, retained);
    expect(await pass(Claim, "apps/locked")).toBe("gone");

    expect(await create(Claim, "apps/heir", claimOf("locked"))).toBe(ready);
    const readAll = "rclone cat --s3-versions $BUCKET | sort";
    expect(await withRclone("apps/heir", "locked", readAll)).toBe("first\nsecond");
  });

  test("gets object lock later with Ceph 20, but not with Ceph 18", async () => {
    await scene.create(Claim, "apps/late", claimOf("late"));
    const additionalConfig = { bucketVersioning: "Enabled", bucketObjectLock };

    expect(await scene.patch(Claim, "apps/late", { additionalConfig })).toContain(
      major >= 20 ? ready : "was created without object lock",
    );
  });

  test("with object lock goes only after its last delete marker", async () => {
    const config = { bucketObjectLock: { ObjectLockEnabled: "Enabled" } };
    await scene.create(Claim, "apps/marked", claimOf("marked", config));
    await ask("apps/marked", { method: "DELETE", path: "/marked/note" });

    expect(await scene.remove(Claim, "apps/marked")).toContain("buckets with object lock");
    await withRclone("apps/marked", "marked", "rclone backend cleanup-hidden $BUCKET");
    expect(await scene.pass(Claim, "apps/marked")).toBe("gone");
  });

  test("with object lock goes once a client has deleted its versions", async () => {
    const config = { bucketObjectLock: { ObjectLockEnabled: "Enabled" } };
    await scene.create(Claim, "apps/emptied", claimOf("emptied", config));
    const uploadInParts = "head -c 6M /dev/zero | rclone rcat $BUCKET/large";
    await withRclone("apps/emptied", "emptied", `${overwrite}; ${uploadInParts}`);

    expect(await scene.remove(Claim, "apps/emptied")).toContain("buckets with object lock");
    const empty = "rclone delete $BUCKET; rclone backend cleanup-hidden $BUCKET";
    await withRclone("apps/emptied", "emptied", empty);
    expect(await scene.pass(Claim, "apps/emptied")).toBe("gone");
  });

  test("counts hidden versions, and loses locked ones only to a purge", async () => {
    const { ceph, gateway } = alone;
    await scene.create(Claim, "apps/purged", claimOf("purged", { bucketObjectLock }));
    await withRclone("apps/purged", "purged", `${overwrite}; rclone delete $BUCKET`);

    expect(await removeEmptyBucket(permitted(ceph), gateway, "purged")).toBe(false);
    expect((await getBucket(ceph, gateway, "purged"))?.usage["rgw.main"]?.num_objects).toBe(2);
    await purgeBucket(permitted(ceph), gateway, "purged");
    expect(await getBucket(ceph, gateway, "purged")).toBeUndefined();
  });

  test("lets its user only read from its purge on, and gives the access back to a late Retain", async () => {
    let isPurgeLost = true;
    const command: Ceph["command"] = (request, options) =>
      request.prefix === "rgw bucket rm" && isPurgeLost
        ? Promise.reject(new CephError("timedOut", request.prefix, "the request was lost"))
        : alone.ceph.command(request, options);
    const ceph = withOldAdminApi({ ...alone.ceph, command });
    const { kube, create, remove, pass, clientOf } = await createScene({
      ...alone,
      ceph,
    });
    await create(Claim, "apps/busy", claimOf("busy"), forced);
    const client = await clientOf("apps/busy");
    expect(await client("PUT", "/busy/first", "text")).toBe("");

    await remove(Claim, "apps/busy");

    expect(await client("PUT", "/busy/second", "text")).toBe("AccessDenied");
    expect(await client("GET", "/busy/first")).toBe("text");
    // the gate has permitted another purge, so the user could still ask for the lock
    expect(await pass(Claim, "apps/busy")).toMatch(/^Deleting: .* shows no progress/);

    const retained = { spec: { reclaimPolicy: "Retain" } };
    await kube.mergePatch(ObjectBucket, { name: "obc-apps-busy" }, retained);
    expect(await pass(Claim, "apps/busy")).toBe("gone");
    expect(await create(Claim, "apps/next", claimOf("busy"))).toBe(ready);
    expect(await (await clientOf("apps/next"))("PUT", "/busy/second", "text")).toBe("");

    isPurgeLost = false;
    expect(await remove(Claim, "apps/next")).toBe("gone");
    expect(await getBucket(alone.ceph, alone.gateway, "busy")).toBeUndefined();
  });

  test("gets one purge, which goes on after its timeout, and shows the objects left", async () => {
    let purges = 0;
    const command: Ceph["command"] = (request, options) => {
      if (request.prefix !== "rgw bucket rm") return alone.ceph.command(request, options);
      purges += 1;
      return purgeUntilTimeout();
    };
    const { world, create, remove, pass, keysOf } = await createScene({
      ...alone,
      ceph: { ...alone.ceph, command },
    });
    world.dependencies.clock.sleep = (ms) => systemClock.sleep(ms);
    await create(Claim, "apps/large", claimOf("large"), forced);
    const uploads = "--request PUT --data x --parallel --parallel-max 8";
    expect(await curl(await keysOf("apps/large"), uploads, "/large/[1-8000]")).toBe(0);

    const message = await remove(Claim, "apps/large");

    expect(message).toMatch(/^PurgingBucket: .* has \d+ objects? left$/);
    expect(purges).toBe(1);
    while ((await getBucket(alone.ceph, alone.gateway, "large")) !== undefined)
      await systemClock.sleep(1000);
    expect([await pass(Claim, "apps/large"), purges]).toEqual(["gone", 1]);
  });

  test("lets a sharer hide versions, and nobody delete one in the mode COMPLIANCE", async () => {
    const owner = "owner";
    const guest = "apps/guest";
    await scene.create(Claim, owner, claimOf("photos", { bucketObjectLock }));
    await scene.create(Claim, guest, { storageClassName: "shared" });
    const deletion = async (claim: string, key: string) => {
      const parameters = { versionId: await store(owner, "photos", key), ...bypass };
      return ask(claim, { method: "DELETE", path: `/photos/${key}`, parameters });
    };
    const denied = "AccessDenied";
    expect([await deletion(owner, "a"), await deletion(guest, "b")]).toEqual([denied, denied]);

    expect(await ask(guest, { method: "DELETE", path: "/photos/a" })).toBe("");

    const additionalConfig = { bucketObjectLock: lockFor({ Mode: "GOVERNANCE", Years: 1 }) };
    expect(await scene.patch(Claim, owner, { additionalConfig })).toBe(ready);
    expect(await deletion(owner, "c")).toBe("");
    expect(await deletion(guest, "d")).toBe(major >= 20 ? denied : "");
  });

  test("lets only the owner change a legal hold, whoever has written the version", async () => {
    const owner = "holder";
    const guest = "apps/visitor";
    const config = { bucketObjectLock: { ObjectLockEnabled: "Enabled" } };
    await scene.create(Claim, owner, claimOf("held", config));
    await scene.kube.create(StorageClass, bucketClass("held", "Delete", { bucketName: "held" }));
    await scene.create(Claim, guest, { storageClassName: "held" });

    for (const [key, writer] of Object.entries({ a: owner, b: guest })) {
      const path = `/held/${key}`;
      const versionId = await store(writer, "held", key);
      const hold = (claim: string, status: string) =>
        ask(claim, {
          method: "PUT",
          path,
          parameters: { "legal-hold": "", versionId },
          body: `<LegalHold><Status>${status}</Status></LegalHold>`,
        });
      const deletion = () => ask(guest, { method: "DELETE", path, parameters: { versionId } });

      expect([await hold(guest, "ON"), await hold(owner, "ON")]).toEqual(["AccessDenied", ""]);
      expect([await hold(guest, "OFF"), await deletion()]).toEqual([
        "AccessDenied",
        "AccessDenied",
      ]);
      expect([await hold(owner, "OFF"), await deletion()]).toEqual(["", ""]);
    }

    // RGW does not check the right for a hold that comes with an upload; the manual says so
    const path = "/held/c";
    const withHold = { "x-amz-object-lock-legal-hold": "ON" };
    await ask(guest, { method: "PUT", path, parameters: withHold, body: "text" });
    expect(await ask(owner, { method: "GET", path, parameters: { "legal-hold": "" } })).toContain(
      "<Status>ON",
    );
  });
});
