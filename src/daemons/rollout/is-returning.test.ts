import { expect, test } from "@jest/globals";
import type { Deployment } from "../../kube/kinds.ts";
import { fieldManager } from "../names.ts";
import { isReturning } from "./is-returning.ts";

const now = Date.parse("2026-12-01T12:00:00Z");
const runs = { observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
const awayFor = (seconds: number) => {
  const lastTransitionTime = new Date(now - seconds * 1000).toISOString();
  return {
    observedGeneration: 2,
    conditions: [{ type: "Available", status: "False", lastTransitionTime }],
  };
};

test.each<[string, NonNullable<Deployment["status"]>, replicas: number, boolean]>([
  ["runs", runs, 1, false],
  [
    "was changed just now, and Kubernetes has not seen it yet",
    { ...runs, observedGeneration: 1 },
    1,
    true,
  ],
  ["still has its old Pod", { ...runs, updatedReplicas: 0 }, 1, true],
  ["is starting", awayFor(20), 1, true],
  ["has been away for long", awayFor(3600), 1, false],
  [
    "is scaled to 0, and Kubernetes has not seen it yet",
    { ...runs, observedGeneration: 1 },
    0,
    false,
  ],
])("whether a daemon returns that %s", (_, status, replicas, expected) => {
  const spec = { replicas, selector: {}, template: {} };
  const deployment: Deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "osd-0", generation: 2 },
    spec,
    status,
  };
  expect(isReturning(deployment, now)).toBe(expected);
});

test.each([
  [60, true],
  [3600, false],
])("whether RGWs return whose roll-out has stood still for %i s", (seconds, expected) => {
  const time = new Date(now - seconds * 1000).toISOString();
  const deployment: Deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "rgw", generation: 2, managedFields: [{ manager: fieldManager, time }] },
    spec: { replicas: 3, strategy: { type: "RollingUpdate" }, selector: {}, template: {} },
    status: {
      observedGeneration: 2,
      replicas: 3,
      updatedReplicas: 1,
      availableReplicas: 2,
      conditions: [{ type: "Available", status: "True" }],
    },
  };
  expect(isReturning(deployment, now)).toBe(expected);
});
