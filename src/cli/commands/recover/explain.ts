import { type KubeObject, namespaceOf, type Stored } from "../../../library/kube/index.ts";
import { names, type PlacedMon, passphraseName } from "../../../operator/cluster/for-recovery.ts";
import { type Located, newerThan } from "./compare.ts";
import {
  isAtItsAddress,
  lastMapOf,
  type Plan,
  type Refusal,
  type Survey,
  seemsNewer,
} from "./decide.ts";
import { explainFilesystemRefusal } from "./explain-filesystems.ts";
import type { DamagedStore, FoundOsd, MonStore } from "./node-program.ts";
import type { Rook } from "./recovery.ts";
import { newestOf, type Sources } from "./saved.ts";

const sayStore = ({ name, place }: Located<{ readonly name: string }>) => `mon ${name} on ${place}`;

const sayFailures = (stores: readonly Located<DamagedStore>[]) =>
  stores.map((each) => `${sayStore(each)} (${each.unreadable})`).join(", ");

function sayUnread(store: DamagedStore): string {
  if (seemsNewer(store)) return "probably newer than the image";
  return store.hasCrashed ? "not checked" : "unreadable";
}

const sayOsds = (osds: readonly Located<FoundOsd>[]) =>
  osds.map(({ id, place }) => `osd.${id} on ${place}`).join(", ");

/** By uuid, because another OSD may have the same id. */
const withoutOsds = (osds: readonly FoundOsd[]) =>
  `--without ${osds.map(({ uuid }) => `osd.${uuid}`).join(",")}`;

const states = {
  stopped: "stopped",
  running: "running without a quorum",
  inQuorum: "in quorum",
} as const;

const encryption = {
  untried: ", encrypted",
  fits: ", encrypted, its passphrase fits",
  wrong: ", encrypted, its passphrase does not fit",
} as const;

const ofClaims = {
  untried: "no Secret has its passphrase",
  fits: "its passphrase fits",
  wrong: "its passphrase does not fit",
} as const;

/** One line for the Secret, and for each store and OSD. */
export function explainSurvey({
  fsid,
  stores,
  damaged,
  osds,
  duplicates = [],
  encrypted,
  addresses,
}: Survey): string[] {
  const single = osds.filter((osd) => !duplicates.some(({ uuid }) => uuid === osd.uuid));
  return [
    `Secret ${names.identity}: ${fsid === undefined ? "missing" : `cluster ${fsid}`}`,
    ...stores.map((store) => {
      const content = `cluster ${store.fsid}, ${store.osds.length} OSDs, OSD map ${store.osdEpoch}, version ${store.version}`;
      const isCutOff = store.state === "inQuorum" && !isAtItsAddress({ addresses }, store);
      const flaws = [
        isCutOff && `no Service has its address ${store.mons[store.name]}`,
        store.damage && `${store.hasCrashed ? "not checked" : "damaged"} (${store.damage})`,
      ];
      return `${sayStore(store)}: ${[store.fsid === "" ? "empty" : content, states[store.state], ...flaws].filter(Boolean).join(", ")}`;
    }),
    ...damaged.map((store) => `${sayStore(store)}: ${sayUnread(store)} (${store.unreadable})`),
    ...[...single, ...duplicates].map(
      ({ id, place, fsid, epoch, unreadable, isEncrypted, passphrase }) => {
        const more =
          epoch === undefined
            ? unreadable === undefined
              ? ""
              : `, unreadable (${unreadable})`
            : `, OSD map ${epoch}`;
        return `osd.${id} on ${place}: cluster ${fsid}${isEncrypted ? encryption[passphrase ?? "untried"] : ""}${more}`;
      },
    ),
    ...encrypted.map(({ place, fsid, passphrase, unreadable }) => {
      const state =
        unreadable === undefined ? ofClaims[passphrase ?? "untried"] : `unreadable (${unreadable})`;
      return `${place}: ${fsid === undefined ? "" : `cluster ${fsid}, `}encrypted, ${state}`;
    }),
  ].map((line) => `  ${line}`);
}

/** What a rebuilt store lacks. */
export function explainLost(
  sources: Sources & { readonly store: Located<MonStore> | undefined },
): string[] {
  const { store, backup } = newestOf(sources);
  const since = [
    backup && `the backup of ${backup.created}`,
    store &&
      sources.store &&
      `the store of ${sayStore(sources.store)}, whose last OSD map ${store.osdEpoch} is of ${store.changedAt}`,
  ].filter(Boolean);
  const lost =
    since.length > 0
      ? [
          `the changes of users, keys and settings after ${since.join(" and ")}; users that were deleted since then are valid again`,
          "settings that were made with `ceph fs set` or `ceph mgr module enable` and are not in your objects",
        ]
      : [
          "Ceph's users, except those of OSDs; the operator creates those of daemons and CSI again",
          "settings that were made with `ceph config set` or `ceph fs set` and are not in your objects",
          "config-key: the dashboard's users, access to mirror peers, and the passphrases of encrypted disks of nodes",
        ];
  return lost.map((line) => `  - ${line}`);
}

