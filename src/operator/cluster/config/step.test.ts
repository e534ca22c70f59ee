import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { storedValues } from "../../../../test/contract/stored-values.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
} from "../../../../test/support/test-world.ts";
import { ConfigMap, Secret, Service } from "../../../library/kube/kinds.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { clusterStatus } from "../../ceph/commands/cluster.ts";
import { configDump, configRemove, configSet } from "../../ceph/commands/config.ts";
import { muteHealth } from "../../ceph/commands/health.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const small: CephClusterSpec = { mon: { count: 1 }, mgr: { count: 1 } };

function clusterWith(spec: CephClusterSpec): Promise<TestWorld> {
  return createSettledWorld({ devices: { node1: ["sdb"] }, nodes: 1, spec: { ...small, ...spec } });
}

/** The options in Ceph whose names match, as `section name=value`. */
async function options(world: TestWorld, name: RegExp): Promise<string[]> {
  const found = await configDump(world.ceph.admin());
  return found
    .filter((option) => name.test(option.name))
    .map((option) => `${option.section} ${option.name}=${option.value}`);
}

const secretOf = (value: string): Secret => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { ...key, name: "options" },
  data: { password: Buffer.from(value).toString("base64") },
});

const setsOf = (world: TestWorld) =>
  world.ceph.mutations().filter(({ prefix }) => prefix === "config set");

describe("values that Ceph shows in another form", () => {
  test("are set once, for every type of option and every way to write its name and section", async () => {
    const sections = Object.fromEntries(
      storedValues.map(([name, value], index) => [`client.c${index}`, { [name]: value }]),
    );
    const world = await clusterWith({
      cephConfig: { ...sections, "class:ssd/osd/host:node1": { " debug  rbd ": "1" } },
    });
    await world.reconcile(key);

    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(setsOf(world)).toEqual([]);
  });

  test.each([
    ["rgw_dns_name", "Example", "example", "example"],
    ["rgw_dns_name", "true", "1", "1"],
    ["osd_pool_default_pg_num", "1024", "1K", "1000"],
    ["osd_max_write_size", "1000", "1K", "1024"],
  ])(
    "%s changes from %s to %s, although that is the same for another type",
    async (name, before, value, stored) => {
      const world = await clusterWith({});
      await configSet(world.ceph.admin(), "global", name, before);
      await world.kube.mergePatch(CephCluster, key, {
        spec: { cephConfig: { global: { [name]: value } } },
      });
      await world.reconcile(key);

      expect(await options(world, new RegExp(name))).toEqual([`global ${name}=${stored}`]);
    },
  );
});

describe("the operator's defaults", () => {
  const reclaim = "auth_allow_insecure_global_id_reclaim";

  /** As a cluster of Rook's with old clients. */
  async function withReclaim(): Promise<TestWorld> {
    const world = await clusterWith({});
    await configRemove(world.ceph.admin(), "mon", reclaim);
    return world;
  }

  test("leave the insecure reclaim allowed until the last old client is gone", async () => {
    const world = await withReclaim();
    world.ceph.setHealth("AUTH_INSECURE_GLOBAL_ID_RECLAIM", {
      severity: "HEALTH_WARN",
      message: "2 clients are using insecure reclaim",
    });
    await world.settle();
    expect(await options(world, /^auth_allow/)).toEqual([]);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining(
        `${reclaim} stays true while Ceph reports AUTH_INSECURE_GLOBAL_ID_RECLAIM`,
      ),
    });

    world.ceph.setHealth("AUTH_INSECURE_GLOBAL_ID_RECLAIM", undefined);
    await world.settle();
    expect(await options(world, /^auth_allow/)).toEqual([`mon ${reclaim}=false`]);
  });

  test.each<[string, (ceph: Ceph) => Promise<void>]>([
    [
      "switched off",
      (ceph) => configSet(ceph, "mon", "mon_warn_on_insecure_global_id_reclaim", "false"),
    ],
    [
      "muted",
      (ceph) => muteHealth(ceph, "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED", { sticky: true }),
    ],
  ])("leave it allowed if a user has %s a check about it", async (_how, silence) => {
    const world = await withReclaim();
    await silence(world.ceph.admin());
    await world.settle();

    expect(await options(world, /^auth_allow/)).toEqual([]);
  });

  test.each([
    ["mon", reclaim, "true"],
    ["global", "mon_allow_pool_delete", "false"],
    ["global", "mon_allow_pool_size_one", "false"],
    ["global", "mon_cluster_log_level", "debug"],
  ])("do not replace a value that a user has set: %s %s", async (section, name, value) => {
    const world = await clusterWith({});
    await configSet(world.ceph.admin(), section, name, value);
    await world.settle();

    expect(await options(world, new RegExp(name))).toEqual([`${section} ${name}=${value}`]);
  });

  test("report no fault if the mons lack the option for the level of their log", async () => {
    const world = await clusterWith({});
    expect(await options(world, /log_level/)).toEqual(["global mon_cluster_log_level=info"]);
    await configRemove(world.ceph.admin(), "global", "mon_cluster_log_level");
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "config set") throw new CephError("EINVAL", prefix, "unrecognized option");
    });
    await world.reconcile(key);

    expect(await options(world, /log_level/)).toEqual([]);
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.not.stringContaining("log_level"),
    });
  });

  test("do not override the spec from a narrower section", async () => {
    const world = await clusterWith({ cephConfig: { global: { [reclaim]: "true" } } });

    expect(await options(world, /^auth_allow/)).toEqual([`global ${reclaim}=true`]);
  });
});

