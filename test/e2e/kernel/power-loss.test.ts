import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/index.ts";
import { ceph } from "../support/ceph-cluster.ts";
import { kernelNode } from "../support/kernel-node.ts";
import { listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";
import { whenWitnessesWatch } from "../support/witnessed-cluster.ts";
import {
  describePauses,
  startWithVolumes,
  type Written,
  waitUntilWhole,
  whileWriting,
} from "./written-volumes.ts";

/** The node of an MDS, and in words what else on it decides how long clients pause. */
async function nodeOfMds(mds: string): Promise<{ number: number; description: string }> {
  const pods = await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mon,mgr,mds)");
  const labelOf = (pod: Pod, name: string) => pod.metadata.labels?.[name] ?? "";
  const node = pods.find((pod) => labelOf(pod, "ceph_daemon_id") === mds)?.spec?.nodeName ?? "";
  const idOf = (type: string) =>
    pods
      .filter((pod) => pod.spec?.nodeName === node && labelOf(pod, "ceph_daemon_type") === type)
      .map((pod) => labelOf(pod, "ceph_daemon_id"))
      .join();
  const { active_name } = await ceph<{ active_name: string }>("mgr", "stat");
  const sessions = await ceph<{ entity_name: string; addrs: object }[]>(
    "tell",
    `mon.${idOf("mon")}`,
    "sessions",
  );
  const clients = sessions
    .filter(({ addrs }) => JSON.stringify(addrs).includes(`${kernelNode.address}:`))
    .map(({ entity_name }) => entity_name);
  const mgr = idOf("mgr") === active_name ? "the active mgr" : "no active mgr";
  return {
    number: Number(node.replace("node", "")),
    description: `${node} had an OSD, the active MDS, ${mgr}, and the mon of ${clients.join(" and ") || "neither client"}`,
  };
}

/**
 * Cuts the power of the active MDS's node while both volumes are written, and prints the pauses.
 */
async function losePower(title: string): Promise<Written[]> {
  const node = await nodeOfMds(await waitUntilWhole());
  await whenWitnessesWatch();
  try {
    const written = await whileWriting(title, () => testCluster.setPower(node.number, "off"));
    process.stdout.write(`${title}: ${describePauses(written)}; ${node.description}\n`);
    return written;
  } finally {
    await testCluster.setPower(node.number, "on");
  }
}

describe("a kernel's RBD and CephFS volumes lose no write when another node loses its power", () => {
  beforeAll(startWithVolumes);
  afterAll(() => testCluster.down());

  test("with the defaults", async () => {
    const written = await losePower("defaults");

    expect(written.map(({ differing }) => differing)).toEqual([[], []]);
  });
});
