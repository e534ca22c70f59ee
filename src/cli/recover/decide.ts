import { daemonIndex, daemonLetters } from "../../ceph/daemon-letters.ts";
import type { KnownMon } from "../../daemons/known-mons.ts";
import {
  compare,
  eldersOf,
  isLeftOut,
  isOpenable,
  knows,
  type Located,
  lacksPassphrase,
  type Mismatch,
  mayOpen,
  newerThan,
} from "./compare.ts";
import type {
  DamagedStore,
  EncryptedClaims,
  FoundOsd,
  LostFilesystem,
  MonStore,
  TaggedPool,
} from "./node-program.ts";
import type { RecoveryOptions } from "./recovery.ts";

/** What the nodes, the claims and Kubernetes have. */
export interface Survey {
  readonly stores: readonly Located<MonStore>[];
  readonly damaged: readonly Located<DamagedStore>[];
  readonly osds: readonly Located<FoundOsd>[];
  /** The names of all mons with a folder or a claim, also of those without a store. */
  readonly folders: readonly string[];
  /** While such claims are locked, they do not show which OSD they have. */
  readonly encrypted: readonly Located<EncryptedClaims & { readonly showsOsd: boolean }>[];
  /** Those of nodes' disks in the stores and the backup, by the uuids of the OSDs. */
  readonly passphrases: Readonly<Record<string, string>>;
  /** The places whose dataDirHostPath is so full that a mon does not start with Ceph's defaults. */
  readonly full: readonly string[];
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
  /** The number of mons in the endpoints, and the highest index that one has had. */
  readonly listed: { readonly count: number; readonly lastIndex: number };
  /** The uid of the recovery that has begun. */
  readonly recovery: string | undefined;
}

/** Why the command does nothing more. */
export type Refusal =
  | Mismatch
  | { readonly type: "nothingFound" }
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
  | { readonly type: "twoHistories"; readonly osds: readonly Located<FoundOsd>[] }
  | {
      readonly type: "storesDamaged" | "quorumUnread" | "noRoom";
      readonly stores: readonly Located<DamagedStore>[];
    }
  | {
      readonly type: "filesystemUnknown" | "severalRanks" | "firstPoolUnknown";
      readonly name: string;
    };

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

type Choices = Pick<RecoveryOptions, "fsid" | "without" | "mayRebuild" | "trusted" | "abandoned">;

/** The plan, or all that is known to be in its way. */
type Decision = Plan | { readonly refusals: readonly Refusal[] };

const refuse = (...refusals: Refusal[]): Decision => ({ refusals });

const isDiscarded = ({ name }: { readonly name: string }, { without }: Choices) =>
  without.includes(`mon.${name}`);

