import { spawn } from "node:child_process";
import { once } from "node:events";
import { isatty } from "node:tty";
import { z } from "zod";
import { ConfigurationError } from "./configuration-error.ts";
import type { KubeconfigCluster, KubeconfigPlugin } from "./kubeconfig.ts";

/** The file descriptors through which a plugin talks to the user. */
export interface Terminal {
  readonly stdin: number;
  readonly stderr: number;
  /** Whether a person can type into `stdin`. */
  readonly isInteractive: boolean;
}

/** A token, a client certificate with its key, or both. */
export interface PluginCredential {
  readonly token: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** Milliseconds since 1970; undefined if it is valid until the server rejects it. */
  readonly expiresAt: number | undefined;
}

export interface PluginOptions {
  /** Names the plugin's user in messages. */
  readonly where: string;
  readonly cluster: KubeconfigCluster;
  /** The cluster's CA in PEM format. */
  readonly ca: string | undefined;
  /** Variables in addition to those of this process. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** That of this process if absent. */
  readonly terminal?: Terminal | undefined;
}

const text = z.string().nullish();
const answerSchema = z.object({
  status: z.object({ token: text, clientCertificateData: text, clientKeyData: text, expirationTimestamp: text }),
});

/**
 * Runs the `exec` plugin of a kubeconfig as kubectl does. The user sees what it writes to standard error, such as a code to log in with.
 *
 * @throws ConfigurationError, which never contains the plugin's output
 * @example if (user.fields.exec) await runPlugin(user.fields.exec, { where: user.where, cluster: cluster.fields, ca: undefined, env: {} });
 */
export async function runPlugin(plugin: KubeconfigPlugin, options: PluginOptions): Promise<PluginCredential> {
  const { where, terminal = { stdin: 0, stderr: 2, isInteractive: isatty(0) } } = options;
  const failed = (why: string) => new ConfigurationError(`The credential plugin ${plugin.command} of the ${where} ${why}`);
  if (plugin.interactiveMode === "Always" && !terminal.isInteractive)
    throw failed("needs a terminal (interactiveMode: Always): run this command in one.");
  const interactive = terminal.isInteractive && plugin.interactiveMode !== "Never";
  const env = {
    ...process.env,
    ...options.env,
    ...Object.fromEntries((plugin.env ?? []).map(({ name, value = "" }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({
      kind: "ExecCredential",
      apiVersion: plugin.apiVersion ?? "client.authentication.k8s.io/v1beta1",
      spec: { interactive, ...(plugin.provideClusterInfo ? { cluster: clusterInfo(options) } : {}) },
    }),
  };
  const output: Buffer[] = [];
  let end: unknown[];
  try {
    const child = spawn(plugin.command, plugin.args ?? [], {
      env,
      stdio: [interactive ? terminal.stdin : "ignore", "pipe", terminal.stderr],
    });
    child.stdout?.on("data", (chunk: Buffer) => output.push(chunk));
    end = await once(child, "close");
  } catch (error) {
    // no cause: it has the arguments, which may be secret
    const { code = "unknown error" } = error as NodeJS.ErrnoException;
    throw failed(`cannot be started (${code}): install it, or correct exec.command.${plugin.installHint ? `\n${plugin.installHint}` : ""}`);
  }
  const [code, signal] = end;
  if (code !== 0) throw failed(`failed (${code === null ? String(signal) : `exit code ${JSON.stringify(code)}`}): see its messages above.`);
  const credential = credentialOf(Buffer.concat(output).toString());
  if (credential === undefined) throw failed("printed no ExecCredential with a token, or with a certificate and its key.");
  return credential;
}

function clusterInfo({ cluster, ca }: PluginOptions): object {
  return {
    server: cluster.server,
    "tls-server-name": cluster["tls-server-name"],
    "insecure-skip-tls-verify": cluster["insecure-skip-tls-verify"] || undefined,
    "certificate-authority-data": ca === undefined ? undefined : Buffer.from(ca).toString("base64"),
    "proxy-url": cluster["proxy-url"],
    "disable-compression": cluster["disable-compression"] || undefined,
    config: cluster.extensions?.find(({ name }) => name === "client.authentication.k8s.io/exec")?.extension ?? null,
  };
}

function credentialOf(output: string): PluginCredential | undefined {
  let status: z.output<typeof answerSchema>["status"];
  try {
    ({ status } = answerSchema.parse(JSON.parse(output)));
  } catch {
    return undefined;
  }
  const [token, cert, key] = [status.token, status.clientCertificateData, status.clientKeyData].map((value) => value || undefined);
  if ((cert === undefined) !== (key === undefined) || (token ?? cert) === undefined) return undefined;
  const expiresAt = Date.parse(status.expirationTimestamp ?? "");
  return { token, cert, key, expiresAt: Number.isNaN(expiresAt) ? undefined : expiresAt };
}
