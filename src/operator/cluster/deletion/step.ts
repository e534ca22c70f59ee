import {
  ConfigMap,
  Job,
  type Kind,
  type KubeObject,
  missingRight,
  type ObjectKey,
  PersistentVolume,
  Secret,
} from "../../../library/kube/index.ts";
import { hasFinalizer, withoutFinalizer } from "../../../library/runtime/index.ts";
import { CephCluster, isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import { poolDetails, poolOfMgrs } from "../../ceph/commands/pool.ts";
import { tenantOf } from "../../reconciler/cluster-access/tenant.ts";
import { isNewerThanDeletion } from "../../reconciler/deletion/creation-time.ts";
import { dependentVolumes } from "../../reconciler/deletion/dependent-volumes.ts";
import { type Dependents, dependentObjects } from "../../reconciler/deletion/dependents.ts";
import { finalizerOf } from "../../reconciler/deletion/finalizer.ts";
import { deletionOf, gate, nothing, type Permission } from "../../reconciler/deletion/gate.ts";
import type { Act } from "../for-steps/act.ts";
import type { Deletion } from "../for-steps/deletion.ts";
import { apps, disasterProtection, names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import { cleanup } from "./cleanup.ts";
import { explainNeed } from "./explain.ts";

/**
 * Asks the gate whether a deleted CephCluster may lose its daemons, its identity and, after a
 * confirmation, its data. Otherwise it keeps running, or is released at once if the namespace is
 * another cluster's. All facts come from the API server.
 */
export async function askToDelete(
  world: World,
  act: Act,
  dependentKinds: readonly Kind[],
): Promise<Deletion | Permission> {
  const { live, log } = act;
  const { namespace, owner, spec } = world.context;
  const isTenant = (await tenantOf(live, namespace))?.metadata.uid === owner.uid;
  // an operator that may not read Jobs cannot create any
  const jobs = await live
    .list(Job, { namespace, labels: { app: apps.cleanup }, ownerUid: owner.uid })
    .catch((error: unknown) => {
      if (missingRight(error) === undefined) throw error;
      return [];
    });
  // once the clean-up has started, there is no way back
  const hasBegun = jobs.length > 0;
  const objects = async () => [
    ...(
      await Promise.all(dependentKinds.map((kind) => dependentObjects(live, kind, namespace)))
    ).flat(),
    ...(await newerPools(world, act)),
  ];
  try {
    const answer = await gate(act, {
      what: `delete the cluster's identity${destroysData(world) ? " and all its data" : ""}`,
      request: deletionOf(world.cluster),
      ownership: isTenant
        ? { yes: "it is the cluster of its namespace" }
        : { no: "an older one has the namespace", wayOut: "that stays" },
      dependents: hasBegun ? nothing : objects,
      contents: hasBegun ? nothing : () => volumesIn(world, act),
      isForced: spec.cleanupPolicy.allowUninstallWithVolumes,
    });
    if (answer.state === "permitted") return answer;
    if (answer.dependents.length > 0) return heldUp(world, answer.dependents);
  } catch (error) {
    act.signal.throwIfAborted();
    log.warn("cannot determine what depends on the CephCluster", { namespace, error });
    const why = error instanceof Error ? error.message : String(error);
    return {
      state: "blocked",
      reason: "DependentsUnknown",
      message: explainNeed(whoIs(world), { type: "unknown", why }),
    };
  }
  return letGo(world, act);
}

/** Deletes a CephCluster that nothing depends on, as far as possible in this pass. */
export async function deletion(world: World, act: Act, permit: Permission): Promise<Deletion> {
  if (destroysData(world)) {
    const { outcome, findings } = await cleanup(world, act, permit);
    if (outcome.state !== "done") return { state: "going", outcome, findings };
  }
  await unprotect(world, act, permit, Secret, names.identity);
  await unprotect(world, act, permit, ConfigMap, names.endpoints);
  return letGo(world, act);
}

const whoIs = ({ context }: World) => ({ namespace: context.namespace, name: context.clusterName });

/** The nodes have no data of an external cluster, and its folder may be that of another. */
const destroysData = ({ context, cluster }: World) =>
  context.spec.cleanupPolicy.confirmed && !isExternal(cluster);

/**
 * The pools that a clean-up would destroy, although they did not exist when the user deleted the
 * cluster. Users also clean up clusters that are broken, so it does not wait for an answer of Ceph.
 */
async function newerPools(world: World, { ceph }: Act): Promise<Dependents[]> {
  if (!destroysData(world) || world.ceph === undefined) return [];
  const newer = (await poolDetails(ceph))
    .filter(({ create_time }) => isNewerThanDeletion(world.cluster, create_time))
    .map(({ pool_name }) => pool_name)
    // the mgr creates its pool whenever it first can
    .filter((name) => name !== poolOfMgrs);
  const what = "pools in Ceph that are newer than this deletion";
  return newer.length === 0 ? [] : [{ what, count: newer.length, names: newer }];
}

async function volumesIn({ context }: World, { live }: Act): Promise<Dependents[]> {
  const found = await dependentVolumes(live, context);
  return found.length === 0
    ? []
    : [{ what: PersistentVolume.kind, count: found.length, names: found }];
}

function heldUp(world: World, dependents: readonly Dependents[]): Deletion {
  const volumes = dependents.find(({ what }) => what === PersistentVolume.kind);
  const objects = dependents.filter((each) => each !== volumes);
  // after a confirmation, the objects in the cluster themselves wait for the volumes, so those are
  // the cause
  return volumes !== undefined &&
    (world.context.spec.cleanupPolicy.confirmed || objects.length === 0)
    ? {
        state: "blocked",
        reason: "VolumesExist",
        message: explainNeed(whoIs(world), { type: "volumes", found: volumes.names }),
      }
    : {
        state: "blocked",
        reason: "ObjectHasDependents",
        message: explainNeed(whoIs(world), { type: "dependents", found: objects }),
      };
}

/**
 * Removes the CephCluster's finalizer, as the last step: until then, the operator retries all
 * earlier ones.
 */
async function letGo(
  { context: { namespace, clusterName, owner } }: World,
  act: Act,
): Promise<Deletion> {
  const cluster = await act.live.get(CephCluster, { namespace, name: clusterName });
  if (cluster?.metadata.uid === owner.uid && hasFinalizer(cluster, finalizerOf(CephCluster)))
    await act.release(cluster);
  return { state: "released" };
}

/**
 * Removes the finalizer from a protected object, so that Kubernetes deletes it with the
 * CephCluster.
 */
async function unprotect<T extends KubeObject>(
  world: World,
  act: Act,
  permit: Permission,
  kind: Kind<T>,
  name: string,
): Promise<void> {
  const key: ObjectKey = { namespace: world.context.namespace, name };
  const found = await act.live.get(kind, key);
  if (found === undefined || !hasFinalizer(found, disasterProtection)) return;
  const releasing = permit.run(() =>
    act.kube.mergePatch(kind, key, withoutFinalizer(found, disasterProtection)),
  );
  await unlessKubeError(releasing, "notFound");
}
