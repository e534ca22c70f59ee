import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ConfigMap, Secret } from "../../../src/library/kube/index.ts";
import { CephObjectStore } from "../../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreUser as User } from "../../../src/operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucketClaim as Claim } from "../../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { poolDetails } from "../../../src/operator/ceph/commands/pool.ts";
import { commitPeriod, listRealms, radosgwAdmin } from "../../../src/operator/ceph/commands/rgw.ts";
import { flagsOf } from "../../../src/operator/kinds/ceph-object-store/flags.ts";
import { createRealm } from "../../../src/operator/rgw/default-realm.ts";
import { keyOf, objectOf } from "../../support/store-objects.ts";
import { claimOf, createScene, ready } from "../support/claims-alone.ts";
import { commandsOf } from "../support/reader.ts";
import { type RgwAlone, startRgwAlone } from "../support/rgw-alone.ts";
import { run } from "../support/run.ts";
import { installS3Programs, s3Programs } from "../support/s3-programs.ts";

const page = "docs/s3/clients.md";
const hello = "hello from Ceph\n";

/** The names that the operator gives the RGWs of a store with `hosting`. */
const hostedNames = flagsOf(
  objectOf(CephObjectStore, "my-store", { hosting: { dnsNames: ["s3.example.com"] } }),
  { site: { realm: "alone", zonegroup: "alone", zone: "alone" }, customEndpoints: [] },
  20,
)["rgw_dns_name"];
const hostingUrl = "http://127.0.0.1:8081";
const startHostingRgw = `
radosgw -n client.admin -k /etc/ceph/ceph.client.admin.keyring --rgw-frontends='beast endpoint=127.0.0.1:8081' \
  --rgw-thread-pool-size=16 --admin-socket=/run/ceph/hosting.asok --rgw-dns-name=${hostedNames}
curl --silent --show-error --retry 120 --retry-delay 1 --retry-connrefused ${hostingUrl}`;

let alone: RgwAlone;
let scene: Awaited<ReturnType<typeof createScene>>;
let home: string;

/**
 * Runs commands in the network of the RGW, which leads nowhere else. They get only the variables of
 * a claim's ConfigMap and Secret, with the address of that RGW.
 */
async function withClaim(claim: string, ...commands: readonly string[]): Promise<string> {
  const { data: bucket } = (await scene.kube.get(ConfigMap, keyOf(claim))) ?? {};
  const { data: keys = {} } = (await scene.kube.get(Secret, keyOf(claim))) ?? {};
  const { hostname, port } = new URL(alone.gateway.url);
  const variables = Object.entries({
    ...bucket,
    ...Object.fromEntries(Object.entries(keys).map(([name, value]) => [name, atob(value)])),
    BUCKET_HOST: hostname,
    BUCKET_PORT: port,
    HOME: home,
    PATH: `${s3Programs}:/usr/bin:/bin`,
    AWS_EC2_METADATA_DISABLED: "true",
  }).map(([name, value]) => `${name}=${value}`);
  const script = ["cd", ...commandsOf(page, "Before you begin"), ...commands].join("\n");
  const shell = ["bash", "-eo", "pipefail", "-c", script];
  return run("nsenter", [`--net=${alone.network}`, "env", "-i", ...variables, ...shell]);
}

const withAws = commandsOf(page, "Copy files with the AWS CLI");
const withRclone = commandsOf(page, "Copy files with rclone");
const rcloneThatCreatesBuckets = withRclone.map((each) => each.replace(/.*NO_CHECK_BUCKET.*/, ""));

beforeAll(installS3Programs, 700_000);

