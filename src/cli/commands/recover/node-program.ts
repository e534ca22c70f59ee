import type { DataPool } from "../../../operator/kinds/ceph-filesystem/first-data-pool.ts";
import encryptedOsds from "../../../operator/scripts/encrypted_osds.py";
import fromBackup from "../../../operator/scripts/from_backup.py";
import monStores from "../../../operator/scripts/mon_stores.py";
import { commandFor, pythonProgram } from "../../../operator/scripts/python-program.ts";
import recoverNode from "../../../operator/scripts/recover_node.py";
import type { SavedStore } from "../../backups/contents.ts";
import type { Backup } from "../../backups/format.ts";
import type { PodExec } from "./recovery.ts";
import { RecoveryError } from "./recovery.ts";

/** An OSD in the OSD map. */
export interface MappedOsd {
  readonly id: number;
  readonly uuid: string;
  readonly isIn: boolean;
  readonly isUp: boolean;
  /** False if it has never been up in this map or an earlier one. */
  readonly wasUp?: boolean;
}

/** What only the mons have, in the form of a backup. */
export interface StoreContents extends Pick<Backup, "users" | "configKeys"> {
  readonly filesystems?: readonly PastFilesystem[];
}

/** A file system as the mons knew it. It names its pools by their ids. */
export interface PastFilesystem {
  readonly name: string;
  readonly id: number;
  readonly metadataPool: number;
  readonly firstDataPool: number;
  /** The number of ranks that it had, or that it was growing to. */
  readonly ranks: number;
}

/** The folder of a mon. `state` is that of the process which has it open. */
interface MonFolder {
  readonly name: string;
  readonly state: "stopped" | "running" | "inQuorum";
  /** Its release of Ceph, such as `reef`; empty or absent if unknown. */
  readonly release?: string;
  /**
   * If no mon starts on the store, it has no users or file systems, and of config-key only the
   * passphrases that can still be read.
   */
  readonly saved?: StoreContents;
  /** Whether it could not be checked only because a program of Ceph crashed. */
  readonly hasCrashed?: boolean;
}

/** A store whose newest maps Ceph's tools can read. */
export interface MonStore extends MonFolder {
  /** Empty if the mon was never in a quorum. */
  readonly fsid: string;
  /** The addresses in its monmap, by name. */
  readonly mons: Readonly<Record<string, string>>;
  /** The last committed version of Paxos. It starts anew in a rebuilt store. */
  readonly version: number;
  readonly osdEpoch: number;
  /** The times of its first and last OSD map. */
  readonly createdAt?: string;
  readonly changedAt?: string;
  /** Why a copy could not be read to its end, or no mon starts on one. */
  readonly damage?: string;
  readonly osds: readonly MappedOsd[];
  readonly pools?: readonly TaggedPool[];
  readonly isStretched: boolean;
  /** The uid of the recovery that made it; empty for other stores. */
  readonly preparedBy: string;
}

/** A store that Ceph's tools cannot read, with their words. */
export interface DamagedStore extends MonFolder {
  readonly unreadable: string;
  /** Whether it was only not copied, because the node's disk is too full. */
  readonly lacksRoom?: boolean;
}

/** An OSD that runs on a node, or whose label is on a device or claim. */
export interface FoundOsd {
  readonly id: number;
  readonly uuid: string;
  readonly fsid: string;
  /** Of its newest map; unknown for a stopped OSD that was not opened. */
  readonly epoch?: number;
  /** The paths of the node's disks that have it, only if there are several. */
  readonly disks?: readonly string[];
  /** From its label; unknown while it is locked or inactive. */
  readonly createdAt?: string;
  readonly isEncrypted?: boolean;
  /**
   * Whether it is encrypted and not unlocked, so that only the tags of its logical volume name it.
   */
  readonly isLocked?: boolean;
  /**
   * Whether the request's passphrase opens all its devices; undefined without one, or if that could
   * not be tried.
   */
  readonly passphrase?: "fits" | "wrong";
  /** Why it could not be opened. */
  readonly unreadable?: string;
  /** Whether that was a crash of Ceph's program, which had found no damage. */
  readonly hasCrashed?: boolean;
}

/** The encrypted claims of one OSD. */
export interface EncryptedClaims extends Pick<FoundOsd, "passphrase" | "unreadable"> {
  /** From their headers; early releases of Rook wrote none. */
  readonly fsid?: string;
}

