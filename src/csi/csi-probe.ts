import type { Clock, KubeReader, Logger } from "../kube/index.ts";
import { isCsiInstalled } from "./is-csi-installed.ts";

/** Knows whether the kinds of ceph-csi-operator are installed, so that passes in a cluster without them send no requests. */
export interface CsiProbe {
  readonly name: string;
  /** Whether they are installed. Only the first call asks the API server. */
  hasCsi(): Promise<boolean>;
  /** Looks again until they are installed, then calls `onInstalled`. Ends with `stop`. */
  run(signals: { readonly stop: AbortSignal }): Promise<void>;
  health(): undefined;
}

/** Milliseconds between two requests. No watch reports a new kind. */
const againMs = 30_000;

/** Creates a probe that has not asked yet. `looksAgain`: whether `run` does anything. */
export function createCsiProbe(options: {
  readonly kube: Pick<KubeReader, "get">;
  readonly clock: Clock;
  readonly log: Logger;
  readonly namespace: string;
  readonly looksAgain: boolean;
  readonly onInstalled: () => void;
}): CsiProbe {
  const { kube, clock, log, namespace, looksAgain, onInstalled } = options;
  let known: Promise<boolean> | undefined;
  const ask = (): Promise<boolean> => {
    const answer = isCsiInstalled(kube, namespace);
    known = answer;
    // the next pass asks again
    answer.catch(() => (known = undefined));
    return answer;
  };
  const hasCsi = () => known ?? ask();
  const wait = async ({ stop }: { readonly stop: AbortSignal }): Promise<void> => {
    while (!(await hasCsi().catch(() => false))) {
      await clock.sleep(againMs, stop);
      if (!(await ask().catch(() => false))) continue;
      log.info("ceph-csi-operator's kinds are installed", { namespace });
      onInstalled();
    }
  };
  return {
    name: "csi",
    hasCsi,
    run: async (signals) => {
      if (looksAgain) await wait(signals).catch(() => {});
      // the manager ends with its first controller
      if (!signals.stop.aborted)
        await new Promise<void>((resolve) => signals.stop.addEventListener("abort", () => resolve(), { once: true }));
    },
    health: () => undefined,
  };
}
