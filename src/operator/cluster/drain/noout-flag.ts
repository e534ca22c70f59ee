import type { Deployment } from "../../../library/kube/index.ts";
import { meansOsds } from "../../ceph/commands/crush.ts";
import type { OsdMap } from "../../ceph/commands/osd.ts";
import { osdOfDeployment } from "../storage/placed-osd.ts";
import { topologyLabelPrefix } from "../storage/topology.ts";

/** The buckets of the CRUSH map whose OSDs have the flag `noout`, whoever has set it. */
export interface NooutBuckets {
  readonly flagged: ReadonlySet<string>;
  /** Those of `flagged` in which an OSD lacks the flag. */
  readonly partly: ReadonlySet<string>;
}

/**
 * What carries the flag of a failure domain: its bucket, or each of its OSDs if Ceph would read the
 * bucket's name as other OSDs.
 */
export function carriersOfFlag(domain: string, deployments: readonly Deployment[]): string[] {
  const ids = osdsInAmbiguousBuckets(deployments).get(domain) ?? [];
  return meansOsds(domain) ? ids.map((id) => `osd.${id}`) : [domain];
}

/** Finds the flag where `carriersOfFlag` puts it. */
export function nooutBuckets(
  map: Pick<OsdMap, "osds" | "crush_node_flags">,
  deployments: readonly Deployment[],
): NooutBuckets {
  const flagged = new Set<string>();
  const partly = new Set<string>();
  for (const [bucket, flags] of Object.entries(map.crush_node_flags))
    if (flags.includes("noout") && !meansOsds(bucket)) flagged.add(bucket);

  const hasFlag = new Map(map.osds.map(({ osd, state }) => [osd, state.includes("noout")]));
  for (const [bucket, ids] of osdsInAmbiguousBuckets(deployments)) {
    if (!ids.some((id) => hasFlag.get(id) === true)) continue;
    flagged.add(bucket);
    if (ids.some((id) => hasFlag.get(id) === false)) partly.add(bucket);
  }
  return { flagged, partly };
}

/** The ids of the OSDs in each bucket whose name Ceph reads as OSDs, according to their labels. */
function osdsInAmbiguousBuckets(deployments: readonly Deployment[]): Map<string, number[]> {
  const buckets = new Map<string, number[]>();
  for (const deployment of deployments) {
    const osd = osdOfDeployment(deployment);
    if (osd === undefined) continue;
    for (const [label, bucket] of Object.entries(deployment.metadata.labels ?? {}))
      if (label.startsWith(topologyLabelPrefix) && meansOsds(bucket))
        buckets.getOrInsert(bucket, []).push(osd.id);
  }
  return buckets;
}
