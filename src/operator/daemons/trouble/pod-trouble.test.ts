import { expect, test } from "@jest/globals";
import { stored } from "../../../../test/support/stored.ts";
import type { Stored } from "../../../library/kube/index.ts";
import type { Pod } from "../../../library/kube/kinds.ts";
import { sayHelp } from "./advice.ts";
import { podTroubleOf } from "./pod-trouble.ts";

const now = Date.parse("2026-12-01T12:00:00Z");

test.each([
  [-20, undefined],
  [2, undefined],
  [29, undefined],
  [30, "has a Pod that is stuck terminating"],
])("a Pod that exists %i s after its deletion time is reported as %s", (seconds, what) => {
  const deletionTimestamp = new Date(now - seconds * 1000).toISOString();
  const pod = stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "a", deletionTimestamp },
  });

  expect(
    podTroubleOf(pod, { now, fields: { resources: "resources", placement: "placement" } })?.what,
  ).toBe(what);
});

const inItsWay =
  "it can run only on node2, where another Pod is in its way: move that Pod, unless it is ending or is a mon of any cluster";

test.each([
  ["1 node(s) didn't match pod anti-affinity rules", inItsWay],
  ["1 node(s) didn't satisfy existing pods anti-affinity rules", inItsWay],
  [
    "1 node(s) didn't have free ports for the requested pod ports, 1 node(s) had untolerated taint(s)",
    inItsWay,
  ],
  ["1 node(s) were unschedulable", "kubectl uncordon node2"],
  [
    "2 node(s) didn't match Pod's node affinity/selector",
    "it can run only on node2: bring that node back",
  ],
])("the remedy for a Pod that belongs on node2, if %s", (reasons, help) => {
  const pod = stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "a" },
    spec: { containers: [], nodeSelector: { "kubernetes.io/hostname": "node2" } },
    status: {
      conditions: [
        { type: "PodScheduled", status: "False", message: `0/3 nodes are available: ${reasons}.` },
      ],
    },
  });

  expect(helpFor(pod)).toBe(help);
});

test.each([
  ["the first container", "containerStatuses", "osd", "see kubectl logs -n lab a --previous"],
  [
    "a sidecar",
    "containerStatuses",
    "log-collector",
    "see kubectl logs -n lab a -c log-collector --previous",
  ],
  [
    "an init container",
    "initContainerStatuses",
    "activate",
    "see kubectl logs -n lab a -c activate --previous",
  ],
])("the remedy reads the log of %s that crashes", (_which, field, name, help) => {
  expect(helpFor(endedIn(field, name, "Error"))).toBe(help);
});

test.each([
  [
    "containerStatuses",
    "osd",
    "free resources on the node, or set resources.limits.memory or lower osd_memory_target, so that it caches less",
  ],
  [
    "containerStatuses",
    "log-collector",
    "free resources on the node, or reserve memory with resources.requests.memory",
  ],
  ["initContainerStatuses", "activate", "raise resources.limits.memory"],
])("only a limit that exists is to be raised after an OOM kill: %s %s", (field, name, help) => {
  expect(helpFor(endedIn(field, name, "OOMKilled"))).toBe(help);
});

const traceback = 'Traceback (most recent call last):\n  File "<string>", line 9, in <module>\n';

test.each([
  [
    `${traceback}FileNotFoundError: [Errno 2] No such file or directory\n`,
    "the daemon has not opened its admin socket",
  ],
  [
    "/run/ceph/ceph-mon.a.asok: [Errno 111] Connection refused\n",
    "the daemon has not opened its admin socket",
  ],
  [`${traceback}socket.timeout: timed out\n`, "the daemon does not answer on its admin socket"],
  [
    `${traceback}PermissionError: [Errno 13] Permission denied\n`,
    "PermissionError: [Errno 13] Permission denied",
  ],
  [
    "dial tcp 10.0.0.1:80: connect: connection refused",
    "dial tcp 10.0.0.1:80: connect: connection refused",
  ],
])("a probe that fails with %j is one sentence", (output, words) => {
  const pod = stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "lab", name: "a" },
  });
  const warning = { reason: "Unhealthy", message: `Startup probe failed: ${output}` };

  const trouble = podTroubleOf(pod, {
    now,
    warning,
    fields: { resources: "resources", placement: "placement" },
  });

  expect(trouble?.detail).toBe(`Startup probe failed: ${words}`);
});

function helpFor(pod: Stored<Pod>): string {
  return sayHelp(
    podTroubleOf(pod, { now, fields: { resources: "resources", placement: "placement" } })?.help ??
      "",
  );
}

function endedIn(field: string, name: string, reason: string): Stored<Pod> {
  const initContainers = [{ name: "activate", resources: { limits: { memory: "1Gi" } } }];
  const spec = { initContainers, containers: [{ name: "osd" }, { name: "log-collector" }] };
  const status = {
    [field]: [
      { name, ready: false, restartCount: 2, state: { terminated: { exitCode: 1, reason } } },
    ],
  };
  return stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "lab", name: "a" },
    spec,
    status,
  });
}
