// A run renews a Lease while it lives. It creates the Lease before its other objects, and deletes
// it after them.

import { isKubeError, keyOf, Lease, type Stored } from "../../kube/index.ts";
import { poll } from "../poll.ts";
import { labelsOfRun, nameOfRun } from "./ownership.ts";
import type { Run, Tools } from "./tools.ts";

const renewalMs = 3000;
/** A Lease that nobody renews for so long belongs to a run that has been killed. */
const silenceMs = 20_000;

/** A Lease has its times in microseconds. */
const stampOf = (now: number) => new Date(now).toISOString().replace("Z", "000Z");

/** A Lease that this process renews. */
export interface Held {
  /** Aborts if another command has taken the run for dead, and has removed it. */
  readonly lost: AbortSignal;
  /** Stops the renewals. If the Lease still exists, it then shows that the run has ended. */
  readonly release: () => Promise<void>;
}

/** @throws KubeError */
export async function holdLease({
  kube,
  clock,
  id,
  namespace,
}: Pick<Run, "kube" | "clock" | "id" | "namespace">): Promise<Held> {
  const key = { namespace, name: nameOfRun(id) };
  await kube.create(Lease, {
    apiVersion: Lease.apiVersion,
    kind: Lease.kind,
    metadata: { ...key, labels: labelsOfRun(id) },
    spec: { holderIdentity: id, renewTime: stampOf(clock.now()) },
  });
  const lost = new AbortController();
  const released = new AbortController();
  const write = (spec: object) =>
    kube.mergePatch(Lease, key, { spec }).catch((error: unknown) => {
      if (!isKubeError(error)) throw error;
      if (error.code === "notFound") lost.abort(new Error("another command has removed this run"));
    });
  const renewing = poll(clock, {
    look: () => write({ renewTime: stampOf(clock.now()) }),
    isDone: () => lost.signal.aborted,
    pauseMs: renewalMs,
    signal: released.signal,
  });
  return {
    lost: lost.signal,
    release: async () => {
      released.abort();
      await renewing;
      await write({ holderIdentity: null });
    },
  };
}

/**
 * Whether the run of a Lease still lives. It watches for a renewal, and compares no times: the
 * other user's clock may be wrong.
 *
 * @throws KubeError
 */
export async function isAlive(
  { kube, clock }: Pick<Tools, "kube" | "clock">,
  lease: Stored<Lease>,
): Promise<boolean> {
  const hasEnded = (now: Lease | undefined) => !now?.spec?.holderIdentity;
  const isRenewed = (now: Lease | undefined) => now?.spec?.renewTime !== lease.spec?.renewTime;
  const last = await poll(clock, {
    look: () => kube.get(Lease, keyOf(lease)),
    isDone: (now) => hasEnded(now) || isRenewed(now),
    pauseMs: 1000,
    timeoutMs: silenceMs,
  });
  return !hasEnded(last) && isRenewed(last);
}
