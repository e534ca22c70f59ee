import { names, passphraseName } from "../../kinds/ceph-cluster/for-recovery.ts";
import type { Located, Plan, Refusal, Survey } from "./decide.ts";
import type { MonStore } from "./node-program.ts";

const sayStore = ({ name, place }: Located<{ readonly name: string }>) => `mon ${name} on ${place}`;

const states = { stopped: "stopped", running: "running without a quorum", inQuorum: "in quorum" } as const;

const encryption = {
  untried: ", encrypted",
  fits: ", encrypted, the backup's passphrase fits",
  wrong: ", encrypted, the backup's passphrase does not fit",
} as const;

const ofClaims = { untried: "no Secret has its passphrase", fits: "its passphrase fits", wrong: "its passphrase does not fit" } as const;

/** One line for the Secret, and for each store and OSD. */
export function explainSurvey({ fsid, stores, damaged, osds, encrypted }: Survey): string[] {
  return [
    `Secret ${names.identity}: ${fsid === undefined ? "missing" : `cluster ${fsid}`}`,
    ...stores.map((store) => {
      const content = `cluster ${store.fsid}, ${store.osds.length} OSDs, OSD map ${store.osdEpoch}, version ${store.version}`;
      return `${sayStore(store)}: ${store.fsid === "" ? "empty" : content}, ${states[store.state]}`;
    }),
    ...damaged.map((store) => `${sayStore(store)}: unreadable (${store.unreadable})`),
    ...osds.map(({ id, place, fsid, epoch, unreadable, isEncrypted, passphrase }) => {
      const more = epoch === undefined ? (unreadable === undefined ? "" : `, unreadable (${unreadable})`) : `, OSD map ${epoch}`;
      return `osd.${id} on ${place}: cluster ${fsid}${isEncrypted ? encryption[passphrase ?? "untried"] : ""}${more}`;
    }),
    ...encrypted.map(({ place, fsid, passphrase, unreadable }) => {
      const state = unreadable === undefined ? ofClaims[passphrase ?? "untried"] : `unreadable (${unreadable})`;
      return `${place}: ${fsid === undefined ? "" : `cluster ${fsid}, `}encrypted, ${state}`;
    }),
  ].map((line) => `  ${line}`);
}

/** What a rebuilt store lacks. */
export const lostInRebuild: readonly string[] = [
  "Ceph's users, except those of OSDs, and of daemons and CSI whose Secrets exist; restart the Pods that mount volumes",
  "settings that were made with `ceph config set` or `ceph fs set` and are not in your objects",
  "config-key: the dashboard's users, access to mirror peers, and the passphrases of encrypted disks of nodes",
].map((line) => `  - ${line}`);

/** What follows for mons on claims; `mons` are those that had one. */
export function explainClaims(mons: readonly string[]): string[] {
  if (mons.length === 0) return [];
  return [
    "The recovered mon starts in dataDirHostPath. If the spec asks for claims, the operator replaces it by mons on new claims, which need free volumes.",
    `No mon uses these claims any more; delete them once Ceph has your data: ${mons.map((id) => names.mon(id)).join(", ")}`,
  ];
}

/** The steps of a plan, for the user to confirm. */
export function explainPlan(plan: Plan, { stores }: Pick<Survey, "stores">, lost = lostInRebuild): string[] {
  const identity = `write the fsid and keys to Secret ${names.identity}`;
  const rest = ["move the other mon stores to set-aside/ next to them", identity, "let the operator start that mon and add others"];
  const steps = (...lines: string[]) => [`To recover cluster ${plan.fsid}, the command will:`, ...lines.map((line) => `  - ${line}`)];
  switch (plan.type) {
    case "identity":
      return steps(`read the keys from a copy of the store of ${sayStore(plan.store)}`, `${identity}; no daemon stops`);
    case "restore":
      if (plan.name === plan.store.name) return steps(`go on with ${sayStore(plan.store)}, which an interrupted run has prepared`, ...rest);
      return [
        ...steps("stop all mons and mgrs", `make a copy of the store of ${sayStore(plan.store)} the only mon, ${plan.name}`, ...rest),
        ...sayUnseen(plan.store, stores),
      ];
    case "rebuild":
      return [
        ...steps(
          "stop all daemons",
          `rebuild a store from ${plan.osds.length + plan.hidden} OSDs for the only mon, ${plan.name} on ${plan.node}`,
          ...rest,
        ),
        "Pools and their data stay. A rebuilt store lacks:",
        ...lost,
      ];
  }
}

