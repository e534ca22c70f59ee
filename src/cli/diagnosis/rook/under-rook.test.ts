import { describe, expect, test } from "@jest/globals";
import { problemsOf } from "../../../../test/support/application-scene.ts";
import { rookScene } from "../../../../test/support/rook-scene.ts";
import {
  claimOf,
  commandsOf,
  namespace,
  remediesOf,
  screen,
} from "../../../../test/support/status-scene.ts";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import { errorFromAnswer } from "../../../library/kube/client/error-from-answer.ts";
import {
  ConfigMap,
  Deployment,
  Job,
  PersistentVolumeClaim,
  Pod,
} from "../../../library/kube/index.ts";
import { CephBlockPool } from "../../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../../operator/api/ceph-object-store/ceph-object-store.ts";
import { CephObjectZone } from "../../../operator/api/ceph-object-zone/ceph-object-zone.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { renderStatus } from "../screen.ts";
import { helpWithRooksError } from "./errors.ts";

const osd2 = { "ceph-osd-id": "2" };
const key = "AQBmZ2hpamtsbW5vcHFyc3R1dnd4eXoxMjM0NQ==";

describe("under Rook, jackdaw status", () => {
  test("reads only the operator's log of a cluster that is well", async () => {
    const { see, asked } = await rookScene();
    expect([(await see()).state, asked]).toEqual([
      "healthy",
      [expect.stringContaining("/rook-ceph-operator-")],
    ]);
  });

  test("shows the last words of a crashing daemon from its previous log, without keys", async () => {
    const { crash, see, asked } = await rookScene();
    await crash(osd2, 134);
    const detailOf = async (...log: string[]) => problemsOf(await see(log))[0]?.detail;
    const dump = [
      " 1: (main()+0x12) [0x55]",
      "--- logging levels ---",
      "   0/ 5 none",
      "--- end dump of recent events ---",
    ];

    expect(await detailOf("/build/src/osd/OSD.cc: 71: FAILED ceph_assert(ret)", ...dump)).toMatch(
      /134: OSD.cc: 71: FAILED ceph_assert\(ret\)$/,
    );
    expect(await detailOf(`cannot import ${key}`, "+ exit 1")).toMatch(
      /134: cannot import (?!AQB)/,
    );
    expect(
      await detailOf(
        "F0101 10:00:00.000000       1 main.go:9] no socket",
        "I0101 10:00:00.000000       1 main.go:9] bye",
      ),
    ).toMatch(/134: no socket$/);
    expect(asked[0]).toMatch(/rook-ceph-osd-2\S+\/log\?container=\w+&previous=true/);
  });

  test("says that it may not read logs, and goes on without a log that is gone", async () => {
    const { crash, see } = await rookScene();
    await crash(osd2, 1);
    const message =
      'pods "x" is forbidden: User "ann" cannot get resource "pods/log" in API group "" in the namespace "rook-ceph"';
    const refusal = errorFromAnswer(
      "read a log",
      403,
      JSON.stringify({ kind: "Status", code: 403, reason: "Forbidden", message }),
    );

    expect(screen(await see(refusal))).toMatch(
      /you may not get pods\/log.*Not checked: the errors in the logs/s,
    );
    expect(screen(await see(errorFromAnswer("read a log", 400, "gone")))).not.toContain(
      "incomplete",
    );
  });

  test("says that a probe restarts a daemon, although the back-off is the later event", async () => {
    const { crash, see, tell } = await rookScene();
    for (const pod of await crash(osd2, 137)) {
      await tell(pod, "Unhealthy", "Liveness probe failed: no valid command found", { at: 100 });
      await tell(pod, "BackOff", "Back-off restarting failed container", { at: 200 });
    }

    expect(screen(await see())).toMatch(/restarted by its failing probe.*no valid command found/s);
  });

  test("does not blame a probe that failed long before the end", async () => {
    const { crash, see, tell } = await rookScene();
    for (const pod of await crash(osd2, 137))
      await tell(pod, "Unhealthy", "Startup probe failed: slow", { at: -3000 });

    expect(screen(await see())).toContain("crash-looping");
  });

  test.each([
    [{ exitCode: 0 }, true, /failing\s+probe.*busy.*--previous.*metadataServer.livenessProbe/s],
    [{ exitCode: 137, reason: "OOMKilled" }, false, /OOMKilled.*restarted 14 times/s],
    [{ exitCode: 0 }, false, /is healthy/],
    [{ exitCode: 137, reason: "OOMKilled", startedAt: "2025-10-01T00:00:00Z" }, false, /OOMKilled/],
    [{ exitCode: 1, startedAt: "2025-10-01T00:00:00Z" }, false, /is healthy/],
    [{ exitCode: 255, reason: "Unknown" }, false, /is healthy/],
  ])("judges a daemon that is ready between ends like %j", async (ended, failsProbe, words) => {
    const { kube, setStatus, tell, timeAt, see } = await rookScene();
    for (const pod of await kube.list(Pod, { namespace, labels: { app: "rook-ceph-mds" } })) {
      const lastState = { terminated: { ...ended, finishedAt: timeAt(30) } };
      await setStatus(Pod, pod, {
        containerStatuses: pod.status?.containerStatuses?.map((each) => ({
          ...each,
          restartCount: 14,
          lastState,
        })),
      });
      if (failsProbe) await tell(pod, "Unhealthy", "Liveness probe failed: busy", { at: 10 });
      if (failsProbe) await tell(pod, "Unhealthy", "Liveness probe failed: ", { at: 20 });
    }

    expect(screen(await see())).toMatch(words);
  });

  test("warns of a single lack of memory for some days", async () => {
    const { kube, setStatus, timeAt, see } = await rookScene();
    const lastState = { terminated: { exitCode: 137, reason: "OOMKilled", finishedAt: timeAt(0) } };
    for (const pod of await kube.list(Pod, { namespace, labels: osd2 }))
      await setStatus(Pod, pod, {
        containerStatuses: pod.status?.containerStatuses?.map((each) => ({
          ...each,
          restartCount: 1,
          lastState,
        })),
      });

    expect(screen(await see([], 2 * 86_400_000))).toMatch(/OOMKilled.*restarted once/s);
    expect(screen(await see([], 4 * 86_400_000))).not.toContain("OOMKilled");
  });

  test("shows the event of a daemon's Pod without its key", async () => {
    const { crash, see, tell } = await rookScene();
    for (const pod of await crash(osd2, 137))
      await tell(pod, "Unhealthy", `Liveness probe failed: refused ${key}`);

    expect(JSON.stringify(await see())).toContain("refused [withheld]");
  });

  test("finds the cause in a long output of ceph-volume, and fits it on one screen", async () => {
    const { kube, see } = await rookScene();
    const noise = "Running command: /usr/bin/chown -R ceph:ceph /dev/sdd\n".repeat(30);
    const message = `failed to provision OSD(s) on node node3. ${noise} stderr: Error EEXIST: entity osd.6 exists but key does not match\n${noise}end`;
    const conditions = [
      { type: "Progressing", status: "False", reason: "ClusterProgressing", message },
    ];
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { conditions } },
      { subresource: "status" },
    );
    const status = await see([
      '2026-01-01 00:00:00.000000 E | ceph-cluster-controller: failed to reconcile CephCluster "rook-ceph/rook-ceph"',
    ]);
    const text = renderStatus(status, { width: 80, height: 23, paint: (_style, words) => words });

    expect(text.trimEnd().split("\n").length).toBeLessThan(24);
    expect(text).toMatch(/node node3, \/dev\/sdd: Error EEXIST.*Remedy +Ceph still has the key/s);
    expect(problemsOf(status)[0]?.detail).toBe(message);
  });

  test("takes a store that fails for an effect of its zone", async () => {
    const { kube, setStatus, tell, see } = await rookScene();
    const zone = await kube.create(
      CephObjectZone,
      objectOf(CephObjectZone, "east", { zoneGroup: "group" }),
    );
    await setStatus(CephObjectZone, zone, { phase: "ReconcileFailed" });
    await tell(zone, "ReconcileFailed", "Error EINVAL: specified pg_num_min 8 > pg_num 1");
    const store = await kube.create(
      CephObjectStore,
      objectOf(CephObjectStore, "east", { zone: { name: "east" }, gateway: { port: 80 } }),
    );
    await setStatus(CephObjectStore, store, { phase: "Failure" });
    const status = await see();

    expect(problemsOf(status)).toMatchObject([
      { summary: expect.stringMatching(/^CephObjectZone east/) },
    ]);
    expect(remediesOf(status)).toContain("raise its pg_num");
  });

  test("leads to recover if the mons run, but their endpoints are gone", async () => {
    const { kube, see } = await rookScene();
    const endpoints = keyOf(`${namespace}/rook-ceph-mon-endpoints`);
    await kube.mergePatch(ConfigMap, endpoints, { metadata: { finalizers: null } });
    await kube.delete(ConfigMap, endpoints);

    expect(screen(await see())).toMatch(/rook-ceph-mon-endpoints lists none.*jackdaw recover/s);
  });

  test("does not list the disks of its own OSDs as skipped, or speak of wiping", async () => {
    const { kube, addPrepared, see } = await rookScene();
    const nodes = [1, 2, 3].map((number) => ({
      name: `node${number}`,
      devices: ["sdb", "sdc", "sdd"].map((name) => ({ name })),
    }));
    const { metadata } = await kube.mergePatch(CephCluster, keyOf(namespace), {
      spec: { storage: { nodes } },
    });
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { observedGeneration: metadata.generation } },
      { subresource: "status" },
    );
    await addPrepared();
    const status = await see(
      ['"sdc", detected an existing OSD', '"loop2". exit status 32'].map(
        (rest) => `2026-01-01 10:00:00.1 I | cephosd: skipping device ${rest}`,
      ),
    );

    expect(problemsOf(status)[0]?.evidence).toEqual(
      nodes.map(
        ({ name }) => `${name}: the spec lists sdb, sdc and sdd, but it has OSDs for only 2`,
      ),
    );
    expect(remediesOf(status)).not.toContain("wipe");
  });

  test.each([
    [{}, "healthy"],
    [{ deviceFilter: "^sd" }, "warning"],
    [{ useAllDevices: true }, "warning"],
  ])(
    "expects an OSD of a further node only if it selects devices: %j",
    async (selection, state) => {
      const { kube, see } = await rookScene();
      const nodes = [1, 2, 3].map((number) => ({
        name: `node${number}`,
        devices: [{ name: "sdb" }, { name: "sdc" }],
      }));
      const spec = { storage: { nodes: [...nodes, { name: "node4", ...selection }] } };
      const { metadata } = await kube.mergePatch(CephCluster, keyOf(namespace), { spec });
      await kube.mergePatch(
        CephCluster,
        keyOf(namespace),
        { status: { observedGeneration: metadata.generation } },
        { subresource: "status" },
      );

      expect((await see()).state).toBe(state);
    },
  );

  test.each([
    ["rook-ceph-mon-c", "replaces the mon"],
    ["rook-ceph-osd-2", "remove the OSD once"],
  ])(
    "says that the Node of %s is gone, and what to do if it does not return",
    async (name, remedy) => {
      const { world, kube, see } = await rookScene();
      const template = { spec: { nodeSelector: { "kubernetes.io/hostname": "gone" } } };
      await kube.mergePatch(Deployment, keyOf(name), { spec: { template } });
      await world.clock.advance(200_000);
      const status = await see();

      expect(problemsOf(status)[0]?.detail).toContain("only on gone, and no Node has that label");
      expect(remediesOf(status)).toContain(remedy);
    },
  );

  test.each([
    ["rook-ceph/rook-ceph-mon-d", {}, "ClassOfOwnCluster"],
    ["rook-ceph/set1-data-0", { "ceph.rook.io/DeviceSet": "set1" }, "ClassOfOwnCluster"],
    ["shop/rook-ceph-mon-d", {}, "VolumeWaiting"],
  ])(
    "judges the claim %s with the labels %j, which waits for the cluster's own class",
    async (path, labels, code) => {
      const { kube, look } = await rookScene();
      await kube.create(PersistentVolumeClaim, {
        ...claimOf(path, "block"),
        metadata: { ...keyOf(path), labels },
      });

      expect(problemsOf(await look(1200))).toMatchObject([
        { code, claims: [path], isOfTenant: code !== "ClassOfOwnCluster" },
      ]);
    },
  );

  test("explains a known error of a pass", async () => {
    const { kube, see } = await rookScene();
    const message =
      "failed to start mons: cannot start 3 mons on 1 node(s) when allowMultiplePerNode is false";
    const conditions = [
      { type: "Progressing", status: "False", reason: "ClusterProgressing", message },
    ];
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { phase: "Progressing", conditions } },
      { subresource: "status" },
    );

    expect(remediesOf(await see())).toContain("too few nodes can take a mon");
  });

  test.each([
    { type: "Progressing", status: "False", reason: "ClusterProgressing" },
    { type: "Progressing", status: "True", reason: "ClusterProgressing" },
    { type: "DeletionIsBlocked", status: "True", reason: "ObjectHasDependents" },
  ])("shows no password from the condition %j", async (condition) => {
    const { kube, see } = await rookScene();
    if (condition.type === "DeletionIsBlocked") await kube.delete(CephCluster, keyOf(namespace));
    const conditions = [{ ...condition, message: "cannot get https://ann:sesame@vault" }];
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { phase: "Progressing", conditions } },
      { subresource: "status" },
    );
    const json = JSON.stringify(await see());

    expect(json).toContain("https://[withheld]@vault");
    expect(json).not.toContain("sesame");
  });

  test("names the entries of storage.nodes that match no Node", async () => {
    const { kube, see } = await rookScene();
    const nodes = ["node1", "node2", "node3", "192.0.2.4"].map((name) => ({
      name,
      devices: [{ name: "sdb" }, { name: "sdc" }],
    }));
    const { metadata } = await kube.mergePatch(CephCluster, keyOf(namespace), {
      spec: { storage: { nodes } },
    });
    const status = { observedGeneration: metadata.generation };
    await kube.mergePatch(CephCluster, keyOf(namespace), { status }, { subresource: "status" });
    const found = await see();

    expect(problemsOf(found)[0]?.detail).toBe(
      "spec.storage.nodes lists 192.0.2.4, but the Nodes are node1, node2 and node3",
    );
    expect(remediesOf(found)).toMatch(/^correct these names/);
  });

  test("blames the RGW's names if it takes a request about a user for one about a bucket", () => {
    expect(helpWithRooksError('failed to get ceph user "a": NoSuchBucket tx0')[0]?.text).toContain(
      "rgw_dns_name",
    );
    expect(helpWithRooksError('failed to delete bucket "a" of user "b": NoSuchBucket')).toEqual([]);
  });

  test("finds an error that Ceph logs at level 0", async () => {
    const { crash, see } = await rookScene();
    await crash({ app: "rook-ceph-rgw" }, 5);
    const log = [
      "debug 2026-01-01T10:00:00.047+0000 7fd8b5397cc0  0 rgw main: ERROR: librados::Rados::pool_create returned (34)",
    ];

    expect(remediesOf(await see(log))).toContain("too many PGs");
  });

  test("puts full OSDs before the RGW that crashes because of them", async () => {
    const { world, crash, see } = await rookScene();
    for (const osd of world.ceph.state()?.osds.values() ?? []) osd.used = 0.96;
    await crash({ app: "rook-ceph-rgw" }, 1);

    expect(problemsOf(await see())[0]).toMatchObject({
      code: "OSDsFull",
      effects: expect.arrayContaining([expect.stringMatching(/^rgw /)]),
    });
  });

  test("shows the operator's last error about a bucket claim, and not that about another one", async () => {
    const { kube, see } = await rookScene();
    const spec = { storageClassName: "buckets", generateBucketName: "p" };
    await kube.create(ObjectBucketClaim, objectOf(ObjectBucketClaim, "shop/photos", spec));
    const error = (name: string, text: string) =>
      `E0416 12:34:06.792933       7 controller.go:199] error syncing 'shop/${name}': ${text}`;
    const status = await see(
      [error("photos", "cannot create:"), "InvalidLocationConstraint", error("photos-2", "other")],
      3_600_000,
    );

    expect(problemsOf(status)).toMatchObject([
      { severity: "fault", detail: expect.stringContaining("cannot create: InvalidLocation") },
    ]);
  });

  test("shows for what the update of a cluster waits", async () => {
    const { kube, see, timeAt } = await rookScene();
    const conditions = [
      {
        type: "Progressing",
        status: "True",
        reason: "ClusterProgressing",
        lastTransitionTime: timeAt(0),
      },
    ];
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { phase: "Progressing", conditions } },
      { subresource: "status" },
    );
    const log = ["rook-ceph] OSD 5 is not ok-to-stop", "other] OSD 9 is not ok-to-stop"].map(
      (text) => `2026-01-01 10:00:00.1 I | op-osd: [${text}`,
    );

    expect(problemsOf(await see(log, 3_600_000))).toMatchObject([
      { severity: "fault", detail: expect.stringContaining("OSD 5 is not") },
    ]);
  });

  test("shows where a prepare Pod hangs", async () => {
    const { kube, setStatus, see } = await rookScene();
    await kube.mergePatch(
      CephCluster,
      keyOf(namespace),
      { status: { phase: "Progressing" } },
      { subresource: "status" },
    );
    const metadata = {
      namespace,
      name: "hung",
      labels: { app: "rook-ceph-osd-prepare", "job-name": "hung" },
    };
    const spec = {
      restartPolicy: "OnFailure" as const,
      containers: [{ name: "provision", image: "ceph" }],
    };
    await kube.create(Job, {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata,
      spec: { template: { spec } },
    });
    await setStatus(
      Pod,
      await kube.create(Pod, { apiVersion: "v1", kind: "Pod", metadata, spec }),
      { phase: "Running" },
    );

    expect(problemsOf(await see(["Running command: lvs"], 3_600_000))[0]?.detail).toMatch(
      /Pod hung has run .* Running command: lvs$/,
    );
    expect(remediesOf(await see(["Running command: ceph-volume raw list"], 3_600_000))).toMatch(
      /^a block device of its node/,
    );
    expect(
      remediesOf(await see(["Running command: ceph auth get-or-create-key"], 3_600_000)),
    ).toMatch(/^it gets no answer from the mons/);
  });

  test("finds a bucket claim whose class does not exist", async () => {
    const { kube, see } = await rookScene();
    const spec = { storageClassName: "rook-ceph-bucket", generateBucketName: "p" };
    await kube.create(ObjectBucketClaim, objectOf(ObjectBucketClaim, "shop/photos", spec));

    expect(problemsOf(await see())).toMatchObject([
      { severity: "fault", detail: "StorageClass rook-ceph-bucket does not exist" },
    ]);
  });

  test("says first that there is no OSD, and why each disk was skipped", async () => {
    const { world, kube, addPrepared, crash, see } = await rookScene();
    const ids = [0, 1, 2, 3, 4, 5];
    for (const id of ids) await kube.delete(Deployment, keyOf(`rook-ceph-osd-${id}`));
    await world.clock.advance(60_000);
    for (const id of ids)
      await world.ceph
        .admin()
        .command({ prefix: "osd purge-actual", id, yes_i_really_mean_it: true });
    await crash({ app: "rook-ceph-rgw" }, 1);
    await addPrepared();
    const reasons = [
      '"sda1" with mountpoint "boot"',
      '"sdb" because it contains a filesystem "ext4"',
    ];
    const status = await see(
      reasons.map((text) => `2026-01-01 10:00:00.1 I | cephosd: skipping device ${text}`),
    );

    expect(problemsOf(status)[0]).toMatchObject({
      summary: "Ceph has no OSD",
      evidence: [`node1, node2, node3: skipping device ${reasons[1]}`],
    });
    expect(remediesOf(status)).not.toContain("osd_pool_default_size");
  });

  test("finds an OSD whose preparation was killed", async () => {
    const { world, addPrepared, see } = await rookScene();
    await world.ceph
      .admin()
      .command({ prefix: "osd new", uuid: "11111111-2222-4333-8444-555555555555" });
    await addPrepared({ terminated: { exitCode: 137, reason: "OOMKilled" } });

    expect(problemsOf(await see())).toMatchObject([
      { severity: "fault", code: "OSDsMissing", evidence: [expect.stringContaining("OOMKilled")] },
    ]);
  });

  test("offers the way back for a deleted pool with data, and warns of the loss", async () => {
    const { kube, see } = await rookScene();
    await kube.delete(CephBlockPool, keyOf("images"));
    const conditions = [{ type: "PoolDeletionIsBlocked", status: "True", reason: "PoolNotEmpty" }];
    await kube.mergePatch(
      CephBlockPool,
      keyOf("images"),
      { status: { conditions } },
      { subresource: "status" },
    );

    expect(remediesOf(await see())).toMatch(
      /jackdaw recover --namespace rook-ceph\n.*permanently lost/,
    );
  });

  test("does not offer to put an OSD back in whose disk is failing", async () => {
    const { world, see } = await rookScene();
    await world.ceph.admin().command({ prefix: "osd out", ids: ["2", "3"] });
    const detail = ["osd.2 is marked out but still has 30 PG(s)"];
    world.ceph.setHealth("DEVICE_HEALTH_IN_USE", {
      severity: "HEALTH_WARN",
      message: "1 daemon(s) expected to fail soon",
      detail,
    });

    expect(commandsOf(await see()).filter((each) => each.includes("osd in"))).toEqual([
      "jackdaw tools ceph osd in 3",
    ]);
  });
});

test.each([
  [
    "waiting for connection info of the external cluster. retrying in 1m0s.",
    "import the external cluster",
  ],
  ["failed to commit RGW configuration period changes: exit status 22", ".rgw.root"],
  [
    'exec: "ganesha-rados-grace": executable file not found in $PATH',
    "the image lacks that program",
  ],
  [
    "dial tcp: lookup rook-ceph-rgw-a.rook-ceph.svc on 10.96.0.10:53: no such host",
    "the cluster's DNS",
  ],
])("Rook's error %s has a remedy", (error, words) => {
  expect(helpWithRooksError(error)[0]?.text).toContain(words);
});
