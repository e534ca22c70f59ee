import { describe, expect, test } from "@jest/globals";
import {
  commandsOf,
  operatorDeployment,
  remediesOf,
  screen,
  statusScene,
} from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { placeholders } from "../../../../tools/generate/render-health-checks-page.ts";
import { Deployment } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import type { FsMap } from "../../../operator/ceph/commands/fs.ts";
import type { InconsistentObject } from "../../../operator/ceph/commands/pg.ts";
import { sayCommand } from "../../../operator/daemons/trouble/advice.ts";
import { cephFacts } from "../../../simceph/ceph-facts.ts";
import { exitCodeOf } from "../../commands/status/verdict.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { renderStatus } from "../screen.ts";
import { isRepairSafe } from "./repair.ts";
import { healthChecks } from "./table.ts";

type Raised = readonly [code: string, message: string, ...detail: string[]];

async function statusWith(...checks: readonly Raised[]) {
  const { world, look } = await statusScene();
  for (const [code, message, ...detail] of checks)
    world.ceph.setHealth(code, { severity: "HEALTH_WARN", message, detail });
  return look();
}

describe("the table of health checks", () => {
  const rows = Object.values(healthChecks).flat();
  const steps = rows
    .flatMap((row) => row.remedy({ ...placeholders, cluster: "c" }))
    .filter((step) => step !== undefined);

  test("has each check once", () => {
    const codes = rows.flatMap((row) => row.codes);

    expect(codes.filter((code, index) => codes.indexOf(code) !== index)).toEqual([]);
  });

  test("offers no command that gives data up, and no setting that the operator would undo", () => {
    const lines = steps.flatMap(({ commands = [] }) => commands.map((each) => sayCommand(each)));

    expect(
      lines.filter((line) =>
        /lost|reset|evict|purge|destroy|repaired|really|config set/.test(line),
      ),
    ).toEqual([]);
  });

  test.each(["18.2.7", "20.2.4"])(
    "sets only options that Ceph %s has, unless it lacks their check",
    (version) => {
      const options = steps.flatMap(({ text }) => /`cephConfig\.\w+\.(\w+)`/.exec(text)?.[1] ?? []);

      expect(options.length).toBeGreaterThan(5);
      expect(options.filter((name) => cephFacts(version).option(name) === undefined)).toEqual([]);
    },
  );
});

