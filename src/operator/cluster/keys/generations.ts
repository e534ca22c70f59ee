import { cephxKeyType } from "../../ceph/cephx-key.ts";
import { authGet } from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import { daemonLetters } from "../../ceph/daemon-letters.ts";
import type { ClusterIdentity } from "../../daemons/identity.ts";
import { explainStrongerType } from "../../daemons/keys/explain.ts";
import { generationOf, type KeyRecord } from "../../daemons/keys/key-record.ts";
import { keySupport, type RotationObstacle } from "../../daemons/keys/key-rotation.ts";
import {
  keepsStrongerType,
  type Rotatable,
  recordFirstKey,
  rotateUserKey,
} from "../../daemons/keys/rotate-user-key.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import type { Act } from "../for-steps/act.ts";
import type { KeyStatus } from "../for-steps/key-status.ts";
import { apps, names } from "../for-steps/names.ts";
import { done, notYet, type StepResult, waiting } from "../for-steps/outcome.ts";
import type { Versions } from "../for-steps/versions.ts";
import type { World } from "../for-steps/world.ts";
import { explainRotation } from "./explain.ts";
import { peerUser } from "./old-keys.ts";
import type { Keyrings } from "./step.ts";
import { managedOf, recordOfOsd } from "./turns.ts";

/**
 * Reports the generation of each group of daemons. The step is done once all have the requested
 * one, or if Ceph cannot rotate keys.
 */
export function checkGenerations(
  world: World,
  {
    identity,
    keyrings,
    versions,
  }: {
    identity: ClusterIdentity | undefined;
    keyrings: Keyrings | undefined;
    versions: Versions | undefined;
  },
): StepResult<KeyStatus> {
  const { security, mgr } = world.context.spec;
  const { isRotated, generation } = security.cephx.daemon;
  if (!isRotated) return { outcome: done };
  if (identity === undefined || keyrings === undefined) return { outcome: notYet };
  const inSecrets = (...secrets: string[]) =>
    secrets.filter((name) => keyrings.has(name)).map((name) => keyrings.get(name));
  const groups = Object.entries({
    admin: [identity.adminRecord],
    mon: [identity.monRecord],
    mgr: inSecrets(
      ...Array.from({ length: mgr.count }, (_, index) => names.mgrKeyring(daemonLetters(index))),
    ),
    osd: managedOf(world, apps.osd).map(recordOfOsd),
    crashCollector: inSecrets(names.crashKeyring),
    cephExporter: inSecrets(names.exporterKeyring),
  }).filter(([, records]) => records.length > 0);
  const found = Object.fromEntries(
    groups.map(([group, records]) => [group, statusOf(oldest(records))]),
  );
  const left = groups
    .filter(
      ([group]) =>
        group !== "mon" || versions?.rotation === undefined || versions.rotation.type !== undefined,
    )
    .map(([group, records]) => ({
      group,
      keys: records.filter((each) => generationOf(each) < generation).length,
    }))
    .filter(({ keys }) => keys > 0);
  if (left.length === 0) return { outcome: done, found };
  const support = keySupport(versions?.plan, world.ceph?.versions);
  if ("obstacle" in support)
    return {
      outcome: done,
      found,
      findings: [asRemark(explainRotation({ type: "held", field: "daemon", ...support }))],
    };
  return {
    outcome: waiting("RotatingKeys", explainRotation({ type: "left", generation, left })),
    found,
  };
}

const oldest = (records: readonly (KeyRecord | undefined)[]) =>
  records.reduce((a, b) => (generationOf(b) < generationOf(a) ? b : a));

function statusOf(record: KeyRecord | undefined): NonNullable<KeyStatus["admin"]> {
  return {
    keyGeneration: generationOf(record),
    ...(record?.keyCephVersion !== undefined && { keyCephVersion: record.keyCephVersion }),
  };
}

/**
 * Rotates the key with which the RBD mirrors of other clusters reach this one. The pools that are
 * mirrored write it into their tokens.
 */
export async function rotatePeerKey(
  world: World,
  { ceph }: Act,
  { versions }: { versions: Versions | undefined },
): Promise<StepResult<KeyStatus>> {
  const settings = world.context.spec.security.cephx.rbdMirrorPeer;
  if (!settings.isRotated || world.ceph === undefined) return { outcome: done };
  const known = await authGet(ceph, peerUser);
  if (known === undefined) {
    await recordFirstKey(ceph, peerUser, settings);
    return { outcome: done };
  }
  const prepare = async (): Promise<Rotatable<RotationObstacle>> => {
    const support = keySupport(versions?.plan, world.ceph?.versions);
    if ("obstacle" in support) return support;
    // the version of the peers is unknown, so the type changes only on request
    const wanted = settings.type ?? cephxKeyType(known.key) ?? "aes";
    if (wanted !== "aes" && !support.hasTypes) return { obstacle: "tooOld" };
    return { type: await allowKeyType(ceph, wanted), cephVersion: support.cephVersion };
  };
  const { key, record, obstacle } = await rotateUserKey(ceph, known, {
    settings,
    inStatus: world.cluster.status?.cephx?.rbdMirrorPeer,
    prepare,
  });
  const remarks: string[] = [];
  if (obstacle !== undefined)
    remarks.push(explainRotation({ type: "held", field: "rbdMirrorPeer", obstacle }));
  if (keepsStrongerType(settings, generationOf(record), key))
    remarks.push(explainStrongerType("security.cephx.rbdMirrorPeer", generationOf(record)));
  return {
    outcome: done,
    found: { rbdMirrorPeer: { ...statusOf(record), keyType: cephxKeyType(key) ?? "" } },
    findings: remarks.map(asRemark),
  };
}
