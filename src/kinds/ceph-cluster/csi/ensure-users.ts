import { isDeepStrictEqual } from "node:util";
import type { Ceph } from "../../../ceph/ceph.ts";
import { cephxKeyType } from "../../../ceph/cephx-key.ts";
import { authCaps, authGet, authGetOrCreate, authImport } from "../../../ceph/commands/auth.ts";
import { allowCiphers, monDump } from "../../../ceph/commands/mon.ts";
import { Secret } from "../../../kube/index.ts";
import type { Act } from "../pass/act.ts";
import { removeOwn } from "../pass/remove-own.ts";
import type { World } from "../pass/world.ts";
import { csiSecret, secretType } from "./build.ts";
import { type CsiUser, csiUsers } from "./csi-users.ts";
import { explainCsi } from "./explain.ts";

/**
 * Ensures the Ceph users of the CSI drivers and their Secrets, and returns remarks about Secrets that a user created. Deletes the Secrets if
 * the user provides them. A user that Rook created stays, with its key and its name: volumes depend on them.
 */
export async function ensureCsiUsers(world: World, act: Act): Promise<string[]> {
  const { namespace, spec } = world.context;
  if (spec.csi.skipsUsers) {
    await Promise.all(csiUsers.map(({ secret }) => removeOwn(world, act, Secret, { namespace, name: secret })));
    return [];
  }
  if (world.ceph === undefined) return [];
  const remarks: string[] = [];
  // one after another: the first may have to allow the key type
  for (const user of csiUsers) remarks.push(...(await ensureUser(world, act, user)));
  return remarks;
}

async function ensureUser({ context }: World, act: Act, user: CsiUser): Promise<string[]> {
  const key = { namespace: context.namespace, name: user.secret };
  const found = await act.kube.get(Secret, key);
  const named = textIn(found, "userID") ?? textIn(found, "adminID") ?? user.name;
  const isGeneration = named === user.name || (named.startsWith(`${user.name}.`) && /^\d+$/.test(named.slice(user.name.length + 1)));
  if (found !== undefined && (found.type !== secretType || !isGeneration)) return [explainCsi({ type: "foreignSecret", key })];
  const userKey = await ensureKey(act.ceph, `client.${named}`, user.caps, textIn(found, "userKey") ?? textIn(found, "adminKey"));
  await act.apply(Secret, csiSecret(context, { name: user.secret, userID: named, userKey }, found?.data));
  return [];
}

/** Ensures the user in Ceph, and returns its key. `known` is the key in its Secret, which volumes may use. */
async function ensureKey(ceph: Ceph, entity: string, caps: CsiUser["caps"], known: string | undefined): Promise<string> {
  const found = await authGet(ceph, entity);
  if (found !== undefined) {
    if (!isDeepStrictEqual({ ...found.caps }, { ...caps })) await authCaps(ceph, entity, caps);
    return found.key;
  }
  if (known !== undefined && cephxKeyType(known) !== undefined) {
    await authImport(ceph, [{ entity, key: known, caps }]);
    return known;
  }
  return (await authGetOrCreate(ceph, entity, caps, await allowedKeyType(ceph))).key;
}

/**
 * The type of new keys. Linux older than 7.0 and Ceph-CSI older than 3.17.1 know only `aes`, which the mons of a new cluster with Ceph
 * 20.2.4 do not accept by default. Undefined: Ceph has only this type.
 */
async function allowedKeyType(ceph: Ceph): Promise<"aes" | undefined> {
  const allowed = (await monDump(ceph)).auth_allowed_ciphers?.map(({ name }) => name);
  if (allowed === undefined) return undefined;
  if (!allowed.includes("aes")) await allowCiphers(ceph, [...allowed, "aes"].sort());
  return "aes";
}

function textIn(secret: Secret | undefined, entry: string): string | undefined {
  const value = secret?.data?.[entry];
  return value ? Buffer.from(value, "base64").toString() : undefined;
}