describe("a health check in the status", () => {
  test.each([
    ["volumes", true],
    ["devicehealth", false],
  ])("names CephFS only if it needs the module that has failed: %s", async (module, isNamed) => {
    const status = await statusWith(["MGR_MODULE_ERROR", `Module '${module}' has failed: error`]);

    expect(JSON.stringify(status.problems).includes("CephFS")).toBe(isNamed);
  });

  test("shows how far an MDS with slow requests is behind on trimming", async () => {
    const { problems } = await statusWith(
      ["MDS_SLOW_REQUEST", "1 MDSs report slow requests", "mds.myfs-a(mds.0): 9 slow requests"],
      ["MDS_TRIM", "1 MDSs behind on trimming", "mds.myfs-a(mds.0): Behind on trimming (6378/128)"],
    );

    expect(problems[0]?.evidence).toContainEqual(expect.stringContaining("6378/128"));
  });

  test("costs no question while there is none", async () => {
    const { world, look } = await statusScene();
    world.ceph.clearCommands();
    await look();

    // the estimate of space asks once for the devices of all OSDs
    expect(
      world.ceph.commands().filter(({ prefix }) => ["health", "osd metadata"].includes(prefix)),
    ).toEqual([{ prefix: "osd metadata" }]);
  });

  test.each([
    ["MON_CLOCK_SKEW", "clock skew detected on mon.c", /NTP/],
    ["RECENT_MGR_MODULE_CRASH", "1 mgr modules have recently crashed", /ceph crash ls-new/],
    ["RECENT_CRASH", "2 daemons have recently crashed", /ceph crash archive-all/],
    ["TOO_MANY_PGS", "too many PGs per OSD (390 > max 250)", /pg_num_min/],
    ["OSD_SLOW_PING_TIME_BACK", "Slow OSD heartbeats on back (longest 1118.001ms)", /MTU/],
  ])("%s is a warning with a remedy of its own", async (code, message, remedy) => {
    const status = await statusWith([code, message]);

    expect([exitCodeOf(status), remediesOf(status)]).toEqual([0, expect.stringMatching(remedy)]);
  });

  test.each([
    ["MGR_MODULE_ERROR", "Module 'devicehealth' has failed: table exists", /always on/],
    ["MGR_MODULE_ERROR", "Module 'dashboard' has failed: no socket", /disable the module/],
    ["MDS_ALL_DOWN", "1 filesystem is offline", /Pods are ready|standby, and Ceph gives/],
    ["MGR_DOWN", "no active mgr", /Pods are ready.*MTU/],
  ])("%s has the remedy that fits the facts: %s", async (code, message, remedy) => {
    expect(remediesOf(await statusWith([code, message]))).toMatch(remedy);
  });

  test("keeps its message, and has its code once, if the screen has only a line for it", async () => {
    const status = await statusWith(
      ["MON_DISK_CRIT", "mon a is very low on available space"],
      ["AUTH_INSECURE_CLIENT_KEY_TYPE", "4 auth client entities with insecure key types"],
    );

    expect(renderStatus(status, { ...plainScreen, height: 10 })).toMatch(
      /^WARNING +Ceph reports: 4 auth client entitie.*… \[AUTH_INSECURE_CLIENT_KEY_TYPE\]$/m,
    );
  });

  test("advises no second rotation while only the keys of tickets are old", async () => {
    const status = await statusWith([
      "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE",
      "4 rotating auth service keys using insecure key types",
    ]);

    expect(renderStatus(status, plainScreen)).toMatch(/^Remedy +wait; Ceph replaces these keys/m);
  });

  test("shows the first lines of its detail, and where its daemons run", async () => {
    const lines = [2, 3, 4, 5, 0].map(
      (id) => ` osd.${id} observed slow operation indications in BlueStore`,
    );
    const status = await statusWith([
      "BLUESTORE_SLOW_OP_ALERT",
      "5 OSD(s) experiencing slow operations in BlueStore",
      ...lines,
    ]);

    expect(
      status.problems[0]?.evidence.map((line) => line.replace(/(osd-\d)-\S+,/, "$1-…,")),
    ).toEqual([
      ...lines.slice(0, 3).map((line) => line.trim()),
      "and 2 more lines",
      "osd.2: node node2, Pod rook-ceph-osd-2-…, disk /dev/sdb",
      "osd.3: node node2, Pod rook-ceph-osd-3-…, disk /dev/sdc",
      "osd.4: node node3, Pod rook-ceph-osd-4-…, disk /dev/sdb",
      "osd.5 and osd.0: on node3 and node1",
    ]);
    expect(screen(status)).toContain("\nDetails   - osd.2 observed");
  });

  test.each([
    ["sdf", "nvme0n1=FAST_1,sdf=ACME_X_123", /, disk \/dev\/sdf \(ACME_X_123\)$/],
    ["sdf,sdg", "sdf=ACME_X_123,sdg=ACME_X_123", /, disk \/dev\/sdf,\/dev\/sdg \(ACME_X_123\)$/],
  ])("names the disk that an OSD has now, with its serial number: %s", async (names, ids, said) => {
    const { world, look } = await statusScene();
    world.ceph.setHealth("OSD_TOO_MANY_REPAIRS", {
      severity: "HEALTH_WARN",
      message: "",
      detail: ["osd.2 had 11 reads repaired"],
    });
    const metadata = { id: 2, bluestore_bdev_devices: names, device_ids: ids };
    world.ceph.surround((asked, run) =>
      asked.prefix === "osd metadata" && "id" in asked ? metadata : run(),
    );

    expect((await look()).problems[0]?.evidence[1]).toMatch(said);
  });

  test("is shown with its detail if it is unknown, and without it if that question fails", async () => {
    const { world, look } = await statusScene();
    world.ceph.setHealth("NEW_THING", {
      severity: "HEALTH_ERR",
      message: "odd",
      detail: ["mgr.a is odd"],
    });
    expect((await look()).problems).toMatchObject([
      { severity: "fault", evidence: ["mgr.a is odd", expect.stringMatching(/^mgr\.a: node/)] },
    ]);

    world.ceph.surround(({ prefix }, run) => {
      if (prefix === "health") throw new CephError("timedOut", prefix, "no answer");
      return run();
    });
    expect((await look()).problems).toMatchObject([
      { severity: "fault", code: "NEW_THING", evidence: [] },
    ]);
  });

  const slowOps = (seconds: number, who: string): Raised => [
    "SLOW_OPS",
    `3 slow ops, oldest one blocked for ${seconds} sec, ${who}`,
  ];
  const ofMds = (code: string, words: string): Raised => [
    code,
    "1 MDSs",
    `mds.myfs-a(mds.0): ${words}`,
  ];

  test.each([
    [slowOps(40, "osd.1 has slow ops"), "fault", [], "jackdaw tools ceph tell osd.1 ops"],
    [
      slowOps(77_757, "daemons [osd.1,mon.a] have slow ops."),
      "outage",
      ["shop/db", "shop/files"],
      "jackdaw tools ceph tell osd.1 ops",
    ],
    [slowOps(77_757, "mon.b has slow ops"), "fault", [], /delete pod rook-ceph-mon-b-/],
    [
      ofMds(
        "MDS_SLOW_METADATA_IO",
        "9 slow metadata IOs are blocked > 30 secs, oldest blocked for 10800 secs",
      ),
      "outage",
      ["shop/files"],
      /objecter/,
    ],
    [
      ofMds("MDS_READ_ONLY", "MDS in read-only mode"),
      "outage",
      ["shop/files"],
      /delete pod rook-ceph-mds-myfs-a-/,
    ],
    [
      ofMds(
        "MDS_CLIENT_LATE_RELEASE",
        "Client node2:csi-cephfs-node failing to respond to capability release",
      ),
      "fault",
      [],
      /nodeName=node2$/,
    ],
  ])("%j is worse than a warning", async (check, severity, claims, command) => {
    const status = await statusWith(check);

    expect(status.problems).toMatchObject([{ severity, claims }]);
    expect(commandsOf(status)).toContainEqual(expect.stringMatching(command));
  });

  test("stands below the check that causes it", async () => {
    const status = await statusWith(
      ofMds("MDS_TRIM", "Behind on trimming (6378/128)"),
      ofMds("MDS_SLOW_REQUEST", "22 slow requests are blocked > 30 secs"),
      ofMds(
        "MDS_CLIENT_LATE_RELEASE",
        "Client node2 failing to respond to capability release client_id: 1",
      ),
    );

    expect(status.problems).toMatchObject([
      { code: "MDS_CLIENT_LATE_RELEASE", effects: ["Ceph reports MDS_SLOW_REQUEST, MDS_TRIM"] },
    ]);
  });

  test("puts nothing into a command that only its lines say", async () => {
    const status = await statusWith(
      ofMds(
        "MDS_CLIENT_OLDEST_TID",
        "Client $(reboot) osd.1 failing to advance its oldest client/flush tid",
      ),
      ["MDS_READ_ONLY", "1 MDSs", "mds.other(mds.0): Client mds.myfs-a x"],
      ["PG_NOT_SCRUBBED", "1 pgs", "pg 1.0;reboot not scrubbed since 2026"],
      ["OSDMAP_FLAGS", "reboot flag(s) set"],
    );

    expect(commandsOf(status).filter((line) => /reboot|delete|osd\.1|other/.test(line))).toEqual(
      [],
    );
  });

  test.each([
    [9, []],
    [11, [expect.stringContaining('{"mon":{"mon_data_avail_warn":"10"}}')]],
  ])(
    "offers a mon with %d%% left a lower limit only above that limit",
    async (percent, patches) => {
      const status = await statusWith([
        "MON_DISK_LOW",
        "mon a is low on available space",
        `mon.a has ${percent}% avail`,
      ]);

      expect(commandsOf(status).filter((line) => line.includes("patch"))).toEqual(patches);
    },
  );

  test("names Flux instead of a patch that it would undo, and under Rook offers nothing that only this operator has", async () => {
    const { world, kube, look } = await statusScene();
    const labels = { "helm.toolkit.fluxcd.io/name": "storage" };
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { metadata: { labels } });
    await kube.delete(Deployment, keyOf("rook-ceph-operator"));
    await kube.create(Deployment, operatorDeployment("Rook"));
    await world.clock.advance(10_000);
    world.ceph.setHealth("TOO_FEW_OSDS", {
      severity: "HEALTH_WARN",
      message: "OSD count 2 < osd_pool_default_size 3",
    });
    world.ceph.setHealth("OSD_NO_DOWN_OUT_INTERVAL", {
      severity: "HEALTH_WARN",
      message: "mon a has the interval 0",
    });
    const status = await look();

    expect(remediesOf(status)).toMatch(
      /mon_osd_down_out_interval .* in Flux's HelmRelease storage/s,
    );
    expect(commandsOf(status)).toEqual([
      "jackdaw tools ceph health detail",
      "kubectl -n rook-ceph logs -l app=rook-ceph-osd-prepare --tail=50",
    ]);
    expect(remediesOf(status)).not.toContain("osd_pool_default_size");
  });

  test("of an external cluster has its meaning, and no remedy in the spec", async () => {
    const { kube, look } = await statusScene();
    const ceph = {
      health: "HEALTH_WARN",
      details: { TOO_FEW_OSDS: { severity: "HEALTH_WARN", message: "OSD count 2" } },
    };
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
      spec: { external: { enable: true } },
    });
    await kube.mergePatch(
      CephCluster,
      keyOf("rook-ceph"),
      { status: { ceph } },
      { subresource: "status" },
    );
    const problem = (await look()).problems.find(({ code }) => code === "TOO_FEW_OSDS");

    expect(problem?.detail).toContain("fewer OSDs");
    expect(problem?.remedy[0]).toEqual({
      text: "tell the administrator of the external Ceph cluster",
      commands: [],
    });
  });

  test.each([
    ["active+clean+inconsistent", "fault", "ceph pg deep-scrub 2.1f"],
    ["active+clean+scrubbing+deep+inconsistent+repair", "progress", "jackdaw status --watch"],
  ])(
    "offers no repair of a PG that is %s, and whose scrub lists nothing",
    async (state, severity, command) => {
      const status = await statusWith(
        ["OSD_SCRUB_ERRORS", "1 scrub errors"],
        ["PG_DAMAGED", "1 pg", `pg 2.1f is ${state}, acting [0,2,4]`],
      );

      expect([status.problems.map((each) => each.severity), commandsOf(status)]).toEqual([
        [severity],
        [expect.stringContaining(command)],
      ]);
    },
  );
});

