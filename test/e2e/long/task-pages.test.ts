import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { commandBlocks } from "../../support/command-blocks.ts";
import {
  cephCluster,
  clusterName,
  deployToolbox,
  readCephCluster,
  toolbox,
} from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { commandsOf, filledIn, type Placeholders, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const second = "rook-ceph-second";
const timeout = 1_200_000;

/** The page has two Kubernetes clusters, and the test two namespaces, which stand for its sites. */
const sites = (a: string, b: string): Placeholders => ({
  "in site-a site-b": `in ${a} ${b}`,
  "kubectl --context $site apply -f manifests/examples/mirroring.yaml -f manifests/toolbox.yaml":
    'for file in examples/mirroring toolbox; do sed "s/namespace: rook-ceph$/namespace: $site/" manifests/$file.yaml | kubectl apply -f -; done',
  "--context $site -n rook-ceph": "-n $site",
  "--context site-a -n rook-ceph": `-n ${a}`,
  "--context site-b -n rook-ceph": `-n ${b}`,
});

/** A CephCluster of which two fit on one node. */
async function smallCluster(where: string, disks: readonly string[]) {
  const config = {
    osd_pool_default_size: "1",
    osd_pool_default_pg_num: "4",
    osd_pool_default_pg_autoscale_mode: "off",
  };
  const cluster = await cephCluster({ mons: 1, mgrs: 1, devices: { node1: disks }, config });
  const small = {
    dashboard: { enabled: false },
    crashCollector: { disable: true },
    dataDirHostPath: `/var/lib/${where}`,
  };
  return { ...cluster, spec: { ...cluster.spec, ...small } };
}

describe("the examples of the pages for tasks, in two CephClusters on one node", () => {
  let reader: Reader;

  /** Runs the blocks of these sections, and compares what they print with the page. */
  async function follow(
    page: string,
    sections: readonly string[],
    placeholders: Placeholders = {},
  ): Promise<void> {
    for (const section of sections) {
      const blocks = commandBlocks(page).filter((block) => block.section === section);
      expect(blocks).not.toEqual([]);
      for (const { commands, printed = "" } of blocks) {
        const output = await reader.do(filledIn(commands, placeholders));
        for (const part of printed.split(/…|\n/)) expect(output).toContain(part);
      }
    }
  }

  beforeAll(async () => {
    await testCluster.up(1);
    const disks = [await testCluster.addDisk(1), await testCluster.addDisk(1)];
    const { spec } = await smallCluster(second, [await testCluster.addDisk(1)]);
    await operator.deploy();
    reader = await Reader.create();
    await reader.write(
      "manifests/cluster.yaml",
      JSON.stringify(await smallCluster(namespace, disks)),
    );
    // the nodes reach no registry, and Ceph's image has curl
    await reader.edit("buckets/pod.yaml", "curlimages/curl:8.11.1", await testCluster.cephImage());
    await reader.do(`sed -i 's/size: 3/size: 1/' manifests/examples/*.yaml
      kubectl create namespace ${second}
      kubectl -n ${namespace} exec deploy/rook-ceph-operator -- rook rights ${second} | kubectl apply -f -`);
    await applyCeph(second, "CephCluster", clusterName, spec);
    await follow("docs/disks/add.md", ["Add a disk"]);
    await deployToolbox();
    await whenReady(second, "cephcluster", clusterName, 300);
  }, timeout);

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test(
    "a disk is replaced",
    async () => {
      const page = "docs/disks/replace.md";
      const [annotate = "", waitForSwap = "", scanNode = ""] = commandsOf(page, "Replace a disk");
      const [listDisks = ""] = commandsOf(page, "Verify the replacement");
      await reader.do(annotate + waitForSwap);
      const wipedDisk = async () => {
        const message = (await readCephCluster()).status?.message ?? "";
        const [, name] =
          /(\S+) is the wiped disk of OSD 1 of this or an earlier cluster; swap it/.exec(message) ??
          [];
        if (name === undefined) throw new Error(message);
        return name;
      };
      const old = await eventually("the disk can be swapped", wipedDisk, {
        seconds: 300,
        everyMs: 2000,
      });
      await reader.edit("cluster.yaml", `"${old}"`, `"${await testCluster.addDisk(1)}"`);
      await reader.do("kubectl apply -f manifests/cluster.yaml");
      const onNode1 = (commands: string) => reader.do(filledIn(commands, { node2: "node1" }));
      await onNode1(scanNode);

      await eventually(
        "the new OSD is up",
        async () => expect(await onNode1(listDisks)).toMatch(/^node1 +\S+ +1 .* up\b/m),
        { seconds: 600, everyMs: 5000 },
      );
      await whenReady(namespace, "cephcluster", clusterName, 300);
    },
    timeout,
  );

  test(
    "the daemons and a client get new keys",
    async () => {
      const keys = () =>
        Promise.all(
          ["osd.0", "client.glance"].map((user) => toolbox(["ceph", "auth", "get-key", user])),
        );
      await reader.do("kubectl apply -f manifests/examples/client.yaml");
      await whenReady(namespace, "cephclient", "glance");
      const before = await keys();

      await follow("docs/operate/keys.md", [
        "Replace the keys of daemons",
        "Replace the key of a CephClient",
      ]);

      // the kubelet takes its time with the admin's new key
      await reader.do(`kubectl -n ${namespace} delete pod -l app=rook-ceph-tools`);
      const after = await eventually("the toolbox has the admin's new key", keys);
      expect(after.filter((key) => before.includes(key))).toEqual([]);
    },
    timeout,
  );

  test(
    "an image is mirrored, and fails over and back",
    async () => {
      const page = "docs/sites/mirroring.md";
      const setUp = ["Create the pool in both clusters", "Exchange the tokens", "Mirror an image"];
      await follow(page, [...setUp, "Fail over"], sites(namespace, second));

      await follow(page, ["Fail over"], sites(second, namespace));

      // Ceph promotes an old image without an error, and only the other site tells
      const status = [
        "exec",
        "-n",
        second,
        "deploy/rook-ceph-tools",
        "--",
        "rbd",
        "mirror",
        "image",
        "status",
        "mirrored/disk",
      ];
      const follows = async () =>
        expect(await kubectl(status)).toMatch(/^ {2}state: +up\+replaying/m);
      await eventually("the second site follows again", follows, { seconds: 180, everyMs: 5000 });

      await follow(page, ["Status"], sites(namespace, second));
      await follow(page, ["Remove the example"], sites(second, namespace));
    },
    timeout,
  );

  test(
    "a client writes to an NFS export",
    async () => {
      await reader.do("kubectl apply -f manifests/pools-test.yaml");
      await whenReady(namespace, "cephfilesystem", "myfs", 300);
      await follow("docs/volumes/nfs.md", ["Start a server", "Export a directory"]);

      // the nodes' kernel has no NFS, and Ceph's image has libnfs
      const [client = ""] = commandsOf("docs/volumes/nfs.md", "Access the export without a mount");
      expect(await toolbox(["sh", "-ec", client], { seconds: 120 })).toBe(
        "copied 16 bytes\nhello from Ceph\n",
      );
      await follow("docs/volumes/nfs.md", ["Remove the export and the server"]);
    },
    timeout,
  );

  test(
    "a Pod stores an object in a bucket",
    async () => {
      await follow("docs/s3/store.md", ["Create a store", "Connect an application"]);
      await follow("docs/s3/buckets.md", [
        "Create a bucket claim",
        "Use the bucket from a Pod",
        "Change a bucket claim",
      ]);
      await follow("docs/s3/users.md", ["Create a user", "Create an account"]);

      const [, remove = ""] = commandsOf("docs/s3/buckets.md", "Delete a bucket claim");
      expect(await reader.do(remove)).toContain('"photos" deleted');
      await follow("docs/s3/buckets.md", [
        "Within the hour after a deletion",
        "Purge a bucket immediately",
      ]);
      await follow("docs/s3/store.md", ["Delete a store"]);
    },
    timeout,
  );

  test(
    "an object arrives in the second zone",
    async () => {
      await reader.do(
        "kubectl -n default delete rolebinding rook-ceph-object-bucket --ignore-not-found",
      );

      const setUp = ["The master zone", "The second zone"];
      await follow("docs/sites/multisite.md", [
        ...setUp,
        "Write in one zone, and read in the other",
        "See how far a zone is behind",
      ]);
    },
    timeout,
  );
});
