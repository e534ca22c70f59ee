// The quick start on nodes like those of users. Linux 6.12 mounts the volumes, and kube-router
// enforces the NetworkPolicies of docs/operate/security.md on node1, which has all other Pods.
// The tests follow each other on one cluster.

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Status } from "../../../src/cli/diagnosis/decide.ts";
import type { Pod } from "../../../src/library/kube/index.ts";
import { keepDriversOnKernelNode } from "../support/csi-cluster.ts";
import { csiImages } from "../support/csi-images.ts";
import { eventually } from "../support/eventually.ts";
import { olderKernelNode as guest } from "../support/kernel-node.ts";
import { enforcePolicies, requireKubeRouter } from "../support/kube-router.ts";
import { execInPod, kubectl, listObjects } from "../support/kubectl.ts";
import {
  type Caller,
  callerIn,
  type Listener,
  listenersOf,
  reachedBy,
  startCaller,
} from "../support/open-ports.ts";
import { namespace } from "../support/operator.ts";
import { probeReport, verdictsOf } from "../support/probe.ts";
import { adaptManifests, followerOf, removeEverything } from "../support/quick-start.ts";
import { filledIn, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";
import type { UserFolder } from "../support/user-folder.ts";

const slowly = { seconds: 400, everyMs: 5000 };
const cluster = "cephcluster/my-cluster";
const nodeNetwork = "198.18.0.0/24";
const gateways = "-f manifests/examples/object-store.yaml -f manifests/examples/nfs.yaml";
const bucket = "-f manifests/buckets/class-and-claim.yaml";

const placeholders = {
  // the reader has the command without the package
  "npx --no ": "",
  // this Pod goes early, because its mounts would keep the first keys and the older protocol
  "delete -f manifests/quick-start/restored":
    "delete --ignore-not-found -f manifests/quick-start/restored",
};

let reader: Reader;
const folder: Pick<UserFolder, "do"> = {
  do: (commands, options) => reader.do(filledIn(commands, placeholders), options),
};
const follow = followerOf("docs/start/quick-start.md", () => folder);

const applyPolicies = (network: string) =>
  reader.follow("docs/operate/security.md", "Limit who reaches the ports", {
    "192.168.10.0/24": network,
  });

const patchCluster = (spec: object) =>
  kubectl(["patch", "-n", namespace, cluster, "--type=merge", "-p", JSON.stringify({ spec })]);

const waitFor = (condition: string, objects: string) =>
  reader.do(`kubectl -n ${namespace} wait --for=${condition} ${objects} --timeout=10m`);

async function probe(...flags: string[]) {
  const report = await probeReport(flags);
  const faults = report.problems.filter(({ severity }) => severity === "fault");
  return { report, faults: faults.map(({ code, nodes }) => [code, ...nodes].join(" ")).sort() };
}

beforeAll(async () => {
  reader = await Reader.create();
  requireKubeRouter();
  await testCluster.up(1);
  await enforcePolicies(1);
  const devices = [{ name: await testCluster.addDisk(1, "12G") }];
  const storage = { useAllNodes: false, useAllDevices: false, nodes: [{ name: "node1", devices }] };
  await adaptManifests(join(reader.folder, "manifests"), "cluster-test.yaml", storage);
  for (const tar of [testCluster.operatorImage, ...csiImages.archives])
    await testCluster.loadImage(tar);
  for (const name of [namespace, "monitoring"]) await kubectl(["create", "namespace", name]);
  await applyPolicies(nodeNetwork);
});

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

describe("the quick start", () => {
  async function startCeph(): Promise<void> {
    await follow("Install the operator");
    await keepDriversOnKernelNode();
    // the guest may join only after the operator has created the drivers' keys
    await reader.do(
      `echo '  security: { cephx: { csi: { keyType: aes } } }' >>manifests/cluster-test.yaml`,
    );
    await follow("Start Ceph", [0, 2]);
    await reader.do(
      `sed -i 's/size: 3/{ size: 1, requireSafeReplicaSize: false }/; s/instances: 2/instances: 1/' manifests/examples/object-store.yaml
       kubectl create rolebinding buckets --clusterrole=rook-ceph-object-bucket --serviceaccount=rook-ceph:rook-ceph-system
       kubectl apply ${gateways} ${bucket}`,
    );
  }

  async function startGuest(): Promise<void> {
    await guest.up();
    await guest.load(csiImages.archivesOfNode);
  }

  test("starts Ceph under the policies, while a node with Linux 6.12 joins", async () => {
    await Promise.all([startCeph(), startGuest()]);

    expect(await guest.run("uname -r")).toMatch(/^6\.12\./);
  });

  test("writes a file through the kernel's RBD and CephFS, and reads it from a second Pod", async () => {
    for (const section of ["Create PVCs", "Write a file", "Read the file from a second Pod"])
      await follow(section);

    const mounts = await execInPod("default", "reader", ["cat", "/proc/mounts"]);
    expect(mounts).toMatch(/^\/dev\/rbd\d+ \/block ext4 /m);
    expect(mounts).toMatch(/ \/shared ceph /);
  });

  test("passes the probe, with both kinds of volumes and a bucket", async () => {
    await waitFor("condition=Ready", gateways);

    const { report, faults } = await probe();

    // node1 has the machine's kernel, which cannot mount, and neither of the two drivers
    expect(faults).toEqual([
      "DriverNotOnNode node1",
      "DriverNotOnNode node1",
      "KernelModuleMissing node1",
    ]);
    const reachesCeph = { network: "ok", ports: "ok" };
    expect(verdictsOf(report, "node1")).toMatchObject(reachesCeph);
    expect(verdictsOf(report, guest.name)).toMatchObject({
      ...reachesCeph,
      kernel: "ok",
      mount: "ok",
    });
    for (const name of ["rook-ceph-block", "rook-cephfs", "ceph-bucket"])
      expect(verdictsOf(report, name)).toMatchObject({
        claim: "ok",
        write: "ok",
        read: "ok",
        delete: "ok",
      });
  });

  test("restores the files from snapshots", async () => {
    await followerOf("docs/volumes/snapshots.md", () => folder)("Enable snapshots", [0]);
    await follow("Take a snapshot");

    expect(await execInPod("default", "restored", ["cat", "/proc/mounts"])).toMatch(
      / \/shared ceph /,
    );
    await kubectl(["delete", "pod", "restored"]);
  });
});

describe("the policies", () => {
  const open = ["rgw 8080", "csi-operator 8081"];
  const storage = ["mon 3300", "mon 6789", "mgr 6800+", "osd 6800+", "mds 6800+", "nfs 2049"];
  const metrics = ["mgr 9283", "operator 8080"];
  const all = [...open, ...storage, ...metrics];
  const stranger = callerIn("default", "stranger");
  const scraper = callerIn("monitoring", "scraper");
  let listeners: Listener[];

  beforeAll(async () => {
    await Promise.all([
      startCaller("default", "stranger"),
      startCaller("default", "far-stranger", guest.scheduling),
      startCaller("monitoring", "scraper"),
      startCaller(namespace, "neighbor"),
    ]);
    listeners = await listenersOf("mon", "mgr", "osd", "mds", "rgw", "nfs", "operator");
    // the image of ceph-csi-operator has no program that lists its ports
    const [csiOperator] = await listObjects<Pod>(namespace, "pods", "control-plane");
    listeners.push({
      name: "csi-operator 8081",
      host: csiOperator?.status?.podIP ?? "",
      port: 8081,
    });
  });

  afterAll(async () => {
    await applyPolicies(nodeNetwork);
    await reader.do(`kubectl delete ${bucket}; kubectl delete --wait=false ${gateways}`);
  });

  test.each<[string, Caller, string[]]>([
    ["a stranger's Pod on the same node", stranger, open],
    ["a stranger's Pod on another node", callerIn("default", "far-stranger"), open],
    ["a Pod in monitoring", scraper, [...open, ...metrics]],
    ["another node", (script) => guest.run(script), [...open, ...storage]],
    ["the daemons' own node", (script) => testCluster.exec(1, "bash", "-c", script), all],
    ["a Pod in rook-ceph", callerIn(namespace, "neighbor"), all],
  ])("let %s reach exactly what the page says", async (_, caller, expected) => {
    expect(await reachedBy(caller, listeners)).toEqual(expected.toSorted());
  });

  test("hold behind Services: monitoring gets the metrics, and a stranger only S3", async () => {
    const get = (service: string) => `curl -sSf --connect-timeout 5 http://rook-ceph-${service}`;
    const scrape = get(`mgr.${namespace}.svc:9283/metrics`);

    expect(await scraper(scrape)).toMatch(/^ceph_osd_up\{.*\} 1/m);
    await expect(stranger(scrape)).rejects.toThrow(/curl: \((7|28)\)/);
    expect(await stranger(get(`rgw-my-store.${namespace}.svc`))).toContain("ListAllMyBuckets");
  });

  test("with a wrong network shut out a node, which the probe finds", async () => {
    await applyPolicies("198.18.1.0/24");

    const { report, faults } = await probe("--no-volumes", `--node=${guest.name}`);

    expect(faults).toEqual([expect.stringMatching(/^PortBlocked .*kernel-node/)]);
    expect(JSON.stringify(report.problems)).toMatch(/rook-ceph-daemons.* may shut out the nodes/);
  });

  test("are all that stops a stranger", async () => {
    await reader.do("kubectl delete -f manifests/examples/network-policies.yaml");

    await eventually(
      "all ports are open",
      async () => expect(await reachedBy(stranger, listeners)).toEqual(all.toSorted()),
      { seconds: 20 },
    );
  });
});

describe("Linux 6.12", () => {
  /** Writes a word to both volumes, and expects that Ceph returns it after the earlier ones. */
  async function expectToAppend(word: string, expected: string): Promise<void> {
    const script = `for file in /block/words /shared/words; do echo ${word} >>$file; sync $file; done`;
    await execInPod("default", "reader", ["sh", "-ec", script], { seconds: 300 });
    await guest.run("echo 1 >/proc/sys/vm/drop_caches");
    for (const file of ["/block/words", "/shared/words"])
      expect(await execInPod("default", "reader", ["cat", file])).toBe(expected);
  }

  /** Gives the drivers new keys, and replaces the Pod by one that must mount with them. */
  async function mountWithNewKeys(keyGeneration: number, keyType: string): Promise<void> {
    const csi = { keyRotationPolicy: "KeyGeneration", keyGeneration, keyType };
    await patchCluster({ security: { cephx: { csi } } });
    await kubectl(["delete", "pod", "reader"]);
    const isDetached = async () =>
      expect(await kubectl(["get", "volumeattachments", "-o", "name"])).toBe("");
    await eventually("the volumes are detached", isDetached, slowly);
    await waitFor(`jsonpath={.status.cephx.csi.keyGeneration}=${keyGeneration}`, cluster);
    await reader.do("kubectl apply -f manifests/quick-start/reader.yaml");
  }

  /** Waits until all daemons have restarted with new keys, and Ceph issues tickets of that type. */
  async function rotateDaemons(keyGeneration: number, keyType: string, more = {}): Promise<void> {
    const lastToRestart = await kubectl([
      "get",
      "-n",
      namespace,
      "pods",
      "-l",
      "app=rook-ceph-mds",
      "-o",
      "name",
    ]);
    const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration, keyType };
    await patchCluster({ ...more, security: { cephx: { daemon } } });
    await waitFor(`jsonpath={.status.cephx.osd.keyGeneration}=${keyGeneration}`, cluster);
    await waitFor("delete", lastToRestart.replaceAll("\n", " "));
    const dump = ["ceph", `--conf=/var/lib/rook/${namespace}/${namespace}.config`, "mon", "dump"];
    const hasNewTickets = async () =>
      expect(await execInPod(namespace, "deploy/rook-ceph-operator", dump)).toContain(
        `auth_service_cipher ${keyType}\n`,
      );
    await eventually("the tickets have the new type", hasNewTickets, slowly);
    await waitFor("condition=Ready", "cephcluster,cephfilesystem --all");
  }

  // A new cluster has aes256k from its start, and one that was updated still has aes.
  test("keeps its mounts while the daemons get encryption, and keys and tickets of aes", async () => {
    await rotateDaemons(2, "aes", { network: { connections: { encryption: { enabled: true } } } });

    await expectToAppend("one", "one\n");
  });

  test("keeps its mounts while the daemons get keys and tickets of aes256k", async () => {
    await rotateDaemons(3, "aes256k");

    await expectToAppend("two", "one\ntwo\n");
  });

  test("refuses the drivers' keys of aes256k, and the status names the kernel and the remedy", async () => {
    await mountWithNewKeys(2, "aes256k");

    const areRefused = async () => {
      const events = await kubectl([
        "get",
        "events",
        "--field-selector=reason=FailedMount",
        "-o",
        "json",
      ]);
      expect(events).toContain("failed to add secret 'client.csi-rbd-node.2' to kernel");
      expect(events).toContain("adding ceph secret key to kernel failed");
    };
    await eventually("both mounts have failed", areRefused, slowly);
    const namesKernel = async () => {
      const printed = await reader.do("jackdaw status -o json || test $? -gt 1");
      const { problems } = JSON.parse(printed) as Status;
      const found = problems.filter(({ code }) => code === "KernelTooOld");
      expect(JSON.stringify(found)).toContain("set security.cephx.csi.keyType to aes");
    };
    await eventually("the status names the kernel", namesKernel, slowly);
  });

  test("mounts with new keys of aes, over encrypted connections", async () => {
    await mountWithNewKeys(3, "aes");
    await reader.do("kubectl wait --for=condition=Ready pod/reader --timeout=5m");

    await expectToAppend("three", "one\ntwo\nthree\n");
    const image = await guest.run("cat /sys/bus/rbd/devices/*/config_info");
    expect(image).toMatch(/name=csi-rbd-node\.3,.*ms_mode=secure/);
    const subvolume = await guest.run("grep ' ceph ' /proc/mounts");
    expect(subvolume).toMatch(/name=csi-cephfs-node\.3,.*ms_mode=secure/);
  });
});

test("the quick start removes everything, under the policies", async () => {
  await removeEverything(folder);

  expect(await kubectl(["get", "crd,persistentvolume", "-o", "name"])).not.toMatch(/ceph|pvc-/);
  expect(await guest.run("cat /proc/mounts")).not.toMatch(/rbd\d| ceph /);
});
