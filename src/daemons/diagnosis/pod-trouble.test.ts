import { expect, test } from "@jest/globals";
import type { Pod } from "../../kube/kinds.ts";
import { podTroubleOf } from "./pod-trouble.ts";

const now = Date.parse("2026-12-01T12:00:00Z");

test.each([
  [-20, undefined],
  [2, undefined],
  [29, undefined],
  [30, "has a Pod that is stuck terminating"],
])("a Pod that exists %i s after its deletion time is reported as %s", (seconds, what) => {
  const deletionTimestamp = new Date(now - seconds * 1000).toISOString();
  const pod: Pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "a", deletionTimestamp } };

  expect(podTroubleOf(pod, { now, fields: { resources: "resources", placement: "placement" } })?.what).toBe(what);
});
