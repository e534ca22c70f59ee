// Each test shows a fault of client-node for which src/library/kube has code of its own. If one
// fails after an update, the library has mended the fault: delete the test, and the code that its
// group names.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import type { IncomingMessage, RequestListener } from "node:http";
import { createServer, get, type RequestOptions } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import {
  CoreV1Api,
  Exec,
  KubeConfig,
  makeInformer,
  type User,
  Watch,
} from "@kubernetes/client-node";
import { acceptExec } from "../../../test/support/mock-exec.ts";
import {
  type Listening,
  listenOnLoopback,
  startHttpProxy,
} from "../../../test/support/mock-proxies.ts";
import { sendJson, sendStatus } from "../../../test/support/scripted-api.ts";
import { makeCertificate } from "../simkube/http/certificate.ts";

const tls = await makeCertificate(Date.now());
const caData = Buffer.from(tls.cert).toString("base64");
let folder: string;
let toClose: Listening[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "client-node-"));
  toClose = [];
});
afterEach(async () => {
  jest.restoreAllMocks();
  for (const each of toClose) await each.close();
  await rm(folder, { recursive: true });
});

function configOf(user: Partial<User>, cluster: object = {}): KubeConfig {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: "c", server: "https://127.0.0.1:1", caData, skipTLSVerify: false, ...cluster },
    { name: "u", ...user },
  );
  return config;
}

async function optionsOf(config: KubeConfig): Promise<RequestOptions> {
  const options = {};
  await config.applyToHTTPSOptions(options);
  return options;
}

async function serve(listener: RequestListener, onUpgrade?: ReturnType<typeof acceptExec>) {
  const server = createServer(tls, listener);
  const api = await listenOnLoopback(onUpgrade ? server.on("upgrade", onUpgrade) : server);
  toClose.push(api);
  return { port: api.port, config: configOf({}, { server: `https://127.0.0.1:${api.port}` }) };
}

describe("credentials/kubeconfig.ts and kubeconfig-credentials.ts, because KubeConfig", () => {
  function load(user: object, context: object = { user: "u" }): KubeConfig {
    const config = new KubeConfig();
    const clusters = [
      {
        name: "c",
        cluster: { server: "https://127.0.0.1:1", "certificate-authority-data": caData },
      },
    ];
    const contexts = [{ name: "x", context: { cluster: "c", ...context } }];
    config.loadFromString(
      JSON.stringify({ "current-context": "x", clusters, contexts, users: [{ name: "u", user }] }),
    );
    return config;
  }

  test("refuses files that share a name", () => {
    expect(() => load({}).mergeConfig(load({}))).toThrow("Duplicate cluster");
  });

  test("quotes a token when the YAML is invalid", () => {
    expect(() => new KubeConfig().loadFromString("token: MADE-UP\n\tx: 1")).toThrow("MADE-UP");
  });

  test("drops tokenFile, and the UID and the groups of an impersonation", async () => {
    await writeFile(join(folder, "token"), "t");
    const { headers } = await optionsOf(
      load({
        tokenFile: join(folder, "token"),
        as: "guest",
        "as-uid": "7",
        "as-groups": ["guests"],
      }),
    );
    expect(headers).toEqual({ "Impersonate-User": "guest" });
  });

  test("ignores the CA if the context has no user", async () => {
    expect([
      (await optionsOf(load({}))).ca?.toString(),
      (await optionsOf(load({}, {}))).ca,
    ]).toEqual([tls.cert, undefined]);
  });
});

describe("credentials/client-library.ts and library-credentials.ts, because KubeConfig", () => {
  test("keeps a replaced token for a minute, with its line break", async () => {
    const tokenFile = join(folder, "token");
    const config = configOf({ authProvider: { config: { tokenFile } } });
    for (const token of ["old\n", "new\n"]) {
      await writeFile(tokenFile, token);
      expect((await optionsOf(config)).headers).toEqual({ Authorization: "Bearer old\n" });
    }
  });

  test("sends the word undefined for a missing password", async () => {
    expect((await optionsOf(configOf({ username: "me" }))).auth).toBe("me:undefined");
  });
});

describe("credentials/credential-plugin.ts, because KubeConfig", () => {
  const plugin = (script: string) => configOf({ exec: { command: "sh", args: ["-c", script] } });

  test("gives a plugin no KUBERNETES_EXEC_INFO, and pipes in place of the terminal, so that a prompt hangs unseen", async () => {
    const isHidden =
      "[ -S /dev/stdin -o -p /dev/stdin ] && ! [ /dev/stderr -ef /proc/$PPID/fd/2 ] && echo hidden";
    const { headers } = await optionsOf(
      plugin(`echo "{\\"status\\":{\\"token\\":\\"$KUBERNETES_EXEC_INFO$(${isHidden})\\"}}"`),
    );
    expect(headers).toEqual({ Authorization: "Bearer hidden" });
  });

  test("quotes a plugin's output that is not JSON", async () => {
    await expect(optionsOf(plugin("echo MADE-UP"))).rejects.toThrow("MADE-UP");
  });
});

