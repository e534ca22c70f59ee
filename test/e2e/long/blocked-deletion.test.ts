// One installation of `jackdaw manifests`, from the user's mistakes to the uninstall. A client keeps
// a file system mounted during the mistakes.

import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Pod, Service } from "../../../src/library/kube/index.ts";
import { clusterName, readCephCluster, waitForReady } from "../support/ceph-cluster.ts";
import {
  applyAll,
  checksums,
  nodes,
  recover,
  waitForStorage,
  whenAllIsReady,
  writeData,
} from "../support/disasters.ts";
import { whenCrdsAreEstablished } from "../support/established.ts";
import { eventually } from "../support/eventually.ts";
import { fuseClient } from "../support/fuse-client.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { commandsOf, filledIn, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const timeoutMs = 600_000;
const manifests = "jackdaw manifests --no-csi --image jackdaw/operator:dev";
const policies = "validatingadmissionpolicies,validatingadmissionpolicybindings";
const withDaemons = [
  `cephcluster/${clusterName}`,
  "cephfilesystem/filesystem",
  "cephobjectstore/objectstore",
];

let reader: Reader;
let written: string[];
const disks: string[] = [];

async function install(): Promise<void> {
  await reader.do(`${manifests} | kubectl apply --server-side -f -`);
  await whenCrdsAreEstablished();
  await operator.available();
}

async function uidsOfDaemons(): Promise<(string | undefined)[]> {
  const apps = ["mon", "mgr", "osd", "mds", "rgw"].map((type) => `rook-ceph-${type}`);
  const pods = await listObjects<Pod>(namespace, "pods", `app in (${apps.join(",")})`);
  return pods
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .map(({ metadata }) => metadata.uid);
}

async function addressesOfMons(): Promise<(string | undefined)[]> {
  const services = await listObjects<Service>(namespace, "services", "app=rook-ceph-mon");
  return services.map(({ spec }) => spec?.clusterIP);
}

/** Writes through the mount that is older than all mistakes. */
const writeToMount = (seconds = 30) =>
  fuseClient.run("date >>/used/log; sync /used/log; touch /used/$RANDOM; sync /used", seconds);

const deleteInForeground = (...objects: string[]) =>
  kubectl(["delete", "-n", namespace, "--cascade=foreground", "--wait=false", ...objects]);

beforeAll(async () => {
  reader = await Reader.create();
  await testCluster.up(nodes.length);
  for (const node of nodes) disks.push(await testCluster.addDisk(node));
  await testCluster.loadImage(testCluster.operatorImage);
  await install();
  await applyAll(disks);
  await whenAllIsReady();
  await writeData();
  written = await checksums();
  await fuseClient.mount("filesystem", "/used");
}, timeoutMs);

afterAll(async () => {
  try {
    await reader.leave();
  } finally {
    await testCluster.down();
  }
});

test("the policy refuses a deletion in the foreground, and no daemon stops", async () => {
  const before = await uidsOfDaemons();

  for (const object of withDaemons)
    await expect(deleteInForeground(object)).rejects.toThrow("would stop the daemons of Ceph");

  await writeToMount();
  expect(await uidsOfDaemons()).toEqual(before);
});

test(
  "a second kubectl delete of the installation is refused like the first, and an OSD can restart",
  async () => {
    for (let run = 0; run < 2; run += 1)
      await expect(
        reader.do(`${manifests} | kubectl delete --ignore-not-found -f -; sleep 2`),
      ).rejects.toThrow(`needs ${namespace},`);

    await kubectl(["delete", "-n", namespace, "pod", "-l", "ceph-osd-id=0"], { seconds: 90 });
    const isReady = ["--for=condition=Ready", "--timeout=90s"];
    await kubectl(["wait", "-n", namespace, "pod", "-l", "ceph-osd-id=0", ...isReady], {
      seconds: 100,
    });
    await writeToMount();
    expect((await readCephCluster()).metadata.deletionTimestamp).toBeUndefined();
    await install();
  },
  timeoutMs,
);

test(
  "without the policy, the daemons return after a deletion in the foreground, and its cancellation restarts none",
  async () => {
    await waitForStorage();
    const addresses = await addressesOfMons();
    const previous = await uidsOfDaemons();
    await kubectl(["delete", policies, "--all"]);

    await eventually("the API server has dropped the policy", () =>
      deleteInForeground(...withDaemons),
    );
    const deletedAt = Date.now();
    await eventually("Kubernetes has deleted daemons", async () =>
      expect(await uidsOfDaemons()).not.toEqual(expect.arrayContaining(previous)),
    );
    await eventually(
      "each daemon has a ready Pod",
      async () => {
        expect(await uidsOfDaemons()).toHaveLength(previous.length);
        const selector = "ceph_daemon_type in (mon,mgr,osd,mds,rgw)";
        const isReady = ["--for=condition=Ready", "--timeout=0"];
        await kubectl(["wait", "-n", namespace, "pod", "-l", selector, ...isReady]);
      },
      { seconds: 240 },
    );
    const backAt = Date.now();
    await writeToMount(200);
    const secondsUntil = (time: number) => Math.round((time - deletedAt) / 1000);
    process.stderr.write(
      `daemons ready after ${secondsUntil(backAt)} s, mount written after ${secondsUntil(Date.now())} s\n`,
    );

    expect(await addressesOfMons()).toEqual(addresses);
    expect(await checksums()).toEqual(written);
    const restarted = await uidsOfDaemons();
    expect(await recover(["--yes"])).toMatchObject({ code: 0 });
    await waitForStorage();
    await writeToMount();
    expect((await readCephCluster()).metadata.deletionTimestamp).toBeUndefined();
    expect(await uidsOfDaemons()).toEqual(restarted);
  },
  timeoutMs,
);

test(
  "the documented uninstall leaves nothing behind, and a new installation uses the disks",
  async () => {
    const page = "docs/operate/uninstall.md";
    const [removeOperator = ""] = commandsOf(page, "If you installed with kubectl or Kustomize");
    const kinds = `${policies},clusterroles,clusterrolebindings,crds,namespaces,csidrivers`;
    const namesOf = async (resources: string) =>
      (await kubectl(["get", resources, "-o", "name"]))
        .split("\n")
        .filter((name) => /ceph|bucket/.test(name));
    await fuseClient.unmount("/used");
    await install();
    await eventually("the policy has its copy", async () =>
      expect(await namesOf(policies)).toHaveLength(4),
    );

    await reader.follow(page, "Delete the Ceph cluster");
    await reader.do(
      filledIn(removeOperator, {
        "npx --no jackdaw manifests": "jackdaw manifests --no-csi",
        "REGISTRY/jackdaw": "jackdaw/operator",
      }),
    );

    await eventually("nothing is left", async () => expect(await namesOf(kinds)).toEqual([]));
    await install();
    await applyAll(disks);
    await waitForReady(300);
  },
  timeoutMs,
);
