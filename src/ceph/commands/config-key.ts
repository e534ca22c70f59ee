import type { Ceph } from "../ceph.ts";
import { failureOf, unlessAbsent } from "../or-undefined.ts";

export async function configKeyExists(ceph: Ceph, key: string): Promise<boolean> {
  return (await failureOf(ceph.command({ prefix: "config-key exists", key, format: "plain" }), "ENOENT")) === undefined;
}

/** The value, which is parsed if it is JSON; undefined if the key does not exist. */
export function configKeyGet(ceph: Ceph, key: string): Promise<unknown> {
  return unlessAbsent(ceph.command({ prefix: "config-key get", key }));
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
