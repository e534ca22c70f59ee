import { beforeAll, describe, expect, test } from "@jest/globals";
import { Pod, Secret } from "../../src/library/kube/kinds.ts";
import { CephBlockPool } from "../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import type { CephCommand } from "../../src/operator/ceph/ceph.ts";
import { operatorKinds } from "../../src/operator/kinds/index.ts";
import {
  createScene,
  keepDown,
  makeSceneBeginning,
  namespace,
  type Scene,
  type SceneBeginning,
} from "./invariant-scene.ts";
import { promises } from "./ready-promises.ts";

let begun: SceneBeginning;

beforeAll(async () => {
  begun = await makeSceneBeginning();
});

test("what Ready promises is judged of every kind that the operator reconciles", () => {
  expect(promises.map(({ kind }) => kind.kind).sort()).toEqual(
    operatorKinds.map(({ kind }) => kind.kind).sort(),
  );
});

describe("Ready that is said for too long", () => {
  const down = (app: string) => (scene: Scene) => keepDown(scene, app);
  const inCeph =
    (...commands: readonly CephCommand[]) =>
    async (scene: Scene) => {
      for (const command of commands) await scene.sim.ceph.admin().command(command);
    };

  const makeOlder = (app: string) => (scene: Scene) => {
    const pod = scene.world
      .list(Pod, namespace)
      .find(({ metadata }) => metadata.labels?.["app"] === app);
    if (pod === undefined) throw new Error(`there is no Pod of ${app}`);
    const containers = (pod.spec?.containers ?? []).map((each) => ({
      ...each,
      image: "quay.io/ceph/ceph:v18.2.7",
    }));
    scene.world.change(Pod, pod, (each) => ({ ...each, spec: { ...each.spec, containers } }));
  };
  type Row = [
    what: string,
    breakIt: (scene: Scene) => Promise<void> | void,
    allowedMs: number,
    violation: RegExp,
  ];

  test.each<Row>([
    ["a mon", down("rook-ceph-mon"), 2000, /mon a does not run/],
    ["an mgr", down("rook-ceph-mgr"), 2000, /0 of 2 mgrs run/],
    ["an OSD", down("rook-ceph-osd"), 2000, /osd.0 does not run/],
    [
      "an MDS",
      down("rook-ceph-mds"),
      2000,
      /CephFilesystem .* Deployment rook-ceph-mds-files-a has no Pod/,
    ],
    [
      "a mon that has left",
      inCeph({ prefix: "mon rm", name: "c" }),
      2000,
      /CephCluster .* 2 mons are in the monmap, not 3$/,
    ],
    ...(["mon", "mgr", "osd"] as const).map(
      (type): Row => [
        `an older ${type}`,
        makeOlder(`rook-ceph-${type}`),
        2000,
        new RegExp(`CephCluster .* ${type}\\.\\w runs 18.2.7, not 20.2.4$`),
      ],
    ),
    [
      "an OSD that is out",
      inCeph({ prefix: "osd out", ids: ["0"] }),
      62_000,
      /osd.0 is not up and in/,
    ],
    [
      "a pool",
      inCeph({
        prefix: "osd pool delete",
        pool: "images",
        pool2: "images",
        yes_i_really_really_mean_it: true,
      }),
      32_000,
      /CephBlockPool .* no such pool as images$/,
    ],
    [
      "copies",
      inCeph({ prefix: "osd pool set", pool: "images", var: "size", val: "2" }),
      32_000,
      /CephBlockPool .* 2 copies/,
    ],
    [
      "a quota",
      inCeph({ prefix: "osd pool set-quota", pool: "images", field: "max_objects", val: "7" }),
      32_000,
      /CephBlockPool .* maxObjects of its pool is 7, not 1000$/,
    ],
    [
      "a parameter",
      inCeph({ prefix: "osd pool set", pool: "images", var: "compression_mode", val: "force" }),
      32_000,
      /CephBlockPool .* compression_mode of its pool is force, not passive$/,
    ],
    [
      "a placement",
      inCeph(
        { prefix: "osd crush rule create-replicated", name: "other", root: "default", type: "osd" },
        { prefix: "osd pool set", pool: "images", var: "crush_rule", val: "other" },
      ),
      32_000,
      /CephBlockPool .* failureDomain of its pool is osd, not host$/,
    ],
    [
      "copies of files",
      inCeph({ prefix: "osd pool set", pool: "files-data0", var: "size", val: "2" }),
      32_000,
      /CephFilesystem .* 2 copies \(files-data0\)$/,
    ],
    [
      "a user",
      inCeph({ prefix: "auth rm", entity: "client.reader" }),
      32_000,
      /CephClient .* no such user/,
    ],
    [
      "capabilities",
      inCeph({ prefix: "auth caps", entity: "client.reader", caps: ["mon", "allow *"] }),
      32_000,
      /CephClient .* other capabilities/,
    ],
    [
      "a group",
      inCeph({ prefix: "fs subvolumegroup rm", vol_name: "files", group_name: "group" }),
      3_602_000,
      /CephFilesystemSubVolumeGroup .* no such group/,
    ],
    [
      "a pin",
      inCeph({
        prefix: "fs subvolumegroup pin",
        vol_name: "files",
        group_name: "group",
        pin_type: "export",
        pin_setting: "0",
      }),
      3_602_000,
      /CephFilesystemSubVolumeGroup .* its pin export is 0, not -1$/,
    ],
    [
      "a RADOS namespace",
      async ({ sim }) => {
        await sim.ceph
          .admin()
          .command(
            { prefix: "rbd namespace remove", pool: "images", namespace: "tenant" },
            { target: "client" },
          );
      },
      32_000,
      /CephBlockPoolRadosNamespace .* no such namespace/,
    ],
    [
      "ranks",
      inCeph({ prefix: "fs fail", fs_name: "files" }),
      32_000,
      /CephFilesystem .* 0 of 1 ranks are served/,
    ],
  ])("reports %s", async (_what, breakIt, allowedMs, violation) => {
    const scene = createScene(begun);
    await breakIt(scene);
    await scene.pass(0);
    // a Pod takes a moment to end
    await scene.pass(allowedMs - 500);
    expect(scene.said.filter((each) => /is Ready, but/.test(each) && violation.test(each))).toEqual(
      [],
    );

    await scene.pass(2000);
    expect(scene.said.filter((each) => /is Ready, but/.test(each))).toContainEqual(
      expect.stringMatching(violation),
    );
  });

  test("ignores a crash collector, on which no data depends", async () => {
    const scene = createScene(begun);
    keepDown(scene, "rook-ceph-crashcollector");
    await scene.pass(5000);
    expect(scene.said.filter((each) => /is Ready, but/.test(each))).toEqual([]);
  });

  test("reports a missing Secret, and a spec that the operator has not observed", async () => {
    const scene = createScene(begun);
    const secret = scene.world.get(Secret, { namespace, name: "rook-ceph-client-reader" });
    const pool = scene.world.get(CephBlockPool, { namespace, name: "images" });
    if (secret !== undefined) scene.world.remove(Secret, secret);
    if (pool !== undefined)
      scene.world.change(CephBlockPool, pool, (each) => ({
        ...each,
        spec: { replicated: { size: 2 } },
      }));
    await scene.pass(1900);
    expect(scene.said).toEqual([]);

    await scene.pass(200);
    expect(scene.said.toSorted()).toEqual([
      expect.stringContaining("CephBlockPool images is Ready, but its spec has changed since"),
      expect.stringContaining("CephClient reader is Ready, but its Secret is not there"),
    ]);
  });

  test("is given the time that a fault takes", async () => {
    const scene = createScene(begun, { type: "watch", how: "freeze", at: 1 });
    keepDown(scene, "rook-ceph-mgr");
    await scene.pass(16_500);
    expect(scene.said).toEqual([]);

    await scene.pass(2000);
    expect(scene.said).toContainEqual(
      expect.stringMatching(/^for more than 17 s: .* 0 of 2 mgrs run$/),
    );
  });

  test("is nobody's fault while no operator is there", async () => {
    let isNobodyThere = true;
    const scene = createScene(begun, { type: "none" }, () => isNobodyThere);
    keepDown(scene, "rook-ceph-mgr");
    await scene.pass(60_000);
    expect(scene.said).toEqual([]);

    isNobodyThere = false;
    await scene.pass(0);
    await scene.pass(2500);
    expect(scene.said).toContainEqual(expect.stringContaining("0 of 2 mgrs run"));
  });
});