describe("the defaults for Ceph's timers", () => {
  const timers = /heartbeat|report_interval|beacon|ping|tick|lease|election_timeout|reconnect/;

  /** The profile for fast failover of 0.6.0. */
  const fastFailoverOptions = {
    osd_heartbeat_grace: "6",
    mds_beacon_grace: "6",
    mds_beacon_mon_down_grace: "6",
    mon_mgr_beacon_grace: "6",
    osd_heartbeat_interval: "1",
    osd_mon_report_interval: "1",
    mds_beacon_interval: "1",
    mgr_tick_period: "1",
    mon_tick_interval: "1",
    mon_lease: "2",
    mon_election_timeout: "2",
    mon_client_ping_interval: "1",
    mon_client_ping_timeout: "4",
  };

  test("give way to the profile for fast failover, and return after the changelog's steps", async () => {
    const world = await createSettledWorld({ devices: { node1: ["sdb"] } });
    const defaults = await options(world, timers);
    const setConfig = async (cephConfig: object | null) => {
      await world.kube.mergePatch(CephCluster, key, { spec: { cephConfig } });
      await world.settle();
    };

    await setConfig({ global: fastFailoverOptions });
    const profile = Object.entries(fastFailoverOptions).map(([name]) => `global ${name}`);
    const places = (await options(world, timers)).map((option) => option.replace(/=.*/, ""));
    expect(places.toSorted()).toEqual(profile.toSorted());

    await setConfig(null);
    const page = readFileSync("CHANGELOG.md", "utf8");
    for (const name of /for option in ([^;]+);/.exec(page)?.[1]?.match(/\w+/g) ?? [])
      await configRemove(world.ceph.admin(), "global", name);
    await world.settle();
    expect(defaults).toContain("mon mon_mgr_beacon_grace=15");
    expect((await options(world, timers)).toSorted()).toEqual(defaults.toSorted());
  });

  test("give way to a related value in rook-config-override", async () => {
    const world = await clusterWith({});
    const data = { config: "[mgr]\nmgr tick period = 10\n" };
    await world.kube.mergePatch(ConfigMap, { ...key, name: "rook-config-override" }, { data });
    await world.settle();

    expect(await options(world, /beacon/)).toEqual(["mon mds_beacon_mon_down_grace=15"]);
  });
});

describe("options that fields of the spec request", () => {
  test("the dashboard reads its graphs from the Prometheus in the spec", async () => {
    const world = await clusterWith({
      dashboard: { enabled: true, prometheusEndpoint: "https://prometheus.example:9090" },
    });

    expect(await options(world, /PROMETHEUS/)).toEqual([
      "mgr mgr/dashboard/PROMETHEUS_API_HOST=https://prometheus.example:9090",
      "mgr mgr/dashboard/PROMETHEUS_API_SSL_VERIFY=false",
    ]);
  });

  test("the dashboard verifies the certificate of Prometheus if the spec asks for it", async () => {
    const dashboard = {
      enabled: true,
      prometheusEndpoint: "https://prometheus.example",
      prometheusEndpointSSLVerify: true,
    };
    const world = await clusterWith({ dashboard });

    expect(await options(world, /SSL_VERIFY/)).toEqual([
      "mgr mgr/dashboard/PROMETHEUS_API_SSL_VERIFY=true",
    ]);
  });

  test("the mgrs serve metrics at the port of their Service, whatever the spec or a user sets", async () => {
    const world = await clusterWith({ monitoring: { port: 9284 } });
    const ports = async () => {
      const service = await world.kube.get(Service, { ...key, name: "rook-ceph-mgr" });
      const { prometheus = "" } = (await clusterStatus(world.ceph.admin())).mgrmap.services;
      return [service?.spec?.ports?.[0]?.port, Number(new URL(prometheus).port)];
    };
    expect(await ports()).toEqual([9284, 9284]);

    await world.kube.mergePatch(CephCluster, key, { spec: { monitoring: { port: null } } });
    await world.settle();
    expect(await ports()).toEqual([9283, 9283]);

    await configSet(world.ceph.admin(), "mgr", "mgr/prometheus/server_port", "9999");
    await configSet(world.ceph.admin(), "mgr.a", "mgr/prometheus/server_port", "9999");
    await world.kube.mergePatch(CephCluster, key, {
      spec: { cephConfig: { mgr: { "mgr/prometheus/server_port": "9998" } } },
    });
    await world.settle();
    expect(await ports()).toEqual([9283, 9283]);
    expect(await options(world, /server_port/)).toEqual([]);
  });

  test("the balancer has the mode in the settings of its module", async () => {
    const modules = [
      { name: "balancer", enabled: true, settings: { balancerMode: "upmap" as const } },
    ];
    const world = await clusterWith({ mgr: { count: 1, modules } });

    expect(await options(world, /balancer/)).toEqual(["mgr mgr/balancer/mode=upmap"]);
  });

  test("crash reports are kept for as many days as the spec says", async () => {
    const world = await clusterWith({ crashCollector: { daysToRetain: 30 } });

    expect(await options(world, /crash/)).toEqual(["mgr mgr/crash/retain_interval=2592000"]);
  });
});

