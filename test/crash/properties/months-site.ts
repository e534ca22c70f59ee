import { CephBlockPool } from "../../../src/api/ceph-block-pool/ceph-block-pool.ts";
import type { CephClusterSpec } from "../../../src/api/ceph-cluster/ceph-cluster.ts";
import { Node } from "../../../src/kube/kinds.ts";
import { claimTemplate, patchSpec } from "../../support/osd-world.ts";
import { createTestWorld, type TestWorldState } from "../../support/test-world.ts";

/** A cluster with budgets and at least three failure domains. */
export interface Site {
  readonly nodes: number;
  /** OSDs on the disks of each node, or on portable claims in each of three zones. */
  readonly osdsEach: number;
  readonly on: "disks" | "claims";
  readonly mgrs: number;
}

export const sites: readonly Site[] = [
  { nodes: 3, osdsEach: 1, on: "disks", mgrs: 1 },
  { nodes: 3, osdsEach: 2, on: "disks", mgrs: 2 },
  { nodes: 4, osdsEach: 1, on: "disks", mgrs: 2 },
  { nodes: 5, osdsEach: 2, on: "disks", mgrs: 1 },
  { nodes: 3, osdsEach: 2, on: "claims", mgrs: 1 },
  { nodes: 6, osdsEach: 2, on: "claims", mgrs: 2 },
];

export const namespace = "rook-ceph";
export const zoneLabel = "topology.kubernetes.io/zone";
const zones = ["a", "b", "c"];

/** The sets of a site on claims, with so many OSDs in each zone. */
export function setsOf(counts: readonly number[]): NonNullable<CephClusterSpec["storage"]> {
  const storageClassDeviceSets = zones.map((zone, index) => {
    const nodeSelectorTerms = [
      { matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone] }] },
    ];
    const placement = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };
    return {
      name: `set${zone}`,
      count: counts[index] ?? 0,
      portable: true,
      placement,
      volumeClaimTemplates: [claimTemplate("data")],
    };
  });
  return { storageClassDeviceSets };
}

const built = new Map<string, Promise<TestWorldState>>();

/** The site when it is Ready; built once. */
export function readySite(site: Site): Promise<TestWorldState> {
  const state = built.get(JSON.stringify(site)) ?? build(site);
  built.set(JSON.stringify(site), state);
  return state;
}

async function build({ nodes, osdsEach, on, mgrs }: Site): Promise<TestWorldState> {
  const names = Array.from({ length: nodes }, (_, n) => `node${n + 1}`);
  const spec: CephClusterSpec = {
    mon: { count: 3 },
    mgr: { count: mgrs },
    dashboard: { enabled: false },
    crashCollector: { disable: true },
    removeOSDsIfOutAndSafeToRemove: true,
    storage:
      on === "disks" ? { useAllNodes: true, useAllDevices: true } : { storageClassDeviceSets: [] },
  };
  const disks =
    on === "disks"
      ? Object.fromEntries(names.map((name) => [name, ["sdb", "sdc"].slice(0, osdsEach).join(" ")]))
      : {};
  const world = await createTestWorld({ devices: {}, nodes, disks, spec });
  if (on === "claims") {
    for (const [index, name] of names.entries())
      await world.kube.mergePatch(
        Node,
        { name },
        { metadata: { labels: { [zoneLabel]: zones[index % 3] } } },
      );
    await patchSpec(world, { storage: setsOf(zones.map(() => osdsEach)) });
    await world.kube.create(CephBlockPool, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: { namespace, name: "builtin-mgr" },
      spec: {
        name: ".mgr",
        failureDomain: "zone",
        enableCrushUpdates: true,
        replicated: { size: 3 },
      },
    });
  }
  await world.settle();
  return world.save();
}
