import { beforeEach, describe, expect, test } from "@jest/globals";
import { createPoolScene, replicated } from "../../../test/support/pool-scene.ts";
import { poolProblems } from "../api/shared/pool-problems.ts";
import type { PoolSpec } from "../api/shared/pool-spec.ts";

const scene = createPoolScene();
const { ensure, settle, rules, changes } = scene;

/** Four copies, two in each rack. */
const pairs = (
  copies: Partial<NonNullable<PoolSpec["replicated"]>> = {},
  more: PoolSpec = {},
): PoolSpec => ({
  failureDomain: "rack",
  replicated: { size: 4, replicasPerFailureDomain: 2, ...copies },
  ...more,
});
const twoHosts = { op: "chooseleaf_firstn", num: 2, type: "host" };
const moves = { enableCrushUpdates: true } as const;

beforeEach(() =>
  scene.start(
    ["r1", "r1", "r2", "r2"].map((rack, index) => ({
      node: `node${index}`,
      rack,
      deviceClass: "ssd",
    })),
  ),
);

describe("a new pool with several copies in each failure domain", () => {
  test.each<[PoolSpec, string]>([
    [pairs(), "a default rack 2 host"],
    [pairs({ subFailureDomain: "osd" }), "a default rack 2 osd"],
    [pairs({}, { deviceClass: "ssd" }), "a default rack ssd 2 host"],
  ])("gets a two-step rule, once: %j", async (spec, rule) => {
    expect(await settle(spec)).toMatchObject({
      outcome: { state: "done" },
      failureDomain: "rack",
      remarks: [],
    });
    expect(changes().filter((command) => command.includes("crush"))).toEqual([
      `crush rule create-two-step ${rule}`,
    ]);
  });

  test.each(["rack", "zone", "shelf"])(
    "is not created with the sub-domain %s below racks",
    async (subFailureDomain) => {
      expect((await ensure(pairs({ subFailureDomain }))).outcome).toMatchObject({
        reason: "CrushFailureDomainMissing",
        message: expect.stringContaining(
          `no bucket type ${subFailureDomain} below rack (available: osd, host, chassis)`,
        ),
      });
      expect(changes()).toEqual([]);
    },
  );

  test.each<[string, PoolSpec]>([
    ["a", pairs()],
    ["mine", pairs({}, { failureDomain: "host", parameters: { crush_rule: "mine" } })],
  ])("uses the custom rule %s", async (rule_name, spec) => {
    const steps = ["r1", "r2"].flatMap((item_name) => [
      { op: "take", item_name },
      twoHosts,
      { op: "emit" },
    ]);
    scene.running().fake.state()?.crushRules.push({ rule_id: 9, rule_name, type: 1, steps });
    expect((await settle(spec)).outcome).toEqual({ state: "done" });
    expect([await rules(), (await scene.pool())?.crush_rule]).toEqual([
      ["replicated_rule", rule_name],
      9,
    ]);
  });

  test("does not count a rack whose OSDs are all on one host", async () => {
    await scene.start([
      { node: "node1", rack: "r1" },
      { node: "node2", rack: "r1" },
      { node: "node3", rack: "r2" },
      { node: "node3", rack: "r2" },
    ]);
    expect((await settle(pairs())).outcome).toMatchObject({
      reason: "NotEnoughDomains",
      message: expect.stringContaining(
        "needs 2 failure domains of type rack with 2 host buckets each that have OSDs under root default, but there is 1",
      ),
    });
  });

  test.each([1, 2, 3, 5])("cannot have the size %d with two copies in each", (size) => {
    expect(poolProblems(pairs({ size }))).toMatchObject([
      { field: "replicated.replicasPerFailureDomain", value: 2 },
    ]);
  });

  test.each([4, 6])("can have the size %d", (size) => {
    expect(poolProblems(pairs({ size }))).toEqual([]);
  });
});

