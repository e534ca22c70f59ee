import type { CephVersion } from "../../../operator/ceph/ceph-version.ts";
import { daemonIndex, daemonLetters } from "../../../operator/ceph/daemon-letters.ts";
import type { KnownMon } from "../../../operator/daemons/known-mons.ts";
import {
  compare,
  eldersOf,
  isDiscarded,
  isLeftOut,
  isOpenable,
  knows,
  type Located,
  lacksPassphrase,
  type Mismatch,
  mayOpen,
  newerThan,
} from "./compare.ts";
import type { FilesystemRefusal } from "./filesystems.ts";
import type { DamagedStore, EncryptedClaims, FoundOsd, MonStore } from "./node-program.ts";
import type { RecoveryOptions } from "./recovery.ts";

/** What the nodes, the claims and Kubernetes have. */
export interface Survey {
  readonly stores: readonly Located<MonStore>[];
  readonly damaged: readonly Located<DamagedStore>[];
  readonly osds: readonly Located<FoundOsd>[];
  /** The OSDs that several disks show, once for each disk. `osds` has each only once. */
  readonly duplicates?: readonly Located<FoundOsd>[];
  /** The names of all mons with a folder or a claim, also of those without a store. */
  readonly folders: readonly string[];
  /** While such claims are locked, they do not show which OSD they have. */
  readonly encrypted: readonly Located<EncryptedClaims & { readonly showsOsd: boolean }>[];
  /** Those of nodes' disks in the stores and the backup, by the uuids of the OSDs. */
  readonly passphrases: Readonly<Record<string, string>>;
  /** The places whose dataDirHostPath is so full that a mon does not start with Ceph's defaults. */
  readonly full: readonly string[];
  /** The version of Ceph in `cephVersion.image`; undefined if no place has told it. */
  readonly imageVersion?: CephVersion | undefined;
  /** The ids of the OSDs that have a Deployment. */
  readonly deployed: readonly number[];
  /**
   * The addresses of the mons' Services and of the nodes; undefined on the host network, where a
   * mon listens at its address itself.
   */
  readonly addresses: readonly string[] | undefined;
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
  /** The addresses of all mons in the endpoints. */
  readonly listedAddresses?: readonly string[];
  /** The number of mons in the endpoints, and the highest index that one has had. */
  readonly listed: { readonly count: number; readonly lastIndex: number };
  /** The uid of the recovery that has begun. */
  readonly recovery: string | undefined;
}

/** Why the command does nothing more. */
export type Refusal =
  | Mismatch
  | { readonly type: "nothingFound" }
  /** The nodes have only OSDs of CephClusters in other namespaces. */
  | { readonly type: "onlyOtherClusters"; readonly fsids: readonly string[] }
  | { readonly type: "severalClusters"; readonly fsids: readonly string[] }
  | { readonly type: "unknownFsid"; readonly fsid: string; readonly fsids: readonly string[] }
  | { readonly type: "clusterInUse"; readonly fsid: string }
  | { readonly type: "stretched" }
  | { readonly type: "claimsLocked" | "claimsUnmarked"; readonly places: readonly string[] }
  | {
      readonly type: "osdsMissing" | "osdsEncrypted" | "osdsLocked";
      readonly ids: readonly number[];
    }
  | {
      readonly type: "storeOfSuccessor";
      readonly store: Located<MonStore>;
      readonly osds: readonly Located<FoundOsd>[];
    }
  | {
      readonly type: "newerLeftOut";
      readonly osds: readonly Located<FoundOsd>[];
      readonly mon: string;
    }
  | {
      readonly type: "twoHistories" | "osdsDuplicated";
      readonly osds: readonly Located<FoundOsd>[];
    }
  | {
      readonly type: "storesDamaged" | "storesNewer" | "quorumUnread" | "noRoom";
      readonly stores: readonly Located<DamagedStore>[];
    }
  | {
      readonly type: "toolCrashed";
      readonly stores: readonly Located<DamagedStore>[];
      readonly osds: readonly Located<FoundOsd>[];
    }
  | FilesystemRefusal;

