import { expect, test } from "@jest/globals";
import type { Act, ChildWorld } from "../reconcile/pass/pass.ts";
import { poolPassOf } from "./pool-pass.ts";

const creationTimestamp = "2026-01-01T00:00:00Z";

test.each([
  ["PreparingOSDs", 60, true],
  ["StartingMgrs", 60, true],
  // real mons take seconds to allow the type of the CSI drivers' keys, while the OSDs start
  ["ConfiguringCeph", 60, true],
  ["DetectingVersion", 60, true],
  ["NoUsableDevices", 60, false],
  ["ClusterCreated", 60, false],
  ["StartingOSDs", 600, false],
])(
  "a cluster that reports %s after %d s is still creating OSDs: %s",
  (reason, seconds, expected) => {
    const cluster = {
      metadata: { creationTimestamp },
      spec: {},
      status: { conditions: [{ type: "Ready", reason }] },
    };
    const now = Date.parse(creationTimestamp) + seconds * 1000;
    const world = { cluster, now, ceph: {} } as unknown as ChildWorld;

    expect(poolPassOf(world, {} as Act).isCreatingOsds).toBe(expected);
  },
);