/** Those that may open the place's claims. An action that unlocks claims locks them again. */
interface ClaimPassphrases {
  readonly claimPassphrases: readonly string[];
}

/** A pool; `metadata` or `data` names the file system that it is tagged for. */
export interface TaggedPool extends DataPool {
  readonly metadata?: string;
  readonly data?: string;
}

/**
 * A file system for a rebuilt store. The first of `dataPools` is the one that it was created with.
 */
export interface LostFilesystem {
  readonly name: string;
  readonly metadataPool: string;
  readonly dataPools: readonly string[];
  readonly id?: number;
}

/** The mon that gets the prepared store; `addresses` as in mon_host. */
export interface NewMon {
  readonly name: string;
  readonly addresses: string;
  readonly recovery: string;
}

/** The key of `mon.`, of the admin and of each mgr, followed by its pending key if it has one. */
export type StoredKeys = Readonly<Record<string, readonly string[]>>;

/** The requests and answers of recover_node.py. */
export interface NodeActions {
  /**
   * It verifies a copy of each. `freeShare` is that of the disk with dataDirHostPath, from 0 to 1.
   */
  stores(request: object): {
    folders: string[];
    stores: (MonStore | DamagedStore)[];
    freeShare: number;
    /** The output of `ceph-mon --version`. */
    imageVersion: string;
  };
  /**
   * Opening a stopped OSD writes to it, as its start does; so only those of the cluster
   * `opensOsdsOf` are unlocked and opened.
   */
  osds(
    request: ClaimPassphrases & {
      opensOsdsOf?: string | undefined;
      passphrases: Readonly<Record<string, string>>;
    },
  ): {
    osds: FoundOsd[];
    encrypted: EncryptedClaims | null;
  };
  /** Whether it opens all encrypted devices of a claim's place. */
  tryPassphrase(request: { passphrase: string }): { fits: boolean };
  keys(request: { store: string }): StoredKeys;
  /** The new mon is always in a folder of the Pod's node. */
  prepare(request: NewMon & { store: string }): object;
  setAside(request: { stores: readonly string[]; folder: string }): object;
  /** `maps` is a packed store, to which each node adds. */
  collect(
    request: ClaimPassphrases & {
      fsid: string;
      uuids: readonly string[];
      maps?: string | undefined;
    },
  ): {
    maps: string;
    osds: MappedOsd[];
    createdAt: string;
    pools: TaggedPool[];
  };
  rebuild(
    request: NewMon & {
      fsid: string;
      maps: string;
      /** It generates those that are undefined. */
      keys: Record<string, string | undefined>;
      filesystems: readonly LostFilesystem[];
      saved: SavedStore;
    },
  ): object;
}

/** Runs an action in the Pod of a place. @throws RecoveryError if it fails */
export type OnNode = <Action extends keyof NodeActions>(
  place: string,
  action: Action,
  request: Parameters<NodeActions[Action]>[0],
) => Promise<ReturnType<NodeActions[Action]>>;

/**
 * The modules that only this command needs; python-program.ts does not list them, so that the
 * operator does not load them.
 */
export const ownModules = {
  recover_node: recoverNode,
  mon_stores: monStores,
  encrypted_osds: encryptedOsds,
  from_backup: fromBackup,
} as const;

/** The name of the container in the command's Pods. */
export const container = "recover";

/**
 * Runs the actions by exec and not as Jobs: keys must not be in the status of a Pod, and maps are
 * too large for it.
 */
export function onNodeBy(
  exec: PodExec,
  namespace: string,
  podOf: (place: string) => string,
): OnNode {
  const program = pythonProgram("recover_node", ownModules);
  const command = commandFor(program);
  return async (place, action, request) => {
    const stdin = `${program}\n${JSON.stringify({ ...request, action })}`;
    const { stdout, stderr, exitCode } = await exec(
      { namespace, pod: podOf(place), container, command, stdin },
      {},
    );
    if (exitCode !== 0)
      throw new RecoveryError(`the step "${action}" failed on ${place}: ${lastLine(stderr)}`);
    return JSON.parse(lastLine(stdout)) as ReturnType<NodeActions[typeof action]>;
  };
}

const lastLine = (text: string): string => text.trim().split("\n").at(-1) ?? "";
