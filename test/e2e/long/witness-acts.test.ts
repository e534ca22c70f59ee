// What the mons' witnesses do about a silent node, and that no data suffers if the node lives.
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ceph, toolbox } from "../support/ceph-cluster.ts";
import { eventually, rest } from "../support/eventually.ts";
import { fuseClient } from "../support/fuse-client.ts";
import { kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import readAgain from "../support/read-again.py";
import { testCluster } from "../support/test-cluster.ts";
import {
  activateOn,
  createWitnessedCluster,
  cutOff,
  daemonOn,
  endure,
  idOf,
  inEachMon,
  moveTo,
  networks,
  nodeOf,
  nodes,
  podsOf,
  powerOn,
  slowly,
  whenWatched,
} from "../support/witnessed-cluster.ts";

const minutes = 60_000;
/** Ceph's own grace for an OSD. */
const graceSeconds = 20;

const readQuorum = () =>
  ceph<{ quorum_leader_name: string; quorum_names: string[] }>("quorum_status");

async function nodeOfLeader(): Promise<number> {
  const leader = (await readQuorum()).quorum_leader_name;
  return nodeOf((await podsOf("rook-ceph-mon")).find((pod) => idOf(pod) === leader));
}

const otherThan = (...taken: number[]) => nodes.find((node) => !taken.includes(node)) ?? 0;

/** What the witnesses do about a node that has a mon, an OSD, the active mgr and the active MDS. */
const actsAbout = async (node: number) => [
  `called an election without ${await daemonOn(node, "mon")}`,
  `marked down ${await daemonOn(node, "osd")}`,
  `failed ${await daemonOn(node, "mgr")}`,
  `failed ${await daemonOn(node, "mds")}`,
];

/** An object that has the text `old`, and whose primary is the OSD of this node. */
async function objectOn(node: number): Promise<string> {
  const osd = await daemonOn(node, "osd");
  for (let number = 0; ; number++) {
    const name = `watched-${number}`;
    const { acting_primary } = await ceph<{ acting_primary: number }>("osd", "map", "blocks", name);
    if (`osd.${acting_primary}` !== osd) continue;
    await toolbox(["rados", "-p", "blocks", "put", name, "-"], { input: "old" });
    return name;
  }
}

describe.each(networks)("with mons $title", ({ isHost }) => {
  beforeAll(() => createWitnessedCluster(isHost, "sid"), 20 * minutes);
  afterAll(() => testCluster.down());

  async function expectQuickFailover(title: string, victim: number, clients: number) {
    await moveTo(clients, "rook-ceph-tools");
    await moveTo(clients, "rook-direct-mount");
    await moveTo(victim, "rook-ceph-operator");
    await activateOn(victim);
    const expected = await actsAbout(victim);

    const { acts, pauses } = await endure(title, async () => {
      await testCluster.setPower(victim, "off");
      await rest(30_000);
      await powerOn(victim, isHost);
    });

    expect(acts).toEqual(expected);
    expect(pauses.objects).toBeLessThan(graceSeconds);
  }

  test(
    "the leader's node loses power, with the operator: the others go on before Ceph's timers end",
    async () => {
      const victim = await nodeOfLeader();
      await expectQuickFailover("the leader's power", victim, otherThan(victim));
    },
    20 * minutes,
  );

  test(
    "a witness that is killed during its election leaves no short timeout",
    async () => {
      await whenWatched();
      const asok = "ceph daemon /run/ceph/ceph-mon.$MON_ID.asok";
      const killWitness = `
        for process in /proc/[0-9]*; do
          [ "$(<$process/comm)" != python3 ] || ! grep -qaz ^$WITNESS_REST$ $process/cmdline || kill -9 \${process#/proc/}
        done 2>/dev/null`;

      await inEachMon(`${asok} config set mon_election_timeout 1; ${killWitness}; true`);

      await eventually("the mons have the usual timeout", async () => {
        const answers = await inEachMon(`${asok} config get mon_election_timeout`);
        expect(answers.map((each) => JSON.parse(each))).toEqual(
          nodes.map(() => ({ mon_election_timeout: "5.000000" })),
        );
      });
      await whenWatched();
    },
    10 * minutes,
  );

  test(
    "a node is cut off for 75 s: its reader gets no old data, and its CephFS client survives",
    async () => {
      const victim = otherThan(await nodeOfLeader());
      await moveTo(otherThan(victim), "rook-ceph-tools");
      await moveTo(otherThan(victim), "rook-ceph-operator");
      await moveTo(victim, "rook-direct-mount");
      await activateOn(victim);
      await whenWatched();
      const expected = await actsAbout(victim);
      const object = await objectOn(victim);
      const reader = `echo ${Buffer.from(readAgain).toString("base64")} | base64 -d >/tmp/read-again.py`;
      await fuseClient.run(`${reader}
        nohup python3 /tmp/read-again.py blocks ${object} >/tmp/reads 2>&1 </dev/null &`);
      await eventually("the reader reads", () => fuseClient.run("grep -q old /tmp/reads"));
      const write = `sleep 2; printf new | rados -p blocks put ${object} -; echo $EPOCHREALTIME`;
      let writtenAt = 0;

      const { acts } = await endure("a cut of 75 s", async () => {
        const [, time] = await Promise.all([cutOff([victim], 75), toolbox(["bash", "-c", write])]);
        writtenAt = Number(time);
      });

      expect(acts).toEqual(expected);
      await eventually("the reader has the new text", () => fuseClient.run("grep new /tmp/reads"));
      const oldReads = await fuseClient.run("grep ' old$' /tmp/reads | cut -d' ' -f1");
      const lastOldRead = Math.max(...oldReads.trim().split("\n").map(Number));
      process.stdout.write(
        `the last old read began ${writtenAt - lastOldRead} s before the write\n`,
      );
      expect(lastOldRead).toBeLessThan(writtenAt);
    },
    20 * minutes,
  );

  test(
    "a node is cut off for 10 s twice: its OSD is marked down only once",
    async () => {
      const victim = await nodeOfLeader();
      await moveTo(otherThan(victim), "rook-ceph-tools");
      await moveTo(otherThan(victim), "rook-direct-mount");
      const markdown = `marked down ${await daemonOn(victim, "osd")}`;

      const first = await endure("a cut of 10 s", () => cutOff([victim], 10));
      const second = await endure("another cut of 10 s", () => cutOff([victim], 10));

      expect(first.acts).toContain(markdown);
      expect(second.acts).not.toContain(markdown);
    },
    20 * minutes,
  );

  test(
    "after a change of the mons' ranks, another mon's node loses power",
    async () => {
      const leader = (await readQuorum()).quorum_leader_name;
      const deployment = `deploy/rook-ceph-mon-${leader}`;
      const request = `mon.rook.io/replace=yes-really-replace-mon-${leader}`;
      await kubectl(["annotate", "-n", namespace, deployment, request]);
      const isReplaced = async () => {
        const pods = await podsOf("rook-ceph-mon");
        expect(pods.map(idOf)).not.toContain(leader);
        expect((await readQuorum()).quorum_names.sort()).toEqual(pods.map(idOf).sort());
        expect(pods).toHaveLength(3);
      };
      await eventually("the leader is replaced", isReplaced, slowly);

      const clients = await nodeOfLeader();
      const victim = otherThan(clients);
      // an earlier test may have marked this OSD down
      const osd = (await podsOf("rook-ceph-osd")).find((pod) => nodeOf(pod) === victim);
      await kubectl(["delete", "pod", "-n", namespace, osd?.metadata.name ?? ""]);
      await expectQuickFailover("another mon's power", victim, clients);
    },
    30 * minutes,
  );
});