/** What the user risks by a plan that replaces the mons, by `--trust`, or by leaving out OSDs. */
export function explainRisks(
  plan: Plan,
  { osds, full }: Survey,
  trusted: string | undefined,
): string[] {
  const lost = osds.filter(({ uuid }) => plan.givenUp.includes(uuid));
  const place = plan.type === "rebuild" ? plan.node : plan.store.place;
  const replacesMons = plan.type !== "identity";
  const lastMap = plan.type === "rebuild" ? lastMapOf(plan.osds, plan.hidden) : plan.store.osdEpoch;
  const newer = newerThan(lastMap, osds).filter(
    (osd) => osd.fsid === plan.fsid && !lost.includes(osd),
  );
  return [
    newer.length > 0 &&
      `The store does not have the newer maps of ${sayOsds(newer)}. --without does not keep OSDs from running, and they DELETE the pools that the store does not know; take them out of --without, unless you give up those pools.`,
    plan.type !== "rebuild" &&
      trusted !== undefined &&
      `With --trust, the store of ${trusted} may serve even if no OSD can be compared with it. ${oldStoreRisk}.`,
    replacesMons &&
      lost.length > 0 &&
      `It gives up the data on ${sayOsds(lost)}, and deletes their Deployments; wipe those disks afterwards.`,
    replacesMons &&
      full.includes(place) &&
      `The disk of dataDirHostPath on ${place} is 95 % full or more; free some of it, or the new mon may not start.`,
  ].filter((line) => line !== false);
}

const trustAnyway = (mon: string) =>
  `--without keeps no OSD from starting, and one with a newer map DELETES the pools that the store does not know; to give those up, continue with --trust mon.${mon}`;

const oldStoreRisk =
  "If it is older than the OSDs, they DELETE the pools that it does not know, with their data";

/** For a namespace without a CephCluster, which the user may have named by mistake. */
export function explainOthers(clusters: readonly Stored<KubeObject>[]): string[] {
  const homes = [...new Set(clusters.map(namespaceOf))].join(", ");
  return homes === ""
    ? []
    : [
        `The CephClusters are in ${homes}; to recover one of them, do not continue, and give its namespace with -n.`,
      ];
}

/** Undefined if mounted volumes reconnect to the new mon. */
export function whyMountsStop(
  plan: Plan,
  { address }: PlacedMon,
): Parameters<typeof explainMounts>[0] | undefined {
  if (plan.type === "rebuild") return "rebuilt";
  if (plan.type === "restore" && plan.name === plan.store.name) return "unknown";
  return Object.values(plan.store.mons).includes(address) ? undefined : "moved";
}

/** For a recovery after which mounted volumes do not reconnect; `nodes` have some attached. */
export function explainMounts(
  cause: "rebuilt" | "moved" | "unknown",
  nodes: readonly string[],
): string {
  const causes = {
    rebuilt: "A rebuilt mon does not accept the tickets of earlier clients",
    moved:
      "The new mon has another address than the previous ones, which mirror peers and external consumers need too",
    unknown:
      "If the interrupted run has rebuilt the store or changed the mons' address, earlier clients do not reconnect",
  };
  const where = nodes.length === 0 ? "" : `; volumes are attached to ${nodes.join(", ")}`;
  return `${causes[cause]}: restart all Pods that mount volumes, and reboot a node on which one hangs${where}`;
}

/** What follows for mons on claims; `mons` are those that had one. */
export function explainClaims(mons: readonly string[]): string[] {
  if (mons.length === 0) return [];
  return [
    "The recovered mon starts in dataDirHostPath. If the spec asks for PVCs, the operator replaces it by mons on new PVCs, which need free volumes.",
    "If placement.mon leaves no node for one more mon, set mon.count to 1 until the recovered mon is gone, and then back.",
    `No mon uses these PVCs any more; delete them once Ceph has your data: ${mons.map((id) => names.mon(id)).join(", ")}`,
  ];
}

