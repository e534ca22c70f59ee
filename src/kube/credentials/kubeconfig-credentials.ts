import { readFile } from "node:fs/promises";
import type { RequestOptions } from "node:https";
import { isDeepStrictEqual } from "node:util";
import type { KubeConfig } from "@kubernetes/client-node";
import { checkedProxy, proxyFromEnvironment } from "../client/proxy.ts";
import { type Clock, monotonicMs } from "../clock.ts";
import type { ClusterCredentials, TlsOptions } from "./cluster-credentials.ts";
import { ConfigurationError } from "./configuration-error.ts";
import { runPlugin, type Terminal } from "./credential-plugin.ts";
import { type Kubeconfig, type KubeconfigEntry, type KubeconfigUser, readKubeconfig } from "./kubeconfig.ts";

export interface KubeconfigOptions {
  readonly files: readonly string[];
  /** The current one if absent. */
  readonly context?: string | undefined;
  /** The proxy variables, and variables for plugins. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  /** That of this process if absent. */
  readonly terminal?: Terminal;
}

/** What identifies a user for some time. */
interface Identity {
  readonly authorization: string | undefined;
  readonly tls: TlsOptions;
  /** Milliseconds until it is read again, unless the server rejects it earlier. */
  readonly validMs: number;
}

/** Files with tokens and certificates may be replaced. */
const rereadMs = 60_000;
/** If the clocks differ, a plugin's credential may seem expired at once: one request must not run the plugin several times. */
const shortestMs = 1_000;

/**
 * The credentials of a context in kubeconfig files, as kubectl reads them: certificates, tokens, plugins, impersonation and the proxy. Loads
 * client-node only for an `auth-provider`, and when `kubeConfig` is called.
 *
 * @throws ConfigurationError if a file is not readable or not a kubeconfig, or if the context, its cluster or its user does not exist
 * @example const credentials = await kubeconfigCredentials({ files: ["kubeconfig.yaml"], context: "staging", env: {}, clock: systemClock });
 */
export async function kubeconfigCredentials(options: KubeconfigOptions): Promise<ClusterCredentials> {
  const { clock } = options;
  const config = await readKubeconfig(options.files, options.context);
  const { cluster, user } = config;
  const server = serverOf(config);
  const ownProxy = cluster.fields["proxy-url"];
  const proxyUrl = ownProxy ? checkedProxy(ownProxy, `proxy-url of the ${cluster.where}`) : proxyFromEnvironment(server, options.env);
  const { headers, repeatedHeaders } = impersonation(user);
  let loaded: Promise<KubeConfig> | undefined;
  const kubeConfig = (): Promise<KubeConfig> => (loaded ??= loadClientNode(config));

  let identity: Identity = { authorization: undefined, tls: {}, validMs: 0 };
  let validUntil = Number.NEGATIVE_INFINITY;
  let reading: Promise<void> | undefined;
  const readNow = async (): Promise<void> => {
    const read = await identityOf(config, options, kubeConfig);
    identity = isDeepStrictEqual(read.tls, identity.tls) ? { ...read, tls: identity.tls } : read;
    validUntil = monotonicMs(clock) + read.validMs;
  };
  const current = async (): Promise<Identity> => {
    // like kubectl, send no credentials without TLS
    if (server.startsWith("http:") || monotonicMs(clock) < validUntil) return identity;
    // a plugin may open a browser: run only one at a time
    reading ??= readNow().finally(() => {
      reading = undefined;
    });
    await reading;
    return identity;
  };

  return {
    server,
    namespace: config.namespace,
    ...(proxyUrl === undefined ? {} : { proxyUrl }),
    repeatedHeaders,
    headers: async () => {
      const { authorization } = await current();
      return authorization === undefined ? headers : { ...headers, authorization };
    },
    tls: async () => (await current()).tls,
    refresh: () => {
      validUntil = Number.NEGATIVE_INFINITY;
    },
    kubeConfig,
  };
}

/** Without a password or a query, because messages name the server. */
function serverOf({ cluster }: Kubeconfig): string {
  const url = URL.parse(cluster.fields.server);
  if (url === null || (url.protocol !== "https:" && url.protocol !== "http:"))
    throw new ConfigurationError(`The ${cluster.where} is invalid: server must be a URL, such as https://HOST:6443.`);
  return url.origin + url.pathname.replace(/(?<!\/)\/+$/, "");
}

function impersonation({ fields, where }: KubeconfigEntry<KubeconfigUser>): {
  readonly headers: Readonly<Record<string, string>>;
  readonly repeatedHeaders: Readonly<Record<string, readonly string[]>>;
} {
  // Node sends each character of a header as one byte
  const bytes = (value: string): string => Buffer.from(value).toString("latin1");
  const lists = [
    ["impersonate-group", fields["as-groups"] ?? []] as const,
    ...Object.entries(fields["as-user-extra"] ?? {}).map(([name, values]) => [`impersonate-extra-${headerName(name)}`, values] as const),
  ].filter(([, values]) => values.length > 0);
  const uid = fields["as-uid"];
  if (fields.as === undefined && (uid !== undefined || lists.length > 0))
    throw new ConfigurationError(`The ${where} is invalid: as-uid, as-groups and as-user-extra require a user in the field as.`);
  return {
    headers: { ...(fields.as ? { "impersonate-user": bytes(fields.as) } : {}), ...(uid ? { "impersonate-uid": bytes(uid) } : {}) },
    repeatedHeaders: Object.fromEntries(lists.map(([name, values]) => [name, values.map(bytes)])),
  };
}

