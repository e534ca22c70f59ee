import {
  type CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
  nameOf,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { type WantedPool } from "../../api/shared/pool-spec.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  addDataPool,
  allowSeveralFilesystems,
  type Filesystem,
  filesystemIn,
  fsDump,
  newFilesystem,
} from "../../ceph/commands/fs.ts";
import { type PoolDetail, poolDetails } from "../../ceph/commands/pool.ts";
import { ensurePool, remarksOfPools } from "../../pools/ensure-pool.ts";
import { clusterDefaultsOf, poolPassOf } from "../../pools/pool-pass.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { explainFilesystem, type FilesystemFact } from "./explain.ts";
import { oldestDataPool } from "./first-data-pool.ts";
import type { View, World } from "./observe.ts";
import { poolsOfOthers } from "./own-pools.ts";
import type { FilesystemReason } from "./reasons.ts";
import { type HeldPool, heldPools } from "./shifted-pools.ts";

type Outcome = StepOutcome<FilesystemReason>;

/** What the step has found out about the file system. */
interface Found {
  /** As it is now, if the step has changed it. */
  readonly changed: Filesystem | undefined;
  /** The name of the data pool that it was created with, if it has several. */
  readonly firstDataPool: string | undefined;
}

const erasureCoded = 3;

/** Reconciles the pools and the file system on them. */
export async function ensurePools(
  world: World,
  act: Act,
  view: View,
): Promise<Outcome | StepResult<Found, FilesystemReason>> {
  const { object } = world;
  // a spec without data pools adopts an existing file system, whose pools stay unmanaged
  if (dataPoolsOf(object).length === 0) return done;
  const there = await poolDetails(act.ceph);
  const [taken] = poolsOfOthers(object, there);
  if (taken !== undefined) {
    const message = explainFilesystem(object, { type: "poolTaken", ...taken });
    return blocked("PoolTaken", message, recheck.refusal);
  }
  const { filesystem } = view;
  const used = filesystem && poolsOf(filesystem, there);
  const held = heldPools(object, used?.data ?? [], there);
  const [metadata, ...data] = wantedPools(world, held);
  const hasOtherMetadata = used !== undefined && used.metadata !== metadata.name;
  // Rook creates a pool when an entry of the spec gets another name, and adds it if it is a data
  // pool; the former one stays in use
  if (hasOtherMetadata && !data.some(({ name }) => used.data.includes(name))) {
    const message = explainFilesystem(object, { type: "otherPools", ...used });
    return blocked("FilesystemConflict", message, recheck.refusal);
  }
  const wanted = hasOtherMetadata ? data : [metadata, ...data];
  // Ceph deletes no pool of a file system that exists
  const hadPools = filesystem === undefined && object.status?.info?.["id"] !== undefined;
  const pass = { ...poolPassOf(world, act), hadPools };
  const found = await Promise.all(wanted.map((pool) => ensurePool(pass, pool)));
  const outcomes = found.map(({ outcome }) => outcome);
  const ofHeld = held.map((pool) =>
    asWarning(explainFilesystem(object, { type: "poolHeld", ...pool })),
  );
  const resultOf = (...parts: Outcome[]) => ({
    outcome: parts.find(({ state }) => state !== "done") ?? done,
    parts,
    findings: ofHeld,
  });
  if (found.some(({ pool }) => pool === undefined)) return resultOf(...outcomes);
  try {
    if (used === undefined) await make(world, act, view);
    const has = used?.data ?? dataPoolsOf(object).slice(0, 1);
    const more = dataPoolsOf(object).filter((pool) => !has.includes(pool));
    for (const pool of more) await addDataPool(act.ceph, nameOf(object), pool);
    const beyond =
      used === undefined
        ? []
        : beyondSpec(object, used).map((fact) => explainFilesystem(object, fact));
    return {
      ...resultOf(...outcomes),
      findings: [...ofHeld, ...[...remarksOfPools(found), ...beyond].map(asRemark)],
      hazardFacts: { crush: found[0]?.crush },
      found: {
        changed:
          used === undefined || more.length > 0
            ? filesystemIn(await fsDump(act.ceph), nameOf(object))
            : undefined,
        firstDataPool: has.length + more.length > 1 ? has[0] : undefined,
      },
    };
  } catch (error) {
    if (!isCephError(error, "EINVAL", "EPERM")) throw error;
    const left = leftOfEarlier(object, there, used, error.message);
    return resultOf(
      ...outcomes,
      blocked(
        "FilesystemRefused",
        left ? explainFilesystem(object, left) : error.message,
        recheck.refusal,
      ),
    );
  }
}

