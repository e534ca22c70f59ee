import {
  applicationOf,
  type CephBlockPool,
  poolNameOf,
  tokenSecretOf,
} from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { poolMirroringProblems } from "../../api/ceph-block-pool/problems.ts";
import {
  CephBlockPoolRadosNamespace,
  placeOf,
} from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import { isErasureCoded } from "../../api/shared/pool-spec.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { authGet, authGetOrCreate } from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import { omapKeys } from "../../ceph/commands/object.ts";
import {
  endMirrorMode,
  type MirrorMode,
  mirroredNamespaces,
  mirrorInfo,
  removeMirrorPeer,
  removePeerAccess,
  setMirrorMode,
} from "../../ceph/commands/rbd-mirror.ts";
import type { Permit } from "../../ceph/permit.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";
import { explainMirroring } from "../../pools/mirroring/explain.ts";
import { ensurePeer, peerOfToken } from "../../pools/mirroring/peers.ts";
import {
  askToEndMirroring,
  ensureSchedules,
  type Mirrored,
  mirroringRefused,
  mirroringWaits,
  scheduleAndReport,
  withRefusals,
} from "../../pools/mirroring/place.ts";
import {
  deleteTokenSecret,
  handOutToken,
  ownAddress,
  ownsMirroring,
  ownTokenSecret,
  readPeerSecret,
} from "../../pools/mirroring/tokens.ts";
import { asRemark, withSeverity } from "../../reconciler/pass/findings.ts";
import { blocked, done, type StepOutcome } from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { sayProblems } from "../../reconciler/status/say-problems.ts";
import type { BlockPoolReason } from "./reasons.ts";

type World = ChildWorld<CephBlockPool>;

/**
 * The user with which the daemons of all peers read from this cluster; librbd creates the same one.
 */
const peerUser = "rbd-mirror-peer";

const placeOfPool = ({ object }: World) => ({ pool: poolNameOf(object), namespace: "" });

/**
 * Enables or disables the mirroring of a pool that exists. Finds the fields of the status. Asks
 * Ceph nothing about a pool without mirroring.
 */
export function ensureMirroring(
  world: World,
  act: Act,
): Promise<StepResult<MirrorStatus, BlockPoolReason>> {
  const { object } = world;
  return withRefusals(async () => {
    if (object.spec.mirroring?.enabled !== true) return { outcome: await disable(world, act) };
    if (isErasureCoded(object.spec) || applicationOf(object) !== "rbd")
      return {
        outcome: done,
        findings: [asRemark(explainMirroring({ type: "notForImages", pool: poolNameOf(object) }))],
      };
    // the daemons' own objects in the pool would block its deletion
    if (object.metadata.deletionTimestamp !== undefined && !(await hasImages(world, act)))
      return { outcome: await disable(world, act) };
    // these stop only mirroring, not the rest of the pool
    const problems = poolMirroringProblems(object);
    return problems.length > 0
      ? { outcome: blocked("InvalidSpec", sayProblems(problems)) }
      : enable(world, act);
  });
}

async function enable(world: World, act: Act): Promise<StepResult<MirrorStatus, BlockPoolReason>> {
  const { mirroring, statusCheck } = world.object.spec;
  const { mode = "image", peers, snapshotSchedules } = mirroring ?? {};
  const place = placeOfPool(world);
  const token = await ensureToken(world, act);
  if (token.outcome.state !== "done") return token;

  let info = await mirrorInfo(act.ceph, place);
  const isHandedOver = mode === "init-only" && (await hasMirroredDefaultNamespace(world, act));
  if (isHandedOver ? info.mode === "disabled" : info.mode !== mode) {
    const outcome = await changeMode(act, { place, info }, mode);
    if (outcome.state !== "done") return { outcome };
    info = await mirrorInfo(act.ceph, place);
  }

  const parts: StepOutcome<BlockPoolReason>[] = [];
  for (const name of peers?.secretNames ?? []) {
    const secret = await readPeerSecret(world, act, name, ["client_id"]);
    parts.push(
      "token" in secret
        ? await ensurePeer(world, act, { ...place, peers: info.peers }, secret)
        : secret,
    );
    if (
      "token" in secret &&
      parts.at(-1) === done &&
      peerOfToken(info.peers, secret.fields) === undefined
    )
      info = await mirrorInfo(act.ceph, place);
  }

  const rest = await scheduleAndReport(world, act, {
    place,
    info,
    schedules: isHandedOver ? undefined : snapshotSchedules,
    statusCheck,
  });
  return {
    ...rest,
    parts: [...parts, rest.outcome],
    findings: [
      ...(token.findings ?? []),
      ...(isHandedOver ? withSeverity(rest.findings, "warning") : (rest.findings ?? [])),
    ],
  };
}

