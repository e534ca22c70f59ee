import { describe, expect, test } from "@jest/globals";
import { createSettledWorld, createTestWorld } from "../../../test/support/test-world.ts";
import {
  ConfigMap,
  Deployment,
  Job,
  Pod,
  PodDisruptionBudget,
  Secret,
  Service,
} from "../../library/kube/kinds.ts";
import { KubeError } from "../../library/kube/kube-error.ts";
import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../ceph/ceph-error.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };

describe("reconciling a CephCluster", () => {
  test("starts mons, mgrs and OSDs, becomes Ready, and then has nothing to do", async () => {
    const world = await createTestWorld({ devices });

    await world.settle();

    expect(await world.reconcile(request)).toEqual({});
    expect(await world.names(Deployment)).toEqual(
      expect.arrayContaining([
        "rook-ceph-mon-a",
        "rook-ceph-mon-b",
        "rook-ceph-mon-c",
        "rook-ceph-mgr-a",
        "rook-ceph-mgr-b",
        "rook-ceph-osd-0",
        "rook-ceph-osd-1",
        "rook-ceph-osd-2",
      ]),
    );
    expect(await world.condition("Ready")).toMatchObject({
      status: "True",
      reason: "ClusterCreated",
    });
    expect(await world.condition("Progressing")).toMatchObject({ status: "False" });
  });

  test("writes nothing on a second pass", async () => {
    const world = await createSettledWorld({ devices });

    await world.reconcile(request);

    expect(world.kube.writes()).toEqual([]);
    expect(world.ceph.mutations()).toEqual([]);
  });

  test.each([
    ["Deployment", "rook-ceph-mon-b", Deployment],
    ["Deployment", "rook-ceph-mgr-a", Deployment],
    ["Deployment", "rook-ceph-osd-1", Deployment],
    ["Service", "rook-ceph-mon-a", Service],
    ["Service", "rook-ceph-mgr", Service],
    ["Secret", "rook-ceph-config", Secret],
    ["Secret", "rook-ceph-mgr-b-keyring", Secret],
    ["Secret", "rook-ceph-mons-keyring", Secret],
    ["ConfigMap", "rook-ceph-mon-endpoints", ConfigMap],
    ["ConfigMap", "rook-config-override", ConfigMap],
    ["PodDisruptionBudget", "rook-ceph-mon-pdb", PodDisruptionBudget],
  ])("re-creates a deleted %s %s unchanged", async (_kind, name, kind) => {
    const world = await createSettledWorld({ devices });
    const key = { namespace: "rook-ceph", name };
    const content = async () => {
      const {
        metadata,
        status: _status,
        spec,
        ...rest
      } = (await world.kube.get(kind as typeof Deployment, key)) as Deployment;
      return {
        labels: metadata.labels,
        spec: name === "rook-ceph-mgr" ? { ...spec, clusterIP: "any", clusterIPs: [] } : spec,
        ...rest,
      };
    };
    const before = await content();

    await world.kube.delete(kind as typeof Deployment, key);
    await world.settle();

    expect(await content()).toEqual(before);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
  });

  test("restores a deleted status", async () => {
    const world = await createSettledWorld({ devices });
    const told = async () => withoutTimes((await world.cluster()).status);
    const before = await told();

    await world.kube.mergePatch(CephCluster, request, { status: null }, { subresource: "status" });
    await world.settle();

    expect(await told()).toEqual(before);
  });

  test("names a device that cannot be used, and is not Ready while the spec requests it", async () => {
    const world = await createTestWorld({
      devices: { ...devices, node3: ["sdb", "sdc"] },
      disks: { node3: "sdb sdc=ext4" },
    });

    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "DevicesRefused",
      message: expect.stringMatching(
        /^Starting OSDs: 3 of 4 up; node3 \/dev\/sdc has an ext4 file system; if nothing on it is needed, wipe it .*; inspected at 00:00:30Z; inspected again within 10 minutes/,
      ),
    });
    expect(world.events()).toContainEqual(
      expect.objectContaining({
        reason: "DeviceRefused",
        message: "node3 /dev/sdc has an ext4 file system; it is not used",
      }),
    );
  });

  test("never creates a new identity if mons exist", async () => {
    const world = await createSettledWorld({ devices });

    await world.kube.mergePatch(
      Secret,
      { namespace: "rook-ceph", name: "rook-ceph-mon" },
      { metadata: { finalizers: null } },
    );
    await world.kube.delete(Secret, { namespace: "rook-ceph", name: "rook-ceph-mon" });
    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "IdentityMissing",
    });
    expect(
      await world.kube.get(Secret, { namespace: "rook-ceph", name: "rook-ceph-mon" }),
    ).toBeUndefined();
  });

  test("reports the number of nodes if they are too few for the mons", async () => {
    const world = await createTestWorld({ devices: { node1: ["sdb"] }, nodes: 1 });

    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "NotEnoughNodes",
      message: expect.stringContaining("mon.count is 3, but only 1 of 1 nodes can take a mon"),
    });
  });

  test("only reports an invalid spec", async () => {
    const world = await createTestWorld({ devices, spec: { dataDirHostPath: "/etc/ceph" } });

    await world.settle();

    expect(await world.condition("Ready")).toMatchObject({
      status: "False",
      reason: "InvalidSpec",
      message: expect.stringContaining("spec.dataDirHostPath is"),
    });
    expect(await world.names(Deployment)).toEqual([]);
  });

  test("updates one mon at a time, and only while the others are in quorum", async () => {
    const world = await createSettledWorld({ devices });
    await world.kube.mergePatch(CephCluster, request, {
      spec: { resources: { mon: { requests: { memory: "2Gi" } } } },
    });
    world.kube.clearWrites();

    await world.reconcile(request);
    await world.reconcile(request);

    const changed = world.kube.writes().filter((write) => write.kind === "Deployment");
    expect(changed).toEqual([expect.objectContaining({ name: "rook-ceph-mon-a" })]);
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    const pods = await world.kube.list(Pod, { labels: { app: "rook-ceph-mon" } });
    expect(pods.map((pod) => pod.spec?.containers[0]?.resources?.requests?.["memory"])).toEqual([
      "2Gi",
      "2Gi",
      "2Gi",
    ]);
  });

  test("leaves no key in Ceph of an mgr that the spec requested only briefly", async () => {
    const world = await createTestWorld({ devices, spec: { mgr: { count: 1 } } });
    await world.settle();
    world.kube.intercept(({ kind, name }) =>
      kind === "Secret" && name === "rook-ceph-mgr-b-keyring"
        ? new KubeError("serverError", "not now", { httpStatus: 503 })
        : undefined,
    );
    await world.kube.mergePatch(CephCluster, request, { spec: { mgr: { count: 2 } } });
    await world.reconcile(request);
    world.kube.intercept(undefined);

    await world.kube.mergePatch(CephCluster, request, { spec: { mgr: { count: 1 } } });
    await world.settle();
    expect(world.ceph.state()?.entities.has("mgr.b")).toBe(false);
  });

  test("asks Ceph nothing more in a pass after a question without an answer", async () => {
    const world = await createSettledWorld({ devices });
    const { fsid } = (await world.cluster()).status?.ceph ?? {};
    await world.kube.delete(Deployment, { namespace: "rook-ceph", name: "rook-ceph-mon-a" });
    const asked: string[] = [];
    const giveBack = world.ceph.intercept(({ prefix }, when) => {
      if (when !== "before") return;
      if (prefix === "auth get" || asked.length > 0) {
        asked.push(prefix);
        throw new CephError("timedOut", prefix, "no answer within 15 s");
      }
    });

    await world.reconcile(request);

    expect(asked.filter((prefix) => prefix !== "auth get")).toEqual(["status"]);
    expect(await world.condition("Ready")).toMatchObject({ status: "False" });
    // Ceph does not answer this, and none of its earlier answers counts
    expect((await world.cluster()).status?.ceph).toEqual({
      fsid: expect.stringMatching(/^[0-9a-f-]{36}$/),
      health: "HEALTH_WARN",
      details: { error: { severity: "HEALTH_WARN", message: "the mons do not answer" } },
      lastChecked: expect.any(String),
    });
    // steps that need no answer continue
    expect(await world.names(Deployment)).toContain("rook-ceph-mon-a");
    giveBack();
    await world.settle();
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect((await world.cluster()).status?.ceph).toMatchObject({ fsid, health: "HEALTH_OK" });
  });

  test("reaches the same state if it is interrupted after any of its writes", async () => {
    const reference = await createTestWorld({ devices });
    await reference.settle();
    const writes = reference.kube.writes().length;
    const expected = await reference.names(Deployment);

    for (let stopAt = 1; stopAt <= writes; stopAt += 7) {
      const world = await createTestWorld({ devices });
      world.loseReplyOf(stopAt);
      await world.settle();
      expect(await world.names(Deployment)).toEqual(expected);
      expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    }
    expect(await reference.names(Job)).toEqual([
      "rook-ceph-detect-version",
      "rook-ceph-osd-prepare-node1",
      "rook-ceph-osd-prepare-node2",
      "rook-ceph-osd-prepare-node3",
    ]);
  });
});

/** A status without its times. */
function withoutTimes(status: unknown): unknown {
  return JSON.parse(
    JSON.stringify(status).replaceAll(
      /"(lastTransitionTime|lastUpdated|lastChecked)":"[^"]+"/g,
      '"$1":""',
    ),
  );
}
