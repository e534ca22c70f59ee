// Faults and planned work about which the mons' witnesses must do nothing.
// OVERLOAD_MINUTES=60 overloads the cores for longer than the usual three minutes.
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/index.ts";
import { isReady } from "../../../src/operator/daemons/pod/pods.ts";
import { ceph, clusterName, patchCephCluster, toolbox } from "../support/ceph-cluster.ts";
import { drain } from "../support/drains.ts";
import { eventually, rest } from "../support/eventually.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { setImage, waitForVersion } from "../support/upgrade.ts";
import {
  activateOn,
  createWitnessedCluster,
  cutOff,
  daemonOn,
  endure,
  networks,
  nodeOf,
  nodes,
  podsOf,
  slowly,
  watchedCounts,
  whenWatched,
} from "../support/witnessed-cluster.ts";

const minutes = 60_000;
const overloadMinutes = Number(process.env["OVERLOAD_MINUTES"] ?? 3);
/** The clients are on node1. */
const victim = 3;
/** A witness acts after about 6 s. */
const longEnough = 12_000;

const daemonPods = () => listObjects<Pod>(namespace, "pods", "ceph_daemon_type");
const onCluster = (verb: string, ...words: string[]) =>
  kubectl([verb, "-n", namespace, "cephcluster", clusterName, ...words]);
const jackdaw = (...words: string[]) =>
  run(process.execPath, [join(top, "dist/main.mjs"), ...words], {
    env: { KUBECONFIG: testCluster.kubeconfig },
    seconds: 600,
  });

const whenResting = () =>
  eventually(
    "no witness watches",
    async () => expect(await watchedCounts()).toEqual([0, 0, 0]),
    slowly,
  );

async function freezeProcesses(): Promise<void> {
  const ids = (await daemonPods())
    .filter((pod) => nodeOf(pod) === victim)
    .map(({ status }) => status?.containerStatuses?.[0]?.containerID?.split("//")[1] ?? "");
  await Promise.all(ids.map((id) => testCluster.signalContainer(victim, id, "SIGSTOP")));
  await rest(longEnough);
  await Promise.all(ids.map((id) => testCluster.signalContainer(victim, id, "SIGCONT")));
}

/** Drops packets that arrive at the victim, for a while. */
async function drop(...match: string[]): Promise<void> {
  const rule = (verb: string) =>
    testCluster.exec(
      victim,
      "iptables",
      "-w",
      "-t",
      "raw",
      verb,
      "PREROUTING",
      ...match,
      "-j",
      "DROP",
    );
  await rule("--append");
  await rest(longEnough);
  await rule("--delete");
}

/** Each node has none of kube-proxy's rules for a while. */
async function restartProxies(): Promise<void> {
  const script = `source "$1"
    for node in 1 2 3; do end "$state/run/node$node-proxy.pid"; in_ns tc-node$node "$kube" kube-proxy --cleanup; done
    sleep ${longEnough / 1000}
    for node in 1 2 3; do start_proxy $node; done`;
  await run("bash", ["-c", script, "bash", join(top, "test/cluster/cluster")]);
}

/** The Service of the victim's mon has no endpoint for a while. */
async function emptyService(): Promise<void> {
  const service = `service/rook-ceph-${(await daemonOn(victim, "mon")).replace(".", "-")}`;
  const select = (value: string | null) => {
    const patch = JSON.stringify({ spec: { selector: { nothing: value } } });
    return kubectl(["patch", "-n", namespace, service, "--type=merge", "-p", patch]);
  };
  await operator.scale(0);
  await select("has-this");
  await rest(longEnough);
  await select(null);
  await operator.scale(1);
}

async function overloadCores(): Promise<void> {
  // each loop has its own session, because the kernel may share the cores by sessions
  const loops = Array.from({ length: availableParallelism() * 4 }, () =>
    spawn("sh", ["-c", "while :; do :; done"], { detached: true, stdio: "ignore" }),
  );
  try {
    await rest(overloadMinutes * minutes);
  } finally {
    for (const loop of loops) loop.kill();
  }
}

