import { expect, test } from "@jest/globals";
import { createRecoveryScene } from "../../../../test/support/recovery-scene.ts";
import { Lease, Pod } from "../../../library/kube/index.ts";

const namespace = "rook-ceph";

/** A cluster without a quorum, whose command gets a signal once it has created a Pod. */
async function interruptedAtFirstPod(isDryRun: boolean) {
  const scene = await createRecoveryScene();
  const { kube } = scene.world;
  const stop = new AbortController();
  const created: Pod[] = [];
  const create = kube.create.bind(kube);
  kube.create = async (kind, object) => {
    const stored = await create(kind, object);
    if (kind.kind !== Pod.kind) return stored;
    created.push(stored);
    stop.abort(new Error("got SIGTERM"));
    return stored;
  };
  await expect(scene.run({ isDryRun, signal: stop.signal })).rejects.toThrow("got SIGTERM");
  await scene.world.clock.advance(5000);
  return { ...scene, created };
}

test.each([
  ["a dry run", true],
  ["a recovery", false],
])("a signal stops %s, which leaves no Pod and no Lease", async (_, isDryRun) => {
  const { world, created, writes } = await interruptedAtFirstPod(isDryRun);

  expect(created).toHaveLength(1);
  expect((await world.names(Pod)).filter((name) => name.startsWith("jackdaw"))).toEqual([]);
  expect(await world.kube.get(Lease, { namespace, name: "jackdaw-recovery" })).toBeUndefined();
  expect(writes).toEqual([]);
});

test("the Pods of a dry run that was killed end within half an hour", async () => {
  const { created } = await interruptedAtFirstPod(true);

  expect(created[0]?.spec?.containers[0]?.command).toEqual(["sleep", "1800"]);
});
