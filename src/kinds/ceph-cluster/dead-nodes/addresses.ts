// Which addresses the Ceph clients of a node can have. A client keeps the address at which its
// first mon has seen it, and the blocklist compares only that one. Towards a mon's Pod, it is often
// one of the CNI's.

import {
  addressesAnnotation,
  addressesOf,
  inNetworks,
  interfaceAnnotations,
  parseAddress,
  publicAddresses,
} from "../../../csi/observe/client-addresses.ts";
import { appOf } from "../../../daemons/labels.ts";
import { named } from "../../../daemons/lookups.ts";
import { monIpAnnotation } from "../../../daemons/names.ts";
import { hasEnded } from "../../../daemons/pod/pods.ts";
import type { Node, Stored } from "../../../kube/index.ts";
import { apps } from "../pass/names.ts";
import type { World } from "../pass/world.ts";

/** The addresses of all nodes, each as `10.0.0.1` or `10.244.1.0/24`. */
export interface NodeAddresses {
  readonly of: (node: Node) => string[];
  /**
   * Whether the kind of network, or an annotation, says that the node's clients have no other
   * address.
   */
  readonly areComplete: (node: Node) => boolean;
  /** The first other node that has one of these addresses, itself or in a Pod of Ceph. */
  readonly otherUser: (name: string, addresses: readonly string[]) => string | undefined;
}

type Network = Pick<World, "nodes" | "pods">;

/** Derives them from the Nodes, and from the addresses that Ceph's Pods have got. */
export function addressesIn({ nodes, pods }: Network): NodeAddresses {
  const usesPodRanges = followsPodRanges({ nodes, pods });
  // nodes behind one router have the same public address
  const publicUsers = Map.groupBy(nodes.flatMap(publicAddresses), (address) => address);
  const isShared = (node: Node, address: string) =>
    (publicUsers.get(address)?.length ?? 0) > 1 && publicAddresses(node).includes(address);
  const of = (node: Node) =>
    addressesOf(node, usesPodRanges).filter((address) => !isShared(node, address));
  const mons = pods.filter((pod) => appOf(pod) === apps.mon);
  const areMonsOnHosts = mons.length > 0 && mons.every(({ spec }) => spec?.hostNetwork === true);
  const hasSecondNetwork = nodes.some((node) =>
    monAddressOf(node).some((address) => !reported(node, "InternalIP").includes(address)),
  );
  const isPlain = (node: Node) =>
    areMonsOnHosts
      ? !hasSecondNetwork || monAddressOf(node).length > 0
      : usesPodRanges || hasCniAnnotation(node);
  const inPods = Map.groupBy(
    pods.filter((pod) => !hasEnded(pod)),
    ({ spec }) => spec?.nodeName,
  );
  const usedBy = (node: Stored<Node>) => [
    ...of(node),
    ...(inPods.get(node.metadata.name) ?? []).flatMap(({ status }) => status?.podIP ?? []),
  ];
  return {
    of,
    areComplete: (node) => isDeclared(node) || isPlain(node),
    otherUser: (name, addresses) =>
      nodes.find((node) => node.metadata.name !== name && overlap(addresses, usedBy(node)))
        ?.metadata.name,
  };
}

/**
 * Whether a user has listed the node's further addresses, without a mistake. The empty list says
 * that it has none.
 */
export function isDeclared({ metadata }: Node): boolean {
  const text = metadata.annotations?.[addressesAnnotation];
  return (
    text !== undefined &&
    (text.match(/[^\s,]+/g) ?? []).every((each) => parseAddress(each) !== undefined)
  );
}

const reported = ({ status }: Node, wanted: string) =>
  (status?.addresses ?? []).flatMap(({ type, address }) => (type === wanted ? address : []));

const monAddressOf = ({ metadata }: Node) => [metadata.annotations?.[monIpAnnotation] ?? []].flat();

const hasCniAnnotation = ({ metadata }: Node) =>
  Object.keys(metadata.annotations ?? {}).some((key) => interfaceAnnotations.test(key));

/** Some CNIs ignore `podCIDRs`, and give those addresses to the Pods of other nodes. */
function followsPodRanges({ nodes, pods }: Network): boolean {
  const answers = pods.flatMap(({ spec, status }) => {
    const [node] = named(nodes, spec?.nodeName);
    if (node === undefined || spec?.hostNetwork === true || !status?.podIP) return [];
    return inNetworks(node.spec?.podCIDRs ?? [])(status.podIP);
  });
  return answers.length > 0 && !answers.includes(false);
}

/** Of two ranges that overlap, one contains the other. */
function overlap(some: readonly string[], others: readonly string[]): boolean {
  const contains = (outer: readonly string[], inner: readonly string[]) =>
    inner.map((range) => range.replace(/\/.*/, "")).some(inNetworks(outer));
  return contains(some, others) || contains(others, some);
}
