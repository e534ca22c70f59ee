import { isCephError } from "../ceph/ceph-error.ts";
import {
  getBucket,
  purgeBucket,
  type RgwBucket,
  versionsAndUploadsIn,
} from "../ceph/gateway/buckets.ts";
import type { Permit } from "../ceph/permit.ts";
import { healthFaults } from "../reconciler/health/faults.ts";
import { observeHealth } from "../reconciler/health/observe.ts";
import { done, recheck, type StepOutcome, waiting } from "../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../reconciler/pass/pass.ts";
import type { Meanings } from "../reconciler/status/meanings.ts";
import {
  explainGrowingBucket,
  explainPurge,
  explainPurgeInOutage,
  explainStalledPurge,
} from "./explain.ts";
import type { ReachedStore } from "./in-store.ts";
import { poolsOfStore } from "./zone-pools.ts";

/** The reason of the kinds that delete buckets with their objects. */
export const purgeReasons = {
  PurgingBucket: {
    meaning: "RGW is deleting the objects of a large bucket; the message says how many are left",
    helps: "–",
  },
} as const satisfies Meanings;

/** A pass that has reached a store. */
export interface StorePass extends ReachedStore {
  readonly world: Pick<ChildWorld, "now" | "ceph">;
  readonly act: Act;
}

/** What a purge needs from its pass. */
export interface Purger extends StorePass {
  readonly permit: Permit;
}

/** RGW deletes this many objects well within the time limit of one request. */
const fewObjects = 100;

/** The time in which a running purge lowers the count, also on slow disks. */
export const sampleMs = 3000;

/**
 * Deletes the bucket at `path` with its objects, whatever locks they have. `bucket` is from this
 * pass.
 *
 * RGW deletes object by object within the request, and goes on after the request has timed out. It
 * does not say whether a purge runs, and each further one would slow down all clients. So:
 * 1. A large bucket gets no purge while its count changes, or inactive PGs could hold one up.
 * 2. Otherwise one is sent: the first, or one that replaces the purge of an RGW that has stopped.
 * 3. A purge without an answer is progress if the count has fallen meanwhile.
 *
 * @throws CephError if RGW refuses the purge, or does not even tell the count
 */
export async function ensurePurge(
  purger: Purger,
  path: string,
  bucket: RgwBucket,
): Promise<StepOutcome<"PurgingBucket" | "Deleting">> {
  const { act, permit, gateway } = purger;
  const before = versionsAndUploadsIn(bucket);
  const countAgain = async () => (await countOf(purger, path, bucket)) ?? 0;
  const progress = (left: number) =>
    waiting(
      "PurgingBucket",
      explainPurge(bucket.bucket, left),
      left === 0 ? recheck.change : recheck.repair,
    );

  if (before > fewObjects) {
    const inactive = await inactivePools(purger);
    if (inactive.length > 0)
      return waiting("Deleting", explainPurgeInOutage(bucket.bucket, inactive), recheck.repair);
    await act.pause(sampleMs);
    const sample = await countAgain();
    if (sample < before) return progress(sample);
    // clients that write can hide a running purge
    if (sample > before)
      return waiting("Deleting", explainGrowingBucket(bucket.bucket, sample), recheck.repair);
  }
  try {
    await purgeBucket(permit, gateway, path);
    return done;
  } catch (error) {
    if (!isCephError(error) || !error.unanswered) throw error;
    const left = await countAgain();
    if (left < before) return progress(left);
    const message = explainStalledPurge(bucket.bucket, left, error.words);
    return waiting("Deleting", message, left > fewObjects ? recheck.refusal : recheck.slowWork);
  }
}

/**
 * Whether no purge is at work in the bucket at `path`: its count stands still, and no inactive PG
 * could hold one up. `bucket` is from this pass. Pauses between two counts.
 */
export async function isAtRest(pass: StorePass, path: string, bucket: RgwBucket): Promise<boolean> {
  return (await trendOf(pass, path, bucket)) === "atRest";
}

/**
 * Like `isAtRest`, for a bucket whose clients may upload for ever. It `mayBePurged` if its count
 * falls, if it is gone, or if inactive PGs could hold a purge up. Uploads can hide a purge in a
 * bucket that `grows`.
 */
export async function trendOf(
  pass: StorePass,
  path: string,
  bucket: RgwBucket,
): Promise<"atRest" | "grows" | "mayBePurged"> {
  if ((await inactivePools(pass)).length > 0) return "mayBePurged";
  await pass.act.pause(sampleMs);
  const before = versionsAndUploadsIn(bucket);
  const count = await countOf(pass, path, bucket);
  if (count === undefined || count < before) return "mayBePurged";
  return count === before ? "atRest" : "grows";
}

/** The present count of the bucket; undefined if it is gone. */
async function countOf(
  { act, gateway }: StorePass,
  path: string,
  bucket: RgwBucket,
): Promise<number | undefined> {
  const found = await getBucket(act.ceph, gateway, path);
  // once a purge has ended, anybody can create a bucket of the same name
  return found?.marker === bucket.marker ? versionsAndUploadsIn(found) : undefined;
}

/** The store's pools that have inactive PGs. Full pools do not count: a purge is their remedy. */
async function inactivePools({ world, act, store }: StorePass): Promise<readonly string[]> {
  const facts = await observeHealth(act.ceph, world.ceph.status, world.now);
  const faults = healthFaults(facts, await poolsOfStore(act.kube, store));
  return faults.find(({ code }) => code === "inactive")?.pools ?? [];
}
