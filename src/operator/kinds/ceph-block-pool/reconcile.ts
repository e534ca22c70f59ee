import {
  applicationOf,
  CephBlockPool,
  poolNameOf,
  tokenSecretOf,
} from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { isErasureCoded, type WantedPool } from "../../api/shared/pool-spec.ts";
import { hasFlag } from "../../ceph/commands/pool.ts";
import { ensurePool } from "../../pools/ensure-pool.ts";
import { ownTokenSecret } from "../../pools/mirroring/tokens.ts";
import { otherService } from "../../pools/plan-settings.ts";
import { clusterDefaultsOf, poolPassOf } from "../../pools/pool-pass.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type Steps } from "../../reconciler/pass/steps.ts";
import { explainBlockPool } from "./explain.ts";
import { byPoolName } from "./indexes.ts";
import { ensureMirroring } from "./mirroring.ts";
import { rbdStats } from "./rbd-stats.ts";
import type { BlockPoolReason } from "./reasons.ts";

type World = ChildWorld<CephBlockPool>;

/**
 * Runs all steps in order: the pool with its settings, its per-image metrics, and its mirroring.
 */
export async function reconcileBlockPool(
  world: World,
  act: Act,
  { run }: Steps<BlockPoolReason>,
): Promise<OwnStatus<CephBlockPool>> {
  const { object } = world;
  if (!isDone(await run("pool name", () => checkPoolName(world, act)))) return {};
  const { found } = await run("pool", async () => {
    const { outcome, remarks, crush, ...found } = await ensurePool(
      { ...poolPassOf(world, act), hadPools: Boolean(object.status?.poolID) },
      wantedPool(world),
    );
    return { outcome, findings: remarks.map(asRemark), found, hazardFacts: { crush } };
  });
  await run("image metrics", () => rbdStats(world, act));
  if (found?.pool === undefined) return {};
  const { pool, failureDomain } = found;
  // a new pool takes no writes yet, and the first step reports that
  const canMirror =
    !hasFlag(pool, "creating") && otherService(pool, applicationOf(object)) === undefined;
  const mirroring = canMirror
    ? await run("mirroring", () => ensureMirroring(world, act))
    : undefined;
  const { found: token } = await run("peer token", async () => ({
    outcome: done,
    found: await ownTokenSecret(world, act, tokenSecretOf(object)),
  }));
  const type = isErasureCoded(object.spec) ? "Erasure Coded" : "Replicated";
  const info = {
    type,
    ...(failureDomain === undefined ? {} : { failureDomain }),
    ...(token === undefined ? {} : { rbdMirrorBootstrapPeerSecretName: tokenSecretOf(object) }),
  };
  return { poolID: pool.pool_id, info, ...mirroring?.found };
}

/** Of several objects for one pool, only the oldest manages it. */
async function checkPoolName(
  { object, namespace }: World,
  { kube }: Act,
): Promise<StepOutcome<"PoolNameTaken">> {
  const alike = await kube.list(CephBlockPool, {
    namespace,
    indexed: { index: byPoolName, key: poolNameOf(object) },
  });
  const older = olderOf(object, alike, poolNameOf);
  if (older === undefined) return done;
  const { name: other, creationTimestamp: since } = older.metadata;
  return blocked(
    "PoolNameTaken",
    explainBlockPool({ type: "nameTaken", pool: poolNameOf(object), other, since }),
    recheck.repair,
  );
}

function wantedPool({ object, cluster }: World): WantedPool {
  return {
    name: poolNameOf(object),
    application: applicationOf(object),
    spec: object.spec,
    ...clusterDefaultsOf(cluster),
  };
}
