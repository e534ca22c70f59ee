import { expect, test } from "@jest/globals";
import { Deployment, Secret, secretText } from "../../../src/library/kube/index.ts";
import { CephObjectStoreUser as User } from "../../../src/operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucketClaim as Claim } from "../../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { daemonVersions } from "../../../src/operator/ceph/commands/cluster.ts";
import { radosgwAdmin } from "../../../src/operator/ceph/commands/rgw.ts";
import { getBucket } from "../../../src/operator/ceph/gateway/buckets.ts";
import { askGateway, refusalCode } from "../../../src/operator/ceph/gateway/gateway.ts";
import { createUser, getUser } from "../../../src/operator/ceph/gateway/users.ts";
import { cephVersionLabel } from "../../../src/operator/daemons/labels.ts";
import { keyOf } from "../../support/store-objects.ts";
import { createStoreScene } from "../../support/store-scene.ts";
import type { RgwAlone } from "./rgw-alone.ts";

/** What a scene returns for a Ready object. */
export const ready = "ReconcileSucceeded: Everything matches the spec";
const site = { realm: "alone", zonegroup: "alone", zone: "alone" };
/** The spec of a claim. */
export const claimOf = (
  bucketName: string,
  additionalConfig = {},
  storageClassName = "deleted",
) => ({
  storageClassName,
  bucketName,
  additionalConfig,
});

/**
 * A simulated Kubernetes cluster whose operator sends its requests for the store to the real
 * gateway.
 */
export async function createScene({ ceph, gateway }: RgwAlone) {
  const scene = await createStoreScene(undefined, (simulated) => ({
    ...simulated,
    command: (command, options) => {
      if (command.prefix === "radosgw-admin metadata put") {
        const inSite = {
          "rgw-realm": site.realm,
          "rgw-zonegroup": site.zonegroup,
          "rgw-zone": site.zone,
        };
        return ceph.command({ ...command, ...inSite }, options);
      }
      return options?.gateway === undefined
        ? simulated.command(command, options)
        : ceph.command(command, { ...options, gateway: { ...options.gateway, url: gateway.url } });
    },
  }));
  const data = { accessKey: btoa(gateway.keys.accessKey), secretKey: btoa(gateway.keys.secretKey) };
  await scene.kube.mergePatch(Secret, keyOf("rook-ceph-rgw-my-store-admin-ops"), { data });
  // the operator sets policies only where the RGWs understand them
  const [version = ""] = Object.keys((await daemonVersions(ceph)).overall);
  const labels = { [cephVersionLabel]: /\d+\.\d+\.\d+/.exec(version)?.[0] };
  await scene.kube.mergePatch(Deployment, keyOf("rook-ceph-rgw-my-store-a"), {
    metadata: { labels },
  });
  const keysOf = async (claim: string) => {
    const secret = await scene.kube.get(Secret, keyOf(claim));
    return {
      accessKey: secretText(secret, "AWS_ACCESS_KEY_ID") ?? "",
      secretKey: secretText(secret, "AWS_SECRET_ACCESS_KEY") ?? "",
    };
  };
  /**
   * Sends requests with the keys that a claim's Secret has now, and returns the answer or RGW's
   * refusal.
   */
  const clientOf = async (claim: string) => {
    const keys = await keysOf(claim);
    return (method: "GET" | "PUT", path: string, body = "") =>
      askGateway(ceph, { ...gateway, keys }, { prefix: "s3 object", method, path, body }).catch(
        refusalCode,
      );
  };
  return { ...scene, keysOf, clientOf };
}

/** The operator's passes over claims and users, against a real gateway. */
export function testClaims(alone: () => RgwAlone): void {
  test("keeps the objects of a claim readable while its bucketOwner changes", () =>
    checkNewOwner(alone()));
  test("gives no claim the keys of the operator or of a system user", () =>
    checkReservedOwners(alone()));
  test("keeps a bucket from a second Kubernetes cluster, until it is retained or handed over", () =>
    checkTwoClusters(alone()));
  test("deletes the bucket of a bucketOwner in a tenant", () => checkTenant(alone()));
  test("lets all claims of a shared bucket read what any of them has written, also if they come at once", () =>
    checkShared(alone()));
}