async function changeMode(
  act: Act,
  found: Pick<Mirrored, "place" | "info">,
  mode: Exclude<MirrorMode, "disabled">,
): Promise<StepOutcome<BlockPoolReason>> {
  if (mode !== "init-only") return setMirrorMode(act.ceph, found.place, mode).then(() => done);
  if (found.info.remote_namespace === null)
    return mirroringRefused({ type: "needsCeph20", field: "mirroring.mode init-only" });
  const evidence = {
    request: { yes: "its mirroring.mode is init-only" },
    ownership: { yes: "this CephBlockPool mirrors it" },
  };
  const permit = await askToEndMirroring(act, found, evidence);
  return permit.state === "permitted"
    ? endMirrorMode(permit, found.place, mode).then(() => done)
    : permit;
}

/**
 * Whether a CephBlockPoolRadosNamespace sets the mode and the schedules of the pool's own images.
 */
async function hasMirroredDefaultNamespace(
  { object, namespace }: World,
  { kube }: Act,
): Promise<boolean> {
  return (await kube.list(CephBlockPoolRadosNamespace, { namespace })).some(
    (each) =>
      each.spec.mirroring !== undefined &&
      placeOf(each).pool === poolNameOf(object) &&
      placeOf(each).namespace === "",
  );
}

/**
 * The token follows the key and the mons. It is valid for all pools, so the CephCluster gets it
 * too, under Rook's name.
 */
async function ensureToken(world: World, act: Act): Promise<StepResult<never, BlockPoolReason>> {
  const { object, namespace } = world;
  const entity = `client.${peerUser}`;
  const type = world.cluster.spec.security?.cephx?.rbdMirrorPeer?.keyType;
  const caps = { mon: "profile rbd-mirror-peer", osd: "profile rbd" };
  const { key } =
    (await authGet(act.ceph, entity)) ??
    (await authGetOrCreate(act.ceph, entity, caps, type && (await allowKeyType(act.ceph, type))));
  const fields = { ...(await ownAddress(world, act)), client_id: peerUser, key, namespace };
  const outcome = await handOutToken(world, act, tokenSecretOf(object), {
    fields,
    more: { pool: poolNameOf(object) },
  });
  if (outcome.state !== "done") return { outcome };
  const owner = { ...ownerReference(world.cluster), controller: true };
  const copy = await handOutToken({ ...world, owner }, act, `cluster-peer-token-${owner.name}`, {
    fields,
    more: { cluster: owner.name },
  });
  // the pool is mirrored without the copy
  return { outcome, findings: copy.state === "blocked" ? [asRemark(copy.message)] : [] };
}

/** Whether the pool lists images, or RADOS namespaces that may contain some. */
async function hasImages({ object }: World, { ceph }: Act): Promise<boolean> {
  const lists = [
    await omapKeys(ceph, poolNameOf(object), "rbd_directory"),
    await omapKeys(ceph, poolNameOf(object), "rbd_namespace"),
  ];
  return lists.some((keys) => keys?.some((key) => key.startsWith("name_")));
}

/** Changes nothing while that would stop the mirroring of a RADOS namespace or of an image. */
async function disable(world: World, act: Act): Promise<StepOutcome<BlockPoolReason>> {
  const { ceph } = act;
  const secret = await ownTokenSecret(world, act, tokenSecretOf(world.object));
  if (secret === undefined) return done;
  const place = placeOfPool(world);
  const info = await mirrorInfo(ceph, place);
  if (info.mode !== "disabled") {
    const dependents = async () => {
      const names = await mirroredNamespaces(ceph, place.pool);
      return names.length === 0
        ? []
        : [{ what: "mirrored RADOS namespaces", count: names.length, names }];
    };
    const request = { yes: "its CephBlockPool no longer asks for it" };
    const permit = await askToEndMirroring(
      act,
      { place, info },
      { request, ownership: await ownsMirroring(world, act, secret), dependents },
    );
    if (permit.state !== "permitted") return permit;
    if (!world.ceph.status.mgrmap.available) return mirroringWaits({ type: "noMgr" });
    await ensureSchedules(ceph, place, []);
    for (const { uuid } of info.peers) await removeMirrorPeer(permit, place.pool, uuid);
    await endMirrorMode(permit, place, "disabled");
  }
  await deleteTokenSecret(act, secret);
  return done;
}

/**
 * Removes the peers of a pool that is about to be deleted: the mons would keep their keys. The
 * peers keep their copies.
 */
export async function forgetPeers(
  world: World,
  act: Act,
  permit: Permit,
  poolId: number,
): Promise<void> {
  if ((await ownTokenSecret(world, act, tokenSecretOf(world.object))) === undefined) return;
  const place = placeOfPool(world);
  // a pool that no OSD serves can still be deleted
  await withRefusals(async () => {
    for (const { uuid } of (await mirrorInfo(act.ceph, place)).peers)
      await removeMirrorPeer(permit, place.pool, uuid).catch((error: unknown) => {
        if (!isCephError(error, "EAGAIN")) throw error;
        return removePeerAccess(permit, poolId, uuid);
      });
    return { outcome: done };
  });
}