describe("options whose values are in Secrets", () => {
  const from = (secretKey: string, optional?: boolean): CephClusterSpec => ({
    cephConfigFromSecret: {
      mgr: {
        "mgr/telemetry/contact": {
          name: "options",
          key: secretKey,
          ...(optional ? { optional } : {}),
        },
      },
    },
  });

  test("reach Ceph once the Secret exists, and follow it", async () => {
    const world = await clusterWith(from("password"));
    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "ConfiguringCeph",
      message: expect.stringContaining(
        "Secret options for spec.cephConfigFromSecret.mgr.mgr/telemetry/contact does not exist",
      ),
    });

    await world.kube.create(Secret, secretOf("first"));
    await world.settle();
    expect(await options(world, /contact/)).toEqual(["mgr mgr/telemetry/contact=first"]);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });

    await world.kube.mergePatch(
      Secret,
      { ...key, name: "options" },
      { data: secretOf("second").data ?? {} },
    );
    await world.settle();
    expect(await options(world, /contact/)).toEqual(["mgr mgr/telemetry/contact=second"]);
  });

  test("a missing key is reported, unless it is optional", async () => {
    const world = await clusterWith(from("other"));
    await world.kube.create(Secret, secretOf("first"));
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({
      message: expect.stringContaining('Secret options has no key "other"'),
    });

    await world.kube.mergePatch(CephCluster, key, { spec: from("other", true) });
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });

  test("cephConfig has priority, and a refused value does not appear in the message", async () => {
    const named = { name: "options", key: "password" };
    const spec = {
      cephConfigFromSecret: { osd: { osd_heartbeat_grace: named, osd_max_scrubs: named } },
    };
    const world = await createTestWorld({
      devices: { node1: ["sdb"] },
      nodes: 1,
      spec: { ...small, ...spec, cephConfig: { osd: { osd_heartbeat_grace: "30" } } },
    });
    await world.kube.create(Secret, secretOf("hidden"));
    await world.settle();

    expect(await options(world, /osd_heartbeat_grace/)).toEqual(["osd osd_heartbeat_grace=30"]);
    const { message } = (await world.condition("Ready")) as { message: string };
    expect(message).toContain(
      "Ceph refuses values of cephConfig: osd osd_max_scrubs, from Secret options",
    );
    expect(message).not.toContain("hidden");
  });
});

describe("options that the OSDs' scheduler overrides", () => {
  const osd = { osd_max_backfills: "3", osd_recovery_max_active: "5" };

  test("are not set in every pass, but reported", async () => {
    const world = await clusterWith({ cephConfig: { osd } });
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining(
        "osd_max_backfills, osd_recovery_max_active have no effect, because Ceph's scheduler mClock",
      ),
    });
    world.ceph.clearCommands();

    await world.reconcile(key);
    expect(world.ceph.mutations()).toEqual([]);
  });

  test("are set if the spec allows overriding it", async () => {
    const world = await clusterWith({
      cephConfig: { osd: { ...osd, osd_mclock_override_recovery_settings: "true" } },
    });

    expect(await options(world, /backfills|max_active/)).toEqual([
      "osd osd_max_backfills=3",
      "osd osd_recovery_max_active=5",
    ]);
    expect(await world.condition("Ready")).toMatchObject({
      message: expect.not.stringContaining("mClock"),
    });
  });
});

test("an event names each default that the operator removes", async () => {
  const world = await clusterWith({});

  await configSet(world.ceph.admin(), "osd", "mon_client_ping_interval", "20");
  await world.settle();

  expect(world.events().filter(({ reason }) => reason === "SettingRemoved")).toMatchObject([
    { message: expect.stringMatching(/mon_client_hunt_interval_max_multiple = 3 .*\.osd$/) },
    { message: expect.stringMatching(/mon_client_ping_timeout = 12 .* cephConfig\.osd$/) },
  ]);
});

test.each([
  ["go without encryption", false, 0],
  ["stay with encryption", true, 3],
])("the mons' modes that Rook has stored %s", async (_case, enabled, left) => {
  const world = await clusterWith(
    enabled ? { network: { connections: { encryption: { enabled } } } } : {},
  );
  for (const side of ["cluster", "service", "client"])
    await configSet(world.ceph.admin(), "global", `ms_mon_${side}_mode`, "secure");

  await world.reconcile(key);

  expect(await options(world, /^ms_mon_/)).toHaveLength(left);
});
