import { afterAll, beforeAll, describe } from "@jest/globals";
import { testGateway } from "../../contract/gateway.ts";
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
});
