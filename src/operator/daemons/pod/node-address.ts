import { isIP } from "node:net";
import { familyOf, type IpFamily, type Node } from "../../../library/kube/index.ts";
import { monIpAnnotation } from "../names.ts";

/**
 * The address of a mon on the host network of this node: from the node's annotation, else its first
 * InternalIP, else its first ExternalIP. Only addresses of this family count. Undefined without
 * one.
 */
export function nodeAddress(node: Node | undefined, family: IpFamily): string | undefined {
  return nodeAddresses(node).find((address) => familyOf(address) === family);
}

/**
 * All addresses of a node in the order in which mons choose. An annotation that is no IP address
 * does not count.
 */
export function nodeAddresses(node: Node | undefined): string[] {
  const ofType = (wanted: string) =>
    (node?.status?.addresses ?? []).flatMap(({ type, address }) =>
      type === wanted ? [address] : [],
    );
  return [
    node?.metadata.annotations?.[monIpAnnotation] ?? [],
    ofType("InternalIP"),
    ofType("ExternalIP"),
  ]
    .flat()
    .filter((address) => isIP(address) !== 0);
}
