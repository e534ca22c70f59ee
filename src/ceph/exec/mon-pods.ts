import { type KubeReader, Pod, type StoredReader } from "../../kube/index.ts";

/** The names of the running mon Pods of a namespace, sorted by name, with the ready ones first. */
export async function runningMonPods(kube: KubeReader, namespace: string): Promise<string[]> {
  // both this operator and Rook set these labels on mon Pods
  const pods = await (kube as StoredReader).list(Pod, {
    namespace,
    labels: { app: "rook-ceph-mon", rook_cluster: namespace },
  });
  const running = pods.filter(
    (pod) => pod.status?.phase === "Running" && pod.metadata.deletionTimestamp === undefined,
  );
  const isReady = (pod: Pod) =>
    pod.status?.conditions?.some(
      (condition) => condition.type === "Ready" && condition.status === "True",
    ) ?? false;
  return running
    .map((pod) => ({ name: pod.metadata.name, rank: isReady(pod) ? 0 : 1 }))
    .sort((a, b) => a.rank - b.rank || a.name.localeCompare(b.name))
    .map(({ name }) => name);
}
