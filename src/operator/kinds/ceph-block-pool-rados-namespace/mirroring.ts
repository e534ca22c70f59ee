import { isOwnedBy, Secret } from "../../../library/kube/index.ts";
import {
  CephBlockPool,
  poolNameOf,
  tokenSecretOf,
} from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { namespaceMirroringProblems } from "../../api/ceph-block-pool-rados-namespace/problems.ts";
import {
  CephBlockPoolRadosNamespace,
  implicitName,
  placeOf,
} from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import { omapKeys } from "../../ceph/commands/object.ts";
import {
  endMirrorMode,
  type MirrorInfo,
  mirrorInfo,
  setMirrorMode,
  setRemoteNamespace,
} from "../../ceph/commands/rbd-mirror.ts";
import {
  askToEndMirroring,
  canSchedule,
  ensureSchedules,
  mirroringRefused,
  mirroringWaits,
  scheduleAndReport,
  withRefusals,
} from "../../pools/mirroring/place.ts";
import { olderOf } from "../../reconciler/older-of.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { sayProblems } from "../../reconciler/status/say-problems.ts";
import { explainNamespace } from "./explain.ts";
import { thingOf, type World } from "./observe.ts";
import type { NamespaceReason } from "./reasons.ts";

const poolOf = async ({ object, namespace }: World, { kube }: Act) =>
  (await kube.list(CephBlockPool, { namespace })).find(
    (each) => poolNameOf(each) === placeOf(object).pool,
  );

/**
 * Enables or disables the mirroring of a namespace that exists. Finds the fields of the status. Of
 * several objects with one namespace, the oldest one with `mirroring` decides. Asks Ceph nothing
 * unless the object or its pool is mirrored.
 */
export function ensureMirroring(
  world: World,
  act: Act,
): Promise<StepResult<MirrorStatus, NamespaceReason>> {
  const { object, namespace } = world;
  return withRefusals(async () => {
    const mirrored = (await act.kube.list(CephBlockPoolRadosNamespace, { namespace })).filter(
      ({ spec }) => spec.mirroring !== undefined,
    );
    if (object.spec.mirroring === undefined) {
      const isShared = mirrored.some((other) => thingOf(other) === thingOf(object));
      return { outcome: isShared ? done : await stopMirroring(world, act) };
    }
    const older = olderOf(object, mirrored, thingOf)?.metadata.name;
    if (older !== undefined)
      return {
        outcome: done,
        findings: [asRemark(explainNamespace(placeOf(object), { type: "mirroredByOther", older }))],
      };
    // these stop only mirroring, not the rest of the namespace
    const problems = namespaceMirroringProblems(object);
    return problems.length > 0
      ? { outcome: blocked("InvalidSpec", sayProblems(problems)) }
      : enable(world, act);
  });
}

async function enable(world: World, act: Act): Promise<StepResult<MirrorStatus, NamespaceReason>> {
  const { ceph } = act;
  const pool = await poolOf(world, act);
  const place = placeOf(world.object);
  const {
    mode: given,
    remoteNamespace = place.namespace,
    snapshotSchedules: schedules,
  } = world.object.spec.mirroring ?? {};
  const mode = given || "image";
  const remote = remoteNamespace === implicitName ? "" : remoteNamespace;
  const { enabled, mode: poolMode } = pool?.spec.mirroring ?? {};
  if (place.namespace === "" && enabled === true && poolMode !== "init-only")
    return { outcome: mirroringRefused({ type: "poolMirrorsItself", pool: place.pool }) };

  let info = await mirrorInfo(ceph, place);
  const isElsewhere = (info.remote_namespace ?? place.namespace) !== remote;
  if (info.mode !== mode || isElsewhere) {
    const fact = { type: "poolNotMirrored", pool: place.pool } as const;
    if ((await mirrorInfo(ceph, { ...place, namespace: "" })).mode === "disabled")
      return {
        outcome: enabled === true ? mirroringWaits(fact, recheck.slowWork) : mirroringRefused(fact),
      };
    const refusal = isElsewhere ? await moveRemote(world, act, info, remote) : undefined;
    if (refusal !== undefined) return { outcome: refusal };
    await setMirrorMode(ceph, place, mode);
    info = await mirrorInfo(ceph, place);
  }
  return scheduleAndReport(world, act, {
    place,
    info,
    schedules,
    statusCheck: pool?.spec.statusCheck,
  });
}

/**
 * Ceph changes the remote namespace only while nothing is mirrored. Returns the outcome if that is
 * not possible.
 */
async function moveRemote(
  { object }: World,
  act: Act,
  info: MirrorInfo,
  remote: string,
): Promise<StepOutcome<NamespaceReason> | undefined> {
  const place = placeOf(object);
  if (info.remote_namespace === null)
    return mirroringRefused({ type: "needsCeph20", field: "mirroring.remoteNamespace" });
  const off = place.namespace === "" ? "init-only" : "disabled";
  if (info.mode !== off) {
    const request = { yes: "the spec names another remoteNamespace" };
    const permit = await askToEndMirroring(
      act,
      { place, info },
      { request, ownership: { yes: "this object mirrors it" } },
    );
    if (permit.state !== "permitted") return permit;
    await endMirrorMode(permit, place, off);
  }
  await setRemoteNamespace(act.ceph, place, remote);
  return undefined;
}

/**
 * Disables the mirroring of a namespace whose pool the operator mirrors, unless it has mirrored
 * images. That of the default namespace is the pool's.
 */
export async function stopMirroring(world: World, act: Act): Promise<StepOutcome<NamespaceReason>> {
  const { ceph, kube } = act;
  const place = placeOf(world.object);
  const pool = await poolOf(world, act);
  const token =
    pool && (await kube.get(Secret, { namespace: world.namespace, name: tokenSecretOf(pool) }));
  if (place.namespace === "" || !isOwnedBy(token, pool?.metadata.uid)) return done;
  // this read starts no process
  if (
    (await omapKeys(ceph, place.pool, "rbd_mirroring", place.namespace))?.includes(
      "mirror_mode",
    ) !== true
  )
    return done;
  const info = await mirrorInfo(ceph, place);
  const request = { yes: "no object asks for it any more" };
  const permit = await askToEndMirroring(
    act,
    { place, info },
    { request, ownership: { yes: "the operator mirrors its pool" } },
  );
  if (permit.state !== "permitted") return permit;
  if (!world.ceph.status.mgrmap.available) return mirroringWaits({ type: "noMgr" });
  if (canSchedule(place, info)) await ensureSchedules(ceph, place, []);
  await endMirrorMode(permit, place, "disabled");
  return done;
}
