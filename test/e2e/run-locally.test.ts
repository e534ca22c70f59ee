import { execFile } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Plan } from "../../src/cli/commands/plan/make-plan.ts";
import type { Pod } from "../../src/library/kube/kinds.ts";
import { type ApiRequest, apiRequests, describeRequest } from "./support/audit.ts";
import {
  ceph,
  clusterName,
  createCephCluster,
  deployToolbox,
  readCephCluster,
  waitForReady,
} from "./support/ceph-cluster.ts";
import { complaintOf, otherKubeconfig } from "./support/complaint.ts";
import { eventually } from "./support/eventually.ts";
import { expectHealthyCeph } from "./support/expectations.ts";
import { applyObjects, getObject, kubectl, listObjects } from "./support/kubectl.ts";
import { LocalOperator } from "./support/local-operator.ts";
import { namespace, operator } from "./support/operator.ts";
import { run } from "./support/run.ts";
import { testCluster, top } from "./support/test-cluster.ts";

/** Runs `jackdaw plan` on this machine. */
const plan = () =>
  new Promise<{ readonly code: unknown; readonly out: string; readonly errors: string }>(
    (resolve) => {
      const args = [
        join(top, "dist/main.mjs"),
        "plan",
        "--details",
        `--kubeconfig=${testCluster.kubeconfig}`,
      ];
      execFile(process.execPath, args, { timeout: 120_000 }, (error, out, errors) =>
        resolve({ code: error === null ? 0 : error.code, out, errors }),
      );
    },
  );

