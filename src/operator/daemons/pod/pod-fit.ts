import {
  type Affinity,
  type Node,
  type Pod,
  type PodSpec,
  type PodTemplateSpec,
  parseQuantity,
  type Stored,
  type Toleration,
} from "../../../library/kube/index.ts";
import { type LabelSelector, selects } from "./label-selector.ts";
import { hasEnded } from "./pods.ts";
import { isNodeReady, matchesAffinity, untoleratedTaint } from "./schedulable-nodes.ts";

type AffinityTerm = NonNullable<
  NonNullable<Affinity["podAffinity"]>["requiredDuringSchedulingIgnoredDuringExecution"]
>[number];
type Spread = NonNullable<PodSpec["topologySpreadConstraints"]>[number];

/**
 * Why Kubernetes would not schedule a Pod on a node. `pod` is the name of the Pod that is in its
 * way.
 */
export type Misfit =
  | { readonly type: "notReady" | "cordoned" | "nodeSelector" | "nodeAffinity" | "podAffinity" }
  /** `taint` has the form `key=value:NoSchedule`. */
  | { readonly type: "tolerations"; readonly taint: string }
  | { readonly type: "podAntiAffinity"; readonly pod: string }
  /** The anti-affinity of the other Pod excludes this one. */
  | { readonly type: "keptAway"; readonly pod: string }
  | { readonly type: "topologySpreadConstraints"; readonly topologyKey: string }
  | { readonly type: "hostPort"; readonly port: number; readonly pod: string }
  | { readonly type: "resources"; readonly resource: string };

/**
 * A Pod that does not exist yet. `replaces` selects the Pods that terminate before it is created.
 */
export interface NewPod {
  readonly template: PodTemplateSpec;
  readonly replaces?: LabelSelector | undefined;
}

/**
 * Why the Pod would not be scheduled on the node; undefined if nothing that is known prevents it.
 */
export type PodFit = (pod: NewPod, node: Stored<Node>) => Misfit | undefined;

/** A Pod that has a node and stays there. */
interface Neighbour {
  readonly pod: Stored<Pod>;
  readonly node: Stored<Node>;
}

/**
 * Predicts the required rules of Kubernetes' scheduler for new Pods in `namespace`, next to these
 * Pods of that namespace. The Pods of other namespaces are unknown: they may use up a node's
 * resources, and an affinity to them counts as satisfied.
 */
export function podFit(
  namespace: string,
  nodes: readonly Stored<Node>[],
  pods: readonly Stored<Pod>[],
): PodFit {
  const byName = new Map<string | undefined, Stored<Node>>(
    nodes.map((node) => [node.metadata.name, node]),
  );
  const all = pods.flatMap((pod): Neighbour[] => {
    const node = byName.get(pod.spec?.nodeName);
    return node === undefined || hasEnded(pod) || pod.metadata.deletionTimestamp !== undefined
      ? []
      : [{ pod, node }];
  });
  // thousands of OSDs have the same rules
  const domains = new Map<string, ReadonlyMap<string | undefined, readonly Neighbour[]>>();
  const near = (node: Stored<Node>, key: string): readonly Neighbour[] => {
    const byDomain = domains.get(key) ?? Map.groupBy(all, (each) => domainOf(each.node, key));
    domains.set(key, byDomain);
    const domain = domainOf(node, key);
    return domain === undefined ? [] : (byDomain.get(domain) ?? []);
  };
  const onNode = Map.groupBy(all, ({ node }) => node.metadata.name);
  const keysOfOthers = [
    ...new Set(
      all.flatMap(({ pod }) => antiAffinityOf(pod.spec).map(({ topologyKey }) => topologyKey)),
    ),
  ];
  return ({ template, replaces }, node) => {
    const staying = (some: readonly Neighbour[]) =>
      some.flatMap(({ pod }) => (selects(replaces, pod.metadata.labels) ? [] : [pod]));
    const around: OtherPods = {
      namespace,
      nodes,
      keysOfOthers,
      everywhere: () => staying(all),
      near: (key) => staying(near(node, key)),
      on: ({ metadata }) => staying(onNode.get(metadata.name) ?? []),
    };
    return (
      nodeMisfit(template.spec, node) ??
      affinityMisfit(template, node, around) ??
      spreadMisfit(template, node, around) ??
      roomMisfit(template.spec, node, around.on(node))
    );
  };
}

/**
 * The node as it is after a maintenance: ready, and not cordoned. Of its taints it keeps those that
 * a Pod there tolerates with `tolerations`: others came after the Pod, as for a drain.
 */
