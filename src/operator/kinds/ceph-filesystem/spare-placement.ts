// A spare MDS differs from the others only in the nodes that its Deployment excludes.

import type { Deployment, Named } from "../../../library/kube/index.ts";
import { timeOf } from "../../daemons/pod/pods.ts";

/** The spare MDSs that are to start, and the nodes on which they must not run. */
export interface NewSpares {
  readonly names: readonly string[];
  readonly avoided: readonly string[];
}

/** Narrows each alternative of the node affinity. Kubernetes allows one node in each requirement. */
export function avoidNodes(
  deployment: Named<Deployment>,
  nodes: readonly string[],
): Named<Deployment> {
  const { spec } = deployment;
  const pod = spec?.template.spec;
  if (spec === undefined || pod === undefined) return deployment;
  const notThere = nodes.map((node) => ({
    key: "metadata.name",
    operator: "NotIn",
    values: [node],
  }));
  const nodeSelectorTerms = termsOf(deployment)?.map((term) => {
    const { matchExpressions = [], matchFields = [] } = term;
    // an empty term allows no node
    if (matchExpressions.length + matchFields.length === 0) return term;
    return { ...term, matchFields: [...matchFields, ...notThere] };
  }) ?? [{ matchFields: notThere }];
  const nodeAffinity = {
    ...pod.affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
  };
  const template = {
    ...spec.template,
    spec: { ...pod, affinity: { ...pod.affinity, nodeAffinity } },
  };
  return { ...deployment, spec: { ...spec, template } };
}

function termsOf(deployment: Deployment | undefined) {
  const { nodeAffinity } = deployment?.spec?.template.spec?.affinity ?? {};
  return nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
}

/** The nodes that a Deployment excludes by name. A surplus MDS that has any is a spare. */
export function avoidedBy(deployment: Deployment | undefined): string[] {
  const nodes = (termsOf(deployment) ?? [])
    .flatMap(({ matchFields = [] }) => matchFields)
    .flatMap(({ operator, values = [] }) => (operator === "NotIn" ? values : []));
  return [...new Set(nodes)];
}

/**
 * Milliseconds for which a new spare keeps its rank. Otherwise a link that comes and goes would stop
 * the file system each time.
 */
const shortestLifeMs = 300_000;

/** Until when this surplus MDS keeps its rank, in milliseconds since 1970; 0 unless it is a spare. */
export function keepsRankUntil(deployment: Deployment | undefined): number {
  if (avoidedBy(deployment).length === 0) return 0;
  return (timeOf(deployment?.metadata.creationTimestamp) ?? 0) + shortestLifeMs;
}
