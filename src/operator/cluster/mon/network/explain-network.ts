import { replaceMonAnnotation } from "../../../daemons/mon-request.ts";
import { monIpAnnotation } from "../../../daemons/names.ts";
import type { MonView } from "../observe.ts";
import type { RefusingNode } from "../placement/place.ts";
import type { MonNetwork } from "./network.ts";

/** Why the operator replaces a mon on request. */
export const asRequested = `its Deployment has the annotation ${replaceMonAnnotation}`;

/** Why a healthy mon has to be replaced. */
export function sayOutdated(
  { network, address, hasOtherData, isOnClaim, isRequested }: MonView,
  asked: MonNetwork,
): string {
  if (isRequested === true) return asRequested;
  if (hasOtherData === true)
    return isOnClaim === true
      ? "its data is on a PVC, but spec.mon requests none"
      : "its data is in dataDirHostPath, but spec.mon requests a PVC";
  if (network !== undefined && network.onHost === asked.onHost)
    return `it listens on ${address ?? ""}, but spec.network.ipFamily is ${asked.family}`;
  return asked.onHost
    ? "it uses the Pod network, but spec.network requests the host network"
    : "it uses the host network, but spec.network requests the Pod network";
}

/** What the user can do if no node can take the mon's replacement. */
export function sayWayOut(
  { network, hasOtherData, isRequested }: MonView,
  asked: MonNetwork,
  nodes: readonly RefusingNode[],
): string {
  if (isRequested === true) return "add or uncordon a node, or remove the annotation";
  if (hasOtherData === true) return "add a node, or revert mon.volumeClaimTemplate";
  if (nodes.every(({ refusal }) => refusal.type === "noAddress"))
    return `give the nodes ${asked.family} addresses (or name one in annotation ${monIpAnnotation}), or revert spec.network`;
  const detour =
    network?.onHost === true && asked.onHost
      ? 'set spec.network.provider to "" until all mons use the Pod network and then back to host, '
      : "";
  return `add a node, ${detour}or revert spec.network`;
}
