// Whether mons may start with an image on stores that exist. The operator and `jackdaw recover`
// share these rules.

import type { CephVersion } from "../../ceph/ceph-version.ts";
import { majorOf } from "../../ceph/releases.ts";
import type { Trouble } from "../../daemons/trouble/trouble.ts";
import { stride } from "./decide.ts";

/** What is known about the mon stores on a node or a PVC. */
export type StoreReading =
  /** `releases` are names, such as `reef`; empty if the Job could read no store. */
  | { readonly type: "answered"; readonly releases: readonly string[] }
  /** `unanswered`: the Job has failed, or is late, so that nothing waits for it any more. */
  | {
      readonly type: "awaited" | "unanswered";
      readonly name: string;
      readonly trouble?: Trouble | undefined;
    }
  | { readonly type: "nodeDown"; readonly hostname: string };

/** Why no mon may start with the wanted image. `stored` and `next` are major versions. */
export type StoredRefusal =
  | { readonly type: "unknownRelease" }
  | { readonly type: "olderRelease" | "unaskedRelease"; readonly stored: number }
  | { readonly type: "tooNew"; readonly stored: number; readonly next: number };

/** The facts by which `storedReleaseRefusal` checks the wanted image. */
interface StoredQuestion {
  readonly wanted: CephVersion;
  /** The cluster's major version; undefined if no store tells it. */
  readonly stored: number | undefined;
  /** Whether the wanted image is the default of the Helm chart. */
  readonly isDefault: boolean;
}

/**
 * The major version of the latest of these releases; undefined if none has a known name. The latest
 * one counts, because the store of a mon that was down during an upgrade keeps the earlier release.
 */
export function newestStoredRelease(
  releases: readonly string[],
  wanted: CephVersion,
): number | undefined {
  // the image may have a later release than this operator knows
  const majors = releases.flatMap((name) =>
    name === wanted.name ? wanted.major : (majorOf(name) ?? []),
  );
  return majors.length === 0 ? undefined : Math.max(...majors);
}

/**
 * The refusals of `refusalOf` that need only the major version. The first rule that applies decides:
 *
 * 1. If the release is unknown, only an image that a user has chosen may start.
 * 2. Ceph cannot return to an older release.
 * 3. The chart's default image starts no upgrade to a later release.
 * 4. An upgrade skips at most one release.
 */
export function storedReleaseRefusal({
  wanted,
  stored,
  isDefault,
}: StoredQuestion): StoredRefusal | undefined {
  if (stored === undefined) return isDefault ? { type: "unknownRelease" } : undefined;
  if (wanted.major < stored) return { type: "olderRelease", stored };
  if (isDefault && wanted.major > stored) return { type: "unaskedRelease", stored };
  if (wanted.major - stored > stride) return { type: "tooNew", stored, next: stored + stride };
  return undefined;
}
