import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import type { Deployment, Pod, PodTemplateSpec } from "../../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import type { MgrMap } from "../../../src/operator/ceph/commands/mgr.ts";
import { apiRequests, describeRequest, isWrite, operatorUser } from "../support/audit.ts";
import {
  type CephClusterObject,
  ceph,
  cephCluster,
  clusterName,
  deployToolbox,
  readCephCluster,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { startWebhook } from "../support/webhook.ts";

interface CrushNode {
  readonly name: string;
  readonly type: string;
}

const patch = (object: string, type: "merge" | "strategic", change: object) =>
  kubectl(["patch", "-n", namespace, object, `--type=${type}`, "-p", JSON.stringify(change)]);

const setStorage = (storage: object) =>
  patch(`cephcluster/${clusterName}`, "merge", { spec: { storage } });

const expectRefusal = (reason: string, field: string) =>
  eventually("the status names the field", async () => {
    const ready = (await readCephCluster()).status?.conditions?.find(
      ({ type }) => type === "Ready",
    );
    expect(ready).toMatchObject({
      status: "False",
      reason,
      message: expect.stringContaining(field),
    });
  });

const added = "example.com/mesh";
const variable = { name: "MESH", value: "on" };

/**
 * What policies and service meshes add to a Pod's template, however often the API server asks them.
 * A list of tolerations that the operator sets stays as it is.
 */
function meshed(template: PodTemplateSpec): PodTemplateSpec {
  const { metadata, spec } = template;
  if (spec === undefined) return template;
  const { containers, tolerations = [{ key: added, operator: "Exists" }] } = spec;
  return {
    metadata: { ...metadata, annotations: { ...metadata?.annotations, [added]: "on" } },
    spec: {
      ...spec,
      tolerations,
      containers: containers.map((container) =>
        container.env?.some(({ name }) => name === variable.name) === true
          ? container
          : { ...container, env: [...(container.env ?? []), variable] },
      ),
    },
  };
}

/** What the operator has written to Deployments since then, in milliseconds since 1970. */
async function deploymentsWritten(from: number): Promise<string[]> {
  const requests = await apiRequests({ user: operatorUser, from });
  return requests
    .filter((request) => isWrite(request) && request.resource === "apps/deployments")
    .map(describeRequest);
}

describe("a cluster among labels, webhooks and settings of others", () => {
  let disk: string;
  let empty: string;
  let stopWebhook: (() => Promise<void>) | undefined;

  beforeAll(async () => {
    await testCluster.up(1);
    stopWebhook = await startWebhook(meshed);
    disk = await testCluster.addDisk(1);
    empty = await testCluster.addDisk(1);
    await kubectl(["label", "node", "node1", "topology.kubernetes.io/zone=default", "--overwrite"]);
    await operator.deploy();
    const cluster = await cephCluster({ mons: 1, mgrs: 1, devices: { node1: [disk] } });
    const modules = ["pg_autoscaler", "rook", "prometheus"].map((name) => ({
      name,
      enabled: true,
    }));
    Object.assign(cluster.spec, { mgr: { count: 1, modules } });
    await applyObjects(cluster);
    await waitForReady();
    await deployToolbox();
  });

  afterAll(async () => {
    await stopWebhook?.();
    await testCluster.down();
  });

  test("creates an OSD in a zone that has the name of Ceph's root", async () => {
    const { nodes } = await ceph<{ nodes: CrushNode[] }>("osd", "tree");
    expect(nodes.map(({ type }) => type)).toEqual(["root", "zone", "host", "osd"]);
    expect(new Set(nodes.map(({ name }) => name)).size).toBe(4);
  });

  test("is Ready with modules that Ceph always enables, or that other fields set", async () => {
    const { status } = await readCephCluster();
    expect(status).toMatchObject({ phase: "Ready" });
    expect(status?.message).toMatch(/\brook\b/);
  });

  test("has no module enabled that its image lacks: neither rook nor parts of pg_autoscaler", async () => {
    await eventually("the mgr has reported all of its modules", async () => {
      const { modules, available_modules } = await ceph<MgrMap>("mgr", "dump");
      const available = available_modules.map(({ name }) => name);
      expect(available).toEqual(expect.arrayContaining(["pg_autoscaler", "prometheus"]));
      expect(modules).toContain("prometheus");
      expect(modules.filter((name) => !available.includes(name))).toEqual([]);
    });
  });

  test("keeps what a webhook adds to every Deployment, and does not write them again", async () => {
    await eventually(
      "no Deployment is written for 10 s",
      async () => expect(await deploymentsWritten(Date.now() - 10_000)).toEqual([]),
      {
        everyMs: 1000,
      },
    );
    const deployments = await listObjects<Deployment>(
      namespace,
      "deployments",
      `rook_cluster=${namespace}`,
    );
    const parts = deployments.map(({ metadata, spec }) => ({
      app: metadata.labels?.["app"],
      annotation: spec?.template.metadata?.annotations?.[added],
      env: spec?.template.spec?.containers[0]?.env?.filter(({ name }) => name === variable.name),
    }));
    const apps = ["rook-ceph-crashcollector", "rook-ceph-mgr", "rook-ceph-mon", "rook-ceph-osd"];
    expect(parts.sort((a, b) => ((a.app ?? "") < (b.app ?? "") ? -1 : 1))).toEqual(
      apps.map((app) => ({ app, annotation: "on", env: [variable] })),
    );
    const osd = deployments.find(({ metadata }) => metadata.name === "rook-ceph-osd-0");
    expect(osd?.spec?.template.spec?.tolerations).toEqual([{ key: added, operator: "Exists" }]);

    const from = Date.now();
    await operator.restart();
    // a change that concerns Ceph alone: its end shows that the new operator has seen every
    // Deployment
    await patch(`cephcluster/${clusterName}`, "merge", {
      spec: { cephConfig: { "osd.0": { osd_memory_target: "1100000000" } } },
    });
    await eventually("the operator has done a pass", async () => {
      const { metadata, status } = await readCephCluster();
      expect([status?.observedGeneration, status?.phase]).toEqual([metadata.generation, "Ready"]);
    });
    expect(await deploymentsWritten(from)).toEqual([]);
  });

  test("updates an OSD to which others have added a container and a toleration, and keeps both", async () => {
    const image = await testCluster.cephImage();
    const neighbour = { name: "neighbour", image, command: ["sleep", "infinity"] };
    const toleration = { key: "example.com/neighbour", operator: "Exists" };
    await patch("deployment/rook-ceph-osd-0", "strategic", {
      spec: { template: { spec: { containers: [neighbour], tolerations: [toleration] } } },
    });
    await patch(`cephcluster/${clusterName}`, "merge", {
      spec: { labels: { osd: { "example.com/team": "storage" } } },
    });

    await eventually(
      "the OSD's Pod has the new label, and what others have added",
      async () => {
        const pods = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-osd");
        expect(pods).toMatchObject([
          { metadata: { labels: { "example.com/team": "storage" } }, status: { phase: "Running" } },
        ]);
        expect(pods[0]?.spec?.containers.map(({ name }) => name).sort()).toEqual([
          "neighbour",
          "osd",
        ]);
        expect(pods[0]?.spec?.tolerations).toContainEqual(toleration);
      },
      { seconds: 120 },
    );
    await waitForReady();
    const before = await getObject<Deployment>(namespace, "deployment", "rook-ceph-osd-0");
    await operator.restart();
    await waitForReady();
    expect(
      (await getObject<Deployment>(namespace, "deployment", "rook-ceph-osd-0")).metadata.generation,
    ).toBe(before.metadata.generation);
  });

  test.each([
    ["databaseSizeMB", "InvalidSpec", { metadataDevice: "sdz", databaseSizeMB: "2G" }],
    [
      "osdsPerDevice",
      "InvalidSpec",
      { metadataDevice: null, databaseSizeMB: null, osdsPerDevice: "two" },
    ],
    ["crushRoot", "InvalidSpec", { osdsPerDevice: null, crushRoot: "my root" }],
  ])(
    "creates no OSD with a %s that it cannot follow, and reports %s",
    async (field, reason, config) => {
      await setStorage({
        config,
        nodes: [{ name: "node1", devices: [{ name: disk }, { name: empty }] }],
      });

      await expectRefusal(reason, `storage.config.${field}`);
      expect(await ceph("osd", "stat")).toMatchObject({ num_osds: 1, num_up_osds: 1 });
    },
  );

  test("is not Ready while the spec asks for volume claims without a size", async () => {
    const storageClassDeviceSets = [
      { name: "set1", count: 1, volumeClaimTemplates: [{ metadata: { name: "data" } }] },
    ];
    await setStorage({
      config: null,
      nodes: [{ name: "node1", devices: [{ name: disk }] }],
      storageClassDeviceSets,
    });

    await expectRefusal("InvalidSpec", "storageClassDeviceSets");
  });

  test("reads a device filter as Go does", async () => {
    const deviceFilter = `^(?<kind>[[:alpha:]]{4})${empty.replace(/^\D+/, "")}\\z`;
    await setStorage({ nodes: [{ name: "node1", deviceFilter }], storageClassDeviceSets: null });

    // the operator uses a loop device only if the spec names it
    await eventually("the Job has selected the disk", async () =>
      expect(await kubectl(["describe", "-n", namespace, "cephcluster", clusterName])).toContain(
        `${empty} is a loop device`,
      ),
    );
  });

  test("uses the default root if crushRoot is empty", async () => {
    await setStorage({
      config: { crushRoot: "" },
      nodes: [{ name: "node1", devices: [{ name: disk }, { name: empty }] }],
    });

    await eventually(
      "the second disk has an OSD",
      async () => expect(await ceph("osd", "stat")).toMatchObject({ num_up_osds: 2 }),
      {
        seconds: 90,
      },
    );
    const { nodes } = await ceph<{ nodes: CrushNode[] }>("osd", "tree");
    expect(nodes.filter(({ type }) => type === "root")).toMatchObject([{ name: "default" }]);
  });

  test.each(["/var/lib//rook", "/var/lib/rook/inside"])(
    "refuses a second cluster with the folder %s",
    async (dataDirHostPath) => {
      const second = "rook-ceph-second";
      const manifest = await readFile(join(top, "manifests/second-cluster.yaml"), "utf8");
      const objects = parseAllDocuments(manifest).map((document) => document.toJS() as KubeObject);
      await applyObjects(...objects.filter(({ kind }) => kind !== "CephCluster"));
      const { spec, ...cluster } = await cephCluster({ mons: 1, mgrs: 1, devices: {} });
      const other = {
        ...cluster,
        metadata: { name: clusterName, namespace: second },
        spec: { ...spec, dataDirHostPath },
      };
      await applyObjects(other);

      await eventually("its status names the folder", async () => {
        const { status } = await getObject<CephClusterObject>(second, "cephcluster", clusterName);
        expect(status?.conditions).toContainEqual(
          expect.objectContaining({ type: "Ready", reason: "DataDirTaken" }),
        );
      });
      expect(await listObjects(second, "deployments")).toEqual([]);
      await kubectl(["delete", "-n", second, "cephcluster", clusterName, "--timeout=30s"]);
    },
  );
});
