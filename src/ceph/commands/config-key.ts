import type { Ceph, CephCommandOptions } from "../ceph.ts";
import { isCephError } from "../ceph-error.ts";

export async function configKeyExists(ceph: Ceph, key: string, options?: CephCommandOptions): Promise<boolean> {
  try {
    await ceph.command({ prefix: "config-key exists", key, format: "plain" }, options);
    return true;
  } catch (error) {
    if (isCephError(error, "ENOENT")) return false;
    throw error;
  }
}

/** The value, which is parsed if it is JSON; undefined if the key does not exist. */
export async function configKeyGet(ceph: Ceph, key: string): Promise<unknown> {
  try {
    return await ceph.command({ prefix: "config-key get", key });
  } catch (error) {
    if (isCephError(error, "ENOENT")) return undefined;
    throw error;
  }
}

export async function configKeySet(ceph: Ceph, key: string, value: string): Promise<void> {
  await ceph.command({ prefix: "config-key set", key, val: value });
}

/** Succeeds if the key does not exist. */
export async function configKeyRemove(ceph: Ceph, key: string): Promise<void> {
  await ceph.command({ prefix: "config-key rm", key });
}

/** The names of all keys in the mons' store, without their values. */
export function configKeyNames(ceph: Ceph): Promise<readonly string[]> {
  return ceph.command({ prefix: "config-key ls" });
}
