import { applicationOf, type CephBlockPool, poolNameOf, tokenSecretOf } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { poolMirroringProblems } from "../../api/ceph-block-pool/problems.ts";
import { CephBlockPoolRadosNamespace, placeOf } from "../../api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import { isErasureCoded } from "../../api/shared/pool-spec.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { authGet, authGetOrCreate } from "../../ceph/commands/auth.ts";
import { allowKeyType } from "../../ceph/commands/ciphers.ts";
import { omapKeys } from "../../ceph/commands/object.ts";
import {
  type MirrorInfo,
  mirroredNamespaces,
  mirrorInfo,
  removeMirrorPeer,
  removePeerAccess,
  setMirrorMode,
} from "../../ceph/commands/rbd-mirror.ts";
import { ownerReference } from "../../daemons/pod/metadata.ts";
import { Secret } from "../../kube/index.ts";
import { tokenSecret } from "../../pools/mirroring/build.ts";
import { explainMirroring } from "../../pools/mirroring/explain.ts";
import { ensurePeer, peerOfToken } from "../../pools/mirroring/peers.ts";
import {
  chosenImages,
  ensureSchedules,
  mirroringRefused,
  mirroringWaits,
  scheduleAndReport,
  withRefusals,
} from "../../pools/mirroring/place.ts";
import { deleteTokenSecret, ownAddress, ownTokenSecret, readPeerSecret } from "../../pools/mirroring/tokens.ts";
import { blocked, done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { sayProblems } from "../../reconcile/say-problems.ts";
import type { StepResult } from "../../reconcile/steps.ts";

type World = ChildWorld<CephBlockPool>;

/** The user with which the daemons of all peers read from this cluster; librbd creates the same one. */
const peerUser = "rbd-mirror-peer";

const placeOfPool = ({ object }: World) => ({ pool: poolNameOf(object), namespace: "" });

/** Enables or disables the mirroring of a pool that exists. Finds the fields of the status. Asks Ceph nothing about a pool without mirroring. */
export function ensureMirroring(world: World, act: Act): Promise<StepResult<MirrorStatus>> {
  const { object } = world;
  return withRefusals(async () => {
    if (object.spec.mirroring?.enabled !== true) return { outcome: await disable(world, act) };
    if (isErasureCoded(object.spec) || applicationOf(object) !== "rbd")
      return { outcome: done, remarks: [explainMirroring({ type: "notForImages", pool: poolNameOf(object) })] };
    // the daemons' own objects in the pool would block its deletion
    if (object.metadata.deletionTimestamp !== undefined && !(await hasImages(world, act))) return { outcome: await disable(world, act) };
    // these stop only mirroring, not the rest of the pool
    const problems = poolMirroringProblems(object);
    return problems.length > 0 ? { outcome: blocked("InvalidSpec", sayProblems(problems)) } : enable(world, act);
  });
}

async function enable(world: World, act: Act): Promise<StepResult<MirrorStatus>> {
  const { mirroring, statusCheck } = world.object.spec;
  const { mode = "image", peers, snapshotSchedules } = mirroring ?? {};
  const place = placeOfPool(world);
  await ensureToken(world, act);

  let info = await mirrorInfo(act.ceph, place);
  const isHandedOver = mode === "init-only" && (await hasMirroredDefaultNamespace(world, act));
  if (isHandedOver ? info.mode === "disabled" : info.mode !== mode) {
    const refusal = mode === "init-only" ? (chosenImages(place, info) ?? withoutInitOnly(info)) : undefined;
    if (refusal !== undefined) return { outcome: refusal };
    await setMirrorMode(act.ceph, place, mode);
    info = await mirrorInfo(act.ceph, place);
  }

  const parts: StepOutcome<string>[] = [];
  for (const name of peers?.secretNames ?? []) {
    const secret = await readPeerSecret(world, act, name, ["client_id"]);
    parts.push("token" in secret ? await ensurePeer(world, act, { ...place, peers: info.peers }, secret) : secret);
    if ("token" in secret && parts.at(-1) === done && peerOfToken(info.peers, secret.fields) === undefined)
      info = await mirrorInfo(act.ceph, place);
  }

  const rest = await scheduleAndReport(world, act, { place, info, schedules: isHandedOver ? undefined : snapshotSchedules, statusCheck });
  return { ...rest, parts: [...parts, rest.outcome], remarks: isHandedOver ? [] : (rest.remarks ?? []) };
}

const withoutInitOnly = ({ remote_namespace }: MirrorInfo) =>
  remote_namespace === null ? mirroringRefused({ type: "needsCeph20", field: "mirroring.mode init-only" }) : undefined;

/** Whether a CephBlockPoolRadosNamespace sets the mode and the schedules of the pool's own images. */
async function hasMirroredDefaultNamespace({ object, namespace }: World, { kube }: Act): Promise<boolean> {
  return (await kube.list(CephBlockPoolRadosNamespace, { namespace })).some(
    (each) => each.spec.mirroring !== undefined && placeOf(each).pool === poolNameOf(object) && placeOf(each).namespace === "",
  );
}

/** The token follows the key and the mons. It is valid for all pools, so the CephCluster gets it too, under Rook's name. */
async function ensureToken(world: World, act: Act): Promise<void> {
  const { object, namespace, owner } = world;
  const entity = `client.${peerUser}`;
  const type = world.cluster.spec.security?.cephx?.rbdMirrorPeer?.keyType;
  const caps = { mon: "profile rbd-mirror-peer", osd: "profile rbd" };
  const { key } =
    (await authGet(act.ceph, entity)) ?? (await authGetOrCreate(act.ceph, entity, caps, type && (await allowKeyType(act.ceph, type))));
  const fields = { ...(await ownAddress(world, act)), client_id: peerUser, key, namespace };
  await act.apply(Secret, tokenSecret({ namespace, name: tokenSecretOf(object), owner }, fields, { pool: poolNameOf(object) }));
  const ofCluster = { ...ownerReference(world.cluster), controller: true, blockOwnerDeletion: true };
  await act.apply(
    Secret,
    tokenSecret({ namespace, name: `cluster-peer-token-${ofCluster.name}`, owner: ofCluster }, fields, { cluster: ofCluster.name }),
  );
}

/** Whether the pool lists images, or RADOS namespaces that may contain some. */
async function hasImages({ object }: World, { ceph }: Act): Promise<boolean> {
  const lists = [await omapKeys(ceph, poolNameOf(object), "rbd_directory"), await omapKeys(ceph, poolNameOf(object), "rbd_namespace")];
  return lists.some((keys) => keys?.some((key) => key.startsWith("name_")));
}

/** Changes nothing while that would stop the mirroring of a RADOS namespace or of an image that a user has chosen. */
async function disable(world: World, act: Act): Promise<StepOutcome<string>> {
  const { ceph } = act;
  const secret = await ownTokenSecret(world, act, tokenSecretOf(world.object));
  if (secret === undefined) return done;
  const place = placeOfPool(world);
  const info = await mirrorInfo(ceph, place);
  if (info.mode !== "disabled") {
    const names = await mirroredNamespaces(ceph, place.pool);
    const refusal = names.length > 0 ? mirroringRefused({ type: "namespaces", pool: place.pool, names }) : chosenImages(place, info);
    if (refusal !== undefined) return refusal;
    if (!world.ceph.status.mgrmap.available) return mirroringWaits({ type: "noMgr" });
    await ensureSchedules(ceph, place, []);
    for (const { uuid } of info.peers) await removeMirrorPeer(ceph, place.pool, uuid);
    await setMirrorMode(ceph, place, "disabled");
  }
  await deleteTokenSecret(act, secret);
  return done;
}

/** Removes the peers of a pool that is about to be deleted: the mons would keep their keys. The peers keep their copies. */
export async function forgetPeers(world: World, act: Act, poolId: number): Promise<void> {
  if ((await ownTokenSecret(world, act, tokenSecretOf(world.object))) === undefined) return;
  const place = placeOfPool(world);
  // a pool that no OSD serves can still be deleted
  await withRefusals(async () => {
    for (const { uuid } of (await mirrorInfo(act.ceph, place)).peers)
      await removeMirrorPeer(act.ceph, place.pool, uuid).catch((error: unknown) => {
        if (!isCephError(error, "EAGAIN")) throw error;
        return removePeerAccess(act.ceph, poolId, uuid);
      });
    return { outcome: done };
  });
}
