import { spawn } from "node:child_process";
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";

/** Plays a kubelet's side of `exec` with these protocols. `serve` gets each accepted connection. */
export function acceptExec(
  protocols: readonly string[],
  serve: (socket: WebSocket, request: IncomingMessage) => void = runCommand,
): (request: IncomingMessage, connection: Duplex, head: Buffer) => void {
  return (request, connection, head) => {
    const protocol = request.headers["sec-websocket-protocol"]
      ?.split(/, ?/)
      .find((offered) => protocols.includes(offered));
    if (protocol === undefined) return void connection.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    new WebSocketServer({ noServer: true, handleProtocols: () => protocol }).handleUpgrade(
      request,
      connection,
      head,
      (socket) => {
        socket.on("error", () => {});
        socket.send(Buffer.of(1));
        serve(socket, request);
      },
    );
  };
}

/** Sends the status that ends a command. */
export function sendExecStatus(socket: WebSocket, status: object): void {
  socket.send(Buffer.concat([Buffer.of(3), Buffer.from(JSON.stringify(status))]));
}

/** Runs the requested command on this machine. */
function runCommand(socket: WebSocket, { url = "" }: IncomingMessage): void {
  const query = new URL(url, "http://api").searchParams;
  const [program = "", ...args] = query.getAll("command");
  const child = spawn(program, args);
  child.stdin.on("error", () => {});
  if (query.get("stdin") !== "true") child.stdin.end();
  socket.on("message", (message) => {
    if (message[0] === 0) child.stdin.write(message.subarray(1));
    if (message[0] === 255 && socket.protocol === "v5.channel.k8s.io") child.stdin.end();
  });
  socket.on("close", () => child.stdin.end());
  child.stdout.on("data", (chunk: Buffer) => socket.send(Buffer.concat([Buffer.of(1), chunk])));
  child.stderr.on("data", (chunk: Buffer) => socket.send(Buffer.concat([Buffer.of(2), chunk])));
  child.on("close", (code) => {
    const failure = {
      status: "Failure",
      reason: "NonZeroExitCode",
      details: { causes: [{ reason: "ExitCode", message: String(code) }] },
    };
    sendExecStatus(socket, code === 0 ? { status: "Success" } : failure);
  });
}
