import { type Clock, type createPodExec, type StoredKube } from "../../kube/index.ts";
import type { Backup } from "../backup/format.ts";
import { SettingsError } from "../read-flags.ts";

export type PodExec = ReturnType<typeof createPodExec>;

/** The command refuses or cannot go on; the message is meant for the user. */
export class RecoveryError extends SettingsError {}

/** What the user has asked for. */
export interface RecoveryOptions {
  readonly namespace: string;
  /** The cluster to recover, if the nodes have several. */
  readonly fsid?: string | undefined;
  /** Nodes (by hostname), OSDs (`osd.3`) and file systems (`fs.myfs`) that the user does without. */
  readonly without: readonly string[];
  /** Whether the OSDs' maps may replace stores that are damaged or too old. */
  readonly mayRebuild: boolean;
  readonly isDryRun: boolean;
  /** The content of `--from`. */
  readonly backup?: Backup | undefined;
}

/** The clients of the command, and its user. */
export interface RecoveryTools {
  readonly kube: StoredKube;
  readonly exec: PodExec;
  readonly clock: Clock;
  readonly say: (line: string) => void;
  /** Asks whether to go on. */
  readonly confirm: () => Promise<boolean>;
}

/**
 * Waits until `obstacle` returns undefined.
 *
 * @throws RecoveryError with the last obstacle after `seconds`
 */
export async function awaitNo(clock: Clock, seconds: number, obstacle: () => Promise<string | undefined>): Promise<void> {
  for (let waited = 0; ; waited += 0.5) {
    const why = await obstacle();
    if (why === undefined) return;
    if (waited >= seconds) throw new RecoveryError(`after ${seconds} s, ${why}`);
    await clock.sleep(500);
  }
}
