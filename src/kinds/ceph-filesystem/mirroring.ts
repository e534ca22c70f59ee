import { type CephFilesystem, nameOf, names } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { mirroringProblems, wantedSnapshots } from "../../api/ceph-filesystem/snapshot-schedules.ts";
import { statusCheckOf } from "../../api/shared/mirror-settings.ts";
import type { MirrorStatus } from "../../api/shared/mirror-status-schema.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { authGet, authGetOrCreate, authRemove } from "../../ceph/commands/auth.ts";
import { type Filesystem, isServed } from "../../ceph/commands/fs.ts";
import {
  changeSnapSchedules,
  disableFsMirror,
  enableFsMirror,
  fsMirrorDaemons,
  fsPeerAccess,
  fsPeers,
  importFsPeer,
  removeFsPeerAccess,
  setFsPeerAccess,
  snapSchedules,
} from "../../ceph/commands/fs-mirror.ts";
import type { KeyringEntry } from "../../ceph/keyring.ts";
import { applier } from "../../daemons/names.ts";
import { hasPredecessor, Secret } from "../../kube/index.ts";
import { tokenSecret } from "../../pools/mirroring/build.ts";
import { explainMirroring } from "../../pools/mirroring/explain.ts";
import { mirroringRefused, mirroringWaits, withRefusals } from "../../pools/mirroring/place.ts";
import {
  deleteTokenSecret,
  outdatedToken,
  ownAddress,
  ownTokenSecret,
  readPeerSecret,
  tryImport,
  unusableSecret,
} from "../../pools/mirroring/tokens.ts";
import { ensureMgrModule } from "../../reconcile/ensure-mgr-module.ts";
import { blocked, done, doneFor, notYet, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act } from "../../reconcile/pass.ts";
import { sayProblems } from "../../reconcile/say-problems.ts";
import type { StepResult } from "../../reconcile/steps.ts";
import type { World } from "./observe.ts";
import { otherRetention, planSnapshots } from "./plan-snapshots.ts";

/** The user with which a peer writes to the file system. Ceph cannot remove a peer whose user has a further dot. */
const peerUserOf = (object: CephFilesystem) => `client.fs-mirror-peer-${nameOf(object).replaceAll(".", "_")}`;

/** Enables or disables mirroring. Finds the fields of the status. Asks Ceph nothing about a file system without mirroring. */
export function ensureMirroring(world: World, act: Act, filesystem: Filesystem): Promise<StepResult<MirrorStatus>> {
  const { object } = world;
  return withRefusals(async () => {
    if (object.spec.mirroring?.enabled !== true)
      return { outcome: (await isLeftByRook(world, act)) ? done : await disableMirroring(world, act, filesystem) };
    // these stop only mirroring, not the rest of the file system
    const problems = mirroringProblems(object);
    if (problems.length > 0) return { outcome: blocked("InvalidSpec", sayProblems(problems)) };
    await ensureToken(world, act);
    const obstacle = await ensureModules(world, act);
    // the mgr mounts the file system
    if (obstacle !== undefined || !isServed(filesystem.mdsmap)) return { outcome: obstacle ?? notYet };
    if (filesystem.mirror_info === undefined) {
      await enableFsMirror(act.ceph, nameOf(object));
      return { outcome: mirroringWaits({ type: "justEnabled" }) };
    }
    const snapshots = await ensureSnapshots(world, act);
    const parts = [snapshots.outcome];
    for (const name of object.spec.mirroring.peers?.secretNames ?? []) parts.push(await ensurePeer(world, act, name));
    const { isOn, everyMs } = statusCheckOf(object.spec.statusCheck);
    // while the mgr waits for a silent peer, its module answers nothing else
    const isAsked = isOn && parts.every(({ state }) => state !== "waiting");
    const outcome = everyMs === undefined ? done : doneFor<string>(everyMs);
    const found = isAsked ? { mirroringStatus: await daemonsStatus(world, act), ...snapshots.found } : undefined;
    return { outcome, parts: [...parts, outcome], found, remarks: snapshots.remarks ?? [] };
  });
}

/** Rook goes on mirroring after `mirroring` is removed from the spec. A take-over must not stop that; `enabled: false` does. */
async function isLeftByRook(world: World, act: Act): Promise<boolean> {
  const secret = await ownTokenSecret(world, act, names.token(world.name));
  return !world.object.spec.mirroring && secret !== undefined && hasPredecessor(secret, applier);
}

/** Undefined once the mgr runs the modules. */
async function ensureModules(world: World, act: Act): Promise<StepOutcome<string> | undefined> {
  const outcomes: StepOutcome<string>[] = [];
  for (const module of wantedSnapshots(world.object).length === 0 ? ["mirroring"] : ["mirroring", "snap_schedule"]) {
    const found = await ensureMgrModule(world, act, module);
    if (found.state === "refused") return mirroringRefused({ type: "module", module, why: found.why });
    if (found.state === "starting") outcomes.push(mirroringWaits({ type: "module", module, why: undefined }));
  }
  return outcomes[0];
}

