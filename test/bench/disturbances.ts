import type { Pod } from "../../src/library/kube/kinds.ts";
import { clusterName } from "../e2e/support/ceph-cluster.ts";
import { eventually, rest } from "../e2e/support/eventually.ts";
import { getObject, kubectl } from "../e2e/support/kubectl.ts";
import { namespace } from "../e2e/support/operator.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";
import type { Disturbance } from "./applications.ts";
import type { CephObserver } from "./ceph-observer.ts";
import { activeMds, daemonPods, nodeOfActiveMds, numberOf, podOf } from "./daemon-pods.ts";

/** What restarts every daemon: another tag of the same image. */
export const update: Disturbance = { disturb: changeImage };

async function changeImage(): Promise<void> {
  const image = (await testCluster.cephImage()).replace(/\.\d+$/, "");
  const change = JSON.stringify({ spec: { cephVersion: { image } } });
  await kubectl([
    "patch",
    "-n",
    namespace,
    `cephcluster/${clusterName}`,
    "--type=merge",
    "-p",
    change,
  ]);
  const attempt = async () => {
    const old = (await daemonPods()).filter(({ spec }) => spec?.containers[0]?.image !== image);
    if (old.length > 0) throw new Error(old.map(({ metadata }) => metadata.name).join(", "));
  };
  await eventually("no Pod has the old image", attempt, { seconds: 900, everyMs: 3000 });
}

/** Drains a node, and lets it take Pods again 15 s later. */
export const drain: Disturbance = { disturb: drainAndUncordon };

async function drainAndUncordon(ceph: CephObserver): Promise<void> {
  const node = await nodeOfActiveMds(ceph);
  await kubectl(
    ["drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--force", "--timeout=300s"],
    { seconds: 310 },
  );
  await rest(15_000);
  await kubectl(["uncordon", node]);
}

/**
 * All but the losses of power, by the title of their rows. The drain hits the node with the active
 * MDS, which also has the active mgr, an RGW, a mon and an OSD.
 */
export const disturbances: Readonly<Record<string, Disturbance>> = {
  update,
  "killed OSD": { disturb: async () => kill(await podOf("osd")) },
  "killed leader of the mons": {
    disturb: async (ceph) => kill(await podOf("mon", ceph.now()?.leader)),
  },
  "killed active MDS": { disturb: async (ceph) => kill(await activeMds(ceph)) },
  "killed RGW": { disturb: async () => kill(await podOf("rgw")) },
  drain,
};

/** Kills a daemon, and waits until its Pod's status tells of that. */
async function kill(pod: Pod): Promise<void> {
  const restarts = ({ status }: Pod) => status?.containerStatuses?.[0]?.restartCount;
  for (const { containerID = "", state } of pod.status?.containerStatuses ?? []) {
    if (state?.running)
      await testCluster.killContainer(
        numberOf(pod.spec?.nodeName),
        containerID.replace("containerd://", ""),
      );
  }
  await eventually("the daemon has restarted", async () => {
    if (restarts(await getObject<Pod>(namespace, "pod", pod.metadata.name ?? "")) === restarts(pod))
      throw new Error("it has not");
  });
}
