import type { Ceph } from "../ceph.ts";
import { CephError } from "../ceph-error.ts";
import { type StopVerdict, stopVerdict } from "./stop-verdict.ts";

/**
 * The version of each MDS that has reported one, by name; `parseCephVersion` parses the values.
 * `EIO` if the answer is not a list.
 */
export async function mdsVersions(ceph: Ceph): Promise<ReadonlyMap<string, string>> {
  const found = await ceph.command<unknown>({ prefix: "mds metadata" });
  if (!Array.isArray(found)) throw new CephError("EIO", "mds metadata", "the answer is not a list");
  return new Map(
    found.flatMap(({ name, ceph_version: version }: { name: string; ceph_version?: string }) =>
      version === undefined ? [] : [[name, version]],
    ),
  );
}

/**
 * Whether every rank would still have an MDS without these (names as in `mds.<name>`). Ceph refuses
 * while any file system is degraded, for example just after a standby took over a rank. It always
 * allows stopping an MDS that does not run.
 */
export function mdsOkToStop(ceph: Ceph, ids: readonly string[]): Promise<StopVerdict> {
  return stopVerdict(ceph, { prefix: "mds ok-to-stop", ids });
}
