import { execFile } from "node:child_process";
import { mkdir, mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { createServer, type Server } from "node:https";
import { createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TLSSocket } from "node:tls";
import { inspect, promisify } from "node:util";
import { afterEach, beforeEach, describe, expect, test } from "@jest/globals";
import { generate, type SelfsignedOptions } from "selfsigned";
import { stringify } from "yaml";
import { acceptExec, sendExecStatus } from "../../../../test/support/mock-exec.ts";
import {
  type Listening,
  listenOnLoopback,
  startHttpProxy,
  startSocksProxy,
} from "../../../../test/support/mock-proxies.ts";
import { sendJson, sendStatus } from "../../../../test/support/scripted-api.ts";
import { type Certificate, makeCertificate } from "../../simkube/http/certificate.ts";
import { createVirtualClock, type VirtualClock } from "../../simkube/virtual-clock.ts";
import { createHttpKube } from "../client/http-kube.ts";
import { createPodExec } from "../client/pod-exec.ts";
import { Pod } from "../kinds.ts";
import { silentLogger } from "../logger.ts";
import type { ClusterCredentials } from "./cluster-credentials.ts";
import { loadCredentials } from "./credentials.ts";
import { kubeconfigCredentials } from "./kubeconfig-credentials.ts";

const tls = await makeCertificate(Date.now());
const base64 = (text: string) => Buffer.from(text).toString("base64");
const secret = "MADE-UP-0123456789abcdef";

let folder: string;
let clock: VirtualClock;
let server: Server;
let api: Listening;
let toClose: Pick<Listening, "close">[];
/** The requests that the API server got, including those for exec. */
let requests: IncomingMessage[];
let rejected: string[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "credentials-"));
  clock = createVirtualClock();
  [requests, rejected] = [[], []];
  const isRejected = ({ headers }: IncomingMessage) =>
    rejected.includes(headers.authorization ?? "");
  const exec = acceptExec(["v5.channel.k8s.io"], (socket) =>
    sendExecStatus(socket, { status: "Success" }),
  );
  server = createServer(
    { ...tls, requestCert: true, rejectUnauthorized: false },
    (request, response) => {
      requests.push(request);
      if (request.url?.includes("gateway") === true)
        response.writeHead(400).end(`Refused: ${JSON.stringify(request.headers.authorization)}`);
      else if (isRejected(request)) sendStatus(response, 401);
      else if (request.url?.includes("watch=") === true) response.end();
      else sendJson(response, { metadata: {} });
    },
  ).on("upgrade", (request, connection, head) => {
    requests.push(request);
    if (isRejected(request)) connection.end("HTTP/1.1 401 Unauthorized\r\n\r\n");
    else exec(request, connection, head);
  });
  api = await listenOnLoopback(server);
  toClose = [api];
});
afterEach(async () => {
  for (const each of toClose.reverse()) await each.close();
  await rm(folder, { recursive: true });
});

async function write(name: string, content: string | object): Promise<string> {
  const file = join(folder, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, typeof content === "string" ? content : stringify(content), {
    mode: 0o700,
  });
  return file;
}

function configOf(user: object, cluster: object = {}) {
  const usual = {
    server: `https://127.0.0.1:${api.port}`,
    "certificate-authority-data": base64(tls.cert),
  };
  return {
    "current-context": "main",
    contexts: [{ name: "main", context: { cluster: "main", user: "me" } }],
    clusters: [{ name: "main", cluster: { ...usual, ...cluster } }],
    users: [{ name: "me", user }],
  };
}

const load = async (user: object, cluster: object = {}, env = {}) =>
  loadCredentials({ kubeconfig: await write("config", configOf(user, cluster)), env, clock });

function kubeOf(credentials: ClusterCredentials, patienceMs = 30_000) {
  const kube = createHttpKube({
    credentials,
    clock,
    log: silentLogger,
    userAgent: "test/1",
    patienceMs,
  });
  toClose.push(kube);
  return kube;
}

/** The three ways to ask the API server. */
const ways = {
  list: (credentials: ClusterCredentials) => kubeOf(credentials).listForWatch(Pod),
  watch: (credentials: ClusterCredentials) =>
    kubeOf(credentials).watch(Pod, { resourceVersion: "1" })[Symbol.asyncIterator]().next(),
  exec: (credentials: ClusterCredentials) =>
    createPodExec(credentials)({ namespace: "a", pod: "b", container: "c", command: ["d"] }, {}),
};

