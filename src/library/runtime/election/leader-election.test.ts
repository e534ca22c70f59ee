import { describe, expect, test } from "@jest/globals";
import { jumpingClock } from "../../../../test/support/jumping-clock.ts";
import { Lease } from "../../kube/kinds.ts";
import type { Kube } from "../../kube/kube.ts";
import { KubeError } from "../../kube/kube-error.ts";
import { silentLogger } from "../../kube/logger.ts";
import { createFakeKube, type FakeKube } from "../../simkube/api/fake-kube.ts";
import { createVirtualClock, type VirtualClock } from "../../simkube/virtual-clock.ts";
import {
  createLeaderElection,
  electionPatienceMs,
  type LeaderElection,
  type LeaderElectionOptions,
} from "./leader-election.ts";
import { microTime } from "./lease-record.ts";

const key = { namespace: "ns", name: "operator" };

interface World {
  clock: VirtualClock;
  kube: FakeKube;
  member: (identity: string, options?: Partial<LeaderElectionOptions>) => LeaderElection;
  lease: () => Promise<NonNullable<Lease["spec"]>>;
}

function setUp(): World {
  const clock = createVirtualClock();
  const kube = createFakeKube({ now: () => clock.now() });
  return {
    clock,
    kube,
    member: (identity, options = {}) =>
      createLeaderElection({
        kube,
        clock,
        random: () => 0,
        log: silentLogger,
        ...key,
        identity,
        ...options,
      }),
    lease: async () => {
      const spec = (await kube.get(Lease, key))?.spec;
      if (spec === undefined) throw new Error("Lease not found");
      return spec;
    },
  };
}

/** The state of a promise, without waiting for it. */
function watch<T>(promise: Promise<T>): { value?: T } {
  const seen: { value?: T } = {};
  void promise.then((value) => (seen.value = value));
  return seen;
}

const never = new AbortController().signal;

