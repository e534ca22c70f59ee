import {
  type Clock,
  CustomResourceDefinition,
  type FollowOptions,
  followObject,
  type Kube,
  type Logger,
} from "../../../library/kube/index.ts";
import { isCsiInstalled } from "./is-csi-installed.ts";

/**
 * Knows whether the kinds of ceph-csi-operator are installed, so that passes in a cluster without
 * them send no requests.
 */
export interface CsiProbe {
  readonly name: string;
  /** Whether they are installed. Only the first call asks the API server. */
  hasCsi(): Promise<boolean>;
  /**
   * Watches the CRD of one of them until they are installed, then calls `onInstalled`. Ends with
   * `stop`.
   */
  run(signals: { readonly stop: AbortSignal }): Promise<void>;
  health(): undefined;
}

/** Milliseconds after which it asks again if the CRD exists, but its kind is not served yet. */
const againMs = 30_000;

const definition = { name: "cephconnections.csi.ceph.io" } as const;

/** Creates a probe that has not asked yet. `looksAgain`: whether `run` does anything. */
export function createCsiProbe(options: {
  readonly kube: Pick<Kube, "get" | "listForWatch" | "watch">;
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
  const look: FollowOptions["look"] = async (isThere) => {
    if (isThere === false) return "done";
    // an API server serves a kind a moment after it has stored its CRD
    if (!(await ask().catch(() => false))) return "again";
    log.info("ceph-csi-operator's kinds are installed", { namespace });
    onInstalled();
    return "enough";
  };
  const wait = async ({ stop }: { readonly stop: AbortSignal }): Promise<void> => {
    if (await hasCsi().catch(() => false)) return;
    await followObject(
      { kube, kind: CustomResourceDefinition, key: definition, clock, log, againMs, look },
      stop,
    );
  };
  return {
    name: "csi",
    hasCsi,
    run: async (signals) => {
      if (looksAgain) await wait(signals).catch(() => {});
      // the manager ends with its first controller
      if (!signals.stop.aborted)
        await new Promise<void>((resolve) =>
          signals.stop.addEventListener("abort", () => resolve(), { once: true }),
        );
    },
    health: () => undefined,
  };
}
