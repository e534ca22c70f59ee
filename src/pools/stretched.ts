import { type Stretch, stretchRule } from "../api/ceph-cluster/stretch.ts";
import type { WantedPool } from "../api/shared/pool-spec.ts";
import type { PoolDetail } from "../ceph/commands/pool.ts";

/**
 * Whether the pool goes on without one of its sites. Ceph has then halved its `min_size`, and
 * restores it when the site is back.
 */
export function lacksSite({
  peering_crush_bucket_count: needed = 0,
  peering_crush_bucket_target: sites = 0,
}: PoolDetail): boolean {
  return needed < sites;
}

/** The pool with the placement that Ceph demands in stretch mode, where its spec has none. */
export function stretched(wanted: WantedPool, { domain, subDomain }: Stretch): WantedPool {
  const { spec } = wanted;
  const replicated = {
    size: 0,
    ...spec.replicated,
    replicasPerFailureDomain: 2,
    subFailureDomain: subDomain,
    hybridStorage: null,
  };
  return {
    ...wanted,
    spec: {
      ...spec,
      failureDomain: domain,
      replicated,
      parameters: { crush_rule: stretchRule, ...spec.parameters },
    },
  };
}
