import type { PoolSpec } from "../api/shared/pool-spec.ts";

/**
 * Settings in the spec, by their names in `ceph osd pool set`. The autoscale mode comes first,
 * because others depend on it.
 */
export function wantedSettings({
  parameters,
  replicated,
  compressionMode,
}: PoolSpec): ReadonlyMap<string, string> {
  const wanted = new Map<string, string>();
  const mode = parameters?.["pg_autoscale_mode"];
  if (mode !== undefined) wanted.set("pg_autoscale_mode", mode);
  if (compressionMode) wanted.set("compression_mode", compressionMode);
  // the field replicated.size sets the size; the parameter has the same value
  for (const [name, value] of Object.entries(parameters ?? {}))
    if (name !== "size") wanted.set(name, value);
  const ratio = replicated?.targetSizeRatio;
  // 0 clears the setting, unless the parameter has a value
  if (ratio !== undefined && (ratio > 0 || !wanted.has("target_size_ratio")))
    wanted.set("target_size_ratio", String(ratio));
  return wanted;
}
