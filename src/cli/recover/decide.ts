import { daemonIndex, daemonLetters } from "../../ceph/daemon-letters.ts";
import type { KnownMon } from "../../daemons/known-mons.ts";
import type { DamagedStore, EncryptedClaims, FoundOsd, LostFilesystem, MonStore, TaggedPool } from "./node-program.ts";
import type { RecoveryOptions } from "./recovery.ts";

/** Something in the place of this name: on a node, or on a claim. */
export type Located<T> = T & { readonly place: string };

/** What the nodes, the claims and Kubernetes have. */
export interface Survey {
  readonly stores: readonly Located<MonStore>[];
  readonly damaged: readonly Located<DamagedStore>[];
  readonly osds: readonly Located<FoundOsd>[];
  /** The names of all mons with a folder or a claim, also of those without a store. */
  readonly folders: readonly string[];
  /** While such claims are locked, they do not show which OSD they have. */
  readonly encrypted: readonly Located<EncryptedClaims & { readonly showsOsd: boolean }>[];
  /** The hostname of a node that takes mons. */
  readonly monNode: string;
  /** Whether the stopped OSDs were opened. */
  readonly hasOpened: boolean;
  /** The fsid in the namespace's Secret. */
  readonly fsid: string | undefined;
  /** The fsids of the CephClusters in other namespaces. */
  readonly otherFsids: readonly string[];
  /** The mons in the endpoints that Kubernetes can reach at their addresses. */
  readonly reachable: readonly KnownMon[];
  /** The number of mons in the endpoints, and the highest index that one has had. */
  readonly listed: { readonly count: number; readonly lastIndex: number };
  /** The uid of the recovery that has begun. */
  readonly recovery: string | undefined;
}

/** Why the command does nothing more. */
export type Refusal =
  | { readonly type: "nothingFound" }
  | { readonly type: "severalClusters"; readonly fsids: readonly string[] }
  | { readonly type: "unknownFsid"; readonly fsid: string; readonly fsids: readonly string[] }
  | { readonly type: "clusterInUse"; readonly fsid: string }
  | { readonly type: "stretched" }
  | { readonly type: "claimsLocked" | "claimsUnmarked"; readonly places: readonly string[] }
  | { readonly type: "osdsMissing" | "osdsEncrypted" | "osdsLocked"; readonly ids: readonly number[] }
  | { readonly type: "storeTooOld"; readonly store: Located<MonStore>; readonly osd: Located<FoundOsd> }
  | { readonly type: "storesDamaged" | "quorumUnread"; readonly stores: readonly Located<DamagedStore>[] }
  | { readonly type: "filesystemUnknown" | "severalRanks" | "firstPoolUnknown"; readonly name: string };

/** The way back. */
export type Plan = { readonly fsid: string } & (
  | /** The mons need nothing; the Secret gets the keys of this store if it lacks them. */ {
      readonly type: "identity";
      readonly store: Located<MonStore>;
    }
  | /** A copy of the store becomes the only mon. If `name` is that of the store, an interrupted run has made it. */ {
      readonly type: "restore";
      readonly store: Located<MonStore>;
      readonly name: string;
    }
  | /** The maps of these OSDs become the store of the only mon. */ {
      readonly type: "rebuild";
      readonly osds: readonly Located<FoundOsd>[];
      /** The number of further ones, on claims that are still locked. */
      readonly hidden: number;
      readonly node: string;
      readonly name: string;
    }
);

type Choices = Pick<RecoveryOptions, "fsid" | "without" | "mayRebuild">;

