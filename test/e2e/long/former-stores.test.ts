// The Job that removes the store of a former mon, under a real kubelet. The operator starts it only
// after a day, so this test creates it.

import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Job } from "../../../src/library/kube/index.ts";
import { storeRemovalJob } from "../../../src/operator/cluster/mon/former-stores/build.ts";
import { buildContexts } from "../../builders/build-contexts.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const timeoutMs = 400_000;
const context = buildContexts.plain;

/** Mon a has left this cluster, mon b is another cluster's, and mon c is a member. */
const createStores = `
ceph-authtool --create-keyring /tmp/keyring --gen-key -n mon. --cap mon 'allow *'
for mon in a:$0 b:$(cat /proc/sys/kernel/random/uuid) c:$0; do
  data=/data-dir/mon-\${mon%:*}/data
  mkdir -p $data
  monmaptool --create --clobber --fsid \${mon#*:} --add \${mon%:*} 127.0.0.1 /tmp/map
  ceph-mon --mkfs -i \${mon%:*} --mon-data $data --monmap /tmp/map --keyring /tmp/keyring
  chown -R ceph:ceph $data
  chmod 700 $data
done`;

/** Runs the Job without its owner, and with another command if one is given. */
async function runJob(name: string, command?: string[]): Promise<void> {
  const place = { hostname: "node1", image: await testCluster.cephImage() };
  const wanted = { fsid: context.fsid, mons: ["a", "b"], validUntil: Date.now() / 1000 + 120 };
  const job: Job = { ...storeRemovalJob(context, place, wanted), metadata: { namespace, name } };
  const [container] = job.spec?.template.spec?.containers ?? [];
  if (container !== undefined && command !== undefined) container.command = command;
  await applyObjects(job);
  const until = ["--for=condition=Complete", "--timeout=120s"];
  await kubectl(["wait", "-n", namespace, `job/${name}`, ...until], { seconds: 130 });
}

beforeAll(async () => {
  await testCluster.up(1);
  await operator.deploy();
}, timeoutMs);

afterAll(() => testCluster.down());

test(
  "without privileges, the Job removes only the store of this cluster's former mon",
  async () => {
    await runJob("create", ["bash", "-ec", createStores, context.fsid]);

    await runJob("remove");

    const left = await testCluster.exec(1, "ls", context.spec.dataDirHostPath);
    expect(left.trim().split("\n")).toEqual(["mon-b", "mon-c"]);
  },
  timeoutMs,
);