async function askInAllWays(credentials: ClusterCredentials): Promise<void> {
  for (const ask of Object.values(ways)) await ask(credentials);
}

const tokens = () => requests.map(({ headers }) => headers.authorization?.replace("Bearer ", ""));
const thrice = <T>(value: T) => [value, value, value];

/** The message of the error; fails if the error or any of its causes contains the secret. */
async function complaint(failing: Promise<unknown>): Promise<string> {
  const error = await failing.then(
    () => new Error("It did not fail"),
    (thrown: Error) => thrown,
  );
  expect(inspect(error, { depth: 9 })).not.toContain(secret.slice(0, 8));
  return error.message.replaceAll(`${folder}/`, "");
}

describe("several files", () => {
  test("the first one with a name takes precedence, and missing and empty ones do not count", async () => {
    const files = [
      await write("empty", ""),
      await write("a", configOf({ token: "first" })),
      await write("b", configOf({ token: "second" })),
    ];
    await askInAllWays(
      await loadCredentials({ env: { KUBECONFIG: [join(folder, "missing"), ...files].join(":") } }),
    );
    expect(tokens()).toEqual(thrice("first"));
  });

  test("the current context may be in a later one, and paths start at the folder of their file", async () => {
    const { users, ...rest } = configOf(
      { tokenFile: "token" },
      { "certificate-authority-data": null, "certificate-authority": "ca.crt" },
    );
    await Promise.all([write("a/token", "from-file\n"), write("b/ca.crt", tls.cert)]);
    const files = [
      await write("a/config", { "current-context": "", users }),
      await write("b/config", rest),
    ];
    await askInAllWays(await loadCredentials({ env: { KUBECONFIG: files.join(":") } }));
    expect(tokens()).toEqual(thrice("from-file"));
  });

  test("a broken entry of another context does not matter, and client-node gets all others", async () => {
    const config = configOf({ token: "mine" });
    const broken = await write("b", {
      clusters: [{ name: "broken", cluster: {} }],
      contexts: [{ name: 2, context: { cluster: "main" } }],
    });
    const credentials = await loadCredentials({
      env: { KUBECONFIG: `${await write("a", config)}:${broken}` },
      context: "",
    });
    const forClientNode = await credentials.kubeConfig();
    expect(forClientNode.getCurrentUser()?.token).toBe("mine");
    expect(forClientNode.getContexts().map(({ name }) => name)).toEqual(["main", "2"]);
  });
});

test("a kubeconfig may have a byte order mark, and must be UTF-8", async () => {
  const kubeconfig = join(folder, "config");
  const text = `\uFEFF${stringify(configOf({ token: "mine" }))}`;
  await writeFile(kubeconfig, text);
  await ways.list(await loadCredentials({ kubeconfig, env: {} }));
  expect(tokens()).toEqual(["mine"]);

  await writeFile(kubeconfig, text, "utf16le");
  await expect(loadCredentials({ kubeconfig, env: {} })).rejects.toThrow(
    `The kubeconfig ${kubeconfig} is not UTF-8: save it as UTF-8.`,
  );
});

describe("a server whose certificate is from an intermediate CA", () => {
  const issue = async (
    name: string,
    ca: Certificate,
    extension: NonNullable<SelfsignedOptions["extensions"]>[number],
  ) => {
    const made = await generate([{ name: "commonName", value: name }], {
      keyType: "ec",
      algorithm: "sha256",
      ca,
      extensions: [extension],
    });
    return { cert: made.cert, key: made.private };
  };
  const authority = (name: string) =>
    issue(name, tls, { name: "basicConstraints", cA: true, critical: true });
  const trusting = ({ cert }: Certificate) =>
    load({ token: "mine" }, { "certificate-authority-data": base64(cert) });
  let ca: Certificate;
  let own: Certificate;

  beforeEach(async () => {
    ca = await authority("intermediate");
    own = await issue("server", ca, {
      name: "subjectAltName",
      altNames: [{ type: 7, ip: "127.0.0.1" }],
    });
    server.setSecureContext(own);
  });

  test.each(["that CA", "its own certificate"])(
    "is trusted if the kubeconfig has %s",
    async (what) => {
      await askInAllWays(await trusting(what === "that CA" ? ca : own));
      expect(tokens()).toEqual(thrice("mine"));
    },
  );

  test("is trusted if the service account has that CA", async () => {
    await Promise.all([write("token", "mine"), write("ca.crt", ca.cert)]);
    const env = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: String(api.port) };
    await ways.list(await loadCredentials({ env, serviceAccountDir: folder }));
    expect(tokens()).toEqual(["mine"]);
  });

  test("is not trusted with another CA of the same root", async () => {
    await expect(ways.list(await trusting(await authority("other")))).rejects.toThrow(
      "unable to get local issuer certificate",
    );
  });

  // a process reads the system's store once, so this needs a new one
  test("is trusted by the system's store, unless the kubeconfig has a CA", async () => {
    const program = `
      import { get } from "node:https";
      import { createConnectionPool } from "./src/library/kube/client/connections.ts";
      const [server, other] = JSON.parse(process.env.GIVEN);
      for (const tls of [{}, { ca: other }]) {
        const agent = await createConnectionPool({ server, tls: async () => tls }).agent();
        const answer = new Promise((done) => get(server, { agent }, (got) => done(got.statusCode)).on("error", ({ code }) => done(code)));
        console.log(String(await answer));
        agent.destroy();
      }`;
    const given = JSON.stringify([
      `https://127.0.0.1:${api.port}`,
      (await authority("other")).cert,
    ]);
    const env = { SSL_CERT_FILE: await write("store.pem", ca.cert), GIVEN: given };

    const { stdout } = await promisify(execFile)(
      process.execPath,
      ["--input-type=module", "--eval", program],
      { env },
    );

    expect(stdout).toBe("200\nUNABLE_TO_GET_ISSUER_CERT_LOCALLY\n");
  });
});

