import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "./eventually.ts";
import { run } from "./run.ts";
import { testCluster } from "./test-cluster.ts";

const folder = join(testCluster.state, "vault");
const host = "198.18.0.1";
const inControlPlane = ["--net=/run/netns/tc-control", join(folder, "bin/vault")];

/** A real Vault beside the test cluster's control plane, with TLS and its data in memory. */
export interface Vault {
  readonly address: string;
  /** The certificate of its authority. */
  readonly ca: string;
  /** The variables with which Vault's own client is logged in as root. */
  readonly env: Readonly<Record<string, string>>;
  /** The command line of Vault's program, in the network where it reaches the server. */
  readonly program: readonly string[];
  /** Runs Vault's own client as root. */
  run(args: readonly string[], input?: string): Promise<string>;
  stop(): Promise<void>;
}

/**
 * Installs Vault from conda-forge the first time, which needs micromamba. Service accounts of the
 * test cluster can log in at `kubernetes`.
 */
export async function startVault(): Promise<Vault> {
  if (!existsSync(join(folder, "bin/vault")))
    await run(
      "micromamba",
      [
        "create",
        "-y",
        "-q",
        "-p",
        folder,
        "--override-channels",
        "-c",
        "conda-forge",
        "vault=1.21",
      ],
      {
        seconds: 600,
      },
    );
  const home = await mkdtemp(join(tmpdir(), "vault-"));
  const flags = [
    "-dev-tls",
    `-dev-tls-cert-dir=${home}`,
    `-dev-tls-san=${host}`,
    `-dev-listen-address=${host}:8200`,
    "-dev-root-token-id=root",
  ];
  const server = spawn("nsenter", [...inControlPlane, "server", "-dev-no-store-token", ...flags], {
    stdio: "ignore",
  });
  const env = {
    VAULT_ADDR: `https://${host}:8200`,
    VAULT_CACERT: join(home, "vault-ca.pem"),
    VAULT_TOKEN: "root",
    HOME: home,
  };
  const client = (args: readonly string[], input = "") =>
    run("nsenter", [...inControlPlane, ...args], { env, input });
  await eventually("Vault answers", () => client(["auth", "list"]), { seconds: 120 });
  const [token = ""] = (await readFile(join(testCluster.state, "pki/tokens.csv"), "utf8")).split(
    ",",
  );
  await client(["auth", "enable", "kubernetes"]);
  const reviewer = [
    `kubernetes_host=https://${host}:6443`,
    `kubernetes_ca_cert=@${testCluster.state}/pki/apiserver.crt`,
    "token_reviewer_jwt=-",
  ];
  await client(["write", "auth/kubernetes/config", ...reviewer], token);
  return {
    address: env.VAULT_ADDR,
    ca: await readFile(env.VAULT_CACERT, "utf8"),
    env,
    program: ["nsenter", ...inControlPlane],
    run: client,
    async stop() {
      server.kill("SIGKILL");
      await rm(home, { recursive: true, force: true });
    },
  };
}