/** Percent-encodes what the name of a header must not contain. */
function headerName(name: string): string {
  return encodeURIComponent(name).replaceAll("(", "%28").replaceAll(")", "%29");
}

/** Like kubectl, runs a plugin only for a user without a token, a password or a certificate. */
async function identityOf(config: Kubeconfig, options: KubeconfigOptions, kubeConfig: () => Promise<KubeConfig>): Promise<Identity> {
  const { cluster, user } = config;
  const { exec, username, password } = user.fields;
  const ca = await pemOf(cluster, "certificate-authority");
  const servername = cluster.fields["tls-server-name"];
  const identity = (given: Partial<Record<"authorization" | "cert" | "key", string | undefined>>, validMs = rereadMs): Identity => ({
    authorization: given.authorization,
    tls: {
      ...{ ...(ca ? { ca } : {}), ...(given.cert ? { cert: given.cert } : {}), ...(given.key ? { key: given.key } : {}) },
      ...(servername ? { servername } : {}),
      ...(cluster.fields["insecure-skip-tls-verify"] ? { rejectUnauthorized: false } : {}),
    },
    validMs,
  });
  const certificate = { cert: await pemOf(user, "client-certificate"), key: await pemOf(user, "client-key") };
  const basic = (username ?? password) && `Basic ${Buffer.from(`${username ?? ""}:${password ?? ""}`).toString("base64")}`;
  const authorization = bearer(await tokenOf(user)) ?? basic;
  if (authorization === undefined && user.fields["auth-provider"])
    return identity({ ...certificate, ...(await fromAuthProvider(await kubeConfig(), user.where)) });
  if (!exec || authorization !== undefined || certificate.cert !== undefined) return identity({ ...certificate, authorization });
  const { token, cert, key, expiresAt } = await runPlugin(exec, { ...options, where: user.where, cluster: cluster.fields, ca });
  const validMs = expiresAt === undefined ? Number.POSITIVE_INFINITY : Math.max(shortestMs, expiresAt - options.clock.now());
  return identity({ authorization: bearer(token), cert, key }, validMs);
}

function bearer(token: string | undefined): string | undefined {
  return token?.trim() ? `Bearer ${token.trim()}` : undefined;
}

/** The file takes precedence while it is readable. */
async function tokenOf({ fields, where }: KubeconfigEntry<KubeconfigUser>): Promise<string | undefined> {
  const file = fields.tokenFile ?? fields["token-file"];
  if (file === undefined) return fields.token;
  try {
    return (await contentOf(file, `tokenFile of the ${where}`)).trim() || fields.token;
  } catch (error) {
    if (fields.token === undefined) throw error;
    return fields.token;
  }
}

/** A certificate or a key from the field `FIELD-data`, or else from the file in `FIELD`. */
async function pemOf<Field extends string>(
  { fields, where }: KubeconfigEntry<NoInfer<Partial<Record<Field | `${Field}-data`, string | undefined>>>>,
  field: Field,
): Promise<string | undefined> {
  const [data, file] = [fields[`${field}-data`], fields[field]];
  if (data !== undefined) return Buffer.from(data, "base64").toString();
  return file === undefined ? undefined : contentOf(file, `${field} of the ${where}`);
}

/** The error does not contain the path: users paste tokens and keys into these fields by mistake. */
async function contentOf(file: string, field: string): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    const { code = "unknown error" } = error as NodeJS.ErrnoException;
    throw new ConfigurationError(`Cannot read the file in ${field} (${code}): set the path of a readable file.`);
  }
}

async function loadClientNode({ merged }: Kubeconfig): Promise<KubeConfig> {
  const { KubeConfig } = await import("./client-library.ts");
  const config = new KubeConfig();
  config.loadFromString(merged, { onInvalidEntry: "filter" });
  return config;
}

/** The providers that came before plugins, such as OIDC. Their errors may quote tokens, so only a code is passed on. */
async function fromAuthProvider(config: KubeConfig, where: string): Promise<{ authorization?: string; cert?: string; key?: string }> {
  const options: RequestOptions = {};
  try {
    await config.applyToHTTPSOptions(options);
  } catch (error) {
    const { code, name } = error as NodeJS.ErrnoException;
    throw new ConfigurationError(`The auth-provider of the ${where} failed (${code ?? name}): log in again with kubectl, which says why.`);
  }
  const authorization = Object.entries(options.headers ?? {}).find(([name]) => name.toLowerCase() === "authorization")?.[1];
  const { cert, key } = options;
  return {
    ...(typeof authorization === "string" ? { authorization: authorization.trim() } : {}),
    ...(typeof cert === "string" && typeof key === "string" ? { cert, key } : {}),
  };
}
