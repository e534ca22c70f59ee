import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import { version } from "../../../src/operator/version.ts";
import type { CephAlone } from "../support/ceph-alone.ts";
import { Demo } from "../support/demo.ts";
import { startProxmox } from "../support/proxmox.ts";
import { commandsOf } from "../support/reader.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { UserFolder } from "../support/user-folder.ts";

// What users get is the installed package or the single program, and neither has the repository's
// node_modules. So these tests run commands from both, beside the demo and on a real Ceph's node.

let root: string;
let folder: UserFolder;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "jackdaw-packed-"));
  folder = await UserFolder.create(join(root, "user"));
  await folder.do(
    `(cd '${top}' && npm pack --pack-destination '${root}' && node tools/build.mjs --single)
     npm install ../jackdaw-${version}.tgz
     mkdir single && cp '${top}/build/single/jackdaw' single
     cp '${process.execPath}' node`,
    { seconds: 1100 },
  );
}, 1_200_000);
afterAll(() => rm(root, { recursive: true, force: true }));

const programs = {
  "the package": "./node node_modules/jackdaw/dist/main.mjs",
  "the single program": "single/jackdaw",
};

describe.each(Object.entries(programs))("beside its demo, %s", (_name, program) => {
  let demo: Demo;

  beforeAll(async () => {
    demo = Demo.by("env", folder.argsOf(`${program} demo --nodes 1 --upgrade no`));
    await demo.until("Ready after");
  });
  afterAll(() => demo.interrupt());

  test.each([
    // one node cannot hold three copies, so the exit code is not 0
    ["jackdaw status || true", "CephCluster rook-ceph"],
    ["jackdaw disks", "node1"],
    ["jackdaw volumes 2>&1", /volume/i],
    ["jackdaw plan", "The operator would change nothing."],
    ["jackdaw check -f node_modules/jackdaw/manifests/cluster.yaml; echo passed", "passed"],
    ["jackdaw manifests --image example.com/jackdaw:1", "kind: Deployment"],
    ["jackdaw crds", "kind: CustomResourceDefinition"],
    ["jackdaw rights storage", "kind: RoleBinding"],
    ["jackdaw completion bash", "complete "],
    ["jackdaw export-external --pools '*'", "name: rook-csi-rbd-node"],
    ["jackdaw report --log-lines 0; tar -tf jackdaw-*.tar.gz; rm jackdaw-*.tar.gz", "status"],
    [
      `jackdaw backup --new-key key | grep -o 'age1[a-z0-9]*' >public
       jackdaw backup --to $(head -1 public) --file saved; head -1 saved; rm key saved`,
      "age-encryption.org",
    ],
    ["jackdaw tools ceph osd tree", "host node1"],
    ["jackdaw recover volumes 2>&1", "No image or subvolume is missing a PersistentVolume."],
    ["jackdaw recover buckets --dry-run 2>&1", "The command has no bucket to give back."],
    ["jackdaw recover --dry-run 2>&1 || true", "jackdaw recover needs real nodes"],
    ["jackdaw shutdown --yes", "The nodes may go off now"],
    ["jackdaw start", "The shutdown has ended."],
  ])("runs %s", async (commands, printed) => {
    const shell = `export KUBECONFIG='${demo.kubeconfig}'; jackdaw() { ${program} "$@"; }`;

    expect(await folder.do(`${shell}\n${commands}`)).toMatch(printed);
  });
});

interface Printed {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
}

