import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Deployment, Pod, Secret } from "../../../src/library/kube/index.ts";
import type { AuthEntry } from "../../../src/operator/ceph/commands/auth.ts";
import { isServing } from "../../../src/operator/daemons/daemon-state.ts";
import { identityOf } from "../../../src/operator/daemons/identity.ts";
import { keyIdOf, recordIn } from "../../../src/operator/daemons/keys/key-record.ts";
import { keyIn } from "../../../src/operator/daemons/keys/key-rotation.ts";
import { cephCluster, clusterName, waitForReady } from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { killOperator } from "../support/faults.ts";
import { applyObjects, execInPod, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const minutes = 60_000;

async function requestGeneration(keyGeneration: number): Promise<void> {
  const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration };
  const patch = JSON.stringify({ spec: { security: { cephx: { daemon } } } });
  const cluster = `cephcluster/${clusterName}`;
  await kubectl(["patch", "-n", namespace, cluster, "--type=merge", "-p", patch]);
}

const readSecret = (name: string) => getObject<Secret>(namespace, "secret", name);
const readIdentity = async () => identityOf(await readSecret("rook-ceph-mon"));

/** Runs `ceph` as the admin with this key. A toolbox would get a new key only after a minute. */
function cephWithKey(key: string, ...command: string[]): Promise<string> {
  const script =
    'CEPH_ARGS= ceph --conf=/dev/null --connect-timeout=10 -m "$ROOK_CEPH_MON_HOST" -n client.admin --key="$0" --format=json "$@"';
  return execInPod(namespace, "deploy/rook-ceph-mon-a", ["bash", "-c", script, key, ...command]);
}

const daemons = [
  ["mgr.a", "rook-ceph-mgr-a"],
  ["mds.myfs-a", "rook-ceph-mds-myfs-a"],
] as const;

/** Waits until the mgr and the MDS run with this generation, and Ceph has only their Secrets' keys. */
async function waitForGeneration(generation: number): Promise<void> {
  const attempt = async () => {
    const identity = await readIdentity();
    expect([identity?.adminRecord, identity?.monRecord]).toMatchObject([
      { keyGeneration: generation },
      { keyGeneration: generation },
    ]);
    for (const [user, name] of daemons) {
      const deployment = await getObject<Deployment>(namespace, "deployment", name);
      expect([keyIdOf(deployment)?.generation, isServing(deployment)]).toEqual([generation, true]);
      const answer = await cephWithKey(identity?.adminKey ?? "", "auth", "get", user);
      const [entry] = JSON.parse(answer) as AuthEntry[];
      const inSecret = keyIn(await readSecret(`${name}-keyring`), user);
      expect([entry?.key, entry?.pending_key]).toEqual([inSecret, undefined]);
    }
  };
  await eventually(`all keys have generation ${generation}`, attempt, {
    seconds: 300,
    everyMs: 3000,
  });
  await waitForReady();
}

beforeAll(async () => {
  await testCluster.up(1);
  const devices = { node1: [await testCluster.addDisk(1)] };
  await operator.deploy();
  const cluster = await cephCluster({
    mons: 1,
    mgrs: 1,
    devices,
    config: { osd_pool_default_size: "1" },
  });
  const cephVersion = { image: await testCluster.cephImage("sid") };
  Object.assign(cluster.spec, {
    cephVersion,
    dashboard: { enabled: false },
    crashCollector: { disable: true },
  });
  const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };
  const spec = { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } };
  const filesystem = {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephFilesystem",
    metadata: { name: "myfs", namespace },
    spec,
  };
  await applyObjects(cluster, filesystem);
  await waitForReady(300);
  await kubectl(
    ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=180s", "cephfilesystem/myfs"],
    { seconds: 190 },
  );
}, 10 * minutes);

afterAll(() => testCluster.down());

test(
  "a mgr and an MDS that restart with their next keys read the mons' keys for tickets at once",
  async () => {
    await requestGeneration(2);
    const pods = await eventually(
      "the mgr and the MDS are ready with their next keys",
      async () => {
        const found = await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mgr,mds)");
        const states = found.map(({ metadata, status }) => [
          metadata.annotations?.["cephx-key-identifier"],
          status?.containerStatuses?.[0]?.ready,
        ]);
        expect(states).toEqual(
          Array.from({ length: 2 }, () => [expect.stringMatching(/\/2$/), true]),
        );
        return found;
      },
      { seconds: 300, everyMs: 3000 },
    );

    for (const { metadata, status } of pods) {
      const log = await kubectl(["logs", "-n", namespace, metadata.name ?? ""]);
      expect([metadata.name, status?.containerStatuses?.[0]?.restartCount]).toEqual([
        metadata.name,
        0,
      ]);
      expect(log).toContain("ceph version");
      expect(log).not.toContain("could not set rotating key");
    }
  },
  6 * minutes,
);

test(
  "a rotation ends although the operator is killed at each new key",
  async () => {
    await waitForGeneration(2);
    const records = [
      async () => (await readIdentity())?.adminRecord,
      ...daemons.map(
        ([, name]) =>
          async () =>
            recordIn(await readSecret(`${name}-keyring`)),
      ),
    ];

    await requestGeneration(3);
    for (const readRecord of records) {
      await eventually(
        "a Secret has its next key",
        async () => expect(await readRecord()).toMatchObject({ keyGeneration: 3 }),
        { seconds: 300, everyMs: 100 },
      );
      await killOperator();
    }

    await waitForGeneration(3);
    const pods = await listObjects<Pod>(namespace, "pods", "ceph_daemon_type in (mgr,mds)");
    expect(pods.map(({ status }) => status?.containerStatuses?.[0]?.restartCount)).toEqual([0, 0]);
  },
  15 * minutes,
);

test(
  "a rotation ends although a failed login commits an admin key that the Secret lacks",
  async () => {
    const key = (await readIdentity())?.adminKey ?? "";
    const wrongKey = (await readIdentity())?.monKey ?? "";
    await operator.scale(0);
    await requestGeneration(4);
    // the operator's first command, after which it is killed
    await cephWithKey(key, "auth", "get-or-create-pending", "client.admin");
    await expect(cephWithKey(wrongKey, "fsid")).rejects.toThrow();
    await eventually("Ceph refuses the Secret's key", () =>
      expect(cephWithKey(key, "fsid")).rejects.toThrow(/permission denied/i),
    );

    await operator.scale(1);

    await waitForGeneration(4);
  },
  8 * minutes,
);
