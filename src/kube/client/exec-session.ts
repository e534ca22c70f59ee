import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { text } from "node:stream/consumers";
import type { WebSocket } from "ws";
import type { ClusterCredentials } from "../credentials/cluster-credentials.ts";
import { withRenewedCredentials } from "../credentials/renew-credentials.ts";
import { KubeError, type KubeStatus } from "../kube-error.ts";
import { createConnectionPool, identityHeaders, noAnswer, withoutCredentials } from "./connections.ts";
import { errorFromAnswer } from "./error-from-answer.ts";

/** A command for a container, and the receivers of its output. */
export interface ExecRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
  /** `open`: the input stays open while the command runs. `ending`: `endInput` ends it, which requires version 5 of the protocol. */
  readonly input: "none" | "open" | "ending";
  readonly onStdout: (chunk: Buffer) => void;
  readonly onStderr: (chunk: Buffer) => void;
  /** Closes the connection. */
  readonly signal?: AbortSignal | undefined;
}

/** A running command. */
export interface ExecSession {
  /** Writes to its standard input; no effect after it has exited. */
  write(input: string): void;
  /** Ends its standard input; only for `input: "ending"`. */
  endInput(): void;
  /** Its exit code, after all its output. Rejects with a `KubeError`: `unreachable` if the code is unknown, `aborted` by the signal. */
  readonly exitCode: Promise<number>;
}

/** The first byte of each message. */
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;
const handshakeTimeout = 30_000;
/** Gateways limit the size of a message. */
const chunkBytes = 32_768;

/**
 * Starts commands in containers, with the same credentials and proxy as all other requests. Loads `ws` with the first command.
 *
 * @throws KubeError `unreachable` if the command could not be started, with the server's message and status; `aborted` by the signal
 * @example
 * const where = { namespace: "default", pod: "web", container: "web" };
 * const session = await createExecSessions(credentials)({ ...where, command: ["cat"], input: "open", onStdout: console.log, onStderr: console.log });
 * session.write("hello\n");
 */
export function createExecSessions(credentials: ClusterCredentials): (request: ExecRequest) => Promise<ExecSession> {
  const pool = createConnectionPool(credentials);
  return (request) =>
    withRenewedCredentials(credentials, async () => {
      const { WebSocket } = await import("ws");
      const [agent, headers] = [await pool.agent(), await identityHeaders(credentials)];
      if (request.signal?.aborted === true) throw canceled(request);
      const protocols = request.input === "ending" ? ["v5.channel.k8s.io"] : ["v5.channel.k8s.io", "v4.channel.k8s.io"];
      const socket = new WebSocket(credentials.server + pathOf(request), protocols, {
        agent,
        headers,
        handshakeTimeout,
        perMessageDeflate: false,
      });
      const exitCode = exitCodeFrom(socket, request, { credentials, headers });
      await Promise.race([new Promise<void>((resolve) => socket.once("open", resolve)), exitCode]);
      return {
        write: (input) => {
          const bytes = Buffer.from(input);
          for (let at = 0; at < bytes.length; at += chunkBytes)
            socket.send(Buffer.concat([Buffer.of(channels.stdin), bytes.subarray(at, at + chunkBytes)]));
        },
        endInput: () => socket.send(Buffer.of(channels.close, channels.stdin)),
        exitCode,
      };
    });
}

function pathOf({ namespace, pod, container, command, input }: ExecRequest): string {
  const query = new URLSearchParams({ container, stdin: String(input !== "none"), stdout: "true", stderr: "true" });
  for (const word of command) query.append("command", word);
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/exec?${query.toString()}`;
}

/** Delivers the output until the command exits or anything fails, and then closes the connection. */
function exitCodeFrom(
  socket: WebSocket,
  request: ExecRequest,
  { credentials, headers }: { readonly credentials: ClusterCredentials; readonly headers: OutgoingHttpHeaders },
): Promise<number> {
  const what = whatOf(request);
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const onAbort = (): void => reject(canceled(request));
  request.signal?.addEventListener("abort", onAbort, { once: true });
  socket.on("unexpected-response", (_request, response) => void refusal(what, response, headers).then(reject));
  socket.on("error", (error) => reject(noAnswer(what, credentials, error)));
  socket.on("close", () => reject(new KubeError("unreachable", `Cannot ${what}: the connection closed before the command exited`)));
  socket.on("message", (message) => {
    // the server begins with an empty message
    if (message.length < 2) return;
    const data = message.subarray(1);
    try {
      if (message[0] === channels.stdout) request.onStdout(data);
      if (message[0] === channels.stderr) request.onStderr(data);
      if (message[0] === channels.status) resolve(exitCodeOf(what, data.toString()));
    } catch (error) {
      reject(error);
    }
  });
  return promise.finally(() => {
    request.signal?.removeEventListener("abort", onAbort);
    socket.terminate();
  });
}

async function refusal(what: string, response: IncomingMessage, headers: OutgoingHttpHeaders): Promise<KubeError> {
  const httpStatus = response.statusCode ?? 0;
  const cause = errorFromAnswer(what, httpStatus, withoutCredentials(await text(response).catch(() => ""), headers));
  return new KubeError("unreachable", cause.message, { httpStatus, ...(cause.status === undefined ? {} : { status: cause.status }) });
}

/** @throws KubeError for a failure without an exit code, such as a program that the container lacks */
function exitCodeOf(what: string, said: string): number {
  let status: KubeStatus & { readonly status?: string };
  try {
    status = { ...(JSON.parse(said) as object) };
  } catch {
    status = { message: said };
  }
  if (status.status === "Success") return 0;
  const code = status.details?.causes?.find((cause) => cause.reason === "ExitCode")?.message ?? "";
  if (/^-?\d+$/.test(code)) return Number(code);
  throw new KubeError("unreachable", `Cannot ${what}: ${status.message ?? "the command failed without an exit code"}`, { status });
}

function whatOf({ namespace, pod }: ExecRequest): string {
  return `exec in Pod ${namespace}/${pod}`;
}

function canceled(request: ExecRequest): KubeError {
  return new KubeError("aborted", `${whatOf(request)} was canceled`, { cause: request.signal?.reason });
}