/** Chooses the cluster, and the way to get its mons back. */
export function decide(survey: Survey, choices: Choices): Plan | { readonly refusal: Refusal } {
  const fsid = chooseCluster(survey, choices);
  if (typeof fsid !== "string") return { refusal: fsid };
  const osds = survey.osds.filter((osd) => osd.fsid === fsid && !choices.without.includes(`osd.${osd.id}`));
  const stores = storesOf(survey, fsid);
  const prepared = stores.find(({ preparedBy }) => preparedBy === survey.recovery);
  if (prepared !== undefined) return { type: "restore", fsid, store: prepared, name: prepared.name };
  const serving = stores.find(({ state }) => state === "inQuorum");
  if (serving !== undefined && !isBehind(serving, osds)) return { type: "identity", fsid, store: serving };
  // these may be the cluster's own, and healthy: a copy also fails for lack of space
  const unread = survey.damaged.filter(({ state }) => state === "inQuorum");
  if (unread.length > 0) return { refusal: { type: "quorumUnread", stores: unread } };

  const [store] = stores;
  const [newest] = osds.toSorted((a, b) => (b.epoch ?? 0) - (a.epoch ?? 0));
  const name = newName(survey);
  if (store?.isStretched === true) return { refusal: { type: "stretched" } };
  if (store !== undefined && (newest === undefined || (newest.epoch ?? 0) <= store.osdEpoch)) {
    if (startsAsItIs(survey, store)) return { type: "identity", fsid, store };
    const refusal = missingOsds(store, survey, choices);
    return refusal === undefined ? { type: "restore", fsid, store, name } : { refusal };
  }
  const locked = claimsOf(survey, fsid)
    .filter((claims) => !isOpenable(claims))
    .map(({ place }) => place);
  const hidden = hiddenOsds(survey, fsid);
  if (newest === undefined && locked.length + hidden === 0) return { refusal: { type: "nothingFound" } };
  // a rebuild loses users and settings, which these stores may still have
  if (newest !== undefined && store !== undefined && !choices.mayRebuild) return { refusal: { type: "storeTooOld", store, osd: newest } };
  if (survey.damaged.length > 0 && !choices.mayRebuild) return { refusal: { type: "storesDamaged", stores: survey.damaged } };
  if (locked.length > 0) return { refusal: { type: "claimsLocked", places: locked } };
  // the unlocked devices are the last access to their data, so their OSDs must not stop
  const encrypted = survey.osds.filter((osd) => osd.fsid === fsid && lacksPassphrase(osd) && osd.isLocked !== true).map(({ id }) => id);
  if (encrypted.length > 0) return { refusal: { type: "osdsEncrypted", ids: encrypted } };
  const closed = osds.filter(lacksPassphrase).map(({ id }) => id);
  if (closed.length > 0) return { refusal: { type: "osdsLocked", ids: closed } };
  return { type: "rebuild", fsid, osds, hidden, node: survey.monNode, name };
}

/** Whether an OSD has a newer map than the store. Mons that were restored from old snapshots form a quorum all the same. */
function isBehind({ fsid, osdEpoch }: MonStore, osds: readonly FoundOsd[]): boolean {
  return osds.some((osd) => osd.fsid === fsid && (osd.epoch ?? 0) > osdEpoch);
}

/**
 * Whether only a later look shows if the quorum is sound. A mon that has lost the others counts itself in quorum until its lease ends, and
 * an OSD may have got a new map after the stores were read.
 */
export function isQuorumInDoubt({ stores, osds }: Pick<Survey, "stores" | "osds">): boolean {
  const serving = stores.filter(({ state }) => state === "inQuorum");
  const isMinority = ({ fsid, mons }: MonStore) => 2 * serving.filter((other) => other.fsid === fsid).length <= Object.keys(mons).length;
  return serving.some((store) => isMinority(store) || isBehind(store, osds));
}

const isOpenable = ({ passphrase }: Pick<FoundOsd, "passphrase">) => passphrase === "fits";

const lacksPassphrase = (osd: FoundOsd) => osd.isEncrypted === true && !isOpenable(osd);

/** The encrypted claims that may have an OSD of this cluster. */
const claimsOf = ({ encrypted }: Survey, fsid: string) => encrypted.filter((claims) => (claims.fsid ?? fsid) === fsid);

/** The number of OSDs that may show once the user has agreed to unlock their claims. */
function hiddenOsds(survey: Survey, fsid: string): number {
  return survey.hasOpened ? 0 : claimsOf(survey, fsid).filter((claims) => isOpenable(claims) && !claims.showsOsd).length;
}

/** A cluster counts if it has OSDs, on the nodes or in a store: the one that GitOps forms on used disks has none. */
function chooseCluster({ stores, osds, encrypted, fsid: own, otherFsids }: Survey, { fsid: chosen }: Choices): string | Refusal {
  const withOsds = [...osds, ...stores.filter((store) => store.osds.length > 0)].map(({ fsid }) => fsid);
  const locked = encrypted.filter(({ showsOsd }) => !showsOsd);
  const fsids = [...new Set([...withOsds, ...locked.flatMap(({ fsid }) => fsid ?? chosen ?? [])])]
    .filter((fsid) => !otherFsids.includes(fsid))
    .sort();
  if (chosen !== undefined && !fsids.includes(chosen)) return { type: "unknownFsid", fsid: chosen, fsids };
  const [only, ...more] = chosen === undefined ? fsids : [chosen];
  const unmarked = locked.filter(({ fsid }) => fsid === undefined).map(({ place }) => place);
  if (only === undefined) return unmarked.length === 0 ? { type: "nothingFound" } : { type: "claimsUnmarked", places: unmarked };
  if (more.length > 0) return { type: "severalClusters", fsids };
  if (own !== undefined && own !== only && fsids.includes(own)) return { type: "clusterInUse", fsid: own };
  return only;
}