/** The way back. */
export type Plan = {
  readonly fsid: string;
  /**
   * The uuids of the OSDs of a cluster that has taken this one's place: under its fsid, or under
   * the one that the user abandons.
   */
  readonly givenUp: readonly string[];
} & (
  | /** The mons need nothing; the Secret gets the keys of this store if it lacks them. */ {
      readonly type: "identity";
      readonly store: Located<MonStore>;
      /** Whether only stopped OSDs can show if that is true. */
      readonly mustOpen: boolean;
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
      /** The freshest former store whose users and config-key can be read. */
      readonly source: Located<MonStore> | undefined;
      readonly node: string;
      readonly name: string;
    }
);

export type Rebuild = Extract<Plan, { type: "rebuild" }>;

type Choices = Pick<RecoveryOptions, "fsid" | "without" | "mayRebuild" | "trusted" | "abandoned">;

/** The plan, or all that is known to be in its way. */
type Decision = Plan | { readonly refusals: readonly Refusal[] };

const refuse = (...refusals: Refusal[]): Decision => ({ refusals });

/** What the rules know once the cluster is chosen. */
interface Situation {
  readonly choices: Choices;
  /** The part that all plans have. */
  readonly cluster: Pick<Plan, "fsid" | "givenUp">;
  /** It has only the cluster's own OSDs, and none of the `successors`. */
  readonly survey: Survey;
  /** The stores of mons that have started empty with the cluster's fsid. */
  readonly successors: readonly Located<MonStore>[];
  /** The cluster's stores, the freshest first. */
  readonly stores: readonly Located<MonStore>[];
  /** Those of them that are not damaged. */
  readonly whole: readonly Located<MonStore>[];
  /** Those of the whole ones that `--without` does not name. */
  readonly usable: readonly Located<MonStore>[];
  /** The cluster's damaged stores, and all that cannot be read and so may be its own. */
  readonly damaged: readonly Located<DamagedStore>[];
  /** The cluster's OSDs that `--without` does not name. */
  readonly kept: readonly Located<FoundOsd>[];
  /** The name for a new mon. */
  readonly name: string;
}

/**
 * Chooses the cluster, and the way to get its mons back. The first rule that applies decides:
 *
 * 1. The nodes must have the data of exactly one cluster that this namespace may take.
 * 2. A store that an interrupted run has prepared stays the new mon.
 * 3. Mons with a sound quorum keep running.
 * 4. No mon stops while a store that may be the best one could not be checked, for example because
 *    it is newer than the image.
 * 5. A stretch cluster is refused.
 * 6. Mons that have started empty and got OSDs are replaced only with `--rebuild`.
 * 7. The freshest store becomes the only mon, unless the OSDs have another history.
 * 8. Otherwise, the maps of the OSDs become a new store. If any store is left, that needs
 *    `--rebuild`.
 *
 * After a crash of one of Ceph's tools, only a plan that keeps a store stands.
 * While several disks show one OSD, only a plan that opens no OSD stands.
 */
export function decide(found: Survey, choices: Choices): Decision {
  const fsid = chooseCluster(found, choices);
  if (typeof fsid !== "string") return refuse(fsid);
  const situation = situationOf(found, fsid, choices);
  const decision =
    resumePreparedStore(situation) ??
    keepSoundQuorum(situation) ??
    refuseUncheckedStores(situation) ??
    refuseStretchCluster(situation) ??
    unlessToolCrashed(
      refuseToReplaceSuccessor(situation) ??
        restoreFreshestStore(situation) ??
        rebuildFromOsds(situation),
      situation,
    );
  const duplicates = (found.duplicates ?? []).filter((osd) => osd.fsid === fsid);
  return duplicates.length === 0 ? decision : refuseToOpen(duplicates, decision);
}

/**
 * A store or an OSD on which a tool has crashed may be intact. A rebuild would give up such a
 * store, and the other refusals advise a rebuild or to leave something out.
 */
function unlessToolCrashed(decision: Decision, { damaged, kept, choices }: Situation): Decision {
  const stores = damaged.filter((store) => store.hasCrashed && !isDiscarded(store, choices));
  const osds = kept.filter((osd) => osd.hasCrashed);
  const keepsStore = "store" in decision;
  if (keepsStore || stores.length + osds.length === 0) return decision;
  return refuse({ type: "toolCrashed", stores, osds });
}

/**
 * Opening an OSD writes to it, so two nodes that reach one disk would destroy it. That also holds
 * for an OSD that `--without` names, because the command opens it too.
 */
