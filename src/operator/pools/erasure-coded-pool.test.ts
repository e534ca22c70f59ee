import { beforeEach, describe, expect, test } from "@jest/globals";
import { coded, createPoolScene, threeNodes } from "../../../test/support/pool-scene.ts";
import type { PoolSpec } from "../api/shared/pool-spec.ts";
import { erasureCodeProfile } from "../ceph/commands/erasure-code.ts";
import { setPool } from "../ceph/commands/pool.ts";
import { permitted } from "../ceph/permit.ts";
import { removePool } from "./remove-pool.ts";

const scene = createPoolScene();
const { ensure, settle, pool, ruleOf, rules, changes } = scene;

describe("an erasure coded pool", () => {
  beforeEach(async () => {
    await scene.start(threeNodes);
  });

  test("is created with its own profile and rule, and supports overwrites", async () => {
    const { outcome } = await settle({
      erasureCoded: { ...coded.erasureCoded, algorithm: "jerasure" },
      deviceClass: "hdd",
    } as PoolSpec);

    expect(outcome).toEqual({ state: "done" });
    expect(await pool()).toMatchObject({
      type: 3,
      size: 3,
      min_size: 2,
      erasure_code_profile: "a_ecprofile",
      flags_names: "hashpspool,ec_overwrites",
    });
    expect(await ruleOf()).toEqual(["a", "default~hdd", "host"]);
    expect(await erasureCodeProfile(scene.running().ceph, "a_ecprofile")).toMatchObject({
      k: "2",
      m: "1",
      plugin: "jerasure",
      "crush-device-class": "hdd",
    });
  });

  test("gets its technique, which cannot change", async () => {
    const withTechnique = (technique: string) =>
      ({ erasureCoded: { ...coded.erasureCoded, algorithm: "isa", technique } }) as PoolSpec;
    await settle(withTechnique("cauchy"));

    expect((await ensure(withTechnique("cauchy"))).outcome).toEqual({ state: "done" });
    expect((await ensure(withTechnique("reed_sol_van"))).outcome).toMatchObject({
      reason: "PoolTypeConflict",
      message: expect.stringContaining("technique cauchy, but the spec asks for reed_sol_van"),
    });
  });

  test("is not changed by another pass", async () => {
    await settle(coded);
    changes();

    await ensure(coded);
    expect(changes()).toEqual([]);
  });

  test("corrects an unused profile with its name", async () => {
    await scene.running().ceph.command({
      prefix: "osd erasure-code-profile set",
      name: "a_ecprofile",
      profile: ["k=4", "m=2"],
    });

    expect((await settle(coded)).outcome).toEqual({ state: "done" });
    expect(await pool()).toMatchObject({ size: 3 });
  });

  test("cannot change its erasure code", async () => {
    await settle(coded);
    changes();

    expect(
      (await ensure({ erasureCoded: { dataChunks: 2, codingChunks: 2 } })).outcome,
    ).toMatchObject({
      state: "blocked",
      reason: "PoolTypeConflict",
      message: expect.stringContaining(
        "has 2 data and 1 coding chunks, but the spec asks for 2 and 2",
      ),
    });
    expect(changes()).toEqual([]);
  });

  describe("whose spec asks for another class", () => {
    const onFlash = { ...coded, deviceClass: "ssd", enableCrushUpdates: true };
    const remarks = async () => (await ensure(onFlash)).remarks;
    const addFlash = (nodes: number) => {
      for (const { node } of threeNodes.slice(0, nodes))
        scene.running().addOsd({ node, deviceClass: "ssd" });
    };
    const addRule = (root: string, ...types: string[]) => {
      const choices = types.map((type) => ({ op: "chooseleaf_indep", num: 0, type }));
      const steps = [{ op: "take", item_name: root }, ...choices, { op: "emit" }];
      const rule = { rule_id: 9, rule_name: "a_host_ssd", type: 3, steps };
      scene.running().fake.state()?.crushRules.push(rule);
    };
    const takeRule = () => setPool(scene.running().ceph, "a", "crush_rule", "a_host_ssd");

    beforeEach(async () => {
      await settle({ ...coded, deviceClass: "hdd" });
    });

    test("stays, and has the commands that move it until its rule fits", async () => {
      addFlash(3);
      changes();
      const commands = [
        "ceph osd erasure-code-profile set a_host_ssd k=2 m=1 crush-root=default crush-failure-domain=host crush-device-class=ssd",
        "ceph osd crush rule create-erasure a_host_ssd a_host_ssd",
        "ceph osd erasure-code-profile rm a_host_ssd",
        "ceph osd pool set a crush_rule a_host_ssd",
      ];
      const remark = `pool a still has deviceClass hdd: the operator moves no erasure coded pool; to move all its data, run: ${commands.join(" && ")}`;

      expect(await remarks()).toEqual([remark]);
      addRule("default~ssd", "host");
      expect(await remarks()).toEqual([remark]);
      expect(changes()).toEqual([]);

      await takeRule();
      expect(await remarks()).toEqual([]);
    });

    test.each([0, 2])("gets no commands with that class in %d hosts", async (hosts) => {
      addFlash(hosts);

      expect(await ensure(onFlash)).toMatchObject({
        outcome: { state: "done" },
        remarks: [
          `pool a still has deviceClass hdd: it needs 3 failure domains, but the placement in its spec has only ${hosts}`,
        ],
      });
    });

    test("is not sent to a rule that only has the right name", async () => {
      addFlash(3);
      addRule("default~ssd", "osd");

      expect(await remarks()).toEqual([expect.stringMatching(/crush_rule a_host_ssd_2$/)]);
    });

    test("gets no commands for a rule of the type MSR", async () => {
      addFlash(3);
      addFlash(3);
      const spread = { crushNumFailureDomains: 2, crushOSDsPerFailureDomain: 2 };
      const erasureCoded = { dataChunks: 2, codingChunks: 1, ...spread };

      expect((await ensure({ ...onFlash, erasureCoded })).remarks).toEqual([
        expect.stringMatching(/set parameters\.crush_rule$/),
      ]);
    });

    test("gets no commands that would lose the steps of a custom rule", async () => {
      addFlash(3);
      addRule("default~hdd", "host", "osd");
      await takeRule();

      expect(await remarks()).toEqual([expect.stringContaining("the custom CRUSH rule")]);
    });
  });

  test("is removed with its rule and profile", async () => {
    await settle(coded);

    await removePool(permitted(scene.running().ceph), "a");
    expect([
      await pool(),
      await rules(),
      await erasureCodeProfile(scene.running().ceph, "a_ecprofile"),
    ]).toEqual([undefined, ["replicated_rule"], undefined]);
  });
});
