import type { DaemonView } from "../pods/daemon-view.ts";
import type { SimState } from "./sim-state.ts";

/** A ready RGW, in any cluster. */
export interface SimGateway {
  readonly state: SimState;
  readonly realm: string;
  readonly zone: string;
}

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
    for (const { metadata, spec, status } of view.pods(state.namespace, "rook-ceph-rgw")) {
      if (
        status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") !== true
      )
        continue;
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

/** The ids under which the running RGWs of a cluster are in its service map. */
export function gatewayIds({ namespace }: SimState, view: DaemonView): string[] {
  return view
    .pods(namespace, "rook-ceph-rgw")
    .filter(({ status }) => status?.containerStatuses?.some(({ state }) => state?.running))
    .map(({ metadata }) => `${metadata.labels?.["rook_object_store"]?.replaceAll("-", ".")}.a`);
}