describe("leader election", () => {
  test("creates a missing Lease, with times of six decimals", async () => {
    const { member, lease, clock } = setUp();
    expect(await member("a").acquire(never)).toBe(true);
    expect(await lease()).toEqual({
      holderIdentity: "a",
      leaseDurationSeconds: 18,
      acquireTime: microTime(clock.now()),
      renewTime: microTime(clock.now()),
      leaseTransitions: 0,
    });
    expect(microTime(Date.UTC(2026, 0, 1) + 7)).toBe("2026-01-01T00:00:00.007000Z");
  });

  test("renews while it leads, so that another process stays standby", async () => {
    const { clock, member, lease } = setUp();
    const a = member("a");
    await a.acquire(never);
    const end = watch(a.hold(never));
    const b = watch(member("b").acquire(never));
    await clock.advance(120_000);
    expect(end.value).toBeUndefined();
    expect(b.value).toBeUndefined();
    expect((await lease()).holderIdentity).toBe("a");
    expect((await lease()).renewTime).toBe(microTime(clock.now()));
  });

  test("takes over from a silent leader once the Lease has not changed for its duration", async () => {
    const { clock, member, lease } = setUp();
    await member("a").acquire(never);
    const b = watch(member("b").acquire(never));
    await clock.advance(17_000);
    expect(b.value).toBeUndefined();
    await clock.advance(3_000);
    expect(b.value).toBe(true);
    expect(await lease()).toMatchObject({ holderIdentity: "b", leaseTransitions: 1 });
  });

  test("trusts its own clock and not the times in the Lease", async () => {
    const { clock, kube, member } = setUp();
    const ancient = microTime(0);
    await kube.create(Lease, {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: key,
      spec: {
        holderIdentity: "a",
        leaseDurationSeconds: 15,
        renewTime: ancient,
        acquireTime: ancient,
      },
    });
    const b = watch(member("b").acquire(never));
    await clock.advance(14_000);
    expect(b.value).toBeUndefined();
    await clock.advance(3_000);
    expect(b.value).toBe(true);
  });

  test.each([12_000, 3_600_000, -3_600_000])(
    "keeps its leader if the time of day jumps by %i ms",
    async (jumpMs) => {
      const { clock, member, lease } = setUp();
      const jumping = jumpingClock(clock);
      const a = member("a", { clock: jumping });
      await a.acquire(never);
      const end = watch(a.hold(never));
      const b = watch(member("b", { clock: jumping, retryPeriodMs: 300 }).acquire(never));
      await clock.advance(3_000);
      jumping.jump(jumpMs);
      await clock.advance(61_000);
      expect([end.value, b.value]).toEqual([undefined, undefined]);
      expect(await lease()).toMatchObject({
        holderIdentity: "a",
        renewTime: microTime(jumping.now()),
      });
    },
  );

  test("steps down in time, and is replaced in time, if the time of day jumps back", async () => {
    const { clock, kube, member } = setUp();
    const jumping = jumpingClock(clock);
    const a = member("a", {
      clock: jumping,
      kube: { ...kube, update: () => Promise.reject(new KubeError("unreachable", "cut off")) },
    });
    await a.acquire(never);
    const end = watch(a.hold(never));
    const b = watch(member("b", { clock: jumping }).acquire(never));
    await clock.advance(1_000);
    jumping.jump(-3_600_000);
    await clock.advance(12_000);
    expect([end.value, b.value]).toEqual(["lost", undefined]);
    await clock.advance(7_000);
    expect(b.value).toBe(true);
  });

  test("lets another process take over immediately after a release", async () => {
    const { clock, member, lease } = setUp();
    const a = member("a");
    await a.acquire(never);
    const b = watch(member("b").acquire(never));
    await clock.advance(1_000);
    await a.release();
    expect(await lease()).toMatchObject({ holderIdentity: "", leaseDurationSeconds: 1 });
    await clock.advance(2_000);
    expect(b.value).toBe(true);
  });

  test("does not change the Lease on release if it is not the leader", async () => {
    const { kube, clock, member } = setUp();
    await member("a").acquire(never);
    const b = member("b");
    const stop = new AbortController();
    const acquired = watch(b.acquire(stop.signal));
    await clock.advance(0);
    stop.abort();
    await clock.advance(0);
    expect(acquired.value).toBe(false);
    kube.clearWrites();
    await b.release();
    expect(kube.writes()).toEqual([]);
  });

  test("lets only one of two concurrent processes win", async () => {
    const { clock, member } = setUp();
    const members = ["a", "b", "c"].map((identity) => watch(member(identity).acquire(never)));
    await clock.advance(10_000);
    expect(members.filter(({ value }) => value === true)).toHaveLength(1);
  });

  test("reports lost before another process can take over, if the server fails for too long", async () => {
    const { clock, kube, member } = setUp();
    const a = member("a");
    await a.acquire(never);
    const start = clock.now();
    let lostAt = 0;
    void a.hold(never).then(() => (lostAt = clock.now()));
    kube.intercept(() => new KubeError("serverError", "not now"));
    await clock.advance(18_000);
    expect(lostAt - start).toBe(13_000);
  });

  test("reports lost in time even if the server does not answer at all", async () => {
    const { clock, kube, member } = setUp();
    let silent = false;
    const mute: Pick<Kube, "get" | "create" | "update"> = {
      get: (kind, at) => kube.get(kind, at),
      create: (kind, object) => kube.create(kind, object),
      update: (kind, object) => (silent ? new Promise(() => {}) : kube.update(kind, object)),
    };
    const a = member("a", { kube: mute });
    await a.acquire(never);
    silent = true;
    const end = watch(a.hold(never));
    await clock.advance(12_999);
    expect(end.value).toBeUndefined();
    await clock.advance(1);
    expect(end.value).toBe("lost");
  });

  test("survives a short failure", async () => {
    const { clock, kube, member } = setUp();
    const a = member("a");
    await a.acquire(never);
    const end = watch(a.hold(never));
    kube.intercept(() => new KubeError("unreachable", "not now"));
    await clock.advance(8_000);
    kube.intercept(undefined);
    await clock.advance(60_000);
    expect(end.value).toBeUndefined();
  });

  test("tries again at once after a request that failed slowly", async () => {
    const { clock, kube, member } = setUp();
    const answers = ["fails", "comes"];
    const slow: Pick<Kube, "get" | "create" | "update"> = {
      get: (kind, at) => kube.get(kind, at),
      create: (kind, object) => kube.create(kind, object),
      update: async (kind, object) => {
        const answer = answers.shift();
        if (answer !== undefined)
          await clock.sleep(answer === "fails" ? electionPatienceMs : 4_400);
        if (answer === "fails") throw new KubeError("unreachable", "no data for 6.5 s");
        return kube.update(kind, object);
      },
    };
    const a = member("a", { kube: slow });
    await a.acquire(never);
    const end = watch(a.hold(never));
    await clock.advance(60_000);
    expect([answers, end.value]).toEqual([[], undefined]);
  });

  test("survives a lost response: the Lease that it wrote is still its own", async () => {
    const { clock, kube, member } = setUp();
    const a = member("a");
    await a.acquire(never);
    const end = watch(a.hold(never));
    kube.intercept(() => "loseReply");
    await clock.advance(6_000);
    kube.intercept(undefined);
    await clock.advance(60_000);
    expect(end.value).toBeUndefined();
  });

  test("reports lost immediately if another process holds the Lease", async () => {
    const { clock, kube, member } = setUp();
    const a = member("a");
    await a.acquire(never);
    const end = watch(a.hold(never));
    await kube.mergePatch(Lease, key, { spec: { holderIdentity: "b" } });
    await clock.advance(5_000);
    expect(end.value).toBe("lost");
  });

  test("re-creates a Lease that a user deleted", async () => {
    const { clock, kube, member, lease } = setUp();
    const a = member("a");
    await a.acquire(never);
    const end = watch(a.hold(never));
    await kube.delete(Lease, key);
    await clock.advance(5_000);
    expect((await lease()).holderIdentity).toBe("a");
    expect(end.value).toBeUndefined();
  });

  test("stops renewing on request, and reports when it becomes and stops being leader", async () => {
    const { clock, member } = setUp();
    const told: boolean[] = [];
    const a = member("a", { onChange: (isLeader) => told.push(isLeader) });
    await a.acquire(never);
    const stop = new AbortController();
    const end = watch(a.hold(stop.signal));
    stop.abort();
    await clock.advance(0);
    expect(end.value).toBe("stopped");
    await a.release();
    expect(told).toEqual([true, false]);
    expect(clock.untilNextTimer()).toBeUndefined();
  });

  test("costs a leader thirty requests a minute", async () => {
    const { clock, kube, member } = setUp();
    const a = member("a");
    await a.acquire(never);
    void a.hold(never);
    kube.clearWrites();
    await clock.advance(60_000);
    expect(kube.writes()).toHaveLength(30);
  });
});

