import * as http from "node:http";
import * as https from "node:https";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import {
  checkServerIdentity,
  createSecureContext,
  getCACertificates,
  type SecureContext,
} from "node:tls";
import type { ClusterCredentials, TlsOptions } from "../credentials/cluster-credentials.ts";
import { ConfigurationError } from "../credentials/configuration-error.ts";
import { KubeError } from "../kube-error.ts";
import { checkedProxy, withoutBrackets } from "./proxy.ts";

/** Time limit for a new connection. */
export const connectTimeoutMs = 10_000;
/**
 * Shorter than the API server's own limit of 90 s, so that no request goes to a connection that the
 * server is closing.
 */
const keepAliveMs = 60_000;

/**
 * Connections to one API server, with the certificates and through the proxy of its credentials.
 */
export interface ConnectionPool {
  /**
   * The agent for the next request. New connections use the current certificates; older ones close
   * when they become idle.
   */
  agent(): Promise<http.Agent>;
  /** Closes the connections of the current agent. */
  close(): void;
}

/**
 * Creates an empty pool.
 *
 * @example const agent = await createConnectionPool(credentials, 16).agent();
 */
export function createConnectionPool(
  credentials: ClusterCredentials,
  maxSockets = Number.POSITIVE_INFINITY,
): ConnectionPool {
  let current: { readonly agent: http.Agent; readonly builtFor: TlsOptions } | undefined;
  return {
    agent: async () => {
      const builtFor = await credentials.tls();
      if (current?.builtFor !== builtFor)
        current = { agent: newAgent(credentials, builtFor, maxSockets), builtFor };
      return current.agent;
    },
    close: () => current?.agent.destroy(),
  };
}

/**
 * The headers that identify the client in each request; they must never be logged.
 *
 * @example const headers = { accept: "application/json", ...(await identityHeaders(credentials)) };
 */
export async function identityHeaders(
  credentials: ClusterCredentials,
): Promise<http.OutgoingHttpHeaders> {
  const repeated = Object.entries(credentials.repeatedHeaders ?? {}).map(
    ([name, values]): [string, string[]] => [name, [...values]],
  );
  return { ...Object.fromEntries(repeated), ...(await credentials.headers()) };
}

/**
 * The text of a response without the credentials of its request: the error pages of gateways may
 * quote them.
 *
 * @example withoutCredentials("refused: Bearer 1234", { authorization: "Bearer 1234" }) // "refused: [redacted]"
 */
export function withoutCredentials(
  text: string,
  { authorization }: http.OutgoingHttpHeaders,
): string {
  if (authorization === undefined || authorization === "") return text;
  const secret = authorization.slice(authorization.indexOf(" ") + 1);
  const told = text.replaceAll(authorization, "[redacted]");
  // a short token of a test cluster may be an ordinary word of the message
  return secret.length < 16 ? told : told.replaceAll(secret, "[redacted]");
}

/**
 * The error for a request without a response. It names the server and the proxy, but not the
 * proxy's password.
 *
 * @example throw noAnswer("get Pod default/web", credentials, new Error("socket hang up"));
 */
export function noAnswer(
  what: string,
  { server, proxyUrl }: ClusterCredentials,
  error: unknown,
): KubeError {
  if (proxyUrl === undefined)
    return new KubeError(
      "unreachable",
      `Cannot ${what}: no answer from ${server}: ${reasonOf(error)}`,
      { cause: error },
    );
  const { protocol, host } = new URL(proxyUrl);
  // errors of proxy clients contain the proxy's URL or options
  const reason = reasonOf(error).replaceAll(/\/\/[^/\s]*@/g, "//");
  const cause = Object.assign(new Error(reason), {
    code: (error as NodeJS.ErrnoException).code ?? "proxyFailed",
  });
  return new KubeError(
    "unreachable",
    `Cannot ${what}: no answer from ${server} through the proxy ${protocol}//${host}: ${reason}`,
    {
      cause,
    },
  );
}

