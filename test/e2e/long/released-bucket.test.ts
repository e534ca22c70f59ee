import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Secret } from "../../../src/library/kube/index.ts";
import { releasedLabel } from "../../../src/operator/api/object-bucket-claim/released-bucket.ts";
import { commandBlocks } from "../../support/command-blocks.ts";
import {
  createCephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { applyCeph, deleteCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, applyText, getObject, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { hostOf, radosgwAdmin } from "../support/s3-client.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const store = "my-store";
const listed = async (what: "user" | "bucket") =>
  JSON.parse(await radosgwAdmin(store, `${what} list`)) as string[];
const released = () => kubectl(["get", "objectbuckets", "-l", releasedLabel, "-o", "name"]);
const eventsWith = (reason: string) =>
  kubectl(["get", "events", "-n", "default", `--field-selector=reason=${reason}`]);

/** Creates a claim for the bucket `photos`. Returns a function that runs `s3` with its keys. */
async function claim(name: string, additionalConfig = {}) {
  const object = {
    apiVersion: "objectbucket.io/v1alpha1",
    kind: "ObjectBucketClaim",
    metadata: { namespace: "default", name },
    spec: { storageClassName: "ceph-bucket", bucketName: "photos", additionalConfig },
  };
  await applyObjects(object);
  await whenReady("default", "obc", name, 40);
  const { data = {} } = await getObject<Secret>("default", "secret", name);
  const keys = [
    `A=${atob(data["AWS_ACCESS_KEY_ID"] ?? "")}`,
    `S=${atob(data["AWS_SECRET_ACCESS_KEY"] ?? "")}`,
  ];
  const host = hostOf(store);
  const s3 = `s3cmd --config=/dev/null --no-ssl --host=${host} --host-bucket=${host} --region=${store} --access_key="$A" --secret_key="$S"`;
  return (script: string) =>
    toolbox(["env", ...keys, "bash", "-ec", `s3() { ${s3} "$@"; }\n${script}`]);
}

async function purgeAsDocumented(): Promise<void> {
  const block = commandBlocks("docs/s3/buckets.md").find(
    ({ section }) => section === "Purge a bucket immediately",
  );
  await kubectl((block?.commands ?? "").trim().split(" ").slice(1));
  await eventually("the ObjectBucket is deleted", async () => expect(await released()).toBe(""), {
    seconds: 40,
  });
}

describe("the bucket of a deleted claim", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const devices = { node1: [await testCluster.addDisk(1)] };
    await operator.deploy();
    const settings = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace, name: "rook-ceph-operator-config" },
      data: { ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS: "bucketOwner" },
    };
    await applyObjects(settings);
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });
    const pool = { replicated: { size: 1 } };
    const spec = { metadataPool: pool, dataPool: pool, gateway: { port: 80 } };
    await applyCeph(namespace, "CephObjectStore", store, spec);
    await kubectl(["apply", "-f", join(top, "manifests/bucket-claims.yaml")]);
    const example = await readFile(join(top, "manifests/buckets/class-and-claim.yaml"), "utf8");
    await applyText(example.split("\n---\n")[0] ?? "");
    await waitForReady(300);
    await deployToolbox();
    await whenReady(namespace, "cephobjectstore", store, 300);
  }, 900_000);

  afterAll(() => testCluster.down());

  test("serves a renamed claim that comes later, and the manual's command purges it", async () => {
    const first = await claim("first");
    await first("s3 put /etc/hostname s3://photos/photo");

    await deleteCeph("default", "obc", "first");

    expect(await first("! s3 ls s3://photos 2>&1")).toContain("InvalidAccessKeyId");
    expect(await kubectl(["get", "objectbuckets", "-o", "wide"])).toMatch(
      /released-\S+ +ceph-bucket +default +first +photos +Delete +Released .* an hour after/,
    );
    const second = await claim("second");
    await second("s3 get s3://photos/photo - | cmp - /etc/hostname");
    await second("s3 put /etc/hostname s3://photos/more");
    expect(await first("! s3 ls s3://photos 2>&1")).toContain("InvalidAccessKeyId");
    expect(await released()).toBe("");
    expect(await eventsWith("BucketInherited")).toContain("has earlier objects (1)");

    await deleteCeph("default", "obc", "second");
    expect(await listed("bucket")).toEqual(["photos"]);
    await purgeAsDocumented();

    expect(await listed("bucket")).toEqual([]);
    expect((await listed("user")).filter((uid) => uid.startsWith("obc-"))).toEqual([]);
  }, 300_000);

  test("blocks its store until it is purged, and a bucketOwner keeps no tag of it", async () => {
    const tagsOfOwner = async () =>
      (JSON.parse(await radosgwAdmin(store, "user info --uid=ann")) as { placement_tags: string[] })
        .placement_tags;
    await radosgwAdmin(store, "user create --uid=ann --display-name=ann");
    const client = await claim("owned", { bucketOwner: "ann" });
    await client("s3 put /etc/hostname s3://photos/photo");
    await deleteCeph("default", "obc", "owned");
    expect(await tagsOfOwner()).toEqual([expect.stringContaining("released-by")]);
    await purgeAsDocumented();
    expect([await listed("bucket"), await tagsOfOwner()]).toEqual([[], []]);

    const last = await claim("last");
    await last("s3 put /etc/hostname s3://photos/photo");
    await deleteCeph("default", "obc", "last");
    const target = ["-n", namespace, `cephobjectstore/${store}`];
    await kubectl(["delete", ...target, "--wait=false"]);
    await eventually("the store says what it waits for", async () =>
      expect(await kubectl(["get", ...target, "-o", "jsonpath={.status.conditions}"])).toContain(
        "buckets of deleted claims: [photos]",
      ),
    );
    await purgeAsDocumented();

    await kubectl(["wait", ...target, "--for=delete", "--timeout=150s"], { seconds: 160 });
  }, 400_000);
});
