import { BlockList, isIP } from "node:net";
import { onceFor } from "../../daemons/lookups.ts";
import type { Node } from "../../kube/index.ts";

const familyOf = (ip: string) => (isIP(ip) === 6 ? "ipv6" : "ipv4");

/** Returns a test whether an address is in one of these networks, such as `10.0.0.0/24`. */
export function inNetworks(networks: readonly string[]): (address: string) => boolean {
  const ranges = new BlockList();
  for (const [network = "", length] of networks.map((range) => range.split("/")))
    ranges.addSubnet(network, Number(length), familyOf(network));
  return (address) => isIP(address) !== 0 && ranges.check(address, familyOf(address));
}

const inPodRangesOf = onceFor(({ spec }: Node) => inNetworks(spec?.podCIDRs ?? []));

/** Whether a client with this address is on the node. On its way to Ceph's Pods, a node often has one from the range of its own Pods. */
export function hasAddress(node: Node, address: string): boolean {
  return node.status?.addresses?.some((each) => each.address === address) === true || inPodRangesOf(node)(address);
}

/** The parts of a client's address as Ceph prints it: `10.0.0.1:0/1234`, `cidr:[fd00::]:0/64`. Undefined for that of a daemon, which has a port. */
export function parseClient(text: string): { readonly ip: string; readonly nonce: number } | undefined {
  const [, v4, v6, nonce] = /^(?:cidr:|v[12]:)?(?:([\d.]+)|\[([\da-f:.]+)\]):0\/(\d+)$/.exec(text) ?? [];
  const ip = v4 ?? v6 ?? "";
  return isIP(ip) === 0 ? undefined : { ip, nonce: Number(nonce) };
}