describe("a user", () => {
  const idToken = `${base64("{}")}.${base64(JSON.stringify({ exp: 32_472_144_000 }))}.signature`;

  test("with a token file sends its newest content", async () => {
    const credentials = await load({ token: "inline", tokenFile: await write("token", "old") });
    await ways.list(credentials);
    await write("token", "new");
    await clock.advance(60_000);
    await ways.list(credentials);
    expect(tokens()).toEqual(["old", "new"]);
  });

  test("impersonates with a UID, groups and extra fields", async () => {
    const extra = { "example.com/scopes": ["a", "b"] };
    await askInAllWays(
      await load({
        token: "t",
        as: "José",
        "as-uid": 7,
        "as-groups": ["a,b", "c"],
        "as-user-extra": extra,
      }),
    );
    expect(requests.map(({ headersDistinct }) => ({ ...headersDistinct }))).toMatchObject(
      thrice({
        "impersonate-user": [Buffer.from("José").toString("latin1")],
        "impersonate-uid": ["7"],
        "impersonate-group": ["a,b", "c"],
        "impersonate-extra-example.com%2fscopes": ["a", "b"],
      }),
    );
  });

  test.each([
    [{ username: "me", password: "word" }, `Basic ${base64("me:word")}`],
    [{ password: "word" }, `Basic ${base64(":word")}`],
    [{ token: 123 }, "123"],
    [{ token: "t", tokenFile: "missing" }, "t"],
    [
      { token: "t", "client-certificate": "missing", "client-certificate-data": base64(tls.cert) },
      "t",
    ],
    [{ token: "t", exec: { command: "./missing" } }, "t"],
    [{ "auth-provider": { name: "oidc", config: { "id-token": idToken } } }, idToken],
  ])("sends its credentials in case %#", async (user, token) => {
    await ways.list(await load(user));
    expect(tokens()).toEqual([token]);
  });

  test.each([
    ["gcp", "gke-gcloud-auth-plugin"],
    ["azure", "kubelogin"],
  ])("is refused with the auth-provider %s, as kubectl does", async (name, plugin) => {
    await expect(
      load({ "auth-provider": { name, config: { "access-token": "t" } } }),
    ).rejects.toThrow(
      `has the auth-provider "${name}", which Kubernetes has removed: use exec with the plugin ${plugin} instead.`,
    );
  });

  test("may be absent, and the cluster's CA still applies", async () => {
    const config = { ...configOf({}), contexts: [{ name: "main", context: { cluster: "main" } }] };
    await askInAllWays(
      await loadCredentials({ kubeconfig: await write("config", config), env: {} }),
    );
    expect(tokens()).toEqual(thrice(undefined));
  });

  test("impersonates also without TLS", async () => {
    const credentials = await load(
      { token: "t", as: "guest" },
      { server: "http://127.0.0.1:8001" },
    );
    expect(await credentials.headers()).toEqual({ "impersonate-user": "guest" });
  });

  test("sends no token without TLS", async () => {
    expect(
      await (await load({ token: "t" }, { server: "http://127.0.0.1:8001" })).headers(),
    ).toEqual({});
  });
});

