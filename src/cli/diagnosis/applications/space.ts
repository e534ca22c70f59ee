// When a volume counts as full, and what helps.

import {
  type PersistentVolume,
  type PersistentVolumeClaim,
  parseQuantity,
  type Stored,
} from "../../../library/kube/index.ts";
import { named } from "../../../operator/daemons/lookups.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { known } from "../../cluster/fact.ts";
import { saySize } from "../../frame/terminal.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import type { Space } from "./observe-space.ts";
import { changedAt, pathOf } from "./waits.ts";

const gib = 2 ** 30;

/** A file system refuses writes before its last block is used, so a small rest counts as full. */
export function fillOf({ used, free, isOutOfInodes }: Space): "full" | "nearlyFull" | "ok" {
  const size = used + free;
  if (isOutOfInodes || free <= Math.min(size / 100, gib)) return "full";
  return free <= size / 10 ? "nearlyFull" : "ok";
}

/** Nobody writes to such a claim or volume, so it may be full. */
export const isReadOnly = ({ spec }: PersistentVolumeClaim | PersistentVolume): boolean =>
  spec?.accessModes?.every((mode) => mode === "ReadOnlyMany") === true;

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
    if (fill === "ok" || isReadOnly(claim)) continue;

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
