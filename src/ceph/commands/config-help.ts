import type { Ceph } from "../ceph.ts";
import { isCephError } from "../ceph-error.ts";

/** The type of an option: `str`, `int`, `size`, `secs`… Undefined if the mons do not describe it, as for an option of a single mgr's module. */
export async function optionType(ceph: Ceph, name: string): Promise<string | undefined> {
  try {
    return (await ceph.command<{ readonly type: string }>({ prefix: "config help", key: name })).type;
  } catch (error) {
    if (isCephError(error, "ENOENT")) return undefined;
    throw error;
  }
}
