import { CephCluster, isExternal } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { ConfigMap, isKubeError, Job, type Kind, type KubeObject, missingRight, type ObjectKey, Secret } from "../../../kube/index.ts";
import { hasFinalizer, isHeldBy, releasedBy } from "../../../reconcile/finalizer.ts";
import { tenantOf } from "../../../reconcile/tenant.ts";
import type { Act } from "../pass/act.ts";
import type { Deletion } from "../pass/deletion.ts";
import { apps, disasterProtection, names } from "../pass/names.ts";
import type { World } from "../pass/world.ts";
import { cleanup } from "./cleanup.ts";
import { dependentsIn } from "./dependents.ts";
import { explainNeed } from "./explain.ts";
import { volumesOf } from "./volumes.ts";

/**
 * Whether to keep a deleted CephCluster running, or to release it immediately; undefined if the operator may delete its daemons. All facts
 * come from the API server.
 */
export async function deletionHeld(world: World, act: Act, dependentKinds: readonly Kind[]): Promise<Deletion | undefined> {
  const { live, log } = act;
  const { namespace, owner } = world.context;
  const tenant = await tenantOf(live, namespace);
  if (tenant?.metadata.uid !== owner.uid) return letGo(world, act);
  // an operator that may not read Jobs cannot create any
  const jobs = await live.list(Job, { namespace, labels: { app: apps.cleanup }, ownerUid: owner.uid }).catch((error: unknown) => {
    if (missingRight(error) === undefined) throw error;
    return [];
  });
  // once the clean-up has started, there is no way back
  if (jobs.length > 0) return undefined;
  try {
    return await blockerOf(world, act, dependentKinds);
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
}

/** Deletes a CephCluster that nothing depends on, as far as possible in this pass. */
export async function deletion(world: World, act: Act): Promise<Deletion> {
  const { spec } = world.context;
  // the nodes have no data of an external cluster, and its folder may be that of another
  if (spec.cleanupPolicy.confirmed && !isExternal(world.cluster)) {
    const { outcome, notes = [] } = await cleanup(world, act);
    if (outcome.state !== "done") return { state: "going", outcome, notes };
  }
  await unprotect(world, act, Secret, names.identity);
  await unprotect(world, act, ConfigMap, names.endpoints);
  return letGo(world, act);
}

const whoIs = ({ context }: World) => `CephCluster "${context.namespace}/${context.clusterName}"`;

/** What prevents the deletion. */
async function blockerOf(world: World, act: Act, dependentKinds: readonly Kind[]): Promise<Deletion | undefined> {
  const { context } = world;
  const { namespace, spec } = context;
  const who = whoIs(world);
  const dependents = await dependentsIn(act.live, dependentKinds, namespace);
  if (dependents.length > 0)
    return {
      state: "blocked",
      reason: "ObjectHasDependents",
      message: explainNeed(who, { type: "dependents", found: dependents }),
    };
  if (spec.cleanupPolicy.allowUninstallWithVolumes) return undefined;
  const volumes = await volumesOf(act.live, context);
  return volumes.length === 0
    ? undefined
    : {
        state: "blocked",
        reason: "VolumesExist",
        message: explainNeed(who, { type: "volumes", found: volumes }),
      };
}

/** Removes the CephCluster's finalizer, as the last step: until then, the operator retries all earlier ones. */
async function letGo({ context: { namespace, clusterName, owner } }: World, act: Act): Promise<Deletion> {
  const cluster = await act.live.get(CephCluster, { namespace, name: clusterName });
  if (cluster?.metadata.uid === owner.uid && hasFinalizer(CephCluster, cluster)) await act.release(cluster);
  return { state: "released" };
}

/** Removes the finalizer from a protected object. */
async function unprotect<T extends KubeObject>(world: World, act: Act, kind: Kind<T>, name: string): Promise<void> {
  const key: ObjectKey = { namespace: world.context.namespace, name };
  const found = await act.live.get(kind, key);
  if (found === undefined || !isHeldBy(found, disasterProtection)) return;
  await orGone(() => act.kube.mergePatch(kind, key, releasedBy(found, disasterProtection)));
}

async function orGone(act: () => Promise<unknown>): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!isKubeError(error, "notFound")) throw error;
  }
}