describe("an existing pool", () => {
  test("keeps the two-step rule of a user or a stretch cluster, whatever its spec says", async () => {
    await settle(replicated(4));
    await scene.giveRule(
      { op: "take", item_name: "default" },
      { op: "choose_firstn", num: 0, type: "rack" },
      twoHosts,
      { op: "emit" },
    );
    changes();
    const { remarks } = await ensure(
      pairs({ replicasPerFailureDomain: 1 }, { ...moves, failureDomain: "host" }),
    );
    expect([changes(), remarks]).toEqual([
      [],
      [expect.stringContaining("does not replace the custom CRUSH rule by-hand")],
    ]);
  });

  test("moves to a two-step rule, to other sub-domains and back with enableCrushUpdates, and leaves no rule behind", async () => {
    await settle(replicated(4));
    const stages: [PoolSpec, string][] = [
      [pairs({}, moves), "a_rack_2_host"],
      [pairs({ subFailureDomain: "osd" }, moves), "a"],
      [pairs({ replicasPerFailureDomain: 1 }, { ...moves, failureDomain: "host" }), "a_host"],
    ];
    for (const [spec, rule] of stages) {
      expect(await ensure(spec)).toMatchObject({ outcome: { state: "done" }, remarks: [] });
      expect(await rules()).toEqual(["replicated_rule", rule]);
    }
  });

  test.each<[string, PoolSpec, PoolSpec, string]>([
    [
      "without enableCrushUpdates",
      replicated(4),
      pairs(),
      "failureDomain host, replicasPerFailureDomain 1: to move it",
    ],
    [
      "after the removal of subFailureDomain",
      pairs({ subFailureDomain: "osd" }),
      pairs(),
      "subFailureDomain osd (not in its spec): to move it",
    ],
    [
      "after the removal of replicasPerFailureDomain, even with enableCrushUpdates",
      pairs(),
      replicated(4, moves),
      "replicasPerFailureDomain 2 (not in its spec): add replicated.replicasPerFailureDomain",
    ],
    [
      "if one copy in each rack would lose copies",
      pairs(),
      pairs({ replicasPerFailureDomain: 1 }, moves),
      "it needs 4 failure domains, but the placement in its spec has only 2",
    ],
    [
      "if no host has room for two copies",
      replicated(4),
      pairs({ subFailureDomain: "osd" }, { ...moves, failureDomain: "host" }),
      "it needs 2 failure domains, but the placement in its spec has only 0",
    ],
  ])("keeps its rule and reports it %s", async (_when, before, after, remark) => {
    await settle(before);
    changes();
    expect(await ensure(after)).toMatchObject({
      outcome: { state: "done" },
      remarks: [expect.stringContaining(remark)],
    });
    expect(changes()).toEqual([]);
  });
});

describe("a pool with two copies in each rack that shrinks to two copies", () => {
  const two = { size: 2, replicasPerFailureDomain: 1 };

  beforeEach(async () => {
    await settle(pairs());
    changes();
  });

  test.each<[string, PoolSpec, string]>([
    [
      "without replicasPerFailureDomain",
      replicated(2, { ...moves, parameters: { min_size: "1" } }),
      "PoolSizeUnsafe",
    ],
    ["without enableCrushUpdates", pairs(two), "PoolSizeUnsafe"],
    [
      "if CRUSH lacks the new placement",
      pairs(two, { ...moves, deviceClass: "nvme" }),
      "DeviceClassMissing",
    ],
    [
      "if Ceph rejects the new rule",
      replicated(2, { parameters: { crush_rule: "absent" } }),
      "ParametersRefused",
    ],
  ])("keeps its size %s", async (_when, spec, reason) => {
    expect(await ensure(spec)).toMatchObject({
      outcome: { state: "blocked", reason },
      pool: { size: 4, min_size: 2 },
    });
  });

  test("reports the rule and the remedy", async () => {
    expect((await ensure(pairs(two))).outcome).toMatchObject({
      message: expect.stringContaining(
        "puts 2 replicas into each rack, so size 2 would leave all replicas in one; revert replicated.size",
      ),
    });
  });

  test.each<[string, PoolSpec]>([
    ["a_rack", pairs(two, moves)],
    ["replicated_rule", replicated(2, { parameters: { crush_rule: "replicated_rule" } })],
  ])("gets the rule %s first, and then the size", async (rule, spec) => {
    expect((await ensure(spec)).outcome).toEqual({ state: "done" });
    expect(changes().filter((command) => command.startsWith("osd pool set"))).toEqual([
      `osd pool set a crush_rule ${rule}`,
      "osd pool set a size 2",
    ]);
  });
});

test("a pool does not shrink to two copies in the edit that names a rule with two copies in each rack", async () => {
  await settle(replicated(4));
  const steps = [
    { op: "take", item_name: "default" },
    { op: "choose_firstn", num: 0, type: "rack" },
    twoHosts,
    { op: "emit" },
  ];
  scene.running().fake.state()?.crushRules.push({ rule_id: 9, rule_name: "mine", type: 1, steps });

  const findings = await ensure(replicated(2, { parameters: { crush_rule: "mine" } }));

  expect(findings).toMatchObject({
    outcome: { reason: "PoolSizeUnsafe" },
    pool: { size: 4, crush_rule: 9 },
  });
});