describe("a plugin", () => {
  /**
   * A plugin next to the kubeconfig that counts its runs in `$n`, runs `script`, and prints
   * `status`.
   */
  async function plugin(more: object = {}, { script = "", status = '"token":"run-$n"' } = {}) {
    const count = 'echo >>"$0.runs"; n=$(($(wc -l <"$0.runs")))';
    await write(
      "bin/login",
      `#!/bin/sh\n${count}\n${script}\ncat <<END\n{"kind":"ExecCredential","status":{${status}}}\nEND\n`,
    );
    return {
      exec: { apiVersion: "client.authentication.k8s.io/v1", command: "./bin/login", ...more },
    };
  }
  const inTerminal = async (user: object, isInteractive: boolean) => {
    const stdin = await open(await write("typed", "1234\n"));
    const stderr = await open(join(folder, "shown"), "w");
    toClose.push(stdin, stderr);
    const terminal = { stdin: stdin.fd, stderr: stderr.fd, isInteractive };
    return kubeconfigCredentials({
      files: [await write("config", configOf(user))],
      env: {},
      clock,
      terminal,
    });
  };

  test("is found next to the kubeconfig, gets its arguments and variables, and runs once", async () => {
    const user = await plugin(
      { args: ["a b"], env: [{ name: "WHO", value: "me" }] },
      { status: '"token":"$1-$WHO-$n"' },
    );
    const credentials = await load(user);
    await askInAllWays(credentials);
    await clock.advance(3_600_000);
    await ways.list(credentials);
    expect(new Set(tokens())).toEqual(new Set(["a b-me-1"]));
  });

  test.each([true, false])(
    "gets KUBERNETES_EXEC_INFO, with the cluster: %s",
    async (provideClusterInfo) => {
      const user = await plugin(
        { provideClusterInfo, interactiveMode: "Never" },
        { script: 'printf %s "$KUBERNETES_EXEC_INFO" >"$0.info"' },
      );
      await ways.list(
        await load(user, {
          extensions: [{ name: "client.authentication.k8s.io/exec", extension: { audience: "a" } }],
        }),
      );
      const cluster = { ...configOf({}).clusters[0]?.cluster, config: { audience: "a" } };
      expect(JSON.parse(await readFile(join(folder, "bin/login.info"), "utf8"))).toEqual({
        kind: "ExecCredential",
        apiVersion: "client.authentication.k8s.io/v1",
        spec: { interactive: false, ...(provideClusterInfo ? { cluster } : {}) },
      });
    },
  );

  test.each([
    ["IfAvailable", true, "code-1234"],
    ["IfAvailable", false, "code-"],
    ["Never", true, "code-"],
  ])(
    "shows its prompt, and with %s and a terminal (%s) returns %s",
    async (interactiveMode, isInteractive, token) => {
      const user = await plugin(
        { interactiveMode },
        { script: "echo Your code? >&2; read code", status: '"token":"code-$code"' },
      );
      await ways.list(await inTerminal(user, isInteractive));
      expect([await readFile(join(folder, "shown"), "utf8"), ...tokens()]).toEqual([
        "Your code?\n",
        token,
      ]);
    },
  );

  test.each(["list", "watch", "exec"] as const)(
    "runs again if the server rejects its token: %s",
    async (way) => {
      rejected = ["Bearer run-1"];
      await ways[way](await load(await plugin()));
      expect(tokens()).toEqual(["run-1", "run-2"]);
    },
  );

  test("runs again only once for requests that are rejected together", async () => {
    rejected = ["Bearer run-1"];
    const credentials = await load(await plugin());
    await Promise.all(Array.from({ length: 10 }, () => ways.list(credentials)));
    expect(new Set(tokens())).toEqual(new Set(["run-1", "run-2"]));
  });

  test("runs again when its token expires", async () => {
    const expiry = new Date(clock.now() + 10_000).toISOString();
    const credentials = await load(
      await plugin({}, { status: `"token":"run-$n","expirationTimestamp":"${expiry}"` }),
    );
    for (const ms of [0, 9_000, 1_000]) await clock.advance(ms).then(() => ways.list(credentials));
    expect(tokens()).toEqual(["run-1", "run-1", "run-2"]);
  });

  test("may return a client certificate", async () => {
    const status = JSON.stringify({
      clientCertificateData: tls.cert,
      clientKeyData: tls.key,
    }).slice(1, -1);
    const credentials = await load(await plugin({}, { status }));
    await ways.list(credentials);
    expect((requests[0]?.socket as TLSSocket | undefined)?.getPeerCertificate().subject.CN).toBe(
      "simulated-kubernetes",
    );
  });

  test.each([
    [
      { command: "./none", args: [secret], installHint: "Ask IT." },
      {},
      "cannot be started (ENOENT): install it, or correct exec.command.\nAsk IT.",
    ],
    [{}, { script: `echo ${secret}; exit 3` }, "failed (exit code 3): see its messages above."],
    [
      {},
      { script: `echo ${secret}` },
      "printed no ExecCredential with a token, or with a certificate and its key.",
    ],
    [
      {},
      { status: `"clientKeyData":"${secret}"` },
      "printed no ExecCredential with a token, or with a certificate and its key.",
    ],
    [
      { interactiveMode: "Always" },
      {},
      "needs a terminal (interactiveMode: Always): run this command in one.",
    ],
  ])("with %j and %j fails with a sentence", async (more, how, sentence) => {
    const credentials = await inTerminal(await plugin(more, how), false);
    expect(await complaint(ways.list(credentials))).toContain(
      ` of the user "me" in config ${sentence}`,
    );
  });
});

