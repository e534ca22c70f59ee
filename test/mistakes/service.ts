// Whether the applications can still reach their data, and whether only they can.

import { Pod, Secret, Service } from "../../src/library/kube/kinds.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { hasQuorum } from "../../src/simceph/state/observe.ts";
import { pgState } from "../../src/simceph/state/placement-groups.ts";
import { isServed } from "../../src/simceph/state/sim-filesystem.ts";
import { cephNamespace } from "./installations.ts";
import type { World } from "./world.ts";

/** Deletes each Pod of Ceph, as the drains and reboots of the next weeks would. */
export function deleteCephPods({ sim }: World): void {
  const pods = sim.store.resource(Pod);
  for (const { metadata } of sim.store.list(pods, cephNamespace))
    if (metadata.labels?.["rook_cluster"] === cephNamespace)
      sim.store.delete(pods, { namespace: cephNamespace, name: metadata.name ?? "" });
}

/** Notes what Ceph serves now. The returned function lists what it no longer serves. */
export function watchService(world: World): () => string[] {
  const before = listServed(world);
  return () => {
    const now = listServed(world);
    return before.filter((what) => !now.includes(what));
  };
}

function listServed({ sim }: World): string[] {
  const state = sim.ceph.state();
  if (state === undefined || !hasQuorum(state)) return [];
  const store = typedStore(sim.store);
  const readyPods = store
    .list(Pod, cephNamespace)
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .filter(({ status }) =>
      status?.conditions?.some((each) => each.type === "Ready" && each.status === "True"),
    );
  const hasReadyPod = ({ spec }: Service) =>
    readyPods.some(({ metadata }) =>
      Object.entries(spec?.selector ?? {}).every(
        ([key, value]) => metadata.labels?.[key] === value,
      ),
    );
  const answering = (app: string) =>
    store
      .list(Service, cephNamespace)
      .filter(({ metadata }) => metadata.labels?.["app"] === app)
      .filter(hasReadyPod);
  const activePools = state.pools.filter((pool) => pgState(state, pool).includes("active"));
  const filesystems = [...state.fsMap.filesystems.keys()];
  return [
    // a mounted volume knows the mons only by their addresses
    ...answering("rook-ceph-mon").map(
      ({ metadata, spec }) => `${metadata.name} at ${spec?.clusterIP}`,
    ),
    ...answering("rook-ceph-rgw").map(({ metadata }) => `S3 at ${metadata.name}`),
    ...activePools.map(({ pool_name }) => `pool ${pool_name}`),
    ...filesystems.filter((name) => isServed(state.fsMap, name)).map((name) => `CephFS ${name}`),
  ];
}

/** An S3 key that the operator has handed out in a Secret. */
export interface HandedOutKey {
  /** The kind, namespace and name of the Secret's owner. */
  readonly holder: string;
  readonly accessKey: string;
}

/** The keys of all bucket claims and S3 users. */
export function listHandedOutKeys({ sim }: World): HandedOutKey[] {
  return typedStore(sim.store)
    .list(Secret)
    .flatMap(({ metadata, data = {} }) => {
      const [owner] = metadata.ownerReferences ?? [];
      const encoded = data["AWS_ACCESS_KEY_ID"] ?? data["AccessKey"];
      if (owner === undefined || encoded === undefined) return [];
      const holder = `${owner.kind} ${metadata.namespace}/${owner.name}`;
      return [{ holder, accessKey: atob(encoded) }];
    });
}

/** Whether an RGW has a user with this key. */
export function isValid({ sim }: World, { accessKey }: HandedOutKey): boolean {
  return [...(sim.ceph.state()?.realmData?.values() ?? [])]
    .flatMap(({ users }) => [...users.values()])
    .some(({ keys }) => keys.some(({ access_key }) => access_key === accessKey));
}