export function asIfInService(
  node: Stored<Node>,
  tolerations: readonly Toleration[],
): Stored<Node> {
  const taints = (node.spec?.taints ?? []).filter(
    (taint) => !untoleratedTaint({ ...node, spec: { taints: [taint] } }, tolerations),
  );
  return {
    ...node,
    spec: { taints },
    status: { ...node.status, conditions: [{ type: "Ready", status: "True" }] },
  };
}

/** A Pod that `podFit` counts even if it is terminating, as the scheduler does until it has ended. */
export function asIfStaying(pod: Stored<Pod>): Stored<Pod> {
  const { deletionTimestamp: _deleted, ...metadata } = pod.metadata;
  return { ...pod, metadata };
}

/** The other Pods, as seen from one node. */
interface OtherPods {
  readonly namespace: string;
  readonly nodes: readonly Stored<Node>[];
  /** The topology keys of their anti-affinities. */
  readonly keysOfOthers: readonly string[];
  readonly everywhere: () => readonly Stored<Pod>[];
  /** Those on nodes with the same value of this label. */
  readonly near: (topologyKey: string) => readonly Stored<Pod>[];
  readonly on: (node: Stored<Node>) => readonly Stored<Pod>[];
}

const domainOf = (node: Stored<Node>, key: string): string | undefined =>
  node.metadata.labels?.[key];

/** The required terms of a Pod's anti-affinity. */
export const antiAffinityOf = (
  spec: Pick<PodSpec, "affinity"> | undefined,
): readonly AffinityTerm[] =>
  spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

const hasSelector = (node: Stored<Node>, spec: PodSpec | undefined): boolean =>
  selects({ matchLabels: spec?.nodeSelector ?? {} }, node.metadata.labels);

function nodeMisfit(spec: PodSpec | undefined, node: Stored<Node>): Misfit | undefined {
  if (!hasSelector(node, spec)) return { type: "nodeSelector" };
  if (!isNodeReady(node)) return { type: "notReady" };
  if (node.spec?.unschedulable === true) return { type: "cordoned" };
  const taint = untoleratedTaint(node, spec?.tolerations ?? []);
  if (taint !== undefined)
    return {
      type: "tolerations",
      taint: `${taint.key}${taint.value ? `=${taint.value}` : ""}:${taint.effect}`,
    };
  return matchesAffinity(node, spec?.affinity) ? undefined : { type: "nodeAffinity" };
}

type Labels = Readonly<Record<string, string>> | undefined;

/**
 * Whether a rule of a Pod with the labels `own` concerns a Pod of its namespace with the labels
 * `other`. A key that only one of them has, such as `pod-template-hash`, counts as different.
 */
export function concerns(
  rule: Omit<AffinityTerm, "topologyKey">,
  namespace: string,
  own: Labels,
  other: Labels,
): boolean {
  const {
    namespaces = [],
    namespaceSelector,
    labelSelector,
    matchLabelKeys = [],
    mismatchLabelKeys = [],
  } = rule;
  const isHere =
    namespaces.includes(namespace) ||
    (namespaceSelector === undefined
      ? namespaces.length === 0
      : selects(namespaceSelector, { "kubernetes.io/metadata.name": namespace }));
  return (
    isHere &&
    selects(labelSelector, other) &&
    matchLabelKeys.every((key) => own?.[key] === other?.[key]) &&
    mismatchLabelKeys.every((key) => own?.[key] === undefined || own[key] !== other?.[key])
  );
}

function affinityMisfit(
  { metadata, spec }: PodTemplateSpec,
  node: Stored<Node>,
  around: OtherPods,
): Misfit | undefined {
  const { namespace } = around;
  const labels = metadata?.labels;
  const isMeant = (term: AffinityTerm) => (pod: Stored<Pod>) =>
    concerns(term, namespace, labels, pod.metadata.labels);
  for (const term of antiAffinityOf(spec)) {
    const other = around.near(term.topologyKey).find(isMeant(term));
    if (other !== undefined) return { type: "podAntiAffinity", pod: other.metadata.name };
  }
  for (const key of around.keysOfOthers) {
    const excludes = (pod: Stored<Pod>) =>
      antiAffinityOf(pod.spec).some(
        (term) =>
          term.topologyKey === key && concerns(term, namespace, pod.metadata.labels, labels),
      );
    const other = around.near(key).find(excludes);
    if (other !== undefined) return { type: "keptAway", pod: other.metadata.name };
  }
  const isSatisfied = (term: AffinityTerm): boolean => {
    if (domainOf(node, term.topologyKey) === undefined) return false;
    if (
      term.namespaceSelector !== undefined ||
      term.namespaces?.some((each) => each !== namespace) === true
    )
      return true;
    if (around.near(term.topologyKey).some(isMeant(term))) return true;
    // the first of Pods that attract each other may run anywhere
    return concerns(term, namespace, labels, labels) && !around.everywhere().some(isMeant(term));
  };
  const terms = spec?.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.every(isSatisfied) ? undefined : { type: "podAffinity" };
}

