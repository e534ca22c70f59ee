import { describe, expect, test } from "@jest/globals";
import { keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import { createSettledWorld } from "../../../test/support/test-world.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { selects } from "../../daemons/pod/label-selector.ts";
import { isReady } from "../../daemons/pod/pods.ts";
import { Deployment, Pod, Secret, Service } from "../../kube/index.ts";
import { makeCertificate } from "../../simkube/index.ts";
import { replacementOf } from "./replacement.ts";

const rgws = keyOf("rook-ceph-rgw-it-a");

/** A cluster of three nodes with the store `it`. */
async function scene(gateway: NonNullable<CephObjectStore["spec"]["gateway"]>) {
  const world = await createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
  await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "it", { ...storeSpec(3), gateway }));
  await world.settle();
  const pods = () => world.kube.list(Pod, { namespace: rgws.namespace, labels: { rgw: "it" } });
  return {
    world,
    pods,
    deployment: () => world.kube.get(Deployment, rgws),
    edit: () => world.kube.mergePatch(CephObjectStore, keyOf("it"), { spec: { gateway: { annotations: { changed: "true" } } } }),
    /** For each second in 90: the ready Pods, and those of them in the Service. */
    watch: async () => {
      const seen = [];
      for (let n = 0; n < 90; n += 1) {
        await world.reconcileOthers();
        await world.clock.advance(1000);
        const ready = (await pods()).filter(isReady);
        const matchLabels = (await world.kube.get(Service, keyOf("rook-ceph-rgw-it")))?.spec?.selector ?? {};
        seen.push({ ready, serving: ready.filter(({ metadata }) => selects({ matchLabels }, metadata.labels)) });
      }
      return seen;
    },
  };
}

const isChanged = ({ metadata }: Pod) => metadata.annotations?.["changed"] === "true";

describe("the RGWs of a store", () => {
  test.each([
    ["one", { instances: 1 }, 1],
    ["one on the host network", { instances: 1, hostNetwork: true }, 1],
    ["two", { instances: 2 }, 2],
    ["one on each host, where no other fits", { instances: 3, hostNetwork: true }, 2],
  ])("are replaced with as many serving as there is room for: %s", async (_, gateway, fewest) => {
    const { world, pods, edit, watch, deployment } = await scene({ port: 80, ...gateway });
    await edit();

    const seen = await watch();

    expect(Math.min(...seen.map(({ serving }) => serving.length))).toBe(fewest);
    expect((await pods()).map(isChanged)).toEqual(Array.from({ length: gateway.instances }, () => true));
    expect(await world.conditionOf(CephObjectStore, "it", "Ready")).toMatchObject({ status: "True" });
    expect((await deployment())?.spec?.strategy?.rollingUpdate).toEqual({ maxSurge: 1, maxUnavailable: 0 });
  });

  test("of Rook leave the Service when a successor is ready, and run on for their clients", async () => {
    const { world, pods, watch, deployment } = await scene({ port: 80 });
    const { spec } = (await deployment()) ?? {};
    const containers = spec?.template.spec?.containers.map(({ lifecycle: _hook, ...container }) => container);
    await world.kube.mergePatch(Deployment, rgws, {
      metadata: { labels: { [doNotReconcileLabel]: "true" } },
      spec: { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }, template: { spec: { containers } } },
    });
    await world.clock.advance(120_000);
    const [rooks] = await pods();
    await world.kube.mergePatch(Deployment, rgws, { metadata: { labels: { [doNotReconcileLabel]: null } } });

    const seen = await watch();

    const has = (some: readonly Pod[]) => some.some(({ metadata }) => metadata.uid === rooks?.metadata.uid);
    expect(seen.filter(({ serving }) => serving.length === 0)).toEqual([]);
    expect(seen.filter(({ ready, serving }) => has(ready) && !has(serving)).length).toBeGreaterThan(20);
    expect([has(await pods()), (await deployment())?.spec?.minReadySeconds]).toEqual([false, undefined]);
    expect((await world.kube.get(Service, keyOf("rook-ceph-rgw-it")))?.spec?.selector).toEqual(spec?.selector.matchLabels);
  });

  test("stop first if they mount a claim, which a second node may not get", async () => {
    const volumeSource = { persistentVolumeClaim: { claimName: "scripts" } };
    const { deployment } = await scene({ port: 80, additionalVolumeMounts: [{ subPath: "scripts", volumeSource }] });
    expect((await deployment())?.spec?.strategy?.rollingUpdate).toEqual({ maxSurge: 0, maxUnavailable: 1 });
  });

  test.each([
    ["exceeded quota: pods, requested: pods=1", false],
    ["violates PodSecurity", true],
  ])("stop first only if that makes room for a Pod that is refused with '%s'", (message, startsFirst) => {
    const status = { replicas: 1, conditions: [{ type: "ReplicaFailure", status: "True", message }] };
    expect(replacementOf({ apiVersion: "apps/v1", kind: "Deployment", metadata: {}, status }, [])).toMatchObject({ startsFirst });
  });

  test("keep their strategy beside a Pod without a node, while Kubernetes has not seen the last change", () => {
    const status = { observedGeneration: 1, replicas: 2, updatedReplicas: 2 };
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {},
      status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
    };
    const deployment = { apiVersion: "apps/v1", kind: "Deployment", metadata: { generation: 2 }, status };
    expect(replacementOf(deployment, [pod])).toMatchObject({ startsFirst: true });
  });

  test.each([
    { reason: "Unschedulable", nominatedNodeName: "", startsFirst: false },
    { reason: "Unschedulable", nominatedNodeName: "node2", startsFirst: true },
    { reason: "SchedulingGated", nominatedNodeName: "", startsFirst: true },
  ])("stop first only if the scheduler has found no room: %j", ({ reason, nominatedNodeName, startsFirst }) => {
    const conditions = [{ type: "PodScheduled", status: "False", reason }];
    const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, status: { nominatedNodeName, conditions } };
    const status = { observedGeneration: 2, replicas: 2, updatedReplicas: 1 };
    const deployment = { apiVersion: "apps/v1", kind: "Deployment", metadata: { generation: 2 }, status };
    expect(replacementOf(deployment, [pod])).toMatchObject({ startsFirst });
  });

  test("get a renewed certificate while a restart of the OSDs is held up, but no other change", async () => {
    const { world, deployment, edit } = await scene({ securePort: 443, sslCertificateRef: "tls" });
    const issue = async () => {
      const { cert, key } = await makeCertificate(world.clock.now());
      const data = { "tls.crt": btoa(cert), "tls.key": btoa(key) };
      await world.kube.apply(Secret, { apiVersion: "v1", kind: "Secret", metadata: keyOf("tls"), data }, { fieldManager: "cert-manager" });
      await world.settle();
      return (await deployment())?.spec?.template;
    };
    const first = await issue();
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "osd ok-to-stop") throw new CephError("EBUSY", prefix, "unsafe to stop osd(s) at this time");
    });
    await world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec: { resources: { osd: { requests: { cpu: "100m" } } } } });
    await world.settle();

    const second = await issue();
    await edit();
    await world.settle();

    expect(second).not.toEqual(first);
    expect((await deployment())?.spec?.template).toEqual(second);
  });
});