describe("a repair", () => {
  const copy = (errors: string[] = [], data_digest = "0x1") => ({
    osd: 0,
    errors,
    size: 6,
    data_digest,
  });
  const object = (errors: string[], ...shards: InconsistentObject["shards"]) => ({
    errors,
    shards,
  });
  const unreadable = object([], copy(), copy(), copy(["read_error"]));
  const undecided = object(["data_digest_mismatch"], copy(), copy(), copy([], "0x2"));

  test.each([
    ["one copy is unreadable", [unreadable], 1, true],
    [
      "one copy contradicts its checksum",
      [object(["data_digest_mismatch"], copy(), copy(["data_digest_mismatch_info"], "0x2"))],
      1,
      true,
    ],
    [
      "enough chunks are left",
      [object([], copy(), copy([], "0x2"), copy(["ec_hash_error"]))],
      3,
      true,
    ],
    ["nothing is listed", [], 1, false],
    ["no copy is to blame", [undecided], 1, false],
    ["that holds for one of two objects", [unreadable, undecided], 1, false],
    [
      "the other copies differ too",
      [object(["data_digest_mismatch"], copy(), copy([], "0x2"), copy(["read_error"]))],
      1,
      false,
    ],
    [
      "their attributes differ",
      [object(["attr_value_mismatch"], copy(), copy(), copy(["read_error"]))],
      1,
      false,
    ],
    ["all copies are bad", [object([], copy(["read_error"]), copy(["read_error"]))], 1, false],
    ["an error is unknown", [object([], copy(), copy(["new_error"]))], 1, false],
    [
      "too few chunks are left",
      [object([], copy(), copy(["missing"]), copy(["read_error"]))],
      3,
      false,
    ],
  ])("where %s", (_what, objects, type, isSafe) => {
    expect(isRepairSafe(objects, { type, min_size: 2 })).toBe(isSafe);
  });
});

