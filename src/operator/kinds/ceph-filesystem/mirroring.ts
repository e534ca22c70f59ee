import { hasPredecessor, type Secret, type Stored } from "../../../library/kube/index.ts";
import { type CephFilesystem, nameOf, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import {
  mirroringProblems,
  type WantedSnapshots,
  wantedSnapshots,
} from "../../api/ceph-filesystem/snapshot-schedules.ts";
import { isForced } from "../../api/shared/force-deletion.ts";
import { statusCheckOf } from "../../api/shared/mirror-settings.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import { type CephError, type CephErrorCode, isCephError } from "../../ceph/ceph-error.ts";
import { authGet, authGetOrCreate, authRemove } from "../../ceph/commands/auth.ts";
import { type Filesystem, isServed } from "../../ceph/commands/fs.ts";
import {
  addFsPeer,
  changeRetention,
  changeSnapSchedule,
  disableFsMirror,
  enableFsMirror,
  fsMirrorDaemons,
  fsPeerAccess,
  fsPeers,
  removeFsPeer,
  removeFsPeerAccess,
  type SnapSchedule,
  setFsPeerAccess,
  snapSchedules,
} from "../../ceph/commands/fs-mirror.ts";
import { osdUse } from "../../ceph/commands/osd.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { failureOf } from "../../ceph/or-undefined.ts";
import type { Permit } from "../../ceph/permit.ts";
import { applier } from "../../daemons/names.ts";
import { explainMirroring } from "../../pools/mirroring/explain.ts";
import { mirroringRefused, mirroringWaits, withRefusals } from "../../pools/mirroring/place.ts";
import {
  deleteTokenSecret,
  handOutToken,
  outdatedToken,
  ownAddress,
  ownsMirroring,
  ownTokenSecret,
  readPeerSecret,
  tokenLabel,
  tryImport,
  unusableSecret,
} from "../../pools/mirroring/tokens.ts";
import { ensureMgrModule } from "../../reconciler/child-daemons/ensure-mgr-module.ts";
import { gate, nothing } from "../../reconciler/deletion/gate.ts";
import { asRemark, type Finding } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  doneUntil,
  notYet,
  type StepOutcome,
  unsure,
} from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { sayProblems } from "../../reconciler/status/say-problems.ts";
import type { World } from "./observe.ts";
import { keepsNoSnapshot, otherRetention, planRetention, planSchedules } from "./plan-snapshots.ts";
import type { FilesystemReason } from "./reasons.ts";

/**
 * The user with which a peer writes to the file system. Ceph cannot remove a peer whose user has a
 * further dot.
 */
const peerUserOf = (object: CephFilesystem) =>
  `client.fs-mirror-peer-${nameOf(object).replaceAll(".", "_")}`;

/**
 * Enables or disables mirroring. Finds the fields of the status. Asks Ceph nothing about a file
 * system without mirroring.
 */
export function ensureMirroring(
  world: World,
  act: Act,
  filesystem: Filesystem,
): Promise<StepResult<MirrorStatus, FilesystemReason>> {
  const { object } = world;
  return withRefusals(async () => {
    if (object.spec.mirroring?.enabled !== true)
      return { outcome: await endMirroring(world, act, filesystem) };
    // these stop only mirroring, not the rest of the file system
    const problems = mirroringProblems(object);
    if (problems.length > 0) return { outcome: blocked("InvalidSpec", sayProblems(problems)) };
    const token = await ensureToken(world, act);
    const obstacle = token.state === "done" ? await ensureModules(world, act) : token;
    // the mgr mounts the file system
    if (obstacle !== undefined || !isServed(filesystem.mdsmap))
      return { outcome: obstacle ?? notYet };
    if (filesystem.mirror_info === undefined) {
      await enableFsMirror(act.ceph, nameOf(object));
      return { outcome: mirroringWaits({ type: "justEnabled" }) };
    }
    const snapshots = await ensureSnapshots(world, act);
    const parts = [snapshots.outcome];
    for (const name of object.spec.mirroring.peers?.secretNames ?? [])
      parts.push(await ensurePeer(world, act, name));
    const { isOn, everyMs } = statusCheckOf(object.spec.statusCheck);
    // while the mgr waits for a silent peer, its module answers nothing else
    const isAsked = isOn && parts.every(({ state }) => state !== "waiting");
    const outcome = everyMs === undefined ? done : doneUntil<never>(everyMs);
    const found = isAsked
      ? { mirroringStatus: await daemonsStatus(world, act), ...snapshots.found }
      : undefined;
    return { outcome, parts: [...parts, outcome], found, findings: snapshots.findings };
  });
}

