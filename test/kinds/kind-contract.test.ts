import { relative } from "node:path";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { ConfigMap } from "../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../src/library/kube/object.ts";
import type { Condition } from "../../src/library/runtime/pass/conditions.ts";
import { operatorKinds } from "../../src/operator/kinds/index.ts";
import { createReconciler } from "../../src/operator/reconciler/create-reconciler.ts";
import type { KindDefinition } from "../../src/operator/reconciler/kind-definition.ts";
import { sayObjects } from "../../src/operator/text.ts";
import { partOf } from "../suites/parts.ts";
import { createTestWorld, type TestWorld, type TestWorldState } from "../support/test-world.ts";
import { createFixture, fixtureOf, kindFixtures, oneNodeSpec } from "./kind-fixtures.ts";

const options = { devices: { node1: ["sdb"] }, nodes: 1, spec: oneNodeSpec };
const doNotReconcile = "ceph.rook.io/do-not-reconcile";

test("each fixture is of a kind that the operator reconciles", () => {
  expect(kindFixtures.map(({ kind }) => kind.kind).sort()).toEqual(
    operatorKinds.map(({ kind }) => kind.kind).sort(),
  );
});

test("`make test` runs this file, and so takes each kind to Ready", () => {
  expect(partOf(relative(".", import.meta.filename))).toBe("quick");
});

// what each kind does, whatever it is about: a new one needs a fixture, and no test of its own for
// these
describe.each(operatorKinds.map((operatorKind) => [operatorKind.kind.kind, operatorKind] as const))(
  "a %s",
  (_name, operatorKind) => {
    let made: TestWorldState;
    beforeAll(async () => {
      const world = await createTestWorld(options);
      await world.settle();
      await createFixture(world, operatorKind.kind);
      await world.settle();
      made = world.save();
    });

    /** A world of its own for each test, at rest and with a Ready object. */
    const readyScene = async () =>
      createScene(await createTestWorld({ ...options, from: made }), operatorKind);

    test("comes to be Ready, holds itself by one finalizer, and is let go when it is deleted", async () => {
      const scene = await readyScene();
      const { metadata, status } = (await scene.object()) ?? {};
      const {
        finalizer = `${operatorKind.kind.kind.toLowerCase()}.ceph.rook.io`,
        phase = "Ready",
      } = fixtureOf(operatorKind.kind).marks ?? {};
      const finalizers = [finalizer];
      expect(metadata?.finalizers).toEqual(finalizers);
      expect(status).toMatchObject({ phase, observedGeneration: metadata?.generation });
      expect(await scene.condition("Ready")).toMatchObject({ status: "True" });
      expect(await scene.condition("Progressing")).toMatchObject({ status: "False" });

      await scene.remove();
      expect((await scene.object())?.metadata).toMatchObject({
        uid: metadata?.uid,
        deletionTimestamp: expect.any(String),
        finalizers,
      });
      await scene.world.settle();
      expect(await scene.object()).toBeUndefined();
    });

    test("gets a lost finalizer back, and stays Ready", async () => {
      const { world, object, pass, condition } = await readyScene();
      const { namespace = "", name = "", finalizers } = (await object())?.metadata ?? {};
      await world.kube.mergePatch(
        operatorKind.kind,
        { namespace, name },
        { metadata: { finalizers: null } },
      );
      await pass();

      expect([(await object())?.metadata.finalizers, (await condition("Ready"))?.status]).toEqual([
        finalizers,
        "True",
      ]);
    });

    test("is not changed by another pass, which writes nothing", async () => {
      const { world, change, condition, pass, forget, done } = await readyScene();
      await pass();
      expect(done()).toEqual({ writes: [], commands: [], events: [] });

      await change(fixtureOf(operatorKind.kind).change);
      await world.settle();
      expect(await condition("Ready")).toMatchObject({ status: "True" });
      const events = world.events().length;
      forget();
      await pass();
      expect(done()).toMatchObject({ writes: [], commands: [] });
      expect(world.events()).toHaveLength(events);
    });

    test("does the same whatever its status says", async () => {
      const { wipeStatus, condition, pass, forget, done } = await readyScene();
      await wipeStatus();
      forget();

      for (let n = 0; n < 3; n += 1) await pass();

      expect(await condition("Ready")).toMatchObject({ status: "True" });
      expect(done()).toMatchObject({ writes: ["patch status"], commands: [] });
    });

    test("names the fields without effect in its status and in one event", async () => {
      const { withoutEffect } = fixtureOf(operatorKind.kind);
      const { world, change, condition, pass, eventsOf } = await readyScene();

      await change(withoutEffect.spec);
      await world.settle();
      await pass();

      const { status, message } = (await condition("Ready")) ?? {};
      expect(status).toBe("True");
      if (withoutEffect.fields === undefined) {
        expect([message, eventsOf("NotYetSupported")]).toEqual(["Everything matches the spec", []]);
        return;
      }
      expect(message?.split("; ").at(-1)).toBe(
        `not yet supported and without effect: ${sayObjects(withoutEffect.fields.split(", "))}`,
      );
      expect(eventsOf("NotYetSupported")).toEqual([
        {
          type: "Warning",
          reason: "NotYetSupported",
          message: `These fields of the spec are not yet supported and have no effect: ${withoutEffect.fields}`,
        },
      ]);
    });

    test.each([
      ["recovery", /^A recovery began at \S+Z, .*: jackdaw recover --namespace rook-ceph$/],
      ["shutdown", /^The cluster is shut down since \S+Z, .*: jackdaw start$/],
    ])("is left alone during a %s, and says so", async (what, message) => {
      const { world, change, condition, pass, forget, done } = await readyScene();
      const metadata = { namespace: "rook-ceph", name: `jackdaw-${what}` };
      await world.kube.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata });
      await change(fixtureOf(operatorKind.kind).change);
      forget();

      await pass();

      expect((await condition("Ready"))?.message).toMatch(message);
      expect(done()).toMatchObject({ writes: ["patch status"], commands: [] });

      await world.kube.delete(ConfigMap, metadata);
      await world.settle();
      expect(await condition("Ready")).toMatchObject({ status: "True" });
    });

    test("is left alone while it has the label do-not-reconcile, and says so once", async () => {
      const { world, label, change, condition, pass, forget, done } = await readyScene();
      await label("true");
      await change(fixtureOf(operatorKind.kind).change);
      forget();

      for (let n = 0; n < 3; n += 1) await pass();

      const told = {
        reason: "NotReconciled",
        message: expect.stringContaining(
          `The label ${doNotReconcile} is set: the operator does not reconcile this object until the label is removed`,
        ),
      };
      expect(await condition("Ready")).toMatchObject({ status: "Unknown", ...told });
      expect(await condition("Progressing")).toMatchObject({ status: "False", ...told });
      // the witnesses of a paused cluster must not act either
      const ofWitnesses =
        operatorKind.kind.kind === "CephCluster" ? ["apply ConfigMap jackdaw-witness-rest"] : [];
      expect(done()).toEqual({
        writes: ["patch status", ...ofWitnesses],
        commands: [],
        events: [
          { type: "Normal", ...told },
          { type: "Normal", ...told, reason: "ReconcileSkipped" },
        ],
      });

      // there was something to do
      await label(null);
      forget();
      await world.settle();
      expect(await condition("Ready")).toMatchObject({ status: "True" });
      const changes = [
        ...done().writes.filter((write) => write !== "patch status"),
        ...done().commands,
      ];
      expect(changes.length > 0).toBe(fixtureOf(operatorKind.kind).change !== undefined);
    });

    test("does nothing for a spec that cannot be, but names the field", async () => {
      const { spec, field } = fixtureOf(operatorKind.kind).bad;
      const { change, condition, pass, forget, done } = await readyScene();
      await change(spec);
      forget();

      for (let n = 0; n < 3; n += 1) await pass();

      expect(await condition("Ready")).toMatchObject({
        status: "False",
        reason: "InvalidSpec",
        message: expect.stringContaining(`spec.${field} is `),
      });
      expect(done()).toMatchObject({
        writes: ["patch status"],
        commands: [],
        events: [{ type: "Warning" }],
      });
    });
  },
);