/**
 * Proxy variables do not apply to loopback. They apply to this address, and a direct connection to
 * it would also stay on this machine.
 */
const behindProxy = { server: "https://0.0.0.0:1", "tls-server-name": "localhost" };

describe.each([
  ["http", startHttpProxy],
  ["socks5", startSocksProxy],
] as const)("a proxy with the scheme %s", (scheme, start) => {
  async function startProxy(login = "me:p%40ss") {
    const proxy = await start(api.port, "me:p@ss");
    toClose.push(proxy);
    return { asked: proxy.asked, url: `${scheme}://${login}@127.0.0.1:${proxy.port}` };
  }

  test("in proxy-url carries all requests, whatever the environment says", async () => {
    const { asked, url } = await startProxy();
    await askInAllWays(
      await load(
        { token: "t" },
        { "proxy-url": url },
        { HTTPS_PROXY: "ftp://unused", NO_PROXY: "*" },
      ),
    );
    expect([asked, tokens()]).toEqual([thrice(`127.0.0.1:${api.port}`), thrice("t")]);
  });

  test("in HTTPS_PROXY carries all requests", async () => {
    const { asked, url } = await startProxy();
    await askInAllWays(await load({ token: "t" }, behindProxy, { HTTPS_PROXY: url }));
    expect([asked, tokens()]).toEqual([thrice("0.0.0.0:1"), thrice("t")]);
  });

  test("keeps its connection for the next request, and gets the server's name unresolved", async () => {
    const { asked, url } = await startProxy();
    const kube = kubeOf(
      await load({ token: "t" }, { server: "https://localhost:1", "proxy-url": url }),
    );
    for (let count = 0; count < 3; count++) await kube.list(Pod);
    expect(asked).toEqual(["localhost:1"]);
  });

  test.each(["list", "exec"] as const)(
    "does not stop the check of the server's certificate: %s",
    async (way) => {
      const credentials = await load(
        { token: "t" },
        { server: behindProxy.server, "proxy-url": (await startProxy()).url },
      );
      expect(await complaint(ways[way](credentials))).toContain("does not match certificate");
      expect(requests).toEqual([]);
    },
  );

  test.each(["list", "watch", "exec"] as const)(
    "that refuses the client is named without its password: %s",
    async (way) => {
      const credentials = await load(
        { token: "t" },
        { "proxy-url": (await startProxy(`me:${secret}`)).url },
      );
      expect(await complaint(ways[way](credentials))).toMatch(
        new RegExp(`through the proxy ${scheme}://127.0.0.1:\\d+: .*Authentication`),
      );
    },
  );
});

test.each(["http", "socks5"])(
  "a silent %s proxy is given up after the client's patience",
  async (scheme) => {
    const proxy = await listenOnLoopback(createTcpServer());
    toClose.push(proxy);
    const kube = kubeOf(
      await load({ token: "t" }, { "proxy-url": `${scheme}://127.0.0.1:${proxy.port}` }),
      20,
    );
    expect(await complaint(kube.listForWatch(Pod))).toMatch(
      /through the proxy .*(timed out|no data)/,
    );
  },
);