/** The OSDs' maps do not show whether another mon had later keys or settings. */
function sayUnseen({ fsid, mons }: MonStore, stores: readonly MonStore[]): string[] {
  const unseen = Object.keys(mons).filter((name) => !stores.some((store) => store.name === name && store.fsid === fsid));
  if (unseen.length === 0) return [];
  return [
    `The command has found no readable store of mon ${unseen.join(", ")}. Keys, passphrases and settings that only such a store has are lost.`,
  ];
}

/** Why the command refuses, and what the user can do. */
export function explainRefusal(refusal: Refusal): string {
  switch (refusal.type) {
    case "nothingFound":
      return "the nodes have neither OSDs nor a mon store with OSDs; check dataDirHostPath, that all nodes have joined Kubernetes, and that claims are Bound and have their former names and labels";
    case "severalClusters":
      return `the nodes have data of the clusters ${refusal.fsids.join(" and ")}; choose one with --fsid`;
    case "unknownFsid":
      return `--fsid is ${refusal.fsid}, but the nodes have data of ${refusal.fsids.join(" and ") || "no cluster"} for this namespace`;
    case "clusterInUse":
      return `Secret ${names.identity} belongs to cluster ${refusal.fsid}, which has OSDs too; the command does not replace a cluster that may have data; if nobody needs it, delete the CephCluster, and run the command before you create it again`;
    case "stretched":
      return "the store is that of a stretch cluster; this command cannot recover such a cluster";
    case "claimsLocked":
      return `no mon store can be used, and the command has no passphrase that opens ${refusal.places.join(", ")}; it reads those in Secrets, and none in Vault; restore Secret ${passphraseName("CLAIM")}, also with --from, or a mon's volume, or rebuild from the other OSDs with --without ${refusal.places.join(",")}; a rebuild stops all OSDs, and one whose passphrase is lost never starts again`;
    case "claimsUnmarked":
      return `only the encrypted ${refusal.places.join(", ")} may have OSDs, and no header names their cluster; give its fsid with --fsid`;
    case "osdsMissing": {
      const osds = refusal.ids.map((id) => `osd.${id}`);
      return `the command cannot read ${osds.join(", ")}, so a newer map or mon store may exist; bring back the nodes, disks and claims, or go on with --without ${osds.join(",")}`;
    }
    case "osdsEncrypted":
      return `only the mon stores had the passphrases of ${refusal.ids.map((id) => `osd.${id}`).join(", ")}, so the command rebuilds none; do not reboot their nodes, where the devices are still unlocked, and run the command with --from and a backup that has these passphrases, or restore a mon's folder`;
    case "osdsLocked": {
      const osds = refusal.ids.map((id) => `osd.${id}`);
      return `the command has no passphrase that opens ${osds.join(", ")}; run it with --from and a backup that has these passphrases, or rebuild from the other OSDs with --without ${osds.join(",")}`;
    }
    case "storeTooOld":
      return `the freshest store, that of ${sayStore(refusal.store)}, has OSD map ${refusal.store.osdEpoch}, but osd.${refusal.osd.id} on ${refusal.osd.place} has ${refusal.osd.epoch}; bring back the node with a newer store, or rebuild one from the OSDs with --rebuild`;
    case "quorumUnread":
      return `the command cannot read a copy of the store of ${refusal.stores.map(sayStore).join(", ")}, and stops no mon that is in quorum; check that the nodes have room for a copy, and run the command again`;
    case "storesDamaged":
      return `no store can be used, and Ceph cannot read that of ${refusal.stores.map(sayStore).join(", ")}; repair one, or rebuild one from the OSDs with --rebuild`;
    case "filesystemUnknown":
      return `the pools have the file system ${refusal.name}, which has no CephFilesystem; create that as it was, or go on with --without fs.${refusal.name}`;
    case "severalRanks":
      return `CephFilesystem ${refusal.name} has an activeCount above 1, and Ceph recovers only one rank; go on with --without fs.${refusal.name}, and recover it by hand`;
    case "firstPoolUnknown":
      return `the first of dataPools in CephFilesystem ${refusal.name} is not a pool of that file system; restore the spec as it was, or go on with --without fs.${refusal.name}`;
  }
}
