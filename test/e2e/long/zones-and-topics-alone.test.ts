import { afterAll, beforeAll, describe } from "@jest/globals";
import { notificationContract, periodContract } from "../../contract/multisite-contract.ts";
import { type RgwAlone, startRgwAlone } from "../support/rgw-alone.ts";

describe.each([
  [18, "trixie"],
  [20, "sid"],
])("the real RGW of Ceph %s", (major, suite) => {
  let subject: RgwAlone;
  beforeAll(async () => {
    subject = await startRgwAlone(suite);
  }, 300_000);
  afterAll(() => subject.stop());

  notificationContract(major, () => subject);
  periodContract(major, () => subject);
});
