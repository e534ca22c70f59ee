import { test } from "@jest/globals";
import { createRunningCeph } from "../support/running-ceph.ts";
import { expectFirstEndsStay } from "./blocklist-contract.ts";

test("the simulated Ceph keeps the first end of a blocklist entry", async () => {
  const { ceph } = await createRunningCeph([{ node: "node1" }]);

  await expectFirstEndsStay(ceph);
});