/** The steps of a plan, for the user to confirm. */
export function explainPlan(
  plan: Plan,
  { stores }: Pick<Survey, "stores">,
  backup: Sources["backup"],
): string[] {
  const identity = `write the fsid and keys to Secret ${names.identity}`;
  const rest = [
    "move the other mon stores to set-aside/ next to them",
    identity,
    "let the operator start that mon and add others",
  ];
  const steps = (...lines: string[]) => [
    `To recover cluster ${plan.fsid}, the command will:`,
    ...lines.map((line) => `  - ${line}`),
  ];
  switch (plan.type) {
    case "identity":
      if (plan.mustOpen)
        return steps(
          `open the stopped OSDs, to compare them with the store of ${sayStore(plan.store)}; no daemon stops`,
        );
      return steps(
        `read the keys from a copy of the store of ${sayStore(plan.store)}`,
        `${identity}; no daemon stops`,
      );
    case "restore":
      if (plan.name === plan.store.name)
        return [
          ...steps(
            `continue with ${sayStore(plan.store)}, which an interrupted run has prepared`,
            ...rest,
          ),
          ...(backup
            ? [
                `If that run has rebuilt the store without this backup, add --without mon.${plan.name} to rebuild it again.`,
              ]
            : []),
        ];
      return [
        ...steps(
          "stop all mons and mgrs",
          `make a copy of the store of ${sayStore(plan.store)} the only mon, ${plan.name}`,
          ...rest,
        ),
        ...sayUnseen(plan.store, stores),
      ];
    case "rebuild":
      return [
        ...steps(
          "stop all daemons",
          `rebuild a store from ${plan.osds.length + plan.hidden} OSDs for the only mon, ${plan.name} on ${plan.node}`,
          ...rest,
        ),
        "Pools and their data are kept. A rebuilt store does not have:",
        ...explainLost({ store: plan.source, backup }),
        "Mounted volumes stop working until their Pods restart.",
      ];
  }
}

/** What the user agrees to in addition, if the operator is Rook's. */
export function explainRook(rook: Rook | undefined): string[] {
  if (rook === undefined) return [];
  return [
    `It first stops Rook's operator in namespace ${rook.namespace}, for all its clusters, and starts it again when the recovery is finished.`,
    "By continuing, also with --yes, you confirm that you have SUSPENDED Flux, Argo CD and whatever else would start that operator.",
  ];
}

/** The OSDs' maps do not show whether another mon had later keys or settings. */
function sayUnseen({ fsid, mons }: MonStore, stores: readonly MonStore[]): string[] {
  const whole = stores.filter((store) => store.fsid === fsid && store.damage === undefined);
  const unseen = Object.keys(mons).filter((name) => !whole.some((store) => store.name === name));
  if (unseen.length === 0) return [];
  return [
    `The command has found no readable store of mon ${unseen.join(", ")}. Keys, passphrases and settings that only such a store has are lost.`,
  ];
}

/** Why the command refuses, and what the user can do. */
export function explainRefusal(refusal: Refusal): string {
  if ("name" in refusal) return explainFilesystemRefusal(refusal);
  if ("store" in refusal || "stores" in refusal || "osds" in refusal) return explainStores(refusal);
  switch (refusal.type) {
    case "nothingFound":
      return "the nodes have neither OSDs nor a mon store with OSDs; check dataDirHostPath, that all nodes have joined Kubernetes, and that PVCs are Bound and have their previous names and labels";
    case "onlyOtherClusters":
      return `the nodes have only OSDs of CephClusters in other namespaces (fsid ${refusal.fsids.join(", ")}), so this namespace has nothing to recover; leave these disks to their clusters, which kubectl get cephcluster --all-namespaces lists`;
    case "severalClusters":
      return `the nodes have data of the clusters ${refusal.fsids.join(" and ")}; choose one with --fsid`;
    case "unknownFsid":
      return `--fsid is ${refusal.fsid}, but the nodes have data of ${refusal.fsids.join(" and ") || "no cluster"} for this namespace`;
    case "clusterInUse":
      return `Secret ${names.identity} belongs to cluster ${refusal.fsid}, which has OSDs too; the command does not replace a cluster that may have data; if nobody needs it, continue with --abandon ${refusal.fsid}, which gives up the data on its OSDs`;
    case "stretched":
      return "the store is that of a stretch cluster; this command cannot recover such a cluster";
    case "claimsLocked":
      return `no mon store can be used, and the command has no passphrase that opens ${refusal.places.join(", ")}; it reads those in Secrets, and none in Vault; restore Secret ${passphraseName("PVC")}, also with --from, or a mon's volume, or rebuild from the other OSDs with --without ${refusal.places.join(",")}; a rebuild stops all OSDs, and one whose passphrase is lost never starts again`;
    case "claimsUnmarked":
      return `only the encrypted ${refusal.places.join(", ")} may have OSDs, and no header specifies their cluster; give its fsid with --fsid`;
    case "osdsMissing": {
      const osds = refusal.ids.map((id) => `osd.${id}`);
      return `the command cannot read ${osds.join(", ")}, so a newer map or mon store may exist; bring back the nodes, disks and PVCs, or, at the risk that they delete newer pools if they return, continue with --without ${osds.join(",")}`;
    }
    case "osdsEncrypted":
      return `only the mon stores had the passphrases of ${refusal.ids.map((id) => `osd.${id}`).join(", ")}, and the command can read them in none, so it rebuilds none; do not reboot their nodes, where the devices are still unlocked, and run the command with --from and a backup that has these passphrases, or restore a mon's directory`;
    case "osdsLocked": {
      const osds = refusal.ids.map((id) => `osd.${id}`);
      return `the command has no passphrase that opens ${osds.join(", ")}; run it with --from and a backup that has these passphrases, or rebuild from the other OSDs with --without ${osds.join(",")}`;
    }
  }
}