test("in a Pod, ~/.kube/config comes before the service account, unless it has no context or the program prefers its account", async () => {
  await Promise.all([write("token", "t"), write("ca.crt", tls.cert)]);
  const env = {
    HOME: folder,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: "2222",
  };
  const portWith = async (config: string | object, prefersServiceAccount = false) => {
    await write(".kube/config", config);
    return Number(
      new URL(
        (await loadCredentials({ env, serviceAccountDir: folder, prefersServiceAccount })).server,
      ).port,
    );
  };

  expect([
    await portWith(configOf({})),
    await portWith(""),
    await portWith(configOf({}), true),
  ]).toEqual([api.port, 2222, 2222]);
  // a mistake in the file must not lead to another cluster
  await expect(portWith("current-context: gone")).rejects.toThrow('has no context "gone"');
});

test("in a Pod, HTTPS_PROXY applies unless NO_PROXY covers the API server", async () => {
  await Promise.all([write("token", "t"), write("ca.crt", tls.cert)]);
  const env = { KUBERNETES_SERVICE_HOST: "10.96.0.1", HTTPS_PROXY: "http://proxy:3128/" };
  const proxyOf = async (more: object) =>
    (await loadCredentials({ env: { ...env, ...more }, serviceAccountDir: folder })).proxyUrl;
  expect([await proxyOf({}), await proxyOf({ NO_PROXY: ".svc,10.96.0.0/12" })]).toEqual([
    env.HTTPS_PROXY,
    undefined,
  ]);
});

describe("an error says what is wrong, and contains no secret", () => {
  test.each([
    [
      `users:\n- name: u\n  user:\n    token: ${secret}\n\tx: 1\n`,
      "config is not a kubeconfig: invalid YAML at line 5, column 1 (tab as indent)",
    ],
    [`token: *${secret}`, "config is not a kubeconfig: invalid YAML in an alias"],
    [secret, "The kubeconfig config is invalid: its content must be a map."],
    [`users: ${secret}`, "The kubeconfig config is invalid: users must be a list."],
    [
      "contexts: [{name: a}]",
      "config has no current context: select one with --context (available: a).",
    ],
    [
      "current-context: b",
      'config has no context "b": select another with --context (it has no contexts).',
    ],
    [
      "{current-context: a, contexts: [{name: a, context: {cluster: c}}]}",
      'refers to the cluster "c", which does not exist',
    ],
  ])("for the file %j", async (content, sentence) => {
    expect(
      await complaint(loadCredentials({ kubeconfig: await write("config", content), env: {} })),
    ).toContain(sentence);
  });

  test.each<[user: object, cluster: object, sentence: string]>([
    [{ token: [secret] }, {}, 'The user "me" in config is invalid: token must be a string.'],
    [{ exec: { args: [secret] } }, {}, "exec.command must be a string."],
    [
      { exec: { command: "a", interactiveMode: "never" } },
      {},
      "exec.interactiveMode must be one of Never, IfAvailable, Always.",
    ],
    [
      { tokenFile: secret },
      {},
      'Cannot read the file in tokenFile of the user "me" in config (ENOENT)',
    ],
    [
      { "client-certificate-data": base64(tls.cert), "client-key-data": base64(secret) },
      {},
      "Cannot use the client certificate for https:",
    ],
    [{ "as-groups": ["a"] }, {}, "require a user in the field as."],
    [
      {},
      { server: "127.0.0.1:6443" },
      'The cluster "main" in config is invalid: server must be a URL',
    ],
    [{}, { server: `https://me:${secret}@127.0.0.1:1` }, "no answer from https://127.0.0.1:1: "],
    [
      {},
      { "proxy-url": `socks4://me:${secret}@127.0.0.1` },
      'proxy-url of the cluster "main" in config is not the URL of a proxy',
    ],
  ])("for the user and the cluster in case %#", async (user, cluster, sentence) => {
    expect(await complaint(load(user, cluster).then(ways.list))).toContain(sentence);
  });

  test("for a gateway that quotes the request", async () => {
    const credentials = await load(
      { token: secret },
      { server: `https://127.0.0.1:${api.port}/gateway` },
    );
    expect(await complaint(ways.list(credentials))).toBe(
      'Cannot list pods: Refused: "[redacted]" (HTTP 400)',
    );
  });

  test.each([stringify, JSON.stringify])(
    "for a kubeconfig in KUBECONFIG itself",
    async (format) => {
      const KUBECONFIG = format(configOf({ token: secret }));
      expect(await complaint(loadCredentials({ env: { KUBECONFIG } }))).toMatch(
        /^KUBECONFIG seems to contain a kubeconfig, not a path/,
      );
    },
  );
});
