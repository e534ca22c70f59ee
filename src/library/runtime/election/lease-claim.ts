import { type Clock, monotonicMs } from "../../kube/clock.ts";
import { Lease } from "../../kube/kinds.ts";
import type { Kube } from "../../kube/kube.ts";
import { isKubeError } from "../../kube/kube-error.ts";
import type { ObjectKey } from "../../kube/object.ts";
import { expiryOf, type LeaseTiming, leaseHeldBy, microTime } from "./lease-record.ts";

export interface LeaseClaimOptions {
  /** Must not be a cache: reads must return the current state. */
  kube: Pick<Kube, "get" | "create" | "update">;
  clock: Clock;
  /** The Lease's namespace and name. */
  key: ObjectKey;
  timing: LeaseTiming;
  /** Milliseconds that each answer may take while the claim acquires the Lease. */
  slowestAnswerMs: number;
}

/**
 * One process's claim to a Lease. Each method makes a single attempt and may throw a `KubeError`:
 * `conflict` or `alreadyExists` if another process was faster.
 */
export interface LeaseClaim {
  /**
   * Reads the Lease, and acquires it if no other process holds it. It throws after an answer that
   * has taken longer than `slowestAnswerMs`.
   */
  tryAcquire(): Promise<"held" | "byAnother">;
  /** Renews the Lease as last seen. If another process has written it since, reads who holds it. */
  tryRenew(): Promise<"held" | "byAnother">;
  /**
   * When the last successful request to acquire or renew the Lease was sent, by `monotonicMs`; 0
   * before the first.
   */
  renewedAt(): number;
  /** The Lease as last seen. */
  seen(): Lease | undefined;
}

/**
 * Creates a claim, which sends no request until its first attempt.
 *
 * @example
 * const key = { namespace: "default", name: "widgets" };
 * const timing = { identity: "a", leaseDurationMs: 15_000 };
 * const claim = createLeaseClaim({ kube, clock: systemClock, key, timing, slowestAnswerMs: 5_000 });
 * const isMine = (await claim.tryAcquire()) === "held";
 */
export function createLeaseClaim(options: LeaseClaimOptions): LeaseClaim {
  const { kube, clock, key, timing, slowestAnswerMs } = options;
  const { identity } = timing;
  /** The Lease as last seen, and when this version was first seen, by `monotonicMs`. */
  let seen: { lease: Lease; since: number } | undefined;
  /** Taken before the renewing request was sent. */
  let renewedAt = 0;

  const see = (lease: Lease): void => {
    if (
      seen?.lease.metadata.resourceVersion !== lease.metadata.resourceVersion ||
      seen?.lease.metadata.uid !== lease.metadata.uid
    ) {
      seen = { lease, since: monotonicMs(clock) };
    }
  };
  const write = async (verb: "create" | "update", lease: Lease): Promise<"held"> => {
    const sentAt = monotonicMs(clock);
    see(await kube[verb](Lease, lease));
    renewedAt = sentAt;
    return "held";
  };
  const create = () => write("create", leaseHeldBy({ metadata: key }, timing, clock.now()));
  const refuseIfSlow = (sentAt: number): void => {
    const tookMs = monotonicMs(clock) - sentAt;
    if (tookMs < slowestAnswerMs) return;
    throw new Error(`the API server needs ${slowestAnswerMs / 1000} s or more for an answer`);
  };
  const tryAcquire: LeaseClaim["tryAcquire"] = async () => {
    const askedAt = monotonicMs(clock);
    const lease = await kube.get(Lease, key);
    if (lease !== undefined) {
      see(lease);
      const mine = lease.spec?.holderIdentity === identity;
      if (!mine && monotonicMs(clock) < expiryOf(lease, seen?.since ?? monotonicMs(clock)))
        return "byAnother";
    }
    // a process that could not renew the Lease would only keep it from a process that can
    refuseIfSlow(askedAt);
    await (lease === undefined ? create() : write("update", forNewTerm(lease)));
    // after a late answer, the Lease may have expired, and another process may lead
    refuseIfSlow(renewedAt);
    return "held";
  };
  /** A process that has lost its Lease begins a new term, also if the Lease still has its name. */
  const forNewTerm = (lease: Lease): Lease => {
    const held = leaseHeldBy(lease, timing, clock.now());
    return { ...held, spec: { ...held.spec, acquireTime: microTime(clock.now()) } };
  };

  return {
    tryAcquire,
    tryRenew: async () => {
      if (seen === undefined) return tryAcquire();
      try {
        return await write("update", leaseHeldBy(seen.lease, timing, clock.now()));
      } catch (error) {
        if (!isKubeError(error, "conflict", "notFound")) throw error;
        const lease = await kube.get(Lease, key);
        if (lease === undefined) return create();
        see(lease);
        return lease.spec?.holderIdentity === identity
          ? await write("update", leaseHeldBy(lease, timing, clock.now()))
          : "byAnother";
      }
    },
    renewedAt: () => renewedAt,
    seen: () => seen?.lease,
  };
}