type OfStores = Extract<Refusal, { store: unknown } | { stores: unknown } | { osds: unknown }>;

function explainStores(refusal: OfStores): string {
  switch (refusal.type) {
    case "storeTooOld": {
      const { store, osd } = refusal;
      const first = refusal.isLeftOut ? "take the OSDs out of --without, and " : "";
      return `the freshest store, that of ${sayStore(store)}, has OSD map ${store.osdEpoch}, but osd.${osd.id} on ${osd.place} has ${osd.epoch}; bring back the node with a newer store, or ${first}rebuild one from the OSDs with --rebuild${refusal.mayBeTrusted ? `. ${trustAnyway(store.name)}` : ""}`;
    }
    case "newerLeftOut":
      return `a rebuilt store would not have the newer maps of ${sayOsds(refusal.osds)}; take the OSDs out of --without. ${trustAnyway(refusal.mon)}`;
    case "storeNotCompared":
      return `the command can read no OSD that is up in the store of ${sayStore(refusal.store)}, so it cannot tell whether that store is current. ${oldStoreRisk}; bring back such an OSD, give a backup with its passphrase in --from, use --rebuild if the cluster has replaced all its OSDs since, or, if you are sure that no mon has run since this one, continue with --trust mon.${refusal.store.name}`;
    case "osdsUnknown":
      return `the store of ${sayStore(refusal.store)} does not know ${sayOsds(refusal.osds)}, which the command cannot open; if those have your data, bring back a mon's directory, or give a backup with their passphrases in --from; if they were removed from the cluster, continue with ${withoutOsds(refusal.osds)}`;
    case "storeOfSuccessor":
      return `${sayStore(refusal.store)} has started empty with the fsid of an earlier cluster, and does not know its ${sayOsds(refusal.osds)}; to get that cluster back, continue with --rebuild, which gives up the data on the new OSDs; to keep the new cluster, continue with ${withoutOsds(refusal.osds)}`;
    case "twoHistories":
      return `the newest OSD map is of a later cluster with the same fsid, which does not know ${sayOsds(refusal.osds)}; name the OSDs of the cluster that you give up in --without, as osd.UUID; to give up the earlier one, continue with ${withoutOsds(refusal.osds)}`;
    case "osdsDuplicated":
      return `several disks show the same OSD (${sayOsds(refusal.osds)}): they are one shared disk, which the command must not open twice, or one is a copy that may be old; keep their data, and detach all but the one on which the OSD ran last, or name the other nodes in --without`;
    case "quorumUnread":
      return `the command cannot verify a copy of the store of ${sayFailures(refusal.stores)}, and stops no mon that is in quorum; check that the nodes have free space for a copy, and run the command again; if the store is damaged, first scale the Deployment of its mon to 0`;
    case "noRoom":
      return `the disk is too full for copies of the store of ${sayFailures(refusal.stores)}; free space for dataDirHostPath and the kubelet's directory, but remove no mon's directory; or, at the risk of losing the freshest store, continue with --without ${refusal.stores.map(({ name }) => `mon.${name}`).join(",")}`;
    case "storesNewer":
      return `a newer Ceph than the image has probably written the store of ${refusal.stores.map(sayStore).join(", ")}, as after a restore of etcd; set cephVersion.image to the image that ran last, and run the command again only if the cluster does not become Ready; if the spec has that image, the store is damaged: continue with --without ${refusal.stores.map(({ name }) => `mon.${name}`).join(",")}`;
    case "toolCrashed": {
      const stores = refusal.stores.map((store) => `the store of ${sayStore(store)}`);
      const unread = [...stores, ...refusal.osds.map((osd) => sayOsds([osd]))];
      return `a program of Ceph crashed while it read ${unread.join(", ")}, and reported no damage, so the data may be intact; check that the nodes have free memory, and run the command again; if the program crashes again, set cephVersion.image to the newest patch version of the same Ceph version`;
    }
    case "storesDamaged":
      return `no store can be used, and Ceph cannot read that of ${refusal.stores.map(sayStore).join(", ")}; repair one, or rebuild one from the OSDs with --rebuild`;
  }
}
