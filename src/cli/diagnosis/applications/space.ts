// How full the volumes of one application are. Only the kubelet that has mounted a volume knows
// that, because a file system keeps its own account of its blocks.

import {
  type PersistentVolumeClaim,
  type Pod,
  parseQuantity,
  type Stored,
} from "../../../library/kube/index.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { type Fact, known, see } from "../../cluster/fact.ts";
import type { Look } from "../../cluster/look.ts";
import { saySize } from "../../frame/terminal.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { isMounting, pathOf, usesClaim } from "./waits.ts";

/** The use of a file system, in bytes. `free` leaves out the blocks that are reserved for root. */
export interface Space {
  readonly used: number;
  readonly free: number;
  readonly isOutOfInodes: boolean;
}

interface VolumeStats {
  readonly pvcRef?: { readonly namespace: string; readonly name: string };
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
 * The space of each claim that one of the Pods has mounted, by the claim's path. It asks each node
 * once. A failure leaves no gap, since most users may not read a kubelet's statistics.
 */
export async function observeSpace(
  { reader }: Pick<Look, "reader">,
  claims: readonly string[],
  pods: readonly Pod[],
): Promise<Map<string, Fact<Space>>> {
  const spaces = new Map<string, Fact<Space>>();
  if (reader === undefined) return spaces;
  const summaries = new Map<string, Promise<Fact<string>>>();
  const ask = (node: string) =>
    see(reader.read(`/api/v1/nodes/${node}/proxy/stats/summary`, `read the statistics of ${node}`));

  const note = async (path: string) => {
    const user = pods.find((pod) => usesClaim(pod, path) && pod.spec?.nodeName && !isMounting(pod));
    const node = user?.spec?.nodeName;
    if (node === undefined) return;
    const summary = await summaries.getOrInsertComputed(node, ask);
    spaces.set(path, "value" in summary ? spaceIn(JSON.parse(summary.value), path) : summary);
  };
  await Promise.all(claims.map(note));
  return spaces;
}

function spaceIn({ pods = [] }: Summary, path: string): Fact<Space> {
  const stats = pods
    .flatMap(({ volume = [] }) => volume)
    .find(({ pvcRef }) => `${pvcRef?.namespace}/${pvcRef?.name}` === path);
  const { usedBytes: used = 0, availableBytes: free = 0, inodes = 0, inodesFree } = stats ?? {};
  // a block volume has only a capacity
  if (used + free === 0) return { failure: "the kubelet reports no use of this volume" };
  return { value: { used, free, isOutOfInodes: inodes > 0 && inodesFree === 0 } };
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

/** The subject's volumes that are full or nearly full, unless they are being enlarged. */
export function spaceProblems({ csi, applications }: Observed): Problem[] {
  const problems: Problem[] = [];
  for (const [path, fact] of applications.space) {
    const space = known(fact);
    const claim = csi.claims.find((each) => pathOf(each) === path);
    const isGrowing = applications.waits.some(
      ({ claimPath, stage }) => claimPath === path && stage === "resize",
    );
    if (space === undefined || claim === undefined || isGrowing) continue;
    const fill = fillOf(space);
    if (fill === "ok") continue;

    const [storageClass] = named(csi.ownClasses, claim.spec?.storageClassName);
    problems.push({
      severity: fill === "full" ? "fault" : "warning",
      code: "VolumeFull",
      summary: `PVC ${path} is ${fill === "full" ? "full" : "nearly full"}: ${saySpace(space)}`,
      help: [helpToEnlarge(claim, storageClass?.allowVolumeExpansion === true)],
      claims: [path],
      isOfTenant: true,
    });
  }
  return problems;
}

function helpToEnlarge(claim: Stored<PersistentVolumeClaim>, mayGrow: boolean): Advice {
  const { namespace, name } = claim.metadata;
  const className = claim.spec?.storageClassName ?? "";
  if (!mayGrow)
    return advise(
      "delete files; the PVC can grow only if its StorageClass has allowVolumeExpansion. To see the class",
      command`kubectl get storageclass ${className} -o yaml`,
    );
  const bytes = parseQuantity(String(claim.spec?.resources?.requests?.["storage"])) ?? 0;
  const storage = `${Math.ceil((bytes * 1.5) / gib)}Gi`;
  const patch = JSON.stringify({ spec: { resources: { requests: { storage } } } });
  return advise(
    `delete files, or enlarge the PVC, for example to ${storage}; it cannot shrink again`,
    command`kubectl -n ${namespace} patch pvc ${name} --type=merge -p ${patch}`,
  );
}
