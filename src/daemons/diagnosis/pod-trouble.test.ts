import { expect, test } from "@jest/globals";
import { stored } from "../../../test/support/stored.ts";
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
  const pod = stored<Pod>({ apiVersion: "v1", kind: "Pod", metadata: { name: "a", deletionTimestamp } });

  expect(podTroubleOf(pod, { now, fields: { resources: "resources", placement: "placement" } })?.what).toBe(what);
});

const inItsWay = "it can run only on node2, where another Pod is in its way: move that Pod, unless it is ending";

test.each([
  ["1 node(s) didn't match pod anti-affinity rules", inItsWay],
  ["1 node(s) didn't satisfy existing pods anti-affinity rules", inItsWay],
  ["1 node(s) didn't have free ports for the requested pod ports, 1 node(s) had untolerated taint(s)", inItsWay],
  ["1 node(s) were unschedulable", "kubectl uncordon node2"],
  ["2 node(s) didn't match Pod's node affinity/selector", "it can run only on node2: bring that node back"],
])("the remedy for a Pod that belongs on node2, if %s", (reasons, help) => {
  const pod = stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "a" },
    spec: { containers: [], nodeSelector: { "kubernetes.io/hostname": "node2" } },
    status: { conditions: [{ type: "PodScheduled", status: "False", message: `0/3 nodes are available: ${reasons}.` }] },
  });

  expect(podTroubleOf(pod, { now, fields: { resources: "resources", placement: "placement" } })?.help).toBe(help);
});
