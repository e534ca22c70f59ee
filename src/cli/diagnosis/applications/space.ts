// How full the volumes of one application are. Only the kubelet that has mounted a volume knows
// that, because a file system keeps its own account of its blocks.

import {
  isKubeError,
  type PersistentVolumeClaim,
  type Pod,
  parseQuantity,
  type Stored,
} from "../../../library/kube/index.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { timeOf } from "../../../operator/daemons/pod/pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { parseJson } from "../../../operator/text.ts";
import { type Fact, failureOf, known } from "../../cluster/fact.ts";
import type { Look } from "../../cluster/look.ts";
import { saySize } from "../../frame/terminal.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { changedAt, isMounting, pathOf, usesClaim } from "./waits.ts";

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

const gib = 2 ** 30;

/** A file system refuses writes before its last block is used, so a small rest counts as full. */
export function fillOf({ used, free, isOutOfInodes }: Space): "full" | "nearlyFull" | "ok" {
  const size = used + free;
  if (isOutOfInodes || free <= Math.min(size / 100, gib)) return "full";
  return free <= size / 10 ? "nearlyFull" : "ok";
}

/** `92% used, 80 MiB free`, with the percentage of `df`. */
export function saySpace({ used, free, isOutOfInodes }: Space): string {
  const percent = Math.ceil((100 * used) / (used + free));
  return `${percent}% used, ${saySize(free)} free${isOutOfInodes ? ", but no inode is free" : ""}`;
}

/** The subject's volumes that are full or nearly full. */
export function spaceProblems(seen: Observed): Problem[] {
  const problems: Problem[] = [];
  for (const [path, fact] of seen.applications.space) {
    const space = known(fact);
    const claim = seen.csi.claims.find((each) => pathOf(each) === path);
    if (space === undefined || claim === undefined) continue;
    const fill = fillOf(space);
    const isReadOnly = claim.spec?.accessModes?.every((mode) => mode === "ReadOnlyMany");
    if (fill === "ok" || isReadOnly) continue;

    problems.push({
      severity: fill === "full" ? "fault" : "warning",
      code: "VolumeFull",
      summary: `PVC ${path} is ${fill === "full" ? "full" : "nearly full"}: ${saySpace(space)}`,
      help: [helpWithSpace(seen, claim, space)],
      claims: [path],
      isOfTenant: true,
    });
  }
  return problems;
}

/** A PVC never shrinks, so there is no patch while an earlier one may not have had its effect. */
function helpWithSpace(
  { csi, applications }: Observed,
  claim: Stored<PersistentVolumeClaim>,
  { measuredAt = Infinity }: Space,
): Advice {
  const { metadata, spec, status } = claim;
  const isGrowing =
    applications.waits.some(
      (wait) => wait.claimPath === pathOf(claim) && wait.stage === "resize",
    ) || status?.conditions?.some(({ type }) => type === "FileSystemResizePending");
  if (isGrowing) return advise("delete files, or wait until the PVC has been enlarged");
  if (measuredAt < changedAt(claim))
    return advise("the PVC has changed since the kubelet measured this; ask again in two minutes");

  const [storageClass] = named(csi.ownClasses, spec?.storageClassName);
  if (storageClass === undefined) return advise("delete files");
  if (storageClass.allowVolumeExpansion !== true)
    return advise(
      "delete files; the PVC can grow only if its StorageClass has allowVolumeExpansion. To see the class",
      command`kubectl get storageclass ${storageClass.metadata.name} -o yaml`,
    );

  const sizes = [spec?.resources?.requests?.["storage"], status?.capacity?.["storage"]];
  const bytes = Math.max(...sizes.map((size) => parseQuantity(String(size)) ?? 0));
  const storage = `${Math.ceil((bytes * 1.5) / gib)}Gi`;
  const patch = JSON.stringify({ spec: { resources: { requests: { storage } } } });
  return advise(
    `delete files, or enlarge the PVC, for example to ${storage}; it cannot shrink again`,
    command`kubectl -n ${metadata.namespace} patch pvc ${metadata.name} --type=merge -p ${patch}`,
  );
}
