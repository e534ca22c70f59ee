import type { CephConnector } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  type Clock,
  isKubeError,
  type Pod,
  type Stored,
  type StoredKube,
} from "../../kube/index.ts";

/** The clients of both commands, and their user. */
export interface Tools {
  readonly kube: StoredKube;
  readonly connector: CephConnector;
  readonly clock: Clock;
  /** Evicts this Pod, and no later one of its name. @throws KubeError */
  readonly evict: (pod: Stored<Pod>) => Promise<unknown>;
  readonly say: (line: string) => void;
}

/** The exit codes. */
export const exits = { done: 0, declined: 1, unfinished: 2 } as const;

const pauseMs = 2000;

/**
 * Repeats `round` until it names nothing to wait for, and tells the user what it names. Resolves to
 * false after `timeoutMs`, also in the middle of a round: a UPS cannot wait for a request that
 * hangs. A failure that may pass only costs a round.
 */
export async function repeat(
  { clock, say }: Pick<Tools, "clock" | "say">,
  timeoutMs: number,
  round: () => Promise<readonly string[]>,
): Promise<boolean> {
  const time = { isUp: false, cancel: () => {} };
  const timeUp = new Promise<false>((resolve) => {
    time.cancel = clock.after(timeoutMs, () => {
      time.isUp = true;
      resolve(false);
    });
  });
  const rounds = async (): Promise<boolean> => {
    for (let said: readonly string[] = []; !time.isUp; await clock.sleep(pauseMs)) {
      const waits = await round().catch(waitsAfter);
      if (waits.length === 0) return true;
      if (!time.isUp && waits.join() !== said.join())
        for (const wait of waits) say(`Waiting: ${wait}`);
      said = waits;
    }
    return false;
  };
  return Promise.race([rounds(), timeUp]).finally(time.cancel);
}

function waitsAfter(error: unknown): string[] {
  const mayPass =
    isKubeError(error) && (error.transient || ["conflict", "alreadyExists"].includes(error.code));
  if (mayPass || isCephError(error)) return [error.message];
  throw error;
}
