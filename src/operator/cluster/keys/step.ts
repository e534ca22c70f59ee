import { createOnce, rejectionOf, Secret } from "../../../library/kube/index.ts";
import { type CephxKeyType, makeCephxKey } from "../../ceph/cephx-key.ts";
import { authCaps, authGet, authImport } from "../../ceph/commands/auth.ts";
import { daemonLetters } from "../../ceph/daemon-letters.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import type { ClusterIdentity } from "../../daemons/identity.ts";
import type { KeyRecord } from "../../daemons/keys/key-record.ts";
import {
  type CurrentKey,
  currentKey,
  firstRecord,
  keyIn,
  type RotationFacts,
  recordFor,
} from "../../daemons/keys/key-rotation.ts";
import { keyTypeOf } from "../../daemons/keys/key-type.ts";
import { appOf } from "../../daemons/labels.ts";
import { rejectionTrouble } from "../../daemons/trouble/rejection-trouble.ts";
import type { Troubled } from "../../daemons/trouble/trouble.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { withRejections } from "../../reconciler/pass/with-rejections.ts";
import type { Act } from "../for-steps/act.ts";
import type { KeyStatus } from "../for-steps/key-status.ts";
import { apps, names } from "../for-steps/names.ts";
import { done, notYet, type Outcome, type StepResult, waiting } from "../for-steps/outcome.ts";
import type { FoundVersion, Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { wantsExporters } from "../metrics/wants-exporters.ts";
import { mgrType, monType } from "../pods/daemon-types.ts";
import { keyringSecret } from "./build.ts";
import { explainKeys } from "./explain.ts";
import { turnsOf } from "./turns.ts";

const adminCaps = { mds: "allow *", mgr: "allow *", mon: "allow *", osd: "allow *" } as const;
const crashCaps = { mgr: "allow profile crash", mon: "allow profile crash" } as const;
const exporterCaps = {
  mds: "allow r",
  mgr: "allow r",
  mon: "allow profile ceph-exporter",
  osd: "allow r",
} as const;

/** The records of the keys in the Secrets, by their names. */
export type Keyrings = ReadonlyMap<string, KeyRecord | undefined>;

/**
 * Ensures the Secrets with the daemons' keys, and rotates those that are due. The mons of a new
 * cluster start with all keys, so that no daemon waits for a command that creates its key. Ceph is
 * authoritative for an existing cluster: the operator restores a missing Secret from Ceph, and
 * imports a missing key into Ceph. A Secret that the API server rejects does not hold up the
 * others.
 */
export async function ensureKeyrings(
  world: World,
  act: Act,
  { identity, versions }: { identity: ClusterIdentity | undefined; versions: Versions | undefined },
): Promise<StepResult<Keyrings>> {
  const { context } = world;
  if (identity === undefined || versions?.image === undefined) return { outcome: notYet };
  const type = keyTypeOf({ context, version: versions.image, versions: versions.plan });
  const admin: KeyringEntry = {
    entity: identity.adminUser,
    key: identity.adminKey,
    caps: adminCaps,
  };
  const wanted = wantedKeyrings(world, identity, { ...versions, image: versions.image });
  const keys = await Promise.all(wanted.map((each) => keyOf(world, act, { type, ...each })));
  const known = wanted.flatMap(({ secret, entity, caps }, index) => {
    const found = keys[index];
    return found === undefined
      ? []
      : [{ ...found, secret, entry: { entity, key: found.key, caps } }];
  });
  const unknown = wanted
    .filter((_, index) => keys[index] === undefined)
    .map(({ secret }) => secret);
  const rejected: Troubled[] = [];
  const attempt = async (secret: string, write: () => Promise<unknown>) => {
    const why = await rejectionOf(write);
    if (why !== undefined)
      rejected.push({ object: `Secret ${secret}`, trouble: rejectionTrouble(why) });
  };
  const written = new Map<string, boolean>();
  await Promise.all(
    known.map((each) =>
      attempt(each.secret, async () =>
        written.set(each.secret, await writeSecret(world, act, each)),
      ),
    ),
  );
  const madeByOthers = known
    .filter(({ secret }) => written.get(secret) === false)
    .map(({ secret }) => secret);
  const records = new Map(
    known.filter(({ secret }) => written.get(secret)).map(({ secret, record }) => [secret, record]),
  );
  const ofMons = [
    { entity: "mon.", key: identity.monKey, caps: monType.caps },
    admin,
    // without its Secret, a new key differs in the next pass
    ...known
      .filter(({ secret, isMissing }) => !isMissing || written.has(secret))
      .map(({ entry }) => entry),
  ];
  const writeMons = async () => {
    await act.apply(Secret, keyringSecret(context, names.monsKeyring, ofMons, identity.monRecord));
    records.set(names.monsKeyring, identity.monRecord);
  };
  await Promise.all([
    attempt(names.adminKeyring, () =>
      act.apply(Secret, keyringSecret(context, names.adminKeyring, [admin])),
    ),
    // while a key is unknown, the mons' keyring stays unchanged: mons read it only when they create
    // a store
    ...(unknown.length > 0 || madeByOthers.length > 0
      ? []
      : [attempt(names.monsKeyring, writeMons)]),
  ]);
  const { ceph } = world;
  // after the Secrets: they let the operator find a surplus mgr, however much of it exists
  if (ceph !== undefined)
    await Promise.all(
      known.flatMap(({ secret, isMissing, entry }) =>
        isMissing && written.get(secret) === true ? [authImport(act.ceph, [entry])] : [],
      ),
    );
  return {
    outcome: withRejections(outcomeOf(madeByOthers, unknown), "StepFailed", rejected),
    found: records,
  };
}

/** The Secret of one user's key. */
interface WantedKeyring {
  readonly secret: string;
  readonly entity: string;
  readonly caps: Readonly<Record<string, string>>;
  readonly rotation: RotationFacts;
}

/** The keyrings of mgrs and agents. */
function wantedKeyrings(
  world: World,
  identity: ClusterIdentity,
  versions: Versions & { readonly image: FoundVersion },
): WantedKeyring[] {
  const { spec } = world.context;
  const turns = turnsOf(world, identity, versions);
  const rotationOf = (group: keyof KeyStatus, isTurn: boolean): RotationFacts => ({
    settings: spec.security.cephx.daemon,
    rotation: versions.rotation,
    inStatus: world.cluster.status?.cephx?.[group],
    deployments: world.deployments,
    isTurn: () => Promise.resolve(isTurn),
  });
  const mgrs = Array.from({ length: spec.mgr.count }, (_, index) => daemonLetters(index));
  const crash = { secret: names.crashKeyring, entity: "client.crash", caps: crashCaps };
  const exporter = {
    secret: names.exporterKeyring,
    entity: "client.ceph-exporter",
    caps: exporterCaps,
  };
  return [
    ...mgrs.map((id) => ({
      secret: names.mgrKeyring(id),
      entity: `mgr.${id}`,
      caps: mgrType.caps,
      rotation: rotationOf("mgr", turns.mgrs && !world.unmanaged.has(`mgr.${id}`)),
    })),
    ...(spec.crashCollector.disable
      ? []
      : [{ ...crash, rotation: rotationOf("crashCollector", turns.agents) }]),
    ...(wantsExporters(world, versions.image)
      ? [{ ...exporter, rotation: rotationOf("cephExporter", turns.agents) }]
      : []),
  ];
}

/** `unknown`: Secrets that lack their key while Ceph does not answer. */
function outcomeOf(madeByOthers: readonly string[], unknown: readonly string[]): Outcome {
  if (madeByOthers.length > 0)
    return waiting(
      "StartingMgrs",
      explainKeys({ type: "madeByOthers", secrets: madeByOthers }),
      recheck.change,
    );
  return unknown.length === 0
    ? done
    : waiting("CephUnreachable", explainKeys({ type: "lost", secrets: unknown }), recheck.settling);
}

interface WantedKey extends CurrentKey {
  /** Ceph answers and does not have the key. */
  readonly isMissing: boolean;
  /** The operator has just created it because no Secret contains one. */
  readonly isNew?: boolean;
}

/**
 * Writes the Secret of a key. False if another client has just created that Secret with a different
 * key: then the other client's key counts.
 */
async function writeSecret(
  world: World,
  act: Act,
  {
    secret,
    entry,
    record,
    isMissing,
    isNew = false,
  }: WantedKey & { readonly secret: string; readonly entry: KeyringEntry },
): Promise<boolean> {
  const { context } = world;
  const { apply } = act;
  const wanted = keyringSecret(context, secret, [entry], record);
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
    rotation,
  }: WantedKeyring & { readonly type: CephxKeyType },
): Promise<WantedKey | undefined> {
  const place = { namespace: world.context.namespace, name: secretName };
  const secret = await act.kube.get(Secret, place);
  const kept = keyIn(secret, entity);
  const record = recordFor(secretName, secret, { ...rotation, inStatus: undefined });
  const fresh = () => ({
    key: makeCephxKey({ type, random: act.random, nowSeconds: Math.floor(world.now / 1000) }),
    record: firstRecord(rotation.rotation),
  });
  if (world.ceph === undefined) {
    if (kept !== undefined) return { key: kept, record, isMissing: false };
    // the mons were created with this key, but the operator could not write its Secret
    const made = await monsKey(world, act, entity);
    if (made !== undefined) return { key: made, record, isMissing: false };
    // before the first mon, no Ceph exists that could have a different key
    return world.deployments.some((d) => appOf(d) === apps.mon)
      ? undefined
      : { ...fresh(), isMissing: false };
  }
  const known = await authGet(act.ceph, entity);
  if (known === undefined)
    return kept === undefined
      ? { ...fresh(), isMissing: true, isNew: secret === undefined }
      : { key: kept, record, isMissing: true };
  if (!sameCaps(known.caps, caps)) await authCaps(act.ceph, entity, caps);
  return { ...(await currentKey(act, known, place, rotation)), isMissing: false };
}

/** A daemon's key in the keyring from which mons create their stores. */
async function monsKey(
  { context: { namespace } }: World,
  { kube }: Act,
  entity: string,
): Promise<string | undefined> {
  return keyIn(await kube.get(Secret, { namespace, name: names.monsKeyring }), entity);
}

function sameCaps(
  left: Readonly<Record<string, string>>,
  right: Readonly<Record<string, string>>,
): boolean {
  const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...keys].every((key) => left[key] === right[key]);
}
