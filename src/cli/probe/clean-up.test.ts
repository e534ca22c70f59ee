import { describe, expect, test } from "@jest/globals";
import {
  addSnapshotKinds,
  bind,
  drive,
  reclaim,
  referenceTo,
  takeSnapshot,
  volumeOf,
} from "../../../test/support/probe-scene.ts";
import { claimOf } from "../../../test/support/status-scene.ts";
import {
  asStored,
  type Kind,
  type KubeObject,
  keyOf,
  Lease,
  Namespace,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  type StoredKube,
} from "../../kube/index.ts";
import { createFakeKube, createVirtualClock } from "../../simkube/index.ts";
import { VolumeSnapshot } from "../status/applications/snapshots.ts";
import { cleanUp, findRuns } from "./clean-up.ts";
import { holdLease } from "./lease.ts";
import { labelsOfRun, metadataIn, VolumeSnapshotContent } from "./ownership.ts";
import { removeDeadRuns } from "./probe.ts";

const namespace = "storage";
const run = { id: "0000aaaa", namespace };
const other = { id: "0000bbbb", namespace };

async function scene() {
  const clock = createVirtualClock();
  const kube = asStored(createFakeKube());
  await kube.create(Namespace, {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: namespace },
  });
  await addSnapshotKinds(kube);
  const tools = { kube, clock, say: () => {} };
  const kinds = [
    Pod,
    PersistentVolumeClaim,
    PersistentVolume,
    VolumeSnapshot,
    VolumeSnapshotContent,
  ];
  return {
    kube,
    clock,
    tools,
    addClaim: (metadata: KubeObject["metadata"] = metadataIn(run, "c1")) =>
      kube.create(PersistentVolumeClaim, { ...claimOf("any", "block"), metadata }),
    addSnapshot: () => {
      const { apiVersion, kind } = VolumeSnapshot;
      return kube.create(VolumeSnapshot, { apiVersion, kind, metadata: metadataIn(run, "c1") });
    },
    /** By default, the drivers work meanwhile. */
    clean: (step = () => reclaim(kube), through: StoredKube = kube) =>
      drive(clock, cleanUp({ kube: through, clock }, run, 30_000), step),
    all: async () =>
      (await Promise.all(([...kinds, Lease] as Kind[]).map((kind) => kube.list(kind)))).flat(),
  };
}

/** A client in which something happens just before its first `verb` for a kind. */
function overtaken(
  kube: StoredKube,
  verb: "delete" | "mergePatch",
  kind: Kind,
  happen: () => Promise<unknown>,
): StoredKube {
  let hasHappened = false;
  const late = async (...args: [Kind, ...unknown[]]) => {
    if (args[0] === kind && !hasHappened) {
      hasHappened = true;
      await happen();
    }
    return (kube[verb] as (...all: unknown[]) => Promise<unknown>)(...args);
  };
  return { ...kube, [verb]: late };
}

