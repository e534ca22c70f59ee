import { applicationOf, CephBlockPool, poolNameOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { isErasureCoded, poolDefaultsOf, type WantedPool } from "../../api/shared/pool-spec.ts";
import { ensurePool } from "../../pools/ensure-pool.ts";
import { isForming } from "../../pools/is-forming.ts";
import type { ChildFindings } from "../../reconcile/child-kind.ts";
import type { ChildPass } from "../../reconcile/child-pass.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked } from "../../reconcile/outcome.ts";
import { explainBlockPool } from "./explain.ts";
import { rbdStats } from "./rbd-stats.ts";

type Pass = ChildPass<CephBlockPool>;

/** Runs all steps in order: the pool with its settings, then its per-image metrics. */
export async function reconcileBlockPool(pass: Pass): Promise<ChildFindings<NonNullable<CephBlockPool["status"]>>> {
  const { object, deps, namespace, cluster, now } = pass;
  const older = olderOf(object, await deps.kube.list(CephBlockPool, { namespace }), poolNameOf);
  if (older !== undefined)
    return {
      outcomes: [
        blocked(
          "PoolNameTaken",
          explainBlockPool({
            type: "nameTaken",
            pool: poolNameOf(object),
            other: older.metadata.name ?? "",
            since: older.metadata.creationTimestamp,
          }),
          10_000,
        ),
      ],
      status: {},
    };
  const { outcome, pool, failureDomain, remarks } = await ensurePool({ ...pass, isForming: isForming(cluster, now) }, wantedPool(pass));
  return {
    outcomes: [outcome, await rbdStats(pass)],
    status: {
      poolID: pool?.pool_id,
      info:
        pool === undefined
          ? undefined
          : {
              type: isErasureCoded(object.spec) ? "Erasure Coded" : "Replicated",
              ...(failureDomain === undefined ? {} : { failureDomain }),
            },
    },
    remarks,
  };
}

function wantedPool({ object, cluster }: Pass): WantedPool {
  return {
    name: poolNameOf(object),
    application: applicationOf(object),
    spec: object.spec,
    crushRoot: cluster.spec.storage?.config?.["crushRoot"] || "default",
    defaults: poolDefaultsOf(cluster.spec.cephConfig),
  };
}
