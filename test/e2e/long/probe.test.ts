// `jackdaw probe` on three ordinary nodes: before an installation, and then with Ceph on the host
// network.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { OsdMap } from "../../../src/operator/ceph/commands/osd.ts";
import { ceph, cephCluster, deployToolbox, waitForReady } from "../support/ceph-cluster.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { leftByProbe, probeReport, runProbe, verdictsOf } from "../support/probe.ts";
import { testCluster } from "../support/test-cluster.ts";

const minutes = 60_000;
const nodes = [1, 2, 3];
const addressOf = async (node: number) =>
  /(?<=inet )[\d.]+/.exec(
    await testCluster.exec(node, "ip", "-4", "address", "show", "eth0"),
  )?.[0] ?? "";

/** Lets a node drop the packets of a rule of iptables during `act`. */
async function whileDropping<T>(node: number, rule: readonly string[], act: () => Promise<T>) {
  await testCluster.exec(node, "iptables", "--insert", "INPUT", ...rule, "-j", "DROP");
  try {
    return await act();
  } finally {
    await testCluster.exec(node, "iptables", "--delete", "INPUT", ...rule, "-j", "DROP");
  }
}

/** The disk of the test's machine may be slow, and full. */
const withoutDisks = <T extends { code: string }>(problems: readonly T[]) =>
  problems.filter(({ code }) => !code.startsWith("MonDisk"));

beforeAll(() => testCluster.up(3), 10 * minutes);

afterAll(() => testCluster.down());

test(
  "before an installation, it finds a closed port of the mons, and creates no folder",
  async () => {
    const image = await testCluster.cephImage();

    const report = await whileDropping(3, ["-p", "tcp", "--dport", "3300"], () =>
      probeReport(["--image", image]),
    );

    expect(withoutDisks(report.problems)).toMatchObject([
      { code: "PortBlocked", summary: expect.stringMatching(/^Port 3300 on node3 /) },
    ]);
    expect(report.nodes[0]?.checks.kernel?.figure).toContain("no rbd");
    expect(report.notChecked).toEqual([]);
    expect(await testCluster.exec(1, "ls", "/var/lib")).not.toMatch(/^rook$/m);
    expect(await leftByProbe()).toEqual([]);
  },
  5 * minutes,
);

describe("with Ceph", () => {
  beforeAll(async () => {
    const devices: Record<string, string[]> = {};
    for (const node of nodes) devices[`node${node}`] = [await testCluster.addDisk(node)];
    await operator.deploy();
    const cluster = await cephCluster({ mons: 3, mgrs: 1, devices });
    await applyObjects({ ...cluster, spec: { ...cluster.spec, network: { provider: "host" } } });
    await waitForReady(400);
    await deployToolbox();
  }, 10 * minutes);

  test(
    "a sound cluster has no finding, and nothing is left",
    async () => {
      const report = await probeReport();

      expect(report).toMatchObject({ state: "passed", exitCode: 0, problems: [], notChecked: [] });
      for (const node of nodes)
        expect(verdictsOf(report, `node${node}`)).toEqual({
          network: "ok",
          ports: "ok",
          clock: "ok",
          files: "ok",
          kernel: "ok",
          store: "ok",
        });
      expect(await leftByProbe()).toEqual([]);
      expect(await testCluster.exec(1, "ls", "-A", "/var/lib/rook")).not.toContain("probe");
    },
    5 * minutes,
  );

  test(
    "it names the blocked port of an OSD",
    async () => {
      const { osds } = await ceph<OsdMap>("osd", "dump");
      const host = await addressOf(2);
      const addressIn = (osd: OsdMap["osds"][number]) => osd.public_addrs.addrvec[0]?.addr ?? "";
      const osd = osds.find((each) => addressIn(each).startsWith(`${host}:`));
      const port = (osd && addressIn(osd).split(":")[1]) ?? "";

      const report = await whileDropping(2, ["-p", "tcp", "--dport", port], probeReport);

      expect(report.exitCode).toBe(2);
      expect(withoutDisks(report.problems)).toMatchObject([
        {
          code: "PortBlocked",
          summary: expect.stringContaining(`Port ${port} of osd.${osd?.osd} on node2 `),
        },
      ]);
    },
    5 * minutes,
  );

  test(
    "after Ctrl-C, nothing is left",
    async () => {
      const interrupt = { at: /Testing the network/, signal: "SIGINT" } as const;

      expect(await runProbe([], { interrupt })).toMatchObject({ exitCode: 1 });

      expect(await leftByProbe()).toEqual([]);
    },
    5 * minutes,
  );

  test(
    "after a kill, --clean removes the rest",
    async () => {
      await runProbe([], { interrupt: { at: /Testing the network/, signal: "SIGKILL" } });
      expect(await leftByProbe()).not.toEqual([]);

      expect(await runProbe(["--clean"])).toMatchObject({ exitCode: 0 });

      expect(await leftByProbe()).toEqual([]);
    },
    5 * minutes,
  );

  test(
    "what Pod Security forbids is not checked",
    async () => {
      const level = "pod-security.kubernetes.io/enforce";
      const label = (value: string) =>
        kubectl(["label", "--overwrite", "namespace", namespace, `${level}=${value}`]);
      await label("restricted");

      const report = await probeReport().catch(async (error: unknown) => {
        await label("privileged");
        throw error;
      });
      await label("privileged");

      expect(report.problems).toEqual([]);
      expect(verdictsOf(report, "node2")).toMatchObject({ network: "unchecked" });
      expect(JSON.stringify(report.notChecked)).toContain("PodSecurity");
      // the Pod on the operator's network needs no privilege
      expect(report.state).toBe("passed");
    },
    5 * minutes,
  );

  // Ceph suffers from this, so it comes last
  test(
    "it names the two nodes between which large packets are lost",
    async () => {
      const large = ["-m", "length", "--length", "1201:65535"];
      const of2 = ["--source", await addressOf(2), ...large];
      const of3 = ["--source", await addressOf(3), ...large];

      const report = await whileDropping(2, of3, () => whileDropping(3, of2, probeReport));

      expect(withoutDisks(report.problems)).toMatchObject([
        {
          code: "LargePacketsLost",
          summary: "Large packets are lost between node2 and node3, on the host network",
          nodes: ["node2", "node3"],
        },
      ]);
      expect(verdictsOf(report, "node1")).toMatchObject({ network: "ok" });
    },
    5 * minutes,
  );
});