function refuseToOpen(osds: readonly Located<FoundOsd>[], decision: Decision): Decision {
  const refusal = { type: "osdsDuplicated", osds } as const;
  if ("refusals" in decision) return refuse(refusal, ...decision.refusals);
  const opensOsds = decision.type !== "identity" || decision.mustOpen;
  return opensOsds ? refuse(refusal) : decision;
}

function situationOf(found: Survey, fsid: string, choices: Choices): Situation {
  const successors = successorsOf(found, fsid, choices);
  const isOwn = (osd: FoundOsd) =>
    osd.fsid === fsid && !successors.some((store) => knows(store, osd));
  const survey = {
    ...found,
    osds: found.osds.filter(isOwn),
    stores: found.stores.filter((store) => !successors.includes(store)),
  };
  const stores = storesOf(survey, fsid);
  const whole = stores.filter(({ damage }) => damage === undefined);
  return {
    choices,
    cluster: { fsid, givenUp: givenUpOsds(found, successors, choices) },
    survey,
    successors,
    stores,
    whole,
    usable: whole.filter((store) => !isDiscarded(store, choices)),
    damaged: [
      ...survey.damaged,
      ...stores.flatMap((store) => (store.damage ? [{ ...store, unreadable: store.damage }] : [])),
    ],
    kept: survey.osds.filter((osd) => !isLeftOut(osd, choices)),
    name: newName(found),
  };
}

/** Rule 2. */
function resumePreparedStore(situation: Situation): Decision | undefined {
  const { cluster, survey, usable, whole, kept } = situation;
  const prepared = usable.find(({ preparedBy }) => preparedBy === survey.recovery);
  if (prepared === undefined || isOvertaken(prepared, whole, kept)) return undefined;
  return { type: "restore", ...cluster, store: prepared, name: prepared.name };
}

/** Rule 3. It also holds for stores that `--without` names. */
function keepSoundQuorum(situation: Situation): Decision | undefined {
  const { survey, whole } = situation;
  const serving = whole.find(
    (store) => store.state === "inQuorum" && isAtItsAddress(survey, store),
  );
  const isSound = serving !== undefined && judge(serving, situation).type !== "storeTooOld";
  return isSound ? keepStore(serving, situation) : undefined;
}

/**
 * Rule 4. The copy of a store that changes can fail, so a mon in quorum may be healthy although its
 * store seems damaged. Neither a full disk nor an old image says anything about a store.
 */
function refuseUncheckedStores({ damaged, choices }: Situation): Decision | undefined {
  const tooNew = damaged.filter((store) => seemsNewer(store) && !isDiscarded(store, choices));
  if (tooNew.length > 0) return refuse({ type: "storesNewer", stores: tooNew });
  const unread = damaged.filter(({ state }) => state === "inQuorum");
  if (unread.length > 0) return refuse({ type: "quorumUnread", stores: unread });
  const untried = damaged.filter((store) => store.lacksRoom && !isDiscarded(store, choices));
  return untried.length > 0 ? refuse({ type: "noRoom", stores: untried }) : undefined;
}

/**
 * Whether Ceph's tools have failed as they do on the store of a newer release: RocksDB has read it,
 * and they do not understand what it contains.
 */
export const seemsNewer = ({ unreadable }: Pick<DamagedStore, "unreadable">): boolean =>
  /error decoding osdmap|unsupported features|error checking features/.test(unreadable);

/** Rule 5. A single mon cannot form the quorum of a stretch cluster. */
function refuseStretchCluster({ stores }: Situation): Decision | undefined {
  return stores[0]?.isStretched === true ? refuse({ type: "stretched" }) : undefined;
}

/** Rule 6. To get the earlier cluster back gives up the data on the successor's OSDs. */
function refuseToReplaceSuccessor({ successors, kept, choices }: Situation): Decision | undefined {
  const [successor] = successors;
  if (successor !== undefined && !choices.mayRebuild)
    return refuse({ type: "storeOfSuccessor", store: successor, osds: eldersOf(successor, kept) });
  return undefined;
}

