import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, test } from "@jest/globals";
import { KubeConfig } from "@kubernetes/client-node";
import { createPodSessions } from "./pod-session.ts";

let server: Server | undefined;
afterEach(() => void server?.close());

test.each([
  [403, 'the API server answers exec with status 403; give this user the verbs "get" and "create" on pods/exec'],
  [404, "the API server answers exec with status 404"],
])("a session that the API server refuses with %i ends with the cause", async (status, why) => {
  server = createServer((_, response) => response.writeHead(status).end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const config = new KubeConfig();
  const cluster = { name: "c", server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, skipTLSVerify: true };
  config.loadFromClusterAndUser(cluster, { name: "u" });
  const open = createPodSessions({ kubeConfig: () => Promise.resolve(config) });

  const ended = new Promise((onEnd) => open({ namespace: "a", pod: "b", container: "c", command: ["cat"] }, { onLine: () => {}, onEnd }));

  expect(await ended).toBe(why);
});