test.each([
  [[2, 3, 2], true],
  [[2, 2], false],
  [[2, 3, 4], false],
])("crashes of the OSDs %j make their node a suspect: %s", async (ids, isSuspect) => {
  const detail = ids.map((id) => `osd.${id} crashed on host pod at 2026-01-01T00:00:00Z`);
  const status = await statusWith(["RECENT_CRASH", "daemons have recently crashed", ...detail]);

  expect(remediesOf(status).includes("all on node2: test its memory")).toBe(isSuspect);
});

test("a degraded file system of Ceph 16, whose flags have no names, gets the same answer", async () => {
  const { world, look } = await statusScene();
  world.ceph.setHealth("FS_DEGRADED", {
    severity: "HEALTH_WARN",
    message: "1 filesystem is degraded",
    detail: ["fs myfs is degraded"],
  });
  const { problems } = await look();
  world.ceph.surround(async ({ prefix }, run) => {
    if (prefix !== "fs dump") return run();
    const map = (await run()) as FsMap;
    const filesystems = map.filesystems.map((each) => ({
      ...each,
      mdsmap: { ...each.mdsmap, flags: 18, flags_state: undefined },
    }));
    return { ...map, filesystems };
  });

  expect(problems).toMatchObject([{ code: "FS_DEGRADED" }]);
  expect((await look()).problems).toEqual(problems);
});
