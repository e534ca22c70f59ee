import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import type { Duplex } from "node:stream";

/** A server of a test on loopback. */
export interface Listening {
  readonly port: number;
  /** Also closes its connections. */
  close(): Promise<unknown>;
}

export async function listenOnLoopback(server: Server): Promise<Listening> {
  const sockets: Duplex[] = [];
  server.on("connection", (socket) => sockets.push(socket.on("error", () => {})));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      for (const socket of sockets) socket.destroy();
      return new Promise((resolve) => server.close(resolve));
    },
  };
}

/**
 * A proxy that demands `USER:PASSWORD`, and connects to one port on loopback, whatever it is asked
 * for.
 */
export interface MockProxy extends Listening {
  /** `HOST:PORT` of each tunnel. */
  readonly asked: string[];
}

function tunnel(client: Duplex, port: number): void {
  const server = connect(port, "127.0.0.1").on("error", () => client.destroy());
  client.on("close", () => server.destroy());
  client.pipe(server).pipe(client);
}

export async function startHttpProxy(port: number, login: string): Promise<MockProxy> {
  const asked: string[] = [];
  const server = createHttpServer().on("connect", ({ url = "", headers }, client) => {
    if (headers["proxy-authorization"] !== `Basic ${Buffer.from(login).toString("base64")}`)
      return void client.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    asked.push(url);
    client.write("HTTP/1.1 200 Connection established\r\n\r\n");
    tunnel(client, port);
  });
  return { ...(await listenOnLoopback(server)), asked };
}

/** RFC 1928, with the login of RFC 1929. */
export async function startSocksProxy(port: number, login: string): Promise<MockProxy> {
  const asked: string[] = [];
  const onTarget = (client: Duplex, data: Buffer): void => {
    const host = data[3] === 1 ? data.subarray(4, 8).join(".") : data.subarray(5, -2).toString();
    asked.push(`${host}:${data.readUInt16BE(data.length - 2)}`);
    client.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
    tunnel(client, port);
  };
  const onLogin = (client: Duplex, data: Buffer): void => {
    const userEnd = 2 + data.readUInt8(1);
    if (
      `${data.subarray(2, userEnd).toString()}:${data.subarray(userEnd + 1).toString()}` !== login
    )
      return void client.end(Buffer.of(1, 1));
    client.once("data", (next: Buffer) => onTarget(client, next)).write(Buffer.of(1, 0));
  };
  const server = createServer((client) =>
    client.once("data", () =>
      client.once("data", (data: Buffer) => onLogin(client, data)).write(Buffer.of(5, 2)),
    ),
  );
  return { ...(await listenOnLoopback(server)), asked };
}
