import { expect, test } from "@jest/globals";
import type { CephCluster, CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { clusterKind } from "./kind.ts";

const every = (interval: string): CephClusterSpec => ({
  healthCheck: { daemonHealth: { status: { interval } } },
});
const forOsds = (
  osd: { interval: string; disabled?: true },
  removeOSDsIfOutAndSafeToRemove = true,
): CephClusterSpec => ({
  removeOSDsIfOutAndSafeToRemove,
  healthCheck: { daemonHealth: { osd } },
});

test.each<[string, string | undefined, CephClusterSpec, number]>([
  ["once a minute while it is Ready", "Ready", {}, 60_000],
  ["as often as the spec says", "Ready", every("15s"), 15_000],
  ["once a second at most", "Ready", every("1ms"), 1000],
  ["once a minute for an invalid interval", "Ready", every("0"), 60_000],
  ["every 10 s before it is Ready", "Progressing", every("2m"), 10_000],
  ["more often if the spec requests it", undefined, every("5s"), 5000],
  ["as often as the operator looks for dead OSDs", "Ready", forOsds({ interval: "20s" }), 20_000],
  [
    "once a minute if that check is disabled",
    "Ready",
    forOsds({ interval: "20s", disabled: true }),
    60_000,
  ],
  ["once a minute if dead OSDs stay", "Ready", forOsds({ interval: "20s" }, false), 60_000],
])("Ceph gets a status request %s", (_what, phase, spec, expected) => {
  const cluster: CephCluster = {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    metadata: { namespace: "rook-ceph", name: "rook-ceph" },
    spec,
    ...(phase === undefined ? {} : { status: { phase } }),
  };

  expect(clusterKind.intervalFor(cluster)).toBe(expected);
});
