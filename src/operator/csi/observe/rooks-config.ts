import { ConfigMap, type KubeReader } from "../../../library/kube/index.ts";
import { parseJson } from "../../text.ts";

/**
 * The ConfigMap in the operator's namespace from which the CSI drivers of Rook before 1.20 read the
 * addresses of the mons.
 */
export const rooksCsiConfig = "rook-ceph-csi-config";

/**
 * The addresses of mons that this ConfigMap lists for the cluster in `namespace`, with ports; empty
 * if it has no entry for the cluster.
 */
export async function monsInCsiConfig(
  kube: Pick<KubeReader, "get">,
  {
    namespace,
    operatorNamespace,
  }: { readonly namespace: string; readonly operatorNamespace: string },
): Promise<readonly string[]> {
  const found = await kube.get(ConfigMap, { namespace: operatorNamespace, name: rooksCsiConfig });
  const own = entriesIn(found).filter(
    (entry) => entry?.clusterID === namespace || entry?.namespace === namespace,
  );
  return [
    ...new Set(
      own.flatMap((entry) => (Array.isArray(entry?.monitors) ? entry.monitors.map(String) : [])),
    ),
  ];
}

/**
 * The cluster ids in this ConfigMap, each with the namespace of its CephCluster if Rook has written
 * the entry.
 */
export function idsInCsiConfig(
  found: ConfigMap | undefined,
): { readonly id: string; readonly cluster: unknown }[] {
  return entriesIn(found).flatMap((entry) =>
    typeof entry?.clusterID === "string" ? { id: entry.clusterID, cluster: entry.namespace } : [],
  );
}

type Entry = {
  readonly clusterID?: unknown;
  readonly namespace?: unknown;
  readonly monitors?: unknown;
} | null;

/** Empty for a text that the drivers could not read either. */
function entriesIn(found: ConfigMap | undefined): readonly Entry[] {
  const parsed = parseJson(found?.data?.["csi-cluster-config-json"] ?? "[]");
  return Array.isArray(parsed) ? (parsed as Entry[]) : [];
}
