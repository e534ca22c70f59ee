import { expect, test } from "@jest/globals";
import { problemsOf } from "../../../../test/support/application-scene.ts";
import { rookScene } from "../../../../test/support/rook-scene.ts";
import { namespace, remediesOf, showPgs } from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { Deployment, Job, Node, Pod, type Stored } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { causeOn } from "./unused-nodes.ts";

const all = { useAllNodes: true, useAllDevices: true };
const naming = (name: string) => ({ nodes: [{ name: "a", devices: [{ name }] }] });
const none =
  'skipping OSD configuration as no devices matched the storage settings for this node "a"';
const foreign = 'skipping osd.0: "1" belonging to a different ceph cluster "2"';
const skip = (rest: string) => `skipping device ${rest}`;
const system = [
  '"loop0". unsupported diskType loop',
  '"sda" because it has child, considering the child instead.',
  '"sda1": ["Insufficient space (<5GB)"].',
  '"sda2" with mountpoint "boot"',
  '"sda3" because it contains a filesystem "LVM2_member"',
  '"dm-1" because it contains a filesystem "swap"',
].map(skip);
const unselected = skip('"vdb" that does not match the device filter/list ([{sdb}]). <nil>');

function wordsOf(spec: object, lines?: readonly string[], ofNode: object = {}) {
  const node = {
    metadata: { name: "a" },
    spec: ofNode,
    status: { conditions: [{ type: "Ready", status: "True" }] },
  };
  return causeOn(
    { spec } as CephCluster,
    node as Stored<Node>,
    lines && [...system, ...lines, none],
  )?.words;
}

test.each([
  [all, [], "it has no empty disk or partition"],
  [all, [skip('"sdb" because it contains a filesystem "ext4"')], "sdb has a file system, ext4"],
  [all, [skip('"sdb", detected an existing OSD. UUID=1')], "sdb still has an earlier OSD"],
  [
    all,
    [skip('"sdb", detected an existing OSD. UUID=1'), foreign],
    "a disk has an OSD of another Ceph cluster",
  ],
  [
    all,
    ['logical volume "dm-2" is not picked by `useAllDevices: true`. please'],
    "dm-2 is a logical volume or a loop device, which useAllDevices never selects",
  ],
  [
    naming("sdb"),
    [unselected],
    "the spec lists sdb, which Rook does not find; empty, but not selected: vdb",
  ],
  [
    naming("/dev/disk/by-id/x"),
    [unselected, skip('"vdc" because it contains a filesystem "xfs"')],
    "vdc has a file system, xfs",
  ],
  [naming("/dev/loop0"), [], "loop0 is a loop device"],
  [naming("sda2"), [], 'sda2 is mounted at "boot"'],
  [{ ...all, deviceFilter: "^nvme" }, [], "no empty disk matches the filter ^nvme"],
  [{ nodes: [{ name: "a" }] }, [], "spec.storage selects no device"],
  [
    { ...naming("sdb"), useAllNodes: true },
    [],
    "Rook ignores its entry in storage.nodes, because useAllNodes is true",
  ],
  [{ nodes: [{ name: "b" }] }, [], undefined],
])(
  "with the storage %j and the lines %j, a node has no OSD because: %s",
  (storage, lines, words) => {
    expect(wordsOf({ storage }, lines)).toBe(words);
  },
);

test.each([
  [
    {},
    { taints: [{ key: "k", effect: "NoSchedule" }] },
    "it has an untolerated taint: k:NoSchedule",
  ],
  [
    {},
    { taints: [{ key: "k", effect: "PreferNoSchedule" }] },
    "Rook also obeys its taint k:PreferNoSchedule",
  ],
  [{}, { unschedulable: true }, "it is cordoned"],
  [
    {
      osd: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } },
      },
    },
    {},
    "it does not match placement.osd.nodeAffinity",
  ],
  [
    { all: { tolerations: [{ operator: "Exists" }] } },
    { taints: [{ key: "k", effect: "NoSchedule" }] },
    "it has no prepare Pod, although nothing excludes it",
  ],
])(
  "with the placement %j, a node with %j has no prepare Pod because: %s",
  (placement, node, words) => {
    expect(wordsOf({ storage: all, placement }, undefined, node)).toBe(words);
  },
);

