// How full the volumes of one application are. Only the kubelet that has mounted a volume knows
// that, because a file system keeps its own account of its blocks.

import { isKubeError, type Pod } from "../../../library/kube/index.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { parseJson } from "../../../operator/text.ts";
import { type Fact, failureOf } from "../../cluster/fact.ts";
import type { Look } from "../../cluster/look.ts";
import { isMounting, usesClaim } from "./waits.ts";

/** The use of a file system, in bytes. `free` leaves out the blocks that are reserved for root. */
export interface Space {
  readonly used: number;
  readonly free: number;
  readonly isOutOfInodes: boolean;
  /** When the kubelet has measured that, in milliseconds since 1970. */
  readonly measuredAt: number | undefined;
}

interface VolumeStats {
  readonly pvcRef?: { readonly namespace: string; readonly name: string };
  readonly time?: string;
  readonly usedBytes?: number;
  readonly availableBytes?: number;
  readonly inodes?: number;
  readonly inodesFree?: number;
}

/** The part of a kubelet's summary of statistics that this file reads. */
interface Summary {
  readonly pods?: readonly { readonly volume?: readonly VolumeStats[] }[];
}

/**
 * The space of each claim that one of the Pods has mounted, by the claim's path. A failure leaves no
 * gap, since most users may not read a kubelet's statistics.
 */
export async function observeSpace(
  { reader }: Pick<Look, "reader">,
  claims: readonly string[],
  pods: readonly Pod[],
): Promise<Map<string, Fact<Space>>> {
  const spaces = new Map<string, Fact<Space>>();
  const note = async (path: string) => {
    const user = pods.find((pod) => usesClaim(pod, path) && pod.spec?.nodeName && !isMounting(pod));
    const node = user?.spec?.nodeName;
    if (reader === undefined || node === undefined) return;
    try {
      const url = `/api/v1/nodes/${node}/proxy/stats/summary`;
      const summary = await reader.read(url, `read the statistics of ${node}`);
      spaces.set(path, spaceIn(parseJson(summary) as Summary | undefined, path));
    } catch (error) {
      // also if it is unauthorized, because that may be the kubelet's answer to the API server
      if (!isKubeError(error)) throw error;
      spaces.set(path, failureOf(error));
    }
  };
  await Promise.all(claims.map(note));
  return spaces;
}

function spaceIn(summary: Summary | undefined, path: string): Fact<Space> {
  const stats = summary?.pods
    ?.flatMap(({ volume = [] }) => volume)
    .find(({ pvcRef }) => `${pvcRef?.namespace}/${pvcRef?.name}` === path);
  const { usedBytes: used = 0, availableBytes: free = 0, inodes = 0, inodesFree } = stats ?? {};
  // a block volume has only a capacity
  if (used + free === 0) return { failure: "the kubelet reports no use of this volume" };
  const isOutOfInodes = inodes > 0 && inodesFree === 0;
  return { value: { used, free, isOutOfInodes, measuredAt: timeOf(stats?.time) } };
}
