import { describe, expect, test } from "@jest/globals";
import { Registry } from "prom-client";
import type { Condition } from "./conditions.ts";
import { createReadinessGauge, notReadyMs, type Readiness } from "./readiness.ts";

const ready = (status: Condition["status"], lastTransitionTime?: string): Condition[] => [
  { type: "Progressing", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" },
  { type: "Ready", status, lastTransitionTime },
];

describe("the time for which an object has not been Ready", () => {
  test.each([
    ["Ready", ready("True", "2026-01-01T00:10:00Z"), 0],
    ["not Ready", ready("False", "2026-01-01T00:10:00Z"), 3_000_000],
    ["paused by its label", ready("Unknown", "2026-01-01T00:30:00Z"), 1_800_000],
    ["not Ready since this moment", ready("False", "2026-01-01T01:00:00Z"), 1],
    ["without conditions, so it counts from its creation", undefined, 3_600_000],
  ])("%s", (_what, conditions, expected) => {
    const object = { metadata: { creationTimestamp: "2026-01-01T00:00:00Z" }, status: { conditions } };
    expect(notReadyMs(object, Date.parse("2026-01-01T01:00:00Z"))).toBe(expected);
  });
});

test("the metric shows the objects at the time of the scrape, in seconds", async () => {
  const registry = new Registry();
  const web: Readiness = { kind: "Widget", namespace: "default", name: "web", notReadyMs: 2500 };
  let objects = [web, { ...web, name: "old" }];
  createReadinessGauge(registry, "jackdaw")(() => Promise.resolve(objects));
  await registry.metrics();

  objects = [web];

  const lines = (await registry.metrics()).split("\n").filter((line) => line.startsWith("jackdaw_"));
  expect(lines).toEqual(['jackdaw_object_not_ready_seconds{kind="Widget",namespace="default",name="web"} 2.5']);
});
