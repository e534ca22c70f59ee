import type { FieldTable } from "../ceph-cluster/unsupported.ts";
import type { PoolSpec } from "./pool-spec.ts";

const acting: readonly string[] = [
  ...[
    "failureDomain",
    "crushRoot",
    "deviceClass",
    "enableCrushUpdates",
    "erasureCoded",
    "compressionMode",
    "parameters",
    "quotas",
    "application",
  ],
  ...["size", "requireSafeReplicaSize", "targetSizeRatio", "replicasPerFailureDomain", "subFailureDomain"].map(
    (field) => `replicated.${field}`,
  ),
];

/** The supported fields of a pool's spec; `prefix` is its path: `metadataPool.`, `dataPools[].`. */
export function poolFieldTable({ mirroring }: PoolSpec, prefix = ""): Required<FieldTable> {
  // the settings of a disabled feature ask for nothing
  const off = mirroring?.enabled === true ? [] : ["mirroring", "statusCheck"];
  return {
    acting: [...acting, ...off].map((field) => `${prefix}${field}`),
    dead: [],
    whole: ["mirroring", "statusCheck", "replicated.hybridStorage"].map((field) => `${prefix}${field}`),
    usual: new Map(),
  };
}
