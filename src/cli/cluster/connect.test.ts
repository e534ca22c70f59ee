import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { sendJson, startScriptedApi } from "../../../test/support/scripted-api.ts";
import { KubeError, type KubeReader } from "../../library/kube/index.ts";
import { createFakeKube } from "../../library/simkube/index.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { readSettings } from "../settings/settings.ts";
import { chooseNamespace } from "./clusters.ts";
import { variablesFor, withKubernetes } from "./connect.ts";

async function withClusters(namespaces: readonly string[]): Promise<KubeReader> {
  const kube = createFakeKube();
  for (const namespace of namespaces)
    await kube.create(CephCluster, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephCluster",
      metadata: { namespace, name: "ceph" },
      spec: {},
    });
  return kube;
}

test.each([
  ["given", "a", ["a"], "given"],
  [undefined, "a", ["a", "rook-ceph"], "a"],
  [undefined, "default", ["b"], "b"],
  [undefined, "default", ["b", "rook-ceph"], "rook-ceph"],
  [undefined, undefined, [], "rook-ceph"],
])(
  "with -n %s, a context for %s and clusters in %j, the namespace is %s",
  async (given, namespace, clusters, chosen) => {
    expect(
      await chooseNamespace(
        { kube: await withClusters(clusters), credentials: { namespace } },
        given,
      ),
    ).toBe(chosen);
  },
);

test("the user chooses among several clusters", async () => {
  const connection = {
    kube: await withClusters(["b", "a"]),
    credentials: { namespace: undefined },
  };
  await expect(chooseNamespace(connection, undefined)).rejects.toThrow(
    "the namespaces a, b each have a CephCluster; choose one with -n",
  );
});

test("a user with rights in one namespace gets that of the context", async () => {
  const all = await withClusters(["a"]);
  const list: KubeReader["list"] = (kind, where) =>
    where?.namespace === "a"
      ? all.list(kind, where)
      : Promise.reject(new KubeError("forbidden", "no"));
  expect(
    await chooseNamespace({ kube: { ...all, list }, credentials: { namespace: "a" } }, undefined),
  ).toBe("a");
});

test.each([
  ["10.96.0.1", "https://10.96.0.1:443", "librados"],
  ["fd00::1", "https://[fd00::1]:443", "librados"],
  ["10.96.0.1", "https://staging.example.com:6443", "exec"],
])(
  "in a Pod whose API server is %s, a command for %s reaches Ceph through %s",
  (host, server, transport) => {
    expect(
      readSettings({}, variablesFor({ server }, { KUBERNETES_SERVICE_HOST: host })).cephTransport,
    ).toBe(transport);
  },
);

test("a command takes its time of day from the API server", async () => {
  const serverTime = Date.UTC(2020, 0, 1);
  await using api = await startScriptedApi();
  api.answer((_request, response) => {
    response.setHeader("date", new Date(serverTime).toUTCString());
    sendJson(response, { metadata: {}, items: [] });
  });
  await using folder = await mkdtempDisposable(join(tmpdir(), "connect-"));
  const kubeconfig = join(folder.path, "kubeconfig");
  const config = {
    "current-context": "test",
    contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
    clusters: [{ name: "test", cluster: { server: api.credentials.server } }],
    users: [{ name: "test", user: {} }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));

  const now = await withKubernetes(
    { kubeconfig, context: undefined },
    { env: {} },
    async ({ kube, clock }) => {
      await kube.list(CephCluster);
      return clock.now();
    },
  );

  expect(new Date(now).toISOString()).toMatch(/^2020-01-01T00/);
});
