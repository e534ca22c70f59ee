import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "@jest/globals";
import { parseAllDocuments } from "yaml";
import { z } from "zod";
import { newKubeConfig } from "../../kube/credentials/client-library.ts";
import {
  ConfigMap,
  CustomResourceDefinition,
  type Kind,
  Namespace,
  Node,
  Pod,
  Secret,
  systemClock,
} from "../../kube/index.ts";
import {
  createFakeKube,
  kubeconfigFor,
  makeCertificate,
  startApiServer,
} from "../../simkube/index.ts";
import { defineOperator, defineResource, describeOperator, manifestsOf } from "../index.ts";
import { runCommand } from "./run-operator.ts";

const Widget = defineResource({
  group: "example.org",
  kind: "Widget",
  spec: z.object({ mode: z.enum(["on", "off"]).default("on") }),
});

function widgets(onPass = () => {}) {
  return defineOperator("widgets", (manager) => {
    manager.allow(Node, "get");
    manager
      .controller(Widget)
      .owns(ConfigMap)
      .references(Secret, () => "key")
      .finalize("example.org/cleanup", () => {})
      .reconcile(onPass);
  });
}

async function run(args: string[], env = {}) {
  const stdout = new PassThrough({ highWaterMark: 1e6 });
  const stderr = new PassThrough();
  const stop = new AbortController();
  const operator = defineOperator("widgets", async (manager) => {
    await setImmediate();
    widgets(() => stop.abort()).setup(manager);
  });
  const exitCode = await runCommand(operator, {
    program: "node main.ts",
    args,
    env,
    stdout,
    stderr,
    stop: stop.signal,
  });
  return { exitCode, stdout: String(stdout.read() ?? ""), stderr: String(stderr.read() ?? "") };
}

test("the rights follow from the declarations", () => {
  const rules = describeOperator(widgets()).rules();
  expect(
    rules.map(
      ({ apiGroups, resources, verbs }) =>
        `${apiGroups.join()} ${resources.join()}: ${verbs.join(" ")}`,
    ),
  ).toEqual([
    " configmaps: get list watch create update patch delete",
    " events: get create patch",
    " nodes: get",
    " secrets: get list watch",
    "example.org widgets: get list watch patch",
    "example.org widgets/finalizers: update",
    "example.org widgets/status: patch",
  ]);
});

test("crds prints YAML in which Kubernetes reads the same values", async () => {
  const { stdout } = await run(["crds"]);
  expect(parseAllDocuments(stdout, { version: "1.1" }).map((document) => document.toJS())).toEqual([
    Widget.crd(),
  ]);
});

test("the CRD of another group's kind is installed only if the operator provides it", () => {
  const Pool = defineResource({ group: "ceph.rook.io", kind: "Pool", spec: z.object({}) });
  const Part = defineResource({ group: "example.org", kind: "Part", spec: z.object({}) });
  const installed = (...provided: readonly (typeof Pool)[]) => {
    const operator = defineOperator("widgets", (manager) => {
      for (const kind of provided) manager.provide(kind);
      manager
        .controller(Widget)
        .owns(Part)
        .references(Pool, () => "a")
        .reconcile(() => {});
    });
    return describeOperator(operator)
      .crds()
      .map(({ metadata }) => metadata.name);
  };

  expect(installed()).toEqual(["widgets.example.org", "parts.example.org"]);
  expect(installed(Pool, Part)).toEqual([
    "widgets.example.org",
    "parts.example.org",
    "pools.ceph.rook.io",
  ]);
});

test.each([["crds"], ["manifests", "--image", "widgets:1"]])(
  "%s names each CRD that it omits",
  async (...args) => {
    const Backup = defineResource({
      group: "backup.example.org",
      kind: "Backup",
      spec: z.object({}),
    });
    const warningsOf = async (isProvided: boolean) => {
      const operator = defineOperator("widgets", (manager) => {
        if (isProvided) manager.provide(Backup);
        manager
          .controller(Widget)
          .owns(Backup)
          .owns(ConfigMap)
          .reconcile(() => {});
      });
      const stdout = new PassThrough().resume();
      const stderr = new PassThrough();
      expect(
        await runCommand(operator, {
          program: "node main.ts",
          args,
          env: {},
          stdout,
          stderr,
          stop: AbortSignal.abort(),
        }),
      ).toBe(0);
      return String(stderr.read() ?? "");
    };

    expect(await warningsOf(false)).toMatch(
      /^widgets: The CRD backups.backup.example.org is omitted, .*manager.provide\(Backup\).*\n$/,
    );
    expect(await warningsOf(true)).toBe("");
  },
);