/**
 * Explains a refusal with Ceph's `words`, if the pools are those of a file system that was removed,
 * or lost with the mons' stores.
 */
function leftOfEarlier(
  object: CephFilesystem,
  pools: readonly PoolDetail[],
  used: UsedPools | undefined,
  words: string,
): FilesystemFact | undefined {
  const hasTag = (role: string, pool: string) =>
    pools.some(
      ({ pool_name, application_metadata }) =>
        pool_name === pool && application_metadata["cephfs"]?.[role] === nameOf(object),
    );
  const has = used?.data ?? dataPoolsOf(object).slice(0, 1);
  const more = dataPoolsOf(object).filter((pool) => !has.includes(pool) && hasTag("data", pool));
  if (used !== undefined) return more.length > 0 ? { type: "tagsLeft", more } : undefined;
  if (!hasTag("metadata", metadataPoolOf(object)) || !words.includes("contains some objects"))
    return undefined;
  const tagged = pools
    .filter(({ pool_name }) => hasTag("data", pool_name))
    .map(({ pool_name: name, pool_id, pool, type }) => ({
      name,
      id: pool_id ?? pool,
      isErasureCoded: type === erasureCoded,
    }));
  const oldest = oldestDataPool(tagged);
  if (oldest === undefined || oldest === dataPoolsOf(object)[0])
    return { type: "metadataLeft", more };
  return { type: "firstPoolInDoubt", oldest };
}

/** The pools of the file system in Ceph, and those in its spec. */
export async function poolsInUse(
  { object }: World,
  { ceph }: Act,
  all: readonly PoolDetail[],
): Promise<string[]> {
  const filesystem = filesystemIn(await fsDump(ceph), nameOf(object));
  const used = filesystem && poolsOf(filesystem, all);
  return [used?.metadata ?? metadataPoolOf(object), ...(used?.data ?? []), ...dataPoolsOf(object)];
}

/** The names of the pools that a file system uses, the data pools in Ceph's order. */
interface UsedPools {
  readonly metadata: string;
  readonly data: readonly string[];
}

function poolsOf({ mdsmap }: Filesystem, pools: readonly PoolDetail[]): UsedPools {
  const nameOfPool = (id: number) =>
    pools.find(({ pool, pool_id }) => (pool_id ?? pool) === id)?.pool_name ?? String(id);
  return { metadata: nameOfPool(mdsmap.metadata_pool), data: mdsmap.data_pools.map(nameOfPool) };
}

/**
 * The pools that the file system uses although the spec does not name them, or in another order.
 */
function beyondSpec(object: CephFilesystem, { metadata, data }: UsedPools): FilesystemFact[] {
  const isMore = (pool: string) => !dataPoolsOf(object).includes(pool);
  const more = data.slice(1).filter(isMore);
  return [
    ...(metadata === metadataPoolOf(object)
      ? []
      : [{ type: "otherMetadataPool", pool: metadata } as const]),
    ...data
      .slice(0, 1)
      .filter((pool) => pool !== dataPoolsOf(object)[0])
      .map((pool) => ({ type: isMore(pool) ? "otherFirstPool" : "reorderedPools", pool }) as const),
    ...(more.length === 0 ? [] : [{ type: "morePools", pools: more } as const]),
  ];
}

async function make({ object }: World, { ceph }: Act, { map }: View): Promise<void> {
  if (!map.feature_flags.enable_multiple) await allowSeveralFilesystems(ceph);
  await newFilesystem(ceph, nameOf(object), {
    metadata: metadataPoolOf(object),
    data: dataPoolsOf(object)[0] ?? "",
  });
}

function wantedPools(
  { object, cluster }: World,
  held: readonly HeldPool[],
): [metadata: WantedPool, ...data: WantedPool[]] {
  const { metadataPool, dataPools } = object.spec;
  const common = { application: "cephfs", ...clusterDefaultsOf(cluster) };
  const data = dataPoolsOf(object);
  return [
    { ...common, name: metadataPoolOf(object), spec: metadataPool ?? {} },
    ...(dataPools ?? []).map((spec, index) => ({
      ...common,
      name: data[index] ?? "",
      spec: held.find((pool) => pool.index === index)?.spec ?? spec,
    })),
  ];
}
