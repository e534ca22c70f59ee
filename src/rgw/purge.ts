import { isCephError } from "../ceph/ceph-error.ts";
import {
  getBucket,
  purgeBucket,
  type RgwBucket,
  versionsAndUploadsIn,
} from "../ceph/gateway/buckets.ts";
import type { Gateway } from "../ceph/gateway/gateway.ts";
import type { Permit } from "../ceph/permit.ts";
import { done, recheck, type StepOutcome, waiting } from "../reconcile/pass/outcome.ts";
import type { Act } from "../reconcile/pass/pass.ts";
import type { Meanings } from "../reconcile/status/meanings.ts";
import { explainPurge, explainStalledPurge } from "./explain.ts";

/** The reason of the kinds that delete buckets with their objects. */
export const purgeReasons = {
  PurgingBucket: {
    meaning: "RGW is deleting the objects of a large bucket; the message says how many are left",
    helps: "–",
  },
} as const satisfies Meanings;

/** What a purge needs from its pass. */
export interface Purger extends Pick<Act, "pause"> {
  readonly permit: Permit;
}

/** RGW deletes this many objects well within the time limit of one request. */
const fewObjects = 100;

/** The time in which a running purge lowers the count, also on slow disks. */
const sampleMs = 3000;

/**
 * Deletes the bucket at `path` with its objects, whatever locks they have. `bucket` is from this
 * pass.
 *
 * RGW deletes object by object within the request, and goes on after the request has timed out. It
 * does not say whether a purge runs, and each further one would slow down all clients. So:
 * 1. While the count of a large bucket falls, no purge is sent.
 * 2. Otherwise one is sent: the first, or one that replaces the purge of an RGW that has stopped.
 * 3. A purge without an answer is progress if the count has fallen meanwhile.
 *
 * @throws CephError if RGW refuses the purge, or does not even tell the count
 */
export async function ensurePurge(
  { permit, pause }: Purger,
  gateway: Gateway,
  path: string,
  bucket: RgwBucket,
): Promise<StepOutcome<"PurgingBucket" | "Deleting">> {
  const before = versionsAndUploadsIn(bucket);
  const countAgain = async () => {
    const found = await getBucket(permit, gateway, path);
    // once a purge has ended, anybody can create a bucket of the same name
    return found?.marker === bucket.marker ? versionsAndUploadsIn(found) : 0;
  };
  const progress = (left: number) =>
    waiting(
      "PurgingBucket",
      explainPurge(bucket.bucket, left),
      left === 0 ? recheck.change : recheck.repair,
    );

  if (before > fewObjects) {
    await pause(sampleMs);
    const sample = await countAgain();
    if (sample < before) return progress(sample);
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
