import type { ConfigMap, Node, Secret, Stored } from "../../../../library/kube/index.ts";
import {
  formatMonEndpoints,
  formatMonHost,
  hostPort,
  monAddressAt,
} from "../../../ceph/mon-host.ts";
import { clusterSecret } from "../../../daemons/pod/cluster-secret.ts";
import type { BuildContext } from "../../../daemons/pod/context.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { nodeAddresses } from "../../../daemons/pod/node-address.ts";
import { notReloaded } from "../../../daemons/pod/not-reloaded.ts";
import { hostnameOf } from "../../../daemons/pod/schedulable-nodes.ts";
import { disasterProtection, names } from "../../for-steps/names.ts";
import type { PlacedMon } from "../../for-steps/placed-mon.ts";
import { withClusterMetadata } from "../../pods/cluster-metadata.ts";

/**
 * The Secret with the mons' endpoints for the daemons. `exists`: the cluster has data that is lost
 * without the mons' maps. It also lists mons that are out of quorum, because one may be back, and
 * daemons try several at the same time.
 */
export function configSecret(
  context: BuildContext,
  mons: readonly PlacedAddress[],
  { exists }: { readonly exists: boolean },
): Secret {
  const secret = clusterSecret(context, names.config, {
    mon_host: formatMonHost(mons.map(({ address, port }) => monAddressAt(address, port))),
    mon_initial_members: mons.map((mon) => mon.id).join(","),
    [clusterExistsKey]: exists ? "true" : "",
    [initialModulesKey]: initialModules(context),
  });
  return notReloaded(secret);
}

type PlacedAddress = Pick<PlacedMon, "id" | "address" | "port">;

/** What the ConfigMap of endpoints contains in addition to the mons. */
export interface EndpointsFacts {
  /** The highest index of any mon so far: 2 for `c`. */
  readonly maxMonId: number;
  readonly outOfQuorum: readonly string[];
  /** The nodes of the Kubernetes cluster. */
  readonly nodes: readonly Stored<Node>[];
  /** Mons that are on the host network even if their Nodes no longer show their addresses. */
  readonly onHost?: readonly string[];
}

/**
 * The ConfigMap with the mons and their endpoints for the toolbox, the kubectl plugin and CSI. Rook
 * reads the nodes and zones of mons from it.
 */
export function endpointsConfigMap(
  context: BuildContext,
  mons: readonly PlacedMon[],
  { maxMonId, outOfQuorum, nodes, onHost = [] }: EndpointsFacts,
): ConfigMap {
  const nodeOf = ({ id, hostname, address, zone }: PlacedMon) => {
    // as Rook records a mon without a fixed node
    if (hostname === undefined) return zone === undefined ? null : { zone };
    const node = nodes.find((each) => hostnameOf(each) === hostname);
    const addresses = nodeAddresses(node);
    // like Rook, `networkOfMon` takes a mon for one on the host network if its address is this one
    const ofNode = onHost.includes(id) || addresses.includes(address) ? address : addresses[0];
    return { Name: node?.metadata.name ?? hostname, Hostname: hostname, Address: ofNode, zone };
  };
  const mapping = { node: Object.fromEntries(mons.map((mon) => [mon.id, nodeOf(mon)])) };
  const endpoints: ConfigMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: withClusterMetadata(context, {
      ...ownedBy(context, names.endpoints),
      finalizers: [disasterProtection],
    }),
    data: {
      data: formatMonEndpoints(mons),
      // clients learn of the mons of `mon.externalMonIDs` from the other mons
      externalMons: "",
      mapping: JSON.stringify(mapping),
      maxMonId: String(maxMonId),
      outOfQuorum: outOfQuorum.join(","),
      "csi-cluster-config-json": JSON.stringify([
        {
          clusterID: context.namespace,
          monitors: mons.map((mon) => hostPort(mon.address, mon.port)),
          namespace: "",
        },
      ]),
    },
  };
  // the daemons of Rook use it until the operator has taken them over
  return notReloaded(endpoints);
}

/**
 * Key of the Secret `rook-ceph-config` that is not empty if the cluster has data: then mons without
 * a store do not start a new, empty cluster.
 */
export const clusterExistsKey = "mon_cluster_exists";

/**
 * Key of the Secret `rook-ceph-config` with the mgr modules of a new cluster. It is not part of the
 * Pod template, so a change restarts no mon.
 */
export const initialModulesKey = "mgr_initial_modules";

/**
 * Modules that the mgr of a new cluster enables from the start, without a restart. Ceph splits this
 * setting at every character that is not a letter or digit (`MgrMonitor::create_initial`) and would
 * permanently keep the parts of `pg_autoscaler`: the operator enables such a module later.
 */
function initialModules(context: BuildContext): string {
  const { spec } = context;
  const modules = [
    "iostat",
    "nfs",
    ...(spec.monitoring.metricsDisabled ? [] : ["prometheus"]),
    ...(spec.dashboard.enabled ? ["dashboard"] : []),
    ...spec.mgr.modules.filter((module) => module.enabled).map((module) => module.name),
  ];
  return modules.filter((name) => /^[A-Za-z0-9]+$/.test(name)).join(" ");
}
