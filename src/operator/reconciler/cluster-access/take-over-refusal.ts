import type { Deployment, Stored } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { driversIn } from "../../csi/observe/drivers.ts";
import { monsInCsiConfig } from "../../csi/observe/rooks-config.ts";
import { isMonDeployment } from "../../daemons/known-mons.ts";
import {
  rookVersionOf,
  type UnsupportedDaemon,
  unsupportedDaemons,
} from "../../daemons/unsupported-daemons.ts";
import type { OperatorDependencies } from "../dependencies.ts";

/** Why the operator leaves a cluster as Rook left it. */
export type TakeOverRefusal =
  | { readonly type: "daemons"; readonly daemons: readonly UnsupportedDaemon[] }
  /**
   * Rook runs the daemons on the host network although the spec does not ask for it
   * (`ROOK_ENFORCE_HOST_NETWORK`).
   */
  | { readonly type: "hostNetwork" }
  /** Rook's mons depend on this field, which has no effect here. */
  | { readonly type: "monField"; readonly field: "mon.floatingMon" | "network.multiClusterService" }
  /**
   * A Rook older than 1.20 runs the CSI drivers itself: no operator would tell them the addresses
   * of new mons.
   */
  | { readonly type: "oldCsi"; readonly version: string };

/**
 * Why the operator must not take over a cluster; undefined if it may. `deployments` are those of
 * the cluster. Once the operator has replaced a mon's Deployment, only daemons that it cannot run
 * stop it. Sends requests only for a cluster of a Rook older than 1.20.
 */
export async function takeOverRefusal(
  { live, operatorNamespace }: Pick<OperatorDependencies, "live" | "operatorNamespace">,
  cluster: CephCluster,
  deployments: readonly Stored<Deployment>[],
): Promise<TakeOverRefusal | undefined> {
  const daemons = unsupportedDaemons(deployments);
  if (daemons.length > 0) return { type: "daemons", daemons };
  if (!isAllRooks(deployments)) return undefined;
  if (cluster.spec.mon?.floatingMon?.name) return { type: "monField", field: "mon.floatingMon" };
  if (cluster.spec.network?.multiClusterService?.enabled === true)
    return { type: "monField", field: "network.multiClusterService" };
  // mons keep their network when the spec changes; Rook restarts mgrs and OSDs
  const others = deployments.filter(({ metadata }) =>
    ["rook-ceph-mgr", "rook-ceph-osd"].includes(metadata.labels?.["app"] ?? ""),
  );
  const isOnHosts =
    others.length > 0 && others.every(({ spec }) => spec?.template.spec?.hostNetwork === true);
  if (isOnHosts && !withDefaults(cluster.spec).network.hostNetwork) return { type: "hostNetwork" };
  const version = olderRookOf(deployments);
  if (version === undefined) return undefined;
  const listed = await monsInCsiConfig(live, {
    namespace: cluster.metadata.namespace,
    operatorNamespace,
  });
  if (listed.length === 0 || ((await driversIn(live, operatorNamespace)) ?? []).length > 0)
    return undefined;
  return { type: "oldCsi", version };
}

/** The version of Rook that wrote all mons of a cluster, if it is older than 1.20. */
export function olderRookOf(deployments: readonly Stored<Deployment>[]): string | undefined {
  const versions = deployments.filter(isMonDeployment).map(rookVersionOf);
  // builds that are no release have the version 0.0.0
  const isOlder = (version = "") => Number(/^v?1\.(\d+)\./.exec(version)?.[1] ?? Number.NaN) < 20;
  return versions.every(isOlder) ? versions[0] : undefined;
}

/** Whether the take-over has not begun: it begins with the mons. */
function isAllRooks(deployments: readonly Stored<Deployment>[]): boolean {
  const mons = deployments.filter(isMonDeployment);
  return mons.length > 0 && mons.every((mon) => rookVersionOf(mon) !== undefined);
}