/** Chooses the cluster, and the way to get its mons back. */
export function decide(found: Survey, choices: Choices): Decision {
  const fsid = chooseCluster(found, choices);
  if (typeof fsid !== "string") return refuse(fsid);
  const successors = successorsOf(found, fsid, choices);
  const cluster = { fsid, givenUp: givenUpOsds(found, successors, choices) };
  const isOwn = (osd: FoundOsd) =>
    osd.fsid === fsid && !successors.some((store) => knows(store, osd));
  const survey = {
    ...found,
    osds: found.osds.filter(isOwn),
    stores: found.stores.filter((store) => !successors.includes(store)),
  };
  const stores = storesOf(survey, fsid);
  const whole = stores.filter(({ damage }) => damage === undefined);
  const usable = whole.filter((store) => !isDiscarded(store, choices));
  const kept = survey.osds.filter((osd) => !isLeftOut(osd, choices));
  const prepared = usable.find(({ preparedBy }) => preparedBy === survey.recovery);
  if (prepared !== undefined && !isOvertaken(prepared, whole, kept))
    return { type: "restore", ...cluster, store: prepared, name: prepared.name };

  const judge = (store: Located<MonStore>) =>
    compare(store, { ...survey, hidden: hiddenOsds(survey, fsid) }, choices);
  const asItIs = (store: Located<MonStore>): Decision => {
    const verdict = judge(store);
    return "store" in verdict
      ? refuse(verdict)
      : { type: "identity", ...cluster, store, mustOpen: verdict.type === "unopened" };
  };
  const serving = whole.find(
    (store) => store.state === "inQuorum" && isAtItsAddress(survey, store),
  );
  if (serving !== undefined && judge(serving).type !== "storeTooOld") return asItIs(serving);
  const damaged = [
    ...survey.damaged,
    ...stores.flatMap((store) => (store.damage ? [{ ...store, unreadable: store.damage }] : [])),
  ];
  // these may be the cluster's own, and healthy: a copy of a store that changes can fail
  const unread = damaged.filter(({ state }) => state === "inQuorum");
  if (unread.length > 0) return refuse({ type: "quorumUnread", stores: unread });
  const failed: Located<DamagedStore>[] = damaged.filter((store) => !isDiscarded(store, choices));
  const untried = failed.filter(({ lacksRoom }) => lacksRoom === true);
  if (untried.length > 0) return refuse({ type: "noRoom", stores: untried });
  if (stores[0]?.isStretched === true) return refuse({ type: "stretched" });
  const [successor] = successors;
  if (successor !== undefined && !choices.mayRebuild)
    return refuse({ type: "storeOfSuccessor", store: successor, osds: eldersOf(successor, kept) });

  const [store] = usable;
  const name = newName(found);
  const verdict = store && judge(store);
  // the OSDs that it knows have at most its own maps, so only others can give a better store
  const isUnrelated =
    verdict?.type === "storeNotCompared" &&
    kept.length > 0 &&
    !kept.some((osd) => knows(verdict.store, osd));
  const mismatch = verdict?.type === "storeTooOld" || isUnrelated ? verdict : undefined;
  if (store !== undefined && verdict !== undefined && mismatch === undefined) {
    if (startsAsItIs(survey, store)) return asItIs(store);
    const refusals = [
      missingOsds(store, survey, choices) ?? [],
      "store" in verdict ? verdict : [],
    ].flat();
    return refusals.length === 0 ? { type: "restore", ...cluster, store, name } : { refusals };
  }
  if (verdict?.type === "storeTooOld" && verdict.isLeftOut) return refuse(verdict);
  // a rebuild loses what these stores may still have
  const unasked: Refusal | undefined =
    mismatch ?? (failed.length > 0 ? { type: "storesDamaged", stores: failed } : undefined);
  const refusals = [
    ...(unasked === undefined || choices.mayRebuild ? [] : [unasked]),
    ...againstRebuild(survey, fsid, name, choices),
  ];
  if (refusals.length > 0) return { refusals };
  const source = stores.find(
    (each) => !isDiscarded(each, choices) && (each.saved?.users.length ?? 0) > 0,
  );
  return {
    type: "rebuild",
    ...cluster,
    osds: kept,
    hidden: hiddenOsds(survey, fsid),
    source,
    node: survey.monNode,
    name,
  };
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
 * A cluster counts if it has OSDs, on the nodes or in a store: the one that GitOps forms on used
 * disks has none.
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
  if (only === undefined)
    return unmarked.length === 0
      ? { type: "nothingFound" }
      : { type: "claimsUnmarked", places: unmarked };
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

/** What Kubernetes knows about a file system. `id` is in the handles of its volumes. */
export interface DeclaredFilesystem {
  readonly name: string;
  readonly firstDataPool: string | undefined;
  readonly activeCount: number;
  readonly id: number | undefined;
}

/** The file systems that a rebuild would refuse, whatever the pools show. */
export function withSeveralRanks(
  declared: readonly DeclaredFilesystem[],
  { without }: Pick<Choices, "without">,
): Refusal[] {
  const kept = declared.filter(({ name }) => !without.includes(`fs.${name}`));
  return kept
    .filter(({ activeCount }) => activeCount > 1)
    .map(({ name }) => ({ type: "severalRanks", name }));
}

/**
 * The file systems for a rebuilt store, those with a known id first. The pools' tags say neither
 * which was first, nor how many ranks ran.
 */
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
    const tagged = pools.filter(({ data }) => data === name).map((pool) => pool.name);
    const first = tagged.find((pool) => pool === known.firstDataPool);
    if (first === undefined) return { type: "firstPoolUnknown", name };
    const dataPools = [first, ...tagged.filter((pool) => pool !== first)];
    lost.push({
      name,
      metadataPool,
      dataPools,
      ...(known.id === undefined ? {} : { id: known.id }),
    });
  }
  return lost.sort((a, b) => (a.id ?? Number.MAX_SAFE_INTEGER) - (b.id ?? Number.MAX_SAFE_INTEGER));
}
