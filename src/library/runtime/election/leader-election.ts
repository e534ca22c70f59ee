import { type Clock, monotonicMs } from "../../kube/clock.ts";
import { Lease } from "../../kube/kinds.ts";
import type { Kube } from "../../kube/kube.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import type { Logger } from "../../kube/logger.ts";
import { createLeaseClaim } from "./lease-claim.ts";
import { releasedLease } from "./lease-record.ts";

/** Options of `createLeaderElection`. */
export interface LeaderElectionOptions {
  /** Must not be a cache: reads must return the current state. */
  kube: Pick<Kube, "get" | "create" | "update">;
  clock: Clock;
  /** Uniform in [0, 1). */
  random: () => number;
  log: Logger;
  namespace: string;
  /** The Lease's name. */
  name: string;
  /** The identity of this process, which no other process may ever have used. */
  identity: string;
  /** How long other processes wait after the last renewal before they take over; 18 s if absent. */
  leaseDurationMs?: number;
  /**
   * How long after sending its last successful renewal a leader steps down; must be shorter than
   * the lease duration. If absent, 13 s, and at least 5 s less than that duration. The time covers
   * that renewal and the next one, so each must take less than half of it.
   */
  renewDeadlineMs?: number;
  /**
   * Interval between attempts to become leader; 2 s if absent. After a failed renewal, half of it.
   */
  retryPeriodMs?: number;
  /** Interval from the sending of a successful renewal to the next renewal; 2 s if absent. */
  renewIntervalMs?: number;
  /** Called when this process becomes leader and when it stops being leader. */
  onChange?: (isLeader: boolean) => void;
}

/**
 * Elects one of several processes as leader through a Lease.
 *
 * Guarantees: a leader that cannot renew in time reports `lost` before another process can take
 * over. The clocks of the machines may differ or jump: each process measures with its own monotonic
 * clock how long the record has not changed. `resourceVersion` resolves concurrent writes.
 * Assumptions: clocks run at about the same speed; the caller stops immediately on `lost`.
 * Cost: 30 requests a minute for the leader, 20 to 30 for each standby.
 */
export interface LeaderElection {
  /**
   * Resolves to true when this process becomes leader, or to false if `signal` aborts first.
   * Failures are logged and retried. While the server is too slow for renewals, nobody leads.
   */
  acquire(signal: AbortSignal): Promise<boolean>;
  /**
   * After `acquire`: renews the Lease until `signal` aborts (`stopped`; this process still holds
   * the Lease) or the Lease is lost.
   */
  hold(signal: AbortSignal): Promise<"stopped" | "lost">;
  /**
   * Lets another process take over immediately. Must be called after all controllers have stopped.
   * Failures are logged.
   */
  release(): Promise<void>;
}

type Attempt = "held" | "byAnother" | "failed";

const usualRenewDeadlineMs = 13_000;

/** Milliseconds between the moment when a leader steps down and when another may take over. */
const stepDownMarginMs = 5_000;

/**
 * The `patienceMs` for an election's HTTP client. An answer that takes longer cannot keep the
 * Lease. The time that is left suffices to try another connection, in case the server behind this
 * one has lost its power.
 */
export const electionPatienceMs = usualRenewDeadlineMs / 2;

/**
 * Creates a member of the election, which is idle until `acquire`.
 *
 * @example
 * const where = { namespace: "default", name: "widgets", identity: crypto.randomUUID() };
 * const election = createLeaderElection({ kube, clock: systemClock, random: Math.random, log, ...where });
 * if (await election.acquire(signal)) console.log(await election.hold(signal));
 */
export function createLeaderElection(options: LeaderElectionOptions): LeaderElection {
  const { kube, clock, random, namespace, name, identity, onChange } = options;
  const {
    leaseDurationMs = usualRenewDeadlineMs + stepDownMarginMs,
    renewDeadlineMs = Math.min(usualRenewDeadlineMs, leaseDurationMs - stepDownMarginMs),
    retryPeriodMs = 2_000,
    renewIntervalMs = 2_000,
  } = options;
  if (renewDeadlineMs <= 0 || renewDeadlineMs >= leaseDurationMs)
    throw new RangeError("renewDeadlineMs must be positive, and less than leaseDurationMs");
  const log = options.log.child({ lease: `${namespace}/${name}`, identity });
  const claim = createLeaseClaim({
    kube,
    clock,
    key: { namespace, name },
    timing: { identity, leaseDurationMs },
    slowestAnswerMs: renewDeadlineMs / 2,
  });
  let leads = false;

  const lead = (isLeader: boolean): void => {
    if (leads === isLeader) return;
    leads = isLeader;
    onChange?.(isLeader);
  };
  const renew = (): Promise<Attempt> => attempt(() => claim.tryRenew(), log);

  return {
    acquire: async (signal) => {
      let waitsFor: string | undefined;
      while (!signal.aborted) {
        const result = await attempt(() => claim.tryAcquire(), log);
        if (result === "held") {
          lead(true);
          log.info("Became leader");
          return true;
        }
        const holder = claim.seen()?.spec?.holderIdentity;
        if (result === "byAnother" && holder !== waitsFor)
          log.info("Waiting for the leader's Lease", { holder });
        waitsFor = holder;
        await pause(clock, retryPeriodMs * (1 + random()), signal);
      }
      return false;
    },
    hold: async (signal) => {
      let dueAt = claim.renewedAt() + renewIntervalMs;
      for (;;) {
        const deadline = claim.renewedAt() + renewDeadlineMs;
        await pause(clock, Math.max(0, Math.min(dueAt, deadline) - monotonicMs(clock)), signal);
        if (signal.aborted) return "stopped";
        const startedAt = monotonicMs(clock);
        const result = startedAt >= deadline ? "failed" : await answerBy(clock, deadline, renew);
        if (result === "byAnother" || (result === "failed" && monotonicMs(clock) >= deadline)) {
          lead(false);
          log.error("Lost the Lease", { holder: claim.seen()?.spec?.holderIdentity });
          return "lost";
        }
        // A slow attempt has waited already. After a failure, a leader tries twice as often as a
        // standby.
        dueAt = startedAt + (result === "held" ? renewIntervalMs : retryPeriodMs / 2);
      }
    },
    release: async () => {
      const seen = claim.seen();
      if (!leads || seen === undefined) return;
      lead(false);
      try {
        await kube.update(Lease, releasedLease(seen, clock.now()));
        log.info("Lease released");
      } catch (error) {
        log.warn("Cannot release the Lease; another process takes over when it expires", { error });
      }
    },
  };
}

async function attempt(act: () => Promise<Attempt>, log: Logger): Promise<Attempt> {
  try {
    return await act();
  } catch (error) {
    const expected = isKubeError(error, "conflict", "alreadyExists");
    log[expected ? "debug" : "warn"]("Cannot write the Lease", { error });
    return "failed";
  }
}

/** An answer after the deadline counts as a failure. */
async function answerBy(
  clock: Clock,
  deadline: number,
  act: () => Promise<Attempt>,
): Promise<Attempt> {
  const late = new AbortController();
  const timeout = clock.sleep(Math.max(0, deadline - monotonicMs(clock)), late.signal).then(
    () => "failed" as const,
    () => "failed" as const,
  );
  const result = await Promise.race([act(), timeout]);
  late.abort();
  return result;
}

/** Sleeps until the time has passed or the signal aborts. */
async function pause(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  await clock.sleep(ms, signal).catch(() => {});
}
