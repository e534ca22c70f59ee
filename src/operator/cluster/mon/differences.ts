import { isIP } from "node:net";
import type { Node, PersistentVolumeClaim } from "../../../library/kube/index.ts";
import type { NormalizedClusterSpec } from "../../api/ceph-cluster/defaults.ts";
import { inNetworks } from "../../csi/observe/client-addresses.ts";
import { monConfirmation, replaceMonAnnotation } from "../../daemons/mon-request.ts";
import { monIpAnnotation } from "../../daemons/names.ts";
import { nodeAddress } from "../../daemons/pod/node-address.ts";
import { hostnameOf } from "../../daemons/pod/schedulable-nodes.ts";
import { names } from "../for-steps/names.ts";
import type { MonView } from "./observe.ts";
import type { MonPlan } from "./plan.ts";
import { requestedClaim } from "./pod/claim.ts";

/** How a mon differs from what the user asks for now. */
export type Difference =
  /** Its Deployment has the annotation that requests a replacement, but with a wrong value. */
  | { readonly type: "unconfirmed"; readonly value: string }
  /** Its node's annotation for mons is no IP address. */
  | { readonly type: "invalidAddress"; readonly value: string }
  | { readonly type: "address"; readonly has: string; readonly asked: string }
  /** Its address is in no range of `addressRanges.public`, and a successor would get the same. */
  | { readonly type: "outsideRanges"; readonly has: string }
  | { readonly type: "storageClass"; readonly has: string; readonly asked: string };

/** A mon that the operator replaces only on request, with the first of its differences. */
export interface DifferingMon {
  readonly mon: MonView;
  readonly difference: Difference;
}

/** The mons that differ from what the user asks for, and that the operator leaves as they are. */
export function differingMons(
  spec: NormalizedClusterSpec,
  { views, objects }: MonPlan,
  claims: readonly PersistentVolumeClaim[],
): DifferingMon[] {
  const staying = views.filter((mon) => mon.isMember && mon.outdated === undefined);
  return staying.flatMap((mon) => {
    const name = names.mon(mon.id);
    const deployment = objects.deployments.find(({ metadata }) => metadata.name === name);
    const node = objects.nodes.find((each) => hostnameOf(each) === mon.hostname);
    const claim = claims.find(({ metadata }) => metadata.name === name);
    const difference =
      wrongRequest(mon, deployment?.metadata.annotations?.[replaceMonAnnotation]) ??
      otherAddress(spec, mon, node) ??
      otherClass(spec, mon, claim);
    return difference === undefined ? [] : [{ mon, difference }];
  });
}

function wrongRequest({ id }: MonView, value: string | undefined): Difference | undefined {
  if (value === undefined || value === monConfirmation(id)) return undefined;
  return { type: "unconfirmed", value };
}

function otherAddress(
  spec: NormalizedClusterSpec,
  { network, address: has }: MonView,
  node: Node | undefined,
): Difference | undefined {
  if (network?.onHost !== true || has === undefined) return undefined;
  const value = node?.metadata.annotations?.[monIpAnnotation];
  if (value !== undefined && isIP(value) === 0) return { type: "invalidAddress", value };
  const asked = nodeAddress(node, network.family);
  if (asked !== undefined && asked !== has) return { type: "address", has, asked };
  // an annotation is the user's choice, also outside the ranges
  const ranges = spec.network.ranges.public;
  if (value === has || ranges.length === 0 || inNetworks(ranges)(has)) return undefined;
  return { type: "outsideRanges", has };
}

function otherClass(
  spec: NormalizedClusterSpec,
  { zone }: MonView,
  claim: PersistentVolumeClaim | undefined,
): Difference | undefined {
  const has = claim?.spec?.storageClassName;
  const asked = requestedClaim(spec, zone)?.storageClassName;
  if (has === undefined || asked === undefined || has === asked) return undefined;
  return { type: "storageClass", has, asked };
}
