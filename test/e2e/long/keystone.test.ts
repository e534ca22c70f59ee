import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { type Secret, secretText } from "../../../src/library/kube/index.ts";
import type { S3Keys } from "../../../src/operator/ceph/ceph.ts";
import { toolbox } from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { keystone, type Login } from "../support/keystone.ts";
import { getObject } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { hostOf } from "../support/s3-client.ts";
import { createSmallStore, replacingRgws, startSmallCluster } from "../support/small-store.ts";
import { testCluster } from "../support/test-cluster.ts";

const page = "docs/s3/keystone.md";
const hello = "hello from Ceph\n";

const admin = {
  OS_USERNAME: "admin",
  OS_PROJECT_NAME: "admin",
  KEYSTONE_URL: keystone.url,
  // these characters mean something in JSON or in Ceph's configuration
  RGW_PASSWORD: 'a "b" #c;$name\\d',
};
const member = { OS_USERNAME: "member", OS_PROJECT_NAME: "shop" };

let reader: Reader;
let keysOfMember: S3Keys;

const as = (env: Login, commands: string) => reader.do(commands, { env });
const follow = (env: Login, section: string) => as(env, commandsOf(page, section).join(""));
const download = (env: Login) => as(env, "swift download photos hello --output -");

function s3cmd({ accessKey, secretKey }: S3Keys, ...args: string[]): Promise<string> {
  const host = hostOf("my-store");
  return toolbox([
    "s3cmd",
    "--config=/dev/null",
    "--no-ssl",
    "--region=my-store",
    `--host=${host}`,
    `--host-bucket=${host}`,
    `--access_key=${accessKey}`,
    `--secret_key=${secretKey}`,
    ...args,
  ]);
}

const getWithS3 = (keys: S3Keys) => s3cmd(keys, "get", "--no-progress", "s3://photos/hello", "-");

describe("an object store whose users are in a real Keystone", () => {
  beforeAll(async () => {
    await startSmallCluster();
    await Promise.all([createSmallStore(), keystone.start()]);
    reader = await Reader.create();
    await reader.install("openstack", keystone.client("openstack"));
    await reader.install("swift", keystone.client("swift"));
    await reader.write("keystone-ca.crt", await keystone.ca());
    keysOfMember = await keystone.addUser(member, "member");
    await replacingRgws(() => follow(admin, "Connect the store to Keystone"));
  }, 1_800_000);

  afterAll(async () => {
    await reader?.leave();
    await testCluster.down();
  });

  test("serves a user with an accepted role, through Swift and through S3", async () => {
    expect(await follow(member, "Verify the login")).toBe(`hello\n${hello}`);

    const printed = await follow(member, "Get S3 keys from Keystone");
    const [accessKey = "", secretKey = ""] = printed.split("\n");
    expect(await getWithS3({ accessKey, secretKey })).toBe(hello);
  });

  test("refuses a user of the same project without that role, and a wrong secret key", async () => {
    const guest = { ...member, OS_USERNAME: "guest" };
    const keys = await keystone.addUser(guest, "reader");

    await expect(download(guest)).rejects.toThrow(/swift\/v1\/photos\/hello 401 Unauthorized/);
    await expect(getWithS3(keys)).rejects.toThrow(/S3 error: 403/);
    await expect(getWithS3({ ...keysOfMember, secretKey: "wrong" })).rejects.toThrow(
      /S3 error: 403/,
    );
  });

  test("gives another project its own bucket of the same name", async () => {
    const neighbour = { OS_USERNAME: "neighbour", OS_PROJECT_NAME: "other" };
    const keys = await keystone.addUser(neighbour, "member");

    await as(neighbour, "echo other | swift upload photos - --object-name hello");

    expect([await getWithS3(keys), await getWithS3(keysOfMember)]).toEqual(["other\n", hello]);
  });

  test("creates and serves its own users while Keystone does not answer", async () => {
    await keystone.signal("SIGSTOP");
    try {
      await applyCeph(namespace, "CephObjectStoreUser", "app", { store: "my-store" });
      await whenReady(namespace, "cephobjectstoreuser", "app");
      const name = "rook-ceph-object-user-my-store-app";
      const secret = await getObject<Secret>(namespace, "secret", name);
      const accessKey = secretText(secret, "AccessKey") ?? "";
      const secretKey = secretText(secret, "SecretKey") ?? "";

      expect(await s3cmd({ accessKey, secretKey }, "mb", "s3://own")).toContain("created");
    } finally {
      await keystone.signal("SIGCONT");
    }
  });

  test("follows a new password of its Keystone user", async () => {
    const withNewPassword = { ...admin, RGW_PASSWORD: "another" };

    await replacingRgws(() => follow(withNewPassword, "Change the password of the RGWs"));

    expect(await getWithS3(keysOfMember)).toBe(hello);
  });

  test("refuses deleted S3 keys once its RGWs have restarted", async () => {
    expect(await getWithS3(keysOfMember)).toBe(hello);
    await as(member, `openstack ec2 credentials delete ${keysOfMember.accessKey}`);

    await replacingRgws(() => follow(admin, "Remove a user's access"));

    expect(await download(member)).toBe(hello);
    await expect(getWithS3(keysOfMember)).rejects.toThrow(/S3 error: 403/);
  });
});
