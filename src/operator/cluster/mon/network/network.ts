import {
  type Deployment,
  familyOf,
  type IpFamily,
  type Node,
} from "../../../../library/kube/index.ts";
import type { NormalizedClusterSpec } from "../../../api/ceph-cluster/defaults.ts";
import type { DaemonContext } from "../../../daemons/pod/context.ts";
import { nodeAddresses } from "../../../daemons/pod/node-address.ts";
import type { MonLocation } from "../placement/location.ts";

/**
 * The network in which a mon listens permanently: the host network or the Pod network behind a
 * Service, and the IP family.
 */
export interface MonNetwork {
  readonly onHost: boolean;
  readonly family: IpFamily;
}

/**
 * Where the successor of a mon starts that uses another network or another place for its data than
 * the spec requests: on the same node, or only on another one because two mons on the host network
 * would use the same ports.
 */
export type Outdated = "sameNode" | "otherNode";

/** The network that the spec requests for new mons. */
export function askedNetwork({ network }: Pick<NormalizedClusterSpec, "network">): MonNetwork {
  return { onHost: network.hostNetwork, family: network.ipFamily };
}

/**
 * The network of an existing mon, whose address is in the monmap and never changes. A mon without a
 * Service is on the host network if its Pod is, or if its address is or was one of its node.
 * Undefined if the mon has no address yet.
 */
export function networkOfMon(mon: {
  readonly address: string | undefined;
  readonly hasService: boolean;
  readonly deployment: Deployment | undefined;
  readonly node: Node | undefined;
  /** The address of its node in the endpoints, which outlasts a change of the Node. */
  readonly mappedAddress: string | undefined;
}): MonNetwork | undefined {
  const { address, hasService, deployment, node, mappedAddress } = mon;
  if (address === undefined) return undefined;
  const family = familyOf(address);
  if (hasService) return { onHost: false, family };
  const isOfNode = address === mappedAddress || nodeAddresses(node).includes(address);
  return { onHost: isOfNode || deployment?.spec?.template.spec?.hostNetwork === true, family };
}

/** Undefined if the mon uses the requested network. */
export function outdatedBy(
  asked: MonNetwork,
  network: MonNetwork | undefined,
): Outdated | undefined {
  if (network === undefined || (network.onHost === asked.onHost && network.family === asked.family))
    return undefined;
  return network.onHost && asked.onHost ? "otherNode" : "sameNode";
}

/**
 * The same for a mon whose data the spec requests on a volume claim, or no longer on one. A mon
 * without a Deployment has no data yet.
 */
export function outdatedByData(
  asked: MonNetwork,
  { isOnClaim }: MonLocation,
  wantsClaim: boolean,
): Outdated | undefined {
  if (isOnClaim === undefined || isOnClaim === wantsClaim) return undefined;
  return outdatedWithin(asked);
}

/** The same for any mon whose successor uses the same network. */
export const outdatedWithin = ({ onHost }: MonNetwork): Outdated =>
  onHost ? "otherNode" : "sameNode";

/**
 * The context for building a mon's objects, which keep the network that the mon was created for.
 * `mayShare`: its Pod allows other mons on the node.
 */
export function contextOfMon<Context extends Pick<DaemonContext, "spec">>(
  context: Context,
  { onHost, family }: MonNetwork,
  mayShare: boolean,
): Context {
  const { spec } = context;
  return {
    ...context,
    spec: {
      ...spec,
      network: { ...spec.network, hostNetwork: onHost, ipFamily: family },
      mon: { ...spec.mon, allowMultiplePerNode: mayShare },
    },
  };
}
