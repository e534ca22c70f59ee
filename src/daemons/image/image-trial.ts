// A registry may fail, and a node may be unable to run an image. So a Job tries a new image on a
// node before a daemon stops there. The CephCluster runs these Jobs for the daemons of all kinds.

import type { Deployment, Job, Node, Pod, Stored } from "../../kube/index.ts";
import { appOf } from "../labels.ts";
import { named, withHostname } from "../lookups.ts";
import { apps } from "../names.ts";
import { boundTo, presentPods } from "../pod/pods.ts";
import { requestedImageOf } from "./requested-image.ts";

/** The nodes that must try a daemon's next image: the one to which it is bound, or those of its Pods. */
export function nodesToTry(
  deployment: Deployment,
  {
    nodes,
    pods,
  }: { readonly nodes: readonly Stored<Node>[]; readonly pods: readonly Stored<Pod>[] },
): readonly Stored<Node>[] {
  const hostname = boundTo(deployment);
  return hostname === undefined
    ? presentPods(pods, deployment).flatMap(({ spec }) => named(nodes, spec?.nodeName))
    : withHostname(nodes, hostname);
}

/** The hostnames of the nodes on which a Job has run this image. */
export function triedOn(jobs: readonly Job[], image: string): Set<string> {
  const passed = jobs.filter(
    (job) =>
      appOf(job) === apps.version && job.status?.succeeded && requestedImageOf(job) === image,
  );
  return new Set(passed.flatMap((job) => boundTo(job) ?? []));
}