/** The spread constraints that the scheduler enforces. */
export const requiredSpreadOf = (
  spec: Pick<PodSpec, "topologySpreadConstraints"> | undefined,
): readonly Spread[] =>
  (spec?.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
  );

function spreadMisfit(
  { metadata, spec }: PodTemplateSpec,
  node: Stored<Node>,
  around: OtherPods,
): Misfit | undefined {
  const spreads = requiredSpreadOf(spec);
  const unmet = spreads.find((spread) => {
    const { topologyKey, maxSkew, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy } = spread;
    const domain = domainOf(node, topologyKey);
    if (domain === undefined) return true;
    const isMeant = (labels: Labels) =>
      concerns(spread, around.namespace, metadata?.labels, labels);
    const eligible = around.nodes.filter(
      (each) =>
        (nodeAffinityPolicy === "Ignore" ||
          (hasSelector(each, spec) && matchesAffinity(each, spec?.affinity))) &&
        (nodeTaintsPolicy !== "Honor" ||
          untoleratedTaint(each, spec?.tolerations ?? []) === undefined) &&
        spreads.every((other) => domainOf(each, other.topologyKey) !== undefined),
    );
    const counts = new Map<string | undefined, number>();
    for (const each of eligible) {
      const meant = around.on(each).filter((pod) => isMeant(pod.metadata.labels));
      counts.set(
        domainOf(each, topologyKey),
        (counts.get(domainOf(each, topologyKey)) ?? 0) + meant.length,
      );
    }
    const fewest = counts.size < minDomains ? 0 : Math.min(...counts.values());
    return (counts.get(domain) ?? 0) + Number(isMeant(metadata?.labels)) - fewest > maxSkew;
  });
  return unmet && { type: "topologySpreadConstraints", topologyKey: unmet.topologyKey };
}

function roomMisfit(
  spec: PodSpec | undefined,
  node: Stored<Node>,
  others: readonly Stored<Pod>[],
): Misfit | undefined {
  for (const port of hostPortsOf(spec)) {
    const other = others.find((pod) => hostPortsOf(pod.spec).includes(port));
    if (other !== undefined) return { type: "hostPort", port, pod: other.metadata.name };
  }
  const { allocatable } = node.status ?? {};
  if (allocatable === undefined) return undefined;
  const resource = resourcesOf(spec).find((name) => {
    const wanted = requestOf(spec, name);
    const used = others.reduce((sum, pod) => sum + requestOf(pod.spec, name), 0);
    return wanted > 0 && wanted + used > thousandths(allocatable[name]);
  });
  return resource === undefined ? undefined : { type: "resources", resource };
}

/**
 * Whether a Pod needs no more of a node's resources and ports than `other` has, whatever else runs
 * on that node.
 */
export function needsNoMore(spec: PodSpec | undefined, other: PodSpec | undefined): boolean {
  const hasPorts = hostPortsOf(spec).every((port) => hostPortsOf(other).includes(port));
  return (
    hasPorts && resourcesOf(spec).every((name) => requestOf(spec, name) <= requestOf(other, name))
  );
}

const resourcesOf = (spec: PodSpec | undefined): string[] =>
  (spec?.containers ?? []).flatMap(({ resources }) =>
    Object.keys({ ...resources?.limits, ...resources?.requests }),
  );

/** On the host network, every port of a container is one of its node. */
function hostPortsOf(spec: PodSpec | undefined): number[] {
  const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
  return ports.flatMap(({ hostPort, containerPort }) =>
    spec?.hostNetwork === true ? containerPort : (hostPort ?? []),
  );
}

/**
 * What a Pod requests, in thousandths of the resource's unit. A limit without a request is the
 * request, too.
 */
export function requestOf(spec: PodSpec | undefined, resource: string): number {
  return (spec?.containers ?? []).reduce(
    (sum, { resources }) =>
      sum + thousandths(resources?.requests?.[resource] ?? resources?.limits?.[resource]),
    0,
  );
}

/** Whole numbers add up exactly. */
const thousandths = (quantity: string | number | undefined): number =>
  Math.round((parseQuantity(String(quantity ?? 0)) ?? 0) * 1000);
