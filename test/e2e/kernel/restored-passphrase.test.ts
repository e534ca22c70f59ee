// docs/recover/restored-etcd.md, "Encrypted OSDs".

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { callsForHelp, readStatus } from "../database/status.ts";
import { eventually } from "../support/eventually.ts";
import { kernelNode } from "../support/kernel-node.ts";
import {
  createKernelCluster,
  expectKeepsakes,
  readyWith,
  rebootOsds,
  slowly,
  writeKeepsakes,
} from "../support/kernel-osds.ts";
import { kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const template = (name: string) => ({
  metadata: { name },
  spec: { storageClassName: name, resources: { requests: { storage: "1Gi" } } },
});
const encryptedSet = {
  name: "locked",
  count: 1,
  encrypted: true,
  placement: kernelNode.placement.osd,
  volumeClaimTemplates: [template("data"), template("metadata")],
};

async function rotate(): Promise<void> {
  const from = "--from=cronjob/rook-ceph-osd-key-rotation-0";
  await eventually("the CronJob exists", () =>
    kubectl(["create", "-n", namespace, "job", "rotate", from]),
  );
  await kubectl(
    ["wait", "-n", namespace, "--for=condition=Complete", "--timeout=400s", "job/rotate"],
    { seconds: 420 },
  );
}

describe("an encrypted OSD on two PVCs, after a restore of etcd from before a rotation", () => {
  let reader: Reader;

  beforeAll(async () => {
    reader = await Reader.create();
    await testCluster.up(1);
    const disks = await kernelNode.up("6G", "2G");
    await kernelNode.offerVolumes("data", disks.slice(0, 1));
    await kernelNode.offerVolumes("metadata", disks.slice(1));
    await createKernelCluster({
      storage: { storageClassDeviceSets: [encryptedSet] },
      security: { keyRotation: { enabled: true } },
    });
    await readyWith(1);
    await writeKeepsakes();
    await testCluster.saveEtcd();
    await rotate();
    await testCluster.restoreEtcd();
  }, 1_800_000);

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test("does not start in a new Pod, and the first advice is not to reboot its node", async () => {
    await kubectl(["delete", "-n", namespace, "pod", "-l", "app=rook-ceph-osd"]);

    const warns = async () => {
      const [first] = callsForHelp(await readStatus(reader));
      expect(JSON.stringify(first)).toContain("does not open OSD 0");
      expect(first?.remedy[0]?.text).toMatch(/^do not reboot its node/i);
    };
    await eventually("the status warns of a reboot", warns, { ...slowly, seconds: 400 });
  });

  test("starts after the commands of the page", async () => {
    await reader.follow("docs/recover/restored-etcd.md", "Encrypted OSDs", { "osd=1": "osd=0" });

    await readyWith(1);
    await expectKeepsakes();
  });

  test("gets a new passphrase in the next rotation, and survives a reboot", async () => {
    await rotate();
    await rebootOsds();

    await expectKeepsakes();
  });
});
