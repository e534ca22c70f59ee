import { expect, test } from "@jest/globals";
import { setPower } from "../../../../test/support/applications.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import {
  commandsOf,
  remediesOf,
  screen,
  showPgs,
  statusScene,
} from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Pod } from "../../../library/kube/index.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import { clusterStatus } from "../../../operator/ceph/commands/cluster.ts";
import { osdDump } from "../../../operator/ceph/commands/osd.ts";
import { exitCodeOf } from "../../commands/status/verdict.ts";
import { decide } from "../decide.ts";
import { observe } from "../observe.ts";

test.each(["peering", "activating+degraded", "unknown", "stale+active+clean"])(
  "a script waits for PGs that are %s",
  async (state_name) => {
    const { kube, ceph, clock } = await createSettledWorld({
      devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
    });
    const look = async () =>
      decide(await observe({ kube, connector: ceph, clock, namespace: "rook-ceph" }));
    expect(exitCodeOf(await look())).toBe(0);

    const status = await clusterStatus(ceph.admin());
    const pgs_by_state = [
      { state_name: "active+clean", count: 30 },
      { state_name, count: 2 },
    ];
    const pgmap = { ...status.pgmap, num_pgs: 32, pgs_by_state };
    ceph.surround(({ prefix }, run) => (prefix === "status" ? { ...status, pgmap } : run()));
    const seen = await look();

    expect(seen.problems[0]).toMatchObject({
      severity: "progress",
      summary: "2 of 32 placement groups are not active yet, so their clients wait",
    });
    expect(exitCodeOf(seen)).toBe(2);
  },
);

test.each([
  ["active+recovering+degraded", undefined, "progress RestoringCopies", "jackdaw status --watch"],
  [
    "active+undersized+degraded+remapped+backfill_wait",
    "norebalance",
    "progress RestoringCopies",
    "jackdaw status --watch",
  ],
  [
    "active+undersized+degraded+remapped+backfill_wait",
    "nobackfill",
    "fault CopiesNotRestored",
    "ceph osd unset nobackfill",
  ],
  [
    "active+recovery_wait+degraded",
    "norecover",
    "fault CopiesNotRestored",
    "ceph osd unset norecover",
  ],
  [
    "active+undersized+degraded+remapped+backfill_toofull",
    undefined,
    "fault CopiesNotRestored",
    "ceph osd df",
  ],
  ["active+undersized+degraded", undefined, "fault CopiesNotRestored", "ceph osd pool ls detail"],
  ["active+clean+laggy", undefined, "fault PlacementGroupsLaggy", "ceph pg ls laggy"],
])(
  "PGs that are %s while all OSDs are up, with the flag %s, are %s",
  async (state, key, problem, command) => {
    const { world, look } = await statusScene();
    await world.clock.advance(120_000);
    showPgs(world, { "active+clean": 30, [state]: 2 }, { num_pgs: 32 });
    if (state.includes("degraded"))
      world.ceph.setHealth("PG_DEGRADED", {
        severity: "HEALTH_WARN",
        message: "Degraded data redundancy",
      });
    if (key !== undefined) await world.ceph.admin().command({ prefix: "osd set", key });
    const status = await look();

    expect(
      status.problems.flatMap(({ severity, code }) =>
        severity === "warning" ? [] : `${severity} ${code}`,
      ),
    ).toEqual([problem]);
    expect([exitCodeOf(status), commandsOf(status)[0]]).toEqual([
      2,
      expect.stringContaining(command),
    ]);
    expect(screen(status)).toContain("2 active but not clean");
  },
);

test("laggy PGs without any health check are progress just after an OSD has come", async () => {
  const { world, look } = await statusScene();
  showPgs(world, { "active+clean": 30, "active+clean+laggy": 2 }, { num_pgs: 32 });
  const status = await look();

  expect(status.problems[0]).toMatchObject({ severity: "progress", code: "PlacementGroupsLaggy" });
  expect(commandsOf(status)).toContain("jackdaw tools ceph pg repeer PG");
});

test("PGs that are still undersized just after their OSD has returned are progress", async () => {
  const { world, kube, look } = await statusScene();
  await world.clock.advance(120_000);
  for (const { metadata } of await kube.list(Pod, { labels: { "ceph-osd-id": "0" } }))
    await kube.delete(Pod, metadata);
  await world.clock.advance(20_000);
  showPgs(world, { "active+undersized+degraded": 2 });
  world.ceph.setHealth("PG_DEGRADED", {
    severity: "HEALTH_WARN",
    message: "Degraded data redundancy",
  });

  expect((await look()).problems).toMatchObject([
    { severity: "progress", code: "RestoringCopies" },
  ]);
});

