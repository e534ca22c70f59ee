import { isDeepStrictEqual } from "node:util";
import { type ObjectIndex, Secret, type Stored } from "../../../library/kube/index.ts";
import { CephClient, keyTypeOf, secretNameOf, userOf } from "../../api/ceph-client/ceph-client.ts";
import { keySettingsOf } from "../../api/shared/key-settings.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import type { CephxKeyType } from "../../ceph/cephx-key.ts";
import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authCaps, authGet, authGetOrCreate } from "../../ceph/commands/auth.ts";
import { daemonVersions } from "../../ceph/commands/cluster.ts";
import { monDump } from "../../ceph/commands/mon.ts";
import { laterImages } from "../../daemons/image/later-images.ts";
import { explainObstacle, explainStrongerType } from "../../daemons/keys/explain.ts";
import { generationOf } from "../../daemons/keys/key-record.ts";
import { keySupport } from "../../daemons/keys/key-rotation.ts";
import {
  keepsStrongerType,
  type Rotatable,
  recordFirstKey,
  rotateUserKey,
  type UserKey,
} from "../../daemons/keys/rotate-user-key.ts";
import type { OwnStatus } from "../../reconciler/child-work.ts";
import { handOut } from "../../reconciler/hand-out.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import { isDone, type StepResult, type Steps } from "../../reconciler/pass/steps.ts";
import { warnOfSetBack } from "../../reconciler/status/undone-change.ts";
import { clientSecret, secretType } from "./build.ts";
import type { KeyTypeRefusal } from "./explain.ts";
import { explainClient } from "./explain.ts";
import type { ClientReason } from "./reasons.ts";

type World = ChildWorld<CephClient>;

/** Runs all steps in order: the user in Ceph, then its Secret. */
export async function reconcileClient(
  world: World,
  act: Act,
  { run }: Steps<ClientReason>,
): Promise<OwnStatus<CephClient>> {
  const { object } = world;
  if (!isDone(await run("user name", () => checkUserName(world, act)))) return {};
  const { found: user } = await run("user", () => ensureUser(world, act));
  if (user === undefined) return {};
  const { key, record } = user;
  const version =
    record?.keyCephVersion === undefined ? {} : { keyCephVersion: record.keyCephVersion };
  const cephx = settingsOf(object).isRotated
    ? {
        cephx: {
          keyGeneration: generationOf(record),
          ...version,
          keyType: cephxKeyType(key) ?? "",
        },
      }
    : {};
  if (object.spec.removeSecret === true) {
    await run("secret removal", () => removeSecrets(world, act));
    return cephx;
  }
  const secret = await run("secret", () => ensureSecret(world, act, key));
  return isDone(secret) ? { info: { secretName: secretNameOf(object) }, ...cephx } : {};
}

/**
 * The Secrets that an operator created for the CephClient. Users may make it the owner of other
 * Secrets, for garbage collection.
 */
async function ownSecrets({ namespace, owner }: World, { kube }: Act): Promise<Stored<Secret>[]> {
  return (await kube.list(Secret, { namespace, ownerUid: owner.uid })).filter(
    ({ type }) => type === secretType,
  );
}

/** Deletes the CephClient's Secrets, including those under former names. */
async function removeSecrets(world: World, act: Act): Promise<StepOutcome<never>> {
  const { namespace } = world;
  const { kube } = act;
  const owned = await ownSecrets(world, act);
  for (const { name, uid } of owned.map(({ metadata }) => metadata))
    await kube.delete(Secret, { namespace, name }, { uid });
  return done;
}

/** CephClients by their user in Ceph. */
export const byUser: Readonly<ObjectIndex> = { keyOf: userOf };

/** Two CephClients for one user would overwrite each other's capabilities again and again. */
async function checkUserName(
  { object, namespace }: World,
  { kube }: Act,
): Promise<StepOutcome<"UserTaken">> {
  const alike = await kube.list(CephClient, {
    namespace,
    indexed: { index: byUser, key: userOf(object) },
  });
  const older = olderOf(object, alike, userOf);
  if (older === undefined) return done;
  const { name: other, creationTimestamp: since } = older.metadata;
  return blocked(
    "UserTaken",
    explainClient({ type: "userTaken", user: userOf(object), other, since }),
    recheck.repair,
  );
}

/**
 * Reports an existing key whose type differs from the spec. The key stays, because its clients use
 * it.
 */
function otherKeyType(object: CephClient, key: string): string[] {
  const asked = keyTypeOf(object);
  const is = cephxKeyType(key);
  if (asked === undefined || is === undefined || asked === is) return [];
  return [explainClient({ type: "otherKeyType", user: userOf(object), is })];
}

const settingsOf = ({ spec }: CephClient) => keySettingsOf(spec.security?.cephx);

