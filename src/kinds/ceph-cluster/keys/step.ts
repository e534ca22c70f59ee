import { type CephxKeyType, makeCephxKey } from "../../../ceph/cephx-key.ts";
import { authCaps, authGet, authImport } from "../../../ceph/commands/auth.ts";
import { daemonLetters } from "../../../ceph/daemon-letters.ts";
import { type KeyringEntry, parseKeyring } from "../../../ceph/keyring.ts";
import { rejectionTrouble } from "../../../daemons/diagnosis/rejection-trouble.ts";
import type { Troubled } from "../../../daemons/diagnosis/trouble.ts";
import type { ClusterIdentity } from "../../../daemons/identity.ts";
import { keyTypeOf } from "../../../daemons/key-type.ts";
import { appOf } from "../../../daemons/labels.ts";
import { createOnce, rejectionOf, Secret } from "../../../kube/index.ts";
import { withRejections } from "../../../reconcile/with-rejections.ts";
import { wantsExporters } from "../metrics/wants-exporters.ts";
import type { Act } from "../pass/act.ts";
import { apps, names } from "../pass/names.ts";
import { done, notYet, type Outcome, waiting } from "../pass/outcome.ts";
import type { Versions } from "../pass/versions.ts";
import type { World } from "../pass/world.ts";
import { mgrType, monType } from "../pods/daemon-types.ts";
import { keyringSecret } from "./build.ts";
import { explainKeys } from "./explain.ts";

const adminCaps = { mds: "allow *", mgr: "allow *", mon: "allow *", osd: "allow *" } as const;
const crashCaps = { mgr: "allow rw", mon: "allow profile crash" } as const;
const exporterCaps = { mds: "allow r", mgr: "allow r", mon: "allow profile ceph-exporter", osd: "allow r" } as const;

/**
 * Ensures the Secrets with the daemons' keys. The mons of a new cluster start with all keys, so that no daemon waits for a command that
 * creates its key. Ceph is authoritative for an existing cluster: the operator restores a missing Secret from Ceph, and imports a missing
 * key into Ceph. A Secret that the API server rejects does not hold up the others.
 */
export async function ensureKeyrings(
  world: World,
  act: Act,
  { identity, versions }: { identity: ClusterIdentity | undefined; versions: Versions | undefined },
): Promise<Outcome> {
  const { context } = world;
  if (identity === undefined || versions?.image === undefined) return notYet;
  const type = keyTypeOf({ context, version: versions.image, versions: versions.plan });
  const admin: KeyringEntry = { entity: identity.adminUser, key: identity.adminKey, caps: adminCaps };
  const wanted = [
    ...Array.from({ length: context.spec.mgr.count }, (_, index) => {
      const id = daemonLetters(index);
      return { secret: names.mgrKeyring(id), entity: `mgr.${id}`, caps: mgrType.caps };
    }),
    ...(context.spec.crashCollector.disable ? [] : [{ secret: names.crashKeyring, entity: "client.crash", caps: crashCaps }]),
    ...(wantsExporters(world, versions.image)
      ? [{ secret: names.exporterKeyring, entity: "client.ceph-exporter", caps: exporterCaps }]
      : []),
  ];
  const keys = await Promise.all(wanted.map(({ secret, entity, caps }) => keyOf(world, act, { type, secret, entity, caps })));
  const known = wanted.flatMap(({ secret, entity, caps }, index) => {
    const found = keys[index];
    return found === undefined ? [] : [{ ...found, secret, entry: { entity, key: found.key, caps } }];
  });
  const unknown = wanted.filter((_, index) => keys[index] === undefined).map(({ secret }) => secret);
  const rejected: Troubled[] = [];
  const attempt = async (secret: string, write: () => Promise<unknown>) => {
    const why = await rejectionOf(write);
    if (why !== undefined) rejected.push({ object: `Secret ${secret}`, trouble: rejectionTrouble(why) });
  };
  const written = new Map<string, boolean>();
  await Promise.all(known.map((each) => attempt(each.secret, async () => written.set(each.secret, await writeSecret(world, act, each)))));
  const madeByOthers = known.filter(({ secret }) => written.get(secret) === false).map(({ secret }) => secret);
  await Promise.all([
    attempt(names.adminKeyring, () => act.apply(Secret, keyringSecret(context, names.adminKeyring, [admin]))),
    // while a key is unknown, the mons' keyring stays unchanged: mons read it only when they create a store
    ...(unknown.length > 0 || madeByOthers.length > 0
      ? []
      : [
          attempt(names.monsKeyring, () =>
            act.apply(
              Secret,
              keyringSecret(context, names.monsKeyring, [
                { entity: "mon.", key: identity.monKey, caps: monType.caps },
                admin,
                // without its Secret, a new key differs in the next pass
                ...known.filter(({ secret, isMissing }) => !isMissing || written.has(secret)).map(({ entry }) => entry),
              ]),
            ),
          ),
        ]),
  ]);
  const { ceph } = world;
  // after the Secrets: they let the operator find a surplus mgr, however much of it exists
  if (ceph !== undefined)
    await Promise.all(
      known.flatMap(({ secret, isMissing, entry }) => (isMissing && written.get(secret) === true ? [authImport(act.ceph, [entry])] : [])),
    );
  return withRejections(outcomeOf(madeByOthers, unknown), "StepFailed", rejected);
}

