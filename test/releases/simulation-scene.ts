// A program that uses the simulated Kubernetes as the tests of users do, and prints each field that
// it then finds. It also runs in the trees of releases, so it may import only what 0.3.0 exports.

import {
  Deployment,
  Job,
  type Kind,
  type KubeObject,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ResourceQuota,
  Service,
} from "../../src/kube/index.ts";
import {
  createKubeStore,
  createSimControllers,
  createVirtualClock,
  newNode,
  runningNodeStatus,
  typedStore,
} from "../../src/simkube/index.ts";

const clock = createVirtualClock();
const store = createKubeStore({ now: () => clock.now() });
const world = typedStore(store);
const controllers = createSimControllers({
  store,
  clock,
  behaviour: ({ spec }) =>
    spec?.restartPolicy === "Never"
      ? { type: "end", afterMs: 1000, exitCode: spec.containers[0]?.name === "fails" ? 1 : 0 }
      : { type: "serve", readyAfterMs: 100 },
});

function create<T extends KubeObject>(kind: Kind<T>, name: string, spec: object): T {
  const metadata = { namespace: "shop", name };
  const object: KubeObject = { apiVersion: kind.apiVersion, kind: kind.kind, metadata };
  return world.create(kind, { ...object, spec } as unknown as T);
}

const templateOf = (app: string, spec: object) => ({ metadata: { labels: { app } }, spec });

function createObjects(): void {
  const node = world.create(Node, newNode("node1", { address: "192.0.2.1", disks: "" }));
  world.setStatus(Node, node, runningNodeStatus(["192.0.2.1"], clock.now()));
  const hard = { "requests.storage": "10Gi" };
  const quota = create(ResourceQuota, "storage", { hard });
  world.setStatus(ResourceQuota, quota, { hard, used: { "requests.storage": "1Gi" } });
  const resources = { requests: { storage: "1Gi" } };
  create(PersistentVolumeClaim, "data", { accessModes: ["ReadWriteOnce"], resources });
  const selector = { matchLabels: { app: "web" } };
  const containers = [
    { name: "web", image: "web:1", resources: { limits: { cpu: 1, memory: "1024Mi" } } },
    { name: "exporter", image: "exporter:1" },
  ];
  create(Deployment, "web", { selector, template: templateOf("web", { containers }) });
  create(Service, "web", { selector: selector.matchLabels, ports: [{ port: 80 }] });
  create(PodDisruptionBudget, "web", { selector, maxUnavailable: 1 });
  for (const name of ["succeeds", "fails"]) {
    const pod = { restartPolicy: "Never", containers: [{ name, image: "job:1" }] };
    create(Job, name, { backoffLimit: 0, template: templateOf(name, pod) });
  }
}

/** Fields whose values no test can rely on: generated names, IDs, addresses and times. */
const varying = /(^|\.)metadata\.(?!labels\.app$)|uid|Time(stamp)?$|At$|\.volumeName$|\.podIP/;

function linesOf(value: unknown, path: string): string[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([key, inner]) => linesOf(inner, `${path}.${key}`));
  return value === undefined || varying.test(path) ? [] : [`${path} = ${JSON.stringify(value)}`];
}

createObjects();
await clock.advance(30_000);
controllers.stop();

const kinds: readonly Kind[] = [
  Deployment,
  Job,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ResourceQuota,
  Service,
];
const lines = kinds
  .flatMap((kind) => world.list(kind, "shop"))
  .flatMap((object) => {
    const { labels, name } = object.metadata;
    return linesOf(object, `${object.kind}/${labels?.["app"] ?? name}`);
  });
process.stdout.write(`${lines.toSorted().join("\n")}\n`);
