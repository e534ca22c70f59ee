// Whose turn it is while a change has broken a daemon, or is refused.
import { describe, expect, test } from "@jest/globals";
import { Deployment, type Kind } from "../../src/library/kube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephNFS } from "../../src/operator/api/ceph-nfs/ceph-nfs.ts";
import { runFor } from "../support/go-back.ts";
import { keyOf } from "../support/store-objects.ts";
import type { TestWorld } from "../support/test-world.ts";
import { complaintsOf } from "./cells.ts";
import { changes } from "./changes.ts";
import { healthyWorld } from "./scene.ts";

const timeoutMs = 120_000;

const editCluster = (world: TestWorld, spec: object) =>
  world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec });
const editDaemon = (world: TestWorld, name: string, spec: object) =>
  world.kube.mergePatch(Deployment, keyOf(`rook-ceph-${name}`), { spec });

/** The types of the daemons that have the team `bad`. */
async function typesWithBadEdit({ kube }: TestWorld): Promise<unknown[]> {
  const types = (await kube.list(Deployment))
    .filter(({ spec }) => spec?.template.metadata?.annotations?.["team"] === "bad")
    .map(({ metadata }) => metadata.labels?.["ceph_daemon_type"]);
  return [...new Set(types)];
}

/** An edit of all daemons has crashed mon.a three minutes ago. */
async function brokenByEdit(): Promise<TestWorld> {
  const world = await healthyWorld();
  world.sim.faults.onStart(({ metadata }) =>
    metadata.annotations?.["team"] === "bad" ? { type: "crash", exitCode: 1 } : undefined,
  );
  await editCluster(world, { annotations: { all: { team: "bad" } } });
  await runFor(world, 180, 60);
  return world;
}

describe("while an edit of all daemons has crashed a mon", () => {
  test(
    "five further edits reach no other type, and the revert ends the fault",
    async () => {
      const world = await brokenByEdit();

      for (const gib of [2, 3, 4, 5, 6]) {
        await editCluster(world, { resources: { mon: { requests: { memory: `${gib}Gi` } } } });
        await runFor(world, 60, 30);
        await runFor(world, 600, 200);
        expect(await typesWithBadEdit(world)).toEqual(["mon"]);
      }

      await editCluster(world, { annotations: null, resources: null });
      await runFor(world, 300, 30);
      expect(await typesWithBadEdit(world)).toEqual([]);
      expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    },
    timeoutMs,
  );

  test(
    "the RGWs get a renewed certificate",
    async () => {
      const world = await brokenByEdit();

      await changes.certificate.act(world);
      await runFor(world, 120, 30);

      expect(await changes.certificate.isDone(world)).toBe(true);
    },
    timeoutMs,
  );
});

test(
  "a mon that was stopped for its successor before an update holds back no other edit",
  async () => {
    const cell = { fault: "crashingMon", update: "patchUpdate", change: "mdsMemory" } as const;

    expect(await complaintsOf(cell)).toEqual([]);
  },
  timeoutMs,
);

const sleep = async (world: TestWorld, name: string) => {
  const found = await world.kube.get(Deployment, keyOf(`rook-ceph-${name}`));
  const containers = found?.spec?.template.spec?.containers.map(
    ({ startupProbe: _startup, livenessProbe: _liveness, ...container }) => ({
      ...container,
      command: ["sleep", "infinity"],
      args: [],
    }),
  );
  await editDaemon(world, name, { template: { spec: { containers } } });
};
const scaleDown = (world: TestWorld, name: string) => editDaemon(world, name, { replicas: 0 });

test.each([
  ["scaled it to 0", scaleDown],
  ["put it to sleep", sleep],
])(
  "an OSD that an edit has crashed holds back the MDSs until a user has %s",
  async (_, hold) => {
    const world = await healthyWorld();
    world.sim.faults.onStart(({ metadata, spec }) =>
      metadata.annotations?.["team"] === "bad" && spec?.containers[0]?.command?.[0] !== "sleep"
        ? { type: "crash", exitCode: 1 }
        : undefined,
    );
    await editCluster(world, { annotations: { osd: { team: "bad" } } });
    await runFor(world, 60, 30);
    await changes.mdsMemory.act(world);
    await runFor(world, 600, 200);
    expect((await world.conditionOf(CephFilesystem, "myfs", "Ready"))?.message).toContain(
      "osd.0 has not come back from a change; fix or revert that change, or scale its Deployment to 0",
    );

    await hold(world, "osd-0");
    await runFor(world, 180, 30);

    expect(await changes.mdsMemory.isDone(world)).toBe(true);
  },
  timeoutMs,
);

test(
  "a mon whose Deployment is paused keeps its template until it is resumed, and the others go on",
  async () => {
    const world = await healthyWorld();
    const teams = async () =>
      (await world.kube.list(Deployment, { labels: { app: "rook-ceph-mon" } })).map(
        ({ spec }) => spec?.template.metadata?.annotations?.["team"],
      );
    await editDaemon(world, "mon-a", { paused: true });

    await editCluster(world, { annotations: { mon: { team: "new" } } });
    await runFor(world, 180, 30);
    expect(await teams()).toEqual([undefined, "new", "new"]);

    await editDaemon(world, "mon-a", { paused: null });
    await runFor(world, 60, 30);
    expect(await teams()).toEqual(["new", "new", "new"]);
  },
  timeoutMs,
);

const matchExpressions = [{ key: "role", operator: "In", values: ["no-node-has-this"] }];
const required = { nodeSelectorTerms: [{ matchExpressions }] };
const nowhere = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };

test.each<[string, Kind, string, object]>([
  ["MDSs", CephFilesystem, "myfs", { metadataServer: { placement: nowhere } }],
  ["mgrs", CephCluster, "rook-ceph", { placement: { mgr: nowhere } }],
  ["OSDs", CephCluster, "rook-ceph", { priorityClassNames: { osd: "misspelt" } }],
])(
  "a refused edit of the %s keeps no NFS server from its own edit",
  async (_, kind, name, spec) => {
    const world = await healthyWorld();
    await world.kube.mergePatch(kind, keyOf(name), { spec });
    await runFor(world, 60, 30);
    expect((await world.conditionOf(kind, name, "Ready"))?.message).toContain("is not updated");

    await changes.nfsMemory.act(world);
    await runFor(world, 120, 30);

    expect(await changes.nfsMemory.isDone(world)).toBe(true);
    expect(await world.conditionOf(CephNFS, "nfs", "Ready")).toMatchObject({ status: "True" });
  },
  timeoutMs,
);