/**
 * Creates or updates the user with its capabilities, and rotates its key if that is due. Finds its
 * key, unless Ceph cannot create one.
 */
async function ensureUser(
  world: World,
  act: Act,
): Promise<StepResult<UserKey<string>, "KeyTypeRefused">> {
  const { object } = world;
  const { ceph } = act;
  const settings = settingsOf(object);
  const entity = `client.${userOf(object)}`;
  const { caps } = object.spec;
  const found = await authGet(ceph, entity);
  if (found === undefined) {
    const asked = keyTypeOf(object);
    const decided = await newKeyType(ceph, asked);
    if ("refused" in decided)
      return {
        outcome: blocked(
          "KeyTypeRefused",
          explainClient({ type: "keyTypeRefused", asked, refusal: decided.refused }),
          recheck.refusal,
        ),
      };
    const record = await recordFirstKey(ceph, entity, settings);
    const { key } = await authGetOrCreate(ceph, entity, caps, decided.type);
    return {
      outcome: done,
      found: { key, record },
      findings: otherKeyType(object, key).map(asRemark),
    };
  }
  if (!isDeepStrictEqual({ ...found.caps }, { ...caps })) {
    await authCaps(ceph, entity, caps);
    const values = { found: sayCaps(found.caps), wanted: sayCaps(caps) };
    warnOfSetBack(object, act, { setting: `the caps of ${entity}`, values, field: "caps" });
  }
  if (!settings.isRotated)
    return {
      outcome: done,
      found: { key: found.key, record: undefined },
      findings: otherKeyType(object, found.key).map(asRemark),
    };
  const user = await rotateUserKey(ceph, found, {
    settings,
    inStatus: object.status?.cephx,
    prepare: () => rotatable(world, act),
  });
  const remarks = user.obstacle === undefined ? [] : [user.obstacle];
  const present = generationOf(user.record);
  if (keepsStrongerType(settings, present, user.key))
    remarks.push(explainStrongerType("security.cephx", present));
  return { outcome: done, found: user, findings: remarks.map(asRemark) };
}

/** How Ceph can rotate the key now, or the remark that says why it cannot. */
async function rotatable(
  { object, cluster, deployments, daemonTypes }: World,
  { ceph }: Act,
): Promise<Rotatable<string>> {
  const versions = await daemonVersions(ceph);
  // the client has to be understood by all daemons that serve it
  const types = daemonTypes.filter(({ type }) => ["mon", "mgr", "osd", "mds"].includes(type));
  const { plan } = laterImages(cluster.spec.cephVersion?.image ?? "", types, {
    deployments,
    versions,
    lasting: new Set(),
  });
  const support = keySupport(plan, versions);
  if ("obstacle" in support)
    return { obstacle: explainObstacle("security.cephx", support.obstacle) };
  const asked = keyTypeOf(object);
  const decided = await newKeyType(ceph, asked);
  if ("refused" in decided)
    return { obstacle: explainClient({ type: "keyTypeRefused", asked, refusal: decided.refused }) };
  return { type: decided.type, cephVersion: support.cephVersion };
}

/**
 * Hands out the key. Secrets under former names stay, because applications may still mount them.
 */
async function ensureSecret(
  world: World,
  act: Act,
  key: string,
): Promise<StepResult<never, ClientReason>> {
  const wanted = clientSecret(world.object, key);
  const former = (await ownSecrets(world, act)).flatMap(({ metadata: { name } }) =>
    name === wanted.name ? [] : [name],
  );
  const outcome = await handOut(world, act, Secret, wanted);
  return {
    outcome,
    findings: former.map((secret) => explainClient({ type: "formerSecret", secret })).map(asRemark),
  };
}

/**
 * The key type to request from Ceph, if any; or why Ceph cannot create a key of the type in the
 * spec.
 */
export type NewKeyType =
  { readonly type: CephxKeyType | undefined } | { readonly refused: KeyTypeRefusal };

/**
 * Decides the type of a new user's key; undefined means Ceph's default. Queries Ceph only if the
 * spec sets a type.
 */
export async function newKeyType(ceph: Ceph, asked: CephxKeyType | undefined): Promise<NewKeyType> {
  if (asked === undefined) return { type: undefined };
  const allowed = (await monDump(ceph)).auth_allowed_ciphers?.map(({ name }) => name);
  // Ceph versions without key types support only aes
  if (allowed === undefined)
    return asked === "aes" ? { type: undefined } : { refused: { type: "tooOldForTypes" } };
  if (allowed.includes(asked)) return { type: asked };
  return { refused: { type: "notAccepted", asked, accepted: allowed } };
}

/** `mon: allow r; osd: allow rw` */
function sayCaps(caps: Readonly<Record<string, string>> = {}): string {
  return Object.entries(caps)
    .map(([daemon, cap]) => `${daemon}: ${cap}`)
    .join("; ");
}