describe.each([
  ["sid", 20],
  ["trixie", 18],
])("the S3 clients with a claim in the radosgw of Debian %s", (suite, major) => {
  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), "jackdaw-s3-home-"));
    alone = await startRgwAlone(suite, startHostingRgw);
    scene = await createScene(alone);
    const spec = { storageClassName: "deleted", generateBucketName: "photos" };
    await scene.create(Claim, "apps/photos", spec);
  }, 700_000);
  afterAll(async () => {
    await alone.stop();
    await rm(home, { recursive: true });
  });

  test("the AWS CLI uploads a file and prints it", async () => {
    expect(await withClaim("apps/photos", ...withAws)).toMatch(/^upload: .*\nhello from Ceph\n$/);
  });

  test("rclone uploads a file and prints it", async () => {
    expect(await withClaim("apps/photos", ...withRclone)).toBe(hello);
  });

  test("a client that creates its bucket gets TooManyBuckets, unless the claim has a bucketOwner", async () => {
    await scene.create(Claim, "apps/own", claimOf("own"));
    await scene.create(User, "team", { store: "my-store" });
    await scene.create(Claim, "apps/of-team", claimOf("of-team", { bucketOwner: "team" }));

    await expect(withClaim("apps/own", ...rcloneThatCreatesBuckets)).rejects.toThrow(
      "TooManyBuckets",
    );
    expect(await withClaim("apps/of-team", ...rcloneThatCreatesBuckets)).toBe(hello);
  });

  // Debian's Ceph 20.2.4 refuses restic's uploads, which s3-clients.test.ts shows
  if (major === 18)
    test("restic backs up a directory and restores it", async () => {
      const printed = await withClaim("apps/photos", ...commandsOf(page, "Back up with restic"));

      expect(printed).toMatch(
        /^created restic repository[^]*snapshot \w+ saved[^]*hello from Ceph\n$/,
      );
    });

  test.each([
    ["maxObjects", "1"],
    ["maxSize", "4Ki"],
  ])("a claim warns of its %s when RGW refuses the next upload", async (field, limit) => {
    const name = field.toLowerCase();
    const claim = `apps/${name}`;
    expect(await scene.create(Claim, claim, claimOf(name, { [field]: limit }))).toBe(ready);
    await withClaim(claim, ...withRclone);

    expect(await scene.pass(Claim, claim)).toContain(`has reached spec.additionalConfig.${field}`);
    expect(await (await scene.clientOf(claim))("PUT", `/${name}/more`, "text")).toBe(
      "QuotaExceeded",
    );
  });

  test("RGW takes a lifecycle whose date has an offset", async () => {
    const rule = { Status: "Enabled", Expiration: { Date: "2099-01-01T00:00:00+00:00" } };
    const bucketLifecycle = JSON.stringify({ Rules: [rule] });

    expect(await scene.create(Claim, "apps/dated", claimOf("dated", { bucketLifecycle }))).toBe(
      ready,
    );
  });

  test("with hosting, each usual name of the Service reaches the buckets", async () => {
    await scene.create(Claim, "apps/hosted", claimOf("hosted"));
    const service = "rook-ceph-rgw-my-store";
    const names = ["", ".rook-ceph", ".rook-ceph.svc", ".rook-ceph.svc.cluster.local"];
    const listAt = (host: string) =>
      withClaim(
        "apps/hosted",
        `curl --silent --aws-sigv4 aws:amz:my-store:s3 --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
          --header x-amz-content-sha256:UNSIGNED-PAYLOAD --connect-to ::127.0.0.1:8081 "http://${host}/$BUCKET_NAME"`,
      );

    for (const host of [...names.map((end) => service + end), "s3.example.com"])
      expect([host, await listAt(host)]).toEqual([host, expect.stringContaining("<Name>hosted<")]);
    expect(await listAt("unlisted.example.org")).toContain("NoSuchBucket");
  });
});

describe("radosgw-admin without a realm, as the dashboard runs it,", () => {
  const forgetRealms = `
sed -i /^rgw_/d /etc/ceph/ceph.conf
ceph osd pool rename .rgw.root former-root --yes-i-really-mean-it
ceph osd pool create .rgw.root --yes-i-really-mean-it
ceph osd pool application enable .rgw.root rgw
ceph config set mon mon_allow_pool_delete true`;
  beforeAll(async () => {
    alone = await startRgwAlone("sid", forgetRealms);
  }, 700_000);
  afterAll(() => alone.stop());

  async function createSite(name: string): Promise<void> {
    const { ceph } = alone;
    const site = { realm: name, zonegroup: name, zone: name };
    await createRealm(
      { ceph, inTurn: (_signal, task) => task(), signal: new AbortController().signal },
      { namespace: "alone", realm: name },
      { isAsked: false },
    );
    for (const words of ["zonegroup create", "zone create"])
      await radosgwAdmin(ceph, words, site, { master: true });
    await commitPeriod(ceph, site);
  }

  async function strayPoolsAfterRun(): Promise<string[]> {
    await alone.exec("radosgw-admin", "bucket", "list");
    const names = (await poolDetails(alone.ceph)).map(({ pool_name }) => pool_name);
    return names.filter((name) => name.startsWith("default."));
  }

  test("creates pools only if no realm is the default, and the page removes them", async () => {
    const { ceph, exec } = alone;
    await createSite("first");
    const { default_info: firstId } = await listRealms(ceph);
    await createSite("second");
    expect(await strayPoolsAfterRun()).toEqual([]);
    expect(await listRealms(ceph)).toMatchObject({ default_info: firstId });

    await exec("radosgw-admin", "realm", "default", "rm");
    expect(await strayPoolsAfterRun()).toContain("default.rgw.log");

    await radosgwAdmin(ceph, "realm default", { realm: "first" });
    const section = "Pools with names such as default.rgw.log";
    for (const command of commandsOf("docs/s3/store.md", section))
      await exec("bash", "-ec", command.replace(/^kubectl .*? -- /, ""));
    expect(await strayPoolsAfterRun()).toEqual([]);
    expect(await radosgwAdmin(ceph, "zone list", {})).toMatchObject({
      zones: expect.not.arrayContaining(["default"]),
    });
  }, 600_000);
});
