import {
  type Container,
  Deployment,
  Job,
  Pod,
  type PodSpec,
} from "../../../src/library/kube/kinds.ts";
import type { KubeObject } from "../../../src/library/kube/object.ts";
import type { Webhook } from "../../../src/library/simkube/api/kube-store.ts";
import type { SimObject } from "../../../src/library/simkube/api/sim-object.ts";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { type CrashWorld, clusterKey } from "../crash-world.ts";
import { smallCluster } from "../small-cluster.ts";
import { setClusterSpec } from "../user-acts.ts";
import { notReady, type Workload } from "../workload.ts";

const name = "added-by-a-webhook";
const once = <T>(list: readonly T[] | undefined, isIt: (item: T) => boolean, item: T): T[] =>
  list?.some(isIt) === true ? [...list] : [...(list ?? []), item];
const named = (item: { readonly name?: string }) => item.name === name;

/**
 * What policies (gatekeeper) and service meshes make of a Pod's spec: the same however often they
 * are asked.
 */
const meshed = (spec: PodSpec): PodSpec => ({
  ...spec,
  priorityClassName: spec.priorityClassName ?? "system-cluster-critical",
  // one that appends to a list which the operator says is applied over in each pass, to no effect
  tolerations: spec.tolerations ?? [{ key: name, operator: "Exists" }],
  volumes: once(spec.volumes, named, { name, emptyDir: {} }),
  initContainers: once(spec.initContainers, (item) => item.name === `${name}-first`, {
    name: `${name}-first`,
    image: "mesh:1",
  }),
  containers: once(
    spec.containers.map((container) =>
      named(container)
        ? container
        : {
            ...container,
            env: once(container.env, named, { name, value: "1" }),
            volumeMounts: once(container.volumeMounts, named, { name, mountPath: `/${name}` }),
          },
    ),
    named,
    { name, image: "mesh:1" },
  ),
});

const annotated = <T extends { metadata?: KubeObject["metadata"] }>(object: T): T => ({
  ...object,
  metadata: {
    ...object.metadata,
    annotations: { ...object.metadata?.annotations, [`example.com/${name}`]: "1" },
  },
});

const onDeployments: Webhook = (resource, object) => {
  if (resource.kind !== Deployment.kind) return object;
  const { spec } = object as KubeObject as Deployment;
  const pod = spec?.template.spec;
  if (spec === undefined || pod === undefined) return object;
  const template = annotated({ ...spec.template, spec: meshed(pod) });
  return annotated({ ...object, spec: { ...spec, template } }) as KubeObject as SimObject;
};

const onPods: Webhook = (resource, object) => {
  const { spec, status } = object as KubeObject as Pod;
  // a Pod's containers cannot be changed once it is there
  if (resource.kind !== Pod.kind || spec === undefined || status !== undefined) return object;
  return annotated({ ...object, spec: meshed(spec) }) as KubeObject as SimObject;
};

const mirror = "mirror.example.com";

/** Images from a company's registry instead of their own: the same however often it is asked. */
const mirrored = <T extends PodSpec>(spec: T): T => {
  const change = <C extends Container>(container: C): C => ({
    ...container,
    image: container.image?.replace(/^[^/]+/, mirror),
  });
  const { containers, initContainers } = spec;
  return {
    ...spec,
    containers: containers.map(change),
    ...(initContainers ? { initContainers: initContainers.map(change) } : {}),
  };
};

const mirrorsPods: Webhook = (resource, object) => {
  const { spec, status } = object as KubeObject as Pod;
  if (resource.kind !== Pod.kind || spec === undefined || status !== undefined) return object;
  return { ...object, spec: mirrored(spec) } as KubeObject as SimObject;
};

/** As Kyverno does by default, which makes rules for Pods into rules for what creates Pods, too. */
const mirrorsAll: Webhook = (resource, object) => {
  const { spec } = object as KubeObject as Deployment | Job;
  const pod = spec?.template?.spec;
  if ((resource.kind !== Deployment.kind && resource.kind !== Job.kind) || pod === undefined)
    return mirrorsPods(resource, object);
  return {
    ...object,
    spec: { ...spec, template: { ...spec?.template, spec: mirrored(pod) } },
  } as KubeObject as SimObject;
};

/**
 * A sentence where a Pod of the cluster has its image from elsewhere, or another version than this
 * one.
 */
const runsMirrored = (world: CrashWorld, version: string): string | undefined =>
  world.user
    .list(Pod, clusterKey.namespace)
    .filter(({ metadata }) => metadata.labels?.["rook_cluster"] !== undefined)
    .flatMap(({ metadata, spec }) => {
      const image = spec?.containers[0]?.image;
      return image === `${mirror}/ceph/ceph:v${version}`
        ? []
        : [`${metadata.name ?? ""} runs ${image ?? "nothing"}`];
    })[0];

const withCollector = (version: string) =>
  smallCluster({
    crashCollector: { disable: false },
    cephVersion: { image: `quay.io/ceph/ceph:v${version}` },
  });

/** A new cluster, and an update of Ceph, with a webhook that changes images. */
const mirroring = (what: string, webhook: Webhook): readonly Workload[] => [
  {
    name: `create-with-mirrored-images-of-${what}`,
    nodes: 1,
    act: (world) => {
      world.sim.store.setWebhook(webhook);
      world.user.create(CephCluster, withCollector("20.2.4"));
    },
    wants: (world) =>
      runsMirrored(world, "20.2.4") ?? notReady(world, CephCluster, clusterKey.name),
  },
  {
    name: `upgrade-with-mirrored-images-of-${what}`,
    nodes: 1,
    from: withCollector("18.2.7"),
    before: (world) => world.sim.store.setWebhook(webhook),
    act: (world) => setClusterSpec(world, { cephVersion: { image: "quay.io/ceph/ceph:v20.2.4" } }),
    wants: (world) => runsMirrored(world, "20.2.4"),
  },
];

/** A sentence where the webhook's part is not in each daemon's Deployment. */
const keepsItsPart = (world: CrashWorld): string | undefined =>
  world.user
    .list(Deployment, clusterKey.namespace)
    .filter(({ spec }) => spec?.template.spec?.containers.some(named) !== true)
    .map(({ metadata }) => `${metadata.name ?? ""} lacks what the webhook adds`)[0];

/**
 * A mutating webhook that adds to every Deployment or Pod, or changes their images, from before the
 * cluster or only since it runs.
 */
export const webhookWorkloads: readonly Workload[] = [
  {
    name: "create-with-a-webhook-on-deployments",
    nodes: 1,
    act: (world) => {
      world.sim.store.setWebhook(onDeployments);
      world.user.create(CephCluster, smallCluster());
    },
    wants: (world) => keepsItsPart(world) ?? notReady(world, CephCluster, clusterKey.name),
  },
  {
    name: "create-with-a-webhook-on-pods",
    nodes: 1,
    act: (world) => {
      world.sim.store.setWebhook(onPods);
      world.user.create(CephCluster, smallCluster());
    },
  },
  {
    name: "update-with-a-webhook-on-deployments",
    nodes: 1,
    from: smallCluster(),
    before: (world) => world.sim.store.setWebhook(onDeployments),
    act: (world) => setClusterSpec(world, { labels: { all: { mark: "marked" } } }),
    wants: keepsItsPart,
  },
  ...mirroring("pods", mirrorsPods),
  ...mirroring("all", mirrorsAll),
];
