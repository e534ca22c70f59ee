import type { FieldTable } from "../../api/ceph-cluster/unsupported.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { filesystemProblems } from "../../api/ceph-filesystem/problems.ts";
import { poolFieldTable } from "../../api/shared/pool-fields.ts";
import type { PoolSpec } from "../../api/shared/pool-spec.ts";
import { Deployment, Pod, PodDisruptionBudget, Secret } from "../../kube/kinds.ts";
import { defineChildKind } from "../../reconcile/child-kind.ts";
import { mdsType } from "./daemon-type.ts";
import { filesystemReasons } from "./reasons.ts";
import { reconcileFilesystem } from "./reconcile.ts";
import { filesystemDependents, removeFilesystemOf } from "./remove.ts";
import { wantedMdss } from "./wanted-mdss.ts";

/** CephFilesystem: a CephFS file system with its pools and MDSs. */
export const filesystemKind = defineChildKind<CephFilesystem>({
  kind: CephFilesystem,
  about:
    'A CephFS file system with its pools `<name>-metadata`, `<name>-data0` …, its MDSs (Deployments `rook-ceph-mds-<name>-a` …, as many as `activeCount`, twice as many with `activeStandby`), and the subvolume group `csi`. Deleting it removes all of that from Ceph, except what the `preserve…OnDelete` fields keep. An object without `dataPools` adopts an existing file system, which stays too. The deletion waits while the file system has CephFilesystemSubVolumeGroups, subvolumes or files; with the annotation `rook.io/force-deletion: "true"` subvolumes and files do not block it.',
  crd: async () => (await import("../../api/ceph-filesystem/schema.ts")).filesystemCrd,
  reasons: filesystemReasons,
  isDependent: true,
  daemonTypes: [mdsType],
  wantedDaemons: wantedMdss,
  reads: [
    { kind: Deployment, where: "homes", isLabelled: true },
    { kind: Pod, where: "homes", isLabelled: true },
    { kind: Secret, where: "homes" },
    { kind: PodDisruptionBudget, where: "homes" },
  ],
  problems: filesystemProblems,
  fields,
  reconcile: reconcileFilesystem,
  dependents: filesystemDependents,
  remove: removeFilesystemOf,
});

const acting = ["metadataServer", "preservePoolNames", "preserveFilesystemOnDelete", "preservePoolsOnDelete"] as const;

function fields({ spec: { mirroring, metadataPool, dataPools } }: CephFilesystem): FieldTable {
  // the paths do not distinguish the data pools: a feature that one of them enables counts for all
  const dataPool: PoolSpec = {
    mirroring: dataPools?.find((pool) => pool.mirroring?.enabled === true)?.mirroring,
  };
  const tables = [tableOf(metadataPool ?? {}, "metadataPool."), tableOf(dataPool, "dataPools[].")];
  return {
    // the settings of a disabled feature ask for nothing
    acting: [...acting, ...(mirroring?.enabled === true ? [] : ["mirroring", "statusCheck"]), ...tables.flatMap((table) => table.acting)],
    whole: ["mirroring", "statusCheck", ...tables.flatMap((table) => table.whole)],
    usual: new Map(tables.flatMap((table) => [...table.usual])),
  };
}

/** The fields of one pool. This kind sets its name, and its application is always cephfs. */
function tableOf(pool: PoolSpec, prefix: string): Required<FieldTable> {
  const table = poolFieldTable(pool, prefix);
  return {
    ...table,
    acting: [...table.acting.filter((field) => field !== `${prefix}application`), `${prefix}name`],
    usual: new Map([...table.usual, [`${prefix}application`, "cephfs"]]),
  };
}
