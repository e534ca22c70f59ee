import { describe, expect, test } from "@jest/globals";
import { stored } from "../../../../test/support/stored.ts";
import type { Stored } from "../../../library/kube/index.ts";
import type { Deployment, Pod } from "../../../library/kube/kinds.ts";
import { monType } from "../../cluster/pods/daemon-types.ts";
import { decideRollout, isProven } from "./decide.ts";
import { statesOf } from "./observe.ts";

const now = Date.parse("2026-12-01T12:00:00Z");
const ago = (seconds: number) => new Date(now - seconds * 1000).toISOString();
type ContainerStatus = NonNullable<NonNullable<Pod["status"]>["containerStatuses"]>[number];

const deployment = stored<Deployment>({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "rook-ceph", name: "rook-ceph-mon-a", generation: 2 },
  spec: {
    replicas: 1,
    selector: { matchLabels: { ceph_daemon_id: "a" } },
    template: { spec: { containers: [{ name: "mon", image: "ceph:v20" }] } },
  },
  status: { observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1 },
});
const refused = stored<Deployment>({
  ...deployment,
  status: {
    observedGeneration: 2,
    conditions: [{ type: "ReplicaFailure", status: "True", message: "exceeded quota" }],
  },
});
/** A Pod of mon a; `isReady` as its condition and its container say. */
const pod = (
  isReady: boolean,
  container: Partial<ContainerStatus>,
  more: Partial<Pod["metadata"]> = {},
  status: Pod["status"] = {},
) =>
  stored<Pod>({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      namespace: "rook-ceph",
      name: "a-1",
      creationTimestamp: ago(600),
      labels: { app: monType.app, ceph_daemon_id: "a" },
      ...more,
    },
    spec: { containers: [{ name: "mon", image: "ceph:v20" }] },
    status: {
      phase: "Running",
      conditions: [
        { type: "Ready", status: isReady ? "True" : "False", lastTransitionTime: ago(60) },
      ],
      containerStatuses: [
        {
          name: "mon",
          image: "ceph:v20",
          imageID: "",
          ready: isReady,
          restartCount: 1,
          ...container,
        },
      ],
      ...status,
    },
  });
const running = { state: { running: { startedAt: ago(60) } } };
const killed = (secondsAgo: number) => ({
  lastState: {
    terminated: {
      exitCode: 137,
      reason: "OOMKilled",
      startedAt: ago(secondsAgo + 9),
      finishedAt: ago(secondsAgo),
    },
  },
});
const failed = (secondsAgo: number) => ({
  lastState: {
    terminated: {
      exitCode: 1,
      reason: "Error",
      startedAt: ago(secondsAgo + 9),
      finishedAt: ago(secondsAgo),
    },
  },
});
const evicted = pod(
  false,
  {},
  { name: "a-0" },
  { phase: "Failed", reason: "Evicted", message: "low on disk", containerStatuses: [] },
);

describe("what keeps a daemon from running that Ceph does not report up", () => {
  test.each<[string, Stored<Deployment>, Stored<Pod>[], string | undefined]>([
    ["nothing if its Pod is ready", deployment, [pod(true, running)], undefined],
    [
      "nothing if its Pod is ready, whatever killed it before",
      deployment,
      [pod(true, { ...running, ...killed(86_400) })],
      undefined,
    ],
    [
      "nothing if its Pod is ready, and was killed recently",
      deployment,
      [pod(true, { ...running, ...killed(30), restartCount: 3 })],
      undefined,
    ],
    [
      "nothing if it restarts after one failure",
      deployment,
      [pod(false, { ...running, ...failed(30) })],
      undefined,
    ],
    [
      "nothing if it restarts after it was killed once",
      deployment,
      [pod(false, { ...running, ...killed(30) })],
      undefined,
    ],
    [
      "nothing if it restarts after old failures",
      deployment,
      [pod(false, { ...running, ...failed(3600), restartCount: 9 })],
      undefined,
    ],
    [
      "nothing if it is being re-created with its node",
      deployment,
      [pod(false, { state: { waiting: { reason: "ContainerCreating" } }, ...failed(30) })],
      undefined,
    ],
    [
      "that it keeps failing",
      deployment,
      [pod(false, { ...running, ...failed(30), restartCount: 2 })],
      "is crash-looping",
    ],
    [
      "that it waits for its restart",
      deployment,
      [pod(false, { state: { waiting: { reason: "CrashLoopBackOff" } }, ...failed(30) })],
      "is crash-looping",
    ],
    [
      "that it keeps being killed",
      deployment,
      [pod(false, { ...running, ...killed(30), restartCount: 2 })],
      "was OOMKilled",
    ],
    ["that the API server refuses its Pods", refused, [], "has no Pod"],
    [
      "nothing if its Pod is ready, and only another one is refused",
      refused,
      [pod(true, running)],
      undefined,
    ],
    ["that it was evicted", deployment, [evicted], "was evicted"],
    [
      "nothing if another Pod replaced an evicted one",
      deployment,
      [evicted, pod(false, running)],
      undefined,
    ],
    [
      "nothing if its Pod is terminating",
      deployment,
      [pod(false, failed(30), { deletionTimestamp: ago(-30) })],
      undefined,
    ],
    [
      "nothing if its Pod is stuck terminating, as on a lost node",
      deployment,
      [pod(false, failed(30), { deletionTimestamp: ago(30) })],
      undefined,
    ],
    [
      "that it is scaled down",
      { ...deployment, spec: { ...deployment.spec, selector: {}, template: {}, replicas: 0 } },
      [],
      "is scaled to 0",
    ],
  ])("%s", (_what, found, pods, expected) => {
    const [state] = statesOf(
      { pods, now },
      [{ daemon: "mon.a", wanted: found, found, lacks: "nothing" }],
      {
        type: monType,
        serves: () => false,
      },
    );

    expect(state?.trouble?.what).toBe(expected);
  });
});

test("a daemon whose Pod is being deleted is not back, whatever its Deployment and Ceph say", () => {
  const isBackWith = (pods: Stored<Pod>[]) =>
    statesOf(
      { pods, now },
      [{ daemon: "mon.a", wanted: deployment, found: deployment, lacks: "nothing" }],
      { type: monType, serves: () => true },
    )[0]?.isBack;

  expect(isBackWith([pod(true, running)])).toBe(true);
  expect(isBackWith([pod(true, running, { deletionTimestamp: ago(-30) })])).toBe(false);
});

describe("a daemon that serves while its Deployment is paused", () => {
  const statesWith = (paused: boolean, lacks: "template" | "nothing", updatedReplicas: number) => {
    const found = stored<Deployment>({
      ...deployment,
      spec: { selector: {}, template: {}, ...deployment.spec, paused },
      status: { ...deployment.status, updatedReplicas },
    });
    return statesOf(
      { pods: [pod(true, running)], now },
      [{ daemon: "mon.a", wanted: found, found, lacks }],
      { type: monType, serves: () => true },
    );
  };

  test("keeps no other daemon waiting", () => {
    expect(decideRollout(statesWith(true, "template", 1)).awaited).toEqual([]);
  });

  test("proves no change, because its Pod may lack it", () => {
    expect(isProven(statesWith(true, "nothing", 0))).toBe(false);
  });
});
