import { expect, test } from "@jest/globals";
import type { Deployment, Stored } from "../../library/kube/index.ts";
import type { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { countVoters, judgeQuorum, type Quorum, type Reply } from "./quorum.ts";

test.each<[running: number, doubtful: number, stopped: number, Reply, Quorum]>([
  [0, 0, 3, "answer", "there"],
  [3, 0, 0, "longSilence", "unknown"],
  [2, 0, 1, "longSilence", "unknown"],
  [1, 1, 1, "shortSilence", "unknown"],
  [1, 1, 1, "longSilence", "lost"],
  [1, 0, 2, "shortSilence", "lost"],
  [2, 0, 2, "shortSilence", "lost"],
])(
  "with %d mons running, %d doubtful and %d stopped, after %s, the quorum is %s",
  (running, doubtful, stopped, reply, quorum) => {
    expect(judgeQuorum({ running, doubtful, stopped }, reply)).toBe(quorum);
  },
);

/** The Deployment of a mon, whose availability has not changed since its creation. */
function buildMon(id: string, second: number, isUp: boolean): Stored<Deployment> {
  const name = `rook-ceph-mon-${id}`;
  const creationTimestamp = new Date(second * 1000).toISOString();
  const labels = { app: "rook-ceph-mon", mon: id };
  const available = { type: "Available", status: isUp ? "True" : "False" };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, uid: name, resourceVersion: "1", generation: 1, creationTimestamp, labels },
    status: {
      observedGeneration: 1,
      readyReplicas: Number(isUp),
      conditions: [{ ...available, lastTransitionTime: creationTimestamp }],
    },
  };
}

test.each<[name: string, count: number, seconds: [number, number, number], Quorum]>([
  ["all were created again in one pass", 3, [0, 1, 2], "lost"],
  ["the two were created again in one pass", 3, [0, 3600, 3601], "lost"],
  ["both were to replace the only mon", 1, [0, 3600, 4200], "unknown"],
  ["both were added for a higher count", 3, [0, 3600, 4200], "unknown"],
])("one silent mon beside two that never started: %s", (_name, count, [a, b, c], quorum) => {
  const cluster: CephCluster = {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    metadata: { namespace: "rook-ceph", name: "rook-ceph" },
    spec: { mon: { count } },
  };
  const deployments = [buildMon("a", a, true), buildMon("b", b, false), buildMon("c", c, false)];

  const voters = countVoters({ cluster, deployments, pods: [], nodes: [], now: 7_200_000 });

  expect(judgeQuorum(voters, "longSilence")).toBe(quorum);
});
