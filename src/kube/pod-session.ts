import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import type { V1Status } from "@kubernetes/client-node";
import type { ClusterCredentials } from "./cluster-credentials.ts";
import type { ExecTarget } from "./pod-exec.ts";

/** A program in a container that reads and writes lines. */
export interface PodSession {
  /** Writes a line to its standard input, as soon as the program has started. */
  send(line: string): void;
  /** Closes its standard input and the connection. No listener is called afterwards. */
  close(): void;
}

/** What a client learns about a session. Neither function is called before the session has been returned. */
export interface SessionListener {
  /** A line of standard output. */
  readonly onLine: (line: string) => void;
  /** Called once if the program could not start, has exited, or the connection is lost. `why` is a clause for users. */
  readonly onEnd: (why: string) => void;
}

/** Starts a program in a container, and does not wait for it. */
export type OpenPodSession = (target: Omit<ExecTarget, "stdin">, listener: SessionListener) => PodSession;

/** Characters of standard error that are kept for the message about an exit. */
const keptErrors = 2000;

/**
 * Talks to programs in containers, like `kubectl exec -i`. Loads client-node with the first session.
 *
 * @example
 * const target = { namespace: "default", pod: "web", container: "web", command: ["cat"] };
 * createPodSessions(credentials)(target, { onLine: console.log, onEnd: console.error }).send("hello");
 */
export function createPodSessions(credentials: Pick<ClusterCredentials, "kubeConfig">): OpenPodSession {
  return ({ namespace, pod, container, command }, { onLine, onEnd }) => {
    const [input, out, err] = [new PassThrough(), new PassThrough(), new PassThrough()];
    let [isOpen, errors, hangUp] = [true, "", () => {}];
    const close = (): void => {
      isOpen = false;
      hangUp();
    };
    // the streams deliver the last lines after the connection has reported its end
    const end = (why: () => string): void =>
      void setImmediate(() => {
        if (!isOpen) return;
        close();
        onEnd(why());
      });
    createInterface({ input: out }).on("line", (line) => {
      if (isOpen) onLine(line);
    });
    err.setEncoding("utf8").on("data", (text: string) => (errors = (errors + text).slice(-keptErrors)));
    const start = async (): Promise<void> => {
      const { Exec } = await import("@kubernetes/client-node");
      const exec = new Exec(await credentials.kubeConfig());
      const onStatus = (status: V1Status) => end(() => sayExit(status, errors));
      const socket = await exec.exec(namespace, pod, container, [...command], out, err, input, false, onStatus);
      // a polite close would wait for a server that may be gone
      hangUp = () => socket.terminate();
      socket.on("error", (error: unknown) => end(() => `the connection failed: ${messageOf(error)}`));
      socket.on("close", () => end(() => "the connection was closed"));
      if (!isOpen) hangUp();
    };
    start().catch((error: unknown) => end(() => sayRefusal(messageOf(error))));
    return { send: (line) => void input.write(`${line}\n`), close };
  };
}

function sayExit({ status, message = "", details }: V1Status, errors: string): string {
  const code = status === "Success" ? "0" : details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
  const last = errors.trim().split("\n").at(-1) ?? "";
  return `${code === undefined ? `the program failed: ${message}` : `the program exited with code ${code}`}${last === "" ? "" : `: ${last}`}`;
}

/** The library for WebSockets reports only the status code of a refusal. */
function sayRefusal(message: string): string {
  const status = /^Unexpected server response: (\d+)$/.exec(message)?.[1];
  if (status === undefined) return `the program could not be started: ${message}`;
  return `the API server answers exec with status ${status}${status === "403" ? `; give this user the verbs "get" and "create" on pods/exec` : ""}`;
}

/** The errors of a WebSocket are events with a message, not instances of `Error`. */
function messageOf(error: unknown): string {
  return typeof error === "object" && error !== null && "message" in error ? String(error.message) : String(error);
}
