import { expect, test } from "@jest/globals";
import { stored } from "../../../../test/support/stored.ts";
import {
  type Deployment,
  type Kind,
  KubeError,
  type KubeObject,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { isLasting, podRefusals } from "./pod-refusal.ts";

const labels = { app: "mon" };
const withMemory = (memory: string) => ({
  containers: [{ name: "mon", resources: { requests: { memory } } }],
});

function change(daemon: string, memory = "1Gi", more: Record<string, string> = {}) {
  const own = { ...labels, daemon };
  const deployment = (asked: string, further = {}) =>
    stored<Deployment>({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { namespace: "rook-ceph", name: daemon },
      spec: {
        selector: { matchLabels: own },
        template: { metadata: { labels: { ...own, ...further } }, spec: withMemory(asked) },
      },
    });
  const metadata = { name: daemon, labels: own };
  const pod = stored<Pod>({ apiVersion: "v1", kind: "Pod", metadata, spec: withMemory("1Gi") });
  return { daemon, wanted: deployment(memory, more), found: deployment("1Gi"), pod };
}

const noRight = (resource: string) =>
  `User "x" cannot list resource "${resource}" in API group "" in the namespace "a"`;

interface Server {
  readonly refuses?: (pod: KubeObject) => string | undefined;
  readonly quotas?: readonly object[] | "forbidden";
  readonly others?: readonly Stored<Deployment>[];
}

/** The types of the refusals by daemon; `batch` stands for a Pod that fits only alone. */
async function refused(batch: ReturnType<typeof change>[], server: Server) {
  const { refuses, quotas = [], others = [] } = server;
  const seen = {
    context: { namespace: "rook-ceph" },
    pods: batch.map(({ pod }) => pod),
    deployments: [...batch.map(({ found }) => found), ...others],
  };
  const apply = async (kind: Kind, object: KubeObject) => {
    const why = kind.kind === "Pod" ? refuses?.(object) : undefined;
    if (why !== undefined) throw new KubeError("forbidden", why);
    return object;
  };
  const list = async ({ plural }: Kind) => {
    if (quotas === "forbidden") throw new KubeError("forbidden", noRight(plural));
    return plural === "resourcequotas" ? quotas : [];
  };
  const clients = { kube: { apply }, live: { list } } as unknown as Parameters<
    typeof podRefusals
  >[1];
  const refusals = await podRefusals(seen, clients, batch);
  return Object.fromEntries(
    [...refusals].map(([daemon, why]) => [daemon, isLasting(why) ? why.type : "batch"]),
  );
}

const exceeded = (requested: string) =>
  `exceeded quota: q, requested: pods=1,requests.memory=${requested}, used: pods=4,requests.memory=5Gi, limited: pods=4,requests.memory=6Gi`;
const denial = 'admission webhook "x" denied the request: only controllers create Pods';

test.each([
  ["a quota that the new Pod exceeds", exceeded("3Gi"), "quota"],
  ["a quota that has room once the present Pod is gone", exceeded("2Gi"), undefined],
  [
    "Pod Security, which would refuse the present Pod, too",
    'violates PodSecurity "baseline:latest": hostPath volumes',
    "answer",
  ],
  [
    "a Pod that a webhook makes invalid, like the present one",
    'Pod "a" is invalid: spec.containers[1].image: Required value',
    "answer",
  ],
  [
    "a quota whose use is unknown, which would refuse the present Pod, too",
    "status unknown for quota: q, resources: requests.memory",
    "answer",
  ],
  [
    "a webhook that cannot be asked in a dry run",
    'admission webhook "x" does not support dry run',
    undefined,
  ],
  ["a policy that refuses every Pod from the operator", denial, undefined],
])("whether the new Pod counts as refused: %s", async (_case, message, type) => {
  expect(await refused([change("a")], { refuses: () => message })).toEqual({ a: type });
});

test("a policy counts if it accepts the present Pod", async () => {
  const refuses = ({ metadata }: KubeObject) => metadata.labels?.["team"] && denial;

  expect(await refused([change("a", "1Gi", { team: "x" })], { refuses })).toEqual({ a: "answer" });
});

test.each([
  ["the same policy", denial, "answer"],
  ["a quota", exceeded("3Gi"), undefined],
])("a policy against every Pod, once a ReplicaSet is refused by %s", async (_by, message, type) => {
  const conditions = [{ type: "ReplicaFailure", status: "True", message }];
  const others = [{ ...change("b").found, status: { conditions } }];

  expect(await refused([change("a")], { refuses: () => denial, others })).toEqual({ a: type });
});

function quota(used: string, hard: string, spec = {}) {
  const status = { used: { "requests.memory": used }, hard: { "requests.memory": hard } };
  return { metadata: { name: "team" }, spec, status };
}

const growing = () => ["a", "b", "c"].map((daemon) => change(daemon, "2Gi"));

test("the increases of a batch must fit a quota together", async () => {
  expect(await refused(growing(), { quotas: [quota("3Gi", "5Gi")] })).toEqual({ c: "batch" });
});

test("no daemon counts on what another one of its batch frees", async () => {
  const batch = [change("a", "0.5Gi"), change("b", "1.5Gi"), change("c", "1.5Gi")];

  expect(await refused(batch, { quotas: [quota("3Gi", "3.5Gi")] })).toEqual({ c: "batch" });
});

test("a quota counts although a policy keeps the dry run from reaching it", async () => {
  const server = { refuses: () => denial, quotas: [quota("5Gi", "5Gi")] };

  expect(await refused([change("a", "2Gi")], server)).toEqual({ a: "quota" });
});

test("a quota counts although the dry run names only another one", async () => {
  const server = { refuses: () => exceeded("2Gi"), quotas: [quota("5Gi", "5Gi")] };

  expect(await refused([change("a", "2Gi")], server)).toEqual({ a: "quota" });
});

test.each([
  [{ scopes: ["NotBestEffort", "NotTerminating"] }, "quota"],
  [{ scopes: ["BestEffort"] }, undefined],
  [{ scopes: ["Terminating"] }, undefined],
  [priority("In"), undefined],
  [priority("NotIn"), "quota"],
  [priority("Exists"), undefined],
  [priority("DoesNotExist"), "quota"],
])("a full quota with the spec %j gives the refusal %s", async (spec, type) => {
  const { a } = await refused(growing(), { quotas: [quota("3Gi", "3Gi", spec)] });

  expect(a).toBe(type);
});

test.each([
  ["is new", { metadata: { name: "team" }, spec: { hard: { pods: "3" } } }, "quotaPending"],
  ["has a further limit", quota("3Gi", "9Gi", { hard: { pods: "3" } }), "quotaPending"],
  ["was lowered", quota("3Gi", "9Gi", { hard: { "requests.memory": "3Gi" } }), "quotaPending"],
  ["was raised", quota("3Gi", "9Gi", { hard: { "requests.memory": "10Gi" } }), undefined],
  ["is in effect", quota("3Gi", "9Gi", { hard: { "requests.memory": "9216Mi" } }), undefined],
  [
    "is new, and covers other Pods",
    { metadata: { name: "team" }, spec: { hard: { pods: "3" }, scopes: ["Terminating"] } },
    undefined,
  ],
])("whether a daemon waits for the status of a quota that %s", async (_case, given, type) => {
  expect(await refused([change("a", "2Gi")], { quotas: [given] })).toEqual({ a: type });
});

function priority(operator: string) {
  const matchExpressions = [{ scopeName: "PriorityClass", operator, values: ["high"] }];
  return { scopeSelector: { matchExpressions } };
}

test.each<[string, Server]>([
  ["pods", { refuses: () => noRight("pods") }],
  ["resourcequotas", { quotas: "forbidden" }],
])("fails with the missing permission for %s", async (resource, server) => {
  await expect(refused(growing(), server)).rejects.toThrow(noRight(resource));
});