/** Ends the mirroring that the spec no longer asks for, if the operator has enabled it. */
async function endMirroring(
  world: World,
  act: Act,
  filesystem: Filesystem,
): Promise<StepOutcome<never>> {
  const token = await ownTokenSecret(world, act, names.token(world.name));
  if (token === undefined) return done;
  // Rook goes on mirroring after `mirroring` is removed from the spec, and a take-over must not
  // stop that
  const isRooks =
    hasPredecessor(token, applier) && token.metadata.labels?.[tokenLabel] === undefined;
  const permit = await gate(act, {
    what: `end the mirroring of file system ${world.name}`,
    request:
      isRooks && !world.object.spec.mirroring
        ? { no: "Rook has enabled it", wayOut: "set mirroring.enabled to false" }
        : { yes: "its CephFilesystem no longer asks for it" },
    ownership: await ownsMirroring(world, act, token),
    contents: nothing,
  });
  if (permit.state === "permitted")
    await disableMirroring(world, act, permit, { filesystem, token });
  return done;
}

/** Undefined once the mgr runs the modules. */
async function ensureModules(
  world: World,
  act: Act,
): Promise<StepOutcome<FilesystemReason> | undefined> {
  const outcomes: StepOutcome<FilesystemReason>[] = [];
  for (const module of wantedSnapshots(world.object).length === 0
    ? ["mirroring"]
    : ["mirroring", "snap_schedule"]) {
    const found = await ensureMgrModule(world, act, module);
    if (found.state === "refused")
      return mirroringRefused({ type: "module", module, why: found.why });
    if (found.state === "starting")
      outcomes.push(unsure(mirroringWaits({ type: "module", module, why: undefined })));
  }
  return outcomes[0];
}

/** The token follows the key and the mons. */
async function ensureToken(world: World, act: Act): Promise<StepOutcome<FilesystemReason>> {
  const { name } = world;
  const address = await ownAddress(world, act);
  const { entity: user, key } = await ensurePeerUser(world, act);
  const fields = { ...address, filesystem: name, user, site_name: address.fsid, key };
  return handOutToken(world, act, names.token(name), { fields, more: { fs: name } });
}

/** A file system from Rook keeps the user that its peers know. */
async function ensurePeerUser({ object, name }: World, { ceph }: Act): Promise<KeyringEntry> {
  const caps = {
    mds: `allow rwps fsname=${name}`,
    mon: `allow r fsname=${name}`,
    osd: `allow rw tag cephfs data=${name}`,
  };
  const own = await authGet(ceph, peerUserOf(object));
  if (own !== undefined) return own;
  const ofRook = await authGet(ceph, "client.mirror");
  return ofRook?.caps["mds"]?.split(", ").includes(caps.mds) === true
    ? ofRook
    : authGetOrCreate(ceph, peerUserOf(object), caps);
}

/** Adds the peer of a Secret, or updates its addresses and key. */
async function ensurePeer(
  world: World,
  act: Act,
  secretName: string,
): Promise<StepOutcome<FilesystemReason>> {
  const { ceph } = act;
  const { name } = world;
  const secret = await readPeerSecret(world, act, secretName, ["filesystem", "user", "site_name"]);
  if (!("token" in secret)) return secret;
  const { fsid, filesystem, user, site_name, mon_host, key } = secret.fields;
  if (fsid === world.ceph.status.fsid && filesystem === name)
    return unusableSecret(secretName, { type: "ownToken" });
  let outdated: StepOutcome<FilesystemReason> | undefined;
  const add = async () => {
    const peers = Object.entries(await fsPeers(ceph, name));
    const [uuid, peer] =
      peers.find(([, each]) => each.site_name === site_name && each.fs_name === filesystem) ?? [];
    if (uuid === undefined || peer === undefined) return addFsPeer(ceph, name, secret.fields);
    const access = await fsPeerAccess(ceph, name, uuid);
    const present = peer.client_name;
    outdated =
      present === user
        ? outdatedToken(secret, access?.key)
        : unusableSecret(secretName, { type: "otherUser", user, present });
    if (outdated === undefined && (access?.key !== key || access.mon_host !== mon_host))
      await setFsPeerAccess(ceph, name, uuid, { ...access, mon_host, key });
  };
  return (await tryImport(secret, add)) ?? outdated ?? done;
}

/**
 * Gives each directory in the spec its schedules, and its periods of retention. Other directories
 * and other periods stay.
 */
async function ensureSnapshots(
  world: World,
  act: Act,
): Promise<StepResult<MirrorStatus, FilesystemReason>> {
  const { object, name } = world;
  const { ceph } = act;
  const snapshotSchedules: object[] = [];
  const findings: Finding[] = [];
  let outcome: StepOutcome<FilesystemReason> = done;
  for (const wanted of wantedSnapshots(object)) {
    const found = await snapSchedules(ceph, name, wanted.path);
    const changes = planSchedules(wanted, found);
    try {
      for (const change of changes) await changeSnapSchedule(ceph, name, wanted.path, change);
      const retention = await ensureRetention(world, act, wanted, found);
      if (retention.outcome.state !== "done") outcome = retention.outcome;
      findings.push(...(retention.findings ?? []));
    } catch (error) {
      if (!isCephError(error, "ENOENT")) throw error;
      return {
        outcome: mirroringRefused({ type: "refused", words: `${wanted.path}: ${error.message}` }),
      };
    }
    // without the counters and times of snapshots, which change while all is well
    for (const { path, schedule, active } of changes.length === 0
      ? found
      : await snapSchedules(ceph, name, wanted.path))
      snapshotSchedules.push({ fs: name, path, schedule, retention: { active } });
  }
  return { outcome, findings, found: { snapshotScheduleStatus: { snapshotSchedules } } };
}

