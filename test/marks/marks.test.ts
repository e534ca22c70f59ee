import { readdirSync, readFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { ConfigMap, Deployment, type MergePatch, Secret } from "../../src/library/kube/index.ts";
import { CephClient } from "../../src/operator/api/ceph-client/ceph-client.ts";
import {
  createScene,
  makeSceneBeginning,
  namespace,
  type Scene,
  type SceneBeginning,
} from "../crash/invariant-scene.ts";
import { lossPlansOf } from "../crash/loss-plans.ts";
import { losses } from "../crash/losses.ts";
import { workloads } from "../crash/workloads.ts";
import { patternOf } from "./mark.ts";
import { marks } from "./marks.ts";

test("the table has each key of rook.io in the operator's code, also those that no plan writes", () => {
  const used = [
    "api",
    "cluster",
    "kinds",
    "reconciler",
    "daemons",
    "pools",
    "rgw",
    "csi",
    "hazards",
    "scripts",
  ]
    .flatMap((folder) =>
      readdirSync(`src/operator/${folder}`, { recursive: true, encoding: "utf8" }).map(
        (name) => `src/operator/${folder}/${name}`,
      ),
    )
    .filter((file) => /(?<!\.test)\.(?:ts|py)$/.test(file))
    // an API version and the provisioner of buckets are no keys
    .flatMap(
      (file) => readFileSync(file, "utf8").match(/[a-z.]*rook\.io\/(?!v\d|bucket\b)[\w-]+/g) ?? [],
    );
  const listed = patternOf(marks);

  expect(used).toContain("rook.io/force-deletion");
  expect([...new Set(used)].filter((key) => !listed.test(key))).toEqual([]);
});

describe("the invariant of marks", () => {
  let begun: SceneBeginning;
  beforeAll(async () => {
    begun = await makeSceneBeginning();
  });
  const config = { namespace, name: "rook-ceph-config" };
  const patch =
    (content: MergePatch) =>
    ({ kube }: Scene) =>
      kube.mergePatch(Secret, config, content);

  test("finds no unlisted key in a bring-up", () => {
    expect(begun.said).toEqual([]);
  });

  test.each<[string, (scene: Scene) => Promise<unknown>]>([
    ["label phase", patch({ metadata: { labels: { phase: "2" } } })],
    ["annotation step", patch({ metadata: { annotations: { step: "2" } } })],
    [
      "annotation rook.io/force-deletion",
      patch({ metadata: { annotations: { "rook.io/force-deletion": "true" } } }),
    ],
    ["finalizer rook.io/begun", patch({ metadata: { finalizers: ["rook.io/begun"] } })],
    ["key of a Secret step", patch({ data: { step: btoa("2") } })],
    [
      "annotation in-a-template",
      ({ kube }) =>
        kube.mergePatch(
          Deployment,
          { namespace, name: "rook-ceph-mgr-a" },
          { spec: { template: { metadata: { annotations: { "in-a-template": "2" } } } } },
        ),
    ],
    [
      "ConfigMap rook-ceph-mon-endpoints/step",
      ({ kube }) =>
        kube.mergePatch(
          ConfigMap,
          { namespace, name: "rook-ceph-mon-endpoints" },
          { data: { step: "2" } },
        ),
    ],
    [
      "ConfigMap begun/",
      ({ kube }) =>
        kube.create(ConfigMap, {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { namespace, name: "begun" },
        }),
    ],
    [
      "config-key jackdaw/step",
      ({ command }) => command({ prefix: "config-key set", key: "jackdaw/step", val: "2" }),
    ],
    [
      "tag in RGW step",
      ({ command }) =>
        command({ prefix: "rgw user modify", "placement-tags": "step:2" }).catch(() => {}),
    ],
  ])("refuses the %s", async (what, write) => {
    const scene = createScene(begun);

    await write(scene);

    expect(scene.said).toContain(`the operator writes the ${what}, which test/marks does not list`);
  });

  test("admits a label that a user has supplied", async () => {
    const scene = createScene(begun);
    const labels = { owner: "photos" };
    for (const client of scene.world.list(CephClient))
      scene.world.change(CephClient, client, (each) => ({
        ...each,
        metadata: { ...each.metadata, labels },
      }));

    await patch({ metadata: { labels } })(scene);

    expect(scene.said).toEqual([]);
  });
});

describe("a lost record of progress", () => {
  const plansOf = async (name: string) =>
    (await Promise.all(workloads.filter((each) => each.name === name).map(lossPlansOf))).flat();
  const samples = {
    wipeJob: "migrate-osds-on-claims-to-encryption",
    cleanupJobs: "destroy-the-cluster",
    fence: "fence-a-node-until-it-boots",
    rotation: "rotation-of-a-client",
    mdsKeys: "delete-filesystem",
    noSurge: "change-object-store-without-room",
    changeRecords: "change-mon-resources",
    closedBudget: "change-mon-resources",
    absentMons: "mon-failover-node-lost",
    boundBucket: "create-bucket-claim",
    releasedBucket: "delete-bucket-claim-with-objects",
  };

  test("is a fault for each one that a pass writes", () => {
    const ofPasses = marks.filter(
      ({ is, place }) => (is === "progress" || is === "unfinished") && place !== "on a disk",
    );

    expect(losses.map(({ key }) => key)).toEqual(
      expect.arrayContaining(ofPasses.map(({ keys }) => keys[0])),
    );
    expect(losses.map(({ name }) => name)).toEqual(Object.keys(samples));
  });

  test.each(Object.entries(samples))("%s does not stop %s", async (loss, workload) => {
    const plans = (await plansOf(workload)).filter(({ plan }) => plan.includes(`:${loss}:`));

    expect(await plans[Math.floor(plans.length / 4)]?.run()).toEqual({
      isLost: true,
      problems: [],
    });
  });
});