test("two versions of a kind are refused, because the second CRD would replace the first", () => {
  const Newer = defineResource({
    group: "example.org",
    version: "v2",
    kind: "Widget",
    spec: z.object({}),
  });
  const operator = defineOperator(
    "widgets",
    (manager) =>
      void manager
        .controller(Widget)
        .owns(Newer)
        .reconcile(() => {}),
  );

  expect(() => describeOperator(operator).crds()).toThrow(
    "widgets.example.org would have the versions example.org/v1 and example.org/v2",
  );
});

test("manifests has a namespace only if it is the operator's own", async () => {
  const kinds = async (...more: string[]) =>
    (await run(["manifests", "--image", "widgets:1", ...more])).stdout.match(/(?<=^kind: ).+/gm);
  const rest = [
    "ServiceAccount",
    "ClusterRole",
    "ClusterRoleBinding",
    "Role",
    "RoleBinding",
    "Deployment",
  ];
  expect(await kinds()).toEqual(["CustomResourceDefinition", "Namespace", ...rest]);
  expect(await kinds("-n", "shared")).toEqual(["CustomResourceDefinition", ...rest]);
});

test("the Deployment gets the operator's variables, volumes and resources", () => {
  const volumes = [{ name: "token", secret: { secretName: "token" } }];
  const ofContainer = {
    env: [{ name: "SERVICE_URL", value: "https://example.org" }],
    volumeMounts: [{ name: "token", mountPath: "/token" }],
    resources: { limits: { memory: "1Gi" } },
  };
  const operator = defineOperator("widgets", () => {}, { pod: { volumes, ...ofContainer } });

  expect(manifestsOf(operator, { image: "widgets:1" }).at(-1)).toMatchObject({
    spec: { template: { spec: { volumes, containers: [{ image: "widgets:1", ...ofContainer }] } } },
  });
});

test("manifests passes its flags on, and limits the rights to the watched namespace", async () => {
  const { stdout } = await run([
    "manifests",
    "--image",
    "widgets:1",
    "--watch-namespace",
    "team",
    "--port",
    "9090",
    "--verbose",
  ]);
  const objects = parseAllDocuments(stdout).map((document) => document.toJS());
  const args = [
    "--production",
    "--namespace",
    "widgets-system",
    "--watch-namespace",
    "team",
    "--port",
    "9090",
    "--verbose",
  ];
  const inTeam = { name: "widgets-operator", namespace: "team" };

  expect(objects.slice(3)).toMatchObject([
    { kind: "ClusterRole", rules: [{ resources: ["nodes"] }] },
    { kind: "ClusterRoleBinding" },
    { kind: "Role", metadata: inTeam, rules: describeOperator(widgets()).rules().toSpliced(2, 1) },
    {
      kind: "RoleBinding",
      metadata: inTeam,
      roleRef: { kind: "Role", name: inTeam.name },
      subjects: [{ namespace: "widgets-system" }],
    },
    { kind: "Role", metadata: { namespace: "widgets-system" }, rules: [{ resources: ["leases"] }] },
    { kind: "RoleBinding" },
    { spec: { template: { spec: { containers: [{ args, ports: [{ containerPort: 9090 }] }] } } } },
  ]);
  expect((await run(["manifests", "--image", "widgets:1", "--port", "0"])).stdout).not.toMatch(
    /Probe|containerPort/,
  );
});

test("an operator for one namespace has a ClusterRole only for cluster-scoped kinds, and for the events about them", () => {
  const clusterRoles = (kind: Kind) => {
    const operator = defineOperator("one", (manager) =>
      manager.controller(kind).reconcile(() => {}),
    );
    return manifestsOf(operator, { image: "one:1", watchNamespace: "team" }).filter(
      (object) => object.kind === "ClusterRole",
    );
  };

  expect(clusterRoles(Pod)).toEqual([]);
  expect(clusterRoles(Node)).toMatchObject([
    { rules: ["events", "nodes", "nodes/status"].map((name) => ({ resources: [name] })) },
  ]);
});

test("a controller that writes no status gets no right to it", () => {
  const operator = defineOperator("reader", (manager) =>
    manager.controller(Pod, { writesStatus: false }).reconcile(() => {}),
  );

  expect(describeOperator(operator).rules()).toMatchObject([
    { resources: ["events"] },
    { resources: ["pods"] },
  ]);
});