describe("the operator outside the cluster", () => {
  let local: LocalOperator | undefined;

  beforeAll(() => testCluster.up(1));

  afterAll(async () => {
    await local?.stop();
    await testCluster.down();
  });

  test("says what to do where there is no cluster", async () => {
    const file = await otherKubeconfig("nobody-listens", { server: "https://127.0.0.1:1" });
    expect(await complaintOf(file)).toBe(
      "jackdaw: Cannot list cephclusters: no answer from https://127.0.0.1:1: connect ECONNREFUSED 127.0.0.1:1. " +
        "Is the cluster running, and is it the right one? Choose another with --kubeconfig, KUBECONFIG or --context.",
    );
  });

  test("says what to do where the CRD is missing", async () => {
    expect(await complaintOf(testCluster.kubeconfig)).toBe(
      "jackdaw: Cannot list cephclusters.ceph.rook.io, which the API server does not know: " +
        "install its CustomResourceDefinition. It is in manifests/crds.yaml.",
    );
  });

  test("says what to do where the user may not", async () => {
    const stale = await otherKubeconfig("stale", { token: "nobody" });
    expect(await complaintOf(stale)).toContain(
      "the API server does not accept these credentials; log in again",
    );

    await operator.prepare();
    const token = (await kubectl(["create", "token", "default", "-n", "default"])).trim();
    const file = await otherKubeconfig("may-nothing", { token });
    expect(await complaintOf(file)).toBe(
      "jackdaw: Not allowed to list cephclusters.ceph.rook.io in all namespaces: " +
        'give this user a role with the verb "list" on cephclusters.ceph.rook.io. ' +
        "With permissions in one namespace, add --watch-namespace NAME.",
    );
  });

  test("makes a CephCluster Ready, by make run", async () => {
    const running = LocalOperator.start();
    local = running;
    const disk = await testCluster.addDisk(1);
    await createCephCluster({
      mons: 1,
      mgrs: 1,
      devices: { node1: [disk.replace("/dev/", "")] },
      config: { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" },
    });
    await waitForReady().catch((error: unknown) => {
      throw new Error(
        `${String(error)}\nThe operator said:\n${running.log.split("\n").slice(-40).join("\n")}`,
        { cause: error },
      );
    });

    expect((await readCephCluster()).status?.phase).toBe("Ready");
    expect(await listObjects(namespace, "pods", "app=rook-ceph-operator")).toEqual([]);
    await deployToolbox();
    await expectHealthyCeph({ mons: 1, mgrs: 1, osds: 1 });
  });

  test("lets another client apply rook-config-override on the server side without force, as Helm 4 does", async () => {
    const metadata = { namespace, name: "rook-config-override" };
    const input = JSON.stringify({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: { config: "[global]\n" },
    });

    expect(
      await kubectl(["apply", "--server-side", "--field-manager=helm", "-f", "-"], { input }),
    ).toContain("serverside-applied");
  });

  test("jackdaw tools runs ceph and rbd without a toolbox", async () => {
    const tools = (line: string) =>
      run(process.execPath, [
        join(top, "dist/main.mjs"),
        "tools",
        `--kubeconfig=${testCluster.kubeconfig}`,
        ...line.split(" "),
      ]);

    expect(await tools("ceph osd tree")).toMatch(/osd\.0 +up/);
    await expect(tools("rbd ls none")).rejects.toThrow(/ended with 2: .*error opening pool/);
  });

  test("plans: jackdaw plan says what the operator would do, and does nothing", async () => {
    await local?.stop();
    const from = Date.now();
    const commands = async () => {
      const log = await ceph<{ message: string }[]>("log", "last", "10000", "info", "audit");
      return log
        .map(({ message }) => message)
        .filter((message) => message.includes("client.admin"));
    };
    const before = (await commands()).length;

    expect(await plan()).toEqual({
      code: 0,
      out: expect.stringContaining("The operator would change nothing."),
      errors: expect.stringMatching(
        /^plan: reading .*\nplan: connecting to Ceph in namespace rook-ceph\nplan: running/,
      ),
    });

    const labels = { mon: { tier: "gold" }, osd: { tier: "gold" } };
    await kubectl([
      "patch",
      "-n",
      namespace,
      "cephcluster",
      clusterName,
      "--type=merge",
      "-p",
      JSON.stringify({ spec: { labels } }),
    ]);
    expect(await plan()).toMatchObject({
      code: 2,
      out: expect.stringMatching(
        /in this order:\n +1\. rook-ceph\/rook-ceph-mon-a\n +2\. rook-ceph\/rook-ceph-osd-0\n/,
      ),
    });
    await eventually("no session is left in the mon's Pod", async () => {
      const names = await kubectl([
        "exec",
        "-n",
        namespace,
        "deploy/rook-ceph-mon-a",
        "--",
        "sh",
        "-c",
        "cat /proc/[0-9]*/comm",
      ]);
      expect(names).not.toContain("python3");
    });

    // the connection into a mon's Pod is a WebSocket: a `get` whose client has no name
    const isReading = ({ verb, resource }: ApiRequest) =>
      ["get", "list", "watch"].includes(verb) && resource !== "pods/exec";
    await eventually("the audit log has one session for each plan", async () => {
      const requests = await apiRequests({ userAgent: /^(jackdaw-plan\/.*)?$/, from });
      const session: unknown = expect.stringMatching(/^get pods\/exec\//);
      expect(requests.filter(isReading).length).toBeGreaterThan(10);
      expect(requests.filter((request) => !isReading(request)).map(describeRequest)).toEqual([
        session,
        session,
      ]);
    });
    // Ceph logs commands that need more than the right to read; to read a key is one of them
    const logged = (await commands())
      .slice(before)
      .map((message) => /"prefix": ?"([^"]*)"/.exec(message)?.[1]);
    expect(new Set(logged)).toEqual(new Set(["auth get"]));
  });

  test("plans in the operator's image, with the operator's rights and librados, as JSON", async () => {
    await testCluster.loadImage(testCluster.operatorImage);
    const container = {
      name: "plan",
      image: "jackdaw/operator:dev",
      imagePullPolicy: "IfNotPresent",
      args: ["plan", "--output", "json"],
    };
    const pod: Pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name: "plan" },
      spec: {
        restartPolicy: "Never",
        serviceAccountName: "rook-ceph-system",
        containers: [container],
      },
    };
    await applyObjects(pod);
    await kubectl(
      [
        "wait",
        "-n",
        namespace,
        "--for=jsonpath={.status.phase}=Failed",
        "--timeout=60s",
        "pod/plan",
      ],
      { seconds: 70 },
    );

    const { status } = await getObject<Pod>(namespace, "pod", "plan");
    const log = await kubectl(["logs", "-n", namespace, "plan"]);
    expect([status?.containerStatuses?.[0]?.state?.terminated?.exitCode, log]).toEqual([
      2,
      expect.stringMatching(/^\{$/m),
    ]);
    // the log also has the progress, and librados may write a line of its own before
    const made = JSON.parse(log.slice(log.search(/^\{$/m)).replaceAll(/^plan: .*$/gm, "")) as Plan;
    expect(made.restarts.map(({ name }) => name)).toEqual(["rook-ceph-mon-a", "rook-ceph-osd-0"]);
    expect(made.objects).toContainEqual(
      expect.objectContaining({ what: "change", kind: "Deployment", name: "rook-ceph-mon-a" }),
    );
  });

  test("makes no plan without Ceph, and exits with 1", async () => {
    await kubectl(["scale", "-n", namespace, "deploy/rook-ceph-mon-a", "--replicas=0"]);
    await eventually("the mon is gone", async () =>
      expect(await listObjects(namespace, "pods", "app=rook-ceph-mon")).toEqual([]),
    );

    expect(await plan()).toEqual({
      code: 1,
      out: "",
      errors: expect.stringContaining(
        "jackdaw: Cannot make a plan without Ceph in namespace rook-ceph: no mon",
      ),
    });
  });
});
