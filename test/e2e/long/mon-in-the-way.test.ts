import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod, PodSpec } from "../../../src/library/kube/index.ts";
import { ceph, cephCluster, deployToolbox, waitForReady } from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const rooms = { node1: "x", node2: "y", node3: "z", node4: "y" };
const byRoom = (matchLabels: Record<string, string>) => ({
  labelSelector: { matchLabels },
  topologyKey: "room",
});
const apart = (labels: Record<string, string>) => ({
  podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [byRoom(labels)] },
});

/** A Pod that is only meant to be scheduled, with the label `kind`. */
function createPod(name: string, kind: string, node: string, spec: Partial<PodSpec> = {}) {
  return applyObjects({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", name, labels: { kind } },
    spec: {
      containers: [{ name: "none", image: "none", imagePullPolicy: "Never" }],
      nodeSelector: { "kubernetes.io/hostname": node },
      ...spec,
    },
  });
}

/** The Pod's node, or why it has none. */
const verdictOn = (name: string) =>
  eventually(`the scheduler has judged Pod ${name}`, async () => {
    const { spec, status } = await getObject<Pod>("default", "pod", name);
    const refusal = status?.conditions?.find(({ type }) => type === "PodScheduled")?.message;
    const verdict = spec?.nodeName ?? refusal;
    expect(verdict).toBeDefined();
    return verdict;
  });

const expectMons = (...ids: string[]) =>
  eventually(
    `the quorum is ${ids.join(", ")}, and no other mon has a Pod`,
    async () => {
      const { quorum_names: quorum } = await ceph<{ quorum_names: string[] }>("quorum_status");
      expect(quorum.sort()).toEqual(ids);
      const pods = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mon");
      expect(pods.map(({ metadata }) => metadata.labels?.["mon"] ?? "").sort()).toEqual(ids);
    },
    { seconds: 400, everyMs: 3000 },
  );

describe("mons that an anti-affinity keeps in different rooms", () => {
  beforeAll(async () => {
    await testCluster.up(4);
    for (const [node, room] of Object.entries(rooms))
      await kubectl(["label", "node", node, `room=${room}`]);
    const devices = { node1: [await testCluster.addDisk(1)] };
    const others = ["node2", "node3", "node4"];
    await kubectl(["cordon", ...others]);
    await operator.deploy();
    await kubectl(["uncordon", ...others]);
    const config = { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" };
    const cluster = await cephCluster({ mons: 3, mgrs: 1, devices, config });
    const nodeSelectorTerms = [
      { matchExpressions: [{ key: "room", operator: "In", values: ["x"] }] },
    ];
    Object.assign(cluster.spec, {
      placement: {
        mon: { podAntiAffinity: apart({ app: "rook-ceph-mon" }).podAntiAffinity },
        mgr: {
          nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
        },
      },
      healthCheck: { daemonHealth: { mon: { timeout: "30s" } } },
      crashCollector: { disable: true },
    });
    await applyObjects(cluster);
    await waitForReady(400);
    await kubectl(["cordon", ...others]);
    await deployToolbox();
    await kubectl(["uncordon", ...others]);
    await createPod("keeper", "apart", "node2", { affinity: apart({ kind: "apart" }) });
    await createPod("counted", "spread", "node2");
    expect([await verdictOn("keeper"), await verdictOn("counted")]).toEqual(["node2", "node2"]);
  }, 700_000);
  afterAll(() => testCluster.down());

  test("a mon whose node dies is replaced in its room", async () => {
    await testCluster.setPower(2, "off");

    await expectMons("a", "c", "d");
    const [pod] = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mon,mon=d");
    expect(pod?.spec?.nodeName).toBe("node4");
  }, 500_000);

  test("the scheduler counts a Pod that is stuck on the dead node for its anti-affinity", async () => {
    await kubectl(["delete", "pod", "-n", "default", "keeper", "--wait=false"]);
    await createPod("kept", "apart", "node4");

    expect(await verdictOn("kept")).toContain("existing pods anti-affinity rules");
  });

  test("a spread constraint counts only selected nodes, and no terminating Pod", async () => {
    const rule = { ...byRoom({ kind: "spread" }), maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" };
    const overAll = { topologySpreadConstraints: [{ ...rule, nodeAffinityPolicy: "Ignore" }] };
    await createPod("skewed", "spread", "node4", overAll);
    expect(await verdictOn("skewed")).toContain("topology spread constraints");
    await kubectl(["delete", "pod", "-n", "default", "skewed"]);

    await kubectl(["delete", "pod", "-n", "default", "counted", "--wait=false"]);
    await eventually("the terminating Pod does not count", async () => {
      await createPod("even", "spread", "node4", overAll);
      expect(await verdictOn("even")).toBe("node4");
    });

    await createPod("pinned", "spread", "node4", { topologySpreadConstraints: [rule] });
    expect(await verdictOn("pinned")).toBe("node4");
  });

  test("a mon that a user annotates is replaced in its room", async () => {
    const request = "mon.rook.io/replace=yes-really-replace-mon-c";
    await kubectl(["annotate", "-n", namespace, "deployment", "rook-ceph-mon-c", request]);

    await expectMons("a", "d", "e");
  }, 500_000);
});
