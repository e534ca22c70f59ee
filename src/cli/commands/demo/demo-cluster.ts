import type { Deployment } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";

export const demoKey = { namespace: "rook-ceph", name: "rook-ceph" } as const;

/**
 * The images before and after the demo's upgrade. The old one has `aes256k`, or the upgrade would
 * end at HEALTH_ERR.
 */
export const demoImages = {
  old: "quay.io/ceph/ceph:v19.2.9",
  new: "quay.io/ceph/ceph:v20.2.6",
} as const;

/** The CephCluster of the demo, as large as its nodes allow. */
export function demoCluster(nodes: number, image: string): CephCluster {
  return {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephCluster",
    metadata: demoKey,
    spec: {
      cephVersion: { image },
      dataDirHostPath: "/var/lib/rook",
      mon: { count: nodes >= 5 ? 5 : nodes >= 3 ? 3 : 1 },
      mgr: { count: nodes >= 2 ? 2 : 1 },
      dashboard: { enabled: true, ssl: true },
      disruptionManagement: { managePodBudgets: true },
      storage: { useAllNodes: true, useAllDevices: true },
    },
  };
}

/** The toolbox, for `kubectl exec`; manifests/toolbox.yaml can be applied over it. */
export function demoToolbox(): Deployment {
  const name = "rook-ceph-tools";
  const labels = { app: name };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace: demoKey.namespace, name, labels },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name, image: demoImages.new }] } },
    },
  };
}