test.each([
  ["incomplete", "TOO_MANY_PGS", "likely cause is the message"],
  ["unknown", "RECENT_CRASH", "none reports these PGs to the mgr"],
  ["peering", "RECENT_CRASH", "may not reach each other"],
])(
  "PGs that stay %s while all OSDs are up, with %s, name their likely cause",
  async (state, other, words) => {
    const { world, look } = await statusScene();
    const { pools } = await osdDump(world.ceph.admin());
    const pg = {
      pgid: `${pools.at(-1)?.pool}.0`,
      state,
      up: [0, 2, 4],
      acting: [0, 2, 4],
      blocked_by: [],
    };
    showPgs(world, { "active+clean": 7, [state]: 1 }, { num_pgs: 8 });
    const stuck = { stuck_pg_stats: [{ ...pg, last_active: "2020-01-01T00:00:00.000000+0000" }] };
    world.ceph.surround(async ({ prefix }, run) => (prefix === "pg dump_stuck" ? stuck : run()));
    for (const [code, message] of Object.entries({
      PG_AVAILABILITY: "1 pg inactive",
      [other]: "the message",
    }))
      world.ceph.setHealth(code, { severity: "HEALTH_WARN", message });

    expect((await look()).problems[0]).toMatchObject({
      code: "PlacementGroupsInactive",
      detail: expect.stringContaining(words),
    });
  },
);

test.each([
  ["peering", undefined, "outage", /^check .* MTU/],
  ["stale+active+clean", undefined, "outage", /^if OSDs .* wipe none .*check .* MTU/s],
  ["incomplete", undefined, "outage", /^if OSDs .* wipe none (?!.*MTU)/s],
  ["undersized+peered", undefined, "outage", /^for details/],
  ["creating+peering", "daemons [osd.2,mon.a] have slow ops.", "fault", /^check .* MTU/],
  ["creating+peering", "mon.a has slow ops", "progress", /^wait/],
  ["creating+peering", undefined, "progress", /^wait/],
])(
  "a PG in %s that a hanging mgr does not list, with %s, is %s",
  async (pg, who, state, remedy) => {
    const { world, look } = await statusScene();
    // the PGs of a new pool have no data, so they change no remedy
    const beside = pg.includes("creating") ? "active+clean+scrubbing" : "creating+incomplete";
    showPgs(world, { "active+clean": 6, [beside]: 1, [pg]: 1 }, { num_pgs: 8 });
    world.ceph.surround(async ({ prefix }, run) => {
      if (prefix === "pg dump_stuck") throw new CephError("timedOut", prefix, "no answer");
      return run();
    });
    const raise = (code: string, message: string) =>
      world.ceph.setHealth(code, { severity: "HEALTH_WARN", message });
    raise("PG_AVAILABILITY", "Reduced data availability: 1 pg inactive, 1 pg peering");
    if (who !== undefined) raise("SLOW_OPS", `3 slow ops, oldest one blocked for 203 sec, ${who}`);

    const status = await look();

    expect([status.state, remediesOf(status)]).toEqual([state, expect.stringMatching(remedy)]);
  },
);

test("data that only moves needs nobody, and an inconsistent PG is not clean", async () => {
  const { world, look } = await statusScene();
  showPgs(
    world,
    {
      "active+remapped+backfilling": 2,
      "active+clean+inconsistent": 1,
      "active+clean+scrubbing": 4,
    },
    { num_pgs: 7 },
  );

  expect(await look()).toMatchObject({
    problems: [],
    placementGroups: { total: 7, clean: 4, inactive: 0 },
  });
});

test("an OSD that is down and has no Deployment is a fault", async () => {
  const { world, kube, look } = await statusScene();
  await kube.delete(Deployment, keyOf("rook-ceph-osd-0"));
  await world.clock.advance(120_000);

  expect((await look()).problems).toMatchObject([
    { severity: "fault", code: "OSDsWithoutDeployment" },
  ]);
});

test("OSDs that the flag noup keeps down are one fault, with the command that removes it", async () => {
  const { world, kube, after } = await statusScene();
  await world.ceph.admin().command({ prefix: "osd set", key: "noup" });
  for (const { metadata } of await kube.list(Pod, { labels: { "ceph-osd-id": "0" } }))
    await kube.delete(Pod, metadata);
  const status = await after(120, 60);

  expect(
    status.problems.filter(({ severity }) => severity !== "note").map(({ code }) => code),
  ).toEqual(["OSDsKeptDown"]);
  expect(commandsOf(status)[0]).toBe("jackdaw tools ceph osd unset noup");
});

test("an OSD whose Pod is ready becomes a fault if Ceph misses it for minutes, also once it is out and has no check", async () => {
  const { world, look } = await statusScene();
  await world.clock.advance(600_000);
  await world.ceph.admin().command({ prefix: "auth rm", entity: "osd.2" });
  await world.clock.advance(30_000);
  expect((await look()).problems).toMatchObject([
    { severity: "progress", code: "DaemonNotInCeph" },
  ]);

  await world.clock.advance(900_000);
  const status = await look();
  expect(status.problems).toMatchObject([
    { severity: "fault", evidence: [expect.stringMatching(/^osd\.2: node node2, Pod /)] },
  ]);
  expect(commandsOf(status)).toEqual([
    expect.stringContaining("logs rook-ceph-osd-2-"),
    "jackdaw probe --no-volumes",
  ]);
});

