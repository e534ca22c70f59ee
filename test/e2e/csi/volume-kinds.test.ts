import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { deployToolbox, toolbox } from "../support/ceph-cluster.ts";
import {
  installOperator,
  smallClusterValues,
  upWithCsiImages,
  whenSmallClusterIsReady,
} from "../support/csi-cluster.ts";
import { csiImages } from "../support/csi-images.ts";
import { chart, helm } from "../support/helm.ts";
import {
  type Guest,
  kernelNode,
  onEitherKernelNode,
  secondKernelNode,
} from "../support/kernel-node.ts";
import { applyObjects, execInPod, kubectl } from "../support/kubectl.ts";
import { Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const inPod = (pod: string, script: string) => execInPod("default", pod, ["sh", "-ec", script]);

let reader: Reader;

async function claim(name: string, storageClassName: string, mode: string): Promise<void> {
  const resources = { requests: { storage: "1Gi" } };
  const object = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: "default" },
    spec: { storageClassName, accessModes: [mode], resources },
  };
  await applyObjects(object);
}

/** Starts a Pod on a node, with the volume of a claim at /data. */
async function mount(name: string, claimName: string, node: Guest): Promise<void> {
  const container = {
    name: "shell",
    image: "busybox:1.37",
    command: ["sleep", "infinity"],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const spec = {
    ...node.scheduling,
    terminationGracePeriodSeconds: 1,
    containers: [container],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "default" }, spec };
  await applyObjects(pod);
  await kubectl(["wait", "--for=condition=Ready", `pod/${name}`, "--timeout=240s"], {
    seconds: 250,
  });
}

/** The RBD driver starts with the settings that the page would give it, and so never restarts. */
async function installCluster(storage: object): Promise<void> {
  const values = await smallClusterValues(storage, { nodePlugin: onEitherKernelNode });
  await helm(
    [
      "install",
      "rook-ceph-cluster",
      chart("rook-ceph-cluster"),
      "--values=-",
      "--set=csi.drivers.rbd.spec.encryption.configMapName.name=rook-ceph-csi-kms-config",
    ],
    { input: JSON.stringify({ ...values, cephObjectStores: [] }) },
  );
}

beforeAll(async () => {
  const storage = await upWithCsiImages(1);
  const addSecondNode = () =>
    secondKernelNode.up().then(() => secondKernelNode.load(csiImages.archivesOfNode));
  await Promise.all([addSecondNode(), installOperator()]);
  reader = await Reader.create();
  await installCluster(storage);
  await reader.edit("optional-classes/encrypted.yaml", "pool: images", "pool: ceph-blockpool");
  await reader.follow("docs/install.md", "Encrypted volumes");
  await whenSmallClusterIsReady();
  await deployToolbox();
});

afterAll(async () => {
  await testCluster.down();
  await reader.leave();
});

test("two nodes mount one CephFS volume at once, and lose none of the lines that both append", async () => {
  await claim("shared", "ceph-filesystem", "ReadWriteMany");
  await Promise.all([
    mount("first", "shared", kernelNode),
    mount("second", "shared", secondKernelNode),
  ]);
  const pods = ["first", "second"];

  // appends of two nodes are not atomic in CephFS, so a folder serves as their lock
  const append = (pod: string) =>
    inPod(
      pod,
      `for n in $(seq 20); do
         until mkdir /data/lock 2>/dev/null; do sleep 0.1; done
         echo ${pod} $n >>/data/log
         rmdir /data/lock
       done`,
    );
  await Promise.all(pods.map(append));

  const lines = pods.flatMap((pod) => Array.from({ length: 20 }, (_, n) => `${pod} ${n + 1}`));
  for (const pod of pods)
    expect((await inPod(pod, "cat /data/log")).trim().split("\n").sort()).toEqual(lines.sort());
});

test("an encrypted RBD volume has no plain text in Ceph, and opens on another node", async () => {
  await claim("secret", "rook-ceph-block-encrypted", "ReadWriteOnce");
  await mount("keeper", "secret", kernelNode);
  await inPod("keeper", "echo confidential words >/data/file; sync");
  expect(await inPod("keeper", "cat /proc/mounts")).toMatch(/^\/dev\/mapper\/luks\S+ \/data ext4/m);
  await kubectl(["delete", "pod", "keeper"]);

  await mount("heir", "secret", secondKernelNode);

  expect(await inPod("heir", "cat /data/file")).toBe("confidential words\n");
  const stored = await toolbox([
    "bash",
    "-ec",
    `rbd export --no-progress ceph-blockpool/$(rbd ls ceph-blockpool) /tmp/image
     head -c 4 /tmp/image; echo; grep -c confidential /tmp/image || true`,
  ]);
  expect(stored).toBe("LUKS\n0\n");
});