/** The token follows the key and the mons. */
async function ensureToken(world: World, act: Act): Promise<void> {
  const { object, namespace, name, owner } = world;
  const [address, { entity: user, key }] = [await ownAddress(world, act), await ensurePeerUser(world, act)];
  const fields = { ...address, filesystem: name, user, site_name: address.fsid, key };
  await act.apply(Secret, tokenSecret({ namespace, name: names.token(nameOf(object)), owner }, fields, { fs: name }));
}

/** A file system from Rook keeps the user that its peers know. */
async function ensurePeerUser({ object, name }: World, { ceph }: Act): Promise<KeyringEntry> {
  const caps = { mds: `allow rwps fsname=${name}`, mon: `allow r fsname=${name}`, osd: `allow rw tag cephfs data=${name}` };
  const own = await authGet(ceph, peerUserOf(object));
  if (own !== undefined) return own;
  const ofRook = await authGet(ceph, "client.mirror");
  return ofRook?.caps["mds"]?.split(", ").includes(caps.mds) === true ? ofRook : authGetOrCreate(ceph, peerUserOf(object), caps);
}

/** Adds the peer of a Secret, or updates its addresses and key: Ceph ignores the token of a peer that it knows. */
async function ensurePeer(world: World, act: Act, secretName: string): Promise<StepOutcome<string>> {
  const { ceph } = act;
  const { name } = world;
  const secret = await readPeerSecret(world, act, secretName, ["filesystem", "user", "site_name"]);
  if (!("token" in secret)) return secret;
  const { fsid, filesystem, user, site_name, mon_host, key } = secret.fields;
  if (fsid === world.ceph.status.fsid && filesystem === name) return unusableSecret(secretName, { type: "ownToken" });
  let outdated: StepOutcome<string> | undefined;
  const add = async () => {
    // this also waits for an earlier import, so that imports do not pile up in the mgr
    const peers = Object.entries(await fsPeers(ceph, name));
    const [uuid, peer] = peers.find(([, each]) => each.site_name === site_name && each.fs_name === filesystem) ?? [];
    if (uuid === undefined) return importFsPeer(ceph, name, secret.token);
    const access = await fsPeerAccess(ceph, name, uuid);
    if (peer?.client_name !== user) return;
    outdated = outdatedToken(secret, access?.key);
    if (outdated === undefined && (access?.key !== key || access.mon_host !== mon_host))
      await setFsPeerAccess(ceph, name, uuid, { ...access, mon_host, key });
  };
  return (await tryImport(secret, add)) ?? outdated ?? done;
}

/** Gives each directory in the spec its schedules, and its periods of retention. Other directories and other periods stay. */
async function ensureSnapshots({ object, name }: World, { ceph }: Act): Promise<StepResult<MirrorStatus>> {
  const snapshotSchedules: object[] = [];
  const remarks: string[] = [];
  let outcome: StepOutcome<string> = done;
  for (const wanted of wantedSnapshots(object)) {
    const found = await snapSchedules(ceph, name, wanted.path);
    const changes = planSnapshots(wanted, found);
    try {
      for (const change of changes) await changeSnapSchedules(ceph, name, wanted.path, change);
    } catch (error) {
      if (!isCephError(error, "ENOENT")) throw error;
      return { outcome: mirroringRefused({ type: "refused", words: `${wanted.path}: ${error.message}` }) };
    }
    const other = otherRetention(wanted, found);
    const fact = other && ({ type: "otherRetention", filesystem: name, path: wanted.path, ...other } as const);
    if (fact?.holdsChange === true) outcome = mirroringRefused(fact);
    else if (fact !== undefined) remarks.push(explainMirroring(fact));
    // without the counters and times of snapshots, which change while all is well
    for (const { path, schedule, active } of changes.length === 0 ? found : await snapSchedules(ceph, name, wanted.path))
      snapshotSchedules.push({ fs: name, path, schedule, retention: { active } });
  }
  return { outcome, remarks, found: { snapshotScheduleStatus: { snapshotSchedules } } };
}

async function daemonsStatus({ name }: World, { ceph }: Act): Promise<object> {
  const daemons = await fsMirrorDaemons(ceph);
  return { daemonsStatus: daemons.map((daemon) => ({ ...daemon, filesystems: daemon.filesystems.filter((each) => each.name === name) })) };
}

/** Stops mirroring that the operator has enabled, in both directions. Snapshots and their schedules stay. */
export async function disableMirroring(world: World, act: Act, filesystem: Filesystem): Promise<StepOutcome<never>> {
  const { object, name } = world;
  const { ceph } = act;
  const secret = await ownTokenSecret(world, act, names.token(name));
  if (secret === undefined) return done;
  for (const uuid of Object.keys(filesystem.mirror_info?.peers ?? {}))
    if ((await fsPeerAccess(ceph, name, uuid)) !== undefined) await removeFsPeerAccess(ceph, name, uuid);
  if (filesystem.mirror_info !== undefined) await disableFsMirror(ceph, name);
  if ((await authGet(ceph, peerUserOf(object))) !== undefined) await authRemove(ceph, peerUserOf(object));
  await deleteTokenSecret(act, secret);
  return done;
}