/** Rule 7. Undefined if there is no such store, or if a rebuild gives a better one. */
function restoreFreshestStore(situation: Situation): Decision | undefined {
  const { cluster, survey, usable, choices, name } = situation;
  const [store] = usable;
  if (store === undefined) return undefined;
  const mismatch = otherHistory(store, situation);
  if (mismatch !== undefined) {
    // a rebuild would lack the newer maps too, because they are on OSDs that are left out
    const isInVain = mismatch.type === "storeTooOld" && mismatch.isLeftOut;
    return isInVain ? refuse(mismatch) : undefined;
  }
  if (startsAsItIs(survey, store)) return keepStore(store, situation);
  const verdict = judge(store, situation);
  const refusals = [
    missingOsds(store, survey, choices) ?? [],
    "store" in verdict ? verdict : [],
  ].flat();
  return refusals.length === 0 ? { type: "restore", ...cluster, store, name } : { refusals };
}

/** Rule 8. */
function rebuildFromOsds(situation: Situation): Decision {
  const { cluster, survey, stores, kept, choices, name } = situation;
  const unasked = storesThatRebuildLoses(situation);
  const refusals = [
    ...(unasked === undefined || choices.mayRebuild ? [] : [unasked]),
    ...againstRebuild(survey, cluster.fsid, name, choices),
  ];
  if (refusals.length > 0) return { refusals };
  const source = stores.find(
    (each) => !isDiscarded(each, choices) && (each.saved?.users.length ?? 0) > 0,
  );
  return {
    type: "rebuild",
    ...cluster,
    osds: kept,
    hidden: hiddenOsds(survey, cluster.fsid),
    source,
    node: survey.monNode,
    name,
  };
}

/** The refusal for stores that are old or damaged, but may have what a rebuild loses. */
function storesThatRebuildLoses(situation: Situation): Refusal | undefined {
  const { usable, damaged, choices } = situation;
  const [store] = usable;
  if (store !== undefined) return otherHistory(store, situation);
  const failed = damaged.filter((each) => !isDiscarded(each, choices));
  return failed.length > 0 ? { type: "storesDamaged", stores: failed } : undefined;
}

/** Compares a store with the cluster's OSDs. */
function judge(store: Located<MonStore>, { survey, cluster, choices }: Situation) {
  return compare(store, { ...survey, hidden: hiddenOsds(survey, cluster.fsid) }, choices);
}

/** Why the OSDs have maps that the store lacks; undefined if nothing shows that. */
function otherHistory(store: Located<MonStore>, situation: Situation): Mismatch | undefined {
  const { kept } = situation;
  const verdict = judge(store, situation);
  if (verdict.type === "storeTooOld") return verdict;
  if (verdict.type !== "storeNotCompared") return undefined;
  // an OSD that the store knows as down has at most the store's maps
  const isUnrelated = kept.length > 0 && !kept.some((osd) => knows(verdict.store, osd));
  return isUnrelated ? verdict : undefined;
}

/** The plan that leaves the store's mon as it is, unless the OSDs speak against that store. */
function keepStore(store: Located<MonStore>, situation: Situation): Decision {
  const verdict = judge(store, situation);
  return "store" in verdict
    ? refuse(verdict)
    : { type: "identity", ...situation.cluster, store, mustOpen: verdict.type === "unopened" };
}

/**
 * Whether an operator has run since an interrupted run prepared this store: it has added mons to
 * it, or has started the former ones.
 */
function isOvertaken(
  prepared: MonStore,
  stores: readonly MonStore[],
  osds: readonly FoundOsd[],
): boolean {
  const hasRival = stores.some((store) => store !== prepared && store.state === "inQuorum");
  // the OSDs may be a moment ahead of a mon that serves them
  const isStale = prepared.state !== "inQuorum" && isBehind(prepared, osds);
  return Object.keys(prepared.mons).length > 1 || hasRival || isStale;
}

