import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { radosgwAdmin } from "../../../src/ceph/commands/rgw.ts";
import { askGateway } from "../../../src/ceph/gateway/gateway.ts";
import { elementsOf, parseXml } from "../../../src/ceph/gateway/xml.ts";
import { testGateway } from "../../contract/gateway.ts";
import { bucketWithRules } from "../../contract/lifecycle.ts";
import { testClaims } from "../support/claims-alone.ts";
import { type RgwAlone, startRgwAlone } from "../support/rgw-alone.ts";

describe.each([
  ["sid", 20],
  ["trixie", 18],
])("the radosgw of Debian %s, reached as from outside the cluster", (suite, major) => {
  let alone: RgwAlone;
  beforeAll(async () => {
    alone = await startRgwAlone(suite);
  }, 400_000);
  afterAll(() => alone.stop());

  testGateway(() => alone, major);
  testClaims(() => alone);

  test("expires only the objects that the rules of a claim select", async () => {
    const { ceph, gateway } = alone;
    const { ensure } = await bucketWithRules(alone, "expiring");
    const objects = { "keep/small": "a", "keep/large": "a".repeat(2000), "tmp/small": "a" };
    for (const [key, body] of Object.entries(objects))
      await askGateway(ceph, gateway, {
        prefix: "s3 object put",
        method: "PUT",
        path: `/expiring/${key}`,
        body,
      });
    const Expiration = { Date: "2020-01-01T00:00:00Z" };

    await ensure([
      { status: "Enabled", prefix: "tmp/", Expiration },
      { Status: "Enabled", Filter: { ObjectSizeGreaterThan: 1000 }, Expiration },
      // more seconds than fit into 31 bits
      { Status: "Enabled", Expiration: { Days: 36_500 } },
    ]);
    await radosgwAdmin(ceph, "lc process", {}, { bucket: "expiring" });

    const listing = await askGateway<string>(ceph, gateway, {
      prefix: "s3 object ls",
      method: "GET",
      path: "/expiring",
    });
    expect(elementsOf(parseXml(listing), "Key").map(({ text }) => text)).toEqual(
      major < 19 ? ["keep/large", "keep/small"] : ["keep/small"],
    );
  });
});
