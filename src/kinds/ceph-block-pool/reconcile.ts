import { applicationOf, CephBlockPool, poolNameOf, tokenSecretOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { isErasureCoded, poolDefaultsOf, type WantedPool } from "../../api/shared/pool-spec.ts";
import { ensurePool } from "../../pools/ensure-pool.ts";
import { ownTokenSecret } from "../../pools/mirroring/tokens.ts";
import { hasFlag, otherService } from "../../pools/plan-settings.ts";
import { poolPassOf } from "../../pools/pool-pass.ts";
import type { OwnStatus } from "../../reconcile/child-work.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked } from "../../reconcile/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass/pass.ts";
import type { Steps } from "../../reconcile/pass/steps.ts";
import { explainBlockPool } from "./explain.ts";
import { ensureMirroring } from "./mirroring.ts";
import { rbdStats } from "./rbd-stats.ts";

type World = ChildWorld<CephBlockPool>;

/** Runs all steps in order: the pool with its settings, its per-image metrics, and its mirroring. */
export async function reconcileBlockPool(world: World, act: Act, { run, report }: Steps): Promise<OwnStatus<CephBlockPool>> {
  const { object, namespace } = world;
  const older = olderOf(object, await act.kube.list(CephBlockPool, { namespace }), poolNameOf);
  if (older !== undefined) {
    const { name: other = "", creationTimestamp: since } = older.metadata;
    report(blocked("PoolNameTaken", explainBlockPool({ type: "nameTaken", pool: poolNameOf(object), other, since }), 10_000));
    return {};
  }
  const { found } = await run("pool", async () => {
    const { outcome, remarks, ...found } = await ensurePool(poolPassOf(world, act), wantedPool(world));
    return { outcome, remarks, found };
  });
  await run("rbdStats", () => rbdStats(world, act));
  if (found?.pool === undefined) return {};
  const { pool, failureDomain } = found;
  // a new pool takes no writes yet, and the first step reports that
  const canMirror = !hasFlag(pool, "creating") && otherService(pool, applicationOf(object)) === undefined;
  const mirroring = canMirror ? await run("mirroring", () => ensureMirroring(world, act)) : undefined;
  const token = await ownTokenSecret(world, act, tokenSecretOf(object));
  const type = isErasureCoded(object.spec) ? "Erasure Coded" : "Replicated";
  const info = {
    type,
    ...(failureDomain === undefined ? {} : { failureDomain }),
    ...(token === undefined ? {} : { rbdMirrorBootstrapPeerSecretName: tokenSecretOf(object) }),
  };
  return { poolID: pool.pool_id, info, ...mirroring?.found };
}

function wantedPool({ object, cluster }: World): WantedPool {
  return {
    name: poolNameOf(object),
    application: applicationOf(object),
    spec: object.spec,
    crushRoot: cluster.spec.storage?.config?.["crushRoot"] || "default",
    defaults: poolDefaultsOf(cluster.spec.cephConfig),
  };
}
