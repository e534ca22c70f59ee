// A simulated Kubernetes for the tests of `jackdaw check`.

import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { checkInstallation } from "../../src/cli/installation/decide.ts";
import { type Installation, observeInstallation } from "../../src/cli/installation/observe.ts";
import {
  CustomResourceDefinition,
  createHttpKube,
  createTextReader,
  Deployment,
  type Kube,
  Namespace,
  Node,
  ServiceAccount,
  silentLogger,
  systemClock,
} from "../../src/library/kube/index.ts";
import {
  createKubeStore,
  newNode,
  runningNodeStatus,
  startApiServer,
  typedStore,
} from "../../src/library/simkube/index.ts";
import { CephCluster } from "../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { namespaceObjects } from "../../src/operator/rights.ts";
import { giveHomeRights, giveOperatorRights } from "./give-rights.ts";
import { operatorCrds } from "./operator-crds.ts";

export const namespace = "rook-ceph";
export const operator = parseAllDocuments(
  readFileSync("manifests/operator.yaml", "utf8"),
)[1]?.toJS() as Deployment;
const read = (name: string) => readFileSync(`manifests/${name}.yaml`, "utf8");
const manifests = {
  cluster: read("cluster"),
  small: read("cluster-small"),
  common: read("common"),
  csi: read("csi"),
};
export const nodeOf = (n: number) => newNode(`node${n}`, { address: `10.0.0.${n}`, disks: "" });
const closers: (() => Promise<void>)[] = [];

/** Closes the servers and clients of `kubernetes`. */
export async function closeAll(): Promise<void> {
  for (const close of closers.splice(0)) await close();
}

/** A Kubernetes with three nodes behind its API server. */
export async function kubernetes() {
  const raw = createKubeStore();
  const store = typedStore(raw);
  for (const n of [1, 2, 3])
    store.setStatus(Node, store.create(Node, nodeOf(n)), runningNodeStatus([], 0));
  const server = await startApiServer({ store: raw, clock: systemClock });
  const observe = async ({
    user,
    judgedFor,
    wrap = (kube) => kube,
  }: {
    user?: string;
    judgedFor?: "rook";
    wrap?: (kube: Kube) => Kube;
  } = {}) => {
    const credentials = {
      server: server.url,
      namespace,
      tls: async () => ({}),
      refresh: () => {},
      headers: async () => (user === undefined ? {} : { "impersonate-user": user }),
      kubeConfig: () => Promise.reject(new Error("not needed")),
    };
    const options = { credentials, clock: systemClock, log: silentLogger, userAgent: "test" };
    const kube = createHttpKube(options);
    const reader = createTextReader(options);
    closers.unshift(
      () => kube.close(),
      () => reader.close(),
    );
    return observeInstallation(
      { kube: wrap(kube), clock: systemClock, reader, manifests },
      namespace,
      judgedFor,
    );
  };
  closers.push(() => server.close());
  const addCluster = (home: string, spec: CephCluster["spec"] = {}) =>
    store.create(CephCluster, {
      apiVersion: CephCluster.apiVersion,
      kind: CephCluster.kind,
      metadata: { namespace: home, name: "a" },
      spec,
    });
  const install = async () => {
    store.create(Namespace, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    for (const crd of await operatorCrds()) store.create(CustomResourceDefinition, crd);
    giveOperatorRights(store, namespace);
    giveHomeRights(store, namespace);
    for (const each of namespaceObjects(namespace, namespace))
      if (each.kind === "ServiceAccount") store.create(ServiceAccount, each);
    store.setStatus(Deployment, store.create(Deployment, operator), {
      replicas: 1,
      readyReplicas: 1,
    });
  };
  return { raw, store, observe, install, addCluster };
}

/**
 * What is not in order, except for protection, drivers and snapshots, which these clusters lack.
 */
export const problemsOf = (seen: Installation, without = ["protection", "drivers", "snapshots"]) =>
  checkInstallation(seen)
    .filter(({ name, result }) => result !== "ok" && !without.includes(name))
    .map(
      ({ result, message, command }) =>
        `${result}: ${message}${command === undefined ? "" : ` $ ${command}`}`,
    );
