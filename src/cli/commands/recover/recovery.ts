import {
  type Clock,
  type createPodExec,
  type Kube,
  monotonicMs,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import type { CephConnector } from "../../../operator/ceph/ceph.ts";
import type { Backup } from "../../backups/format.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import { poll } from "../../waiting/poll.ts";

export type PodExec = ReturnType<typeof createPodExec>;

/** The command refuses or cannot go on; the message is meant for the user. */
export class RecoveryError extends SettingsError {}

/** One error for all obstacles, each of which names its ways on. */
export function refusalFor(obstacles: readonly string[]): RecoveryError {
  const listed = [
    `${obstacles.length} things are in the way:`,
    ...obstacles.map((each) => `  - ${each}`),
  ];
  return new RecoveryError((obstacles.length === 1 ? obstacles : listed).join("\n"));
}

/** What the user has asked for. */
export interface RecoveryOptions {
  readonly namespace: string;
  /** The cluster to recover, if the nodes have several. */
  readonly fsid?: string | undefined;
  /**
   * Nodes (by hostname), claims, mon stores (`mon.a`), OSDs (`osd.3`) and file systems (`fs.myfs`)
   * that the user does without.
   */
  readonly without: readonly string[];
  /** Whether the OSDs' maps may replace stores that are damaged or too old. */
  readonly mayRebuild: boolean;
  /** The store (`mon.a`) that may serve although no OSD could be compared with it. */
  readonly trusted?: string | undefined;
  /** The fsid of a cluster with OSDs that may be replaced. */
  readonly abandoned?: string | undefined;
  /** Whether a recovery that began with a backup may end without one. */
  readonly dropsBackup?: boolean;
  /** The first data pools and the ids that the user gives file systems, by their names. */
  readonly firstPools?: ReadonlyMap<string, string>;
  readonly filesystemIds?: ReadonlyMap<string, number>;
  /** The file systems that had one rank in the end, whatever else shows more. */
  readonly withOneRank?: readonly string[];
  readonly isDryRun: boolean;
  /** The content of `--from`. */
  readonly backup?: Backup | undefined;
}

/** The clients of the command, and its user. */
export interface RecoveryTools {
  readonly kube: Kube;
  readonly exec: PodExec;
  readonly connector: Pick<CephConnector, "connect">;
  readonly clock: Clock;
  readonly say: (line: string) => void;
  /** Asks whether to go on. */
  readonly confirm: () => Promise<boolean>;
  /**
   * Asks whether to cancel deletions before the mons are repaired. Undefined if nobody can be
   * asked, as with `--yes`: agreeing to a recovery is no wish to undo a deletion.
   */
  readonly asksToCancel?: (() => Promise<boolean>) | undefined;
  /** Aborts when the command has to stop. It then only deletes its Pods and its Lease. */
  readonly signal?: AbortSignal;
  /** Undefined if the cluster's operator is Jackdaw's. */
  readonly rook?: Rook | undefined;
}

/** Rook's operator, during one run. */
export interface Rook {
  readonly namespace: string;
  pods(): Promise<Stored<Pod>[]>;
  /** Resolves when its Pod has ended. */
  stop(): Promise<void>;
  /** @throws RecoveryError if it may have run since `stop` */
  requireStopped(): Promise<void>;
  /**
   * Starts it, if the command has stopped it, in this run or an earlier one, and no recovery is
   * unfinished.
   */
  start(): Promise<void>;
  /** What the user must know if it is stopped. */
  explainStop(): Promise<string | undefined>;
}

/**
 * Tools that call `check` before each write to Kubernetes, before and after each step on a node,
 * after each question, and after each pause of a wait.
 */
export function checking(tools: RecoveryTools, check: () => Promise<void>): RecoveryTools {
  const { kube, exec, confirm, clock } = tools;
  const checked = <T>(result: T) => check().then(() => result);
  return {
    ...tools,
    kube: {
      ...kube,
      create: (...call) => check().then(() => kube.create(...call)),
      update: (...call) => check().then(() => kube.update(...call)),
      apply: (...call) => check().then(() => kube.apply(...call)),
      mergePatch: (...call) => check().then(() => kube.mergePatch(...call)),
      delete: (...call) => check().then(() => kube.delete(...call)),
    },
    exec: (...call) => check().then(() => exec(...call).then(checked)),
    confirm: () => confirm().then(checked),
    clock: {
      now: () => clock.now(),
      monotonic: () => monotonicMs(clock),
      after: (...call) => clock.after(...call),
      sleep: (...call) => clock.sleep(...call).then(checked),
    },
  };
}

/** Tools that throw the reason of their signal, also in the middle of a step or of a wait. */
export function interruptible(tools: RecoveryTools): RecoveryTools {
  const { signal } = tools;
  if (signal === undefined) return tools;
  const checked = checking(tools, async () => signal.throwIfAborted());
  return {
    ...checked,
    exec: (target) => checked.exec(target, { signal }),
    clock: { ...checked.clock, sleep: (ms) => checked.clock.sleep(ms, signal) },
  };
}

/**
 * Waits until `obstacle` returns undefined.
 *
 * @throws RecoveryError with the last obstacle after `seconds`
 */
export async function waitUntilClear(
  clock: Clock,
  seconds: number,
  obstacle: () => Promise<string | undefined>,
): Promise<void> {
  const why = await poll(clock, {
    look: obstacle,
    isDone: (found) => found === undefined,
    pauseMs: 500,
    timeoutMs: seconds * 1000,
  });
  if (why !== undefined) throw new RecoveryError(`after ${seconds} s, ${why}`);
}