/** What is known before the OSDs stop. The survey has only this cluster's OSDs. */
function againstRebuild(survey: Survey, fsid: string, mon: string, choices: Choices): Refusal[] {
  const osds = survey.osds.filter((osd) => !isLeftOut(osd, choices));
  const locked = claimsOf(survey, fsid)
    .filter((claims) => !isOpenable(claims))
    .map(({ place }) => place);
  if (osds.length + locked.length + hiddenOsds(survey, fsid) === 0)
    return [{ type: "nothingFound" }];
  // the unlocked devices are the last access to their data, so their OSDs must not stop
  const encrypted = survey.osds
    .filter((osd) => lacksPassphrase(osd) && osd.isLocked !== true)
    .map(({ id }) => id);
  const closed = osds
    .filter((osd) => lacksPassphrase(osd) && osd.isLocked === true)
    .map(({ id }) => id);
  const isAbsent = (id: number) =>
    !osds.some((osd) => osd.id === id) && !choices.without.includes(`osd.${id}`);
  const newer = newerThan(lastMapOf(osds, hiddenOsds(survey, fsid)), survey.osds);
  const refusals: (Refusal | false | undefined)[] = [
    newer.length > 0 &&
      choices.trusted !== `mon.${mon}` && { type: "newerLeftOut", osds: newer, mon },
    survey.fsid === fsid && unlessHidden(survey.deployed.filter(isAbsent), survey, fsid),
    locked.length > 0 && { type: "claimsLocked", places: locked },
    encrypted.length > 0 && { type: "osdsEncrypted", ids: encrypted },
    closed.length > 0 && { type: "osdsLocked", ids: closed },
  ];
  return refusals.filter((each) => each !== false && each !== undefined);
}

/**
 * The newest OSD map of a store that is rebuilt from these OSDs. One that was not opened yet may
 * give it any map.
 */
export function lastMapOf(osds: readonly FoundOsd[], hidden: number): number {
  return hidden > 0 ? Infinity : Math.max(...osds.map(({ epoch }) => epoch ?? Infinity));
}

/**
 * The stores of mons that have started empty with the cluster's fsid, and have got OSDs of their
 * own since.
 */
function successorsOf(
  { stores, osds }: Survey,
  fsid: string,
  choices: Choices,
): Located<MonStore>[] {
  const kept = osds.filter((osd) => osd.fsid === fsid && !isLeftOut(osd, choices));
  return stores.filter(
    (store) => store.fsid === fsid && store.osds.length > 0 && eldersOf(store, kept).length > 0,
  );
}

/**
 * A single mon elects itself even if its Service has got another address. Several mons prove their
 * addresses by their quorum.
 */
export function isAtItsAddress(
  { addresses }: Pick<Survey, "addresses">,
  { name, mons }: MonStore,
): boolean {
  return (
    addresses === undefined || Object.keys(mons).length > 1 || addresses.includes(mons[name] ?? "")
  );
}

/**
 * Whether an OSD has a newer map than the store. Mons that were restored from old snapshots form a
 * quorum all the same.
 */
function isBehind({ fsid, osdEpoch }: MonStore, osds: readonly FoundOsd[]): boolean {
  return osds.some((osd) => osd.fsid === fsid && (osd.epoch ?? 0) > osdEpoch);
}

/**
 * Whether only a later look shows if the quorum is sound. A mon that has lost the others counts
 * itself in quorum until its lease ends, and an OSD may have got a new map after the stores were
 * read.
 */
export function isQuorumInDoubt({ stores, osds }: Pick<Survey, "stores" | "osds">): boolean {
  const serving = stores.filter(({ state }) => state === "inQuorum");
  const isMinority = ({ fsid, mons }: MonStore) =>
    2 * serving.filter((other) => other.fsid === fsid).length <= Object.keys(mons).length;
  return serving.some((store) => isMinority(store) || isBehind(store, osds));
}

/** The encrypted claims that may have an OSD of this cluster. */
const claimsOf = ({ encrypted }: Survey, fsid: string) =>
  encrypted.filter((claims) => (claims.fsid ?? fsid) === fsid);

/** The number of OSDs that may show once the user has agreed to unlock their claims. */
function hiddenOsds(survey: Survey, fsid: string): number {
  return survey.hasOpened
    ? 0
    : claimsOf(survey, fsid).filter((claims) => isOpenable(claims) && !claims.showsOsd).length;
}

/**
 * Rule 1. A cluster counts if it has OSDs, on the nodes or in a store: the one that GitOps forms on
 * used disks has none.
 */