test("a controller whose status the runtime writes cannot give up that right", () => {
  const operator = defineOperator("reader", (manager) =>
    manager.controller(Widget, { writesStatus: false }).reconcile(() => {}),
  );

  expect(() => describeOperator(operator)).toThrow("remove writesStatus");
});

test("a right can be for a subresource or for some names, and no names give no right", () => {
  const operator = defineOperator("narrow", (manager) => {
    manager.allow({ ...Pod, subresource: "log" }, "get");
    manager.allow({ ...Secret, names: ["key"] }, "get");
    manager.allow({ ...Secret, names: [] }, "delete");
    manager.allow(Secret, "create");
  });

  expect(describeOperator(operator).rules().slice(1)).toEqual([
    { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] },
    { apiGroups: [""], resources: ["secrets"], verbs: ["create"] },
    { apiGroups: [""], resources: ["secrets"], verbs: ["get"], resourceNames: ["key"] },
  ]);
});

test("describeOperator refuses a setup for which it cannot wait", () => {
  expect(() => describeOperator(defineOperator("late", () => setImmediate()))).toThrow(
    "The setup of late is async",
  );
});

test.each([
  [["manifests"], "add --image NAME"],
  [["install"], 'There is no command "install"'],
  [["--ports", "1"], "Unknown option '--ports'; see node main.ts --help."],
  [["--port", "http"], '--port is "http"'],
  [["--watch-namespace", "a,b"], "use the name of one namespace"],
  [[], "No kubeconfig found"],
])("%j gets one sentence", async (args, message) => {
  expect(await run(args)).toEqual({
    exitCode: 2,
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});

test("run names the server, and can be stopped while it waits for the first answer", async () => {
  const stdout = new PassThrough();
  const stop = new AbortController();
  const silent = createServer((socket) => {
    socket.on("error", () => {}).resume();
    stop.abort(new Error("Received SIGINT"));
  });
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const server = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const kubeConfig = newKubeConfig(
    { name: "silent", server, skipTLSVerify: false },
    { name: "me" },
  );
  const io = {
    program: "node main.ts",
    args: [],
    env: {},
    stdout,
    stderr: stdout,
    stop: stop.signal,
    kubeConfig,
  };
  try {
    expect(await runCommand(widgets(), io)).toBe(0);
    expect(String(stdout.read())).toContain(server);
  } finally {
    silent.close();
  }
});

test("run names the remedy for a missing CRD and for missing rights, and then reconciles until it is stopped", async () => {
  const kube = createFakeKube({ strict: true });
  const tls = await makeCertificate(Date.now());
  const server = await startApiServer({
    store: kube.store,
    clock: systemClock,
    tls,
    token: "token",
  });
  const folder = await mkdtemp(join(tmpdir(), "jackdaw-"));
  const env = { KUBECONFIG: join(folder, "kubeconfig") };
  try {
    const kubeconfig = kubeconfigFor({
      url: server.url,
      cert: tls.cert,
      token: "token",
      namespace: "default",
    });
    await writeFile(env.KUBECONFIG, kubeconfig);
    expect((await run([], env)).stderr).toBe(
      "widgets: The cluster has no CRD for Widget. Install it: node main.ts crds | kubectl apply -f -\n",
    );
    await writeFile(
      `${env.KUBECONFIG}.developer`,
      kubeconfig.replace(/token: .*/, "$&\n      as: developer"),
    );
    await kube.create(Namespace, {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: "default" },
    });
    await kube.create(CustomResourceDefinition, Widget.crd());
    await kube.create(Widget, Widget.build({ name: "web" }, {}));
    const asDeveloper = ["--kubeconfig", `${env.KUBECONFIG}.developer`];
    expect((await run(asDeveloper)).stderr).toMatch(
      /in all namespaces: .+ With permissions in one namespace, add --watch-namespace NAME.\n$/,
    );
    expect((await run([...asDeveloper, "--watch-namespace", "team"])).stderr).toMatch(
      /in the namespace team: .+ on widgets.example.org.\n$/,
    );
    expect(await run([], env)).toMatchObject({ exitCode: 0, stderr: "" });
    expect(await kube.list(Widget)).toMatchObject([
      { metadata: { finalizers: ["example.org/cleanup"] } },
    ]);
  } finally {
    await server.close();
    await rm(folder, { recursive: true });
  }
});
