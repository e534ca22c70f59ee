import { createServer } from "node:https";
import { expect, test } from "@jest/globals";
import { listenOnLoopback } from "../../../../test/support/mock-proxies.ts";
import { sendJson } from "../../../../test/support/scripted-api.ts";
import { makeCertificate } from "../../simkube/http/certificate.ts";
import { systemClock } from "../clock.ts";
import { newKubeConfig } from "../credentials/client-library.ts";
import { credentialsFrom } from "../credentials/library-credentials.ts";
import { Pod } from "../kinds.ts";
import { silentLogger } from "../logger.ts";
import { createHttpKube } from "./http-kube.ts";

/**
 * Sends a request to a server on loopback, whose certificate is for localhost and 127.0.0.1.
 * Returns the name that the server got with each request, and the client's error.
 */
async function listWith(tlsServerName: string) {
  const tls = await makeCertificate(Date.now());
  const names: unknown[] = [];
  const api = await listenOnLoopback(
    createServer(tls, ({ socket }, response) => {
      names.push(Reflect.get(socket, "servername"));
      sendJson(response, { metadata: {}, items: [] });
    }),
  );
  const cluster = {
    name: "test",
    server: `https://127.0.0.1:${api.port}`,
    caData: Buffer.from(tls.cert).toString("base64"),
    skipTLSVerify: false,
    tlsServerName,
  };
  const clock = systemClock;
  const credentials = credentialsFrom(newKubeConfig(cluster, { name: "me", token: "t" }), {
    clock,
  });
  const kube = createHttpKube({ credentials, clock, log: silentLogger, userAgent: "test" });
  try {
    await kube.listForWatch(Pod);
    return { names };
  } catch (error) {
    return { names, error: String(error) };
  } finally {
    await kube.close();
    await api.close();
  }
}

test("a host name as tls-server-name is sent to the server", async () => {
  expect(await listWith("localhost")).toEqual({ names: ["localhost"] });
});

test("an address as tls-server-name is accepted, and not sent", async () => {
  expect(await listWith("127.0.0.1")).toEqual({ names: [false] });
});

test.each(["127.0.0.2", "::1", "other.example"])(
  "no request is sent if the certificate lacks the tls-server-name %s",
  async (name) => {
    expect(await listWith(name)).toEqual({ names: [], error: expect.stringContaining(name) });
  },
);