type Told = KubeObject & { status?: { conditions?: Condition[] | undefined } };

/** What a test of the contract does with the kind's object, and sees. */
function createScene(world: TestWorld, operatorKind: KindDefinition) {
  const { kind } = operatorKind;
  const { key } = fixtureOf(kind);
  const object = (): Promise<Told | undefined> => world.kube.get(kind, key);
  return {
    world,
    object,
    condition: async (type: string) =>
      (await object())?.status?.conditions?.find((each) => each.type === type),
    change: (spec: object = {}) => world.kube.mergePatch(kind, key, { spec }),
    label: (value: string | null) =>
      world.kube.mergePatch(kind, key, { metadata: { labels: { [doNotReconcile]: value } } }),
    remove: () => world.kube.delete(kind, key),
    wipeStatus: () => world.kube.mergePatch(kind, key, { status: null }, { subresource: "status" }),
    /** One pass over the object alone. */
    pass: () =>
      createReconciler(operatorKind, world.dependencies).reconcile(
        key,
        new AbortController().signal,
      ),
    eventsOf: (reason: string) => world.events().filter((note) => note.reason === reason),
    /** Begins to look at what the operator does. */
    forget: () => {
      world.kube.clearWrites();
      world.ceph.clearCommands();
    },
    /** What the operator has done: `patch status` is a write of the object's own status. */
    done: () => ({
      writes: world.kube
        .writes()
        .map(({ verb, subresource, ...of }) =>
          [
            verb,
            subresource,
            ...(of.kind === kind.kind && of.name === key.name ? [] : [of.kind, of.name]),
          ]
            .filter(Boolean)
            .join(" "),
        ),
      commands: world.ceph.mutations().map(({ prefix }) => prefix),
      events: world.events(),
    }),
  };
}