/** `unknown`: Secrets that lack their key while Ceph does not answer. */
function outcomeOf(madeByOthers: readonly string[], unknown: readonly string[]): Outcome {
  if (madeByOthers.length > 0) return waiting("StartingMgrs", explainKeys({ type: "madeByOthers", secrets: madeByOthers }), 1000);
  return unknown.length === 0 ? done : waiting("CephUnreachable", explainKeys({ type: "lost", secrets: unknown }), 2000);
}

interface WantedKey {
  readonly key: string;
  /** Ceph answers and does not have the key. */
  readonly isMissing: boolean;
  /** The operator has just created it because no Secret contains one. */
  readonly isNew?: boolean;
}

/**
 * Writes the Secret of a key. False if another client has just created that Secret with a different key: then the other client's key
 * counts.
 */
async function writeSecret(
  world: World,
  act: Act,
  { secret, entry, isMissing, isNew = false }: WantedKey & { readonly secret: string; readonly entry: KeyringEntry },
): Promise<boolean> {
  const { context } = world;
  const { apply } = act;
  const wanted = keyringSecret(context, secret, [entry]);
  if (isMissing && isNew) return createOnce(() => act.kube.create(Secret, wanted));
  await apply(Secret, wanted);
  return true;
}

/** The key for a daemon; undefined while Ceph does not answer and no Secret contains one. */
async function keyOf(
  world: World,
  act: Act,
  {
    type,
    secret: secretName,
    entity,
    caps,
  }: { readonly type: CephxKeyType; readonly secret: string; readonly entity: string; readonly caps: Readonly<Record<string, string>> },
): Promise<WantedKey | undefined> {
  const secret = await act.kube.get(Secret, { namespace: world.context.namespace, name: secretName });
  const kept = parseKeyring(Buffer.from(secret?.data?.["keyring"] ?? "", "base64").toString()).find((e) => e.entity === entity)?.key;
  const fresh = () =>
    makeCephxKey({
      type,
      random: act.random,
      nowSeconds: Math.floor(world.now / 1000),
    });
  if (world.ceph === undefined) {
    if (kept !== undefined) return { key: kept, isMissing: false };
    // the mons were created with this key, but the operator could not write its Secret
    const made = await monsKey(world, act, entity);
    if (made !== undefined) return { key: made, isMissing: false };
    // before the first mon, no Ceph exists that could have a different key
    return world.deployments.some((d) => appOf(d) === apps.mon) ? undefined : { key: fresh(), isMissing: false };
  }
  const known = await authGet(act.ceph, entity);
  if (known === undefined)
    return kept === undefined ? { key: fresh(), isMissing: true, isNew: secret === undefined } : { key: kept, isMissing: true };
  if (!sameCaps(known.caps, caps)) await authCaps(act.ceph, entity, caps);
  return { key: known.key, isMissing: false };
}

/** A daemon's key in the keyring from which mons create their stores. */
async function monsKey({ context: { namespace } }: World, { kube }: Act, entity: string): Promise<string | undefined> {
  const secret = await kube.get(Secret, { namespace, name: names.monsKeyring });
  return parseKeyring(Buffer.from(secret?.data?.["keyring"] ?? "", "base64").toString()).find((each) => each.entity === entity)?.key;
}

function sameCaps(left: Readonly<Record<string, string>>, right: Readonly<Record<string, string>>): boolean {
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...keys].every((key) => left[key] === right[key]);
}
