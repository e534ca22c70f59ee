// docs/operating.md, "Upgrade Ceph", and docs/keys.md.

import { expect } from "@jest/globals";
import { kernelNode } from "../../support/kernel-node.ts";
import { commandsOf, filledIn, type Reader } from "../../support/reader.ts";
import { testCluster } from "../../support/test-cluster.ts";
import { expectNothingLost, expectUneventful, observe } from "../chapter.ts";
import { installJackdaw, restartingAllDaemons, startNodes, startWitnesses } from "../cluster.ts";
import { images } from "../images.ts";
import { readStatus, whenAllIsWell } from "../status.ts";

const keys = "docs/keys.md";

/** Starts a cluster and its witnesses with Ceph 18. */
export async function startWithCeph18(reader: Reader): Promise<void> {
  const disks = await startNodes(3, [await images.ceph18()]);
  await installJackdaw(reader);
  const image = await testCluster.cephImage("trixie");
  await startWitnesses(reader, disks, { cephVersion: { image } });
}

/** Updates the cluster of `startWithCeph18`, and replaces the keys of its daemons and drivers. */
export async function updateCeph(reader: Reader): Promise<void> {
  const [, tag = ""] = (await testCluster.cephImage()).split(":");
  const [askForKeys = "", removeOldUsers = ""] = commandsOf(keys, "The CSI drivers");
  const mappedWith = () => kernelNode.run("cat /sys/bus/rbd/devices/*/config_info");
  expect(await mappedWith()).toContain("name=csi-rbd-node,");

  const update = await observe(reader, "update of Ceph", () =>
    restartingAllDaemons(() => reader.follow("docs/operating.md", "Upgrade Ceph", { NEWER: tag })),
  );
  expect((await readStatus(reader)).versions).toEqual([tag.slice(1)]);
  const rotation = await observe(reader, "rotation of the keys", async () => {
    await restartingAllDaemons(() => reader.follow(keys, "Replace the keys of daemons"));
    await reader.do(filledIn(askForKeys, { '"keyType":"aes256k",': "" }));
  });

  // this mounts the volumes again, as the page asks before the old users go
  await expectNothingLost();
  expect(await mappedWith()).toContain("name=csi-rbd-node.2,");
  await reader.do(removeOldUsers);
  await whenAllIsWell(reader);
  expectUneventful(update, rotation);
}