describe("the clean-up", () => {
  test("removes a volume and a snapshot of the policy Retain, the snapshot first", async () => {
    const { kube, addClaim, addSnapshot, clean, all } = await scene();
    await bind(kube, await addClaim());
    await takeSnapshot(kube, await addSnapshot());
    let claimsBesideContent = 0;

    const remains = await clean(async () => {
      const claims = await kube.list(PersistentVolumeClaim);
      if ((await kube.list(VolumeSnapshotContent)).length > 0)
        claimsBesideContent = claims.filter(({ metadata }) => !metadata.deletionTimestamp).length;
      await reclaim(kube);
    });

    expect(remains).toEqual({ stuck: [], kept: [] });
    expect(claimsBesideContent).toBe(1);
    expect(await all()).toEqual([]);
  });

  test.each([
    ["without the labels", { namespace, name: "jackdaw-probe-0000aaaa-c1" }],
    ["with copied labels", { namespace, name: "data", labels: labelsOfRun(run.id) }],
    ["of another run", metadataIn(other, "c1")],
  ])("leaves a claim %s, and its volume", async (_which, metadata) => {
    const { kube, addClaim, clean, all } = await scene();
    await bind(kube, await addClaim(metadata));
    const before = await all();
    await bind(kube, await addClaim(metadataIn(run, "c2")));

    await clean();

    expect(await all()).toEqual(before);
  });

  test("leaves a Pod that has taken the name of its own", async () => {
    const { kube, clean } = await scene();
    const metadata = metadataIn(run, "pod");
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      spec: { containers: [{ name: "a", image: "a" }] },
    };
    await kube.create(Pod, { ...pod, metadata });
    const replace = async () => {
      await kube.delete(Pod, metadata);
      await kube.create(Pod, { ...pod, metadata: { ...metadata, labels: {} } });
    };

    await clean(undefined, overtaken(kube, "delete", Pod, replace));

    expect(await kube.list(Pod)).toHaveLength(1);
  });

  test("touches neither an existing volume that its claim has bound, nor that claim", async () => {
    const { kube, addClaim, clean, all } = await scene();
    await bind(kube, await addClaim(), "photos");
    const before = await all();

    const { kept } = await clean();

    expect(kept).toEqual([{ claim: "jackdaw-probe-0000aaaa-c1", volume: "photos" }]);
    expect(await all()).toEqual(before);
  });

  test("keeps a claim whose binding only the existing volume shows so far", async () => {
    const { kube, addClaim, clean, all } = await scene();
    const claimRef = referenceTo(await addClaim());
    await kube.create(PersistentVolume, volumeOf("photos", "block", { claimRef }));
    const before = await all();

    await clean();

    expect(await all()).toEqual(before);
  });

  test("keeps a claim that names a volume which the list lacks", async () => {
    const { kube, addClaim, clean } = await scene();
    const spec = { volumeName: "photos" };
    await kube.mergePatch(PersistentVolumeClaim, keyOf(await addClaim()), { spec });

    expect((await clean()).kept).toHaveLength(1);
  });

  test("keeps a claim that binds an existing volume just before its deletion", async () => {
    const { kube, addClaim, clean } = await scene();
    const claim = await addClaim();
    const binding = () => bind(kube, claim, "photos");

    const { kept } = await clean(
      undefined,
      overtaken(kube, "delete", PersistentVolumeClaim, binding),
    );

    expect(kept).toHaveLength(1);
  });

  test("leaves a volume with its claim's UID in the name that no driver has provisioned", async () => {
    const { kube, addClaim, clean, all } = await scene();
    const claim = await addClaim();
    await bind(kube, claim);
    const key = { name: `pvc-${claim.metadata.uid}` };
    await kube.mergePatch(PersistentVolume, key, { metadata: { annotations: null } });
    const before = await all();

    await clean();

    expect(await all()).toEqual(before);
  });

  test("leaves its former volume if a user gives that to another claim meanwhile", async () => {
    const { kube, addClaim, clean } = await scene();
    const claim = await addClaim();
    await bind(kube, claim);
    const key = { name: `pvc-${claim.metadata.uid}` };
    const claimRef = referenceTo(await addClaim({ namespace, name: "data" }));
    const giveAway = () => kube.mergePatch(PersistentVolume, key, { spec: { claimRef } });

    await clean(undefined, overtaken(kube, "mergePatch", PersistentVolume, giveAway));

    expect((await kube.get(PersistentVolume, key))?.spec).toMatchObject({
      persistentVolumeReclaimPolicy: "Retain",
    });
  });

  test.each([
    ["was not created for its snapshot", (uid: string) => ({ name: "nightly", uid })],
    [
      "belongs to another snapshot now",
      (uid: string) => ({ name: `snapcontent-${uid}`, uid: "x" }),
    ],
  ])("leaves a content that %s", async (_which, contentOf) => {
    const { kube, addSnapshot, clean, all } = await scene();
    const { name, uid } = contentOf((await addSnapshot()).metadata.uid);
    const { apiVersion, kind } = VolumeSnapshotContent;
    const spec = { deletionPolicy: "Retain", volumeSnapshotRef: { uid } };
    const wanted = { apiVersion, kind, metadata: { name }, spec };
    const content = await kube.create(VolumeSnapshotContent, wanted);

    await clean();

    expect(await all()).toEqual([content]);
  });

  test("removes a volume that the driver finishes after the claim has gone", async () => {
    const { kube, addClaim, clean, all } = await scene();
    const claimRef = referenceTo(await addClaim());
    let steps = 0;

    await clean(async () => {
      if (++steps === 8)
        await kube.create(PersistentVolume, volumeOf(`pvc-${claimRef.uid}`, "block", { claimRef }));
      await reclaim(kube);
    });

    expect(steps).toBeGreaterThan(8);
    expect(await all()).toEqual([]);
  });

  test("keeps the Lease while a volume is stuck, so that a later clean-up knows the volume", async () => {
    const { kube, addClaim, clean, all } = await scene();
    await bind(kube, await addClaim());

    const first = await clean(async () => {});
    const second = await clean(async () => {});

    expect(first.stuck.map(({ kind }) => kind)).toContain("PersistentVolume");
    expect(second.stuck).toEqual(first.stuck);
    expect(await kube.list(Lease)).toHaveLength(1);
    await clean();
    expect(await all()).toEqual([]);
  });
});

describe("another run", () => {
  async function removeOthers({ tools, clock, kube }: Awaited<ReturnType<typeof scene>>) {
    const removing = findRuns(tools, [namespace]).then((runs) =>
      removeDeadRuns(tools, runs, 30_000),
    );
    await drive(clock, removing, () => reclaim(kube));
  }

  test("keeps its objects while it renews its Lease, even with a clock that is a day behind", async () => {
    const here = await scene();
    const { kube, clock, addClaim } = here;
    const lease = await holdLease({
      ...other,
      kube,
      clock: { ...clock, now: () => clock.now() - 864e5 },
    });
    await bind(kube, await addClaim(metadataIn(other, "c1")));

    await removeOthers(here);

    expect(await kube.list(PersistentVolume)).toHaveLength(1);
    expect(lease.lost.aborted).toBe(false);
  });

  test("loses its objects once it is silent, and notices that if it wakes up", async () => {
    const here = await scene();
    const { kube, addClaim, all } = here;
    const sleeping = createVirtualClock();
    const lease = await holdLease({ ...other, kube, clock: sleeping });
    await bind(kube, await addClaim(metadataIn(other, "c1")));

    await removeOthers(here);
    await sleeping.advance(5000);

    expect(await all()).toEqual([]);
    expect(lease.lost.aborted).toBe(true);
  });
});
