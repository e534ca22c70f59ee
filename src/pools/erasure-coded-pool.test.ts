import { beforeEach, describe, expect, test } from "@jest/globals";
import { coded, createPoolScene, threeNodes } from "../../test/support/pool-scene.ts";
import type { PoolSpec } from "../api/shared/pool-spec.ts";
import { erasureCodeProfile } from "../ceph/commands/erasure-code.ts";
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

  test("cannot change its erasure code or placement", async () => {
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
    expect(
      (await ensure({ ...coded, failureDomain: "osd", enableCrushUpdates: true })).remarks,
    ).toEqual([
      "pool a still has failureDomain host: the placement of an erasure coded pool cannot change after its creation",
    ]);
    expect(changes()).toEqual([]);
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
