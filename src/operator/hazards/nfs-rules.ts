import type { KubeObject } from "../../library/kube/index.ts";
import { usesHostNetwork } from "../api/ceph-cluster/defaults.ts";
import type { CephNFS } from "../api/ceph-nfs/ceph-nfs.ts";
import { namedNodes } from "../daemons/pod/schedulable-nodes.ts";
import type { HazardFacts, HazardFinding, HazardRules } from "./hazard.ts";

/** The hazards of a CephNFS. */
export const nfsRules = {
  NfsAddressCanChange: {
    kinds: ["CephNFS"],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "An NFS server on the host network has the address of its node. Clients keep the address that they have mounted, so their mounts hang when the server moves to another node.",
    remedy:
      "Unmount the exports on the clients, and set `server.hostNetwork: false`. Then mount them from the server's Service. See [A server on the host network](../volumes/nfs.md#a-server-on-the-host-network).",
    find: changingAddresses,
  },
} as const satisfies HazardRules;

function changingAddresses(object: KubeObject, { cluster }: HazardFacts): HazardFinding[] {
  // an object without a spec in a file arrives with an empty one
  const { server }: Partial<CephNFS["spec"]> = (object as CephNFS).spec;
  if (server === undefined) return [];
  const isOnHost = server.hostNetwork ?? usesHostNetwork(cluster?.spec.network);
  if (!isOnHost || !hasSpareNode(server)) return [];
  const why = server.hostNetwork
    ? "server.hostNetwork is true"
    : "server.hostNetwork is not set, and the CephCluster is on the host network";
  return [
    {
      field: "spec.server.hostNetwork",
      message: `${why}, so an NFS server has the address of its node, and mounts of that address hang when a drain moves the server; unmount, set server.hostNetwork to false, and mount from the server's Service`,
    },
  ];
}

/** Two servers cannot share the port of a node. So a server can move only to a node without one. */
function hasSpareNode({ placement, active }: CephNFS["spec"]["server"]): boolean {
  const nodes = namedNodes(placement?.nodeAffinity);
  return nodes === undefined || nodes.length > active;
}