function chooseCluster(
  { stores, osds, encrypted, fsid: own, otherFsids }: Survey,
  { fsid: chosen, abandoned }: Choices,
): string | Refusal {
  const withOsds = [...osds, ...stores.filter((store) => store.osds.length > 0)].map(
    ({ fsid }) => fsid,
  );
  const locked = encrypted.filter(({ showsOsd }) => !showsOsd);
  const fsids = [...new Set([...withOsds, ...locked.flatMap(({ fsid }) => fsid ?? chosen ?? [])])]
    .filter((fsid) => !otherFsids.includes(fsid))
    .filter((fsid) => fsid !== abandoned)
    .sort();
  if (chosen !== undefined && !fsids.includes(chosen))
    return { type: "unknownFsid", fsid: chosen, fsids };
  const [only, ...more] = chosen === undefined ? fsids : [chosen];
  const unmarked = locked.filter(({ fsid }) => fsid === undefined).map(({ place }) => place);
  if (only === undefined) {
    if (unmarked.length > 0) return { type: "claimsUnmarked", places: unmarked };
    const ofOthers = otherFsids.filter((fsid) => withOsds.includes(fsid));
    return ofOthers.length > 0
      ? { type: "onlyOtherClusters", fsids: ofOthers }
      : { type: "nothingFound" };
  }
  if (more.length > 0) return { type: "severalClusters", fsids };
  if (own !== undefined && own !== only && fsids.includes(own))
    return { type: "clusterInUse", fsid: own };
  return only;
}

/**
 * The stores with OSDs, the freshest first. Mons that started empty with the old fsid have none.
 */
function storesOf({ stores }: Survey, fsid: string): Located<MonStore>[] {
  return stores
    .filter((store) => store.fsid === fsid && store.osds.length > 0)
    .sort(
      (a, b) =>
        b.osdEpoch - a.osdEpoch ||
        b.version - a.version ||
        daemonIndex(a.name) - daemonIndex(b.name),
    );
}

/** Whether the store is that of the only mon, which the operator starts without help. */
function startsAsItIs({ fsid, reachable, listed }: Survey, store: Located<MonStore>): boolean {
  const isListed = reachable.some(
    ({ id, address, hostname }) =>
      id === store.name && address === store.mons[id] && hostname === store.place,
  );
  return (
    (fsid ?? store.fsid) === store.fsid &&
    Object.keys(store.mons).length === 1 &&
    listed.count === 1 &&
    isListed
  );
}

/**
 * A name that no mon has had: an old store that returns under the same name would overwrite the new
 * one.
 */
export function newName({ folders, stores, listed }: Survey): string {
  const used = [...folders, ...stores.flatMap(({ mons }) => Object.keys(mons))];
  const last = Math.max(listed.lastIndex, ...used.map(daemonIndex));
  // if nothing records the earlier names, a node that returns may have any letter
  return daemonLetters((last < 0 ? daemonIndex("z") : last) + 1);
}

/**
 * Refuses if an OSD with data was not seen: it may have a newer map, and its node a newer store.
 */
export function missingOsds(
  { fsid, osds: mapped }: Pick<MonStore, "fsid" | "osds">,
  survey: Survey,
  choices: Choices,
): Refusal | undefined {
  const seen = survey.osds
    .filter((osd) => osd.epoch !== undefined || mayOpen(osd, survey.hasOpened))
    .map(({ uuid }) => uuid);
  const ids = mapped
    .filter((osd) => osd.isIn && !seen.includes(osd.uuid) && !isLeftOut(osd, choices))
    .map(({ id }) => id);
  return unlessHidden(ids, survey, fsid);
}

function unlessHidden(ids: readonly number[], survey: Survey, fsid: string): Refusal | undefined {
  return ids.length <= hiddenOsds(survey, fsid) ? undefined : { type: "osdsMissing", ids };
}

function givenUpOsds(survey: Survey, successors: readonly MonStore[], choices: Choices): string[] {
  const abandoned = survey.stores.filter((store) => store.fsid === choices.abandoned);
  const mapped = [...successors, ...abandoned].flatMap(({ osds }) => osds);
  return [
    ...new Set(
      [...mapped, ...survey.osds.filter((osd) => osd.fsid === choices.abandoned)].map(
        ({ uuid }) => uuid,
      ),
    ),
  ];
}

/**
 * The stores that must not start again: the cluster's other ones, and those of the empty cluster
 * that had taken its place.
 */
export function storesToSetAside(
  { stores, fsid: own, otherFsids }: Survey,
  fsid: string,
  kept: string,
): Located<MonStore>[] {
  const fsids = [fsid, "", own].filter((each) => each !== undefined && !otherFsids.includes(each));
  return stores.filter((store) => store.name !== kept && fsids.includes(store.fsid));
}