test("an OSD that Ceph has missed for minutes remains a fault when another OSD restarts", async () => {
  const { world, look } = await statusScene();
  await world.clock.advance(600_000);
  await world.ceph.admin().command({ prefix: "auth rm", entity: "osd.2" });
  await world.clock.advance(30_000);
  await look();
  await world.clock.advance(180_000);

  for (const { metadata } of await world.kube.list(Pod, { labels: { "ceph-osd-id": "0" } }))
    await world.kube.delete(Pod, metadata);
  await world.clock.advance(10_000);

  expect((await look()).problems).toMatchObject([{ severity: "fault", code: "DaemonNotInCeph" }]);
});

test("mons that give their status have a quorum, although most of their Pods are unready", async () => {
  const { world, look } = await statusScene();
  const store = typedStore(world.sim.store);
  setPower(store, "node1", "off");
  setPower(store, "node3", "no-kubelet");
  await runFor(world, 1200, 300);
  world.ceph.surround(async ({ prefix }, run) => {
    if (prefix === "osd dump") throw new CephError("timedOut", prefix, "no answer within 4 s");
    return run();
  });

  const status = await look();

  expect(screen(status)).toContain("Ceph does not answer this command");
  expect(screen(status)).not.toContain("no quorum");
});

test("a rank in replay is progress at first, and then an outage of its claims", async () => {
  const { world, look, after } = await statusScene();
  const { mdss = [], filesystems } = world.ceph.state()?.fsMap ?? {};
  for (const mds of mdss)
    if (mds.state === "active") Object.assign(mds, { state: "replay", until: undefined });
  Object.assign(filesystems?.get("myfs") ?? {}, { changedAt: world.clock.now() });
  expect((await look()).problems).toMatchObject([{ severity: "progress", code: "RankNotActive" }]);

  const status = await after(600, 300);
  expect(status.problems).toMatchObject([
    { severity: "outage", code: "RankNotActive", claims: ["shop/files"] },
  ]);
  expect(commandsOf(status)).toEqual([
    expect.stringMatching(/ceph tell mds\.myfs-. status$/),
    expect.stringMatching(/logs rook-ceph-mds-myfs-/),
  ]);
});

test.each([
  [40, "outage", "PodRestarting"],
  [1, "progress", "RankNotActive"],
])("a replay after %d OOM kills is the %s %s", async (restartCount, severity, code) => {
  const { world, kube, look } = await statusScene();
  const { mdss = [], filesystems } = world.ceph.state()?.fsMap ?? {};
  for (const mds of mdss)
    if (mds.state === "active") Object.assign(mds, { state: "replay", until: undefined });
  Object.assign(filesystems?.get("myfs") ?? {}, { changedAt: world.clock.now() });
  const finishedAt = new Date(world.clock.now() - 45_000).toISOString().replace(/\.\d+/, "");
  const lastState = { terminated: { reason: "OOMKilled", exitCode: 137, finishedAt } };
  for (const pod of await kube.list(Pod, { labels: { app: "rook-ceph-mds" } })) {
    const containerStatuses = [{ ...pod.status?.containerStatuses?.[0], restartCount, lastState }];
    await kube.mergePatch(
      Pod,
      pod.metadata,
      { status: { containerStatuses } },
      { subresource: "status" },
    );
  }
  const claims = severity === "outage" ? ["shop/files"] : [];

  expect((await look()).problems[0]).toMatchObject({ severity, code, claims });
});

test("a full OSD in a cluster with room is an imbalance, with the balancer and the numbers of PGs", async () => {
  const { world, look } = await statusScene();
  for (const osd of world.ceph.state()?.osds.values() ?? []) osd.used = osd.id === 3 ? 0.96 : 0.3;
  await world.ceph
    .admin()
    .command({ prefix: "config set", who: "mgr", name: "mgr/balancer/active", value: "false" });
  const status = await look();

  expect(status.problems).toMatchObject([
    {
      summary: "Clients cannot write: osd.3 is full, although the cluster has free space",
      detail: expect.stringMatching(
        /^osd\.3 is 96% full with \d+ PGs, and the OSDs of class \w+ average 41% with \d+; the balancer is off$/,
      ),
      evidence: [expect.stringMatching(/^osd\.3: node node2, Pod \S+, disk \/dev\/sd/)],
    },
  ]);
  expect(remediesOf(status)).toMatch(
    /set-full-ratio 0\.96\nspread the data.*ceph osd df tree\n.*ceph balancer on/s,
  );
});
