import { isDeepStrictEqual } from "node:util";
import { Secret, secretText } from "../../../library/kube/index.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { type CephxKeyType, cephxKeyType } from "../../ceph/cephx-key.ts";
import {
  type AuthEntry,
  authCaps,
  authGet,
  authGetOrCreate,
  authImport,
  authList,
  authRemove,
} from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { explainObstacle, explainStrongerType } from "../../daemons/keys/explain.ts";
import { keySupport } from "../../daemons/keys/key-rotation.ts";
import { keepsStrongerType } from "../../daemons/keys/rotate-user-key.ts";
import { gate, nothing } from "../../reconciler/deletion/gate.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import type { KeyStatus } from "../for-steps/key-status.ts";
import { nodesWithOldKernels } from "../for-steps/old-kernels.ts";
import { removeOwn } from "../for-steps/remove-own.ts";
import type { Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { csiSecret, secretType } from "./build.ts";
import { type CsiUser, csiUsers } from "./csi-users.ts";
import { decideUser, suffixOf, type UserFacts, type UserPlan, type UsersInCeph } from "./decide.ts";
import { explainCsi, explainHeldUsers } from "./explain.ts";
import { chooseFirstKeyType } from "./first-key-type.ts";
import { type HeldUser, type Mounts, mountHold, observeMounts } from "./mounts.ts";

const field = "security.cephx.csi";

/** The result for one user or for all. */
interface Ensured {
  readonly remarks: readonly string[];
  readonly status?: KeyStatus["csi"];
  /**
   * When to look again: the removal of a user changes Ceph's health, and mounts reconnect after an
   * election.
   */
  readonly recheckAfterMs?: number | undefined;
}

/** The result for one user, with those of its earlier generations that mounts may still use. */
interface EnsuredUser extends Ensured {
  readonly held: readonly HeldUser[];
}

/**
 * Ensures the Ceph users of the CSI drivers and their Secrets. Deletes the Secrets if the user
 * provides them. A user never changes its key, because mounted volumes depend on it: a rotation
 * creates the user of the next generation, and the earlier one stays while it is in use.
 */
export async function ensureCsiUsers(
  world: World,
  act: Act,
  versions: Versions | undefined,
): Promise<Ensured> {
  const { namespace, spec } = world.context;
  if (spec.csi.skipsUsers) {
    await Promise.all(
      csiUsers.map(({ secret }) => removeOwn(world, act, Secret, { namespace, name: secret })),
    );
    return { remarks: [] };
  }
  if (world.ceph === undefined) return { remarks: [] };
  const { isRotated, generation, type } = spec.security.cephx.csi;
  const entries = isRotated || generation > 0 ? await authList(act.ceph) : [];
  const support = keySupport(versions?.plan, world.ceph.versions);
  const results: EnsuredUser[] = [];
  // one after another: the first may have to allow the key type
  for (const user of csiUsers)
    results.push(await ensureUser(world, act, user, { entries, support }));
  const old = type === "aes256k" ? nodesWithOldKernels(world.nodes) : [];
  return {
    remarks: [
      ...new Set(results.flatMap(({ remarks }) => remarks)),
      ...explainHeldUsers(results.flatMap(({ held }) => held)),
      ...(old.length > 0 ? [explainCsi({ type: "oldKernels", nodes: old })] : []),
    ],
    recheckAfterMs: results
      .flatMap(({ recheckAfterMs }) => recheckAfterMs ?? [])
      .sort((a, b) => a - b)[0],
    status: chooseStatus(world, results),
  };
}

/**
 * The state of the user whose rotation is furthest behind. Without a rotation, it is reported only
 * for keys of the type aes256k, so that the commands can tell which nodes lack that type. A pass
 * that reports nothing leaves the previous entry, so a return to aes is reported too.
 */
function chooseStatus({ context, cluster }: World, results: readonly Ensured[]): Ensured["status"] {
  const [oldest] = results
    .flatMap(({ status }) => status ?? [])
    .sort(
      (a, b) =>
        (a.keyGeneration ?? 0) - (b.keyGeneration ?? 0) ||
        (b.priorKeyCount ?? 0) - (a.priorKeyCount ?? 0),
    );
  const types = [oldest?.keyType, cluster.status?.cephx?.csi?.keyType];
  const isReported = context.spec.security.cephx.csi.isRotated || types.includes("aes256k");
  return isReported ? oldest : undefined;
}

async function ensureUser(
  world: World,
  act: Act,
  user: CsiUser,
  inCeph: UsersInCeph,
): Promise<EnsuredUser> {
  const { context, cluster, nodes } = world;
  const key = { namespace: context.namespace, name: user.secret };
  const found = await act.kube.get(Secret, key);
  const named = secretText(found, "userID") ?? secretText(found, "adminID");
  if (
    found !== undefined &&
    (found.type !== secretType || (named !== undefined && suffixOf(user, named) === undefined))
  )
    return { remarks: [explainCsi({ type: "foreignSecret", key })], held: [] };
  const { cephx } = context.spec.security;
  const { plan, existing } = await planUser(act.ceph, user, {
    ...inCeph,
    named,
    settings: cephx.csi,
    allowedCiphers: cephx.allowedCiphers,
    inStatus: cluster.status?.cephx?.csi,
  });
  const known =
    plan.name === named
      ? (secretText(found, "userKey") ?? secretText(found, "adminKey"))
      : undefined;
  const chooseType = async () => plan.type ?? (await chooseFirstKeyType(world, act));
  const userKey = await ensureKey(
    act.ceph,
    { entity: `client.${plan.name}`, caps: user.caps },
    { existing, known, chooseType },
  );
  await act.apply(
    Secret,
    csiSecret(context, { name: user.secret, userID: plan.name, userKey }, found?.data),
  );
  const mounts =
    user.mounts && plan.surplus.length > 0 ? await observeMounts(act.ceph, nodes) : undefined;
  const { held, recheckAfterMs } = await removeUnused(act, plan.surplus, {
    secret: user.secret,
    mounts,
  });
  const remarks: string[] = [];
  if (plan.obstacle !== undefined) remarks.push(explainObstacle(field, plan.obstacle));
  if (keepsStrongerType(cephx.csi, plan.generation, userKey))
    remarks.push(explainStrongerType(field, plan.generation));
  const status = {
    keyGeneration: plan.generation,
    keyType: cephxKeyType(userKey) ?? "",
    priorKeyCount: plan.kept + held.length,
  };
  return { recheckAfterMs, remarks, held, status };
}

/**
 * The plan for a user, and that user in Ceph. The spec may be older than a rotation, so only the
 * list of all users shows whether a missing one was lost or revoked.
 */
async function planUser(
  ceph: Ceph,
  user: CsiUser,
  facts: UserFacts,
): Promise<{ readonly plan: UserPlan; readonly existing: AuthEntry | undefined }> {
  const look = async (plan: UserPlan) => ({
    plan,
    existing: await authGet(ceph, `client.${plan.name}`),
  });
  const first = await look(decideUser(user, facts));
  const mayBeRevoked =
    first.existing === undefined && facts.named !== undefined && facts.entries.length === 0;
  return mayBeRevoked ? look(decideUser(user, { ...facts, entries: await authList(ceph) })) : first;
}

/**
 * Removes these users, except those that a mount may use. `mounts` is undefined for users with
 * which nothing is mounted.
 */
async function removeUnused(
  act: Act,
  names: readonly string[],
  { secret, mounts }: { readonly secret: string; readonly mounts: Mounts | undefined },
): Promise<{ readonly held: readonly HeldUser[]; readonly recheckAfterMs: number | undefined }> {
  const held: HeldUser[] = [];
  let recheckAfterMs: number | undefined;
  for (const user of names.map((name) => `client.${name}`)) {
    const hold = mounts && mountHold(user, mounts);
    const permit = await gate(act, {
      what: `remove the Ceph user ${user}`,
      request: { yes: "security.cephx.csi.keepPriorKeyCountMax does not keep it" },
      ownership: {
        yes: `it is an earlier generation of the user in the operator's Secret ${secret}`,
      },
      dependents: () =>
        Promise.resolve(hold === undefined ? [] : [{ what: "mounts", count: 1, names: [] }]),
      contents: nothing,
    });
    if (permit.state === "permitted") {
      await authRemove(permit, user);
      recheckAfterMs = recheck.change;
    } else if (hold !== undefined) {
      held.push({ user, hold });
      if (hold.type === "youngQuorum") recheckAfterMs ??= hold.leftMs;
    }
  }
  return { held, recheckAfterMs };
}

/**
 * Ensures the user in Ceph, and returns its key. `known` is the key in its Secret, which volumes
 * may use. `chooseType` runs only for a new key.
 */
async function ensureKey(
  ceph: Ceph,
  { entity, caps }: Omit<KeyringEntry, "key">,
  {
    existing,
    known,
    chooseType,
  }: {
    readonly existing: AuthEntry | undefined;
    readonly known: string | undefined;
    readonly chooseType: () => Promise<CephxKeyType>;
  },
): Promise<string> {
  if (existing !== undefined) {
    if (!isDeepStrictEqual({ ...existing.caps }, { ...caps })) await authCaps(ceph, entity, caps);
    return existing.key;
  }
  if (known !== undefined && cephxKeyType(known) !== undefined) {
    await authImport(ceph, [{ entity, key: known, caps }]);
    return known;
  }
  // only a new user gets its type allowed, so that an administrator can forbid `aes` again
  const type = await allowKeyType(ceph, await chooseType());
  return (await authGetOrCreate(ceph, entity, caps, type)).key;
}
