import type { Pod, Stored } from "../../../library/kube/index.ts";
import { mgrMetadata } from "../../ceph/commands/mgr.ts";
import { startsWithinMs } from "../../daemons/daemon-state.ts";
import { isReady, readySince } from "../../daemons/pod/pods.ts";
import type { Act } from "../for-steps/act.ts";

/**
 * The Pods of mgrs that have long been ready, although the mons do not list them. Kubernetes shows
 * no fault then, for example on a node that cannot reach the others.
 */
export async function findUnlistedMgrs(
  { ceph }: Act,
  pods: readonly Stored<Pod>[],
  now: number,
): Promise<Stored<Pod>[]> {
  const longReady = pods.filter((pod) => isReady(pod) && now - readySince(pod) > startsWithinMs);
  // while another mgr starts or fails, that one is why the mons miss a mgr
  if (longReady.length === 0 || pods.some((pod) => !longReady.includes(pod))) return [];
  const listed = new Set((await mgrMetadata(ceph)).map(({ name }) => name));
  return longReady.filter(({ metadata }) => !listed.has(metadata.labels?.["mgr"] ?? ""));
}