/** Gives a directory the counts of its spec. Ceph then deletes the snapshots beyond them. */
async function ensureRetention(
  { name }: World,
  act: Act,
  wanted: WantedSnapshots,
  found: readonly SnapSchedule[],
): Promise<StepResult<never, FilesystemReason>> {
  const { path, retention = {} } = wanted;
  const other = otherRetention(wanted, found);
  const fact = other && ({ type: "otherRetention", filesystem: name, path, ...other } as const);
  const findings = fact === undefined ? [] : [asRemark(explainMirroring(fact))];
  const changes = planRetention(wanted, found);
  if (changes.length === 0)
    return {
      outcome: keepsNoSnapshot(found) ? mirroringRefused({ type: "keepsNoSnapshot", path }) : done,
      findings,
    };
  const permit = await gate(act, {
    what: `let Ceph delete the scheduled snapshots of ${path} in file system ${name} beyond its retention`,
    request: Object.values(retention).some((count) => count > 0)
      ? { yes: `mirroring.snapshotRetention asks for ${changes.at(-1)?.counts ?? ""}` }
      : {
          no: "all its counts are 0, which would keep no snapshot",
          wayOut: "set a count above 0 in mirroring.snapshotRetention",
        },
    ownership:
      other?.holdsChange === true
        ? { no: "it has other periods", wayOut: "add them to the spec" }
        : { yes: "no other period changes" },
    contents: nothing,
  });
  if (permit.state !== "permitted")
    return {
      outcome:
        permit.reason === "NotOwned" && fact
          ? mirroringRefused(fact)
          : blocked("MirroringRefused", permit.message),
    };
  for (const change of changes) await changeRetention(permit, name, path, change);
  return { outcome: done, findings };
}

async function daemonsStatus({ name }: World, { ceph }: Act): Promise<object> {
  const daemons = await fsMirrorDaemons(ceph);
  return {
    daemonsStatus: daemons.map((daemon) => ({
      ...daemon,
      filesystems: daemon.filesystems.filter((each) => each.name === name),
    })),
  };
}

/** The errors of a mgr that starts or fails over, and of the way to it. */
const errorsOfOwnMgr: readonly CephErrorCode[] = [
  "unreachable",
  "aborted",
  "EAGAIN",
  "EIO",
  "EOPNOTSUPP",
  "ENOTSUP",
];

/**
 * Lets the mgr release and remove a peer. Returns the error if the peer is lost: that is a reason
 * to end mirroring, so it must not hold that up. A peer counts as lost if the mgr fails twice in
 * the same way, and answers another question in between.
 *
 * @throws CephError in any other case, which says nothing about the peer: without its key, no later
 *   pass could release it
 */
async function releasePeer(
  permit: Permit,
  name: string,
  uuid: string,
): Promise<CephError | undefined> {
  await fsPeers(permit, name);
  const first = await failureOf(removeFsPeer(permit, name, uuid));
  if (first === undefined) return undefined;
  if (errorsOfOwnMgr.includes(first.code)) throw first;
  // not the list of peers, because the module answers nothing while it waits for a silent peer
  await osdUse(permit);
  return failureOf(removeFsPeer(permit, name, uuid), first.code);
}

/**
 * Stops mirroring that the operator has enabled, in both directions. Snapshots and their schedules
 * stay.
 */
export async function disableMirroring(
  { object, name }: World,
  act: Act,
  permit: Permit,
  { filesystem, token }: { readonly filesystem: Filesystem; readonly token: Stored<Secret> },
): Promise<void> {
  for (const uuid of Object.keys(filesystem.mirror_info?.peers ?? {})) {
    // without the key, the mgr cannot reach the peer
    if ((await fsPeerAccess(permit, name, uuid)) === undefined) continue;
    const failure = await releasePeer(permit, name, uuid).catch((error: unknown) => {
      if (!isForced(object) || !isCephError(error) || error.code === "aborted") throw error;
      return error;
    });
    if (failure === undefined) continue;
    act.record({
      type: "Normal",
      reason: "Preserved",
      message: explainMirroring({ type: "targetMarked", uuid, words: failure.message }),
    });
    await removeFsPeerAccess(permit, name, uuid);
  }
  if (filesystem.mirror_info !== undefined) await disableFsMirror(permit, name);
  if ((await authGet(permit, peerUserOf(object))) !== undefined)
    await authRemove(permit, peerUserOf(object));
  await deleteTokenSecret(act, token);
}