describe("on a node of Proxmox", () => {
  let provider: CephAlone;
  const onNode = (commands: string) =>
    provider.exec("bash", "-ec", `cd /tmp/user; PATH=$PWD/single:$PATH; ${commands}`);
  const groups = async () => JSON.parse(await onNode("ceph fs subvolumegroup ls cephfs"));
  const named =
    "--conf /etc/pve/ceph.conf --name east --pools kubernetes --filesystem cephfs --storage-classes";

  beforeAll(async () => {
    provider = await startProxmox();
    await run("cp", ["-a", folder.path, join(provider.root, "tmp")]);
  });
  afterAll(() => provider.stop());

  test("without a pool and a file system, the command creates no user and no group", async () => {
    await expect(onNode("jackdaw export-external --conf /etc/pve/ceph.conf")).rejects.toThrow(
      "give --pools, --filesystem, or both",
    );

    expect(await onNode("ceph auth ls")).not.toContain("client.csi-");
    expect(await groups()).toEqual([]);
  });

  test("the single program follows the page", async () => {
    const [onProvider = ""] = commandsOf("docs/sites/external.md", "Connect to Proxmox or cephadm");

    expect(await onNode(`exec 2>&1; ${onProvider}`)).toBe("");
    expect(await groups()).toEqual([{ name: "csi" }]);
    expect((await printed()).filter(({ kind }) => kind === "StorageClass")).toMatchObject([
      { metadata: { name: "rook-ceph-external-kubernetes" }, parameters: { pool: "kubernetes" } },
      {
        metadata: { name: "rook-ceph-external-cephfs" },
        parameters: { fsName: "cephfs", pool: "cephfs_data" },
      },
    ]);
  });

  async function printed(): Promise<Printed[]> {
    return parseAllDocuments(await onNode("cat external.yaml")).map((each) => each.toJS());
  }

  test("the printed keys create an image and a subvolume, and cannot reach the virtual machines", async () => {
    const objects = await printed();
    const as = (user: string, command: string) => {
      const { data = {} } = objects.find(({ metadata }) => metadata.name === user) ?? {};
      const login = `--id ${atob(data["userID"] ?? "")} --key ${atob(data["userKey"] ?? "")}`;
      return onNode(`${command} --keyring /dev/null ${login}`);
    };

    await as("rook-csi-rbd-provisioner", "rbd create kubernetes/one --size 4M");
    await as("rook-csi-cephfs-provisioner", "ceph fs subvolume create cephfs one --group_name csi");
    expect(await as("rook-csi-rbd-node", "rbd ls kubernetes")).toBe("one\n");
    await expect(as("rook-csi-rbd-node", "rbd ls vms")).rejects.toThrow("not permitted");
  });

  test("the package prints the same with librados alone", async () => {
    const command = `PATH=/nowhere ${programs["the package"]} export-external ${named}`;

    expect(await onNode(command)).toBe(await onNode("cat external.yaml"));
  });

  test("the package plans for the printed cluster with --ceph-transport librados", async () => {
    const jackdaw = programs["the package"];
    const inNetwork = [`--net=${provider.network}`, testCluster.hyperkube, "kubectl"];
    // The demo is the consumer's Kubernetes.
    const kubeconfig = await onNode(
      `${jackdaw} demo --nodes 1 --upgrade no >demo.log 2>&1 </dev/null &
       until grep -q 'Ready after' demo.log; do sleep 1; done
       grep -oP -m 1 'KUBECONFIG=\\K\\S+' demo.log | tr -d '\\n'`,
    );
    await run("nsenter", [...inNetwork, "apply", "--validate=false", "-f", "-"], {
      env: { KUBECONFIG: join(provider.root, kubeconfig) },
      input: await onNode("cat external.yaml"),
    });

    // The demo's operator cannot reach this Ceph, so there is a change to plan: exit code 2.
    const plan = await onNode(
      `${jackdaw} plan --kubeconfig ${kubeconfig} --watch-namespace rook-ceph-external \\
         --ceph-transport librados --details || [ $? = 2 ]`,
    );

    expect(plan).toContain("rook-ceph-external is Ready: Cluster connected successfully");
  });

  test("the package prints the same with the program ceph alone", async () => {
    const command = `rm -r node_modules/koffi; ${programs["the package"]} export-external ${named}`;

    expect(await onNode(command)).toBe(await onNode("cat external.yaml"));
  });

  test("without either, the command says what to install", async () => {
    await expect(onNode(`PATH=/nowhere single/jackdaw export-external ${named}`)).rejects.toThrow(
      "--conf needs the program ceph in PATH",
    );
  });
});
