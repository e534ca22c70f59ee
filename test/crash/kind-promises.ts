import { doNotReconcileLabel } from "../../src/daemons/labels.ts";
import { Deployment } from "../../src/kube/kinds.ts";
import type { Kind, KubeObject } from "../../src/kube/object.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";
import { majority, type SimState } from "../../src/simceph/state/sim-state.ts";
import { fieldsOf } from "../../src/simkube/api/sim-object.ts";
import { typedStore } from "../../src/simkube/controllers/sim-kinds.ts";
import type { LiveDaemons } from "./live-daemons.ts";

/** What there is in one namespace, as it is in truth. */
export interface Look {
  readonly sim: SimCluster;
  readonly namespace: string;
  readonly state: SimState | undefined;
  readonly live: LiveDaemons;
}

/** What is not so, each with the one who tells the operator. */
export type Broken = readonly (readonly [what: string, toldBy: "kubernetes" | "lostNode" | "ceph"])[];

/** What Ready of a kind promises. */
export interface KindPromises<T extends KubeObject = KubeObject> {
  readonly kind: Kind<T>;
  /** What of it is not so of an object that says that it is Ready. */
  brokenBy(this: void, object: T, look: Look): Broken;
}

/** The promises of a kind, for its ready-promises.ts. */
export const promisesOf = <T extends KubeObject>(kind: Kind<T>, brokenBy: KindPromises<T>["brokenBy"]): KindPromises => ({
  kind,
  brokenBy,
});

/** The condition Ready of an object. */
export function readyOf({ status }: KubeObject & { readonly status?: unknown }): { readonly status: unknown; readonly message: string } {
  const conditions = fieldsOf(status)["conditions"];
  const ready = Array.isArray(conditions) ? conditions.map(fieldsOf).find((c) => c["type"] === "Ready") : undefined;
  const message = ready?.["message"];
  return { status: ready?.["status"], message: typeof message === "string" ? message : "" };
}

/** Deployments of daemons of an owner that do not have what they ask for. Ready promises nothing of helpers, such as crash collectors. */
export function deploymentsOf({ sim, namespace }: Look, owner: KubeObject): Broken {
  return typedStore(sim.store)
    .list(Deployment, namespace)
    .flatMap(({ metadata, spec, status }): Broken => {
      if (metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) !== true) return [];
      if (metadata.labels?.[doNotReconcileLabel] !== undefined) return [];
      if (spec?.template.metadata?.labels?.["ceph_daemon_type"] === undefined) return [];
      const runs = (status?.availableReplicas ?? 0) >= (spec.replicas ?? 1) && (spec.replicas ?? 1) > 0;
      return runs ? [] : [[`Deployment ${metadata.name ?? ""} has no Pod that runs`, "kubernetes"]];
    });
}

/** Ceph serves clients only while a majority of its mons runs. */
export function isSilent({ state, live }: Look): boolean {
  if (state === undefined) return true;
  const running = live.of("mon");
  return state.mons.filter(({ name }) => running.has(name)).length < majority(state.mons.length);
}
