import type { Pod } from "../../library/kube/index.ts";
import { type DaemonView, lacksPeers } from "../pods/daemon-view.ts";
import type { SimState } from "./sim-state.ts";

/** A ready RGW, in any cluster. */
export interface SimGateway {
  readonly state: SimState;
  readonly realm: string;
  readonly zone: string;
}

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true;

/**
 * The RGW that answers at a URL: through the name of its Service, or at an endpoint that its own
 * cluster has committed for its zone.
 */
export function gatewayAt(
  url: string,
  states: readonly SimState[],
  view: DaemonView,
): SimGateway | undefined {
  for (const state of states.toReversed())
    for (const { metadata, spec } of view.pods(state.namespace, "rook-ceph-rgw").filter(isReady)) {
      const words = (spec?.containers ?? [])
        .flatMap(({ command = [], args = [] }) => [...command, ...args])
        .join(" ");
      const [realm = "", zone = ""] = ["realm", "zone"].map(
        (name) => new RegExp(`--rgw-${name}=([\\w.-]+)`).exec(words)?.[1],
      );
      const zones =
        state.rgw?.periods.get(realm)?.period_map.zonegroups.flatMap((group) => group.zones) ?? [];
      const service = `rook-ceph-rgw-${metadata.labels?.["rook_object_store"]}.${state.namespace}.svc`;
      if (
        URL.parse(url)?.hostname === service ||
        zones.some(({ name, endpoints }) => name === zone && endpoints.includes(url))
      )
        return { state, realm, zone };
    }
  return undefined;
}

/** An RGW's metadata in the service map. `id` is its user without `client.rgw.`. */
export interface GatewayMetadata {
  readonly id: string;
  readonly pod_name: string;
}

/**
 * The RGWs in a cluster's service map. Only a mgr drops a silent RGW, and a real one does so after
 * a minute. This one drops it at once if its node lacks only its peers, and otherwise when
 * Kubernetes has noticed the loss of its node.
 */
export function listGateways({ namespace, mgrs }: SimState, view: DaemonView): GatewayMetadata[] {
  const running = view
    .pods(namespace, "rook-ceph-rgw")
    .filter(({ status }) => status?.containerStatuses?.some(({ state }) => state?.running));
  const silent = (view.silentPods?.(namespace, "rook-ceph-rgw") ?? [])
    .filter(isReady)
    .filter(({ spec }) => mgrs.length === 0 || !lacksPeers(view, spec?.nodeName ?? ""));
  return [...running, ...silent].map(({ metadata }) => ({
    id: `${metadata.labels?.["rook_object_store"]?.replaceAll("-", ".")}.a`,
    pod_name: metadata.name ?? "",
  }));
}