async function limitCpus(): Promise<void> {
  const limited = { limits: { cpu: "200m" }, requests: { cpu: "10m" } };
  await patchCephCluster({ resources: { mon: limited, osd: limited } });
  const attempt = async () => {
    const pods = [...(await podsOf("rook-ceph-mon")), ...(await podsOf("rook-ceph-osd"))];
    const limits = pods.filter(isReady).map(({ spec }) => spec?.containers[0]?.resources?.limits);
    expect(limits).toEqual(Array(6).fill(limited.limits));
  };
  await eventually("the mons and OSDs have restarted with limits", attempt, { seconds: 900 });
}

describe.each(networks)("with mons $title, no witness acts", ({ isHost }) => {
  beforeAll(() => createWitnessedCluster(isHost, "trixie"), 20 * minutes);
  afterAll(() => testCluster.down());

  function noActWhile(title: string, fault: () => Promise<unknown>, limit = 20) {
    test(
      title,
      async () => {
        const { acts } = await endure(title, fault);

        expect(acts).toEqual([]);
      },
      limit * minutes,
    );
  }

  noActWhile("in an upgrade of Ceph", async () => {
    await setImage(await testCluster.cephImage("sid"));
    await waitForVersion(await testCluster.cephVersion("sid"), 900);
    const attempt = async () =>
      expect(Object.keys((await ceph<{ overall: object }>("versions")).overall)).toHaveLength(1);
    await eventually("the MDSs are upgraded too", attempt, slowly);
  });
  noActWhile("while the active MDS and mgr move", () => activateOn(victim));
  noActWhile("if a node's processes are frozen", freezeProcesses);
  noActWhile("if a node is cut off for 2 s", () => cutOff([victim], 2));
  noActWhile("if the whole network fails, or when it returns", () => cutOff(nodes, 12));
  noActWhile("if only two nodes lose each other", () =>
    drop("--source", "198.18.0.12,198.18.18.0/24"),
  );
  noActWhile("if a firewall begins to block all daemons of a node but its mon", () =>
    drop("--protocol", "tcp", "--dport", "6800:7568"),
  );
  if (!isHost) {
    noActWhile("while kube-proxy starts afresh", restartProxies);
    noActWhile("if a mon's Service loses its endpoint", emptyService);
  }
  noActWhile("in a drain", async () => {
    await drain(`node${victim}`, 600);
    await rest(longEnough);
    await kubectl(["uncordon", `node${victim}`]);
  });
  noActWhile("on a cut-off node while nodown is set", async () => {
    await toolbox(["ceph", "osd", "set", "nodown"]);
    await whenResting();
    await cutOff([victim], 12);
    await toolbox(["ceph", "osd", "unset", "nodown"]);
  });

  test(
    "in a paused cluster, in a shutdown, and once they are turned off",
    async () => {
      const pingTimeout = () =>
        toolbox(["ceph", "config", "get", "osd", "mon_client_ping_timeout"]);
      const uids = async () => (await podsOf("rook-ceph-mon")).map(({ metadata }) => metadata.uid);
      await whenWatched();
      const before = await uids();

      await onCluster("label", "ceph.rook.io/do-not-reconcile=true");
      await whenResting();
      await onCluster("label", "ceph.rook.io/do-not-reconcile-");
      await whenWatched();

      await jackdaw("shutdown", "--yes");
      await whenResting();
      await jackdaw("start");
      await whenWatched();

      expect(Number(await pingTimeout())).toBe(4);
      await onCluster("annotate", "ceph.rook.io/witness=false");
      await whenResting();
      await eventually("the timers are restored", async () =>
        expect(Number(await pingTimeout())).toBe(12),
      );
      await onCluster("annotate", "ceph.rook.io/witness-");
      await whenWatched();

      expect(await uids()).toEqual(before);
    },
    20 * minutes,
  );

  noActWhile("while the daemons restart with CPU limits", limitCpus);
  noActWhile("under these limits on overloaded cores", overloadCores, overloadMinutes + 30);
});