describe("client/connections.ts and proxy.ts, because KubeConfig's agent", () => {
  const ask = async (config: KubeConfig) => {
    const options = await optionsOf(config);
    return new Promise<IncomingMessage>((resolve, reject) => {
      get(config.getCurrentCluster()?.server ?? "", options, (response) =>
        resolve(response.resume()),
      ).on("error", reject);
    });
  };

  test("keeps a replaced CA", async () => {
    const caFile = join(folder, "ca.crt");
    const config = configOf({}, { caFile });
    for (const ca of ["old", "new"]) {
      await writeFile(caFile, ca);
      expect((await optionsOf(config)).agent).toMatchObject({
        options: { ca: Buffer.from("old") },
      });
    }
  });

  test("ignores HTTPS_PROXY", async () => {
    const { port } = await serve((_request, response) => response.end());
    const proxy = await startHttpProxy(port, "me:word");
    toClose.push(proxy);
    jest.replaceProperty(process, "env", { HTTPS_PROXY: `http://me:word@127.0.0.1:${proxy.port}` });
    // no rule exempts this address from the proxy, and a direct connection to it stays on this
    // machine
    await ask(configOf({}, { server: `https://0.0.0.0:${port}`, tlsServerName: "localhost" }));
    expect(proxy.asked).toEqual([]);
  });
});

describe("client/http-*.ts, because a generated client", () => {
  const web = { namespace: "default", name: "web" };

  test("opens a connection for each request", async () => {
    const sockets = new Set<unknown>();
    const { config } = await serve(({ socket }, response) =>
      sendJson(response, { metadata: { name: String(sockets.add(socket).size) } }),
    );
    const api = config.makeApiClient(CoreV1Api);
    for (let count = 0; count < 5; count++) await api.readNamespacedPod(web);
    expect(sockets.size).toBe(5);
  });

  test("drops the fields of a newer Kubernetes, which an update would then remove", async () => {
    const { config } = await serve((_request, response) =>
      sendJson(response, { spec: { nodeName: "a", newField: 1 } }),
    );
    expect(JSON.stringify(await config.makeApiClient(CoreV1Api).readNamespacedPod(web))).toBe(
      '{"spec":{"nodeName":"a"}}',
    );
  });
});

describe("client/retry.ts, because a generated client", () => {
  test("does not try again after 429", async () => {
    const listener = jest.fn<RequestListener>((_request, response) =>
      sendStatus(response, 429, { retryAfter: "0" }),
    );
    const { config } = await serve(listener);
    await expect(config.makeApiClient(CoreV1Api).listNode()).rejects.toMatchObject({ code: 429 });
    expect(listener).toHaveBeenCalledTimes(1);
  });
});

describe("client/http-watch.ts and watch-stream.ts, because Watch", () => {
  async function watch(listener: RequestListener) {
    const { config } = await serve(listener);
    const types: string[] = [];
    const { promise, resolve } = Promise.withResolvers<unknown>();
    await new Watch(config).watch("/api/v1/pods", {}, (type) => types.push(type), resolve);
    return { error: await promise, types };
  }

  test("skips a broken event without an error, so that a cache would miss a change", async () => {
    expect(
      await watch((_request, response) => response.end('{"type":"DELE\n{"type":"ADDED"}\n')),
    ).toEqual({
      error: null,
      types: ["ADDED"],
    });
  });

  test("hides why the server refuses", async () => {
    expect(
      (await watch((_request, response) => sendStatus(response, 403, { message: "no role" })))
        .error,
    ).toMatchObject({
      message: "Forbidden",
    });
  });
});

describe("cache/, because the informer", () => {
  test("stops for good after one failed list", async () => {
    const list = jest.fn(() => Promise.reject(new Error("the server restarts")));
    const informer = makeInformer(configOf({}), "/api/v1/pods", list);
    const errors: unknown[] = [];
    informer.on("error", (error) => errors.push(error));
    jest.useFakeTimers();
    try {
      await informer.start();
      await jest.advanceTimersByTimeAsync(3_600_000);
    } finally {
      jest.useRealTimers();
    }
    expect([errors.length, list.mock.calls.length]).toEqual([1, 1]);
  });
});

describe("the connection in client/exec-session.ts, because that of Exec", () => {
  const exec = (config: KubeConfig, stdin: Readable | null, onStatus = () => {}) =>
    new Exec(config).exec(
      "default",
      "web",
      "main",
      ["cat"],
      new PassThrough(),
      null,
      stdin,
      false,
      onStatus,
    );

  test("hides why the server refuses", async () => {
    const { config } = await serve((_request, response) =>
      sendStatus(response, 403, { message: "no role" }),
    );
    await expect(exec(config, null)).rejects.toMatchObject({
      message: "Unexpected server response: 403",
    });
  });

  test("closes after the input with version 4 of the protocol, and so loses the exit code", async () => {
    const { config } = await serve(() => {}, acceptExec(["v4.channel.k8s.io"]));
    const onStatus = jest.fn();
    const socket = await exec(config, Readable.from(["hello"]), onStatus);
    await new Promise<void>((resolve) => socket.once("close", resolve));
    expect(onStatus).not.toHaveBeenCalled();
  });
});
