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
import { explainObstacle } from "../../daemons/keys/explain.ts";
import { keySupport } from "../../daemons/keys/key-rotation.ts";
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
import { type CsiFact, explainCsi } from "./explain.ts";
import { type Mounts, mountHold, observeMounts } from "./mounts.ts";

/**
 * The result for one user or for all: remarks, and the state of the keys if the spec allows their
 * rotation.
 */
interface Ensured {
  readonly remarks: readonly string[];
  readonly status?: KeyStatus["csi"];
  /**
   * When to look again: the removal of a user changes Ceph's health, and mounts reconnect after an
   * election.
   */
  readonly recheckAfterMs?: number | undefined;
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
  const results: Ensured[] = [];
  // one after another: the first may have to allow the key type
  for (const user of csiUsers)
    results.push(await ensureUser(world, act, user, { entries, support }));
  const old = type === "aes256k" ? nodesWithOldKernels(world.nodes) : [];
  return {
    remarks: [
      ...new Set(results.flatMap(({ remarks }) => remarks)),
      ...(old.length > 0 ? [explainCsi({ type: "oldKernels", nodes: old })] : []),
    ],
    recheckAfterMs: results
      .flatMap(({ recheckAfterMs }) => recheckAfterMs ?? [])
      .sort((a, b) => a - b)[0],
    // that of the user whose rotation is furthest behind
    status: results
      .flatMap(({ status }) => status ?? [])
      .sort(
        (a, b) =>
          (a.keyGeneration ?? 0) - (b.keyGeneration ?? 0) ||
          (b.priorKeyCount ?? 0) - (a.priorKeyCount ?? 0),
      )[0],
  };
}

async function ensureUser(
  { context, cluster, nodes }: World,
  act: Act,
  user: CsiUser,
  inCeph: UsersInCeph,
): Promise<Ensured> {
  const key = { namespace: context.namespace, name: user.secret };
  const found = await act.kube.get(Secret, key);
  const named = secretText(found, "userID") ?? secretText(found, "adminID");
  if (
    found !== undefined &&
    (found.type !== secretType || (named !== undefined && suffixOf(user, named) === undefined))
  )
    return { remarks: [explainCsi({ type: "foreignSecret", key })] };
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
  const userKey = await ensureKey(
    act.ceph,
    { entity: `client.${plan.name}`, caps: user.caps },
    { existing, known, type: plan.type },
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
  return {
    recheckAfterMs,
    remarks: [
      ...(plan.obstacle === undefined
        ? []
        : [explainObstacle("security.cephx.csi", plan.obstacle)]),
      ...held.map(explainCsi),
    ],
    status: cephx.csi.isRotated
      ? {
          keyGeneration: plan.generation,
          keyType: cephxKeyType(userKey) ?? "",
          priorKeyCount: plan.kept + held.length,
        }
      : undefined,
  };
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
): Promise<{ readonly held: readonly CsiFact[]; readonly recheckAfterMs: number | undefined }> {
  const held: CsiFact[] = [];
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
      held.push({ type: "userHeld", user, hold });
      if (hold.type === "youngQuorum") recheckAfterMs ??= hold.leftMs;
    }
  }
  return { held, recheckAfterMs };
}

/**
 * Ensures the user in Ceph, and returns its key. `known` is the key in its Secret, which volumes
 * may use; `type` is that of a new key.
 */
async function ensureKey(
  ceph: Ceph,
  { entity, caps }: Omit<KeyringEntry, "key">,
  {
    existing,
    known,
    type,
  }: {
    readonly existing: AuthEntry | undefined;
    readonly known: string | undefined;
    readonly type: CephxKeyType;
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
  return (await authGetOrCreate(ceph, entity, caps, await allowKeyType(ceph, type))).key;
}
