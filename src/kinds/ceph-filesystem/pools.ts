import { type CephFilesystem, dataPoolsOf, metadataPoolOf, nameOf } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { poolDefaultsOf, type WantedPool } from "../../api/shared/pool-spec.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { addDataPool, allowSeveralFilesystems, type Filesystem, newFilesystem } from "../../ceph/commands/fs.ts";
import { type PoolDetail, poolDetails } from "../../ceph/commands/pool.ts";
import { ensurePool, type PoolFindings } from "../../pools/ensure-pool.ts";
import { isForming } from "../../pools/is-forming.ts";
import { blocked, done, type StepOutcome } from "../../reconcile/outcome.ts";
import { explainFilesystem, type FilesystemFact } from "./explain.ts";
import type { Pass, View } from "./observe.ts";
import { poolsOfOthers } from "./own-pools.ts";
import type { FilesystemReason } from "./reasons.ts";

type Outcome = StepOutcome<FilesystemReason>;

/** Result of reconciling the pools and the file system on them. */
export interface PoolsFindings {
  readonly outcomes: readonly Outcome[];
  readonly remarks: readonly string[];
  /** Whether Ceph's map of file systems has changed since the start of the pass. */
  readonly hasChanged: boolean;
}

/** Reconciles the pools and the file system on them. */
export async function pools(pass: Pass, view: View): Promise<PoolsFindings> {
  const { cluster, now, object } = pass;
  // a spec without data pools adopts an existing file system, whose pools stay unmanaged
  if (dataPoolsOf(object).length === 0) return { outcomes: [done], remarks: [], hasChanged: false };
  const there = await poolDetails(pass.ceph);
  const [taken] = poolsOfOthers(object, there);
  if (taken !== undefined) {
    const message = explainFilesystem(object, { type: "poolTaken", ...taken });
    return { outcomes: [blocked("PoolTaken", message, 30_000)], remarks: [], hasChanged: false };
  }
  const { filesystem } = view;
  const used = filesystem && poolsOf(filesystem, there);
  const [metadata, ...data] = wantedPools(pass);
  const hasOtherMetadata = used !== undefined && used.metadata !== metadata.name;
  // Rook creates a pool when an entry of the spec gets another name, and adds it if it is a data pool; the former one stays in use
  if (hasOtherMetadata && !data.some(({ name }) => used.data.includes(name))) {
    const message = explainFilesystem(object, { type: "otherPools", ...used });
    return { outcomes: [blocked("FilesystemConflict", message, 30_000)], remarks: [], hasChanged: false };
  }
  const wanted = hasOtherMetadata ? data : [metadata, ...data];
  const found = await Promise.all(wanted.map((pool) => ensurePool({ ...pass, isForming: isForming(cluster, now) }, pool)));
  const outcomes: Outcome[] = found.map(({ outcome }) => outcome);
  const remarks = found.flatMap((each: PoolFindings) => each.remarks);
  if (found.some(({ pool }) => pool === undefined)) return { outcomes, remarks, hasChanged: false };
  try {
    if (used === undefined) await make(pass, view);
    const has = used?.data ?? dataPoolsOf(object).slice(0, 1);
    const more = dataPoolsOf(object).filter((pool) => !has.includes(pool));
    for (const pool of more) await addDataPool(pass.ceph, nameOf(object), pool);
    return {
      outcomes: [...outcomes, done],
      remarks: [...remarks, ...(used === undefined ? [] : beyondSpec(object, used).map((fact) => explainFilesystem(object, fact)))],
      hasChanged: used === undefined || more.length > 0,
    };
  } catch (error) {
    if (!isCephError(error, "EINVAL", "EPERM")) throw error;
    return { outcomes: [...outcomes, blocked("FilesystemRefused", error.message, 30_000)], remarks, hasChanged: false };
  }
}

/** The names of the pools that a file system uses, the data pools in Ceph's order. */
interface UsedPools {
  readonly metadata: string;
  readonly data: readonly string[];
}

function poolsOf({ mdsmap }: Filesystem, pools: readonly PoolDetail[]): UsedPools {
  const nameOfPool = (id: number) => pools.find(({ pool, pool_id }) => (pool_id ?? pool) === id)?.pool_name ?? String(id);
  return { metadata: nameOfPool(mdsmap.metadata_pool), data: mdsmap.data_pools.map(nameOfPool) };
}

/** The pools that the file system uses although the spec does not name them. */
function beyondSpec(object: CephFilesystem, { metadata, data }: UsedPools): FilesystemFact[] {
  const isMore = (pool: string) => !dataPoolsOf(object).includes(pool);
  const more = data.slice(1).filter(isMore);
  return [
    ...(metadata === metadataPoolOf(object) ? [] : [{ type: "otherMetadataPool", pool: metadata } as const]),
    ...data.slice(0, 1).flatMap((pool) => (isMore(pool) ? [{ type: "otherFirstPool", pool } as const] : [])),
    ...(more.length === 0 ? [] : [{ type: "morePools", pools: more } as const]),
  ];
}

async function make({ ceph, object }: Pass, { map }: View): Promise<void> {
  if (!map.feature_flags.enable_multiple) await allowSeveralFilesystems(ceph);
  await newFilesystem(ceph, nameOf(object), { metadata: metadataPoolOf(object), data: dataPoolsOf(object)[0] ?? "" });
}

function wantedPools({ object, cluster }: Pass): [metadata: WantedPool, ...data: WantedPool[]] {
  const { metadataPool, dataPools } = object.spec;
  const common = {
    application: "cephfs",
    crushRoot: cluster.spec.storage?.config?.["crushRoot"] || "default",
    defaults: poolDefaultsOf(cluster.spec.cephConfig),
  };
  const data = dataPoolsOf(object);
  return [
    { ...common, name: metadataPoolOf(object), spec: metadataPool ?? {} },
    ...(dataPools ?? []).map((spec, index) => ({ ...common, name: data[index] ?? "", spec })),
  ];
}
