// `make e2e-group GROUP=rook ROOK=folder T=commands`: docs/rook/with-rook.md with the single
// program, on a cluster that the real operator of Rook runs.

import { basename } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { eventually } from "../support/eventually.ts";
import { applyObjects, applyText, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { clusterForRook, givenRook, installOperator } from "../support/other-operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const page = "docs/rook/with-rook.md";
const rook = givenRook();
const user = "system:serviceaccount:default:reader";

const pool = `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: { name: images, namespace: ${namespace} }
spec: { replicated: { size: 1, requireSafeReplicaSize: false } }`;

describe("the single program under Rook's operator", () => {
  let reader: Reader;
  let empty = "";
  let formatted = "";
  /**
   * Gives what the commands print, and the exit code of the last, for the account with the page's
   * rights.
   */
  const asUser = (commands: string) =>
    reader.do(`export KUBECONFIG=user.kubeconfig; set +e; ${commands} 2>&1; echo "exit=$?"`);
  const allowIn = (rule: string) =>
    reader.do(
      `kubectl -n ${namespace} create role more ${rule}; kubectl -n ${namespace} create rolebinding more --role more --user ${user}`,
    );

  beforeAll(async () => {
    await testCluster.up(1);
    [empty, formatted] = [await testCluster.addDisk(1), await testCluster.addDisk(1)];
    await testCluster.exec(1, "mkfs.ext4", "-q", formatted);
    await installOperator(rook);
    // no driver runs here, and the commands would call that a fault
    await kubectl(["delete", "-n", namespace, "drivers.csi.ceph.io", "--all"]);
    // PGs that split are inactive for a moment, at a time that the autoscaler chooses
    const config = {
      osd_pool_default_size: "1",
      mon_warn_on_pool_no_redundancy: "false",
      osd_pool_default_pg_autoscale_mode: "off",
    };
    await applyObjects(
      await clusterForRook({ mons: 1, mgrs: 1, devices: { node1: [empty, formatted] }, config }),
    );
    await applyText(pool);

    reader = await Reader.create();
    await reader.write(
      "bin/jackdaw",
      `#!/bin/sh\nPATH=/nonexistent exec '${top}/build/single/jackdaw' "$@"\n`,
    );
    await reader.follow(page, "Permissions for the CLI", { USER: user });
    await reader.do(`kubectl -n default create serviceaccount reader
      kubectl config view --flatten --minify >user.kubeconfig
      token=$(kubectl -n default create token reader)
      export KUBECONFIG=user.kubeconfig
      kubectl config set-credentials reader --token "$token"
      kubectl config set-context --current --user reader`);
    await testCluster.loadImage(testCluster.operatorImage);

    const phases = () =>
      kubectl([
        "get",
        "-n",
        namespace,
        "cephcluster,cephblockpool",
        "-o",
        "jsonpath={.items[*].status.phase}",
      ]);
    await eventually("Rook is done", async () => expect(await phases()).toBe("Ready Ready"), {
      seconds: 600,
      everyMs: 3000,
    });
    await reader.do(
      "jackdaw tools rbd create --size 8 images/csi-vol-00000000-0000-4000-8000-000000000000",
    );
  }, 900_000);

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test("the first commands of the page work, and print the same with only its rights", async () => {
    const isDone = async () =>
      expect(await reader.follow(page, "Use the CLI with Rook")).toMatch(/ok +Rook [^]*host node1/);
    await eventually("they succeed", isDone, { seconds: 60 });

    // the latency of a disk changes with each report
    const steady = (text: string) => text.replace(/ +(\d+ms|-)(?= +-$)/gm, "");
    for (const command of ["disks", "volumes", "tools ceph osd tree"])
      expect(steady(await asUser(`jackdaw ${command}`))).toBe(
        steady(`${await reader.do(`jackdaw ${command} 2>&1`)}exit=0\n`),
      );
    expect(await asUser("jackdaw check --operator rook")).toMatch(
      /^ok +Rook [^]*\n0 failed, \d+ warnings?(, 1 unknown)?\nexit=0\n$/,
    );
    expect(await asUser("jackdaw capacity")).toMatch(/images[^]*estimates[^]*exit=0\n$/);
    expect(await asUser("jackdaw volumes -o wide")).toContain("csi-vol-0000");
    expect(await asUser("kubectl auth can-i patch deployments -n rook-ceph")).toBe("no\nexit=1\n");
  });

  test("status names the disk that Rook has skipped, and lacks no right", async () => {
    // then it also reads the disruption budgets
    await kubectl(["cordon", "node1"]);
    const printed = await asUser("jackdaw status --all");
    await kubectl(["uncordon", "node1"]);

    expect(printed).toMatch(
      new RegExp(
        `only 1 OSD, but the spec lists 2[^]*"${basename(formatted)}"[^]*(ext4|FileSystem)[^]*exit=0\n$`,
      ),
    );
    expect(printed).not.toContain("you may not");
  });

  test("disks says why Rook has skipped it, and does not list the OSD's disk when Rook skips that, too", async () => {
    const unused = async () => {
      const { unused } = JSON.parse(await reader.do("jackdaw disks --node node1 -o json")) as {
        unused: { device: string }[];
      };
      // the node also sees the machine's other loop devices
      const ownDisks = [basename(empty), basename(formatted)];
      return unused.filter(({ device }) => ownDisks.includes(device));
    };
    const expected = [
      {
        node: "node1",
        device: basename(formatted),
        code: "filesystem",
        why: expect.stringContaining("has a file system"),
      },
    ];
    expect(await unused()).toMatchObject(expected);

    await kubectl(["delete", "pod", "-n", namespace, "-l", "app=rook-ceph-operator"]);
    const log = () =>
      kubectl([
        "logs",
        "-n",
        namespace,
        "-l",
        "app=rook-ceph-osd-prepare",
        "-c",
        "provision",
        "--tail=-1",
      ]);
    const hasSkipped = async () => {
      const text = await log();
      for (const disk of [empty, formatted])
        expect(text).toContain(`skipping device "${basename(disk)}"`);
    };
    await eventually("Rook has inspected the node again", hasSkipped, {
      seconds: 240,
      everyMs: 3000,
    });

    expect(await unused()).toMatchObject(expected);
    expect(await asUser("jackdaw disks --problems")).toMatch(
      /^NODE +UNUSED DEVICE[^]*\n1 OSD on 1 node: 1 up; \d+ unused devices?\nexit=0\n$/,
    );
    expect(await asUser("jackdaw disks --node node9")).toMatch(/--node is "node9".*\nexit=1\n$/);
  }, 400_000);

  test("backup works with one more right, and so does the CronJob", async () => {
    const [byHand = ""] = commandsOf(page, "Back up");
    const [byJob = ""] = commandsOf("docs/operate/back-up.md", "Back up every hour");
    await allowIn("--verb list --resource secrets");

    const printed = await asUser(`${byHand.trimEnd()} 2>&1; echo "key=$key"`);
    expect(printed).toMatch(/Saved cluster \S+ to ceph.age/);

    await reader.edit(
      "examples/backup.yaml",
      "--to, PUBLIC_KEY",
      `--to, ${/key=(\w+)/.exec(printed)?.[1]}`,
    );
    await reader.edit(
      "examples/backup.yaml",
      "nfs:\n                server: nas.example.com\n                path: /backups/ceph",
      "emptyDir: {}",
    );
    expect(await reader.do(byJob)).toMatch(/Saved cluster \S+ to \/backups\/rook-ceph-/);
  }, 400_000);

  test("plan and report work for an administrator, and change nothing", async () => {
    const generations = () =>
      kubectl([
        "get",
        "-n",
        namespace,
        "deployments,cephclusters",
        "-o",
        "jsonpath={.items[*].metadata.generation}",
      ]);
    const before = await generations();

    expect(await reader.do("jackdaw plan || echo exit=$?")).toMatch(/\bosd\b[^]*exit=2\n$/i);
    expect(
      await reader.do("jackdaw report --write report.tar.gz >/dev/null; tar -tf report.tar.gz"),
    ).toContain("rook-ceph-operator");
    expect(await generations()).toBe(before);
  }, 400_000);
});
