import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, monotonicMs } from "../clock.ts";
import type { ClusterCredentials, TlsOptions } from "./cluster-credentials.ts";
import { ConfigurationError } from "./configuration-error.ts";

/** The directory where the kubelet mounts a Pod's service account. */
export const serviceAccountDir = "/var/run/secrets/kubernetes.io/serviceaccount";

/** The kubelet replaces the token well before it expires; reading it once a minute is enough. */
const rereadMs = 60_000;

/**
 * The credentials of the Pod in which this process runs. Reads the token and the CA again at most every 60 s, to pick up rotated ones.
 * Loads client-node only when `kubeConfig` is called.
 *
 * @throws ConfigurationError if the files are not readable
 * @example const credentials = await inClusterCredentials({ host: "10.96.0.1", port: "443", clock: systemClock });
 */
export async function inClusterCredentials(options: {
  host: string;
  port: string;
  clock: Clock;
  dir?: string;
}): Promise<ClusterCredentials> {
  const { host, port, clock, dir = serviceAccountDir } = options;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  let readAt = Number.NEGATIVE_INFINITY;
  let token = "";
  let tls: TlsOptions = {};

  const read = async (): Promise<void> => {
    if (monotonicMs(clock) - readAt < rereadMs) return;
    const [newToken, ca] = await Promise.all([readServiceAccountFile(dir, "token"), readServiceAccountFile(dir, "ca.crt")]);
    token = newToken.trim();
    if (tls.ca !== ca) tls = { ca };
    readAt = monotonicMs(clock);
  };

  await read();
  const namespace = await readFile(join(dir, "namespace"), "utf8").then(
    (text) => text.trim() || undefined,
    () => undefined,
  );
  return {
    server,
    namespace,
    headers: async () => {
      await read();
      return { authorization: `Bearer ${token}` };
    },
    tls: async () => {
      await read();
      return tls;
    },
    refresh: () => {
      readAt = Number.NEGATIVE_INFINITY;
    },
    kubeConfig: async () => {
      const { KubeConfig } = await import("./client-library.ts");
      await read();
      const config = new KubeConfig();
      config.loadFromClusterAndUser(
        { name: "in-cluster", server, caData: Buffer.from(tls.ca ?? "").toString("base64"), skipTLSVerify: false },
        { name: "service-account", token },
      );
      return config;
    },
  };
}

async function readServiceAccountFile(dir: string, name: string): Promise<string> {
  const path = join(dir, name);
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    throw new ConfigurationError(
      `Cannot read the service account file ${path} (${(cause as NodeJS.ErrnoException).code ?? "unknown error"}): ` +
        "let the Pod mount its service account token (automountServiceAccountToken).",
      { cause },
    );
  }
}
