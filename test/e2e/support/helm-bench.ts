import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import { eventually } from "./eventually.ts";
import { type HelmVersion, helm } from "./helm.ts";
import { namespace } from "./operator.ts";
import { run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

/** One version of Helm with a real API server of its own, without nodes and controllers. */
export interface HelmBench {
  readonly kubeconfig: string;
  /** Runs Helm with a file of values, if there are any. */
  readonly helm: (args: readonly string[], values?: object) => Promise<string>;
  /** Runs kubectl in the operator's namespace. */
  readonly kubectl: (args: readonly string[], input?: object) => Promise<string>;
  /** Runs commands in the repository's folder, with kubectl; the first one that fails ends them. */
  readonly shell: (commands: string) => Promise<string>;
  /** The objects of these resources, by name. */
  readonly list: <T extends KubeObject = KubeObject>(
    resources: string,
  ) => Promise<Readonly<Record<string, T>>>;
  /** Writes a chart that contains these objects, and resolves with its folder. */
  readonly chartOf: (name: string, objects: readonly object[], values?: object) => Promise<string>;
}

/**
 * Starts etcd and an API server on the loopback interface, calls `use`, and removes both. Any
 * number can run at once.
 */
export async function withHelmBench(
  version: HelmVersion,
  use: (bench: HelmBench) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "jackdaw-helm-"));
  const servers: ChildProcess[] = [];
  const env = { KUBECONFIG: join(folder, "kubeconfig"), KUBECACHEDIR: join(folder, "cache") };
  const kubectl: HelmBench["kubectl"] = (args, input = {}) =>
    run(testCluster.hyperkube, ["kubectl", "--namespace", namespace, ...args], {
      env,
      input: JSON.stringify(input),
    });
  try {
    for (const args of await prepareServers(folder))
      servers.push(spawn(testCluster.hyperkube, args, { cwd: folder, stdio: "ignore" }));
    await eventually("the API server is ready", () => kubectl(["get", "--raw=/readyz"]), {
      seconds: 120,
    });
    await use({
      kubeconfig: env.KUBECONFIG,
      helm: (args, values) =>
        helm([...args, ...(values === undefined ? [] : ["--values", "-"])], {
          version,
          env,
          input: JSON.stringify(values ?? {}),
        }),
      kubectl,
      shell: (commands) =>
        run(
          "bash",
          [
            "-eo",
            "pipefail",
            "-c",
            `kubectl() { '${testCluster.hyperkube}' kubectl "$@"; }\ncd '${top}'\n${commands}`,
          ],
          {
            env,
            seconds: 200,
          },
        ),
      list: async (resources) => {
        const { items } = JSON.parse(await kubectl(["get", resources, "--output=json"])) as {
          readonly items: readonly KubeObject[];
        };
        return Object.fromEntries(items.map((object) => [object.metadata.name, object]));
      },
      chartOf: async (name, objects, values = {}) => {
        const chart = await mkdtemp(join(folder, "chart-"));
        await mkdir(join(chart, "templates"));
        await writeFile(
          join(chart, "Chart.yaml"),
          stringify({ apiVersion: "v2", name, version: "1.0.0" }),
        );
        await writeFile(join(chart, "values.yaml"), stringify(values));
        await writeFile(
          join(chart, "templates/objects.yaml"),
          objects.map((object) => stringify(object)).join("---\n"),
        );
        return chart;
      },
    });
  } finally {
    const running = servers.filter(
      ({ exitCode, signalCode }) => exitCode === null && signalCode === null,
    );
    for (const server of running) server.kill("SIGKILL");
    await Promise.all(running.map((server) => once(server, "exit")));
    await rm(folder, { recursive: true });
  }
}

/**
 * Writes the keys and the kubeconfig into the folder, and resolves with the arguments of etcd and
 * of the API server.
 */
async function prepareServers(folder: string): Promise<readonly string[][]> {
  const port = await freePort();
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const cluster = {
    server: `https://127.0.0.1:${port}`,
    "certificate-authority": join(folder, "apiserver.crt"),
  };
  const kubeconfig = {
    clusters: [{ name: "bench", cluster }],
    users: [{ name: "bench", user: { token } }],
    contexts: [{ name: "bench", context: { cluster: "bench", user: "bench" } }],
    "current-context": "bench",
  };
  await writeFile(join(folder, "kubeconfig"), stringify(kubeconfig), { mode: 0o600 });
  await writeFile(join(folder, "tokens.csv"), `${token},admin,admin,system:masters\n`);
  await writeFile(join(folder, "accounts.key"), privateKey.export({ type: "sec1", format: "pem" }));
  // sockets in the folder; etcd wants a port in their names
  const clients = "unix://clients:0";
  const peers = "unix://peers:0";
  return [
    [
      "etcd",
      "--unsafe-no-fsync",
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      `--listen-peer-urls=${peers}`,
    ],
    [
      "kube-apiserver",
      `--etcd-servers=${clients}`,
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      "--endpoint-reconciler-type=none",
      `--secure-port=${port}`,
      "--cert-dir=.",
      "--token-auth-file=tokens.csv",
      "--authorization-mode=RBAC",
      "--allow-privileged",
      "--service-cluster-ip-range=10.96.0.0/16",
      "--service-account-issuer=https://kubernetes.default.svc",
      "--service-account-key-file=accounts.key",
      "--service-account-signing-key-file=accounts.key",
    ],
  ];
}

/** The commands of kubectl that a chart prints when it refuses. Throws any other error again. */
export function remedyIn(error: unknown): string {
  const commands = String(error).match(/^kubectl .*$/gm);
  if (commands === null) throw error;
  return commands.join("\n");
}

/** A port of the loopback interface on which nothing listens now. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
