import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { deployToolbox, readCephCluster, toolbox } from "../support/ceph-cluster.ts";
import {
  installOperator,
  installSmallCluster,
  upWithCsiImages,
  whenSmallClusterIsReady,
} from "../support/csi-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { kernelNode } from "../support/kernel-node.ts";
import { kubectl } from "../support/kubectl.ts";
import { testCluster } from "../support/test-cluster.ts";
import { volumeWriter } from "../support/volume-writer.ts";

const slowly = { seconds: 480, everyMs: 5000 };
const taint = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
const blocklist = () => toolbox(["ceph", "osd", "blocklist", "ls"]);

beforeAll(async () => {
  const storage = await upWithCsiImages(1);
  await installOperator();
  await installSmallCluster(storage, { enableFencing: true });
  await whenSmallClusterIsReady();
  await deployToolbox();
  await volumeWriter.claim({ block: "ceph-block" });
  await volumeWriter.start();
  await volumeWriter.verify();
});

afterAll(() => testCluster.down());

test("the taint that the status names frees the volume of a dead node, and the driver fences the node", async () => {
  await testCluster.setLink(kernelNode.number, "down");
  const namesIt = async () =>
    expect(JSON.stringify((await readCephCluster()).status?.conditions)).toMatch(
      /default\/block.*out-of-service/,
    );
  await eventually("the status names the claim and the taint", namesIt, slowly);
  expect(await blocklist()).not.toContain(kernelNode.address);

  await kubectl(["taint", "node", kernelNode.name, taint]);

  await kubectl(["wait", "--for=delete", "volumeattachments", "--all", "--timeout=200s"], {
    seconds: 210,
  });
  expect(await blocklist()).toContain(kernelNode.address);

  await testCluster.setLink(kernelNode.number, "up");
  await kernelNode.reboot();
  await kubectl(["taint", "node", kernelNode.name, `${taint}-`]);
  // only csi-addons would lift the fence
  expect(await blocklist()).toContain(kernelNode.address);
  await toolbox(["ceph", "osd", "blocklist", "range", "rm", `${kernelNode.address}/32`]);
  await volumeWriter.start();
  await volumeWriter.verify();
});
