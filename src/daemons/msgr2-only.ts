import type { NormalizedClusterSpec } from "../api/ceph-cluster/defaults.ts";
import { type MonPort, msgr1Port, msgr2Port } from "../ceph/mon-host.ts";
import type { Deployment, Stored } from "../kube/index.ts";
import { isMonDeployment, monPortOf } from "./known-mons.ts";

/** The port that the spec requests for mons. */
export function requestedMonPort({ network }: Pick<NormalizedClusterSpec, "network">): MonPort {
  return network.requiresMsgr2 ? msgr2Port : msgr1Port;
}

/**
 * Whether the daemons use only msgr2: the spec requests it, and no mon still listens for clients of the older protocol. Such clients would
 * lose the other daemons, too.
 */
export function isMsgr2Only(spec: NormalizedClusterSpec, deployments: readonly Stored<Deployment>[]): boolean {
  return spec.network.requiresMsgr2 && deployments.filter(isMonDeployment).every((mon) => monPortOf(mon) === msgr2Port);
}