describe("leader election beside a slow API server", () => {
  /** A client whose requests take effect at once, and whose answers come after `msOf` the verb. */
  function answeringLate(
    { kube, clock }: World,
    msOf: (verb: "get" | "write") => number,
  ): LeaderElectionOptions["kube"] {
    const late = <T>(verb: "get" | "write", answer: Promise<T>) =>
      answer.finally(() => clock.sleep(msOf(verb)));
    return {
      get: (kind, at) => late("get", kube.get(kind, at)),
      create: (kind, object) => late("write", kube.create(kind, object)),
      update: (kind, object) => late("write", kube.update(kind, object)),
    };
  }

  test.each([5_000, 6_400])("acquires and keeps the Lease with answers after %i ms", async (ms) => {
    const world = setUp();
    const a = world.member("a", { kube: answeringLate(world, () => ms) });
    const end = watch(a.acquire(never).then(() => a.hold(never)));
    await world.clock.advance(15_000);
    const b = watch(world.member("b").acquire(never));

    await world.clock.advance(600_000);

    expect([end.value, b.value]).toEqual([undefined, undefined]);
    expect((await world.lease()).holderIdentity).toBe("a");
  });

  test("does not lead if the answer to its claim comes after another has taken over", async () => {
    const world = setUp();
    const kube = answeringLate(world, (verb) => (verb === "write" ? 30_000 : 0));
    const a = watch(world.member("a", { kube }).acquire(never));
    await world.clock.advance(1_000);
    const b = world.member("b");
    void b.acquire(never).then(() => b.hold(never));

    await world.clock.advance(60_000);

    expect((await world.lease()).holderIdentity).toBe("b");
    expect(a.value).toBeUndefined();
  });

  test("counts its deadline from the sending of a renewal, not from the late answer", async () => {
    const world = setUp();
    const delays = [0, 10_000];
    const a = world.member("a", {
      kube: answeringLate(world, (verb) => (verb === "get" ? 0 : (delays.shift() ?? 3_600_000))),
    });
    const end = watch(a.acquire(never).then(() => a.hold(never)));

    // the renewal that succeeds is sent after 2 s
    await world.clock.advance(14_999);
    expect(end.value).toBeUndefined();
    await world.clock.advance(1);
    expect(end.value).toBe("lost");
  });

  test("leaves the Lease to others while its answers are too slow to keep it", async () => {
    const world = setUp();
    const a = watch(world.member("a", { kube: answeringLate(world, () => 7_000) }).acquire(never));

    await world.clock.advance(600_000);

    expect(a.value).toBeUndefined();
    expect(world.kube.writes()).toEqual([]);
  });
});
