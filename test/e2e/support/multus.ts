import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { whenCrdsAreEstablished } from "./established.ts";
import { applyObjects } from "./kubectl.ts";
import { namespace } from "./operator.ts";
import { run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

const program = resolve(top, process.env["MULTUS"] ?? "build/multus", "multus");
const plugins = "/usr/lib/cni";

/** The first three bytes of the addresses in each network. No route leads to either. */
export const multusNetworks = { front: "198.18.128", back: "198.18.129" } as const;

const crd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "network-attachment-definitions.k8s.cni.cncf.io" },
  spec: {
    group: "k8s.cni.cncf.io",
    scope: "Namespaced",
    names: { kind: "NetworkAttachmentDefinition", plural: "network-attachment-definitions" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        },
      },
    ],
  },
};

/** Throws if the folder `MULTUS` lacks the program, and says what it must hold. */
export function requireMultus(): void {
  if (!existsSync(program))
    throw new Error(
      `${program} is missing: set MULTUS to a folder with the program multus, the thin plugin of a release of multus-cni`,
    );
}

/** A macvlan network on the node's interface, with addresses that no other node gives out. */
function macvlan(name: string, prefix: string, node: number): object {
  const range = {
    subnet: `${prefix}.0/24`,
    rangeStart: `${prefix}.${node * 50}`,
    rangeEnd: `${prefix}.${node * 50 + 49}`,
  };
  const ipam = { type: "host-local", ranges: [[range]] };
  return { cniVersion: "1.0.0", name, type: "macvlan", master: "eth0", mode: "bridge", ipam };
}

async function installOn(node: number): Promise<void> {
  const folder = join(testCluster.state, `node${node}`);
  const confDir = join(folder, "multus-networks");
  await mkdir(confDir);
  for (const [name, prefix] of Object.entries(multusNetworks))
    await writeFile(join(confDir, `${name}.conf`), JSON.stringify(macvlan(name, prefix, node)));

  // The plugins' folder is the machine's, so the node gets a copy of its own.
  const copy = `cp -a ${plugins} "$0" && cp "$1" "$0" && mount --bind "$0" ${plugins}`;
  await testCluster.exec(node, "sh", "-c", copy, join(folder, "cni-plugins"), program);

  // containerd takes the first file of its folder, and notices a new one.
  const bridge = await readFile(join(folder, "etc-cni/10-bridge.conflist"), "utf8");
  const config = {
    cniVersion: "1.0.0",
    name: "multus",
    type: "multus",
    kubeconfig: join(testCluster.state, "internal.kubeconfig"),
    binDir: plugins,
    confDir,
    delegates: [JSON.parse(bridge) as unknown],
  };
  await writeFile(join(folder, "etc-cni/00-multus.conf"), JSON.stringify(config));
}

/**
 * Installs Multus on the first `nodes` nodes, at most four, with the attachments `front` and `back`
 * in the operator's namespace. They have no `spec.config`, so each node reads its own file.
 */
export async function installMultus(nodes: number): Promise<void> {
  await applyObjects(crd, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await whenCrdsAreEstablished();
  const attachments = Object.keys(multusNetworks).map((name) => ({
    apiVersion: "k8s.cni.cncf.io/v1",
    kind: "NetworkAttachmentDefinition",
    metadata: { namespace, name },
  }));
  await applyObjects(...attachments);
  for (let node = 1; node <= nodes; node++) await installOn(node);
}

/** Gives the node with its own kernel an address in the network `front`, by way of its router. */
export async function connectKernelNodeToFront(): Promise<void> {
  const { front } = multusNetworks;
  const script = `ip address add ${front}.20/24 dev eth0
    iptables -t nat -A POSTROUTING -d ${front}.0/24 -j MASQUERADE`;
  await run("nsenter", ["--net=/run/netns/tc-kernel", "sh", "-ec", script]);
}