async function checkNewOwner(alone: RgwAlone): Promise<void> {
  const { create, patch, pass, clientOf } = await createScene(alone);
  expect([
    await create(User, "heir", { store: "my-store" }),
    await create(Claim, "apps/one", claimOf("moved")),
  ]).toEqual([ready, ready]);
  const former = await clientOf("apps/one");
  await former("PUT", "/moved/note", "text");

  const message = await patch(Claim, "apps/one", { additionalConfig: { bucketOwner: "heir" } });
  expect([message, await (await clientOf("apps/one"))("GET", "/moved/note")]).toEqual([
    expect.stringMatching(/^OwnerUnusable/),
    "text",
  ]);
  for (const [, words = "", bucket, uid] of message.matchAll(
    /"radosgw-admin (bucket \w+) --bucket=(\S+) --uid=(\S+)"/g,
  )) {
    await radosgwAdmin(alone.ceph, words, site, { bucket, uid });
    expect(await pass(Claim, "apps/one")).toBe(ready);
  }
  const latter = await clientOf("apps/one");
  expect([await latter("GET", "/moved/note"), await former("GET", "/moved/note")]).toEqual([
    "text",
    "InvalidAccessKeyId",
  ]);
}

async function checkReservedOwners(alone: RgwAlone): Promise<void> {
  const { create, kube } = await createScene(alone);
  await radosgwAdmin(alone.ceph, "user create", site, {
    uid: "alone-system-user",
    "display-name": "system",
    system: true,
  });

  for (const [index, bucketOwner] of [
    "$rgw-admin-ops-user",
    "$$rgw-admin-ops-user",
    "alone-system-user",
  ].entries())
    expect(
      await create(Claim, `apps/claim-${index}`, claimOf("reserved", { bucketOwner })),
    ).toMatch(/^OwnerUnusable: User \S+ in spec/);
  expect(await kube.list(Secret, { namespace: "apps" })).toEqual([]);
}

async function checkTwoClusters(alone: RgwAlone): Promise<void> {
  const { ceph, gateway } = alone;
  const production = await createScene(alone);
  const staging = await createScene(alone);
  await production.create(Claim, "apps/live", claimOf("live", {}, "kept"));
  const first = await production.clientOf("apps/live");
  await first("PUT", "/live/note", "text");

  expect(await staging.create(Claim, "apps/trial", claimOf("live", {}, "kept"))).toMatch(
    /^BucketTaken/,
  );
  expect([await production.remove(Claim, "apps/live"), await first("GET", "/live/note")]).toEqual([
    "gone",
    "InvalidAccessKeyId",
  ]);
  expect([
    await staging.pass(Claim, "apps/trial"),
    await (await staging.clientOf("apps/trial"))("GET", "/live/note"),
  ]).toEqual([ready, "text"]);
  const [, uid = "", tags] =
    /user (\S+) the placement tag (\S+)/.exec(
      await production.create(Claim, "apps/back", claimOf("live")),
    ) ?? [];
  await radosgwAdmin(ceph, "user modify", site, { uid, tags });
  expect([
    await production.pass(Claim, "apps/back"),
    await production.remove(Claim, "apps/back"),
  ]).toEqual([ready, "gone"]);
  expect([await getBucket(ceph, gateway, "live"), await getUser(ceph, gateway, uid)]).toEqual([
    undefined,
    undefined,
  ]);
}

async function checkShared(alone: RgwAlone): Promise<void> {
  const { create, remove, clientOf } = await createScene(alone);
  await create(Claim, "owner", claimOf("photos"));
  const guests = ["a", "b", "c", "d", "e"].map((name) => `apps/${name}`);
  expect(
    await Promise.all(guests.map((path) => create(Claim, path, { storageClassName: "shared" }))),
  ).toEqual(guests.map(() => ready));

  const owner = await clientOf("owner");
  const clients = await Promise.all(guests.map(clientOf));
  expect(
    await Promise.all(clients.map((guest, index) => guest("PUT", `/photos/${index}`, "text"))),
  ).not.toContain("AccessDenied");
  expect(
    await Promise.all([owner, ...clients].map((client) => client("GET", "/photos/0"))),
  ).toEqual(["text", ...guests.map(() => "text")]);
  for (const path of guests) expect(await remove(Claim, path)).toBe("gone");
  expect(await owner("GET", "/photos/4")).toBe("text");
}

async function checkTenant(alone: RgwAlone): Promise<void> {
  const { ceph, gateway } = alone;
  const { create, remove } = await createScene(alone);
  await createUser(ceph, gateway, "crew$cy", { displayName: "cy", hasKey: true });

  expect(
    await create(
      Claim,
      "apps/one",
      claimOf("of-crew", { bucketOwner: "crew$cy", bucketMaxObjects: "5" }),
    ),
  ).toBe(ready);
  expect(await getBucket(ceph, gateway, "crew/of-crew")).toMatchObject({
    bucket_quota: { max_objects: 5 },
  });
  expect([await remove(Claim, "apps/one"), await getBucket(ceph, gateway, "crew/of-crew")]).toEqual(
    ["gone", undefined],
  );
}