/** If several addresses fail, the resulting error has no message. */
function reasonOf(error: unknown): string {
  const { message, errors, code } = error as {
    message?: string;
    errors?: unknown[];
    code?: string;
  };
  if (message !== undefined && message !== "") return message;
  return errors?.map(reasonOf).join(", ") ?? code ?? String(error);
}

function newAgent(
  { server, proxyUrl }: ClusterCredentials,
  tls: TlsOptions,
  maxSockets: number,
): http.Agent {
  const proxy = proxyUrl === undefined ? undefined : new URL(checkedProxy(proxyUrl, "proxyUrl"));
  const isSocks = proxy?.protocol.startsWith("socks") === true;
  const common = {
    keepAlive: true,
    maxSockets,
    timeout: keepAliveMs,
    ...(proxy === undefined || isSocks
      ? {}
      : { proxyEnv: { HTTP_PROXY: proxy.href, HTTPS_PROXY: proxy.href } }),
  };
  const { servername, rejectUnauthorized } = tls;
  const agent = server.startsWith("http:")
    ? new http.Agent(common)
    : new https.Agent({
        ...common,
        // shared by all connections: otherwise, each would store the parsed certificates again
        secureContext: secureContextOf(tls, server),
        ...(servername === undefined ? {} : serverNameOptions(servername)),
        ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
      });
  if (isSocks) connectThroughSocks(agent, proxy);
  return agent;
}

/**
 * TLS has no place for an IP address as the server's name, and Node refuses one. Like kubectl, this
 * then sends no name, and requires that address in the certificate.
 */
function serverNameOptions(name: string): https.AgentOptions {
  const address = withoutBrackets(name);
  if (isIP(address) === 0) return { servername: name };
  return {
    servername: "",
    checkServerIdentity: (_host, certificate) => checkServerIdentity(address, certificate),
  };
}

/**
 * Trusts what kubectl trusts: each given certificate, also if it is no root, and without any the
 * system's store.
 */
function secureContextOf({ ca, cert, key }: TlsOptions, server: string): SecureContext {
  const trusted = ca || [
    ...new Set([...getCACertificates("default"), ...getCACertificates("system")]),
  ];
  try {
    return createSecureContext({
      ca: trusted,
      allowPartialTrustChain: true,
      ...(cert ? { cert } : {}),
      ...(key ? { key } : {}),
    });
  } catch (cause) {
    throw new ConfigurationError(
      `Cannot use the client certificate for ${server} (${reasonOf(cause)}): set a certificate and its key in PEM format.`,
      { cause },
    );
  }
}

/**
 * Node's agents support only HTTP proxies. As with kubectl, the proxy resolves the server's name.
 */
function connectThroughSocks(agent: http.Agent, proxy: URL): void {
  const secure = agent instanceof https.Agent ? agent.createConnection.bind(agent) : undefined;
  const connect = async (options: http.ClientRequestArgs): Promise<Duplex> => {
    const { SocksClient } = await import("socks");
    const { socket } = await SocksClient.createConnection({
      command: "connect",
      proxy: {
        type: 5,
        host: withoutBrackets(proxy.hostname),
        port: Number(proxy.port || 1080),
        userId: decodeURIComponent(proxy.username),
        password: decodeURIComponent(proxy.password),
      },
      destination: { host: options.host ?? "", port: Number(options.port) },
      timeout: Math.min(connectTimeoutMs, options.timeout ?? connectTimeoutMs),
    });
    socket.setNoDelay().setKeepAlive(true, keepAliveMs);
    return secure?.({ ...options, socket } as https.RequestOptions) ?? socket;
  };
  agent.createConnection = (options, done) => {
    connect(options).then(
      (socket) => done?.(null, socket),
      (error: Error) => (done as ((error: Error) => void) | undefined)?.(error),
    );
    return undefined;
  };
}
