import { isDeepStrictEqual } from "node:util";
import { CephClient, keyTypeOf, secretNameOf, userOf } from "../../api/ceph-client/ceph-client.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authCaps, authGet, authGetOrCreate } from "../../ceph/commands/auth.ts";
import { monDump } from "../../ceph/commands/mon.ts";
import { createOnce } from "../../kube/apply/create-once.ts";
import { Secret } from "../../kube/kinds.ts";
import { isOwnedBy } from "../../kube/objects/is-owned-by.ts";
import type { ChildFindings } from "../../reconcile/child-kind.ts";
import type { ChildPass } from "../../reconcile/child-pass.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { blocked, done, type StepOutcome, waiting } from "../../reconcile/outcome.ts";
import { clientSecret } from "./build.ts";
import type { KeyTypeRefusal } from "./explain.ts";
import { explainClient } from "./explain.ts";

type Pass = ChildPass<CephClient>;

const secretType = "kubernetes.io/rook";

/** Runs all steps in order: the user in Ceph, then its Secret. */
export async function reconcileClient(pass: Pass): Promise<ChildFindings<NonNullable<CephClient["status"]>>> {
  const { object, deps, namespace } = pass;
  const older = olderOf(object, await deps.kube.list(CephClient, { namespace }), userOf);
  if (older !== undefined) return { outcomes: [userTaken(object, older)], status: {} };
  const found = await user(pass);
  if ("refused" in found) return { outcomes: [found.refused], status: {} };
  const { key } = found;
  const owned = await ownSecrets(pass);
  if (object.spec.removeSecret === true)
    return { outcomes: [await removeSecrets(pass, owned)], status: {}, remarks: otherKeyType(object, key) };
  const secretName = secretNameOf(object);
  const outcome = await secret(pass, secretName, key);
  const remarks = [...otherKeyType(object, key), ...formerSecrets(owned, secretName)];
  return { outcomes: [outcome], status: outcome.state === "done" ? { info: { secretName } } : {}, remarks };
}

/** The Secrets that an operator created for the CephClient. Users may make it the owner of other Secrets, for garbage collection. */
async function ownSecrets({ deps, namespace, owner }: Pass): Promise<Secret[]> {
  return (await deps.kube.list(Secret, { namespace, ownerUid: owner.uid })).filter(({ type }) => type === secretType);
}

/** Deletes the CephClient's Secrets, including those under former names. */
async function removeSecrets({ deps, namespace }: Pass, owned: readonly Secret[]): Promise<StepOutcome<never>> {
  for (const { name = "", uid = "" } of owned.map(({ metadata }) => metadata)) await deps.kube.delete(Secret, { namespace, name }, { uid });
  return done;
}

/** Reports Secrets under former names. They stay, because applications may still mount them. */
function formerSecrets(owned: readonly Secret[], current: string): string[] {
  return owned.flatMap(({ metadata: { name = "" } }) => (name === current ? [] : [explainClient({ type: "formerSecret", secret: name })]));
}

/** Two CephClients for one user would overwrite each other's capabilities again and again. */
function userTaken(object: CephClient, { metadata }: CephClient): StepOutcome<"UserTaken"> {
  return blocked(
    "UserTaken",
    explainClient({ type: "userTaken", user: userOf(object), other: metadata.name ?? "", since: metadata.creationTimestamp }),
    10_000,
  );
}

/** Reports an existing key whose type differs from the spec. The key stays, because its clients use it. */
function otherKeyType(object: CephClient, key: string): string[] {
  const [asked, is] = [keyTypeOf(object), cephxKeyType(key)];
  if (asked === undefined || is === undefined || asked === is) return [];
  return [explainClient({ type: "otherKeyType", user: userOf(object), is })];
}

/** Creates or updates the user with its capabilities. Returns its key, or why Ceph cannot create one. */
async function user({ ceph, object }: Pass): Promise<{ key: string } | { refused: StepOutcome<"KeyTypeRefused"> }> {
  const entity = `client.${userOf(object)}`;
  const { caps } = object.spec;
  const found = await authGet(ceph, entity);
  if (found === undefined) {
    const asked = keyTypeOf(object);
    const decided = await newKeyType(ceph, asked);
    if ("refused" in decided)
      return { refused: blocked("KeyTypeRefused", explainClient({ type: "keyTypeRefused", asked, refusal: decided.refused }), 30_000) };
    const { key } = await authGetOrCreate(ceph, entity, caps, decided.type);
    return { key };
  }
  if (!isDeepStrictEqual({ ...found.caps }, { ...caps })) await authCaps(ceph, entity, caps);
  return { key: found.key };
}

/** Creates or updates the Secret. It never changes a Secret of another owner. */
async function secret(pass: Pass, name: string, key: string): Promise<StepOutcome<"SecretTaken">> {
  const { namespace, owner, object } = pass;
  const found = await pass.deps.kube.get(Secret, { namespace, name });
  const isOurs = isOwnedBy(found, owner.uid);
  // the cache may be behind: a Secret that it does not contain may exist, so the API server is asked
  const actual = found ?? (await pass.deps.live.get(Secret, { namespace, name }));
  if (actual !== undefined && !isOurs && !(await isAbandoned(pass, actual)))
    return blocked("SecretTaken", explainClient({ type: "secretTaken", secret: name }), 30_000);
  const wanted = clientSecret({ namespace, name, owner, user: userOf(object), key });
  if (actual !== undefined) await pass.apply(Secret, wanted);
  // a Secret created since then is not overwritten: the next pass checks its owner
  else if (!(await createOnce(() => pass.deps.kube.create(Secret, wanted))))
    return waiting("SecretTaken", explainClient({ type: "secretMadeByOthers", secret: name }), 500);
  return done;
}

/** After a CephClient was deleted and restored, its Secret has no owner, or an owner that no longer exists. */
async function isAbandoned({ deps, namespace }: Pass, { type, metadata }: Secret): Promise<boolean> {
  const { ownerReferences = [] } = metadata;
  if (type !== secretType || ownerReferences.some(({ kind }) => kind !== CephClient.kind)) return false;
  const living = new Set((await deps.live.list(CephClient, { namespace })).map(({ metadata: { uid } }) => uid));
  return !ownerReferences.some(({ uid }) => living.has(uid));
}

/** The key type to request from Ceph, if any; or why Ceph cannot create a key of the type in the spec. */
export type NewKeyType = { readonly type: CephxKeyType | undefined } | { readonly refused: KeyTypeRefusal };

/** Decides the type of a new user's key; undefined means Ceph's default. Queries Ceph only if the spec sets a type. */
export async function newKeyType(ceph: Ceph, asked: CephxKeyType | undefined): Promise<NewKeyType> {
  if (asked === undefined) return { type: undefined };
  const allowed = (await monDump(ceph)).auth_allowed_ciphers?.map(({ name }) => name);
  // Ceph versions without key types support only aes
  if (allowed === undefined) return asked === "aes" ? { type: undefined } : { refused: { type: "tooOldForTypes" } };
  if (allowed.includes(asked)) return { type: asked };
  return { refused: { type: "notAccepted", asked, accepted: allowed } };
}