/** The stores that know the cluster's OSDs, the freshest first. Mons that started empty with the old fsid know none of them. */
function storesOf({ stores, osds }: Survey, fsid: string): Located<MonStore>[] {
  const uuids = osds.filter((osd) => osd.fsid === fsid).map(({ uuid }) => uuid);
  return stores
    .filter((store) => store.fsid === fsid && store.osds.some(({ uuid }) => uuids.length === 0 || uuids.includes(uuid)))
    .sort((a, b) => b.osdEpoch - a.osdEpoch || b.version - a.version || daemonIndex(a.name) - daemonIndex(b.name));
}

/** Whether the store is that of the only mon, which the operator starts without help. */
function startsAsItIs({ fsid, reachable, listed }: Survey, store: Located<MonStore>): boolean {
  const isListed = reachable.some(
    ({ id, address, hostname }) => id === store.name && address === store.mons[id] && hostname === store.place,
  );
  return (fsid ?? store.fsid) === store.fsid && Object.keys(store.mons).length === 1 && listed.count === 1 && isListed;
}

/** A name that no mon has had: an old store that returns under the same name would overwrite the new one. */
function newName({ folders, stores, listed }: Survey): string {
  const used = [...folders, ...stores.flatMap(({ mons }) => Object.keys(mons))];
  const last = Math.max(listed.lastIndex, ...used.map(daemonIndex));
  // if nothing records the earlier names, a node that returns may have any letter
  return daemonLetters((last < 0 ? daemonIndex("z") : last) + 1);
}

/** Refuses if an OSD with data was not seen: it may have a newer map, and its node a newer store. */
export function missingOsds(
  { fsid, osds: mapped }: Pick<MonStore, "fsid" | "osds">,
  survey: Survey,
  { without }: Choices,
): Refusal | undefined {
  const { osds, hasOpened } = survey;
  const mayOpen = (osd: FoundOsd) => !hasOpened && !(osd.isLocked === true && lacksPassphrase(osd));
  const seen = osds.filter((osd) => osd.epoch !== undefined || mayOpen(osd)).map(({ uuid }) => uuid);
  const ids = mapped.filter(({ id, uuid, isIn }) => isIn && !seen.includes(uuid) && !without.includes(`osd.${id}`)).map(({ id }) => id);
  return ids.length <= hiddenOsds(survey, fsid) ? undefined : { type: "osdsMissing", ids };
}

/** The stores that must not start again: the cluster's other ones, and those of the empty cluster that had taken its place. */
export function storesToSetAside({ stores, fsid: own, otherFsids }: Survey, fsid: string, kept: string): Located<MonStore>[] {
  const fsids = [fsid, "", own].filter((each) => each !== undefined && !otherFsids.includes(each));
  return stores.filter((store) => store.name !== kept && fsids.includes(store.fsid));
}

/** What Kubernetes knows about a file system. `id` is in the handles of its volumes. */
export interface DeclaredFilesystem {
  readonly name: string;
  readonly firstDataPool: string | undefined;
  readonly activeCount: number;
  readonly id: number | undefined;
}

/** The file systems for a rebuilt store, those with a known id first. The pools' tags say neither which was first, nor how many ranks ran. */
export function lostFilesystems(
  pools: readonly TaggedPool[],
  declared: readonly DeclaredFilesystem[],
  { without }: Pick<Choices, "without">,
): LostFilesystem[] | Refusal {
  const lost: LostFilesystem[] = [];
  for (const { name: metadataPool, metadata: name } of pools) {
    if (name === undefined || without.includes(`fs.${name}`)) continue;
    const known = declared.find((each) => each.name === name);
    if (known === undefined) return { type: "filesystemUnknown", name };
    if (known.activeCount > 1) return { type: "severalRanks", name };
    const tagged = pools.filter(({ data }) => data === name).map((pool) => pool.name);
    const first = tagged.find((pool) => pool === known.firstDataPool);
    if (first === undefined) return { type: "firstPoolUnknown", name };
    const dataPools = [first, ...tagged.filter((pool) => pool !== first)];
    lost.push({ name, metadataPool, dataPools, ...(known.id === undefined ? {} : { id: known.id }) });
  }
  return lost.sort((a, b) => (a.id ?? Number.MAX_SAFE_INTEGER) - (b.id ?? Number.MAX_SAFE_INTEGER));
}