/** A cluster on all devices, whose first node has no OSD. */
async function sceneWithBareNode() {
  const scene = await rookScene();
  const { world, kube } = scene;
  const { metadata } = await kube.mergePatch(CephCluster, keyOf(namespace), {
    spec: { storage: { nodes: null, ...all } },
  });
  await kube.mergePatch(
    CephCluster,
    keyOf(namespace),
    { status: { observedGeneration: metadata.generation } },
    { subresource: "status" },
  );
  for (const id of [0, 1]) await kube.delete(Deployment, keyOf(`rook-ceph-osd-${id}`));
  await world.clock.advance(60_000);
  for (const id of [0, 1])
    await world.ceph
      .admin()
      .command({ prefix: "osd purge-actual", id, yes_i_really_mean_it: true });
  for (const pod of await kube.list(Pod, { namespace, labels: { app: "rook-ceph-osd-prepare" } }))
    await kube.delete(Pod, keyOf(pod.metadata.name));
  await world.clock.advance(600_000);
  return scene;
}

test("a pool that lacks a host comes with the taint that keeps Rook off the third node", async () => {
  const { kube, world, see } = await sceneWithBareNode();
  await kube.mergePatch(
    Node,
    { name: "node1" },
    { spec: { taints: [{ key: "k", effect: "NoSchedule" }] } },
  );
  showPgs(world, { "active+undersized+degraded": 8 }, { num_pgs: 8 });

  expect(problemsOf(await see())[0]?.detail).toMatch(
    /^No OSD on node1: it has an untolerated taint: k:NoSchedule. Pool .* there are 2/,
  );
});

test("a node without OSDs in a healthy cluster is a note only for a disk of another cluster, which may be running", async () => {
  const { world, addPrepared, see } = await sceneWithBareNode();
  await addPrepared();
  world.ceph.surround(async ({ prefix }, run) =>
    prefix === "status"
      ? { ...((await run()) as object), health: { status: "HEALTH_OK", checks: {} } }
      : run(),
  );
  showPgs(world, { "active+clean": 8 }, { num_pgs: 8 });
  const seeWith = (line: string) => see([`2026-01-01 10:00:00.1 I | cephosd: ${line}`]);
  expect((await seeWith(none)).problems.map(({ code }) => code)).not.toContain("OSDsMissing");

  const { state, problems } = await seeWith(foreign);
  expect(state).toBe("healthy");
  expect(problems.find(({ code }) => code === "OSDsMissing")?.remedy[0]?.text).toMatch(
    /^first make certain that no other cluster runs/,
  );
});

test("a crashing OSD that Ceph has purged is called a leftover", async () => {
  const { world, crash, see } = await rookScene();
  await crash({ "ceph-osd-id": "2" }, 1);
  expect(remediesOf(await see())).not.toContain("no longer has");

  await world.ceph
    .admin()
    .command({ prefix: "osd purge-actual", id: 2, yes_i_really_mean_it: true });
  expect(remediesOf(await see())).toMatch(/^Ceph no longer has osd.2/);

  const uuid = "0d9c3a52-5d8e-4f6c-9f0b-6a3f1e2d4c5b";
  await world.ceph.admin().command({ prefix: "osd new", uuid });
  expect(remediesOf(await see())).toMatch(/^its Deployment is that of an earlier osd.2/);
});

test.each([
  [
    "D | exec: --> 1 fast devices were passed, but none are available",
    "has no free space for another OSD",
  ],
  [
    "E | cephosd: [2026-01-01 10:00:00,1][ceph_volume.process][INFO  ] stderr Error EEXIST: entity osd.4 exists but key does not match",
    "key of a removed OSD",
  ],
])("the error of ceph-volume is found before its rollback: %s", async (line, remedy) => {
  const { kube, setStatus, see } = await rookScene();
  await kube.mergePatch(
    CephCluster,
    keyOf(namespace),
    { status: { phase: "Progressing" } },
    { subresource: "status" },
  );
  const metadata = {
    namespace,
    name: "prepare",
    labels: { app: "rook-ceph-osd-prepare", "job-name": "prepare" },
  };
  const spec = {
    restartPolicy: "OnFailure" as const,
    containers: [{ name: "provision", image: "ceph" }],
  };
  const { uid } = (
    await kube.create(Job, {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata,
      spec: { template: { spec } },
    })
  ).metadata;
  const ownerReferences = [
    { apiVersion: "batch/v1", kind: "Job", name: "prepare", uid, controller: true },
  ];
  const message = "failed to configure devices: failed ceph-volume report: exit status 1";
  const containerStatuses = [
    { name: "provision", state: { terminated: { exitCode: 1, message } } },
  ];
  await setStatus(
    Pod,
    await kube.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...metadata, ownerReferences },
      spec,
    }),
    {
      containerStatuses,
    },
  );
  const log = [
    line,
    ...Array.from({ length: 50 }, () => "E | cephosd: rolling back"),
    `C | rookcmd: ${message}`,
  ];

  expect(remediesOf(await see(log.map((each) => `2026-01-01 10:00:00.1 ${each}`)))).toContain(
    remedy,
  );
});
